"""Setup and adopt take a database as it is: its paths, its settings, its accounts and its replicas."""
import re

from suite import Trial, check, check_law
from commandkit.ask import plain, says, systole
from commandkit.setup import bring_credentials, configuration, with_form
from labkit import lived_in
from labkit.resources import CREDENTIALS, DATADIR, LAB_CNF, SOCKET
from machineskit.manual import commands
from upkeepkit.command import ends

from . import before, steps

TUNED = "SELECT @@GLOBAL.sql_mode, @@GLOBAL.max_allowed_packet, @@GLOBAL.time_zone, @@skip_name_resolve, @@GLOBAL.collation_server"
NEWER = list(range(2, 200))         # rows that only the real data has


def untune(lab, *names):
    """Leaves those machines the option file of a new installation."""
    for name in names:
        for line in lived_in.options(lab.flavour).splitlines():
            before.options_drop(lab, name, line.split()[0])


def expect_tuned(lab, wanted):
    found = {node.name: lab.sql(node, TUNED) for node in lab.members}
    check(all(values == wanted for values in found.values()), f"the settings were {wanted}, and are {found}")


def checksums(lab, directory):
    return lab.node(1).run(f"cd {directory} && find . -type f | sort | xargs sha256sum", timeout=120, check=True).stdout


def moved_once(lab):
    """Leaves an old copy in the default directory of node1, and its server running on the real data."""
    before.primary(lab, "node1", address=False)
    before.end(lab, "node1")
    lab.node(1).run(f"cp -a {lab.datadir}/. {DATADIR}", timeout=120, check=True)
    before.start(lab, "node1")
    lab.sql("node1", "INSERT INTO lab.writes VALUES " + ", ".join(f"({row}, 0, 'after the move')" for row in NEWER))
    untune(lab, "node2", "node3")


def setup_words(lab, parameters=""):
    return ["setup", "--yes", "--fencing", "none", "--address", f"{lab.vip}/24", "--parameters", f"binary={lab.flavour.daemon} config={LAB_CNF} {parameters}"]


def moved_data(lab):
    moved_once(lab)
    with_form(lab)
    tuned, cib = lab.sql("node1", TUNED), configuration(lab)
    ends(lab, 1, 0, f"datadir={lab.datadir}", *setup_words(lab))
    ends(lab, 2, 1, f"has its data in {lab.datadir}", *setup_words(lab, f"datadir={DATADIR}"), "--apply", "--ssh")
    before.end(lab, "node1")        # as systemd would at the last step
    real, copy, files = checksums(lab, lab.datadir), checksums(lab, DATADIR), before.files_of(lab, ["node1"])
    apply = [*setup_words(lab), "--apply", "--ssh"]
    ends(lab, 2, 1, "max_allowed_packet: 96M on node1.site.test, not set on node3.site.test", *apply)
    before.options_add(lab, "node3", "server_id = 101\n")
    ends(lab, 2, 1, "both say server_id=101", *apply, "--settings", "copy")
    before.options_drop(lab, "node3", "server_id")
    check_law(checksums(lab, lab.datadir) == real and configuration(lab) == cib, "a refusal has changed something")
    ends(lab, 2, 0, "node1.site.test is the primary", *apply, "--settings", "copy")
    bring_credentials(lab)
    with Trial(lab, expect_move=False):
        ends(lab, 1, 1, "other data than the cluster's", "restart", "--yes", "--set", f"datadir={DATADIR}")
    check_law(all(set(NEWER) <= set(lab.rows(node.name)) for node in lab.nodes), "rows of the real data are missing")
    check_law(before.files_of(lab, ["node1"]) == files and checksums(lab, DATADIR) == copy, "the real data was replaced, or the old copy was touched")
    expect_tuned(lab, tuned)


def named_by_check(lab):
    """Runs after moved_data."""
    text = plain(says(lab, 2, "MEMORY tables: site.sessions", "check"))
    check("that differ" not in text, text)
    lab.sql("node3", "SET GLOBAL max_connections = 151, GLOBAL sort_buffer_size = 65536")
    text = plain(says(lab, 2, "max_connections: 200 on node2.site.test, 151 on node3.site.test. Expected", "check"))
    check("other variables that differ between nodes: sort_buffer_size" in text, text)
    before.options_add(lab, "node2", "server_id = 101\n")
    says(lab, 2, "would start with 101, which node1.site.test has", "check")
    roles_grant(lab, "node1")
    lab.wait_in_sync()
    # Such an account cannot write on a replica, so there is nothing to name.
    done = lab.node(1).run([lab.flavour.client, "--no-defaults", "-h", lab.node(3).name, "-u", "deputy", "-pSecond-in-line-2", "-e",
                            "INSERT INTO lab.writes VALUES (2, 0, 'lost')"])
    check_law("1290" in done.stderr, f"a replica has not refused a write: {done.stderr}")
    check("deputy" not in (text := systole(lab, 2, "check")[1]), text)


