"""What the stories share: typing on machines, and who listens on the server's port."""
import concurrent.futures
import contextlib
import glob
import os
import shutil
import threading

from suite import Trial, check, check_law
from commandkit.ask import plain
from durabilitykit.look import wait_whole
from labkit.shell import LabError, read_text

LONG_S = 900
LATER = ["pacemaker-cli-utils", "nftables", "needrestart", "ansible-core", "apparmor", "sudo", "prometheus-node-exporter",
         "keepalived", "corosync-qnetd", "corosync-qdevice"]       # of apt, beside what README names
LISTENING, PORT = "0A", ":0CEA"


def typed(node, lines, answers=None, timeout=LONG_S):
    """All that they print; each must succeed."""
    done = node.run("set -e; exec 2>&1\n" + lines, timeout=timeout, stdin=answers)
    check(done.ok, f"on {node.name} `{lines.strip()}` ended with {done.returncode}: {done.stdout[-2500:]}")
    return done.stdout


def everywhere(lab, lines):
    with concurrent.futures.ThreadPoolExecutor() as pool:
        return list(pool.map(lambda node: typed(node, lines), lab.nodes))


def refused(node, line, *words, answers=None):
    done = node.run(line, timeout=LONG_S, stdin=answers)
    said = plain(done.stdout + done.stderr)
    check(not done.ok and all(word in said for word in words), f"`{line}` ended with {done.returncode}, and was to say {words}: {said}")
    return said


def bring(lab, package):
    everywhere(lab, "rm -f /root/*.deb")
    for node in lab.nodes:
        shutil.copy(package, node.path("/root"))


def exchange_keys(lab):
    key = typed(lab.node(1), "mkdir -p .ssh; ssh-keygen -q -t ed25519 -N '' -f .ssh/id_ed25519; cat .ssh/id_ed25519.pub")
    for node in lab.nodes:
        typed(node, "mkdir -p .ssh; cat > .ssh/authorized_keys", key)
    typed(lab.node(1), "ssh-keyscan node1 node2 node3 > .ssh/known_hosts")


def answers(lab, fencing=None):
    return f"node1 node2 node3\n{fencing or lab.fencing}\n{lab.vip}/24\n"


def first_writes(lab):
    lab.wait_settled(120, failures_ok=True)
    lab.set_up_application()
    wait_whole(lab)
    with Trial(lab) as trial:
        pass
    return trial.note


def strangers(node):
    """Who listens on the port of systemd itself, and of the servers that were not started read-only, as the agent does it."""
    init = node.init()
    if not init:
        return []
    rows = [line.split() for table in ("tcp", "tcp6") for line in read_text(f"/proc/{init[0]}/net/{table}", "").splitlines()]
    sockets = {f"socket:[{row[9]}]" for row in rows if row[1].endswith(PORT) and row[3] == LISTENING}
    lines = {pid: read_text(f"/proc/{pid}/cmdline", "") for pid, _ in (init, *node.processes("mariadbd", "mysqld"))}
    return [f"{node.name}: {line!r}" for pid, line in lines.items()
            if line and "--read_only=ON" not in line and sockets & set(map(os.readlink, glob.glob(f"/proc/{pid}/fd/*")))]


@contextlib.contextmanager
def watched(lab, **options):
    """Under writes, with a look at the ports twice a second. Afterwards the cluster is whole, and nobody has helped it."""
    seen, over = set(), threading.Event()

    def watch():
        while not over.wait(0.5):
            for node in lab.nodes:
                with contextlib.suppress(OSError, LabError):        # it has just ended
                    seen.update(strangers(node))
    wait_whole(lab)
    threading.Thread(target=watch, daemon=True).start()
    try:
        with Trial(lab, **options) as trial:
            yield trial
        wait_whole(lab)
    finally:
        over.set()
        check_law(not seen, f"Systole has not started what listens: {sorted(seen)}")


def reboot(lab, nodes):
    before = {node: node.init() for node in nodes}
    for node in nodes:
        node.run("systemctl reboot")
    lab.wait_until(lambda: all(node.init() not in (None, init) for node, init in before.items()), 120, "the reboot")
    for node in nodes:
        node.wait_booted()
