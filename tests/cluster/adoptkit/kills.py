"""`systole adopt --finish` ends, or loses the old primary, at each of its steps. That one is outside of the cluster, so that --back begins anew."""
import concurrent.futures
import time

from suite import Broken, check, check_law
from commandkit.ask import plain, systole

from . import before, steps

OLD = "node4"
# In the place of the programs that make the steps: each stands still at the step that /run/step names, and goes on as /run/go says.
HOLD = """#!/bin/sh
hold() {
    [ "$(cat /run/step 2> /dev/null)" = "$1" ] || return 0
    mv /run/step /run/held; until [ -s /run/go ]; do sleep 0.05; done; [ "$(cat /run/go)" = on ] || exit 1
}
"""
PROGRAMS = {
    "ssh": """script=$(cat); [ ! -e /run/no-ssh ] || exit 255
case $script in *"'; address_release"*) step=release ;; *"'; machine_describe"*) step=look ;; *"'; server_stop"*) step=stop ;; esac
hold "before $step"; printf '%s\\n' "$script" | /usr/bin/ssh "$@" || exit; hold "after $step"
""",
    "cibadmin": """case $* in *--delete-all*) step=promotion ;; esac
hold "before $step"; /usr/sbin/cibadmin.real "$@" || exit; hold "after $step"
"""}
HELD = ("before release", "after release", "before promotion", "after promotion")
SAID = ("Move the writes", "an external replica")


def wrap(lab):
    node = lab.node(steps.HERE)
    node.run("[ -e /usr/sbin/cibadmin.real ] || mv /usr/sbin/cibadmin /usr/sbin/cibadmin.real", check=True)
    for name, text in PROGRAMS.items():
        node.run(f"cat > /usr/sbin/{name}; chmod +x /usr/sbin/{name}", stdin=HOLD + text, check=True)


def interrupted(lab, step, act, goes_on="on"):
    """Runs --finish, and act(its process id) at that step. Returns how it has ended, and what it has said. As steps.adopt(), it waits out a lag."""
    end = time.monotonic() + 300
    while True:
        try:
            return interrupted_once(lab, step, act, goes_on)
        except Broken as early:
            if not steps.LAGS.search(plain(str(early))) or time.monotonic() > end:
                raise


def interrupted_once(lab, step, act, goes_on):
    node = lab.node(steps.HERE)
    wrap(lab)
    node.run(f"rm -f /run/held /run/go /run/said; echo '{step}' > /run/step", check=True)
    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        running = pool.submit(node.run, f"exec 3<&0; {' '.join(steps.ADOPT)} --finish <&3 > /run/said 2>&1 & echo $! > /run/command; wait $!", 900, before.PASSWORD + "\n")
        try:
            there = f"grep -qs '{step}' /run/said" if step in SAID else "[ -e /run/held ]"
            reached = node.run(f"until {there}; do grep -qs '^Refused\\|^Stopped\\|^Done' /run/said && exit 1; sleep 0.005; done; kill -STOP $(cat /run/command)", timeout=300)
            check(reached.ok, f"it has not come to {step!r}: {node.run('cat /run/said').stdout}")
            act(node.run(["cat", "/run/command"], check=True).stdout.strip())
        finally:
            node.run(f"rm -f /run/step; echo {goes_on} > /run/go; kill -CONT $(cat /run/command)")
        code = running.result().returncode
    return code, plain(node.run(["cat", "/run/said"], check=True).stdout)


def at_most_one(lab):
    check_law(len(steps.writable(lab)) <= 1, f"writable: {steps.writable(lab)}")


def anew(lab):
    if steps.writable(lab) != [OLD]:
        steps.adopt(lab, 0, "takes writes again", words=["--back", OLD])
    steps.is_back(lab, OLD)


def again(lab, old):
    """Nodes need some seconds to connect to a server that was restarted, and it says so meanwhile."""
    def ended():
        done = lab.node(steps.HERE).run([*steps.ADOPT, "--finish"], timeout=900, stdin=before.PASSWORD + "\n")
        at_most_one(lab)
        check(done.ok or "does not replicate" in plain(done.stdout), done.stdout + done.stderr)
        return done.ok or done.stdout
    lab.wait_until(ended, 30, "the command to end the job", interval=2)
    steps.finished(lab, old)


def kill(lab, signal="KILL"):
    return lambda pid: lab.node(steps.HERE).run(f"kill -{signal} {pid}", check=True)


def command_killed(step):
    def test(lab):
        with steps.writes(lab):
            anew(lab)
            code, text = interrupted(lab, step, kill(lab), "off")
            check(code == 137, f"it was not killed: {text}")
            at_most_one(lab)
            steps.finish(lab, OLD)
    return test


