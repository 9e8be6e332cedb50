#!/usr/bin/python3 -B
"""visitor HOST PORT RATE SLOW POOL: an application that opens a connection for each request, RATE times a second, whether or not those before have ended.

Every fiftieth pauses for SLOW seconds between its login and its statement.
POOL connections stay open: a request takes the one that has been free for longest, if there is one. One that has had an error is closed.
It answers each line of its standard input once no requests are piled up.
Until that input ends. Then a line for each request: what became of it (the number of the row, or "failed"), the seconds that it took, an error.

It speaks the protocol itself, in one thread: with a thread for each request that waits, it would take the processors from the cluster that it measures.
"""
import collections
import os
import select
import socket
import struct
import sys
import time

from pymysql import _auth
from pymysql.constants import CLIENT

LONGEST = 60        # seconds that a request waits at most
CALM = 10           # requests that are under way at the same time, and no queue
USER, PASSWORD = b"app", b"App-password-1"
SCRAMBLES = {b"mysql_native_password": _auth.scramble_native_password, b"caching_sha2_password": _auth.scramble_caching_sha2}
LOGIN = struct.pack("<IIB23x", CLIENT.LONG_PASSWORD | CLIENT.PROTOCOL_41 | CLIENT.SECURE_CONNECTION | CLIENT.PLUGIN_AUTH, 1 << 24, 45)
OK, ERROR = 0, 255
KNOWN, UNKNOWN, KEY_WANTED = b"\1\3", b"\1\4", b"\2"        # MySQL has the password in its cache, or wants it encrypted
QUIT, QUERY = b"\1", b"\3"


class Session:
    def __init__(self, stays):
        self.connection = socket.socket(type=socket.SOCK_STREAM | socket.SOCK_NONBLOCK)
        self.heard, self.number, self.stays, self.new = b"", 0, stays, True

    def say(self, payload, first=False):
        self.connection.sendall(len(payload).to_bytes(3, "little") + bytes([0 if first else self.number + 1]) + payload)

    def hear(self):
        while len(self.heard) < (end := 4 + int.from_bytes(self.heard[:3], "little")):
            yield
            more = self.connection.recv(4096)
            if not more:
                raise ConnectionError("the connection was closed")
            self.heard += more
        self.number, payload, self.heard = self.heard[3], self.heard[4:end], self.heard[end:]
        if payload[0] == ERROR:
            raise ConnectionError(int.from_bytes(payload[1:3], "little"), payload[3:].decode())
        return payload

    def log_in(self):
        packet = yield from self.hear()
        greeting = packet.partition(b"\0")[2]
        salt, plugin = greeting[4:12] + greeting[31:43], greeting[44:].rstrip(b"\0")
        proof = SCRAMBLES[plugin](PASSWORD, salt)
        self.say(LOGIN + USER + b"\0" + bytes([len(proof)]) + proof + plugin + b"\0")
        while (answer := (yield from self.hear()))[0] != OK:
            if answer == UNKNOWN:
                self.say(KEY_WANTED)
                self.say(_auth.sha2_rsa_encrypt(PASSWORD, salt, (yield from self.hear())[1:]))
            elif answer != KNOWN:
                raise ConnectionError(f"a login that is not understood: {answer!r}")


def request(session, number, place, slow):
    """It yields None to wait for the server, and a number to pause for so many seconds."""
    if session.new:
        session.new = False
        session.connection.connect_ex(place)
        yield from session.log_in()
    if slow and number % 50 == 0:
        yield slow
    session.say(QUERY + b"INSERT INTO lab.visits VALUES (%d)" % number, first=True)
    yield from session.hear()
    if not session.stays:
        session.say(QUIT, first=True)


class Application:
    def __init__(self, place, slow, pool):
        self.place, self.slow, self.number = place, slow, time.time_ns()
        self.poll, self.said = select.epoll(), []
        self.open, self.paused = {}, {}         # by descriptor, the oldest first
        self.free = collections.deque(Session(stays=True) for _ in range(pool))

    def begin(self, due):
        session = self.free.popleft() if self.free else Session(stays=False)
        fd = session.connection.fileno()
        self.number += 1
        self.open[fd] = (due, self.number, session, request(session, self.number, self.place, self.slow))
        self.poll.register(fd, select.EPOLLIN)
        self.go_on(fd)

    def go_on(self, fd):
        self.paused.pop(fd, None)
        try:
            if pause := next(self.open[fd][3]):
                self.paused[fd] = time.monotonic() + pause
        except StopIteration:
            self.end(fd)
        except Exception as failed:     # of whatever kind: the application has an error
            self.end(fd, repr(failed))

    def end(self, fd, error=None):
        began, number, session, _ = self.open.pop(fd)
        self.paused.pop(fd, None)
        self.poll.unregister(fd)
        if error or not session.stays:
            session.connection.close()
        if session.stays:
            self.free.append(Session(stays=True) if error else session)
        took = time.monotonic() - began
        self.said.append(f"failed {took:.3f} {error}" if error else f"{number} {took:.3f}")

    def keep_times(self, now):
        for fd in [fd for fd, until in self.paused.items() if until <= now]:
            self.go_on(fd)
        while self.open and self.open[oldest := next(iter(self.open))][0] + LONGEST < now:
            self.end(oldest, "no answer")


def main():
    application, period = Application((sys.argv[1], int(sys.argv[2])), float(sys.argv[4]), int(sys.argv[5])), 1 / int(sys.argv[3])
    application.poll.register(0, select.EPOLLIN)
    due, asked, over = time.monotonic(), None, False
    while application.open or not over:
        for fd, _ in application.poll.poll(period if over else max(0.0, due - time.monotonic())):
            if fd:
                application.go_on(fd)
            elif os.read(0, 1):
                asked = time.monotonic()
            else:
                application.poll.unregister(0)
                over = True
        now = time.monotonic()
        while due <= now and not over:
            application.begin(due)
            due += period
        application.keep_times(now)
        if asked and (len(application.open) <= CALM or now > asked + LONGEST):
            print(flush=True)
            asked = None
    print("\n".join(application.said))


if __name__ == "__main__":
    main()
