"""A command that takes long, and is run to its end or killed in the middle."""
import shlex

from suite import check
from commandkit.ask import plain, says
from durabilitykit.look import wait_whole


def ready(lab):
    primary = wait_whole(lab)
    says(lab, primary, "The cluster can survive the loss of 1 node")
    return primary


def ends(lab, node, code, said, *words, terminal=False):
    line = ["systole", *words]
    if terminal:        # only for standard output
        line = ["script", "-qec", f"{shlex.join(line)} 2> /run/errors; code=$?; cat /run/errors; exit $code", "/dev/null"]
    done = lab.node(node).run(line, timeout=1200)
    text = done.stdout + done.stderr
    check(done.returncode == code and said in plain(text), f"`systole {' '.join(words)}` was to say {said!r}, and ended with {done.returncode}: {text}")
    return text


def killed_at(lab, node, said, line):
    lab.node(node).run(f"rm -f /run/said; mkfifo /run/said; systole {line} > /run/said & exec < /run/said; grep -q -m 1 '{said}' && kill -9 $!", timeout=300, check=True)


def moves(log):
    """How often another server began to acknowledge."""
    servers = [server for _, server in sorted(log.acked.values())]
    return sum(one != other for one, other in zip(servers, servers[1:]))
