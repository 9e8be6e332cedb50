"""Settings of Pacemaker that would defeat the agent: crm_mon names each with its cure, and the primary goes on. Each cure is run."""
import contextlib
import re
import time

from suite import Trial, check
from chaoskit.address import holders
from durabilitykit.look import others, wait_whole
from fencingkit.none import taken_over
from labkit.paths import PROJECT
from labkit.shell import read_text
from standingkit.age import ONE_MONITOR, OPERATIONS, idle

from .quiet import failed_actions

TWO_WANTED, ONE_WANTED = (f"pcs resource meta db-clone promoted-max={value}" for value in ("2", ""))
POLICY = "crm_attribute --name no-quorum-policy --update "


def shown(lab, text):
    """Waits until crm_mon has an exit reason with that text, and returns the reason."""
    def found():
        reasons = [line[line.index(text):] for line in failed_actions(lab) if text in line]
        return reasons or f"it shows {failed_actions(lab)}"
    return lab.wait_until(found, 15, f"crm_mon to say {text!r}")[0]


def cure(lab, reason):
    """Runs the command at the end of an exit reason."""
    check(not reason.endswith("..."), f"the message is cut: {reason}")
    lab.on_live_node(reason.split("Run: ")[1], timeout=60)


@contextlib.contextmanager
def restored(lab, command):
    try:
        yield
    finally:
        lab.on_live_node(command)
        idle(lab)


@contextlib.contextmanager
def cut_off(lab, node):
    """Cuts a node off from the others, and not from the clients."""
    peers = others(lab, node)
    try:
        for peer in peers:
            lab.fault("block-peer", node, peer)
        yield
    finally:
        for peer in peers:
            lab.fault("clear-block-peer", node, peer)


def quorum_ignored(lab):
    wait_whole(lab)
    with restored(lab, POLICY + "freeze"):
        lab.on_live_node(POLICY + "ignore")
        with Trial(lab, expect_move=True) as trial, cut_off(lab, trial.before):
            taken_over(lab, trial)
            lab.wait_until(lambda: trial.before not in holders(lab), 10, "the old primary to give up the address")
            greeting = lab.client(["timeout", "2", "bash", "-c", f"head -c 1 < /dev/tcp/{lab.node(trial.before).address}/3306"])
            check(not greeting.ok, "the old primary still lets clients in")
        cure(lab, shown(lab, "with no-quorum-policy"))
    return trial.note


def degrade_primary(lab, primary):
    """Leaves an old result of the primary's frequent monitor in crm_mon. Pacemaker then takes a new monitor of that interval for running."""
    with restored(lab, "crm_attribute --name shutdown-lock --delete"):
        lab.on_live_node("crm_attribute --name shutdown-lock --update true")
        entry = f"//node_state[@uname='{primary}']//lrm_rsc_op[@id='db_last_failure_0'][@interval='1000']"
        lab.wait_until(lambda: lab.node(primary).run(["cibadmin", "--query", "--xpath", entry]).ok, 15, "a degraded result of the primary")


def monitor_without_role(lab):
    before = lab.on_live_node(["cibadmin", "--query", "--xpath", OPERATIONS]).stdout
    replace = ["cibadmin", "--replace", "--xpath", OPERATIONS, "--xml-text"]
    primary = wait_whole(lab)
    with restored(lab, [*replace, before]):
        degrade_primary(lab, primary)
        lab.on_live_node([*replace, ONE_MONITOR.replace("30s", "2s")])
        cure(lab, shown(lab, "no monitor"))
        idle(lab)
        check(lab.wait_primary() == primary, "the primary has changed")
        with Trial(lab, expect_move=True, settle=30) as trial:
            lab.fault("kill-mysqld", primary)
    lab.cleanup()
    return trial.note


def two_primaries_wanted(lab):
    wait_whole(lab)
    with restored(lab, ONE_WANTED), Trial(lab, expect_move=False, settle=40) as trial:
        lab.on_live_node(TWO_WANTED)
        cure(lab, shown(lab, "with promoted-max"))
    return trial.note


def elections(lab):
    """Counts how often a change of the CIB has made Pacemaker elect a DC."""
    return sum(node.run("cat /var/log/pacemaker/pacemaker.log", check=True).stdout.count("Populating nodes and starting an election") for node in lab.nodes)


