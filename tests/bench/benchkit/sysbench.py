"""sysbench, writing through the virtual IP of a lab, and how many transactions a server has."""
import re
import signal
import subprocess

from labkit import LabError
from labkit.install import install

TABLES, ROWS = 4, 10_000
ACCOUNT = """CREATE DATABASE IF NOT EXISTS sbtest;
CREATE USER IF NOT EXISTS 'sbtest'@'%' IDENTIFIED BY 'sbtest-password';
GRANT ALL ON sbtest.* TO 'sbtest'@'%';"""


def transactions(lab, node) -> int:
    """How many the server has executed, by its position."""
    position = lab.position(node)
    if lab.flavour.name == "mariadb":
        return sum(int(text.rsplit("-", 1)[1]) for text in position.split(",") if text)
    intervals = [text.split("-") for part in position.split(",") for text in part.split(":")[1:] if text[:1].isdigit()]
    return sum(int(interval[-1]) - int(interval[0]) + 1 for interval in intervals)


class Sysbench:
    """One load: start, then end."""
    schema = "sbtest"

    def __init__(self, lab, clients: int, node=None, tables=TABLES, more=()) -> None:
        """node: the one that is written to, where there is no virtual IP. more: further options, which override these."""
        self.lab, self.node, self.process = lab, node, None
        self.host = node.address if node else lab.vip
        self.command = ["sysbench", "oltp_write_only", "--db-driver=mysql", f"--mysql-host={self.host}", "--mysql-user=sbtest",
                        "--mysql-password=sbtest-password", f"--tables={tables}", f"--table-size={ROWS}", f"--threads={clients}", "--time=0", "--events=0",
                        "--mysql-ignore-errors=all", *more]

    def log_in(self) -> None:
        """sysbench speaks TLS only with certificates of its own: MySQL lets it in without when it has seen the password once, over TLS."""
        self.lab.client(["mariadb", "--ssl", "--host", self.host, "--user=sbtest", "--password=sbtest-password", "--execute=DO 1"], check=True)

    def prepare(self) -> None:
        install(["sysbench", "mariadb-client"])
        self.lab.sql(self.node or self.lab.primary(), ACCOUNT)
        self.log_in()
        done = self.lab.client_popen([*self.command, "prepare"], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        said, _ = done.communicate(timeout=120)
        if done.returncode:
            raise LabError(f"sysbench cannot prepare its tables: {said.strip()[-300:]}")

    def run(self, seconds: int) -> tuple[int, float]:
        """Writes for so long. Returns the number of commits, and their rate."""
        said = self.lab.client([*self.command, f"--time={seconds}", "run"], timeout=seconds + 60, check=True).stdout
        count, rate = re.search(r"transactions: +(\d+) +\((\S+)", said).groups()
        return int(count), float(rate)

    def write(self, count: int) -> None:
        self.lab.client([*self.command, f"--events={count}", "run"], timeout=3600, check=True)

    def start(self) -> None:
        self.log_in()
        self.process = self.lab.client_popen([*self.command, "run"], stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL,
                                             start_new_session=True)

    def end(self) -> None:
        """Its sessions may wait for a server that is gone."""
        if self.process and self.process.poll() is None:
            self.process.send_signal(signal.SIGKILL)
            self.process.wait()
