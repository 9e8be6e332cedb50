"""Every suite of the project: its program, how long it takes about, and which part of it runs each time."""
import hashlib
import os
from collections.abc import Callable
from dataclasses import dataclass, replace

from labkit import FLAVOURS, build
from labkit.lab import prepare
from labkit.paths import CACHE, PROJECT

TESTS = os.path.dirname(os.path.dirname(os.path.realpath(__file__)))

# $1: the work directory as the compiler sees it; $2: the tests; then configure's arguments. Not a step of its own is quiet: the log is all there is.
CHECK = """set -e
cd "$1/src"; tests=$2; shift 2
if [ ! -e configure ] || [ ../again -nt configure ]; then autoreconf -fi; fi
mkdir -p ../obj
cd ../obj
if [ ! -e Makefile ] || [ ../src/configure -nt config.status ]; then ../src/configure "$@"; fi
make -j2
make -j2 check "TESTS=$tests"
"""
# $0: a root of its own for that; $1: the work directory outside of it, which is its /mnt.
INSIDE = """set -e
mount --bind "$1" "$0/mnt"
mount --rbind /dev "$0/dev"
mount -t proc proc "$0/proc"
shift
exec chroot "$0" env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C.UTF-8 "$@"
"""


# How the paths begin that a result depends on. A changed page of the manual repeats only the suites that follow it step by step.
CODE = ("configure.ac", "Makefile.am", "m4/", "agents/", "include/", "src/", "doc/examples/", "tests/lab/", "tests/cluster/", "tests/agent/",
        "tests/golden/situations/")
EVERYTHING = ("",)


@dataclass(frozen=True)
class Command:
    words: tuple[str, ...]              # what tells it from others, the same in each checkout
    line: Callable[[], list[str]]       # prepares it, and returns the command line
    has_groups: bool = False            # its main is that of tests/cluster/driver.py


@dataclass(frozen=True)
class Suite:
    name: str
    meaning: str
    command: Command
    minutes: int                    # a guess, until it has passed once
    part: tuple[str, ...] = ()      # titles, or parts of them, of what runs without --all; none: all
    rare: bool = False              # it runs with --all only, or when it is asked for by its name
    forge: bool = False             # it needs micromamba: without that, the short run leaves it out and says so
    inputs: tuple[str, ...] = CODE
    one_test: bool = False          # it counts as one, because it counts files or faults, or repeats the tests of another


ALL_TESTS, QUICK_TESTS = "$(check_PROGRAMS) tests/layers tests/manual tests/deletions", "$(QUICK_TESTS)"     # of tests/local.mk
SANITIZED = ("--enable-werror", "--with-sanitizers", "CFLAGS=-O1 -g1")


def make_check(server: str, name: str, tests: str, *arguments: str) -> Command:
    """The command line that configures, compiles and checks a private copy of the sources, in that server's root."""
    def line() -> list[str]:
        base, _ = prepare(server, agent=False)
        work = f"{CACHE}/build/{name}-{hashlib.sha256(PROJECT.encode()).hexdigest()[:8]}"
        build.synchronise(build.source_files(), work)
        configure = [tests, *build.CONFIGURE, *arguments]
        if base == "/":
            return ["sh", "-c", CHECK, "sh", work, *configure]
        return ["unshare", "--mount", "--pid", "--fork", "--kill-child", "--", "sh", "-c", INSIDE, base, work,
                "sh", "-c", CHECK, "sh", "/mnt", *configure]
    return Command((server, tests, *arguments), line)


def program(path: str, *arguments: str) -> Command:
    """A program that runs all its tests."""
    return Command((path, *arguments), lambda: [os.path.join(TESTS, path), *arguments])


def suite(path: str, *arguments: str) -> Command:
    """A program that runs tests by their titles, and keeps the logs of those that fail."""
    return replace(program(path, *arguments), has_groups=True)


