"""A history that changes under connected replicas."""
import re
import time
import uuid

from suite import Trial, check, check_law
from commandkit import compare
from commandkit.ask import says, systole
from durabilitykit.hands import copies
from durabilitykit.look import others, reset_binlogs as reset, run_alone, set_parameter, set_parameters, wait_acknowledging, wait_whole, words
from rejoinkit.data import STOP_RECEIVER, diverge, wait_refilled, worker_log


def fails_over(lab, fault="kill-mysqld"):
    says(lab, wait_whole(lab), "The cluster can survive the loss of 1 node")
    with Trial(lab, expect_move=True) as trial:
        lab.fault(fault, trial.before)
    return wait_whole(lab)


def wait_copied(lab, before):
    lab.wait_until(lambda: all(copies(lab, name) > count for name, count in before.items()), 60, f"{' and '.join(before)} to be copied")
    wait_acknowledging(lab)


def under_writes(lab):
    primary = fails_over(lab)           # it has been a replica
    before = {name: copies(lab, name) for name in others(lab, primary)}
    with Trial(lab, expect_move=False) as trial:
        lab.expect_failure(*others(lab, trial.before))
        reset(lab, primary)
        says(lab, primary, "RESET MASTER")
        wait_copied(lab, before)
    donors = {name: copies(lab, name) - count for name, count in before.items()}
    check(set(donors.values()) == {1}, f"copies: {donors}")
    lost = trial.log.lost(lab.rows(fails_over(lab)))
    check_law(not lost, f"{len(lost)} acknowledged writes are gone after the failover")
    return trial.note


def prepared(lab):
    """A copy finds the GTID of the XA PREPARE in InnoDB's files. Nobody writes, so the primary does not reach that number again."""
    primary = wait_whole(lab)
    lab.sql(primary, "CREATE TABLE lab.numbers (id INT AUTO_INCREMENT PRIMARY KEY)")
    hundred = "; ".join(["INSERT INTO lab.numbers VALUES ()"] * 100)
    prepare = f"{hundred}; XA START 'old'; INSERT INTO lab.numbers VALUES (); XA END 'old'; XA PREPARE 'old'"
    for statements, dump in ((hundred, ""), (prepare, ""), ("XA RECOVER", f"; SET GLOBAL gtid_purged = '+{uuid.uuid4()}:1-5000'")):
        lab.sql(primary, statements)
        says(lab, primary, "The cluster can survive the loss of 1 node")
        time.sleep(3)       # a monitor notes the position
        before = {name: copies(lab, name) for name in others(lab, primary)}
        reset(lab, primary, dump)
        wait_copied(lab, before)
        lab.wait_in_sync()
        check(all(copies(lab, name) == count + 1 for name, count in before.items()), "a replica was copied twice")
        kept = lab.sql(primary, "SELECT LOCATE(@@server_uuid, @@gtid_purged) > 0") == [["1"]]
        check(kept == ("XA" in statements), f"old GTIDs were kept: {kept}")
    lab.sql(primary, f"{hundred}; {hundred}; XA COMMIT 'old'")
    lab.wait_in_sync()
    counts = [lab.sql(node, "SELECT COUNT(*) FROM lab.numbers")[0][0] for node in lab.nodes]
    check_law(set(counts) == {"401"}, f"of 401 rows the nodes have {counts}")


def stale_donor(lab):
    """By its numbers the other replica has all that the primary has."""
    primary = wait_whole(lab)
    before = {name: copies(lab, name) for name in others(lab, primary)}
    name = min(before)
    with Trial(lab, expect_move=False):
        lab.expect_failure(*before)
        reset(lab, primary)
        lab.sql(name, STOP_RECEIVER[lab.flavour.name], check=False)
        lab.wait_until(lambda: copies(lab, name) > before[name], 120, f"{name} to be copied")
        donor = re.findall(r"provisioning: copies from (\w+)", worker_log(lab, name))[-1]
        check(donor == primary or copies(lab, donor) > before[donor], f"{name} is copied from {donor}, which has the history of before the reset")
        wait_copied(lab, before)
    return f"from {donor}"


def then_crash(lab):
    """The replicas' old numbers are higher."""
    wait_whole(lab)
    set_parameters(lab, provision="manual")
    with Trial(lab, expect_move=False) as trial:
        lab.expect_failure(*others(lab, trial.before))
        reset(lab, trial.before)
        run_alone(lab, trial.before)
        says(lab, trial.before, "replicas are rebuilt")
        check(systole(lab, trial.before, "check")[0] == 1, "systole check has no problem")
        trial.application.wait_for_ack(after=time.monotonic())
        lab.fault("kill-node", trial.before)
        lab.revive()
        trial.application.wait_for_ack(after=time.monotonic() + 1, timeout=120)
        set_parameter(lab, "provision", None)
        wait_acknowledging(lab)
    return trial.note


