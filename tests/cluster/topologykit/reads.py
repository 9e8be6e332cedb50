"""Addresses for reads: the node attribute db-reads, and an IPaddr2 resource that goes by it."""
import contextlib
import re
import threading
import time

from suite import Trial, check, check_time
from durabilitykit.look import others
from rejoinkit.data import write_on

MAX_LAG_S = 4
MONITOR_S = 2           # of a replica
SILENCE_S = 10          # after which a replica takes a source for lost whose machine has gone without a word
ADDRESS = ".51"         # in the lab's network
STEPS = 8
STEP_S = 3              # more than half of max_lag, and twice that is more than max_lag
SHOWN_S = 0.7           # MySQL's appliers say three times a second how far they are
READS = """
<configuration>
 <resources>
  <primitive id="{name}" class="ocf" provider="heartbeat" type="IPaddr2">
   <meta_attributes id="{name}-meta"><nvpair id="{name}-critical" name="critical" value="false"/></meta_attributes>
   <instance_attributes id="{name}-params"><nvpair id="{name}-ip" name="ip" value="{ip}"/>
    <nvpair id="{name}-mask" name="cidr_netmask" value="24"/></instance_attributes>
   <operations><op id="{name}-monitor" name="monitor" interval="5s" timeout="20s"/></operations>
  </primitive>
 </resources>
 <constraints>
  <rsc_location id="{name}-where-current" rsc="{name}">
   <rule id="{name}-rule" score="-INFINITY" boolean-op="or">
    <expression id="{name}-not-now" attribute="{db}-reads" operation="ne" value="1"/>
    <expression id="{name}-not-known" attribute="{db}-reads" operation="not_defined"/>
   </rule>
  </rsc_location>
  <rsc_colocation id="{name}-with-{db}" rsc="{name}" with-rsc="{db}-clone" score="INFINITY"/>
  <rsc_colocation id="{name}-beside-primary" rsc="{name}" with-rsc="{db}-clone" with-rsc-role="Promoted" score="-100"/>
 </constraints>
</configuration>"""


def create(lab, name, db, ip):
    """An address for reads from the database db."""
    lab.on_live_node(["cibadmin", "--modify", "--allow-create", "--scope", "configuration", "--xml-pipe"],
                     stdin=READS.format(name=name, db=db, ip=ip))


def remove(lab, name, db):
    for kind, suffix in (("rsc_location", "where-current"), ("rsc_colocation", f"with-{db}"), ("rsc_colocation", "beside-primary")):
        lab.on_live_node(["cibadmin", "--delete", "--xml-text", f'<{kind} id="{name}-{suffix}"/>'])
    lab.on_live_node(["cibadmin", "--delete", "--xml-text", f'<primitive id="{name}"/>'])


def address(lab):
    return lab.vip.rsplit(".", 1)[0] + ADDRESS


def start(lab):
    """A second address, for reads."""
    primary = lab.wait_settled(120, failures_ok=True)
    create(lab, "reads", "db", address(lab))
    found = wait_for_reader(lab, lambda name: name and name != primary, 30, "a replica to serve reads")
    return f"{primary} is the primary, {found} serves reads"


def reader(lab):
    found = lab.state().where("reads", "Started")
    return found[0] if len(found) == 1 else None


def wait_for_reader(lab, wanted, timeout, what):
    def found():
        here = reader(lab)
        return [here] if wanted(here) else f"{here}"
    return lab.wait_until(found, timeout, what)[0]


class Watch:
    """What look() says, asked all the time: each change with its moment."""

    def __init__(self, look):
        self.look, self.seen, self.over, self.failed = look, [], False, None
        self.thread = threading.Thread(target=self.run)

    def __enter__(self):
        self.thread.start()
        return self

    def __exit__(self, kind, *_):
        self.over = True
        self.thread.join()
        if self.failed and kind is None:
            raise self.failed

    def run(self):
        try:
            last = False
            while not last:
                last = self.over            # one look after the end
                said = self.look()
                if not self.seen or self.seen[-1][1] != said:
                    self.seen.append((time.monotonic(), said))
                time.sleep(0.3)
        except Exception as failed:
            self.failed = failed

    def said(self):
        return [said for _, said in self.seen]