# What runs of a longer suite without --all: one test of each kind. What decides is the same for both servers: MariaDB, whose servers start sooner,
# stands for it; what the server does in it is tried on each.
DURABILITY = {
    "mysql": ("both replicas broken: alone, and back", "unacknowledged tail", "they return: stale, fresh"),
    "mariadb": ("both replicas broken", "replication network", "majority waits", "by hand", "outside of the cluster",
                "not yet applied", "are lost", "unacknowledged tail", "they return: stale, primary", "destroyed",
                "stopped on the replica")}
REJOIN = {
    "mysql": ("CLONE is refused",),
    "mariadb": ("beyond the binary logs", "diverged at once", "replicas are optimized",
                "are damaged", "recipient's worker", "mounted over")}
TOPOLOGY = ("Pacemaker and the agent", "when the resource is unmanaged", "another password", "two databases",
            "second site", "reads have an address", "replication is broken")
SWITCHOVER = {
    "mysql": ("was degraded", "Pacemaker forgets"),      # its root has the newer Pacemaker
    "mariadb": ("is open", "banned", "in the middle", "another's row", "third node is away")}
COMMAND = ("who may be", "explains", "leaves nothing behind", "is refused", "its server is killed", "its node dies")
GREY = ("one write to a binary log", "locks a replica")
LOAD = {
    "mysql": ("wait for each other", "notification is over"),
    "mariadb": ("on every replica", "slow the primary", "want one row", "cannot make them wait", "to the slower")}
FAILOVER = {
    "mysql": ("kill -9", "a client waits", "standby", "both replicas' servers", "needs no restart", "large transaction"),
    "mariadb": ("kill -9", "a client waits", "both replicas' servers", "a replica's node", "clean shutdown", "SIGSTOP", "partition", "crm_resource", "standby",
                "maintenance mode", "transaction of its own", "one server_id")}

AGENT_BASICS = ("start from nothing", "whole life", "global setting", "password policy", "contradicts the laws", "agent overrules",
                "finds wrong", "in any process", "open at the demotion", "read_only that")
AGENT = {
    "mariadb": (),
    "mysql": (*AGENT_BASICS, "healthy server", "kill -9 of a primary", "source that is gone", "own logs",
              "agent's own are refused", "changed passwords", "persisted variable", "server refuses keep", "law that is broken",
              "ordinary account", "started by hand", "too many connections", "long locks"),
    "mariadb11": (*AGENT_BASICS, "purges its")}

FILES = {"mysql": ("Ubuntu's",), "mariadb": ("Debian's", "my-medium", "a tuning script's")}

VERSIONS = ("crash", "switchover", "rebuild", "from the archive")

SILENT = {"mariadb": ("no KILL", "every KILL", "RESET MASTER"), "mysql": ("no KILL", "RESET MASTER")}

FENCING = ("Corosync is frozen", "drill crashes the server")

# The suites of tests/cluster/sites: name, meaning, parts, minutes, and what runs without --all.
SITES = [
    ("witness", "a pair with a witness fails over, and refuses a stale replica", "witness", 4, ("tells the truth", "primary's node dies", "has run without it")),
    ("pair", "a pair with a witness is set up, adopted and maintained", "witness-question witness-setup witness-adopt witness-outgrown", 10, ()),
    ("survivor", "the nodes that are left go on without a majority, and the dead return",
     "survivor-primary survivor-replica survivor-rebooted survivor-paused survivor-five survivor-pair survivor-witness", 20, ()),
    ("cloud", "only a provider's API moves the address", "cloud", 10, ()),
    ("sites", "two clusters with a long link are set up, switched and taken over", "two-sites two-sites-unfenced", 15, ()),
    ("networks", "setup names closed ports, and uses further networks", "ports ports-ipv6 replication-network", 6, ()),
    ("report", "a report for a bug has no secret and no row", "report", 4, ())]

BOTH = ("mariadb", "mysql")

