"""local_client SOCKET|HOST STATEMENT [tls]: runs the statement again and again, reconnects after an error, and prints when it was answered."""
import contextlib
import select
import sys
import time

import pymysql

place = {"unix_socket": sys.argv[1]} if sys.argv[1].startswith("/") else {"host": sys.argv[1], "ssl": {"check_hostname": False} if sys.argv[3:] else None}


def goes_on():
    return not select.select([sys.stdin], [], [], 0.2)[0]


while goes_on():
    with contextlib.suppress(pymysql.MySQLError, OSError), pymysql.connect(user="app", password="App-password-1", autocommit=True, **place) as session:
        while goes_on():
            session.cursor().execute(sys.argv[2])
            print(time.monotonic(), flush=True)
