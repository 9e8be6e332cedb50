"""A diverged replica stays diverged while it cannot be compared with the primary, and a repair by hand ends that."""
import contextlib
import time

from suite import check
from commandkit.ask import systole
from durabilitykit.hands import copies
from durabilitykit.look import others, set_parameter, set_parameters, wait_whole
from rejoinkit.data import write_on
from topologykit.maintenance import manage, unmanage
from topologykit.probe import answer, probe, published

WATCHED_S = 10          # several monitors
ERRANT = "CREATE DATABASE IF NOT EXISTS errant"
ERRANT_DOMAIN = 7       # on MariaDB the applier goes on beside a transaction of another domain
ERRANT_UUID = "9f6b2c1e-71ca-11e1-9e33-c80aa9429562"


def attribute(lab, name, key):
    said = lab.node(name).run(["attrd_updater", "--query", "--name", key, "--node", name]).stdout
    return said.partition('value="')[2].partition('"')[0]


def rights(lab, name):
    """Returns all that Pacemaker, a load balancer and the other nodes are told of a node."""
    return {"word": attribute(lab, name, "db-state"), "has a score": attribute(lab, name, "master-db").isdigit(),
            "reads": answer(lab, name).split()[1], "others know": "diverged=yes" in published(lab, name)}


DIVERGED = {"word": "diverged", "has a score": False, "reads": "503", "others know": True}
SOUND = {"word": "replica", "has a score": True, "reads": "200", "others know": False}


def wait_for_rights(lab, name, wanted):
    lab.wait_until(lambda: rights(lab, name) == wanted or str(rights(lab, name)), 30, f"{name} to be {wanted['word']}")


def stays_diverged(lab, name, when):
    end = time.monotonic() + WATCHED_S
    while time.monotonic() < end:
        found = rights(lab, name)
        check(found == DIVERGED, f"{when}, {name} has {found}")
        time.sleep(0.3)


def write_errant(lab, name, sequence):
    """Writes the same transaction on any node. MySQL gives it the same GTID. MariaDB's replica would refuse that, and needs the next one."""
    if lab.flavour.name == "mariadb":
        write_on(lab, name, f"SET gtid_domain_id = {ERRANT_DOMAIN}; SET server_id = 77; SET gtid_seq_no = {sequence}; {ERRANT}")
    else:
        lab.sql(name, f"SET GLOBAL super_read_only = 0; SET gtid_next = '{ERRANT_UUID}:1'; {ERRANT}; SET gtid_next = AUTOMATIC")


@contextlib.contextmanager
def connections_used_up(lab, primary):
    """Opens sessions until the primary refuses one. It goes on replicating."""
    import pymysql      # the lab installs it
    with contextlib.ExitStack() as sessions:
        control = sessions.enter_context(lab.session(primary, 600)).cursor()
        control.execute("SELECT @@max_connections")
        limit = control.fetchone()[0]
        control.execute("SET GLOBAL max_connections = 10")
        try:
            with contextlib.suppress(pymysql.err.OperationalError):
                for _ in range(12):
                    sessions.enter_context(lab.session(primary, 600))
                check(False, "the primary has taken more connections than its limit")
            yield
        finally:
            control.execute(f"SET GLOBAL max_connections = {limit}")


def is_suspect(lab, name):
    """Returns whether the node says, over several monitors, that it has been written to and cannot be compared."""
    time.sleep(WATCHED_S)       # the first monitor after the write is over by then, and later ones must still know
    return "may have been written to" in systole(lab, name, "why", name)[1]


def primary_is_full(lab):
    primary = wait_whole(lab)
    name = others(lab, primary)[0]
    before = copies(lab, name)
    set_parameters(lab, provision="manual")
    lab.expect_failure(name)
    lab.expect_failure(primary)
    try:
        with connections_used_up(lab, primary):
            write_errant(lab, name, 1)
            unsure = is_suspect(lab, name)
        wait_for_rights(lab, name, DIVERGED)
        with connections_used_up(lab, primary):
            stays_diverged(lab, name, "while the primary has no connection left")
            status, screen = systole(lab, name, "why", name)
            check("errant transaction" in screen, f"systole why ends with {status}, and has forgotten the evidence: {screen}")
            unmanage(lab)
            try:
                stays_diverged(lab, name, "while the resource is unmanaged besides")
                probe(lab)
                stays_diverged(lab, name, "after a probe")
            finally:
                manage(lab)
    finally:
        write_errant(lab, primary, 2)
    wait_for_rights(lab, name, SOUND)
    set_parameter(lab, "provision", None)
    wait_whole(lab)
    check(unsure, f"{name} was written to while the primary was full, and has not said so")
    check(copies(lab, name) == before, f"{name} was rebuilt after its repair")


TESTS = [("a diverged replica stays so while the primary has no connection left, until it is repaired", primary_is_full)]
