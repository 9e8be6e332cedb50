"""A fencing device that takes long."""
import re

from suite import Trial, check
from commandkit.ask import plain, says
from durabilitykit.look import others, wait_whole

from .drills import drilled

DEVICE_S = 15
AWAITED = r"{0}: it was lost \d+ s ago.*stonith_admin --confirm {0}"


def awaited(lab):
    asked = others(lab, wait_whole(lab))[0]
    says(lab, asked, "fencing: a guess", "check")
    lab.set("fencing-takes", DEVICE_S)
    with Trial(lab, expect_move=True) as trial:
        lab.fault("kill-node", trial.before)
        text = says(lab, asked, "until fence has fenced it")
    lab.set("fencing-takes", 0)
    check(re.search(AWAITED.format(trial.before), plain(text)), text)
    forecast = says(lab, asked, "as long as it took last time", "check")
    check(float(re.search(r"([\d.]+) s  fencing", forecast)[1]) > DEVICE_S / 2, forecast)
    return f"{trial.note}\n{text}{forecast}"


TESTS = [("fencing that is awaited is named, and goes into the forecast", awaited),
         ("a drill has the node fenced", drilled("--node"))]
