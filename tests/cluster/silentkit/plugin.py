"""What Systole's plugin prevents within the server. The cluster has durability=majority, so that commits wait while replication is blocked."""
import contextlib
import struct
import time
from concurrent.futures import ThreadPoolExecutor, wait

from suite import check, check_law
from durabilitykit.look import others, wait_for_sentence, wait_whole, words
from topologykit import followers

from .kills import waiting_commits

CLIENTS = 16
WAITERS = "SELECT id FROM information_schema.processlist WHERE state LIKE '%semi-sync ACK%'"
COM_PROCESS_KILL, COM_BINLOG_DUMP, COM_STMT_PREPARE, COM_STMT_EXECUTE = 0x0c, 0x12, 0x16, 0x17
EVERYTHING = "CREATE USER IF NOT EXISTS mighty@'%' IDENTIFIED BY 'Mighty-password-1'; GRANT ALL ON *.* TO mighty@'%' WITH GRANT OPTION"


@contextlib.contextmanager
def none_told_ok(lab, primary, event):
    """Lets commits wait for the blocked replicas. When the body has caused the event, none of their clients may have heard OK."""
    with ThreadPoolExecutor(CLIENTS) as pool:
        try:
            answers = [answer for _, _, answer in waiting_commits(lab, pool, primary, CLIENTS)]
            time.sleep(0.3)         # for the last client to reach its commit
            yield answers
            wait(answers, 1)
            told = sum(answer.done() and not answer.exception() for answer in answers)
        finally:
            lab.fault("clear-block-replication", primary)
    check_law(not told, f"after {event}, {told} of {CLIENTS} clients were told OK for a commit that no replica had")


def error_log(lab, name):
    return lab.sql(name, "SELECT @@log_error")[0][0]


def shut_down(lab):
    for event in ("SIGTERM", "SHUTDOWN"):
        primary = wait_whole(lab)
        with none_told_ok(lab, primary, event) as answers:
            for (dump,) in lab.sql(primary, "SELECT id FROM information_schema.processlist WHERE command LIKE 'Binlog Dump%'"):
                lab.sql(primary, f"KILL {dump}", check=False)
            if event == "SIGTERM":
                lab.fault("shutdown-mysqld", primary)
            else:
                lab.sql(primary, "SHUTDOWN", check=False)
            check(not wait(answers, 60).not_done, f"clients still wait a minute after {event}")
    wait_whole(lab)


def replica_shuts_down_cleanly(lab):
    """The plugin ends MySQL's process only for commits that wait in vain, and an applier's never do."""
    name = others(lab, wait_whole(lab))[0]
    log = error_log(lab, name)

    def completed():
        return lab.node(name).run(["cat", log], check=True).stdout.count("Shutdown complete")
    before = completed()
    with lab.start_writers(period_ms=1) as application:
        application.wait_for_ack()
        lab.fault("shutdown-mysqld", name)
        lab.wait_until(lambda: completed() > before, 60, "the replica's server to complete its shutdown")
    wait_whole(lab)


def prepare(session, text):
    """Prepares a statement without parameters or result as a driver does, and returns the function that executes it."""
    session._execute_command(COM_STMT_PREPARE, text)
    statement = session._read_packet().get_all_data()[1:5]

    def execute():
        session._execute_command(COM_STMT_EXECUTE, statement + struct.pack("<BI", 0, 1))
        session._read_packet()
    return execute


def kill_by_command(session, victim):
    session._execute_command(COM_PROCESS_KILL, struct.pack("<I", int(victim)))
    session._read_packet()


HIDDEN_KILLS = {
    "KILL QUERY in a procedure": lambda session, victim: session.cursor().execute(f"CALL lab.cancel({victim})"),
    "KILL behind another statement": lambda session, victim: session.cursor().execute(f"DO 0; KILL QUERY {victim}"),
    "KILL in a block": lambda session, victim: session.cursor().execute(f"BEGIN NOT ATOMIC KILL {victim}; END"),
    "COM_PROCESS_KILL": kill_by_command,
}


