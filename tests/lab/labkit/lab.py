"""Lab: a cluster of nodes, from nothing to gone."""
import concurrent.futures
import contextlib
import glob
import json
import os
import re
import secrets
import select
import shutil
import signal
import stat
import subprocess
import time

from . import application, build, certificates, cluster, faults, forge, initial_data, install, lived_in as site, otherroot, power, process, quorum, resources, unpacked
from .flavours import FLAVOURS, FORGE, OLDER_DEBIAN
from .network import Network, free_subnet
from .node import BINLOGS, Node, loop_devices
from .paths import DISKS, HERE, LOCK, NODE_FILES, PYTHON, STATE, lock_of
from .query import ask, connect
from .routed import RoutedNetwork
from .shell import LabError, PATIENCE, locked, read_text, run, write_text

SETTINGS = {"reboot-after": "1", "powercut": "no", "fencing-takes": "0"}    # of the power switch: seconds or never; yes or no; seconds

LAB_CNF = """# The lab's servers are small. What replication needs is the agent's business.
[mysqld]
innodb_buffer_pool_size = 64M
max_connections = 200
max_connect_errors = 1000000000
"""
# MySQL as installed takes 500 MiB of each node, and half of a start's processor time to get them.
MYSQL_CNF = """table_open_cache = 200
table_definition_cache = 400
innodb_log_buffer_size = 1M
performance_schema_max_thread_instances = 200
performance_schema_max_digest_length = 64
performance_schema_digests_size = 100
loose_performance_schema_error_size = 10
performance_schema_events_statements_history_long_size = 10
performance_schema_events_stages_history_long_size = 10
performance_schema_events_transactions_history_long_size = 10
performance_schema_events_waits_history_long_size = 10
"""


CLIENT_CNF = "/etc/systole/client.cnf"
PLAIN = {"tls": False, "lived_in": False}       # for Lab.up(): as the benchmarks and the first releases need it