def behind(lab):
    """It leaves a replica that falls behind, once, and the node is good for reads again when that has caught up."""
    lab.wait_settled(120, failures_ok=True)
    slow = reader(lab)
    with Trial(lab, writers=1) as trial, Watch(lambda: reader(lab)) as watch:      # it has to catch up
        with lab.session(slow) as session, session.cursor() as cursor:
            cursor.execute("FLUSH TABLES WITH READ LOCK")
            at = time.monotonic()
            wait_for_reader(lab, lambda name: name not in (None, slow), 60, "another node to serve reads")
            left = time.monotonic() - at
            time.sleep(10)
        at = time.monotonic()
        wait_for_attribute(lab, slow, "1")
        back = time.monotonic() - at
    check_time(left, MAX_LAG_S + 2 * MONITOR_S + 3, f"reads to leave {slow}")
    places = [name for name in watch.said() if name]
    check(len(places) <= 2, f"the address went to and fro: {places}")
    return f"left {slow} {left:.1f} s after it had stopped to apply (max_lag {MAX_LAG_S} s), good again {back:.1f} s later; {trial.note}"


def attribute(lab, name):
    """A node's db-reads, as everybody sees it."""
    shown = lab.on_live_node(["attrd_updater", "--query", "--node", name, "--name", "db-reads"]).stdout
    found = re.search(r'value="(.*?)"', shown)
    return found[1] if found else shown.strip()


def wait_for_attribute(lab, name, value):
    lab.wait_until(lambda: attribute(lab, name) == value or attribute(lab, name), 60, f"db-reads of {name} to be {value}")


def lag(session):
    with session.cursor() as cursor:
        cursor.execute("SHOW REPLICA STATUS")
        columns = [column[0] for column in cursor.description]
        return int(cursor.fetchone()[next(i for i, name in enumerate(columns) if name.startswith("Seconds_Behind"))] or 0)


def pass_gates(lab, slow, primary):
    """The replica applies each of some updates only when the next one is STEP_S old. Returns its lag before and after each of these steps."""
    rows = ", ".join(f"({number}, 0)" for number in range(STEPS))
    lab.sql(primary, f"CREATE TABLE IF NOT EXISTS lab.gate (id INT PRIMARY KEY, passed INT); "
                     f"DELETE FROM lab.gate; INSERT INTO lab.gate VALUES {rows}")
    lab.wait_in_sync()

    def write(number):
        lab.sql(primary, f"UPDATE lab.gate SET passed = 1 WHERE id = {number}")
    lags = []
    with contextlib.ExitStack() as stack:
        gates = [stack.enter_context(lab.session(slow)) for _ in range(STEPS)]
        for number, gate in enumerate(gates):
            gate.begin()
            gate.cursor().execute(f"SELECT * FROM lab.gate WHERE id = {number} LOCK IN SHARE MODE")
        # MariaDB's appliers count the lag from what they have committed last, MySQL's from what they are at.
        ahead = 1 if lab.flavour.name == "mariadb" else 2
        write(0)
        if ahead > 1:
            time.sleep(STEP_S)
            write(1)
        for number in range(STEPS - 1):
            time.sleep(STEP_S - SHOWN_S)
            before = lag(gates[number])
            if number + ahead < STEPS:
                write(number + ahead)
            gates[number].rollback()
            time.sleep(SHOWN_S)
            lags.append((before, lag(gates[number])))
    return lags


def threshold(lab):
    """Its lag goes to and fro around max_lag, and never below half of it: it leaves once, and is good for reads again when all is applied."""
    primary = lab.wait_settled(120, failures_ok=True)
    slow = reader(lab)
    with Watch(lambda: attribute(lab, slow)) as watch:
        lags = pass_gates(lab, slow, primary)
        wait_for_attribute(lab, slow, "1")
    crossed = sum(after <= MAX_LAG_S < before for before, after in lags)
    check(crossed > STEPS / 2, f"the lag was to go to and fro around {MAX_LAG_S} s: {lags}")
    check(watch.said() == ["1", "0", "1"], f"db-reads of {slow} was {watch.said()}, with a lag of {lags} s")
    return f"db-reads of {slow} was {' -> '.join(watch.said())}, while its lag crossed {MAX_LAG_S} s {2 * crossed} times"


