"""The archiver dies, and its store is full, hung or not mounted: commits and monitors go on, and afterwards nothing is missing."""
import contextlib
import random
import re
import signal
import time

from suite import check, check_law
from commandkit.ask import systole
from durabilitykit.look import crm_mon, others, set_parameter, wait_whole
from labkit import process
from labkit.shell import run
from rejoinkit.purge import binary_logs, rotate, wait_for_expiry, wait_for_purge

from .look import WITHIN_S, back_up, expect_complete, expect_rows, histories, metric, rows_at, wait_for_words, wait_untroubled

STORE = "/srv/archive"
MOUNT = f"mount /dev/store {STORE}"
KILLS = 25


def everywhere(lab, script):
    for node in lab.nodes:
        node.run(script, check=True)


def mounted(lab):
    """One file system, on a device that goes with its last mount; each node has a second mount for that."""
    image = lab.shared + "/store.img"
    run(["mkfs.ext4", "-q", "-m", "0", image, "900M"])
    device = run(["losetup", "--find", "--show", image]).stdout.strip()
    try:
        number = run(["stat", "-c", "%Hr %Lr", device]).stdout.strip()
        everywhere(lab, f"mknod /dev/store b {number} && mkdir -p {STORE} /srv/held && {MOUNT} && mount /dev/store /srv/held")
    finally:
        run(["losetup", "--detach", device])
    set_parameter(lab, "archive", STORE)
    lab.wait_until(lambda: lab.node(1).run(f"ls {STORE}/history-000001/until").ok, 60, "an archive in the new directory")
    back_up(lab)


@contextlib.contextmanager
def undisturbed(lab):
    """Under writes, which go on all the while, and without a failed action."""
    primary = wait_whole(lab)
    lab.cleanup()
    with lab.start_writers(writers=5, period_ms=20) as application:
        application.wait_for_ack()
        yield primary, application
        application.wait_for_ack()
        log = application.stop()
    check_law(not log.refused, f"writes were refused: {list(log.refused.values())[:3]}")
    wait_untroubled(lab)
    check(lab.wait_settled(60) == primary and len(histories(lab)) == 1, f"{lab.primary()} is the primary: {systole(lab, 1, 'backups')[1]}")
    lab.longest = f"longest pause {log.longest_gap():.2f} s"


def killed(lab):
    """Each one is killed a random moment after its start, when it has its first round."""
    seed = random.randrange(1 << 30)
    chance = random.Random(seed)
    with undisturbed(lab) as (primary, _):
        for _ in range(KILLS):
            found = lab.wait_until(lambda: lab.node(primary).processes("systole-archive"), 30, "an archiver", interval=0.002)
            time.sleep(chance.uniform(0, 0.04))
            for each in found:
                process.send(each, signal.SIGKILL)
            lab.wait_until(lambda: not any(map(process.is_alive, found)), 10, "its end", interval=0.01)
    return f"seed {seed}, {KILLS} times, {lab.longest}, {expect_complete(lab)}"


def troubled(cause, mend, said):
    def test(lab):
        with undisturbed(lab) as (primary, application):
            everybody = [node.name for node in lab.nodes]
            try:
                cause(lab)
                wait_for_words(lab, "s behind: " + said)
                lab.wait_until(lambda: metric(lab, "systole_archive_failing")[primary] == 1, 30, "the metric to say so")
                wait_for_expiry(lab, everybody, False)
                needed = binary_logs(lab, primary)[-1][0]
                rotate(lab, everybody, 2)
                check(needed in dict(binary_logs(lab, primary)), f"{needed} was purged")
                application.wait_for_ack()
            finally:
                mend(lab)
            wait_for_expiry(lab, everybody, True)
            wait_for_purge(lab, primary, needed)
        return f"{lab.longest}, {expect_complete(lab)}"
    return test


def fill(lab):
    lab.node(1).run(f"for size in 50M 1M 4K; do while fallocate -l $size $(mktemp -u {STORE}/fillXXXXXX); do :; done; done; cat /dev/zero > {STORE}/fill")


def unmount(lab):
    everywhere(lab, f"umount --lazy {STORE}")


def remount(lab):
    left = [node.name for node in lab.nodes if node.run(f"ls -A {STORE}").stdout]
    everywhere(lab, MOUNT)
    check(not left, f"{left} have written below the mount point")


