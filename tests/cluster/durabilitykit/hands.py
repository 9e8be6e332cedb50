"""What people do to running servers, and what a former primary brings back."""
import re
import threading
import time

from suite import Trial, check, check_law, check_time, judge_data, read_log

from .look import PRIMARY_S, REPLICA_S, break_server, mend_all, others, set_parameters, wait_acknowledging, wait_whole, words

ASYNCHRONOUS = {"mariadb": ["SET GLOBAL rpl_semi_sync_slave_enabled = 0", "STOP SLAVE IO_THREAD", "START SLAVE IO_THREAD"],
                "mysql": ["SET GLOBAL rpl_semi_sync_replica_enabled = 0", "STOP REPLICA IO_THREAD", "START REPLICA IO_THREAD"]}


def time_until(lab, name, query, wanted, timeout, what):
    started = time.monotonic()
    lab.wait_until(lambda: lab.sql(name, query) == [[wanted]], timeout, what, interval=0.05)
    return time.monotonic() - started


def opened_replica(lab):
    """Somebody makes a replica writable: it is closed again within two monitors."""
    primary = wait_whole(lab)
    closed = "super_read_only" if lab.flavour.name == "mysql" else "read_only"
    took = {}
    for name in others(lab, primary):
        lab.sql(name, words(lab)["open"])
        took[name] = time_until(lab, name, f"SELECT @@GLOBAL.{closed}", "1", 20, f"{name} to be closed again")
    figures = ", ".join(f"{name} after {seconds:.1f} s" for name, seconds in took.items())
    check_time(max(took.values()), 2 * REPLICA_S, "to close a replica")
    check(lab.wait_settled(60, failures_ok=True) == primary, "the role has moved")
    return "closed again: " + figures


def semisync_off(lab):
    """Somebody switches semi-sync off, on the primary and on a replica."""
    primary = wait_whole(lab)
    took = {}
    for name, part, limit in ((primary, "source", 2 * PRIMARY_S), (others(lab, primary)[0], "replica", 2 * REPLICA_S)):
        variable = words(lab)[part]
        lab.sql(name, f"SET GLOBAL {variable} = 0")
        took[name] = time_until(lab, name, f"SELECT @@GLOBAL.{variable}", "1", 20, f"{variable} of {name} to be on again")
        check_time(took[name], limit, f"{variable} of {name} to be on again")
    status = f"SELECT VARIABLE_VALUE FROM {'performance_schema' if lab.flavour.name == 'mysql' else 'information_schema'}.global_status " \
             f"WHERE VARIABLE_NAME = '{words(lab)['replica_status']}'"
    time_until(lab, others(lab, primary)[0], status, "ON", 10, "the replica to acknowledge again")
    # The same with the variables under which it would acknowledge by itself, sooner or later.
    for variable, wrong, right in words(lab)["lossless"]:
        lab.sql(primary, f"SET GLOBAL {variable} = {wrong}")
        took[variable] = time_until(lab, primary, f"SELECT @@GLOBAL.{variable}", right, 20, f"{variable} to be {right} again")
        check_time(took[variable], 2 * PRIMARY_S, f"{variable} to be {right} again")
    return ", ".join(f"{name} after {seconds:.1f} s" for name, seconds in took.items())


def copies(lab, name):
    """How often a node was filled."""
    return lab.node(name).run(["cat", "/var/lib/systole/db/worker.log"]).stdout.count("provisioning: copies from")


def expect_cut(lab, name, most, copies_before):
    """What nobody had received was cut off and kept, and no copy of all data was needed."""
    shell = lab.node(name).run
    newest = shell(["sh", "-c", "ls -d /var/lib/systole/db/set-aside-* | tail -n 1"]).stdout.strip()
    gtids = [gtid for gtid in shell(["cat", newest + "/gtids"]).stdout.strip().split(",") if gtid]
    check(0 < len(gtids) <= most, f"{name}: {len(gtids)} transactions in {newest or 'no directory'} were set aside, {most} had no answer")
    kept = shell(["sh", "-c", f"{lab.flavour.client.replace('mariadb', 'mysql')}binlog {newest}/binlog.*"])
    check(kept.ok and all(gtid in kept.stdout for gtid in gtids), f"{newest} is no binary log that holds what was cut off: {kept.stderr.strip()}")
    check(copies(lab, name) == copies_before, f"{name} was filled again after all")


def unacknowledged_tail(lab):
    """A primary with commits that nobody has received is killed; it comes back, and what nobody was promised is gone or everywhere."""
    with Trial(lab, expect_move=True) as trial:
        copies_before = copies(lab, trial.before)
        inside = lab.start_writers(at=trial.before, host="127.0.0.1", period_ms=20)
        try:
            inside.wait_for_ack()
            lab.fault("block-replication", trial.before)
            time.sleep(0.25)                            # too short to go alone
            lab.fault("kill-mysqld", trial.before)
            lab.wait_until(lambda: lab.primary() not in (None, trial.before), 60, "another node to be promoted")
            lab.fault("clear-block-replication", trial.before)
        finally:
            inside.terminate()
    inner = read_log(inside.path)
    judge_data(lab, inner)
    kept = lab.rows(trial.after)
    sent = sorted(inner.unknown)
    check(sent, "no write was under way when the primary was killed: the test has shown nothing")
    if lab.flavour.name == "mysql":
        expect_cut(lab, trial.before, len(sent) + len(trial.log.unknown), copies_before)
    return f"{trial.note}; {len(sent)} writes without an answer, {len(set(sent) & kept)} of them are there, on all nodes"


