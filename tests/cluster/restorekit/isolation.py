"""The second server of a backup or restore changes nothing of production's, and a restore removes nothing."""
import contextlib
import os
import time
from concurrent.futures import ThreadPoolExecutor

from suite import check, check_law
from durabilitykit.look import others, set_parameter, wait_whole
from hiccupskit.witness import shows
from labkit.resources import LAB_CNF
from rejoinkit.purge import standby
from upkeepkit.command import ends

from .look import BESIDE, back_up, backups, beside, beside_sql

KEYRING = "/srv/keys/keyring"
ROTATE = "ALTER INSTANCE ROTATE INNODB MASTER KEY"


def temporary_tables(lab):
    primary = wait_whole(lab)
    listing = f"ls {lab.sql(primary, 'SELECT @@tmpdir')[0][0]}/#sql*"
    with contextlib.closing(lab.session(primary)) as session, session.cursor() as cursor:
        cursor.execute("CREATE TEMPORARY TABLE lab.work (id INT PRIMARY KEY) ENGINE=MyISAM")
        before = set(lab.node(primary).run(listing, check=True).stdout.split())
        back_up(lab, primary)
        ends(lab, primary, 0, "Verified", "backup", "--verify")
        with beside(lab, primary, "--latest"):
            gone = before - set(lab.node(primary).run(listing).stdout.split())
    check_law(not gone, f"a second server has deleted {gone}")


def other_files(lab):
    """The directory is a file system of its own, with a blank in its name. The option file lets the server write there, and starts events."""
    node, place = lab.node(others(lab, wait_whole(lab))[0]), "/srv/our exports"
    node.run(f"""mkdir '{place}' && mount -t tmpfs -o nosuid,mode=777 exports '{place}' && cp {LAB_CNF} /root/options &&
                 echo 'SET GLOBAL event_scheduler = ON;' > /srv/init.sql &&
                 printf '[mysqld]\\nsecure_file_priv = ""\\ninit_file = /srv/init.sql\\n' >> {LAB_CNF}""", check=True)
    try:
        with beside(lab, node, "--latest"):
            beside_sql(lab, node, f"SELECT 1 INTO OUTFILE '{BESIDE}/export'")
            for directory in (place, "/tmp", lab.sql(node, "SELECT @@datadir")[0][0]):
                done = lab.sql(node, f"SELECT 1 INTO OUTFILE '{directory}/export'", check=False, socket=BESIDE + "/socket")
                check_law("Read-only file system" in done.stderr, f"the second server writes to {directory}: {done.stderr}")
            check(beside_sql(lab, node, "SELECT @@event_scheduler") == [["OFF"]], "the second server runs events")
            routes = node.run(f"tail -n +2 /proc/$(cat {BESIDE}/pid)/net/route", check=True).stdout
            check(not routes, f"the second server has a network: {routes}")
            node.run(["touch", place + "/still writable"], check=True)
    finally:
        node.run(["cp", "/root/options", LAB_CNF])


def labels(lab):
    """No policy is loaded, so a label is only an attribute, and nothing inherits it."""
    node, label = lab.node(wait_whole(lab)), b"system_u:object_r:mysqld_db_t:s0\0"
    unlabelled = {"/var/tmp/.systole-backup-db", "/run/systole/db/restore-server", BESIDE}

    def look():
        for place in list(unlabelled):
            with contextlib.suppress(OSError):
                if os.getxattr(node.path(place), "security.selinux") == label:
                    unlabelled.remove(place)
    os.setxattr(node.path(lab.datadir), "security.selinux", label)
    back_up(lab, node)
    with ThreadPoolExecutor() as pool:
        verification = pool.submit(ends, lab, node, 0, "Verified", "backup", "--verify")
        while not verification.done():
            look()
            time.sleep(0.05)
        verification.result()
    with beside(lab, node, "--latest"):
        look()
    check(not unlabelled, f"without the label: {sorted(unlabelled)}")


def hidden_files(lab):
    node, home = lab.node(1), "/var/tmp/restored-home"
    node.run(f"mkdir -p {home}/.ssh", check=True)
    ends(lab, node, 1, "is no empty directory", "restore", "--latest", "--to", home)
    left = node.run(f"stat -c %U {home}; ls -A {home}").stdout.split()
    check_law(left == ["root", ".ssh"], f"its owner and its entries are {left}")


def mount_in_the_way(lab):
    """Somebody has mounted a disk in the directory that a killed backup has left."""
    node, left = lab.node(1), "/var/tmp/.systole-backup-db"
    node.run(f"mkdir -p {left}/disk && mount -t tmpfs disk {left}/disk && touch {left}/disk/file", check=True)
    try:
        ends(lab, node, 1, "busy", "backup", "--verify")
        check_law(node.run(f"test -e {left}/disk/file").ok, "the disk was emptied")
    finally:
        node.run(f"umount {left}/disk")


def second_try(lab):
    set_parameter(lab, "backups_kept", "1")
    back_up(lab)
    before, moment = backups(lab), int(time.time()) + 2
    time.sleep(3)
    ends(lab, 1, 0, "Done: the cluster is restored", "restore", "--until", f"@{moment}", "--cluster", "--ssh", "--yes")
    check_law(before.items() < backups(lab).items(), "the restore has removed the backup that it came from")
    ends(lab, 1, 0, "dry run", "restore", "--until", f"@{moment - 1}", "--cluster", "--ssh", "--dry-run")


