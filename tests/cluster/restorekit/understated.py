"""mariadb-backup notes @@gtid_current_pos, which on a replica can lack the last commits of the parallel appliers."""
import glob
import re
import time

from suite import check
from commandkit.ask import systole
from durabilitykit.look import others, wait_acknowledging, wait_whole
from labkit.shell import write_text
from rejoinkit.purge import standby
from upkeepkit.command import ends

from .look import ARCHIVE, BESIDE, back_up, expect_complete, expect_rows, outside, rows_at

PROGRAM = "/usr/bin/mariadb-backup"
# With this it always lacks five.
WRAPPER = r"""#!/bin/sh
"$0.real" "$@" || exit
for word; do
    case $word in --extra-lsndir=* | --target-dir=*)
        find "${word#*=}" -maxdepth 1 -name '*backup*_info' -exec perl -pi -e 's/\b(0-\d+-)(\d+)/$1 . ($2 - 5)/e' {} + ;;
    esac
done
exit 0
"""


def noted(lab):
    """The backup's file, and the two parts of its position."""
    path = max(glob.glob(outside(lab, ARCHIVE) + "/*/*.backup"))
    with open(path, "rb") as backup:
        found = re.search(r"position=(0-\d+-)(\d+)$", backup.read()[-60:].decode())
    return path.replace(outside(lab, ARCHIVE), ARCHIVE), found[1], int(found[2])


def under_load(lab):
    """About every second one is such a backup."""
    for _ in range(5):
        replica = others(lab, wait_whole(lab))[0]
        with lab.start_writers(writers=10, period_ms=5) as application:
            application.wait_for_ack()
            ends(lab, replica, 0, "The backup is", "backup")
        said = expect_complete(lab)
    return said


def wrap(node, script):
    node.run(f"test -e {PROGRAM}.real || cp {PROGRAM} {PROGRAM}.real", check=True)
    write_text(node.path(PROGRAM), script)
    node.run(["chmod", "755", PROGRAM], check=True)


def restored(lab):
    for node in lab.nodes:
        wrap(node, WRAPPER)
    primary = wait_whole(lab)
    lab.sql(primary, "".join(f"INSERT INTO lab.writes VALUES ({row}, 0, 'before');" for row in range(1, 11)))
    had = set(lab.rows(wait_whole(lab)))
    back_up(lab, others(lab, primary)[0])
    expect_complete(lab)
    with lab.start_writers(writers=5, period_ms=20) as application:
        application.wait_for_ack(after=time.monotonic() + 1)
    _, server, number = noted(lab)
    expect_rows(rows_at(lab, 1, "--before", f"{server}{number + 6}"), had, "the backup")
    for within in (1, 5):
        ends(lab, 1, 1, "the backup has transactions from after that moment", "restore", "--before", f"{server}{number + within}", "--to", BESIDE,
             "--backup", f"@{int(time.time())}")
        lab.node(1).run(["rm", "-r", BESIDE], check=True)
    return expect_complete(lab)


def empty(lab, name):
    standby(lab, name, True)
    lab.wait_until(lambda: systole(lab, name, "restore", "--empty", "--yes")[0] == 0, 30, "its data to be moved aside")
    lab.node(name).run(": > /var/lib/systole/db/worker.log", check=True)


def seeded(lab):
    """As after any copy of files."""
    primary = wait_whole(lab)
    name = others(lab, primary)[0]
    empty(lab, name)
    ends(lab, name, 0, "replicates the rest", "restore", noted(lab)[0])
    standby(lab, name, False)
    wait_acknowledging(lab, 30)
    wait_whole(lab)
    log = lab.node(name).run("cat /var/lib/systole/db/worker.log").stdout
    check("provisioning" not in log, f"{name} was copied: {log}")
    expect_rows(set(lab.rows(name)), set(lab.rows(primary)), name)


TESTS = [("backups of a replica under load are restored", under_load),
         ("a backup that has more than it says is restored", restored),
         ("a node replicates from where such a backup really ends", seeded)]
