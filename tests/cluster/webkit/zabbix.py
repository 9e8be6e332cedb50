"""Zabbix's server at real work, in the client's network. It watches only itself."""
import contextlib
import gzip
import os
import subprocess

from suite import check
from labkit.install import install
from labkit.shell import read_text, write_text

from .sites import PASSWORD, as_account, packages

LIBRARIES = ["libcurl3-gnutls", "libevent-2.1-7", "libldap-2.5-0", "libodbc2", "libopenipmi0", "libsnmp40", "libssh2-1"]
OLDEST_ACCEPTED = "unsigned long mysql_get_server_version(void *) { return 50728; }"
INTERNAL = 5        # the type of the items that need no agent
OWN_ITEMS = f"UPDATE items SET delay = '1s', status = type <> {INTERNAL} WHERE hostid = (SELECT hostid FROM hosts WHERE host = 'Zabbix server');"


def data_load(lab) -> None:
    """Loads the templates and the one host that the package brings, into the schema."""
    install(LIBRARIES)
    for name in ("images", "data"):
        with gzip.open(f"{packages()}/zabbix-server-mysql/{name}.sql.gz", "rt") as statements:
            loaded = as_account(lab, "zabbix", statements.read())
        check(loaded.ok, loaded.stderr)
    check(as_account(lab, "zabbix", OWN_ITEMS).ok, "the items were not changed")


def launcher(lab, home: str) -> list[str]:
    """Zabbix's server refuses a MySQL before 5.7.28, and the lab has 5.7.20. There its client library is made to report the newer one."""
    if not lab.sql(lab.primary(), "SELECT VERSION()")[0][0].startswith("5.7."):
        return []
    subprocess.run(["gcc", "-shared", "-fPIC", "-xc", "-", "-o", home + "/version.so"], input=OLDEST_ACCEPTED, text=True, check=True)
    return ["env", f"LD_PRELOAD={home}/version.so"]


@contextlib.contextmanager
def running(lab):
    home = lab.shared + "/zabbix"
    os.mkdir(home)
    write_text(home + "/conf", f"DBHost={lab.vip}\nDBName=zabbix\nDBUser=zabbix\nDBPassword={PASSWORD}\nAllowRoot=1\nAllowUnsupportedDBVersions=1\n"
                               f"LogFile={home}/log\nPidFile={home}/pid\nSocketDir={home}\nListenIP=127.0.0.1\nStartPingers=0\nStartDiscoverers=0\n")
    server = lab.client_popen([*launcher(lab, home), packages() + "/../sbin/zabbix_server", "--foreground", "--config", home + "/conf"],
                              stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL)
    try:
        yield
    finally:
        server.terminate()
        server.wait(120)


def wait_for_values(lab, count: int) -> None:
    def has_them():
        stored = int(lab.sql(lab.primary(), "SELECT COUNT(*) FROM zabbix.history")[0][0])
        return stored >= count or f"{stored} values: {read_text(lab.shared + '/zabbix/log', '')[-500:]}"
    lab.wait_until(has_them, 300, f"Zabbix to store {count} values", interval=2)
