"""`systole site`, on two clusters with 20 ms between them: the setup of a standby, switches, a takeover, and the old site's return."""
import contextlib
import json
import re
import subprocess
import time

import driver
import equality
from commandkit import compare
from commandkit.ask import plain, says, systole
from durabilitykit.look import BEFORE_CLUSTER, others
from labkit import LabError, Log, lived_in
from labkit.install import install
from labkit.resources import CREDENTIALS
from labkit.shell import read_text, run, write_text
from labkit.sites import Sites
from rejoinkit import filters
from suite import check, check_law, judge_lived_in, wait_in_sync
from upkeepkit import ssh
from upkeepkit.command import ends, killed_at, ready

SWITCH = ("site", "--switchover", "--ssh", "--yes")
TAKE_OVER = ("site", "--take-over", "--yes")
REJOIN = ("site", "--rejoin", "--yes")
TICKET = "crm_ticket --ticket db-primary "


def up(sites, options, **kind):
    """Two clusters that know nothing of each other: each has its own passwords, its own CA, and the server ids 1 to 3."""
    install(["dropbear-bin", "openssh-client"])
    sites.up(server=options.server, in_memory=True, **kind)
    run(["sh", "-ec", f"mkdir -m 700 {sites.east.shared}/keys; cd {sites.east.shared}/keys; {ssh.KEYS}; cp -a . {sites.west.shared}/keys"])
    for lab in sites.labs:
        ssh.lend(lab)
        for node in lab.nodes:
            write_text(node.path(BEFORE_CLUSTER), sites.route(lab) + ssh.SERVE)
            node.run(f"sed -i '/^.site.$/,$d' {CREDENTIALS}; {ssh.SERVE}", check=True)
        lab.resource()
    for lab in sites.labs:
        lab.wait_settled(240, failures_ok=True)
    sites.east.set_up_application(without=["xa"] if sites.east.flavour.name == "mariadb" else [])      # its standby site is filled by a dump


def reads(lab):
    return lab.network.subnet + ".51"


def roles(sites):
    """Returns the active site, and the other."""
    active = [lab for lab in sites.labs if lab.primary()]
    check_law(len(active) < 2, "both sites have a primary")
    check(active, "no site has a primary")
    return active[0], sites.other(active[0])


def is_granted(lab):
    return lab.node(1).run(TICKET + "--get-attr granted").stdout.strip() == "true"


def wait_standby(lab):
    """Waits until the screen calls the site healthy, and all of its nodes replicate."""
    def healthy():
        status, text = systole(lab, 1)
        return (status == 0 and ", healthy" in text and text.count("replica of the other site") == len(lab.database_nodes)) or text
    lab.wait_until(healthy, 120, "a healthy standby site", interval=2)


def writers(lab):
    return lab.start_writers(writers=2, period_ms=60)


def all_have(labs, log):
    """Checks that each node of these sites gets every acknowledged row."""
    for lab in labs:
        wait_in_sync(lab)
    for lab, node in ((lab, node) for lab in labs for node in lab.database_nodes):
        with contextlib.suppress(LabError):
            lab.wait_until(lambda lab=lab, node=node: not log.lost(lab.rows(node)), 30, "the last rows")
        lost = log.lost(lab.rows(node))
        check_law(not lost, f"{node.name} lacks {len(lost)} of {len(log.acked)} acknowledged writes, {lost[:3]} first")


def expect_same_site(sites):
    """Checks that the lived-in schema, which was made in the east, is whole on the nodes in the west."""
    write_text(lived_in.record_path(sites.west), read_text(lived_in.record_path(sites.east)))
    judge_lived_in(sites.west)


class Load:
    """Writers at the virtual IPs of both sites. At the end of the block nothing is lost, and no two servers have acknowledged at once."""

    def __init__(self, sites):
        self.sites = sites

    def __enter__(self):
        active, _ = roles(self.sites)
        self.applications = {lab: writers(lab) for lab in self.sites.labs}
        self.writes_at(active)
        self.began = time.monotonic()
        return self

    def writes_at(self, lab):
        self.applications[lab].wait_for_ack(timeout=90)

    def __exit__(self, kind, _value, _trace):
        self.log = Log()
        for lab, application in self.applications.items():
            log = application.stop()
            self.log.acked.update(log.acked)
            self.log.sessions.update({(lab.name, number): session for number, session in log.sessions.items()})
        if kind is None:
            check_law(not self.log.doubles(), f"two servers acknowledged at the same time: {self.log.doubles()[:3]}")
            all_have(self.sites.labs, self.log)
            self.note = f"acknowledged {len(self.log.acked)}, lost 0, longest pause {self.log.longest_gap(after=self.began):.1f} s"

    def changes(self):
        """Returns how often the other site began to acknowledge."""
        sites = [server.rstrip("0123456789") for _, server in sorted(self.log.acked.values())]
        return sum(one != other for one, other in zip(sites, sites[1:]))


