"""A new user creates the resource from `pcs resource describe`, on nodes that are as the packages have left them."""
from suite import check
from labkit.resources import CREDENTIALS, LAB_CNF

from .settings import shown

BOTH = f"2 problems: {CREDENTIALS}, bind-address"


def error_log_goes_on(lab):
    """Setup only prints its commands here."""
    node = lab.node(1)
    setup = f"systole setup --nodes 'node1 node2 node3' --address {lab.vip}/24 --fencing none --parameters 'binary={lab.flavour.daemon} config={LAB_CNF}'"
    for log, is_taken in (("/var/log/mysql/mysql-error.log", True), (f"{lab.datadir}/node1.err", False), ("relative.err", False)):
        printed = node.run(f"echo log_error={log} >> {LAB_CNF}; {setup}; sed -i /^log_error={log.replace('/', '.')}/d {LAB_CNF}").stdout
        check("resource create db" in printed and (f" log={log}" in printed) == is_taken, f"for log_error={log}, setup prints: {printed}")


def one_dead_end(lab):
    for node in lab.nodes:
        node.run(f"cp -p {CREDENTIALS} /root; sed -i 's/^user=.*/user=/' {CREDENTIALS}; echo bind-address=127.0.0.1 >> {LAB_CNF}", check=True)
    lab.on_live_node("pcs property set stonith-enabled=false && pcs cluster cib /root/db.cib && "
                     f"pcs -f /root/db.cib resource create db ocf:systole:mysql binary={lab.flavour.daemon} config={LAB_CNF} "
                     "op stop timeout=120s on-fail=ignore promotable && "
                     "pcs -f /root/db.cib resource meta db-clone notify=true && pcs cluster cib-push /root/db.cib --config", timeout=60)
    reason = shown(lab, BOTH)
    check("See: crm_resource --validate -r db." in reason, f"the way to the cures is cut off: {reason}")
    done = lab.node(1).run("crm_resource --validate -r db 2>&1")
    check(not done.ok and "needs user=" in done.stdout and "add --bind-address=*" in done.stdout, f"validate says: {done.stdout}")

    for node in lab.nodes:
        node.run(f"cp -p /root/credentials {CREDENTIALS}", check=True)
    lab.on_live_node("pcs resource update db 'additional_parameters=--bind-address=*' && pcs resource cleanup db", timeout=60)
    lab.wait_until(lambda: len(lab.state().where("db", "Unpromoted")) == 2 and lab.primary() is not None, 60, "a primary and two replicas")
    lab.on_live_node("crm_resource --validate -r db")
    findings = lab.node(1).run("systole check").stdout
    check("monitors of" not in findings and "timeouts" not in findings, f"the default operations are not the recommended ones: {findings}")


def single_instance_keeps_accounts(lab):
    """The default of the parameter credentials must not end when the clone shrinks."""
    lab.on_live_node("pcs resource meta db-clone clone-max=1")
    lab.wait_until(lambda: len(lab.state().where("db")) == 1 and lab.is_idle(lab.state().dc), 60, "a single instance")
    node = lab.node(lab.state().where("db")[0])
    node.run(f"chmod 644 {CREDENTIALS}", check=True)
    done = node.run("crm_resource --validate -r db 2>&1")
    check(not done.ok and CREDENTIALS in done.stdout, f"the agent no longer reads the file: {done.stdout}")


TESTS = [("setup gives the resource the error log of the option file", error_log_goes_on),
         ("a first start and validate name all that is missing at once, and the defaults give a primary", one_dead_end),
         ("a clone that shrinks to one instance keeps the default credentials", single_instance_keeps_accounts)]
