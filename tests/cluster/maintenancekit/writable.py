"""writable [tls] HOST...: prints the hosts whose server answers a client, and says that it is writable."""
import contextlib
import sys

import pymysql

for host in (word for word in sys.argv[1:] if word != "tls"):
    with contextlib.suppress(pymysql.MySQLError):
        cursor = pymysql.connect(host=host, user="app", password="App-password-1", connect_timeout=1, read_timeout=1,
                                 ssl={"check_hostname": False} if "tls" in sys.argv else None).cursor()
        cursor.execute("SELECT @@GLOBAL.read_only")
        if str(cursor.fetchone()[0]) in ("0", "OFF"):
            print(host)
