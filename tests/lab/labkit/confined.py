"""A lab of three machines of Debian unstable, the last of which is emulated and has a kernel that enforces AppArmor.

The other two share this machine's kernel, and so cost little: they are its peers, donors and voters."""
import os
import shutil

from . import cluster, install, otherroot
from .lab import LAB_CNF, MYSQL_CNF
from .machine import Machine
from .machines import INSTALLED, Machines, SystemdNode, prepare_host
from .paths import CACHE, LOGS, lock_of
from .shell import locked, run, write_text
from .virtual import VirtualNode

PACKAGES = (*INSTALLED, "linux-image-cloud-amd64", "initramfs-tools", "udev", "e2fsprogs", "apparmor", "pacemaker", "pacemaker-cli-utils", "pcs",
            "resource-agents", "nftables")
SERVERS = {"mariadb": ("mariadb-server", "mariadb-client", "mariadb-backup"), "mysql": ("mysql-server", "mysql-client")}
PROFILES = {"mariadb": "mariadbd", "mysql": "usr.sbin.mysqld"}      # the files in /etc/apparmor.d that those packages bring
TOTEM = {"token": 20000}        # an emulated Corosync on a busy machine is silent for seconds
BOOT_S = 300

# The data directory is emptied, so that each node makes its own. Emulated, a session of systemd takes each ssh seconds.
ALL = """cp -r /mnt/etc /; rm -rf /usr/sbin/policy-rc.d /etc/hostname /var/lib/mysql/*; : > /etc/machine-id
mkdir -p /root/.ssh; cd /root/.ssh; ssh-keygen -q -t ed25519 -N '' -f id_ed25519; cp id_ed25519.pub authorized_keys
echo "* $(cat /etc/ssh/ssh_host_ed25519_key.pub)" > known_hosts; cp id_ed25519 known_hosts /mnt
sed -i /pam_systemd/d /etc/pam.d/common-session; sed -i /pam_motd/d /etc/pam.d/sshd
systemctl enable systemd-networkd corosync pacemaker
rm -f /etc/init.d/* /etc/rc?.d/* /lib/systemd/system-generators/*
find /etc/systemd/system -name 'mariadb*' -delete -o -name 'mysql*' -delete -o -name 'pcsd*' -delete -o -name 'apt-daily*' -delete"""
# Systole's package and the start of Pacemaker are left to the tests. The 150 profiles of other programs would take minutes to compile.
# The kernel's log must drop no denial.
EMULATED = """dpkg --purge resource-agents-systole; cp /mnt/systole.deb /root; systemctl disable pacemaker
find /etc/apparmor.d -maxdepth 1 -type f ! -name {profile} -delete
mkdir -p /etc/sysctl.d; echo 'kernel.printk_ratelimit = 0' > /etc/sysctl.d/denials.conf
cp -r /mnt/network /etc/systemd; cp -L /vmlinuz /initrd.img /mnt; rm -rf /var/lib/apt/lists/*
mount --bind / /media; mke2fs -q -t ext4 -d /media /mnt/disk 8G"""


def base_root() -> str:
    """Returns the root that has everything but a server and Systole."""
    return otherroot.ensure("sid", PACKAGES, "confined-")


def root_with(server: str) -> str:
    """Returns the layers of that root with Debian's packages of the server."""
    base = base_root()
    layer = f"{CACHE}/server-{server}-{otherroot.stamp([base, *SERVERS[server]])}"
    with locked(lock_of("server." + server), "another installation of the same server"):
        if not os.path.isdir(layer):
            with Machine("sid", LOGS, base) as machine:
                machine.install(*SERVERS[server])
                shutil.move(machine.directory + "/upper", layer)
            otherroot.prune("server-" + server, layer)
    return f"{layer}:{base}"


class ConfinedNode(VirtualNode):
    MEMORY_MB = 3072        # a backup of MySQL starts a second server
    CPUS = 2                # the monitors of a primary alone keep one emulated CPU busy


class Confined(Machines):
    @staticmethod
    def node_class(lab, number: int) -> SystemdNode:
        return (ConfinedNode if number == lab.facts["nodes"] else SystemdNode)(lab, number)

    @property
    def emulated(self) -> VirtualNode:
        return self.nodes[-1]

    @property
    def profile(self) -> str:
        return PROFILES[self.facts["server"]]

    def deliver_with(self, package: str, server: str) -> None:
        """Boots them. The emulated one has the package in /root. The others have installed it, and are a cluster without resources."""
        install.install(["qemu-system-x86", "openssh-client"])
        self.boot(agent=None, cgroups=prepare_host(), base=root_with(server), server=server, nodes=3, in_memory=False, package=package)
        self.wait_until(lambda: self.emulated.run("systemctl is-active multi-user.target").ok, BOOT_S, "the emulated machine to boot", interval=5)

    def start_board(self, node) -> None:
        """The lab has no fencing."""

    def write_files(self, only=None) -> None:
        members = [(node.number, node.name, node.address) for node in self.nodes]
        files = {"etc/hosts": "127.0.0.1 localhost\n" + "".join(f"{node.address} {node.name}\n" for node in self.nodes),
                 "etc/corosync/corosync.conf": cluster.corosync_conf(self.name, members, TOTEM),
                 "etc/mysql/conf.d/lab.cnf": LAB_CNF + (MYSQL_CNF if self.flavour.name == "mysql" else ""),
                 "network/cable.network": f"[Match]\nMACAddress={self.emulated.hardware}\n[Network]\nAddress={self.emulated.address}/24\n"}
        for path, text in files.items():
            write_text(f"{self.disks}/{path}", text)
        shutil.copy(self.facts["package"], self.disks + "/systole.deb")
        with Machine("sid", self.disks, self.facts["base"]) as machine:
            machine.install("/mnt/systole.deb")
            machine.sh(ALL)
            for node in self.nodes[:-1]:
                os.makedirs(node.directory)
                run(["cp", "-a", machine.directory + "/upper", node.upper])
            machine.sh(EMULATED.format(profile=self.profile))
        super().write_files(self.nodes[:-1])

    def collect_logs(self, directory: str) -> str:
        for node in self.nodes:
            write_text(f"{directory}/{node.name}/journal", node.run("journalctl --merge --no-pager", timeout=120).stdout)
            write_text(f"{directory}/{node.name}/logs", node.run("tail -n 500 /var/log/mysql/*.log /var/lib/systole/*/*.log", timeout=60).stdout)
            shutil.copy(node.directory + "/boot.log", f"{directory}/{node.name}")
        return directory
