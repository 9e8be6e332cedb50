"""Backups are taken and verified without a command or a timer."""
import contextlib
import json
import os
import pathlib
import re
import signal
import time

from suite import check, check_law
from commandkit.ask import plain
from commandkit.setup import answers
from durabilitykit.look import others, set_parameter, wait_whole
from labkit import process
from labkit.install import install
from upkeepkit import ssh
from upkeepkit.command import ends

from .look import ARCHIVE, backups, beside, flip, histories, outside, wait_for_words
from .s3 import CONFIG
from .story import age_backups


def wait_for_backup(lab, after=0.0, verified=True):
    """Waits for a backup of the newest history, and until the process that took it has ended."""
    def reached():
        said = lab.node(1).run("systole backups --json").stdout
        newest = [backup for history in json.loads(said or "[]")[-1:] for backup in history["backups"][-1:]]
        done = newest and newest[0]["time"] >= int(after) and newest[0]["verified"] == verified
        return (done and not any(node.processes("systole-backup") for node in lab.nodes)) or said
    lab.wait_until(reached, 120, "an automatic backup", interval=2)


def source_of_newest(lab):
    return re.search(rb" node=(\S+)", pathlib.Path(max(backups(lab))).read_bytes()[:1024])[1].decode()


def first(lab):
    set_parameter(lab, "backup_at", None)
    wait_for_backup(lab)
    check(len(backups(lab)) == 1 and source_of_newest(lab) != lab.primary(), f"{list(backups(lab))}, from {source_of_newest(lab)}")
    said = ends(lab, 1, 0, "is the primary, promoted", "status")
    age, unit = re.search(r"promoted (\d+) (\w+)", said).groups()
    check(unit != "s" or int(age) > time.time() - histories(lab)[0]["began"] - 3, f"a new parameter counts as a promotion: {said}")


def steps_in(lab):
    """The first replica cannot take a backup, and the second is held back until that has tried. So is the primary, for
    which a backup of 25 hours ago is overdue."""
    primary = lab.node(wait_whole(lab))
    broken, sound = map(lab.node, others(lab, primary.name))
    began, channel = time.time(), "$(ls /usr/lib/systole/channel /usr/lib/*/systole/channel)"
    broken.run(f"chmod -x {channel}", check=True)
    sound.run("echo 1 > /run/systole/db/backup-failure", check=True)
    primary.run("echo 7 > /run/systole/db/backup-failure", check=True)
    try:
        age_backups(lab, 25)
        wait_for_words(lab, "the automatic backup has failed here", 60)
        sound.run("rm -f /run/systole/db/backup-failure", check=True)
        wait_for_backup(lab, began, verified=None)
    finally:
        broken.run(f"chmod +x {channel}; rm /run/systole/db/backup-failure")
        primary.run("rm /run/systole/db/backup-failure")
    check(len(backups(lab)) == 2 and source_of_newest(lab) == sound.name, f"{list(backups(lab))}, from {source_of_newest(lab)}")


def by_hand_meanwhile(lab):
    """After a week the backup is verified again."""
    age_backups(lab, 7 * 24)
    lab.wait_until(lambda: "automatic" in lab.node(1).run("corosync-cpgtool").stdout, 60, "an automatic backup to begin", interval=0.1)
    check("Waiting for its end" in ends(lab, 1, 0, "The backup is", "backup"), "it has not waited")
    found = [backup["verified"] for backup in histories(lab)[0]["backups"]]
    check(found == [True, None, True, None], found)


def failed_verification(lab):
    newest = max(backups(lab))
    flip(newest, 5000)
    ends(lab, 2, 1, pathlib.Path(newest).name, "backup", "--verify")
    wait_for_words(lab, "a backup has failed its verification")
    ends(lab, 1, 0, "has failed its verification: ", "backups")
    set_parameter(lab, "backups_kept", "1")
    ends(lab, 1, 0, "Removed", "backup")
    check_law(any(backup["verified"] for backup in histories(lab)[0]["backups"]), "the last verified backup was removed")


def new_history(lab):
    began = time.time() + 1
    pathlib.Path(outside(lab, ARCHIVE), "history-000001/ended").touch()
    wait_for_backup(lab, began)
    check(histories(lab)[-1]["history"] == 2, histories(lab))


def restore_meanwhile(lab):
    """The verification's server is stopped, so that it lasts as with a large database."""
    def stopped():
        for node in lab.nodes:
            found = [who for who in node.processes("mysqld", "mariadbd") if who not in servers]
            if found and not node.run("flock -n /run/systole/db/restore-lock true").ok:
                with contextlib.suppress(ProcessLookupError):       # one that only prints its options
                    os.kill(found[0][0], signal.SIGSTOP)
                    return node, found[0]
        return None
    servers = [node.mysqld() for node in lab.nodes]
    age_backups(lab, 8 * 24)
    node, scratch = lab.wait_until(stopped, 120, "a verification", interval=0.02)
    with beside(lab, node.name, "--latest") as said:
        check("is ended. The next automatic backup makes up for it" in plain(said), said)
    check(not process.is_alive(scratch), "the verification's server is left behind")
    check(all(map(process.is_alive, servers)), "a node's own server was ended")
    age_backups(lab, 25)
    wait_for_backup(lab)


def long_position(lab):
    """A stand-in for the command fails after it has printed a position as long as that of an old MySQL cluster. With --if-due, the
    command prints its position on standard output, and only what has gone wrong on standard error."""
    command = lab.node(1).run("command -v systole").stdout.strip()
    script = (f'#!/bin/sh\n[ "$2" = --if-due ] || exec {command}.real "$@"\n'
              f'printf "db as of {"0-1-1," * 200}, from node1.\\n"; echo "The disk is full." >&2; exit 1\n')
    try:
        for node in lab.nodes:
            node.run(f"mv {command} {command}.real; cat > {command}; chmod +x {command}", stdin=script, check=True)
        age_backups(lab, 25)
        wait_for_words(lab, "has failed here. The disk is full", 60)
    finally:
        for node in lab.nodes:
            node.run(f"mv {command}.real {command}; rm -f /run/systole/db/backup-failure")


def by_setup(lab):
    """Only the first node has rclone's configuration. Its remote leads to the shared directory."""
    install(["dropbear-bin", "openssh-client", "rclone"])
    ssh.admit(lab)
    words = ["setup", "--apply", "--ssh", *answers(lab), "--archive", "shared:db"]
    ends(lab, 1, 2, "needs a remote that rclone does not know", *words)
    lab.node(1).run(f"cat > {CONFIG}", stdin=f"[shared]\ntype = alias\nremote = {ARCHIVE}\n", check=True)
    ends(lab, 1, 0, "is the primary", *words)
    wait_for_backup(lab)
    check(lab.sql(1, "SELECT @@binlog_format") == [["ROW"]], "a new cluster logs statements")


SETUP_TESTS = [("setup --archive is all that it takes", by_setup)]
TESTS = [("a replica takes the first backup, and verifies it", first),
         ("when one node fails at the nightly backup, another steps in", steps_in),
         ("a backup by hand waits for the automatic one", by_hand_meanwhile),
         ("a failed verification is named, and the last good backup stays", failed_verification),
         ("a new history gets its backup", new_history),
         ("a restore ends an automatic verification, which is repeated", restore_meanwhile),
         ("a long position does not hide why a backup has failed", long_position)]
