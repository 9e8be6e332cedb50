"""Standing conditions that a cluster may be in when a fault comes. Each is a context manager of the lab, the primary and the replicas, and
changes the first replica or both."""
import subprocess
import threading
from contextlib import contextmanager

from labkit.paths import HERE, PYTHON

STATE = "/var/lib/systole"
CONNECTIONS = 30


@contextmanager
def connections_taken(lab, _primary, replicas):
    def is_full(name):
        return lab.sql(name, f"SELECT COUNT(*) >= {CONNECTIONS - 1} FROM information_schema.processlist WHERE user = 'app'", check=False).stdout.strip() == "1"
    for name in replicas:
        lab.sql(name, f"SET GLOBAL max_connections = {CONNECTIONS}")
    pool = lab.client_popen([PYTHON, "-B", HERE + "/pool.py", *replicas, *(["tls"] if lab.flavour.client_tls else [])])
    try:
        lab.wait_until(lambda: all(map(is_full, replicas)), 30, "the pools to fill")
        yield
    finally:
        pool.kill()
        pool.wait()
        for name in replicas:
            lab.sql(name, "SET GLOBAL max_connections = DEFAULT", check=False)


def exhausted(directory, fill):
    """Gives a directory a small file system of its own, and uses that up."""
    @contextmanager
    def condition(lab, _primary, replicas):
        node = lab.node(replicas[0])
        node.run(f"mkdir -p /mnt/small /mnt/below; mount --bind {directory} /mnt/below; mount -t tmpfs -o size=8m,nr_inodes=300 small /mnt/small; "
                 f"cp -a {directory}/. /mnt/small; mount --bind /mnt/small {directory}; umount /mnt/small; cd {directory}; ! ({fill})", check=True)
        yield
        node.run(f"rm {directory}/filler*; cp -a {directory}/. /mnt/below; umount -l {directory} /mnt/below", check=True)
    return condition


BLOCKS, INODES = "cat /dev/zero > filler", "seq -f filler%g 300 | xargs touch"


@contextmanager
def descriptors_scarce(lab, _primary, replicas):
    node = lab.node(replicas[0])
    limit = "pid=$(pidof -s mariadbd mysqld); setpriv --reuid mysql --regid mysql --clear-groups prlimit --pid $pid --nofile={}:"
    node.run(limit.format("$(($(ls /proc/$pid/fd | wc -l) + 16))"), check=True)
    yield
    node.run(limit.format(5000), check=True)


@contextmanager
def name_unknown(lab, _primary, replicas):
    node = lab.node(replicas[0])
    node.run(f"grep -vw {replicas[1]} /etc/hosts > /run/hosts; mount --bind /run/hosts /etc/hosts", check=True)
    yield
    node.run("umount -l /etc/hosts", check=True)


@contextmanager
def port_closed(lab, _primary, replicas):
    lab.fault("block-replication", *replicas)
    yield
    lab.fault("clear-block-replication", replicas[0])


@contextmanager
def certificate_refused(lab, _primary, replicas):
    user = lab.node(1).run(r"sed -n '/^\[replication/,/^user/s/^user *= *//p' /etc/systole/credentials", check=True).stdout.strip()

    def require(what):
        unlock = "SET GLOBAL super_read_only = OFF; " if lab.flavour.name == "mysql" else ""
        lab.wait_until(lambda: lab.sql(replicas[0], f"{unlock}SET sql_log_bin = 0; ALTER USER '{user}'@'%' REQUIRE {what}", check=False).ok, 30, "the account")
    require("X509")
    yield
    require("SSL")


@contextmanager
def votes_missing(lab, primary, _replicas):
    lab.node(primary).run("corosync-quorumtool -e 4", check=True)
    yield
    lower = "corosync-quorumtool -e 3 && corosync-quorumtool -s | grep -q '^Quorum: *2'"
    lab.wait_until(lambda: all(node.run(lower).ok for node in lab.nodes if node.alive()), 30, "Corosync to expect three votes")