def old_primary_killed(step):
    def test(lab):
        with steps.writes(lab):
            anew(lab)
            code, text = interrupted(lab, step, lambda _: before.end(lab, OLD, "KILL"))
            check(code == 1 and f"Stopped: {OLD}" in text, f"it has ended with {code}: {text}")
            at_most_one(lab)
            steps.adopt(lab, 1, OLD, words=["--finish"])
            before.start(lab, OLD)
            at_most_one(lab)
            again(lab, OLD)
    return test


def killed_and_back(lab):
    with steps.writes(lab):
        anew(lab)
        interrupted(lab, "after release", kill(lab), "off")
        check(not steps.writable(lab), "somebody takes writes")
        steps.back(lab, OLD)


def released_meanwhile(lab):
    """What a killed command has begun on another machine goes on, while the next one looks."""
    with steps.writes(lab):
        anew(lab)
        interrupted(lab, "before release", kill(lab), "off")
        code, text = interrupted(lab, "before look", lambda _: lab.node(OLD).run(f"ip address delete {lab.vip}/24 dev eth0", check=True))
        check(code == 0, text)
        steps.finished(lab, OLD)


def not_interrupted(lab):
    with steps.writes(lab):
        anew(lab)
        code, text = interrupted(lab, "after release", kill(lab, "HUP"))
        check(code == 0, text)
        steps.finished(lab, OLD)


def fails(step):
    def test(lab):
        with steps.writes(lab):
            anew(lab)
            code, text = interrupted(lab, step, lambda _: None, "off")
            check(code == 1 and f"{OLD} takes writes again" in text, f"it has ended with {code}: {text}")
            steps.is_back(lab, OLD)
    return test


def ssh_breaks(lab):
    """The address can neither be released nor given back, and the old primary has it all the time."""
    node = lab.node(steps.HERE)
    with steps.writes(lab):
        anew(lab)
        code, text = interrupted(lab, "before release", lambda _: node.run("touch /run/no-ssh", check=True), "off")
        node.run("rm /run/no-ssh", check=True)
        check(code == 1 and f"{OLD} takes writes again" in text, f"it has ended with {code}: {text}")
        steps.is_back(lab, OLD)


def fails_when_promoted(lab):
    """The nodes have left an old primary whose commits wait for them for ever."""
    def promoted(_):
        lab.wait_until(lambda: steps.writable(lab), 60, "a node to be promoted")
    with steps.writes(lab):
        anew(lab)
        before.semisync(lab, OLD, (), steps.members(lab))
        code, text = interrupted(lab, "after promotion", promoted, "off")
        check(code == 1 and f"{OLD} takes writes again" in text, f"it has ended with {code}: {text}")
        steps.is_back(lab, OLD)
        check(lab.sql(OLD, "SELECT @@rpl_semi_sync_master_enabled")[0][0] == "1", "its commits wait for no replica any more")


def on_a_node(lab):
    """The old primary's machine becomes a node: it crashes after the promotion, and the command dies before and after it has stopped that server."""
    before.primary(lab, "node1")
    steps.setup(lab, "node1")
    with steps.writes(lab):
        steps.follow(lab, "node1")
        steps.starts_closed(lab, "node1")
        interrupted(lab, "before stop", kill(lab), "off")
        before.end(lab, "node1", "KILL")
        at_most_one(lab)
        interrupted(lab, "after stop", kill(lab), "off")
        steps.finish(lab, "node1")


def on_one_of_two(lab):
    """The old server's restart may take minutes. Until then the new primary has no replica, and the other node was never probed."""
    before.primary(lab, "node1")
    steps.setup(lab, "node1")
    with steps.writes(lab) as application:
        steps.follow(lab, "node1")
        steps.starts_closed(lab, "node1")
        interrupted(lab, "before stop", kill(lab), "off")
        steps.acknowledged(application)
        lab.wait_until(lambda: "alone" in systole(lab, steps.HERE)[1], 60, "the primary to say that it is alone")
        steps.adopt(lab, 0, "Done: Systole manages the database", words=["--finish"])
        code, text = systole(lab, steps.HERE, "switchover")
        check(code == 0, text)
        steps.finished(lab, "node1")


TESTS = [*((f"the command is killed: {step}", command_killed(step)) for step in (SAID[0], *HELD, SAID[1])),
         *((f"the old primary is killed: {step}", old_primary_killed(step)) for step in (SAID[0], *HELD, SAID[1])),
         ("after a killed command --back opens the old primary", killed_and_back),
         ("the address is released while the command looks", released_meanwhile),
         ("a lost terminal does not end the switchover", not_interrupted),
         ("a step fails: the address was released", fails("after release")),
         ("a step fails: ssh breaks for good", ssh_breaks),
         ("a step fails: Pacemaker refuses", fails("before promotion")),
         ("a step fails: a node was promoted already", fails_when_promoted)]
