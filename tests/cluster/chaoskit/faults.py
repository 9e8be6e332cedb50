"""What the runs break, and how: one table of kinds. A fault's function returns when the fault is over or the cluster has taken it on."""
import random
import signal
import time
from dataclasses import dataclass, replace

from labkit import LabError, process
from labkit.faults import FAULTS
from labkit.shell import read_text, write_text
from commandkit.ask import says
from durabilitykit.look import BEFORE_CLUSTER, mode, record, wait_acknowledging, words
from rejoinkit.data import PASS_READ_ONLY, wait_refilled
from topologykit.maintenance import START, STOP

from .cluster import MAIN

AGENT = b"systole/mysql"
SEEN_BY_CLUSTER = 12.0      # seconds after which an operator switches on a node that nobody has fenced


class Missed(Exception):
    """There was nothing to break: the fault does not count."""


class Unlawful(Exception):
    """The cluster has done what it must never do, while the fault lasted."""


class Scene:
    """One step: who was what before it, and what its faults share."""

    def __init__(self, lab, primary):
        replicas = [node.name for node in lab.nodes if node.name != primary]
        self.lab = lab
        self.roles = {"primary": primary, "replica": replicas[0], "other": replicas[-1]}
        self.moved = False              # an operator has moved the primary

    def node(self, action):
        return self.lab.node(self.roles[action.target])

    def database_name(self, role):
        """The node of a role for a fault of servers. The witness has none, so the replica takes its place."""
        return self.roles["replica" if self.lab.node(self.roles[role]).is_witness else role]

    def database_node(self, action):
        return self.lab.node(self.database_name(action.target))

    def others(self, node):
        return [other for other in self.lab.nodes if other is not node]


# Servers


def server_kill(scene, action):
    signal_server(scene.database_node(action), signal.SIGKILL)


def server_shutdown(scene, action):
    signal_server(scene.database_node(action), signal.SIGTERM)


def server_stop(scene, action):
    """The same process goes on after the hold, unless the cluster has killed it."""
    stopped = signal_server(scene.database_node(action), signal.SIGSTOP)
    time.sleep(action.hold)
    process.send(stopped, signal.SIGCONT)


def signal_server(node, number, timeout=15.0):
    """A server that is only starting is waited for: the second of two faults finds it in its recovery."""
    end = time.monotonic() + timeout
    while time.monotonic() < end:
        who = MAIN.server(node)
        if who and process.send(who, number):
            return who
        time.sleep(0.05)
    raise Missed(f"no server on {node.name} in {timeout:.0f} s")


# Nodes


def node_kill(scene, action):
    switch_off(scene, action, "kill-node")
    await_power(scene.node(action), SEEN_BY_CLUSTER)


def power_cut(scene, action):
    switch_off(scene, action, "powercut")
    await_power(scene.node(action), SEEN_BY_CLUSTER)


def node_blink(scene, action):
    """Off and on again from outside, perhaps before the cluster has noticed."""
    switch_off(scene, action, "kill-node")
    await_power(scene.node(action), action.hold)


def switch_off(scene, action, fault):
    node = scene.node(action)
    await_true(node.alive, 10, f"{node.name} is off already")
    scene.lab.fault(fault, node)


def await_power(node, patience):
    """Waits for fencing to switch the node on, then does it."""
    end = time.monotonic() + patience
    while not node.alive() and time.monotonic() < end:
        time.sleep(0.05)
    node.power_on()


def node_fence(scene, action):
    node = scene.node(action)
    others = [other for other in scene.others(node) if other.alive() and not other.cgroup.is_frozen()]
    if not others:
        raise Missed("nobody is there to fence")
    started = node.init()
    others[0].run(["stonith_admin", "--reboot", node.name, "--timeout", "15"], timeout=25)
    if node.init() == started:
        raise Missed(f"{node.name} was not fenced in 25 s")
    await_power(node, SEEN_BY_CLUSTER)


def node_freeze(scene, action):
    node = scene.node(action)
    await_true(node.alive, 10, f"{node.name} is off")
    life = node.init()
    scene.lab.fault("freeze", node)
    during(node, life, action.hold)
    node.cgroup.freeze(False)           # a group outlives the node: what is in it next must run


def node_pause(scene, action):
    node = scene.node(action)
    life = inject(scene, "pause", node)
    during(node, life, action.hold)
    clear(scene, "pause", node)


