"""What nodes have recorded, what crm_mon says, and what a test does to servers and to the resource."""
import collections
import contextlib
import re
import time

from suite import check, check_law, wait_in_sync
from commandkit.ask import plain, says as says_on_screen, systole
from labkit.shell import write_text

LOCAL = "/var/lib/systole/db/local"
DATADIR = "/var/lib/mysql"
BEFORE_CLUSTER = "/etc/systole-lab/before-cluster"
PRIMARY_S, REPLICA_S = 1, 2         # the monitors' intervals of the recommended configuration
SETTLED_S = 12                      # a record that changes nobody's rights reaches the property only when the promotion is over

WORDS = {       # of a server: the variables of semi-sync and their status, the statement that opens it
    "mariadb": {"source": "rpl_semi_sync_master_enabled", "clients": "Rpl_semi_sync_master_clients",
                "replica": "rpl_semi_sync_slave_enabled", "replica_status": "Rpl_semi_sync_slave_status",
                "open": "SET GLOBAL read_only = 0",
                "lossless": [("rpl_semi_sync_master_timeout", "100", "1000000000000"), ("rpl_semi_sync_master_wait_no_slave", "0", "1"),
                             ("rpl_semi_sync_master_wait_point", "'AFTER_COMMIT'", "AFTER_SYNC")]},
    "mysql": {"source": "rpl_semi_sync_source_enabled", "clients": "Rpl_semi_sync_source_clients",
              "replica": "rpl_semi_sync_replica_enabled", "replica_status": "Rpl_semi_sync_replica_status",
              "open": "SET GLOBAL super_read_only = 0, GLOBAL read_only = 0",
              "lossless": [("rpl_semi_sync_source_timeout", "100", "1000000000000"), ("rpl_semi_sync_source_wait_no_replica", "0", "1"),
                           ("rpl_semi_sync_source_wait_point", "'AFTER_COMMIT'", "AFTER_SYNC")]},
}


def words(lab):
    if lab.facts["server"] == "mysql57":        # it has MariaDB's names
        return {**WORDS["mariadb"], "open": WORDS["mysql"]["open"]}
    return WORDS[lab.flavour.name]


def others(lab, primary):
    return [node.name for node in lab.nodes if node.name != primary]


def acknowledging(lab, primary):
    """Returns how many semi-sync replicas are connected to a server."""
    return int(lab.sql(primary, f"SHOW GLOBAL STATUS LIKE '{words(lab)['clients']}'")[0][1])


def wait_acknowledging(lab, timeout=120):
    """Settled, and all others acknowledge to the primary: nobody is still being filled or brought back."""
    def reached():
        primary = lab.wait_settled(timeout, failures_ok=True)
        status = lab.sql(primary, f"SHOW GLOBAL STATUS LIKE '{words(lab)['clients']}'", check=False).stdout.split()
        return status[-1:] == [str(len(lab.database_nodes) - 1)] or f"replicas of {primary} that acknowledge: {' '.join(status[-1:])}"
    lab.wait_until(reached, timeout, "all replicas to acknowledge", interval=0.3)


def wait_whole(lab, timeout=120):
    """The same, all have the same rows, and the primary is not alone any more, so any of them may follow it: not while anybody writes.
    Returns the primary."""
    wait_acknowledging(lab, timeout)
    wait_in_sync(lab)
    lab.wait_until(lambda: mode(record(lab, lab.wait_primary())) != "alone", timeout, "the primary not to be alone any more", interval=0.2)
    return lab.wait_primary()


# The record

def record(lab, name):
    """What a node has stored, as text: "5.2:alone:3:node1"."""
    found = re.search(r"record=(\S+)", lab.node(name).run(["cat", LOCAL]).stdout)
    return found[1] if found else "none"


def mode(text):
    return text.split(":")[1] if ":" in text else "none"


def published_record(lab):
    """The record in the cluster's properties."""
    found = re.search(r'name="systole-db" value="([^"]*)"', lab.on_live_node(["cibadmin", "-Q", "--scope", "crm_config"]).stdout)
    return found[1] if found else "none"


def wait_for_mode(lab, wanted, timeout, enough=None):
    """Until `enough` nodes (all, unless told) hold the same record of this mode, and the property too. Returns it, and when they had it."""
    enough = enough or len(lab.nodes)
    seen = {}

    def held():
        seen.clear()
        seen.update({node.name: record(lab, node.name) for node in lab.nodes})
        counts = collections.Counter(text for text in seen.values() if mode(text) == wanted)
        return next((text for text, count in counts.items() if count >= enough), None)
    lab.wait_until(lambda: bool(held()) or str(seen), timeout, f"{enough} nodes to hold one record {wanted!r}", interval=0.2)
    moment = time.monotonic()
    lab.wait_until(lambda: published_record(lab) == held() or f"{published_record(lab)}, {seen}", SETTLED_S + timeout,
                   f"the cluster's property to be the nodes' record {wanted!r}", interval=0.2)
    return held(), moment


def marks(lab, name):
    """The table of marks: (epoch, node, reason), without what stands there for `systole history` only."""
    rows = lab.sql(name, "SELECT epoch, node, reason FROM systole.mark WHERE epoch > 0 ORDER BY id")
    return [tuple(row) for row in rows if not row[2].startswith(("took ", "gtid "))]


