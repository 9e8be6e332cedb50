"""Rented machines: nodes in three subnets, where only a provider's API moves the address, by on_role_change or by an address agent."""
import os
import select
import signal
import time

import driver
from commandkit.ask import plain, systole
from commandkit.setup import bring_credentials, with_form
from labkit import process
from labkit.paths import PROJECT
from labkit.resources import LAB_CNF, SOCKET
from labkit.shell import read_text
from suite import Lab, Trial, check

from .provider import TOKEN, Provider

EXAMPLE = "/etc/systole/example"
PROGRAM = "/etc/systole/on-role-change"
CALLS = "/var/log/calls"
AGENT = "/usr/lib/ocf/resource.d/lab/aws-vpc-move-ip"
# Around the manual's example. A file makes the calls of one role fail, and another has a call leave a process in a session of its own.
WRAPPER = f"""#!/bin/sh
[ ! -e /run/fail-$1 ] || {{ echo "no $1 today" >&2; exit 3; }}
[ ! -e /run/spawn ] || setsid -f sleep 600
echo "$*" >> {CALLS}
exec {EXAMPLE} "$@"
"""


class CloudLab(Lab):
    provider = None

    def down(self):
        if self.provider:
            self.provider.close()
            self.provider = None
        super().down()


def replaced(text, old, new):
    check(old in text, f"the example has no {old}")
    return text.replace(old, new)


def put(node, path, text, mode="755"):
    node.run(f"mkdir -p {os.path.dirname(path)} && cat > {path} && chmod {mode} {path}", stdin=text, check=True)


def install(lab):
    """The example loses its own time limit, so that Systole's is tested."""
    text = read_text(PROJECT + "/doc/examples/on-role-change")
    for old, new in (("https://api.provider.example/v1", lab.provider.url), ("10.0.200.50", lab.vip), ("--max-time 10 ", "")):
        text = replaced(text, old, new)
    for node in lab.nodes:
        put(node, EXAMPLE, text)
        put(node, PROGRAM, WRAPPER)
        put(node, "/etc/systole/provider-headers", f"Authorization: {TOKEN}\n", "600")


def setup(lab, address, *more):
    parameters = f"binary={lab.flavour.daemon} config={LAB_CNF} socket={SOCKET} sandbox=false on_role_change={PROGRAM}"
    code, text = systole(lab, "node1", "setup", "--apply", "--fencing", "none", "--address", address, "--parameters", parameters, *more)
    return code, plain(text)


def screen(lab, node, *arguments):
    return plain(systole(lab, node, *arguments)[1])


def checked(lab, node):
    """Returns a whole answer of `systole check`, which gives up after some seconds on a busy machine."""
    texts = []
    lab.wait_until(lambda: texts.append(screen(lab, node, "check")) or "checks passed" in texts[-1] or texts[-1], 60, "a whole check")
    return texts[-1]


def crm_mon(lab):
    return lab.on_live_node(["crm_mon", "-1", "-A"]).stdout


def calls(lab, node):
    return lab.node(node).run(["cat", CALLS]).stdout.splitlines()


def replica(lab):
    primary = lab.primary()
    return next(node.name for node in lab.nodes if node.name != primary)


def wait_for(lab, look, words, there=True):
    lab.wait_until(lambda: (words in (text := look())) == there or text or False, 30, f"{words!r} to be {'shown' if there else 'gone'}")


def wait_ready(lab):
    lab.wait_settled(120, failures_ok=True)
    wait_for(lab, lambda: screen(lab, "node1"), "can survive")
    lab.provider.released.clear()
    return len(lab.provider.requests)


def begin(lab):
    lab.provider = Provider(lab)
    with_form(lab)
    code, text = setup(lab, f"{lab.vip}/32 eth0")
    check(code == 1 and f"{PROGRAM} is not there" in text, text)
    install(lab)
    code, text = setup(lab, f"{lab.vip}/24")
    check(code == 1 and f"--address '{lab.vip}/32 INTERFACE'" in text, text)
    code, text = setup(lab, f"{lab.vip}/32 ens5")
    check(code == 1 and "there is no interface ens5" in text and "eth0" in text, text)
    setup(lab, f"{lab.vip}/32 eth0")        # writes the passwords, and asks for their copies
    bring_credentials(lab)
    code, text = setup(lab, f"{lab.vip}/32 eth0")
    check(code == 0, text)
    primary = lab.wait_settled(180, failures_ok=True)
    lab.set_up_application()
    with lab.start_writers() as application:
        application.wait_for_ack(timeout=60)
    wait_ready(lab)
    (node, epoch, _), = lab.provider.requests
    check(node == primary and calls(lab, primary)[-1] == f"primary {primary} {epoch} db" and epoch > 0, f"{calls(lab, primary)}")
    check([call.split()[:2] for call in calls(lab, replica(lab))] == [["replica", replica(lab)]], f"{calls(lab, replica(lab))}")
    text = checked(lab, replica(lab))
    check("on_role_change" not in text and "db, virtual IP" not in text, text)


