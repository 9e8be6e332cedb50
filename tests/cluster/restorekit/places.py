"""Option files that name directories for the storage engines' files: the data directory, one inside it, or one elsewhere."""
from suite import check
from commandkit.ask import plain, says, systole
from damagekit.pages import eager, wait_for_state
from durabilitykit.look import others, wait_whole
from labkit.resources import LAB_CNF
from rejoinkit.purge import standby
from upkeepkit.command import ends

from .look import back_up, beside, beside_sql, expect_complete, expect_rows

DATADIR = "/var/lib/mysql"
FILES = {"innodb_data_home_dir": "ibdata1", "innodb_log_group_home_dir": "ib_logfile* #innodb_redo", "innodb_undo_directory": "undo*",
         "aria_log_dir_path": "aria_log*"}
INSIDE = {"innodb_data_home_dir": f"{DATADIR}/innodb", "innodb_log_group_home_dir": "./logs/redo", "innodb_undo_directory": f"{DATADIR}/innodb/",
          "aria_log_dir_path": f"{DATADIR}/logs"}


def options_add(lab, node, places):
    known = set(places) - {"innodb_temp_tablespaces_dir" if lab.flavour.name == "mariadb" else "aria_log_dir_path"}
    node.run(f"cat >> {LAB_CNF}", stdin="[mysqld]\n" + "".join(f"{name} = {place}\n" for name, place in places.items() if name in known), check=True)


def prepare(lab):
    for node in lab.nodes:
        options_add(lab, node, dict.fromkeys(FILES, DATADIR + "/"))


def files_move(lab, name, places, source=DATADIR):
    """Does what an administrator would: stops the server, moves its files, and edits the option file."""
    standby(lab, name, True)
    for option, place in places.items():
        lab.node(name).run(f"cd {source}; runuser -u mysql -- mkdir -p {place}; for file in {FILES[option].replace('#', '[#]')}; do "
                           f'[ ! -e "$file" ] || mv "$file" {place}; done', check=True)
    options_add(lab, lab.node(name), places)
    standby(lab, name, False)
    wait_whole(lab)


def repeated(lab):
    primary = wait_whole(lab)
    lab.sql(primary, "INSERT INTO lab.writes VALUES (1, 0, '')")
    replica = others(lab, wait_whole(lab))[0]
    back_up(lab, replica)
    ends(lab, replica, 0, "", "backup", "--verify")
    ends(lab, replica, 0, "0 problems", "check")
    return expect_complete(lab)


def expect_in_place(lab, name):
    primary = wait_whole(lab)
    expect_rows(set(lab.rows(name)), set(lab.rows(primary)), name)
    check(lab.node(name).run(f"cd {DATADIR}; test -f innodb/ibdata1 && ! test -e ibdata1 && ls logs/redo | grep -q .").ok,
          lab.node(name).run(f"cd {DATADIR}; ls -R innodb logs; ls").stdout)


def pages_inside(lab):
    primary = wait_whole(lab)
    for name in *others(lab, primary), primary:
        files_move(lab, name, INSIDE)
    lab.inside = others(lab, wait_whole(lab))[0]
    lab.sql(lab.primary(), "INSERT INTO lab.writes VALUES (2, 0, '')")
    wait_whole(lab)
    if lab.flavour.name == "mariadb":       # its doublewrite buffer, which is in ibdata1, gets copies of other pages
        lab.sql(lab.inside, "FLUSH TABLES lab.writes FOR EXPORT; UNLOCK TABLES")
    ends(lab, lab.inside, 0, "", "compare")
    with eager(lab):
        wait_for_state(lab, lab.inside, "clean")


def rebuilt_inside(lab):
    """MariaDB gets a dump while it has little data, and then a copy of files."""
    ends(lab, 1, 0, "is in sync", "rebuild", lab.inside, "--force", "--ssh", "--yes")
    expect_in_place(lab, lab.inside)
    if lab.flavour.name != "mariadb":
        return
    lab.sql(lab.primary(), "CREATE TABLE lab.ballast (PRIMARY KEY (seq)) SELECT seq, REPEAT('x', 4000) AS x FROM lab.seq_1_to_20000; "
                           "ANALYZE TABLE lab.ballast", 120)
    wait_whole(lab)
    ends(lab, 1, 0, "is in sync", "rebuild", lab.inside, "--force", "--ssh", "--yes")
    expect_in_place(lab, lab.inside)
    log = lab.node(lab.inside).run("cat /var/lib/systole/db/worker.log").stdout
    check("as statements" in log and "provisioning: copied" in log, f"{lab.inside} has not got both kinds of copy: {log}")
    lab.sql(lab.primary(), "DROP TABLE lab.ballast")


def restored_inside(lab):
    rows = set(lab.rows(wait_whole(lab)))
    back_up(lab, lab.inside)
    ends(lab, lab.inside, 0, "", "backup", "--verify")
    ends(lab, lab.inside, 0, "Done: the cluster is restored", "restore", "--latest", "--cluster", "--ssh", "--yes")
    expect_rows(set(lab.rows(wait_whole(lab))), rows, "the restored cluster")
    expect_in_place(lab, lab.inside)


def kept_inside(lab):
    """The restore of the cluster has kept the old data, with its subdirectories."""
    kept = lab.node(lab.inside).run(f"find {DATADIR}/.systole-damaged -name ibdata1", check=True).stdout.split()[-1].removesuffix("/innodb/ibdata1")
    with beside(lab, lab.inside, kept):
        expect_rows({int(row[0]) for row in beside_sql(lab, lab.inside, "SELECT id FROM lab.writes")}, set(lab.rows(lab.primary())), "the kept data")


def elsewhere(lab):
    """A copy cannot replace a redo log outside of the data directory. A backup can read it."""
    primary = wait_whole(lab)
    name = others(lab, primary)[0]
    lab.node(name).run("install -d -o mysql /srv/redo /srv/temporary", check=True)
    options_add(lab, lab.node(name), {"innodb_temp_tablespaces_dir": "/srv/temporary"})
    files_move(lab, name, {"innodb_log_group_home_dir": "/srv/redo"}, source=f"{DATADIR}/logs/redo")
    ends(lab, name, 1, "innodb_log_group_home_dir=/srv/redo", "check")
    says(lab, primary, "a restore would fail")
    status, said = systole(lab, primary, "check")
    check(status == 1 and "innodb_log_group_home_dir=/srv/redo" in plain(said), said)
    lab.sql(primary, "INSERT INTO lab.writes VALUES (3, 0, '')")
    wait_whole(lab)
    ends(lab, name, 0, f"from {name}", "backup", "/run/systole-lab/elsewhere.backup")
    for node in (primary, name):
        with beside(lab, node, "/run/systole-lab/elsewhere.backup"):
            expect_rows({int(row[0]) for row in beside_sql(lab, node, "SELECT id FROM lab.writes")}, set(lab.rows(primary)), "the backup")
    ends(lab, name, 0, "Verified", "backup", "--verify")
    expect_rows(set(lab.rows(name)), set(lab.rows(wait_whole(lab))), name)


TESTS = [("the option file repeats the data directory: backup, verification and restore work", repeated),
         ("a system tablespace in a subdirectory is not taken for damaged", pages_inside),
         ("a node with engine files in subdirectories is rebuilt", rebuilt_inside),
         ("the cluster is restored on such nodes", restored_inside),
         ("the data that this has kept can be opened", kept_inside),
         ("a redo log elsewhere is named beforehand, and forbids neither a backup nor a restore beside the cluster", elsewhere)]
