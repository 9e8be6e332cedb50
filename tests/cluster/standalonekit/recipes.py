"""The short recipes for the resource: README's lines, also under another name on the same data, and the page's lines for crmsh."""
import json
import re
import time

from suite import Trial, check, check_law
from durabilitykit.hands import copies
from durabilitykit.look import REPLICA_S, wait_whole
from labkit.paths import PROJECT
from labkit.resources import CREDENTIALS, LAB_CNF
from labkit.shell import read_text

from .quiet import expect_quiet, expect_screen
from .settings import cure, shown

COROSYNC = "/etc/corosync/corosync.conf"
SAVED = "/var/lib/systole/db/set-aside-precious"


def section(lab, heading, page="doc/how-to/pcs.md"):
    """Returns all commands below a heading of a page, with the lab's address."""
    text = read_text(f"{PROJECT}/{page}").partition(f"\n## {heading}\n")[2].partition("\n## ")[0]
    lines = re.findall(r"^    (.*\n)", re.sub(r"```.*?```", "", text, flags=re.S), re.M)
    check(lines, f"{page} has no commands below {heading!r}")
    return "".join(lines).replace("10.0.0.50", lab.vip)


def own_files(lab):
    """Returns the parameters that name the lab's server and option file."""
    return f"binary={lab.flavour.daemon} config={LAB_CNF}"


def create(lab, lines):
    lab.node(1).run("set -e\n" + lines.replace("additional_parameters=", own_files(lab) + " additional_parameters="), timeout=120, check=True)


def recipe(lab):
    """Returns README's three blocks of commands, with the lab's address: for each node, for the cluster, and for the database."""
    text = read_text(PROJECT + "/README.md").partition("\n## A resource agent\n")[2].partition("<!--")[0]
    return [block.replace("10.0.0.50", lab.vip) for block in re.findall(r"(?:^    .*\n)+", text, re.M)]


def readme_lines(lab):
    """Returns the recipe from its first setting on, because the lab's nodes are a cluster already."""
    _, cluster, database = recipe(lab)
    return cluster[cluster.index("pcs property"):] + database


def lines_named(lab, name):
    """Returns README's lines for a resource of that name, with the parameter that older agents need."""
    return re.sub(r"\bdb\b", name, readme_lines(lab)).replace("additional_parameters=", f"credentials={CREDENTIALS} additional_parameters=")


def delete(lab, name):
    lab.on_live_node(f"pcs resource delete vip && pcs resource delete {name}-clone", timeout=120)
    lab.wait_until(lambda: not any(node.mysqld() for node in lab.nodes), 60, "the servers to stop")


def begin(lab, lines):
    lab.mark_witness()
    create(lab, lines)
    lab.wait_settled(20, failures_ok=True)
    lab.set_up_application()


def fencing_is_named(lab):
    """Only the database's lines are typed, on a Pacemaker that has fencing on and no device."""
    def problems():
        return re.findall(r"db-problem\s*: (nothing starts: fencing is on.*)", lab.on_live_node("crm_mon -1 -A").stdout)
    create(lab, recipe(lab)[2])
    problem = lab.wait_until(problems, 5, "crm_mon to name the fencing")[0]
    said = lab.node(1).run("systole").stdout
    check("stonith-enabled=false" in said.partition("NODE")[0], f"systole says: {said}")
    lab.on_live_node(problem.partition("run: ")[2])
    lab.wait_settled(30)
    check(not problems(), "crm_mon still names the fencing")


def orders_are_named(lab):
    """These are the constraints of the README of 0.6.0. crm_mon names the two that are missing, one after the other."""
    wait_whole(lab)
    with Trial(lab, expect_move=False) as trial:
        lab.on_live_node("cibadmin --delete-all --force --xpath //rsc_order")
        cure(lab, shown(lab, "the virtual IP stops at the wrong time"))
        cure(lab, shown(lab, "the virtual IP moves too early"))
    check("order of" not in lab.node(1).run("systole check").stdout, "the cures have not helped")
    return trial.note


def clear_corosync_is_named(lab):
    """Only the file is changed. tests/cluster/machines changes the running Corosync, and types the cure."""
    for node in lab.nodes:
        node.run(f"cp -p {COROSYNC} /root/corosync.conf; sed -i 's/cipher: aes256/cipher: none/' {COROSYNC}", check=True)
    try:
        shown(lab, "Corosync is not encrypted")
    finally:
        for node in lab.nodes:
            node.run(f"cat /root/corosync.conf > {COROSYNC}", check=True)


