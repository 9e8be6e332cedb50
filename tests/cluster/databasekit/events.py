"""Scheduled events run on the primary alone, as the user has enabled them."""
import time

from suite import Trial, check, check_law
from commandkit.ask import plain, says
from durabilitykit.hands import copies
from durabilitykit.look import DATADIR, others, set_parameter, wait_acknowledging
from labkit.install import install
from upkeepkit import ssh
from upkeepkit.command import ends, ready

from .identity import stopped

TICK = "ON SCHEDULE EVERY 1 SECOND DO INSERT INTO lab.ticks (server, name, at) VALUES (@@server_id, '{}', UTC_TIMESTAMP(6))"
NEXT_SECOND = "DO SLEEP(1 - MICROSECOND(NOW(6)) / 1e6)"
ENABLE_ALL = "UPDATE systole.event SET enabled = 1 WHERE enabled IS NULL"
DEFINITIONS = "SELECT HEX(event_name), definer, sql_mode, time_zone, character_set_client, collation_connection, starts FROM information_schema.events ORDER BY 1"


def begin(lab):
    install(["dropbear-bin", "openssh-client"])
    ssh.admit(lab)
    for node in lab.nodes:
        node.run("echo event_scheduler = ON >> /etc/mysql/lab.cnf", check=True)
    lab.resource()
    primary = lab.wait_settled(180, failures_ok=True)
    lab.set_up_application()
    lab.sql(primary, "CREATE TABLE lab.ticks (id INT AUTO_INCREMENT PRIMARY KEY, server INT, name VARCHAR(20), at DATETIME(6)); "
                     "CREATE USER jobs@localhost; GRANT ALL ON lab.* TO jobs@localhost; "
                     f"CREATE EVENT lab.tick {TICK.format('root')}; "
                     "SET sql_mode = 'ANSI_QUOTES,NO_BACKSLASH_ESCAPES', time_zone = '+05:00', NAMES latin1; "
                     f"CREATE DEFINER = jobs@localhost EVENT lab.`it's ``odd` {TICK.format('user')}; "
                     f"CREATE EVENT lab.paused {TICK.format('paused')}")
    lab.wait_until(lambda: lab.sql(primary, "SELECT 1 FROM lab.ticks WHERE name = 'paused'"), 30, "the events to run")
    lab.sql(primary, "ALTER EVENT lab.paused DISABLE")
    time.sleep(2)
    lab.definitions = lab.sql(primary, DEFINITIONS)


def expect_running(lab, wanted=frozenset({"root", "user"})):
    """Checks that exactly these events run on the primary, and that no replica runs its scheduler."""
    primary = ready(lab)
    last = lab.sql(primary, "SELECT IFNULL(MAX(id), 0) FROM lab.ticks")[0][0]

    def runs():
        return {name: int(count) for name, count in lab.sql(primary, f"SELECT name, COUNT(*) FROM lab.ticks WHERE id > {last} GROUP BY 1")}
    lab.wait_until(lambda: all(runs().get(name, 0) >= 3 for name in wanted), 15, f"{sorted(wanted)} to run on {primary}")
    check(set(runs()) == wanted, f"these events run: {runs()}")
    for name in others(lab, primary):
        check_law(lab.sql(name, "SELECT @@event_scheduler") == [["OFF"]], f"the replica {name} runs its scheduler")
    return primary


def follow(lab):
    primary = expect_running(lab)
    before = [copies(lab, node.name) for node in lab.nodes]
    with Trial(lab, expect_move=True):
        lab.fault("kill-mysqld", primary)
    ends(lab, expect_running(lab), 0, "is the primary", "switchover")
    ends(lab, expect_running(lab), 0, "Done", "restart", "--ssh", "--yes")
    primary = expect_running(lab)
    servers = [row[0] for row in lab.sql(primary, "SELECT server FROM lab.ticks ORDER BY at")]
    changes = sum(one != other for one, other in zip(servers, servers[1:]))
    check_law(changes == 3, f"the events changed their server {changes} times in 3 changes of the primary: {' '.join(servers)}")
    check([copies(lab, node.name) for node in lab.nodes] == before, "a node was rebuilt")
    check(lab.sql(primary, DEFINITIONS) == lab.definitions, f"{lab.definitions} have become {lab.sql(primary, DEFINITIONS)}")
    return f"{len(servers)} runs"


def rebuilt(lab):
    name = others(lab, expect_running(lab))[0]
    with stopped(lab, name):
        lab.node(name).run(f"rm -r {DATADIR}/*", check=True)
    ends(lab, expect_running(lab), 0, "is the primary", "switchover", "--to", name)
    expect_running(lab)


def last_moment(lab):
    """No monitor sees the changes. The advised statement is typed into a client with another character set than the events have."""
    primary = expect_running(lab)
    lab.on_live_node("crm_attribute --name maintenance-mode --update true")
    time.sleep(3)
    lab.sql(primary, f"ALTER EVENT lab.tick DISABLE; SET NAMES latin1; CREATE EVENT lab.`zählen` {TICK.format('new')}")
    definitions = lab.sql(primary, DEFINITIONS)
    lab.node(primary).power_off()
    lab.wait_until(lambda: primary not in lab.state().online and bool(lab.state().dc), 60, f"{primary} to be missed")
    lab.on_live_node("crm_attribute --name maintenance-mode --delete")
    said = plain(says(lab, others(lab, primary)[0], "2 events do not run"))
    check("`lab`.`tick`" in said and "??" not in said and ENABLE_ALL in said, said)
    lab.node(primary).power_on()
    lab.sql(expect_running(lab, {"user"}), f"SET NAMES utf8mb4; {ENABLE_ALL}")
    expect_running(lab, {"root", "user", "new"})
    switch_to(lab, primary)
    expect_running(lab, {"root", "user", "new"})
    for node in lab.nodes:
        check(lab.sql(node, DEFINITIONS) == definitions, f"{definitions} have become {lab.sql(node, DEFINITIONS)} on {node.name}")
    lab.sql(primary, "SET NAMES latin1; DROP EVENT lab.`zählen`")


