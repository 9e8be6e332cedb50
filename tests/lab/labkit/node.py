"""One node: a machine made of namespaces, with power, a disk, a cable, and programs run in it."""
import contextlib
import errno
import fcntl
import glob
import os
import signal
import struct
import subprocess
import time

from . import process
from .cgroup import Cgroup
from .paths import COVERAGE, NODE_FILES
from .shell import LabError, PATIENCE, Result, last_words, locked, read_text, run, write_text

EXT4_IOC_SHUTDOWN = 0x8004587D
FIFREEZE, FITHAW = 0xC0045877, 0xC0045878
LOOP_GET_STATUS64 = 0x4C05
LOOP_INFO64_SIZE = 232
NO_LOG_FLUSH = 2            # drops what was not synced, as a power cut does
BINLOGS = "/var/lib/mysql-binlogs"
STATE_DIR = "/var/lib/systole"
INSIDE = ["env", "-i", "PATH=/usr/sbin:/usr/bin:/sbin:/bin", "HOME=/root", "LANG=C.UTF-8"]
LOGIN_LIMITS = ["prlimit", "--nofile=1024:"]        # the soft limit that systemd gives a login
# Leaks are left to the unit tests: that check needs ptrace, which the agent forbids.
SANITIZERS = [f"{name}_OPTIONS=abort_on_error=1:detect_leaks=0:log_path=/run/systole-lab/crashes/sanitizer" for name in ("ASAN", "UBSAN")]


