"""Nodes that bring the data or the state of another database."""
import contextlib
import re

from suite import Trial, check, check_law
from commandkit.ask import plain, says, systole
from durabilitykit.first import start_over
from durabilitykit.hands import copies
from durabilitykit.look import DATADIR, LOCAL, expect_nobody_open, others, wait_acknowledging, wait_whole, words
from rejoinkit.data import write_on
from upkeepkit.command import ends, ready

STATE = "/var/lib/systole/db"
SAVED = "/run/systole-lab/"


def start(lab, label):
    lab.resource()
    lab.wait_settled(180, failures_ok=True)
    lab.set_up_application()
    lab.sql(lab.primary(), f"CREATE TABLE lab.label (text VARCHAR(20) PRIMARY KEY); INSERT INTO lab.label VALUES ('{label}')")
    return ready(lab)


def identity_of(lab, name):
    """Returns the database's identity in a node's state file."""
    found = re.search(r"identity=(\w+)", lab.node(name).run(["cat", LOCAL]).stdout)
    return found[1] if found else "none"


@contextlib.contextmanager
def stopped(lab, *names):
    """Keeps these nodes in standby for the time of a block."""
    lab.expect_restart(*names)
    for name in names:
        lab.on_live_node(["crm_standby", "--node", name, "--update", "on"])
    lab.wait_until(lambda: not set(names) & set(lab.state().where("db")), 90, f"{names} to stop")
    yield
    for name in names:
        lab.on_live_node(["crm_standby", "--node", name, "--delete"])


def save(lab, name, directory, file):
    lab.node(name).run(f"tar -C {directory} --exclude=./.systole-* -cf {SAVED}{file} .", timeout=120, check=True)


def put(lab, name, directory, file):
    lab.node(name).run(f"rm -rf {directory}/* {directory}/.systole-*; tar -C {directory} -xf {SAVED}{file}", timeout=120, check=True)


def begin(lab):
    """Runs a rehearsal on the same nodes, saves a replica's data and state, and starts production from nothing."""
    name = others(lab, start(lab, "rehearsal"))[0]
    with stopped(lab, name):
        save(lab, name, DATADIR, "data")
        save(lab, name, STATE, "state")
    lab.rehearsal = identity_of(lab, lab.primary())
    start_over(lab)
    start(lab, "production")
    with Trial(lab):        # production has more transactions than the rehearsal
        pass


def expect_refused(lab, name, sentence, label):
    """Checks that a node is named as foreign, takes no part, and keeps its rows."""
    primary = lab.primary()
    text = plain(says(lab, primary, sentence))
    check(identity_of(lab, primary) in text and f"systole rebuild {name}" in text, f"the cluster's identity or the way on is missing: {text}")
    check("can survive" not in text and systole(lab, primary, "check")[0] == 1, f"all is said to be well: {text}")
    check(systole(lab, primary, "switchover", "--to", name)[0] == 1 and lab.primary() == primary, f"{name} was promoted")
    check_law(lab.sql(name, f"SHOW GLOBAL STATUS LIKE '{words(lab)['replica_status']}'")[0][1] == "OFF", f"{name} acknowledges commits")
    check_law(lab.sql(name, "SELECT text FROM lab.label") == [[label]], f"the data of {name} was replaced")


def rebuild_keeps(lab, name, label):
    ends(lab, lab.primary(), 0, ".systole-damaged", "rebuild", name, "--yes")
    ready(lab)
    check_law(lab.sql(name, "SELECT text FROM lab.label") == [["production"]], f"{name} does not have the cluster's data")
    check_law(lab.node(name).run(f"grep -rq {label} {DATADIR}/.systole-damaged/*/lab").ok, f"the other data of {name} is gone")


def rehearsal_machine(lab):
    name = others(lab, ready(lab))[0]
    with stopped(lab, name):
        put(lab, name, DATADIR, "data")
        put(lab, name, STATE, "state")
    expect_refused(lab, name, f"database {lab.rehearsal}", "rehearsal")
    rebuild_keeps(lab, name, "rehearsal")


def no_vote(lab):
    """The primary's last commits are on no other node that is up."""
    primary = ready(lab)
    name, replica = others(lab, primary)
    with stopped(lab, name):
        put(lab, name, DATADIR, "data")
    says(lab, primary, f"database {lab.rehearsal}")
    lab.node(primary).power_off()
    says(lab, replica, "only 1 of the 2 nodes that an election needs")
    expect_nobody_open(lab, [name, replica], "with the vote of another database")
    lab.node(primary).power_on()
    lab.wait_settled(120, failures_ok=True)
    rebuild_keeps(lab, name, "rehearsal")