def broken(lab):
    """It leaves a replica that has stopped to replicate, and the node is good for reads again once somebody has mended it."""
    primary = lab.wait_settled(120, failures_ok=True)
    victim = reader(lab)
    lab.sql(primary, "DROP TABLE IF EXISTS lab.odd; CREATE TABLE lab.odd (id INT PRIMARY KEY, text VARCHAR(10))")
    lab.wait_in_sync()
    change = "SET SESSION sql_log_bin = 0; ALTER TABLE lab.odd MODIFY text "
    write_on(lab, victim, change + "INT")           # an error for which the node is not filled again
    with Trial(lab, writers=1) as trial:            # it has to catch up
        at = time.monotonic()
        lab.sql(primary, "INSERT INTO lab.odd VALUES (1, 'text')")
        wait_for_reader(lab, lambda name: name not in (None, victim), 60, "another node to serve reads")
        left = time.monotonic() - at
        write_on(lab, victim, change + "VARCHAR(10)")
        at = time.monotonic()
        lab.sql(victim, "START REPLICA")
        wait_for_attribute(lab, victim, "1")
        back = time.monotonic() - at
    check_time(left, 2 * MONITOR_S + 5, f"reads to leave {victim}")
    return f"left {victim} after {left:.1f} s, good again {back:.1f} s after it was mended; {trial.note}"


def dead(lab):
    """It leaves a replica whose server dies."""
    lab.wait_settled(120, failures_ok=True)
    victim = reader(lab)
    with Trial(lab) as trial:
        at = time.monotonic()
        lab.fault("kill-mysqld", victim)
        wait_for_reader(lab, lambda name: name not in (None, victim), 60, "another node to serve reads")
        left = time.monotonic() - at
    check_time(left, 2 * MONITOR_S + 5, f"reads to leave {victim}")
    return f"left {victim} after {left:.1f} s; {trial.note}"


def on_primary(lab):
    """Where only the primary can have it, it goes there, and the role stays."""
    primary = lab.wait_settled(120, failures_ok=True)
    with Trial(lab, longest=1.0) as trial:
        try:
            for name in others(lab, primary):
                lab.on_live_node(["crm_resource", "--ban", "--resource", "reads", "--node", name])
            wait_for_reader(lab, lambda name: name == primary, 30, "the primary to serve reads")
            time.sleep(3)
            found = lab.primary()
        finally:
            for name in others(lab, primary):
                lab.on_live_node(["crm_resource", "--clear", "--resource", "reads", "--node", name])
    check(found == primary, f"the role went from {primary} to {found}")
    wait_for_reader(lab, lambda name: name not in (None, primary), 30, "a replica to serve reads")
    return trial.note


def primary_dies(lab):
    """Its death takes no reads from the replicas, also when there is no other one for longer than max_lag: the address does not even move."""
    primary = lab.wait_settled(120, failures_ok=True)
    here = reader(lab)
    check(here not in (None, primary), f"reads are on {here}")
    node, command = lab.node(here), ["ip", "-oneline", "address", "show", "to", address(lab)]
    # From the next primary it would move to a replica.
    lab.on_live_node(["crm_resource", "--ban", "--promoted", "--resource", "db-clone", "--node", here])
    lab.set("fencing-takes", SILENCE_S + MAX_LAG_S + MONITOR_S)
    try:
        with Trial(lab, expect_move=True) as trial, Watch(lambda: bool(node.run(command, check=True).stdout)) as watch:
            lab.fault("kill-node", primary)
            lab.wait_until(lambda: lab.primary() in others(lab, primary), 60, "another node to be promoted")
            time.sleep(2 * MONITOR_S)
    finally:
        lab.set("fencing-takes", 0)
        lab.clear()
    gone = [f"{after - at:.1f} s" for (at, there), (after, _) in zip(watch.seen, watch.seen[1:]) if not there]
    check(watch.said() == [True], f"{here} lives, and was without the address for {gone or 'good'}")
    return f"reads stayed on {here}; {trial.note}"


TESTS = [("reads have an address on a replica", start),
         ("reads leave a replica that lags, and it is taken again", behind),
         ("reads do not come and go with a lag around max_lag", threshold),
         ("reads leave a replica whose replication is broken, and it is taken again", broken),
         ("reads leave a replica whose server has died", dead),
         ("reads that only the primary can serve leave the role where it is", on_primary),
         ("reads go on when the primary dies", primary_dies)]
