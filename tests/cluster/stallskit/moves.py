"""Switchovers whose target stalls, and primaries that must be left alone."""
import concurrent.futures
import contextlib
import signal
import time

from suite import Trial, check
from commandkit.ask import plain, systole
from durabilitykit.look import others
from incidents import Incidents
from labkit import process
from upkeepkit.command import ends, ready

STONITH_ADMIN = "/usr/sbin/stonith_admin"


def target_of(lab, primary):
    """Returns a replica that has not just refused a switchover."""
    return lab.wait_until(lambda: [name for name in others(lab, primary) if "a healthy replica" in systole(lab, name, "why", name)[1]], 30, "a target")[0]


def until_read_only(lab, name):
    with contextlib.closing(lab.session(name)) as session, session.cursor() as cursor:
        def closed():
            try:
                cursor.execute("SELECT @@GLOBAL.read_only")
            except session.Error:       # the demotion has killed it
                return True
            return cursor.fetchone()[0] == "1"
        lab.wait_until(closed, 20, "the primary to be read-only", interval=0.002)


def target_stalls(lab, fault):
    """The target gets a fault between the demotion and the election, and keeps it until clients write again."""
    target = target_of(lab, ready(lab))
    executor = lab.node(target).processes("pacemaker-execd")[0]
    with Trial(lab) as trial, concurrent.futures.ThreadPoolExecutor() as pool:
        command = pool.submit(systole, lab, trial.before, "switchover", "--to", target)
        until_read_only(lab, trial.before)
        process.send(executor, signal.SIGSTOP)
        lab.fault(fault, target)
        process.send(executor, signal.SIGCONT)
        try:
            trial.application.wait_for_ack(after=time.monotonic(), timeout=15)
            text = plain(command.result()[1])
        finally:
            lab.fault("clear-disk-full", target)
        check("could write for" in text, f"the pause is not reported: {text}")
        lab.fault("kill-node", target)      # after a full disk, its server would sleep for a minute
    return f"{text}; {trial.note}"


def target_dies(lab):
    """The new primary's server dies while the command waits for the history, which a slow stonith_admin holds up."""
    target = target_of(lab, ready(lab))
    lab.node(target).run(f"printf '#!/bin/sh\\nsleep 8\\n' > /tmp/slow; chmod +x /tmp/slow; mount --bind /tmp/slow {STONITH_ADMIN}", check=True)
    with Trial(lab) as trial, concurrent.futures.ThreadPoolExecutor() as pool:
        command = pool.submit(systole, lab, trial.before, "switchover", "--to", target)
        until_read_only(lab, trial.before)
        trial.application.wait_for_ack(after=time.monotonic() + 0.5)
        lab.fault("kill-mysqld", target)
        status, text = command.result()
        lab.node(target).run(f"umount -l {STONITH_ADMIN}", check=True)
        check(status == 1 and "could write for" in plain(text), f"status {status}: {text}")
    return f"{plain(text)}; {trial.note}"


def marker_stalls(lab):
    primary = ready(lab)
    target = target_of(lab, primary)
    lab.sql(target, "SET GLOBAL binlog_commit_wait_count = 1000, GLOBAL binlog_commit_wait_usec = 300000000")
    text = ends(lab, primary, 1, f"is the primary now, and not {target}", "switchover", "--to", target)
    with lab.start_writers() as application:
        application.wait_for_ack()
    ready(lab)
    lab.cleanup()
    return plain(text)


def privileged_job(lab):
    """A job of root's on the socket writes with pauses. Without the plugin it would pass read_only."""
    primary = ready(lab)
    target = target_of(lab, primary)
    lab.sql(primary, "CREATE TABLE lab.job (n SERIAL)")
    with Trial(lab, expect_move=True) as trial, concurrent.futures.ThreadPoolExecutor() as pool, contextlib.closing(lab.session(primary)) as job:
        command = pool.submit(ends, lab, primary, 0, "is the primary now", "switchover", "--to", target)
        with contextlib.suppress(job.Error):
            while not command.done():
                job.cursor().execute("INSERT INTO lab.job VALUES ()")
                time.sleep(0.2)
        command.result()
    return trial.note


def replica_reconnects(lab):
    """After so long, the old connection's next retransmission is many seconds away."""
    primary = ready(lab)
    name, incidents = others(lab, primary)[0], Incidents(lab)
    lab.fault("block-replication", name, primary)
    time.sleep(30)
    lab.fault("clear-block-replication", name)
    time.sleep(15)
    check(ready(lab) == primary and not incidents.unexpected(), f"the healthy primary was replaced: {incidents.unexpected()}")


TESTS = [("a replica reconnects to an idle primary after a long silence", replica_reconnects, "mariadb"),
         ("the target's marker stalls", marker_stalls, "mariadb"),
         ("the target's disk fills up in a switchover", lambda lab: target_stalls(lab, "disk-full")),
         ("the target's server freezes in a switchover", lambda lab: target_stalls(lab, "stop-mysqld")),
         ("the target dies just after its promotion", target_dies),
         ("a privileged job writes through a switchover", privileged_job, "mariadb")]
