"""A primary that was alone is destroyed, or gone for long: a person gives up what only it had, with `systole give-up`, and the others go on."""
import time
import types

from suite import check
from amnesiakit.look import loss_is_told

from .alone import go_alone
from .look import DATADIR, break_server, crm_mon, expect_nobody_open, mend_server, mode, others, record, wait_for_sentence, wait_whole


def give_up(lab, at, name, *words):
    result = lab.node(at).run(["systole", "give-up", name, *words], timeout=240)
    return result.returncode, " ".join((result.stdout + result.stderr).split())


def taken_alone(lab):
    """Both replicas break, the primary goes on; then it is switched off, and the replicas are mended."""
    primary = wait_whole(lab)
    with lab.start_writers() as application:
        application.wait_for_ack(timeout=60)
        go_alone(lab, types.SimpleNamespace(before=primary, application=application), by_command=len(lab.database_nodes) > 2)
        code, text = give_up(lab, primary, primary, "--yes")
        check(code == 1 and f"{primary} is the primary" in text, f"a primary that is well was given up: {text}")
        application.wait_for_ack(after=time.monotonic())
    return primary


def mend_others(lab, primary):
    for name in others(lab, primary):
        mend_server(lab, name)
    lab.cleanup()
    said = wait_for_sentence(lab, f"{primary} has unreplicated writes", 90, "crm_mon to say whose data are missing")
    time.sleep(5)
    expect_nobody_open(lab, others(lab, primary), f"while {primary}, which was alone, was gone")
    return said


def given_up(lab, primary):
    """Refused without a person's word; then the others elect one of them."""
    survivor = others(lab, primary)[-1]
    code, text = give_up(lab, survivor, primary)
    check(code == 1 and "would be LOST" in text and "needs your confirmation" in text, text)
    check(mode(record(lab, survivor)) == "alone", f"something has changed without a word: {record(lab, survivor)}")
    code, text = give_up(lab, survivor, survivor, "--yes")
    check(code == 1 and f"the node with unreplicated writes is {primary}" in text, text)
    code, text = give_up(lab, survivor, primary, "--yes")
    check(code == 0 and "is the primary now" in text, f"{text}\n{crm_mon(lab)}")
    check(lab.primary() != primary, f"{primary} is the primary, which was given up")
    return text


def is_back(lab, off, left):
    """Pacemaker may fence a node that was lost without quorum as soon as it is there again, and no fencing switches one on now."""
    if not lab.node(off).alive():
        lab.node(off).power_on()
    joined = off in lab.state(left).online and lab.node(off).run(["crmadmin", "--status", off]).ok
    return joined or f"{off} has not joined"


def refused_to_the_last(lab, primary):
    """Of three nodes one is left, and it decides nothing."""
    off, left = others(lab, primary)
    lab.wait_until(lambda: primary not in lab.state().online | lab.state().unclean, 60, f"{primary} to be fenced")
    lab.node(off).power_off()
    try:
        lab.wait_until(lambda: not lab.state(left).quorum, 60, f"{left} to have no quorum")
        code, text = give_up(lab, left, primary, "--yes")
        check(code == 1 and "no quorum" in text, text)
    finally:
        lab.wait_until(lambda: is_back(lab, off, left), 60, f"{off} to be back")


KILLED = """systole give-up "$1" --yes >/dev/null & while kill -0 $!; do cibadmin -Q --scope crm_config | grep -q :majority: && kill -KILL $!; done; :"""


def given_up_and_killed(lab, primary):
    """The command dies as soon as it has changed anything: the rest is the nodes' own work."""
    lab.node(others(lab, primary)[-1]).run(["sh", "-c", KILLED, "sh", primary], timeout=60, check=True)
    lab.wait_until(lambda: lab.primary() not in (None, primary), 90, "another node to be promoted")


def writes_go_on(lab):
    lab.set_up_application()
    with lab.start_writers() as application:
        application.wait_for_ack(timeout=60)


def destroyed(lab):
    """Its fencing switches it on again: a machine in its place, with nothing on its disks."""
    primary = taken_alone(lab)
    break_server(lab, primary)
    lab.node(primary).run(f"rm -rf {DATADIR}/* {DATADIR}/.systole* /var/lib/systole/db /run/systole", check=True)
    mend_server(lab, primary)
    lab.fault("kill-node", primary)
    lab.wait_until(lambda: lab.node(primary).alive() and lab.node(primary).mysqld(), 90, f"{primary} to be back")
    said = mend_others(lab, primary)
    given_up_and_killed(lab, primary)
    writes_go_on(lab)
    wait_whole(lab)
    return f"{lab.primary()} is the primary; before: {said!r}"


def away(lab):
    """It comes back later, with its disk: what only it has is set aside, and it is filled again."""
    primary = taken_alone(lab)
    lab.set("reboot-after", "never")
    try:
        lab.node(primary).power_off()
        if len(lab.nodes) == 3:
            refused_to_the_last(lab, primary)
        mend_others(lab, primary)
        text = given_up(lab, primary)
        writes_go_on(lab)
    finally:
        lab.set("reboot-after", "1")
        promoted = lab.primary()
        lab.node(primary).power_on()
    wait_whole(lab, 240)
    aside = lab.node(primary).run(["sh", "-c", "ls /var/lib/systole/db/set-aside-*/*"]).stdout.split()
    check(lab.primary() == promoted, f"{lab.primary()} is the primary, and not {promoted}")
    check(aside, f"{primary} has set nothing aside of what it took alone")
    told = lab.node(promoted).run(["systole", "history"]).stdout
    check(f"errant transactions saved on {primary} since:" in told and aside[-1].split("/")[-2] in told, f"the history does not say what was set aside: {told}")
    loss_is_told(lab, primary, "acknowledged and lost")
    return f"{text.splitlines()[-1]} What {primary} took alone is in {aside[-1]}"


TESTS = [("alone, and away: what it took is given up, and set aside when it is back", away),
         ("alone, and destroyed: what it took is given up, by a command that is killed", destroyed)]
PAIR = TESTS[:1]
