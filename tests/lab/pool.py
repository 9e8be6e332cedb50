"""pool HOST...: takes every connection that these servers will give, also one that becomes free later."""
import sys
import threading
import time

import pymysql

from writer import TLS


def fill(host):
    held = []
    while True:
        try:
            held.append(pymysql.connect(host=host, user="app", password="App-password-1", ssl=TLS if "tls" in sys.argv else None))
        except (pymysql.MySQLError, OSError):
            time.sleep(0.1)


for name in set(sys.argv[1:]) - {"tls"}:
    threading.Thread(target=fill, args=(name,)).start()
