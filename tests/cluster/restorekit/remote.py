"""An encrypted bucket of S3 is the only store, through failovers, its own outage, and the loss of all nodes."""
import os
import random
import shutil
import time

from suite import check, check_law, judge_lived_in
from durabilitykit.look import set_parameters, wait_whole
from labkit.resources import LAB_CNF
from upkeepkit.command import ends

from .automatic import wait_for_backup
from .look import (BESIDE, back_up, begin, beside, beside_sql, expect_complete, expect_rows, expect_site_restored, flip, histories, rows_at,
                   wait_for_words, wait_untroubled)
from .s3 import REMOTE, SECRET, Store
from .store import undisturbed
from .story import failover

WITHIN_S = 20
PARAMETERS = {"archive": REMOTE, "archive_within": f"{WITHIN_S}s", "backup_at": "02:00"}
CHECKSUM = "CHECKSUM TABLE lab.ledger"


def up(lab, server):
    lab.store = Store()
    begin(lab, server, parameters=PARAMETERS, before=lab.store.start)


def first_backup(lab):
    wait_for_backup(lab)
    lab.sql(lab.primary(), "INSERT INTO lab.writes VALUES (1, 0, '')")
    names = lab.store.rclone("lsf", "-R", "s3:archive").stdout
    check_law("history" not in names and names.count("\n") > 5, f"the bucket has {names}")
    return expect_complete(lab)


def ledger_change(lab, primary, chance):
    """Returns when a random transaction began and ended, and the checksum after it."""
    began = time.time()
    checksum = lab.sql(primary, f"BEGIN; INSERT INTO lab.ledger (amount, note) VALUES (RAND(), UUID()), (RAND(), NULL); UPDATE lab.ledger SET amount = amount * 3 "
                                f"WHERE id % 5 = {chance.randrange(5)}; DELETE FROM lab.ledger WHERE id = {chance.randrange(99)}; COMMIT; {CHECKSUM}")[0][1]
    return began, time.time(), checksum


def moments(lab):
    """Only a transaction that was under way at that very second may be in it or not."""
    seed = random.randrange(1 << 30)
    chance, began = random.Random(seed), time.time()
    lab.sql(lab.primary(), "CREATE TABLE lab.ledger (id INT AUTO_INCREMENT PRIMARY KEY, amount DOUBLE, note TEXT)")
    changes = [(0, 0, "NULL"), (began, time.time(), "0")]
    with lab.start_writers(period_ms=100) as application:
        for event in (lambda: failover(lab, application, "kill-mysqld"), lambda: back_up(lab), lambda: failover(lab, application, "powercut"), None):
            primary = lab.primary()
            for _ in range(25):
                changes.append(ledger_change(lab, primary, chance))
                time.sleep(0.5)
            if event:
                event()
    ended = int(time.time())
    lab.wait_until(lambda: histories(lab)[0]["complete_until"] > ended, 90, "the archive to reach the end", interval=3)
    (history,) = histories(lab)
    (span,), seen = history["spans"], set()
    for second in chance.sample(range(max(span["from"], int(began)), ended), 10):
        wanted = {[checksum for *times, checksum in changes if times[edge] < second][-1] for edge in (0, 1)}
        with beside(lab, 2, "--until", f"@{second}"):
            found = str(beside_sql(lab, 2, CHECKSUM)[0][1])
            check_law(found in wanted, f"at {second} (seed {seed}) the checksum is {found}, and the primary had {wanted}")
            judge_lived_in(lab, [2], socket=BESIDE + "/socket")
        seen.add(found)
    check(len(seen) > 1, "all moments have the same data: the test has shown nothing")
    return f"seed {seed}, {len(seen)} different checksums"


def outage(lab, seconds):
    with undisturbed(lab) as (_, application):
        lab.client(["nft", "table ip outage { chain in { type filter hook input priority 0; tcp dport 8333 reject with tcp reset; }; }"], check=True)
        end = time.monotonic() + seconds
        wait_for_words(lab, f"s behind: rclone fails on {REMOTE}", 90)
        ends(lab, 1, 1, f"rclone fails on {REMOTE}", "backups")
        application.wait_for_ack(after=end, timeout=seconds + 30)
        lab.client(["nft", "delete table ip outage"], check=True)
    told = [node.run(f"cibadmin -Q | grep -rlsa {SECRET} - /var/log /var/lib/systole").stdout for node in lab.nodes]
    check_law(not any(told), f"the secret is in {told}")
    return f"{seconds} s, {lab.longest}, {expect_complete(lab)}"


