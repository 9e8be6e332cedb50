"""GCC 16, in this machine's root and in the lab's others."""
import os
import re
import shutil

from .paths import LOGS, PROJECT, lock_of
from .shell import locked, read_text, run, run_logged, write_text


def ensure(root: str = "/") -> None:
    """Installs it as a user would, unless that root has one."""
    with locked(lock_of("compiler"), "another installation of GCC"):
        run_logged([PROJECT + "/src/packages/install-gcc"], LOGS + "/compiler.log", what="installing GCC 16", env={**os.environ, "DESTDIR": root.rstrip("/")})


def command() -> str:
    """Returns the name of this machine's."""
    ensure()
    return "gcc-16" if shutil.which("gcc-16") else "gcc"


def options(top: str, work: str, libraries: list[str]) -> list[str]:
    """Returns the options with which a source below `top` is compiled without configure. It writes a config.h into `work`."""
    places = set(re.findall(r"DEFINE\w*\(\[(SYSTOLE_\w+)", read_text(top + "/configure.ac"))) | {"PACKAGE_VERSION", "PACKAGE_STRING"}
    write_text(work + "/config.h", "#define _GNU_SOURCE 1\n" + "".join(f'#define {name} "/"\n' for name in places))
    foreign = [work, *re.findall(r"-I(\S+)", run(["pkg-config", "--cflags", *libraries]).stdout)]
    return ["-std=gnu23", "-include", "base/banned.h", "-Iinclude", "-Isrc", *("-isystem" + directory for directory in foreign)]