class Lab:
    """One lab, by its name. `Lab("x").up(...)` makes it; `Lab("x")` alone refers to one that is up."""
    node_class = Node
    witnesses_beside = frozenset()      # names of machines that may run a witness, and are not among `nodes`

    def __init__(self, name="lab"):
        if not re.fullmatch(r"[a-z][a-z0-9-]{0,15}", name):
            raise LabError(f"a lab's name has 1 to 16 of a-z 0-9 -, and starts with a letter: not {name!r}")
        self.name = name
        self.directory = f"{STATE}/{name}"
        self.shared = self.directory + "/shared"
        self.address = "heartbeat"          # whose agent moves the virtual IP: of resources.ADDRESSES
        self.may_restart, self.may_fail = set(), set()      # names of nodes; see tests/cluster/incidents.py
        self._facts = None
        self._nodes = None

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.down()

    # What it is

    @property
    def facts(self):
        """What `up` wrote down: server, nodes, subnet, timing, fenced, qdevice, lower, disk_mib, in_memory, agent, owner,
        complete."""
        if self._facts is None:
            text = read_text(self.directory + "/lab.json")
            if text is None:
                raise LabError(f"there is no lab {self.name!r}: `lab up` makes it")
            self._facts = json.loads(text)
        return self._facts

    def write_facts(self, **facts):
        self._facts = {**(self._facts or {}), **facts}
        write_text(self.directory + "/lab.json", json.dumps(self._facts, indent=1) + "\n")

    @property
    def flavour(self):
        return FLAVOURS[self.facts["server"]]

    @property
    def fenced(self):
        return self.facts.get("fenced", True)

    @property
    def lived_in(self):
        return self.facts.get("lived_in", False)

    @property
    def customised(self):
        return self.facts.get("customised", False)

    @property
    def datadir(self):
        return site.DATADIR if self.customised else resources.DATADIR

    @property
    def lower(self):
        return self.facts["lower"]

    @property
    def kernel(self):
        """What stands before each command line that leads into a node."""
        return [NODE_FILES + "/old-kernel"] if self.facts.get("old_kernel") else []

    @property
    def disk_mib(self):
        return self.facts["disk_mib"]

    @property
    def disks(self):
        """Where the nodes' data disks are: on the machine's disk, or in the lab's directory, which is in memory."""
        return self.directory + "/disks" if self.facts["in_memory"] else f"{DISKS}/{self.name}"

    @property
    def network(self):
        return (RoutedNetwork if self.facts.get("routed") else Network)(self.directory, self.facts["subnet"])

    @property
    def vip(self):
        return self.facts.get("vip", self.network.vip)

    @property
    def members(self):
        """The nodes with Corosync."""
        return [node for node in self.nodes if node.is_member]

    @property
    def witness(self):
        return next((node for node in self.nodes if node.is_witness), None)

    @property
    def database_nodes(self):
        return [node for node in self.nodes if not node.is_witness]

    def database_names(self, nodes=None):
        """The names of `nodes`, or of all nodes, without the witness."""
        return [node.name for node in map(self.node, self.nodes if nodes is None else nodes) if not node.is_witness]

    @property
    def nodes(self):
        if self._nodes is None:
            self._nodes = [self.node_class(self, number) for number in range(1, self.facts["nodes"] + 1)]
        return self._nodes

    def node(self, which):
        """A node by its number, its name or its host's name; a Node stays what it is."""
        if isinstance(which, Node):
            return which
        for node in self.nodes:
            if str(which) in (node.name, node.hostname, str(node.number)):
                return node
        if which in self.witnesses_beside:
            return self.node_class(self, int(which.removeprefix("node")))
        raise LabError(f"lab {self.name!r} has no node {which!r}, only {', '.join(node.name for node in self.nodes)}")

    def live_nodes(self):
        return [node for node in self.nodes if node.alive()]

    def answering_nodes(self):
        """The nodes that are on and not frozen: a command in them does not hang."""
        return [node for node in self.live_nodes() if not node.cgroup.is_frozen()]

    def exists(self):
        return os.path.isdir(self.directory)

    def setting(self, name):
        """A setting of the power switch."""
        return read_text(f"{self.directory}/settings/{name}", SETTINGS[name]).strip()

    def set(self, name, value):
        if name not in SETTINGS:
            raise LabError(f"unknown setting {name!r}: there are {', '.join(SETTINGS)}")
        write_text(f"{self.directory}/settings/{name}", str(value))

    # Up

    def up(self, server="mariadb", nodes=3, timing="default", agent=True, disk_mib=2048, in_memory=False, in_cluster=True,
           wait=True, qdevice=False, names=(), ipv6=False, outside=0, binlog_disk=False, old_kernel=False, fenced=False,
           tls=True, lived_in=True, customised=False, initialised=True, witness=False, routed=False, state_disk=False, failpoints=False):
        """Makes the lab and, unless told otherwise, waits until all nodes are online with a DC (and a quorum device votes). Returns the Lab.

        in_memory: the data disks are files in memory, for tests that measure: three nodes that flush to one disk wait for each other,
        which nodes of their own do not. What a power cut loses is the same.
        agent: False for none, or the commit that it is built from, where it is not this one.
        names: of the nodes, where they are not node1 and so on; ipv6: by which they know each other; outside: so many of them, the last ones, run
        no Corosync; binlog_disk: the binary logs have a disk of their own, which the faults of disks are about then.
        timing: of resources.TIMINGS, as `systole setup` gives it to a new cluster; fenced: there is a fencing device.
        old_kernel: in the nodes every system call that is newer than Linux 4.18 answers ENOSYS, and nft has no egress hook.
        tls: False sets tls=false; see certificates.parameters().
        lived_in: set_up_application() adds the schema of lived_in.py.
        customised: the nodes have the names, the data directory and the option file of lived_in.py.
        initialised: resource() takes new data directories from a cache; False where the first start is the test.
        witness: the last node with Corosync has no server program, data directory or credentials, and configure() gives it the attribute.
        routed: each node and the client have a subnet of their own; see routed.py.
        state_disk: /var/lib/systole is a disk on every node, so a power cut drops what the agent has not synced.
        failpoints: the agent lets a test hold it before each step; see node/failpoint.c.
        """
        require_root()
        if server not in FLAVOURS:
            raise LabError(f"unknown server {server!r}: there are {', '.join(FLAVOURS)}")
        if not 1 <= nodes <= 9:
            raise LabError("a lab has 1 to 9 nodes")
        if qdevice and nodes % 2:
            raise LabError("a quorum device is for an even number of nodes: its algorithm ffsplit breaks the tie of two halves")
        if customised and not names:
            names = [f"node{number}.{site.DOMAIN}" for number in range(1, nodes + 1)]
        base, installed = prepare(server, agent, failpoints)
        with locked(lock_of("boot"), "another lab that boots"):         # nine servers that begin at once are too much for a small machine
            self.boot(server=server, nodes=nodes, timing=timing, fenced=fenced, agent=installed, disk_mib=disk_mib, in_memory=in_memory, base=base,
                      in_cluster=in_cluster, qdevice=qdevice, names={str(number): name for number, name in enumerate(names, 1)}, ipv6=ipv6,
                      outside=outside, binlog_disk=binlog_disk, old_kernel=old_kernel, lived_in=lived_in, witness=witness, routed=routed,
                      state_disk=state_disk, tls=tls and not FLAVOURS[server].yassl, customised=customised, initialised=initialised and agent is True)
            if wait and in_cluster:
                self.wait_online()
        return self

    def boot(self, agent, base, **facts):
        """Takes the name and switches everything on; leaves nothing when that fails."""
        with locked(lock_of("lab." + self.name), f"another command on lab {self.name!r}"):
            layer = self.directory + "/agent"
            older = FLAVOURS[facts["server"]].older
            self.claim(agent=agent, base=base, lower=f"{layer}:{base}" if agent or older else base, **facts)
            try:
                # Copied off the machine's disk: two layers of an overlay must not lie one inside the other.
                if older:       # only /usr, because their /lib is a directory, and would hide this machine's link
                    shutil.copytree(unpacked.ensure(older, OLDER_DEBIAN) + "/usr", layer + "/usr", symlinks=True)
                if agent:
                    shutil.copytree(agent, layer, symlinks=True, dirs_exist_ok=True)
                self.make()
            except BaseException:
                self.tear_down()
                raise

    def claim(self, **facts):
        """Takes the name and a subnet that no other lab has."""
        with locked(LOCK):
            if self.exists():
                if self.facts_readable() and self.facts.get("complete") and self.live_nodes():
                    raise LabError(f"lab {self.name!r} is up already: `lab down` ends it, `--name` makes another")
                self.tear_down()
            os.makedirs(self.directory)
            run(["mount", "-t", "tmpfs", "-o", "size=50%,mode=755", "systole-lab", self.directory])
            self._nodes = None
            self.write_facts(subnet=free_subnet(), complete=False, **facts)

    def facts_readable(self):
        self._facts = None
        try:
            return bool(self.facts)
        except (LabError, ValueError):
            return False

    def make(self):
        os.makedirs(self.shared)
        self.write_files()
        self.network.create()
        power.start(self)
        if self.facts["qdevice"]:
            quorum.start(self)
        with concurrent.futures.ThreadPoolExecutor(len(self.nodes)) as pool:
            for done in [pool.submit(node.power_on) for node in self.nodes]:
                done.result()
        self.write_facts(complete=True)

    def option_file(self):
        return (LAB_CNF + (MYSQL_CNF if self.flavour.name == "mysql" else "") + self.flavour.options +
                (site.options(self.flavour) if self.customised else "") + (f"log_bin = {BINLOGS}/binlog\n" if self.facts["binlog_disk"] else ""))

    def write_files(self):
        """Writes what the nodes have of their own into their layers, before they boot."""
        names = [(node.number, node.name, node.ring_address) for node in self.nodes]
        hosts = "127.0.0.1 localhost\n" + "".join(f"{node.ring_address} {node.name}{' ' + node.hostname if self.customised else ''}\n"
                                                  for node in self.nodes)
        hosts += f"{self.network.vip} vip\n{self.network.client_address} client\n"
        write_text(self.network.hosts, hosts)
        base = self.facts["base"]
        device = self.network.client_address if self.facts["qdevice"] else None
        totem = resources.settings("totem-" + self.facts["timing"])
        accounts = {"administration": ("systole", new_password()),
                    "replication": ("systole_repl", new_password()),
                    "site": ("systole_site", new_password())}
        corosync_key = secrets.token_hex(128)
        files = {"/etc/hosts": hosts,
                 "/etc/corosync/corosync.conf": cluster.corosync_conf(self.name, names[:len(self.members)], totem, device),
                 "/etc/systole-lab/cib.xml": cluster.seed_cib(base, resources.settings("timing-property") if totem else {}),
                 "/etc/mysql/lab.cnf": self.option_file()}
        if not self.facts["in_cluster"]:
            files["/etc/systole-lab/no-cluster"] = ""
        if device:
            files["/etc/systole-lab/qdevice"] = ""
        for node in self.nodes:
            os.makedirs(node.upper)
            for directory in ("/etc/corosync", "/var/lib/corosync", "/var/lib/pacemaker", "/var/log/corosync",
                              "/var/log/pacemaker", "/var/log/mysql"):
                hide_lower(node.upper + directory)
            own = {"/etc/hostname": node.hostname + "\n", **({} if node.is_member else {"/etc/systole-lab/no-cluster": ""})}
            for path, text in {**files, **own}.items():
                write_text(node.upper + path, text)
            write_secrets(node.upper, accounts)
            write_text(node.upper + "/etc/corosync/authkey", corosync_key, 0o400)
            os.makedirs(node.upper + "/etc/systemd/system")
            for unit in ("mariadb.service", "mysql.service", "mysqld.service", "mariadb.socket", "mariadb-extra.socket"):       # as `systole setup` masks them
                os.symlink("/dev/null", f"{node.upper}/etc/systemd/system/{unit}")
            install_file("fence_lab", node.upper + "/usr/sbin/fence_lab")
            install_file("init", node.upper + "/usr/lib/systole-lab/init")
            install_file("../writer.py", node.upper + "/usr/lib/systole-lab/writer.py")
            if self.kernel:
                shutil.copy(os.path.join(base, "usr/sbin/nft"), node.upper + "/usr/lib/systole-lab/nft")
                install_file("old-nft", node.upper + "/usr/sbin/nft")
            if node.is_witness:
                self.remove_server(node)
            else:
                hide_lower(node.upper + resources.DATADIR)

    def remove_server(self, node):
        """Takes from a node's layer what only a database node has."""
        for path in (resources.CREDENTIALS, CLIENT_CNF, resources.LAB_CNF):
            os.unlink(node.upper + path)
        for path in {self.flavour.daemon, "/usr/sbin/mariadbd", "/usr/sbin/mysqld", "/usr/bin/mariadb-backup", resources.DATADIR}:
            os.makedirs(os.path.dirname(node.upper + path), exist_ok=True)
            os.mknod(node.upper + path, stat.S_IFCHR, 0)        # for an overlay: there is no such file

    def wait_online(self, timeout=60):
        """Waits until every node is online and one of them is the DC."""
        names = {node.name for node in self.members}

        def reached():
            state = self.state()
            if not (state.dc and state.online == names):
                return f"online: {' '.join(sorted(state.online)) or 'none'}"
            return not self.facts["qdevice"] or all(self.device_votes(node) for node in self.nodes) or "the quorum device does not vote"
        self.wait_until(reached, timeout, "all nodes to be online")

    # Down

    def down(self):
        """Removes everything that the lab made, however much of it is left."""
        require_root()
        with locked(lock_of("lab." + self.name), f"another command on lab {self.name!r}"):
            with locked(LOCK):
                self.tear_down()

    def tear_down(self):
        if self.facts_readable():
            for node in self.live_nodes():          # what waits for a disk that hangs or is slow cannot be killed
                with contextlib.suppress(LabError, OSError):
                    node.lift_write_limit()
                    node.hang_disk(False)
        self.end_processes()
        self.remove_cgroups()
        self.detach_disks()
        unmount_below(self.directory)
        shutil.rmtree(self.directory, ignore_errors=True)
        if os.path.isdir(STATE) and not os.listdir(STATE):
            os.rmdir(STATE)
        shutil.rmtree(f"{DISKS}/{self.name}", ignore_errors=True)
        if os.path.isdir(DISKS) and not os.listdir(DISKS):
            os.rmdir(DISKS)
        self._facts = self._nodes = None

    def end_processes(self):
        """Kills what carries the lab's mark, and what entered a node of it, until none is left."""
        ours = process.namespace(os.getpid(), "mnt")
        entered, remaining = set(), set()
        end = time.monotonic() + 15
        with contextlib.ExitStack() as held:
            while True:
                thaw_all(self.name)
                found = set(process.of_lab(self.name))
                new = [pid for pid, _ in found if process.namespace(pid, "mnt") not in entered | {ours}]
                entered |= {held.enter_context(process.held_namespace(pid, "mnt")) for pid in new} - {ours, None}
                found |= set(process.in_namespaces(entered, "mnt"))
                remaining |= found
                for who in remaining:
                    process.send(who, signal.SIGKILL)
                remaining = {who for who in remaining if not process.kill(who, timeout=0.5)}
                if not found and not remaining:
                    return
                if time.monotonic() > end:
                    pids = " ".join(str(pid) for pid, _ in sorted(remaining or found))
                    raise LabError(f"processes of lab {self.name!r} do not end: {pids}")

    def remove_cgroups(self):
        """A group counts a large process as long as the kernel takes it down, a moment longer than it is seen."""
        end = time.monotonic() + 5
        while (left := [found for where in ("", "/*") for found in glob.glob(f"/sys/fs/cgroup{where}/systole-lab/{self.name}/")]) \
                and time.monotonic() < end:
            for directory in left:
                with contextlib.suppress(OSError), open(directory + "cgroup.kill", "wb", buffering=0) as file:
                    file.write(b"1")            # what a systemd has started carries no mark
                for below, _, _ in list(os.walk(directory, topdown=False))[:-1]:
                    remove_directories_up(below, 1)
                remove_directories_up(directory.rstrip("/"), 2)
            time.sleep(0.01)

    def detach_disks(self):
        end = time.monotonic() + 5
        for image in glob.glob(f"{DISKS}/{self.name}/*") + glob.glob(self.directory + "/disks/*"):
            while loop_devices(image) and time.monotonic() < end:
                time.sleep(0.01)
            for device in loop_devices(image):
                run(["losetup", "-d", "/dev/" + device], check=False)

    # The cluster

    def state(self, node=None):
        """The cluster's state as a node sees it; without one, as a node of the partition with quorum sees it."""
        return self._look([self.node(node)] if node else self.answering_nodes())[1]

    def _look(self, candidates):
        """The first of the nodes that has quorum, or else that knows a DC, or else that answers, and what it sees; (None, nothing) without one."""
        best = (None, cluster.ClusterState())
        for candidate in candidates:
            result = candidate.run(["crm_mon", "-1", "--output-as=xml"], timeout=10)
            if not result.ok:
                continue
            state = cluster.parse_state(result.stdout)
            if state.quorum:
                return candidate, state
            if best[0] is None or (state.dc and not best[1].dc):
                best = (candidate, state)
        return best

    def device_votes(self, node):
        """True when a node counts the vote of the quorum device."""
        return bool(re.search(r" A,V.*\(local\)", self.node(node).run(["corosync-quorumtool", "-s"]).stdout))

    def primary(self, resource="db"):
        """The name of the node that is promoted, or None when there is none (or more than one)."""
        return self.state().promoted(resource)

    def vip_node(self):
        """The name of the node that has the virtual IP, or None."""
        found = self.state().where("vip", "Started")
        return found[0] if len(found) == 1 else None

    def configure(self, spec, properties=None, stickiness=resources.STICKINESS):
        """Pushes fencing, the promotable resource of an AgentSpec and the VIP into the CIB, in one step."""
        names = [node.name for node in self.members]
        if spec and spec.provider == "systole":
            spec = spec.as_set_up_by(self.answering_nodes()[0].run([resources.AGENT, "meta-data"], check=True).stdout)
        if spec:
            self.mark_witness(spec.id)
        xml = resources.configuration(spec, names, self.vip, properties, stickiness, self.address, self.fenced)
        self.on_live_node(["cibadmin", "--modify", "--allow-create", "--scope", "configuration", "--xml-pipe"], stdin=xml)

    def mark_witness(self, resource="db"):
        if self.witness:
            self.on_live_node(["crm_attribute", "--node", self.witness.name, "--name", f"systole-{resource}-witness", "--update", "true"])

    def resource(self, stateful=False, properties=None, stickiness=resources.STICKINESS, **params):
        """The recommended configuration: ocf:systole:mysql with more parameters, or ocf:pacemaker:Stateful."""
        spec = resources.STATEFUL if stateful else resources.systole(self.flavour, datadir=self.datadir)
        if not stateful:
            spec = spec.with_params(**certificates.parameters(self))
        if not stateful and self.facts.get("initialised"):
            initial_data.place(self)
        self.configure(spec.with_params(**params), properties, stickiness)

    def on_live_node(self, command, timeout=30.0, stdin=None):
        """Runs a cluster command on a node of the partition with quorum, not on one that only boots; its failure is a LabError."""
        live = self.answering_nodes()
        if not live:
            raise LabError(f"all nodes of lab {self.name!r} are off or frozen")
        return (self._look(live)[0] or live[0]).run(command, timeout=timeout, stdin=stdin, check=True)

    def wait_until(self, predicate, timeout, what, interval=0.6, patience=PATIENCE):
        """Waits until predicate() is true and returns what it said. A text or a false value means: not yet.

        timeout: on an idle machine. Looking costs what is looked at: a shorter interval delays a failover that it measures."""
        timeout *= patience
        end = time.monotonic() + timeout
        while True:
            said = predicate()
            if said and not isinstance(said, str):
                return said
            if time.monotonic() > end:
                detail = f" ({said})" if said else ""
                raise LabError(f"waited {timeout} s in vain for {what}{detail}")
            time.sleep(interval)

    def unsettled(self, resource="db", nodes=None, failures_ok=False):
        """Why the cluster is not settled, in a few words; '' when it is."""
        wanted = {node.name for node in self.nodes} if nodes is None else {self.node(node).name for node in nodes}
        state = self.state()
        promoted, unpromoted = state.where(resource, "Promoted"), state.where(resource, "Unpromoted")
        reasons = [
            (not (state.dc and state.quorum), "no DC with quorum"),
            (not wanted <= state.online, f"online: {' '.join(sorted(state.online)) or 'none'}"),
            (bool(state.unclean), f"unclean: {' '.join(sorted(state.unclean))}"),
            (len(promoted) != 1, f"promoted: {' '.join(promoted) or 'none'}"),
            ((set(promoted) | set(unpromoted)) - (self.witnesses_beside - wanted) != wanted, f"unpromoted: {' '.join(unpromoted) or 'none'}"),
            (state.where("vip", "Started") != promoted, f"vip: {' '.join(state.where('vip', 'Started')) or 'nowhere'}"),
            (bool(state.failures) and not failures_ok, "failed: " + "; ".join(state.failures)),
            (bool(state.pending), "; ".join(state.pending)),
        ]
        for unmet, reason in reasons:
            if unmet:
                return reason
        return "" if self.is_idle(state.dc) else "the controller is busy"

    def is_idle(self, dc):
        """True when the DC has nothing left to do. `dc` is only where to look first: partitions that have merged may name a former one."""
        def says_idle(node):
            return "S_IDLE" in node.run(["crmadmin", "-S", node.name], timeout=10).stdout
        return bool(dc) and (says_idle(self.node(dc)) or any(says_idle(node) for node in self.answering_nodes() if node.name != dc))

    def wait_settled(self, timeout=60, resource="db", nodes=None, failures_ok=False):
        """Waits for one Promoted, the rest (of `nodes`) Unpromoted, the VIP with it, nothing failed, nothing to do.

        Pacemaker remembers a failed action until `cleanup`: after a fault that it notices, say failures_ok.
        Without fencing it first switches on those that are off. Returns the primary's name."""
        self.revive(nodes)
        self.wait_until(lambda: self.unsettled(resource, nodes, failures_ok) or True, timeout, "the cluster to settle")
        return self.wait_primary(timeout, resource)

    def wait_primary(self, timeout=60, resource="db"):
        """Returns the promoted node's name. Pacemaker shows none between a reload of parameters and the next monitor."""
        seen = []
        self.wait_until(lambda: seen.append(self.primary(resource)) or seen[-1] is not None, timeout, "a primary")
        return seen[-1]

    def cleanup(self, node=None):
        """Forgets failed actions, as an operator does: when the cluster has nothing to do, or when it never ends having something to do.

        Monitors that Pacemaker has just ordered are lost otherwise; half a minute later it takes that for a failure."""
        try:
            time.sleep(0.3)             # what was just changed has been noticed
            self.wait_until(lambda: self.is_idle(self.state().dc), 30, "the controller to be idle", patience=1)
        except LabError:
            pass
        command = ["crm_resource", "--cleanup", *(["--node", self.node(node).name] if node else [])]
        try:
            self.on_live_node(command, timeout=20)
        except LabError:                # it waits for an answer that was lost with a node which has just left
            self.on_live_node(command, timeout=60)

    def move(self, target, resource="db"):
        """Wants the role on that node, as an operator does; returns at once."""
        self.on_live_node(["crm_resource", "--move", "--promoted", "--resource", resource + "-clone", "--node", self.node(target).name])

    def clear(self, resource="db"):
        """Takes back what a move, or a ban, has tied the role to."""
        self.on_live_node(["crm_resource", "--clear", "--resource", resource + "-clone"])

    # The servers

    def sql(self, node, query, timeout=15.0, check=True, socket=resources.SOCKET):
        """Runs SQL on a node's server through its socket, as its root (or the administration account). Rows of texts.

        With check=False a Result is returned instead, as of a client program."""
        node = self.node(node)
        if node.alive() and not os.path.exists(node.path(socket)) and os.path.exists(node.path(socket + ".suspended")):
            socket += ".suspended"      # as an administrator of a suspended primary does
        result = ask(node, socket, CLIENT_CNF, query, timeout)
        if not check:
            return result
        if not result.ok:
            raise LabError(f"SQL on {node.name} failed ({result.returncode}): {result.stderr.strip()} in: {query}")
        return [line.split("\t") for line in result.stdout.splitlines()]

    def session(self, node, timeout=120.0):
        """A session on a node's server, for what must stay open: a pymysql connection."""
        return connect(self.node(node), resources.SOCKET, CLIENT_CNF, timeout)

    def position(self, node, socket=resources.SOCKET):
        """What a node's server has executed, as its GTID text."""
        variable = "gtid_executed" if self.flavour.name == "mysql" else "gtid_current_pos"
        # MySQL writes one server per line.
        return "".join(line for row in self.sql(node, f"SELECT @@GLOBAL.{variable}", socket=socket) for line in row)

    def wait_in_sync(self, timeout=60, nodes=None, socket=resources.SOCKET):
        """Waits until the servers of all nodes (or of `nodes`) have the same position; nobody may be writing."""
        def reached():
            try:
                positions = {name: self.position(name, socket) for name in self.database_names(nodes or None)}
            except LabError as failed:
                return str(failed)
            return True if len(set(positions.values())) == 1 else str(positions)
        self.wait_until(reached, timeout, "all servers to have the same position", interval=0.2)

    # Faults and the outside

    def fault(self, name, node, *arguments):
        """Injects a fault (see faults.FAULTS), or ends one: fault('clear-NAME', node)."""
        faults.inject(self, name, self.node(node), *arguments)

    def expect_restart(self, *nodes):
        """Allows the servers of these nodes to stop during the present Trial."""
        self.may_restart.update(self.node(node).name for node in nodes)

    def expect_failure(self, *nodes):
        """Allows that, and failed actions on them. A fault and a power cut do so by themselves."""
        self.may_fail.update(self.node(node).name for node in nodes)

    def revive(self, nodes=None):
        """What somebody does where no fencing boots a node: once the others have missed it, he switches it on."""
        for node in [] if self.fenced else map(self.node, nodes or self.nodes):
            if not node.alive():
                self.wait_until(lambda node=node: node.name not in self.state().online, 60, f"{node.name} to be missed")
                node.power_on()

    def client(self, command, timeout=30.0, stdin=None, check=False):
        """Runs a program of this machine in the client's network."""
        return run(self.network.client_command(command), timeout=timeout, stdin=stdin, check=check)

    def client_popen(self, command, **options):
        """The same without waiting; the process ends with the lab."""
        env = {**os.environ, process.MARK: self.name}
        return subprocess.Popen(self.network.client_command(command), env=env, **options)

    def start_waiter(self):
        """A client that waits for an answer of the primary for ever; what it prints when it is told that none will come is to be read."""
        waiting = self.client_popen([PYTHON, "-B", HERE + "/waiter.py", self.network.vip, *(["--tls"] if self.flavour.client_tls else [])],
                                    stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True)
        ready, _, _ = select.select([waiting.stdout], [], [], 30)
        if not ready or waiting.stdout.readline() != "asks\n":
            waiting.kill()
            raise LabError("the client that is to wait has no connection")
        return waiting

    def set_up_application(self, timeout=90.0, without=()):
        """Creates the table and the account that writers use, on the primary: may wait for its first replicas.

        A lived-in lab gets its schema too, without those of lived_in.PARTS."""
        primary = self.primary()
        self.sql(primary, application.SETUP, timeout=timeout)
        if self.lived_in and not self.sql(primary, "SHOW DATABASES LIKE 'site'"):
            site.populate(self, primary, without)
            site.wait_events_noted(self, primary)
            site.sync(self)

    def start_writers(self, at="client", host=None, writers=5, period_ms=50, log=None, program=None, port=3306):
        """Starts an application that writes through the VIP (or to `host`) from the client or from a node.

        `program`: a file that calls writer.main() with another kind of writer."""
        return application.Application(self, at, host or self.vip, writers, period_ms, log, program, port)

    def rows(self, node):
        """The ids that are in the application's table on a node."""
        return {int(row[0]) for row in self.sql(node, "SELECT id FROM lab.writes", timeout=60)}

    def collect_logs(self, directory):
        """Copies the logs of all nodes, running or not, and the cluster's state into a directory."""
        os.makedirs(directory, exist_ok=True)
        for node in self.nodes:
            target = f"{directory}/{node.name}"
            os.makedirs(target, exist_ok=True)
            for source in (node.upper + "/var/log/pacemaker", node.upper + "/var/log/corosync",
                           node.upper + "/var/log/mysql", node.directory + "/boot.log",
                           *glob.glob(node.upper + "/var/lib/systole/*/*.log")):
                copy_logs(source, target)
            if node.alive():
                for path in glob.glob(node.path(self.datadir) + "/*.err") + glob.glob(node.path("/var/lib/systole/*/*.log")):
                    copy_logs(path, target)
        copy_logs(self.directory + "/power.log", directory)
        for name, command in (("crm_mon.txt", ["crm_mon", "-1", "-A", "-f", "-r"]), ("cib.xml", ["cibadmin", "-Q"])):
            for node in self.answering_nodes()[:1]:
                result = node.run(command)
                write_text(f"{directory}/{name}", result.stdout + result.stderr)
        return directory


