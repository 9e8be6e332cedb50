"""What a copy mends, and what crm_mon shows meanwhile."""
import os
import re
import time
from concurrent.futures import ThreadPoolExecutor

from suite import Trial, check, check_law
from durabilitykit.hands import copies
from durabilitykit.look import mode, others, record, set_parameters, wait_acknowledging, wait_whole

from .data import (COPY_S, PASS_READ_ONLY, STOP_RECEIVER, asides, copied_by, data_mb, diverge, expect_everything, fill, recipient_and_donor, said,
                   schema_is_there, state_word, wait_refilled, worker_is_there, worker_log, write_on)
from .purge import standby

HERE = os.path.dirname(os.path.realpath(__file__))
DATA_MB = 150
LITTLE_MB = 40
RATE_MB = 10            # per second: slow enough for the monitors to see it
ELECTION_S = 60         # with a crashed server that starts again
STEPS = 3               # that must be seen of ten
SKIPPED = "has skipped a transaction"
GROUP = "SET GLOBAL binlog_commit_wait_count = {}, GLOBAL binlog_commit_wait_usec = {}"


# What is written on the replica alone and not into its binary log, and what the primary then writes; the error that the replica meets.
# As rows: a statement that finds no row on the replica is no error there.
CLASHES = {
    "1062": ("INSERT INTO lab.clash VALUES (2, 'here')", "INSERT INTO lab.clash VALUES (2, 'there')"),
    "1032": ("DELETE FROM lab.clash WHERE id = 1", "UPDATE lab.clash SET who = 'there' WHERE id = 1"),
}


def clash(lab, name, trial, number):
    lab.expect_failure(name)
    before = copies(lab, name)
    here, there = CLASHES[number]
    write_on(lab, name, f"SET SESSION sql_log_bin = 0; {here}")
    lab.sql(trial.before, f"SET SESSION binlog_format = 'ROW'; {there}")
    started = time.monotonic()
    lab.wait_until(lambda: copies(lab, name) > before or said(lab, name), COPY_S, f"{name} to be filled again after error {number}", interval=0.2)
    wait_acknowledging(lab, COPY_S)
    took = time.monotonic() - started
    rows = [lab.sql(node, "SELECT id, who FROM lab.clash ORDER BY id") for node in lab.nodes]
    check_law(all(found == rows[0] for found in rows), f"lab.clash differs: {rows}")
    check(f"error {number}" in worker_log(lab, name), f"{name} was filled again, but not for error {number}: {worker_log(lab, name)[-500:]}")
    check_law(lab.node(name).run(f"ls {lab.datadir}/.systole-damaged/*/lab/clash.ibd").ok, f"the old rows of {name} are gone")
    lab.node(name).run(f"rm -r {lab.datadir}/.systole-damaged", check=True)
    return took


def divergence(number):
    def test(lab):
        primary = wait_whole(lab)
        lab.sql(primary, "CREATE TABLE IF NOT EXISTS lab.clash (id INT PRIMARY KEY, who VARCHAR(10)); DELETE FROM lab.clash; "
                         "INSERT INTO lab.clash VALUES (1, 'all')")
        wait_whole(lab)
        lab.wait_in_sync()
        with Trial(lab, expect_move=False, settle=COPY_S) as trial:
            took = clash(lab, others(lab, trial.before)[0], trial, number)
        return f"in sync {took:.1f} s after the primary's write; {trial.note}"
    return test


def own_transaction(lab):
    """The replica's own transaction is in its binary log; on MariaDB the next one of the primary is then out of order (1950). It was the primary
    before: what it wrote then everybody has, and it is not set aside."""
    name = wait_whole(lab)
    lab.fault("kill-mysqld", name)
    lab.wait_until(lambda: lab.primary() not in (None, name), ELECTION_S, "another primary")
    check(wait_whole(lab) != name, f"{name} is the primary again")
    with Trial(lab, expect_move=False, settle=COPY_S) as trial:
        before = copies(lab, name)
        started = time.monotonic()
        wait_refilled(lab, name, diverge(lab, name, noticed_at_once=False))
        took = time.monotonic() - started
    check(copies(lab, name) > before, f"{name} came back without a copy")
    kept = lab.node(name).run("cat $(ls -d /var/lib/systole/db/set-aside-* | tail -n 1)/gtids")
    check(kept.ok and kept.stdout.strip(), f"what only {name} had was not set aside: {kept.stderr.strip()}")
    logs = lab.node(name).run("ls $(ls -d /var/lib/systole/db/set-aside-* | tail -n 1)").stdout.split()
    check(len(logs) == 3 and {"gtids", "written"} < set(logs), f"not just the last binary log and its two notes were saved: {logs}")
    return f"in sync {took:.1f} s after it; set aside: {kept.stdout.strip()[:80]}; {trial.note}"


