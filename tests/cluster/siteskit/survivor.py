"""`systole force-quorum`: most nodes are destroyed under writes, the rest goes on and grows again, and the dead return."""
import os
import re
import time

import driver
from suite import Trial, check, check_law, judge_data, wait_in_sync
from commandkit.ask import plain
from durabilitykit.look import expect_silence, others
from durabilitykit.voters import wait_for_names
from labkit.paths import PROJECT
from labkit.shell import read_text, write_text
from upkeepkit.command import ends, killed_at
from upkeepkit.lock import question_open

from .survivor_lab import ANONYMOUS, COROSYNC, DEAF, NO_CLUSTER, Site

GOLDEN = PROJECT + "/tests/golden/commands/force-quorum.txt"
STEPS = 7
RUNBOOK = 'see "The majority is lost" in the guide'
DECLARED = "this node was declared lost"


def screen(lab, name):
    done = lab.machine(name).run("systole", timeout=60)
    return plain(done.stdout + done.stderr)


def wait_for_screen(lab, name, words, timeout=90):
    lab.wait_until(lambda: words in (text := screen(lab, name)) or text, timeout, f"{name} to say {words!r}", interval=2)


def names_a_dead_node(lab):
    return "declared lost" in screen(lab, lab.survivor)


def force(lab, *options):
    return ends(lab, lab.survivor, 0, f"Done: {lab.survivor} is the primary", "force-quorum", *lab.dead, "--yes", *options)


def choose(lab, primary_survives):
    primary = lab.wait_settled(120, failures_ok=True)
    lab.survivor = primary if primary_survives else others(lab, primary)[0]
    lab.dead = others(lab, lab.survivor)
    return primary


def destroy(lab):
    lab.destroy(lab.dead)
    wait_for_screen(lab, lab.survivor, RUNBOOK)


def cut(lab, name, packets):
    lab.machine(name).run(["nft", f"table inet cut {{ chain in {{ type filter hook input priority 0; {packets} drop; }}; }}"], check=True)


def uncut(lab, name):
    lab.machine(name).run("nft delete table inet cut", check=True)


def has_two_node(lab, name):
    """Tells whether the node's Corosync runs with two_node, or would after a restart."""
    flags = lab.machine(name).run("corosync-quorumtool -s").stdout
    check("Flags:" in flags, f"the Corosync of {name} does not answer")
    return "2Node" in flags or "two_node" in lab.machine(name).run(["cat", COROSYNC], check=True).stdout


def expect_no_quorum_in_split(lab, one, other):
    """Cuts the link between the two nodes of a cluster until each is alone, and checks that neither has quorum then."""
    cut(lab, one, f"ip saddr {lab.machine(other).address}")
    cut(lab, other, f"ip saddr {lab.machine(one).address}")
    for name in (one, other):
        status = []
        lab.wait_until(lambda: status.append(lab.machine(name).run("corosync-quorumtool -s").stdout) or re.search(r"Total votes: +1\b", status[-1]),
                       60, f"{name} to be alone")
        check_law(re.search(r"Quorate: +No", status[-1]), f"{name} has quorum in a split, and there is no fencing")
    uncut(lab, one)
    uncut(lab, other)
    lab.wait_settled(180, failures_ok=True)


def expect_writes(lab):
    """Clients write through the virtual IP, and all nodes get it."""
    with lab.start_writers(period_ms=100) as application:
        application.wait_for_ack(timeout=120)
        log = application.stop()
    wait_in_sync(lab)
    judge_data(lab, log)


def add(lab, name):
    if lab.fenced:
        lab.on_live_node(["crm_resource", "--resource", "fence", "--set-parameter", "pcmk_host_list", "--parameter-value", "node1 node2 node3 node4"])
    names = [*(node.name for node in lab.nodes), name]
    with Trial(lab, expect_move=False) as trial:
        ends(lab, lab.survivor, 0, f"{len(names)} nodes run the database", "add", name, "--ssh", "--yes")
        lab.look_at(*names)
    wait_for_names(lab, names)
    return trial.note


