"""First start, crashes, switchover, throttling, rebuild and TLS."""
import contextlib
import json
import threading
import time
from concurrent.futures import ThreadPoolExecutor

from suite import Trial, check, check_law
from commandkit.ask import says, systole
from durabilitykit.look import others, set_parameter, set_parameters, wait_whole, words
from labkit.node import BINLOGS
from labkit.resources import LAB_CNF
from rejoinkit.data import diverge, schema_is_there, wait_refilled
from rejoinkit.objects import nothing_prepared

OBJECTS = """CREATE TABLE lab.texts (id INT PRIMARY KEY, text VARCHAR(9) CHARACTER SET utf8mb4, bytes BLOB) ENGINE=InnoDB;
INSERT INTO lab.texts VALUES (1, '\U0001f493', x'00ff0d0a');
CREATE VIEW lab.seen AS SELECT * FROM lab.texts;
CREATE PROCEDURE lab.one() SELECT 1;
CREATE TRIGGER lab.kept BEFORE UPDATE ON lab.texts FOR EACH ROW SET NEW.id = OLD.id"""
OBJECTS_SEEN = """SELECT HEX(text), HEX(bytes) FROM lab.seen;
SELECT routine_schema, COUNT(*) FROM information_schema.routines WHERE routine_schema IN ('lab', 'sys') GROUP BY 1 ORDER BY 1;
SELECT trigger_name FROM information_schema.triggers WHERE trigger_schema = 'lab'"""
DELAY = "binlog_group_commit_sync_delay"
NOT_HELD = "new connections are not held"
# A certificate that names no node, of an authority that the nodes trust.
CERTIFICATE = """cd /run/systole-lab
openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=authority -keyout ca.key -out ca.crt
openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=database -CA ca.crt -CAkey ca.key -addext basicConstraints=CA:FALSE -keyout db.key -out db.crt"""
TRUST = f"""cd /run/systole-lab; install -o mysql db.key db.crt /etc/mysql; cp ca.crt /usr/local/share/ca-certificates; update-ca-certificates
printf 'ssl_cert=/etc/mysql/db.crt\\nssl_key=/etc/mysql/db.key\\n' >> {LAB_CNF}"""


def first_start(lab):
    for node in lab.nodes:          # for a table with a DATA DIRECTORY
        node.run(f"install -d -o mysql /srv/tables; echo loose_innodb_directories=/srv/tables >> {LAB_CNF}", check=True)
    lab.resource()
    primary = lab.wait_settled(180, failures_ok=True)
    lab.set_up_application()
    lab.sql(primary, OBJECTS)
    return lab.sql(wait_whole(lab), "SELECT VERSION()")[0][0]


def primary_crashes(lab):
    wait_whole(lab)
    with Trial(lab, expect_move=True) as trial:
        lab.fault("kill-node", trial.before)
    return trial.note


@contextlib.contextmanager
def patient_load(lab, primary, clients):
    """Each keeps its session. As many of the lab's writers, which log in anew after 0.3 s, drown a slow machine in logins."""
    over, rows = threading.Event(), []

    def write(client):
        with lab.session(primary) as session:
            while not over.wait(0.01):
                rows.append(session.cursor().execute(f"INSERT INTO lab.writes VALUES (-{time.monotonic_ns() * clients + client}, 0, '')"))
    with ThreadPoolExecutor(clients) as pool:
        writers = [pool.submit(write, client) for client in range(clients)]
        try:
            lab.wait_until(lambda: len(rows) > 100 * clients, 60, "the load to be under way")
            yield
        finally:
            over.set()
            for writer in writers:
                writer.result()


def replica_crashes(lab):
    """With its parallel appliers at work."""
    name = others(lab, wait_whole(lab))[0]
    with Trial(lab, expect_move=False) as trial, patient_load(lab, trial.before, 16):
        lab.fault("kill-mysqld", name)
    wait_whole(lab)
    return trial.note


def switchover(lab):
    wait_whole(lab)
    with Trial(lab, expect_move=True) as trial:
        code, text = systole(lab, trial.before, "switchover")
        check(code == 0, text)
    return trial.note


def hold_refused(lab):
    def warnings():
        return sum(int(node.run(["grep", "-c", NOT_HELD, "/var/log/pacemaker/pacemaker.log"]).stdout) for node in lab.nodes)
    before = warnings()
    switchover(lab)
    told = warnings()
    check(told > before, "nobody is told")
    set_parameter(lab, "hold_connections", "false")
    switchover(lab)
    check(warnings() == told, "it is tried although it is switched off")


