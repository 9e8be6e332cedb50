#!/usr/bin/python3 -B
"""shop HOST NOTES RUN [tls]: an impatient application, until its standard input ends.

Each transaction moves money between two accounts of a group, and appends its number to the group's list; several clients want each group. A client
that has no answer in time gives up as drivers do. Other sessions read all groups, each time in one snapshot. One line of JSON for each:

    ["acked", group, number, sent, answered]    ["read", sent, answered, {group: [numbers]}, {group: [balances]}]    ["gave up", how]
"""
import contextlib
import itertools
import json
import os
import random
import socket
import sys
import threading
import time

GROUPS, CLIENTS, READERS = 3, 6, 2
WAYS = ("KILL QUERY", "KILL QUERY", "KILL", "close", "timeout")
SETUP = """CREATE TABLE IF NOT EXISTS lab.lists (id BIGINT PRIMARY KEY, numbers MEDIUMTEXT NOT NULL) ENGINE=InnoDB;
CREATE TABLE IF NOT EXISTS lab.purses (list BIGINT, side INT, balance BIGINT NOT NULL, PRIMARY KEY (list, side)) ENGINE=InnoDB;"""
LISTS = "SELECT id, numbers FROM lab.lists WHERE id BETWEEN %d AND %d"
PURSES = "SELECT list, balance FROM lab.purses WHERE list BETWEEN %d AND %d ORDER BY list, side"


def look(ask, run):
    """(lists, balances) of a run; ask: a query's rows."""
    groups = (run * GROUPS, (run + 1) * GROUPS - 1)
    lists, balances = {str(group): [*map(int, text.split())] for group, text in ask(LISTS % groups)}, {}
    for group, balance in ask(PURSES % groups):
        balances.setdefault(str(group), []).append(int(balance))
    return lists, balances


class Shop:
    def __init__(self, host, notes, run, tls=None):
        self.host, self.run, self.tls = host, int(run), tls
        self.notes = os.open(notes, os.O_WRONLY | os.O_CREAT | os.O_APPEND)
        self.numbers = itertools.count(1)

    def note(self, *words):
        os.write(self.notes, json.dumps(words).encode() + b"\n")

    def connect(self):
        import pymysql      # the lab installs it, after this was imported
        return pymysql.connect(host=self.host, user="app", password="App-password-1", connect_timeout=1, read_timeout=8,
                               ssl={"check_hostname": False} if self.tls else None)

    def give_up(self, way, session, spare):
        """A pool has its second session already, and so reaches the same server wherever the address has gone."""
        self.note("gave up", way)
        with contextlib.suppress(Exception):
            if way == "close":
                session._sock.shutdown(socket.SHUT_RDWR)
            elif way != "timeout":
                spare.cursor().execute(f"{way} {session.thread_id()}")

    def transfer(self, session, group):
        number, sent, run = next(self.numbers), time.monotonic(), session.cursor().execute
        run(f"INSERT INTO lab.lists VALUES ({group}, '{number}') ON DUPLICATE KEY UPDATE numbers = CONCAT(numbers, ' {number}')")
        for side, amount in enumerate((number, -number)):
            run(f"INSERT INTO lab.purses VALUES ({group}, {side}, {amount}) ON DUPLICATE KEY UPDATE balance = balance + {amount}")
        session.commit()
        self.note("acked", str(group), number, sent, time.monotonic())

    def write(self, dice):
        with self.connect() as session, self.connect() as spare:
            way, patience = dice.choice(WAYS), dice.choice((0.02, 0.2, 0.5))
            session.cursor().execute("SET innodb_lock_wait_timeout = 2")
            if way == "timeout":
                session.cursor().execute(f"SET max_statement_time = {patience}" if "MariaDB" in session.server_version else
                                         f"SET max_execution_time = {patience * 1000:.0f}")
            while True:
                timer = threading.Timer(patience, self.give_up, (way, session, spare))
                timer.start()
                try:
                    self.transfer(session, self.run * GROUPS + dice.randrange(GROUPS))
                finally:
                    timer.cancel()
                    timer.join()
                time.sleep(dice.uniform(0, 0.1))        # more often than the patient clients: one of these is the first to wait

    def read(self, _dice):
        with self.connect() as session, session.cursor() as cursor:
            while True:
                sent = time.monotonic()
                seen = look(lambda query: (cursor.execute(query), cursor.fetchall())[1], self.run)
                self.note("read", sent, time.monotonic(), *seen)
                session.rollback()
                time.sleep(0.3)

    def again_and_again(self, work, seed):
        dice = random.Random(f"{self.run}/{seed}")
        while True:
            with contextlib.suppress(Exception):
                work(dice)
            time.sleep(1)

    def open(self):
        for seed, work in enumerate([self.write] * CLIENTS + [self.read] * READERS):
            threading.Thread(target=self.again_and_again, args=(work, seed), daemon=True).start()
        sys.stdin.read()
        os._exit(0)


if __name__ == "__main__":
    Shop(*sys.argv[1:5]).open()
