"""Without a holder that has synced, no acknowledgement leaves a replica. Writes go on by themselves afterwards."""
import contextlib
import time

from suite import Trial, check, check_law, judge_data
from amnesiakit.look import STATE, whole
from commandkit.ask import says
from durabilitykit.look import expect_silence, wait_whole
from hiccupskit import firewalls
from labkit import install
from labkit.resources import LAB_CNF
from topologykit.maintenance import hands_off

from .look import TABLE, holder, syncs_answer, syncs_each_event, wait_held

PROBE_NOTE = "/run/systole/db/probe"
UNDER_WAY_S = 0.5       # acknowledgements that were released before a fault have reached the clients by then


@contextlib.contextmanager
def maintenance(lab):
    hands_off(lab, True)
    try:
        lab.wait_until(lambda: lab.is_idle(lab.state().dc), 30, "the monitors to be cancelled")
        yield
    finally:
        hands_off(lab, False)


@contextlib.contextmanager
def holders_stopped(lab, names):
    for name in names:
        lab.node(name).run(["pkill", "-STOP", "systole-holder"], check=True)
    try:
        yield
    finally:
        for name in names:
            lab.node(name).run(["pkill", "-CONT", "systole-holder"], check=True)


def held_cluster(lab):
    primary, *replicas = whole(lab)
    wait_held(lab, replicas)
    return primary, replicas


def holders_come_back(lab):
    """Kills the holders of all replicas, three times, while no monitor runs. Writes go on each time, and no server restarts."""
    _, replicas = held_cluster(lab)
    with Trial(lab, expect_move=False) as trial, maintenance(lab):
        for _ in range(3):
            for name in replicas:
                lab.node(name).run(["pkill", "-KILL", "systole-holder"], check=True)
            trial.application.wait_for_ack(after=time.monotonic() + UNDER_WAY_S)
    return trial.note


def nothing_passes(lab):
    """Kills all of Systole's processes on the replicas while no monitor runs, flushes the rules, and then kills the servers. The kernel
    would repeat the last packets of a dead server, whose rules have gone with it. Nothing is acknowledged until the maintenance ends."""
    _, replicas = held_cluster(lab)
    with lab.start_writers() as application:
        application.wait_for_ack()
        with maintenance(lab):
            for name in replicas:
                lab.node(name).run("pkill -STOP systole-; pkill -KILL systole-; nft flush ruleset", check=True)
            time.sleep(UNDER_WAY_S)
            expect_silence(application, 2, "although no holder runs")
            killed = time.monotonic()
            for name in replicas:
                lab.fault("kill-mysqld", name)
            time.sleep(3)
            check_law(not application.log().times(after=killed), "writes were acknowledged by servers that are dead")
        application.wait_for_ack(after=time.monotonic(), timeout=120)
        log = application.stop()
    wait_whole(lab)
    judge_data(lab, log)


def sync_has_failed(lab, name):
    node = lab.node(name)
    return node.run(["cat", "/run/systole/db/relay-sync-failed"]).stdout.startswith(node.run(["pgrep", "-x", "mysqld|mariadbd"]).stdout.strip() + ".")


def failed_sync(lab):
    """One sync fails on each replica while no monitor runs. Nothing is acknowledged afterwards, not by a new holder either. The first
    monitors restart the servers, and writes go on."""
    _, replicas = held_cluster(lab)
    before = [lab.node(name).mysqld() for name in replicas]
    with lab.start_writers() as application:
        application.wait_for_ack()
        with maintenance(lab):
            with contextlib.ExitStack() as stack:
                for name in replicas:
                    stack.enter_context(syncs_answer(lab, name, "error=EIO:when=1"))
                for name in replicas:
                    lab.wait_until(lambda name=name: sync_has_failed(lab, name), 10, f"the sync of {name} to fail")
            time.sleep(UNDER_WAY_S)
            for name in replicas:
                lab.node(name).run(["pkill", "-KILL", "systole-holder"], check=True)
            expect_silence(application, 3, "after a sync has failed on each replica")
        application.wait_for_ack(after=time.monotonic(), timeout=120)
        log = application.stop()
    lab.wait_until(lambda: all(lab.node(name).mysqld() != old for name, old in zip(replicas, before)), 60, "both servers to be restarted")
    wait_whole(lab)
    judge_data(lab, log)
    lab.cleanup()


def one_disk_hangs(lab):
    """A replica's disk answers no write. The other replica acknowledges meanwhile."""
    _, replicas = held_cluster(lab)
    with Trial(lab, expect_move=False) as trial:
        lab.fault("hang-disk", replicas[0])
        try:
            trial.application.wait_for_ack(after=time.monotonic() + 2)
        finally:
            lab.node(replicas[0]).hang_disk(False)
    return trial.note