def later_state(lab, released=False):
    """The rehearsal has had more elections than production."""
    primary = ready(lab)
    name, server = others(lab, primary)[0], lab.node(primary).mysqld()
    with Trial(lab, expect_move=False):
        with stopped(lab, name):
            put(lab, name, STATE, "state")
            lab.node(name).run(f"rm -r {DATADIR}/*; sed -Ei 's/(promised|record)=[0-9]+/\\1=90/g{'; s/ identity=[^ ]*//' if released else ''}' {LOCAL}",
                               check=True)
        wait_acknowledging(lab)
    check(lab.node(primary).mysqld() == server, "the primary's server was killed")
    check(lab.node(name).run(f"grep -q promised=90 {STATE}/foreign-*/local").ok, "the other cluster's state was not saved")


def edited(lab, label, statement):
    """Gives a replica data that Systole has not written, as a changed parameter datadir would."""
    name = others(lab, ready(lab))[0]
    write_on(lab, name, f"SET sql_log_bin = 0; UPDATE lab.label SET text = '{label}'; {statement}")
    with stopped(lab, name):
        pass
    return name


def unmarked(lab):
    name = edited(lab, "precious", "DROP DATABASE IF EXISTS systole")
    says(lab, name, "data without an identity")
    write_on(lab, name, "CREATE DATABASE IF NOT EXISTS errant")
    expect_refused(lab, name, "data without an identity", "precious")
    rebuild_keeps(lab, name, "precious")


def staging(lab):
    name = edited(lab, "staging", f"INSERT INTO systole.mark (epoch, node, reason) VALUES (0, 'stage1', "
                                  f"'identity {identity_of(lab, lab.primary())}:00000000000000ab')")
    expect_refused(lab, name, "cluster 00000000000000ab", "staging")
    rebuild_keeps(lab, name, "staging")


def dropped(lab):
    primary = ready(lab)
    before = identity_of(lab, primary), [copies(lab, node.name) for node in lab.nodes]
    lab.sql(primary, "DROP DATABASE systole")
    lab.wait_until(lambda: before[0] in lab.sql(primary, "SELECT reason FROM systole.mark", check=False).stdout, 60, "the identity to be written again")
    with Trial(lab, expect_move=True):
        lab.fault("kill-mysqld", primary)
    check((identity_of(lab, ready(lab)), [copies(lab, node.name) for node in lab.nodes]) == before, "the identity has changed, or a node was rebuilt")


def same_uuid(lab):
    name, other = others(lab, ready(lab))
    with stopped(lab, name):
        lab.node(name).run(f"cat > {DATADIR}/auto.cnf", stdin=lab.node(other).run(f"cat {DATADIR}/auto.cnf").stdout, check=True)
    says(lab, name, f"is also used by {other}: remove the copied auto.cnf")
    lab.wait_until(lambda: not lab.node(name).mysqld(), 60, f"{name} to stop")
    lab.node(name).run(f"rm {DATADIR}/auto.cnf", check=True)
    lab.cleanup()
    wait_whole(lab)


def accepted(lab):
    """The disks are replaced, and one has another database."""
    primary = ready(lab)
    names = [node.name for node in lab.nodes]
    lab.on_live_node("crm_resource --resource db-clone --meta --set-parameter target-role --parameter-value Stopped")
    lab.wait_until(lambda: not lab.state().where("db"), 90, "all servers to stop")
    for name in names:
        lab.node(name).run(f"rm -r {DATADIR}/*", check=True)
    put(lab, primary, DATADIR, "data")
    lab.on_live_node("crm_resource --resource db-clone --meta --delete-parameter target-role")
    says(lab, primary, f"database {lab.rehearsal}")
    expect_nobody_open(lab, names, "with another database")
    lab.node(primary).run("touch /var/lib/systole/db/accept-data", check=True)
    ready(lab)
    with Trial(lab, expect_move=True):
        lab.fault("kill-mysqld", primary)
    check(identity_of(lab, ready(lab)) == lab.rehearsal, "the cluster has not taken the identity of the data")


TESTS = [("a machine from a rehearsal cluster is refused, and a rebuild keeps its data", rehearsal_machine),
         ("another database has no vote", no_vote),
         ("another cluster's state with a later epoch does not depose the primary", later_state),
         ("nor does such a state without an identity", lambda lab: later_state(lab, released=True)),
         ("data without an identity is never deleted", unmarked),
         ("a copy that another cluster has written to is refused", staging),
         ("the identity outlives DROP DATABASE systole", dropped),
         ("two replicas with one server_uuid are named", same_uuid, "mysql"),
         ("another database is promoted only when a person accepts it", accepted)]
