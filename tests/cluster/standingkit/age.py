"""`systole` vouches for no node that nobody has looked at lately, and names what keeps a node out. Each printed cure is run."""
import contextlib
import json
import re
import time

from suite import check
from commandkit.ask import plain, says, systole
from durabilitykit.look import others, wait_whole, words
from stallskit.look import changed, holding
from topologykit.maintenance import hands_off

SOON_S = 15             # the command asks the servers itself, so no monitor has to run first
OLD_VIEWS = 2           # so many screens are read while Corosync is unsettled
OPERATIONS = "//primitive[@id='db']/operations"
ONE_MONITOR = '<operations><op id="db-only" name="monitor" interval="30s" timeout="20s"/></operations>'


def idle(lab):
    time.sleep(0.5)     # the change has been noticed
    lab.wait_until(lambda: lab.is_idle(lab.state().dc), 60, "Pacemaker to have nothing to do")


def shows(lab, node, wanted):
    """Waits until the screen has a text. Returns the exit status and the screen."""
    def shown():
        status, screen = systole(lab, node)
        return (status, screen) if wanted in plain(screen) else screen
    return lab.wait_until(shown, SOON_S, f"`systole` on {node} to say {wanted!r}", patience=1)


def state_of(lab, node, name):
    rows = json.loads(lab.node(node).run(["systole", "--json"]).stdout)["nodes"]
    return next(row["state"] for row in rows if row["node"] == name)


def primary_metric(lab, node, primary):
    return re.search(rf'^systole_primary{{.*node="{primary}".*}} (\d)', systole(lab, node, "metrics")[1], re.M)[1]


def expect_outage(lab, node, primary, sentence):
    """Checks the screen, the exit status, JSON and the metrics."""
    status, screen = shows(lab, node, sentence)
    check(status == 1 and "can survive" not in screen, f"systole ends with {status}: {screen}")
    check(state_of(lab, node, primary) != "ok", f"the JSON says that {primary} is ok")
    check(primary_metric(lab, node, primary) == "0", "systole_primary is 1")


def cure(lab, node, screen, message):
    """Runs the command that stands below a message of the screen."""
    lines = screen.splitlines()
    first = next(number for number, line in enumerate(lines) if message in line)
    command = next(line for line in lines[first:] if line.startswith("    "))
    lab.node(node).run(["sh", "-c", command], timeout=90, check=True)


def primary_has_no_monitor(lab):
    primary = wait_whole(lab)
    replica = others(lab, primary)[0]
    before = lab.on_live_node(["cibadmin", "--query", "--xpath", OPERATIONS]).stdout
    lab.on_live_node(["cibadmin", "--replace", "--xpath", OPERATIONS, "--xml-text", ONE_MONITOR])
    try:
        idle(lab)
        status, beforehand = systole(lab, replica)
        lab.fault("kill-mysqld", primary)
        expect_outage(lab, replica, primary, "Clients cannot write: the server is down")
        check(status == 0 and "cannot survive the loss of a node: no monitor runs on the primary" in plain(beforehand), beforehand)
        cure(lab, replica, beforehand, "monitors of the primary")
        lab.wait_until(lambda: systole(lab, replica)[0] == 0, 90, "the new monitor to bring a primary back")
    finally:
        lab.on_live_node(["cibadmin", "--replace", "--xpath", OPERATIONS, "--xml-text", before])
        idle(lab)


@contextlib.contextmanager
def maintenance(lab):
    hands_off(lab, True)
    try:
        idle(lab)
        yield
    finally:
        hands_off(lab, False)
        idle(lab)


def primary_dies_in_maintenance(lab):
    primary = wait_whole(lab)
    replica = others(lab, primary)[0]
    with maintenance(lab):
        lab.fault("kill-mysqld", primary)
        expect_outage(lab, replica, primary, "Clients cannot write: the server is down")
        check(systole(lab, replica, "may-stop", replica)[0] != 0, "a replica may stop while the primary is dead")


def faults_in_maintenance(lab):
    primary = wait_whole(lab)
    replica = others(lab, primary)[0]
    noun = "SLAVE" if lab.flavour.name == "mariadb" or lab.facts["server"] == "mysql57" else "REPLICA"
    with maintenance(lab):
        with changed(lab, replica, f"STOP {noun} SQL_THREAD", f"START {noun}"):
            check(state_of(lab, primary, replica) == "not connected", f"{replica} is {state_of(lab, primary, replica)} without its applier")
        with changed(lab, primary, "SET GLOBAL read_only = 1", words(lab)["open"]):
            expect_outage(lab, replica, primary, "Clients cannot write: the primary is read-only")
        with holding(lab, primary, "FLUSH TABLES WITH READ LOCK"), holding(lab, primary, last="CREATE DATABASE IF NOT EXISTS lab"):
            expect_outage(lab, replica, primary, "Clients cannot write: a write has waited")
        lab.fault("stop-mysqld", primary)
        try:
            expect_outage(lab, replica, primary, "It is not known whether clients can write: the server does not answer")
        finally:
            lab.fault("cont-mysqld", primary)
        status, screen = shows(lab, replica, "so systole has asked their servers just now")
        check(status == 0 and primary_metric(lab, replica, primary) == "1", f"a healthy cluster has the status {status}: {screen}")


def monitors_are_frozen(lab):
    primary = wait_whole(lab)
    replica = others(lab, primary)[0]
    lab.fault("freeze-daemon", primary, "pacemaker-execd")
    try:
        time.sleep(1)   # a monitor that had begun is over
        with changed(lab, primary, "SET GLOBAL read_only = 1", words(lab)["open"]):
            status, screen = systole(lab, replica)
    finally:
        lab.fault("clear-freeze-daemon", primary)
    check(status == 1 and "the primary is read-only" in plain(screen), f"systole ends with {status}: {screen}")


