"""What the tests of copies share: the judge of a table like site.all_types, and the commands of the manual."""
import re

from suite import check, check_law
from labkit import all_types, lived_in
from labkit.paths import PROJECT
from labkit.resources import SOCKET
from labkit.shell import read_text


def expect_all_types(lab, table, compared=("all types", "their defaults")):
    """Checks that a table has the stored values and the defaults of the original site.all_types, on every node."""
    made = lived_in.recorded(lab)
    lab.wait_in_sync()
    queries = all_types.queries(lab.flavour.name, made["version"], table)
    for name in lab.database_names():
        for what in compared:
            found, wanted = sorted(lab.sql(name, queries[what])), made["contents"][what]
            differs = all_types.differing(lab.flavour.name, made["version"], found, wanted) if what == "all types" else f"{found} and not {wanted}"
            check_law(found == wanted, f"{what} of {table} on {name}: {differs}")


def commands(page, heading):
    """Returns the command lines in a section of the manual."""
    section = read_text(f"{PROJECT}/doc/{page}").partition(f"# {heading}\n")[2].partition("\n#")[0]
    lines = re.findall(r"^ {4,}((?:systole|mysql|mariadb|pcs|cp|sed)\S* .*)$", section, re.MULTILINE)
    check(lines, f"{page} has no commands under {heading!r}")
    return lines


def type_in(lab, name, line):
    """Runs a command line as an administrator would, who has the server's programs in the path and its socket in an option file.

    Returns its output."""
    return lab.node(name).run(f"cd /var/tmp; export PATH=$(dirname {lab.flavour.daemon}):$PATH MYSQL_UNIX_PORT={SOCKET}; bash -o pipefail",
                              stdin=line, timeout=600, check=True).stdout
