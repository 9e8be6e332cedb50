"""Debian packages that must not be installed on this machine, unpacked into the cache."""
import glob
import os
import platform
import tempfile
import zlib

from . import otherroot
from .paths import CACHE, lock_of
from .shell import locked, run, write_text


def ensure(packages, release=None):
    """Returns the directory that has the packages' files, without what they depend on. The default is this machine's release."""
    release = release or platform.freedesktop_os_release()["VERSION_CODENAME"]
    top = f"{CACHE}/unpacked-{release}-{zlib.crc32(' '.join(packages).encode()):08x}"
    with locked(lock_of("unpacked"), "another one that unpacks packages"), tempfile.TemporaryDirectory(dir=CACHE) as work:
        if os.path.isdir(top):
            return top
        os.mkdir(work + "/lists")
        write_text(work + "/list", f"deb [check-valid-until=no] {otherroot.debian_mirror()} {release} main\n")
        apart = {"Dir::Etc::SourceList": work + "/list", "Dir::Etc::SourceParts": "-", "Dir::State::Lists": work + "/lists", "Dir::Cache": work,
                 "Dir::State::Status": "/dev/null"}
        apt = ["apt-get", *(f"-o{name}={value}" for name, value in apart.items())]
        run([*apt, "update"])
        run([*apt, "download", *packages], cwd=work)
        for package in glob.glob(work + "/*.deb"):
            run(["dpkg-deb", "-x", package, work + "/root"])
        os.rename(work + "/root", top)
    return top
