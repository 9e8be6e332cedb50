"""A lab of virtual machines, each with a kernel and a watchdog of its own: in namespaces sbd would reset the machine that the lab runs on."""
import os
import shlex
import shutil
import subprocess

from . import install, otherroot, process
from .machine import Machine
from .machines import INSTALLED, Machines, SystemdNode, prepare_host
from .paths import NODE_FILES
from .shell import read_text, write_text

PACKAGES = (*INSTALLED, "linux-image-amd64", "udev", "e2fsprogs", "mariadb-server", "mariadb-client", "mariadb-backup", "pacemaker",
            "pacemaker-cli-utils", "pcs", "resource-agents", "fence-agents", "ipmitool", "sbd")
# Runs where no service may start. Emulated, the scripts of init.d take pcs more than its minute, and a session of systemd
# takes each ssh seconds.
IMAGE = """cp -r /mnt/etc /; rm /usr/sbin/policy-rc.d /etc/hostname; : > /etc/machine-id
mkdir -p /root/.ssh; cd /root/.ssh; ssh-keygen -q -t ed25519 -N '' -f id_ed25519; cp id_ed25519.pub authorized_keys
echo "* $(cat /etc/ssh/ssh_host_ed25519_key.pub)" > known_hosts
sed -i /pam_systemd/d /etc/pam.d/common-session; sed -i /pam_motd/d /etc/pam.d/sshd
systemctl enable systemd-networkd; systemctl disable mariadb corosync pacemaker
rm -f /etc/init.d/* /etc/rc?.d/* /lib/systemd/system-generators/* /etc/corosync/corosync.conf
sed -i 's/^default_request_timeout = .*/default_request_timeout = 300/; s/^pcsd_worker_count = .*/pcsd_worker_count = 1/' /usr/lib/python3/dist-packages/pcs/settings.py
fence_ipmilan -o metadata > /usr/share/fence/fence_ipmilan.xml; cp /mnt/fence_light /usr/sbin/fence_ipmilan
cp -L id_ed25519 known_hosts /vmlinuz /initrd.img /mnt
mount --bind / /media; mke2fs -q -t ext4 -d /media /mnt/disk 6G"""


class VirtualNode(SystemdNode):
    MEMORY_MB = 1536
    CPUS = 1

    @property
    def hardware(self):
        return f"02:00:00:00:00:1{self.number}"

    def init(self):
        return next(filter(None, map(process.identity, read_text(self.group + "/cgroup.procs", "").split())), None)

    def boot(self):
        """Emulated, which works on any machine. What it writes outlives a reset, and not its power.

        With norandmaps a program has the same addresses at each start, so that qemu can use its translated code again."""
        os.makedirs(self.group, exist_ok=True)
        self.lab.network.ip(f"tuntap add {self.port} mode tap")
        self.lab.network.connect(self.port)
        with open(self.directory + "/boot.log", "a") as log:
            subprocess.Popen(["sh", "-c", 'echo 0 > "$0" && exec "$@"', self.group + "/cgroup.procs", "nsenter", f"--net={self.lab.network.switch}",
                              "qemu-system-x86_64", "-accel", "tcg", "-m", str(self.MEMORY_MB), "-smp", str(self.CPUS),
                              "-nodefaults", "-display", "none", "-serial", "stdio",
                              "-kernel", "vmlinuz", "-initrd", "initrd.img", "-drive", "file=disk,format=raw,if=virtio,snapshot=on",
                              "-append", f"root=/dev/vda rw console=ttyS0 quiet mitigations=off norandmaps systemd.hostname={self.name}",
                              "-device", "i6300esb", "-device", "virtio-rng-pci", "-netdev", f"tap,id=cable,ifname={self.port},script=no,downscript=no",
                              "-device", f"virtio-net-pci,netdev=cable,mac={self.hardware}"],
                             stdin=subprocess.DEVNULL, stdout=log, stderr=log, cwd=self.lab.disks, start_new_session=True,
                             env={**os.environ, process.MARK: self.lab.name})
        self.lab.wait_until(self.has_power, 10, f"{self.name} to be on", interval=0.02)

    def command(self, command, environment=()):
        return ["nsenter", f"--net={self.lab.network.client}", "ssh", "-F", "none", "-i", self.lab.disks + "/id_ed25519", "-o", "BatchMode=yes",
                "-o", f"UserKnownHostsFile={self.lab.disks}/known_hosts", "-o", "ConnectTimeout=20", self.address, shlex.join(["env", *environment, *command])]


class VirtualMachines(Machines):
    node_class = VirtualNode

    def deliver_with(self, package):
        """Boots three of Debian 12 on which that is installed, and that let each other's root in."""
        install.install(["qemu-system-x86", "openssh-client"])
        self.boot(agent=None, cgroups=prepare_host(), base=otherroot.ensure("bookworm", PACKAGES, "virtual-"), server="mariadb", nodes=3,
                  in_memory=False, package=package)
        for node in self.nodes:
            self.wait_until(lambda node=node: node.run("systemctl is-active multi-user.target").ok, 900, f"{node.name} to boot", interval=5)

    def write_files(self):
        for path in (self.network.hosts, self.disks + "/etc/hosts"):
            write_text(path, "127.0.0.1 localhost\n" + "".join(f"{node.address} {node.name}\n" for node in self.nodes))
        for node in self.nodes:
            write_text(f"{self.disks}/etc/systemd/network/{node.name}.network", f"[Match]\nMACAddress={node.hardware}\n[Network]\nAddress={node.address}/24\n")
        shutil.copy(self.facts["package"], self.disks + "/systole.deb")
        shutil.copy(NODE_FILES + "/fence_light", self.disks)
        with Machine("bookworm", self.disks, self.facts["base"]) as machine:
            machine.install("/mnt/systole.deb")
            machine.sh(IMAGE)

    def collect_logs(self, directory):
        for node in self.nodes:
            write_text(f"{directory}/{node.name}/journal", node.run("journalctl --merge --no-pager", timeout=60).stdout)
            shutil.copy(node.directory + "/boot.log", f"{directory}/{node.name}")
        return directory
