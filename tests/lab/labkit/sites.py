"""Two labs as two sites: each has its own Corosync ring and subnet, and a long link joins their switches."""
from .delay import lay_wire
from .lab import Lab
from .network import BRIDGE
from .shell import run

LINK = "wan"        # a tap in each switch; wire.py delays the frames between the two


class Sites:
    """The labs `east` and `west`, whose nodes are east1 and so on. Each switch is its site's router."""

    def __init__(self, name):
        self.east, self.west = self.labs = Lab(name[:14] + "-e"), Lab(name[:14] + "-w")

    def other(self, lab):
        return self.west if lab is self.east else self.east

    def up(self, nodes=3, round_trip_ms=20, **kind):
        for lab, name in zip(self.labs, ("east", "west")):
            lab.up(nodes=nodes, names=[f"{name}{number}" for number in range(1, nodes + 1)], **kind)
        for number, lab in enumerate(self.labs, 1):
            lab.network.ip(f"tuntap add {LINK} mode tap\nlink set {LINK} up\naddress add 10.76.0.{number}/24 dev {LINK}\n"
                           f"address add {lab.network.subnet}.1/24 dev {BRIDGE}\n"
                           f"route add {self.other(lab).network.subnet}.0/24 via 10.76.0.{3 - number}")
            self.in_switch(lab, "sysctl", "-q", "net.ipv4.ip_forward=1")
            for node in lab.nodes:
                with open(node.path("/etc/hosts"), "a") as hosts:
                    hosts.writelines(f"{far.address} {far.name}\n" for far in self.other(lab).nodes)
                node.run(self.route(lab), check=True)
        lay_wire(self.east, str(round_trip_ms / 2), "0", *(f"{lab.network.switch}:{LINK}" for lab in self.labs))
        self.east.wait_until(lambda: self.round_trip_ms() is not None, 20, "the link between the sites")

    def route(self, lab):
        """Returns the command that gives a node its route to the other site. A node that boots needs it again."""
        return f"ip route replace {self.other(lab).network.subnet}.0/24 via {lab.network.subnet}.1\n"

    def in_switch(self, lab, *command):
        return run(["nsenter", f"--net={lab.network.switch}", *command])

    def round_trip_ms(self):
        """Returns the shortest of three round trips from east to west, or None without an answer."""
        pinged = self.east.node(1).run(["ping", "-q", "-c", "3", "-i", "0.2", "-W", "1", self.west.node(1).address])
        return float(pinged.stdout.rpartition("= ")[2].split("/")[0]) if pinged.ok else None

    def cut(self, cut=True):
        """Makes the link drop every packet in silence, or ends that."""
        script = "add table ip cut; delete table ip cut; "
        script += "table ip cut { chain packets { type filter hook forward priority 0; " \
                  f'iifname "{LINK}" drop; oifname "{LINK}" drop; }}; }};' if cut else ""
        self.in_switch(self.east, "nft", script)

    def collect_logs(self, directory):
        for lab in self.labs:
            lab.collect_logs(f"{directory}/{lab.name}")

    def down(self):
        for lab in self.labs:
            lab.down()
