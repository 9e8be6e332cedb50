"""Acknowledgements that are lost together with their connections. With durability=majority, nothing else releases the commits."""
import contextlib
import time
from concurrent.futures import ThreadPoolExecutor

from suite import check_law
from durabilitykit.look import others, wait_whole

from .witness import Servers


@contextlib.contextmanager
def dropping(node, hook, rule):
    node.run(["nft", f"table inet lost {{ chain packets {{ type filter hook {hook} priority 0; {rule} drop; }}; }};"], check=True)
    try:
        yield
    finally:
        node.run("nft delete table inet lost", check=True)


def insert(pool, lab, primary, row):
    return pool.submit(lab.sql, primary, f"INSERT INTO lab.writes VALUES ({row}, 0, 'waits')", timeout=40)


def lost(lab):
    """With two groups of commits waiting, the server writes no third one whose acknowledgement could stand for theirs."""
    primary = lab.node(wait_whole(lab))
    servers, replicas = Servers(lab), others(lab, primary.name)
    with ThreadPoolExecutor() as pool:
        with dropping(primary, "input", "tcp dport 3306 tcp flags & psh == psh"):
            commits = []
            for row in (-1, -2):
                commits.append(insert(pool, lab, primary, row))
                lab.wait_until(lambda row=row: all(row in lab.rows(name) for name in replicas), 10, "the replicas to have the row", interval=0.02)
            for (session,) in lab.sql(primary, "SELECT id FROM information_schema.processlist WHERE command LIKE 'Binlog Dump%'"):
                lab.sql(primary, f"KILL {session}", check=False)
            time.sleep(0.3)
        for commit in commits:
            commit.result()
    servers.check_kept()


def not_received(lab):
    primary = lab.node(wait_whole(lab))
    with ThreadPoolExecutor() as pool:
        with dropping(primary, "output", "tcp sport 3306"):
            commit = insert(pool, lab, primary, -3)
            time.sleep(6)
            check_law(not commit.done(), "a commit has ended that no replica has")
        commit.result()


TESTS = [("commits end whose acknowledgements were lost with the connection", lost), ("a commit that no replica has received goes on waiting", not_received)]
