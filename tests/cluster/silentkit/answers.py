"""What `systole` says in a situation, and that what it allows can be done."""
import json
import re
import time

from suite import Trial, check
from commandkit.ask import plain, says, systole
from commandkit.backups import target_role
from durabilitykit.look import break_server, mend_all, others, run_alone, wait_whole
from topologykit.maintenance import START, STOP
from versionskit.life import patient_load

from .histories import fails_over


def promotable(lab, name):
    return [row["node"] for row in json.loads(systole(lab, name, "status", "--json")[1])["nodes"] if row["may_be_promoted"] == "yes"]


def stops_as_allowed(lab, primary, wanted):
    allowed = [node.name for node in lab.nodes if systole(lab, primary, "may-stop", node.name)[0] == 0]
    check(allowed == wanted, f"may-stop says yes of {allowed}")
    with lab.start_writers() as application:
        lab.node(allowed[0]).run(STOP, timeout=120, check=True)
        application.wait_for_ack(after=time.monotonic())
        check("2 nodes have it" in systole(lab, primary)[1], "commits are on the primary only")
    lab.node(allowed[0]).run(START, check=True)


def healthy(lab):
    primary = fails_over(lab, "kill-node")
    says(lab, primary, "The cluster can survive the loss of 1 node")
    for name in promotable(lab, primary):
        says(lab, primary, f"{name} is a healthy replica, ready for promotion", "why")
        code, text = systole(lab, primary, "switchover", "--to", name)
        check(code == 0, text)
    primary = wait_whole(lab)
    says(lab, primary, "The cluster can survive the loss of 1 node")
    stops_as_allowed(lab, primary, others(lab, primary))


def as_many_as_said(lab):
    """Five nodes. On MariaDB one replica acknowledges a commit, so that an election needs four."""
    primary = wait_whole(lab)
    said = re.search(r"can survive the loss of (\d) node", plain(says(lab, primary, "can survive the loss of")))[1]
    failing = [primary, *others(lab, primary)][:int(said)]
    with Trial(lab, expect_move=True):
        lab.set("reboot-after", "never")
        for name in failing:
            lab.fault("kill-node", name)
        lab.wait_until(lambda: lab.primary() not in (None, primary), 60, f"a primary after {len(failing)} nodes have failed, as `systole` allowed")
        lab.set("reboot-after", "1")
        for name in failing:
            lab.node(name).power_on()
    check(len(failing) == {"mariadb": 1, "mysql": 2}[lab.flavour.name], f"it has allowed {len(failing)}")


def asked_under_load(lab, minutes):
    primary = wait_whole(lab)
    replicas, asked = others(lab, primary), 0
    says(lab, primary, "The cluster can survive the loss of 1 node")
    with Trial(lab, expect_move=False) as trial, patient_load(lab, primary, 8):
        while time.monotonic() < trial.at + 60 * minutes:
            here = lab.nodes[asked % len(lab.nodes)]
            texts = [systole(lab, here, *words)[1] for words in ((), ("why",), *(("may-stop", name) for name in replicas))]
            check("The cluster can survive the loss of 1 node" in texts[0] and texts[1].count("ready for promotion") == 2 and all(text.startswith("Yes") for text in texts[2:]),
                  "".join(texts))
            asked += len(texts)
            time.sleep(0.5)
    return f"{asked} answers"


def only_one_works(lab, primary, broken, works):
    text = systole(lab, primary)[1]
    check("The cluster cannot survive the loss of another node" in plain(text) and promotable(lab, primary) == [works], text)
    check('database="db"} 0' in systole(lab, primary, "metrics")[1].partition("systole_spare_nodes{")[2].splitlines()[0], "the metric says otherwise")
    stops_as_allowed(lab, primary, [broken])


def unconnected(lab):
    primary = wait_whole(lab)
    broken, works = others(lab, primary)
    lab.fault("block-replication", broken)
    says(lab, primary, "not connected")
    only_one_works(lab, primary, broken, works)
    lab.fault("clear-block-replication", broken)


def start_fails(lab):
    primary = wait_whole(lab)
    broken, works = others(lab, primary)
    break_server(lab, broken)
    text = says(lab, primary, "or correct the parameter user")
    check("start failed" in text, text)
    only_one_works(lab, primary, broken, works)
    mend_all(lab)
    wait_whole(lab)
    target_role(lab, "Stopped")
    text = systole(lab, primary)[1]
    check("chown" not in text and "recovering" not in text, text)
    target_role(lab, None)