def carrier_lost(count):
    @contextmanager
    def condition(lab, _primary, replicas):
        ports = [f"front{lab.node(name).number}" for name in replicas[:count]]
        lab.network.ip("\n".join(f"link set {port} down" for port in ports))
        yield
        for port in ports:
            lab.network.ip(f"link set {port} up", check=False)      # it goes with its node
    return condition


def is_altering(lab, name):
    return bool(lab.sql(name, "SELECT id FROM information_schema.processlist WHERE user = 'system user' AND info LIKE 'ALTER%'"))


def long_alter(seconds, megabytes=32):
    """The replicas' disks are slow for so long, and the ALTER needs longer than that on them."""
    @contextmanager
    def condition(lab, primary, replicas):
        def lift():
            for name in replicas:
                if lab.node(name).alive():
                    lab.fault("clear-slow-disk", name)
        if not lab.sql(primary, "SHOW TABLES FROM lab LIKE 'wide'"):
            lab.sql(primary, "CREATE TABLE lab.wide (id SERIAL, pad VARBINARY(4096)); INSERT INTO lab.wide (pad) VALUES (REPEAT('x', 4096));"
                    + "INSERT INTO lab.wide (pad) SELECT pad FROM lab.wide;" * (megabytes.bit_length() + 7), timeout=180)
            lab.wait_until(lambda: all(lab.sql(name, "SELECT COUNT(*) FROM lab.wide", check=False).stdout.strip() == str(256 * megabytes)
                                       for name in replicas), 60, "the table to be replicated")
        for name in replicas:
            lab.fault("slow-disk", name, "60")
        lab.sql(primary, "ALTER TABLE lab.wide FORCE, COMMENT 'private words'", timeout=180)
        lab.wait_until(lambda: all(is_altering(lab, name) for name in replicas), 30, "the replicas to begin the ALTER")
        timer = threading.Timer(seconds, lift)
        timer.start()
        try:
            yield
        finally:
            timer.cancel()
            lift()
    return condition


@contextmanager
def backup_running(lab, _primary, replicas):
    node = lab.node(replicas[0])
    script = "touch /run/backups; while [ -e /run/backups ]; do systole backup --rate 10 /tmp/backup; rm -rf /tmp/backup; done"
    with subprocess.Popen(node.command(["sh", "-c", script]), stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL):
        try:
            lab.wait_until(lambda: node.run("ls -d /tmp/backup* /tmp/.backup* | grep .").ok, 30, "the backup to begin", interval=0.1)
            yield
        finally:
            node.run("rm /run/backups")


@contextmanager
def link_lossy(lab, _primary, replicas):
    lab.fault("loss", replicas[0], "3")
    yield
    lab.fault("clear-loss", replicas[0])


# By name: the condition, and what the screen says of it if the cluster cannot survive.
CONDITIONS = {
    "pools hold all connections of the replicas": (connections_taken, None),
    "the disk of the state is full": (exhausted(STATE, BLOCKS), None),
    "the disk of the state has no inodes": (exhausted(STATE, INODES), None),
    "Corosync's disk has no inodes": (exhausted("/var/lib/corosync", INODES), "has no free inodes"),
    "a server has few descriptors left": (descriptors_scarce, "Raise open_files_limit"),
    "a replica's name is unknown to the other": (name_unknown, "cannot replicate from"),
    "the port between the replicas is closed": (port_closed, "cannot replicate from"),
    "a replica demands a certificate": (certificate_refused, "cannot replicate from"),
    "Corosync expects a fourth vote": (votes_missing, "no quorum without the votes of"),
    "one replica has no carrier to the clients": (carrier_lost(1), None),
    "no replica has a carrier to the clients": (carrier_lost(2), "eth1 has no carrier"),
    "the replicas apply a long ALTER": (long_alter(20), None),
    "a backup runs": (backup_running, None),
    "a link loses packets": (link_lossy, None),
}
