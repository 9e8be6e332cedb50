"""Puts a made-up history of MariaDB, of any length, into the stand-in for S3. It can be listed, searched and expired, but not restored."""
import struct
import time
import zlib

from .s3_stand_in import StandIn

DAY_S = 86400
QUERY, DESCRIPTION, IGNORABLE, GTID = 2, 15, 28, 162


def stamp(second: int) -> str:
    return time.strftime("%Y%m%dT%H%M%SZ", time.gmtime(second))


def event(kind: int, second: int, body: bytes) -> bytes:
    data = struct.pack("<IBIIIH", second, kind, 1, 23 + len(body), 0, 0) + body
    return data + struct.pack("<I", zlib.crc32(data))


def piece(number: int, second: int, statement: bytes) -> bytes:
    """Returns a piece with the transaction 0-1-(number + 1)."""
    gtid = f"0-1-{number + 1}"
    note = f"systole-piece=1 server=MariaDB before=0-1-{number} after={gtid} first={gtid} last={gtid} time={second}"
    return (b"\xfebin" + event(DESCRIPTION, second, struct.pack("<H54xBB", 4, 19, 1)) + event(IGNORABLE, second, note.encode())
            + event(GTID, second, struct.pack("<QIB", number + 1, 0, 1))
            + event(QUERY, second, bytes(14) + statement))


def history(store: StandIn, name: str, marker: str, days: int, a_day: int, padding: int = 0) -> str:
    """Makes an archive whose history has ended just now, with a backup at the start of each 24 hours. Returns its path for rclone.
    The pieces of the first day get the padding."""
    top, end = f"{name}/history-000001", int(time.time())
    began = end - days * DAY_S
    for number, second in enumerate(range(began, end, DAY_S // a_day), 1):
        data = piece(number, second + 1, b"DELETE FROM shop.orders WHERE id = 1" + b" " * (padding if number <= a_day else 0))
        store.put(f"{top}/{stamp(second + 1)[:8]}/{number:010}_{stamp(second + 1)}_0-1-{number + 1}..{number + 1}_{zlib.crc32(data):08x}.binlog", data)
        if number % a_day == 1:
            store.put(f"{top}/{stamp(second)}.backup", b"systole-backup=1 database=db node=n server=10.11.1-MariaDB form=stream taken=1\n"
                      + bytes(100000) + f"sum={0:064} position=0-1-{number}\n".encode())
    for file, text in (("about", f"began={began} why=first generation=0 start=0-1-1"), ("until", f"until={end} piece={days * a_day}"), ("ended", "")):
        store.put(f"{top}/{file}", text.encode())
    store.put(f"{name}/systole-archive", marker.encode())
    return "s3:archive/" + name
