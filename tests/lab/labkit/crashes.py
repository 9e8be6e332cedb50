"""Finds crashed processes of Systole, in the kernel's process accounting that node/boot switches on, and in the sanitizers' reports."""
import glob
import os
import re
import signal
import struct

from .shell import read_text, write_text

RECORD = struct.Struct("4xI40x16s")        # of struct acct_v3: the wait status and the name
FATAL = {signal.SIGSEGV, signal.SIGBUS, signal.SIGABRT, signal.SIGFPE, signal.SIGILL, signal.SIGTRAP, signal.SIGSYS}
PROGRAMS = re.compile(r"mysql|address|channel|health|systole.*")


def take(lab) -> list[str]:
    """Returns a sentence for each crash since the last call."""
    found = []
    for path in sorted(glob.glob(lab.shared + "/crashes/accounting.*")):
        host = path.partition("accounting.")[2]
        mark = f"{lab.directory}/accounted.{host}"
        with open(path, "rb") as file:
            file.seek(int(read_text(mark, "0")))
            records = [(status & 0x7f, name.partition(b"\0")[0].decode(errors="replace")) for status, name in RECORD.iter_unpack(file.read())]
            write_text(mark, str(file.tell()))
        found += [f"{name} has crashed on {host} with {signal.Signals(number).name}" for number, name in records if number in FATAL and PROGRAMS.fullmatch(name)]
    for path in sorted(glob.glob(lab.shared + "/crashes/sanitizer.*")):
        found.append(read_text(path)[:3000])
        os.unlink(path)
    return found