def dump_loaded(lab):
    """As mysqldump writes it: the GTIDs first, and the rows for a long time after."""
    primary = wait_whole(lab)
    before = {name: copies(lab, name) for name in others(lab, primary)}
    with Trial(lab, expect_move=False) as trial:
        lab.expect_failure(*before)
        with lab.session(primary) as session:
            run = session.cursor().execute
            run("SET @@SESSION.SQL_LOG_BIN = 0")
            if lab.facts["server"] == "mysql57":        # it takes such a dump only after a reset
                reset(lab, primary)
            run(f"SET @@GLOBAL.GTID_PURGED = /*!80000 '+'*/ '{uuid.uuid4()}:1-500000'")
            run("CREATE TABLE lab.dumped (id INT PRIMARY KEY)")
            says(lab, primary, "--set-gtid-purged=OFF")
            text = says(lab, primary, "this node is rebuilt when that session ends")
            check(lab.sql(primary, "SELECT @@binlog_group_commit_sync_delay") == [["0"]], f"commits are throttled: {text}")
            run("INSERT INTO lab.dumped VALUES (1)")
        wait_copied(lab, before)
    check_law(lab.sql(fails_over(lab), "SELECT id FROM lab.dumped") == [["1"]], "the dump is gone after the failover")
    return trial.note


def replica_reset(lab):
    name = others(lab, wait_whole(lab))[0]
    says(lab, name, "The cluster can survive the loss of 1 node")
    before = {name: copies(lab, name)}
    with Trial(lab, expect_move=False):
        lab.expect_failure(name)
        lab.sql(name, words(lab)["open"])
        reset(lab, name)
        wait_copied(lab, before)


def purged(lab):
    primary = wait_whole(lab)
    before = [copies(lab, node.name) for node in lab.nodes]
    with Trial(lab, expect_move=False):
        for _ in range(10):
            lab.sql(primary, "FLUSH BINARY LOGS; FLUSH STATUS; DO SLEEP(0.3); PURGE BINARY LOGS BEFORE NOW() + INTERVAL 1 DAY")
    says(lab, primary, "The cluster can survive the loss of 1 node")
    check([copies(lab, node.name) for node in lab.nodes] == before, "a node was copied")


def errant(lab):
    name = others(lab, wait_whole(lab))[0]
    set_parameters(lab, provision="manual")
    schema = diverge(lab, name, noticed_at_once=False)
    says(lab, name, f"systole rebuild {name}")
    lab.wait_until(lambda: 'value="0"' in lab.node(name).run(f"attrd_updater --query --node {name} --name db-reads").stdout, 10, "it to serve no reads")
    set_parameter(lab, "provision", None)
    wait_refilled(lab, name, schema)


def positions_locked(lab):
    """A dump of the schema mysql can make an applier wait for the table of positions for ever. Here a client has the lock that it waits for."""
    primary = wait_whole(lab)
    name, killed = others(lab, primary)[0], "grep -c 'applier threads are killed' /var/log/pacemaker/pacemaker.log"
    before = lab.node(name).run(killed).stdout
    with Trial(lab, expect_move=False) as trial, lab.session(name) as session, session.cursor() as cursor:
        cursor.execute("BEGIN")
        cursor.execute("SELECT * FROM mysql.gtid_slave_pos")
        lab.sql(primary, "ALTER TABLE mysql.gtid_slave_pos COMMENT 'altered'")
        lab.wait_until(lambda: lab.node(name).run(killed).stdout != before, 60, f"the applier of {name} to be killed")
    check("altered" in str(lab.sql(name, "SHOW CREATE TABLE mysql.gtid_slave_pos")), f"{name} has skipped the statement")
    return trial.note


TESTS = [("RESET MASTER under writes: each replica is copied once, and a failover loses nothing", under_writes),
         ("a reset of an idle primary, without and with a prepared XA transaction", prepared, "mysql"),
         ("after a reset no replica with the old history is a donor", stale_donor),
         ("after a reset the primary's node dies, and is waited for", then_crash),
         ("a dump that sets GTID_PURGED reaches all nodes", dump_loaded, "mysql"),
         ("a replica that was reset is copied", replica_reset, "mysql"),
         ("purging the binary logs is no such thing", purged),
         ("a row written on a replica ends its reads", errant),
         ("an applier that waits for the table of positions is killed, and starts again", positions_locked, "mariadb"),
         ("systole compare finds what no GTID shows, and both of its ways out work", compare.both_ways)]
