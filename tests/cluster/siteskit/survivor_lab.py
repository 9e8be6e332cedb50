"""A lab in which machines are destroyed, replaced and added with the real pcs, on any server. A script stands in for systemctl."""
import os
import secrets
import shutil

from suite import Lab
from durabilitykit.look import BEFORE_CLUSTER, wait_whole
from labkit.install import install
from labkit.lab import hide_lower
from labkit.node import SANITIZERS
from labkit.shell import read_text, write_text
from upkeepkit import ssh

COROSYNC = "/etc/corosync/corosync.conf"
NO_CLUSTER = "/etc/systole-lab/no-cluster"

SYSTEMCTL = """#!/bin/sh
# Starts pcsd and the cluster, and stops the cluster, for pcs and `systole add`.
verb='' units=''
for word; do
    case $word in --now) verb=start ;; -*) ;; *) if [ -z "$verb" ]; then verb=$word; else units="$units ${word%.service}"; fi ;; esac
done
detach() { setsid "$@" < /dev/null > /dev/null 2>&1 & }
[ "$verb" != list-unit-files ] || printf '%s.service enabled\\n' corosync pacemaker pcsd
for unit in $units; do
    case "$verb $unit" in
    'start pcsd') [ -e /run/pcsd-started ] || {
        : > /run/pcsd-started; mkdir -p /var/log/pcsd; set -a; . /etc/default/pcsd; detach /usr/share/pcsd/pcsd; detach /usr/sbin/pcsd; } ;;
    'start corosync') pidof corosync > /dev/null || { rm -f /etc/systole-lab/no-cluster; detach env SANITIZERS /usr/lib/systole-lab/init; } ;;
    'stop pacemaker' | 'stop corosync')
        for pid in $(pidof "${unit}d" "$unit"); do kill "$pid"; while [ -e "/proc/$pid/exe" ]; do sleep 0.2; done; done ;;
    'is-active '* | 'is-enabled '* | 'is-failed '* | 'status '*) pidof "$unit" > /dev/null || exit 3 ;;
    esac
done
""".replace("SANITIZERS", " ".join(SANITIZERS))
# What systemd does with the package's drop-in: Pacemaker starts only if the condition holds.
CONDITION = """condition=$(sed -n 's/\\$\\$/$/; s/^ExecCondition=//p' /usr/lib/systemd/system/pacemaker.service.d/systole.conf)
eval "$condition" > /run/condition.log 2>&1 || exec sleep infinity
"""
# A switch whose port begins to forward some seconds after the boot.
DEAF = """nft 'table inet deaf { chain in { type filter hook input priority 0; iifname eth0 drop; }; }'
(sleep 8; nft delete table inet deaf) &
"""
# The state of a node that was lost before it had stored the cluster's identity.
ANONYMOUS = "sed -i 's/ identity=[^ ]*//' /var/lib/systole/db/local\n"


class Site(Lab):
    """`chosen` are the machines that the checks of Lab take for the cluster."""
    chosen = None
    keyed = True

    @property
    def nodes(self):
        return [node for node in super().nodes if self.chosen is None or node.name in self.chosen]

    def machine(self, name):
        return next(node for node in super().nodes if node.name == name)

    def look_at(self, *names):
        self.chosen = names

    def write_files(self):
        """Takes Corosync's key away, unless the lab is `keyed`."""
        self.chosen = None
        super().write_files()
        for node in self.nodes:
            write_text(node.upper + "/usr/bin/systemctl", SYSTEMCTL)
            os.chmod(node.upper + "/usr/bin/systemctl", 0o755)
            hide_lower(node.upper + "/var/lib/pcsd")
            if not self.keyed:
                conf = read_text(node.upper + COROSYNC).replace("cipher: aes256", "cipher: none").replace("hash: sha256", "hash: none")
                write_text(node.upper + COROSYNC, conf)
                os.unlink(node.upper + "/etc/corosync/authkey")
            shutil.copytree(node.upper + "/etc", node.directory + "/new-etc", symlinks=True)
            if not node.is_member:
                uncluster(node)

    def begin(self, server, members=3, spare=0, fenced=False, witness=False, **parameters):
        install(["dropbear-bin", "openssh-client"])
        self.up(server=server, nodes=members + spare, outside=spare, in_memory=True, fenced=fenced, witness=witness)
        ssh.admit(self)
        self.set("reboot-after", "never")
        self.resource(**parameters)
        self.look_at(*(node.name for node in self.members))
        self.wait_settled(180, failures_ok=True)
        self.set_up_application()
        if parameters.get("durability") != "async":
            wait_whole(self)

    def destroy(self, names):
        """Cuts all cables first, so that no node outlives another."""
        for name in names:
            self.network.remove(self.machine(name).port)
        for name in names:
            self.machine(name).power_off()
        self.look_at(*(node.name for node in self.nodes if node.name not in names))

    def swap(self, name):
        """Switches a machine off, and exchanges it for the other one of its name and address. At first that is a new one."""
        node = self.machine(name)
        node.power_off()
        is_new = not os.path.exists(node.upper + ".other")
        for path in (node.upper, *node.disks.values()):
            os.rename(path, path + ".moving")
            if not is_new:
                os.rename(path + ".other", path)
            os.rename(path + ".moving", path + ".other")
        if is_new:
            os.makedirs(node.upper)
            shutil.copytree(node.directory + "/new-etc", node.upper + "/etc", symlinks=True)
            shutil.copytree(node.upper + ".other/usr", node.upper + "/usr", symlinks=True)
            for directory in ("/var/lib/corosync", "/var/lib/pacemaker", "/var/lib/pcsd", "/var/log/mysql", self.datadir):
                hide_lower(node.upper + directory)
            uncluster(node)
        shutil.rmtree(node.directory + "/work")
        return node

    def install_anew(self, name):
        node = self.swap(name)
        node.power_on()
        write_text(node.path(BEFORE_CLUSTER), ssh.SERVE)
        node.run(ssh.SERVE, check=True)

    def boot_as_systemd(self, name, before=""):
        node = self.machine(name)
        write_text(node.upper + BEFORE_CLUSTER, ssh.SERVE + before + CONDITION)
        node.power_on()

    def start_pcsd(self, *names):
        """Leaves nodes as `systole setup` does: their pcsd runs, and pcs has logged in to them on the first."""
        password = secrets.token_hex(8)
        for name in names:
            self.machine(name).run("chpasswd; chage --expiredate -1 hacluster; systemctl start pcsd", stdin=f"hacluster:{password}\n", check=True)
        self.wait_until(lambda: self.machine(names[0]).run(["pcs", "host", "auth", "-u", "hacluster", *names], stdin=password + "\n", timeout=120).ok,
                        60, "pcsd", interval=2)


def uncluster(node):
    os.unlink(node.upper + COROSYNC)
    if os.path.exists(node.upper + "/etc/corosync/authkey"):
        os.unlink(node.upper + "/etc/corosync/authkey")
    write_text(node.upper + NO_CLUSTER, "")