def probe_is_not_held(lab):
    """A replica's holder stands still. Its probes of the virtual IP still get through, so that the primary is not blamed."""
    _, (name, _) = held_cluster(lab)
    node = lab.node(name)
    with holders_stopped(lab, [name]):
        for _ in range(2):      # the first may have begun before
            node.run(["rm", "-f", PROBE_NOTE], check=True)
            lab.wait_until(lambda: node.run(["cat", PROBE_NOTE]).returncode == 0, 30, "a probe")
        result = node.run(["cat", PROBE_NOTE]).stdout
    check(result.split()[1:] == ["ok"], f"the probe says: {result}")


def roles_change(lab):
    """After a switchover the new primary has neither holder nor rules, and the old one has both."""
    primary, replicas = held_cluster(lab)
    with Trial(lab, expect_move=True):
        lab.move(replicas[0])
        lab.wait_until(lambda: lab.primary() == replicas[0], 90, f"{replicas[0]} to be promoted")
        lab.clear()
    wait_held(lab, [primary])
    lab.wait_until(lambda: not holder(lab, replicas[0]), 30, "the holder of the new primary to end")
    check(TABLE not in lab.node(replicas[0]).run(["nft", "list", "tables"], check=True).stdout, "the new primary still has the rules")
    check(syncs_each_event(lab, replicas[0]), "the new primary would acknowledge unsynced, if it were made a replica by hand")


def vouches(lab, name):
    return lab.node(name).run(["test", "-e", f"{STATE}/power-safe"]).ok


def restart_as_told(lab, name):
    says(lab, name, f"systole restart {name}")
    lab.node(name).run(["systole", "restart", name, "--yes"], timeout=240, check=True)
    wait_held(lab, [name])


def set_by_hand(lab):
    """Somebody tells a replica for a moment not to sync its commits. Its node no longer vouches after a power cut, and says what to do."""
    _, (replica, _) = held_cluster(lab)
    lab.sql(replica, "SET GLOBAL sync_binlog = 0")
    lab.wait_until(lambda: not vouches(lab, replica), 30, "the evidence to be removed")
    lab.sql(replica, "SET GLOBAL sync_binlog = 1")
    restart_as_told(lab, replica)
    check(vouches(lab, replica), "the restarted server has left no evidence")


def notes_are_removed(lab):
    """The replicas lose their notes in /run, and with them their holders, while the rules stay. Writes go on by themselves."""
    _, replicas = held_cluster(lab)
    with Trial(lab, expect_move=False) as trial:
        for name in replicas:
            lab.node(name).run("cd /run/systole/db && rm held-port holder", check=True)
        time.sleep(2)
    wait_held(lab, replicas)
    for name in replicas:
        if not vouches(lab, name):
            restart_as_told(lab, name)
    return trial.note


def relay_log_in_memory(lab):
    """A replica's option file puts the relay log into a tmpfs, where each sync succeeds. That node does not vouch, and says why."""
    _, (replica, _) = held_cluster(lab)
    lab.node(replica).run(f"""install -d -o mysql /mnt/relay; mount -t tmpfs -o uid=mysql relay /mnt/relay
                              echo relay-log=/mnt/relay/relay-bin >> {LAB_CNF}""", check=True)
    lab.node(replica).run(["systole", "restart", replica, "--yes"], timeout=240, check=True)
    says(lab, replica, "Its relay log is in memory")
    check_law(not vouches(lab, replica), "the node would vouch after a power cut")


def beside(firewall):
    """Returns a test in which writes go on while a firewall is started and reloaded, and stop while the holders stand still."""
    def test(lab):
        _, replicas = held_cluster(lab)
        install.install(firewalls.LIBRARIES)
        firewalls.unpack(lab)
        with Trial(lab, expect_move=False) as trial:
            for step in ("start", "reload", "stop"):
                firewalls.on_all(lab, firewall[step])
                trial.application.wait_for_ack(after=time.monotonic())
                with holders_stopped(lab, replicas):
                    time.sleep(UNDER_WAY_S)
                    expect_silence(trial.application, 0.5, f"although the holders stand still after the firewall's {step}")
        return trial.note
    return test


FIREWALLS = [("acknowledgements are held beside ufw", beside(firewalls.UFW)),
             ("acknowledgements are held beside firewalld", beside(firewalls.FIREWALLD))]
TESTS = [("a killed holder is back at once, also in maintenance mode", holders_come_back),
         ("a hanging disk holds only its own replica's acknowledgements", one_disk_hangs),
         ("a holder that stands still does not fail the probe of the virtual IP", probe_is_not_held),
         ("the rules follow the roles", roles_change),
         ("without Systole's processes nothing is acknowledged, not by a dead server either", nothing_passes),
         ("after a failed sync nothing is acknowledged until the server is restarted", failed_sync),
         ("a server that was told not to sync does not vouch", set_by_hand),
         ("a holder comes back although its notes are gone", notes_are_removed),
         ("a relay log in memory is no evidence", relay_log_in_memory)]       # last: it leaves the option there
