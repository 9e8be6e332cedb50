"""How the nodes' servers replicate, and what their accounts demand."""
import re

from suite import check
from durabilitykit.look import others, wait_whole
from labkit.paths import PYTHON
from labkit.resources import CREDENTIALS

DIRECTORY = "/etc/systole-tls"


def expect_replication(lab, verified, certified, encrypted=True):
    """Checks each replica's connection, as its server describes it."""
    is_old = lab.flavour.name == "mariadb" or lab.flavour.yassl
    for name in others(lab, wait_whole(lab)):
        with lab.session(name) as session, session.cursor() as cursor:
            cursor.execute("SHOW SLAVE STATUS" if is_old else "SHOW REPLICA STATUS")
            status = {column[0].partition("_")[2]: value for column, value in zip(cursor.description, cursor.fetchone())}
        found = status["SSL_Allowed"] == "Yes", status["SSL_Verify_Server_Cert"] == "Yes", status["SSL_Cert"] == DIRECTORY + "/client.pem"
        check(found == (encrypted, verified, certified), f"{name}: encrypted, verified and certified are {found}")


def wait_demanded(lab, wanted):
    """Waits until the replication account of every node demands a node's certificate, or none does. Monitors look twice a minute."""
    def demands(node):
        return "REQUIRE SUBJECT" in str(lab.sql(node, "SHOW CREATE USER systole_repl@'%'"))
    lab.wait_until(lambda: all(demands(node) == wanted for node in lab.database_nodes), 40, f"the account's demand to be {wanted}")


# Prints what a client gets with an account: rows, or the binary log.
READER = """
import struct, sys, pymysql
host, user, password = sys.stdin.read().split()
def rows(connection):
    connection.cursor().execute("SELECT user FROM mysql.user")
def binary_log(connection):
    connection._execute_command(0x12, struct.pack("<IHI", 4, 1, 0))
    connection._read_packet()
for read in rows, binary_log:
    try:
        read(pymysql.connect(host=host, user=user, password=password, autocommit=None, ssl={"check_hostname": False} if "tls" in sys.argv else None))
        print(read.__name__)
    except pymysql.err.MySQLError as error:
        if error.args[0] == 1236:       # the server would send it to a replica that knows its checksums
            print(read.__name__)
"""


def expect_only_nodes_read(lab):
    """The replication password gives a node rows and the binary log, and gives the client nothing, at any node."""
    first = lab.node(1)
    account = " ".join(re.search(r"\[replication\]\nuser=(.*)\npassword=(.*)", first.run(["cat", CREDENTIALS]).stdout).groups())
    reader = [PYTHON, "-c", READER, *(["tls"] if lab.flavour.client_tls else [])]
    for node in lab.database_nodes:
        login = f"{node.address} {account}"
        lab.wait_until(lambda login=login: lab.client(reader, stdin=login, check=True).stdout.strip() == "", 15, f"{node.name} to refuse the client")
        got = first.run(reader, stdin=login, check=True).stdout.split()
        check(got == ["rows", "binary_log"], f"the test is blind: a node gets {got} from {node.name}")
