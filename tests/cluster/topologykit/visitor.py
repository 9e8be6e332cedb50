#!/usr/bin/python3 -B
"""visitor HOST PORT RATE SLOW: an application that opens a connection for each request, RATE times a second, whether or not those before have ended.

Every fiftieth pauses for SLOW seconds between its login and its statement.
It answers each line of its standard input once no requests are piled up.
Until that input ends. Then a line for each request: what became of it (the number of the row, or "failed"), the seconds that it took, an error.

It speaks the protocol itself, in one thread: with a thread for each request that waits, it would take the processors from the cluster that it measures.
"""
import asyncio
import socket
import struct
import sys
import time

from pymysql import _auth
from pymysql.constants import CLIENT

LONGEST = 60        # seconds that a request waits at most
CALM = 10           # requests that are under way at the same time, and no queue
USER, PASSWORD = b"app", b"app-password"
SCRAMBLES = {b"mysql_native_password": _auth.scramble_native_password, b"caching_sha2_password": _auth.scramble_caching_sha2}
LOGIN = struct.pack("<IIB23x", CLIENT.LONG_PASSWORD | CLIENT.PROTOCOL_41 | CLIENT.SECURE_CONNECTION | CLIENT.PLUGIN_AUTH, 1 << 24, 45)
OK, ERROR = 0, 255
KNOWN, UNKNOWN, KEY_WANTED = b"\1\3", b"\1\4", b"\2"        # MySQL has the password in its cache, or wants it encrypted
QUIT, QUERY = b"\1", b"\3"


class Session:
    def __init__(self, connection):
        self.connection, self.heard, self.number = connection, b"", 0

    def say(self, payload, first=False):
        self.connection.sendall(len(payload).to_bytes(3, "little") + bytes([0 if first else self.number + 1]) + payload)

    async def hear(self):
        while len(self.heard) < (end := 4 + int.from_bytes(self.heard[:3], "little")):
            more = await asyncio.get_running_loop().sock_recv(self.connection, 4096)
            if not more:
                raise ConnectionError("the connection was closed")
            self.heard += more
        self.number, payload, self.heard = self.heard[3], self.heard[4:end], self.heard[end:]
        if payload[0] == ERROR:
            raise ConnectionError(int.from_bytes(payload[1:3], "little"), payload[3:].decode())
        return payload

    async def log_in(self):
        greeting = (await self.hear()).partition(b"\0")[2]
        salt, plugin = greeting[4:12] + greeting[31:43], greeting[44:].rstrip(b"\0")
        proof = SCRAMBLES[plugin](PASSWORD, salt)
        self.say(LOGIN + USER + b"\0" + bytes([len(proof)]) + proof + plugin + b"\0")
        while (answer := await self.hear())[0] != OK:
            if answer == UNKNOWN:
                self.say(KEY_WANTED)
                self.say(_auth.sha2_rsa_encrypt(PASSWORD, salt, (await self.hear())[1:]))
            elif answer != KNOWN:
                raise ConnectionError(f"a login that is not understood: {answer!r}")


async def request(number, place, slow):
    with socket.socket() as connection:
        connection.setblocking(False)
        await asyncio.get_running_loop().sock_connect(connection, place)
        session = Session(connection)
        await session.log_in()
        if slow and number % 50 == 0:
            await asyncio.sleep(slow)
        session.say(QUERY + b"INSERT INTO lab.visits VALUES (%d)" % number, first=True)
        await session.hear()
        session.say(QUIT, first=True)


async def visit(number, place, slow, said):
    began = time.monotonic()
    try:
        async with asyncio.timeout(LONGEST):
            await request(number, place, slow)
        said.append(f"{number} {time.monotonic() - began:.3f}")
    except Exception as failed:     # of whatever kind: the application has an error
        said.append(f"failed {time.monotonic() - began:.3f} {failed!r}")


async def answer_when_calm():
    while await asyncio.to_thread(sys.stdin.readline):
        end = time.monotonic() + LONGEST
        while len(asyncio.all_tasks()) > CALM and time.monotonic() < end:
            await asyncio.sleep(0.05)
        print(flush=True)


async def main():
    place, rate, slow = (sys.argv[1], int(sys.argv[2])), int(sys.argv[3]), float(sys.argv[4])
    said, number, due = [], time.time_ns(), time.monotonic()
    async with asyncio.TaskGroup() as visits:
        over = visits.create_task(answer_when_calm())
        while not over.done():
            number, due = number + 1, due + 1 / rate
            if due > time.monotonic():
                await asyncio.sleep(due - time.monotonic())
            visits.create_task(visit(number, place, slow, said))
    print("\n".join(said))


if __name__ == "__main__":
    asyncio.run(main())
