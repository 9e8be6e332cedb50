"""With nothing set, three nodes acknowledge no write that only one of them has. Each wait ends by itself, or by the command that is printed."""
import concurrent.futures
import contextlib
import time

from commandkit.ask import plain, says, systole
from labkit.shell import read_text
from rejoinkit.data import diverge, wait_refilled, write_on
from rejoinkit.objects import nothing_prepared
from suite import Trial, check, check_law

from .look import (DATADIR, acknowledging, allocate_redo_logs, break_server, expect_silence, mend_all, mend_server, others, reset_binlogs,
                   run_alone, set_parameter, set_parameters, wait_acknowledging, wait_for_mode, wait_for_sentence, wait_whole)

ADAPTIVE_S = 20         # in this time a primary with durability=adaptive has gone on without its replicas
COPY_S = 120
TRIED_AGAIN_S = 35      # in this time a primary tries whether its connected replicas acknowledge again
TRY_S = 5               # a try that fails stops all writes for longer
PRIVATE = "ann-4711"    # the key of a row


def expect_advice(lab, primary):
    """Both crm_mon and `systole` name the command."""
    wait_for_sentence(lab, "systole run-alone", 60, "crm_mon to name the command")
    text = says(lab, primary, "systole run-alone")
    check("Clients cannot write" in text, text)


def cut_off_and_destroyed(lab):
    """A firewall closes the servers' port between the nodes. Later the primary is destroyed with its disk."""
    with Trial(lab, expect_move=True) as trial:
        lab.fault("block-replication", trial.before)
        time.sleep(1)
        expect_silence(trial.application, ADAPTIVE_S, "though no replica can receive them")
        expect_advice(lab, trial.before)
        lab.node(trial.before).power_off()
        lab.node(trial.before).replace_disks()
        lab.wait_until(lambda: lab.primary() not in (None, trial.before), 60, "another node to be promoted")
    return trial.note


def crowded(lab):
    """Clients give up and come again, and each leaves a connection behind with its commit. The replicas must still get in after a minute
    of that, and the command must work."""
    def most_connections():
        control.execute("SELECT @@GLOBAL.max_connections")
        return control.fetchone()[0]

    def block(seconds):
        lab.fault("block-replication", trial.before)
        time.sleep(seconds)
        lab.wait_until(lambda: most_connections() > configured, 60, "all connections to be taken")

    with Trial(lab, expect_move=False, writers=1) as trial, contextlib.closing(lab.session(trial.before)) as session:
        control = session.cursor()
        configured = most_connections()
        try:
            with lab.start_writers(writers=10) as crowd:
                block(60)
                cleared = time.monotonic()
                lab.fault("clear-block-replication", trial.before)
                took = crowd.wait_for_ack(after=cleared, timeout=60) - cleared
                wait_acknowledging(lab)
                lab.wait_until(lambda: most_connections() == configured, 30, "max_connections to be as before")
                block(15)
                run_alone(lab, others(lab, trial.before)[0])
                crowd.wait_for_ack(timeout=15)
        finally:
            lab.fault("clear-block-replication", trial.before)
        wait_for_mode(lab, "majority", 60)
    return f"writes went on {took:.1f} s after the replicas could be reached"


def break_replicas(lab, trial):
    """Returns when Pacemaker has given up starting them, so that no agent runs there."""
    replicas = others(lab, trial.before)
    for name in replicas:
        break_server(lab, name)
    time.sleep(0.3)
    expect_silence(trial.application, 5, "though both replicas are broken")
    lab.wait_until(lambda: not set(replicas) & set(lab.state().where("db", "Unpromoted")), 60, "both replicas to be stopped")
    expect_advice(lab, trial.before)


def hangs_logged(lab, name):
    return lab.node(name).run("cat /var/log/pacemaker/pacemaker.log", check=True).stdout.count("the server hangs")


