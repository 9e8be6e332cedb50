"""All nodes lose their power while the appliers lag, and no replica syncs before it acknowledges."""
import concurrent.futures
import contextlib
import itertools
import re
import time

from suite import check, check_law, judge_data
from commandkit.ask import plain, says, systole
from commandkit.backups import target_role
from durabilitykit.look import wait_whole
from siteskit.witness import run_alone
from upkeepkit.command import ends

from .look import ALERT, STATE, is_writable, loss_is_told, person_gives_up, some_writes, wait_for_verdict, whole

BETWEEN_S = 20
WAIT_S = 330
ROLES = ("primary", "first replica", "second replica")
SYNCER = "$(grep -o '[0-9]*' /run/systole/db/syncer | head -n 1)"
SLOW = """#!/bin/bash
[[ $* = *--help* || $* = *--version* || $* = *--print-defaults* ]] || while [ -e /etc/slow ]; do for _ in {1..30000}; do :; done; sleep 0.3; done
exec "$0.d/${0##*/}" "$@"
"""


def power_cut(lab, replicas, quiet_s=0, synced=True, then=""):
    """Cuts the power of all nodes while a reader's lock holds the appliers. Returns the application's log. quiet_s: the writes end so long
    before. Without `synced`, the relay logs' last sync is seconds ago. `then` runs on each replica just before the cut."""
    with contextlib.ExitStack() as sessions, lab.start_writers(writers=10) as application:
        application.wait_for_ack()
        for name in replicas:
            sessions.enter_context(contextlib.closing(lab.session(name))).cursor().execute("LOCK TABLES lab.writes READ")
            if not synced:
                lab.node(name).run(f"kill -STOP {SYNCER}", check=True)
        application.wait_for_ack(after=time.monotonic() + 2)
        if quiet_s:
            application.stop()
            time.sleep(quiet_s)
        for name in replicas if then else ():
            lab.node(name).run(then, check=True)
        with concurrent.futures.ThreadPoolExecutor() as pool:
            list(pool.map(lambda node: node.power_off(True), lab.nodes))
        return application.stop()


def boot(lab, *names):
    for name in names:
        lab.node(name).power_on()


def boots_in(order):
    def test(lab):
        names = whole(lab)
        log = power_cut(lab, names[1:])
        first, second, last = (names[ROLES.index(role)] for role in order)
        for name in (first, second):
            boot(lab, name)
            time.sleep(BETWEEN_S)
        elected = wait_for_verdict(lab, [first, second])
        boot(lab, last)
        wait_whole(lab)
        judge_data(lab, log)
        check(elected == (last != names[0]), f"{first} and {second} have {'not ' * elected}waited for {last}")
        whole(lab)
        return f"acknowledged {len(log.acked)}, lost 0"
    return f"after a power cut they boot: {', '.join(order)}", test


def give_up(lab, primary, replicas):
    boot(lab, *(node for node in lab.nodes if node.name != primary))
    check(not wait_for_verdict(lab, replicas), "the replicas have not waited for the primary")
    says(lab, replicas[0], f"systole give-up {primary}")
    code, text = systole(lab, replicas[0], "give-up", replicas[-1], "--yes")
    check(code == 1 and f"waits for is {primary}" in plain(text), text)
    code, text = systole(lab, replicas[0], "give-up", primary, "--yes")
    check(code == 0, text)
    promoted = next(name for name in replicas if is_writable(lab, name))
    loss_is_told(lab, promoted, "acknowledged writes may be lost")
    return promoted


def given_up(lab):
    primary, *replicas = whole(lab)
    log = power_cut(lab, replicas, synced=False)
    promoted = give_up(lab, primary, replicas)
    missing = log.lost(lab.rows(promoted))
    check(missing, "the replicas had everything: the test shows nothing")
    says(lab, promoted, '"writes_may_be_lost": true', "history", "--json")
    boot(lab, primary)
    wait_whole(lab)
    read = f"{lab.flavour.binlog_reader} --no-defaults -v $(dirname {STATE}/set-aside-*/lost)/*.0*"
    saved = lab.node(primary).run(f"{read} > /tmp/saved && tr -cd '[:print:]\\n' < /tmp/saved", check=True).stdout
    check_law(not log.lost(lab.rows(promoted) | set(map(int, re.findall(r"\d+", saved)))), "not all lost writes are saved")
    lab.wait_until(lambda: lab.node(promoted).run(f"crm_attribute --node {primary} --name systole-db-lost-writes").ok, 30, "the CIB to tell of the loss")
    lab.node(primary).power_off()
    says(lab, promoted, "may be lost: start this node")
    says(lab, promoted, f'node="{primary}",{ALERT}', "metrics")
    boot(lab, primary)
    wait_whole(lab)
    loss_is_told(lab, primary, "acknowledged and lost")
    lab.wait_until(lambda: "systole-db-lost-writes" not in lab.on_live_node("cibadmin --query --scope nodes").stdout, 30, "the CIB to forget the loss")
    return f"{len(missing)} lost writes are saved"


