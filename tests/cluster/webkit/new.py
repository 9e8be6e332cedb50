"""Real applications on a cluster that `systole setup` has made."""
import gzip
import os
import re
import time

from suite import Trial, check, check_law
from labkit import initial_data
from labkit.install import install
from labkit.resources import LAB_CNF, SOCKET
from restorekit import joined, look
from upkeepkit import restarts, ssh
from upkeepkit.command import ends, ready
from versionskit import life

from . import zabbix as monitoring
from .older import FUNCTION, TRUST
from .sites import MediaWiki, WordPress, account, as_account, editing, packages


def nodes_up(lab, server):
    packages()
    install(["dropbear-bin", "openssh-client", "zstd"])
    lab.up(server=server, in_memory=True, lived_in=False)
    ssh.admit(lab)
    os.mkdir(look.outside(lab, look.ARCHIVE), 0o700)


def setup_words(lab, parameters):
    return ["setup", "--nodes", "node1,node2,node3", "--without-fencing", "--address", f"{lab.vip}/24",
            "--parameters", f"binary={lab.flavour.daemon} config={LAB_CNF} socket={SOCKET} {parameters}"]


def setup_names_myisam(lab):
    lab.node(1).run("mkdir -p /tmp/old/mysql /tmp/old/my@002dwiki; cd /tmp/old; touch mysql/slow_log.CSV my@002dwiki/searchindex.MYD", check=True)
    said = ends(lab, 1, 0, "error 1785", *setup_words(lab, "datadir=/tmp/old"))
    check(re.findall("ALTER .*", said) == ["ALTER TABLE `my-wiki`.`searchindex` ENGINE=InnoDB;"], said)


def set_up(lab):
    initial_data.place(lab)
    ends(lab, 1, 0, "", *setup_words(lab, "backup_at=off"), "--archive", look.ARCHIVE, "--apply", "--ssh", "--yes")
    lab.wait_settled(180, failures_ok=True)
    lab.set_up_application()
    for name in ("wiki", "blog", "zabbix"):
        lab.sql(lab.primary(), account(name))


def yassl_refused(lab):
    ready(lab)
    ends(lab, 1, 1, "has yaSSL", "certificates", "--ssh", "--yes")


def installed(lab):
    lab.sites = [MediaWiki(lab), WordPress(lab)]
    for site in lab.sites:
        site.install()


def myisam_converted(lab):
    lab.wait_in_sync()
    lab.sql(lab.primary(), "".join(re.findall("^    (ALTER .*)", ends(lab, 1, 1, "wiki.searchindex (MyISAM)", "check"), re.M)))
    lab.wait_in_sync()
    check("searchindex" not in lab.node(1).run("systole check", timeout=120).stdout, "the table is still named")


def zabbix(lab):
    """A plain MySQL 8 has a binary log, so there Zabbix's manual demands the variable. The backup comes first, so that a restore replays all this."""
    look.back_up(lab)
    if lab.flavour.name == "mysql":
        lab.sql(lab.primary(), f"SET GLOBAL {TRUST} = ON")
    with gzip.open(packages() + "/zabbix-server-mysql/schema.sql.gz", "rt") as schema:
        loaded = as_account(lab, "zabbix", schema.read() + FUNCTION)
    check(loaded.ok, loaded.stderr)
    lab.wait_in_sync()
    for node in lab.nodes:
        check(lab.sql(node, "SHOW TRIGGERS IN zabbix"), f"{node.name} has no triggers")


def logs_expire(lab):
    variable = "expire_logs_days" if lab.sql(1, "SELECT VERSION()")[0][0].startswith("5.") else "binlog_expire_logs_seconds"
    lab.wait_until(lambda: "0" not in restarts.values(lab, variable), 90, "binary logs to expire")


def failover(lab):
    with Trial(lab, expect_move=True) as trial:
        lab.fault("kill-node", trial.before)
    lab.second = int(time.time())


def data_files(lab):
    """Returns what tells each node's file of a table from a copy."""
    return [node.run(["stat", "--format=%i %w", lab.datadir + "/wiki/page.ibd"], check=True).stdout for node in lab.nodes]


def edited_through(event):
    def test(lab):
        primary = ready(lab)
        # MySQL 5.7 cannot roll back what a dead primary has not sent.
        excused = {primary} if event is failover and lab.sql(primary, "SELECT VERSION()")[0][0].startswith("5.") else set()
        before = data_files(lab)
        with editing(lab.sites):
            event(lab)
        for site in lab.sites:
            lost = site.confirmed.keys() - site.words()
            check_law(not lost, f"{site.name} has lost {lost}")
        lab.wait_in_sync()
        sums = [lab.sql(node, "CHECKSUM TABLE wiki.text, wiki.revision, blog.wp_posts") for node in lab.nodes]
        check_law(all(one == sums[0] for one in sums), f"the nodes differ: {sums}")
        rebuilt = {node.name for node, old, new in zip(lab.nodes, before, data_files(lab), strict=True) if old != new}
        check(rebuilt <= excused, f"rebuilt: {sorted(rebuilt)}")
        return ", ".join(f"{site.name} has confirmed {len(site.confirmed)} of {len(site.begun)}" for site in lab.sites)
    return test


def restored(lab):
    """Only an edit that was under way in that second may be there or not."""
    with look.beside(lab, 1, "--until", f"@{lab.second}"):
        check_law(look.beside_sql(lab, 1, "SELECT zabbix.gross(2)") == [["4"]], "the function differs")
        for site in lab.sites:
            site.use_socket(lab.node(1).path(look.BESIDE + "/socket"))
            earlier = {word for word, at in site.confirmed.items() if at < lab.second}
            later = {word for word, at in site.begun.items() if at >= lab.second + 1}
            shown = site.words()
            check(earlier and later, "the second is not between edits")
            check_law(earlier <= shown and not later & shown, f"{site.name} lacks {earlier - shown}, and has the later {later & shown}")


def work_replayed(lab):
    monitoring.data_load(lab)
    lab.wait_in_sync(300)
    look.back_up(lab)
    with monitoring.running(lab), editing(lab.sites):
        monitoring.wait_for_values(lab, 6000)
    joined.release_install(lab)
    lab.wait_in_sync()
    joined.compare(lab, ["wiki", "blog", "zabbix"], "--latest")
    lanes = joined.lanes_of_restore(lab, "--latest")
    check(lanes >= 100, f"only {lanes} lanes were applied, so the comparison has shown little")
    return f"{lanes} lanes"


TESTS = [("setup names MyISAM tables", setup_names_myisam, "mysql"),
         ("setup makes the cluster", set_up),
         ("certificates refuses a server with yaSSL", yassl_refused, "mysql57"),
         ("MediaWiki and WordPress are installed", installed),
         ("check names MediaWiki's MyISAM table, and its statement converts it", myisam_converted, "mysql"),
         ("an ordinary account loads Zabbix's schema and a function", zabbix),
         ("binary logs expire", logs_expire),
         ("pages are edited through a failover", edited_through(failover)),
         ("pages are edited through a switchover", edited_through(life.switchover)),
         ("pages are edited through a rolling restart", edited_through(restarts.restarted)),
         ("a restore serves the pages of its second", restored)]


WORK_TESTS = [*(test for test in TESTS if test[1] in (set_up, installed, myisam_converted, zabbix)),
              ("the logs of their work give the same joined and as logged", work_replayed)]
