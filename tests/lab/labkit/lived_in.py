"""The lived-in site: the names, paths, options and database objects that years of use leave, and the check that they are whole."""
import contextlib
import json
import re
import time

from . import all_types, resources
from .resources import SOCKET
from .shell import LabError, read_text, write_text

DOMAIN = "site.test"
DATADIR = "/srv/mysql"

TUNING = f"""datadir = {DATADIR}
sql_mode = NO_ENGINE_SUBSTITUTION
character-set-server = utf8mb4
collation-server = utf8mb4_unicode_ci
default-time-zone = '+02:00'
max_allowed_packet = 96M
max_heap_table_size = 32M
group_concat_max_len = 4096
wait_timeout = 3600
skip-name-resolve
slow_query_log = 1
long_query_time = 5     # seconds
event_scheduler = ON
"""
# With their defaults, both demand eight characters: upper and lower case, a digit, and one other.
PASSWORD_POLICY = {"mariadb": "simple_password_check.so", "mysql": "validate_password.so"}

XID = "payment-1"
PREPARE = f"XA START '{XID}'; INSERT INTO site.payments VALUES (2, 250); XA END '{XID}'; XA PREPARE '{XID}'"

SCHEMA = """SET sql_mode = NO_ENGINE_SUBSTITUTION; CREATE DATABASE site; USE site;
CREATE TABLE customers (id INT PRIMARY KEY, name VARCHAR(40) NOT NULL, town VARCHAR(40) CHARACTER SET latin1, photo BLOB,
    since TIMESTAMP NULL, initial CHAR(1) AS (LEFT(name, 1)) VIRTUAL);
INSERT INTO customers (id, name, town, photo, since)
    VALUES (1, 'Café 🍰', 'Köln', 0x00FF275C0A, '2015-03-29 02:30:00'), (2, '書店', NULL, '', '0000-00-00 00:00:00');
CREATE TABLE orders (id INT, year INT, customer INT, cents INT, PRIMARY KEY (id, year))
    PARTITION BY RANGE (year) (PARTITION early VALUES LESS THAN (2020), PARTITION recent VALUES LESS THAN MAXVALUE);
CREATE TABLE `order-log` (id INT PRIMARY KEY, customer INT, FOREIGN KEY (customer) REFERENCES customers (id));
CREATE TRIGGER order_logged AFTER INSERT ON orders FOR EACH ROW INSERT INTO `order-log` VALUES (NEW.id, NEW.customer);
CREATE FUNCTION with_tax(cents INT) RETURNS INT DETERMINISTIC RETURN cents * 6 DIV 5;
CREATE PROCEDURE order_place(new_id INT, new_year INT) BEGIN DECLARE price INT DEFAULT with_tax(100);
    INSERT INTO orders VALUES (new_id, new_year, 1, price); END;
CALL order_place(1, 2015); CALL order_place(2, 2024);
CREATE VIEW revenue AS SELECT name, SUM(with_tax(cents)) AS cents FROM orders JOIN customers ON customer = customers.id GROUP BY name;
CREATE TABLE payments (id INT PRIMARY KEY, cents INT); INSERT INTO payments VALUES (1, 120);
CREATE TABLE imports (id BIGINT PRIMARY KEY);
CREATE TABLE ticks (id INT AUTO_INCREMENT PRIMARY KEY, at DATETIME(6), server VARCHAR(64));
CREATE USER clerk@'%' IDENTIFIED BY 'Clerks-password-1'; GRANT EXECUTE ON PROCEDURE order_place TO clerk@'%'"""

# A test can leave out each of these.
PARTS = {
    "roles": "CREATE ROLE reporting; GRANT SELECT ON site.* TO reporting; GRANT reporting TO clerk@'%'; SET DEFAULT ROLE reporting {to} clerk@'%'",
    "events": """CREATE DEFINER = root@localhost EVENT site.tick ON SCHEDULE EVERY 1 DAY STARTS NOW() + INTERVAL 1 DAY
                     DO INSERT INTO site.ticks (at, server) VALUES (NOW(6), @@hostname);
                 CREATE DEFINER = root@localhost EVENT site.retired ON SCHEDULE EVERY 1 SECOND DISABLE DO DELETE FROM site.orders""",
    "memory": "CREATE TABLE site.sessions (id INT PRIMARY KEY, hits INT) ENGINE=MEMORY; INSERT INTO site.sessions VALUES (1, 0)",
    "myisam": "CREATE TABLE site.search (id INT PRIMARY KEY, words TEXT, FULLTEXT (words)) ENGINE=MyISAM; INSERT INTO site.search VALUES (1, 'cake')",
    "xa": PREPARE,
}

