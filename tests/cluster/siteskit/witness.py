"""Two database nodes and a witness, without fencing."""
import time

import driver
from suite import Trial, check, check_law, judge_data
from commandkit.ask import plain, says, systole
from durabilitykit.look import expect_nobody_open, mode, record, wait_whole

SURVIVES = "The cluster can survive the loss of 1 node"


def pair(lab):
    """Waits until a failover is possible. Returns the primary and the replica."""
    primary = wait_whole(lab)
    says(lab, primary, SURVIVES)
    return primary, next(name for name in lab.database_names() if name != primary)


def mark(lab, node, *change):
    lab.on_live_node(["crm_attribute", "--node", node, "--name", "systole-db-witness", *change])


def first_start(lab, **parameters):
    lab.resource(**parameters)
    lab.wait_settled(180)
    lab.set_up_application()
    pair(lab)
    check(not lab.witness.run(["test", "-e", lab.flavour.daemon]).ok and not lab.witness.mysqld(), "the witness has a server")


def tells_the_truth(lab):
    primary, replica = pair(lab)
    witness = lab.witness.name
    for node in (primary, witness):
        check(f"{witness} witness ok" in plain(says(lab, node, SURVIVES)), f"the status on {node} does not show the witness")
        text = says(lab, node, " 0 problems", "check")
        check("Advice only: db, Corosync's links: one" in text, text)
    text = systole(lab, witness, "report", "-")[1]
    check("=== systole status ===" in text and "create it" not in text, text[:1000])
    says(lab, replica, f"{witness} is the witness, and is never promoted", "why")
    for node, wanted in ((witness, 0), (replica, 0), (primary, 1)):
        code, text = systole(lab, witness, "may-stop", node)
        check(code == wanted and (wanted or "cannot survive" in text), f"may-stop {node}: {text}")
    for node, words, wanted in ((primary, ("switchover", "--to", witness), "it is the witness"), (witness, ("history",), "on a database node"),
                                (witness, ("backup", "/tmp/backup"), "on a database node"), (primary, ("rebuild", witness), "has no data")):
        code, text = systole(lab, node, *words)
        check(code and wanted in plain(text), f"{' '.join(words)} on {node}: {text}")


def fails_over(fault):
    def test(lab):
        pair(lab)
        with Trial(lab, expect_move=True) as trial:
            lab.fault(fault, trial.before)
        return trial.note
    return test


def switches_over(lab):
    pair(lab)
    with Trial(lab, expect_move=True) as trial:
        code, text = systole(lab, lab.witness, "switchover")
        check(code == 0, text)
    return trial.note


def witness_is_lost(lab):
    primary, replica = pair(lab)
    with Trial(lab, expect_move=False) as trial:
        lab.fault("kill-node", lab.witness)
        says(lab, primary, "cannot survive the loss of another node")
        says(lab, primary, "But the cluster cannot survive", "check")
        check(systole(lab, primary, "may-stop", replica)[0] == 1, "the replica may be stopped while the witness is off")
        text = systole(lab, primary, "may-stop", primary)[1]
        check("First: systole switchover" in text, text)
        for target in (replica, primary):
            says(lab, primary, f"{target} is a healthy replica", "why")
            code, text = systole(lab, primary, "switchover", "--to", target)
            check(code == 0, f"a switchover that is refused was advised: {text}")
    return trial.note


def run_alone(lab, application, replica):
    lab.fault("kill-node", replica)
    lab.wait_until(lambda: mode(record(lab, lab.witness)) == "alone", 30, "the witness to store the record")
    application.wait_for_ack(after=time.monotonic())


def all_return(lab, application):
    """Starts the nodes that are off, waits for a write, and returns the application's log."""
    lab.revive()
    application.wait_for_ack(after=time.monotonic(), timeout=120)
    return application.stop()