def cold_start(scene, action):
    """All nodes die at once, and return in any order."""
    primary = scene.roles["primary"]
    cut = action.kind == "cold-cut"
    order = [primary, *(node.name for node in scene.lab.nodes if node.name != primary)]
    random.Random(action.extra["order"]).shuffle(order)
    for node in scene.lab.live_nodes():
        scene.lab.fault("powercut" if cut else "kill-node", node)
    for name in order:
        scene.lab.node(name).power_on()
        time.sleep(action.extra["delay"])


# What an earlier start without the disk has left in its place was below it ever since.
UNMOUNT = f"""mkdir -p /mnt/late
mount --move {MAIN.datadir} /mnt/late
find {MAIN.datadir} -mindepth 1 -delete
chown mysql:mysql {MAIN.datadir}
"""
MOUNT = f"if mountpoint -q /mnt/late; then mount --move /mnt/late {MAIN.datadir}; fi"


def promoted_node(lab):
    """A witness that stayed up names the old primary until it has noticed the reboot, so with one the servers are asked."""
    if not lab.witness:
        return lab.primary()
    return next((node.name for node in lab.database_nodes if lab.sql(node, "SELECT @@GLOBAL.read_only", check=False).stdout.strip() == "0"), None)


def late_disk(scene, action):
    """The data disk of one node, or of all, is not mounted when they boot. An operator sees it and mounts it, without a server on the node."""
    nodes = scene.lab.database_nodes if action.extra["nodes"] == "all" else [scene.database_node(action)]
    for node in nodes:
        write_text(node.path(BEFORE_CLUSTER), UNMOUNT)
    for node in nodes:
        node.power_off()
    for node in nodes:
        node.power_on()
    end = time.monotonic() + action.hold
    while time.monotonic() < end:
        if len(nodes) == len(scene.lab.database_nodes) and (promoted := promoted_node(scene.lab)):
            raise Unlawful(f"{promoted} is promoted, and no node has its data disk")
        time.sleep(0.5)
    for node in nodes:
        standby_on(scene, node)
    for node in nodes:
        await_true(lambda: not MAIN.server(node), 60, f"the server of {node.name} does not stop")       # pylint: disable=cell-var-from-loop
        node.run(f"rm -f {BEFORE_CLUSTER}; {MOUNT}", check=True)
    for node in nodes:
        standby_off(scene, node)


SICK = {"hang-disk": (), "disk-full": (), "slow-disk": ("5",), "disk-read-only": (), "disk-error": ()}


def sick_disk(scene, action):
    """The data disk of a node that lives. What only a boot ends, an operator ends with one, unless the cluster has fenced the node."""
    node, fault = scene.node(action), action.extra["fault"]
    life = inject(scene, fault, node, *SICK[fault])
    during(node, life, action.hold)
    if FAULTS[fault].clear:
        await_power(node, SEEN_BY_CLUSTER)       # what fills a disk is there after a boot, too
        clear(scene, fault, node)
    elif node.init() == life:
        node.power_off()
        await_power(node, 1.0)


# The witness


def witness_loss(scene, action):
    """Writes must go on while it is off."""
    witness, lab = scene.lab.witness, scene.lab
    lab.fault("kill-node", witness)
    time.sleep(action.hold)
    if lab.primary() != scene.roles["primary"]:
        raise Unlawful(f"{scene.roles['primary']} is not the primary any more, although only the witness was lost")
    witness.power_on()


def witness_emptied(scene, action):
    """It returns with a new disk, perhaps while a database node is off. Before the primary goes, it runs without its replica, which only
    the witness knew."""
    witness, lab, away = scene.lab.witness, scene.lab, action.extra["away"]
    primary, replica = (lab.node(scene.roles[role]) for role in ("primary", "replica"))
    if away != "nobody":
        lab.fault("kill-node", replica)
        lab.wait_until(lambda: mode(record(lab, witness)) == "alone", 30, "the witness to hear that the primary runs without replicas")
        time.sleep(2)
    if away == "primary":
        lab.fault("kill-node", primary)
    lab.fault("kill-node", witness)
    witness.replace_disks()
    for node in [witness, replica] if away == "primary" else [witness]:
        node.power_on()
    end = time.monotonic() + action.hold
    while time.monotonic() < end:
        if away == "primary" and lab.sql(replica, "SELECT @@GLOBAL.read_only", check=False).stdout.strip() == "0":
            raise Unlawful(f"{replica.name} is writable, and lacks what {primary.name} has acknowledged without it")
        time.sleep(0.5)
    for node in lab.nodes:
        node.power_on()


# Network


def partition(scene, action):
    lasting(scene, action, "unplug")


