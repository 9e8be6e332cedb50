"""Delay and jitter on a node's cable, by vde's wirefilter between two taps. Kernels of virtual machines often lack netem."""
import contextlib
import os
import re
import signal
import subprocess

from . import process
from .install import install
from .network import BRIDGE
from .shell import LabError, read_text, write_text


def delay(lab, node, milliseconds: str = "5", jitter: str = "1.5") -> None:
    """Delays each frame to and from the node. A packet between two such nodes is delayed twice."""
    if not all(re.fullmatch(r"\d+(\.\d+)?", str(number)) for number in (milliseconds, jitter)):
        raise LabError(f"delay takes milliseconds, not {milliseconds!r} and {jitter!r}")
    install(["vdeplug", "vde-wirefilter"])
    clear_delay(lab, node)
    near, far, bridge = devices(node)
    lab.network.ip(f"link add {bridge} up type bridge stp_state 0 forward_delay 0 mcast_snooping 0\n"
                   f"tuntap add {near} mode tap\ntuntap add {far} mode tap\n"
                   f"link set {near} master {bridge} up\nlink set {far} master {BRIDGE} up")
    command = f"nice -n -10 dpipe vde_plug tap://{near} = wirefilter -d {milliseconds}+{jitter} = vde_plug tap://{far}"
    quiet = {name: subprocess.DEVNULL for name in ("stdin", "stdout", "stderr")}
    wire = subprocess.Popen(["nsenter", f"--net={lab.network.switch}", *command.split()],      # dpipe makes a process group
                            env={**os.environ, process.MARK: lab.name}, **quiet)
    write_text(node.directory + "/wirefilter", " ".join(map(str, process.identity(wire.pid))))
    lab.wait_until(lambda: lab.network.ip(f"link show {near}\nlink show {far}").stdout.count("state UP") == 2, 10, "wirefilter", interval=0.1)
    lab.network.ip(f"link set {node.port} master {bridge}")


def clear_delay(lab, node) -> None:
    if not (wire := tuple(map(int, read_text(node.directory + "/wirefilter", "").split()))):
        return
    lab.network.connect(node.port)
    if process.identity(wire[0]) == wire:
        with contextlib.suppress(ProcessLookupError):
            os.killpg(wire[0], signal.SIGKILL)
    lab.network.ip("\n".join(f"link delete {name}" for name in devices(node)))
    os.remove(node.directory + "/wirefilter")


def devices(node) -> list[str]:
    return [f"{kind}{node.number}" for kind in ("near", "far", "delay")]
