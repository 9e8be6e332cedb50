"""Clients that give up on a commit which waits for a replica."""
import time
from concurrent.futures import ThreadPoolExecutor, wait

from suite import check, check_law
from commandkit.ask import says, systole
from durabilitykit.look import mode, others, record, set_parameters, wait_whole

KILLS = ["KILL QUERY {}", "/* driver */ kill query {};", "KILL /*!50000 QUERY */ {}", "KILL HARD QUERY {}", "KILL QUERY {}; DO 0",
         "EXECUTE IMMEDIATE 'KILL QUERY {}'", "KILL {}"]
PLUGIN = "/usr/lib/mysql/plugin/systole_kill.so"


def waiting_commits(lab, pool, primary, count):
    """[(row, number of the session, its answer to come)]"""
    lab.fault("block-replication", primary)
    commits = []
    for _ in range(count):
        row, session = -time.monotonic_ns(), lab.session(primary)
        commits.append((row, session.thread_id(), pool.submit(session.cursor().execute, f"INSERT INTO lab.writes VALUES ({row}, 0, '')")))
    lab.wait_until(lambda: lab.sql(primary, "SHOW STATUS LIKE 'Rpl_semi_sync%wait_sessions'")[0][1] != "0", 10, "a commit to wait")
    return commits


def killed(lab):
    wait_whole(lab)
    set_parameters(lab, durability="majority")
    primary = wait_whole(lab)
    with ThreadPoolExecutor(32) as pool:
        try:
            commits = waiting_commits(lab, pool, primary, 3)
            for kill in KILLS:
                wait([pool.submit(lab.sql, primary, kill.format(session), check=False) for _, session, _ in commits], 0.3)
            time.sleep(0.5)
            known = {row for row, _, answer in commits if answer.done() and not answer.exception()} | set(lab.rows(primary))
        finally:
            lab.fault("kill-node", primary)
    lab.wait_until(lambda: lab.primary() not in (None, primary), 60, "another primary")
    lost = known - set(lab.rows(lab.primary()))
    check_law(not lost, f"acknowledged or read, and gone: {lost}")
    wait_whole(lab)
    set_parameters(lab, durability=None)


def still_kills(lab):
    primary = wait_whole(lab)
    with ThreadPoolExecutor(1) as pool, lab.session(primary) as holder:
        holder.cursor().execute("BEGIN")
        holder.cursor().execute("INSERT INTO lab.writes VALUES (-1, 0, '')")
        for query in ("DO SLEEP(600)", "INSERT INTO lab.writes VALUES (-1, 0, '')", "ALTER TABLE lab.writes FORCE", "DO BENCHMARK(1e12, MD5(1))"):
            for kill in KILLS:
                session = lab.session(primary)
                answer = pool.submit(session.cursor().execute, query)
                runs = f"SELECT id FROM information_schema.processlist WHERE id = {session.thread_id()} AND time_ms > 20 AND info IS NOT NULL"
                lab.wait_until(lambda: lab.sql(primary, runs), 10, "the statement to run", interval=0.02)
                lab.sql(primary, kill.format(session.thread_id()))
                check(wait([answer], 30).done, f"{kill} does not end {query}")


def unguarded(lab):
    name = others(lab, wait_whole(lab))[0]
    lab.sql(lab.primary(), "CREATE USER shop@'10.%'; GRANT ALL ON *.* TO shop@'10.%'")
    lab.node(name).run(["mv", PLUGIN, "/root"])
    lab.fault("kill-mysqld", name)
    says(lab, name, "plugin: it is missing or outdated", "check")
    says(lab, name, "accounts that can write on a replica: 'shop'@'10.%'", "check")
    lab.sql(lab.primary(), "DROP USER shop@'10.%'")
    lab.node(name).run(["mv", "/root/systole_kill.so", PLUGIN], check=True)
    set_parameters(lab, durability="majority")
    says(lab, wait_whole(lab), "The cluster can survive the loss of 1 node")
    code, text = systole(lab, name, "switchover", "--to", name)
    check(code == 0, text)
    lab.wait_until(lambda: "switchover from" in systole(lab, name, "history")[1].rpartition(f" {name} ")[2], 30, "the agent's own writes to be over")
    with ThreadPoolExecutor(1) as pool:
        try:
            [(row, session, answer)] = waiting_commits(lab, pool, name, 1)
            lab.sql(name, f"KILL QUERY {session}")
            check(answer.result(30) == 1, "the commit was not released: this test shows nothing")
            lab.wait_until(lambda: all(mode(record(lab, node)) == "alone" for node in lab.nodes), 40, "all to know of the only copy")
        finally:
            lab.fault("kill-node", name)
    lab.wait_until(lambda: lab.node(name).mysqld(), 60, "its server to be back")
    check_law(row in lab.rows(wait_whole(lab)), "the row that a KILL has released is gone")
    set_parameters(lab, durability=None)


def listed(lab):
    """The protocol's own command passes the plugin. Cut off from Corosync, too, the primary can tell nobody."""
    primary = wait_whole(lab)
    set_parameters(lab, durability="majority")
    lab.on_live_node("crm_attribute --name no-quorum-policy --update freeze; crm_attribute --name stonith-enabled --update false")
    lab.wait_settled(60, failures_ok=True)
    with ThreadPoolExecutor(1) as pool, lab.session(primary) as killer:
        try:
            [(row, session, answer)] = waiting_commits(lab, pool, primary, 1)
            lab.fault("unplug", primary)
            for (waiter,) in [*lab.sql(primary, "SELECT id FROM information_schema.processlist WHERE state LIKE '%semi-sync ACK%'"), (session,)]:
                killer._execute_command(0x0c, int(waiter).to_bytes(4, "little"))
                time.sleep(0.2)
            lab.wait_until(lambda: row in lab.rows(primary) and mode(record(lab, primary)) == "alone", 20, "the primary to notice")
        finally:
            lab.node(primary).power_off()
    lab.wait_until(lambda: lab.primary() not in (None, primary), 60, "another primary")
    lab.node(primary).power_on()
    wait_whole(lab)
    text = says(lab, primary, "acknowledged and lost")
    lab.node(primary).run(f"cd /var/lib/systole/db; mariadb-binlog -v set-aside-*/*.0* | grep -e '{row}' && rm set-aside-*/lost", check=True)
    lab.on_live_node("crm_attribute --name no-quorum-policy --delete; crm_attribute --name stonith-enabled --update true")
    set_parameters(lab, durability=None)
    return " ".join(text.rpartition("\n\n")[2].split())


TESTS = [("no KILL releases a commit that waits", killed),
         ("every KILL still ends what else runs", still_kills, "mariadb"),
         ("without the plugin, a released commit binds the role to its node", unguarded, "mariadb"),
         ("a released commit that is lost is listed", listed, "mariadb")]