def lasts_in_attribute(lab):
    """Pacemaker deletes a node's entry when an earlier failure there expires, so the entry alone does not do."""
    def attributes():
        return re.findall(r"db-problem\s*: (.*)", lab.on_live_node("crm_mon -1 -A").stdout)
    wait_whole(lab)
    with restored(lab, POLICY + "freeze"):
        lab.on_live_node(POLICY + "ignore")
        shown(lab, "with no-quorum-policy")
        lab.wait_until(lambda: any("with no-quorum-policy" in text for text in attributes()), 75, "db-problem to have the message")
    lab.wait_until(lambda: not attributes(), 45, "crm_mon to drop the problem")


def outlasts_failure_timeout(lab):
    def screen():
        return lab.on_live_node("crm_mon -1 -A").stdout
    wait_whole(lab)
    lab.on_live_node("crm_resource --resource db-clone --meta --set-parameter failure-timeout --parameter-value 60s")
    with restored(lab, POLICY + "freeze"), Trial(lab, expect_move=False) as trial:
        lab.on_live_node(POLICY + "ignore")
        shown(lab, "with no-quorum-policy")
        time.sleep(75)
        check("with no-quorum-policy" in screen(), f"after 75 s crm_mon shows {screen()}")
    lab.wait_until(lambda: "db-problem" not in screen(), 20, "crm_mon to drop the problem")
    before = elections(lab)
    time.sleep(75)      # the agent tidies up a minute after a problem is over
    check("with no-quorum-policy" not in screen(), f"75 s after its end crm_mon shows {screen()}")
    check(elections(lab) == before, "the agent has made Pacemaker elect a DC")
    return trial.note


def failover_with_two_wanted(lab):
    """Pacemaker chooses both replicas at once, and only one of them takes the role."""
    wait_whole(lab)
    with restored(lab, ONE_WANTED), Trial(lab, expect_move=True, settle=40) as trial:
        lab.on_live_node(TWO_WANTED)
        shown(lab, "with promoted-max")
        lab.fault("kill-node", trial.before)
        trial.application.wait_for_ack(after=time.monotonic() + 1, timeout=40)
        lab.on_live_node(ONE_WANTED)
    return trial.note


def pair_without_fencing(lab):
    """The third node stays in the cluster, and stops voting."""
    primary = wait_whole(lab)
    attribute = f"crm_attribute --node {others(lab, primary)[0]} --name systole-db-source "
    with restored(lab, attribute + "--delete"), Trial(lab, expect_move=False):
        lab.on_live_node(attribute + f"--update {primary}")
        reason = shown(lab, "two voting nodes have no safe failover")
        check(reason.count("--witness NODE") == 1, f"the cure is missing: {reason}")


def all_properties_listed(lab):
    """A new release of Pacemaker may bring a property that nobody has judged yet."""
    script = "crm_attribute --list-options=cluster --all --output-as=xml 2> /dev/null || " \
             "for daemon in based controld schedulerd; do /usr/lib*/pacemaker/pacemaker-$daemon metadata; done"
    known = set(re.findall(r'<parameter name="([^"]+)"', lab.on_live_node(script).stdout))
    listed = set(re.findall(r"^property ([^=]+)=", read_text(PROJECT + "/tests/golden/cib/settings.txt"), re.M))
    check(len(known) > 40 and known <= listed, f"tests/golden/cib/settings.txt lacks {sorted(known - listed)} of {len(known)}")


TESTS = [
    ("with no-quorum-policy=ignore, a primary that is cut off gives up its clients and the address", quorum_ignored),
    ("a monitor without a role is named, and the cure brings failover back", monitor_without_role),
    ("promoted-max=2 is named, and the primary goes on", two_primaries_wanted),
    ("with promoted-max=2, a failover gives one primary", failover_with_two_wanted),
    ("two voting nodes without fencing are named", pair_without_fencing),
    ("a problem that lasts stands in a node attribute too", lasts_in_attribute),
    ("each cluster property of this Pacemaker has been judged", all_properties_listed),
]
PACEMAKER_3_TESTS = [("on Pacemaker 3, a problem that lasts stays in crm_mon beyond the failure-timeout", outlasts_failure_timeout)]
