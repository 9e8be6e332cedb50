"""A second cluster gets the archive of the first one: empty at first, then restored as a copy, and at last as its successor."""
import contextlib
import pathlib
import re
import shutil
import tempfile
import threading
import time

from suite import check, check_law
from commandkit.ask import systole
from durabilitykit.look import set_parameter, wait_whole
from upkeepkit.command import ends

from .look import ARCHIVE, BESIDE, WITHIN_S, back_up, backups, begin, expect_complete, expect_rows, outside, owner, rows_at, sums, wait_for_words

TAKE_OVER = ("backup", "--take-over", "--yes")


def write(lab):
    with lab.start_writers(writers=5, period_ms=20) as application:
        application.wait_for_ack(after=time.monotonic() + 1)
    return set(lab.rows(wait_whole(lab)))


def expect_untouched(lab):
    changed = {path for path, _ in lab.files.items() ^ sums(lab, "**").items()}
    check_law(not changed, f"files of the first cluster's archive were added, changed or removed: {sorted(changed)}")


def expect_both_named(said, theirs):
    named = set(re.findall(r"\b[0-9a-f]{16}\b", said))
    check(theirs in named and len(named) == 2, f"it does not name {theirs} and one more identity: {said}")


def stranger(lab):
    back_up(lab)
    lab.had = write(lab)
    back_up(lab)
    for node in lab.nodes:
        node.power_off()
    lab.files, lab.first = sums(lab, "**"), owner(lab)
    with tempfile.TemporaryDirectory(prefix="systole-vault-") as vault:
        shutil.copytree(outside(lab, ARCHIVE), vault, dirs_exist_ok=True)
        begin(lab, lab.server, archived=vault)
    set_parameter(lab, "backups_kept", "1")
    write(lab)
    code, said = systole(lab, 1, "backup")
    expect_untouched(lab)
    check(code == 1, said)
    expect_both_named(said, lab.first["identity"])
    wait_for_words(lab, "belongs to database " + lab.first["identity"])
    ends(lab, 2, 1, "--from", "restore", "--latest", "--to", BESIDE)
    ends(lab, 2, 1, "belongs to database", *TAKE_OVER)
    expect_both_named(ends(lab, 2, 0, "another database", "restore", min(backups(lab)).replace(outside(lab, ARCHIVE), ARCHIVE), "--to", BESIDE,
                           "--dry-run"), lab.first["identity"])
    expect_untouched(lab)


def staging(lab):
    ends(lab, 2, 0, "Done: the cluster is restored", "restore", "--latest", "--from", ARCHIVE, "--cluster", "--ssh", "--yes")
    expect_rows(set(lab.rows(wait_whole(lab))), lab.had, "the copy")
    write(lab)
    wait_for_words(lab, "belongs to cluster " + lab.first["cluster"])
    expect_both_named(ends(lab, 1, 1, "--take-over", "backup"), lab.first["cluster"])
    expect_untouched(lab)


@contextlib.contextmanager
def first_cluster_alive(lab):
    """Renews the file `until`, as the archiver of an idle primary does."""
    path, ended = pathlib.Path(outside(lab, ARCHIVE), "history-000001/until"), threading.Event()
    before = path.read_text()

    def renew():
        path.with_name(".until").write_text(re.sub(r"until=\d+", f"until={int(time.time())}", before))
        path.with_name(".until").replace(path)

    def keep_fresh():
        while not ended.wait(WITHIN_S / 4):
            renew()
    renew()
    thread = threading.Thread(target=keep_fresh)
    thread.start()
    try:
        yield
    finally:
        ended.set()
        thread.join()
        path.write_text(before)


def successor(lab):
    with first_cluster_alive(lab):
        ends(lab, 1, 1, "another cluster is still writing", *TAKE_OVER)
    expect_untouched(lab)
    before = backups(lab)
    lab.wait_until(lambda: "Make this cluster the owner" in (said := systole(lab, 1, *TAKE_OVER[:2])[1]) or said, 90, "the archive to count as left")
    expect_untouched(lab)
    ends(lab, 1, 0, "The backup is", *TAKE_OVER)
    check_law(before.items() < backups(lab).items(), "backups of the first cluster are gone")
    check(owner(lab)["identity"] == lab.first["identity"] and owner(lab)["cluster"] != lab.first["cluster"], f"{lab.first} became {owner(lab)}")
    expect_rows(rows_at(lab, 1, "--latest", "--history", "1"), lab.had, "the first cluster's history")
    write(lab)
    return expect_complete(lab)


TESTS = [("another database neither writes, expires nor restores the archive", stranger),
         ("a cluster that is restored as a copy leaves the original's archive alone", staging),
         ("the new cluster takes the archive over when the old one is gone", successor)]