# An event's status is left out, because it depends on the node's role. No query opens the MEMORY table: the first use after a restart
# writes to the binary log, and a judgement must not change what it judges.
OBJECTS = {
    "tables": "SELECT table_name, table_type, engine, table_collation FROM information_schema.tables WHERE table_schema = 'site'",
    "columns": "SELECT table_name, column_name, data_type, REPLACE(collation_name, 'utf8_', 'utf8mb3_') "       # renamed in MariaDB 10.6
               "FROM information_schema.columns WHERE table_schema = 'site'",
    "indexes": "SELECT table_name, index_name, column_name FROM information_schema.statistics WHERE table_schema = 'site'",
    "foreign keys": "SELECT table_name, referenced_table_name FROM information_schema.referential_constraints "
                    "WHERE constraint_schema = 'site' AND table_name = 'order-log'",
    "partitions": "SELECT 'early', id FROM site.orders PARTITION (early) UNION SELECT 'recent', id FROM site.orders PARTITION (recent)",
    "views": "SELECT table_name, definer, security_type FROM information_schema.views WHERE table_schema = 'site'",
    "triggers": "SELECT trigger_name, definer, sql_mode, action_statement FROM information_schema.triggers WHERE trigger_schema = 'site'",
    "routines": "SELECT routine_name, definer, sql_mode, routine_definition FROM information_schema.routines WHERE routine_schema = 'site'",
    "events": "SELECT event_name, definer, sql_mode, time_zone, event_definition FROM information_schema.events WHERE event_schema = 'site'",
    "grants": "SHOW GRANTS FOR clerk@'%'",
    "customers": "SELECT id, name, town, HEX(photo), UNIX_TIMESTAMP(since), initial FROM site.customers",
    **{table: f"SELECT * FROM site.`{table}`" for table in ("orders", "order-log", "revenue", "payments")},
    "prepared transactions": "XA RECOVER",
}
# The rows of the MEMORY table are not compared, because a restart empties it.
OBJECTS_OF_PARTS = {"roles": "SHOW GRANTS FOR reporting", "myisam": "SELECT * FROM site.search WHERE MATCH (words) AGAINST ('cake' IN BOOLEAN MODE)"}
GROWING = "SELECT COUNT(*), SUM(CRC32(CONCAT(id, at, server))) FROM site.ticks; SELECT COUNT(*), SUM(id) FROM site.imports"


def options(flavour):
    """Returns the site's lines for the group [mysqld]."""
    return f"{TUNING}plugin-load-add = {PASSWORD_POLICY[flavour.name]}\n"


def populate(lab, node, without=(), myisam=None):
    """Creates the schema `site` on a writable server, with or without Systole, and records what it holds.

    without: names of PARTS. myisam: by default only on MariaDB, because Systole refuses to CLONE a server with such a table."""
    mysql = lab.flavour.name == "mysql"
    omitted = set(without)
    if not (not mysql if myisam is None else myisam):
        omitted.add("myisam")
    version = lab.sql(node, "SELECT VERSION()")[0][0]
    if re.match(r"5\.", version):
        omitted |= {"roles", "xa"}          # MySQL 5.7 has no roles, and its dumps would wait for the transaction
    parts = [part for part in PARTS if part not in omitted]
    for statements in (SCHEMA, all_types.statements(lab.flavour.name, version, "site"), *(PARTS[part].format(to="TO" if mysql else "FOR") for part in parts)):
        lab.sql(node, statements, timeout=90)
    record(lab, node, parts, version)


