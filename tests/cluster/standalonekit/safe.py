"""What a cluster by the recipe must stand with nothing else set. These tests run on machines with systemd, and in the ordinary lab."""
import configparser
import contextlib
import gzip
import mmap
import os
import secrets
import subprocess
import time

from suite import Trial, check
from durabilitykit.hands import copies
from durabilitykit.look import others, wait_for_sentence, wait_whole
from labkit import process, unpacked
from labkit.paths import PROJECT, PYTHON
from labkit.resources import CREDENTIALS
from rejoinkit.purge import standby
from webkit.sites import PACKAGES, account, as_account

ADDRESS_HISTORY = "//lrm_resource[@id='vip']/lrm_rsc_op[@operation='start' or @operation='stop']"


@contextlib.contextmanager
def captured(lab):
    """Captures all frames on the lab's bridge. Gives a function which, after the block, tells whether they have a text."""
    path = lab.shared + "/capture"
    command = ["nsenter", f"--net={lab.network.switch}", PYTHON, "-B", PROJECT + "/tests/lab/capture.py", path]

    def has(text):
        with open(path, "rb") as file, mmap.mmap(file.fileno(), 0, prot=mmap.PROT_READ) as frames:
            return frames.find(text.encode()) >= 0
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, env={**os.environ, process.MARK: lab.name}) as capture:
        check(capture.stdout.readline() == "ready\n", "the capture has not begun")
        yield has
        dropped = capture.communicate()[0].strip()
    check(dropped == "0", f"the capture has missed {dropped or 'some'} frames")


def rebuild(lab, replica):
    """Gives a replica an empty data directory, and waits for its copy."""
    before = copies(lab, replica)
    standby(lab, replica, True)
    lab.node(replica).run(f"find {lab.datadir} -mindepth 1 -delete", check=True)
    standby(lab, replica, False)
    wait_whole(lab)
    check(copies(lab, replica) > before, f"{replica} has got no copy")


def nothing_in_clear(lab):
    """The row and the account are replicated, copied, and backed up. A datagram between two nodes shows that the capture sees their traffic."""
    primary = wait_whole(lab)
    replica = others(lab, primary)[0]
    row, password, datagram = (f"Aa1-{secrets.token_hex(12)}" for _ in range(3))
    with captured(lab) as has:
        lab.node(primary).run(["bash", "-c", f"echo {datagram} > /dev/udp/{lab.node(replica).address}/9"], check=True)
        lab.sql(primary, f"CREATE TABLE lab.secrets (id INT PRIMARY KEY, text CHAR(40)); INSERT INTO lab.secrets VALUES (1, '{row}'); "
                         f"CREATE USER watched IDENTIFIED BY '{password}'")
        if lab.flavour.name == "mariadb":        # which logs the hash for this statement only
            lab.sql(primary, f"SET PASSWORD FOR watched = PASSWORD('{password}')")
        rebuild(lab, replica)
        lab.node(primary).run("systole backup /var/tmp/watched.backup", timeout=300, check=True)
    # A salted hash begins with bytes that a statement has to escape, and ends with 43 plain ones.
    hashes = dict(lab.sql(primary, "SELECT user, RIGHT(authentication_string, 40) FROM mysql.user "
                                   "WHERE LENGTH(authentication_string) > 40 AND user NOT LIKE 'mysql.%'"))
    check(has(datagram) and {"watched", "systole_repl"} <= set(hashes), f"the test is blind: it knows the hashes of {sorted(hashes)}")
    texts = {"the row": row, "a password": password, **{f"the hash of {user}": text for user, text in hashes.items()}}
    seen = [what for what, text in texts.items() if has(text)]
    check(not seen, f"the nodes have sent in clear: {', '.join(seen)}")
    return f"{os.path.getsize(lab.shared + '/capture') >> 20} MiB captured"


def password_is_of_no_use(lab):
    """The client tries each node, without TLS and with it. An ordinary account shows that the same command can log in."""
    def login(node, user, password, *options):
        return lab.client([lab.flavour.client, "--no-defaults", "-h", node.address, "-u", user, "-p" + password, *options, "-e", "SELECT 1"])
    primary = wait_whole(lab)
    credentials = configparser.ConfigParser(interpolation=None)
    credentials.read_string(lab.node(primary).run(["cat", CREDENTIALS], check=True).stdout)
    user, password = (credentials["replication"][key].strip('"') for key in ("user", "password"))
    check(password, f"{CREDENTIALS} has no password of {user}")
    lab.sql(primary, "CREATE USER ordinary IDENTIFIED BY 'Only-in-the-lab-1'")
    lab.wait_in_sync()
    ways = (["--skip-ssl"], ["--ssl"]) if lab.flavour.name == "mariadb" else (["--ssl-mode=DISABLED", "--get-server-public-key"], ["--ssl-mode=REQUIRED"])
    for node in lab.nodes:
        for options in ways:
            tried = login(node, user, password, *options)
            check("ERROR 1045" in tried.stderr, f"{user} at {node.name} with {options[0]}: {tried.stderr.strip() or 'the client is let in'}")
            check(login(node, "ordinary", "Only-in-the-lab-1", *options).ok, f"the test is blind: nobody logs in at {node.name} with {options[0]}")


