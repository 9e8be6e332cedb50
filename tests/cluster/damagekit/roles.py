"""What a cluster does about a damaged page on each role."""
import contextlib
import os
import signal
import time

import equality
from suite import Trial, check, check_law
from commandkit.ask import says
from damagekit import pages
from durabilitykit.hands import copies
from durabilitykit.look import others, set_parameters, wait_whole
from standingkit.diverged import SOUND, attribute, wait_for_rights
from upkeepkit.command import ends

DAMAGE = f"damaged: page {pages.LEAF} of {pages.FILE} has a wrong checksum"
BARRED = {"word": "damaged", "has a score": False, "reads": "503", "others know": True}
WATCHED_S = 8       # several monitors
CHANGE_ALL = "UPDATE damage.orders SET note = REPEAT('y', 200)"


def worker_log(lab, name):
    return lab.node(name).run(["cat", f"{pages.STATE}/worker.log"]).stdout


def server_log(lab, name):
    return lab.sql(name, "SELECT @@log_error")[0][0]


def reports(lab, name, log):
    """Counts the lines of a server's log that name a damaged page."""
    return int(lab.node(name).run(["grep", "-acE", "Failed to read page|page corruption", log]).stdout)


def report(lab, name, log, page):
    with open(lab.node(name).path(log), "a", encoding="ascii") as file:
        file.write(f"[ERROR] InnoDB: Database page corruption on disk or a failed file read of page [page id: space=5, page number={page}]\n")


def no_false_alarm(lab):
    """Tables come and go during checks without rest. A free page is garbage, and a client makes the log name sound pages."""
    primary = pages.make_table(lab)
    lab.sql(primary, "CREATE TABLE damage.packed (id INT PRIMARY KEY) ROW_FORMAT=COMPRESSED KEY_BLOCK_SIZE=4; INSERT INTO damage.packed VALUES (1)")
    pages.write_out(lab, primary, "damage.orders, damage.packed")
    last_page = int(lab.node(primary).run(["stat", "-c%s", f"{lab.datadir}/{pages.FILE}"]).stdout) // pages.PAGE_BYTES - 1
    pages.overwrite(lab.node(primary).path(f"{lab.datadir}/{pages.FILE}"), last_page * pages.PAGE_BYTES + 5000)
    for page in pages.LEAF, last_page, 70:
        report(lab, primary, server_log(lab, primary), page)
    checks, stray = set(), f"{lab.datadir}/damage/stray.ibd"
    lab.node(primary).run(f"yes | head -c 65536 > {stray}", check=True)

    def churn():
        lab.sql(primary, "CREATE TABLE damage.churn (id INT PRIMARY KEY, note VARCHAR(200)) PARTITION BY HASH (id) PARTITIONS 3")
        lab.sql(primary, "INSERT INTO damage.churn SELECT * FROM damage.orders; ALTER TABLE damage.churn ADD INDEX (note); "
                         "ALTER TABLE damage.churn ROW_FORMAT=COMPRESSED KEY_BLOCK_SIZE=2; TRUNCATE TABLE damage.churn; DROP TABLE damage.churn", timeout=60)
        checks.add(pages.status(lab, primary).get("checked"))
        return len(checks) > 3

    def names_stray():
        said = pages.status(lab, primary)
        return (said["state"], said.get("example"), said.get("why")) == ("clean", "damage/stray.ibd", "format") or str(said)
    with Trial(lab, expect_move=False), pages.eager(lab):
        lab.wait_until(churn, 40, "three checks", interval=0.1)
        lab.wait_until(names_stray, 20, "the file of an unknown format to be named")
    lab.node(primary).run(["rm", stray], check=True)
    lab.sql(primary, "DROP TABLE damage.packed, damage.orders")
    alarms = [node.name for node in lab.nodes if "damaged:" in worker_log(lab, node.name)]
    check(not alarms, f"a false alarm on {alarms}")


def found_first(lab, name, expect_move):
    """The background check finds a page before its server has read it. No action fails, and only that node's server is restarted."""
    pages.all_checked(lab)
    log, data = server_log(lab, name), pages.status(lab, name)["data"]
    before = reports(lab, name, log)
    with Trial(lab, expect_move=expect_move) as trial:
        lab.expect_restart(name)
        pages.plant(lab, name)
        pages.a_day_passes(lab, name)
        lab.wait_until(lambda: pages.kept(lab, name), 60, f"{name} to be rebuilt")
    pages.wait_rebuilt(lab, name)
    check(DAMAGE in worker_log(lab, name), f"{name} has not logged the damage")
    check(reports(lab, name, log) == before, f"the server of {name} has read the damaged page")
    lab.wait_until(lambda: pages.status(lab, name).get("data") not in (None, "0", data), 20, f"{name} to tell of its new data")
    return trial.note


