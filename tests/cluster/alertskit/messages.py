"""What reaches a mailbox and what must not, on a cluster where nobody has enabled the metrics timer."""
import contextlib
import re
import time
from collections.abc import Iterator

from suite import check
from commandkit.ask import says, systole
from durabilitykit.look import others, wait_whole
from labkit.shell import write_text
from rejoinkit.data import write_on
from stallskit.kept import wait_equal
from stallskit.look import holding
from upkeepkit.command import ready

from .notifications import ADDRESS, shown
from .timer import SENDMAIL, mails, mails_remove, minutes_pass, timer_run

AGENT = "/usr/share/pacemaker/alerts/alert_systole"
BY_PCS = f"pcs alert create id=systole path={AGENT} && pcs alert recipient add systole value={ADDRESS}"
BY_SETUP = f"systole setup --alert {ADDRESS} | sh -e"
MAIL_S = 30
TEXT, NUMBER = "zq7-ann-smith", "47110815"      # the values that are planted
# Everything that Systole and Pacemaker say or log on a node. The server's own log is not among it.
OUTPUTS = {"crm_mon": "crm_mon -1 -A -f",
           "the CIB": "cibadmin --query",
           "attributes": "for name in trouble unfit note stall failure rebuilds kept; do attrd_updater --query --all --name systole-db:$name; done",
           "systole": "systole; systole history; systole why",
           "pacemaker.log": "cat /var/log/pacemaker/pacemaker.log",
           "Systole's logs": "cat /var/lib/systole/db/*.log"}


@contextlib.contextmanager
def alert(lab, command: str) -> Iterator[None]:
    lab.node(1).run(command, timeout=60, check=True)
    try:
        yield
    finally:
        lab.on_live_node(["cibadmin", "--delete", "--xml-text", '<alert id="systole"/>'])


def with_text(lab, text: str) -> list:
    return [mail for mail in mails(lab) if text in mail.get_payload()]


def wait_mail(lab, text: str):
    return lab.wait_until(lambda: with_text(lab, text) or shown(mails(lab)), MAIL_S, f"a mail that says {text!r}", patience=1)[0]


@contextlib.contextmanager
def written(lab) -> Iterator[None]:
    """Has clients write before and after a change of the primary, which is recorded only once they do, or after a quarter of a minute."""
    with lab.start_writers(writers=1) as application:
        application.wait_for_ack()
        yield
        application.wait_for_ack(after=time.monotonic())


def switch_over(lab) -> tuple[str, str]:
    """Returns the new primary, and what the mail about it must say."""
    old = ready(lab)
    new = others(lab, old)[0]
    with written(lab):
        lab.node(old).run(["systole", "switchover", new], timeout=120, check=True)
    return new, f"db: {new} is the primary now: switchover from {old}"


def subject_check(lab, mail, wanted: str) -> str:
    cluster = re.search(r'cluster="(.+?)"', systole(lab, 1, "metrics")[1])[1]
    check(mail["Subject"].startswith(f"db of {cluster}: {wanted}"), f"the subject is {mail['Subject']!r}, and not that of {cluster} with {wanted!r}")
    return mail["Subject"]


def plain_alert(lab) -> str:
    """An alert without a selection gets a switchover and a stall. Nothing runs the timer's command here."""
    with alert(lab, BY_PCS):
        primary, text = switch_over(lab)
        wait_mail(lab, text)
        with lab.start_writers(writers=3) as application:
            application.wait_for_ack()
            with holding(lab, primary, "FLUSH TABLES WITH READ LOCK"):
                stall = wait_mail(lab, f"stand still on {primary}")
        check(len(with_text(lab, text)) == 1, shown(mails(lab)))
    return subject_check(lab, stall, f"critical: clients cannot write (primary {primary})")


def one_can_send(lab) -> str:
    """No node can send when the primary changes. Then one replica can, and at last all."""
    def sendmail_set(names: list[str], script: str) -> None:
        for name in names:
            write_text(lab.node(name).path("/usr/sbin/sendmail"), script, 0o755)
    with alert(lab, BY_SETUP):
        timer_run(lab)
        mails_remove(lab)
        sendmail_set(lab.database_names(), "#!/bin/sh\n: > /tmp/tried; exit 1\n")
        try:
            primary, text = switch_over(lab)
            lab.wait_until(lambda: any(node.run("test -e /tmp/tried").ok for node in lab.nodes), MAIL_S, "a node to try to send")
            sendmail_set(others(lab, primary)[:1], SENDMAIL)
            timer_run(lab)
            wait_mail(lab, text)
        finally:
            sendmail_set(lab.database_names(), SENDMAIL)
        timer_run(lab)
        check(len(with_text(lab, text)) == 1, shown(mails(lab)))
    return shown(with_text(lab, text))


