"""Nodes get older data from a backup or a snapshot, or have another history at the same position."""
import contextlib
import time

from suite import check, judge_data
from commandkit.ask import says, systole
from commandkit.backups import target_role
from durabilitykit.look import set_parameters, wait_whole
from labkit import lived_in
from rejoinkit.data import diverge, wait_refilled

from .look import STATE, loss_is_told, person_gives_up, some_writes, wait_for_verdict, whole


def must(lab, name, *words):
    code, text = systole(lab, name, *words)
    check(code == 0, text)


@contextlib.contextmanager
def standby(lab, name):
    lab.on_live_node(["crm_standby", "--node", name, "--update", "on"])
    lab.wait_until(lambda: not lab.node(name).mysqld() and lab.is_idle(lab.state().dc), 60, f"the server of {name} to be stopped")
    yield
    lab.on_live_node(["crm_standby", "--node", name, "--delete"])


def snapshot_take(lab, name):
    """Copies the files of a server that nobody writes to."""
    lab.node(name).run(f"rm -rf /var/tmp/snapshot; cp -a {lab.datadir} /var/tmp/snapshot", check=True)


def snapshot_revert(lab, name):
    lab.node(name).run(f"rm -rf {lab.datadir}/*; cp -a /var/tmp/snapshot/* {lab.datadir}; rm -r /var/tmp/snapshot", check=True)


def copies(lab, name):
    return lab.node(name).run(["cat", f"{STATE}/worker.log"]).stdout.count("provision from")


def restored_primary(lab):
    """It follows "Instead of a copy over the network" in the manual."""
    primary = whole(lab)[0]
    must(lab, primary, "backup", "/var/tmp/older")
    log = some_writes(lab)
    must(lab, primary, "switchover")
    before = copies(lab, primary)
    with standby(lab, primary):
        must(lab, primary, "restore", "--empty", "--yes")
        must(lab, primary, "restore", "/var/tmp/older")
    later = some_writes(lab)
    lab.wait_until(lambda: lab.sql(primary, f"SELECT 1 FROM lab.writes WHERE id = {max(later.lost(set()))}", check=False).stdout.strip() == "1", 60,
                   "later writes to arrive")
    if lab.facts["server"] != "mysql57":        # which has to be rebuilt
        judge_data(lab, log)
        check(copies(lab, primary) == before, "the node needed a full copy")
    whole(lab)
    judge_data(lab, log)


def reverted_primary(lab):
    """Only the replica that is off has the last writes."""
    primary, stale, fresh = whole(lab)
    snapshot_take(lab, primary)
    identity = lab.sql(primary, "SHOW VARIABLES LIKE 'server_uuid'")
    with standby(lab, stale):
        log = some_writes(lab)
        target_role(lab, "Stopped")
    lab.node(fresh).power_off()
    snapshot_revert(lab, primary)
    lab.wait_until(lambda: lab.state().dc in (primary, stale) and fresh not in lab.state().online, 60, f"{fresh} to be missed")
    target_role(lab, None)
    wait_for_verdict(lab, [primary, stale], f"only {fresh} may have")
    lab.revive()
    wait_whole(lab)
    judge_data(lab, log)
    check(not identity or identity != lab.sql(primary, "SHOW VARIABLES LIKE 'server_uuid'"), "the server could give its GTIDs again")
    whole(lab)


def seeded_survivor(lab):
    """The replica is seeded from a backup, and the primary loses its disk before that node has caught up."""
    primary, replica = whole(lab)
    lived_in.commit_prepared(lab, primary)      # so MariaDB's copy is a dump, which waits at the MEMORY table
    lab.wait_in_sync()
    must(lab, replica, "backup", "/var/tmp/seed")
    some_writes(lab)
    with standby(lab, replica):
        must(lab, replica, "restore", "--empty", "--yes")
        must(lab, replica, "restore", "/var/tmp/seed")
        lab.node(primary).power_off()
        lab.node(primary).replace_disks()
        lab.wait_until(lambda: primary not in lab.state().online, 30, f"{primary} to be missed")
        lab.node(primary).power_on()
    says(lab, replica, "its data directory is empty")
    person_gives_up(lab, replica, primary)
    wait_whole(lab)
    loss_is_told(lab, replica, "acknowledged writes may be lost")


def stale_turn(lab):
    """The primary's server does not hear that the node's session has ended."""
    primary, replica, _ = whole(lab)
    schema = diverge(lab, replica)
    with lab.session(primary) as session, session.cursor() as cursor:
        def is_taken():
            cursor.execute("SELECT IS_USED_LOCK('systole-turn')")
            return cursor.fetchone()[0] is not None
        lab.wait_until(is_taken, 60, "the node's turn", interval=0.01)
        lab.node(replica).power_off()
        check(is_taken(), "its turn was over before it died, so this shows nothing")
        lab.wait_until(lambda: not is_taken(), 15, "the lock to be released")
    lab.revive()
    wait_refilled(lab, replica, schema)
    whole(lab)


def is_taken_out(lab, name, words):
    """Checks that a node says how it has diverged, and serves neither reads nor backups. Then it is rebuilt."""
    says(lab, name, f"diverged: {words}")
    lab.wait_until(lambda: 'value="0"' in lab.node(name).run(f"attrd_updater --query --node {name} --name db-reads").stdout, 30, "reads to be refused")
    code, text = systole(lab, name, "backup", f"/var/tmp/backup-{time.time_ns()}")
    check(code == 0 and f"from {name}" not in text, text)
    must(lab, name, "rebuild", name, "--yes")
    set_parameters(lab, provision=None)


def gap_is_divergence(lab):
    """A node without the file `had`, as a released agent leaves it, passes over its own transactions."""
    set_parameters(lab, provision="manual")
    primary = whole(lab)[0]
    snapshot_take(lab, primary)
    log = some_writes(lab)
    with standby(lab, primary):
        snapshot_revert(lab, primary)
        lab.node(primary).run(["rm", "-f", f"{STATE}/had", "/run/systole/db/holding"], check=True)
    is_taken_out(lab, primary, "it lacks")
    whole(lab)
    judge_data(lab, log)


def other_markers(lab):
    """The replica is made what a GTID that was given twice leaves behind: it has a row in the place of an epoch marker."""
    set_parameters(lab, provision="manual")
    must(lab, whole(lab)[0], "switchover")
    some_writes(lab)
    replica = whole(lab)[1]
    opened = "SET GLOBAL super_read_only = 0; " if lab.flavour.name == "mysql" else ""
    lab.sql(replica, f"{opened}SET sql_log_bin = 0; DELETE FROM systole.mark WHERE reason = 'promotion' ORDER BY id DESC LIMIT 1; "
                     "INSERT INTO lab.writes VALUES (-1, 0, 'test')")
    is_taken_out(lab, replica, "its history lacks the primary's marker")
    kept = says(lab, replica, "keeps its old data in").split(lab.datadir)[1].split()[0].rstrip(".")
    check(lab.node(replica).run(["find", lab.datadir + kept, "-name", "writes.ibd"]).stdout, "the old data is gone")
    loss_is_told(lab, replica, "acknowledged writes may be lost")
    whole(lab)


TESTS = [("an old primary that is restored from a backup gets its own later commits", restored_primary),
         ("a primary whose disk has gone back does not vouch", reverted_primary),
         ("a gap that does not close is divergence", gap_is_divergence, "mysql"),
         ("a node that died in its turn to be rebuilt does not keep that turn", stale_turn),
         ("a replica with other epoch markers has diverged", other_markers)]
OF_PAIR = [("a seeded replica that has to take over tells of the loss", seeded_survivor)]