def island(scene, action):
    """Its clients still reach it, and give up on their commits there."""
    node = scene.node(action)
    inject(scene, "block-replication", node)
    lasting(scene, action, "block-cluster")
    clear(scene, "block-replication", node)


def one_way(scene, action):
    node = scene.node(action)
    peers = scene.others(node)
    for peer in peers if action.extra["peers"] == "all" else peers[:1]:
        inject(scene, "block-peer", node, peer.name, action.extra["way"])
    during(node, node.init(), action.hold)
    for peer in peers:
        clear(scene, "block-peer", node, peer.name)


def replication_cut(scene, action):
    node = scene.database_node(action)
    action = replace(action, target="replica") if scene.node(action).is_witness else action
    lasting(scene, action, "block-replication", *([] if action.extra["peers"] == "all" else [scene.others(node)[0].name]))


def cluster_cut(scene, action):
    lasting(scene, action, "block-cluster")


def loss(scene, action):
    lasting(scene, action, "loss", action.extra["percent"])


def lasting(scene, action, fault, *arguments):
    node = scene.node(action)
    life = inject(scene, fault, node, *arguments)
    during(node, life, action.hold)
    if node.init() == life:
        clear(scene, fault, node)


def inject(scene, fault, node, *arguments):
    await_true(node.alive, 10, f"{node.name} is off")
    life = node.init()
    try:
        scene.lab.fault(fault, node, *arguments)
    except LabError as failed:
        raise Missed(str(failed)) from None
    except FileNotFoundError as failed:
        raise Missed(f"{node.name} has not mounted its disks yet: {failed}") from None
    return life


def during(node, life, seconds):
    """Waits; less long when the node is fenced meanwhile, which ends its faults."""
    end = time.monotonic() + seconds
    while node.init() == life and time.monotonic() < end:
        time.sleep(0.02)


def clear(scene, fault, node, *arguments):
    try:
        scene.lab.fault("clear-" + fault, node, *arguments)
    except LabError:
        pass                            # fenced in this moment: it boots without the fault


# The cluster's own


def agent_kill(scene, action):
    """SIGKILL to the agent in an action, a random time after it began. What does not happen by itself is provoked."""
    wanted, after = action.extra["action"], action.extra["after"]
    watch = AgentWatch(scene.lab.nodes, wanted, action.extra["skip"])
    undo = PROVOCATIONS[action.extra["by"]](scene, scene.database_node(action))
    end = time.monotonic() + 10
    try:
        while True:
            who = watch.next(end)
            time.sleep(after)
            if process.send(who, signal.SIGKILL):
                return
            after /= 2                  # it was over sooner than that
    finally:
        undo()


class AgentWatch:
    """Looks for the agent's processes below Pacemaker's executor, and for its detached worker, in all nodes."""

    def __init__(self, nodes, wanted, skip):
        self.nodes, self.wanted, self.skip = nodes, wanted, skip
        self.executors = {}             # node's name: (process or None, when it was looked up)
        self.seen = set(self.running())

    def next(self, end):
        """The next process that does the action, those that are to be passed over left out; waits until `end`."""
        while time.monotonic() < end:
            for who in self.running():
                if who not in self.seen:
                    self.seen.add(who)
                    if self.skip == 0:
                        return who
                    self.skip -= 1
            time.sleep(0.001 if self.wanted != "worker" else 0.05)
        raise Missed(f"no {self.wanted} was seen, or it had ended")

    def running(self):
        for node in self.nodes:
            for pid in self.workers(node) if self.wanted == "worker" else self.children(node):
                argv = read_text(f"/proc/{pid}/cmdline", "").encode().split(b"\0")
                who = process.identity(pid)
                if who and argv[0].endswith(AGENT) and (self.wanted == "worker" or argv[1:2] == [self.wanted.encode()]):
                    yield who

    def children(self, node):
        pid = self.executor(node)
        return read_text(f"/proc/{pid}/task/{pid}/children", "").split() if pid else []

    def executor(self, node):
        """Its pid; a node that was rebooted, and an executor that was killed, are looked up again."""
        known = self.executors.get(node.name)
        if known is None or not (process.is_alive(known[0]) if known[0] else time.monotonic() - known[1] < 0.3):
            found = node.processes("pacemaker-execd")
            known = self.executors[node.name] = (found[0] if found else None, time.monotonic())
        return known[0][0] if known[0] else None

    def workers(self, node):
        """The worker is in a session of its own, and nobody's child any more but the init's."""
        init = node.init()
        return [pid for (pid, _), name in process.in_pid_namespace(init[0]) if name == "mysql"
                and (process.fields(pid) or [0, 0])[1] == str(init[0])] if init else []