def grows(lab):
    """One new machine has a name of its own, and one takes the name and the address of a dead one."""
    lab.start_pcsd(lab.survivor)
    note = add(lab, "node4")
    check_law(not has_two_node(lab, lab.survivor), "two nodes have two_node, and no fencing")
    lab.install_anew(lab.dead[1])
    lab.wait_until(lambda: lab.machine(lab.survivor).run(f"ping -c 1 -W 1 {lab.dead[1]}").ok, 60, "its new hardware address to be learnt")
    note += "; " + add(lab, lab.dead[1])
    wait_for_screen(lab, lab.survivor, "The cluster can survive the loss of 1 node")
    check(not names_a_dead_node(lab), "the new machine is taken for the old one")
    return note


def membership(lab):
    """Returns what changes whenever Corosync forms a new membership."""
    return re.search(r"Ring ID: *(\S+)", lab.machine(lab.survivor).run("corosync-quorumtool -s").stdout)[1]


def expect_no_server(lab, names):
    for name in names:
        node = lab.machine(name)
        check_law(not node.mysqld() and f"{lab.vip}/" not in node.run("ip address").stdout, f"{name} runs a server, or has the virtual IP")


def advised_rows(lab, name):
    """Returns the ids of the rows that the status screen's command shows on a returned machine."""
    shown = lab.machine(lab.survivor).run("systole").stdout
    command = re.search(r"^    (m\S*binlog .*?) +# there", shown, re.MULTILINE)
    check(command, f"the status screen has no command that reads the transactions: {shown}")
    path = lab.flavour.client.rpartition("/")[0] or "/usr/bin"
    text = lab.machine(name).run(f"PATH={path}:$PATH; {command[1]}", timeout=120, check=True).stdout
    return {int(found) for found in re.findall(r"INSERT INTO `lab`.`writes`\n### SET\n###   @1=(\d+)", text)}


# The survivor was the primary; no fencing, durability is not set

def refuses(lab):
    choose(lab, primary_survives=True)
    ends(lab, lab.survivor, 1, "no node is missing", "force-quorum", *lab.dead, "--yes")


def primary_goes_on(lab):
    node, first = lab.machine(lab.survivor), lab.machine(lab.dead[0])
    with lab.start_writers(period_ms=100) as application:
        application.wait_for_ack()
        destroy(lab)
        before = node.run(["cat", COROSYNC]).stdout
        ends(lab, node, 1, "systole force-quorum " + " ".join(lab.dead), "force-quorum", "--yes")
        ends(lab, node, 1, "confirm by their names", "force-quorum", lab.dead[0], "--yes")
        ends(lab, node, 1, "not one of the missing nodes", "force-quorum", *lab.dead, lab.survivor, "--yes")
        ends(lab, node, 1, "needs your confirmation", "force-quorum", *lab.dead)
        ends(lab, node, 0, "split brain", "force-quorum", ",".join(lab.dead).upper(), "--dry-run")
        write_text(first.upper + NO_CLUSTER, "")
        first.power_on()
        lab.wait_until(lambda: node.run(f"ping -c 1 -W 1 {first.address}").ok, 60, "its new hardware address to be learnt")
        ends(lab, node, 1, f"{first.name} answers at {first.address}", "force-quorum", *lab.dead, "--yes")
        first.run(["rm", NO_CLUSTER], check=True)
        first.power_off()
        check(node.run(["cat", COROSYNC]).stdout == before and "systole-force" not in node.run("cibadmin -Q").stdout, "a refusal has changed something")
        expect_silence(application, 1, "without quorum")
        text = force(lab)
        application.wait_for_ack()
        judge_data(lab, application.stop())
    ends(lab, node, 1, "no node is missing", "force-quorum", *lab.dead, "--yes")
    return "\n" + text


def reboots(lab):
    node = lab.machine(lab.survivor)
    before = lab.rows(node)
    node.power_off(powercut=True)
    lab.boot_as_systemd(node.name)
    expect_writes(lab)
    check_law(before <= lab.rows(node), "rows are gone after the reboot")


