"""How the nodes' servers replicate, and what their accounts demand."""
from suite import check
from durabilitykit.look import others, wait_whole

DIRECTORY = "/etc/systole-tls"


def expect_replication(lab, verified, certified, encrypted=True):
    """Checks each replica's connection, as its server describes it."""
    is_old = lab.flavour.name == "mariadb" or lab.flavour.yassl
    for name in others(lab, wait_whole(lab)):
        with lab.session(name) as session, session.cursor() as cursor:
            cursor.execute("SHOW SLAVE STATUS" if is_old else "SHOW REPLICA STATUS")
            status = {column[0].partition("_")[2]: value for column, value in zip(cursor.description, cursor.fetchone())}
        found = status["SSL_Allowed"] == "Yes", status["SSL_Verify_Server_Cert"] == "Yes", status["SSL_Cert"] == DIRECTORY + "/client.pem"
        check(found == (encrypted, verified, certified), f"{name}: encrypted, verified and certified are {found}")


def wait_demanded(lab, wanted):
    """Waits until the replication account of every node demands a node's certificate, or none does. Monitors look twice a minute."""
    def demands(node):
        return "REQUIRE SUBJECT" in str(lab.sql(node, "SHOW CREATE USER systole_repl@'%'"))
    lab.wait_until(lambda: all(demands(node) == wanted for node in lab.database_nodes), 40, f"the account's demand to be {wanted}")