def by_nothing(scene, node):
    return lambda: None


def by_server_kill(scene, node):
    signal_server(node, signal.SIGKILL)
    return lambda: None


def by_primary_kill(scene, _node):
    return by_server_kill(scene, scene.lab.node(scene.roles["primary"]))


def by_switchover(scene, _node):
    attempted(lambda: move(scene, scene.roles["replica"]))
    return lambda: clear_moves(scene)


def by_standby(scene, node):
    standby_on(scene, node)
    return lambda: standby_off(scene, node)


def by_return(scene, node):
    """From standby: the watch begins when the node starts its server again."""
    standby_on(scene, node)
    try:
        scene.lab.wait_until(lambda: not MAIN.server(node), 20, "the server to stop")
    except LabError:
        pass
    standby_off(scene, node)
    return lambda: None


# What makes the cluster run an action of the agent: each returns what takes it back.
PROVOCATIONS = {"nothing": by_nothing, "server-kill": by_server_kill, "primary-kill": by_primary_kill, "switchover": by_switchover,
                "standby": by_standby, "return": by_return}

AGENT_ACTIONS = {                   # action: (what makes the cluster run it, the longest time after its start, weight)
    "monitor": (("nothing",), 0.03, 2),
    "notify": (("primary-kill", "switchover"), 0.25, 3),
    "promote": (("primary-kill", "switchover"), 0.08, 4),
    "demote": (("switchover", "standby", "primary-kill"), 0.1, 2),
    "start": (("server-kill", "return"), 0.6, 3),
    "stop": (("standby", "server-kill"), 0.1, 2),
    "worker": (("primary-kill",), 1.0, 1),
}


def draw_agent_kill(dice):
    action = dice.choices(list(AGENT_ACTIONS), [weight for _, _, weight in AGENT_ACTIONS.values()])[0]
    causes, longest, _ = AGENT_ACTIONS[action]
    return {"action": action, "by": dice.choice(causes), "after": round(dice.uniform(0, longest), 3),
            "skip": dice.choice((0, 0, 1, 2)) if action in ("notify", "monitor") else 0}


def switchover(scene, action):
    target = scene.database_name(action.extra["to"])
    try:
        move(scene, target)
        scene.lab.wait_until(lambda: scene.lab.primary() == target, action.hold, "the switchover", interval=0.2)
    except LabError:
        pass                            # with another fault at work it may not come about; the operator takes it back
    finally:
        clear_moves(scene)


def move(scene, target):
    scene.moved = True
    try:
        operate(scene, ["crm_resource", "--move", "--promoted", "--resource", "db-clone", "--node", target])
    except LabError as failed:
        if "already exists" not in str(failed):     # an attempt before, whose answer was lost
            raise


def clear_moves(scene):
    retried(lambda: operate(scene, ["crm_resource", "--clear", "--resource", "db-clone"]))


def operate(scene, command):
    """What an operator types, on a node that has quorum: what he types elsewhere is undone when the partitions merge."""
    for node in scene.lab.answering_nodes():
        life = node.init()
        try:
            if node.run(["crm_node", "--quorum"], timeout=5).stdout.strip() == "1":
                return node.run(command, timeout=15, check=True)
        except LabError:
            if node.init() == life:
                raise
            # It died under his hands: he goes to the next.
    raise LabError("no node has quorum")


def standby(scene, action):
    node = scene.node(action)
    standby_on(scene, node)
    time.sleep(action.hold)
    standby_off(scene, node)


def standby_on(scene, node):
    attempted(lambda: operate(scene, ["crm_attribute", "--node", node.name, "--name", "standby", "--update", "on"]))


def standby_off(scene, node):
    retried(lambda: operate(scene, ["crm_attribute", "--node", node.name, "--name", "standby", "--delete"]))


def take_back(scene):
    """Partitions that merged may have brought back what an operator had taken back before: he looks again."""
    try:
        for name, node in scene.lab.state().nodes.items():
            if node.get("standby") == "true":
                operate(scene, ["crm_attribute", "--node", name, "--name", "standby", "--delete"])
        if scene.moved:
            operate(scene, ["crm_resource", "--clear", "--resource", "db-clone"])
            scene.moved = False
    except LabError:
        pass                            # he will look again