def prepare(server, agent=True, failpoints=False):
    """Installs and builds what is missing: (root of the nodes, directory of the installed agent or None)."""
    flavour = FLAVOURS[server]
    if agent and "configure.ac" not in build.source_files():
        build.ensure(flavour, "/")          # says so before anything is downloaded
    install.install(flavour.outside)
    if flavour.forge:
        forge.ensure(f"{FORGE}/{server}", flavour.forge)
        forge.link_plugin(f"{FORGE}/{server}")
    base = "/" if flavour.base == "host" else flavour.base if flavour.base[0] == "/" else otherroot.ensure(flavour.base, flavour.inside)
    return base, build.ensure(flavour, base, os.environ.get("SYSTOLE_AGENT") if agent is True else agent, failpoints) if agent else None


def all_labs():
    """The names of the labs that are up, or of which something is left."""
    found = set(os.listdir(STATE)) if os.path.isdir(STATE) else set()
    return sorted(found | (set(os.listdir(DISKS)) if os.path.isdir(DISKS) else set()))


def require_root():
    if os.geteuid() != 0:
        raise LabError("the lab makes namespaces and mounts: run it as root")


def hide_lower(directory):
    """An overlay directory that shows nothing of the layers below it."""
    os.makedirs(directory)
    os.setxattr(directory, "trusted.overlay.opaque", b"y")


