"""Clients and the virtual IP, of IPaddr2, on a second network that fails while the cluster's own works."""
import time

from suite import Trial, check
from commandkit.ask import systole
from durabilitykit.look import others, wait_whole

from .witness import SURVIVES, Servers, screen, shows

SUBNET = "10.78.0"
IPADDR2 = "/usr/lib/ocf/resource.d/heartbeat/IPaddr2"


def cables_plug(lab):
    """Connects each node that has booted since the last call to the second network."""
    for node in lab.nodes:
        if not node.run("ip link show eth1").ok:
            port = f"front{node.number}"
            lab.network.remove(port)
            lab.network.ip(f"link add {port} up master front type veth peer name eth1 netns {node.init()[0]}")
            node.run(f"ip address add {SUBNET}.{node.number}/24 dev eth1; ip link set eth1 up", check=True)


def second_network(lab):
    lab.network.ip("link add front up type bridge stp_state 0 forward_delay 0\n"
                   f"link add front0 up master front type veth peer name eth1 netns {lab.network.client}")
    lab.client(["sh", "-ec", f"ip address add {SUBNET}.100/24 dev eth1; ip link set eth1 up"], check=True)
    cables_plug(lab)
    lab.write_facts(vip=SUBNET + ".50")


def cable(lab, node, broken):
    lab.network.ip(f"link set front{node.number} {'down' if broken else 'up'}")


def interface(_lab, node, broken):
    node.run("ip address flush dev eth1; ip link set eth1 down" if broken else
             f"ip address add {SUBNET}.{node.number}/24 dev eth1; ip link set eth1 up", check=True)


def start(lab, node, broken):
    node.run(f"sed -i '2i [ $1 != start ] || exit 1' {IPADDR2}; ip address flush to {lab.vip}" if broken else
             f"sed -i 2d {IPADDR2}", check=True)
    if not broken:
        lab.wait_until(lambda: "cannot run" not in screen(lab, node.name), 80, "the failure to expire", interval=3)


def wait_ready(lab):
    primary = wait_whole(lab)
    lab.wait_until(lambda: "cannot run" not in (text := screen(lab, primary)) and SURVIVES in text or text, 30, "the address to be possible everywhere")
    return primary


def hands_over(fault, cause):
    def test(lab):
        old, servers = lab.node(wait_ready(lab)), Servers(lab)
        shows(lab, old.name, f"The virtual IP {lab.vip} is on {old.name}.")
        with Trial(lab, expect_move=True, writers=2) as trial:
            lab.expect_failure(old)
            fault(lab, old, True)
            trial.application.wait_for_ack(after=time.monotonic() + 1)
            shows(lab, old.name, cause)
            check(systole(lab, old.name, "switchover", "--to", old.name)[0] != 0, "the role goes back to where the address cannot run")
            fault(lab, old, False)
        servers.check_kept()
        return trial.note
    return test


def nowhere(lab):
    primary, servers = wait_ready(lab), Servers(lab)
    with Trial(lab, expect_move=False, writers=1) as trial:
        lab.expect_failure(*lab.nodes)
        for name in (primary, *others(lab, primary)):
            cable(lab, lab.node(name), True)
        shows(lab, primary, "where it does not work")
        check(systole(lab, primary)[0] == 1 and systole(lab, primary, "check")[0] == 1, "the exit status is good")
        time.sleep(5)
        for name in (*others(lab, primary), primary):
            cable(lab, lab.node(name), False)
        time.sleep(10)
    servers.check_kept()
    return trial.note


TESTS = [("the primary's cable to the clients is pulled", hands_over(cable, "eth1 has no carrier")),
         ("its interface to the clients is taken down", hands_over(interface, "no interface is in its network")),
         ("the address does not start on the primary", hands_over(start, "its start fails")),
         ("nothing moves when no node has a carrier", nowhere)]
