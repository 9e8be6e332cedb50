"""A client writes on a MariaDB primary under another server_id, as `mariadb-binlog | mariadb` does. Then the primary is the only donor."""
from suite import check, check_law
from durabilitykit.look import others, wait_whole
from rejoinkit.purge import standby
from upkeepkit.command import ends

from .look import value_at
from .understated import empty

COUNT = "SELECT COUNT(*) FROM lab.journal"


def foreign_write(lab, primary: str) -> str:
    """Adds rows to a table without a key, in the cluster's own domain and in one that nobody else uses. Returns how many it has."""
    lab.sql(primary, "CREATE TABLE IF NOT EXISTS lab.journal (n INT); SET server_id = 77; INSERT INTO lab.journal VALUES (1); "
                     "SET gtid_domain_id = 5; INSERT INTO lab.journal VALUES (2)")
    rows = lab.sql(primary, COUNT)
    lab.wait_until(lambda: all(lab.sql(node, COUNT, check=False).stdout.split() == rows[0] for node in lab.nodes), 30, "all nodes to have the rows")
    return rows[0][0]


def restored(lab):
    primary = wait_whole(lab)
    wanted = foreign_write(lab, primary)
    for name in others(lab, primary):
        standby(lab, name, True)
    ends(lab, primary, 0, f"from {primary}", "backup")
    for name in others(lab, primary):
        standby(lab, name, False)
    lab.sql(primary, "INSERT INTO lab.journal VALUES (3); DELETE FROM lab.journal WHERE n = 3; SET gtid_domain_id = 5; CREATE TABLE lab.later (n INT)", 120)
    wait_whole(lab)
    rows, said = value_at(lab, COUNT, "--latest")
    check_law(rows == wanted and "Another backup" not in said, f"{rows} rows instead of {wanted}: {said}")


def rebuilt(lab):
    primary = wait_whole(lab)
    away, name = others(lab, primary)
    lab.sql(primary, "CREATE TABLE lab.ballast (PRIMARY KEY (seq)) SELECT seq, REPEAT('x', 4000) AS x FROM lab.seq_1_to_20000", 120)
    wait_whole(lab)
    wanted = foreign_write(lab, primary)
    standby(lab, away, True)
    empty(lab, name)
    standby(lab, name, False)
    lab.wait_until(lambda: "worker: done" in (log := lab.node(name).run("cat /var/lib/systole/db/worker.log").stdout) or log, 120, f"{name} to be filled")
    standby(lab, away, False)
    lab.sql(primary, "DROP TABLE lab.ballast; SET gtid_domain_id = 5; DROP TABLE lab.later", 120)
    wait_whole(lab)
    log = lab.node(name).run("cat /var/lib/systole/db/worker.log").stdout
    check(f"copies from {primary}" in log and log.count("provisioning: copied") == 1, f"{name} was to get the files of {primary}, once: {log}")
    check_law(lab.sql(name, COUNT) == [[wanted]], f"{name} has {lab.sql(name, COUNT)} rows instead of {wanted}")


TESTS = [("a backup of the primary has the transactions of another server_id once", restored),
         ("so has a node that gets the primary's files", rebuilt)]
