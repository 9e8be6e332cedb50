"""Databases as they are before Systole: servers that nobody but their option file controls."""
import contextlib

from suite import check
from labkit import application, lived_in
from labkit.resources import LAB_CNF, SOCKET

USER, PASSWORD = "adopt", "Pass word#'1"
ACCOUNTS = f"""CREATE USER {USER}@'%' IDENTIFIED BY "{PASSWORD}"; GRANT ALL ON *.* TO {USER}@'%' WITH GRANT OPTION;
CREATE USER repl@'%' IDENTIFIED BY 'Repl-password-1'; GRANT REPLICATION SLAVE ON *.* TO repl@'%';"""
PID = "/run/mysqld/mysqld.pid"
GTIDS = "gtid_mode = ON\nenforce_gtid_consistency = ON\n"
SEMISYNC = """rpl_semi_sync_master_enabled = ON
rpl_semi_sync_slave_enabled = ON
"""
KEEPALIVED = """vrrp_instance db {{
    state BACKUP
    interface eth0
    virtual_router_id 51
    priority {priority}
    advert_int 1
    virtual_ipaddress {{
        {address}/24
    }}
}}
"""


def is_mysql(lab):
    return lab.flavour.name == "mysql"


def options_add(lab, name, text):
    lab.node(name).run(f"cat >> {LAB_CNF}", stdin=text, check=True)


def options_drop(lab, name, begins):
    lab.node(name).run(["sed", "-i", f"/^{begins}/d", LAB_CNF], check=True)


def start(lab, name):
    """As the system's service does, which allows a server more open files than a login has."""
    lab.node(name).run(f"ulimit -n $(ulimit -Hn); setsid {lab.flavour.daemon} --defaults-file={LAB_CNF} --user=mysql --datadir={lab.datadir} --socket={SOCKET} --pid-file={PID} "
                       "--log-error=/var/log/mysql/own.log < /dev/null > /dev/null 2>&1 &", check=True)
    lab.wait_until(lambda: lab.sql(name, "DO 0", check=False).ok, 60, f"the own server of {name}", interval=0.2)


def end(lab, name, signal="TERM"):
    lab.node(name).run(f"pid=$(cat {PID}); kill -{signal} $pid; while [ -e /proc/$pid ]; do sleep 0.05; done", timeout=120, check=True)


def initialise(lab, name, gtids=True, options=""):
    """With the binary log that people have; MariaDB's replicas log only what is written on them."""
    node = lab.node(name)
    options_add(lab, name, f"server_id = {100 + node.number}\nlog_bin = mysql-bin\n{GTIDS if gtids and is_mysql(lab) else ''}{options}")
    for each in lab.nodes:
        options_add(lab, each.name, "binlog_format = ROW\n")
    node.run(f"rmdir {lab.datadir}/lost+found; " + (f"{lab.flavour.daemon} --no-defaults --initialize-insecure" if is_mysql(lab) else
                                               "mariadb-install-db --no-defaults --skip-test-db") + f" --user=mysql --datadir={lab.datadir}", timeout=300, check=True)


def server(lab, name, **how):
    initialise(lab, name, **how)
    start(lab, name)


def fill(lab, name, without):
    lab.sql(name, ACCOUNTS + application.SETUP + "INSERT INTO lab.writes VALUES (1, 0, 'before')")
    lived_in.populate(lab, name, without)


def primary(lab, name, address=True, without=("myisam", "xa"), **how):
    """without: parts of the lived-in site; by default those that keep an empty node from being provisioned."""
    server(lab, name, **how)
    fill(lab, name, without)
    if address:
        lab.node(name).run(f"ip address add {lab.vip}/24 dev eth0", check=True)


def replicates(lab, name, source):
    row = lab.sql(name, "SHOW SLAVE STATUS", check=False).stdout.split("\t")
    return row[1:2] == [source] and row[10:12] == ["Yes", "Yes"] or f"{name}: {row[:2]} {row[10:12]} {[text for text in row if 'rror' in text]}"


def follow(lab, name, source, gtids=True):
    """From the beginning of its binary logs. Without GTIDs: by file and position."""
    how = "" if not gtids else ", MASTER_AUTO_POSITION = 1" if is_mysql(lab) else ", MASTER_USE_GTID = current_pos"
    how += "" if gtids else ", MASTER_LOG_FILE = 'mysql-bin.000001', MASTER_LOG_POS = 4"
    how += ", MASTER_SSL = 1" if lab.flavour.client_tls else ""
    lab.sql(name, f"CHANGE MASTER TO MASTER_HOST = '{source}', MASTER_USER = 'repl', MASTER_PASSWORD = 'Repl-password-1'{how}; START SLAVE")
    lab.wait_until(lambda: replicates(lab, name, source), 30, f"{name} to replicate")
    lab.wait_until(lambda: lab.sql(name, "SELECT 1 FROM site.sessions", check=False).ok, 30, f"{name} to have the data")


def semisync(lab, source, replicas, nodes=()):
    """By the plugins' first names, and for ever: the primary's writes end when its last replica stops acknowledging. nodes: Systole's."""
    for name in (source, *replicas):
        if is_mysql(lab):
            lab.sql(name, "INSTALL PLUGIN rpl_semi_sync_master SONAME 'semisync_master.so'; INSTALL PLUGIN rpl_semi_sync_slave SONAME 'semisync_slave.so'")
        options_add(lab, name, SEMISYNC)
    for name in replicas:
        lab.sql(name, "SET GLOBAL rpl_semi_sync_slave_enabled = ON; STOP SLAVE; START SLAVE")
    for (session,) in lab.sql(source, "SELECT id FROM information_schema.processlist WHERE command LIKE 'Binlog Dump%'") if nodes else ():
        lab.sql(source, f"KILL {session}")          # a replica asks for semi-sync when it connects
    lab.sql(source, "SET GLOBAL rpl_semi_sync_master_timeout = 100000000; SET GLOBAL rpl_semi_sync_master_enabled = ON")
    lab.wait_until(lambda: acknowledging(lab, source) == len((*replicas, *nodes)), 30, "the replicas to acknowledge")


def acknowledging(lab, name):
    return int(lab.sql(name, "SHOW GLOBAL STATUS LIKE 'Rpl_semi_sync_master_clients'")[0][1])


@contextlib.contextmanager
def idle_client(lab, name):
    """Keeps a session of the application open, and yields a function that tells whether the server still has it."""
    import pymysql              # the lab installs it
    with contextlib.closing(pymysql.connect(unix_socket=lab.node(name).path(SOCKET), user="clerk", password="Clerks-password-1", ssl={"verify_mode": False} if is_mysql(lab) else None)) as session:
        yield lambda: bool(lab.sql(name, f"SELECT 1 FROM information_schema.processlist WHERE id = {session.thread_id()}"))


def has_address(lab, name):
    return bool(lab.node(name).run(["ip", "-o", "address", "show", "to", lab.vip], check=True).stdout)


def keepalived(lab, name, priority):
    lab.node(name).run("cat > /run/keepalived.conf; keepalived --vrrp --use-file /run/keepalived.conf < /dev/null > /dev/null 2>&1",
                       stdin=KEEPALIVED.format(priority=priority, address=lab.vip), check=True)


def files_of(lab, names):
    """What a copy would change."""
    found = [lab.node(name).run(["stat", "-c", "%i %W", f"{lab.datadir}/lab/writes.ibd"]).stdout for name in names]
    check(all(found), f"a table's file is missing: {found}")
    return found