class Node:
    def __init__(self, lab, number):
        self.lab = lab
        self.number = number
        self.port = f"node{number}"             # in the switch
        self.name = (lab.facts.get("names") or {}).get(str(number), self.port)
        self.hostname = self.name.partition(".")[0] if lab.customised else self.name
        self.directory = f"{lab.directory}/nodes/{self.name}"
        self.upper = self.directory + "/upper"
        self.cgroup = Cgroup(lab.name, self.name)

    def __repr__(self):
        return f"Node({self.name})"

    @property
    def address(self):
        return self.lab.network.address(self.number)

    @property
    def ring_address(self):
        """By which the nodes know each other."""
        return self.lab.network.address6(self.number) if self.lab.facts.get("ipv6") else self.address

    @property
    def disks(self):
        """Where they are mounted, and the files that they are."""
        if self.is_witness:
            return {STATE_DIR: f"{self.lab.disks}/{self.name}.img"}
        names = {**({STATE_DIR: "-state"} if self.lab.facts.get("state_disk") else {}), self.lab.datadir: "",
                 **({BINLOGS: "-binlogs"} if self.lab.facts.get("binlog_disk") else {})}
        return {mount: f"{self.lab.disks}/{self.name}{name}.img" for mount, name in names.items()}

    @property
    def faulty(self):
        """Where the disk is mounted that the faults of disks are about: that of the binary logs, where they have one."""
        return list(self.disks)[-1]

    @property
    def is_member(self):
        """It runs Corosync; the others are beside the cluster."""
        return self.number <= self.lab.facts["nodes"] - self.lab.facts.get("outside", 0)

    @property
    def is_witness(self):
        """It has no database server. Its disk holds Systole's state."""
        return bool(self.lab.facts.get("witness")) and self.number == self.lab.facts["nodes"] - self.lab.facts.get("outside", 0)

    # Power

    def init(self):
        """(pid, start time) of the node's init, as this machine sees it, or None when the node is off."""
        stat = read_text(self.directory + "/stat")
        found = process.fields_of(stat)
        if not found:
            return None
        who = (int(stat.split()[0]), int(found[19]))
        return who if process.is_alive(who) else None

    def alive(self):
        return self.init() is not None

    def power_on(self):
        """Boots the node; does nothing when it is on. Returns when its init is in place."""
        with locked(self.directory + "/power.lock"):
            write_text(self.directory + "/wanted", "on")
            if not self.alive():
                self.boot()

    def boot(self):
        for name in ("stat", "booted"):
            if os.path.exists(f"{self.directory}/{name}"):
                os.unlink(f"{self.directory}/{name}")
        for name in ("work", "root"):
            os.makedirs(f"{self.directory}/{name}", exist_ok=True)
        for image in self.disks.values():
            make_disk(image, self.lab.disk_mib)
            self.wait_for_disk(image)
        command = [*self.lab.kernel, "unshare", "--fork", "--pid", "--mount", "--uts", "--ipc", "--net", "--", NODE_FILES + "/boot",
                   self.lab.name, self.hostname, self.directory, self.lab.lower,
                   " ".join(f"{image}:{mount}" for mount, image in self.disks.items()),
                   f"{self.address}/24 {self.lab.network.address6(self.number)}/64",
                   self.lab.shared, COVERAGE, " ".join(SANITIZERS), *self.cgroup.create()]
        with open(self.directory + "/boot.log", "w") as log:
            launcher = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log, cwd="/",
                                        start_new_session=True, env={**os.environ, process.MARK: self.lab.name})
        self.await_boot(launcher, "stat")
        self.lab.network.plug_in(self.port, self.init()[0])
        self.await_boot(launcher, "booted")

    def await_boot(self, launcher, name):
        end = time.monotonic() + 15 * PATIENCE
        while not read_text(f"{self.directory}/{name}"):
            if launcher.poll() is not None or time.monotonic() > end:
                raise LabError(f"{self.name} did not boot (status {launcher.poll()}): {last_words(self.directory + '/boot.log')}")
            time.sleep(0.005)

    def power_off(self, powercut=False):
        """Switches the node off at once: first its cable goes dead, then everything in it dies."""
        self.lab.expect_failure(self)
        with locked(self.directory + "/power.lock"):
            write_text(self.directory + "/wanted", "off")
            self.cut_power(powercut)

    def cut_power(self, powercut):
        init = self.init()
        self.lab.network.remove(self.port)
        if init is None:
            return
        with process.held_namespace(init[0], "mnt") as inside, contextlib.ExitStack() as held:
            disks = {mount: held.enter_context(self.open_disk(mount)) for mount in self.disks}
            process.send(init, signal.SIGKILL)
            for who in process.in_namespaces({inside} - {None}, "mnt"):     # whoever entered must let go, or it cannot die
                process.send(who, signal.SIGKILL)
            for disk in disks.values() if powercut else ():                 # after the signals: no program sees its disk fail
                shut_down(disk)
            thaw(disks[self.faulty])            # what waits for it has the signal already
            self.lift_write_limit()
        if self.cgroup.is_frozen():             # a frozen process of version 1 does not die
            self.cgroup.freeze(False)
        if not process.kill(init):
            raise LabError(f"{self.name} is still running 10 s after it was switched off")

    def replace_disks(self):
        """Gives a node that is off new, empty disks. A witness also loses its CIB, which has a copy of the epoch record."""
        for path in glob.glob(self.upper + "/var/lib/pacemaker/cib/*") if self.is_witness else []:
            os.unlink(path)
        for image in self.disks.values():
            self.wait_for_disk(image)
            os.unlink(image)

    def drop_unsynced(self, mount):
        """Shuts a disk's file system down without writing: what was not synced is lost."""
        with self.open_disk(mount) as disk:
            shut_down(disk)

    # Disk

    @contextlib.contextmanager
    def open_disk(self, mount):
        """A descriptor of a disk's file system, which holds it until the end of the block."""
        disk = os.open(self.path(mount), os.O_RDONLY)
        try:
            yield disk
        finally:
            os.close(disk)

    def hang_disk(self, hangs):
        """Whoever writes to the faulty disk waits, and cannot be killed, until it answers again or the node is switched off."""
        with self.open_disk(self.faulty) as disk:
            if hangs:
                fcntl.ioctl(disk, FIFREEZE, 0)
            else:
                thaw(disk)

    def lift_write_limit(self):
        """Ends a slow disk, if the node has one. A killed process dies only when its writes have ended."""
        if self.cgroup.limits_writes():
            self.cgroup.limit_writes(self.disk_device(), 0)

    def wait_for_disk(self, image):
        """A disk is mounted once only: waits until the node's previous life has let go of it."""
        end = time.monotonic() + 10 * PATIENCE
        while loop_devices(image):
            if time.monotonic() > end:
                raise LabError(f"the disk of {self.name} is still in use by {loop_devices(image)[0]}")
            time.sleep(0.01)

    def disk_device(self):
        """'major:minor' of the node's faulty disk."""
        devices = loop_devices(self.disks[self.faulty])
        if not devices:
            raise LabError(f"{self.name} is off")
        return read_text(f"/sys/block/{devices[0]}/dev").strip()

    # Programs

    def command(self, command, environment=()):
        """The command line that runs `command` in the node."""
        init = self.init()
        if init is None:
            raise LabError(f"{self.name} is off")
        return [*LOGIN_LIMITS, *self.lab.kernel, "nsenter", "-t", str(init[0]), "-p", "-m", "-u", "-i", "-n", "-r", "-w", "--",
                *INSIDE, *SANITIZERS, *environment, *command]

    def run(self, command, timeout=30.0, stdin=None, check=False):
        """Runs a program (a list, or a text for sh) in the node; status 124: stopped at the timeout, 75: node off."""
        if isinstance(command, str):
            command = ["sh", "-c", command]
        try:
            line = self.command(["timeout", "-s", "KILL", f"{timeout:.3f}", *command])
        except LabError as off:
            if check:
                raise
            return Result(75, "", str(off))
        started = time.monotonic()
        result = run(line, check=False, stdin=stdin, timeout=timeout + 5)
        if result.returncode in (137, -signal.SIGKILL) and time.monotonic() - started >= timeout:
            result = Result(124, result.stdout, result.stderr)
        if check and not result.ok:
            raise LabError(f"on {self.name} `{' '.join(command)}` ended with {result.returncode}: "
                           f"{(result.stderr or result.stdout).strip()}")
        return result

    def processes(self, *names):
        """(pid, start time) of the node's processes with these names, as this machine sees them."""
        init = self.init()
        if init is None:
            return []
        return sorted(who for who, name in process.in_pid_namespace(init[0]) if name in names)

    def mysqld(self):
        """(pid, start time) of the node's server as this machine sees it, or None."""
        found = self.processes("mysqld", "mariadbd")
        return found[0] if found else None

    def mysqld_pid(self):
        found = self.mysqld()
        return found[0] if found else None

    def path(self, path):
        """Where this machine sees a file of the live node."""
        init = self.init()
        if init is None:
            raise LabError(f"{self.name} is off")
        return f"/proc/{init[0]}/root{path}"


