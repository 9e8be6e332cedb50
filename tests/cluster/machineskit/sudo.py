"""Machines on which root may not log in: an account with sudo, and sshd on another port."""
import shlex

from suite import check, check_law
from durabilitykit.voters import wait_for_voters
from labkit.resources import CREDENTIALS
from labkit.shell import read_text

from .manual import commands
from .site import LONG_S, answers, everywhere, first_writes, refused, typed, watched

MACHINES = 4
ACCOUNT, PORT = "dba", 2222
HARDEN = f"""apt-get install --no-install-recommends sudo
useradd --create-home --shell /bin/bash {ACCOUNT}
echo '{ACCOUNT} ALL=(ALL) NOPASSWD: ALL' > /etc/sudoers.d/{ACCOUNT}
printf 'PermitRootLogin no\\nPort {PORT}\\n' > /etc/ssh/sshd_config.d/site.conf
systemctl restart ssh"""


def as_account(lines):
    return f"runuser --login {ACCOUNT} --command {shlex.quote('set -e; ' + lines)}"


def harden(lab):
    """Leaves the account of the first machine as the only way in. Root's key and ssh configuration wait there in /root/ssh."""
    first = lab.node(1)
    everywhere(lab, HARDEN)
    configure = f"echo 'Port {PORT}' > .ssh/config; ssh-keyscan -p {PORT} {' '.join(node.name for node in lab.nodes)} > .ssh/known_hosts"
    keys = typed(first, as_account("mkdir -m 700 .ssh; ssh-keygen -q -t ed25519 -N '' -f .ssh/id_ed25519; cat .ssh/id_ed25519.pub"))
    keys += typed(first, "cat .ssh/id_ed25519.pub")
    typed(first, f"{configure}; {as_account(configure)}")
    for node in lab.nodes[1:]:
        typed(node, as_account("mkdir -m 700 .ssh; cat > .ssh/authorized_keys"), keys)
        refused(first, f"ssh -o BatchMode=yes root@{node.name} true", "Permission denied")
        refused(first, as_account(f"ssh -o BatchMode=yes -p 22 {node.name} true"), "Connection refused")
        typed(first, as_account(f"ssh -o BatchMode=yes {node.name} sudo -n true"))
    typed(first, "mv .ssh ssh")


def set_up(lab):
    harden(lab)
    lab.write_facts(fenced=False)
    lab.look_at(3)
    typed(lab.node(1), as_account("sudo " + commands("README", "3. Make the cluster").strip()), answers(lab, "none"))
    return first_writes(lab)


def renews(lab, path, line):
    """Types a line under writes, and checks that it has replaced a file on every node."""
    before = everywhere(lab, f"sha256sum {path}")
    with watched(lab) as trial:
        typed(lab.node(1), line)
    check(not set(before) & set(everywhere(lab, f"sha256sum {path}")), f"a node has kept its {path}")
    return trial.note


def passwords(lab):
    note = renews(lab, CREDENTIALS, as_account("sudo systole passwords --ssh --yes"))
    files = set(everywhere(lab, f"stat -c '%U %a' {CREDENTIALS}; sha256sum {CREDENTIALS}"))
    check_law(len(files) == 1 and min(files).startswith("root 600"), f"the credentials differ, or are not root's alone: {files}")
    logged = everywhere(lab, f"sed -n 's/^password=//p' {CREDENTIALS} > secrets; journalctl --merge | grep -cFf secrets || :")
    check_law(set(logged) == {"0\n"}, f"lines with a password in the journals, where sudo logs its commands: {logged}")
    return note


def certificates(lab):
    typed(lab.node(1), "mkdir -p -m 700 .ssh; cp -a ssh/. .ssh")
    try:
        return renews(lab, "/etc/systole-tls/cert.pem", f"systole certificates --ssh-user {ACCOUNT} --yes")
    finally:
        typed(lab.node(1), "rm -r .ssh")


def checked(lab):
    """Plants a mistake that only another node can see."""
    line, mistake = as_account("sudo systole check --ssh"), "/etc/mysql/conf.d/mistake.cnf"
    with watched(lab, expect_move=False) as trial:
        typed(lab.node(1), line)
        typed(lab.node(3), f"printf '[mysqld]\\nmax_conections = 9\\n' > {mistake}")
        try:
            refused(lab.node(1), line, "node3", "max_conections")
        finally:
            typed(lab.node(3), f"rm {mistake}")
    return trial.note


def rebooted(lab):
    """Reads the command's status from a file, because the last reboot may end the shell that waits for it."""
    first, before = lab.node(1), {node: node.init() for node in lab.nodes}
    line = "sudo systole restart --reboot --ssh --yes --run '! pidof mariadbd mysqld && touch /root/patched'"
    with watched(lab) as trial:
        lab.expect_restart(*lab.nodes)
        said = first.run(as_account(f"set +e; {line} 2>&1; echo $? > status"), timeout=LONG_S).stdout
        status = read_text(f"{first.upper}/home/{ACCOUNT}/status", "none").strip()
        check(status == "0", f"its status is {status}: {said}")
        check(all(node.init() not in (None, before[node]) for node in lab.nodes[1:]), f"it has ended before the other machines had booted: {said}")
        lab.wait_until(lambda: first.init() not in (None, before[first]), 120, f"{first.name} to reboot")
        first.wait_booted()
    everywhere(lab, "test -e /root/patched")
    return trial.note


def added(lab):
    with watched(lab, expect_move=False) as trial:
        typed(lab.node(1), as_account("sudo systole add node4 --ssh --yes"))
        lab.look_at(MACHINES)
    wait_for_voters(lab, [node.name for node in lab.nodes], MACHINES)
    return trial.note


CREATES = ("an account with sudo sets up a cluster where root may not log in", set_up)
TESTS = [("with sudo: new passwords", passwords), ("with --ssh-user: new certificates", certificates),
         ("with sudo: check --ssh finds another node's mistake", checked), ("with sudo: restart --reboot boots every machine", rebooted),
         ("with sudo: a fourth node is added", added)]
