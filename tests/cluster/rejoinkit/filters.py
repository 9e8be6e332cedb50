"""Tests of replicas that have dropped rows by a replication filter. Their positions equal the primary's."""
import time

from suite import Trial, check, check_law
from durabilitykit.hands import copies
from durabilitykit.look import others, says, set_parameter, set_parameters, wait_acknowledging, wait_whole, with_adaptive
from topologykit.cascade import name_source, source_of
from topologykit.maintenance import hands_off
from upkeepkit.command import ends

from .data import COPY_S

FILTER = {"mariadb": "STOP SLAVE; SET GLOBAL replicate_wild_ignore_table = '{}'; START SLAVE",
          "mysql": "STOP REPLICA SQL_THREAD; CHANGE REPLICATION FILTER REPLICATE_WILD_IGNORE_TABLE = ({}); START REPLICA SQL_THREAD"}
SAID = "replication filter"
BACKUP = "/var/tmp/filtered.backup"
UNMONITORED = "find /run/systole/db/teller ! -newermt '5 seconds ago' | grep ."
ROLE = "crm_resource --resource db-clone --meta --set-parameter target-role --parameter-value"


def set_filter(lab, name, tables):
    """Makes a replica ignore these tables. It tries again if a monitor starts the applier in between."""
    statements = FILTER[lab.flavour.name].format(repr(tables) if tables and lab.flavour.name == "mysql" else tables)
    lab.wait_until(lambda: lab.sql(name, statements, check=False).ok, 30, f"{name} to take the filter")


def drop_rows(lab, trial, *names):
    lab.expect_failure(*names)
    lab.expect_restart(*names)
    for name in names:
        lab.node(name).run("rm -f /var/lib/systole/db/rebuilds", check=True)       # the tests together exceed a node's limit of rebuilds
        set_filter(lab, name, "lab.%")
    trial.application.wait_for_ack(after=time.monotonic() + 0.2, timeout=60)


def wait_rebuilt(lab, before):
    lab.wait_until(lambda: all(copies(lab, name) > count for name, count in before.items()), COPY_S, f"a rebuild of {[*before]}")


def remembered(lab):
    wait_whole(lab)
    set_parameters(lab, provision="manual")
    try:
        with Trial(lab, expect_move=True, settle=COPY_S) as trial:
            name = others(lab, trial.before)[0]
            drop_rows(lab, trial, name)
            lab.wait_until(lambda: SAID in says(lab, name), 60, f"{name} to name its filter")
            set_filter(lab, name, "")
            time.sleep(15)      # several monitors
            ends(lab, trial.before, 1, SAID, "switchover", name)
            screen = ends(lab, trial.before, 1, SAID)
            ends(lab, trial.before, 0, "", "rebuild", name, "--yes")
            wait_acknowledging(lab, COPY_S)
            ends(lab, trial.before, 0, "is the primary now", "switchover", name)
    finally:
        set_parameter(lab, "provision", "auto")
    return f"{[line.strip() for line in screen.splitlines() if SAID in line]}; {trial.note}"


def rebuilt(lab):
    wait_whole(lab)
    with Trial(lab, expect_move=False, settle=COPY_S) as trial:
        before = {name: copies(lab, name) for name in others(lab, trial.before)}
        drop_rows(lab, trial, *before)
        wait_rebuilt(lab, before)
        wait_acknowledging(lab, COPY_S)
    return trial.note


def unmonitored(lab):
    """No monitor runs while the filter is set."""
    wait_whole(lab)
    with Trial(lab, expect_move=False, settle=COPY_S) as trial:
        name = others(lab, trial.before)[0]
        before = {name: copies(lab, name)}
        hands_off(lab, True)
        try:
            lab.wait_until(lambda: lab.node(name).run(UNMONITORED).ok, 60, "the monitors to end")
            drop_rows(lab, trial, name)
            lab.wait_until(lambda: lab.node(name).run("test -e /var/lib/systole/db/gap").ok, 15, f"{name} to note its filter")
            set_filter(lab, name, "")
        finally:
            hands_off(lab, False)
        wait_rebuilt(lab, before)
        wait_acknowledging(lab, COPY_S)
    return trial.note


def watch_ends(lab):
    """No process is left of it, not even a zombie."""
    name = others(lab, wait_whole(lab))[0]
    hands_off(lab, True)
    try:
        lab.wait_until(lambda: lab.node(name).run("pgrep -x systole-watch").ok, 30, "the watch to begin")
    finally:
        hands_off(lab, False)
    lab.wait_until(lambda: lab.node(name).run("pgrep -x systole-watch").returncode == 1, 30, "the watch to end")


