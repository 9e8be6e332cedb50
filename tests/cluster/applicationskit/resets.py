"""Clients that wait for an answer from a machine that dies: on both versions of IP, and behind routers."""
import contextlib
import re
import socket
import struct
import subprocess
import time
import zlib

from suite import check
from durabilitykit.look import others
from hiccupskit.acknowledgements import dropping
from hiccupskit.witness import screen, shows
from labkit import resources
from labkit.paths import HERE, PYTHON
from upkeepkit.command import ready

from .draining import parameters

ROUTER = """set -e
ip link add inner type veth peer name eth0 netns {pid}
ip address add 10.78.0.1/24 dev inner; ip link set inner up
nsenter --net --target {pid} sh -ec 'ip address add 10.78.0.2/24 dev eth0; ip link set eth0 up; ip route add default via 10.78.0.1'
sysctl net.ipv4.ip_forward=1
nft 'table ip router {{ chain nat {{ type nat hook postrouting priority 100; oif eth0 masquerade; }};
    chain filter {{ type filter hook forward priority 0; policy drop; ct state established accept; iif inner tcp flags syn accept; }}; }};'"""
SEND = "import socket, sys; socket.socket(type=socket.SOCK_DGRAM).sendto(bytes.fromhex(sys.argv[2]), (sys.argv[1], 3306))"
# Connects from a fixed port. With "leave", it makes the server close first; else it waits for an error.
FIXED_PORT = """
import socket, sys
server = socket.create_connection((sys.argv[1], 3306), source_address=("", 998))
print(len(server.recv(999)), flush=True)
if sys.argv[2] == "leave":
    server.send(bytes([1, 0, 0, 1, 0]))
while server.recv(999):
    pass
"""


def tracked(lab):
    primary = ready(lab)
    for node in lab.nodes:
        lab.wait_until(lambda node=node: node.processes("systole-tracker") and node.run("cat /run/systole/db/peers").stdout.count("\n") == 2,
                       30, f"the tracker of {node.name} to know its peers")
    time.sleep(2)       # for their greetings
    return primary


def waiter(lab, host, *prefix):
    process = lab.client_popen([*prefix, PYTHON, "-B", HERE + "/waiter.py", host, *(["--tls"] if lab.flavour.client_tls else [])], stdout=subprocess.PIPE, text=True)
    check(process.stdout.readline() == "asks\n", f"no connection to {host}")
    return process


def kill(lab, primary):
    time.sleep(0.3)     # the question is acknowledged, so that the client does not repeat it
    lab.fault("kill-node", primary)
    lab.wait_until(lambda: lab.vip_node() not in (None, primary), 60, "the address to move")


def expect_reset(lab, *waiters):
    lab.wait_until(lambda: all(one.poll() is not None for one in waiters) or str([one.poll() for one in waiters]), 10, "the clients to get an error")
    lab.revive()


def both_agents(lab):
    """Of each address one client is in the lists, and one is younger."""
    addresses = {"heartbeat-6": lab.network.address6(40), "systole-6": lab.network.address6(41), "systole-4": lab.network.address(41)}
    lab.client(["ip", "address", "add", lab.network.address6(90) + "/64", "dev", "eth0", "nodad"], check=True)
    for name, address in addresses.items():
        parts = resources.virtual_ip(address, name, name[:-2]), resources.constraints(resources.systole(lab.flavour), name)
        primitive, constraints = (resources.ElementTree.tostring(part, encoding="unicode") for part in parts)
        primitive = primitive.replace('"24"', '"64"') if ":" in address else primitive
        lab.on_live_node("cibadmin --modify --allow-create --scope configuration --xml-pipe",
                         stdin=f"<configuration><resources>{primitive}</resources>{constraints}</configuration>")
    lab.wait_until(lambda: all(len(node.run("cat /run/systole/db/led").stdout.split()) == 4 for node in lab.nodes), 60, "the agents to know the addresses")
    primary, hosts = tracked(lab), [lab.vip, *addresses.values()]
    waiters = [waiter(lab, host) for host in hosts]
    time.sleep(10)
    waiters += [waiter(lab, host) for host in hosts]
    kill(lab, primary)
    expect_reset(lab, *waiters)


