"""All nodes are destroyed. New ones, with other passwords, have nothing but the directory."""
import contextlib
import shutil
import subprocess
import tempfile
import time

from suite import check, check_law
from durabilitykit.look import wait_whole
from labkit import forge
from labkit.flavours import FORGE
from labkit.install import install
from upkeepkit.command import ends

from .look import ARCHIVE, WITHIN_S, back_up, begin, expect_complete, expect_site_restored, outside

WEED = FORGE + "/seaweedfs"
RCLONE = ["env", "-u", "AWS_CA_BUNDLE", "rclone"]       # Debian 12's does not start with that
BUCKET = ":s3,provider=SeaweedFS,endpoint='http://127.0.0.1:8333',access_key_id=lab,secret_access_key=lab:archive"


@contextlib.contextmanager
def s3(lab, directory):
    """A server in the network of the lab's client; its data outlives the lab."""
    server = lab.client_popen(["env", "AWS_ACCESS_KEY_ID=lab", "AWS_SECRET_ACCESS_KEY=lab", WEED + "/bin/weed", "server", "-s3", "-ip=127.0.0.1",
                               f"-dir={directory}", "-master.volumeSizeLimitMB=200", "-volume.max=40", "-volume.preStopSeconds=0"],
                              cwd=directory, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    try:
        lab.wait_until(lambda: lab.client([*RCLONE, "--retries=1", "--low-level-retries=1", "mkdir", BUCKET]).ok, 120, "the S3 server")
        yield lambda *places: lab.client([*RCLONE, "sync", "--exclude", ".*", "--exclude", "new-from-*", *places], timeout=600, check=True)
    finally:
        server.terminate()
        try:
            server.wait(60)
        except subprocess.TimeoutExpired:
            server.kill()


def carry_away(lab, vault):
    if lab.server != "mariadb":
        shutil.copytree(outside(lab, ARCHIVE), vault, dirs_exist_ok=True)
        return
    install(["rclone"])
    forge.ensure(WEED, ["seaweedfs"])
    with s3(lab, vault) as sync:
        sync(outside(lab, ARCHIVE), BUCKET)


def carry_back(lab, vault, place):
    if lab.server != "mariadb":
        shutil.copytree(vault, place)
        return
    with s3(lab, vault) as sync:
        sync(BUCKET, place)


def destroyed(lab):
    with lab.start_writers(writers=5, period_ms=20) as application:
        application.wait_for_ack()
        back_up(lab)
        application.wait_for_ack(after=time.monotonic() + 3 * WITHIN_S)
        for node in lab.nodes:
            node.power_off()
        log = application.stop()
    with tempfile.TemporaryDirectory(prefix="systole-vault-") as vault:
        carry_away(lab, vault)
        begin(lab, lab.server)
        carry_back(lab, vault, outside(lab, ARCHIVE + "-old"))
    ends(lab, 2, 0, "Done: the cluster is restored", "restore", "--latest", "--from", ARCHIVE + "-old", "--cluster", "--ssh", "--yes")
    shutil.rmtree(outside(lab, ARCHIVE + "-old"))
    expect_site_restored(lab)
    rows = set(lab.rows(wait_whole(lab)))
    lacks_s = max([log.times()[-1] - at for row, (at, _) in log.acked.items() if row not in rows], default=0)
    check_law(rows and rows <= {*log.acked, *log.unknown}, "there are rows that nobody has written")
    check(lacks_s <= WITHIN_S, f"the last {lacks_s:.1f} s are missing, with archive_within={WITHIN_S}s")
    with lab.start_writers(writers=5, period_ms=20) as application:
        application.wait_for_ack(after=time.monotonic() + 1)
    return f"{'through S3, ' if lab.server == 'mariadb' else ''}the last {lacks_s:.1f} s are missing; then {expect_complete(lab)}"


TESTS = [("all three nodes are destroyed, and new ones come up from the directory", destroyed)]
