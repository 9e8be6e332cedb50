#!/usr/bin/python3 -B
"""client: inserts, updates and deletes items, and reads back what all clients have written.

Each transaction changes one row of lab.items and adds a row to lab.changes that says how. So the items of a node must be what its
changes give. The notes are those of chaoskit/client.py, and one more:

    V time session id       this change was visible on a writable server
"""
import os
import sys
import time

sys.path += ["/usr/lib/systole-lab", os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "..", "lab")]

import writer                                           # noqa: E402

SETUP = writer.SETUP + """
CREATE TABLE lab.changes (n BIGINT AUTO_INCREMENT PRIMARY KEY, tx BIGINT NOT NULL, verb VARCHAR(6) NOT NULL, item BIGINT NOT NULL,
    server VARCHAR(64) NOT NULL) ENGINE=InnoDB;
CREATE TABLE lab.items (id BIGINT PRIMARY KEY, version INT NOT NULL) ENGINE=InnoDB;"""

STATEMENTS = {"insert": "INSERT INTO lab.items VALUES (%s, 1)",
              "update": "UPDATE lab.items SET version = version + 1 WHERE id = %s",
              "delete": "DELETE FROM lab.items WHERE id = %s"}
CYCLE = ("insert", "update", "insert", "update", "delete")
TIMEOUT = 3.0


class Client(writer.Writer):
    """The first client of a process only reads, so that it goes on while commits wait."""
    next_id = 0         # Writer gives each client its own range

    def __init__(self, *arguments):
        super().__init__(*arguments)
        self.turn, self.item, self.seen = 0, 0, set()

    def insert(self):
        self.connection._read_timeout = TIMEOUT
        self.next_id += 1
        try:
            with self.connection.cursor() as cursor:
                (self.write if self.number else self.read)(cursor)
        except Exception as failed:
            self.turn = 0               # the item may be locked by a commit that waits
            if not writer.was_refused(failed):
                self.notes.note("U", self.session, self.next_id, writer.error_text(failed))
                self.close()

    def write(self, cursor):
        verb = CYCLE[self.turn % len(CYCLE)]
        if verb == "insert":
            self.item = self.next_id
        self.connection.begin()
        try:
            cursor.execute(STATEMENTS[verb], (self.item,))
            cursor.execute("INSERT INTO lab.changes (tx, verb, item, server) VALUES (%s, %s, %s, @@hostname)", (self.next_id, verb, self.item))
            sent = time.monotonic()
            self.connection.commit()
        except Exception as failed:
            if writer.was_refused(failed):
                self.connection.rollback()
                self.session = self.notes.new_session(self.server(cursor))      # the judgement takes a session for one primary's time
            raise
        self.notes.note("A", self.session, self.next_id, f"{sent:.6f}")
        self.turn += 1

    @staticmethod
    def server(cursor):
        cursor.execute("SELECT @@hostname")
        return cursor.fetchone()[0]

    def read(self, cursor):
        cursor.execute("SELECT tx FROM lab.changes WHERE @@GLOBAL.read_only = 0 ORDER BY n DESC LIMIT 10")
        for tx in {row[0] for row in cursor.fetchall()} - self.seen:
            self.seen.add(tx)
            self.notes.note("V", self.session, tx)


if __name__ == "__main__":
    sys.exit(writer.main(Client))
