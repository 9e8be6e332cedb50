"""What must hold of the cluster after its year."""
import datetime
import glob
import os
import time
import uuid

from suite import BENCHMARK, PACE, check, check_law, check_time
from restorekit.look import ARCHIVE, expect_complete, histories, outside, rows_at, wall
from restorekit.story import STAMP
from upkeepkit.command import ends, ready

from .events import changes

KEPT = 7        # the default of backups_kept
SLOWER = 1.1


def equal(lab):
    ready(lab)
    lab.wait_in_sync()
    for node in lab.nodes:
        lost = set(lab.acked) - lab.rows(node)
        check_law(not lost, f"{node.name} lacks {len(lost)} acknowledged writes")
    sums = [lab.sql(node, "CHECKSUM TABLE lab.writes, systole.mark") for node in lab.nodes]
    check_law(sums == sums[:1] * len(sums), f"the nodes differ: {sums}")
    return f"acknowledged {len(lab.acked)}, lost 0"


def healthy(lab):
    ends(lab, 1, 0, "Nodes with problems: none", "check", "--ssh")
    return "\n" + ends(lab, 1, 0, "can survive the loss of 1 node", "status")


def real_times_restore(lab):
    """Gives the backups the times back at which they were taken, which fit those of the transactions."""
    for path in glob.glob(outside(lab, ARCHIVE) + "/*/*Z.*"):
        stamp, suffix = os.path.splitext(os.path.basename(path))
        named = datetime.datetime.strptime(stamp, STAMP).replace(tzinfo=datetime.timezone.utc)
        taken = named + datetime.timedelta(days=(time.time() - named.timestamp()) // 86400)
        os.rename(path, f"{os.path.dirname(path)}/{taken.strftime(STAMP)}{suffix}")


def restores(lab):
    real_times_restore(lab)
    listed = histories(lab)
    check([(history["history"], len(history["backups"]), len(history["spans"])) for history in listed] == [(1, KEPT, 1)], listed)
    for moment in (listed[0]["spans"][0]["from"], listed[0]["backups"][1]["time"] - 1):
        found = rows_at(lab, 1, "--until", f"@{moment}")
        earlier, later = ({row for row, (at, _) in lab.acked.items() if holds(wall(at) - moment)} for holds in (lambda s: s < 0, lambda s: s > 2))
        check(earlier and later, "no writes lie around that moment: the test shows nothing")
        check_law(earlier <= found and not later & found, f"at {moment}, {len(earlier - found)} rows are missing, and {len(later & found)} are too new")
    return expect_complete(lab)


def many_servers(lab):
    """Each crash of MySQL can leave a server_uuid in the GTID set, which elections carry in node attributes."""
    lab.sql(ready(lab), "".join(f"SET gtid_next = '{uuid.uuid4()}:1'; BEGIN; COMMIT; " for _ in range(1000)) + "SET gtid_next = AUTOMATIC", timeout=300)
    return f"{changes(lab, 'kill-node')}; {expect_complete(lab)}"


def as_fast(lab):
    """The first and the last failovers are of the same kinds."""
    count = 10 if len(lab.pauses) >= 20 else 5
    first, last = sum(lab.pauses[:count]), sum(lab.pauses[-count:])
    note = f"the first {count} took {first:.1f} s, the last {last:.1f} s: {last / first:.2f}"
    check_time(last, SLOWER * first / PACE, f"the last {count} failovers")      # a ratio gets no allowance for a slow machine
    return note


TESTS = [("the nodes are equal, and have every write of the year", equal),
         ("systole check finds no problem", healthy),
         ("the oldest moment that is offered restores, and so does the newest", restores),
         *([("the last failovers are as fast as the first", as_fast)] if BENCHMARK else []),
         ("the GTIDs of a thousand former servers hinder nothing", many_servers, "mysql")]
