"""What only a person may decide: a diverged node is filled again, with a node missing, and by a command that is killed. (`give-up`: see durabilitykit.)"""
import contextlib
import re

from suite import check
from durabilitykit.look import others, set_parameter, wait_whole
from rejoinkit.away import switched_off
from rejoinkit.data import diverge, schema_is_there, wait_refilled

from .ask import plain, says, systole

# As soon as the command has asked the node.
KILLED = """systole rebuild "$1" --yes > /dev/null & while kill -0 $! 2> /dev/null; do
attrd_updater --query --all --name systole-db-fill | grep -q 'value="yes"' && kill -KILL $!; done; :"""


@contextlib.contextmanager
def by_hand_only(lab):
    """No node is filled before a person has said so. Yields the primary: after an earlier cleanup, the parameter costs a restart."""
    code, text = systole(lab, wait_whole(lab), "restart", "--yes", "--set", "provision=manual")
    check(code == 0, text)
    try:
        yield wait_whole(lab)
    finally:
        set_parameter(lab, "provision", None)
        lab.on_live_node("crm_resource --wait", timeout=120)        # during the reload no node counts as promoted


def rebuilt(lab):
    """It says what only the node has, refuses without need or without a word, and then the node has everything."""
    with by_hand_only(lab) as primary:
        written = others(lab, primary)[0]
        code, text = systole(lab, primary, "rebuild", written, "--yes")
        check(code == 1 and "has found nothing wrong with its data" in plain(text), text)
        diverge(lab, written)
        says(lab, primary, "diverged", "why", written)
        code, text = systole(lab, primary, "rebuild", written)
        check(code == 1 and "which the primary" in plain(text) and "needs your confirmation" in plain(text), text)
        code, text = systole(lab, primary, "rebuild", written, "--yes")
        check(code == 0 and f"{written} is in sync" in text, text)
    wait_whole(lab)
    return plain(text)


def disturbed(lab):
    """Its data stays while a node is missing that would have to have everything. Once the command has asked, it is not needed any more."""
    with by_hand_only(lab) as primary:
        written, other = others(lab, primary)
        schema = diverge(lab, written)
        says(lab, primary, "diverged", "why", written)
        with switched_off(lab, other):
            code, refused = systole(lab, primary, "rebuild", written, "--yes")
            check(code == 1 and "too few other nodes are in sync" in plain(refused), refused)
            check(schema_is_there(lab, written, schema), f"{written} has given its data up")
        says(lab, primary, f"{other} is a healthy replica, ready for promotion", "why", other)
        lab.node(primary).run(["sh", "-c", KILLED, "sh", written], timeout=60, check=True)
        wait_refilled(lab, written, schema)
    wait_whole(lab)
    kept = lab.node(written).run("ls /var/lib/systole/db/set-aside-*/*").stdout.split()
    check(kept, f"{written} has set nothing aside of what only it had")
    return f"{re.sub('^Refused: ', '', plain(refused))}; what only {written} had is in {kept[-1]}"


TESTS = [("it has a diverged node filled again", rebuilt),
         ("a node is filled again with another one missing, and by a command that is killed", disturbed)]
