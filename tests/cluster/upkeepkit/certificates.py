"""`systole certificates`, and what tls=verify keeps out."""
import re

from suite import Trial, check, check_law
from commandkit.ask import says, systole
from durabilitykit.look import others
from labkit.resources import LAB_CNF
from rejoinkit.data import wait_refilled
from tlskit.look import wait_demanded
from versionskit.life import diverge_at_once

from .command import ends, killed_at, moves, ready

RENEW = ("certificates", "--ssh", "--yes")
DIRECTORY = "/etc/systole-tls"
THEIRS = "/run/systole-lab"         # where all nodes find the CAs of the tests
EXPIRY = r'systole_certificate_expiry_timestamp_seconds\{.*node="([\w.]+)"\} (\d+)'


def issue(node, ca, days=90, name=None, to=DIRECTORY):
    """As an administrator's own CA does it, which is made at its first use."""
    node.run(f"""set -e; cd {THEIRS}; mkdir -p {to}
        [ -e {ca}.pem ] || openssl req -x509 -newkey rsa:2048 -nodes -days 999 -subj /CN={ca} -keyout {ca}.key -out {ca}.pem
        openssl req -x509 -CA {ca}.pem -CAkey {ca}.key -newkey rsa:2048 -nodes -days {days} -subj /CN={name or node.name} \\
            -addext subjectAltName=DNS:{name or node.name} -addext basicConstraints=CA:FALSE -keyout {to}/key.new -out {to}/cert.new
        cd {to}; chgrp mysql key.new; chmod 640 key.new; mv key.new key.pem; mv cert.new cert.pem""", check=True)


def presented(lab, node):
    """The serial number that a client is shown who verifies that node."""
    return node.run(f"openssl s_client -starttls mysql -connect {node.name}:3306 -CAfile {DIRECTORY}/ca.pem -verify_hostname {node.name} "
                    "-verify_return_error < /dev/null | openssl x509 -noout -serial", check=True).stdout


def servers(lab):
    return [node.mysqld() for node in lab.nodes]


def expect_verified(lab):
    statement = "SHOW SLAVE STATUS" if lab.flavour.name == "mariadb" else "SHOW REPLICA STATUS"
    for name in others(lab, ready(lab)):
        with lab.session(name) as session, session.cursor() as cursor:
            cursor.execute(statement)
            status = {column[0].partition("_")[2]: value for column, value in zip(cursor.description, cursor.fetchone())}
        check((status["SSL_Verify_Server_Cert"], status["SSL_CA_File"]) == ("Yes", DIRECTORY + "/ca.pem"), f"{name} replicates with {status}")


def verifying(lab):
    """For the tests that begin there."""
    if "verify" not in lab.node(1).run("crm_resource --resource db --get-parameter tls").stdout:
        ends(lab, ready(lab), 0, "Done", *RENEW)
    return ready(lab)


def refused(lab):
    ready(lab)
    before, last = servers(lab), lab.nodes[-1]
    ends(lab, 1, 1, "add --ssh", "certificates", "--yes")
    ends(lab, 1, 0, "Writes pause twice", *RENEW, "--dry-run")
    last.run(f"echo 'ssl-cert = /etc/mysql/own.pem' >> {LAB_CNF}", check=True)
    ends(lab, 1, 1, "its clients may rely on that certificate", *RENEW)
    last.run(f"sed -i /own.pem/d {LAB_CNF}", check=True)
    check(not any(node.run(f"test -e {DIRECTORY}").ok for node in lab.nodes), "it has made something all the same")
    for node in lab.nodes:
        issue(node, "company")
        node.run(f"cp {THEIRS}/company.pem {DIRECTORY}/ca.pem", check=True)
    ends(lab, 1, 0, "The certificates of your CA are valid", *RENEW, "--dry-run")
    for mistake, said in (("chmod 600 key.pem", "key.pem: Permission denied"), (f"cp {THEIRS}/company.key key.pem", "not a certificate and its key"),
                          ("echo nothing > cert.pem", "not a certificate and its key")):
        last.run(f"cd {DIRECTORY}; {mistake}", check=True)
        ends(lab, 1, 1, said, *RENEW)
        issue(last, "company")
    issue(last, "company", name="another")
    ends(lab, 1, 1, f"does not name {last.name}", *RENEW)
    issue(last, "stranger")
    ends(lab, 1, 1, "is not signed by a CA in", *RENEW)
    last.run(f"cp {THEIRS}/stranger.pem {DIRECTORY}/ca.pem", check=True)
    ends(lab, 1, 1, "all nodes need the same CA", *RENEW)
    last.run(f"cd {THEIRS}; openssl req -x509 -CA company.pem -CAkey company.key -newkey rsa:2048 -nodes -days 500 -subj /CN=issuing "
             "-keyout issuing.key -out issuing.pem", check=True)
    for authorities, status, said in (("issuing.pem", 1, "lacks the root CA"), ("issuing.pem company.pem", 0, "valid on all nodes")):
        for node in lab.nodes:
            issue(node, "issuing")
            node.run(f"cd {THEIRS}; cat {authorities} > {DIRECTORY}/ca.pem", check=True)
        ends(lab, 1, status, said, *RENEW, "--dry-run")
    for node in lab.nodes:
        node.run(f"rm -r {DIRECTORY}", check=True)
    check(servers(lab) == before, "it has restarted a server")


