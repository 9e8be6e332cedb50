"""Measures the processor time of a node."""
import glob
import os

from labkit.node import Node
from labkit.shell import read_text


def used_ms(node: Node) -> float:
    """Returns the processor time of a node's processes, and of all that have ended there."""
    lines = [read_text(path, "") for path in glob.glob(node.path("/proc/[0-9]*/stat"))]
    return sum(int(ticks) for line in lines for ticks in line.rpartition(")")[2].split()[11:15]) * 1000 / os.sysconf("SC_CLK_TCK")
