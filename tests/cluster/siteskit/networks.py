"""`systole setup` behind firewalls, and with a network for replication. What needs pcs and systemd is in machineskit/networks.py."""
import contextlib

import driver
from suite import Trial, check
from commandkit.ask import plain, says, systole
from durabilitykit.look import wait_whole
from labkit.install import install
from labkit.resources import LAB_CNF, SOCKET
from upkeepkit import ssh

RULES = """table inet site {{ chain input {{ type filter hook input priority 0; policy drop;
    iif lo accept; ct state established,related accept; meta l4proto 58 accept; tcp dport 22 accept; {rules};
}}; }}"""
NEEDED = "tcp dport { 2224, 3306 } accept; udp dport { 5405, 5406 } accept"
ALL_THAT_SETUP_CHANGES = "cat /etc/systole/credentials; ls -R /etc/systole-tls /etc/corosync /run/systole-ports; cibadmin --query --scope resources; :"


def firewall_set(node, rules):
    """Drops all that comes in, but for ssh, answers, and what the rules accept."""
    node.run("nft -f -", stdin="add table inet site; delete table inet site\n" + RULES.format(rules=rules), check=True)


@contextlib.contextmanager
def firewall(nodes, rules):
    for node in nodes:
        firewall_set(node, rules)
    try:
        yield
    finally:
        for node in nodes:
            node.run("nft delete table inet site")


def second_network(lab):
    """Returns the first three numbers of the second network."""
    return lab.network.subnet.replace("10.77.", "10.78.")


def second_address(node):
    return f"{second_network(node.lab)}.{10 + node.number}"


def setup(lab, code, *words):
    status, text = systole(lab, 1, "setup", "--fencing", "none", "--address", f"{lab.vip}/24", "--nodes", "node1 node2 node3",
                           "--parameters", f"binary={lab.flavour.daemon} config={LAB_CNF} socket={SOCKET}", *words)
    check(status == code, f"setup ended with {status}: {text}")
    return plain(text)


def refusal(lab, *words):
    before = [node.run(ALL_THAT_SETUP_CHANGES).stdout for node in lab.nodes]
    text = setup(lab, 1, "--apply", *words)
    check("nothing has changed" in text and before == [node.run(ALL_THAT_SETUP_CHANGES).stdout for node in lab.nodes], f"it has changed something: {text}")
    return text


def has(text, *wanted, without=()):
    check(all(one in text for one in wanted) and not any(one in text for one in without), f"it was to say {wanted}, and not {without}: {text}")
    return text


def machines_up(lab, options, **kind):
    install(["dropbear-bin", "openssh-client"])
    lab.up(server=options.server, in_memory=True, **kind)
    ssh.admit(lab)
    for node in lab.nodes:
        node.run(f"ip address add {second_address(node)}/24 dev eth0" + ("" if lab.facts["in_cluster"] else "; rm /etc/corosync/corosync.conf"), check=True)


def nothing_closed(lab):
    has(setup(lab, 0, "--dry-run", "--ssh"), "Create the cluster", without=["closed", "tried"])


def only_ssh_and_server(lab):
    with firewall(lab.nodes, "tcp dport 3306 accept"):
        has(refusal(lab), "TCP 2224 (pcsd) is closed on node2, node3 for packets from node1.", "only TCP ports were tried", without=["UDP"])
        return has(refusal(lab, "--ssh"), "TCP 2224 (pcsd) is closed on node1, node2, node3", "UDP 5405 (Corosync) is closed on node1, node2, node3",
                   "firewall", without=["TCP 3306"])


def each_kind_of_refusal(lab):
    for verdict in ("drop", "reject", "reject with icmpx admin-prohibited", "reject with tcp reset"):
        with firewall([lab.node(2)], f"tcp dport 3306 {verdict}; accept"):
            has(refusal(lab, "--ssh"), "TCP 3306 (replication and copies) is closed on node2 for packets from node1, node3.", without=["UDP", "2224"])


def one_direction(lab):
    source = f"{'ip6' if lab.facts['ipv6'] else 'ip'} saddr {lab.node(3).ring_address}"
    with firewall([lab.node(1)], f"{source} udp dport 5405 reject; accept"):
        has(refusal(lab, "--ssh"), "UDP 5405 (Corosync) is closed on node1 for packets from node3.", without=["TCP"])
        has(setup(lab, 0, "--dry-run", "--ssh", "--skip-ports"), "Create the cluster", without=["closed"])


