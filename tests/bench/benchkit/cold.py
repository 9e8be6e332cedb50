"""Reads a second on a new primary that has never had a client, against the old one. Disks give 500 reads a second while that is measured."""
import re
from statistics import median

from applicationskit import caches
from applicationskit.workers import switch_over
from durabilitykit.look import others
from hiccupskit.witness import cluster_up
from labkit import PLAIN
from labkit.install import install
from labkit.shell import write_text
from upkeepkit.command import ready

ROWS = 3000000      # 700 MB
POINT_SELECTS = """function thread_init() connection = sysbench.sql.driver():connect() end
function event() connection:query("SELECT c FROM big WHERE id = " .. sysbench.rand.uniform({}, {})) end
"""


def reads(lab, seconds):
    text = lab.client(["sysbench", lab.directory + "/reads.lua", f"--mysql-host={lab.vip}", "--mysql-user=app", "--mysql-password=App-password-1",
                       "--mysql-db=lab", "--threads=4", f"--time={seconds}", "run"], timeout=120, check=True).stdout
    return float(re.search(r"queries:.*\(([\d.]+) per sec", text)[1])


def limit_disks(lab, per_second):
    for node in lab.live_nodes():
        node.cgroup.limit_reads(node.disk_device(), per_second)


def share_after(lab, old, change):
    before = reads(lab, 4)
    with lab.start_writers(writers=1) as probe:
        change()
        lab.wait_until(lambda: any(server != old for _, server in probe.log().acked.values()), 60, "another primary", interval=0.1)
    return 100 * reads(lab, 10) / before


def one_round(lab, first):
    """Fails over, and then switches over to the third node. The two that have served are restarted, which empties their buffer pools."""
    old = ready(lab)
    lab.sql(old, f"SELECT SUM(LENGTH(c)) FROM lab.big WHERE id >= {first}", timeout=120)
    for name in others(lab, old):
        caches.wait_warm(lab, name)
    limit_disks(lab, 500)
    failover = share_after(lab, old, lambda: lab.fault("kill-node", old))
    second = lab.primary()
    switchover = share_after(lab, second, lambda: switch_over(lab, second, *set(others(lab, second)) - {old}))
    lab.revive()
    limit_disks(lab, 0)
    caches.restart(lab, second)
    return round(failover), round(switchover)


def shares(lab, server, pool_mib, first):
    install(["sysbench"])
    cluster_up(lab, caches.configured(pool_mib), {"warm_rate": "0"}, server=server, fenced=False, disk_mib=3072, **PLAIN)
    write_text(lab.directory + "/reads.lua", POINT_SELECTS.format(first, ROWS))
    primary = ready(lab)
    lab.sql(primary, "CREATE TABLE lab.big (id INT PRIMARY KEY, k INT, c CHAR(120), pad CHAR(64), KEY (k)) CHARSET latin1")
    caches.fill(lab, primary, "big", "{n}, {n} % 100, MD5({n}), ''", ROWS)
    lab.wait_in_sync(600)
    reads(lab, 5)
    for name in others(lab, primary):
        caches.restart(lab, name)
    lab.node(primary).run("systole restart --yes --set warm_rate=200", timeout=120, check=True)     # only so that the rounds are short
    for name, found in zip(("failover", "switchover"), zip(*(one_round(lab, first) for _ in range(5)))):
        yield median(found) >= 70, f"700 MB, a buffer pool of {pool_mib} MB, the first 10 s after a {name}: {median(found)} % of the reads: {found}"


def fitting(lab, server):
    return shares(lab, server, 1200, 1)


def newest(lab, server):
    return shares(lab, server, 232, ROWS * 4 // 5)
