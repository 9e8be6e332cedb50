"""The databases of a lab, and what the nodes hold of them, read for the judgement."""
import xml.etree.ElementTree as ElementTree
from dataclasses import dataclass, replace

from labkit import resources
from labkit.shell import read_text, write_text

from .history import Copy, Row

ROWS = "SELECT n, tx, part, parts, account, amount, server FROM lab.ledger WHERE n > %d"
TIMEOUT = 60


@dataclass(frozen=True)
class Database:
    """One resource: a server on each node, and an address that goes with its primary."""
    resource: str
    address: str        # the resource of its address
    host: int           # that one's last number
    port: int
    datadir: str
    socket: str

    def vip(self, lab):
        return lab.vip.rsplit(".", 1)[0] + f".{self.host}"

    def server(self, node):
        """(pid, start time) of its server on a node as this machine sees it, or None."""
        return next((who for who in node.processes("mysqld", "mariadbd")
                     if f"--datadir={self.datadir}" in read_text(f"/proc/{who[0]}/cmdline", "").split("\0")), None)

    def unsettled(self, lab):
        """Why it is not whole, in a few words; '' when it is."""
        gone = [node.name for node in lab.database_nodes if not self.server(node)]
        if gone:                        # Pacemaker notices it at the next monitor only
            return f"no server of {self.resource} on {' '.join(gone)}"
        state = lab.state()
        promoted, unpromoted = state.where(self.resource, "Promoted"), state.where(self.resource, "Unpromoted")
        if len(promoted) != 1 or len(unpromoted) != len(lab.nodes) - 1 or state.where(self.address, "Started") != promoted:
            return f"{self.resource}: promoted {' '.join(promoted) or 'nowhere'}, unpromoted {' '.join(unpromoted) or 'nowhere'}"
        if lab.witness and f"witness:{lab.witness.name}" not in lab.witness.run(["cat", f"/var/lib/systole/{self.resource}/local"]).stdout:
            return f"{self.resource}: the witness has no record that names it"
        return ""


MAIN = Database("db", "vip", 50, 3306, resources.DATADIR, resources.SOCKET)
REPORT = Database("db-report", "vip-report", 52, 3307, "/var/lib/mysql-report", "/run/mysqld/report.sock")
DATABASES = (MAIN, REPORT)

# Its files are in the nodes' memory, where O_DIRECT is not to be had, and which a power cut does not empty.
REPORT_CNF = """[mysqld]
innodb_buffer_pool_size = 64M
innodb_flush_method = fsync
"""


def add_report(lab):
    """The second database, beside the first one and with nothing in common but the nodes."""
    lab.mark_witness(REPORT.resource)
    for node in lab.database_nodes:
        write_text(node.path("/etc/mysql/report.cnf"), REPORT_CNF + ("mysqlx = OFF\n" if lab.flavour.name == "mysql" else ""))
        node.run(["install", "-d", "-m", "750", "-o", "mysql", "-g", "mysql", REPORT.datadir], check=True)
    spec = replace(resources.systole(lab.flavour, config="/etc/mysql/report.cnf", datadir=REPORT.datadir, socket=REPORT.socket, port=REPORT.port,
                                     pid="/run/mysqld/report.pid", log="/var/log/mysql/report.log"), id=REPORT.resource)
    top = ElementTree.Element("configuration")
    ElementTree.SubElement(top, "resources").extend([resources.clone(spec, lab.fenced),
                                                     resources.virtual_ip(REPORT.vip(lab), REPORT.address, lab.address, lab.fenced)])
    top.append(resources.constraints(spec, REPORT.address))
    lab.on_live_node(["cibadmin", "--modify", "--allow-create", "--scope", "configuration", "--xml-pipe"],
                     stdin=ElementTree.tostring(top, encoding="unicode"))


def read_copy(lab, name, database, after=0):
    """The rows with higher numbers than `after`, all accounts, and the position."""
    rows = lab.sql(name, ROWS % after, timeout=TIMEOUT, socket=database.socket)
    accounts = lab.sql(name, "SELECT id, balance FROM lab.accounts", timeout=TIMEOUT, socket=database.socket)
    return Copy([Row(*map(int, row[:6]), row[6]) for row in rows],
                {int(account): int(balance) for account, balance in accounts}, lab.position(name, database.socket))


def checksums(lab, name, database):
    """Of everything that the node's tables hold, however old."""
    return tuple(map(tuple, lab.sql(name, "CHECKSUM TABLE lab.ledger, lab.accounts EXTENDED", timeout=TIMEOUT, socket=database.socket)))


def is_readable(lab, name, database):
    return lab.sql(name, "SELECT COUNT(*) FROM lab.ledger", check=False, socket=database.socket).ok