def switch_over(lab, *said):
    code, text = systole(lab, "node1", "switchover", "--to", replica(lab))
    check(code == 0 and all(words in plain(text) for words in said), text)


def moves(fault, answers=()):
    """Returns a test of a failover or a switchover under writes, whose first requests get these answers."""
    def test(lab):
        since = wait_ready(lab)
        lab.provider.next = list(answers)
        with Trial(lab, expect_move=True) as trial:
            fault(lab, trial.before)
        lab.provider.released.set()
        got = lab.provider.answers_to(trial.after, since)
        check(got == [*answers, "ok"] and lab.provider.holder == trial.after, f"{lab.provider.requests[since:]}")
        check(calls(lab, trial.before)[-1].startswith("replica "), f"{calls(lab, trial.before)}")
        return trial.note
    return test


def planned(lab, _primary):
    switch_over(lab, "on_role_change has succeeded there")
    check(lab.provider.holder == lab.primary(), "the command has ended before the address moved")


def power_loss(lab, primary):
    lab.fault("kill-node", primary)


def power_loss_into_hang(lab, primary):
    """A client without a timeout is told, although its first resets were sent while the route still led to the dead node."""
    waiter, since = lab.start_waiter(), len(lab.provider.requests)
    try:
        for node in lab.nodes:
            node.run(["touch", "/run/spawn"], check=True)
        lab.fault("kill-node", primary)
        lab.wait_until(lambda: len(lab.provider.requests) > since, 60, "the new primary's request")
        new = lab.node(lab.provider.requests[since][0])
        first = set(new.processes("curl")) | {one for one in new.processes("sleep") if "600" in read_text(f"/proc/{one[0]}/cmdline", "")}
        check(len(first) == 2, f"the program has the processes {first}")
        wait_for(lab, lambda: screen(lab, new.name), f"Clients may not reach {new.name} yet: on_role_change is still running")
        lab.wait_until(lambda: lab.provider.holder == new.name, 40, "the second request")
        check(not first & set(new.processes("curl", "sleep")), "the program's children have outlived its time limit")
        check(select.select([waiter.stdout], [], [], 30)[0], "the client that waits is not told")
    finally:
        waiter.kill()
        for node in lab.live_nodes():
            node.run(["rm", "-f", "/run/spawn"])


def failing_primary(lab):
    """Makes a replica the primary while the provider refuses it. Returns its name."""
    wait_ready(lab)
    target = replica(lab)
    lab.expect_failure(target)
    lab.provider.refused = {target}
    lab.move(target)
    lab.wait_until(lambda: lab.primary() == target, 60, f"{target} to be promoted")
    lab.clear()
    lab.wait_until(lambda: lab.provider.requests[-1][::2] == (target, "fail"), 30, "a request to fail")
    return target


def workers_kill(lab, node, *names):
    found = lab.node(node).processes(*names)
    check(len(found) >= len(names), f"{node} has {found} for {names}")
    for one in found:
        process.send(one, signal.SIGKILL)


def failure_is_shown(lab):
    target = failing_primary(lab)
    said = "on_role_change (primary) failed: exit status 22:"
    for look in (lambda: screen(lab, replica(lab)), lambda: " ".join(crm_mon(lab).split())):
        wait_for(lab, look, said)
        wait_for(lab, look, "the quota is exceeded")
    wait_for(lab, lambda: screen(lab, replica(lab), "check", "--json"), "on-role-change-failed")
    workers_kill(lab, target, "systole-hook", "systole-rehook")
    lab.provider.refused = set()
    lab.wait_until(lambda: lab.provider.holder == target, 30, "the address to move")
    wait_for(lab, lambda: screen(lab, replica(lab)), "on_role_change", there=False)
    wait_for(lab, lambda: crm_mon(lab), "db-hook", there=False)
    check(lab.primary() == target and "fail-count" not in lab.on_live_node(["cibadmin", "-Q", "-o", "status"]).stdout, "an action has failed")


