"""Programs from conda-forge, for servers that no Debian has. micromamba installs them; it comes from the machine, not from here."""
import contextlib
import os
import shutil

from .paths import LOGS, lock_of
from .shell import LabError, locked, run_logged, say, write_text

HOW_TO_GET = "Debian does not have micromamba. It is one file: take bin/micromamba from conda-forge's package of that name, and put it into /usr/local/bin"


def available():
    return bool(shutil.which("micromamba"))


def program():
    if not available():
        raise LabError(f"this needs micromamba. {HOW_TO_GET}")
    return shutil.which("micromamba")


def ensure(directory, packages):
    """Installs the packages into that directory, once."""
    if os.path.exists(directory + "/whole"):
        return
    if not available():
        raise LabError(f"{packages[0]} comes from conda-forge, and needs micromamba. {HOW_TO_GET}")
    with locked(lock_of("forge"), "another installation from conda-forge"):
        if not os.path.exists(directory + "/whole"):
            log = f"{LOGS}/forge.log"
            say(f"installing {' '.join(packages)} from conda-forge (progress in {log})")
            shutil.rmtree(directory, ignore_errors=True)
            write_text(log, "")
            run_logged(["micromamba", "create", "-y", "-p", directory, "--override-channels", "-c", "conda-forge", *packages], log,
                       what=f"installing {packages[0]}")
            write_text(directory + "/whole", "")


def link_plugin(directory):
    """Links Systole's plugin into the plugin_dir of the MySQL there, as the manual says. The link's target exists only in the nodes."""
    with contextlib.suppress(FileExistsError):
        os.symlink("/usr/lib/mysql/plugin/systole_mysql.so", directory + "/lib/plugin/systole_mysql.so")
