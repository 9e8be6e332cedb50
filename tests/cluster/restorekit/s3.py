"""An S3 server in the network of the lab's client, and rclone's configuration for it, with encryption."""
import atexit
import shutil
import subprocess
import tempfile

from labkit import forge
from labkit.flavours import FORGE
from labkit.install import install
from labkit.shell import run, write_text

WEED = FORGE + "/seaweedfs"
RCLONE = ["env", "-u", "AWS_CA_BUNDLE", "rclone"]       # Debian 12's does not start with that
CONFIG = "/etc/systole/rclone.conf"
REMOTE = "vault:db"
SECRET = "the-secret-of-the-bucket"
OWN_TMP = ["unshare", "--mount", "sh", "-c", 'mount -t tmpfs tmp /tmp && exec "$@"', "sh"]       # its sockets there have the same names in each lab


class Store:
    """Its data outlives the lab."""

    def __init__(self):
        install(["rclone"])
        forge.ensure(WEED, ["seaweedfs"])
        self.directory, self.server, self.lab = tempfile.mkdtemp(prefix="lab-s3-", dir="/var/tmp"), None, None
        atexit.register(shutil.rmtree, self.directory)
        atexit.register(self.stop)

    def start(self, lab):
        """Starts the server, and gives the nodes the configuration."""
        self.lab = lab
        text = (f"[s3]\ntype = s3\nprovider = SeaweedFS\nendpoint = http://{lab.network.client_address}:8333\naccess_key_id = lab\n"
                f"secret_access_key = {SECRET}\n[vault]\ntype = crypt\nremote = s3:archive\npassword = {run([*RCLONE, 'obscure', 'words']).stdout}")
        write_text(self.directory + "/rclone.conf", text)
        for node in lab.nodes:
            node.run(f"umask 077; cat > {CONFIG}", stdin=text, check=True)
        self.server = lab.client_popen([*OWN_TMP, "env", "AWS_ACCESS_KEY_ID=lab", "AWS_SECRET_ACCESS_KEY=" + SECRET, WEED + "/bin/weed", "server", "-s3",
                                        "-ip=127.0.0.1", "-ip.bind=0.0.0.0", f"-dir={self.directory}", "-master.volumeSizeLimitMB=200", "-volume.max=40",
                                        "-volume.preStopSeconds=0"], cwd=self.directory, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        lab.wait_until(lambda: self.rclone("rcat", "s3:archive/trial", stdin="text", check=False).ok, 120, "the S3 server")

    def stop(self):
        if self.server:
            self.server.terminate()
            try:
                self.server.wait(60)
            except subprocess.TimeoutExpired:
                self.server.kill()
        self.server = None

    def rclone(self, *words, stdin=None, check=True):
        return self.lab.client([*RCLONE, f"--config={self.directory}/rclone.conf", "--low-level-retries=1", *words], timeout=300, stdin=stdin, check=check)