def needs_a_chown(lab):
    primary = wait_whole(lab)
    lab.fault("block-replication", primary)
    with lab.start_writers():
        run_alone(lab, primary)
        says(lab, primary, "new commits exist only on this node")
        lab.wait_until(lambda: not promotable(lab, primary), 90, "both replicas to be out of the question")
        text = systole(lab, primary)[1] + systole(lab, primary, "why")[1]
    check("give-up" not in text, text)
    break_server(lab, primary)
    text = says(lab, primary, "chown")
    check("give-up" not in text, text)
    lab.fault("clear-block-replication", primary)
    mend_all(lab)


def no_primary(lab):
    name = wait_whole(lab)
    target_role(lab, "Stopped")
    found = json.loads(systole(lab, name, "check", "--json")[1])["findings"]
    check(("problem", "no-primary") in [(row["result"], row.get("reason")) for row in found], str(found))
    target_role(lab, None)


def maintenance(lab):
    primary = wait_whole(lab)
    lab.on_live_node("crm_attribute --name maintenance-mode --update true")
    text = says(lab, primary, "No failover is possible")
    check(not promotable(lab, primary), text)
    lab.on_live_node("crm_attribute --name maintenance-mode --delete")


def no_fencing(lab):
    primary = wait_whole(lab)
    name = others(lab, primary)[0]
    with Trial(lab, expect_move=True):
        lab.expect_failure(*lab.nodes)      # of the fencing device
        lab.on_live_node("crm_resource --resource fence --set-parameter socket --parameter-value /run/nobody")
        says(lab, name, "fencing does not work")
        says(lab, name, "fence has failed", "check")
        lab.node(primary).power_off()
        command = f"stonith_admin --confirm {primary}"
        says(lab, name, command)
        lab.node(name).run(command, check=True)
        lab.wait_until(lambda: lab.primary() not in (None, primary), 60, "another primary")
        lab.on_live_node("crm_resource --resource fence --delete-parameter socket")
        lab.on_live_node("crm_resource --cleanup --resource fence", timeout=120)
        lab.node(primary).power_on()
    says(lab, name, "The cluster can survive the loss of 1 node")


def last_change(lab, count):
    def told():
        changes = json.loads(lab.node(1).run("systole history --json").stdout or "{}").get("changes", [])
        return len(changes) > count and changes[-1]["opened_ms"] is not None and changes
    with lab.start_writers():
        return lab.wait_until(told, 60, "the change to be written down")


def restarts(lab):
    wait_whole(lab)
    changes, causes = last_change(lab, 0), []
    for power in (False, True):
        old, new = lab.primary(), others(lab, lab.primary())[0]
        lab.on_live_node(f"crm_attribute --node {old} --name systole-db-preference --update avoid")
        if power:
            time.sleep(2)           # until the CIB is on the disks
            for node in lab.nodes:
                node.power_off()
            for node in lab.nodes:
                node.power_on()
        else:
            target_role(lab, "Stopped")
            target_role(lab, None)
        wait_whole(lab)
        changes = last_change(lab, len(changes))
        causes.append(changes[-1]["cause"])
        check(causes[-1], f"{old} was the primary before {lab.primary()}, and why is not known")
        story = plain(systole(lab, new, "history")[1]).rpartition("(decided by")[2]
        check("fenced" in causes[-1] or "fenced" not in story, story)
        lab.on_live_node(f"crm_attribute --node {old} --name systole-db-preference --delete")
    return "; ".join(causes)


def metrics_stopped(lab):
    node = lab.node(others(lab, wait_whole(lab))[0])
    text = node.run("systole metrics /root/m.prom; cat /root/m.prom").stdout
    check("systole_up 1" in text and 'systole_primary{cluster="' in text, text)
    node.run(STOP, timeout=120, check=True)
    text = node.run("systole metrics /root/m.prom; cat /root/m.prom").stdout
    check("systole_up 0" in text and "systole_primary" not in text, text)
    node.run(START, check=True)


TESTS = [("what is allowed on a healthy cluster is done", healthy),
         ("of five nodes as many fail as it allows", as_many_as_said),
         ("a replica that is not connected does not count", unconnected),
         ("a start that fails is failed: whole, and no longer when it is over", start_fails),
         ("a primary that is there is not to be given up", needs_a_chown),
         ("no primary is a problem", no_primary),
         ("in maintenance nobody may be promoted", maintenance),
         ("fencing that has failed is in every answer, and the advice helps", no_fencing),
         ("restarts have a cause in the history", restarts),
         ("the metrics name the cluster, and do not outlive Pacemaker", metrics_stopped)]