def one_returns(lab):
    name, ring = lab.dead[0], membership(lab)
    with Trial(lab, expect_move=False):
        lab.machine(name).power_on()
        wait_for_screen(lab, lab.survivor, f"{name} was declared lost, and a machine answers")
        wait_for_screen(lab, name, "no quorum")
        wait_for_screen(lab, name, DECLARED)
        check(RUNBOOK not in screen(lab, name), "it advises to force quorum there too")
        check(membership(lab) == ring, "it has disturbed Corosync")
        expect_no_server(lab, [name])
    ends(lab, lab.survivor, 1, "which keeps its data: pcs cluster destroy", "add", name, "--ssh", "--yes")
    return "\n" + lab.machine(lab.survivor).run("systole").stdout


def namesake_returns(lab):
    """The new machine is off, and the old one has its name and address. With the other dead one it has quorum, and Pacemaker runs."""
    name = lab.dead[1]
    old = lab.swap(name)
    lab.look_at(lab.survivor, "node4")
    with Trial(lab, expect_move=False):
        ring = membership(lab)
        old.power_on()
        for one in lab.dead:
            wait_for_screen(lab, one, DECLARED, 180)
        check(membership(lab) == ring, "they have disturbed Corosync")
        expect_no_server(lab, lab.dead)
    note = old.run("systole").stdout
    lab.swap(name).power_on()
    lab.look_at(lab.survivor, "node4", name)
    lab.machine(lab.survivor).run(f"crm_attribute --name {lab.dead[0]}.lost.systole-db --delete", check=True)
    check(not names_a_dead_node(lab), "a node that was forgotten is still named")
    return "\n" + note


def fails_over(lab):
    with Trial(lab, expect_move=True) as trial:
        lab.fault("kill-node", trial.before)
    return trial.note


# The survivor was a replica; fencing, durability=majority

def fall_behind(lab, application):
    """Leaves the survivor with rows in its relay log that a lock keeps it from applying. Returns those, and the session that has the lock."""
    session = lab.session(lab.survivor, timeout=1200)
    session.cursor().execute("FLUSH TABLES lab.writes WITH READ LOCK")
    applied = lab.rows(lab.survivor)
    lab.wait_until(lambda: len(set(application.log().acked) - applied) > 20, 60, "writes that the survivor does not apply")
    received = set(application.log().acked)
    time.sleep(1)
    return received, session


def expect_golden(lab, text):
    """Compares the runbook's screen, with fixed names and numbers. SYSTOLE_WRITE=1 writes it anew."""
    names = dict(zip([lab.survivor, *lab.dead], ["node1", "node2", "node3"]))
    text = re.sub(r"node[123] node[123]", "node2 node3", re.sub(r"node[123]", lambda found: names[found[0]], text))
    own = re.search(r"node1: has applied.*?written\s+at\s[^.]*\.\n", text, re.DOTALL)
    check(own, text)
    example = "node1: has applied 0-1-500. Its relay log has 20 more transactions, which are\n  kept. Its logs were last written at 2026-12-28 03:12:07.\n"
    text = "node1# systole force-quorum node2 node3 --dry-run\n" + text.replace(own[0], example)
    if os.environ.get("SYSTOLE_WRITE"):
        write_text(GOLDEN, text)
    check(text == read_text(GOLDEN), f"the screen is not that of {GOLDEN}: {text}")