def old_copy(lab):
    """A resource that was made by hand, or by an earlier version, has the default data directory."""
    moved_once(lab)
    before.end(lab, "node1")
    real = checksums(lab, lab.datadir)
    lab.resource(datadir="")
    says(lab, 2, f"says datadir={lab.datadir}")
    check_law(not lab.sql("node1", "DO 0", check=False).ok, "the old copy is served")
    lab.resource(datadir=DATADIR)
    lab.on_live_node(["crm_resource", "--cleanup"])
    lab.wait_settled(240, failures_ok=True)
    text = plain(systole(lab, 1, "check")[1])
    check("Both hold data" in text and "set the parameter datadir" not in text, text)
    ends(lab, 1, 1, "other data than the cluster's", "restart", "--yes", "--set", f"datadir={lab.datadir}")
    check_law(checksums(lab, lab.datadir) == real, "the real data has changed")
    page = "doc/how-to/install.md"
    for nodes, heading in (([1], "## Deleting the resources"), ([1, 2, 3], "## Forgetting a resource"), ([1], "inherits the old epoch record")):
        for number in nodes:
            lab.node(number).run(commands(page, heading), timeout=300, check=True)
    before.options_add(lab, "node2", f"datadir = {lab.datadir}\n")
    before.options_add(lab, "node3", f"datadir = {lab.datadir}\n")
    ends(lab, 2, 0, "node1.site.test is the primary", *setup_words(lab), "--apply", "--ssh", "--settings", "copy")
    check_law(set(NEWER) <= set(lab.rows("node1")), "the manual's steps have not led back to the real data")


def own_socket_and_port(lab):
    """The option files of RPM packages put the socket into the data directory."""
    socket = f"{lab.datadir}/mysql.sock"
    before.primary(lab, "node1", address=False)
    before.end(lab, "node1")
    before.options_add(lab, "node1", f"socket = \"{socket}\"\r\nport=3307  # since the move\r\n")
    ends(lab, 2, 0, "node1.site.test is the primary", *setup_words(lab), "--apply", "--ssh", "--settings", "copy")
    for node in lab.nodes:
        lab.wait_until(lambda node=node: lab.sql(node, "SELECT @@port FROM lab.writes", check=False, socket=socket).stdout.strip() == "3307", 180,
                       f"{node.name} to have the data, on the site's socket and port")
        check(not lab.sql(node, "DO 0", check=False, socket=SOCKET).ok, "it listens on the default socket")


def roles_grant(lab, name):
    """Creates an account that has all privileges by a role within its default role."""
    lab.sql(name, "CREATE ROLE owner; CREATE ROLE staff; GRANT ALL ON *.* TO owner; GRANT owner TO staff; CREATE USER deputy@'%' IDENTIFIED BY 'Second-in-line-2'; "
                  f"GRANT staff TO deputy@'%'; SET DEFAULT ROLE staff {'TO' if before.is_mysql(lab) else 'FOR'} deputy@'%'")


def surveyed(lab):
    before.primary(lab, "node1", without=["myisam"])
    # Before setup, the command knows only the default program. On a real machine that is this server, and not the lab's MariaDB.
    if lab.flavour.forge:
        lab.node(steps.HERE).run(["ln", "-sf", lab.flavour.daemon, "/usr/sbin/mysqld"], check=True)
    if not before.is_mysql(lab):        # it is copied by a dump
        lab.sql("node1", "CREATE TABLE lab.gone (id INT); CREATE VIEW lab.stale AS SELECT id FROM lab.gone; DROP TABLE lab.gone")
        steps.adopt(lab, 1, "which are invalid: lab.stale", "prepared XA transaction", words=["node1", "--dry-run"])
        lab.sql("node1", "DROP VIEW lab.stale")
        lived_in.commit_prepared(lab, "node1")
    lab.sql("node1", "CREATE TABLE lab.`search-index` (id INT) ENGINE=MyISAM; CREATE USER wiki@localhost IDENTIFIED BY 'Encyclopedia-1'")
    text = steps.adopt(lab, 1, "lab.search-index (MyISAM)", "site.sessions", "--finish: 'wiki'@'localhost' Before", words=["node1", "--dry-run"])
    lab.sql("node1", " ".join(re.findall(r"^ +(ALTER TABLE `.*;)$", text, re.MULTILINE)))
    steps.adopt(lab, 0, "Nothing is in the way", words=["node1", "--dry-run"])


