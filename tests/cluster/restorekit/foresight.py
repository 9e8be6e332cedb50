"""What would forbid archiving, a backup or a restore on one node is said beforehand, and nothing else is blamed on the archive."""
import contextlib
import time

from suite import check
from commandkit.ask import plain, says, systole
from durabilitykit.look import others, wait_whole
from rejoinkit.purge import standby
from upkeepkit.command import ends

from .look import ARCHIVE, WITHIN_S, back_up, wait_untroubled

ADD = "add", "node4", "--ssh", "--dry-run"
BACKUP_PROGRAMS = "/usr/bin/mariadb-backup /usr/bin/mariabackup"


def up(lab, server):
    """Three nodes with an archive, and a fourth machine."""
    lab.begin(server, spare=1, archive=ARCHIVE, archive_within=f"{WITHIN_S}s", backup_at="off")
    lab.start_pcsd(*(node.name for node in lab.nodes))
    lab.spare = lab.machine("node4")
    lab.spare.run(f"mkdir -m 700 {ARCHIVE}; touch {ARCHIVE}/systole-archive", check=True)
    says(lab, 1, "History 1", "backups")
    back_up(lab, others(lab, wait_whole(lab))[0])


@contextlib.contextmanager
def changed(node, change, undoing):
    node.run(change, check=True)
    try:
        yield
    finally:
        node.run(undoing, check=True)


def unmounted(node):
    return changed(node, f"mount -t tmpfs tmpfs {ARCHIVE}", f"umount -l {ARCHIVE}")


def read_only(node):
    return changed(node, f"mount --bind {ARCHIVE} {ARCHIVE} && mount -o remount,bind,ro {ARCHIVE}", f"umount -l {ARCHIVE}")


def without_backup_program(node):
    return changed(node, f"for one in {BACKUP_PROGRAMS}; do mv $one $one.away; done", f"for one in {BACKUP_PROGRAMS}; do mv $one.away $one; done")


def named(fault, words):
    """`check` names the fault at once on its node. The status names it on every node, and so does `check` then."""
    def test(lab):
        primary = wait_whole(lab)
        name = others(lab, primary)[0]
        ends(lab, name, 0, "0 problems", "check")
        with fault(lab.node(name)):
            ends(lab, name, 1, words, "check")
            says(lab, primary, words)
            ends(lab, primary, 1, words, "check")
        lab.wait_until(lambda: (found := systole(lab, primary, "check"))[0] == 0 or found[1], 60, "`check` to find no problem")
        with fault(lab.spare):
            ends(lab, 1, 1, words, *ADD)
        check(words not in plain(systole(lab, 1, *ADD)[1]), "the machine is still refused")
    return test


def expect_unblamed(lab, seconds):
    """Watches all that the nodes say about the archive."""
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        said = plain(systole(lab, 1)[1] + lab.node(1).run("systole metrics | grep '^systole_archive_failing.* 1$'; crm_mon -1").stdout)
        check("or hangs" not in said and "archive_failing" not in said, said)
        time.sleep(0.5)


def no_primary(lab):
    wait_whole(lab)
    wait_untroubled(lab)
    role = "crm_resource --resource db-clone --meta"
    with changed(lab.node(1), f"{role} --set-parameter target-role --parameter-value Unpromoted", f"{role} --delete-parameter target-role"):
        lab.wait_until(lambda: not lab.primary(), 30, "the primary to be demoted")
        expect_unblamed(lab, 3 * WITHIN_S)
    expect_unblamed(lab, 2 * WITHIN_S)


def former_primary(lab):
    """It comes back after the role has moved, and cannot replicate yet."""
    name = wait_whole(lab)
    wait_untroubled(lab)
    standby(lab, name, True)
    lab.wait_until(lambda: lab.primary() not in (None, name), 60, "another primary")
    closed = "nft 'table inet closed { chain out { type filter hook output priority 0; tcp dport 3306 reject with tcp reset; }; }'"
    with changed(lab.node(name), closed, "nft delete table inet closed"):
        standby(lab, name, False)
        says(lab, 1, "not connected")
        expect_unblamed(lab, 2 * WITHIN_S)
    expect_unblamed(lab, WITHIN_S)


TESTS = [("a node or a new machine lacks the archive's mount", named(unmounted, "is not mounted")),
         ("a node or a new machine cannot write to the archive", named(read_only, "cannot be written to")),
         ("a node or a new machine lacks mariadb-backup", named(without_backup_program, "mariadb-backup and mbstream are not installed")),
         ("the archive is not blamed on a former primary", former_primary),
         ("the archive is not blamed while there is no primary", no_primary)]
