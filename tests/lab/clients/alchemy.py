"""alchemy HOST PORT FIRST_ID [ping]: ten workers on SQLAlchemy's pool. See labkit/pools.py."""
import itertools
import os
import random
import sys
import threading
import time

import sqlalchemy

engine = sqlalchemy.create_engine(f"mysql+mysqldb://app:App-password-1@{sys.argv[1]}:{sys.argv[2]}/lab", pool_size=10, pool_pre_ping="ping" in sys.argv)
ids = itertools.count(int(sys.argv[3]))


def say(*words):
    os.write(1, " ".join(map(str, words)).replace("\n", " ").encode() + b"\n")


def work(worker):
    while True:
        row = next(ids)
        try:
            with engine.begin() as connection:
                say(worker, "at", connection.exec_driver_sql("SELECT @@hostname").scalar())
                connection.exec_driver_sql(f"INSERT INTO writes VALUES ({row}, 0, @@hostname)")
                connection.exec_driver_sql("DO SLEEP(IF(RAND() < 0.25, 0.1 + 0.4 * RAND(), 0))")
            say(worker, "ok", row)
            time.sleep(random.uniform(0.3, 0.5))
        except sqlalchemy.exc.SQLAlchemyError as failed:
            say(worker, "error", failed)
            time.sleep(0.1)


for number in range(10):
    threading.Thread(target=work, args=(number,)).start()