def retried(command, timeout=60.0):
    """For what an operator takes back: without quorum or a DC he tries again."""
    end = time.monotonic() + timeout
    while True:
        try:
            return command()
        except LabError:
            if time.monotonic() > end:
                raise
            time.sleep(0.5)


def attempted(command):
    """For what an operator begins: another fault may keep him from it."""
    try:
        return retried(command, 10)
    except LabError as failed:
        raise Missed(str(failed)) from None


def daemon_kill(scene, action):
    """pacemakerd starts its daemons again; a node without Corosync is switched off and on when nobody has fenced it."""
    node = scene.node(action)
    life = inject(scene, "kill-daemon", node, action.extra["daemon"])
    if action.extra["daemon"] == "corosync":
        during(node, life, SEEN_BY_CLUSTER)
        if node.init() == life:
            node.power_off()
        await_power(node, 1.0)


def daemon_freeze(scene, action):
    lasting(scene, action, "freeze-daemon", action.extra["daemon"])


def pacemaker_stop(scene, action):
    """In order, as for an update; Corosync and what else runs on the node stay. Started again where nobody has booted the node meanwhile."""
    node = scene.node(action)
    await_true(lambda: node.processes("pacemakerd"), 10, f"no Pacemaker on {node.name}")
    life = node.init()
    if not node.run(STOP, timeout=60).ok:
        raise Missed(f"the Pacemaker of {node.name} has not ended in 60 s, or its node has")
    during(node, life, action.hold)
    if node.init() == life:
        node.run(START)


def upkeep(scene, action):
    """What people run on a server at night, here on replicas: it writes to their binary logs."""
    replicas = [scene.database_name(role) for role in ("replica", "other")]
    done = [scene.lab.sql(node, UPKEEP[action.extra["what"]], timeout=60, check=False)
            for node in (replicas if action.extra["on"] == "both" else replicas[:1])]
    if not any(result.ok for result in done):
        raise Missed(done[0].stderr.strip()[-150:])


UPKEEP = {"optimize": "OPTIMIZE TABLE lab.ledger, lab.accounts", "analyze": "ANALYZE TABLE lab.ledger, lab.accounts", "flush": "FLUSH PRIVILEGES"}


def mistake(scene, action):
    """Over when the cluster has noticed what it must."""
    lab, what = scene.lab, action.extra["what"]
    primary = lab.node(scene.roles["primary"])
    if what == "reset":
        for name in lab.database_names():       # each reset leaves the replicas' old data, which an administrator removes
            lab.node(name).run(f"rm -rf {lab.datadir}/.systole-damaged")
        lab.sql(primary, "RESET MASTER" if "slave" in words(lab)["replica"] else "RESET BINARY LOGS AND GTIDS", timeout=60)
        says(lab, primary, "RESET MASTER")
    elif what == "password":
        lab.sql(primary, "ALTER USER 'systole_repl'@'%' IDENTIFIED BY 'Another-1'")
        says(lab, primary, "systole accounts")
        primary.run("systole accounts --database db --yes", check=True)
    elif what == "purge":
        lab.sql(primary, "FLUSH BINARY LOGS; PURGE BINARY LOGS BEFORE NOW() + INTERVAL 1 DAY", timeout=60)
    elif what == "kill-all":
        for (session,) in lab.sql(primary, "SELECT id FROM information_schema.processlist WHERE user IN ('app', 'systole_repl')"):
            lab.sql(primary, f"KILL {session}", check=False)
    else:
        # Opened for administrators only: with read_only off, the clients inside that node would write there, too.
        retried(lambda: lab.sql(scene.roles["replica"], f"{PASS_READ_ONLY[lab.flavour.name]}; CREATE DATABASE errant"), 10)
        wait_refilled(lab, scene.roles["replica"], "errant")
    wait_acknowledging(lab)


def await_true(predicate, timeout, otherwise):
    end = time.monotonic() + timeout
    while not predicate():
        if time.monotonic() > end:
            raise Missed(otherwise)
        time.sleep(0.02)


def draw_return(dice):
    return {"order": dice.randrange(1000), "delay": dice.choice((0, 0.5, 3, 8, 20))}


DAEMONS = ("pacemaker-controld", "pacemaker-execd", "pacemaker-attrd", "pacemaker-based", "pacemaker-fenced", "corosync")


@dataclass(frozen=True)
class Kind:
    name: str
    weight: int
    inject: object
    meaning: str
    bound: float = 90       # seconds after the fault is over in which everything must be whole again
    hold: tuple = ()        # shortest and longest duration, in seconds
    draw: object = None     # dice -> what else the kind needs