def on_a_replica(lab):
    return found_first(lab, others(lab, pages.make_table(lab))[0], expect_move=False)


def on_the_primary(lab):
    return found_first(lab, pages.make_table(lab), expect_move=True)


def on_all_nodes(lab):
    """Nobody is rebuilt, barred or moved, and dropping the table ends the message."""
    primary = pages.make_table(lab)
    replicas = others(lab, primary)
    pages.all_checked(lab)
    set_parameters(lab, provision="manual")       # until all have found it
    try:
        for name in *replicas, primary:
            pages.write_out(lab, name)
            pages.overwrite(lab.node(name).path(f"{lab.datadir}/{pages.FILE}"), pages.LEAF * pages.PAGE_BYTES + 5000)
            pages.a_day_passes(lab, name)
            pages.wait_for_state(lab, name, "damaged")
            if name != primary:
                wait_for_rights(lab, name, BARRED)
        says(lab, primary, "No replica is known to be whole")
    finally:
        set_parameters(lab, provision=None)
    before = [copies(lab, name) for name in replicas]
    try:
        with Trial(lab, expect_move=False):
            for name in replicas:
                wait_for_rights(lab, name, {"word": "damaged", "has a score": True, "reads": "200", "others know": False})
            time.sleep(WATCHED_S)
        says(lab, primary, f"The primary {primary} is damaged too")
    finally:
        lab.sql(primary, "DROP TABLE damage.orders")
    lab.wait_until(lambda: all(attribute(lab, name, "db-state") == "replica" for name in replicas), 30, "the damage to be forgotten")
    says(lab, primary, "The cluster can survive the loss of 1 node")
    check([copies(lab, name) for name in replicas] == before, "a replica was rebuilt from a damaged primary")


def goes_on_where_it_was(lab):
    """A large file without content keeps the background check busy. Its worker is killed, and the next one does not begin again.
    compare_data=false ends it in the middle of that file."""
    node = lab.node(others(lab, pages.make_table(lab))[0])
    ballast = f"{lab.datadir}/damage/zz.ibd"
    pages.all_checked(lab)
    pages.write_out(lab, node.name)

    def saved_page():
        _, _, page, name = node.run(["tail", "-n1", f"{pages.STATE}/pages"]).stdout.split(" ")
        return int(page) if name == "damage/zz.ibd" else 0
    node.run(f"cp {lab.datadir}/{pages.FILE} {ballast} && truncate -s 50G {ballast}", check=True)
    try:
        pages.a_day_passes(lab, node.name)
        lab.wait_until(saved_page, 30, "the check to save its place")
        worker = node.processes("systole-pages")[0]
        with open(f"/proc/{worker[0]}/schedstat", encoding="ascii") as counters, open("/proc/uptime", encoding="ascii") as uptime:
            share = int(counters.read().split()[0]) / 1e9 / (float(uptime.read().split()[0]) - int(worker[1]) / os.sysconf("SC_CLK_TCK"))
        os.kill(worker[0], signal.SIGKILL)
        before = saved_page()
        lab.wait_until(lambda: saved_page() != before, 30, "the next worker to save its place")
        check(saved_page() > before, f"the check was at page {before}, and is at page {saved_page()}")
        check(pages.status(lab, node.name)["state"] == "clean", "the last check no longer counts during the next one")
        set_parameters(lab, compare_data="false")
        lab.wait_until(lambda: not node.processes("systole-pages"), 20, "compare_data=false to end the check")
    finally:
        node.run(["rm", "-f", ballast])
        set_parameters(lab, compare_data=None)
    return f"the check took {share:.2%} of a processor"


@contextlib.contextmanager
def receiving_nothing(lab, name, primary):
    """Drops what the primary's server sends to a replica."""
    node = lab.node(name)
    node.run(["nft", "table ip damage { chain input { type filter hook input priority 0; "
                     f"ip saddr {lab.node(primary).address} tcp sport 3306 drop; }}; }};"], check=True)
    try:
        yield
    finally:
        node.run(["nft", "delete", "table", "ip", "damage"])


