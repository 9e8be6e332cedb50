"""reader HOST [tls]: stays connected, reads until it is thrown out, and prints when it was answered last."""
import contextlib
import sys
import time

import pymysql

cursor = pymysql.connect(host=sys.argv[1], user="app", password="App-password-1", autocommit=True,
                         ssl={"check_hostname": False} if sys.argv[2:] else None).cursor()
print("reads", flush=True)
answered = time.monotonic()
with contextlib.suppress(pymysql.MySQLError):
    while cursor.execute("SELECT MAX(id) FROM lab.writes"):
        answered = time.monotonic()
        time.sleep(0.05)
print(answered)
