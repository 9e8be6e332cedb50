"""MySQL's Group Replication on the nodes of a lab, with as many appliers as Systole has, and expelling a dead member as soon as it can."""
import contextlib
import time

from labkit import Lab, application, resources

from .loaded import Figures, Load, measure, under
from .sysbench import Sysbench

OPTIONS = """user = mysql
datadir = /var/lib/mysql/data
socket = {socket}
log_error = /var/log/mysql/error.log
server_id = {node.number}
gtid_mode = ON
enforce_gtid_consistency = ON
replica_parallel_workers = 64
plugin_load_add = group_replication.so
loose_group_replication_group_name = aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa
loose_group_replication_start_on_boot = OFF
loose_group_replication_communication_stack = XCOM
loose_group_replication_local_address = {node.address}:33061
loose_group_replication_group_seeds = {seeds}
loose_group_replication_ip_allowlist = {members}
loose_group_replication_recovery_get_public_key = ON
loose_group_replication_member_expel_timeout = 0
"""
LAUNCH = f"""cat >> {resources.LAB_CNF}
install -d -o mysql /var/lib/mysql/data /run/mysqld /var/log/mysql
mysqld --defaults-file={resources.LAB_CNF} --initialize-insecure || exit
setsid mysqld --defaults-file={resources.LAB_CNF} > /dev/null 2>&1 < /dev/null &"""
JOIN = """SET sql_log_bin = 0; CREATE USER recovery IDENTIFIED BY 'recovery-password'; GRANT REPLICATION SLAVE, CONNECTION_ADMIN ON *.* TO recovery;
SET sql_log_bin = 1; SET GLOBAL group_replication_bootstrap_group = {first};
START GROUP_REPLICATION USER = 'recovery', PASSWORD = 'recovery-password'; SET GLOBAL group_replication_bootstrap_group = OFF"""
ONLINE = "SELECT COUNT(*) FROM performance_schema.replication_group_members WHERE member_state = 'ONLINE'"
PATIENCE_S = 120


def start(lab: Lab) -> None:
    """The first node is the primary."""
    addresses = [node.address for node in lab.nodes]
    for node in lab.nodes:
        options = OPTIONS.format(node=node, socket=resources.SOCKET, members=",".join(addresses), seeds=",".join(f"{one}:33061" for one in addresses))
        lab.wait_until(lambda node=node: node.processes("sleep"), 10, f"{node.name} to have booted")
        node.run(LAUNCH, stdin=options, timeout=PATIENCE_S, check=True)
        lab.wait_until(lambda node=node: lab.sql(node, "DO 1", check=False).ok, PATIENCE_S, f"the server of {node.name} to answer")
        lab.sql(node, JOIN.format(first="ON" if node.number == 1 else "OFF"), timeout=PATIENCE_S)
        lab.wait_until(lambda node=node: int(lab.sql(1, ONLINE)[0][0]) == node.number, PATIENCE_S, f"{node.name} to be in the group")


def run(name: str, in_memory: bool, load: Load) -> Figures:
    """Of a new group. Its pause: from the death of the primary's node to the first write on another one, which no router delays."""
    with Lab(name).up(server="mysql", agent=False, in_cluster=False, in_memory=in_memory, disk_mib=4096) as lab, contextlib.ExitStack() as running:
        start(lab)
        primary, *others = lab.nodes
        lab.sql(primary, application.SETUP)
        Sysbench(lab, 1, primary).prepare()
        lab.wait_in_sync()
        running.enter_context(lab.start_writers(host=primary.address, writers=5, period_ms=50)).wait_for_ack()
        running.enter_context(under(lab, load, primary))
        figures = measure(lab, primary.name, load.seconds)
        at = time.monotonic()
        lab.fault("kill-node", primary)
        writers = [running.enter_context(lab.start_writers(host=node.address, writers=1, period_ms=20)) for node in others]
        written = lab.wait_until(lambda: [moment for one in writers for moment in one.log().times()], PATIENCE_S, "another member to take writes")
        figures.pause = min(written) - at
        return figures
