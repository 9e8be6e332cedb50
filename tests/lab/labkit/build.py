"""Builds the project for one root, out of its tree, and keeps the installed result by a hash of the sources."""
import glob
import hashlib
import os
import shutil

from . import compiler
from .install import install
from .paths import CACHE, COVERAGE, LOGS, NODE_FILES, PROJECT, STATE, lock_of
from .shell import LabError, locked, read_text, run, run_logged, say, write_text

CONFIGURE = ["--prefix=/usr", "--sysconfdir=/etc", "--localstatedir=/var", "--with-ocfdir=/usr/lib/ocf"]
# What SYSTOLE_BUILD chooses. Clang keeps its counters in a mapped file, so that a process counts which the lab kills.
KINDS = {"ordinary": ["CFLAGS=-O2"],
         "sanitizers": ["--with-sanitizers", "CFLAGS=-O1 -g1"],
         "coverage": ["CC=clang-22", f"CFLAGS=-O0 -fprofile-instr-generate={COVERAGE}/%c%m.profraw",
                      "CPPFLAGS=-fcoverage-mapping -mllvm -runtime-counter-relocation"]}
PRODUCT = ("configure.ac", "Makefile.am", "m4/", "agents/", "include/", "src/", "doc/local.mk", "doc/examples/")      # a page or a commit makes no new build
NOT_BUILT = ("tests/lab/", "tests/bench/", "tests/cluster/", "tests/runkit/")
KEPT = 16
RELEASED = PROJECT + "/tests/released"
REVISION = "src/packages/revision"

# $1: the work directory as the compiler sees it; then configure's arguments.
RECIPE = """set -e
work=$1 destination=$1/install; shift
cd "$work/src"
if [ ! -e configure ] || [ "$work/again" -nt configure ]; then autoreconf -fi; fi
mkdir -p "$work/obj"
cd "$work/obj"
if [ ! -e Makefile ] || [ ../src/configure -nt config.status ]; then ../src/configure "$@"; fi
make -j2
"""
INSTALL = 'make install DESTDIR="$destination"\n'

CC = "$(sed -n 's/^CC = //p' Makefile)"       # among the objects, the compiler that configure has chosen

# Follows INSTALL: links the agent again, with failpoint.c. It is moved away, so that no later build installs it.
FAILPOINT = NODE_FILES + "/failpoint.c"
RELINK = CC + """ -O2 -Wall -Wextra -Werror -fPIE -I. -I../src/include -I../src/src -c ../failpoint.c
rm -f agents/mysql
make agents/mysql LDFLAGS="failpoint.o -Wl,--wrap=apply,--wrap=log_open"
mv agents/mysql "$destination/usr/lib/ocf/resource.d/systole/mysql"
"""


