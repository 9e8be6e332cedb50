"""From a package to a running cluster: clean machines, the next version under load, and the removal."""
import contextlib
import os
import shutil
import sys
import time

from suite import FLAVOURS, Trial, check
from labkit.flavours import Flavour
from labkit.paths import CACHE, PROJECT
from labkit.shell import run as execute

sys.path.append(PROJECT + "/tests/packages")
from machine import Machine     # noqa: E402

# Of the lab, and no part of an installation.
TOOLS = ("tini", "iproute2", "iputils-arping", "iputils-ping", "nftables", "procps", "psmisc", "python3", "openssh-server", "openssh-client")
SERVER = {"mariadb": "mariadb-server mariadb-client mariadb-backup", "mysql": "mysql-server-core mysql-client-core"}
NAME = "resource-agents-systole"
# The same with a higher version.
NEXT = """dpkg-deb -R /mnt/package.deb /tmp/next
sed -i 's/^Version: .*/Version: 99/' /tmp/next/DEBIAN/control
dpkg-deb -b /tmp/next /mnt/next.deb
rm -r /tmp/next"""
# By itself: without Pacemaker, and with no option of ours.
BY_ITSELF = "setsid {daemon} --no-defaults --user=mysql --datadir=/var/lib/mysql --socket={socket} {more} > /tmp/service 2>&1 < /dev/null &"
# What doc/operations.md asks for.
FOR_ROOT = {"mariadb": "", "mysql": "--plugin-load-add=auth_socket.so"}


@contextlib.contextmanager
def clean_root(options, kind):
    """The root of a machine on which README's command was typed; how long that took, and the package's next version."""
    shared = f"{CACHE}/installed-{options.debian}"
    shutil.rmtree(shared, ignore_errors=True)
    os.makedirs(shared + "/root")
    shutil.copy(options.package, shared + "/package.deb")
    try:
        with Machine(options.debian, shared) as machine:
            machine.install(*TOOLS)
            fencing = "fence-agents" if options.debian == "bookworm" else "fence-agents-ipmilan"
            began = time.monotonic()
            machine.sh(f"apt-get -q -y --no-install-recommends install /mnt/package.deb {SERVER[kind]} pcs pacemaker resource-agents {fencing}")
            took = time.monotonic() - began
            machine.sh(NEXT + "\nrm /usr/sbin/policy-rc.d; tar -C / --one-file-system -c . | tar -C /mnt/root -x; mkdir -p /mnt/root/mnt")
        yield shared, took
    finally:
        shutil.rmtree(shared)


def upgraded(shared):
    """One node after the other, while an application writes; then the role moves to a node with the new one."""
    def test(lab):
        with Trial(lab, expect_move=True) as trial:
            for node in lab.nodes:
                shutil.copy(shared + "/next.deb", lab.shared)
                node.run(["dpkg", "-i", "/run/systole-lab/next.deb"], timeout=120, check=True)
                trial.application.wait_for_ack(after=time.monotonic())
            check(lab.primary() == trial.before, "the role has moved for it")
            lab.on_live_node(["systole", "switchover"], timeout=120)
        return trial.note
    return test


def removed(lab):
    """The data stay, and the server starts without all of it."""
    rows = len(lab.rows(lab.primary()))
    last = lab.primary()
    lab.on_live_node(["pcs", "resource", "disable", "db-clone", "--wait=100"], timeout=120)
    for node in lab.nodes:
        node.run(["dpkg", "--remove", NAME], timeout=60, check=True)
    node = lab.node(last)
    check(not node.mysqld(), "a server runs on")
    socket = "/run/mysqld/mysqld.sock"
    node.run(BY_ITSELF.format(daemon=lab.flavour.daemon, socket=socket, more=FOR_ROOT[lab.flavour.name]), check=True)
    lab.wait_until(lambda: lab.sql(last, "SELECT 1", check=False).stderr or True, 60, "the server to start by itself")
    found = int(lab.sql(last, "SELECT COUNT(*) FROM lab.writes")[0][0])
    check(found == rows, f"{found} rows, and there were {rows}")
    return f"{found} rows are there"


def run(suite, lab, options, set_up):
    kind = FLAVOURS[options.server].name
    with clean_root(options, kind) as (shared, took):
        FLAVOURS["installed"] = Flavour(name=kind, daemon=FLAVOURS[options.server].daemon, client=FLAVOURS[options.server].client,
                                        base=shared + "/root", outside=(), client_tls=FLAVOURS[options.server].client_tls)
        try:
            check(not execute(["chroot", shared + "/root", "sh", "-c", "command -v cc gcc make"], check=False).ok, "the machines have a compiler")
            lab.up(server="installed", in_memory=True, in_cluster=False, agent=False)
            tests = [("clean machines become a cluster with a database", lambda lab: f"installed in {took:.0f} s; {set_up(lab)}"),
                     ("the next version comes under load", upgraded(shared)), ("removed, and the data stay", removed)]
            for title, test in tests:
                if not suite.run(lab, title, test):
                    break
        finally:
            lab.down()
