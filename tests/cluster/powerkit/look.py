"""What the tests see of a replica's holder, and what they do to it."""
import contextlib
import subprocess

from suite import check

TABLE = "systole.acknowledgements-db"


def holder(lab, name):
    """Returns the process number of a node's holder, as this machine sees it, or None."""
    found = lab.node(name).processes("systole-holder")
    return found[0][0] if len(found) == 1 else None


def syncs_each_event(lab, name):
    return lab.sql(name, "SELECT @@GLOBAL.sync_relay_log")[0][0] == "1"


def wait_held(lab, names):
    """Waits until these replicas leave the sync to their holders."""
    for name in names:
        lab.wait_until(lambda name=name: bool(holder(lab, name)) and not syncs_each_event(lab, name), 30, f"{name} to hold its acknowledgements")


@contextlib.contextmanager
def syncs_answer(lab, name, answer):
    """Keeps the syncs of a node's holder from the disk. They get this answer of strace's instead, such as "retval=0"."""
    command = ["strace", "--output=/dev/null", "--trace=fsync,fdatasync", f"--inject=fsync,fdatasync:{answer}", f"--attach={holder(lab, name)}"]
    with subprocess.Popen(command, stderr=subprocess.PIPE, text=True) as strace:
        try:
            said = strace.stderr.readline()
            check("attached" in said, f"strace said: {said}")
            yield
        finally:
            strace.terminate()
