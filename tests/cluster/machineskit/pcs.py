"""The recipe of README and doc/how-to/pcs.md, word for word. The command `systole` cannot run until there is a primary."""
import re
import time

from suite import Trial, check
from durabilitykit.look import others, wait_whole
from labkit.paths import PROJECT
from labkit.shell import read_text
from standalonekit import safe
from standalonekit.quiet import expect_quiet, expect_screen
from standalonekit.recipes import recipe, section
from standalonekit.settings import cure, shown

from .site import everywhere, first_writes, typed

PASSWORD = "the-same-everywhere\n"


def follow(lab, on_each_node, cluster, database):
    """Types the recipe's three blocks, and answers the questions for hacluster's password."""
    everywhere(lab, "chmod 0 /usr/sbin/systole")
    lab.write_facts(fenced=False)
    for node in lab.nodes:
        typed(node, on_each_node, PASSWORD * 2)
    typed(lab.node(1), cluster, PASSWORD)
    typed(lab.node(1), database)
    note = first_writes(lab)
    expect_screen(lab)
    everywhere(lab, section(lab, "The result") + "chmod 755 /usr/sbin/systole")
    return note


def by_page(lab):
    """tests/unit/test_metadata checks that the page has README's lines."""
    return follow(lab, *recipe(lab))


def by_description(lab):
    """Types only what `pcs resource describe` says, on machines whose systemd would also start the server by its socket."""
    everywhere(lab, "systemctl enable mariadb.socket")
    text = " ".join(typed(lab.node(1), "pcs resource describe ocf:systole:mysql").split()).replace("10.0.0.50", lab.vip)
    return follow(lab, *re.search(r"that they have\): (.*?)\. On one of them, the cluster: (.*?)\. Then the .*?: (.*?)\. Resource options", text).groups())


def corosync_gets_a_key(lab):
    """Debian's own corosync.conf has no key. The cure is typed under writes."""
    wait_whole(lab)
    typed(lab.node(1), "pcs cluster config update crypto cipher=none hash=none")
    everywhere(lab, "rm /etc/corosync/authkey")
    reason = shown(lab, "Corosync is not encrypted")
    with Trial(lab, expect_move=False) as trial:
        cure(lab, reason)
        time.sleep(5)
    check(all("aes256" in said for said in everywhere(lab, "corosync-cmapctl -g totem.crypto_cipher")), "Corosync has not taken the cipher")
    return trial.note


def failover(lab):
    wait_whole(lab)
    with Trial(lab, expect_move=True, longest=3.6) as trial:
        lab.fault("kill-node", trial.before)
    expect_quiet(lab)
    return trial.note


def switchover(lab):
    target = "node3" if wait_whole(lab) == "node2" else "node2"
    with Trial(lab, expect_move=True) as trial:
        typed(lab.node(1), section(lab, "Daily jobs").replace("node2", target))
    check(trial.after == target, f"{trial.after} is the primary, and not {target}")
    expect_quiet(lab)
    return trial.note


def table_of_jobs():
    """Returns the commands of Pacemaker's tools in the page's table, by the first word of the job."""
    rows = re.findall(r"^\| \[?(\w+)[^|]*\| `([^`]+)` \|", read_text(PROJECT + "/doc/how-to/pcs.md"), re.M)
    return dict(rows)


def daily_jobs(lab):
    """Each row of the table is typed under writes. crm_mon gets -1, because nobody is there to end it."""
    jobs, node = table_of_jobs(), lab.node(1)
    target = others(lab, wait_whole(lab))[0]
    check("db-state" in typed(node, jobs.pop("See") + " -1"), "crm_mon does not show db-state")
    typed(node, jobs.pop("Check"))
    with Trial(lab, expect_move=True) as trial:
        typed(node, jobs.pop("Switch").replace("node2", target))
    check(trial.after == target, f"{trial.after} is the primary, and not {target}")
    replica = others(lab, target)[0]
    with Trial(lab, expect_move=False):
        lab.expect_restart(replica)
        standby = jobs.pop("Stop").replace("node3", replica)
        typed(node, standby)
        lab.wait_until(lambda: not lab.node(replica).mysqld(), 60, f"the server of {replica} to stop")
        typed(node, standby.replace("standby", "unstandby"))
    with Trial(lab, expect_move=False):
        typed(node, jobs.pop("Change") + "\ncrm_resource --wait")
        maintenance = jobs.pop("Work")
        typed(node, maintenance)
        check("Resource management is DISABLED" in typed(node, "crm_resource --wait; crm_mon -1"), "there is no maintenance")
        typed(node, maintenance.replace("true", "false") + "\ncrm_resource --wait")
    expect_quiet(lab)
    with Trial(lab, expect_move=False):
        lab.fault("kill-mysqld", replica)
        lab.wait_until(lambda: lab.state().failures, 20, "a failed action")
        wait_whole(lab)
        typed(node, jobs.pop("Try"))
    expect_quiet(lab)
    check(not jobs, f"no test types {jobs}")


def no_problem(lab):
    wait_whole(lab)
    return everywhere(lab, "systole check")[0].splitlines()[-1]


CREATES = ("README's pcs lines give a primary, and a clean crm_mon", by_page)
DESCRIBED = ("the agent's description alone gives a primary, without a dead end", by_description)
SAFE_TESTS = [("`systole check` finds no problem on any node", no_problem), *safe.TESTS,
              ("crm_mon names a Corosync without a key, and its cure works", corosync_gets_a_key)]
TESTS = [("a failover loses nothing, and leaves a clean crm_mon", failover), ("the page's switchover leaves a clean crm_mon", switchover),
         ("the page's daily jobs work", daily_jobs), ("`systole check` has no objection to the page's cluster", no_problem)]
