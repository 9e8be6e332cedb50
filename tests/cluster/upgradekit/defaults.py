"""A cluster of a release whose defaults were not setup's gets this agent under writes, and one rolling restart. It ends like a new one."""
import re
import time

from suite import Trial, check, check_law
from commandkit.ask import plain, says, systole
from defaultskit import safe, ways
from durabilitykit.look import others, wait_whole
from labkit import build
from labkit.resources import CREDENTIALS, LAB_CNF
from labkit.shell import read_text
from standalonekit import recipes
from tlskit import look as tls
from topologykit import followers
from upkeepkit import restarts
from upkeepkit.command import ends, ready

HOME = "/home/tables"
ASKED = "systole restart"
OUTDATED = "test -e /run/systole/db/outdated"
ARGUMENTS_CHECKED = "test /run/systole/db/arguments -nt /run/systole/db/launched"


def are_older(commit):
    """Tells whether that commit's README has pcs lines, and its setup sets what are now defaults."""
    def has(path, text):
        return text in build.git("show", f"{commit}:{path}").stdout
    return has("README.md", "    pcs resource create db") and has("src/core/setup/setup.c", '"manage_events=true"')


def follower(lab, number, like, account):
    """Starts an external replica. It shares this machine's /home, and so leaves out the table there."""
    one = followers.Follower(lab, number)
    make, follow = one.words["make"], one.words["follow"]
    if lab.flavour.name == "mysql":
        make = [lab.flavour.daemon, *make[1:]]
    if "tls" in ways.parameters_set(lab):
        follow = re.sub("(MASTER|SOURCE)_HOST=", r"\1_SSL=1, \g<0>", follow)
    follow = follow.replace("'follower'", f"'{account[0]}'").replace("follower-password", account[1])
    one.words = {**one.words, "make": make, "follow": follow, "options": [*one.words["options"], "--replicate-wild-ignore-table=home.%"]}
    one.make(like)
    return one


def is_sandboxed(node):
    return " /root ro," in read_text(f"/proc/{node.mysqld_pid()}/mountinfo")


