"""The way of copying and the check for room go by the donor's files, also by those of tables that its server has not opened."""
from suite import check, check_law
from durabilitykit.look import others, wait_whole
from rejoinkit.data import schema_is_there, wait_refilled, worker_log
from rejoinkit.objects import wait_until_said
from upkeepkit import ssh
from upkeepkit.command import ends
from versionskit.life import diverge_at_once

ROWS = "; ".join(f"INSERT INTO lab.heavy VALUES ({number}, REPEAT('x', 10 << 20))" for number in range(15))


def up(lab):
    """Nothing here opens a table of its own accord, as on a server that a restore has just started."""
    lab.up(server="mariadb", in_memory=True, lived_in=False, tls=False)
    ssh.admit(lab)
    lab.resource(compare_data="false", warm_rate="0", additional_parameters="--innodb-buffer-pool-load-at-startup=OFF")
    lab.wait_settled(180, failures_ok=True)
    lab.set_up_application()


def heavy_and_unopened(lab, engine):
    """Gives all servers a table of 150 MB, and restarts them. Returns a replica."""
    lab.sql(wait_whole(lab), f"DROP TABLE IF EXISTS lab.heavy; CREATE TABLE lab.heavy (id INT PRIMARY KEY, bytes LONGBLOB) ENGINE={engine}; {ROWS}", timeout=120)
    lab.wait_in_sync()
    for name in lab.database_names():
        lab.sql(name, "SET GLOBAL innodb_max_purge_lag_wait = 0", timeout=60)       # a purge after the restart would open the table
        lab.expect_restart(name)
    lab.wait_until(lambda: lab.node(1).run("systole restart --ssh --dry-run").ok, 90, "a restart to be allowed")
    ends(lab, 1, 0, "", "restart", "--yes", "--ssh")
    name, donor = others(lab, wait_whole(lab))
    opened = lab.sql(donor, "SELECT 1 FROM information_schema.innodb_sys_tablespaces WHERE name = 'lab/heavy'")
    check(not opened, f"{donor} has opened the table: the test shows nothing")
    return name


def way(lab):
    """The node is empty, as after a restore of the cluster. For one with old data the size is asked twice, and the checks between open all tables."""
    name = heavy_and_unopened(lab, "InnoDB")
    node, before = lab.node(name), len(worker_log(lab, name))
    node.power_off()
    node.replace_disks()
    node.power_on()
    lab.wait_until(lambda: "copies from" in worker_log(lab, name)[before:], 120, f"the copy to {name} to begin")
    wait_whole(lab)
    check("as statements" not in worker_log(lab, name)[before:], "150 MB were taken for little data, and copied by a dump")


def room(engine):
    def test(lab):
        name = heavy_and_unopened(lab, engine)
        node, ballast = lab.node(name), lab.datadir + "/.ballast"
        node.run(f"fallocate -l $(($(df -m --output=avail {lab.datadir} | tail -n 1) - 180))M {ballast}", check=True)
        try:
            schema = diverge_at_once(lab, name)
            wait_until_said(lab, name, "the copy needs")
            check_law(schema_is_there(lab, name, schema), f"{name} has given its data up")
        finally:
            node.run(["rm", ballast], check=True)
        wait_refilled(lab, name, schema)
    return test


TESTS = [("a large table that the donor has not opened is copied as files", way),
         ("a copy without room for such a table is refused", room("InnoDB")),
         ("so is one without room for a MyISAM table", room("MyISAM"))]
