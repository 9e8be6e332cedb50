"""A lab of Debian machines as an administrator gets them: a real systemd, sshd, a management board each, and nothing of the cluster."""
import os
import secrets
import shutil
import subprocess

from . import install, otherroot, process
from .flavours import OUTSIDE
from .lab import Lab, require_root
from .machine import Machine
from .network import BRIDGE
from .node import INSIDE, LOGIN_LIMITS, Node
from .paths import CACHE, NODE_FILES, lock_of
from .shell import LabError, locked, read_text, run, write_text

INSTALLED = ("systemd-sysv", "dbus", "libpam-systemd", "openssh-server", "openssh-client", "iproute2", "procps", "logrotate", "curl")
DEPENDENCIES = ("nftables",)        # of Systole's package, which no other package brings
BOARD = """name "{name}"
set_working_mc 0x20
startlan 1
  addr {address} 623
  priv_limit admin
  allowed_auths_admin md5
  guid a123456789abcdefa123456789abcde{number}
endlan
chassis_control "{program} {lab} {name}"
user 2 true "admin" "secret" admin 10 md5
"""
BOARD_COMMANDS = "mc_setbmc 0x20\nmc_add 0x20 0 no-device-sdrs 0x23 9 8 0x9f 0x1291 0xf02\nmc_enable 0x20\n"


class SystemdNode(Node):
    @property
    def group(self):
        return f"{self.lab.facts['cgroups']}/systole-lab/{self.lab.name}/{self.name}"

    @property
    def board(self):
        return f"{self.lab.network.subnet}.{100 + self.number}"

    def init(self):
        try:
            found = [process.identity(pid) for pid in read_text(self.group + "/boot/payload/init.scope/cgroup.procs", "").split()]
        except OSError:             # the group is being removed
            return None
        return min(filter(None, found), key=lambda who: who[1], default=None)

    def has_power(self):
        return "populated 1" in read_text(self.group + "/cgroup.events", "")

    def boot(self):
        if self.has_power():
            return
        for directory in (self.directory + "/work", self.directory + "/root", self.group + "/power"):
            os.makedirs(directory, exist_ok=True)
        with open(self.directory + "/boot.log", "a") as log:
            subprocess.Popen(["sh", "-c", 'echo 0 > "$0" && exec "$@"', self.group + "/power/cgroup.procs", NODE_FILES + "/machine", self.name,
                              self.directory, self.lab.lower, self.lab.network.switch, self.lab.shared, self.group],
                             stdin=subprocess.DEVNULL, stdout=log, stderr=log, cwd="/", start_new_session=True,
                             env={**os.environ, process.MARK: self.lab.name})
        self.lab.wait_until(self.has_power, 10, f"{self.name} to be on", interval=0.02)

    def cut_power(self, powercut):
        """The cable first: else the kernel would close the dead node's connections."""
        self.lab.network.remove(self.port)
        if self.has_power():
            with open(self.group + "/cgroup.kill", "w") as file:
                file.write("1")
        self.lab.wait_until(lambda: not self.has_power(), 10, f"{self.name} to be off", interval=0.05)

    def command(self, command, environment=()):
        """sh forks, and not nsenter: that would stop itself when a shutdown stops its child, and keep the node from ending."""
        init = self.init()
        if init is None:
            raise LabError(f"{self.name} is off")
        return [*LOGIN_LIMITS, "nsenter", "--target", str(init[0]), "--all", "--no-fork", "--wdns=/root", *INSIDE, "DEBIAN_FRONTEND=noninteractive",
                *environment, "sh", "-c", '"$@"; exit', "sh", *command]

    def wait_booted(self):
        self.lab.wait_until(lambda: self.run("systemctl is-system-running").stdout.strip() in ("running", "degraded"), 60, f"{self.name} to boot")


