"""Triggers, functions and binary logs on a cluster whose option file has a binary log of its own, and trusts no creator."""
import re

from suite import Trial, check, check_law
from commandkit.ask import plain
from durabilitykit.look import others
from labkit.paths import PROJECT
from labkit.resources import LAB_CNF, SOCKET
from labkit.shell import read_text
from restorekit import look
from stallskit.replicas import crash_before_applied
from upkeepkit.command import ends, ready
from upkeepkit.restarts import values

from .sites import account, as_account

TRUST = "log_bin_trust_function_creators"
FUNCTION = "DROP FUNCTION IF EXISTS gross; CREATE FUNCTION gross(net INT) RETURNS INT RETURN net * 2;"
SHOP = """CREATE DATABASE shop; USE shop; CREATE TABLE orders (id INT PRIMARY KEY, total INT); INSERT INTO orders VALUES (1, 10), (2, NULL), (3, 30);
SET sql_mode = PIPES_AS_CONCAT; CREATE TRIGGER dated BEFORE INSERT ON orders FOR EACH ROW SET NEW.total = /* today */ TO_DAYS(NOW());
CREATE TRIGGER counted BEFORE INSERT ON orders FOR EACH ROW SET @orders = @orders + 1"""
SHOP_STATE = ("SELECT * FROM shop.orders ORDER BY id; SELECT trigger_name, action_order, TRIM(TRAILING ';' FROM TRIM(action_statement)), definer, sql_mode "
              "FROM information_schema.triggers WHERE trigger_schema = 'shop' ORDER BY action_order")


def options_add(lab):
    for node in lab.nodes:
        node.run(f"cat >> {LAB_CNF}", stdin=f"log_bin = binlog\n{TRUST} = OFF\n", check=True)


def expiry_advised(lab):
    ready(lab)
    look.back_up(lab)
    ends(lab, 1, 0, "Advice only: db, expiry of binary logs: none", "check")
    check(values(lab, "binlog_expire_logs_seconds") == {"0"}, "binary logs expire unasked")


def rows_put_back(lab):
    primary, page = ready(lab), read_text(PROJECT + "/doc/runbooks/dropped-table.md")
    save = re.search("^    (mysqldump .*)", page.partition("### With triggers")[2], re.M)[1]
    client = re.search("`(mysql .*?)`", page.partition("### With triggers")[2])[1]
    put_back, verify = re.findall("^```\n(.*?)^```", page, re.M | re.S)
    look.back_up(lab)
    lab.sql(primary, SHOP)
    before = lab.sql(primary, SHOP_STATE)
    ends(lab, primary, 0, "dated", "restore", "--latest", "--table", "shop.orders")
    lab.sql(primary, "DELETE FROM shop.orders WHERE id < 3; INSERT INTO shop.orders VALUES (1, 10)")
    check(lab.sql(primary, verify) == [["1"], ["2"]], "the comparison overlooks an altered or a missing row")
    lab.sql(primary, "DELETE FROM shop.orders WHERE id = 1")
    lab.node(primary).run(f"cd /tmp; export MYSQL_UNIX_PORT={SOCKET} PATH=$(dirname {lab.flavour.daemon}):$PATH; {save} && {client}", stdin=put_back, check=True)
    lab.wait_in_sync()
    for node in lab.nodes:
        after = lab.sql(node, SHOP_STATE)
        check_law(after == before and not lab.sql(node, verify), f"{node.name} had {before}, and has {after}")


def switch_to(lab, name):
    ends(lab, ready(lab), 0, "", "switchover", name)
    lab.wait_settled(failures_ok=True)


def expect_refused(lab):
    check("ERROR 1418" in as_account(lab, "tax", FUNCTION).stderr, "the account has gained a privilege")


def create_function(lab, primary):
    lab.sql(primary, f"SET GLOBAL {TRUST} = ON")
    check(as_account(lab, "tax", FUNCTION).ok, "the primary has refused the function")
    lab.sql(primary, f"SET GLOBAL {TRUST} = OFF")


def function_before_crash(lab):
    lab.sql(ready(lab), account("tax"))
    lab.wait_in_sync()
    check(values(lab, TRUST) == {"0"}, "a replica has switched the setting on without need")
    with Trial(lab, expect_move=True) as trial:
        crash_before_applied(trial, create_function)
    check_law(lab.sql(trial.after, "SELECT tax.gross(2)") == [["4"]], "the function is lost")
    expect_refused(lab)
    return trial.note


def function_replicated(lab):
    """The second time, a former primary is among the replicas."""
    lab.sql(ready(lab), "DROP DATABASE IF EXISTS tax; DROP USER IF EXISTS tax; " + account("tax"))
    for _ in range(2):
        primary = lab.primary()
        replica = others(lab, primary)[0]
        expect_refused(lab)
        create_function(lab, primary)
        lab.wait_in_sync(60)
        for name in (primary, replica):
            said = plain(lab.node(name).run("systole check", timeout=120).stdout)
            check(TRUST not in said, f"check on {name} reports the replicas' value: {said}")
        switch_to(lab, replica)
    expect_refused(lab)


def function_rebuilt(lab):
    """MySQL 5.7 loads a dump for this."""
    primary = ready(lab)
    replica = others(lab, primary)[0]
    lab.sql(primary, f"USE lab; SET GLOBAL {TRUST} = ON; {FUNCTION} SET GLOBAL {TRUST} = OFF")
    ends(lab, replica, 0, "is in sync", "rebuild", replica, "--force", "--yes")
    check_law(lab.sql(replica, "SELECT lab.gross(2)") == [["4"]], "the function differs")


def configured_later(lab):
    replica = others(lab, ready(lab))[0]
    lab.sql(lab.primary(), f"USE lab; SET GLOBAL {TRUST} = ON; {FUNCTION}")
    lab.wait_in_sync(60)
    lab.node(replica).run(f"echo {TRUST} >> {LAB_CNF}", check=True)
    switch_to(lab, replica)
    check(lab.sql(replica, f"SELECT @@{TRUST}") == [["1"]], "the promotion has overridden the option file")


TESTS = [("check advises an expiry, and none is set", expiry_advised, "mariadb"),
         ("the runbook puts rows back past a trigger", rows_put_back),
         ("a function just before a crash does not prevent the failover", function_before_crash),
         ("replicas accept the primary's function, and no account gains a privilege", function_replicated),
         ("a replica is rebuilt with such a function", function_rebuilt),
         ("a promotion keeps what the option file has got meanwhile", configured_later)]
