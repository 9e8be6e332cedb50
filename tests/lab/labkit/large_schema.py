"""The large form of the lived-in site: more table files than a login may open, very long values, and indexes beyond the buffer pool."""
from .resources import SOCKET

TABLES, PARTITIONS, ROWS = 1100, 1000, 150000
POOL_MB = 32            # the secondary indexes of large.events have about twice that
OPTIONS = f"--innodb-buffer-pool-size={POOL_MB}M"
DIGITS = "(" + " UNION ALL ".join(f"SELECT {digit} AS d" for digit in range(10)) + ")"

EVENTS = """(id INT PRIMARY KEY, token CHAR(32), session CHAR(40), address VARCHAR(64), agent VARCHAR(64), account INT, at DATETIME,
    UNIQUE KEY (token), KEY (session), KEY (address), KEY (agent), KEY (account, session), KEY (at, token)) CHARACTER SET latin1"""
EVENT = "i, MD5(i), SHA1(i), SHA2(i, 256), SHA2(-i, 256), CRC32(i) % 100000, '2020-01-01' + INTERVAL CRC32(-i) % 100000000 SECOND"
# The literal of the first value is twice its length, and longer than the site's max_allowed_packet.
DOCUMENTS = """CREATE TABLE large.documents (id INT PRIMARY KEY, bytes LONGBLOB, words LONGTEXT CHARACTER SET utf8mb4);
INSERT INTO large.documents VALUES (1, REPEAT(X'00', 49 << 20), NULL); INSERT INTO large.documents VALUES (2, '', REPEAT('🍰''', 1 << 20))"""


def numbers(count: int) -> str:
    """Returns a derived table whose column i has the numbers from 0 up to, and without, `count`."""
    places = range(len(str(count - 1)))
    total = " + ".join(f"d{place}.d * {10 ** place}" for place in places)
    return f"(SELECT {total} AS i FROM {', '.join(f'{DIGITS} d{place}' for place in places)} HAVING i < {count}) AS numbers"


def populate(lab, node):
    """Creates the schema `large` on a writable server."""
    lab.sql(node, "CREATE DATABASE large")
    lab.sql(node, "; ".join(f"CREATE TABLE large.tenant_{number} (id INT PRIMARY KEY, name CHAR(8), KEY (name)); "
                            f"INSERT INTO large.tenant_{number} VALUES ({number}, 'n{number}')" for number in range(TABLES)), timeout=600)
    lab.sql(node, f"CREATE TABLE large.parted (id INT PRIMARY KEY, name CHAR(32), KEY (name)) PARTITION BY HASH (id) PARTITIONS {PARTITIONS}; "
                  f"INSERT INTO large.parted SELECT i, MD5(i) FROM {numbers(30000)}", timeout=600)
    lab.sql(node, f"CREATE TABLE large.events {EVENTS}; INSERT INTO large.events SELECT {EVENT} FROM {numbers(ROWS)} ORDER BY i", timeout=600)
    lab.sql(node, DOCUMENTS, timeout=600)


def printed(lab, node, table: str, socket=SOCKET) -> str:
    """Returns a table's definition, all of its lines. MySQL 8 also prints a column's character set if its collation was named, as it is
    when a printed definition is loaded. The collation says the same, so that is left out."""
    definition = "\n".join(map("\t".join, lab.sql(node, f"SHOW CREATE TABLE {table}", socket=socket, timeout=120))).partition("\t")[2]
    return definition.replace(" CHARACTER SET utf8mb4 COLLATE ", " COLLATE ")


def described(lab, node, table: str, socket=SOCKET) -> tuple[str, str]:
    """Returns a table's definition and its checksum."""
    return printed(lab, node, table, socket), lab.sql(node, f"CHECKSUM TABLE {table}", socket=socket, timeout=600)[0][1]


def contents(lab, node, socket=SOCKET) -> dict:
    """Returns the definition and the checksum of each table, and what each index of large.events holds, by name."""
    found = {name: described(lab, node, "large." + name, socket) for name, in lab.sql(node, "SHOW TABLES FROM large", socket=socket)}
    for index in ("token", "session", "address", "agent", "account", "at"):
        found[f"the index {index}"] = lab.sql(node, f"SELECT SUM(CRC32(CONCAT(id, {index}))) FROM large.events FORCE INDEX ({index})",
                                              socket=socket, timeout=600)
    return found


def differing(found: dict, wanted: dict) -> list[str]:
    return sorted(name for name in found.keys() | wanted.keys() if found.get(name) != wanted.get(name))