class Machines(Lab):
    node_class = SystemdNode
    destroyed = frozenset()             # names of machines that are off for good, and no longer among `nodes`

    @property
    def nodes(self):
        return [node for node in super().nodes if node.name not in self.destroyed]

    def destroy(self, node):
        node.power_off()
        self.destroyed |= {node.name}

    def deliver(self, debian, cached, server="mariadb", nodes=3):
        """Boots the machines. They reach no mirror: `cached` are the packages that apt can install there."""
        cgroups = prepare_host()
        base = otherroot.ensure(debian, INSTALLED, "systemd-")
        self.boot(agent=None, base=f"{apt_cache(debian, base, [*cached, *DEPENDENCIES])}:{base}", server=server, nodes=nodes, in_memory=True, cgroups=cgroups)
        for node in self.nodes:
            self.finish_delivery(node)

    def finish_delivery(self, node):
        node.wait_booted()
        node.run("rm /usr/sbin/policy-rc.d; systemctl enable --now systemd-networkd", check=True)

    def look_at(self, count):
        """From now on `nodes` are the first so many machines. The others stay as they are."""
        self.write_facts(nodes=count)
        self._nodes = None

    @property
    def fencing(self):
        """As `systole setup` takes it. Without cipher=3 ipmitool takes 14 s for each question to such a board."""
        return f"fence_ipmilan ip={self.network.subnet}.{{101..103}} username=admin password=secret lanplus=1 cipher=3"

    def make(self):
        os.makedirs(self.shared)
        self.write_files()
        self.network.create()
        for node in self.nodes:
            self.start_board(node)
            node.power_on()
        self.write_facts(complete=True)

    def write_files(self, only=None):
        hosts = "127.0.0.1 localhost\n" + "".join(f"{node.address} {node.name}\n" for node in self.nodes)
        write_text(self.network.hosts, hosts)
        for node in only or self.nodes:
            files = {"hostname": node.name + "\n", "hosts": hosts, "machine-id": secrets.token_hex(16) + "\n", "resolv.conf": "",
                     "systemd/network/eth0.network": f"[Match]\nName=eth0\n[Network]\nAddress={node.address}/24\nLinkLocalAddressing=no\n",
                     "apt/apt.conf.d/91yes": 'APT::Get::Assume-Yes "true";\n'}
            for path, text in files.items():
                write_text(f"{node.upper}/etc/{path}", text)

    def start_board(self, node):
        directory = node.directory + "/board"
        write_text(directory + "/lan", BOARD.format(name=node.name, address=node.board, number=node.number, program=NODE_FILES + "/board", lab=self.name))
        write_text(directory + "/commands", BOARD_COMMANDS)
        self.network.ip(f"address add {node.board}/24 dev {BRIDGE}")
        with open(directory + "/log", "w") as log:
            subprocess.Popen(["nsenter", f"--net={self.network.switch}", "ipmi_sim", "-n", "-c", directory + "/lan", "-f", directory + "/commands",
                              "-s", directory], stdin=subprocess.DEVNULL, stdout=log, stderr=log, cwd="/", start_new_session=True,
                             env={**os.environ, process.MARK: self.name})

    def collect_logs(self, directory):
        for node in self.live_nodes():
            write_text(f"{directory}/{node.name}/journal", node.run("journalctl --merge --no-pager").stdout)
        return super().collect_logs(directory)


def prepare_host():
    """Returns where its control groups are."""
    require_root()
    install.install([*OUTSIDE, "systemd-container", "openipmi"])
    cgroups = run(["findmnt", "--first-only", "--noheadings", "--types", "cgroup2", "--output", "TARGET"], check=False).stdout.strip()
    if not cgroups:
        raise LabError("machines with systemd need control groups of version 2 mounted, and Linux 5.14")
    return cgroups


def apt_cache(debian, base, packages):
    """A layer over the base with apt's lists, and those packages and what they need in its cache."""
    layer = f"{CACHE}/apt-{debian}-{otherroot.stamp([base, *packages])}"
    with locked(lock_of("apt." + debian), "another download of the same packages"):
        if not os.path.isdir(layer):
            with Machine(debian, CACHE + "/log", base) as machine:
                machine.install("--download-only", *packages)
                shutil.move(machine.directory + "/upper", layer)
            otherroot.prune("apt-" + debian, layer)
    return layer
