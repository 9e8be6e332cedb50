"""All nodes are destroyed. New ones, with other passwords, have nothing but the directory."""
import shutil
import tempfile
import time

from suite import check, check_law
from durabilitykit.look import wait_whole
from upkeepkit.command import ends

from .look import ARCHIVE, WITHIN_S, back_up, begin, expect_complete, expect_site_restored, outside


def destroyed(lab):
    with lab.start_writers(writers=5, period_ms=20) as application:
        application.wait_for_ack()
        back_up(lab)
        application.wait_for_ack(after=time.monotonic() + 3 * WITHIN_S)
        for node in lab.nodes:
            node.power_off()
        log = application.stop()
    with tempfile.TemporaryDirectory(prefix="systole-vault-") as vault:
        shutil.copytree(outside(lab, ARCHIVE), vault, dirs_exist_ok=True)
        begin(lab, lab.server)
        shutil.copytree(vault, outside(lab, ARCHIVE + "-old"))
    ends(lab, 2, 0, "Done: the cluster is restored", "restore", "--latest", "--from", ARCHIVE + "-old", "--cluster", "--ssh", "--yes")
    shutil.rmtree(outside(lab, ARCHIVE + "-old"))
    expect_site_restored(lab)
    rows = set(lab.rows(wait_whole(lab)))
    lacks_s = max([log.times()[-1] - at for row, (at, _) in log.acked.items() if row not in rows], default=0)
    check_law(rows and rows <= {*log.acked, *log.unknown}, "there are rows that nobody has written")
    check(lacks_s <= WITHIN_S, f"the last {lacks_s:.1f} s are missing, with archive_within={WITHIN_S}s")
    with lab.start_writers(writers=5, period_ms=20) as application:
        application.wait_for_ack(after=time.monotonic() + 1)
    return f"the last {lacks_s:.1f} s are missing; then {expect_complete(lab)}"


TESTS = [("all three nodes are destroyed, and new ones come up from the directory", destroyed)]
