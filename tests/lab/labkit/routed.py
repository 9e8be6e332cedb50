"""A network as a provider has it: each node and the client in a subnet of its own, and a router between them. No ARP moves the virtual IP."""
from .network import Network
from .shell import run

CLIENT = 100        # the number of the client's subnet


class RoutedNetwork(Network):
    """The switch's namespace is the router. It has no way out of the lab."""

    def address(self, number: int) -> str:
        return f"10.80.{number}.10"

    @staticmethod
    def gateway(number: int) -> str:
        return f"10.80.{number}.1"

    @property
    def vip(self) -> str:
        return "10.80.200.50"

    @property
    def client_address(self) -> str:
        return self.address(CLIENT)

    def in_router(self, *command: str):
        return run(["nsenter", f"--net={self.switch}", *command], check=True)

    def create(self) -> None:
        super().create()
        # Like a provider with its source check, it drops what comes from an address that it does not route there.
        self.in_router("sysctl", "-qw", "net.ipv4.ip_forward=1", "net.ipv4.conf.all.rp_filter=1")
        self.ip(f"link set client nomaster\naddress add {self.gateway(CLIENT)}/24 dev client\nroute add blackhole default")
        run(["nsenter", f"--net={self.client}", "ip", "route", "add", "default", "via", self.gateway(CLIENT)], check=True)

    def plug_in(self, port: str, init_pid: int) -> None:
        super().plug_in(port, init_pid)
        run(["nsenter", f"--net=/proc/{init_pid}/ns/net", "ip", "-batch", "-"], check=True,
            stdin=f"link set lo up\nlink set eth0 up\nroute add default via {self.gateway(number_of(port))} dev eth0 onlink\n")

    def connect(self, port: str) -> None:
        self.ip(f"address replace {self.gateway(number_of(port))}/24 dev {port}\nlink set {port} up")
        self.drop(port, [])

    def disconnect(self, port: str) -> None:
        self.drop(port, [f'iifname "{port}"', f'oifname "{port}"'])

    def silence(self, silent: bool) -> None:
        self.drop("all", [""] if silent else [])

    def drop(self, name: str, matches: list[str]) -> None:
        """Has the router drop the packets that fit one of nft's matches, in place of those that it had under this name."""
        rules = "".join(f"{match} drop; " for match in matches)
        chains = "".join(f"chain {hook} {{ type filter hook {hook} priority 0; {rules}}}; " for hook in ("input", "forward", "output"))
        self.in_router("nft", f"add table ip lab_{name}; delete table ip lab_{name}; table ip lab_{name} {{ {chains}}};")


def number_of(port: str) -> int:
    return int(port.removeprefix("node"))