def killed_unseen(lab):
    """Kills that the plugin cannot make soft. One session waits for each group of commits, and the 16 commits form several groups."""
    import pymysql
    lab.sql(wait_whole(lab), "DROP PROCEDURE IF EXISTS lab.cancel; CREATE PROCEDURE lab.cancel(victim BIGINT) KILL QUERY victim")
    for event, kill in HIDDEN_KILLS.items():
        primary = wait_whole(lab)
        with lab.session(primary) as idle, none_told_ok(lab, primary, event) as answers:
            for _ in range(4):
                for (victim,) in lab.sql(primary, WAITERS):
                    with contextlib.suppress(pymysql.err.MySQLError), lab.session(primary, timeout=0.5) as killer:      # it may be held back
                        kill(killer, victim)
                time.sleep(0.1)
            idle.cursor().execute("DO 0")       # a connection that had no part in it stays
            if lab.flavour.name == "mariadb" and event == "KILL behind another statement":
                check(wait(answers, 10).done, "no commit was released: this test shows nothing")
        check(wait_whole(lab) == primary, f"the role has moved after {event}")


def semisync_clients(lab, primary):
    return int(lab.sql(primary, f"SHOW GLOBAL STATUS LIKE '{words(lab)['clients']}'")[0][1])


def follower_with_semisync(lab, primary):
    """Returns an external replica with semi-sync on, as if its option file had been copied from a node. It has only the table of writes."""
    follower = followers.Follower(lab, 1)
    follower.words = said = dict(follower.words)
    variable = words(lab)["replica"]
    if lab.flavour.name == "mysql":
        said["make"] = [lab.flavour.daemon, *said["make"][1:]]
        paths = ["--" + line.replace(" ", "") for line in lab.flavour.options.splitlines()]
        said["options"] = [*paths, "--gtid-mode=ON", "--enforce-gtid-consistency=ON", "--loose-mysqlx=OFF", "--secure-file-priv=",
                           f"--plugin-load-add=semisync_{variable.split('_')[3]}.so"]
    if lab.facts["server"] == "mysql57":
        said["follow"] = followers.WORDS["mariadb"]["follow"].replace("MASTER_USE_GTID=slave_pos", "MASTER_AUTO_POSITION=1")
        said["status"] = followers.WORDS["mariadb"]["status"]
    said["options"] = [*said["options"], f"--{variable}=ON", "--replicate-do-table=lab.writes"]
    follower.make()
    follower.start()
    table = " ".join(line[-1] for line in lab.sql(primary, "SHOW CREATE TABLE lab.writes"))
    position = "gtid_purged" if lab.flavour.name == "mysql" else "gtid_slave_pos"
    executed = lab.position(primary)
    follower.sql(f"SET sql_log_bin = 0; CREATE DATABASE lab; USE lab; {table}; SET GLOBAL {position} = '{executed}'")
    follower.follow()
    return follower


def outsider_not_counted(lab):
    primary = wait_whole(lab)
    lab.sql(primary, followers.ACCOUNT)
    follower = follower_with_semisync(lab, primary)

    def has(row):
        return bool(follower.sql(f"SELECT id FROM lab.writes WHERE id = {row}")) or f"{follower.receiver()} {follower.error()}"
    try:
        row = -time.monotonic_ns()
        lab.sql(primary, f"INSERT INTO lab.writes VALUES ({row}, 0, '')")
        lab.wait_until(lambda: has(row), 60, "the external replica to catch up")
        with none_told_ok(lab, primary, "an external replica's acknowledgement") as answers:
            wait(answers, 3)
        check(semisync_clients(lab, wait_whole(lab)) == len(lab.nodes) - 1, "the external replica is counted")
        lab.sql(primary, f"INSERT INTO lab.writes VALUES ({row - 1}, 0, '')")
        lab.wait_until(lambda: has(row - 1), 30, "the external replica to go on")
    finally:
        follower.end()
    sessions = "SELECT id FROM information_schema.processlist WHERE user = 'follower'"
    for (dump,) in lab.sql(primary, sessions):
        lab.sql(primary, f"KILL {dump}", check=False)
    lab.wait_until(lambda: not lab.sql(primary, sessions), 30, "its session to end")
    asked = lab.sql(primary, f"SHOW VARIABLES LIKE '{words(lab)['source']}'")
    check(asked == [[words(lab)["source"], "ON"]], f"an administrator who asks the same question is told {asked}")