def keyrings_set_up(lab):
    """The first node gets the keyring component, and the others the plugin."""
    plugins = lab.sql(1, "SELECT @@plugin_dir")[0][0]
    component = (f"""echo '{{"components": "file://component_keyring_file"}}' > {lab.flavour.daemon}.my; """
                 f"""echo '{{ "path" : "{KEYRING}", "read_only": false }}' > {plugins}/component_keyring_file.cnf""")
    plugin = f"printf '[mysqld]\\nearly-plugin-load = keyring_file.so\\nkeyring_file_data = {KEYRING}\\n' >> {LAB_CNF}"
    for node in lab.nodes:
        standby(lab, node.name, True)
        node.run(f"install -d -o mysql {os.path.dirname(KEYRING)}; {component if node.name == lab.node(1).name else plugin}", check=True)
        node.run("systole check", timeout=120)      # it has the server's program read the options, and so does the start
        of_root = node.run(["find", os.path.dirname(KEYRING), "-user", "root"], check=True).stdout
        check(not of_root, f"`systole check` has left a keyring that the server cannot open: {of_root}")
        standby(lab, node.name, False)
        wait_whole(lab)
    lab.sql(lab.primary(), "CREATE TABLE lab.secret (id INT PRIMARY KEY) ENCRYPTION='Y'")


def other_keys(lab):
    """The third node restores the second's backup."""
    keys = f"{lab.node(2).name}:{KEYRING}"
    ends(lab, 3, 0, "needs the keys of " + keys, "backups")
    with beside(lab, 3, "--latest", "--backup", f"@{int(time.time())}", status=1, says="need the keys of " + keys):
        lab.node(2).run(["cp", KEYRING, "/run/systole-lab/keyring"], check=True)
    with beside(lab, 3, "--latest", "--keyring", "/run/systole-lab/keyring"):
        check_law(len(beside_sql(lab, 3, "SELECT id FROM lab.secret")) == 2, "the encrypted table lacks rows")


def key_file_set_up(lab):
    for node in lab.nodes:
        node.run(f"mkdir /srv/keys; echo '1;{64 * 'a'}' > {KEYRING}; printf '[mysqld]\\nplugin_load_add = file_key_management\\n"
                 f"file_key_management_filename = {KEYRING}\\n' >> {LAB_CNF}", check=True)


def key_file(lab):
    lab.sql(lab.primary(), "CREATE TABLE lab.secret (id INT PRIMARY KEY) ENCRYPTED=YES; INSERT INTO lab.secret VALUES (1)")
    lab.wait_in_sync()
    ends(lab, 2, 0, KEYRING, "backup")
    lab.sql(lab.primary(), "INSERT INTO lab.secret VALUES (2)")
    with beside(lab, 3, "--latest"):
        check_law(len(beside_sql(lab, 3, "SELECT id FROM lab.secret")) == 2, "the encrypted table lacks rows")
    lab.node(2).run(f"echo '2;{64 * 'b'}' >> {KEYRING}", check=True)
    shows(lab, 1, f"Renew your copy of {KEYRING}", timeout=60)
    lab.node(3).run(["rm", KEYRING], check=True)
    ends(lab, 3, 1, "need the keys of", "restore", "--latest", "--to", BESIDE)


def keyrings(lab):
    """A backup is encrypted with the key of the node that has taken it."""
    keyrings_set_up(lab)
    for number in (1, 2):
        ends(lab, number, 0, f"Keep a copy of: {lab.node(number).name}:{KEYRING}", "backup")
        lab.sql(lab.primary(), f"{ROTATE}; INSERT INTO lab.secret VALUES ({number}); INSERT INTO lab.writes VALUES ({number}, 0, '')")
        wait_whole(lab)
        before = lab.node(number).run(f"sha256sum {KEYRING}*", check=True).stdout
        with beside(lab, number, "--latest"):
            check_law(len(beside_sql(lab, number, "SELECT id FROM lab.secret")) == number, "the encrypted table lacks rows")
        check_law(lab.node(number).run(f"sha256sum {KEYRING}*").stdout == before, f"the keyring of node {number} was rewritten")
    other_keys(lab)
    ends(lab, 2, 0, "Done: the cluster is restored", "restore", "--latest", "--cluster", "--ssh", "--yes")
    for node in lab.nodes:
        check_law(len(lab.sql(node, "SELECT id FROM lab.secret")) == 2, f"{node.name} lacks rows of the encrypted table")
    check_law(before.split()[0] in lab.node(2).run(f"sha256sum {KEYRING}.*").stdout, "the keyring of the old data is gone")


TESTS = [("a second server leaves production's temporary tables alone", temporary_tables),
         ("a second server can write only to its own directory", other_files),
         ("scratch directories get the data directory's SELinux label", labels),
         ("a directory with only hidden files is not empty", hidden_files),
         ("the removal of a copy enters no mount", mount_in_the_way),
         ("a restore keeps the backup that it came from", second_try)]
KEYRING_TESTS = [("a second server works on a copy of the keyring", keyrings)]
KEY_FILE_TESTS = [("encrypted tables are restored, and missing keys are named", key_file)]