SUITES = [
    Suite("lint", "the usual linters on new files", program("lint"), 1, inputs=EVERYTHING, one_test=True),
    Suite("check-mysql", "compiled with warnings as errors, make check, in the root of the mysql flavour: Pacemaker 3, MySQL's client library",
          make_check("mysql", "check-mysql", ALL_TESTS, "--enable-werror"), 10, inputs=EVERYTHING),
    Suite("check-mariadb", "the same on this machine, with the address and undefined behaviour sanitizers, without the enumerations and the simulation",
          make_check("mariadb", "check-mariadb", QUICK_TESTS, *SANITIZED), 15, inputs=EVERYTHING, one_test=True),
    Suite("simulation-sanitized", "the simulation with those sanitizers",
          make_check("mariadb", "simulation-sanitized", "tests/unit/test_simulation", *SANITIZED), 15, rare=True, inputs=EVERYTHING, one_test=True),
    Suite("model", "the durability protocol, visited state by state, and what each of its rules prevents", program("model/check"), 6, inputs=("tests/model/",)),
    *(Suite("rejoin-" + server, "nodes diverge, were away for too long, are filled again and killed at it",
            suite("cluster/rejoin", "--server", server, "--moments", "4", "--seed", "1128"), 6, REJOIN[server]) for server in BOTH),
    *(Suite("switchover-" + server, "planned moves of the primary, and who may become one",
            suite("cluster/switchover", "--server", server), 4, SWITCHOVER[server]) for server in BOTH),
    *(Suite("load-" + server, "the primary dies, or is moved, while replicas have much to apply, or are locked",
            suite("cluster/load", "--server", server), 4, LOAD[server], rare=server == "mysql") for server in BOTH),
    *(Suite("grey-" + server, "primaries and replicas that are half dead: their disks hang, are full or slow, or a client locks everybody out",
            suite("cluster/grey", "--server", server), 10, GREY, rare=server == "mysql") for server in BOTH),
    *(Suite("command-" + server, "what the command systole says of a cluster, and does with it",
            suite("cluster/command", "--server", server, "--switchovers", "100"), 3, COMMAND, rare=server == "mysql") for server in BOTH),
    *(Suite("machines-" + debian, "README's steps on machines with a real systemd, and an administrator's first month",
            suite("cluster/machines", "--debian", debian), 40, rare=True, inputs=EVERYTHING) for debian in ("bookworm", "trixie")),
    *(Suite("silent-" + server, "killed commits, resets, dumps and changed accounts lose nothing in silence; what systole allows is done",
            suite("cluster/silent", "--server", server), 6, SILENT[server], rare=server == "mysql") for server in BOTH),
    *(Suite("database-" + server, "data and state of other clusters are refused and kept, and events follow the primary",
            suite("cluster/database", "--server", server), 6, ("from a rehearsal", "events run through"), rare=server != "mariadb")
      for server in ("mariadb", "mysql80")),
    *(Suite("fencing-" + server, "without fencing, an old primary that lives keeps neither clients nor address; drills",
            suite("cluster/fencing", "--server", server), 5, FENCING, rare=server == "mysql") for server in BOTH),
    *(Suite("hiccups-" + server, "short outages and bad links restart nothing, and what a failover needs is there",
            suite("cluster/hiccups", "--server", server), 6, ("one silence", "cable to the clients"), rare=server != "mariadb")
      for server in ("mariadb", "mysql80")),
    *(Suite("clients-" + server, "no worker of a real pool hangs after a failover or a switchover, and replicas are warm",
            suite("cluster/applications", "--server", server), 5, ("one pool",), rare=server != "mariadb") for server in ("mariadb", "mysql80")),
    *(Suite(f"{name}-{server}", meaning, suite("cluster/sites", "--server", server, "--name", f"{name}-{server}", *(f"--part={part}" for part in parts.split())),
            minutes, short, rare=server != "mariadb" or not short)
      for name, meaning, parts, minutes, short in SITES for server in ("mariadb", "mysql80")),
    Suite("networks-crmsh", "setup with crmsh gives each node its replication address",
          suite("cluster/sites", "--name", "networks-crmsh", "--part", "replication-network-crmsh"), 2, rare=True),
    *(Suite("amnesia-" + server, "nodes forget commits in power cuts, crash recoveries and restores",
            suite("cluster/amnesia", "--server", server), 10, ("boot: first replica, second", "recovers its last commit"), rare=server != "mariadb")
      for server in ("mariadb", "mysql80")),
    *(Suite("failpoints-" + server, "a second fault at each step of the agent",
            program("cluster/failpoints", "--server", server, "--cover", "--name", "steps-" + server), 60, rare=True) for server in ("mariadb", "mysql80")),
    *(Suite("assumptions-" + server, "plain servers do what the model and the simulation assume", suite("cluster/assumptions", "--server", server), 3, rare=True)
      for server in ("mariadb", "mysql80")),
    Suite("failpoints-judge", "the judge of those runs, on forged histories", program("cluster/failpoints", "--selftest"), 1),
    *(Suite("voters-" + server, "random faults in a pair with a witness",
            program("cluster/chaos", "--server", server, "--witness", "--without-fencing", "--name", "voters-" + server, "--seed", "1128"), 12, rare=True, one_test=True)
      for server in ("mariadb", "mysql80")),
    *(Suite("unfenced-" + server, "random faults without fencing",
            program("cluster/chaos", "--server", server, "--without-fencing", "--name", "unfenced-" + server, "--seed", "1128"), 12, rare=True, one_test=True) for server in BOTH),
    *(Suite("upkeep-" + server, "servers are restarted and upgraded, and passwords changed, under writes",
            suite("cluster/upkeep", "--server", server), 5, ("parameter that needs a", "die after", "begun at once", "one node is restarted"), rare=server != "mariadb") for server in ("mariadb", "mysql80")),
    *(Suite("adopt-" + server, "databases that run come under Systole, and go back, under writes",
            suite("cluster/adopt", "--server", server), 20, ("semi-synchronous",), rare=server != "mariadb") for server in ("mariadb", "mysql80")),
    *(Suite("restore-" + server, "the archive under faults, and restores to a point in time", suite("cluster/restore", "--server", server), 60, rare=True)
      for server in ("mariadb", "mysql80", "mysql")),
    Suite("undo", "a backup is taken by itself, a mistake is found, and its table is put back", suite("cluster/restore", "--part", "undo", "--name", "undo"), 2),
    Suite("backup-position", "copies of a busy MariaDB replica start, and apply each transaction once",
          suite("cluster/restore", "--part", "mariadb-backup", "--name", "backup-position"), 3),
    Suite("adopt-mysql57", "the same for replicas of MySQL 5.7 without GTIDs",
          suite("cluster/adopt", "--server", "mysql57", "--only", "without GTIDs"), 3, rare=True),
    *(Suite("mistakes-" + server, "what people get wrong at the first set-up is named", suite("cluster/mistakes", "--server", server), 8, rare=True)
      for server in BOTH),
    *(Suite("alerts-" + server, "each alert rule fires for its situation, and none on a healthy cluster under load", suite("cluster/alerts", "--server", server), 15,
            rare=True) for server in BOTH),
    *(Suite("saturation-" + server, "an hour of more than a cluster can do moves nothing, restarts nothing, and is not said wrongly",
            suite("cluster/saturation", "--server", server), 65, rare=True) for server in BOTH),
    Suite("commands", "systole and pcs accept the command lines of the manual", program("commands"), 1, inputs=EVERYTHING, one_test=True),
    Suite("laws", "no test that compares rows can be tried away", program("laws"), 1, inputs=EVERYTHING, one_test=True),
    Suite("alert", "what the alert agent sends, and to whom", program("alert"), 1, inputs=EVERYTHING),
    *(Suite("situations-" + server, "what systole says in twelve situations, as a reviewer has read it",
            suite("cluster/situations", "--server", server), 7, rare=True) for server in BOTH),
    Suite("topology-mariadb", "maintenance, an upgrade, followers outside of the cluster, a second database, a second site",
          suite("cluster/topology", "--server", "mariadb"), 10, TOPOLOGY),
    *(Suite("isolation-" + server, "an isolated primary acknowledges nothing once another is promoted",
            suite("cluster/isolation", "--server", server, "--runs", "1"), 2) for server in BOTH),
    *(Suite(f"upgrade-{server}-{commit[:7]}", "nodes with that released agent get this one, one after the other, under load",
            suite("cluster/upgrade", "--server", server, "--from", commit, "--name", f"{server}-{commit[:7]}"), 4, ("rolling",),
            rare=(server, commit) != ("mariadb", build.released()[-1])) for server in BOTH for commit in build.released()),
    Suite("runner", "this program's own judgement, on forged suites", program("runkit/selftest"), 1, inputs=EVERYTHING),
    Suite("chaos-judge", "the judge of the fault runs, on forged histories", program("cluster/chaos", "--selftest"), 1),
    *(Suite("chaos-" + server, "random faults, always the same ones here",
            program("cluster/chaos", "--server", server, "--faults", "4", "--seed", "1128"), 4, rare=server == "mysql", one_test=True) for server in BOTH),
    Suite("address", "the agent of the address beside IPaddr2, in a network of namespaces", suite("address/run"), 1, inputs=EVERYTHING),
    *(Suite("agent-" + server, "every action of the agent, on one real server", suite("agent/run", "--server", server), 6 if server == "mysql" else 3,
            AGENT.get(server, AGENT_BASICS), rare=server != "mysql") for server in FLAVOURS if server != "mysql57"),
    Suite("agent-old-kernel", "the same on MariaDB, where system calls newer than Linux 4.18 answer ENOSYS",
          suite("agent/run", "--old-kernel", "--name", "agent-old-kernel"), 4),
    Suite("portable", "every source compiles against glibc 2.28 and 2.34, and an old Pacemaker", program("portable"), 2, forge=True, inputs=EVERYTHING),
    *(Suite("as-" + server, "this version as a cluster: first start, crash, switchover, rebuild, backup",
            suite("cluster/versions", "--server", server, *(["--old-kernel"] if server in ("mysql57", "mysql80") else [])), 4, VERSIONS,
            rare=server != "mysql57", forge=bool(FLAVOURS[server].forge)) for server in FLAVOURS),
    *(Suite("files-" + server, "option files as people have them: each runs, or is refused by name", suite("agent/run", "--files", "--server", server),
            1, FILES[server]) for server in BOTH),
    *(Suite("cnf-" + server, "a cluster starts and fails over with each of them", suite("cluster/files", "--server", server), 25, rare=True)
      for server in BOTH),
    *(Suite("packages-" + debian, "made on a clean Debian, and installed, upgraded and removed on another", suite("packages/run", "--debian", debian), 8, rare=True, inputs=EVERYTHING)
      for debian in ("bookworm", "trixie", "sid")),
    Suite("lab", "the lab fences, partitions, measures, and leaves nothing behind", program("lab/selftest"), 1),
    *(Suite("failover-" + server, "a real cluster under load: killed, stopped, cut off, moved",
            suite("cluster/failover", "--server", server, "--failovers", "3", *(["--without-fencing"] if server == "mariadb" else [])), 5,
            FAILOVER[server]) for server in BOTH),
    *(Suite("durability-" + server, "replicas, power and whole nodes taken away: what was acknowledged stays",
            suite("cluster/durability", "--server", server), 6, DURABILITY[server]) for server in BOTH),
]