def outsider_that_does_not_ask(lab):
    """A program that offers acknowledgements unasked is counted, so the monitor kills its connection and names it."""
    primary = wait_whole(lab)
    file, position = lab.sql(primary, "SHOW BINARY LOGS")[-1][:2]
    with lab.session(primary) as program:
        program.cursor().execute("SET @master_binlog_checksum = @@GLOBAL.binlog_checksum, @mariadb_slave_capability = 4")
        program.cursor().execute("SET @rpl_semi_sync_slave = 1, @rpl_semi_sync_replica = 1")
        program._execute_command(COM_BINLOG_DUMP, struct.pack("<IHI", int(position), 0, 99) + file.encode())
        said = wait_for_sentence(lab, "an external replica acknowledges commits", 15, "crm_mon to name the program")
        check("root" in said, f"the sentence does not name its account: {said}")
        lab.wait_until(lambda: semisync_clients(lab, primary) == len(lab.nodes) - 1, 15, "its connection to be killed")


OBJECTS = """CREATE DATABASE ro; CREATE TABLE ro.t (id INT PRIMARY KEY); INSERT INTO ro.t VALUES (1); CREATE SEQUENCE ro.s NOCACHE;
CREATE PROCEDURE ro.makes() CREATE DATABASE ro_made; CREATE PROCEDURE ro.inserts() INSERT INTO ro.t VALUES (3);
CREATE FUNCTION ro.f() RETURNS INT DETERMINISTIC BEGIN INSERT INTO ro.t VALUES (4); RETURN 1; END"""
WRITES = ["INSERT INTO ro.t VALUES (2)", "DELETE FROM ro.t", "ANALYZE DELETE FROM ro.t", "TRUNCATE ro.t", "DROP TABLE ro.t",
          "CREATE TABLE ro.u (id INT)", "ALTER TABLE ro.t ADD x INT", "RENAME TABLE ro.t TO ro.u", "CREATE DATABASE ro_made",
          "DROP DATABASE ro", "CREATE VIEW ro.v AS SELECT 1", "CREATE TRIGGER ro.g BEFORE INSERT ON ro.t FOR EACH ROW DO 0",
          "CREATE PROCEDURE ro.p() DO 0", "CREATE EVENT ro.e ON SCHEDULE EVERY 1 DAY DO DO 0", "CREATE USER made", "GRANT SELECT ON ro.* TO mighty",
          "SET PASSWORD FOR mighty = PASSWORD('Other-password-1')", "CALL ro.makes()", "CALL ro.inserts()", "SELECT ro.f()", "SET @a = ro.f()",
          "SET @a = NEXTVAL(ro.s)", "SET SESSION max_error_count = ro.f()", "SHOW TABLES FROM ro; DROP TABLE ro.t", "/*!50000 DROP TABLE ro.t */",
          "EXECUTE IMMEDIATE 'DROP TABLE ro.t'", "SET STATEMENT max_statement_time = 9 FOR DROP TABLE ro.t",
          "BEGIN NOT ATOMIC SET SESSION max_error_count = 9; DROP TABLE ro.t; END"]
UPKEEP = ["SELECT * FROM ro.t", "CREATE TEMPORARY TABLE ro.scratch (id INT); INSERT INTO ro.scratch VALUES (1)", "SHOW SLAVE STATUS",
          "STOP SLAVE; START SLAVE", "FLUSH LOCAL PRIVILEGES", "OPTIMIZE LOCAL TABLE ro.t", "ANALYZE LOCAL TABLE ro.t", "CHECK TABLE ro.t",
          "SET GLOBAL max_connections = @@GLOBAL.max_connections", "FLUSH LOCAL TABLES WITH READ LOCK; UNLOCK TABLES"]


def over_network(lab, name, statement):
    """Runs a statement at a node's address, as an account with all privileges."""
    return lab.node(name).run([lab.flavour.client, "--no-defaults", f"--host={lab.node(name).address}", "--user=mighty",
                               "--password=Mighty-password-1", "--comments", "--delimiter=$$", "--execute", statement])


