"""A cluster for which nobody has made a certificate or a password."""
import re
import time

from suite import Trial, check, check_law
from commandkit.ask import plain, says, systole
from durabilitykit.look import others, set_parameters, wait_whole
from labkit.resources import CREDENTIALS, LAB_CNF
from rejoinkit.purge import standby
from standalonekit import safe
from upkeepkit.certificates import THEIRS, issue, presented, servers
from upkeepkit.command import ends
from upkeepkit.restarts import restarted

from .look import DIRECTORY, expect_only_nodes_read, expect_replication, wait_demanded

EMPTY_PASSWORDS = f"sed -i -e '/^.site/,$d' -e 's/^password=.*/password=/' {CREDENTIALS}"
FOLLOWED_S = 35     # by then a node has brought its list of addresses up to date
SECRETS = f"cat {CREDENTIALS} {DIRECTORY}/ca.pem {DIRECTORY}/ca-key.pem"


def start(lab, prepare):
    for node in lab.nodes:
        node.run(prepare, check=True)
    lab.resource()
    lab.wait_settled(90, failures_ok=True)
    lab.set_up_application()


def all_agree(lab):
    return len({node.run(SECRETS).stdout for node in lab.nodes}) == 1


def derived(lab):
    start(lab, EMPTY_PASSWORDS)
    check(all_agree(lab), "the nodes have different passwords or CAs")
    expect_replication(lab, verified=True, certified=True)
    wait_demanded(lab, True)
    for node in lab.nodes:
        check_law(not node.run(f"setpriv --reuid mysql --regid mysql --clear-groups cat {DIRECTORY}/ca-key.pem").ok, "the server can read the CA's key")
        check_law(not node.run(f"setpriv --reuid nobody --regid nogroup --clear-groups cat {DIRECTORY}/client.pem").ok, "anybody can be a node")
    said = plain(systole(lab, 1)[1])
    check(not re.search("encrypt|verif|certificate|restart", said), said)


def renewed(lab):
    """The primary's certificate is about to end, and the cluster gets another address."""
    node = lab.node(wait_whole(lab))
    before = servers(lab)
    with Trial(lab, expect_move=False):
        node.run(f"cp {DIRECTORY}/ca.pem {THEIRS}/ours.pem; cp {DIRECTORY}/ca-key.pem {THEIRS}/ours.key", check=True)
        shown = presented(lab, node)
        issue(node, "ours", days=10)
        lab.wait_until(lambda: node.run(f"openssl x509 -in {DIRECTORY}/cert.pem -checkend 100000000").ok and presented(lab, node) != shown, 15,
                       "the server to present a renewed certificate")
        lab.on_live_node("pcs resource create other ocf:heartbeat:IPaddr2 ip=192.0.2.7 nic=lo --disabled")
        verify = f"openssl s_client -starttls mysql -connect localhost:3306 -CAfile {DIRECTORY}/ca.pem -verify_ip 192.0.2.7 -verify_return_error"
        lab.wait_until(lambda: all(one.run(verify + " < /dev/null").ok for one in lab.nodes), 20, "the certificates to name the address")
        lab.on_live_node("pcs resource delete other")
    check(servers(lab) == before, "a server was restarted")


def joins(lab):
    """A new machine takes a replica's place after Corosync's key has changed, so it derives other secrets than the cluster has."""
    new = lab.node(others(lab, wait_whole(lab))[0])
    with Trial(lab, expect_move=False):
        lab.expect_restart(new)
        standby(lab, new.name, True)
        for node in lab.nodes:
            node.run("echo another key of at least thirty-two characters > /etc/corosync/authkey", check=True)
        new.run(f"find {lab.datadir} -mindepth 1 -delete; rm -r {DIRECTORY} /var/lib/systole/db /run/systole/db; {EMPTY_PASSWORDS}", check=True)
        standby(lab, new.name, False)
        lab.wait_until(lambda: all_agree(lab), 45, "the new node to have the cluster's secrets")
        wait_whole(lab)
    expect_replication(lab, verified=True, certified=True)
    secrets = [*re.findall("password=(.+)", new.run(SECRETS).stdout), new.run(f"tail -3 {DIRECTORY}/ca-key.pem | head -1").stdout.strip()]
    for node in lab.nodes:
        found = node.run("grep -rlFf - /var/log/pacemaker /var/log/corosync /var/log/mysql /var/lib/pacemaker", stdin="\n".join(secrets)).stdout
        check_law(not found, f"a secret is in {found}")


def switched_off_and_on(lab):
    """The first time all servers restart at once to switch it off, and the second time one after the other."""
    set_parameters(lab, tls="false")
    expect_replication(lab, verified=False, certified=False, encrypted=False)
    set_parameters(lab, tls="verify")
    wait_demanded(lab, True)
    restarted(lab, "--set", "tls=false")
    expect_replication(lab, verified=False, certified=False, encrypted=False)
    expect_only_nodes_read(lab)


def survives(lab):
    """The primary's machine dies, and comes back. The limit to the nodes' addresses must keep none of them out, and must hold afterwards."""
    with Trial(lab, expect_move=True) as trial:
        lab.fault("kill-node", trial.before)
    expect_only_nodes_read(lab)