def relay_logs_are_synced(lab):
    primary, *replicas = whole(lab)
    log = power_cut(lab, replicas, quiet_s=3)
    give_up(lab, primary, replicas)
    boot(lab, primary)
    wait_whole(lab)
    judge_data(lab, log)


def torn_by(ending):
    """Returns a test in which the output of this command is the end of each relay log, behind transactions that are not applied."""
    def test(lab):
        primary, *replicas = whole(lab)
        log = power_cut(lab, replicas, quiet_s=3, then=f"cd {lab.datadir}; last=$(tail -n 1 relay-bin.index); {ending} >> $last; sync $last")
        judge_data(lab, log, [give_up(lab, primary, replicas)])
        boot(lab, primary)
        wait_whole(lab)
        judge_data(lab, log)
    return test


def alone_given_up(lab):
    primary, replica = whole(lab)
    log = some_writes(lab)
    with lab.start_writers() as application:
        run_alone(lab, application, replica)
    lab.fault("kill-node", primary)
    boot(lab, replica)
    says(lab, replica, f"systole give-up {primary}")
    ends(lab, replica, 1, f"stonith_admin --confirm {primary}", "give-up", primary, "--yes")
    lab.node(replica).run(["stonith_admin", "--confirm", primary], check=True)
    lab.wait_until(lambda: (said := systole(lab, replica, "give-up", primary, "--yes"))[0] == 0 or said[1], 20, "give-up to succeed")
    some_writes(lab)
    wait_whole(lab)
    judge_data(lab, log)


def clean_reboot(lab):
    primary, *replicas = whole(lab)
    log = some_writes(lab)
    target_role(lab, "Stopped")
    for node in lab.nodes:
        node.power_off(True)
    boot(lab, *replicas)
    lab.wait_until(lambda: lab.node(replicas[0]).run("crm_mon -1 | grep 'with quorum'").ok, 60, "two nodes to have quorum")
    target_role(lab, None)
    check(wait_for_verdict(lab, replicas), "the replicas wait after a clean stop")
    boot(lab, primary)
    whole(lab)
    judge_data(lab, log)


def long_recovery(lab):
    """A script that uses the processor before it starts the server stands for the recovery."""
    primary, *replicas = whole(lab)
    daemon = lab.flavour.daemon
    lab.on_live_node(["cibadmin", "--modify", "--xml-text", '<op id="db-start-0s" timeout="30s"/>'])
    lab.node(primary).run(f"mkdir {daemon}.d; mv {daemon} {daemon}.d; cat > {daemon}; chmod 755 {daemon}; touch /etc/slow", stdin=SLOW, check=True)
    log = power_cut(lab, replicas, synced=False)
    boot(lab, primary, *replicas)
    says(lab, replicas[0], "waits until its server has recovered")
    time.sleep(6)       # three monitors
    check(not wait_for_verdict(lab, replicas, "waits until its server has recovered"), "the replicas have not waited for the recovery")
    lab.node(primary).run("rm /etc/slow", check=True)
    whole(lab)
    judge_data(lab, log)
    check(not any("start" in failure for failure in lab.state().failures), f"the recovery was killed: {lab.state().failures}")


def wait_lasts(lab):
    """The replica waits for longer than any release has. Then a person gives up. The new primary runs without
    replicas, which must not hide the loss."""
    primary, replica = whole(lab)
    power_cut(lab, [replica])
    boot(lab, replica, lab.witness)
    check(not wait_for_verdict(lab, [replica]), "the replica has not waited for the primary")
    end = time.monotonic() + WAIT_S
    while time.monotonic() < end:
        check_law(not is_writable(lab, replica), "the cluster has given up writes by itself")
        time.sleep(5)
    person_gives_up(lab, replica, primary)
    some_writes(lab)
    loss_is_told(lab, replica, "acknowledged writes may be lost")


ORDERS = [boots_in(order) for order in itertools.permutations(ROLES)]
TESTS = [("give-up ends the wait, and the loss is told and saved", given_up),
         ("what a replica received some seconds before a power cut stays", relay_logs_are_synced),
         ("after a clean stop and a reboot nobody waits", clean_reboot)]
TORN = [("relay logs that end in zeros are applied without the primary", torn_by("head -c 3000 /dev/zero")),
        ("relay logs that end within an event are applied without the primary", torn_by("head -c 50 $last | tail -c 46"))]
OF_PAIR = [("give-up ends the wait of a pair with a witness", TORN[0][1]),
           ("give-up lets a pair go on without unreplicated writes", alone_given_up)]
LAST = [("the replicas wait for a crash recovery that outlasts the start", long_recovery, "mariadb")]       # it leaves the script there
LONG = [("the wait for a lost primary never ends by itself", wait_lasts)]
