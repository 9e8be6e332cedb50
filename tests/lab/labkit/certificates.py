"""The nodes' TLS certificates, made with the script and the program of `systole setup`."""
import concurrent.futures

from .paths import PROJECT
from .shell import read_text

DIRECTORY = "/etc/systole-tls"
CHANNEL = "/usr/lib/systole/channel"


def make(lab) -> None:
    """Gives the cluster a CA, and each database node a certificate, unless they have them."""
    nodes = [node for node in lab.database_nodes if node.is_member]
    if nodes[0].run(["test", "-e", DIRECTORY]).ok:
        return
    scripts = "".join(read_text(f"{PROJECT}/src/cli/job/scripts/{name}.sh") for name in ("common", "certificates"))
    authority = nodes[0].run([CHANNEL, "authority"], timeout=120, check=True).stdout

    def certify(node):
        node.run(["sh"], stdin=f"{scripts}certificate_make {CHANNEL} {DIRECTORY} '{node.name} {lab.vip}' mysql '{authority}' ''\n", timeout=120, check=True)
    with concurrent.futures.ThreadPoolExecutor() as pool:
        list(pool.map(certify, nodes))