def throttled(lab):
    """A lock keeps both replicas from applying; commits go on at each delay that the primary gets."""
    primary, delays = wait_whole(lab), set()

    def has_had_several():
        delays.add(int(lab.sql(primary, f"SELECT @@{DELAY}")[0][0]))
        lab.sql(primary, f"INSERT INTO lab.writes VALUES (-{time.monotonic_ns()}, 0, '')", timeout=30)
        return len(delays) > 3 or f"so far {delays}"
    first, second = others(lab, primary)
    with Trial(lab, expect_move=False), lab.start_writers(writers=8, period_ms=20), lab.session(first) as one, lab.session(second) as two:
        lab.wait_until(lambda: "speed=0" not in (lab.node(primary).run("grep speed= /run/systole/db/pace").stdout or "speed=0"), 30, "known speeds")
        for session in (one, two):
            session.cursor().execute("LOCK TABLES lab.writes READ")
        lab.wait_until(has_had_several, 30, "commits to be throttled")
    return f"delays of {sorted(delays)} us"


def diverge_at_once(lab, name):
    schema = diverge(lab, name, noticed_at_once=False)
    lab.sql(name, f"STOP {'SLAVE' if 'slave' in words(lab)['replica'] else 'REPLICA'} IO_THREAD")
    return schema


def rebuilt(lab):
    """Its binary logs have a disk of their own, where nothing of the old data stays, and all of anybody else's."""
    primary = wait_whole(lab)
    node = lab.node(others(lab, primary)[0])
    node.run(["touch", BINLOGS + "/other.000001"], check=True)
    with Trial(lab, expect_move=False) as trial:
        schema = diverge_at_once(lab, node.name)
        wait_refilled(lab, node.name, schema)
    found, wanted = (lab.sql(name, OBJECTS_SEEN) for name in (node, primary))
    check_law(found == wanted, f"{node.name} has {found}, and the primary {wanted}")
    lab.wait_until(lambda: node.run(["grep", "-rl", schema, BINLOGS]).stdout or True, 30, "the old binary logs to be removed")
    node.run(f"grep -rq {schema} /var/lib/systole/db/set-aside-* && rm {BINLOGS}/other.000001", check=True)
    return trial.note


def rebuilt_by_hand(lab):
    primary = wait_whole(lab)
    name, wanted = others(lab, primary)[0], "errant-transactions"

    def reasons():
        return {row["node"]: row["reason"] for row in json.loads(systole(lab, primary, "status", "--json")[1])["nodes"] if row["reason"]}
    set_parameter(lab, "provision", "manual")
    schema = diverge_at_once(lab, name)
    says(lab, primary, f"systole rebuild {name}")
    check(reasons() == {name: wanted}, f"the ids: {reasons()}")
    findings = json.loads(systole(lab, primary, "check", "--json")[1])["findings"]
    check(("problem", wanted) in [(row["result"], row["reason"]) for row in findings], f"the findings: {findings}")
    check(f'node="{name}",reason="{wanted}",severity="problem"}} 1' in systole(lab, primary, "metrics")[1], "the metrics lack the id")
    code, text = systole(lab, primary, "rebuild", name, "--yes")
    check(code == 0, text)
    wait_refilled(lab, name, schema)
    lab.wait_until(lambda: not reasons() or str(reasons()), 30, "the id to go")
    set_parameters(lab, provision="auto")


def older_account(lab):
    """Earlier versions have not given it what a dump needs."""
    primary = wait_whole(lab)
    name, grant = others(lab, primary)[0], "GRANT SELECT, RELOAD, SHOW VIEW, TRIGGER, EVENT ON *.* TO 'systole_repl'@'%'"
    lab.sql(primary, grant.replace("GRANT", "REVOKE").replace(" TO ", " FROM "))
    lab.wait_in_sync()
    schema = diverge_at_once(lab, name)
    says(lab, primary, "lacks SELECT, RELOAD, SHOW VIEW, TRIGGER, EVENT")
    check(schema_is_there(lab, name, schema), f"{name} has given its data up")
    lab.sql(primary, grant)
    wait_refilled(lab, name, schema)


def encrypted(lab):
    wait_whole(lab)
    lab.node(1).run(CERTIFICATE, check=True)
    for node in lab.nodes:
        node.run(TRUST, check=True)
    set_parameters(lab, tls="true")
    lab.sql(wait_whole(lab), "ALTER USER 'systole_repl'@'%' REQUIRE SSL")
    switchover(lab)
    with nothing_prepared(lab):     # so the copy is a dump, whose client has to take the certificate
        return rebuilt(lab)


def tests(server, old_kernel):
    return [("crash of the primary's node", primary_crashes),
            ("crash of a replica under load", replica_crashes),
            ("switchover", switchover),
            *([("a kernel that holds no connections is named, and the hold can be switched off", hold_refused)] if old_kernel else []),
            *([("throttled commits go on", throttled)] if server.startswith("mysql") else []),
            ("rebuild of a diverged replica", rebuilt),
            ("rebuild by hand, of a replica whose reason has an id for scripts", rebuilt_by_hand),
            *([("an account that may not dump is named while the node has its data", older_account)] if server == "mysql57" else []),
            *([("tls=true takes a certificate that names no node", encrypted)] if server.startswith("mariadb") else [])]
