"""session HOST [tls]: commits through one connection until its input ends, and then once more."""
import secrets
import select
import sys

import pymysql

cursor = pymysql.connect(host=sys.argv[1], user="app", password="App-password-1", autocommit=True,
                         ssl={"check_hostname": False} if sys.argv[2:] else None).cursor()
print("connected", flush=True)
try:
    ended = False
    while not ended:
        ended = bool(select.select([sys.stdin], [], [], 0.2)[0])
        cursor.execute("INSERT INTO lab.writes VALUES (%s, 0, @@hostname)", -secrets.randbits(62))
    print("lives")
except pymysql.MySQLError as failed:
    print(failed)