def by_command(lab):
    """Both replicas are broken. The command lets writes go on, and that ends with the first replica that is back."""
    with Trial(lab, expect_move=False, writers=1) as trial:
        first, hangs = others(lab, trial.before)[0], hangs_logged(lab, trial.before)
        code, text = systole(lab, first, "run-alone", "--yes")
        check(code == 1 and "nothing to do" in plain(text), f"a healthy cluster is not refused: {text}")
        try:
            break_replicas(lab, trial)
            code, text = systole(lab, first, "run-alone")
            check(code == 1 and "LOST if its disk" in plain(text) and "needs your confirmation" in plain(text), text)
            expect_silence(trial.application, 2, "though the command was not confirmed")
            asked = time.monotonic()
            run_alone(lab, first)
            took = trial.application.wait_for_ack(after=asked) - asked
            said = wait_for_sentence(lab, "running without replicas: new commits", 30, "crm_mon to say that it is alone")
            says(lab, first, "running without replicas until one has caught up")
            check(hangs_logged(lab, trial.before) == hangs, "the wait for replicas was taken for a hang of the primary")
            mend_server(lab, first)
            lab.cleanup(first)
            wait_for_mode(lab, "majority", 60, enough=2)
            break_replicas(lab, trial)
        finally:
            mend_all(lab)
    return f"writes went on {took:.1f} s after the command; {said!r}"


def one_error_stops_both(lab):
    """A row that both replicas have already stops their appliers. They are rebuilt, and nobody has to come. No message has its key."""
    primary = wait_whole(lab)
    lab.sql(primary, "CREATE TABLE lab.twice (id VARCHAR(20) PRIMARY KEY, node INT)")
    lab.wait_in_sync()
    with Trial(lab, expect_move=False) as trial:
        replicas = others(lab, primary)
        lab.expect_failure(*replicas)
        lab.expect_restart(*replicas)
        for name in replicas:
            write_on(lab, name, f"SET sql_log_bin = 0; REPLACE INTO lab.twice VALUES ('{PRIVATE}', 2)")
        lab.sql(primary, f"INSERT INTO lab.twice VALUES ('{PRIVATE}', 1)")
        lab.wait_until(lambda: all(lab.sql(name, "SELECT node FROM lab.twice", check=False).stdout.strip() == "1" for name in replicas),
                       2 * COPY_S, "both replicas to be rebuilt", interval=1)
        wait_acknowledging(lab)
    lab.sql(primary, "DROP TABLE lab.twice")
    for name in replicas:
        told = lab.node(name).run("cat /var/log/pacemaker/pacemaker.log /var/lib/systole/*/*.log").stdout
        check("error 1062" in told and "lab.twice" in told, f"{name} has not named the error and its table")
        check_law(PRIVATE not in told, f"{name} has logged the row's key")
    return trial.note


def standby_and_crash(lab):
    with Trial(lab, expect_move=False) as trial:
        resting, crashing = others(lab, trial.before)
        lab.expect_restart(resting)
        lab.on_live_node(["crm_attribute", "--node", resting, "--name", "standby", "--update", "on"])
        try:
            lab.wait_until(lambda: not lab.node(resting).mysqld(), 60, f"the server of {resting} to end")
            lab.fault("kill-mysqld", crashing)
            trial.application.wait_for_ack(after=time.monotonic() + 0.3, timeout=60)
        finally:
            lab.on_live_node(["crm_attribute", "--node", resting, "--name", "standby", "--delete"])
    return trial.note


@contextlib.contextmanager
def replicas_without_room(lab):
    """Fills the disks of all replicas. When they have room again, commits must wait for them as before."""
    allocate_redo_logs(lab)
    with Trial(lab, expect_move=False, writers=1, settle=240) as trial:
        with contextlib.ExitStack() as faults:
            for name in lab.database_names(others(lab, trial.before)):
                lab.fault("disk-full", name)
                faults.callback(lab.fault, "clear-disk-full", name)
            # A relay log still has room in its last block.
            lab.sql(trial.before, "CREATE TABLE lab.wide AS SELECT REPEAT('x', 1000000) AS filler", timeout=3, check=False)
            yield trial
            check(acknowledging(lab, trial.before), "no replica has stayed connected")
        lab.cleanup()
        wait_for_mode(lab, "majority", 2 * COPY_S)
    lab.sql(trial.after, "DROP TABLE IF EXISTS lab.wide")


