"""The commands of an adoption as an administrator types them, and what must hold after each."""
import contextlib
import re
import time

from suite import check, check_law, check_time, judge_data, wait_in_sync
from commandkit.ask import plain, says, systole
from labkit.resources import LAB_CNF, SOCKET
from upkeepkit.command import moves

from . import before

HERE = "node2"          # where the commands are typed
ADOPT = ["systole", "adopt", "--user", before.USER, "--ssh", "--yes"]
LAGS = re.compile(r"Refused, and nothing has changed: \S+ lags behind")


def members(lab):
    return [node.name for node in lab.members]


def setup(lab, old, *more):
    code, text = systole(lab, HERE, "setup", "--apply", "--ssh", "--adopt", old, "--fencing", "fence_lab" if len(lab.members) == 2 else "none", "--address", f"{lab.vip}/24",
                         "--parameters", f"binary={lab.flavour.daemon} config={LAB_CNF} socket={SOCKET}", *more)
    check(code == 0 and "no server was touched" in text, text)


def adopt(lab, code, *said, words=(), command=ADOPT, password=before.PASSWORD, at=HERE):
    """On a busy machine a node may lag, and the command then refuses before it changes anything."""
    end = time.monotonic() + 300
    while True:
        done = lab.node(at).run([*command, *words], timeout=900, stdin=password + "\n")
        text = done.stdout + done.stderr
        if code or not LAGS.search(plain(text)) or time.monotonic() > end:
            break
    check(done.returncode == code and all(one in plain(text) for one in said), f"`systole adopt {' '.join(words)}` was to say {said}, and ended with {done.returncode}: {text}")
    check_law(password not in text, "the password was shown")
    return text


def follow(lab, old):
    adopt(lab, 0, "Done: the nodes replicate")
    others = [name for name in members(lab) if name != old]
    text = says(lab, HERE, f"{len(others)} of {len(members(lab))} nodes replicate from the old primary {old}.")
    lags = [line.partition("replica of the old primary")[2].split()[:1] for line in text.splitlines() if line.split()[:1] in [[name] for name in others]]
    check(len(lags) >= len(others) and all(lag and lag[0].isdigit() for lag in lags[:len(others)]), f"the lag is not shown: {text}")
    check_law(writable(lab) == [old], f"writable: {writable(lab)}")


def starts_closed(lab, old):
    before.options_add(lab, old, "read_only = ON\n")


def finish(lab, old):
    adopt(lab, 0, "Done: Systole manages the database", words=["--finish"])
    return finished(lab, old)


def finished(lab, old):
    primary = lab.wait_settled(120, nodes=members(lab), failures_ok=True)
    check_law(writable(lab) == [primary], f"writable: {writable(lab)}")
    check([node.name for node in lab.nodes if before.has_address(lab, node.name)] == [primary], "the primary is not the only one that has the address")
    left = lab.on_live_node(["cibadmin", "--query", "--scope", "configuration"]).stdout
    check("systole-adopt" not in left and "old_primary" not in left, f"the adoption has left something: {left}")
    if old not in members(lab):
        lab.wait_until(lambda: before.replicates(lab, old, lab.vip), 30, "the old primary to follow")
    return primary


def back(lab, old):
    adopt(lab, 0, f"{old} takes writes again", words=["--back"])
    is_back(lab, old)


def is_back(lab, old):
    check_law(writable(lab) == [old], f"writable: {writable(lab)}")
    check([node.name for node in lab.nodes if before.has_address(lab, node.name)] == [old], "the old primary is not the only one that has the address")
    others = [name for name in members(lab) if name != old]
    for name in others:
        lab.wait_until(lambda name=name: before.replicates(lab, name, old), 60, f"{name} to follow {old}")
    says(lab, HERE, f"{len(others)} of {len(members(lab))} nodes replicate")


def writable(lab):
    return [node.name for node in lab.nodes if lab.sql(node.name, "SELECT @@read_only", check=False).stdout.strip() == "0"]


def acknowledged(application):
    application.wait_for_ack(after=time.monotonic(), timeout=60)


@contextlib.contextmanager
def writes(lab, names=None):
    """Writers run throughout. Afterwards nothing that they were told of is lost, and all servers are equal."""
    with lab.start_writers(writers=3, period_ms=100) as application:
        application.wait_for_ack(timeout=60)
        yield application
        acknowledged(application)
        log = application.stop()
    wait_in_sync(lab, names)
    judge_data(lab, log, names)
    check_law(all(1 in lab.rows(name) for name in names or [node.name for node in lab.nodes]), "the row of before the adoption is gone")


def whole(lab, old, kept=(), meanwhile=None):
    """From `systole adopt` to the end. kept: replicas that are not to be copied again."""
    files = before.files_of(lab, kept)
    with writes(lab) as application:
        follow(lab, old)
        if meanwhile:
            meanwhile()
        starts_closed(lab, old)
        acknowledged(application)
        began = time.monotonic()
        primary = finish(lab, old)
        acknowledged(application)
        ended, log = time.monotonic(), application.log()
        check(moves(log) == 1, f"the writes went to another server {moves(log)} times")
        check(not [moment for moment, *_ in log.refused.values() if moment < began], "writes were refused before --finish")
        check(before.files_of(lab, kept) == files, "a replica that was in sync was copied again")
        says(lab, HERE, "A commit is acknowledged when 2 nodes have it")
        says(lab, HERE, "adoption from", "history")
        code, text = systole(lab, HERE, "switchover")
        check(code == 0, text)
        acknowledged(application)
        pause, other = log.longest_gap(after=began), application.log().longest_gap(after=ended)
    check_time(log.longest_gap(until=began), 1.5, "the longest pause while the nodes began to follow")
    check_time(sorted(log.gaps(after=began))[-2][0], 1.0, "a second pause")
    check_time(pause - other, 2.0, "the pause beyond that of a switchover")
    return f"{old} -> {primary}: writes paused for {pause:.2f} s, at a switchover afterwards for {other:.2f} s; acknowledged {len(log.acked)}, lost 0"
