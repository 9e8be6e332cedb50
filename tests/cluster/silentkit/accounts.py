"""What was set up once, and has changed since."""
from suite import Trial, check
from commandkit.ask import plain, says, systole
from durabilitykit.look import others, wait_whole
from rejoinkit.data import diverge, schema_is_there, wait_refilled, write_on

from .histories import fails_over

REPLICATION = "'systole_repl'@'%'"
AGED = {"mariadb": "UPDATE mysql.global_priv SET Priv = JSON_SET(Priv, '$.password_last_changed', UNIX_TIMESTAMP() - 91 * 86400, "
                   "'$.password_lifetime', -1) WHERE User LIKE 'systole%'",
        "mysql": "UPDATE mysql.user SET password_last_changed = NOW() - INTERVAL 91 DAY, password_lifetime = NULL WHERE User LIKE 'systole%'"}


def repair(lab, primary):
    code, text = systole(lab, others(lab, primary)[0], "accounts", "--yes")
    check(code == 1 and primary in text, text)
    code, text = systole(lab, primary, "accounts", "--yes")
    check(code == 0, text)


def expired(lab):
    """Accounts as earlier versions have made them."""
    wait_whole(lab)
    with Trial(lab, expect_move=False) as trial:
        servers = [node.mysqld() for node in lab.nodes]
        for node in lab.nodes:
            write_on(lab, node, f"SET sql_log_bin = 0; {AGED[lab.flavour.name]}; FLUSH PRIVILEGES; SET GLOBAL default_password_lifetime = 90")
        lab.sql(trial.before, f"ALTER USER {REPLICATION} ACCOUNT LOCK")
        lab.wait_until(lambda: all("EXPIRE NEVER" in shown and "ACCOUNT LOCK" not in shown for node in lab.nodes
                                   for shown in [lab.sql(node, f"SHOW CREATE USER {REPLICATION}", check=False).stdout]), 35, "the accounts to be kept")
        lab.wait_until(lambda: all("EXPIRE NEVER" in str(lab.sql(node, "SHOW CREATE USER systole@localhost")) for node in lab.nodes), 35,
                       "the account that is not locked to be kept, too")
        check([node.mysqld() for node in lab.nodes] == servers, "a server was restarted")
    fails_over(lab)


def changed(statement):
    def test(lab):
        primary = wait_whole(lab)
        lab.sql(primary, statement)
        text = says(lab, primary, "systole accounts")
        check("The cluster cannot survive the loss of another node" in plain(text), text)
        repair(lab, primary)
        fails_over(lab)
    return test


def dropped(lab):
    primary = wait_whole(lab)
    with Trial(lab, settle=60) as trial:
        lab.sql(primary, f"DROP USER {REPLICATION}")
        text = systole(lab, primary)[1]
        check("The cluster cannot survive the loss of another node" in plain(text), text)
        lab.fault("kill-mysqld", primary)
    wait_whole(lab)
    return trial.note


def cannot_copy(lab):
    primary = wait_whole(lab)
    name, privilege = others(lab, primary)[0], "BACKUP_ADMIN" if lab.flavour.name == "mysql" and lab.facts["server"] != "mysql57" else "TRIGGER"
    lab.sql(primary, f"REVOKE {privilege} ON *.* FROM {REPLICATION}")
    says(lab, primary, f"systole_repl lacks {privilege}", "check")
    if lab.flavour.name == "mysql":         # MariaDB's files come without it
        schema = diverge(lab, name, noticed_at_once=False)
        says(lab, primary, f"lacks {privilege}")
        check(schema_is_there(lab, name, schema), f"{name} has given its data up")
    repair(lab, primary)
    if lab.flavour.name == "mysql":
        wait_refilled(lab, name, schema)
    lab.wait_until(lambda: "lacks" not in (text := systole(lab, primary, "check")[1]) or text, 20, "all grants to be there")


def no_plugin(lab):
    primary = wait_whole(lab)
    node = lab.node(others(lab, primary)[0])
    directory = lab.sql(node, "SELECT @@plugin_dir")[0][0]
    node.run(f"mv {directory}/semisync_* /root", check=True)
    lab.fault("kill-mysqld", node)
    says(lab, primary, "a semi-sync plugin is not loaded")
    node.run(f"mv /root/semisync_* {directory}", check=True)
    lab.cleanup()
    wait_whole(lab)


TESTS = [("passwords do not expire, and accounts do not stay locked", expired),
         ("another password in the database is named, and put right", changed(f"ALTER USER {REPLICATION} IDENTIFIED BY 'Another-1'")),
         ("so is a revoked REPLICATION SLAVE", changed(f"REVOKE REPLICATION SLAVE ON *.* FROM {REPLICATION}")),
         ("the replication account is dropped, and the primary dies", dropped),
         ("a grant that a copy needs is named while the node has its data", cannot_copy),
         ("a missing plugin fails the start by name", no_plugin, "mysql")]