KINDS = {kind.name: kind for kind in (
    Kind("server-kill", 12, server_kill, "kill -9 of a server"),
    Kind("server-shutdown", 5, server_shutdown, "a clean shutdown behind the cluster's back"),
    Kind("server-stop", 6, server_stop, "SIGSTOP, and SIGCONT after the hold", hold=(0.3, 20)),
    Kind("node-kill", 7, node_kill, "a node dies and is fenced"),
    Kind("node-blink", 4, node_blink, "a node dies and is back soon, perhaps unnoticed", hold=(0.1, 3)),
    Kind("node-fence", 4, node_fence, "stonith_admin --reboot"),
    Kind("node-freeze", 4, node_freeze, "every process of a node stands still", hold=(0.3, 6)),
    Kind("node-pause", 10, node_pause, "the same for longer, and its network is silent", hold=(2, 15)),
    Kind("power-cut", 8, power_cut, "a node dies, and what it had not synced is lost"),
    Kind("cold-start", 2, cold_start, "all nodes die at once and return one by one", bound=120, draw=draw_return),
    Kind("cold-cut", 3, cold_start, "the same, and what they had not synced is lost", bound=120, draw=draw_return),
    Kind("late-disk", 4, late_disk, "a node boots without its data disk, or all do; it is mounted later", bound=150, hold=(5, 40),
         draw=lambda dice: {"nodes": dice.choice(("one", "all"))}),
    Kind("sick-disk", 6, sick_disk, "a data disk hangs, is full, slow or read-only, or gives errors", hold=(2, 25), bound=150,
         draw=lambda dice: {"fault": dice.choice(list(SICK))}),
    Kind("partition", 8, partition, "a node's cable is pulled", hold=(0.3, 8)),
    Kind("island", 14, island, "a node is cut off from the other nodes, and not from its clients", hold=(2, 10)),
    Kind("one-way", 6, one_way, "packets between nodes pass in one direction only", hold=(0.5, 6), bound=120,
         draw=lambda dice: {"way": dice.choice(("in", "out")), "peers": dice.choice(("all", "one"))}),
    Kind("replication-cut", 7, replication_cut, "the databases cannot reach each other, all else can", hold=(0.5, 12),
         draw=lambda dice: {"peers": dice.choice(("all", "one"))}),
    Kind("cluster-cut", 5, cluster_cut, "Corosync cannot reach its peers, the databases can", hold=(0.5, 8)),
    Kind("loss", 6, loss, "packets are lost", hold=(1, 8), bound=120, draw=lambda dice: {"percent": dice.choice((3, 10, 20, 35))}),
    Kind("agent-kill", 20, agent_kill, "kill -9 of the agent in an action", draw=draw_agent_kill),
    Kind("switchover", 9, switchover, "crm_resource --move and --clear", hold=(1, 30),
         draw=lambda dice: {"to": dice.choice(("replica", "other"))}),
    Kind("standby", 5, standby, "a node in standby for a while", hold=(0.5, 8)),
    Kind("pacemaker-stop", 5, pacemaker_stop, "Pacemaker alone is stopped in order, and started again", hold=(0.5, 12)),
    Kind("upkeep", 5, upkeep, "OPTIMIZE, ANALYZE or FLUSH by hand on replicas", bound=150,
         draw=lambda dice: {"what": dice.choice(list(UPKEEP)), "on": dice.choice(("one", "both"))}),
    Kind("mistake", 14, mistake, "RESET MASTER, a changed password, purged logs, all sessions killed, a write on a replica", bound=150,
         draw=lambda dice: {"what": dice.choice(("reset", "password", "purge", "kill-all", "errant"))}),
    Kind("daemon-freeze", 12, daemon_freeze, "Corosync, Pacemaker or its controller stands still", hold=(2, 30), bound=120,
         draw=lambda dice: {"daemon": dice.choice(("corosync", "corosync", "pacemaker", "pacemaker-controld"))}),
    Kind("daemon-kill", 6, daemon_kill, "kill -9 of Corosync or a daemon of Pacemaker",
         draw=lambda dice: {"daemon": dice.choice(DAEMONS)}),
    # Never drawn: plan.py gives them fixed steps where there is a witness.
    Kind("witness-loss", 0, witness_loss, "the witness dies, and stays off for a while", hold=(5, 20)),
    Kind("witness-emptied", 0, witness_emptied, "the witness returns with an empty disk, perhaps while a database node is off", hold=(15, 30),
         bound=120),
)}