def replica_goes_on(lab):
    primary = choose(lab, primary_survives=False)
    lab.dead.sort(key=lambda name: name != primary)
    with lab.start_writers(period_ms=100) as application:
        application.wait_for_ack()
        received, session = fall_behind(lab, application)
        cut(lab, lab.survivor, "tcp sport 3306")
        application.wait_for_ack(after=time.monotonic() + 1)
        destroy(lab)
        uncut(lab, lab.survivor)
        text = ends(lab, lab.survivor, 0, "more transactions, which are kept", "force-quorum", *lab.dead, "--dry-run")
        expect_golden(lab, text)
        for step in range(2, STEPS + 1):
            killed_at(lab, lab.survivor, f"^.{step}/{STEPS}", f"force-quorum {' '.join(lab.dead)} --yes")
            wait_for_screen(lab, lab.survivor, "systole force-quorum node")
        force(lab)
        application.wait_for_ack()
        log = application.stop()
    session.close()
    lab.lost = set(log.lost(lab.rows(lab.survivor)))
    check_law(not received & lab.lost, "rows of its relay log are lost")
    check_law(lab.lost, "the test has made no row that only the dead have")
    return f"lost, as announced: {len(lab.lost)}\n{text}"


def both_return(lab):
    """Together they would have quorum, and fence the survivor. Their switch forwards nothing at first."""
    boot = lab.machine(lab.survivor).init()
    with Trial(lab, expect_move=False):
        lab.boot_as_systemd(lab.dead[0], DEAF)
        lab.boot_as_systemd(lab.dead[1], DEAF + ANONYMOUS)
        for name in lab.dead:
            wait_for_screen(lab, name, DECLARED)
            wait_for_screen(lab, lab.survivor, f"{name} was declared lost, and a machine answers")
            check(not lab.machine(name).processes("pacemakerd"), f"Pacemaker runs on {name}")
        expect_no_server(lab, lab.dead)
    check(lab.machine(lab.survivor).init() == boot, "the survivor was fenced")
    shown = advised_rows(lab, lab.dead[0])
    check_law(lab.lost <= shown, f"the old primary does not show {sorted(lab.lost - shown)[:5]}")
    check_law(not shown & lab.rows(lab.survivor), "it shows rows that the cluster has")


def brought_back(lab):
    """As the runbook says."""
    lab.start_pcsd(lab.survivor)
    for name in lab.dead:
        node = lab.machine(name)
        sums = "sha256sum binlog.* lab/*"
        data = node.run(f"cd {lab.datadir}; {sums}", check=True).stdout
        node.run("pcs cluster destroy", timeout=300, check=True)
        add(lab, name)
        check_law(node.run(f"cd {lab.datadir}/.systole-damaged/*; {sums}").stdout == data, f"the old data of {name} was not saved whole")
    wait_for_screen(lab, lab.survivor, "The cluster can survive the loss of 1 node")
    check(not names_a_dead_node(lab), "they are still named")


# The survivor was rebooted, and the others were only cut off; durability=async, and Corosync has no key

def rebooted_goes_on(lab):
    choose(lab, primary_survives=False)
    wait_in_sync(lab)
    node = lab.machine(lab.survivor)
    with lab.start_writers(period_ms=100) as application:
        application.wait_for_ack()
        received, session = fall_behind(lab, application)
    node.power_off()
    session.close()
    for name in lab.dead:
        cut(lab, name, f"ip saddr {node.address} ip daddr != {lab.vip}")
    node.power_on()
    lab.look_at(lab.survivor)
    wait_for_screen(lab, lab.survivor, "1 of 3 nodes are here")
    ends(lab, node, 1, "another machine answers at the virtual IP", "force-quorum", *lab.dead, "--yes")
    for name in lab.dead:
        cut(lab, name, f"ip saddr {node.address}")
    text = force(lab)
    check_law(received <= lab.rows(node), "rows of its relay log are lost")
    lab.wait_until(lambda: "were declared lost (decided by an administrator)" in (told := plain(node.run("systole history").stdout)) or told,
                   60, "the history to name the cause", interval=2)
    return "\n" + text