def on_the_primary(lab):
    """A filter has dropped nothing there."""
    primary = wait_whole(lab)
    before = copies(lab, primary)
    with Trial(lab, expect_move=True) as trial:
        lab.sql(primary, FILTER[lab.flavour.name].split("; ")[1].format("'lab.%'" if lab.flavour.name == "mysql" else "lab.%"))
        ends(lab, primary, 0, "is the primary now", "switchover")
        wait_acknowledging(lab, COPY_S)
    check(copies(lab, primary) == before and SAID not in says(lab, primary), f"{primary} was rebuilt, or keeps its filter")
    return trial.note


def change_source(lab, name, options):
    lab.wait_until(lambda: lab.sql(name, f"STOP SLAVE; CHANGE MASTER TO {options}; START SLAVE", check=False).ok, 30, f"{name} to take {options}")


def by_origin(lab):
    """MariaDB's receiver moves the position past the transactions that it ignores."""
    primary = wait_whole(lab)
    server, domain = lab.sql(primary, "SELECT @@server_id, @@gtid_domain_id")[0]
    name = others(lab, primary)[0]
    count = copies(lab, name)
    with Trial(lab, expect_move=False):
        change_source(lab, name, f"IGNORE_SERVER_IDS = (9{server}, {server}9), DO_DOMAIN_IDS = ({domain}, 99)")
        time.sleep(15)      # several monitors
        check(SAID not in says(lab, name) and copies(lab, name) == count, "lists that drop nothing count as a filter")
    for option in (f"IGNORE_SERVER_IDS = ({server}, 999)", f"IGNORE_DOMAIN_IDS = ({domain})", f"DO_DOMAIN_IDS = ({int(domain) + 1})"):
        with Trial(lab, expect_move=False, settle=COPY_S):
            before = {name: copies(lab, name)}
            lab.expect_failure(name)
            lab.expect_restart(name)
            change_source(lab, name, option)
            wait_rebuilt(lab, before)
            wait_acknowledging(lab, COPY_S)


def only_acknowledger(lab):
    """The other replica must not fetch the emptied transactions, because the rows are only on the primary that dies."""
    wait_whole(lab)
    with Trial(lab, settle=2 * COPY_S) as trial:
        name, behind = others(lab, trial.before)
        before = copies(lab, name)
        lab.fault("block-replication", behind)
        try:
            drop_rows(lab, trial, name)
            lab.fault("kill-mysqld", trial.before)
        finally:
            lab.fault("clear-block-replication", behind)
        trial.application.wait_for_ack(after=time.monotonic(), timeout=COPY_S)
        check(lab.primary() != name, f"{name} was promoted")
        wait_rebuilt(lab, {name: before})
        wait_acknowledging(lab, COPY_S)
    return trial.note


def inherited(lab):
    """A non-voting replica gets the emptied transactions from its source, and must not be that one's donor."""
    primary = wait_whole(lab)
    name, leaf = others(lab, primary)
    name_source(lab, leaf, name)
    try:
        lab.wait_until(lambda: source_of(lab, leaf) not in (None, source_of(lab, name)), COPY_S, f"{leaf} to follow {name}")
        with Trial(lab, expect_move=False, settle=COPY_S) as trial:
            before = {node: copies(lab, node) for node in (name, leaf)}
            lab.expect_failure(leaf)
            lab.expect_restart(leaf)
            drop_rows(lab, trial, name)
            wait_rebuilt(lab, before)
    finally:
        name_source(lab, leaf, None)
    return trial.note


def restored(lab):
    """The mark goes with the data, or the only node with data could not be promoted."""
    name = others(lab, wait_whole(lab))[0]
    set_parameters(lab, provision="manual")
    rows = lab.rows(name)
    ends(lab, name, 0, "", "backup", BACKUP)
    set_filter(lab, name, "lab.%")
    lab.wait_until(lambda: "diverged" in says(lab, name), 60, f"{name} to have diverged")
    lab.on_live_node(f"{ROLE} Stopped")
    lab.node(name).run("crm_resource --wait", timeout=COPY_S, check=True)
    for node in lab.nodes:
        ends(lab, node, 0, "", "restore", "--empty", "--yes")
    ends(lab, name, 0, "", "restore", BACKUP, "--yes")
    set_parameter(lab, "provision", "auto")
    lab.on_live_node(f"{ROLE} Started")
    check_law(lab.rows(wait_whole(lab, COPY_S)) == rows, "the cluster has other rows than the backup")


TESTS = [("a replica that had a filter is not promoted before its rebuild", remembered),
         ("both replicas get a filter, and are rebuilt", rebuilt),
         ("a replica that had a filter in maintenance mode is rebuilt", unmonitored),
         ("the watch for filters ends with maintenance mode", watch_ends),
         ("a primary that has a filter is not rebuilt after a switchover", on_the_primary),
         ("a replica that ignores a server or a domain is rebuilt", by_origin, "mariadb"),
         ("the primary dies while only a replica with a filter acknowledges", with_adaptive(only_acknowledger)),
         ("a replica of a replica with a filter is rebuilt, too", inherited),
         ("a backup is restored on a node that had a filter", restored)]