def expect_steady_writes(application):
    """Once writes go on, no replica that stays connected stops them again."""
    began = application.wait_for_ack(after=time.monotonic(), timeout=2 * ADAPTIVE_S)
    time.sleep(TRIED_AGAIN_S)
    pauses = [length for length, start in application.log().gaps(until=time.monotonic()) if start >= began]
    check(max(pauses) < TRY_S, f"writes paused again for {max(pauses):.1f} s")


def disks_full(lab):
    """Writes wait, and go on by the command."""
    with replicas_without_room(lab) as trial:
        expect_advice(lab, trial.before)
        expect_silence(trial.application, 3, "though no replica has room for them")
        run_alone(lab, trial.before)
        expect_steady_writes(trial.application)
    return trial.note


def only_disk_full(lab):
    """With nothing set, the primary of a pair goes on by itself."""
    with replicas_without_room(lab) as trial:
        wait_for_sentence(lab, "running without replicas: new commits", 60, "crm_mon to say that the primary is alone")
        expect_steady_writes(trial.application)
    return trial.note


def wait_for_first_copy(lab, trial):
    """Waits until writes go on, while no replica has data. A client without a timeout may be disconnected meanwhile, but nobody may hear
    of a success before a replica is connected."""
    def insert():
        result = lab.sql(trial.before, f"INSERT INTO lab.writes VALUES (-{int(time.time())}, 0, 'patient')", timeout=COPY_S, check=False)
        check_law(not result.ok or acknowledging(lab, trial.before), "a commit has succeeded that no replica has")
        return "was answered" if result.ok else "was disconnected"
    began = time.monotonic()
    with concurrent.futures.ThreadPoolExecutor() as pool:
        patient = pool.submit(insert)
        took = trial.application.wait_for_ack(after=began, timeout=COPY_S) - began
        check_law(acknowledging(lab, trial.before), "writes are acknowledged that no replica has")
        return f"writes went on after {took:.1f} s, and a patient client {patient.result()}"


def both_empty(lab, prepared=True):
    """Both replicas come back with empty disks. A copy waits for the primary's commits, and those wait for a copy. Only MariaDB's dump does
    not, which a prepared XA transaction rules out."""
    with contextlib.nullcontext() if prepared else nothing_prepared(lab), Trial(lab, expect_move=False, writers=1) as trial:
        replicas = others(lab, trial.before)
        for name in replicas:
            break_server(lab, name)
        for name in replicas:
            lab.node(name).run(f"rm -rf {DATADIR}/* {DATADIR}/.systole*", check=True)
            mend_server(lab, name)
        lab.cleanup()
        note = wait_for_first_copy(lab, trial)
        wait_acknowledging(lab)
        text = plain(systole(lab, trial.before)[1])
        check("external replica" not in text, f"the session that has freed the copy passes for a replica: {text}")
    return f"{note}; {trial.note}"


def crowded_and_half_copied(lab):
    """Waiting clients have taken all connections when the only replica comes back with half a copy. It needs connections for a new one."""
    with Trial(lab, expect_move=False, writers=1) as trial:
        returning = others(lab, trial.before)[0]
        try:
            for name in others(lab, trial.before):
                break_server(lab, name)
            with lab.start_writers(writers=10) as crowd:
                lab.wait_until(lambda: "1040" in read_text(crowd.path, ""), 60, "all connections to be taken")
                lab.node(returning).run(f"echo half > {DATADIR}/.systole-filling", check=True)
                mend_server(lab, returning)
                lab.cleanup(returning)
                crowd.wait_for_ack(timeout=COPY_S)
        finally:
            mend_all(lab)
    return trial.note


