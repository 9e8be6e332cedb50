"""Maintenance: Pacemaker is stopped, the agent replaced, and Pacemaker started again, under servers that run on."""
import re
import time

from suite import Trial, check
from durabilitykit.look import others, set_parameter, wait_acknowledging, wait_for_sentence
from labkit import process
from labkit.resources import CREDENTIALS
from labkit.shell import read_text, write_text
from topologykit.reads import wait_for_attribute

LONGEST = 1.0           # nothing happens to them, but Pacemaker starts three times on two processors
LATE_S = 6.0            # every replica has lost its source, and is connected anew by its monitor
UNTOUCHED_S = 8         # several monitors
AGENT = "/usr/lib/ocf/resource.d/systole/mysql"
# The node's init starts both once; what it does is done again.
STOP = "pacemakerd=$(pidof pacemakerd); kill $pacemakerd; while kill -0 $pacemakerd 2> /dev/null; do sleep 0.05; done"
START = """export PCMK_logfile=/var/log/pacemaker/pacemaker.log PCMK_logfacility=none PCMK_logpriority=notice
setsid pacemakerd -f >> /var/log/pacemaker/pacemakerd.stdout 2>&1 < /dev/null &"""
REPLACE = f"cp {AGENT} {AGENT}.new && mv {AGENT}.new {AGENT}"


def servers(lab):
    return {node.name: node.mysqld() for node in lab.nodes}


def hands_off(lab, wanted):
    lab.on_live_node(["crm_attribute", "--type", "crm_config", "--name", "maintenance-mode", "--update", "true" if wanted else "false"])


def wait_online(lab):
    names = {node.name for node in lab.nodes}
    lab.wait_until(lambda: (bool(lab.state().dc) and lab.state().online == names) or f"online: {lab.state().online}", 90, "all nodes to be online")


def upgraded(lab):
    """On each node in turn; clients notice nothing, and every role is what it was."""
    primary = lab.wait_settled(120, failures_ok=True)
    before = servers(lab)
    with Trial(lab, expect_move=False, longest=LONGEST) as trial:
        hands_off(lab, True)
        for node in lab.nodes:
            node.run(STOP, timeout=90, check=True)
            node.run(REPLACE, check=True)
            node.run(START, check=True)
            wait_online(lab)
        hands_off(lab, False)
        lab.wait_settled(120, failures_ok=True)
        time.sleep(5)                   # what the monitors find in the meantime
        lab.wait_settled(120, failures_ok=True)
    check(servers(lab) == before, f"servers: {before} before, {servers(lab)} after")
    check(lab.primary() == primary, f"the role went from {primary} to {lab.primary()}")
    for node in lab.nodes:
        wait_for_attribute(lab, node.name, "1")
    failed = lab.state().failures
    check(not failed, f"failed: {failed}")
    return trial.note


def unattended(lab):
    """A server that dies meanwhile is left alone, and started when maintenance is over."""
    primary = lab.wait_settled(120, failures_ok=True)
    replica = next(node for node in lab.nodes if node.name != primary)
    with Trial(lab, expect_move=False) as trial:
        lab.expect_failure(replica)
        hands_off(lab, True)
        process.send(replica.mysqld(), 9)
        time.sleep(6)
        alone = replica.mysqld()
        hands_off(lab, False)
        lab.wait_until(lambda: bool(replica.mysqld()), 60, "the server to be started")
    check(alone is None, f"the server of {replica.name} was started in maintenance mode")
    lab.cleanup()
    return trial.note


def applies(lab, name):
    """Whether its applier runs."""
    with lab.session(name) as session, session.cursor() as cursor:
        cursor.execute("SHOW SLAVE STATUS" if lab.flavour.name == "mariadb" else "SHOW REPLICA STATUS")
        found = dict(zip((column[0] for column in cursor.description), cursor.fetchone()))
    return "Yes" in (found.get("Slave_SQL_Running"), found.get("Replica_SQL_Running"))


def left_alone(take, give_back):
    """What an administrator stops on a server that he has taken into his own hands stays so; when he gives it back, it goes on."""
    def test(lab):
        primary = lab.wait_settled(120, failures_ok=True)
        replica = others(lab, primary)[0]
        with Trial(lab, expect_move=False, longest=LONGEST) as trial:
            take(lab)
            try:
                lab.sql(replica, "STOP SLAVE SQL_THREAD" if lab.flavour.name == "mariadb" else "STOP REPLICA SQL_THREAD")
                lab.on_live_node(["crm_resource", "--refresh", "--resource", "db-clone"])      # a probe on each node
                end = time.monotonic() + UNTOUCHED_S
                while time.monotonic() < end:
                    check(not applies(lab, replica), f"the applier of {replica} was started")
                    time.sleep(0.3)
            finally:
                give_back(lab)
            lab.wait_until(lambda: applies(lab, replica), 45, f"the applier of {replica} to run again")
        lab.cleanup()
        return trial.note
    return test


