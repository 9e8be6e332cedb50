"""Each way of copying, backing up and restoring, on the large form of the lived-in site and with a login's limit on open files."""
from suite import check, check_law, judge_lived_in
from durabilitykit.look import others, wait_whole
from labkit import large_schema
from labkit.resources import SOCKET
from rejoinkit.data import wait_refilled, worker_log
from restorekit import look
from upkeepkit.command import ends
from versionskit.life import diverge_at_once

from .rebuilds import by_dump

COPY_S = 600


def up(lab, server):
    look.begin(lab, server, disk_mib=4096, parameters={"durability": "adaptive", "additional_parameters": large_schema.OPTIONS})


def fill(lab):
    primary = wait_whole(lab)
    check(lab.node(primary).run("ulimit -Sn").stdout.strip() == "1024", "commands in the lab may open more files than a login")
    large_schema.populate(lab, primary)
    lab.wait_in_sync(COPY_S)
    lab.large = large_schema.contents(lab, primary)


def expect_whole(lab, node, socket=SOCKET):
    differing = large_schema.differing(large_schema.contents(lab, node, socket), lab.large)
    check_law(not differing, f"{len(differing)} tables or indexes differ on {node}: {differing[:5]}")
    judge_lived_in(lab, [node], socket=socket)


def rebuilt(lab, name):
    """Rebuilds a node, and returns whether that was by a dump."""
    before = len(worker_log(lab, name))
    wait_refilled(lab, name, diverge_at_once(lab, name), COPY_S)
    log = worker_log(lab, name)[before:]
    check("has failed" not in log, log)
    expect_whole(lab, name)
    return "as statements" in log


def usual_method(lab):
    rebuilt(lab, others(lab, wait_whole(lab))[0])


def dump(lab):
    name = others(lab, wait_whole(lab))[0]
    with by_dump(lab, name):
        check(rebuilt(lab, name), f"{name} was not copied by a dump")


def backup(lab):
    look.back_up(lab)
    ends(lab, 1, 0, "", "backup", "--verify")


def restore_beside(lab):
    primary = wait_whole(lab)
    lab.sql(primary, "UPDATE large.parted SET name = MD5(name) WHERE id < 3000; UPDATE large.events SET address = SHA1(address) WHERE id % 50 = 0; "
                     "INSERT INTO large.documents VALUES (3, REPEAT(X'27', 20 << 20), NULL)", timeout=300)
    lab.large = large_schema.contents(lab, primary)
    with look.beside(lab, primary, "--latest"):
        expect_whole(lab, primary, look.BESIDE + "/socket")


def restore_tables(lab):
    primary = wait_whole(lab)
    for table in ("events", "documents", "parted"):
        ends(lab, primary, 0, "is on the primary", "restore", "--latest", "--table", "large." + table, "--as", "lab." + table)
        lab.wait_in_sync(COPY_S)
        for name in lab.database_names():
            found = large_schema.described(lab, name, "lab." + table)
            check_law(found == lab.large[table], f"{name} has {found}, and the original {lab.large[table]}")
        lab.sql(primary, f"DROP TABLE lab.{table}", timeout=300)


def restore_cluster(lab):
    primary = wait_whole(lab)
    for name in lab.database_names():
        lab.expect_restart(name)
        lab.expect_failure(name)
    ends(lab, primary, 0, "", "restore", "--latest", "--cluster", "--ssh", "--yes")
    wait_whole(lab, COPY_S)
    for name in lab.database_names():
        expect_whole(lab, name)


TESTS = [("a node is rebuilt by the usual method", usual_method),
         ("a node is rebuilt by a dump", dump, "mariadb"),
         ("a backup is taken and verified", backup),
         ("it is restored with logs beside the cluster", restore_beside),
         ("single tables are restored, on all nodes", restore_tables),
         ("it is restored as the cluster", restore_cluster)]
NEEDS = {title: {"a backup is taken and verified"} for title, *_ in TESTS if "restored" in title}
