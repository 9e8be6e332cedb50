"""Replicas keep in their buffer pools what the primary reads."""
import time

from suite import check, check_law
from durabilitykit.look import others
from hiccupskit.witness import screen, shows
from labkit.resources import LAB_CNF
from upkeepkit.command import ends, ready

from .draining import parameters

OPTIONS = "innodb_buffer_pool_size = {}M\ninnodb_buffer_pool_chunk_size = 8M\ninnodb_flush_method = O_DIRECT\ninnodb_buffer_pool_load_at_startup = OFF\n"
NUMBERS = "(SELECT {} AS n FROM {}) AS numbers".format(" + ".join(f"{10 ** i} * d{i}.d" for i in range(4)), ", ".join(f"lab.digits AS d{i}" for i in range(4)))
TABLES = {"plain": "PRIMARY KEY (id), KEY (kind, name))", "`order-lines ä`": "PRIMARY KEY (kind, name))",
          "parted": "PRIMARY KEY (id)) PARTITION BY RANGE (id) (PARTITION a VALUES LESS THAN (9000), PARTITION b VALUES LESS THAN MAXVALUE)"}
READS = [*(f"SELECT SUM(LENGTH(pad)) FROM lab.{name}" for name in TABLES), "SELECT SUM(LENGTH(name)) FROM lab.plain FORCE INDEX (kind)"]
SECRET = "Confidential"


def configured(pool_mib):
    def prepare(lab):
        for node in lab.nodes:
            node.run(f"cat >> {LAB_CNF}", stdin=OPTIONS.format(pool_mib), check=True)
    return prepare


def fill(lab, primary, table, columns, rows):
    """Inserts ten thousand rows at a time. `columns` are expressions of {n}, the row's number."""
    lab.sql(primary, "CREATE TABLE IF NOT EXISTS lab.digits (d INT PRIMARY KEY); REPLACE INTO lab.digits VALUES " + ", ".join(f"({d})" for d in range(10)))
    for first in range(1, rows, 10000):
        lab.sql(primary, f"INSERT INTO lab.{table} SELECT {columns.format(n=f'(n + {first})')} FROM {NUMBERS} ORDER BY n", timeout=120)
    lab.sql(primary, f"ANALYZE TABLE lab.{table}")


def pages_missed(lab, node):
    def read():
        return int(lab.sql(node, "SHOW GLOBAL STATUS LIKE 'Innodb_pages_read'")[0][1])
    before = read()
    for statement in READS:
        lab.sql(node, statement, timeout=120)
    return read() - before


def filled(lab):
    primary = ready(lab)
    for name, keys in TABLES.items() if not lab.sql(primary, "SHOW TABLES FROM lab LIKE 'plain'") else ():
        lab.sql(primary, f"CREATE TABLE lab.{name} (id INT, kind INT, name VARCHAR(200), pad VARCHAR(900), {keys}")
        kind = "IF({n} % 5, NULL, {n})" if name == "plain" else "{n} % 3"
        fill(lab, primary, name, f"{{n}}, {kind}, CONCAT('{SECRET}', SHA2({{n}}, 512)), REPEAT('x', 900)", 20000)
    pages_missed(lab, primary)
    lab.wait_in_sync(180)
    return primary


def restart(lab, name):
    ends(lab, ready(lab), 0, "Done", "restart", name, "--yes")


def wait_warm(lab, name, timeout=180):
    lab.wait_until(lambda: lab.node(name).run("grep -qx '[0-9]* ' /run/systole/db/warmth").ok and not lab.node(name).processes("systole-warmer"),
                   timeout, f"{name} to be warm", interval=1)


def warmed(lab):
    replica = others(lab, filled(lab))[0]
    with parameters(lab, "warm_rate=0", "warm_rate=4"):
        restart(lab, replica)
        cold = pages_missed(lab, replica)
        restart(lab, replica)
        position, began = lab.position(replica), time.monotonic()
        lab.sql(replica, "SET GLOBAL general_log_file = '/var/log/mysql/general.log', GLOBAL general_log = ON")
    shows(lab, replica, f"{replica} is cold")
    wait_warm(lab, replica)
    rate, warm = cold / 64 / (time.monotonic() - began), pages_missed(lab, replica)
    check(cold > 4000 and warm < cold / 50, f"the reads miss {warm} pages, and {cold} without warming")
    check(rate <= 4, f"it has read {rate:.1f} MiB a second")
    check_law(lab.position(replica) == position, "warming has written")
    check(lab.node(replica).run("grep -q 'Systole warms' /var/log/mysql/general.log").ok, "its statements were not logged")
    found = lab.node(replica).run(f"grep -rl {SECRET} /var/log/mysql /var/log/pacemaker /var/lib/pacemaker /var/lib/systole /run/systole").stdout
    check_law(not found, f"values of rows are in {found}")
    lab.wait_until(lambda: "is cold" not in screen(lab, replica), 30, "the status to say no more of it")
    return f"{warm} pages missed, against {cold}"


def yields(lab):
    replica = others(lab, filled(lab))[0]
    with parameters(lab, "warm_rate=1", "warm_rate=16"):
        restart(lab, replica)
        shows(lab, replica, f"{replica} is cold")
        with lab.start_writers(writers=1), lab.session(replica) as session, session.cursor() as cursor:
            cursor.execute("LOCK TABLES lab.writes READ")
            lab.wait_until(lambda: lab.node(replica).run("grep -qx 0 /run/systole/db/warm-permit").ok, 20, "the monitor to see the lag")
            time.sleep(3)
            before = lab.sql(replica, "SHOW GLOBAL STATUS LIKE 'Handler_read_prev'")
            time.sleep(4)
            check(lab.sql(replica, "SHOW GLOBAL STATUS LIKE 'Handler_read_prev'") == before, "it reads on while replication lags")
    wait_warm(lab, replica)


def restart_waits(lab):
    filled(lab)
    with parameters(lab, "warm_rate=1", "warm_rate=16") as primary:
        text = ends(lab, primary, 0, "is cold", "restart", "--yes")
        missed = pages_missed(lab, lab.primary())
        check(missed < 250, f"the new primary misses {missed} pages: {text}")
    return text


def without_privilege(lab):
    primary = filled(lab)
    replica = others(lab, primary)[0]
    lab.sql(primary, "REVOKE SELECT ON *.* FROM systole_repl")
    restart(lab, replica)
    shows(lab, primary, f"{replica} is cold, because the replication account lacks SELECT")
    lab.node(primary).run("systole accounts --yes", check=True)
    wait_warm(lab, replica)


TESTS = [("a replica reads what the primary has cached, at its rate, and shows no value", warmed), ("warming pauses while replication lags", yields),
         ("a rolling restart hands over to a warm node", restart_waits), ("a missing privilege is named, and the advice helps", without_privilege)]
