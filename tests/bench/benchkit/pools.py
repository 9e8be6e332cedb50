"""The time until every worker of five real clients works again."""
import time
from statistics import median

from applicationskit import workers as real
from hiccupskit.witness import cluster_up
from labkit import PLAIN, Lab
from labkit.install import install
from labkit.pools import Pools
from labkit.shell import write_text
from topologykit.proxy import WRITES

from . import galera, loaded

ROUNDS = range(5)
RELEASE_0_3_0 = "bd543de"       # the last one that resets no connections after a failover
# HAProxy's default checks. Without shutdown-sessions, workers would hang for as long as the timeouts say.
GALERA_PROXY = """listen galera
    bind 127.0.0.1:{}
    timeout connect 2s
    timeout client 8h
    timeout server 8h
    option redispatch
    default-server check on-marked-down shutdown-sessions
    server node1 {}:3306
    server node2 {}:3306 backup
    server node3 {}:3306 backup
"""


def workers(lab, server):
    cluster_up(lab, real.old_syn_timing, server=server, fenced=False, **PLAIN)
    for proxied in (False, True):
        with real.clients(lab, proxied=proxied) as pools:
            for name, fault in real.FAULTS.items():
                runs = [real.strike(lab, pools, fault) for _ in ROUNDS]
                later = median(max(run.later.values()) for run in runs)
                yield proxied or later <= 1, (f"{'through HAProxy' if proxied else 'directly'}, the primary {name}: all work after "
                                              f"{median(run.pause + max(run.later.values()) for run in runs):.2f} s, {later:.2f} s after the probe's "
                                              f"{median(run.pause for run in runs):.2f} s" + "".join(f"\n{'':10}{run}" for run in runs))


def galera_round(lab):
    proxy = lab.client_popen(["haproxy", "-q", "-db", "-f", lab.directory + "/haproxy.cfg"])
    with Pools(lab, host="127.0.0.1", port=WRITES) as pools:
        pools.wait_working(time.monotonic() + 3)
        at = time.monotonic()
        lab.fault("kill-node", "node1")
        took = max(pools.wait_working(at, "node1").values()) - at
    proxy.kill()
    proxy.wait()
    lab.node(1).power_on()
    galera.launch(lab, lab.node(1))
    return took


def on_galera(lab, _server):
    install(["haproxy"])
    galera.start(lab, "")
    real.old_syn_timing(lab)
    write_text(lab.directory + "/haproxy.cfg", GALERA_PROXY.format(WRITES, *(node.address for node in lab.nodes)))
    yield True, f"for comparison, Galera behind HAProxy, a node dies: all work after {median(galera_round(lab) for _ in ROUNDS):.2f} s"


def against_release(lab, server):
    with Lab("released-" + server) as earlier:
        cluster_up(lab, server=server, fenced=False, **PLAIN)
        cluster_up(earlier, server=server, fenced=False, agent=RELEASE_0_3_0, **PLAIN)
        runs = [[round(loaded.run(one, loaded.Load(0, 4), "kill-node", number % 2 == 1).pause, 2) for one in (lab, earlier)] for number in ROUNDS]
    now, then = map(median, zip(*runs))
    yield now <= 0.9 * then, f"the probe's pause: {now:.2f} s against {then:.2f} s with 0.3.0, {now / then:.2f} times: {runs}"