def moved(lab):
    """It is killed once, when some nodes have the CA and others do not. One node has a CA for its clients' certificates."""
    ready(lab)
    issue(lab.node(3), "clients", to="/var/tmp")
    lab.node(3).run(f"cp {THEIRS}/clients.pem /etc/mysql; printf '[mysqld]\\nssl-ca = /etc/mysql/clients.pem\\n' >> {LAB_CNF}", check=True)
    with Trial(lab) as trial:
        lab.expect_restart(*lab.nodes)
        killed_at(lab, 1, "Make a certificate on node2", " ".join(RENEW))
        text = ends(lab, 2, 0, "Done", *RENEW)
    check(moves(trial.log) == 2, f"the role has moved {moves(trial.log)} times")
    expect_verified(lab)
    trusted = lab.sql(3, "SELECT @@ssl_ca")[0][0]
    lab.node(3).run(f"openssl verify -CAfile {trusted} {DIRECTORY}/cert.pem /var/tmp/cert.pem", check=True)
    wait_demanded(lab, True)
    check(len({presented(lab, node) for node in lab.nodes}) == len(lab.nodes), "two nodes have one certificate")
    for node in lab.nodes:
        node.run("systole check | grep -i 'tls\\|ssl\\|certif'; test $? = 1", check=True)
        check_law(not node.run(f"setpriv --reuid mysql --regid mysql --clear-groups cat {DIRECTORY}/ca-key.pem").ok, "the server can read the CA's key")
    return f"{trial.note}\n{text}"


def lives(lab):
    verifying(lab)
    with Trial(lab, expect_move=True) as trial:
        lab.fault("kill-node", trial.before)
    name = others(lab, ready(lab))[0]
    with Trial(lab, expect_move=False) as second:
        wait_refilled(lab, name, diverge_at_once(lab, name))
    expect_verified(lab)
    return f"{trial.note}; {second.note}"


def renewed(lab):
    primary = verifying(lab)
    before, shown = servers(lab), [presented(lab, node) for node in lab.nodes]
    with Trial(lab, expect_move=False) as trial:
        text = ends(lab, primary, 0, "Writes do not pause", *RENEW)
    check(servers(lab) == before, "a server was restarted")
    check(all(presented(lab, node) not in shown for node in lab.nodes), "a server still has its old certificate")
    logged = [node.name for node in lab.nodes if node.run(f"grep -qE 'FLUSH SSL|RELOAD TLS' {lab.datadir}/binlog.*").ok]
    check(not logged, f"loading the certificate is a transaction on {logged}")
    return f"{trial.note}\n{text}"