def event_is_refused(lab, name):
    """Runs an event of root's on the replica, until the server has logged its error. The monitor may stop the scheduler meanwhile."""
    def refused():
        lab.sql(name, "SET GLOBAL event_scheduler = ON")
        check_law(lab.sql(name, "SELECT id FROM ro.t") == [["1"]], "an event has written on a replica")
        return lab.node(name).run(["grep", r"\[ro.writer\].*--read-only", error_log(lab, name)]).ok
    scheduler = lab.sql(name, "SELECT @@event_scheduler")[0][0]
    lab.sql(name, "SET sql_log_bin = 0; CREATE EVENT ro.writer ON SCHEDULE EVERY 1 SECOND DO INSERT INTO ro.t VALUES (5)")
    lab.wait_until(refused, 30, "the event to be refused", interval=0.2)
    lab.sql(name, f"SET GLOBAL event_scheduler = {scheduler}; SET sql_log_bin = 0; DROP EVENT ro.writer")


def privileged_writes(lab):
    import pymysql
    primary = wait_whole(lab)
    lab.sql(primary, f"{EVERYTHING}; {OBJECTS}")
    name = others(lab, wait_whole(lab))[0]
    for statement in WRITES:
        for who, answer in (("an account with ALL", over_network(lab, name, statement)), ("root", lab.sql(name, statement, check=False))):
            check_law(not answer.ok, f"{who} was told OK on a replica for: {statement}")
            check("--read-only" in answer.stderr, f"{who} was refused for another reason: {statement}: {answer.stderr}")
    check_law(not over_network(lab, name, "SET sql_log_bin = 0; DELETE FROM ro.t").ok, "a client has written on a replica with sql_log_bin=0")
    with lab.session(name) as session, contextlib.suppress(pymysql.err.OperationalError):
        prepare(session, "DROP TABLE ro.t")()
        check_law(False, "root was told OK on a replica for a prepared statement")
    event_is_refused(lab, name)
    check_law(lab.position(name) == lab.position(primary) and lab.sql(name, "SELECT id FROM ro.t") == [["1"]], "a refused statement has written")
    for statement in UPKEEP:
        answer = over_network(lab, name, statement)
        check(answer.ok and "read-only" not in answer.stdout, f"{statement}: {answer.stdout}{answer.stderr}")
    lab.node(name).run(["mariadb-upgrade", "--force", "--silent"], timeout=120, check=True)
    lab.sql(name, "SET sql_log_bin = 0; CALL ro.inserts(); DELETE FROM ro.t WHERE id = 3")
    opened = over_network(lab, name, "SET sql_log_bin = 0; SET GLOBAL read_only = OFF; CREATE DATABASE ro_made; DROP DATABASE ro_made")
    check(opened.ok, f"an administrator who has switched read_only off cannot write: {opened.stderr}")
    lab.wait_until(lambda: lab.sql(name, "SELECT @@GLOBAL.read_only + 0") != [["0"]], 30, "the monitor to switch read_only on again")
    lab.sql(primary, "DROP DATABASE ro; DROP USER mighty")
    wait_whole(lab)


def privileges_follow_the_role(lab):
    """A session that was refused on a replica has all its privileges once that is writable, and a transaction that spans read_only ends."""
    name = others(lab, wait_whole(lab))[0]
    with lab.session(name) as session:
        run = session.cursor().execute
        check(refusal(run, "INSERT INTO lab.writes VALUES (-7, 0, '')") == 1290, "root can write on a replica")
        prepare(session, "SET GLOBAL read_only = OFF")()
        run("BEGIN")
        run("INSERT INTO lab.writes VALUES (-7, 0, '')")
        lab.sql(name, "SET GLOBAL read_only = ON")
        check_law(refusal(run, "COMMIT") == 1290, "root has committed on a server that had become read-only")
    wait_whole(lab)


def refusal(run, statement):
    """Returns the number of the error that a statement gets, or None."""
    import pymysql
    try:
        run(statement)
    except pymysql.err.MySQLError as refused:
        return refused.args[0]
    return None


TESTS = [("no client is told OK after a shutdown", shut_down),
         ("a busy replica still shuts down cleanly", replica_shuts_down_cleanly),
         ("no client is told OK after a KILL that cannot be made soft", killed_unseen),
         ("an external replica with semi-sync on is not counted, and replicates", outsider_not_counted),
         ("a program that acknowledges without asking is cut off, and named", outsider_that_does_not_ask),
         ("a privileged account cannot write on a replica, and can look after it", privileged_writes, "mariadb"),
         ("a privileged session follows each change of read_only", privileges_follow_the_role, "mariadb")]
