"""What is in no backup, or not in the binary log as it happened: the restore is right, or says what is not and how to go on."""
import contextlib
import os
import re
import time
from concurrent.futures import ThreadPoolExecutor

from suite import check, check_law
from durabilitykit.look import others, wait_whole
from labkit.resources import LAB_CNF
from upkeepkit.command import ends

from .look import BESIDE, WITHIN_S, back_up, backups, beside, expect_complete, expect_site_restored, flip, histories, value_at, wait_for_words, wait_untroubled

STATEMENTS = "SET SESSION binlog_format = STATEMENT"


def synced_backup(lab):
    lab.wait_in_sync()
    back_up(lab, others(lab, lab.primary())[0])


def newest_backup(lab):
    return "--backup", f"@{histories(lab)[-1]['backups'][-1]['time']}"


def temporary_table(lab):
    primary = wait_whole(lab)
    lab.sql(primary, "CREATE TABLE lab.totals (id INT PRIMARY KEY)")
    synced_backup(lab)
    with contextlib.closing(lab.session(primary)) as session, session.cursor() as cursor:
        for statement in (STATEMENTS, "CREATE TEMPORARY TABLE lab.work (id INT PRIMARY KEY)", "INSERT INTO lab.work VALUES (1), (2)"):
            cursor.execute(statement)
        lab.wait_in_sync()
        ends(lab, others(lab, primary)[0], 0, "temporary tables were open", "backup")
        cursor.execute("INSERT INTO lab.totals SELECT * FROM lab.work")
        cursor.execute("DROP TEMPORARY TABLE lab.work")
    lab.sql(primary, "INSERT INTO lab.writes VALUES (1, 0, '')")
    check_law(value_at(lab, "SELECT COUNT(*) FROM lab.totals", "--latest")[0] == "2", "the job's rows are missing")


def ways_on(lab):
    chosen = newest_backup(lab)
    rows, said = value_at(lab, "SELECT COUNT(*) FROM lab.totals", "--latest", *chosen, status=1, says="lab.work' doesn't exist")
    check(rows == "0" and "--without lab.totals" in said and lab.node(1).run("grep lab.work /var/lib/systole/db/restore.log").ok, said)
    check_law(value_at(lab, "SELECT COUNT(*) FROM lab.writes", *re.search(r"--before \S+", said)[0].split(), *chosen)[0] == "0", "it has gone too far")
    found, _ = value_at(lab, "SELECT CONCAT(COUNT(*), (SELECT COUNT(*) FROM lab.writes)) FROM information_schema.tables WHERE table_name = 'totals'",
                        "--latest", *chosen, "--without", "lab.totals", says="Left out: lab.totals")
    check_law(found == "01", f"tables named totals, and later rows: {found}")


def memory_rows(lab):
    """The second table's name is used again, for one of InnoDB."""
    lab.sql(lab.primary(), "USE lab; CREATE TABLE tokens (id INT PRIMARY KEY, token CHAR(36)) ENGINE=MEMORY; CREATE TABLE reused LIKE tokens; "
                           "INSERT INTO tokens VALUES (11, ''), (12, ''); CREATE VIEW token_ids AS SELECT id FROM tokens")
    synced_backup(lab)
    lab.sql(lab.primary(), "USE lab; INSERT INTO totals SELECT id FROM tokens; UPDATE tokens SET token = UUID(); DROP TABLE reused; "
                           "CREATE TABLE reused LIKE totals; INSERT INTO reused SELECT * FROM totals")
    rows, said = value_at(lab, "SELECT COUNT(*) FROM lab.reused JOIN lab.totals USING (id)", "--latest", *newest_backup(lab))
    check_law(rows == "4" and re.search("MEMORY tables are empty.*lab.tokens", said), f"{rows} rows: {said}")


def memory_statement(lab):
    count = "SELECT COUNT(*) FROM lab.totals"
    lab.sql(lab.primary(), f"{STATEMENTS}; INSERT INTO lab.totals SELECT id + 10 FROM lab.token_ids")
    check_law(value_at(lab, count, "--latest", says="Another backup is tried")[0] == "6", "rows from the MEMORY table are missing")
    value_at(lab, count, "--latest", *newest_backup(lab), status=1, says="lab.totals may be wrong")
    value_at(lab, count, "--latest", *newest_backup(lab), "--force", status=3, says="Restored, but not exactly")
    lab.sql(lab.primary(), "DROP VIEW lab.token_ids; DROP TABLE lab.tokens")
    synced_backup(lab)


def data_directory(lab):
    """The event is created after the backup too."""
    lab.sql(lab.primary(), "USE lab; CREATE TABLE tmp (id INT PRIMARY KEY) DATA DIRECTORY = '/srv/tables'; INSERT INTO tmp VALUES (7); "
                           "RENAME TABLE tmp TO elsewhere; CREATE EVENT later ON SCHEDULE EVERY 1 DAY DO DO 1")
    with beside(lab, 1, "--latest", says="lab.later"):
        done = lab.sql(1, "DELETE FROM lab.elsewhere", check=False, socket=BESIDE + "/socket")
        check_law(lab.sql(1, "SELECT id FROM lab.elsewhere", socket=BESIDE + "/socket") == [["7"]], f"root has written: {done.stderr}")
    check_law(lab.node(1).run("ls /srv/tables/lab").stdout.split() == ["elsewhere.ibd"], "production's directory was changed")
    lab.sql(lab.primary(), "DROP TABLE lab.elsewhere; DROP EVENT lab.later")


