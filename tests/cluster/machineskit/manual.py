"""Commands as README and the manual have them, and the package that they make."""
import glob
import re
import shutil
import tempfile

from suite import check
from labkit import build
from labkit.machine import Machine
from labkit.paths import CACHE, PROJECT
from labkit.shell import read_text, say, write_text


def commands(page, after, top=PROJECT):
    """The first block of commands behind these words."""
    found = re.search(re.escape(after) + r".*?\n\n((?: {4,}[^\n]*\n)+)", read_text(f"{top}/{page}"), re.S)
    check(found, f"{page} has no commands behind {after!r}")
    return found[1]


def installation(debian, server, top=PROJECT, devices=True):
    """Step 2, with what README and doc/how-to/install.md say of other systems."""
    line = commands("README", "2. Install it" if server == "mariadb" else "For MySQL, add", top)
    if devices and "fence-agents" not in line:
        line = f"{line.rstrip()} {commands('doc/how-to/fencing-and-quorum.md', '## A device').partition('recommends ')[2]}"
    if debian != "bookworm":
        line = line.replace("fence-agents", "fence-agents-ipmilan")
    return line


def package(debian, commit=None):
    """Step 1, on a clean machine. What it has made is kept by a hash of the sources."""
    top = build.sources_of(commit) if commit else PROJECT
    files = build.source_files(top)
    kept = f"{CACHE}/agent/package-{build.source_hash(files, debian, top)}"
    if not glob.glob(kept + "/*.deb"):
        say(f"making the package of {commit or 'these sources'} on Debian {debian}")
        with tempfile.TemporaryDirectory(dir=CACHE) as shared, Machine(debian, shared) as builder:
            build.synchronise(files, shared, top)
            write_text(shared + "/src/src/packages/commit", build.git("log", "-1", "--format=%ct git%ct.%h", commit or "HEAD").stdout)
            builder.micromamba_give()
            builder.sh("echo 'APT::Get::Assume-Yes \"true\";' > /etc/apt/apt.conf.d/91yes; cd /mnt/src\n" + commands("README", "1. Make the package", top))
            shutil.rmtree(shared + "/src/packages/deb")
            shutil.move(shared + "/src/packages", kept)
    return glob.glob(kept + "/*.deb")[0]