def another_password(lab):
    """As the guide has it; then each replica has to log in anew."""
    primary = lab.wait_settled(120, failures_ok=True)
    hands_off(lab, True)
    try:
        text = read_text(lab.node(primary).path(CREDENTIALS))
        user, old = re.search(r"\[replication\]\nuser=(\S+)\npassword=(\S+)", text).groups()
        new = old[::-1]
        lab.sql(primary, f"ALTER USER '{user}'@'%' IDENTIFIED BY '{new}'")
        for node in lab.nodes:
            write_text(node.path(CREDENTIALS), text.replace(f"user={user}\npassword={old}", f"user={user}\npassword={new}"), 0o600)
    finally:
        hands_off(lab, False)
    with Trial(lab, expect_move=False, longest=LATE_S) as trial:
        for session in lab.sql(primary, "SELECT id FROM information_schema.processlist WHERE command LIKE 'Binlog Dump%'"):
            lab.sql(primary, f"KILL {session[0]}")
        at = time.monotonic()
        wait_acknowledging(lab)
        seconds = time.monotonic() - at
    return f"acknowledging again after {seconds:.1f} s; {trial.note}"


def unmanage(lab):
    """The address, too: until the probes of a refresh have answered, Pacemaker takes away what stands where the primary is."""
    for resource in ("vip", "db-clone"):
        lab.on_live_node(["crm_resource", "--meta", "--resource", resource, "--set-parameter", "is-managed", "--parameter-value", "false"])


def manage(lab):
    for resource in ("db-clone", "vip"):
        lab.on_live_node(["crm_resource", "--meta", "--resource", resource, "--delete-parameter", "is-managed"])


def managed_by_default(value):
    return lambda lab: lab.on_live_node(["crm_attribute", "--type", "rsc_defaults", "--name", "is-managed", "--update", value])


NEWER = "11.3.1-MariaDB"      # what a MariaDB server can be told to say of itself; to a later one the agent would speak in words that this one lacks


def upgrade(lab, name):
    """As the guide has it: standby, another server, unstandby, mariadb-upgrade."""
    lab.expect_restart(name)
    node = lab.node(name)
    lab.on_live_node(["crm_attribute", "--node", name, "--name", "standby", "--update", "on"])
    lab.wait_until(lambda: node.mysqld() is None, 60, f"the server of {name} to stop")
    path = node.path("/etc/mysql/lab.cnf")
    write_text(path, re.sub(r"(?m)^version = .*\n", "", read_text(path)) + f"version = {NEWER}\n")
    lab.on_live_node(["crm_attribute", "--node", name, "--name", "standby", "--update", "off"])
    wait_acknowledging(lab)
    node.run(["mariadb-upgrade", "--force", "--skip-version-check"], timeout=120, check=True)


def rolling_upgrade(lab):
    """Replicas first. One that is newer does not become the primary of one that is older; the old primary comes last."""
    primary = lab.wait_settled(120, failures_ok=True)
    first, second = others(lab, primary)
    with Trial(lab, expect_move=False) as trial:
        upgrade(lab, first)
        lab.move(first)
        try:
            said = wait_for_sentence(lab, "its server is version 11.3, .*: upgrade that node first", 30, f"crm_mon to say why {first} does not take over")
        finally:
            lab.clear()
        upgrade(lab, second)
    with Trial(lab, expect_move=True) as moved:
        lab.move(first)
        lab.wait_until(lambda: lab.primary() == first, 90, f"{first} to be promoted")      # what was refused is refused for half a minute
        lab.clear()
        upgrade(lab, primary)
    lab.cleanup()
    return f"{said!r}; {trial.note}; then {moved.note}"


def reloaded(lab):
    """Pacemaker compares with the parameters of a probe then, and not with those of a start. This holds within the failure-timeout."""
    wait_acknowledging(lab)
    before = servers(lab)
    for days in range(2, 8):
        lab.on_live_node(["crm_resource", "--refresh" if days % 2 else "--cleanup", "--resource", "db"], timeout=60)
        lab.wait_settled(120, failures_ok=True)
        set_parameter(lab, "binlog_keep", f"{days}d" if days < 7 else None)
        time.sleep(1)
        lab.wait_settled(120, failures_ok=True)
        check(servers(lab) == before, f"a server was restarted for change {days - 1}: {before}, then {servers(lab)}")


TESTS = [("a parameter that needs no restart needs none just after a cleanup", reloaded),
         ("Pacemaker and the agent are replaced under running servers", upgraded),
         ("in maintenance mode nothing is recovered", unattended),
         ("in maintenance mode replication that was stopped by hand stays so", left_alone(lambda lab: hands_off(lab, True), lambda lab: hands_off(lab, False))),
         ("replication that was stopped by hand stays so when resources are unmanaged by default",
          left_alone(managed_by_default("false"), managed_by_default("true"))),
         ("the replication account gets another password", another_password),
         ("replication that was stopped by hand stays so when the resource is unmanaged", left_alone(unmanage, manage))]
MARIADB_TESTS = [("a rolling upgrade", rolling_upgrade)]          # MySQL's server cannot be told to be of another version