def never_takes_back(lose, find):
    """Returns a test of a primary that is still trying when it is lost. It can reach the provider, which would obey."""
    def test(lab):
        old = failing_primary(lab)
        others = [node.name for node in lab.nodes if node.name != old]
        lose(lab, old)
        lab.wait_until(lambda: (new := lab.state(others[0]).promoted("db")) in others and lab.provider.requests[-1][::2] == (new, "ok"),
                       60, "another node to get the address")
        since = len(lab.provider.requests)
        lab.provider.refused = set()
        find(lab, old)
        wait_ready(lab)
        check(not lab.provider.answers_to(old, since) and lab.provider.holder == lab.primary() != old, f"{lab.provider.requests[since:]}")
    return test


def cut_off(lab, old):
    for node in lab.nodes:
        if node.name != old:
            lab.fault("block-peer", old, node.name)


def rejoin(lab, old):
    time.sleep(10)      # longer than the longest pause between two attempts
    for node in lab.nodes:
        if node.name != old:
            lab.fault("clear-block-peer", old, node.name)


def pause_between_attempts(lab, old):
    """The fifth failure is followed by a pause of 8 s. A call that is under way cannot be called back: late_request has that."""
    since = len(lab.provider.requests)
    lab.wait_until(lambda: len(lab.provider.answers_to(old, since)) >= 4, 30, "four more attempts", interval=0.05)
    lab.wait_until(lambda: not lab.node(old).processes("curl"), 5, "the attempt to end", interval=0.05)
    lab.fault("pause", old)


def resume_cut_off(lab, old):
    """The pause before its next attempt is over when it wakes, and its Corosync still believes in the quorum."""
    address = lab.node(old).address
    lab.network.drop("cut", [f"ip saddr {address} meta l4proto udp", f"ip daddr {address} meta l4proto udp"])
    time.sleep(8)
    lab.fault("clear-pause", old)
    time.sleep(5)
    lab.network.drop("cut", [])


def late_request(lab):
    since = wait_ready(lab)
    lab.provider.next, old = ["hang"], replica(lab)
    lab.move(old)
    lab.wait_until(lambda: lab.provider.answers_to(old, since) == ["hang"], 60, "the request that hangs")
    lab.clear()
    wait_ready(lab)
    switch_over(lab)
    new = lab.primary()
    check(not lab.node(old).processes("curl"), "the call of the old primary still runs")
    lab.provider.lands = True
    lab.provider.released.set()
    lab.wait_until(lambda: lab.provider.holder == old, 5, "the late request to take effect", interval=0.01)
    lab.provider.lands = False
    lab.wait_until(lambda: lab.provider.holder == new, 60, "the primary to call again")


def stop_keeps_call(lab):
    wait_ready(lab)
    node = lab.node(replica(lab))
    node.run(["touch", "/run/fail-stopped"], check=True)
    node.run(["crm_standby", "--node", node.name, "--update", "on"], check=True)
    wait_for(lab, lambda: screen(lab, lab.primary()), f"{node.name}: on_role_change (stopped) failed: exit status 3: no stopped today")
    workers_kill(lab, node, "systole-hook")
    node.run(["rm", "/run/fail-stopped"], check=True)
    lab.wait_until(lambda: calls(lab, node)[-1].startswith(f"stopped {node.name} "), 30, "the call for the stop")
    wait_for(lab, lambda: screen(lab, lab.primary()), "on_role_change", there=False)
    node.run(["crm_standby", "--node", node.name, "--delete"], check=True)


def parameter_set(lab, value):
    lab.on_live_node(["crm_resource", "--resource", "db", *(["--set-parameter", "on_role_change", "--parameter-value", value] if value
                                                            else ["--delete-parameter", "on_role_change"])])


