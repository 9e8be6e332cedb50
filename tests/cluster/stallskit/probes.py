"""What the probe of the virtual IP gives away, in a cluster without TLS."""
import re
import subprocess
import tempfile

from suite import check
from durabilitykit.look import others
from labkit.paths import PYTHON

from . import impostor

DETOUR = """table ip lab_impostor {{
    chain detour {{
        type nat hook output priority -100;
        ip daddr {vip} tcp dport 3306 meta skuid 0 counter
        ip daddr {vip} tcp dport 3306 dnat to {client}:{port}
    }}
}}"""


def impostor_answers(lab):
    """One replica's connections to the virtual IP end at a program that asks for the password in clear. It gets none, and never talks to root."""
    node = lab.node(others(lab, lab.primary())[0])
    password = re.search(r"\[replication\]\nuser=.*\npassword=(.*)", node.run("cat /etc/systole/credentials", check=True).stdout)[1]
    with tempfile.NamedTemporaryFile("r") as heard, open(heard.name, "w", encoding="ascii") as output:
        with lab.client_popen([PYTHON, "-B", impostor.__file__], stdin=subprocess.DEVNULL, stdout=output) as program:
            try:
                node.run("nft -f -", stdin=DETOUR.format(vip=lab.vip, client=lab.network.client_address, port=impostor.PORT), check=True)
                lab.wait_until(lambda: node.run("grep ' fail: ' /run/systole/db/probe").ok, 60, "the probe to fail")
                said, rules = (node.run(command, check=True).stdout for command in ("cat /run/systole/db/probe", "nft list table ip lab_impostor"))
            finally:
                node.run("nft delete table ip lab_impostor")
                program.kill()
        packets = heard.read()
    check(packets.count("visited") >= len(impostor.REQUESTS), f"the probe did not come: {said}")
    check(password.encode().hex() not in packets, "the probe has sent the password in clear")
    check("counter packets 0 " in rules, "root has connected to the virtual IP")
    check("could reveal the password" in said, f"the probe says: {said}")


TESTS = [("an impostor at the virtual IP gets no password", impostor_answers)]