def split_brain_ends(lab):
    ring = membership(lab)
    for name in lab.dead:
        uncut(lab, name)
    wait_for_screen(lab, lab.survivor, "was declared lost, and a machine answers")
    lab.wait_until(lambda: any(DECLARED in screen(lab, name) for name in lab.dead), 120, "their primary to stop", interval=2)
    lab.wait_until(lambda: not any(f"{lab.vip}/" in lab.machine(name).run("ip address").stdout for name in lab.dead), 60, "their address to go")
    expect_writes(lab)
    for name in lab.dead:
        node = lab.machine(name)
        check_law(not node.mysqld() or lab.sql(node, "SELECT @@read_only") == [["1"]], f"{name} is writable")
    check(membership(lab) == ring, "they have disturbed Corosync")
    lab.destroy(lab.dead)


# The primary and a replica were only paused

def paused_return(lab):
    """Together they have quorum, and they reach the survivor's server from their first moment."""
    primary = lab.machine(choose(lab, primary_survives=False))
    server = primary.mysqld()
    with lab.start_writers(host=primary.address, writers=2, period_ms=100) as stranded:
        stranded.wait_for_ack()
        for name in lab.dead:
            lab.fault("pause", name)
        lab.look_at(lab.survivor)
        wait_for_screen(lab, lab.survivor, RUNBOOK)
        force(lab)
        lab.look_at(lab.survivor, *lab.dead)
        for name in lab.dead:
            lab.fault("clear-pause", name)
        resumed = time.monotonic()
        lab.wait_until(lambda: primary.mysqld() != server, 4, "the lost primary to stop")
    lab.wait_until(lambda: not any(lab.machine(name).mysqld() for name in lab.dead), 30, "both to stop their servers")
    expect_no_server(lab, lab.dead)
    replica = lab.machine(next(name for name in lab.dead if name != primary.name))
    check_law(not replica.run(f"grep -i 'Result of promote operation for db on {replica.name}: ok' /var/log/pacemaker/pacemaker.log").ok, "the lost replica was promoted")
    lab.look_at(lab.survivor)
    expect_writes(lab)
    return f"the lost primary acknowledged for {max([resumed, *stranded.log().times()]) - resumed:.1f} s"


# Other sizes

def two_of_five(lab):
    """The survivor on which the command runs lacks rows that the other one has."""
    primary = choose(lab, primary_survives=False)
    second = others(lab, primary)[1]
    lab.dead.remove(second)
    with lab.start_writers(period_ms=100) as application:
        application.wait_for_ack()
        cut(lab, lab.survivor, "tcp sport 3306")
        application.wait_for_ack(after=time.monotonic() + 1)
        destroy(lab)
        uncut(lab, lab.survivor)
        kept = lab.rows(second)
        check_law(kept > lab.rows(lab.survivor), "the survivor that was cut off does not have fewer rows than the other")
        ends(lab, lab.survivor, 1, "add --ssh", "force-quorum", *lab.dead, "--yes")
        text = force(lab, "--ssh")
        application.wait_for_ack()
    check_law(kept <= lab.rows(lab.survivor), "rows of the other survivor are lost")
    expect_writes(lab)
    wait_for_names(lab, [lab.survivor, second])
    expect_no_quorum_in_split(lab, lab.survivor, second)
    expect_writes(lab)
    lab.machine(second).power_off()
    lab.boot_as_systemd(second)
    lab.wait_settled(120, failures_ok=True)
    expect_writes(lab)
    return "\n" + text


def one_of_two(lab):
    """After a boot Corosync waits for the other node."""
    choose(lab, primary_survives=False)
    before = lab.rows(lab.survivor)
    lab.destroy([lab.survivor, *lab.dead])
    lab.machine(lab.survivor).power_on()
    lab.look_at(lab.survivor)
    wait_for_screen(lab, lab.survivor, "1 of 2 nodes are here")
    force(lab)
    expect_writes(lab)
    check_law(before <= lab.rows(lab.survivor), "rows are lost")


