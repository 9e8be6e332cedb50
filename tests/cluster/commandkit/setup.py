"""`systole setup` on nodes that are a cluster and have nothing else: from there to the first write."""
import os
import time

from suite import check, wait_in_sync
from labkit.paths import PROJECT
from labkit.resources import CREDENTIALS, LAB_CNF, SOCKET
from labkit.shell import read_text

from .ask import plain, systole

FORM = os.path.join(PROJECT, "src/packages/credentials")
CLIENT_CNF = "/etc/systole/client.cnf"


def answers(lab):
    return ["--nodes", "node1, node2,node3", "--fencing", "fence_lab", "--address", f"{lab.vip}/24",
            "--parameters", f"binary={lab.flavour.daemon} config={LAB_CNF} socket={SOCKET}"]


def with_form(lab):
    """As after the package's installation."""
    form = read_text(FORM)
    for node in lab.nodes:
        node.run(f"cat > {CREDENTIALS}", stdin=form, check=True)


def bring_credentials(lab):
    """As scp would; the lab's own client needs them, too."""
    text = lab.node(1).run(["cat", CREDENTIALS], check=True).stdout
    account = text.partition("[administration]\n")[2].partition("\n\n")[0]
    for node in lab.nodes:
        node.run(f"cat > {CREDENTIALS}", stdin=text, check=True)
        node.run(f"cat > {CLIENT_CNF}", stdin=f"[client]\n{account}\nsocket={SOCKET}\n", check=True)


def configuration(lab):
    return lab.on_live_node(["cibadmin", "--query", "--scope", "configuration"]).stdout


def begin(lab):
    """With pcs, and where the server is MySQL with crmsh."""
    crmsh = lab.flavour.name == "mysql"
    given = [*answers(lab), *(["--crmsh"] if crmsh else [])]
    with_form(lab)
    before = configuration(lab)
    code, text = systole(lab, "node1", "setup", *given)
    check(code == 0 and ("crm configure <<" if crmsh else "pcs -f systole.cib resource create db") in plain(text), text)
    code, text = systole(lab, "node1", "setup", *answers(lab)[:-1], "datadri=/srv")
    check(code == 2 and "no such parameter" in plain(text), text)
    code, text = systole(lab, "node1", "setup", "--apply", *given)
    check(code == 1 and f"scp -p {CREDENTIALS} node2:{CREDENTIALS}" in text and "run this again" in plain(text), text)
    check(configuration(lab) == before, "it has changed the cluster before that")

    bring_credentials(lab)
    began = time.monotonic()
    code, text = systole(lab, "node1", "setup", "--apply", *given)
    check(code == 0, text)
    check("On node2, afterwards: systemctl enable" in text, text)
    primary = lab.wait_settled(180, failures_ok=True)
    lab.set_up_application()
    with lab.start_writers() as application:
        application.wait_for_ack(timeout=60)
    took = time.monotonic() - began
    wait_in_sync(lab)
    code, text = systole(lab, "node2", "setup", "--apply", *given)
    check(code == 2 and "a resource db already, and nothing was changed" in plain(text), text)
    return f"{primary} is the primary; the first write came {took:.0f} s after the command"