def tuned_alone(lab):
    """Runs after surveyed. Only the old primary has the site's settings, one of them by SET GLOBAL."""
    old, tuned = lab.node(1).name, lab.sql("node1", TUNED)
    untune(lab, "node2", "node3")
    with_form(lab)
    steps.setup(lab, old)
    bring_credentials(lab)
    if before.is_mysql(lab):
        lab.node(steps.HERE).run(f"sed -i.good 's/^password=.*/password=0123456789abcdef/' {CREDENTIALS}", check=True)
        steps.adopt(lab, 1, "does not satisfy validate_password_mixed_case_count=1", "nothing has changed")
        lab.node(steps.HERE).run(f"mv {CREDENTIALS}.good {CREDENTIALS}", check=True)
    steps.adopt(lab, 1, f"sql_mode: NO_ENGINE_SUBSTITUTION on {old}, not set on node2", "nothing has changed")
    with steps.writes(lab):
        steps.adopt(lab, 0, "Done: the nodes replicate", words=["--settings", "copy"])
        steps.starts_closed(lab, old)
        lab.sql(old, "SET GLOBAL max_connections = 400, GLOBAL log_bin_trust_function_creators = ON")
        creators = [f"creators: ON on {old}"] if lab.flavour.name == "mysql" else []        # MariaDB's nodes have it on too
        steps.adopt(lab, 1, f"max_connections: 400 on {old}, 200 on node2", *creators, words=["--finish"])
        text = steps.adopt(lab, 0, "Drop the account adopt", "Take read_only=ON out", words=["--finish", "--settings", "keep"])
        check("tuned differently" not in text, text)
        steps.finished(lab, old)
    expect_tuned(lab, tuned)


def without_performance_schema(lab):
    """node4 is the old primary, and node5 a replica of it that stays outside too."""
    for node in lab.nodes:
        before.options_add(lab, node.name, "performance_schema = OFF\n")
    before.primary(lab, "node4", gtids=False, options="log_slave_updates = ON\n")
    before.server(lab, "node5", gtids=False, options="read_only = ON\n")
    before.follow(lab, "node5", "node4", gtids=False)
    steps.setup(lab, "node4")
    with steps.writes(lab):
        steps.follow(lab, "node4")
        lab.wait_until(lambda: before.replicates(lab, "node5", "node4"), 30, "the outside replica to go on")
        steps.starts_closed(lab, "node4")
        with before.idle_client(lab, "node4") as is_connected:
            steps.finish(lab, "node4")
            check(not is_connected(), "a client's session on the old primary was not killed")


def by_roles(lab):
    """MySQL's super_read_only stops every account, so only MariaDB has this obstacle."""
    steps.adopt(lab, 0, "takes writes again", words=["--back", "node4"])
    steps.is_back(lab, "node4")
    roles_grant(lab, "node4")
    if not before.is_mysql(lab):
        steps.adopt(lab, 1, "'deputy'@'%' (by the role owner)", words=["--finish"])
        lab.sql("node4", "REVOKE SUPER, READ_ONLY ADMIN ON *.* FROM owner; GRANT READ_ONLY ADMIN ON *.* TO PUBLIC")
        steps.adopt(lab, 1, "read-only: PUBLIC", words=["--finish"])
        lab.sql("node4", "REVOKE READ_ONLY ADMIN ON *.* FROM PUBLIC")
    steps.finish(lab, "node4")
    done = lab.node(1).run([lab.flavour.client, "--no-defaults", "-h", "node4", "-u", "deputy", "-pSecond-in-line-2", "-e", "INSERT INTO lab.writes VALUES (2, 0, 'lost')"])
    check_law("1290" in done.stderr, f"the old primary has not refused a write: {done.stderr}")