def standby_of(lab, other):
    return ("site", "--standby-of", other.node(1).name, "--address", reads(lab), "--other-address", reads(other) + "/24", "--ssh", "--yes")


def setup_refused(sites):
    east, west = sites.labs
    delay = sites.round_trip_ms()
    check(delay >= 19, f"a round trip between the sites takes {delay} ms")
    ready(east)
    says(west, 1, "can survive the loss of 1 node")
    before = [read_text(lab.node(1).path(CREDENTIALS)) for lab in sites.labs]
    ends(east, 1, 1, "has data, with the schemas: lab", *standby_of(east, west))
    ends(west, 1, 1, "--other-address", "site", "--standby-of", "east1", "--ssh")
    ends(west, 1, 1, "is in use", "site", "--standby-of", "east1", "--ssh", "--address", west.node(2).address, "--other-address", reads(east))
    ends(west, 1, 1, "is the virtual IP", "site", "--standby-of", "east1", "--ssh", "--address", reads(west), "--other-address", east.vip)
    text = ends(west, 1, 0, "this was a dry run", *standby_of(west, east), "--dry-run")
    check(before == [read_text(lab.node(1).path(CREDENTIALS)) for lab in sites.labs] and not is_granted(east), "it has changed something")
    return f"round trip {delay:.0f} ms\n{text}"


def set_up(sites):
    east, west = sites.labs
    primary, servers = east.primary(), [node.mysqld() for node in east.nodes]
    with writers(east) as application:
        began = application.wait_for_ack()
        killed_at(west, 1, "Make a certificate on west2", " ".join(standby_of(west, east)))
        says(west, 2, "Its setup is not finished")
        text = ends(west, 2, 0, "Done", *standby_of(west, east))
        application.wait_for_ack()
    log = application.log()
    check(servers == [node.mysqld() for node in east.nodes] and {server for _, server in log.acked.values()} == {primary} and not log.refused,
          "the active site has had an outage")
    all_have(sites.labs, log)
    expect_same_site(sites)
    ids = [lab.sql(node, "SELECT @@server_id")[0][0] for lab in sites.labs for node in lab.nodes]
    check(len(set(ids)) == len(ids), f"the server ids are {ids}")
    check(len({read_text(node.path("/etc/systole-tls/ca.pem")) for lab in sites.labs for node in lab.nodes}) == 1, "there is more than one CA")
    for node in west.nodes:
        with west.session(node) as session, session.cursor() as cursor:
            cursor.execute("SHOW SLAVE STATUS" if west.flavour.name == "mariadb" else "SHOW REPLICA STATUS")
            status = {column[0].partition("_")[2]: value for column, value in zip(cursor.description, cursor.fetchone())}
        check((status["Host"], status["SSL_Verify_Server_Cert"]) == (reads(east), "Yes"), f"{node.name} replicates with {status}")
    return f"longest pause at the active site {log.longest_gap(after=began):.2f} s\n{text}"


@contextlib.contextmanager
def lock_for(lab):
    """Gives a function that keeps the appliers of all nodes from the application's table, until the end of the block."""
    with contextlib.ExitStack() as stack:
        cursors = [stack.enter_context(lab.session(node)).cursor() for node in lab.nodes]
        yield lambda: [cursor.execute("FLUSH TABLES WITH READ LOCK") for cursor in cursors]


def site_of(lab):
    row = json.loads(systole(lab, 1, "--json")[1])["nodes"][0]
    return row["site"], row["site_state"], row["site_behind"]