def harmless_on_both(lab):
    """An administrator sees to both replicas at once, which gives each a transaction that nobody else has; MySQL's refuses to optimize. Neither is emptied for that, and
    then one of them has to take over."""
    wait_whole(lab)
    with Trial(lab, settle=COPY_S) as trial:
        names = others(lab, trial.before)
        before = {name: copies(lab, name) for name in names}
        skips = {name: worker_log(lab, name).count(SKIPPED) for name in names}
        for name in names:
            lab.sql(name, f"{'' if lab.flavour.name == 'mysql' else 'OPTIMIZE TABLE systole.mark; '}FLUSH PRIVILEGES; {STOP_RECEIVER[lab.flavour.name]}")
        started = time.monotonic()
        for name in names:
            lab.wait_until(lambda name=name: "change no data" in worker_log(lab, name) or copies(lab, name) > before[name], COPY_S,
                           f"{name} to forget the numbers of its own", interval=0.2)
        skipped = {name for name in names if worker_log(lab, name).count(SKIPPED) > skips[name]}       # by chance: see skipped_in_group()
        lab.expect_failure(*skipped)
        wait_acknowledging(lab)
        took = time.monotonic() - started
        lab.wait_until(lambda: all(mode(record(lab, node)) == "majority" for node in lab.nodes), 60, "a failover to be possible again")
        trial.application.wait_for_ack(after=time.monotonic())
        lab.fault("kill-node", trial.before)
    for name in set(names) - skipped:
        check(copies(lab, name) == before[name], f"{name} was filled again for an OPTIMIZE: {worker_log(lab, name)[-500:]}")
    return f"both acknowledged again after {took:.1f} s; {trial.note}"


def skip_one(lab, primary, name, errant="FLUSH PRIVILEGES"):
    """MariaDB: a statement on the replica takes the number of a transaction that waits to be applied. That one fails, the others of its
    group commit, and the position passes them all."""
    lab.sql(primary, "CREATE TABLE lab.grouped (id INT PRIMARY KEY)")
    lab.wait_in_sync()
    waiting = "SELECT COUNT(*) FROM information_schema.processlist WHERE state = 'Waiting for table metadata lock'"
    applier = "SELECT id FROM information_schema.processlist WHERE command = 'Slave_SQL'"
    thread = lab.sql(name, applier, check=False).stdout
    with lab.session(name) as session:
        session.query("LOCK TABLES lab.grouped READ")
        lab.sql(primary, GROUP.format(8, 2000000))
        with ThreadPoolExecutor(8) as pool:
            list(pool.map(lambda row: lab.sql(primary, f"INSERT INTO lab.grouped VALUES ({row})"), range(8)))
        lab.sql(primary, GROUP.format("DEFAULT", "DEFAULT"))
        lab.wait_until(lambda: int(lab.sql(name, waiting)[0][0]) >= 5, 10, "appliers to wait", interval=0.05)
        lab.sql(name, f"{PASS_READ_ONLY['mariadb']}; {errant}; " + GROUP.format(5, 2000000))
    lab.wait_until(lambda: lab.sql(name, applier, check=False).stdout != thread, 20, "the applier to fail")


def expect_skipped_row(lab, primary, name):
    lab.sql(primary, "INSERT INTO lab.grouped VALUES (8)")
    lab.wait_until(lambda: lab.sql(name, "SELECT id FROM lab.grouped WHERE id = 8", check=False).stdout == "8\n", COPY_S, f"{name} to replicate again")
    wait_whole(lab, COPY_S)
    lab.wait_in_sync()
    found = lab.sql(name, "SELECT COUNT(*) FROM lab.grouped")
    lab.sql(primary, "DROP TABLE lab.grouped")
    check_law(found == [["9"]], f"{name} is in sync, and has {found[0][0]} of 9 rows")