def replica_of_pair(lab):
    """The primary and the witness are destroyed, while another command has the cluster lock."""
    primary = lab.wait_settled(120, failures_ok=True)
    lab.survivor = next(name for name in lab.database_names() if name != primary)
    lab.dead = [primary, lab.witness.name]
    wait_for_screen(lab, primary, "The cluster can survive the loss of 1 node")
    with lab.start_writers(period_ms=100) as application, question_open(lab, lab.survivor) as pid:
        try:
            application.wait_for_ack()
            destroy(lab)
            text = force(lab)
        finally:
            lab.machine(lab.survivor).run(["kill", "-KILL", pid])
        application.wait_for_ack()
        judge_data(lab, application.stop())
    check("systole restart is running" in text and "--witness NODE" in text, text)


def witness_returns(lab):
    name = lab.dead[1]
    ends(lab, lab.survivor, 0, "may elect a second primary", "passwords", "--dry-run")
    lab.boot_as_systemd(name)
    wait_for_screen(lab, lab.survivor, f"The witness {name} was declared lost", 20)
    wait_for_screen(lab, name, "pcs cluster destroy")
    return "\n" + lab.machine(name).run("systole").stdout + lab.machine(lab.survivor).run("systole").stdout


def pair_again(lab):
    """Both lost machines come back in their old roles, by the commands that the screens name."""
    replica, witness = lab.dead
    lab.boot_as_systemd(replica)
    wait_for_screen(lab, replica, DECLARED)
    lab.start_pcsd(lab.survivor)
    for name in lab.dead:
        lab.machine(name).run("pcs cluster destroy", timeout=300, check=True)
    ends(lab, lab.survivor, 0, "--witness NODE", "add", replica, "--ssh", "--yes")
    advice = f"setup --apply --ssh --witness {witness}"
    ends(lab, lab.survivor, 1, advice, "add", witness, "--ssh", "--yes")
    ends(lab, lab.survivor, 0, "as a former node", *advice.split(), "--yes")
    lab.look_at(lab.survivor, *lab.dead)
    wait_for_screen(lab, lab.survivor, "The cluster can survive the loss of 1 node")
    check(not names_a_dead_node(lab), "they are still named")


class SiteWithoutKey(Site):
    keyed = False


def groups(options):
    def group(name, tests, kind=Site, **how):
        needed = [title for title, _ in tests[:1]]
        return driver.Group(tests, lambda lab: lab.begin(options.server, **how), needed=needed, name="survivor-" + name, lab=kind,
                            after_failure=driver.AfterFailure.STOP,
                            needs={title: {before for before, _ in tests[:number]} for number, (title, _) in enumerate(tests)})
    yield group("primary", [("quorum is not forced while all nodes are there", refuses),
                            ("the primary goes on without two destroyed nodes, once they are silent and named", primary_goes_on),
                            ("the only node is writable again after a power cut", reboots),
                            ("the only node grows to two and three, without fencing", grows),
                            ("a dead node returns, is named, and is not joined", one_returns),
                            ("a dead node whose name was given away returns, and with the other one starts no server", namesake_returns),
                            ("the new cluster fails over", fails_over)], spare=1)
    yield group("replica", [("a replica goes on with its relay log, also when the command is killed at each step", replica_goes_on),
                            ("both dead nodes return, fence nobody, and show their transactions", both_return),
                            ("both are added again, with fencing, and their old data is saved", brought_back)],
                fenced=True, durability="majority")
    yield group("rebooted", [("a rebooted replica goes on with its relay log", rebooted_goes_on),
                             ("nodes that were only cut off give up their primary when the network is back", split_brain_ends),
                             ("the only node grows to two and three with durability=async", grows)],
                kind=SiteWithoutKey, spare=1, durability="async")
    yield group("paused", [("lost nodes that were only paused stop when they resume, and elect no other primary", paused_return)])
    yield group("five", [("two nodes of five go on with all that either has, and neither has quorum in a split", two_of_five)], members=5)
    yield group("pair", [("the rebooted node of a pair goes on", one_of_two)], members=2, fenced=True)
    yield group("witness", [("the replica of a pair goes on without primary and witness, and loses nothing", replica_of_pair),
                            ("the lost witness returns, and is named", witness_returns),
                            ("the only node becomes a pair with a witness again", pair_again)], witness=True)
