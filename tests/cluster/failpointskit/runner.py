"""Runs the trials of one shape in one lab, which is replaced after a failure, and records their outcomes."""
import glob
import os
import shutil
import time

from labkit import LabError, crashes
from labkit.shell import write_text
from suite import RECOVERY, Broken

from . import client, verdict
from .trial import Trial


class Runner:
    def __init__(self, lab, shape, results, logs):
        self.lab, self.shape, self.results, self.logs = lab, shape, results, logs
        self.ledger = None          # {change: why it must stay} of the lab that is up; None: a new lab is needed
        self.outcomes = []

    def new_lab(self):
        lab = self.lab
        lab.down()
        lab.up(server=self.shape.server, witness=self.shape.nodes == "witness", in_memory=True, state_disk=True, failpoints=True)
        lab.resource(durability=self.shape.durability)
        try:
            lab.sql(lab.wait_settled(RECOVERY, failures_ok=True), client.SETUP, timeout=90)
            lab.wait_until(lambda: verdict.why_not_whole(lab) or True, RECOVERY, "the new cluster to be whole")
        except LabError as failed:
            raise LabError(f"{failed}; logs: {lab.collect_logs(f'{self.logs}/{self.shape}/first-start')}") from None
        self.ledger = {}

    def was_never_reached(self, pair):
        """Tells whether the pair's step was only waited for in vain. Some steps come only in a new cluster."""
        return {outcome for (_, other), outcome in self.results.outcomes().items() if other.step_name == pair.step_name} - {"begun"} == {"not reached"}

    def run(self, scenario, pair=None):
        """Runs a pair. Without one, it traces the scenario."""
        title = f"{self.shape} {pair or scenario}"
        if pair:
            self.results.add(self.shape, title=title, pair=pair, outcome="begun")
        if self.ledger is None or (pair and self.was_never_reached(pair)):
            self.new_lab()
        started = time.monotonic()
        trial = Trial(self.lab, self.shape, scenario, pair)
        try:
            note = trial.run(self.ledger)
            if crashed := crashes.take(self.lab):
                raise Broken("; ".join(crashed))
            outcome = "not reached" if pair and not trial.reached else "passed"
        except (Broken, LabError) as error:
            outcome, note, self.ledger = "failed", str(error), None
        seconds = round(time.monotonic() - started)
        directory = os.path.join(self.logs, str(self.shape), f"{pair or scenario}-{time.strftime('%H%M%S')}".replace("/", "_").replace(":", "_"))
        write_text(directory + "/steps.log", "".join(trial.events))
        if outcome == "failed":
            note += f"; logs: {directory}"
            if pair and not trial.reached:
                outcome = "failed before its step"
        subject = {"pair": pair} if pair else {"trace": scenario, "points": trial.points}
        self.results.add(self.shape, title=title, outcome=outcome, seconds=seconds, note=note, **subject)
        self.outcomes.append(outcome)
        print(f"{ {'passed': 'ok  ', 'not reached': 'not reached:'}.get(outcome, 'FAIL')} {title} ({seconds} s): {note}", flush=True)
        if self.ledger is None:
            self.keep_logs(directory)

    def keep_logs(self, directory):
        self.lab.collect_logs(directory)
        os.makedirs(directory + "/clients")
        for path in glob.glob(self.lab.shared + "/*.log"):
            shutil.copy(path, directory + "/clients")
        for node in self.lab.live_nodes():
            said = node.run("exec 2>&1; systole status; systole why; systole history; cat /var/lib/systole/db/local; ls -lR /var/lib/systole")
            write_text(f"{directory}/{node.name}/systole.txt", said.stdout)
