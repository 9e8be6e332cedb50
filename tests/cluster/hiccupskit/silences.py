"""The network, or some machines, stand still and then go on."""
import contextlib
import statistics
import time

from suite import Trial, check, check_law, check_time
from commandkit.ask import systole
from durabilitykit.look import others, record, wait_whole
from fencingkit.none import cut_off, taken_over

from .witness import SURVIVES, Servers, Session, shows

SILENCES_S = (0.5, 1.5, 3, 10, 60)
RESUME_S = 2
AFTERMATH_S = 6     # a guard or Pacemaker that overreacts has done so by then


def silent(lab, _primary, on):
    lab.network.silence(on)


def replicas_paused(lab, primary, on):
    for name in others(lab, primary):
        lab.fault("pause" if on else "clear-pause", name)


def primary_paused(lab, primary, on):
    lab.fault("pause" if on else "clear-pause", primary)


def hiccup(lab, fault, seconds):
    """Returns whether the primary and its session have lived on, and how long after the fault's end writes resumed."""
    primary = wait_whole(lab)
    shows(lab, primary, SURVIVES)
    servers, before = Servers(lab), record(lab, primary)
    with Trial(lab, writers=2) as trial, Session(lab) as session:
        lab.expect_failure(primary)     # hiccups() judges how often
        fault(lab, primary, True)
        time.sleep(seconds)
        fault(lab, primary, False)
        ended = time.monotonic()
        trial.application.wait_for_ack(after=ended, timeout=60)
        time.sleep(AFTERMATH_S)
        lives = not servers.restarted() and session.lives()
    resumed = max([start + length - ended for length, start in trial.log.outages(after=ended, threshold=0.45)], default=0)
    print(f"     {time.strftime('%T')} {seconds} s: resumed after {resumed:.2f} s, {before} -> {record(lab, primary)}, "
          f"restarted {servers.restarted()}, session {'lives' if lives else 'lost'}", flush=True)
    servers.check_kept(primary)
    return lives and not servers.restarted(), resumed


def hiccups(fault, lengths, times):
    def test(lab):
        runs = {seconds: [hiccup(lab, fault, seconds) for _ in range(times)] for seconds in lengths}
        lived, count = sum(lives for run in runs.values() for lives, _ in run), times * len(lengths)
        check(lived >= 0.9 * count, f"the primary and its session have lived on in {lived} of {count}")
        medians = {seconds: statistics.median(resumed for _, resumed in run) for seconds, run in runs.items()}
        check_time(max(median for seconds, median in medians.items() if seconds <= 10), RESUME_S, "resuming writes")
        return f"lived on in {lived} of {count}; resumed after " + ", ".join(f"{median:.2f} s ({seconds} s)" for seconds, median in medians.items())
    return test


def address_silenced(lab):
    """Watches ARP for longer than two monitors of the address, each of which announces it."""
    old = lab.node(wait_whole(lab))
    servers, hardware = Servers(lab), old.run("ip -brief link show eth0", check=True).stdout.split()[2]
    with Trial(lab, expect_move=True) as trial, contextlib.contextmanager(cut_off("both"))(lab, old):
        taken_over(lab, trial)
        shows(lab, old.name, "has no quorum")
        shows(lab, old.name, "Clients of this node are suspended")
        old.run("crm_attribute --name maintenance-mode --update true", check=True)      # the other nodes do not learn of it
        time.sleep(3)
        check_law(old.run("nft list tables | grep systole-").ok, "maintenance mode has ended the suspension")
        old.run("crm_attribute --name maintenance-mode --delete", check=True)
        check(systole(lab, old.name)[0] == 1, "the status of a node without quorum is good")
        heard = lab.client(["sh", "-c", f"timeout 11 ip monitor neigh & arping -b -w 11 -I eth0 {lab.vip}; wait"]).stdout.lower().splitlines()
        heard = [line for line in heard if lab.vip + " " in line]
        check(any("reply" in line for line in heard), f"nobody answers for the address: {heard}")
        check_law(not any(hardware in line for line in heard), f"the old primary still claims the address: {heard}")
        servers.check_kept()
    check(not old.run("nft list tables | grep systole- || tc filter show dev eth0 egress | grep bpf").ok, "the packet filter was left behind")
    return trial.note


def guard_killed(lab):
    primary = lab.node(wait_whole(lab))
    servers = Servers(lab)
    with Trial(lab, expect_move=False, writers=1) as trial:
        lab.network.silence(True)
        lab.wait_until(lambda: primary.run("nft list tables | grep systole-").ok, 10, "clients to be suspended")
        lab.fault("kill-daemon", primary, "systole-guard")
        lab.network.silence(False)
    servers.check_kept()
    return trial.note


def ruleset_flushed(lab):
    primary = lab.node(wait_whole(lab))
    servers, loaded = Servers(lab), "until nft list tables | grep -q systole-; do sleep 0.05; done"
    with Trial(lab, expect_move=False, writers=1):
        lab.network.silence(True)
        primary.run(loaded, check=True)
        began = time.monotonic()
        primary.run(f"nft flush ruleset; {loaded}; " * 5, check=True)
        mean = (time.monotonic() - began) / 5
        lab.network.silence(False)
    servers.check_kept()
    check_time(mean, 1, "restoring the filter")
    return f"restored after {mean:.2f} s"


OLD_KERNEL_TESTS = [("five silences of 3 s restart nothing on an old kernel", hiccups(silent, [3], 5)),
                    ("no neighbour hears of a suspended primary on an old kernel", address_silenced)]


def tests(options):
    return [("one silence of 3 s", hiccups(silent, [3], 1)),
            ("both replicas are paused for 3 s", hiccups(replicas_paused, [3], options.times)),
            ("the primary is paused for 1.5 s", hiccups(primary_paused, [1.5], options.times)),
            ("all links are silent, for up to a minute", hiccups(silent, SILENCES_S, options.times)),
            ("a guard that dies leaves no clients suspended", guard_killed),
            ("the filter returns after a flush of the ruleset", ruleset_flushed),
            *([] if options.with_fencing else [("a primary that is cut off lives on, and no neighbour hears of its address", address_silenced)])]
