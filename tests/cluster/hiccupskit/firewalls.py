"""Debian's firewalld and ufw on every node, with only the manual's ports open."""
import contextlib
from concurrent.futures import ThreadPoolExecutor

from suite import Trial, check, check_law
from applicationskit.resets import tracked, waiter
from fencingkit.none import cut_off, taken_over
from labkit import install, unpacked
from labkit.paths import PYTHON
from labkit.shell import run

from .witness import Servers, cluster_up, shows

LIBRARIES = "dbus gir1.2-glib-2.0 iptables polkitd python3-dbus python3-gi python3-nftables".split()
PORTS = "2224/tcp 5405/udp 3306/tcp 3306/udp"
FIREWALLD = {"start": f"""firewall-offline-cmd $(printf ' --add-port=%s' {PORTS})
                          cd /usr/share/polkit-1/actions; ln -sf org.fedoraproject.FirewallD1.server.policy.choice org.fedoraproject.FirewallD1.policy
                          mkdir -p /run/dbus; dbus-daemon --system --fork; firewalld
                          until firewall-cmd --state; do sleep 1; done""",
             "reload": "firewall-cmd --reload",
             "stop": "kill $(cat /run/firewalld.pid); while nft list tables | grep firewalld; do sleep 0.2; done"}
UFW = {"start": f"""cp /usr/share/ufw/iptables/*.rules /usr/share/ufw/ufw.conf /etc/ufw
                    for port in {PORTS}; do ufw allow $port; done; ufw --force enable""",
       "reload": "ufw reload",
       "stop": "ufw disable"}


def unpack(lab):
    """Only the nodes get the firewalls: installed on this machine, they would start at its next boot."""
    top = unpacked.ensure(["firewalld", "python3-firewall", "ufw"])
    for node in lab.nodes:
        run(["sh", "-c", 'tar -C "$0" -c . | "$@"', top, *node.command(["tar", "-C", "/", "-x", "--keep-directory-symlink", "--skip-old-files"])])


def cluster_with_firewalls(lab, server):
    install.install(LIBRARIES)
    cluster_up(lab, unpack, server=server)


def on_all(lab, script):
    with ThreadPoolExecutor() as pool:
        list(pool.map(lambda node: node.run(["sh", "-ec", script], timeout=120, check=True), lab.nodes))


def connect(lab, node, port):
    return lab.client([PYTHON, "-Sc", f"import socket; socket.create_connection(('{node.address}', {port}), 1)"])


def beside(firewall):
    def test(lab):
        on_all(lab, firewall["start"])
        old, servers = lab.node(tracked(lab)), Servers(lab)
        check(connect(lab, old, 3306).ok and "refused" not in connect(lab, old, 9).stderr, "the firewall is not as it was configured")
        client = waiter(lab, lab.vip)
        on_all(lab, firewall["reload"])
        with Trial(lab, expect_move=True, writers=1) as trial, contextlib.contextmanager(cut_off("both"))(lab, old), ThreadPoolExecutor() as pool:
            taken_over(lab, trial)
            lab.wait_until(lambda: client.poll() is not None, 20, "the client to be reset")
            shows(lab, old.name, "Clients of this node are suspended")
            reload, reloaded = pool.submit(old.run, firewall["reload"], timeout=120, check=True), False
            while not reloaded:
                reloaded = reload.done()
                check_law(not connect(lab, old, 3306).ok, "a reload has ended the suspension")
            reload.result()
            servers.check_kept()
        check(connect(lab, old, 3306).ok, "clients are not served again")
        on_all(lab, firewall["stop"])
        return trial.note
    return test


TESTS = [("clients are suspended and reset beside ufw, across reloads", beside(UFW)),
         ("clients are suspended and reset beside firewalld, across reloads", beside(FIREWALLD))]