def printed_passwords_are_named(lab):
    def named():
        rows = json.loads(node.run("systole check --json").stdout)["findings"]
        return " ".join(str(row) for row in rows if row["check"] == "passwords")
    node = lab.node(wait_whole(lab))
    check(not named(), f"the lab's own passwords are named: {named()}")
    node.run(f"cp -p {CREDENTIALS} /root/credentials; sed -i '/^.site/,$s/^password=.*/password=secret/' {CREDENTIALS}", check=True)
    of_file = named()
    node.run(f"cp -p /root/credentials {CREDENTIALS}", check=True)
    check("systole_site" in of_file, f"of the credentials file, `systole check` names {of_file or 'nothing'}")
    if lab.flavour.name == "mariadb":        # MySQL's hashes have a salt
        lab.sql(node, "CREATE USER tutorial IDENTIFIED BY 'choose-one'")
        of_server = named()
        lab.sql(node, "DROP USER tutorial")
        check("tutorial" in of_server, f"of the server's accounts, `systole check` names {of_server or 'nothing'}")


def readme_screen(lab):
    expect_quiet(lab)
    expect_screen(lab)


def readme_switchover(lab):
    target = "node3" if wait_whole(lab) == "node2" else "node2"
    with Trial(lab, expect_move=True) as trial:
        lab.on_live_node(re.search(r"`(crm_resource --move [^`]*)`", read_text(PROJECT + "/README.md"))[1].replace("node2", target))
    lab.clear()
    check(trial.after == target, f"{trial.after} is the primary, and not {target}")
    return trial.note


def setup_after_deletion(lab):
    wait_whole(lab)
    delete(lab, "db")
    done = lab.node(1).run(f"systole setup --nodes 'node1 node2 node3' --address {lab.vip}/24 --fencing none --parameters '{own_files(lab)}' 2>&1")
    check(done.ok and "resource create db" in done.stdout, f"setup says: {done.stdout}")


def another_name_and_back(lab):
    """The second resource gets a row that the first one has never seen. No node may lose it, or need a copy."""
    before = [copies(lab, node.name) for node in lab.nodes]
    for node in lab.nodes:
        node.run(f"echo transactions > {SAVED}", check=True)
    lab.mark_witness("mysql")
    create(lab, lines_named(lab, "mysql"))
    primary = lab.wait_settled(20, resource="mysql", failures_ok=True)
    lab.wait_until(lambda: len(lab.sql(primary, "SELECT DISTINCT reason FROM systole.mark WHERE epoch = 0 AND reason LIKE '%:%'")) == 2, 20,
                   "the second resource to write its identity")
    lab.sql(primary, "CREATE TABLE lab.meanwhile (id INT PRIMARY KEY); INSERT INTO lab.meanwhile VALUES (7)")
    time.sleep(2 * REPLICA_S)
    delete(lab, "mysql")
    create(lab, lines_named(lab, "db"))
    lab.wait_settled(20, failures_ok=True)
    wait_whole(lab)
    for node in lab.database_nodes:
        check_law(lab.sql(node, "SELECT id FROM lab.meanwhile") == [["7"]], f"{node.name} lacks the second resource's row")
        check_law(node.run(["grep", "transactions", SAVED]).ok, f"the saved transactions of {node.name} are gone")
    check([copies(lab, node.name) for node in lab.nodes] == before, "a node was rebuilt")


def by_crmsh(lab):
    create(lab, section(lab, "With crmsh"))
    lab.wait_settled(20, failures_ok=True)
    lab.set_up_application()
    expect_quiet(lab)


def crmsh_fails_over(lab):
    findings = lab.node(1).run("systole check --json").stdout
    check("crm_attribute" not in findings and "pcs " not in findings, f"`systole check` wants other settings: {findings}")
    with Trial(lab, expect_move=True) as trial:
        lab.fault("kill-node", trial.before)
    expect_quiet(lab)
    return trial.note


START = ("README's pcs lines give a primary", lambda lab: begin(lab, readme_lines(lab)))
TESTS = [("crm_mon shows README's screen", readme_screen), ("README's switchover works", readme_switchover),
         ("`systole check` names passwords that a page has printed", printed_passwords_are_named),
         ("crm_mon names a Corosync that is not encrypted", clear_corosync_is_named),
         ("crm_mon names missing order constraints, and its cures work", orders_are_named)]
UNTOUCHED_TESTS = [("crm_mon names fencing that is on without a device, and its cure gives a primary", fencing_is_named)]
NAMES_START = ("the resource db has data", lambda lab: begin(lab, lines_named(lab, "db")))
NAMES_TESTS = [("setup does not refuse just after the resource was deleted", setup_after_deletion),
               ("after a time under another name, the resource gets its data back under the first one", another_name_and_back)]
CRMSH_START = ("the page's lines for crmsh give a primary, and a clean crm_mon", by_crmsh)
CRMSH_TESTS = [("that cluster has the recommended settings, and fails over", crmsh_fails_over)]
