"""The archive is on an SFTP server, which shows a file while it is written. The remote is in root's own configuration."""
import glob
import os
import subprocess
import tempfile
import time

from suite import check
from commandkit.ask import plain, systole
from durabilitykit.look import set_parameter
from labkit.install import install
from labkit.shell import run
from upkeepkit.command import ends

from .look import expect_complete, wait_for_words
from .s3 import RCLONE

# Without these capabilities the modes of files count for root, too.
AS_OWNER = ["setpriv", "--bounding-set=-dac_override,-dac_read_search"]


def unreadable(lab, backup):
    """The store lists a backup and may not read it. Neither the listing nor the retention calls it damaged."""
    os.chmod(backup, 0)
    for command in ("backups", "backup"):
        said = plain(systole(lab, 2, command)[1])
        check("cannot be read" in said and "permission denied" in said and "damaged" not in said, f"systole {command} says: {said}")
    os.chmod(backup, 0o600)


def archive_and_restore(lab, served):
    set_parameter(lab, "archive_within", "15s")
    set_parameter(lab, "backups_kept", "1")
    set_parameter(lab, "archive", "box:my db/")
    wait_for_words(lab, "needs a remote that rclone does not know here", 60)
    text = f"[box]\ntype = sftp\nhost = {lab.network.client_address}\nport = 2022\nuser = lab\npass = {run([*RCLONE, 'obscure', 'words']).stdout}"
    for node in lab.nodes:
        node.run("mkdir -p /root/.config/rclone; cat > /root/.config/rclone/rclone.conf", stdin=text, check=True)
    with lab.start_writers(period_ms=20) as application:
        for said in ("The backup is box:my db/history", "Removed 1 older"):
            ends(lab, 2, 0, said, "backup")
            application.wait_for_ack(after=time.monotonic() + 8)
    check(len(glob.glob(served + "/my db/*/*.backup")) == 1 and not glob.glob(served + "/*/new-from*"), glob.glob(served + "/**", recursive=True))
    unreadable(lab, glob.glob(served + "/my db/*/*.backup")[0])
    return expect_complete(lab)


def over_sftp(lab):
    install(["rclone"])
    with tempfile.TemporaryDirectory(prefix="systole-sftp-") as served:
        with lab.client_popen([*AS_OWNER, *RCLONE, "serve", "sftp", served, "--addr=:2022", "--user=lab", "--pass=words",
                               f"--cache-dir={served}/.keys"], stderr=subprocess.DEVNULL) as server:
            try:
                return archive_and_restore(lab, served)
            finally:
                server.kill()


TESTS = [("archiving, retention and restore over SFTP", over_sftp)]