def same_second(lab):
    """An event's time of change has whole seconds. It is created as one begins, and disabled as soon as it has a note."""
    primary = expect_running(lab)
    lab.sql(primary, f"{NEXT_SECOND}; CREATE EVENT lab.brief {TICK.format('brief')}")
    lab.wait_until(lambda: lab.sql(primary, "SELECT 1 FROM systole.event WHERE name LIKE '%brief%'"), 30, "a note", interval=0.01)
    lab.sql(primary, "ALTER EVENT lab.brief DISABLE")
    lab.fault("kill-mysqld", primary)
    lab.wait_until(lambda: lab.primary() not in (None, primary), 60, "another node to be promoted")
    lab.sql(expect_running(lab), "DROP EVENT lab.brief")


def switch_to(lab, name):
    ends(lab, ready(lab), 0, "is the primary", "switchover", "--to", name)
    lab.wait_until(lambda: lab.node(name).run("test -e /run/systole/db/events-resumed").ok, 20, "the events to be resumed")


def just_created(lab):
    primary = expect_running(lab)
    lab.sql(primary, f"{NEXT_SECOND}; CREATE EVENT lab.fresh {TICK.format('fresh')}")
    ends(lab, primary, 0, "is the primary", "switchover")
    lab.sql(expect_running(lab, {"root", "user", "fresh"}), "DROP EVENT lab.fresh")


def configure(lab, name, value):
    with stopped(lab, name):
        lab.node(name).run(f"sed -i 's/^event_scheduler.*/event_scheduler = {value}/' /etc/mysql/lab.cnf", check=True)


def files_differ(lab):
    first = expect_running(lab)
    second = others(lab, first)[0]
    configure(lab, second, "OFF")
    switch_to(lab, second)
    expect_running(lab)
    lab.sql(second, "SET GLOBAL event_scheduler = OFF")
    switch_to(lab, first)
    check(lab.sql(first, "SELECT @@event_scheduler") == [["OFF"]], "the scheduler was switched on again")
    lab.sql(first, "SET GLOBAL event_scheduler = ON")
    configure(lab, second, "DISABLED")
    says(lab, ready(lab), f"DISABLED on {second}", "check")
    ends(lab, first, 0, "is the primary", "switchover", "--to", second)
    says(lab, first, "event_scheduler=DISABLED")
    switch_to(lab, first)
    configure(lab, second, "ON")
    expect_running(lab)


def switched_off(lab):
    primary = expect_running(lab)
    lab.sql(primary, "SET GLOBAL event_scheduler = OFF")
    ends(lab, primary, 0, "is the primary", "switchover")
    primary = ready(lab)
    lab.wait_until(lambda: lab.node(primary).run("test -e /run/systole/db/events-resumed").ok, 20, "the events to be resumed")
    check(lab.sql(primary, "SELECT @@event_scheduler") == [["OFF"]], "the scheduler was switched on again")
    lab.sql(primary, "SET GLOBAL event_scheduler = ON")
    expect_running(lab)


def limited(lab):
    """With manage_events=false, an event that lifts read_only writes on a replica after each copy, and the replica is in sync in between."""
    primary = expect_running(lab)
    name = others(lab, primary)[0]
    set_parameter(lab, "manage_events", "false")
    lab.sql(primary, "CREATE TABLE lab.sessions (at DATETIME); CREATE EVENT lab.sweep ON SCHEDULE EVERY 8 SECOND DO BEGIN SET @closed = @@read_only; "
                     "SET GLOBAL read_only = OFF; INSERT INTO lab.sessions VALUES (NOW()); SET GLOBAL read_only = @closed; END; "
                     "ALTER EVENT lab.tick DISABLE")
    wait_acknowledging(lab)
    lab.sql(others(lab, primary)[1], "SET sql_log_bin = 0; ALTER EVENT lab.sweep ENABLE")       # as on a copy of the primary
    with stopped(lab, name):
        lab.node(name).run(f"rm -r {DATADIR}/*", check=True)
        before = copies(lab, name)
    lab.wait_until(lambda: "provisioning stopped" in plain(lab.node(name).run("systole").stdout) or copies(lab, name) > before + 6, 240, "the rebuilds to end")
    check(copies(lab, name) <= before + 6, f"{name} is rebuilt again and again")
    says(lab, name, "lab.sweep")
    set_parameter(lab, "manage_events", "true")
    lab.sql(primary, "ALTER EVENT lab.tick ENABLE")
    lab.wait_until(lambda: lab.sql(name, "SELECT @@event_scheduler") == [["OFF"]], 30, "the parameter to take effect")
    ends(lab, primary, 0, "is in sync", "rebuild", name, "--yes")
    expect_running(lab)


TESTS = [("events run through a failover, a switchover and a rolling restart, on one node, without a rebuild", follow),
         ("events run on a node that was rebuilt", rebuilt),
         ("an event that was disabled just before a crash stays so, and is named", last_moment),
         ("an event that was created and disabled in one second does not run after a crash", same_second),
         ("an event that was created just before a switchover runs after it", just_created),
         ("the scheduler keeps its state among nodes whose option files differ, or that is reported", files_differ),
         ("a scheduler that was switched off stays off after a switchover", switched_off),
         ("rebuilds for an unmanaged event end, and the event is named", limited, "mariadb")]