def only_roots_file(lab):
    wait_ready(lab)
    servers, other, bad = [node.mysqld() for node in lab.nodes], "/opt/site/on-role-change", lab.node(replica(lab))
    for node in lab.nodes:
        put(node, other, '#!/bin/sh\necho "$1" > /run/other\n')
    bad.run(["chown", "mysql", "/opt/site"], check=True)
    parameter_set(lab, other)
    said = "others than root can write to the directory /opt/site"
    wait_for(lab, lambda: screen(lab, lab.primary()), said)
    check(f"db, on_role_change: {said}" in (text := checked(lab, bad.name)), text)
    wait_for(lab, lambda: screen(lab, bad.name, "switchover", bad.name, "--dry-run"), f"clients might not reach {bad.name} as the primary")
    check(not bad.run(["test", "-e", "/run/other"]).ok, "it has run a file that mysql could have replaced")
    bad.run(["chown", "root", "/opt/site"], check=True)
    for node in lab.nodes:
        wait_for(lab, lambda node=node: node.run(["cat", "/run/other"]).stdout, "primary" if node.name == lab.primary() else "replica")
    parameter_set(lab, None)
    wait_for(lab, lambda: screen(lab, bad.name, "check"), "something must move that route")
    check([node.mysqld() for node in lab.nodes] == servers, "a change of the parameter has restarted a server")


def agent_takes_over(lab):
    parameter_set(lab, None)
    for node in lab.nodes:
        put(node, AGENT, read_text(os.path.dirname(__file__) + "/provider-agent"))
    pairs = "".join(f'<nvpair id="vip-{name}" name="{name}" value="{value}"/>' for name, value in (("ip", lab.vip), ("url", lab.provider.url)))
    lab.on_live_node(["cibadmin", "--replace", "--scope", "resources", "--xml-text",
                      f'<primitive id="vip" class="ocf" provider="lab" type="aws-vpc-move-ip"><instance_attributes id="vip-i">{pairs}'
                      '</instance_attributes><operations><op id="vip-m" name="monitor" interval="5s" timeout="20s"/></operations></primitive>'])
    text = checked(lab, "node1")
    check("may take the address back" in text and "arp_count_refresh" not in text and "resources without fencing" not in text, text)
    lab.on_live_node(["crm_attribute", "--name", "no-quorum-policy", "--update", "stop"])
    check("no-quorum-policy" not in (text := checked(lab, "node1")), text)
    lab.cleanup()
    since = wait_ready(lab)
    wait_for(lab, lambda: screen(lab, "node1"), f"The virtual IP {lab.vip} is on {lab.primary()}.")
    lab.provider.next = ["fail", "fail"]
    with Trial(lab, expect_move=True) as trial:
        lab.expect_failure(replica(lab))        # of the address's start
        switch_over(lab, "The address has followed")
        check(lab.provider.holder == lab.primary(), f"the command has ended before the address moved: {lab.provider.requests[since:]}")
    return trial.note


def agent_cannot_start(lab):
    lab.cleanup()
    with Trial(lab) as trial:
        target = failing_primary(lab)
        lab.wait_until(lambda: lab.primary() not in (None, target), 60, "the primary to hand over")
        wait_for(lab, lambda: screen(lab, "node1"), f"the virtual IP {lab.vip} cannot run on this node: its start fails")
        lab.provider.refused = set()
    lab.cleanup()
    return trial.note


def groups(options):
    tests = [
        ("a switchover moves the address by the provider's API", moves(planned)),
        ("a switchover, when the API fails twice", moves(planned, ["fail", "fail"])),
        ("a switchover, when the API hangs", moves(planned, ["hang"])),
        ("a failover moves the address by the provider's API", moves(power_loss)),
        ("a failover, when the API fails twice", moves(power_loss, ["fail", "fail"])),
        ("a failover, when the API hangs: the program's children end, and old connections are reset", moves(power_loss_into_hang, ["hang"])),
        ("a program's failure is shown until it succeeds, and a killed worker loses no call", failure_is_shown),
        ("a primary that is cut off does not take the address back", never_takes_back(cut_off, rejoin)),
        ("nor does a primary that was paused between two attempts", never_takes_back(pause_between_attempts, resume_cut_off)),
        ("a request of the old primary that takes effect late is corrected", late_request),
        ("the call for a stop outlives the agent and a killed worker", stop_keeps_call),
        ("only a file that root alone can write is run, and a new one needs no restart", only_roots_file),
        ("check, status and switchover know a provider's address agent", agent_takes_over),
        ("a primary on which that agent cannot start hands over", agent_cannot_start),
    ]
    return [driver.Group(tests, driver.lab_up(options, routed=True), name="cloud", lab=CloudLab,
                         start=("setup makes a cluster of nodes in three subnets", begin), needs={tests[-1][0]: {tests[-2][0]}},
                         after_failure=driver.AfterFailure.STOP)]
