"""Delay and jitter on a node's cable, by wire.py between two taps."""
import os
import re
import subprocess

from . import process
from .network import BRIDGE
from .paths import PROJECT
from .shell import LabError, read_text, write_text


def lay_wire(lab, milliseconds: str, jitter: str, *taps: str) -> subprocess.Popen[bytes]:
    """Joins two taps, each given as NAMESPACE:NAME, until the lab goes down."""
    return subprocess.Popen([PROJECT + "/tests/lab/wire.py", str(milliseconds), str(jitter), *taps], stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL,
                            stderr=subprocess.DEVNULL, start_new_session=True, env={**os.environ, process.MARK: lab.name})


def delay(lab, node, milliseconds: str = "5", jitter: str = "1.5") -> None:
    """Delays each frame to and from the node. A packet between two such nodes is delayed twice."""
    if not all(re.fullmatch(r"\d+(\.\d+)?", str(number)) for number in (milliseconds, jitter)):
        raise LabError(f"delay takes milliseconds, not {milliseconds!r} and {jitter!r}")
    clear_delay(lab, node)
    near, far, bridge = devices(node)
    lab.network.ip(f"link add {bridge} up type bridge stp_state 0 forward_delay 0 mcast_snooping 0\n"
                   f"tuntap add {near} mode tap\ntuntap add {far} mode tap\n"
                   f"link set {near} master {bridge} up\nlink set {far} master {BRIDGE} up")
    wire = lay_wire(lab, milliseconds, jitter, f"{lab.network.switch}:{near}", f"{lab.network.switch}:{far}")
    write_text(node.directory + "/wire", " ".join(map(str, process.identity(wire.pid))))
    lab.wait_until(lambda: lab.network.ip(f"link show {near}\nlink show {far}").stdout.count("state UP") == 2, 10, "the wire", interval=0.1)
    lab.network.ip(f"link set {node.port} master {bridge}")


def clear_delay(lab, node) -> None:
    if not (wire := tuple(map(int, read_text(node.directory + "/wire", "").split()))):
        return
    lab.network.connect(node.port)
    process.kill(wire)
    lab.network.ip("\n".join(f"link delete {name}" for name in devices(node)))
    os.remove(node.directory + "/wire")


def devices(node) -> list[str]:
    return [f"{kind}{node.number}" for kind in ("near", "far", "delay")]
