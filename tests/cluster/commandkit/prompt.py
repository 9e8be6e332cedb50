"""A command returns when its work is done. It waits neither for what will not come, nor for the monitor that looks at everything."""
import contextlib
import threading
import time
from concurrent.futures import ThreadPoolExecutor

from suite import check, check_time
from durabilitykit.look import others
from labkit.install import install
from labkit.shell import read_text
from upkeepkit import ssh
from upkeepkit.command import ends, ready

RETURN_S = 2            # after the new primary has become writable; judged by tests/bench/times
NO_HISTORY_S = 10       # a command that waits for the history of an idle cluster gives up later than this
FULL_LOOK_S = 30        # between two monitors that look at everything
PUBLISHED = "/run/systole/db/published"


def up(lab, server):
    install(["dropbear-bin", "openssh-client"])
    lab.up(server=server, in_memory=True, lived_in=False)
    ssh.admit(lab)
    lab.resource()
    lab.wait_settled(180, failures_ok=True)
    lab.set_up_application()


def until_writable(lab, name):
    with contextlib.closing(lab.session(name)) as session, session.cursor() as cursor:
        def is_open():
            cursor.execute("SELECT @@GLOBAL.read_only")
            return cursor.fetchone()[0] == "0"
        lab.wait_until(is_open, 60, f"{name} to be writable", interval=0.01)
    return time.monotonic()


def idle_switchovers(lab):
    """Each begins as soon as the one before has returned."""
    primary, taken = ready(lab), []
    for _ in range(3):
        target = others(lab, primary)[0]
        with ThreadPoolExecutor() as pool:
            opened = pool.submit(until_writable, lab, target)
            text = ends(lab, primary, 0, "is the primary now", "switchover", target)
            taken.append(time.monotonic() - opened.result())
        check(f"is on {target}." in lab.node(target).run("systole").stdout, f"it has returned before the virtual IP has moved: {text}")
        check(taken[-1] < NO_HISTORY_S, f"it has returned {taken[-1]:.1f} s after {target} had become writable")
        check_time(taken[-1], RETURN_S, "the return")
        check("No server took writes for" in text, text)
        primary = target
    return "returned after " + ", ".join(f"{seconds:.2f}" for seconds in taken) + " s"


@contextlib.contextmanager
def only_quiet_monitors(lab):
    """Keeps the monitors from their look at everything, twice a minute: the note of the last one stays new."""
    over = threading.Event()

    def renew():
        while not over.wait(0.5):
            for node in lab.nodes:
                if rest := read_text(node.path(PUBLISHED), "").partition("\n")[2]:
                    node.run(f"cat > {PUBLISHED}.lab; mv {PUBLISHED}.lab {PUBLISHED}", stdin=f"{int(time.monotonic() * 1000) - 100}\n{rest}")
    with ThreadPoolExecutor() as pool:
        renewing = pool.submit(renew)
        try:
            yield
        finally:
            over.set()
    renewing.result()


def certificates(lab):
    primary = ready(lab)
    with only_quiet_monitors(lab):
        began = time.monotonic()
        ends(lab, primary, 0, "Done", "certificates", "--ssh", "--yes")
        taken = time.monotonic() - began
    check(taken < FULL_LOOK_S, f"it has taken {taken:.1f} s")
    return f"{taken:.1f} s"


def drill(lab):
    primary = ready(lab)
    server = lab.node(primary).mysqld()
    lab.expect_restart(primary)
    lab.expect_failure(primary)
    with ThreadPoolExecutor() as pool:
        with only_quiet_monitors(lab):
            began = time.monotonic()
            command = pool.submit(ends, lab, primary, 0, "has fully recovered", "drill", "--yes")
            lab.wait_until(lambda: lab.node(primary).mysqld() != server or command.done(), 90, "the server to be killed", interval=0.05)
            killed = time.monotonic() - began
    command.result()
    return f"killed after {killed:.1f} s"


TESTS = [("an idle switchover returns when the primary has moved", idle_switchovers),
         ("new certificates are loaded by the next monitor", certificates),
         ("a drill begins with the next monitor", drill)]