def received_not_applied(lab):
    """What was acknowledged is in the replicas' relay logs only; their servers are killed, and the primary does not come back."""
    primary = wait_whole(lab)
    replicas = others(lab, primary)
    with Trial(lab, expect_move=True) as trial:
        locks = [threading.Thread(target=lab.sql, args=(name, "FLUSH TABLES WITH READ LOCK; SELECT SLEEP(60)", 90, False))
                 for name in replicas]
        try:
            for lock in locks:
                lock.start()
            time.sleep(1)
            locked = time.monotonic()
            trial.application.wait_for_ack(after=locked + 1)
            held = {name: lab.rows(name) for name in replicas}
            break_server(lab, primary)
            for name in replicas:
                lab.fault("kill-mysqld", name)
            for lock in locks:
                lock.join()
            log = read_log(trial.application.path)
            fewest = min(len(log.lost(rows)) for rows in held.values())
            check(fewest > 0, "the replicas had applied everything: the test would show nothing")
            lab.wait_until(lambda: lab.primary() in replicas, 60, "a replica to be promoted")
            trial.application.wait_for_ack(after=time.monotonic(), timeout=30)
            lost = log.lost(lab.rows(lab.wait_settled(60, nodes=replicas, failures_ok=True)))
            check_law(not lost, f"{len(lost)} acknowledged writes are missing on the new primary: {lost[:5]}")
        finally:
            mend_all(lab)
    return f"{trial.note}; {fewest} acknowledged writes were in relay logs only"


def lost_relay_log(lab):
    """A power cut may leave a replica's notes, and not the files of which they speak: it replicates again."""
    primary = wait_whole(lab)
    name = others(lab, primary)[0]
    with Trial(lab, expect_move=False) as trial:
        try:
            break_server(lab, name)
            lab.node(name).run(["sh", "-c", f"rm {lab.datadir}/*relay-bin.0*"], check=True)
        finally:
            mend_all(lab)
        wait_acknowledging(lab)
    return trial.note


def hands_off(lab, wanted):
    lab.on_live_node(["crm_attribute", "--type", "crm_config", "--name", "maintenance-mode", "--update", "true" if wanted else "false"])


def acknowledge_nothing(lab, name):
    """A replica receives, and does not say so. MySQL keeps no password: whoever starts the receiver gives it."""
    stopping = ASYNCHRONOUS[lab.flavour.name]
    if lab.flavour.name == "mysql":
        text = lab.node(name).run(["sed", "-n", "/replication/,/^$/p", "/etc/systole/credentials"], check=True).stdout
        user, password = (re.search(rf"{word} *= *(\S+)", text)[1] for word in ("user", "password"))
        stopping = [*stopping[:-1], f"{stopping[-1]} USER = '{user}' PASSWORD = '{password}'"]
    for statement in stopping:
        lab.sql(name, statement)


def heard_before(lab):
    """All clients wait, and both replicas have everything already: nobody writes anything new that they could acknowledge."""
    primary = wait_whole(lab)
    client = threading.Thread(target=lab.sql, args=(primary, "INSERT INTO lab.writes VALUES (-7, 0, 'heard before')", 120, False))
    set_parameters(lab, durability="majority")
    hands_off(lab, True)
    try:
        for name in others(lab, primary):
            acknowledge_nothing(lab, name)
        client.start()
        for name in others(lab, primary):
            time_until(lab, name, "SELECT COUNT(*) FROM lab.writes WHERE id = -7", "1", 20, f"{name} to have the row")
        check(client.is_alive(), "the commit did not wait: the test has shown nothing")
        began = time.monotonic()
    finally:
        hands_off(lab, False)
    try:
        lab.wait_until(lambda: not client.is_alive(), 60, "the commit to end", interval=0.1)
        took = time.monotonic() - began
        check(lab.primary() == primary, "the role has moved")
    finally:
        set_parameters(lab, durability=None)
        lab.sql(lab.wait_settled(60, failures_ok=True), "DELETE FROM lab.writes WHERE id = -7", 60)
    return f"the commit ended {took:.1f} s after the monitors were back"


TESTS = [
    ("all clients wait for replicas that have everything", heard_before),
    ("the files of a replica's relay log are lost", lost_relay_log),
    ("acknowledged and not yet applied: all servers are killed, the primary stays away", received_not_applied),
    ("a replica made writable by hand", opened_replica),
    ("semi-sync switched off by hand", semisync_off),
    ("a former primary with an unacknowledged tail", unacknowledged_tail),
]
