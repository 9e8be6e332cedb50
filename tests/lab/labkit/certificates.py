"""The nodes' TLS certificates, for the agents that do not make them."""
import concurrent.futures

from .paths import PROJECT
from .shell import read_text

DIRECTORY = "/etc/systole-tls"
CHANNEL = "/usr/lib/systole/channel"


def parameters(lab) -> dict[str, str]:
    """Returns what the lab's resource says of TLS. An earlier release gets certificates and tls=verify, as its `systole setup` did it."""
    wanted = lab.facts.get("tls")
    if lab.database_nodes[0].run(["grep", "-qF", "self-sign", CHANNEL]).ok:
        return {} if wanted or lab.flavour.yassl else {"tls": "false"}
    if wanted:
        make(lab)
    return {"tls": "verify"} if wanted else {}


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
