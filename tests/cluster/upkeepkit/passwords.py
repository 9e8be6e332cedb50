"""`systole passwords`."""
import re

from suite import Trial, check, check_law
from commandkit.ask import says
from durabilitykit.look import others
from labkit.resources import CREDENTIALS

from .command import ends, killed_at, ready

CHANGE = ("passwords", "--ssh", "--yes")


def files(lab):
    return {node.run(f"cat {CREDENTIALS}*", check=True).stdout for node in lab.nodes}


def expect_new(lab, before):
    now, primary = files(lab), ready(lab)
    check(len(now) == 1, "the nodes have different files")
    old, new = (re.findall(r"user=(\w+)\npassword=(\S+)", min(texts)) for texts in (before, now))
    check([one == other for one, other in zip(old, new, strict=True)] == [False, False, True], "not exactly administration and replication have changed")
    tls = "--ssl" if lab.flavour.name == "mariadb" else "--ssl-mode=REQUIRED"       # the replication account demands it on the socket too
    client = "ssl-cert=/etc/systole-tls/client.pem\nssl-key=/etc/systole-tls/client.pem\n"
    for node in lab.nodes:
        for accounts, admitted in ((old, False), (new, True)):
            for user, password in accounts[:2]:
                node.run("cat > /run/trial.cnf", stdin=f"[client]\nuser={user}\npassword={password}\nsocket=/run/mysqld/mysqld.sock\n{client}")
                check(node.run([lab.flavour.client, "--defaults-file=/run/trial.cnf", tls, "-e", "DO 1"]).ok == admitted, f"{user} on {node.name}: not {admitted}")
        found = node.run(f"grep -rlF -f - /var/log/pacemaker /var/log/mysql /var/lib/pacemaker /var/lib/systole {lab.datadir}/binlog*",
                         stdin="".join(password + "\n" for _, password in new)).stdout
        check_law(not found, f"a password is in {found}")
    with Trial(lab, expect_move=True):
        lab.fault("kill-mysqld", primary)


def changed(lab):
    primary, before = ready(lab), files(lab)
    ends(lab, primary, 1, "add --ssh", "passwords", "--yes")
    ends(lab, primary, 0, "dry run", *CHANGE, "--dry-run")
    check(files(lab) == before, "it has changed them all the same")
    with Trial(lab, expect_move=False) as trial:
        text = ends(lab, others(lab, primary)[0], 0, "Done", *CHANGE)
    expect_new(lab, before)
    return f"{trial.note}\n{text}"


def one_down(lab):
    primary, before = ready(lab), files(lab)
    absent = others(lab, primary)[0]
    with Trial(lab, expect_move=False) as trial:
        lab.fault("kill-node", absent)
        says(lab, primary, "offline")
        ends(lab, primary, 0, f"{absent} still has the old ones", *CHANGE)
        lab.revive()
        says(lab, primary, f"scp -p {primary}:{CREDENTIALS}")
        ends(lab, absent, 0, "Done", *CHANGE)
    expect_new(lab, before)
    return trial.note


def in_the_middle(said):
    def test(lab):
        primary, before = ready(lab), files(lab)
        with Trial(lab, expect_move=True) as trial:
            killed_at(lab, others(lab, primary)[0], said, " ".join(CHANGE))
            lab.fault("kill-node", primary)
        ends(lab, ready(lab), 0, "credentials.next", *CHANGE)
        expect_new(lab, before)
        return trial.note
    return test


TESTS = [("passwords are changed", changed),
         ("passwords are changed with one node down", one_down),
         ("the command and the primary die before the passwords are set", in_the_middle("Change the passwords")),
         ("the command and the primary die after the passwords are set", in_the_middle("Replace /etc"))]
