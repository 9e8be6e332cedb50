"""A cluster with an archive and a mailbox. The nodes have no systemd, so the tests run the command of systole-metrics.timer."""
import concurrent.futures
import contextlib
import email
import email.message
import glob
import os
import re
import threading
from collections.abc import Iterator

from durabilitykit.look import set_parameter, wait_whole
from labkit.install import install
from labkit.shell import read_text, write_text
from restorekit.automatic import wait_for_backup
from restorekit.look import begin, outside
from upkeepkit import ssh

MAILBOX = "/run/systole-lab/mailbox"
SENDMAIL = f'#!/bin/sh\n{{ echo "X-User: $(id -un)"; cat; }} > /tmp/mail.$$ && mv /tmp/mail.$$ {MAILBOX}/$(date +%s%N)\n'
UNIT = "cat /usr/lib/systemd/system/systole-metrics.service /lib/systemd/system/systole-metrics.service 2> /dev/null"
STEP_S = 90     # the longest time between two looks that counts in full
# Makes the last look seem older. The first line of that file has its monotonic time.
AGE = ("list=/run/systole-metrics/db:troubles; [ ! -e $list ] || "
       f'sed -i "1s/.*/$(($(head -n 1 $list) - {STEP_S * 1000}))/" $list; ')


def mailbox_make(lab) -> None:
    os.mkdir(outside(lab, MAILBOX))
    os.chmod(outside(lab, MAILBOX), 0o777)
    for node in lab.nodes:
        write_text(node.path("/usr/sbin/sendmail"), SENDMAIL, 0o755)
    lab.timer_command = re.search(r"^ExecStart=(.*)", lab.node(1).run(UNIT).stdout, re.M)[1]


def start(lab, server: str) -> None:
    begin(lab, server, lived_in=False, parameters={"additional_parameters": "--binlog-expire-logs-seconds=864000"})
    set_parameter(lab, "backup_at", None)
    mailbox_make(lab)
    wait_for_backup(lab)
    wait_whole(lab)


def start_pair(lab, server: str) -> None:
    """Starts a pair with a witness and without an archive, whose nodes have longer names than their hosts."""
    install(["dropbear-bin", "openssh-client"])
    lab.up(server=server, in_memory=True, witness=True, customised=True, lived_in=False)
    ssh.admit(lab)
    lab.resource()
    lab.wait_settled(180, failures_ok=True)
    lab.set_up_application()
    mailbox_make(lab)
    wait_whole(lab)


def start_plain(lab, server: str) -> None:
    """Starts three nodes without an archive."""
    install(["pcs"])
    lab.up(server=server, in_memory=True, lived_in=False)
    lab.resource()
    lab.wait_settled(180, failures_ok=True)
    lab.set_up_application()
    mailbox_make(lab)


def mails(lab) -> list[email.message.Message]:
    return [email.message_from_string(read_text(path)) for path in sorted(glob.glob(outside(lab, MAILBOX) + "/*"))]


def mails_remove(lab) -> None:
    for path in glob.glob(outside(lab, MAILBOX) + "/*"):
        os.unlink(path)


def timer_run(lab, before: str = "") -> None:
    """Runs the timer's command on all living nodes at the same moment, so that they compete."""
    with concurrent.futures.ThreadPoolExecutor() as pool:
        for done in pool.map(lambda node: node.run(before + lab.timer_command, timeout=120), lab.live_nodes()):
            if "have failed" in done.stderr:        # the next run tries again, so the tests judge only the mails
                print("   ", done.stderr.strip())


def minutes_pass(lab, minutes: int) -> None:
    """Has the nodes look as if so much time passed."""
    for _ in range(0, minutes * 60, STEP_S):
        timer_run(lab, AGE)


@contextlib.contextmanager
def timer_running(lab) -> Iterator[None]:
    """Runs the timer's command every two seconds."""
    ended = threading.Event()

    def repeat() -> None:
        while not ended.wait(2):
            timer_run(lab)
    with concurrent.futures.ThreadPoolExecutor() as pool:
        running = pool.submit(repeat)
        try:
            yield
        finally:
            ended.set()
        running.result()
