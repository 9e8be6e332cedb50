"""A result outlives the primary, and a dispute stays a person's whoever becomes the primary."""
import time

from suite import check, check_law
from commandkit.ask import plain, says, systole
from durabilitykit.look import others, set_parameters, wait_whole
from standingkit.diverged import DIVERGED, SOUND, rights

from .results import ROUTINE_S, STATE, rebuilds, unlogged, wait_pass
from .verdicts import amount_set, compared, nobody_is_barred, wait_for_rights

ROWS = 50
REFUSAL_S = 30      # a node that has refused a switchover has no score for so long


def own_rows(lab, name):
    return int(lab.sql(name, "SELECT COUNT(*) FROM lab.first WHERE name LIKE 'own%'")[0][0])


def dispute_begin(lab):
    """Gives the primary rows that no replica has, waits until that is known, and returns the primary."""
    primary = compared(lab)
    unlogged(lab, primary, "INSERT INTO lab.first VALUES " + ", ".join(f"('own{n}', 1)" for n in range(ROWS)))
    wait_pass(lab, others(lab, primary))
    return primary


def keeps_its_rows(lab, name, before):
    """Watches a former primary that differs, although the other replica has matched the new one."""
    wait_pass(lab, [name])
    nobody_is_barred(lab)
    check_law(rebuilds(lab) == before and own_rows(lab, name) == ROWS, f"{name}, which alone had the rows, was rebuilt")
    says(lab, lab.primary(), "you must decide which side is right")


def matches(lab, node):
    text = plain(systole(lab, node, "compare", "lab.first")[1])
    return "All nodes have the same rows" in text or text


def failover(lab, primary):
    lab.fault("kill-node", primary)
    lab.wait_until(lambda: lab.primary() not in (None, primary), 60, "a failover")


def wait_agents(lab):
    lab.wait_until(lambda: all(lab.node(name).run(["attrd_updater", "--query", "--name", "systole-db"]).ok for name in lab.database_names()),
                   60, "all agents to run")


def reboot_all(lab):
    for name in lab.database_names():
        lab.fault("kill-node", name)
    for name in lab.database_names():
        lab.node(name).power_on()
    wait_agents(lab)
    return lab.wait_primary(120)


def planned_changes_are_refused(lab):
    primary = dispute_begin(lab)
    name, before = others(lab, primary)[0], rebuilds(lab)
    for words in (["switchover"], ["restart"], ["restart", primary], ["drill"]):
        status, text = systole(lab, primary, *words, "--yes")
        check_law(lab.primary() == primary, f"`systole {words[0]}` has moved the primary to a node that differs: {text}")
        check(status == 1 and f"differs from the primary {primary}" in plain(text), f"`systole {words[0]}` says: {text}")
    status, text = systole(lab, primary, "switchover", name)
    check_law(status and lab.primary() == primary, f"nobody has confirmed, and yet: {text}")

    lab.node(primary).run(["crm_resource", "-r", "db-clone", "--move", "--promoted", "--node", name], check=True)
    says(lab, primary, f"If this node is right: systole switchover {name}", "why", name)
    lab.node(primary).run(["crm_resource", "-r", "db-clone", "--clear"], check=True)
    check_law(lab.primary() == primary, "crm_resource has moved the primary to a node that differs")

    lab.wait_until(lambda: rights(lab, name) == SOUND, 2 * REFUSAL_S, "the refusal to end")
    status, text = systole(lab, primary, "switchover", name, "--yes")
    check(status == 0 and lab.primary() == name, f"a person has named {name}, and yet: {text}")
    keeps_its_rows(lab, primary, before)
    status, text = systole(lab, name, "switchover", primary, "--yes")
    check(status == 0, f"there is no way back: {text}")
    unlogged(lab, primary, "DELETE FROM lab.first WHERE name LIKE 'own%'")
    wait_pass(lab)