def wait_events_noted(lab, primary):
    """Waits until the agent knows the events' status, as it would after years. Events younger than two seconds stay disabled after a crash."""
    given = lab.node(primary).run("crm_resource --resource db --get-parameter manage_events").stdout.strip()
    default = resources.defaults(lab.node(primary).run([resources.AGENT, "meta-data"]).stdout).get("manage_events")
    managed = (given if given in ("true", "false") else default) == "true"
    if managed and "events" in recorded(lab)["parts"]:
        count = "SELECT COUNT(enabled) FROM systole.event WHERE name IN ('`site`.`tick`', '`site`.`retired`')"
        lab.wait_until(lambda: lab.sql(primary, count, check=False).stdout.strip() == "2", 30, "the events to be noted", interval=0.3)


def sync(lab):
    """Writes the new schema to each node's disk, as years would have. MariaDB itself does not sync a partitioned table's .par file."""
    names = lab.database_names(lab.state().where("db"))
    lab.wait_in_sync(120, names)
    for name in names:
        lab.node(name).run(["sync", "--file-system", lab.datadir], check=True)


def record_path(lab):
    return lab.directory + "/lived-in.json"


def recorded(lab):
    """Returns the parts and the contents that were recorded, or None before populate()."""
    return json.loads(read_text(record_path(lab), "null"))


def record(lab, node, parts=None, version=None):
    """Takes what a node holds as what all must hold. A test calls it after it has changed the schema `site` on purpose.

    parts, version: of the schema and of the server that created it; by default as they were recorded."""
    made = recorded(lab) if parts is None else {"parts": parts, "version": version}
    write_text(record_path(lab), json.dumps({**made, "contents": contents(lab, node, made)}))


def contents(lab, node, made, socket=SOCKET):
    queries = {**OBJECTS, **{part: query for part, query in OBJECTS_OF_PARTS.items() if part in made["parts"]},
               **all_types.queries(lab.flavour.name, made["version"], "site.all_types", "site.no_rows")}
    return {what: sorted(lab.sql(node, query, socket=socket)) for what, query in queries.items()}


def differences(lab, nodes=None, socket=SOCKET):
    """Returns a sentence for each kind of object that is not as recorded on a node, and one if the growing tables differ between nodes."""
    expected, found = recorded(lab), []
    names = lab.database_names(nodes or None)
    for name in names:
        for what, rows in contents(lab, name, expected, socket).items():
            wanted = expected["contents"][what]
            if rows != wanted and what == "all types":
                found.append(f"site.all_types on {name}: {all_types.differing(lab.flavour.name, expected['version'], rows, wanted)}")
            elif rows != wanted:
                found.append(f"{what} on {name}: lacks {[row for row in wanted if row not in rows]}, has {[row for row in rows if row not in wanted]}")
    sums = {name: str(lab.sql(name, GROWING, socket=socket)) for name in names}
    return found + ([f"site.ticks and site.imports differ: {sums}"] if len(set(sums.values())) > 1 else [])


def tick_each_second(lab, node):
    """Makes the event site.tick run each second, so that the primary's position never stands still."""
    lab.sql(node, "ALTER DEFINER = root@localhost EVENT site.tick ON SCHEDULE EVERY 1 SECOND STARTS NOW()")


def commit_prepared(lab, node):
    """Commits the prepared XA transaction on the primary `node`."""
    lab.sql(node, f"XA COMMIT '{XID}'", timeout=90)
    if lab.sql(node, "SELECT cents FROM site.payments WHERE id = 2") != [["250"]]:
        raise LabError(f"{node} has committed the prepared transaction, and lacks its row")
    record(lab, node)


def prepare_again(lab, node):
    """Undoes commit_prepared()."""
    lab.sql(node, "DELETE FROM site.payments WHERE id = 2; " + PREPARE, timeout=90)
    record(lab, node)


@contextlib.contextmanager
def temporary_table(lab, node):
    """Keeps a session on the primary `node` that has imported a row through a temporary table, and still holds that table."""
    import pymysql              # the lab installs it
    with lab.session(node) as session:
        try:
            for statement in ("CREATE TEMPORARY TABLE site.staged (id BIGINT PRIMARY KEY)", f"INSERT INTO site.staged VALUES ({time.monotonic_ns()})",
                              "INSERT INTO site.imports SELECT id FROM site.staged"):
                session.query(statement)
        except pymysql.err.MySQLError as failed:
            raise LabError(f"the import through a temporary table failed on {node}: {failed}") from None
        yield
