"""All nodes lose their power under writers, while the appliers lag and the relay logs rotate. The primary stays off."""
import concurrent.futures
import contextlib
import time

from suite import check, judge_data
from amnesiakit.look import ALERT, is_writable, some_writes, wait_for_verdict, whole
from amnesiakit.power import SYNCER, boot
from commandkit.ask import says, systole
from durabilitykit.look import acknowledged_since, others, wait_whole

from .look import TABLE, holder, syncs_answer, syncs_each_event, wait_held

WRITERS = 30
ROWS = 400                  # fill several relay logs
RELAY_LOG_BYTES = 16384     # full several times a second


def wait_for_rows(lab, application):
    began = time.monotonic()
    lab.wait_until(lambda: acknowledged_since(application, began) >= ROWS, 60, f"{ROWS} more rows to be acknowledged", interval=0.1)


def cut(lab, replicas, disturb=lambda stack, application: None, rotates=True):
    """Cuts the power of all nodes, just after `disturb`. Returns the application's log."""
    with contextlib.ExitStack() as stack, lab.start_writers(writers=WRITERS) as application:
        application.wait_for_ack()
        for name in replicas:
            lab.sql(name, f"SET GLOBAL max_relay_log_size = {RELAY_LOG_BYTES if rotates else 1 << 30}")
        wait_for_rows(lab, application)       # the appliers remove files meanwhile
        for name in replicas:
            stack.enter_context(contextlib.closing(lab.session(name))).cursor().execute("LOCK TABLES lab.writes READ")
        wait_for_rows(lab, application)
        disturb(stack, application)
        with concurrent.futures.ThreadPoolExecutor() as pool:
            list(pool.map(lambda node: node.power_off(True), lab.nodes))
        return application.stop()


def go_on_without(lab, primary, replicas):
    """Boots all other nodes. Returns the one that is promoted, without a person."""
    boot(lab, *(node for node in lab.nodes if node.name != primary))
    check(wait_for_verdict(lab, replicas), "the replicas wait for the old primary")
    return next(name for name in replicas if is_writable(lab, name))


def survives(lab, disturbance=None, held=True):
    """Expects that the new primary has every acknowledged row and takes writes while the old one is off, and that no loss is reported."""
    primary = wait_whole(lab)
    replicas = [name for name in lab.database_names() if name != primary]
    if held:
        wait_held(lab, replicas)
    log = cut(lab, replicas, lambda stack, application: disturbance and disturbance(lab, replicas, stack, application))
    promoted = go_on_without(lab, primary, replicas)
    judge_data(lab, log, [promoted])
    some_writes(lab)
    check(ALERT not in systole(lab, promoted, "metrics")[1], "a loss is reported")
    boot(lab, primary)
    wait_whole(lab)
    judge_data(lab, log)
    return f"acknowledged {len(log.acked)}, lost 0"


def by_default(lab):
    """It asks for no holder, so that it can run with any release."""
    return survives(lab, held=False)


def rules_are_flushed(lab, replicas, _stack, application):
    for name in replicas:
        lab.node(name).run(["nft", "flush", "ruleset"], check=True)
        check(not lab.node(name).run(["nft", "delete", "table", "inet", TABLE]).ok, f"the table of {name} could be deleted")
    application.wait_for_ack(after=time.monotonic() + 0.3)


def processes_are_killed(lab, replicas, _stack, _application):
    """The rules are flushed too, while no process is left that could notice."""
    for name in replicas:
        lab.node(name).run("pkill -STOP systole-; pkill -KILL systole-; nft flush ruleset", check=True)
    time.sleep(0.5)


def syncs_fail(lab, replicas, stack, _application):
    """On each replica one sync fails. Later ones succeed without the data, as they do on Linux."""
    for name in replicas:
        lab.node(name).run(f"kill -STOP {SYNCER}", check=True)
        stack.enter_context(syncs_answer(lab, name, "error=EIO:when=1"))
    time.sleep(0.5)


def without_sync(lab):
    """Shows that these tests can fail: with the holders' syncs taken out, the same power cut loses acknowledged rows."""
    primary, *replicas = whole(lab)
    wait_held(lab, replicas)

    def take_out(stack, application):
        for name in replicas:
            lab.node(name).run(f"kill -STOP {SYNCER}", check=True)
            stack.enter_context(syncs_answer(lab, name, "retval=0"))
        application.wait_for_ack(after=time.monotonic() + 1)
    log = cut(lab, replicas, take_out, rotates=False)
    missing = log.lost(lab.rows(go_on_without(lab, primary, replicas)))
    check(missing, "every row is there: the lab's power cut shows nothing")
    return f"lost {len(missing)} of {len(log.acked)}"


def without_queue(lab):
    replicas = others(lab, wait_whole(lab))
    says(lab, replicas[0], "commits are slow: this replica syncs each event, and not each group, because the kernel")
    check(all(syncs_each_event(lab, name) and not holder(lab, name) for name in replicas), "a replica leaves the sync to a holder")
    return survives(lab, held=False)


def in_a_row(count):
    return [(f"power cut {number} of all nodes loses nothing, and needs no person", by_default) for number in range(1, count + 1)]


def of_kind(kind):
    return [(f"a power cut of {kind} loses nothing", survives)]


def just_after(what, disturbance):
    return f"a power cut just after {what} loses nothing", lambda lab: survives(lab, disturbance)


DISTURBED = [just_after("a flush of the rules", rules_are_flushed), just_after("a kill of Systole's processes", processes_are_killed),
             just_after("a failed sync", syncs_fail),
             ("with the sync taken out, a power cut loses rows", without_sync)]      # last: the old primary has diverged
WITHOUT_QUEUE = [("without a queue, the server syncs each event, and systole says why commits are slow", without_queue)]
