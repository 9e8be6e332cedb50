"""A probe, which follows a cleanup, a refresh or a new DC, takes no reads from a node that may serve them, and hides no divergence.
Neither does the monitor of an unmanaged resource, which also only looks."""
import contextlib
import time

from suite import check
from commandkit.ask import says
from durabilitykit.hands import copies
from durabilitykit.look import others, set_parameter, set_parameters, wait_whole
from rejoinkit.data import COPY_S, diverge, schema_is_there, wait_refilled
from rejoinkit.filters import UNMONITORED

from .forgotten import on_record
from .maintenance import UNTOUCHED_S, hands_off, manage, unmanage
from .reads import wait_for_attribute

PROBE = "[@id='db_last_0'][@operation='monitor'][@call-id>0]"


def published(lab, name):
    return lab.node(name).run(["attrd_updater", "--query", "--name", "systole-db", "--node", name], check=True).stdout


def answer(lab, name):
    return lab.node(name).run(["/usr/lib/systole/health"], stdin="GET /reads HTTP/1.0\r\n\r\n").stdout


def serves(lab, name):
    """Returns the status that a load balancer gets, and whether the node offers itself to leaves."""
    return answer(lab, name).split()[1], "reads=yes" in published(lab, name)


@contextlib.contextmanager
def unmonitored(lab):
    """Ends the recurring monitors, so that what a probe has left stays."""
    hands_off(lab, True)
    try:
        for node in lab.nodes:
            lab.wait_until(lambda node=node: node.run(UNMONITORED).ok, 60, "the monitors to end")
        yield
    finally:
        hands_off(lab, False)


def probe(lab):
    lab.on_live_node(["crm_resource", "--refresh", "--resource", "db-clone"], timeout=60)
    for node in lab.nodes:
        lab.wait_until(lambda node=node: on_record(lab, node.name, PROBE), 30, f"the probe of {node.name}")


def refreshed(lab):
    primary = wait_whole(lab)
    names = healthy, stopped = others(lab, primary)
    for name in (primary, *names):
        lab.wait_until(lambda name=name: serves(lab, name) == ("200", True), 60, f"{name} to serve reads")
    with unmonitored(lab):
        for node in lab.nodes:
            node.run(["attrd_updater", "--delete", "--name", "db-reads"], check=True)
        lab.sql(stopped, "STOP SLAVE SQL_THREAD" if lab.flavour.name == "mariadb" else "STOP REPLICA SQL_THREAD")
        probe(lab)
        found = [serves(lab, name) for name in (primary, healthy, stopped)]
    check(found == [("200", True), ("200", True), ("503", False)], f"the primary, a healthy and a stopped replica: {found}")
    for name in (primary, *names):
        wait_for_attribute(lab, name, "1")


def still_diverged(lab):
    primary = wait_whole(lab)
    name = others(lab, primary)[0]
    set_parameters(lab, provision="manual")
    schema = diverge(lab, name)
    says(lab, primary, f"systole rebuild {name}")
    lab.wait_until(lambda: "diverged=yes" in published(lab, name), 60, f"{name} to tell the others")
    with unmonitored(lab):
        lab.node(name).run(["attrd_updater", "--delete", "--name", "db-state"], check=True)
        probe(lab)
        state, said = published(lab, name), answer(lab, name)
    lab.wait_until(lambda: "diverged" in lab.node(name).run(f"attrd_updater --query --node {name} --name db-state").stdout, 60, "db-state to be written again")
    set_parameter(lab, "provision", None)
    wait_refilled(lab, name, schema)
    check("diverged=yes" in state, f"after the probe the others read: {state}")
    check(said.split()[1] == "503" and "diverged" in said, f"after the probe a load balancer reads: {said}")
    lab.wait_until(lambda: "diverged=yes" not in published(lab, name), 60, f"{name} to take it back after its rebuild")