def refused_after_running_alone(lab):
    """The replica is off while the primary records that it runs without it, so only the witness can tell."""
    primary, replica = pair(lab)
    with lab.start_writers() as application:
        application.wait_for_ack()
        run_alone(lab, application, replica)
        lab.fault("kill-node", primary)
        lab.node(replica).power_on()
        text = says(lab, replica, f"{primary} has unreplicated writes")
        check(f"systole give-up {primary}" in text and "otherwise start that node" in text, f"the refusal has no advice: {text}")
        expect_nobody_open(lab, [replica], "although the primary has run without it")
        log = all_return(lab, application)
    check(pair(lab)[0] == primary, "another node has become the primary")
    judge_data(lab, log)


def emptied_witness_is_silent(lab):
    primary, replica = pair(lab)
    with lab.start_writers() as application:
        application.wait_for_ack()
        run_alone(lab, application, replica)
        for node in (primary, lab.witness):
            lab.fault("kill-node", node)
        lab.witness.replace_disks()
        for node in (replica, lab.witness):
            lab.node(node).power_on()
        lab.wait_until(lambda: len(lab.state().where("db", "Unpromoted")) == 2, 60, "the replica and the witness to start")
        says(lab, replica, f"the witness {lab.witness.name} is new, or has lost its state. Start the other database node")
        check_law(mode(record(lab, replica)) == "majority" and not lab.primary(), "the replica has not been kept from its promotion")
        log = all_return(lab, application)
    pair(lab)
    judge_data(lab, log)


def power_cut_of_the_pair(lab):
    """The replica has not synced what it has acknowledged last, and is back first."""
    primary, replica = pair(lab)
    with lab.start_writers() as application:
        application.wait_for_ack()
        lab.fault("freeze", primary)
        for node in (replica, primary):
            lab.fault("powercut", node)
        lab.node(replica).power_on()
        lab.wait_until(lambda: len(lab.state().where("db", "Unpromoted")) == 2, 60, "the replica to start")
        says(lab, replica, f"only {primary} may have the last acknowledged writes")
        expect_nobody_open(lab, [replica], "although it may have lost acknowledged commits with its power")
        log = all_return(lab, application)
    pair(lab)
    judge_data(lab, log)


def replica_is_rebuilt(lab):
    _, replica = pair(lab)
    with Trial(lab, expect_move=False) as trial:
        lab.fault("kill-node", replica)
        lab.node(replica).replace_disks()
    return trial.note


def link_of_pair_is_cut(lab):
    """Corosync may leave out either node, and may form many memberships first."""
    primary, replica = pair(lab)
    with Trial(lab, writers=2) as trial:
        lab.expect_failure(replica)
        lab.fault("block-peer", primary, replica)
        time.sleep(20)
        lab.fault("clear-block-peer", primary, replica)
    return trial.note


def attribute_by_mistake(lab):
    primary, replica = pair(lab)
    with Trial(lab, expect_move=True) as trial:
        for node in (primary, replica):
            mark(lab, node, "--update", "true")
        says(lab, primary, "is ignored, because this node has data")
        lab.fault("kill-mysqld", primary)
    for node in (primary, replica):
        mark(lab, node, "--delete")
    return trial.note


def groups(options):
    tests = [("systole tells the truth about a witness, also on the witness", tells_the_truth),
             ("the replica takes over when the primary's node dies", fails_over("kill-node")),
             ("the replica takes over when the primary's server is killed", fails_over("kill-mysqld")),
             ("a switchover can be asked for on the witness", switches_over),
             ("writes go on without the witness", witness_is_lost),
             ("the replica is refused after the primary has run without it", refused_after_running_alone),
             ("an emptied witness does not elect that replica either", emptied_witness_is_silent),
             ("nothing is lost when only the link between the database nodes is cut", link_of_pair_is_cut),
             ("the one replica is rebuilt", replica_is_rebuilt),
             ("a node with data ignores the attribute of a witness", attribute_by_mistake)]
    return [driver.Group(tests, driver.lab_up(options, witness=True), start=("a pair starts with a witness", first_start),
                         after_failure=driver.AfterFailure.NEW_LAB, name="witness"),
            driver.Group([("after a power cut the replica waits for the primary", power_cut_of_the_pair)], driver.lab_up(options, witness=True),
                         start=("a pair starts with power_safe=false", lambda lab: first_start(lab, power_safe="false")), name="witness")]
