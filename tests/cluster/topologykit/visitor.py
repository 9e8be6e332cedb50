#!/usr/bin/python3 -B
"""visitor HOST PORT RATE SLOW: an application that opens a connection for each request, RATE times a second, whether or not those before have ended.

Every fiftieth pauses for SLOW seconds between its login and its statement.
Until its standard input ends. Then a line for each request: what became of it (the number of the row, or "failed"), the seconds that it took, an error.
"""
import sys
import threading
import time

import pymysql

LONGEST = 60        # seconds that a request waits at most


def visit(number, host, port, slow, said):
    began = time.monotonic()
    try:
        with pymysql.connect(host=host, port=port, user="app", password="app-password", autocommit=True, connect_timeout=LONGEST,
                             read_timeout=LONGEST, write_timeout=LONGEST) as connection:
            if slow and number % 50 == 0:
                time.sleep(slow)
            with connection.cursor() as cursor:
                cursor.execute("INSERT INTO lab.visits VALUES (%s)", (number,))
        said.append(f"{number} {time.monotonic() - began:.3f}")
    except Exception as failed:     # of whatever kind: the application has an error
        said.append(f"failed {time.monotonic() - began:.3f} {failed}")


def main():
    host, port, rate, slow = sys.argv[1], int(sys.argv[2]), int(sys.argv[3]), float(sys.argv[4])
    said, visits, over = [], [], threading.Event()
    threading.Thread(target=lambda: (sys.stdin.read(), over.set()), daemon=True).start()
    first, due = time.time_ns(), time.monotonic()
    while not over.is_set():
        due += 1 / rate
        time.sleep(max(0.0, due - time.monotonic()))
        one = threading.Thread(target=visit, args=(first + len(visits), host, port, slow, said), daemon=True)
        one.start()
        visits.append(one)
    for one in visits:
        one.join()
    print("\n".join(said))


if __name__ == "__main__":
    main()