class Defaults:
    """The tests of one old cluster: each goes on where the one before has ended."""

    def __init__(self, server, since, new, is_mysql):
        self.server, self.since, self.new = server, since, new
        self.options = ways.SITE_OPTIONS + (f"innodb_directories = /opt;{HOME}\n" if is_mysql else "")
        self.reference, self.followers, self.starts = None, [], None

    def nodes_up(self, lab, agent):
        ways.nodes_up(lab, self.server, self.options, agent)
        for node in lab.nodes:
            node.run(f"install -d -o mysql -g mysql {HOME}", check=True)

    def new_cluster(self, lab):
        self.nodes_up(lab, True)
        ways.by_pcs(lab)
        self.reference = ways.settings(lab)

    def by_readme(self, lab):
        self.nodes_up(lab, self.since)
        lines = "".join(re.findall(r"^    (pcs .*\n)", build.git("show", f"{self.since}:README.md").stdout, re.M)[:4])
        lab.on_live_node("pcs property set stonith-enabled=false")
        recipes.create(lab, lines.replace("10.0.0.50", lab.vip))
        lab.wait_settled(60, failures_ok=True)
        lab.set_up_application()
        self.use(lab, shares_account=True)

    def by_setup(self, lab):
        """That release's manual has a site with tables in /home set sandbox=false."""
        self.nodes_up(lab, self.since)
        ways.by_setup(lab, "--ssh", parameters="sandbox=false")
        self.use(lab, shares_account=False)

    def use(self, lab, shares_account):
        """Gives the cluster events, a table in /home, and an external replica with an account of its own. A second one may have Systole's."""
        primary = wait_whole(lab)
        safe.events_create(lab)
        lab.sql(primary, f"CREATE DATABASE home; CREATE TABLE home.far (id INT PRIMARY KEY) DATA DIRECTORY = '{HOME}'; "
                         f"INSERT INTO home.far VALUES (1); {followers.ACCOUNT}")
        credentials = lab.node(1).run(["cat", CREDENTIALS], check=True).stdout
        first = follower(lab, 1, None, ("follower", "follower-password"))
        self.followers = [first]
        if shares_account:
            self.followers.append(follower(lab, 2, first, re.search(r"\[replication\]\nuser=(.*)\npassword=(.*)", credentials).groups()))
        for one in self.followers:
            one.start()
            one.follow()
        followers.wait_equal(lab, self.followers)
        safe.expect_events(lab)
        for node in lab.nodes:      # the lab's nodes have no systemd, and the agent uses the sandbox only where it sees this
            node.run("mkdir -p /run/systemd/system", check=True)
        self.starts = restarts.starts(lab)

    def install(self, lab):
        """As the manual has it: the package, on one node after the other."""
        with Trial(lab, expect_move=False) as trial:
            for node in lab.nodes:
                self.new.install(node)
                time.sleep(3)
        check(restarts.starts(lab) == self.starts, "a server was restarted")
        says(lab, 1, ASKED)
        lab.wait_until(lambda: all(node.run(OUTDATED).ok for node in lab.nodes), 20, "each node to ask for its restart")
        return trial.note

    def install_beside_stopped_scheduler(self, lab):
        """The old cluster has no privileges for events, and must get them without a write to the binary log."""
        primary = lab.primary()
        lab.sql(primary, "SET GLOBAL event_scheduler = OFF")
        note = self.install(lab)
        noted = "SELECT COUNT(enabled) FROM systole.event WHERE name LIKE '`lab`.%'"
        lab.wait_until(lambda: lab.sql(primary, noted, check=False).stdout.strip() == "2", 10, "the events to be noted")
        check("GRANT EVENT" not in str([lab.sql(primary, f"SHOW BINLOG EVENTS IN '{log}'") for log, *_ in lab.sql(primary, "SHOW BINARY LOGS")]),
              "a monitor has written the grant to the binary log")
        check(lab.sql(primary, "SELECT @@event_scheduler") == [["OFF"]], "the agent has started a scheduler that a person had stopped")
        lab.sql(primary, "SET GLOBAL event_scheduler = ON")
        safe.expect_events(lab)
        return note

    def restart(self, lab):
        return restarts.restarted(lab).splitlines()[0]

    def restart_node(self, lab, name):
        ready(lab)
        with Trial(lab):
            lab.expect_restart(name)
            ends(lab, name, 0, "Done", "restart", name, "--yes")

    def formats_mixed(self, lab):
        """A replica that logs rows follows a primary that logs statements, also through a temporary table."""
        primary = lab.primary()
        replica = others(lab, primary)[0]
        self.restart_node(lab, replica)
        formats = [lab.sql(name, "SELECT @@binlog_format")[0][0] for name in (primary, replica)]
        check(formats == ["MIXED", "ROW"], f"the formats are {formats}")
        lab.sql(primary, "USE lab; CREATE TABLE imports (id INT PRIMARY KEY); CREATE TEMPORARY TABLE staged (id INT); "
                         "INSERT INTO staged VALUES (1), (2); INSERT INTO imports SELECT id FROM staged; DROP TEMPORARY TABLE staged")
        lab.wait_until(lambda: lab.sql(replica, "SELECT COUNT(*) FROM lab.imports", check=False).stdout.strip() == "2", 10, "the import")
        for name in (others(lab, primary)[1], primary):
            self.restart_node(lab, name)

    def like_new(self, lab):
        check(restarts.starts(lab) == [count + 1 for count in self.starts], f"starts: {self.starts}, then {restarts.starts(lab)}")
        ways.expect_equal(self.reference, ways.settings(lab))
        lab.wait_until(lambda: all(node.run(ARGUMENTS_CHECKED).ok for node in lab.nodes), 20, "each node to check its server's command line")
        check(not any(node.run(OUTDATED).ok for node in lab.nodes), "a node asks for another restart")
        tls.expect_replication(lab, verified=True, certified=True)
        if len(self.followers) > 1:
            says(lab, 1, "an external replica logs in as systole_repl")
        else:
            tls.wait_demanded(lab, True)
        said = plain(systole(lab, 1)[1])
        check(ASKED not in said and "systole accounts" not in said, said)

    def all_goes_on(self, lab):
        primary = ready(lab)
        safe.expect_events(lab)
        lab.sql(primary, "INSERT INTO home.far VALUES (2)")
        for node in lab.nodes:
            lab.wait_until(lambda node=node: lab.sql(node, "SELECT id FROM home.far ORDER BY id") == [["1"], ["2"]], 10, "the rows in /home")
            check_law(node.run(f"test -e {HOME}/home/far.ibd").ok, f"{node.name} has lost its table in /home")
        followers.wait_equal(lab, self.followers)
        if lab.flavour.name == "mysql":     # as NEWS says
            ends(lab, primary, 0, "", "accounts", "--yes")
        # On MariaDB it says that it has not checked the pages in /home.
        ends(lab, primary, 2 if lab.flavour.name == "mariadb" else 0, "All nodes have the same rows", "compare")

    def sandbox_on(self, lab):
        check(all(map(is_sandboxed, lab.nodes)), "a server runs without its sandbox")

    def parameters_hold(self, lab):
        check(not any(map(is_sandboxed, lab.nodes)), "a server has a sandbox, in spite of sandbox=false")
        if "--loose-expire-logs-days" in ways.parameters_set(lab)["additional_parameters"]:       # not on MySQL 8.0 and later
            edit = f"cp -p {LAB_CNF} /tmp/cnf; echo expire_logs_days=30 >> {LAB_CNF}; systole check; cp -p /tmp/cnf {LAB_CNF}"
            said = plain(lab.node(1).run(edit, timeout=120).stdout)
            check("overrides the option file" in said, said)

    def readme_tests(self):
        return [("a new cluster, to compare the one by README with", self.new_cluster),
                ("the old README's lines give a cluster that is in use", self.by_readme),
                ("its agents are replaced, take over the events, and ask for a restart", self.install_beside_stopped_scheduler),
                ("it gets one rolling restart", self.restart),
                ("the cluster by README is like a new one", self.like_new),
                ("its events, its table in /home and its external replicas go on", self.all_goes_on),
                ("its servers have the sandbox", self.sandbox_on)]

    def setup_tests(self):
        return [("a new cluster, to compare the one by setup with", self.new_cluster),
                ("the old setup gives a cluster that is in use", self.by_setup),
                ("its agents are replaced, and ask for a restart", self.install),
                ("its nodes are restarted one by one, and MIXED replicates to ROW meanwhile", self.formats_mixed),
                ("the cluster by setup is like a new one", self.like_new),
                ("what it had goes on", self.all_goes_on),
                ("its explicit parameters hold", self.parameters_hold)]
