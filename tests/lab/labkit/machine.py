"""A machine without a compiler: a clean Debian of its own, changed by what is run in it, and gone at the end. It has no services."""
import os
import shutil
import tempfile

from . import forge, otherroot
from .paths import CACHE
from .shell import LabError, run, write_text

# $1: the machine's directory; $2: the clean root below it; $3: a directory that is its /mnt.
ENTER = """set -e
top=$1 lower=$2 shared=$3; shift 3
mount -t overlay overlay -o "lowerdir=$lower,upperdir=$top/upper,workdir=$top/work" "$top/root"
mount --rbind /dev "$top/root/dev"
mount -t proc proc "$top/root/proc"
mount --bind "$shared" "$top/root/mnt"
exec chroot "$top/root" "$@"
"""
# Whoever asks whether a service may be started, stopped or restarted is noted, and told that it may not.
POLICY = "#!/bin/sh\necho \"$@\" >> /services\nexit 101\n"
TRUSTED = "/etc/ssl/certs/ca-certificates.crt"


class Machine:
    """`with Machine("bookworm", shared) as machine: machine.run("ls", "/mnt")`"""

    def __init__(self, debian, shared, lower=None):
        self.lower, self.shared = lower or otherroot.ensure(debian, (), "clean-"), shared
        self.directory = tempfile.mkdtemp(prefix="machine-", dir=CACHE)
        for name in ("upper", "work", "root"):
            os.mkdir(f"{self.directory}/{name}")
        os.chmod(f"{self.directory}/upper", 0o755)
        proxies = {name: value for name, value in otherroot.proxy_environment().items() if name.endswith("_proxy")}
        self.environment = {"PATH": "/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "LC_ALL": "C.UTF-8", "HOME": "/root", "DEBIAN_FRONTEND": "noninteractive",
                            **proxies}

    def __enter__(self):
        write_text(f"{self.directory}/upper/usr/sbin/policy-rc.d", POLICY, 0o755)
        self.run("apt-get", "-q", "update")
        return self

    def __exit__(self, *_):
        shutil.rmtree(self.directory)       # what was mounted there has gone with each command

    def run(self, *command, check=True):
        return run(["unshare", "--mount", "--pid", "--fork", "--kill-child", "--", "sh", "-c", ENTER, "sh", self.directory, self.lower, self.shared,
                    *command], env=self.environment, check=check)

    def sh(self, script, check=True):
        """The output of a shell's script; with `check`, what it said stands in the error."""
        done = self.run("sh", "-ec", script, check=False)
        if check and not done.ok:
            raise LabError(f"`{script.strip()[:100]}` failed ({done.returncode}): {(done.stdout + done.stderr)[-3000:]}")
        return done.stdout

    def micromamba_give(self):
        """Copies this machine's, which README leaves to the user, and the certificates that this machine trusts."""
        target = self.directory + "/upper/usr/local/bin"
        os.makedirs(target, exist_ok=True)
        shutil.copy(forge.program(), target)
        shutil.copy(TRUSTED, self.directory + "/upper/trusted.crt")
        self.environment["MAMBA_SSL_VERIFY"] = "/trusted.crt"

    def install(self, *packages):
        self.sh(f"apt-get -q -y --no-install-recommends install {' '.join(packages)}")
