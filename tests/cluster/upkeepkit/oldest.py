"""MariaDB 10.5, the oldest series that Systole runs: what `systole check` says of it, and the upgrade to this machine's MariaDB."""
from suite import Trial, check
from commandkit.ask import plain, systole

from . import restarts
from .command import ready

LIMIT = "is rebuilt in full"


def limit_named(lab):
    check(all(version.startswith("10.5.") for version in restarts.values(lab, "version")), f"the servers are {restarts.values(lab, 'version')}")
    text = systole(lab, ready(lab), "check")[1]
    check(LIMIT in plain(text), text)
    return f"\n{text}"


def new_compressed_table(lab):
    """This server writes a first page without a type into a new file, and the real one much later."""
    primary = ready(lab)
    lab.sql(primary, "CREATE TABLE lab.packed (id INT PRIMARY KEY) ROW_FORMAT=COMPRESSED; INSERT INTO lab.packed VALUES (1)")
    code, text = systole(lab, primary, "compare", "lab.packed")
    check(code == 0, text)


def upgraded(lab):
    note = restarts.upgraded(lab)
    text = systole(lab, ready(lab), "check")[1]
    check(LIMIT not in plain(text), text)
    with Trial(lab, expect_move=True) as trial:
        lab.fault("kill-node", trial.before)
    return f"{note}; then {trial.note}"


TESTS = [("check says what MariaDB 10.5 cannot promise", limit_named),
         ("a new compressed table is no unknown format", new_compressed_table),
         ("MariaDB 10.5 is upgraded under writes, and the next failover loses nothing", upgraded)]
