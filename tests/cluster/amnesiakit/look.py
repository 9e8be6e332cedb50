"""What the tests of forgotten commits wait for, and what they ask `systole`."""
import time

from suite import check
from commandkit.ask import plain, says, systole
from durabilitykit.look import wait_whole

STATE = "/var/lib/systole/db"
AWAITS = "may have the last acknowledged writes"
ALERT = 'reason="acknowledged-and-lost"'


def whole(lab):
    """Waits until a failover is possible, with no word of lost writes. Returns the primary, then the replicas."""
    primary = wait_whole(lab)
    text = says(lab, primary, '"may_be_promoted": "yes"', "--json") if lab.witness else says(lab, primary, "can survive the loss of 1 node")
    check(ALERT not in systole(lab, primary, "metrics")[1], f"a loss is reported: {text}")
    return [primary] + [name for name in lab.database_names() if name != primary]


def is_writable(lab, name):
    return lab.sql(name, "SELECT @@GLOBAL.read_only", check=False).stdout.strip() == "0"


def wait_for_verdict(lab, names, refusal=AWAITS):
    """Waits until one of the nodes is writable, and returns True, or until they give this refusal."""
    lab.wait_until(lambda: any(is_writable(lab, name) for name in names) or refusal in plain(systole(lab, names[0])[1]), 60,
                   f"{' or '.join(names)} to be promoted or refused")
    return any(is_writable(lab, name) for name in names)


def person_gives_up(lab, name, lost):
    """Types the command that a waiting node prints."""
    says(lab, name, f"systole give-up {lost}")
    code, text = systole(lab, name, "give-up", lost, "--yes")
    check(code == 0, text)


def some_writes(lab):
    with lab.start_writers() as application:
        application.wait_for_ack(timeout=60)
        application.wait_for_ack(after=time.monotonic() + 1)
        return application.stop()


def loss_is_told(lab, name, words):
    """Checks that status, history and the alert's metric tell of a node's lost writes, until the file that they name is removed."""
    text = plain(says(lab, name, words))
    says(lab, name, words, "history")
    sample = f'node="{name}",{ALERT}'
    says(lab, name, sample, "metrics")
    lab.node(name).run(["rm", text.split(words)[1].split("remove ")[1].split()[0]], check=True)
    lab.wait_until(lambda: sample not in systole(lab, name, "metrics")[1], 30, "the alert to end")