def subjects_of_changes(lab) -> str:
    with alert(lab, BY_SETUP):
        mails_remove(lab)
        before = ready(lab)
        old, text = switch_over(lab)
        moved = wait_mail(lab, text)
        ready(lab)
        with written(lab):
            lab.fault("kill-mysqld", old)
            crashed = wait_mail(lab, f"is the primary now: {old}: ")
        new = wait_whole(lab)
    return "\n".join([subject_check(lab, moved, f"notice: new primary {old} after a switchover from {before}"),
                      subject_check(lab, crashed, f"warning: new primary {new} after a failover: {old}")])


def subject_of_full_disk(lab) -> str:
    """The server may go on, or die of it and fail to start."""
    name = others(lab, wait_whole(lab))[0]
    with alert(lab, BY_SETUP):
        mails_remove(lab)
        lab.fault("disk-full", name)
        try:
            says(lab, 1, " is full")
            timer_run(lab)
            minutes_pass(lab, 6)
            mail = wait_mail(lab, f"systole why {name}")
        finally:
            lab.fault("clear-disk-full", name)
    return subject_check(lab, mail, f"warning: a disk is full on {name}")


def values(lab) -> str:
    """One replica stops with error 1062 on a key. On the other a client deletes by a number, in a statement that is logged as it is."""
    seen = {title: "" for title in OUTPUTS}

    def look() -> None:
        for title, command in OUTPUTS.items():
            seen[title] += "".join(node.run(command).stdout for node in (lab.nodes if "log" in title else lab.nodes[:1]))
    primary = ready(lab)
    stopped, errant = others(lab, primary)
    lab.sql(primary, f"CREATE TABLE lab.cards (name VARCHAR(80) PRIMARY KEY, number INT); INSERT INTO lab.cards VALUES ('a', {NUMBER})")
    lab.wait_in_sync()
    with alert(lab, BY_SETUP):
        write_on(lab, stopped, f"SET sql_log_bin = 0; INSERT INTO lab.cards VALUES ('{TEXT}', 1)")
        lab.sql(primary, f"INSERT INTO lab.cards VALUES ('{TEXT}', 2)")
        lab.wait_until(lambda: look() or "error 1062" in seen["attributes"], 30, "the error to be reported", interval=0)
        wait_equal(lab, "SELECT SUM(number) FROM lab.cards")
        ready(lab)
        write_on(lab, errant, f"SET binlog_format = STATEMENT; DELETE FROM lab.cards WHERE number BETWEEN {NUMBER} AND {NUMBER}")
        wait_equal(lab, "SELECT SUM(number) FROM lab.cards")
        says(lab, primary, "a write on this node (DELETE FROM lab.cards", "history")
        timer_run(lab)
        minutes_pass(lab, 3)
        wait_mail(lab, "old data")
        look()
    seen["mails"] = "".join(mail.as_string() for mail in mails(lab))
    check(lab.node(stopped).run(f"grep -rqa {TEXT} /var/log/mysql").ok, "the server has not logged the key, so nothing was there to pass on")
    check("Duplicate entry" in seen["pacemaker.log"], "pacemaker.log lacks the error")
    found = [(value, title) for value in (TEXT, NUMBER) for title, text in seen.items() if value in text]
    check(not found, f"values have left the database: {found}")
    return f"no value in {sum(map(len, seen.values())) // 1000} kB of {', '.join(seen)}"


TESTS = [("an alert of `pcs alert create` gets a switchover and a stall, without the timer", plain_alert),
         ("a new primary is told once, by the one node that can send", one_can_send),
         ("the subjects of a switchover and of a crash have the cluster, the gravity and the nodes", subjects_of_changes),
         ("a full disk has a subject of its own", subject_of_full_disk),
         ("no value of a row is in crm_mon, the CIB, an attribute, a log or a mail", values)]