def own_certificate(lab):
    """Clients may rely on the certificate in the option file, so it stays."""
    for node in lab.nodes:
        issue(node, "company", to="/etc/mysql/own")
    start(lab, f"printf '[mysqld]\\nssl_cert = /etc/mysql/own/cert.pem\\nssl_key = /etc/mysql/own/key.pem\\n' >> {LAB_CNF}")
    expect_replication(lab, verified=False, certified=True)
    for node in lab.nodes:
        node.run(f"openssl s_client -starttls mysql -connect {node.name}:3306 -CAfile {THEIRS}/company.pem -verify_return_error < /dev/null", check=True)
    says(lab, 1, "is not verified, because it has a certificate of its own")
    wait_demanded(lab, True)


def revocation_list(lab):
    """The server would refuse the nodes' client certificates, whose CA has no list."""
    issue(lab.node(1), "company", to="/var/tmp")
    lab.node(1).run(f"""cd {THEIRS}; : > index; printf '[ca]\\ndefault_ca = ca\\ndatabase = index\\n' > ca.cnf
        openssl ca -config ca.cnf -gencrl -crldays 30 -md sha256 -cert company.pem -keyfile company.key -out company.crl""", check=True)
    start(lab, f"cp {THEIRS}/company.crl {THEIRS}/company.pem /etc/mysql; "
               f"printf '[mysqld]\\nssl_ca = /etc/mysql/company.pem\\nssl_crl = /etc/mysql/company.crl\\n' >> {LAB_CNF}")
    expect_replication(lab, verified=False, certified=False)
    says(lab, 1, "because the server has ssl_crl")
    expect_only_nodes_read(lab)


def without_key(lab):
    for node in lab.nodes:
        node.run("sed -i -E 's/(crypto_(cipher|hash)): .*/\\1: none/' /etc/corosync/corosync.conf", check=True)
    lab.node(1).run("corosync-cfgtool -R", check=True)
    start(lab, "true")
    expect_replication(lab, verified=False, certified=False)
    says(lab, 1, "is not verified, because Corosync has no key")
    expect_only_nodes_read(lab)
    survives(lab)


def limited(lab):
    lab.resource(tls="false")
    lab.wait_settled(90, failures_ok=True)
    lab.set_up_application()
    expect_only_nodes_read(lab)


def connects_from(lab, name, address):
    """Has a replica reconnect from an address of its own, as the kernel does with a virtual IP of IPv6."""
    primary = lab.node(lab.primary())
    lab.node(name).run(f"ip route replace {primary.address} dev eth0 src {address}", check=True)
    for (session,) in lab.sql(primary, "SELECT id FROM information_schema.processlist WHERE command LIKE 'Binlog Dump%'"):
        lab.sql(primary, f"KILL {session}")
    hosts = "SELECT host FROM information_schema.processlist WHERE command LIKE 'Binlog Dump%'"
    lab.wait_until(lambda: address in str(found := lab.sql(primary, hosts)) or found, 5, f"{name} to connect from {address}")


def other_addresses(lab):
    first, second = others(lab, wait_whole(lab))
    network = lab.node(first).address.rpartition(".")[0]
    lab.node(first).run(f"ip address add {network}.61/24 dev eth0", check=True)
    connects_from(lab, first, f"{network}.61")
    lab.on_live_node(f"pcs resource create reads ocf:heartbeat:IPaddr2 ip={network}.62 cidr_netmask=24 --disabled && "
                     f"pcs constraint location reads prefers {second} && pcs resource enable reads --wait=60", timeout=90)
    connects_from(lab, second, f"{network}.62")
    lab.on_live_node("pcs resource delete reads", timeout=90)


def lost_node_returns(lab):
    survivor = wait_whole(lab)
    lost = others(lab, survivor)
    for name in lost:
        lab.node(name).power_off()
    lab.wait_until(lambda: "majority is lost" in plain(systole(lab, survivor)[1]), 30, "the survivor to know that it is alone")
    ends(lab, survivor, 0, "is the primary", "force-quorum", *lost, "--yes")
    time.sleep(FOLLOWED_S)
    for name in lost:
        lab.node(name).power_on()
    lab.wait_until(lambda: all(lab.node(name).run("test -e /var/lib/systole/db/lost").ok for name in lost), 30, "the lost nodes to learn that they are")


def yassl(lab):
    start(lab, EMPTY_PASSWORDS)
    expect_replication(lab, verified=False, certified=False, encrypted=False)
    says(lab, 1, "is not encrypted, because this server has yaSSL")
    expect_only_nodes_read(lab)
    survives(lab)


FIRST = ("the nodes derive their passwords and their CA, and verify each other", derived)
TESTS = [*safe.TESTS[:2],
         ("a certificate is renewed before its end, and for a new address, without a restart", renewed),
         ("a node that joins after a change of Corosync's key gets the cluster's secrets", joins),
         ("TLS is switched off and on without a step for the accounts", switched_off_and_on)]
NEXT_BEST = [("a certificate in the option file stays, and replication is encrypted", own_certificate),
             ("with a revocation list, replication is encrypted", revocation_list),
             ("without a key of Corosync, replication is encrypted", without_key)]
LIMITED = [("a replica may connect from a new address, and from a virtual IP", other_addresses),
           ("a node that was declared lost is let in to learn that", lost_node_returns)]
YASSL = [("a server with yaSSL replicates without TLS, admits only nodes, and systole says so", yassl)]