def unmanaged(lab):
    """The replica stays writable, and goes on replicating beside its errant transaction, as far as its server lets it."""
    primary = wait_whole(lab)
    name = others(lab, primary)[0]
    unmanage(lab)
    try:
        schema = diverge(lab, name, noticed_at_once=False)
        lab.sql(name, "SET GLOBAL read_only = 0")
        lab.wait_until(lambda: "diverged" in answer(lab, name) or answer(lab, name), 45, f"{name} to be called diverged")
        lab.wait_until(lambda: serves(lab, name) == ("503", False), 30, f"{name} to serve no reads")
        said = says(lab, primary, "diverged", "why", name)
        check(schema_is_there(lab, name, schema), f"{name} was rebuilt while it was unmanaged")
        check(lab.sql(name, "SELECT @@read_only + 0")[0][0] == "0", f"{name} was closed while it was unmanaged")
    finally:
        manage(lab)
    wait_refilled(lab, name, schema)
    return said


def unmanaged_conflict(lab):
    """No GTID shows this difference. The replica stays writable, and is repaired by hand."""
    primary = wait_whole(lab)
    name = others(lab, primary)[0]
    start = "START SLAVE" if lab.flavour.name == "mariadb" else "START REPLICA"
    before = copies(lab, name)
    lab.sql(primary, "CREATE TABLE lab.conflict (id INT PRIMARY KEY)")
    lab.wait_in_sync()
    unmanage(lab)
    try:
        lab.expect_failure(name)
        lab.sql(name, "SET GLOBAL read_only = 0; SET sql_log_bin = 0; INSERT INTO lab.conflict VALUES (1)")
        lab.sql(primary, "INSERT INTO lab.conflict VALUES (1)")
        said = says(lab, primary, "1062", "why", name)
        lab.wait_until(lambda: "diverged=yes" in published(lab, name), 30, f"{name} to tell the others")
        lab.sql(name, f"SET sql_log_bin = 0; DELETE FROM lab.conflict; {start}")
        lab.wait_until(lambda: "diverged" not in answer(lab, name) and serves(lab, name) == ("200", True), 30, f"{name} to serve reads again")
    finally:
        manage(lab)
    wait_whole(lab)
    check(copies(lab, name) == before, f"{name} was rebuilt after its repair")
    return said.splitlines()[0]


def unmanaged_without_primary(lab):
    """The errant transaction has a domain of its own on MariaDB, so that the applier goes on. Pacemaker may recover the thawed
    primary afterwards. Then a successor fetches that transaction, as it does all that a voter has. Otherwise the replica is rebuilt."""
    primary = wait_whole(lab)
    name = others(lab, primary)[0]
    unmanage(lab)
    try:
        lab.expect_failure(name)
        domain = "SET gtid_domain_id = 7; " if lab.flavour.name == "mariadb" else ""
        lab.sql(name, f"SET GLOBAL read_only = 0; {domain}CREATE DATABASE unasked")
        lab.wait_until(lambda: "diverged" in answer(lab, name) and serves(lab, name) == ("503", False), 45, f"{name} to be called diverged")
        lab.fault("stop-mysqld", primary)
        try:
            end = time.monotonic() + UNTOUCHED_S * 2
            while time.monotonic() < end:
                said = answer(lab, name)
                check(said.split()[1] == "503" and "diverged" in said, f"while the primary is frozen a load balancer reads: {said}")
                time.sleep(0.5)
        finally:
            lab.fault("clear-stop-mysqld", primary)
    finally:
        manage(lab)

    def agree():
        found = {schema_is_there(lab, node.name, "unasked") for node in lab.nodes}
        return found in ({True}, {False}) or f"the errant schema is on some nodes only: {found}"
    lab.wait_until(agree, COPY_S, "the nodes to have the same schemas")
    wait_whole(lab, COPY_S)


TESTS = [("a probe takes reads only from a node that may not serve them", refreshed),
         ("a probe leaves a diverged node diverged", still_diverged),
         ("like a probe, an unmanaged monitor changes nothing, but it names a divergence", unmanaged),
         ("like a probe, an unmanaged monitor names an applier's error, until it is repaired", unmanaged_conflict),
         ("like a probe, an unmanaged monitor leaves a node diverged while the primary is frozen", unmanaged_without_primary)]