def only_notes(lab):
    with firewall(lab.nodes, NEEDED):
        return has(setup(lab, 0, "--dry-run", "--ssh"), "Note: UDP 3306", "Note: free TCP ports are closed", "Create the cluster")


def second_link(lab):
    network = second_network(lab)
    with firewall([lab.node(3)], "udp dport 5406 drop; accept"):
        has(refusal(lab, "--ssh", "--second-link", f"{network}.0/24"), f"UDP 5406 (Corosync) is closed on node3 ({network}.13)")
    has(refusal(lab, "--ssh", "--second-link", f"{network}.{{11,13,12}}"), f"node2: {network}.13 is not an address of that machine")
    has(refusal(lab, "--ssh", "--second-link", "10.79.0.0/24"), "node1: it has no address in 10.79.0.0/24")
    has(refusal(lab, "--ssh", "--second-link", "10.0.0.0/8"), "several addresses")
    has(refusal(lab, "--ssh", "--second-link", f"{lab.network.subnet}.0/24"), "on the first link already")


def replication_network(*words):
    def test(lab):
        """The server's port is open only on the second network and the virtual IP, so nothing can replicate over the first."""
        network = second_network(lab) + ".0/24"
        for node in lab.nodes:
            firewall_set(node, f"udp dport 5405 accept; ip daddr {{ {network}, {lab.vip} }} tcp dport 3306 accept")
        has(refusal(lab, "--ssh", *words), "TCP 3306 (replication and copies) is closed")
        has(setup(lab, 0, "--apply", "--ssh", "--replication-network", network, *words), "is the primary")
        lab.wait_settled(180, failures_ok=True)
        lab.set_up_application()
        primary = lab.node(wait_whole(lab))
        sources = {lab.sql(node, "SHOW SLAVE STATUS")[0][1] for node in lab.nodes if node != primary}
        check(sources == {second_address(primary)}, f"they replicate from {sources}")
        check('value="verify"' in primary.run("cibadmin --query --scope resources").stdout, "the certificates are not verified")
        has(plain(says(lab, 1, "The cluster can survive the loss of 1 node")), without=["certificate"])
    return test


def fails_over(lab):
    with Trial(lab, expect_move=True) as trial:
        lab.fault("kill-mysqld", trial.before)
    return trial.note


def backup_names_replica(lab):
    primary = wait_whole(lab)
    code, text = systole(lab, primary, "backup", "/var/tmp/behind-a-firewall")
    check(code == 1, text)
    replica = has(plain(text), "firewall", "run it on node").rpartition("run it on ")[2][:len("node1")]
    code, there = systole(lab, replica, "backup", "/var/tmp/behind-a-firewall")
    check(code == 0, there)
    return plain(text)


def groups(options):
    closed = [("open ports on which nothing listens are not named", nothing_closed),
              ("with only ssh and the server's port open, setup names the others and changes nothing", only_ssh_and_server),
              ("a port that is closed for one node only is named", one_direction)]
    yield driver.Group([*closed, ("a port is closed whether the firewall drops or rejects", each_kind_of_refusal),
                        ("ports that the cluster can do without are notes", only_notes),
                        ("the addresses and the port of a second link are checked", second_link)],
                       lambda lab: machines_up(lab, options, in_cluster=False), name="ports")
    yield driver.Group([(f"{title}, with IPv6", test) for title, test in closed],
                       lambda lab: machines_up(lab, options, in_cluster=False, ipv6=True), name="ports-ipv6")
    yield driver.Group(driver.for_server(options, [("a backup that a firewall stops says where to run it", backup_names_replica, "mariadb"),
                                                   ("a failover over the network for replication loses nothing", fails_over)]),
                       lambda lab: machines_up(lab, options), ("setup gives each node its replication address and a certificate for it", replication_network()),
                       name="replication-network")
    if options.server == "mariadb":
        yield driver.Group([("crmsh gives each node its replication address, too", replication_network("--crmsh"))],
                           lambda lab: machines_up(lab, options), name="replication-network-crmsh")
