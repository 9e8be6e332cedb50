"""A database under Debian's own service comes under Systole, by the manual's commands."""
import time

from suite import check, judge_data, wait_in_sync
from durabilitykit.look import wait_acknowledging
from labkit import application
from upkeepkit.command import moves

from .manual import commands
from .site import answers, everywhere, refused, typed

PAGE, OLD, PASSWORD = "doc/how-to/migrate.md", "node1", "Only-in-the-lab-1\n"
OPTIONS = "/etc/mysql/mariadb.conf.d/70-shop.cnf"


def by_manual(lab):
    typed(lab.node(OLD), f"printf '[mysqld]\\nbind-address = 0.0.0.0\\nlog_bin\\n' > {OPTIONS}; systemctl restart mariadb")
    return under_writes(lab, "mariadb", OPTIONS)


def under_writes(lab, client, option_file):
    node = lab.node(OLD)
    lines = [line.partition("#")[0].replace("db1", OLD).strip() for line in commands(PAGE, "Then, on a node").splitlines()]
    setup, follow, look, finish = lines
    lab.write_facts(fenced=False)
    typed(node, client, application.SETUP + commands(PAGE, "## Adopting a running database").replace("<password>", repr(PASSWORD.strip())))
    typed(node, f"ip address add {lab.vip}/24 dev $(ip -o route show match {lab.vip} | grep -v ^default | cut -d ' ' -f 3)")
    with lab.start_writers(writers=3, period_ms=100) as writers:
        writers.wait_for_ack()
        typed(node, setup, answers(lab, "none"))
        typed(node, follow + " --yes", PASSWORD)
        check("2 of 3 nodes replicate" in node.run(look).stdout, "the state is not shown")
        refused(node, finish + " --yes", "add read_only=ON", answers=PASSWORD)
        typed(node, f"echo read_only=ON >> {option_file}")
        check(not writers.log().refused, "writes were refused before the switchover")
        began = time.monotonic()
        typed(node, finish + " --yes", PASSWORD)
        wait_acknowledging(lab)
        writers.wait_for_ack(after=time.monotonic())
        log = writers.stop()
    wait_in_sync(lab)
    judge_data(lab, log)
    check(moves(log) == 1, f"the writes went to another server {moves(log)} times")
    typed(lab.node(lab.primary()), client, "DROP USER adopt@'%'")
    everywhere(lab, "systole check")
    return f"writes paused for {log.longest_gap(after=began):.2f} s; acknowledged {len(log.acked)}, lost 0"