def clients_time(lab):
    lab.sql(lab.primary(), "USE lab; TRUNCATE totals; SET TIMESTAMP = UNIX_TIMESTAMP() + 86400; INSERT INTO totals VALUES (1); SET TIMESTAMP = DEFAULT; "
                           "INSERT INTO totals VALUES (2); SET TIMESTAMP = 1000000000; UPDATE totals SET id = id + 2; DO SLEEP(2)")
    check_law(value_at(lab, "SELECT SUM(id) FROM lab.totals", "--until", f"@{int(time.time())}")[0] == "7", "a client's time has ended the restore")
    ends(lab, 1, 0, "UPDATE lab.totals, 2 rows", "find", "totals", "--around", "1 minute ago")


def long_statement(lab):
    primary = lab.primary()
    with ThreadPoolExecutor() as pool:
        running = pool.submit(lab.sql, primary, f"UPDATE lab.totals SET id = id + 10 + SLEEP({2 * WITHIN_S})", timeout=60)
        time.sleep(WITHIN_S)
        second = int(time.time())
        running.result()
    check_law(value_at(lab, "SELECT SUM(id) FROM lab.totals", "--until", f"@{second}")[0] == "7", "it has an UPDATE that was committed later")


def statement_in_doubt(lab):
    """The statement begins before the time of the restore and ends after it. It is too short for the archiver to notice that."""
    primary = lab.primary()
    with ThreadPoolExecutor() as pool:
        running = pool.submit(lab.sql, primary, "UPDATE lab.totals SET id = id + 100 + SLEEP(1.2); UPDATE lab.totals SET id = id - 100")
        time.sleep(0.3)
        second = int(time.time()) + 1
        running.result()
    lab.sql(primary, "INSERT INTO lab.writes VALUES (2, 0, '')")
    total, said = value_at(lab, "SELECT SUM(id) FROM lab.totals", "--until", f"@{second}", says="Its last transactions:")
    listed = re.findall(r"\d\d:\d\d:\d\d.*? (\S+[-:]\d+) changes rows of lab.totals", said.partition("Its last transactions:")[2])
    check(listed and f"ends with transaction {listed[-1]}," in said, said)
    check(("may have ended after your time" in said) == (lab.flavour.name == "mariadb"), said)
    if total != "27":
        check_law(value_at(lab, "SELECT SUM(id) FROM lab.totals", "--before", listed[-1])[0] == "27", "the GTID that is shown does not leave it out")


def altered_backup(lab):
    synced_backup(lab)
    newest = max(backups(lab))
    flip(newest, os.path.getsize(newest) // 2)
    ends(lab, 1, 1, os.path.basename(newest), "restore", "--latest", *newest_backup(lab), "--to", BESIDE, "--dry-run")
    check_law(value_at(lab, "SELECT SUM(id) FROM lab.totals", "--latest", says=os.path.basename(newest))[0] == "27", "the older backup gives other data")
    os.remove(newest)


def encrypted_logs(lab):
    primary = wait_whole(lab)
    back_up(lab, primary)
    lab.sql(primary, "SET GLOBAL binlog_encryption = ON; INSERT INTO lab.writes VALUES (9, 0, '')")
    wait_for_words(lab, "is encrypted")
    ends(lab, primary, 1, "the backup is sound, but nothing after", "backup", "--verify")
    lab.sql(primary, "SET GLOBAL binlog_encryption = OFF")
    wait_untroubled(lab)
    return expect_complete(lab)


def full_disk(lab):
    """The disk of another node than that of the command is nearly full of data."""
    wait_whole(lab)
    lab.node(2).run(f"cd {lab.datadir}; fallocate -l $(($(df --output=avail -m . | tail -1) - 330))M .others; fallocate -l 250M ballast", check=True)
    words = "restore", "--latest", "--cluster", "--ssh", "--yes"
    check(lab.node(2).name in ends(lab, 1, 1, "add --old-data DIRECTORY", *words), "the node is not named")
    ends(lab, 1, 1, "is on the file system", *words, "--old-data", lab.datadir)
    ends(lab, 1, 0, "Done: the cluster is restored", *words, "--old-data", "/srv")
    expect_site_restored(lab)
    for node in lab.nodes:
        check_law(node.run(f"ls /srv/{node.name}-*/saved/*/lab/totals.ibd").ok, f"the old data of {node.name} is gone")
    check("target-role" not in lab.node(1).run("cibadmin -Q -o resources", check=True).stdout, "a target-role stays, which may overrule pcs")


def prepare(lab):
    for node in lab.nodes:
        node.run(f"install -d -o mysql /srv/tables; printf '[mysqld]\\nloose-innodb_directories = /srv/tables\\n' >> {LAB_CNF}", check=True)


TESTS = [("a temporary table was open at the backup", temporary_table),
         ("a failed restore keeps its log and its data, and its ways on work", ways_on),
         ("rows of a MEMORY table are left out", memory_rows),
         ("a statement that reads a MEMORY table never gives wrong data with status 0", memory_statement),
         ("a table with a DATA DIRECTORY, and an event, from after the backup", data_directory),
         ("clients set their own timestamps", clients_time),
         ("a long statement counts at its commit", long_statement),
         ("a restore by time shows its last transactions", statement_in_doubt),
         ("an altered backup fails a dry run, and the one before is used", altered_backup),
         ("the cluster is restored on a nearly full disk", full_disk)]
KEYRING_TESTS = [("the archive goes on after binary logs were encrypted for a while", encrypted_logs)]