def skipped_in_group(lab):
    primary = wait_whole(lab)
    name = others(lab, primary)[0]
    before = worker_log(lab, name).count(SKIPPED)
    skip_one(lab, primary, name)
    expect_skipped_row(lab, primary, name)
    check(worker_log(lab, name).count(SKIPPED) > before, "the server has skipped nothing: the test shows nothing")


def skips_logged(lab, name):
    """Counts the errant GTIDs that MariaDB's own log shows its position to have passed, after a transaction had failed for them."""
    runs = lab.node(name).run("cat /var/log/mysql/error.log", check=True).stdout.split("Slave SQL thread initialized")
    return sum(any(int(position) > int(errant) for position in re.findall(r"stopped .*GTID position '\d+-\d+-(\d+)", run))
               for run in runs for errant in set(re.findall(r"with existing GTID \d+-\d+-(\d+)", run)))


def table_in_memory(lab):
    """A server that has started again writes into its own binary log that such a table is empty now. Only if MariaDB skips a transaction
    for that, as in skip_one(), does it need a copy."""
    primary = wait_whole(lab)
    name = others(lab, primary)[0]
    lab.sql(primary, "CREATE TABLE lab.scratch (id INT PRIMARY KEY) ENGINE=MEMORY")
    lab.wait_in_sync()
    before, skips = copies(lab, name), skips_logged(lab, name)
    with Trial(lab, expect_move=False, settle=COPY_S) as trial:
        for _ in range(2):      # the second start compares what the first one has written
            lab.fault("kill-mysqld", name)
            lab.wait_until(lambda: lab.sql(name, "SELECT COUNT(*) FROM lab.scratch", check=False).ok, COPY_S, f"{name} to run again")
            wait_acknowledging(lab, COPY_S)
        lab.sql(primary, "DROP TABLE lab.scratch")
    made, skipped = copies(lab, name) - before, skips_logged(lab, name) - skips
    check(made <= skipped, f"{name} was filled again for an empty table, {made} times after {skipped} skips: {worker_log(lab, name)[-1500:]}")
    return f"{skipped} skips, {made} copies; {trial.note}"


def own_files(lab):
    name = others(lab, wait_whole(lab))[0]
    lab.node(name).run(f"echo {name} > {lab.datadir}/own-cert.pem && chown mysql: {lab.datadir}/own-cert.pem", check=True)
    note = divergence("1062")(lab)
    found = lab.node(name).run(f"cat {lab.datadir}/own-cert.pem && rm {lab.datadir}/own-cert.pem")
    check(found.stdout.strip() == name, f"the certificate of {name} is gone: {found.stderr}")
    return note


def mounted_over(lab):
    """The disk comes when a server runs in the directory below it, which needs a copy. The data on the disk need none."""
    name = others(lab, wait_whole(lab))[0]
    node, before = lab.node(name), copies(lab, name)
    standby(lab, name, True)
    node.run(f"cp -a --sparse=always {lab.datadir} /mnt/late && touch /mnt/late/of-the-disk", timeout=COPY_S, check=True)
    standby(lab, name, False)
    wait_acknowledging(lab)
    node.run(f"mount --bind /mnt/late {lab.datadir}", check=True)
    try:
        wait_refilled(lab, name, diverge(lab, name))
        check(copies(lab, name) == before and node.run(f"test -e {lab.datadir}/of-the-disk").ok,
              f"the data on the disk of {name} were replaced: {worker_log(lab, name)[-500:]}")
    finally:
        standby(lab, name, True)
        node.run(f"umount {lab.datadir} && rm -r /mnt/late", check=True)
        standby(lab, name, False)
    lab.wait_until(lambda: copies(lab, name) > before, COPY_S, f"what is below the disk of {name} to be filled again")
    wait_acknowledging(lab, COPY_S)