def zabbix_loads(lab):
    lab.sql(wait_whole(lab), account("zabbix"))
    with gzip.open(unpacked.ensure(PACKAGES) + "/usr/share/zabbix-server-mysql/schema.sql.gz", "rt") as schema:
        loaded = as_account(lab, "zabbix", schema.read())
    check(loaded.ok, loaded.stderr)
    lab.wait_in_sync()
    for node in lab.nodes:
        check(lab.sql(node, "SHOW TRIGGERS IN zabbix"), f"{node.name} has no triggers")


def refused_move(lab):
    """The target skips rows that conflict, so the agent refuses it. Pacemaker must neither stop nor start the address meanwhile."""
    def address_history():
        return lab.on_live_node(["cibadmin", "--query", "--xpath", ADDRESS_HISTORY]).stdout
    target = others(lab, wait_whole(lab))[0]
    with Trial(lab, expect_move=False) as trial:
        before = address_history()
        lab.sql(target, "SET GLOBAL slave_exec_mode = 'IDEMPOTENT'")
        try:
            lab.move(target)
            wait_for_sentence(lab, "has a replication filter", 25, f"crm_mon to say that {target} does not take over")
            time.sleep(3)
        finally:
            lab.clear()
            lab.sql(target, "SET GLOBAL slave_exec_mode = 'STRICT'")
    check(address_history() == before, f"Pacemaker has moved the virtual IP: {trial.note}")
    return trial.note


def parameter_moves_nothing(lab):
    """A replica's failure is on record, so that Pacemaker's transition for the new parameter is aborted. Each replica has its turn."""
    notes = []
    for lag, replica in enumerate(others(lab, wait_whole(lab)), 34):
        lab.fault("kill-mysqld", replica)
        lab.wait_until(lambda replica=replica: any(replica in failure for failure in lab.state().failures), 20, "a failed action")
        wait_whole(lab)
        with Trial(lab, expect_move=False) as trial:
            lab.on_live_node(f"pcs resource update db max_lag={lag}s && sleep 1 && crm_resource --wait", timeout=120)
        notes.append(trial.note)
    return "; ".join(notes)


def pcs_moves_the_primary(lab):
    """pcs refuses a move if the role would come back without its constraint, as it would to a primary with a higher score."""
    target = others(lab, wait_whole(lab))[0]
    with Trial(lab, expect_move=True) as trial:
        lab.on_live_node(f"pcs resource move db-clone {target} --promoted", timeout=120)
    check(trial.after == target, f"{trial.after} is the primary, and not {target}")
    return trial.note


def event_outlives_failover(lab):
    """The event's rows say which server has run it."""
    def runs_on(name):
        return lab.sql(name, "SELECT id FROM lab.ticks WHERE server = @@server_id AND at > NOW() - INTERVAL 2 SECOND")
    primary = wait_whole(lab)
    lab.sql(primary, "SET GLOBAL event_scheduler = ON")
    lab.sql(primary, "CREATE TABLE lab.ticks (id INT AUTO_INCREMENT PRIMARY KEY, server INT UNSIGNED, at DATETIME); "
                     "CREATE EVENT lab.tick ON SCHEDULE EVERY 1 SECOND DO INSERT INTO lab.ticks VALUES (NULL, @@server_id, NOW())")
    # The manual names the limit: an event of the last two seconds before a crash stays disabled, and the primary says so.
    lab.wait_until(lambda: len(lab.sql(primary, "SELECT id FROM lab.ticks")) > 3, 10, "the event to run for three seconds")
    with Trial(lab, expect_move=True) as trial:
        lab.fault("kill-node", primary)
    try:
        lab.wait_until(lambda: runs_on(trial.after), 10, f"the event to run on {trial.after}")
    finally:
        lab.sql(trial.after, "DROP EVENT lab.tick")
    return trial.note


TESTS = [("a capture through a rebuild and a backup has no row and no hash", nothing_in_clear),
         ("the password of the replication account is of no use from the client", password_is_of_no_use),
         ("a changed parameter does not move the primary", parameter_moves_nothing),
         ("after that, pcs moves the primary", pcs_moves_the_primary),
         ("a refused move leaves the virtual IP alone", refused_move),
         ("an event runs on after a failover, which loses nothing", event_outlives_failover),
         ("Zabbix's schema loads as its own account", zabbix_loads)]