def new_password():
    """Returns a random password that passes the servers' default policies."""
    return "Aa1-" + secrets.token_hex(14)


def write_secrets(upper, accounts):
    os.makedirs(upper + "/etc/systole", mode=0o700)
    os.chmod(upper + "/etc/systole", 0o700)
    text = "\n".join(f"[{group}]\nuser={user}\npassword={password}\n" for group, (user, password) in accounts.items())
    write_text(upper + resources.CREDENTIALS, text, 0o600)
    user, password = accounts["administration"]
    write_text(upper + CLIENT_CNF,
               f"[client]\nuser={user}\npassword={password}\nsocket={resources.SOCKET}\n", 0o600)


def install_file(name, target):
    os.makedirs(os.path.dirname(target), exist_ok=True)
    shutil.copyfile(f"{NODE_FILES}/{name}", target)
    os.chmod(target, 0o755)


def copy_logs(source, target):
    if os.path.isdir(source):
        shutil.copytree(source, target, dirs_exist_ok=True)
    elif os.path.exists(source):
        shutil.copy(source, target)


def thaw_all(name):
    """A frozen process does not die of SIGKILL."""
    for path in glob.glob(f"/sys/fs/cgroup/freezer/systole-lab/{name}/*/freezer.state"):
        with open(path, "w") as file:
            file.write("THAWED")


def remove_directories_up(path, levels):
    for _ in range(levels):
        try:
            os.rmdir(path)
        except OSError:
            return
        path = os.path.dirname(path)


def unmount_below(directory):
    """Unmounts everything at and below a directory, the last mounted first."""
    mounts = [line.split()[4] for line in read_text("/proc/self/mountinfo", "").splitlines()]
    for point in reversed([point for point in mounts if point == directory or point.startswith(directory + "/")]):
        run(["umount", "-l", point], check=False)