class Tree:
    """The private copy in which a checkout is built for one root. Labs and unit tests share it."""

    def __init__(self, base: str, top: str = PROJECT, werror: bool = False) -> None:
        self.base, self.kind = base, os.environ.get("SYSTOLE_BUILD", "ordinary")
        if self.kind not in KINDS:
            raise LabError(f"SYSTOLE_BUILD is one of {', '.join(KINDS)}, not {self.kind!r}")
        if self.kind == "coverage":
            prepare_coverage(base)
        # A new warning of Debian unstable's compiler must not stop a lab.
        werror = werror or (base == "/" and top == PROJECT and self.kind != "coverage")
        self.arguments = [*CONFIGURE, *KINDS[self.kind], *(["--enable-werror"] if werror else [])]
        self.work = f"{CACHE}/build/{self.kind}-{hashlib.sha256(repr((top, base, self.arguments)).encode()).hexdigest()[:8]}"

    def lock(self):
        return locked(lock_of("build." + os.path.basename(self.work)), "another build of the same sources")

    def command(self, then: str) -> list[str]:
        """Returns the command line that builds, and then runs this script among the objects."""
        compiler.ensure(self.base)
        script = ["sh", "-c", RECIPE + then, "sh"]
        if self.base == "/":
            # All private copies look alike to a compiler's cache: what another checkout has compiled already is there.
            cached = [f"CC=ccache {compiler.command()}", "CCACHE_NOHASHDIR=1"] if shutil.which("ccache") and "CC" not in os.environ else []
            return ["env", *cached, *script, self.work, *self.arguments]
        # The root is made a mount point, because a unit test makes the mounts below "/" private.
        enter = ('mount --bind "$0" "$0" && mount --bind "$1" "$0/mnt" && mount --rbind /dev "$0/dev" && mount -t proc proc "$0/proc" && '
                 'shift && exec chroot "$0" "$@"')
        return ["unshare", "--mount", "--pid", "--fork", "--kill-child", "--", "sh", "-c", enter, self.base, self.work,
                "env", "-i", "PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "LC_ALL=C.UTF-8", *script, "/mnt", *self.arguments]


def prepare_coverage(base: str) -> None:
    """Installs clang, and makes the directory in which root's processes and the server's share their counters."""
    if base != "/":
        raise LabError("coverage is measured with the servers of this machine's own root: mariadb, mysql57, mysql80 and mysql84")
    install(["acl", "clang-22", "libclang-rt-22-dev", "llvm-22"])
    os.makedirs(COVERAGE, exist_ok=True)
    run(["setfacl", "--modify", "user:mysql:rwx,default:user:mysql:rw,default:other::rw", COVERAGE])


def ensure(flavour, base, commit=None, failpoints=False):
    """The directory of the installed agent for this flavour, built when the sources changed. `commit`: from that one's sources.
    `failpoints`: the agent is linked with node/failpoint.c."""
    top = sources_of(commit) if commit else PROJECT
    files = source_files(top)
    if "configure.ac" not in files:
        raise LabError(f"there is nothing to build yet: {top} has no configure.ac (`--no-agent` goes without)")
    variant = RELINK + read_text(FAILPOINT) if failpoints else ""
    tree = Tree(base, top)

    def place():
        return f"{CACHE}/agent/{tree.kind}-{source_hash([name for name in files if name.startswith(PRODUCT)], f'{base}{tree.arguments}{variant}', top)}"
    installed = place()
    if os.path.isdir(installed):
        os.utime(installed)
        return installed
    # Two locks: a lab that has waited for another's build need not wait for the unit tests that follow it.
    with locked(lock_of("agent." + os.path.basename(tree.work)), "another lab that builds the agent"):
        if os.path.isdir(installed):
            return installed
        with tree.lock():
            synchronise(files, tree.work, top)
            installed = place()         # a source may have been edited during the wait
            if failpoints:
                shutil.copy(FAILPOINT, tree.work)
            build(flavour, tree, installed, INSTALL + RELINK if failpoints else INSTALL)
            prune(installed)
    return installed


def build(flavour, tree, installed, recipe):
    work = tree.work
    log = f"{LOGS}/build-{os.path.basename(work)}.log"
    write_text(log, "")
    say(f"building the agent for {flavour.name} ({flavour.base}; progress in {log})")
    shutil.rmtree(work + "/install", ignore_errors=True)
    run_logged(tree.command(recipe), log, what=f"building the agent for {flavour.name} ({flavour.base})")
    if not os.path.isdir(work + "/install"):
        raise LabError(f"the project builds, but its `make install` installed nothing (see {log})")
    os.makedirs(os.path.dirname(installed), exist_ok=True)
    if not os.path.isdir(installed):        # another checkout may have built the same meanwhile
        os.rename(work + "/install", installed)


def git(*arguments):
    return run(["git", "-C", PROJECT, "-c", f"safe.directory={PROJECT}", *arguments], check=False)


def revision(top):
    """Returns the commit that `systole --version` is to show; nothing for sources from before it showed one."""
    describe = top + "/src/packages/describe"
    return run([describe, top]).stdout if os.path.exists(describe) else ""


def released():
    """The commits whose users upgrade to this one, the oldest first."""
    return read_text(RELEASED).split()


def sources_of(commit):
    """The directory of a commit's files, taken out of the clone itself."""
    found = git("rev-parse", "--verify", "--quiet", "--end-of-options", commit + "^{commit}")
    if not found.ok:
        raise LabError(f"this clone has no commit {commit}: when it is a shallow one, `git fetch --unshallow` brings the others")
    top = f"{CACHE}/source/{found.stdout.strip()}"
    with locked(lock_of("source"), "another one that takes files out of the clone"):
        if not os.path.isdir(top):
            shutil.rmtree(top + ".new", ignore_errors=True)
            os.makedirs(top + ".new")
            archive = git("archive", f"--output={top}.tar", found.stdout.strip())
            if not archive.ok:
                raise LabError(f"`git archive {commit}` failed: {archive.stderr.strip()}")
            run(["tar", "-C", top + ".new", "-xf", top + ".tar"])
            os.unlink(top + ".tar")
            os.rename(top + ".new", top)
    return top


def source_files(top=PROJECT):
    """Paths below it of what may go into a build."""
    return [name for name in project_files(top) if not name.startswith(NOT_BUILT)]


def project_files(top):
    """Returns the paths of git's files, those not yet added included."""
    listed = git("ls-files", "-z", "--cached", "--others", "--exclude-standard") if top == PROJECT else None
    if listed and listed.ok:
        names = listed.stdout.split("\0")
    else:
        names = [os.path.relpath(os.path.join(directory, name), top)
                 for directory, _, found in os.walk(top) if "/.git" not in directory for name in found]
    return sorted({name for name in names if name and os.path.isfile(os.path.join(top, name))})


def source_hash(files, base, top=PROJECT):
    """Changes when a source, the way of building, or the root it is built in does."""
    digest = hashlib.sha256(f"{RECIPE}{CONFIGURE}{base}".encode())
    for name in files:
        path = os.path.join(top, name)
        digest.update(f"{name}\0{os.stat(path).st_mode & 0o111}\0".encode())
        with open(path, "rb") as file:
            digest.update(file.read())
    return digest.hexdigest()[:16]


def synchronise(files, work, top=PROJECT):
    """Brings the private copy of the sources up to date; unchanged files keep their times, so make is quick."""
    source = work + "/src"
    old = set(read_text(work + "/files", "").splitlines())
    for gone in old - set(files):
        if os.path.exists(f"{source}/{gone}"):
            os.unlink(f"{source}/{gone}")
    changed = [name for name in files if copy_changed(os.path.join(top, name), f"{source}/{name}")]
    if REVISION in files:
        write_text(f"{source}/{REVISION}", revision(top))
    write_text(work + "/files", "\n".join(files))
    if any(name.startswith("m4/") or os.path.basename(name) in ("configure.ac", "Makefile.am", "local.mk") for name in changed):
        write_text(work + "/again", "")


def copy_changed(source, target):
    with open(source, "rb") as file:
        text = file.read()
    if os.path.isfile(target):
        with open(target, "rb") as file:
            if file.read() == text:
                return False
    os.makedirs(os.path.dirname(target), exist_ok=True)
    shutil.copyfile(source, target)
    shutil.copymode(source, target)
    return True


def prune(current):
    """Keeps the newest results, and those that a running lab uses."""
    in_use = "".join(read_text(file, "") for file in glob.glob(STATE + "/*/lab.json"))
    others = sorted((path for path in glob.glob(CACHE + "/agent/*") if path != current), key=os.path.getmtime)
    for path in others[:-KEPT]:
        if path not in in_use:
            shutil.rmtree(path, ignore_errors=True)