def hung_switchover(lab):
    """The old primary's archiver goes on with its round when another one has taken its place."""
    with lab.start_writers(writers=5, period_ms=20) as application:
        old = lab.primary()
        lab.node(1).run(f"fsfreeze --freeze {STORE}", check=True)
        try:
            wait_for_words(lab, "is slow, or hangs")
            code, said = systole(lab, old, "switchover", "--to", others(lab, old)[0])
            check(code == 0, said)
            application.wait_for_ack(after=time.monotonic() + 3)
        finally:
            lab.node(1).run(f"fsfreeze --unfreeze {STORE}")
    wait_untroubled(lab)
    check(len(histories(lab)) == 1, systole(lab, 1, "backups")[1])
    return expect_complete(lab)


@contextlib.contextmanager
def all_stopped(lab):
    role = ["crm_resource", "--resource", "db-clone", "--meta", "--set-parameter", "target-role", "--parameter-value"]
    lab.on_live_node([*role, "Stopped"])
    try:
        lab.wait_until(lambda: not lab.state().where("db"), 90, "the database to stop")
        yield
    finally:
        lab.on_live_node([*role, "Started"])


def clean_stop(lab):
    """Clients write until the primary is demoted, and no regular round is due."""
    primary = wait_whole(lab)
    set_parameter(lab, "archive_within", "1h")
    with lab.start_writers(writers=5, period_ms=20) as application:
        application.wait_for_ack(after=time.monotonic() + 5)
        with all_stopped(lab):
            application.stop()
            archived = rows_at(lab, primary, "--latest")
            set_parameter(lab, "archive_within", f"{WITHIN_S}s")
    expect_rows(archived, set(lab.rows(wait_whole(lab))), "the archive of the stopped database")
    return f"{len(archived)} rows"


def hung_stop(lab):
    wait_untroubled(lab)
    with lab.start_writers(writers=5, period_ms=20) as application:
        application.wait_for_ack()
        lab.node(1).run(f"fsfreeze --freeze {STORE}", check=True)
        try:
            with all_stopped(lab):
                said = crm_mon(lab)
                check(not re.search(r"db[ _](stop|demote)", said), said)
            application.wait_for_ack(after=time.monotonic(), timeout=120)
        finally:
            lab.node(1).run(f"fsfreeze --unfreeze {STORE}")
    wait_untroubled(lab)
    check(len(histories(lab)) == 1, systole(lab, 1, "backups")[1])
    return expect_complete(lab)


def gap(lab):
    with lab.start_writers(writers=5, period_ms=20) as application:
        unmount(lab)
        application.wait_for_ack(after=time.monotonic() + 3)
    wait_whole(lab)
    for node in lab.nodes:
        lab.sql(node, "FLUSH NO_WRITE_TO_BINLOG BINARY LOGS")

        def purged(node=node):
            lab.sql(node, f"PURGE BINARY LOGS TO '{binary_logs(lab, node)[-1][0]}'")
            return len(binary_logs(lab, node)) == 1
        lab.wait_until(purged, 60, f"{node.name} to purge its binary logs")
    remount(lab)
    wait_for_words(lab, "a gap: binary logs were purged before they were archived", 90)
    back_up(lab)
    check([history["why"] for history in histories(lab)] == ["first", "gap"], systole(lab, 1, "backups")[1])
    return expect_complete(lab)


TESTS = [("the parameter names another directory", mounted),
         ("the archiver is killed at any moment", killed),
         ("the store is full", troubled(fill, lambda lab: lab.node(1).run(f"rm {STORE}/fill*"), "cannot")),
         ("the store hangs", troubled(lambda lab: lab.node(1).run(f"fsfreeze --freeze {STORE}", check=True),
                                      lambda lab: lab.node(1).run(f"fsfreeze --unfreeze {STORE}"), f"{STORE} is slow, or hangs")),
         ("the store is not mounted", troubled(unmount, remount, f"{STORE} is not mounted")),
         ("a switchover while the store hangs", hung_switchover),
         ("binary logs that were purged by hand everywhere are a gap with a name", gap)]
STOP_TESTS = [("the archive gets a file system of its own", mounted),
              ("a clean stop archives the last commits", clean_stop),
              ("a stop succeeds while the archive hangs", hung_stop)]
