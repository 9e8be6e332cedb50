"""GCC 16, in this machine's root and in the lab's others."""
import os
import shutil

from .paths import LOGS, PROJECT, lock_of
from .shell import locked, run_logged


def ensure(root: str = "/") -> None:
    """Installs it as a user would, unless that root has one."""
    with locked(lock_of("compiler"), "another installation of GCC"):
        run_logged([PROJECT + "/src/packages/install-gcc"], LOGS + "/compiler.log", what="installing GCC 16", env={**os.environ, "DESTDIR": root.rstrip("/")})


def command() -> str:
    """Returns the name of this machine's."""
    ensure()
    return "gcc-16" if shutil.which("gcc-16") else "gcc"
