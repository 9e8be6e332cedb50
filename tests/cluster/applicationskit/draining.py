"""What a switchover does with transactions that are under way, and with readers of the binary log."""
import contextlib
import re
import subprocess

from suite import Trial, check, check_law
from durabilitykit.look import others
from labkit.paths import PYTHON
from upkeepkit.command import ends, ready

from .workers import switch_over

# Commits without a pause, and prints the last row that was acknowledged, and the error.
RESTLESS = """
import itertools, sys, pymysql
connection = pymysql.connect(host=sys.argv[1], user="app", password="App-password-1", ssl={"check_hostname": False} if sys.argv[2] == "True" else None)
try:
    for row in itertools.count(-10, -1):
        connection.query(f"INSERT INTO lab.writes VALUES ({row}, 0, 'restless')")
        connection.commit()
except pymysql.MySQLError as failed:
    print(row + 1, failed.args[0])
"""
# Opens more connections than a demotion lets the server end. After a line of input, prints how many are closed, and how many still write.
IDLE = """
import resource, select, sys, MySQLdb
resource.setrlimit(resource.RLIMIT_NOFILE, (4096, 4096))
held, poll, written = [MySQLdb.connect(sys.argv[1], "app", "App-password-1", autocommit=True) for _ in range(1100)], select.poll(), 0
held[0].query("CREATE TEMPORARY TABLE lab.scratch (id INT)")
print("connected", flush=True)
input()
for connection in held:
    poll.register(connection.fileno(), select.POLLRDHUP)
closed = len(poll.poll(0))
for row, connection in enumerate(held if closed == len(held) else []):
    try:
        connection.query(f"INSERT INTO lab.writes VALUES ({-1000000 - row}, 0, 'idle')")
        written += 1
    except MySQLdb.OperationalError:
        pass
print(closed, written)
"""


@contextlib.contextmanager
def parameters(lab, during, afterwards):
    ends(lab, ready(lab), 0, "no server was restarted", "restart", "--yes", "--set", during)
    yield ready(lab)
    ends(lab, ready(lab), 0, "no server was restarted", "restart", "--yes", "--set", afterwards)


def client(lab, program, *words):
    return lab.client_popen([program, "--no-defaults", "-h", lab.vip, "-u", "app", "-pApp-password-1", *words],
                            stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True)


def wait_for_session(lab, primary, condition):
    lab.wait_until(lambda: lab.sql(primary, f"SELECT id FROM information_schema.processlist WHERE user = 'app' AND {condition}"), 10, condition, interval=0.1)


def transactions(lab):
    """The short one is idle in its transaction, and outlasts the default of drain_timeout. Nothing resets the long one afterwards."""
    with parameters(lab, "drain_timeout=8s reset_connections=false", "drain_timeout=1s reset_connections=true") as old:
        long = client(lab, lab.flavour.client, "-e", "SELECT SLEEP(600); INSERT INTO lab.writes VALUES (-2, 0, 'long')")
        wait_for_session(lab, old, "state = 'User sleep'")
        short = client(lab, lab.flavour.client, "-e", "BEGIN; INSERT INTO lab.writes VALUES (-1, 0, 'short');\nsystem sleep 5\nCOMMIT")
        wait_for_session(lab, old, "command = 'Sleep'")
        switch_over(lab, old)
        check(short.wait(30) == 0, f"the short transaction has failed: {short.stderr.read()}")
        check(long.wait(30) != 0, "the long statement was not aborted")
        check_law(lab.rows(lab.primary()) & {-1, -2} == {-1}, "the rows are not those that were acknowledged")


def timeout_kept(lab):
    """The demotion's own limit for draining, a quarter of its timeout, is 15 s."""
    old = ready(lab)
    with client(lab, lab.flavour.client, "-e", "SELECT SLEEP(60)"):
        wait_for_session(lab, old, "state = 'User sleep'")
        text = " ".join(switch_over(lab, old).split())
    check(re.search(r"Draining took \d\.\d s.*Aborted while busy: 1", text), f"drain_timeout=1s has not ended the wait: {text}")


