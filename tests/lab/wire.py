#!/usr/bin/python3 -B
"""wire DELAY_MS JITTER_MS NAMESPACE:TAP NAMESPACE:TAP: carries frames between two taps, late and in their order. Needs root.

Kernels of virtual machines often lack netem. Programs that pass frames through pipes, such as vde's wirefilter, come to wait for
each other for ever under a bulk transfer. A write to a tap never waits."""
import collections
import contextlib
import ctypes
import fcntl
import os
import random
import select
import struct
import sys
import time

CLONE_NEWNET = 0x40000000
TUNSETIFF, IFF_TAP, IFF_NO_PI = 0x400454CA, 0x0002, 0x1000
FRAME_MAX = 65536
BATCH = 64      # frames that are read from one tap before those that are due get their turn


def open_tap(place: str) -> int:
    namespace, _, name = place.rpartition(":")
    with open(namespace, "rb") as file:
        if ctypes.CDLL(None, use_errno=True).setns(file.fileno(), CLONE_NEWNET):
            raise OSError(ctypes.get_errno(), f"cannot enter {namespace}")
    tap = os.open("/dev/net/tun", os.O_RDWR | os.O_NONBLOCK)
    fcntl.ioctl(tap, TUNSETIFF, struct.pack("16sH22x", name.encode(), IFF_TAP | IFF_NO_PI))
    return tap


def carry(delay_s: float, jitter_s: float, one: int, other: int) -> None:
    under_way: dict[int, collections.deque[tuple[float, bytes]]] = {one: collections.deque(), other: collections.deque()}     # by their goal
    while True:
        due = [frames[0][0] for frames in under_way.values() if frames]
        readable, _, _ = select.select([one, other], [], [], max(0, min(due) - time.monotonic()) if due else None)
        now = time.monotonic()
        for source in readable:
            frames = under_way[other if source == one else one]
            with contextlib.suppress(BlockingIOError):
                for _ in range(BATCH):
                    frames.append((now + delay_s + random.uniform(-jitter_s, jitter_s), os.read(source, FRAME_MAX)))
        for goal, frames in under_way.items():
            while frames and frames[0][0] <= now:
                with contextlib.suppress(OSError):      # a tap that is down loses the frame, as a cable does
                    os.write(goal, frames.popleft()[1])


def main() -> None:
    delay_ms, jitter_ms, one, other = sys.argv[1:]
    os.nice(-10)
    carry(float(delay_ms) / 1000, float(jitter_ms) / 1000, open_tap(one), open_tap(other))


if __name__ == "__main__":
    main()
