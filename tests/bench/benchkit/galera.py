"""MariaDB's Galera on the nodes of a lab."""
import time

from labkit import Lab, application, resources
from labkit.install import install
from labkit.node import Node

TUNED = ("evs.suspect_timeout=PT1S;evs.keepalive_period=PT0.3S;evs.inactive_check_period=PT0.2S;evs.inactive_timeout=PT3S;"
         "evs.install_timeout=PT3S")
SERVER = f"""user = mysql
datadir = /var/lib/mysql/data
socket = {resources.SOCKET}
log_error = /var/log/mysql/error.log
binlog_format = ROW
"""
OPTIONS = SERVER + """innodb_autoinc_lock_mode = 2
wsrep_on = ON
wsrep_provider = /usr/lib/galera/libgalera_smm.so
wsrep_provider_options = "gcache.size=16M;{tuning}"
wsrep_cluster_address = gcomm://{members}
wsrep_node_address = {node.address}
"""
INSTALL = f"""install -d -o mysql /var/lib/mysql/data
mariadb-install-db --no-defaults --user=mysql --datadir=/var/lib/mysql/data --skip-test-db && cat >> {resources.LAB_CNF}"""
PATIENCE_S = 120


def launch(lab: Lab, node: Node, option: str = "", until: str = "SHOW STATUS LIKE 'wsrep_local_state_comment'") -> None:
    lab.wait_until(lambda: node.processes("sleep"), 10, f"{node.name} to have booted")
    node.run(f"setsid mariadbd --defaults-file={resources.LAB_CNF} {option} > /dev/null 2>&1 < /dev/null &", check=True)
    lab.wait_until(lambda: "Synced" in lab.sql(node, until, check=False).stdout, PATIENCE_S, f"{node.name} to be ready")


def pause(lab: Lab) -> float:
    """From the death of the node that is written to, to the first write on the next one, which no proxy delays."""
    first, second, _ = lab.nodes
    with lab.start_writers(host=first.address) as writers:
        writers.wait_for_ack()
        time.sleep(2)
        at = time.monotonic()
        lab.fault("kill-node", first)
    with lab.start_writers(host=second.address, writers=1, period_ms=20) as writers:
        took = writers.wait_for_ack(after=at, timeout=PATIENCE_S) - at
    first.power_on()
    launch(lab, first)
    return took


def start(lab: Lab, tuning: str, options: str = "", in_memory: bool = True) -> None:
    install(["galera-4", "rsync", "lsof"])
    lab.up(server="mariadb", agent=False, in_cluster=False, in_memory=in_memory)
    members = ",".join(node.address for node in lab.nodes)
    for node in lab.nodes:
        node.run(INSTALL, stdin=OPTIONS.format(node=node, members=members, tuning=tuning) + options, timeout=PATIENCE_S, check=True)
        launch(lab, node, "--wsrep-new-cluster" if node.number == 1 else "")
    lab.sql(1, application.SETUP)


def pauses(name: str, tuning: str, rounds: int) -> list[float]:
    with Lab(name) as lab:
        start(lab, tuning)
        return [pause(lab) for _ in range(rounds)]