def lag_shown(sites):
    active, standby = roles(sites)
    wait_standby(standby)
    text = says(standby, 1, f"standby site of {reads(active)}, healthy and in sync") + says(active, 1, f"The standby site, {reads(standby)}, is in sync")
    check("restart pending" not in text, f"a new standby site needs a restart: {text}")
    check(site_of(standby) == ("standby", "ok", "0") and site_of(active) == ("active", None, "0"), f"{site_of(standby)}, {site_of(active)}")
    with lock_for(standby) as lock:
        lock()
        active.sql(active.primary(), "".join(f"INSERT INTO lab.writes VALUES (-{row}, 0, '');" for row in range(1, 8)))
        standby.wait_until(lambda: site_of(standby)[2] == "7" or str(site_of(standby)), 20, "a lag of 7 transactions")
        ends(standby, 1, 1, "writes have not paused", *SWITCH, "--wait", "2")
    check(is_granted(active), "the ticket was revoked")
    return "\n" + text


def compared(sites):
    """All nodes of the standby differ alike, so none of them may be the donor."""
    active, standby = roles(sites)
    primary, first = active.primary(), standby.node(1).name
    wait_standby(standby)
    with compare.table(active, primary), writers(active):
        note = equality.expect_equal(standby)
        for node in standby.nodes:
            compare.change(standby, node.name, 11)
        text = compare.differs(standby, first, "differs from the active site", f"systole rebuild {first} --force --ssh")
        says(standby, 2, "differ from the active site in drift.orders")
        standby.node(1).run(f"systole rebuild {first} --force --ssh --yes", timeout=600, check=True)
        compare.expect_total(standby, [first], 10)
        for node in standby.nodes[1:]:
            compare.change(standby, node.name, 10)
        compare.equal(standby, first)
    standby.node(1).run(f"rm -r {standby.datadir}/.systole-damaged", check=True)
    return f"{note}\n{text}"


def there_and_back(sites):
    first, second = roles(sites)
    wait_standby(second)
    with Load(sites) as load:
        for target in (second, first):
            text = ends(target, 2, 0, "nothing is lost", *SWITCH)
            load.writes_at(target)
            wait_standby(sites.other(target))
        ends(first, 1, 0, "This site is active", *SWITCH)
        says(first, 1, "this site has become the active one", "history")
    check(load.changes() == 2, f"the writes have changed sites {load.changes()} times")
    return f"{load.note}\n{text}"


def killed(sites):
    steps = ("nearly caught up", "Revoke the ticket", "applied all of", "Grant the ticket", "replicates from this one")
    with Load(sites) as load:
        for step in steps:
            old, target = roles(sites)
            killed_at(target, 1, step, " ".join(SWITCH))
            ends(target, 2, 0, "This site is active", *SWITCH)
            load.writes_at(target)
            wait_standby(old)
    check(load.changes() == len(steps), f"the writes have changed sites {load.changes()} times")
    return load.note


def killed_and_taken_back(sites):
    active, standby = roles(sites)
    with Load(sites) as load:
        killed_at(standby, 1, "applied all of", " ".join(SWITCH))
        text = says(active, 1, "the ticket db-primary is not granted")
        check(" ".join(SWITCH[:3]) in text, text)
        ends(active, 1, 0, "This site is active", *SWITCH)
        load.writes_at(active)
        wait_standby(standby)
    check(load.changes() == 0, "the standby site has taken writes")
    return f"{load.note}\n{text}"


