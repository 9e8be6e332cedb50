"""Pacemaker records a reload as a start, and then only the monitors say who is promoted. A move cancels those first. If anything aborts its
transition then, the next one promotes without a demotion."""
import itertools
import signal

from suite import Trial, check
from durabilitykit.look import others, set_parameters, wait_acknowledging
from labkit import process
from rejoinkit.purge import standby

RELOAD, PROMOTED = "[@id='db_last_0'][@operation='start']", "[@operation='monitor'][@rc-code='8']"
LAGS = itertools.count(100)


def on_record(lab, name, operation):
    return lab.node(name).run(["cibadmin", "--query", "--xpath", f"//node_state[@uname='{name}']//lrm_rsc_op{operation}"]).ok


def reloaded(lab):
    """A reload raises the primary's score, and for that change Pacemaker promotes it once more. A score that is as high already keeps it from that."""
    lab.node(lab.primary()).run("touch /run/systole/db/reloaded && attrd_updater --name master-db --update 101 && crm_resource --wait", timeout=120, check=True)
    set_parameters(lab, max_lag=f"{next(LAGS)}s")
    lab.node(1).run("crm_resource --wait", timeout=120, check=True)
    return on_record(lab, lab.primary(), RELOAD)


def move_aborted(lab, primary, target):
    """The demotion waits for the target's notification."""
    executor = min(lab.node(target).processes("pacemaker-execd"), key=lambda found: found[1])       # the oldest: it forks
    process.send(executor, signal.SIGSTOP)
    try:
        lab.node(primary).run(f"crm_resource --move --promoted --resource db-clone --node {target}", check=True)
        lab.wait_until(lambda: not on_record(lab, primary, PROMOTED), 30, "the monitors to be cancelled", interval=0.05)
        lab.node(primary).run("crm_attribute --name aborts --update yes && crm_attribute --name aborts --delete", check=True)
    finally:
        process.send(executor, signal.SIGCONT)


def demotion_forgotten(running):
    def test(lab):
        primary, dc = lab.wait_settled(120, failures_ok=True), lab.state().dc
        target, third = sorted(others(lab, primary), key=lambda name: name == dc)
        wait_acknowledging(lab)
        lab.wait_until(lambda: reloaded(lab), 120, "a reload to be the last on record")
        server = lab.node(primary).mysqld()
        with Trial(lab, expect_move=True, settle=40) as trial:
            try:
                if running == 2:
                    standby(lab, third, True)
                    lab.node(primary).run("crm_resource --wait", timeout=120, check=True)
                move_aborted(lab, primary, target)
                lab.wait_until(lambda: lab.primary() == target, 60, f"{target} to be promoted")
            finally:
                lab.clear()
                standby(lab, third, False)
        check(server and server == lab.node(primary).mysqld(), f"the server of {primary} was restarted: {trial.note}")
        check(on_record(lab, primary, RELOAD), f"Pacemaker has demoted {primary}: the test has shown nothing")
        set_parameters(lab, max_lag=None)
        return trial.note
    return test