def behind_nat(lab):
    primary = tracked(lab)
    with lab.client_popen(["unshare", "--net", "sh", "-c", "echo; exec cat"], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as inner:
        inner.stdout.readline()
        lab.client(["sh", "-c", ROUTER.format(pid=inner.pid)], check=True)
        waiters = [waiter(lab, lab.vip, "nsenter", "--net", "--target", str(inner.pid)) for _ in range(3)]
        kill(lab, primary)
        expect_reset(lab, *waiters)


def stateful_firewall(lab):
    primary = tracked(lab)
    with contextlib.ExitStack() as firewalls:
        for name in others(lab, primary):
            firewalls.enter_context(dropping(lab.node(name), "input", "ct state invalid drop; udp dport 3306 ct state new"))
        time.sleep(2)
        client = waiter(lab, lab.vip)
        kill(lab, primary)
        expect_reset(lab, client)


def port_closed(lab):
    primary = tracked(lab)
    replica = lab.node(others(lab, primary)[0])
    with dropping(replica, "input", "udp dport 3306"):
        text = shows(lab, primary, f"Clients may hang after a failover to {replica.name}", timeout=60)
        check("UDP port 3306" in text, text)
        shows(lab, primary, "UDP port 3306", "check")
    lab.wait_until(lambda: "may hang" not in screen(lab, primary), 30, "the warning to end")


def strangers(lab):
    """The datagrams are well-formed and name the primary, but lack the cookie. The real client shows that tickles are counted."""
    primary = tracked(lab)
    forged = struct.pack("!4sIIQQBBH", b"SYT1", zlib.crc32(primary.encode()), 7, 1, 2, 4, 0, 9) + socket.inet_aton(lab.vip) + socket.inet_aton(lab.network.client_address)
    lab.client(["nft", "table ip seen { chain packets { type filter hook input priority 0; tcp dport 9 counter; tcp window 1234 counter; }; };"], check=True)
    client = waiter(lab, lab.vip)
    for name in others(lab, primary):
        lab.client([PYTHON, "-c", SEND, lab.node(name).address, forged.hex()], check=True)
    kill(lab, primary)
    expect_reset(lab, client)
    to_stranger, tickles = map(int, re.findall(r"counter packets (\d+)", lab.client(["nft", "list table ip seen"], check=True).stdout))
    check(tickles and not to_stranger, f"{tickles} tickles, {to_stranger} of them to the forged port")


def syn_answered(lab):
    """The client's machine sends a single SYN, while the start of the address is held up after the promotion."""
    primary = tracked(lab)
    agent, once = "/usr/lib/ocf/resource.d/heartbeat/IPaddr2", "tcp sport 999 tcp flags syn limit rate over 1/hour burst 1 packets drop"
    replicas, known = [lab.node(name) for name in others(lab, primary)], waiter(lab, lab.vip)
    for node in replicas:
        node.run(f"sed -i '2i [ $1 != start ] || {{ touch /run/delayed; sleep 3; }}' {agent}", check=True)
    lab.client(["nft", f"table ip once {{ chain packets {{ type filter hook output priority 0; {once}; }}; }};"], check=True)
    lab.fault("kill-node", primary)
    lab.wait_until(lambda: any(node.run("test -e /run/delayed").ok for node in replicas), 30, "the address to start", interval=0.1)
    done = lab.client([PYTHON, "-c", f"import socket; assert socket.create_connection(('{lab.vip}', 3306), 20, ('', 999)).recv(1)"])
    for node in replicas:
        node.run(f"sed -i 2d {agent}", check=True)
    check(done.ok, f"the SYN was not answered: {done.stderr}")
    expect_reset(lab, known)


def port_reused(lab):
    """Both candidates were the primary a moment ago, and have a socket in TIME-WAIT for the client's port."""
    primary = tracked(lab)
    for successor in others(lab, primary):
        lab.client([PYTHON, "-c", FIXED_PORT, lab.vip, "leave"], check=True)
        lab.move(successor)
        lab.wait_until(lambda successor=successor: lab.vip_node() == successor, 60, "the address to move")
        lab.clear()
        primary = ready(lab)
    client = lab.client_popen([PYTHON, "-c", FIXED_PORT, lab.vip, "wait"], stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
    check(client.stdout.readline(), "the client has no connection")
    check(all(":998" in lab.node(name).run("ss -tn state time-wait").stdout for name in others(lab, primary)), "the old sockets are gone")
    kill(lab, primary)
    expect_reset(lab, client)


def switched_off(lab):
    with parameters(lab, "reset_connections=false", "reset_connections=true") as primary:
        lab.wait_until(lambda: not any(node.processes("systole-tracker") for node in lab.nodes), 10, "the trackers to end")
        client = waiter(lab, lab.vip)
        kill(lab, primary)
        time.sleep(5)
        check(client.poll() is None, "the client has got an error all the same")
        client.kill()
        lab.revive()


TESTS = [("a datagram from a stranger makes no packet", strangers), ("clients behind NAT and a stateful firewall are reset", behind_nat),
         ("a stateful firewall on the nodes needs no new rule", stateful_firewall), ("a closed UDP port is named", port_closed),
         ("a client is reset whose port the new primary remembers", port_reused),
         ("a SYN that comes before the address is answered", syn_answered),
         ("with reset_connections=false a client hangs", switched_off), ("IPv4 and IPv6 clients of both address agents are reset", both_agents)]