def own_on_both(lab):
    """Both replicas have a table of their own at the same moment. They are filled, and never both at once: with one of them and the crashed
    primary there must be an election."""
    wait_whole(lab)
    with Trial(lab, expect_move=False, settle=COPY_S) as trial:
        names = others(lab, trial.before)
        before = {name: copies(lab, name) for name in names}
        schemas = {name: diverge(lab, name) for name in names}

        def filled():
            given_up = [name for name in names if copies(lab, name) > before[name] or asides(lab, name)]
            left = [name for name in names if schema_is_there(lab, name, schemas[name])]
            check(len([name for name in given_up if worker_is_there(lab, name)]) < 2, f"{names} have given their data up together")
            return not left and len(given_up) == len(names)
        lab.wait_until(filled, 2 * COPY_S, "both replicas to be filled again", interval=0.2)
        wait_acknowledging(lab, COPY_S)
    return trial.note


def own_in_an_election(lab):
    """The primary's server is killed when a replica has a transaction of its own and, on MariaDB, can apply nothing after it. The primary's node
    lives: with its report there are enough without the replica's. Without the rule nobody is promoted before an operator decides."""
    wait_whole(lab)
    with Trial(lab, settle=COPY_S) as trial:
        name = others(lab, trial.before)[0]
        diverge(lab, name, noticed_at_once=False)
        trial.application.wait_for_ack(after=time.monotonic())
        lab.fault("kill-mysqld", trial.before)
        trial.application.wait_for_ack(after=time.monotonic(), timeout=ELECTION_S)
    return trial.note


def halves_beside_the_primary(lab):
    """Both replicas hold half a copy when the primary dies. They have no report, and without one nobody is elected."""
    wait_whole(lab)     # a copy of an earlier test that still ends would take the mark away
    with Trial(lab) as trial:
        lab.expect_failure(*others(lab, trial.before))
        before = {node.name: copies(lab, node.name) for node in lab.nodes}
        word = "REPLICA" if lab.flavour.name == "mysql" else "SLAVE"
        for name in others(lab, trial.before):
            lab.node(name).run(["sh", "-c", f"echo half > {lab.datadir}/.systole-filling"], check=True)
            lab.sql(name, f"STOP {word}; RESET {word} ALL")
        lab.fault("kill-mysqld", trial.before)
    for name in others(lab, trial.after):
        check(copies(lab, name) > before[name], f"{name} was not filled again")
    check(trial.after == trial.before, f"{trial.after} is the primary, which had half a copy")
    return trial.note


def without_clone(lab):
    """CLONE is refused, and what is installed on all nodes serves instead: on MySQL a stand-in for xtrabackup."""
    primary = wait_whole(lab)
    fill(lab, LITTLE_MB)
    account = lab.sql(primary, "SELECT user FROM mysql.user WHERE host = '%' AND repl_slave_priv = 'Y' LIMIT 1")[0][0]
    for node in lab.nodes:
        for program in ("xtrabackup", "xbstream"):
            with open(os.path.join(HERE, program), encoding="ascii") as file:
                node.run(f"cat > /usr/bin/{program} && chmod 755 /usr/bin/{program}", stdin=file.read(), check=True)
    lab.sql(primary, f"REVOKE BACKUP_ADMIN ON *.* FROM '{account}'@'%'")
    try:
        lab.wait_in_sync()
        with Trial(lab, expect_move=False, settle=COPY_S) as trial:
            name = others(lab, primary)[0]
            before = copies(lab, name)
            wait_refilled(lab, name, diverge(lab, name))
        check(copies(lab, name) > before, f"{name} came back without a copy")
    finally:
        lab.sql(lab.primary() or primary, f"GRANT BACKUP_ADMIN ON *.* TO '{account}'@'%'")
        for node in lab.live_nodes():
            node.run("rm -f /usr/bin/xtrabackup /usr/bin/xbstream")
    megabytes, seconds = copied_by(worker_log(lab, name))
    expect_everything(lab)
    return f"{name} was filled with files, {megabytes:.0f} MB in {seconds:.1f} s; {trial.note}"