def files(lab, pattern):
    return sorted(lab.store.rclone("lsf", "-R", "--files-only", "--include", pattern, REMOTE).stdout.split())


def retention(lab):
    """Pacemaker 2.1.5 restarts a server for any new parameter if a cleanup has probed it."""
    set_parameters(lab, backups_kept="1")
    wait_whole(lab)
    ends(lab, 2, 0, "Removed", "backup")
    check(len(files(lab, "*.backup")) == 1 and len(files(lab, "*.zst")) < 3, files(lab, "*"))
    ends(lab, 2, 0, "Verified", "backup", "--verify")


def damage(lab):
    """Each file is changed behind the encryption and in front of it."""
    taken = os.path.basename(files(lab, "*.backup")[-1]).partition(".")[0]
    with lab.start_writers(period_ms=20):
        lab.wait_until(lambda: sum(os.path.basename(name).split("_")[1] > taken for name in files(lab, "*.zst")) >= 2, 90,
                       "two pieces that the backup lacks", interval=2)
    good, bad = lab.store.directory + "/good", lab.store.directory + "/bad"
    for name in (files(lab, "*.backup")[-1], files(lab, "*.zst")[-2]):
        encrypted = lab.store.rclone("backend", "encode", "vault:", "db/" + name).stdout.strip()
        for path in (f"{REMOTE}/{name}", "s3:archive/" + encrypted):
            lab.store.rclone("copyto", "-I", path, good)
            for spoil in (os.truncate, flip):
                spoil(shutil.copy(good, bad), os.path.getsize(good) // 2)
                lab.store.rclone("copyto", "-I", bad, path)
                ends(lab, 3, 1, name, "restore", "--latest", "--from", REMOTE, "--to", BESIDE, "--dry-run")
            lab.store.rclone("copyto", "-I", good, path)


def spare_machine(lab):
    """Runs on a new machine, whose Pacemaker is stopped and which has no resource."""
    lab.store.start(lab)
    node, where = lab.node(3), ("--from", REMOTE, "--parameters", f"binary={lab.flavour.daemon} config={LAB_CNF}")
    node.run("kill $(pidof pacemakerd); while pidof pacemakerd; do sleep 0.2; done", timeout=120, check=True)
    ends(lab, node, 2, "name the archive with --from", "backups")
    ends(lab, node, 0, "can be restored", "backups", *where[:2])
    ends(lab, node, 0, "TRUNCATE lab.ledger", "find", "ledger", *where[:2])
    ends(lab, node, 0, "Verified", "backup", "--verify", *where)
    lab.rescued = rows_at(lab, node, "--latest", *where)
    node.power_off()
    node.power_on()
    lab.wait_online()


def destroyed(lab):
    lab.sql(lab.primary(), "TRUNCATE lab.ledger")
    with lab.start_writers(period_ms=20) as application:
        application.wait_for_ack(after=time.monotonic() + 1.5 * WITHIN_S, timeout=90)
        for node in lab.nodes:
            node.power_off()
        log = application.stop()
    lab.store.stop()
    begin(lab, lab.server, parameters=PARAMETERS, before=spare_machine)
    lacks_s = max([log.times()[-1] - at for row, (at, _) in log.acked.items() if row not in lab.rescued], default=0)
    check_law(lacks_s <= WITHIN_S, f"the last {lacks_s:.1f} s are missing, with archive_within={WITHIN_S}s")
    ends(lab, 2, 0, "Done: the cluster is restored", "restore", "--latest", "--from", REMOTE, "--cluster", "--ssh", "--yes")
    expect_site_restored(lab)
    expect_rows(set(lab.rows(lab.primary())), lab.rescued, "the new cluster")
    ends(lab, wait_whole(lab), 0, "The backup is", "backup", "--take-over", "--yes")
    wait_untroubled(lab)
    return f"the last {lacks_s:.1f} s are missing"


def tests(outage_s):
    return [("the parameter alone gives a verified, encrypted backup", first_backup),
            ("after two failovers, ten random moments have the primary's checksums", moments),
            ("the store is gone, and no commit waits", lambda lab: outage(lab, outage_s)),
            ("retention and verification", retention),
            ("a truncated or altered file is refused by name", damage),
            ("all nodes are destroyed: a machine without Pacemaker restores, and so does a new cluster", destroyed)]
