"""The number of voters changes under load: clone-max goes from three to two, and back."""
import re
import time

from suite import Trial, check_time

from .look import LOCAL, SETTLED_S, others, published_record, record, replace_primary, wait_whole

PAUSE_S = 3.0           # in which writes go on while an instance comes or goes
RECORDED_S = 65         # from the change to the record: half a minute until it is seen, as much until the last node has stored it


def set_clone_max(lab, number, without=None):
    """As the guide says: what is to go is banned first, for Pacemaker may stop the primary's instance; the monitors that run keep the number
    that they were begun with, so they are begun anew."""
    if without:
        lab.on_live_node(["crm_resource", "--resource", "db-clone", "--ban", "--node", without])
        wait_for_instances(lab, number)         # both at once, and Pacemaker stops two
    lab.on_live_node(["crm_resource", "--resource", "db-clone", "--meta", "--set-parameter", "clone-max", "--parameter-value", str(number)])
    if not without:
        lab.clear()
    wait_for_instances(lab, number)
    lab.on_live_node(["crm_resource", "--resource", "db-clone", "--refresh"], timeout=60)


def wait_for_instances(lab, number):
    """Until that many run. Returns their nodes."""
    def reached():
        names = lab.state().where("db")
        return names if len(names) == number else " ".join(names) or "none"
    return lab.wait_until(reached, 60, f"{number} instances to run", interval=0.3)


def wait_for_voters(lab, names, number):
    """Until the record on all these nodes and in the cluster's property names so many. Returns it."""
    def told():
        seen = {record(lab, name) for name in names} | {published_record(lab)}
        return len(seen) == 1 and seen.copy().pop().split(":")[1:3] == ["majority", str(number)] or " ".join(sorted(seen))
    lab.wait_until(told, RECORDED_S + SETTLED_S, f"the record to name {number} voters", interval=0.3)
    return published_record(lab)


def change(lab, before, number):
    """clone-max becomes `number` under load. Returns the nodes that have an instance then, and what was seen."""
    with Trial(lab, expect_move=False, nodes=before) as trial:
        lab.expect_restart(others(lab, trial.before)[0])
        set_clone_max(lab, number, without=others(lab, trial.before)[0] if number < len(lab.nodes) else None)
        trial.nodes = wait_for_instances(lab, number)
        text = wait_for_voters(lab, trial.nodes, number)
        took = time.monotonic() - trial.at
    check_time(trial.outage, PAUSE_S, "the longest pause of writes")
    return trial.nodes, f"{text} after {took:.1f} s, longest pause {trial.outage:.2f} s"


def move(lab, names):
    """A failover among these."""
    with Trial(lab, expect_move=True, nodes=names) as trial:
        replace_primary(lab, trial.before)
    return trial.note


def back_to_three(lab):
    set_clone_max(lab, len(lab.nodes))
    lab.cleanup()
    wait_whole(lab)


def shrink(lab):
    wait_whole(lab)
    try:
        names, said = change(lab, None, 2)
        moved = move(lab, names)
    finally:
        back_to_three(lab)
    return f"{said}; then {moved}"


def grow(lab):
    primary = wait_whole(lab)
    try:
        set_clone_max(lab, 2, without=others(lab, primary)[0])
        names = wait_for_instances(lab, 2)
        wait_for_voters(lab, names, 2)
        _, said = change(lab, names, 3)
        moved = move(lab, None)
    finally:
        back_to_three(lab)
    return f"{said}; then {moved}"


def named(text, pattern):
    found = re.search(pattern, text)
    return sorted(found[1].split(",")) if found else []


def wait_for_names(lab, names):
    """Until the record names just these, on each of them and in the CIB."""
    def told():
        seen = [named(lab.node(name).run(["cat", LOCAL]).stdout, r"voters=(\S+)") for name in names]
        seen.append(named(lab.on_live_node(["cibadmin", "-Q", "--scope", "crm_config"]).stdout, r'name="voters.systole-db" value="[\d.]+:([^"]*)"'))
        return all(one == sorted(names) for one in seen) or str(seen)
    lab.wait_until(told, RECORDED_S + SETTLED_S, f"the record to name {names}", interval=0.3)


def replaced(lab):
    """Two of three nodes vote, and the third takes the place of one of them."""
    primary = wait_whole(lab)
    away, stays = others(lab, primary)
    try:
        set_clone_max(lab, 2, without=away)
        wait_for_names(lab, [primary, stays])
        with Trial(lab, expect_move=False, nodes=[primary, stays]) as trial:
            lab.expect_restart(stays)
            lab.on_live_node(["crm_resource", "--resource", "db-clone", "--clear", "--node", away])
            lab.on_live_node(["crm_resource", "--resource", "db-clone", "--ban", "--node", stays])
            wait_for_names(lab, [primary, away])
            trial.nodes = [primary, away]
        check_time(trial.outage, PAUSE_S, "the longest pause of writes")
        moved = move(lab, [primary, away])
    finally:
        lab.on_live_node(["crm_resource", "--resource", "db-clone", "--clear"])
        back_to_three(lab)
    return f"longest pause {trial.outage:.2f} s; then {moved}"


TESTS = [
    ("the number of voters shrinks from three to two", shrink),
    ("the number of voters grows from two to three", grow),
    ("another node takes the place of a voter", replaced),
]