def held_up(active, standby, load, then, *words):
    """Runs a switch whose standby stops applying when the ticket is about to be revoked. `then` is called once the command waits for it."""
    with lock_for(standby) as lock:
        node = standby.node(1)
        words = ["sh", "-c", 'echo $$ > /run/switch; exec systole "$@"', "sh", *SWITCH, *words]
        with subprocess.Popen(node.command(words), stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as command:
            text = ""
            for line in command.stdout:
                text += line
                if "Revoke the ticket" in line:
                    lock()
                if "applied all of" in line:
                    then(node)
        check(command.returncode == 1 and "Called off" in text and "The other site is active again" in plain(text), text)
        load.writes_at(active)
    check(is_granted(active) and not is_granted(standby), "the ticket is not where it was")
    wait_standby(standby)
    return text


def called_off(sites):
    active, standby = roles(sites)
    with Load(sites) as load:
        text = held_up(active, standby, load, lambda node: None, "--wait", "8")
        text += held_up(active, standby, load, lambda node: node.run("kill -INT $(cat /run/switch)", check=True))
    check(load.changes() == 0, "the standby site has taken writes")
    return f"{load.note}\n{text}"


def cib_epoch(node):
    return int(re.search(r' epoch="(\d+)"', node.run("cibadmin --query", check=True).stdout)[1])


@contextlib.contextmanager
def replica_away(lab):
    """Unplugs a replica, and gives a node that stays. The replica returns with more changes in its CIB than the others have made."""
    stays = lab.node(lab.primary())
    away = lab.node(others(lab, stays.name)[0])
    lab.fault("unplug", away)
    says(lab, away.name, "no quorum")
    lab.wait_until(lambda: away.name not in lab.state(stays).online, 30, "the others to miss it")
    yield stays
    for number in range(cib_epoch(stays) - cib_epoch(away) + 10):
        away.run(f"crm_attribute --name edited-on-{away.name} --update {number}", check=True)
    check(away.run(TICKET + "--get-attr granted").stdout.strip() == "true", "its CIB has no ticket, so this shows nothing")
    lab.fault("clear-unplug", away)
    lab.wait_until(lambda: all(len(lab.state(node).online) == len(lab.nodes) for node in (away, stays)), 90, "the node to join", interval=1)


def wait_without_ticket(lab, load, since):
    def revoked():
        check_law(not load.applications[lab].log().times(after=since), "the old site acknowledges writes again")
        return not is_granted(lab)
    lab.wait_until(revoked, 90, "the old site to be without the ticket", interval=1)


def merged_after_switch(sites):
    old, new = roles(sites)
    wait_standby(new)
    with Load(sites) as load:
        with replica_away(old) as stays:
            ends(new, 1, 0, "nothing is lost", *SWITCH, stays.name)
            load.writes_at(new)
            switched, servers = time.monotonic(), [node.mysqld() for node in old.nodes]
        wait_without_ticket(old, load, switched)
        wait_standby(old)
        load.writes_at(new)
    check_law(load.changes() == 1, f"the writes have changed sites {load.changes()} times")
    # Where it wins, the returning node may still happen to revoke the ticket before another is promoted.
    check("edited-on-" not in stays.run("cibadmin --query", check=True).stdout, "the returning node's CIB has won the merge, with its ticket")
    check(servers == [node.mysqld() for node in old.nodes], "a server of the old site was restarted")
    return load.note


def merged_after_grant(sites):
    """The ticket is moved as booth or a person does it, and the other site is silent when the old CIB wins."""
    old, new = roles(sites)
    wait_standby(new)
    with Load(sites) as load:
        with replica_away(old) as stays:
            stays.run(TICKET + "--revoke --force && crm_resource --wait", timeout=120, check=True)
            new.wait_until(lambda: all(new.rows(node) == old.rows(stays) for node in new.nodes), 60, "the last rows")
            new.node(1).run(TICKET + "--grant --force", check=True)
            load.writes_at(new)
            switched = time.monotonic()
            old.wait_until(lambda: old.rows(stays) & set(load.applications[new].log().acked), 60, "the old site to replicate")
            sites.cut()
        old.wait_until(lambda: "edited-on-" in stays.run("cibadmin --query").stdout, 20, "the old CIB to win")
        wait_without_ticket(old, load, switched)
        sites.cut(False)
        wait_standby(old)
        check_law(not load.applications[old].log().times(after=switched), "the old site has acknowledged writes again")
        ends(old, 1, 0, "nothing is lost", *SWITCH)
        load.writes_at(old)
    return load.note


def saved_rows(lab, node):
    """Returns the ids of the rows in the binary logs that the node has saved."""
    program = lab.flavour.binlog_reader
    text = node.run(f"for file in $(find /var/lib/systole/db/set-aside-* -type f -name '*.[0-9]*'); do {program} -v $file; done", timeout=120).stdout
    return {int(row) for row in re.findall(r"(?:@1=|VALUES \()(\d+)", text)}


def rejoin(sites, old, stranded, refusal="still takes writes"):
    """Checks that the site that has returned keeps its own rows until `--rejoin`, and saves them then. refusal: of a takeover there."""
    new = sites.other(old)
    old.wait_until(lambda: "systole site --rejoin" in (text := systole(old, 1)[1]) or text, 120, "the screen to say how to go on", interval=2)
    text = systole(old, 1)[1]
    missing = set(stranded.lost(new.rows(new.primary())))
    check(missing, "the old site has nothing that the new one lacks, so this shows nothing")
    check_law(all(missing <= old.rows(node) for node in old.nodes), "the old site has given up its own transactions unasked")
    ends(new, 1, 1, "Refused", *REJOIN)
    ends(old, 1, 1, refusal, *TAKE_OVER, "--force")
    text += ends(old, 1, 0, "Done", *REJOIN)
    for node in old.nodes:
        check_law(missing <= saved_rows(old, node), f"{node.name} has not saved all of its {len(missing)} errant rows")
    wait_standby(old)
    return f"{len(missing)} rows were kept and saved\n{text}"


def cut_off(sites):
    old, new = roles(sites)
    wait_standby(new)
    ends(new, 1, 1, "the other site", *TAKE_OVER)
    ends(new, 1, 1, "still takes writes", *TAKE_OVER, "--force")
    with writers(old) as stranded, writers(new) as application:
        stranded.wait_for_ack()
        sites.cut()
        for _ in range(2):          # it counts more elections than the site that takes over
            says(old, 1, "can survive the loss of 1 node")
            ends(old, 1, 0, "is the primary now", "switchover")
        says(new, 1, "systole site --take-over")
        text = ends(new, 1, 0, "May be lost", *TAKE_OVER)
        application.wait_for_ack(timeout=60)
        stranded.wait_for_ack()
        primary = new.primary()
        sites.cut(False)
        healed = time.monotonic()
        old.wait_until(lambda: not is_granted(old) and not old.primary(), 60, "the old site to give up its ticket")
        # Pacemaker shows no primary from the start of the demotion, which lets open transactions finish.
        old.wait_until(lambda: not old.state().pending and not old.vip_node(), 60, "the demotion to end")
        ended = time.monotonic()
        old.wait_until(lambda: "--rejoin" in systole(old, 1)[1], 120, "the old site to be compared", interval=2)
        old.node(1).run(TICKET + "--grant --force", check=True)
        old.wait_until(lambda: not is_granted(old), 60, "a ticket that is granted by mistake to be revoked")
        old.node(1).run("crm_resource --wait --timeout 240s", timeout=300, check=True)      # a refused promotion restarts that server
        old.wait_until(lambda: all(old.sql(node, "DO 0", check=False).ok for node in old.nodes), 120, "the old site's servers")
        note = rejoin(sites, old, stranded.log())
        application.wait_for_ack()
    late = [round(moment - ended, 2) for moment in stranded.log().times(after=ended)]
    check_law(not late, f"the old site has acknowledged writes again, {late} s after its demotion")
    check(new.primary() == primary, "the return of the old site has moved the new site's primary")
    all_have(sites.labs, application.log())
    return f"the old site's writes ended {stranded.log().times()[-1] - healed:.1f} s after the link was back\n{text}{note}"


def destroyed(sites):
    old, new = roles(sites)
    with writers(old) as stranded:
        stranded.wait_for_ack()
        sites.cut()
        stranded.wait_for_ack(after=time.monotonic() + 1)
    wait_in_sync(old)
    old.set("reboot-after", "never")
    for node in old.nodes:
        node.power_off()
    sites.cut(False)
    with writers(new) as application:
        ends(new, 1, 0, "This site is active", *TAKE_OVER)
        application.wait_for_ack(timeout=60)
        old.set("reboot-after", "1")
        for node in old.nodes:
            node.power_on()
        old.wait_online(120)
        note = rejoin(sites, old, stranded.log())
    all_have(sites.labs, application.log())
    with Load(sites) as load:
        ends(old, 1, 0, "nothing is lost", *SWITCH)
        load.writes_at(old)
    return f"{load.note}; {note}"


def power_cycle(lab):
    for node in lab.nodes:
        lab.network.remove(node.port)
    for node in lab.nodes:
        node.power_off(powercut=True)
    for node in lab.nodes:
        node.power_on()
    lab.wait_until(lambda: all(lab.sql(node, "DO 0", check=False).ok for node in lab.nodes), 90, "the servers", interval=2)


def is_confirmed(lab):
    return any(lab.sql(node, "SELECT IS_FREE_LOCK('systole-standby')") == [["0"]] for node in lab.nodes)


def stays_without_ticket(lab, why):
    time.sleep(15)      # a node waits 10 s for an election of its own site
    check_law(not is_granted(lab), f"the site has taken its ticket {why}")


def power_cut(sites):
    active, standby = roles(sites)
    wait_standby(standby)
    with Load(sites) as load:
        sites.cut()
        power_cycle(active)
        stays_without_ticket(active, "while the other site is silent")
        standby.node(1).run(f"crm_resource --resource db-clone --meta --set-parameter target-role --parameter-value Unpromoted && {TICKET} --grant --force",
                            check=True)
        sites.cut(False)
        stays_without_ticket(active, "while the other site has one, and no primary yet")
        active.node(1).run(TICKET + "--revoke --force", check=True)
        standby.node(1).run(TICKET + "--revoke --force && crm_resource --resource db-clone --meta --delete-parameter target-role", check=True)
        active.wait_until(lambda: is_confirmed(active), 20, "the standby site to confirm")
        stays_without_ticket(active, "although a person has revoked it")
        power_cycle(active)
        load.writes_at(active)
        wait_standby(standby)
    check_law(load.changes() == 0, "the standby site has taken writes")
    return load.note


def last_node(sites):
    """The standby is a pair with a witness, and was never active. The other site is only cut off, so it must give way afterwards."""
    east, west = sites.labs
    with writers(east) as application:
        application.wait_for_ack()
    log = application.log()
    west.wait_until(lambda: not log.lost(west.rows(1)), 30, "the rows to arrive")
    sites.cut()
    west.node(2).power_off()
    says(west, 1, "Start the other database node")
    ends(west, 1, 1, "A site without its majority", *TAKE_OVER)
    ends(west, 1, 1, "A site without its majority", "force-quorum", "west2", "--yes")
    west.node(1).run(TICKET + "--grant --force", check=True)
    ends(west, 1, 1, "switch it off and name it, too", "force-quorum", "west2", "--yes")
    west.witness.power_off()
    west.wait_until(lambda: not west.state(1).quorum, 30, "the loss of quorum")
    text = ends(west, 1, 0, "west1 is the primary", "force-quorum", "west2", "west3", "--yes")
    with writers(west) as application:
        application.wait_for_ack()
    check_law(not log.lost(west.rows(1)), "rows of the other site are lost")
    sites.cut(False)
    east.wait_until(lambda: not is_granted(east) and not east.primary(), 60, "the old site to give way")
    east.wait_until(lambda: not application.log().lost(east.rows(1)), 60, "the old site to replicate")
    return f"\n{text}{systole(west, 1)[1]}"


def filtered(sites):
    _, standby = roles(sites)
    name = standby.node(2).name
    with Load(sites):
        filters.set_filter(standby, name, "lab.%")
        says(standby, 1, "may have dropped rows")
        filters.set_filter(standby, name, "")
        says(standby, 1, f"systole rebuild {name}")
        screen = systole(standby, 1)[1]
        check("--rejoin" not in screen, f"the site is said to have transactions of its own: {screen}")
        ends(standby, 1, 0, "", "rebuild", name, "--yes")
        wait_standby(standby)
    return f"\n{screen}"


SET_UP = "a standby site is set up by the command, which is killed once, without an outage"
TESTS = [("a setup of a standby site that would do harm is refused", setup_refused),
         (SET_UP, set_up),
         ("the standby site is shown as healthy, with its lag", lag_shown),
         ("a standby site is compared with the active site, and a node that differs is rebuilt", compared),
         ("a standby node that had a replication filter needs a rebuild", filtered),
         ("sites are switched there and back", there_and_back),
         ("a switch of sites is killed at each step, and run again", killed),
         ("a switch of sites that was killed is taken back at the old site", killed_and_taken_back),
         ("a switch of sites is called off", called_off),
         ("a site that was cut off returns with its ticket, after more elections", cut_off),
         ("a site that was switched off returns, rejoins, and is made active again", destroyed)]
# Fencing would reboot the node that is away, and it would forget the ticket.
UNFENCED_TESTS = [("the active site comes back from a power cut, once the other confirms that it is the standby", power_cut),
                  ("a returning node's CIB does not undo a switch of sites", merged_after_switch),
                  ("a returning node's CIB does not undo the move of a ticket by hand", merged_after_grant)]


def unfenced_up(sites, options, **kind):
    up(sites, options, **kind)
    ready(sites.east)
    says(sites.west, 1, "can survive the loss of 1 node")
    ends(sites.west, 1, 0, "Done", *standby_of(sites.west, sites.east))


def groups(options):
    return [driver.Group(TESTS, lambda sites: up(sites, options, fenced=True), needed=[SET_UP], after_failure=driver.AfterFailure.STOP, name="two-sites",
                         lab=Sites),
            driver.Group(UNFENCED_TESTS, lambda sites: unfenced_up(sites, options), after_failure=driver.AfterFailure.STOP, name="two-sites-unfenced",
                         lab=Sites),
            driver.Group([("the last node of a standby site takes over", last_node)], lambda sites: unfenced_up(sites, options, witness=True),
                         name="two-sites-last-node", lab=Sites)]