def damaged_files(lab):
    """The disk has lost parts of InnoDB's own files while the server was down."""
    wait_whole(lab)
    with Trial(lab, expect_move=False, settle=COPY_S) as trial:
        name = others(lab, trial.before)[0]
        before = copies(lab, name)
        files = ["ibdata1", "mysql.ibd"] if lab.flavour.name == "mysql" else ["ibdata1"]
        write = "; ".join(f"dd if=/dev/urandom of={lab.datadir}/{file} bs=16k seek=1 count=60 conv=notrunc" for file in files)
        lab.fault("kill-mysqld", name)
        lab.node(name).run(write, check=True)
        started = time.monotonic()
        lab.wait_until(lambda: copies(lab, name) > before or said(lab, name), COPY_S, f"{name} to be filled again", interval=0.2)
        wait_acknowledging(lab, COPY_S)
        took = time.monotonic() - started
    kept = lab.node(name).run(f"ls {lab.datadir}/.systole-damaged/*/ibdata1").stdout.strip()
    check(kept, f"the damaged files of {name} were not kept")
    lab.node(name).run(f"rm -r {lab.datadir}/.systole-damaged", check=True)
    return f"in sync {took:.1f} s after it; kept: {kept}; {trial.note}"


def percent(lab):
    """Slowed down, a copy can be watched: the node's attribute goes up in steps of ten, and is a replica's again at the end."""
    primary = wait_whole(lab)
    fill(lab, DATA_MB)
    set_parameters(lab, provision_rate=str(RATE_MB))
    try:
        wait_whole(lab)
        name = recipient_and_donor(lab)[0]
        schema = diverge(lab, name)
        seen = watch_percent(lab, name, primary)
        wait_refilled(lab, name, schema)
    finally:
        set_parameters(lab, provision_rate=None)
    wait_whole(lab)
    expect_everything(lab)
    check(seen == sorted(seen), f"the percent did not only go up: {seen}")
    check(all(step % 10 == 0 for step in seen), f"the percent did not go in steps of ten: {seen}")
    check(len(seen) >= STEPS, f"of a copy of {data_mb(lab, name):.0f} MB with {RATE_MB} MB/s crm_mon showed only {seen} percent")
    lab.wait_until(lambda: not asides(lab, name) or f"{asides(lab, name)}", 60, f"{name} to remove what the copy has replaced")
    return f"crm_mon showed {seen} percent of a copy with {RATE_MB} MB/s"


def watch_percent(lab, name, primary):
    """The steps that crm_mon has shown for the node, until it has its copy."""
    before, seen = copies(lab, name), []

    def ended():
        now = lab.primary()
        check(now == primary, f"the role went from {primary} to {now}, though only provision_rate was changed")
        found = re.fullmatch(r"provisioning (\d+)%", state_word(lab, name))
        if found and int(found[1]) not in seen[-1:]:
            seen.append(int(found[1]))
        log = worker_log(lab, name)
        return copies(lab, name) > before and re.search(r"worker: done", log[log.rfind("provisioning: copies from"):])
    lab.wait_until(lambda: bool(ended()) or said(lab, name), COPY_S, f"{name} to be filled again", interval=0.3)
    return seen


def tests(server):
    """MariaDB has no CLONE: there files are what comes first."""
    return TESTS + ([("where CLONE is refused, xtrabackup copies files", without_clone)] if server == "mysql" else
                    [("a replica that has skipped a transaction for a FLUSH is rebuilt", skipped_in_group)])


TESTS = [
    ("an errant transaction is mended by a copy", own_transaction),
    ("both replicas are optimized, and then the primary is lost", harmless_on_both),
    ("both replicas have diverged at once, and are filled one after the other", own_on_both),
    ("the primary dies while a replica has an errant transaction", own_in_an_election),
    ("both replicas hold half a copy when the primary dies", halves_beside_the_primary),
    ("a table in memory and a restart need no copy, unless the server skips a transaction", table_in_memory),
    ("a node keeps its certificates when it is filled again", own_files),
    ("a disk that is mounted over a running server is not replaced by a copy", mounted_over),
    ("error 1062 on a replica is mended by a copy", divergence("1062")),
    ("error 1032 on a replica is mended by a copy", divergence("1032")),
    ("files that are damaged are replaced by a copy, and kept", damaged_files),
    ("crm_mon shows the percent of a copy", percent),
]