def waits_for_a_person(lab):
    """With provision=manual a damaged replica is barred, and acknowledges on. In a failover it hands over what only it has, and is not
    promoted. The command rebuilds it."""
    primary = pages.make_table(lab)
    name, whole = others(lab, primary)
    pages.all_checked(lab)
    set_parameters(lab, provision="manual")
    try:
        pages.plant(lab, name)
        pages.a_day_passes(lab, name)
        wait_for_rights(lab, name, BARRED)
        says(lab, primary, f"systole rebuild {name}")
        with receiving_nothing(lab, whole, primary):
            lab.sql(primary, "CREATE TABLE damage.acknowledged (id INT PRIMARY KEY); INSERT INTO damage.acknowledged VALUES (1)")
            check(not lab.sql(whole, "SHOW TABLES FROM damage LIKE 'acknowledged'"), f"{whole} has received the write, so the test shows nothing")
            lab.fault("kill-node", primary)
            lab.wait_until(lambda: lab.primary() not in (None, primary), 60, "another node to be promoted")
        check(lab.primary() == whole, f"{lab.primary()} was promoted")
        check_law(lab.sql(whole, "SELECT id FROM damage.acknowledged", check=False).stdout.strip() == "1", "an acknowledged write is lost")
        lab.sql(whole, "DROP TABLE damage.acknowledged")
        lab.wait_settled(120, failures_ok=True)
        wait_for_rights(lab, primary, SOUND)
        wait_for_rights(lab, name, BARRED)
        ends(lab, whole, 0, f"{name} is in sync", "rebuild", name, "--yes")
        pages.wait_rebuilt(lab, name)
    finally:
        lab.cleanup()
        set_parameters(lab, provision=None)


def without_background(test):
    def run(lab):
        set_parameters(lab, compare_data="false")
        try:
            test(lab)
        finally:
            lab.cleanup()
            wait_whole(lab)
    return run


def client_meets_it(lab):
    """MariaDB refuses the statement, and MySQL crashes. No replica has had a check, so on MariaDB one makes its first at once."""
    primary = pages.make_table(lab)
    for node in lab.nodes:
        node.run(["rm", "-f", f"{pages.STATE}/pages"])
    pages.plant_for_good(lab, primary)
    check(not lab.sql(primary, CHANGE_ALL, check=False, timeout=60).ok, "the server has not met the damaged page")
    lab.wait_until(lambda: lab.primary() not in (None, primary), 60, "another node to be promoted")
    pages.wait_rebuilt(lab, primary)


def applier_meets_it(lab):
    """MariaDB's applier stops. MySQL crashes, and would do so after each start."""
    primary = pages.make_table(lab)
    name = others(lab, primary)[0]
    pages.plant_for_good(lab, name)
    lab.sql(primary, CHANGE_ALL)
    pages.wait_rebuilt(lab, name)
    check(DAMAGE in worker_log(lab, name), f"{name} has not named the page")
    check(lab.primary() == primary, "the primary has moved")


def dies_with_its_report(lab):
    """No monitor sees the server between its report and its end."""
    name = others(lab, pages.make_table(lab))[0]
    log = server_log(lab, name)
    pages.plant_for_good(lab, name)
    lab.fault("kill-mysqld", name)
    report(lab, name, log, pages.LEAF)
    pages.wait_rebuilt(lab, name)


def page_of_zeros(lab):
    """No checksum covers such a page, so the comparison of rows meets it. MariaDB refuses the query. MySQL may crash, and then only once."""
    primary = pages.make_table(lab)
    name = others(lab, primary)[0]
    pages.plant_zeros(lab, name)
    _, said = equality.compare(lab, primary, "damage.orders")
    found = {(finding["node"], finding["cause"] or finding["result"]) for finding in said["findings"]}
    named = {(name, "unreadable"), (name, "cut-off")} if lab.flavour.name == "mysql" else {(name, "unreadable")}
    check(found & named, f"systole compare says {said}")
    lab.sql(primary, "DROP TABLE damage.orders")
    return str(found & named)


FOUND = [
    ("tables that change, free pages and forged log lines raise no alarm, and an unknown file is named", no_false_alarm),
    ("the background check goes on where it was, and can be switched off", goes_on_where_it_was),
    ("a replica's damaged page is found before its server reads it, and the node is rebuilt", on_a_replica),
    ("the primary's damaged page is found before any client reads it: it hands over, and is rebuilt", on_the_primary),
    ("if all nodes are damaged, Systole only says so, until the table is dropped", on_all_nodes),
]
REPORTED = [
    ("with provision=manual, a damaged replica hands its writes to a whole one in a failover, and the command rebuilds it", waits_for_a_person),
    ("without the background check, a primary that reports a damaged page is replaced and rebuilt", without_background(client_meets_it)),
    ("without the background check, a replica whose applier meets a damaged page is rebuilt", without_background(applier_meets_it)),
    ("without the background check, a replica that has crashed with its report is rebuilt", without_background(dies_with_its_report)),
    ("a table with a page of zeros is named, and not read again", without_background(page_of_zeros)),
]
