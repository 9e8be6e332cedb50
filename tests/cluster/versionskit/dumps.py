"""What mysqldump of MySQL 5.7 cannot copy as it is, or not without harm."""
from suite import check, check_law
from commandkit.ask import systole
from durabilitykit.look import others, wait_whole
from rejoinkit.data import wait_refilled
from versionskit.life import diverge_at_once

BODIES = ["SET @a = 1 -- note", "SET @a = /* note */ 1; DO 1", "SET @a = '#fff'; DO 1", "SET @a = 'b; ;;\nesac'"]
SEEN = """SELECT HEX(action_statement) FROM information_schema.triggers WHERE trigger_schema = 'bodies'
UNION ALL SELECT HEX(body) FROM mysql.proc WHERE db = 'bodies' UNION ALL SELECT HEX(body) FROM mysql.event WHERE db = 'bodies' ORDER BY 1"""
EVENT = "ON SCHEDULE EVERY 1 DAY DISABLE DO"


def bodies(lab):
    primary = wait_whole(lab)
    name = others(lab, primary)[0]
    lab.sql(primary, "CREATE DATABASE bodies; CREATE TABLE bodies.t (id INT PRIMARY KEY)")
    for number, body in enumerate(BODIES):
        lab.sql(primary, f"CREATE TRIGGER bodies.g{number} BEFORE INSERT ON bodies.t FOR EACH ROW {body}")
        lab.sql(primary, f"CREATE PROCEDURE bodies.p{number}() {body}")
        if ";;" not in body:
            lab.sql(primary, f"CREATE EVENT bodies.e{number} {EVENT} {body}")
    wait_refilled(lab, name, diverge_at_once(lab, name))
    found, wanted = (lab.sql(node, SEEN) for node in (name, primary))
    check_law(found == wanted and len(wanted) == 3 * len(BODIES) - 1, f"{name} has {found}, and the primary {wanted}")
    lab.sql(primary, "DROP DATABASE bodies")


def endless(lab):
    primary = wait_whole(lab)
    lab.sql(primary, f"CREATE EVENT lab.endless {EVENT} SET @a = ';;'")
    lab.wait_in_sync()
    code, text = systole(lab, primary, "backup", "/var/tmp/endless")
    lab.sql(primary, "DROP EVENT lab.endless")
    check(code == 1 and "lab.endless is an event" in " ".join(text.split()), text)


def memory(lab):
    primary = wait_whole(lab)
    name = others(lab, primary)[0]
    lab.sql(primary, "CREATE TABLE lab.cached (id INT PRIMARY KEY) ENGINE=MEMORY")
    lab.wait_in_sync()
    lab.wait_until(lambda: systole(lab, name, "may-stop", name)[0] == 0, 60, f"{name} to be allowed to stop")
    code, text = systole(lab, name, "restart", name, "--yes")
    check(code == 0, text)
    own = "SELECT @@server_uuid, GTID_SUBTRACT(@@gtid_executed, '{}')"
    before = lab.sql(name, "SELECT @@server_uuid, ''")
    code, text = systole(lab, name, "backup", "/var/tmp/memory")
    check(code == 0 and f"from {primary}" in text, text)
    found = lab.sql(name, own.format(lab.sql(primary, "SELECT @@gtid_executed")[0][0]))
    check_law(found == before, f"{name} has diverged: {found}")
    lab.sql(primary, "DROP TABLE lab.cached")


TESTS = [("stored programs are copied as they are, however they end", bodies),
         ("an event at which mysqldump would hang is named", endless),
         ("the backup of a MEMORY table leaves a restarted replica alone", memory)]
