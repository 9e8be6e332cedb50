"""What a failover needs is there when it comes, and work that advances is not thrown away."""
import json
import time

from suite import Trial, check
from commandkit.ask import systole
from durabilitykit.look import others, wait_whole

from .address import cables_plug
from .conditions import is_altering, long_alter
from .pairs import failover_despite
from .witness import Servers, shows

PROMOTE_TIMEOUT_S = 60


def alter_outlasts_promotion(lab):
    cables_plug(lab)
    primary = wait_whole(lab)
    replicas, servers = others(lab, primary), Servers(lab)
    with Trial(lab, expect_move=True, writers=1) as trial, long_alter(600, megabytes=128)(lab, primary, replicas):
        before = shows(lab, primary, "a failover now would wait for ALTER TABLE lab.wide")
        lab.fault("kill-node", primary)
        meanwhile = shows(lab, replicas[0], "now ALTER TABLE lab.wide")
        check("private" not in before + meanwhile, "the screen shows a value of the statement")
        time.sleep(PROMOTE_TIMEOUT_S + 10)
        servers.check_kept(primary)
        check(all(is_altering(lab, name) for name in replicas), "the ALTER was too short: this shows nothing")
    servers.check_kept(primary)
    return trial.note


def crash_loop(lab):
    def changes():
        return json.loads(systole(lab, 1, "history", "--json")[1])["changes"]
    cables_plug(lab)
    wait_whole(lab)
    before = len(changes())
    with Trial(lab, writers=2) as trial:
        for _ in range(8):
            lab.fault("kill-mysqld", max(trial.application.log().acked.values())[1])
            trial.application.wait_for_ack(after=time.monotonic() + 0.5, timeout=60)
    shows(lab, trial.after, "fail again and again")
    lab.wait_until(lambda: changes()[-1]["opened_ms"], 30, "the last change to be written down")
    found = changes()[before:]
    check(len(found) >= 8 and "disk" not in str(found), f"the history of 8 crashes: {found}")
    return trial.note


TESTS = [failover_despite("pools hold all connections of the replicas"), failover_despite("the disk of the state is full"),
         failover_despite("the port between the replicas is closed"),
         ("an ALTER that outlasts the time for a promotion is named, and is not begun again", alter_outlasts_promotion),
         ("eight crashes in a row are all in the history, and on the screen", crash_loop)]