def named(lab):
    def valid_for(name):
        return [node.run(f"openssl s_client -starttls mysql -connect {node.name}:3306 -CAfile {DIRECTORY}/ca.pem -verify_hostname {name} "
                         "-verify_return_error < /dev/null").ok for node in lab.nodes]
    primary = verifying(lab)
    before = servers(lab)
    ends(lab, primary, 1, "without a port", *RENEW, "--names", "db.site.test:3306")
    for words in (["--names", "db.site.test., *.shop.test"], []):
        ends(lab, primary, 0, "db.site.test *.shop.test", *RENEW, *words)
        check(all(valid_for("db.site.test") + valid_for("a.shop.test")) and not any(valid_for("other.site.test")), "the certificates have other names")
    check(servers(lab) == before, "a server was restarted")


def expires(lab):
    """Its files are replaced, and no command is run. Without the CA's key the node cannot renew them."""
    primary = verifying(lab)
    node = lab.node(others(lab, primary)[0])
    node.run(f"cp {DIRECTORY}/ca.pem {THEIRS}/ours.pem; cp {DIRECTORY}/ca-key.pem {THEIRS}/ours.key; "
             f"mv {DIRECTORY}/ca-key.pem {DIRECTORY}/client-ca-key.pem", check=True)
    issue(node, "ours", days=10)
    text = says(lab, primary, "the TLS certificate expires in 9 days")
    ends_at = dict(re.findall(EXPIRY, systole(lab, primary, "metrics")[1]))
    days = (int(ends_at[node.name]) - int(node.run("date +%s").stdout)) / 86400
    check(9 < days <= 10 and len(ends_at) == len(lab.nodes) and "The cluster can survive the loss of 1 node" in text, f"{ends_at}: {text}")
    shown = presented(lab, node)
    issue(node, "stranger")
    says(lab, primary, "is not signed by a CA in")
    check(presented(lab, node) == shown, "the server has loaded what the others refuse")
    ends(lab, primary, 0, "Done", *RENEW)
    check("certificate" not in systole(lab, primary)[1], systole(lab, primary)[1])
    return "\n" + text


def impostor(ca, name):
    """The primary presents it, against the agent's will, and then every connection to it is made anew."""
    def test(lab):
        primary = lab.node(verifying(lab))
        reload = "FLUSH LOCAL SSL" if lab.flavour.name == "mariadb" else "ALTER INSTANCE RELOAD TLS"
        primary.run(f"cd {DIRECTORY}; cp ca.pem {THEIRS}/ours.pem; cp ca-key.pem {THEIRS}/ours.key; mkdir kept; cp -p cert.pem key.pem kept; "
                    "cp -p ca-key.pem client-ca-key.pem; mv ca-key.pem kept", check=True)       # or the agent would renew the certificate
        with Trial(lab, expect_move=False) as trial:
            issue(primary, ca, name=name)
            lab.sql(primary, f"{reload}; SET GLOBAL general_log_file = '/var/log/mysql/logins-{ca}', GLOBAL general_log = ON")
            for session, in lab.sql(primary, "SELECT id FROM information_schema.processlist WHERE user = 'systole_repl'"):
                lab.sql(primary, f"KILL {session}", check=False)
            text = says(lab, others(lab, primary.name)[0], "SSL", "why", others(lab, primary.name)[0])
            for replica in others(lab, primary.name):
                check(re.search(r"(?i)certificate", systole(lab, replica, "check")[1]), f"`systole check` on {replica} does not name it")
            lab.sql(primary, "SET GLOBAL general_log = OFF")
            logins = primary.run(f"grep -aE 'Connect.*systole_repl' /var/log/mysql/logins-{ca}").stdout
            primary.run(f"cd {DIRECTORY}; grep -aq Query /var/log/mysql/logins-{ca} && mv kept/* . && rmdir kept", check=True)
            lab.sql(primary, reload)
            check_law(not logins, f"it was given a password: {logins[:500]}")
        return f"{trial.note}\n{text}"
    return test


TESTS = [("certificates are refused before anything changes", refused),
         ("a running cluster moves to verified TLS", moved),
         ("with verified TLS the primary dies, and a replica is rebuilt", lives),
         ("certificates are renewed without a restart", renewed),
         ("certificates take the names that clients use, and keep them", named),
         ("a certificate that expires, or is not valid, is named", expires),
         ("a server with a certificate of another CA gets no password", impostor("stranger", None)),
         ("nor does one with the certificate of another name", impostor("ours", "another"))]