def logs_reset(lab):
    """RESET MASTER on the primary makes both replicas useless at once."""
    with Trial(lab, expect_move=False, writers=1) as trial:
        lab.expect_failure(*others(lab, trial.before))
        lab.expect_restart(*others(lab, trial.before))
        reset_binlogs(lab, trial.before)
        says(lab, trial.before, "RESET MASTER")
        began = time.monotonic()
        took = trial.application.wait_for_ack(after=began, timeout=COPY_S) - began
        check_law(acknowledging(lab, trial.before), "writes are acknowledged that no replica has")
        wait_acknowledging(lab)
    return f"writes went on after {took:.1f} s; {trial.note}"


def restored(lab):
    """A restored cluster has had one copy only. It takes writes while no replica can be provisioned, and says so."""
    def must(name, *words):
        code, text = systole(lab, name, *words)
        check(code == 0, text)

    def target_role(role):
        lab.on_live_node(["crm_resource", "--resource", "db-clone", "--meta", "--set-parameter", "target-role", "--parameter-value", role])
    primary = wait_whole(lab)
    must(primary, "backup", "/var/tmp/restored")
    target_role("Stopped")
    lab.wait_until(lambda: not lab.state().roles.get("db") and not any(node.mysqld() for node in lab.nodes), 90, "the database to stop")
    for node in lab.nodes:
        must(node.name, "restore", "--empty", "--yes")
    must(primary, "restore", "/var/tmp/restored")
    lab.fault("block-replication", primary)
    try:
        target_role("Promoted")
        lab.wait_primary(120)
        says(lab, primary, "running without replicas until one has caught up")
        lab.sql(primary, "INSERT INTO lab.writes VALUES (-9, 0, 'restored')")
    finally:
        lab.fault("clear-block-replication", primary)
    wait_whole(lab, 2 * COPY_S)
    check_law(all(-9 in lab.rows(node) for node in lab.nodes), "the write has not reached all nodes")
    wait_for_mode(lab, "majority", 30)


def only_replica_rebuilt(lab):
    """durability=majority in a pair with a witness. The one replica diverges, and a prepared XA transaction rules out a dump."""
    set_parameters(lab, durability="majority")
    try:
        with Trial(lab, expect_move=False, writers=1) as trial:
            replica, = lab.database_names(others(lab, trial.before))
            lab.expect_restart(replica)
            wait_refilled(lab, replica, diverge(lab, replica))
    finally:
        set_parameter(lab, "durability", None)
    return trial.note


def pair_goes_on(lab):
    """With nothing set, a pair with a witness is a pair: its survivor takes writes."""
    with Trial(lab, expect_move=False, writers=1) as trial:
        replica, = lab.database_names(others(lab, trial.before))
        try:
            break_server(lab, replica)
            trial.application.wait_for_ack(after=time.monotonic() + 0.3)
        finally:
            mend_server(lab, replica)
            lab.cleanup()
    return trial.note


TESTS = [
    ("by default: both replicas broken, and the command", by_command),
    ("by default: waiting clients take all connections", crowded),
    ("by default: waiting clients take all connections from a copy", crowded_and_half_copied),
    ("by default: both replicas empty", both_empty),
    ("by default: both replicas empty, and a dump will do", lambda lab: both_empty(lab, prepared=False), "mariadb"),
    ("by default: RESET MASTER", logs_reset),
    ("by default: one replica in standby, and the other crashes", standby_and_crash),
    ("by default: one error stops both replicas", one_error_stops_both),
    ("by default: both replicas' disks full", disks_full),
    ("by default: the replicas are cut off, and then the primary is destroyed", cut_off_and_destroyed),
    ("by default: a restored cluster writes until a replica has caught up", restored),
]
OF_WITNESS_PAIR = [
    ("a pair with a witness goes on without its replica", pair_goes_on),
    ("a pair with a witness goes on beside its replica's full disk", only_disk_full),
    ("a pair with a witness and durability=majority rebuilds its replica", only_replica_rebuilt),
]