# What the operator sees

def crm_mon(lab):
    return lab.on_live_node(["crm_mon", "-1", "-A", "-r"]).stdout


def says(lab, name):
    """What a node's monitor says is wrong, which `systole` shows; nothing as long as it has never said anything."""
    asked = lab.on_live_node(f"""said=$(attrd_updater --query --node {name} --name systole-db:trouble 2>&1) && echo "$said" && exit
        case $said in *"does not exist"*) ;; *) echo "$said" >&2; exit 1 ;; esac""").stdout
    return asked.partition('value="')[2].rpartition('"')[0]


def wait_for_sentence(lab, pattern, timeout, what):
    """Until crm_mon says it. Returns the line."""
    def said():
        text = crm_mon(lab)
        found = re.search(f"^.*({pattern}).*$", text, re.MULTILINE)
        return found or text[text.find("Failed Resource Actions"):].strip()[-300:]
    return lab.wait_until(said, timeout, what, interval=0.3)[0].strip()


def expect_nobody_open(lab, names, why):
    """Pacemaker may try to promote, and says so; what counts is that no server takes writes."""
    for name in names:
        answer = lab.sql(name, "SELECT @@GLOBAL.read_only", check=False)
        check_law(not answer.ok or answer.stdout.strip() == "1", f"{name} is open for writes, {why}")


# What is done to servers

def run_alone(lab, name):
    """Waits until `systole` on a node advises that the primary go on without replicas, and follows that advice."""
    says_on_screen(lab, name, "systole run-alone")
    code, text = systole(lab, name, "run-alone", "--yes")
    check(code == 0 and "Now repair the replicas" in plain(text), text)


def reset_binlogs(lab, name, then=""):
    if not lab.sql(name, f"RESET BINARY LOGS AND GTIDS{then}", check=False).ok:
        lab.sql(name, f"RESET MASTER{then}")


def break_server(lab, name):
    """Its server dies and cannot be started again, on a living node."""
    lab.node(name).run(["chown", "root", lab.datadir], check=True)
    if lab.node(name).mysqld():
        lab.fault("kill-mysqld", name)


def replace_primary(lab, name):
    """Switches the primary's node off until another node is writable. With two voters, a server that only crashes is started again before
    the election, and may win it."""
    def replaced():
        primary = lab.primary()
        return primary not in (None, name) and lab.sql(primary, "SELECT @@GLOBAL.read_only", check=False).stdout.strip() == "0"
    lab.set("reboot-after", "never")
    try:
        lab.fault("kill-node", name)
        lab.wait_until(replaced, 60, "another node to be promoted")
    finally:
        lab.set("reboot-after", "1")
        lab.node(name).power_on()


def boot_broken(lab, name):
    """Switches a node on whose server cannot be started: it is so before its Pacemaker is there."""
    node = lab.node(name)
    write_text(node.upper + BEFORE_CLUSTER, f"chown root {lab.datadir}\nrm {BEFORE_CLUSTER}\n")
    node.power_on()
    lab.wait_until(lambda: not node.run(["test", "-e", BEFORE_CLUSTER]).ok, 20, f"{name} to have broken its data directory")


def mend_server(lab, name):
    if lab.node(name).alive():
        lab.node(name).run(["chown", "mysql", lab.datadir], check=True)


def mend_all(lab):
    for node in lab.live_nodes():
        mend_server(lab, node)
    lab.cleanup()


def set_parameter(lab, name, value):
    """As an operator changes it on the live resource. None: back to the default."""
    now = lab.node(1).run(["crm_resource", "--resource", "db", "--get-parameter", name])
    if value != ((now.stdout.strip() or None) if now.ok else None):       # Pacemaker 3: a default is no error
        change = ["--delete-parameter", name] if value is None else ["--set-parameter", name, "--parameter-value", value]
        lab.on_live_node(["crm_resource", "--resource", "db", *change])


def set_parameters(lab, **values):
    """The same, and waits until all is well again: for most of them the servers are restarted."""
    for name, value in values.items():
        set_parameter(lab, name, value)
    time.sleep(1)
    lab.wait_settled(120, failures_ok=True)
    wait_in_sync(lab)


@contextlib.contextmanager
def adaptive(lab):
    """Sets durability=adaptive for a while, which three nodes do not have by default."""
    set_parameters(lab, durability="adaptive")
    try:
        yield
    finally:
        set_parameter(lab, "durability", None)


def with_adaptive(test):
    """Returns the test, run with durability=adaptive."""
    def run(lab):
        with adaptive(lab):
            return test(lab)
    return run


def allocate_redo_logs(lab):
    """Makes the servers like those that have once filled their redo log. A younger MariaDB aborts when its disk is full."""
    for node in lab.nodes:
        node.run(f"f={DATADIR}/ib_logfile0; test ! -e $f || fallocate -l $(stat -c %s $f) $f", check=True)


def acknowledged_since(application, moment):
    return len(application.log().times(after=moment))


def expect_silence(application, seconds, why):
    """Nothing is acknowledged for that long, from one moment on."""
    moment = time.monotonic()
    time.sleep(seconds)
    count = acknowledged_since(application, moment)
    check_law(count == 0, f"{count} writes were acknowledged in {seconds} s, {why}")