def restless_client(lab):
    with parameters(lab, "drain_timeout=15s", "drain_timeout=1s") as old:
        writer = lab.client_popen([PYTHON, "-c", RESTLESS, lab.vip, str(lab.flavour.client_tls)], stdout=subprocess.PIPE, text=True)
        wait_for_session(lab, old, "TRUE")
        text = " ".join(switch_over(lab, old).split())
        last, error = map(int, writer.communicate(timeout=30)[0].split())
        check(error in (2006, 2013), f"the client has got error {error}")
        check_law(last in lab.rows(lab.primary()), "an acknowledged row is missing")
        check(re.search(r"Draining took \d\.\d s.*Aborted while busy: 1", text), f"it has waited for the timeout, or does not tell: {text}")


def many_idle_clients(lab):
    with parameters(lab, "reset_connections=false", "reset_connections=true") as old, Trial(lab, expect_move=True, writers=1):
        lab.sql(old, "SET GLOBAL max_connections = 1300; GRANT CREATE TEMPORARY TABLES ON lab.* TO app")
        with lab.client_popen([PYTHON, "-c", IDLE, lab.vip], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as clients:
            check(clients.stdout.readline(), "the clients have no connections")
            switch_over(lab, old)
            lab.wait_until(lambda: not lab.sql(old, "SELECT id FROM information_schema.processlist WHERE user = 'app'"), 30, "the sessions to end")
            counts = clients.communicate("\n", timeout=90)[0].split()
        check(counts == ["1100", "0"], f"closed, and still writing: {counts}")


def binlog_reader(lab):
    mariadb = lab.flavour.name == "mariadb"
    with parameters(lab, "reset_connections=false", "reset_connections=true") as old:
        lab.sql(old, "GRANT REPLICATION SLAVE ON *.* TO app")
        reader = client(lab, lab.flavour.client + ("-binlog" if mariadb else "binlog"), "--read-from-remote-server", "--stop-never",
                        "--stop-never-slave-server-id=9001" if mariadb else "--connection-server-id=9001", lab.sql(old, "SHOW BINARY LOGS")[-1][0])
        wait_for_session(lab, old, "command LIKE 'Binlog Dump%'")
        switch_over(lab, old)
        lab.wait_until(lambda: reader.poll() is not None, 10, "the reader to lose its connection")


def rejoining_node(lab):
    """One change of the CIB lets a node start and moves the primary, so Pacemaker starts it between the demotion and the promotion."""
    old = ready(lab)
    new, third = others(lab, old)
    ban = f'<rsc_location id="away" rsc="db-clone" node="{third}" score="%s"/>'
    move = f'<rsc_location id="cli-prefer-db-clone" rsc="db-clone" role="Promoted" node="{new}" score="INFINITY"/>'
    change = "cibadmin --modify --allow-create --scope constraints --xml-pipe"
    with Trial(lab, expect_move=True, longest=1.5) as trial:
        lab.expect_restart(third)
        lab.on_live_node(change, stdin=f"<constraints>{ban % '-INFINITY'}</constraints>")
        lab.wait_settled(120, nodes=[old, new], failures_ok=True)
        lab.node(third).run(": > /var/lib/systole/db/worker.log", check=True)
        lab.on_live_node(change, stdin=f"<constraints>{ban % '0'}{move}</constraints>")
    lab.clear()
    check(lab.node(third).run("grep 'was started as process' /var/lib/systole/db/worker.log").ok, f"the promotion has waited for the server: {trial.note}")
    return trial.note


TESTS = [("a node that rejoins does not hold a switchover up", rejoining_node),
         ("transactions get drain_timeout to end, and the rest is closed before the address leaves", transactions),
         ("drain_timeout ends the wait for a long statement", timeout_kept),
         ("a client that never rests is not waited for, and the command says so", restless_client),
         ("a thousand idle clients learn of it before the address leaves, and their sessions end afterwards", many_idle_clients),
         ("a reader of the binary log is closed before the address leaves", binlog_reader)]
