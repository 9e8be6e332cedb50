"""A node whose CLONE did not end is provisioned again by itself."""
from suite import Trial, check
from durabilitykit.look import set_parameters, wait_whole

from .data import COPY_S, diverge, recipient_and_donor, wait_refilled, worker_log

STAGED = "ibdata1.#clone"


def removals(lab, node):
    return worker_log(lab, node.name).count("is saved to .systole-unfinished")


def power_cut(lab):
    """The staged files survive. The list by which the server would remove them is not synced, and does not."""
    set_parameters(lab, provision_rate="5")
    wait_whole(lab)
    with Trial(lab, expect_move=False, settle=COPY_S) as trial:
        node = lab.node(recipient_and_donor(lab)[0])
        before = removals(lab, node)
        schema = diverge(lab, node.name)
        lab.wait_until(lambda: node.run(["sync", f"{lab.datadir}/{STAGED}"]).ok, COPY_S, "CLONE to write", interval=0.1)
        lab.fault("powercut", node)
        lab.revive()
        wait_refilled(lab, node.name, schema)
    set_parameters(lab, provision_rate=None)
    check(removals(lab, node) > before, f"{node.name} has removed no incomplete copy")
    return trial.note


def crash(lab):
    """The server removes the staged files at its next start, and is empty again."""
    set_parameters(lab, provision_rate="5")
    wait_whole(lab)
    with Trial(lab, expect_move=False, settle=COPY_S) as trial:
        node = lab.node(recipient_and_donor(lab)[0])
        before = worker_log(lab, node.name)
        schema = diverge(lab, node.name)
        lab.wait_until(lambda: node.run(["test", "-e", f"{lab.datadir}/{STAGED}"]).ok, COPY_S, "CLONE to write", interval=0.1)
        lab.fault("kill-mysqld", node)
        lab.wait_until(lambda: node.run("grep -q 'CLONE was interrupted' /var/lib/systole/db/copies-failed").ok, 60, "it to count", interval=0.2)
        wait_refilled(lab, node.name, schema)
    set_parameters(lab, provision_rate=None)
    copied = worker_log(lab, node.name)[len(before):].count("provisioning: copied from")
    check(copied == 1, f"the log has {copied} complete copies")
    return trial.note


def left_behind(lab):
    """An earlier release has left a staged file beside the empty server, and no note of it."""
    wait_whole(lab)
    with Trial(lab, expect_move=False, settle=COPY_S) as trial:
        node = lab.node(recipient_and_donor(lab)[0])
        before = removals(lab, node)
        schema = diverge(lab, node.name)
        node.run(f"cd {lab.datadir}; while [ -d mysql ]; do sleep 0.05; done; until [ -d mysql ]; do sleep 0.05; done; "
                 f"test ! -e '{STAGED}' && install -o mysql /dev/null '{STAGED}'", timeout=COPY_S, check=True)
        wait_refilled(lab, node.name, schema)
    check(removals(lab, node) > before, f"{node.name} has removed no incomplete copy")
    return trial.note


TESTS = [("the power is cut in the middle of CLONE", power_cut),
         ("a crash in the middle of CLONE counts as a failed attempt", crash),
         ("a staged file of an earlier CLONE is in the way", left_behind)]