def failover_turns_a_dispute(lab):
    primary = dispute_begin(lab)
    before = rebuilds(lab)
    failover(lab, primary)
    lab.revive()
    keeps_its_rows(lab, primary, before)

    # The application writes a row again that it misses, and that stops the applier of the node that has it.
    lab.sql(lab.primary(), "INSERT INTO lab.first VALUES ('own0', 2)")
    says(lab, lab.primary(), f"systole rebuild {primary}", "why", primary)
    wait_for_rights(lab, primary, DIVERGED)
    time.sleep(10)
    check_law(rebuilds(lab) == before and own_rows(lab, primary) == ROWS, f"{primary} was rebuilt for a row of the dispute")
    status, text = systole(lab, lab.primary(), "rebuild", primary, "--yes")
    check(status == 0, f"a person cannot have it rebuilt: {text}")
    lab.sql(wait_whole(lab), "DELETE FROM lab.first WHERE name = 'own0'")
    wait_pass(lab)


def result_outlives_the_primary(lab):
    primary = compared(lab)
    name, sound = others(lab, primary)
    # From here on nothing in the background finds a difference again that was forgotten.
    set_parameters(lab, compare_data="false")
    for node in lab.database_names():
        lab.node(node).run(["rm", f"{STATE}/compare-eager"], check=True)
    amount_set(lab, name, "first", 5)
    status, text = systole(lab, primary, "compare")
    check(status == 1, f"the difference is not found: {text}")
    failover(lab, primary)
    check_law(f"{name} differs" in plain(systole(lab, sound)[1]) or lab.primary() == name, "the result has died with the primary")
    says(lab, sound, "lab.first")
    lab.revive()
    wait_whole(lab)
    primary = reboot_all(lab)
    says(lab, primary, "lab.first")
    amount_set(lab, name, "first", 1)
    wait_whole(lab)
    lab.wait_until(lambda: matches(lab, primary), 20, "a match")
    check("lab.first" not in systole(lab, primary)[1], "a match has not ended the difference")
    for node in lab.database_names():
        lab.node(node).run(["touch", f"{STATE}/compare-eager"], check=True)


def stays_barred(lab, name, when):
    end = time.monotonic() + ROUTINE_S + 10
    while time.monotonic() < end:
        check_law(rights(lab, name)["word"] != "replica", f"{when}, {name} is a sound replica again")
        time.sleep(1)
    wait_for_rights(lab, name, DIVERGED)


def bar_outlives_older_results(lab):
    primary = compared(lab)
    name, sound = others(lab, primary)
    set_parameters(lab, provision="manual")
    lab.wait_until(lambda: lab.node(sound).run(f"grep last=[1-9] {STATE}/compared && cp {STATE}/compared /root/older").ok, 2 * ROUTINE_S, "a copy")
    amount_set(lab, name, "first", 5)
    wait_for_rights(lab, name, DIVERGED)
    lab.node(sound).run(["rm", f"{STATE}/compare-eager"], check=True)
    # The next primary goes on from a copy that is older than the difference, and publishes that as the newest.
    failover(lab, primary)
    lab.node(sound).run(f"sed 's/^serial=[0-9]*/serial={int(time.time() + 5) * 1000}/; s/reference=[^ ]*/reference={sound}/' /root/older > {STATE}/compared"
                        f" && attrd_updater --private --name systole-db:compared --update \"$(cat {STATE}/compared)\"", check=True)
    stays_barred(lab, name, "after a failover")
    lab.revive()
    wait_agents(lab)
    lab.wait_until(lambda: rights(lab, primary) == SOUND, 120, f"{primary} to rejoin")
    check_law(reboot_all(lab) != name, f"after a reboot of all, {name} was promoted")
    wait_for_rights(lab, name, DIVERGED)
    amount_set(lab, name, "first", 1)
    lab.wait_until(lambda: matches(lab, sound), 20, "a match")
    wait_for_rights(lab, name, SOUND)
    lab.node(sound).run(["touch", f"{STATE}/compare-eager"], check=True)
    set_parameters(lab, provision=None)


DISPUTES = [
    ("no planned change of the primary goes to a node that differs, unless a person names it", planned_changes_are_refused),
    ("a failover turns a dispute round, and no node is rebuilt for it", failover_turns_a_dispute),
]
LASTING = [
    ("a result survives the death of the primary a moment later, and a reboot of all", result_outlives_the_primary),
    ("a replica stays barred when newer results have never heard of its difference", bar_outlives_older_results),
]
