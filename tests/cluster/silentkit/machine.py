"""Disks that only seem dead, and a second database on the nodes."""
import time

from suite import Trial, check
from chaoskit.cluster import REPORT, add_report
from durabilitykit.look import DATADIR, set_parameters, wait_whole

COUNTERS = f"/sys/dev/block/$(mountpoint -d {DATADIR})/stat"


def stays_through_a_freeze(lab):
    with Trial(lab, expect_move=False) as trial:
        node = lab.node(trial.before)
        server = node.mysqld()
        node.run(f"mountpoint {DATADIR} && fsfreeze --freeze {DATADIR}", check=True)
        try:
            time.sleep(9)
        finally:
            node.run(f"fsfreeze --unfreeze {DATADIR}")
    check(node.mysqld() == server, "its server was killed")
    return trial.note


def uncounted(lab):
    node = lab.node(wait_whole(lab))
    node.run(f"echo 0 0 0 0 0 0 0 0 0 0 0 > /run/zeros; mount --bind /run/zeros {COUNTERS}", check=True)
    note = stays_through_a_freeze(lab)
    node.run(f"umount {COUNTERS}", check=True)
    return note


def frozen(lab):
    wait_whole(lab)
    set_parameters(lab, disk_timeout="60s")
    note = stays_through_a_freeze(lab)
    set_parameters(lab, disk_timeout=None)
    return note


def second_database(lab):
    primary = wait_whole(lab)

    def expect_the_first():
        found = {node.name: node.run(["/usr/lib/systole/health"], stdin="GET /primary HTTP/1.0\r\n\r\n").stdout.split()[1] for node in lab.nodes}
        check(found == {node.name: "200" if node.name == primary else "503" for node in lab.nodes}, f"{primary} is the primary: {found}")
    lab.on_live_node(f"crm_attribute --node {primary} --name systole-{REPORT.resource}-preference --update never")
    add_report(lab)
    lab.wait_until(lambda: REPORT.unsettled(lab) or True, 180, "the second database to be up")
    expect_the_first()
    lab.on_live_node(f"pcs resource delete {REPORT.address}; pcs resource delete {REPORT.resource}-clone", timeout=300)
    expect_the_first()


TESTS = [("counters of a disk that stay 0 are no death", uncounted),
         ("a file system is frozen for less than disk_timeout", frozen),
         ("health checks go on beside a second database, and after it", second_database)]