def make_disk(image, mib):
    if os.path.exists(image):
        return
    os.makedirs(os.path.dirname(image), exist_ok=True)
    unfinished = image + ".tmp"
    with open(unfinished, "w") as file:
        file.truncate(mib << 20)
    run(["mkfs.ext4", "-q", "-F", "-m", "0", "-E", "lazy_itable_init=1,lazy_journal_init=1,nodiscard", unfinished])
    os.rename(unfinished, image)


def shut_down(disk):
    fcntl.ioctl(disk, EXT4_IOC_SHUTDOWN, struct.pack("I", NO_LOG_FLUSH))


def thaw(disk):
    """Lets a file system go on that hangs; one that does not is left as it is."""
    try:
        fcntl.ioctl(disk, FITHAW, 0)
    except OSError as failed:
        if failed.errno != errno.EINVAL:
            raise


def loop_devices(image):
    """The loop devices (loop0, ...) that have this file: by its number, since its path is another one in another mount namespace."""
    if not os.path.exists(image):
        return []
    wanted, found = (os.stat(image).st_dev, os.stat(image).st_ino), []
    for path in glob.glob("/sys/block/loop*/loop"):
        name = path.split("/")[3]
        device = os.open("/dev/" + name, os.O_RDONLY)
        try:
            status = fcntl.ioctl(device, LOOP_GET_STATUS64, bytes(LOOP_INFO64_SIZE))
            if struct.unpack_from("QQ", status) == wanted:
                found.append(name)
        except OSError:                         # let go of meanwhile
            pass
        finally:
            os.close(device)
    return found
