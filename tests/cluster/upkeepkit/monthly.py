"""Upkeep of single nodes: `restart NODE`, `restart --set` without a restart, `rebuild --force`, `check --ssh`, and the choice of a switchover."""
import json
import time

from suite import Trial, check, check_law

from commandkit.ask import plain
from durabilitykit.look import others
from labkit.resources import LAB_CNF

from .command import ends, ready
from .restarts import restarted

FAILURE_TIMEOUT_S = 60


def servers(lab):
    return {node.name: node.mysqld() for node in lab.nodes}


def one_node(lab):
    primary, before = ready(lab), servers(lab)
    with Trial(lab, expect_move=True):
        lab.expect_restart(primary)
        ends(lab, 1, 0, "no server was restarted", "restart", "--yes", "--set", "max_lag=77s provision_rate=900")
        check(servers(lab) == before and lab.primary() == primary, "a parameter that needs no restart has cost one")
        text = ends(lab, 1, 0, f"{primary} was restarted", "restart", primary.partition(".")[0], "--yes")
    check([name for name, server in servers(lab).items() if server != before[name]] == [primary], "not exactly that server was restarted")
    for name, value in (("max_lag", "77s"), ("provision_rate", "900")):
        check(lab.on_live_node(f"crm_resource --resource db --get-parameter {name}").stdout.strip() == value, f"{name} is not set")
    return "\n" + text


def after_refresh(lab):
    """Once the result of a probe has expired, Pacemaker restarts its server for any parameter."""
    ready(lab)
    lab.on_live_node(["crm_resource", "--refresh", "--resource", "db"], timeout=60)
    time.sleep(FAILURE_TIMEOUT_S + 5)
    text = restarted(lab, "--set", "max_lag=78s")
    check("They take turns instead" in plain(text), text)
    ready(lab)
    before = servers(lab)
    ends(lab, 1, 0, "no server was restarted", "restart", "--yes", "--set", "max_lag=77s")
    check(servers(lab) == before, "the next change has cost a restart too")
    return text


def misspelt(lab):
    ready(lab)
    before, last = servers(lab), lab.nodes[-1]
    ends(lab, 1, 0, "Nodes with problems: none", "check", "--ssh")
    ends(lab, 1, 1, "no_such_option", "restart", "--yes", "--set", "additional_parameters=--no_such_option")
    ends(lab, 1, 1, "no other node can replicate", "restart", "--yes", "--set", "additional_parameters=--bind-address=127.0.0.1")
    ends(lab, 1, 1, "max_conections", "restart", "--yes", "--set", "promoted_sysvars=max_conections=5")
    ends(lab, 1, 0, "Done", "restart", "--yes", "--set", "promoted_sysvars=")
    ready(lab)
    last.run(f"echo 'max_conections = 300' >> {LAB_CNF}", check=True)
    try:
        text = ends(lab, 1, 1, f"Nodes with problems: {last.name}", "check", "--ssh")
        text += ends(lab, 1, 1, "max_conections", "restart", "--yes", "--ssh")
        found = json.loads(ends(lab, 1, 1, "max_conections", "check", "--ssh", "--json"))
    finally:
        last.run(f"sed -i /max_conections/d {LAB_CNF}", check=True)
    check(set(found) == set(before) and servers(lab) == before, f"a node was left out, or a server stopped: {list(found)}")
    return "\n" + text


def wrong_machine(lab):
    first, second, third = lab.nodes
    ready(lab)
    first.run(f"printf 'Host {third.name}\\nHostName {second.name}\\n' > /root/.ssh/config", check=True)
    try:
        return ends(lab, 1, 1, f"that login leads to {second.name}", "passwords", "--ssh", "--yes")
    finally:
        first.run("rm /root/.ssh/config", check=True)


def forced(lab):
    """The replica has a schema that no binary log knows."""
    primary = ready(lab)
    name = others(lab, primary)[0]
    write = "SET sql_log_bin = 0; CREATE DATABASE unlogged"
    lab.sql(name, write if lab.flavour.name == "mariadb" else f"SET GLOBAL super_read_only = OFF; {write}; SET GLOBAL super_read_only = ON")
    ends(lab, primary, 1, "--force", "rebuild", name, "--yes")
    if lab.flavour.name != "mariadb":       # CLONE would leave that table empty
        lab.sql(primary, "CREATE TABLE lab.old (id INT) ENGINE=MyISAM")
        ends(lab, primary, 1, "nothing has changed: lab.old", "rebuild", name, "--force", "--ssh", "--yes")
        lab.sql(primary, "DROP TABLE lab.old")
    with Trial(lab, expect_move=False):
        lab.expect_failure(name)
        text = ends(lab, primary, 0, f"{name} is in sync", "rebuild", name, "--force", "--ssh", "--yes")
    check(not lab.sql(name, "SHOW DATABASES LIKE 'unlogged'"), "it still has its own data")
    check_law(lab.node(name).run(f"test -d {lab.datadir}/.systole-damaged/*/unlogged").ok, "its old data was not saved")
    return "\n" + text


def preferred(lab):
    avoided, other = others(lab, ready(lab))
    attribute = f"crm_attribute --node {avoided} --name systole-db-preference"
    lab.on_live_node(attribute + " --update avoid")
    lab.wait_until(lambda: 'value="10"' in lab.node(avoided).run(f"attrd_updater --query --node {avoided} --name master-db").stdout, 60, "the score to fall")
    ends(lab, 1, 0, f"{other} is the primary now", "switchover")
    lab.on_live_node(attribute + " --delete")
    ready(lab)
    ends(lab, 1, 0, f"{avoided} is the primary now", "switchover", avoided)


TESTS = [("one node is restarted, and none for a reloadable parameter", one_node),
         ("after a refresh the servers take turns for a reloadable parameter", after_refresh),
         ("a misspelt option on another node is found before any server stops", misspelt),
         ("a login that leads to another node is refused", wrong_machine),
         ("a replica that looks well is rebuilt by force, and its data saved", forced),
         ("a switchover goes to the named node, and else not to an avoided one", preferred)]
