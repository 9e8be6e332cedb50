"""The cluster lock, and what an interrupted command leaves."""
import concurrent.futures
import contextlib
import time

from suite import Trial, check, check_law

from commandkit.ask import plain, says, systole
from durabilitykit.look import others

from .command import ends, ready

PAIRS = [("passwords", "passwords"), ("switchover", "passwords"), ("restart node3.site.test", "switchover")]
OTHERS = ["switchover", "drill", "restart", "add node4", "remove node3", "rebuild node3", "passwords", "certificates", "adopt --user a",
          "restore --latest --cluster", "backup --take-over"]


def at_once(lab):
    """Both processes wait for the same instant of the clock."""
    def begin(node, line, at):
        return node.run(f"until [ $(date +%s%N) -ge {at} ]; do :; done; exec systole {line} --ssh --yes 2>&1", timeout=600)
    with Trial(lab) as trial, concurrent.futures.ThreadPoolExecutor() as pool:
        lab.expect_failure(*lab.nodes)      # by drills and restarts
        for pair in PAIRS:
            ready(lab)
            done = list(pool.map(begin, lab.nodes, pair, [time.time_ns() + 10**9] * 2))
            check(sorted(one.returncode for one in done) == [0, 1], f"{pair}: {[one.stdout for one in done]}")
            ran = 0 if done[0].ok else 1
            check(f"systole {pair[ran].split()[0]} is running on {lab.nodes[ran].name}" in plain(done[1 - ran].stdout), done[1 - ran].stdout)
    return trial.note


@contextlib.contextmanager
def question_open(lab, name):
    """`systole restart` waits for its yes on that node. Yields the process id that `systole` shows on another."""
    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        pool.submit(lab.node(name).run, "rm -f /run/keys; mkfifo /run/keys; script -qfc 'systole restart' /run/screen <> /run/keys", 300)
        yield plain(says(lab, others(lab, name)[0], f"systole restart is running on {name}")).partition("as process ")[2].partition(".")[0]


def dead_holder(lab):
    primary = ready(lab)
    holder, other = others(lab, primary)
    with question_open(lab, holder) as pid:
        for line in OTHERS:
            ends(lab, other, 1, f"systole restart is running on {holder}", *line.split(), "--ssh", "--yes")
        ends(lab, primary, 0, "systole restart is running", "accounts", "--yes")
        lab.node(holder).run(["kill", "-KILL", pid], check=True)
    ends(lab, other, 0, "is the primary already", "switchover", primary)
    with Trial(lab, expect_move=True) as trial, question_open(lab, primary):
        lab.fault("kill-node", primary)
        lab.wait_until(lambda: lab.primary() not in (None, primary), 60, "a failover")
        says(lab, other, "is the primary already", "switchover", lab.primary())
    return trial.note


def failover_meanwhile(lab):
    primary = ready(lab)
    holder = lab.node(others(lab, primary)[0])
    with question_open(lab, holder.name):
        lab.wait_until(lambda: holder.run("grep -q 'Type yes' /run/screen").ok, 30, "the question")
        with Trial(lab, expect_move=True) as trial:
            lab.fault("kill-node", primary)
        holder.run("echo yes > /run/keys", check=True)
    screen = plain(holder.run("cat /run/screen").stdout)
    check("no longer as it was" in screen and "[1/" not in screen, screen)
    return trial.note


def interrupted(lab):
    """The user's command goes on after Ctrl-C, and the next run does not start the server under it."""
    primary = ready(lab)
    name = others(lab, primary)[0]
    node = lab.node(name)
    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        running = pool.submit(lab.node(primary).run, f"echo $$ > /run/pid; exec systole restart {name} --ssh --yes --run "
                              "'touch /run/began; sleep 15; echo done; pgrep -cx \"mysqld|mariadbd\" > /run/servers; :' 2>&1", 300)
        lab.wait_until(lambda: node.run("rm /run/began").ok, 120, "the user's command")
        check("interrupted" not in systole(lab, name)[1], "a command that runs is taken for an interrupted one")
        lab.node(primary).run("kill -INT $(cat /run/pid)", check=True)
    text = running.result().stdout
    check(f"The server of {name} stays down" in plain(text) and "Interrupted at step 2" in text, text)
    says(lab, primary, f"it keeps the server of {name} down")
    ends(lab, primary, 0, "Done", "restart", name, "--yes")
    check_law(node.run("cat /run/servers").stdout.strip() == "0", "the server was started under the user's command, or that was cut short")
    return "\n" + text


def needed_for_election(lab):
    primary = ready(lab)
    name, other = others(lab, primary)
    with Trial(lab, expect_move=True) as trial:
        lab.expect_restart(name)
        ends(lab, other, 1, "stays down", "restart", name, "--ssh", "--yes", "--run", "false")
        lab.fault("kill-node", primary)
        says(lab, other, f"systole restart {name}")
        ends(lab, other, 0, "Done", "restart", name, "--yes")
    return trial.note


TESTS = [("the primary dies while a server is kept down, and the screen's advice ends the outage", needed_for_election),
         ("of two commands begun at once, one runs and the other names it", at_once),
         ("the lock refuses every other command, and ends with its holder", dead_holder),
         ("a failover goes on under the lock, and the plan from before it is refused", failover_meanwhile),
         ("Ctrl-C says what is left, and the next run waits for the user's command", interrupted)]