def named_and_cured(lab, primary, name, message, stops):
    """Checks that the first message about a node is this one, and that the command below it ends it."""
    if stops:
        lab.wait_until(lambda: name not in lab.state().where("db", "Unpromoted"), 60, f"Pacemaker to stop {name}")
    idle(lab)
    check(stops or name in lab.state().where("db", "Unpromoted"), f"{name} was to go on as a replica")
    screen = systole(lab, primary)[1]
    notes = [line for line in screen.splitlines() if line.startswith(f"{name}: ")]
    check(notes and message in plain(screen[screen.index(notes[0]):].partition("\n    ")[0]), f"{message!r} is not named first: {screen}")
    cure(lab, primary, screen, notes[0])
    says(lab, primary, f"{name} is a healthy replica, ready for promotion", "why", name)


def ban_is_named(lab):
    primary = wait_whole(lab)
    name = others(lab, primary)[-1]
    ban = ["crm_resource", "--ban", "--resource", "db-clone", "--node", name]
    rule = (f'<rsc_location id="mine" rsc="db-clone"><rule id="mine-rule" score="-INFINITY" role="Promoted">'
            f'<expression id="mine-node" attribute="#uname" operation="eq" value="{name}"/></rule></rsc_location>')
    constraint = f"the location constraint cli-ban-db-clone-on-{name}"
    try:
        for command, message, stops in (
                (ban, f"{constraint} bans it", True),
                ([*ban, "--promoted"], f"{constraint} bans its promotion", False),
                ([*ban, "--lifetime", "PT1H"], f"{constraint} bans it until 20", True),
                ([*ban, "--lifetime", "PT1H", "--promoted"], f"{constraint} bans it until 20", True),   # Pacemaker ignores the role then
                (["cibadmin", "--create", "--scope", "constraints", "--xml-text", rule], "constraint mine bans its promotion", False)):
            lab.on_live_node(command)
            named_and_cured(lab, primary, name, message, stops)
    finally:
        lab.clear()
        lab.on_live_node(["cibadmin", "--delete", "--xml-text", '<rsc_location id="mine"/>'])


def fail_count_and_standby_are_named(lab):
    primary = wait_whole(lab)
    name = others(lab, primary)[-1]
    threshold = ["crm_resource", "--resource", "db-clone", "--meta"]
    lab.cleanup()
    lab.on_live_node([*threshold, "--set-parameter", "migration-threshold", "--parameter-value", "1"])
    try:
        idle(lab)
        lab.fault("kill-mysqld", name)
        named_and_cured(lab, primary, name, "its fail count is 1, and migration-threshold is 1", True)
    finally:
        lab.on_live_node([*threshold, "--delete-parameter", "migration-threshold"])
        lab.cleanup()
    for lifetime in ("forever", "reboot"):
        lab.on_live_node(["crm_standby", "--node", name, "--update", "on", "--lifetime", lifetime])
        try:
            named_and_cured(lab, primary, name, "in standby", True)
        finally:
            lab.on_live_node(["crm_attribute", "--node", name, "--name", "standby", "--update", "off", "--lifetime", lifetime])


def unconfirmed_membership(lab, name):
    """Returns the membership with quorum that a node's Corosync still shows, if it has formed a later one; else None."""
    status = lab.node(name).run(["corosync-quorumtool", "-s"]).stdout
    ring, formed = re.search(r"Ring ID:\s+\w+\.(\w+)", status), lab.node(name).run("od -An -tu8 /var/lib/corosync/ringid_*").stdout
    return ring[1] if ring and re.search(r"Quorate:\s+Yes", status) and int(formed) > int(ring[1], 16) else None


def view_is_old(lab):
    primary = wait_whole(lab)
    reached, *cut = others(lab, primary)
    screens = []

    def read():
        for name in (reached, *cut):
            before = unconfirmed_membership(lab, name)
            status, screen = systole(lab, name) if before else (None, "")
            if before and before == unconfirmed_membership(lab, name):
                check(status == 1 and "The table may be out of date" in plain(screen), f"systole on {name} ends with {status}: {screen}")
                screens.append(screen)
        return len(screens) >= OLD_VIEWS
    for name in cut:
        lab.fault("block-peer", primary, name)
    try:
        lab.wait_until(read, 120, "Corosync to form one membership after the other", interval=0.2, patience=1)
    finally:
        for name in cut:
            lab.fault("clear-block-peer", primary, name)


def single_node(lab):
    """Its server need not let the replication account in, so the command asks through the socket."""
    lab.resource()
    name = lab.wait_settled(180)
    with maintenance(lab):
        with changed(lab, name, "RENAME USER systole_repl TO renamed", "RENAME USER renamed TO systole_repl"):
            status, screen = shows(lab, name, "so systole has asked its server just now")
            check(status == 0, f"systole ends with {status}: {screen}")
        lab.fault("kill-mysqld", name)
        expect_outage(lab, name, name, "Clients cannot write: the server is down")


SINGLE = [("the only node of a cluster is ok in maintenance mode until its server dies", single_node)]
TESTS = [
    ("a primary without a monitor is not vouched for, and the printed command adds one", primary_has_no_monitor),
    ("a primary that dies in maintenance mode is not ok", primary_dies_in_maintenance),
    ("in maintenance mode a stopped replica and a read-only, locked or hanging primary are seen", faults_in_maintenance),
    ("a read-only primary is seen while its monitors are frozen", monitors_are_frozen),
    ("a ban is named first, and the printed command lifts it", ban_is_named),
    ("a fail count and standby are named first, and the printed commands end them", fail_count_and_standby_are_named),
    ("while Corosync does not settle, the view is said to be old", view_is_old),
]
