"""Runs jobs beside each other, judges them, and stores their results."""
import concurrent.futures
import json
import math
import os
import signal
import subprocess
import threading
import time
from collections.abc import Collection

from labkit import LabError
from labkit.shell import read_text, write_text

from . import unsteady
from .jobs import Job
from .result import COMPLAINT, Result
from .store import Store

PRINTING = threading.Lock()
SPARE_S, SLOWER = 30 * 60, 4        # a job may take so many times as long as before, and it may have to install and build first


def say(text: str) -> None:
    with PRINTING:
        print(text, flush=True)


class Running:
    """The suites that run now, to be ended together."""

    def __init__(self) -> None:
        self.lock, self.processes, self.ended = threading.Lock(), set(), False

    def start(self, command, log):
        with self.lock:
            if self.ended:
                raise LabError("not begun: the run has been ended")
            # With setpriv, a suite takes its lab down when the runner is killed.
            process = subprocess.Popen(["/usr/bin/setpriv", "--pdeathsig", "INT", *command], stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                                       start_new_session=True)
            self.processes.add(process)
            return process

    def finished(self, process) -> None:
        with self.lock:
            self.processes.discard(process)

    def end_all(self) -> None:
        with self.lock:
            self.ended = True
            processes = list(self.processes)
        for process in processes:
            end(process)


def end(process) -> None:
    """Asks a suite to take its labs down and to end, then makes it."""
    for number, patience in ((signal.SIGINT, 60), (signal.SIGKILL, 10)):
        try:
            os.killpg(process.pid, number)
        except ProcessLookupError:
            return
        try:
            process.wait(patience)
            return
        except subprocess.TimeoutExpired:
            continue


def next_job(left: list[Job], busy: Collection[Job], labs: int) -> Job | None:
    """Returns what may begin now. Beside so many labs runs one job that needs none."""
    used = sum(job.suite.labs for job in busy)
    first = next((job for job in left if job.suite.labs), None)
    if first and (not used or used + first.suite.labs <= labs):
        return first
    return next((job for job in left if not job.suite.labs), None) if all(job.suite.labs for job in busy) else None


class Run:
    """One run of jobs. A broken law ends it."""

    def __init__(self, logs: str, store: Store) -> None:
        self.logs, self.store, self.running, self.unsteady = logs, store, Running(), unsteady.read()

    def job(self, job: Job) -> Result:
        """Runs a job and stores its result. It gets a second try only if tests/unsteady lists all its failures."""
        result = self.attempt(job)
        causes = unsteady.causes(self.unsteady, result.reports)
        if causes and set(job.titles) == {report["title"] for report in result.reports} and not (result.lawless or result.trouble or self.running.ended):
            result = self.attempt(job, again=True)
            result.complaints += ["unsteady, and tried again: " + cause for cause in causes]
        if not result.interrupted:
            self.store.add(job, result)
        if result.lawless:
            say(f"{job.name} has broken a law: nothing else is tried")
            self.running.end_all()
        return result

    def attempt(self, job: Job, again: bool = False) -> Result:
        result = Result(job.name)
        path = f"{self.logs}/{job.name.replace('/', '.')}{'-again' if again else ''}"
        started, limit, status = time.monotonic(), SPARE_S + SLOWER * self.store.seconds(job), None
        say(f"...  {job.name:<32} {'once more, as tests/unsteady allows' if again else job.suite.meaning}")
        write_text(path + ".jsonl", "")
        try:
            with open(path + ".log", "wb") as log:
                process = self.running.start(job.command(self.logs, path + ".jsonl"), log)
                try:
                    status = process.wait(limit)
                except subprocess.TimeoutExpired:
                    result.trouble = f"it had not ended after {limit / 60:.0f} minutes"
                    end(process)
                self.running.finished(process)
        except (LabError, OSError) as problem:          # what it needs cannot be had
            result.trouble = str(problem)
            write_text(path + ".log", str(problem) + "\n")
        with open(path + ".log", errors="replace") as log:
            text = log.read()
        result.seconds = time.monotonic() - started
        result.judge(job, status, text, [json.loads(line) for line in read_text(path + ".jsonl").split("\n")[:-1]])
        result.interrupted = bool(self.running.ended and result.failed and not COMPLAINT.search(text))
        say((f"---- all that {job.name} said ({path}.log)\n{text.rstrip()}\n----\n" if result.failed and not result.interrupted else "") + result.line())
        return result

    def all(self, jobs: list[Job], labs: int, seconds: float = math.inf, required: Collection[Job] = ()) -> dict[Job, Result]:
        """Runs the jobs in their order. It begins none that would end after so many seconds, unless that is required."""
        left, futures, until = list(jobs), {}, time.monotonic() + seconds
        with concurrent.futures.ThreadPoolExecutor(labs + 1) as pool:
            try:
                while not self.running.ended:
                    busy = {job: future for job, future in futures.items() if not future.done()}
                    left = [job for job in left if job in required or time.monotonic() + self.store.seconds(job) <= until]
                    if job := next_job(left, busy, labs):
                        left.remove(job)
                        futures[job] = pool.submit(self.job, job)
                    elif busy:
                        concurrent.futures.wait(busy.values(), return_when=concurrent.futures.FIRST_COMPLETED)
                    else:
                        break
            except KeyboardInterrupt:
                say("interrupted: the suites that run take their labs down")
                self.running.end_all()
                raise
        return {job: future.result() for job, future in futures.items()}
