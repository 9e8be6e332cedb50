"""Runs jobs beside each other, judges them, and stores their results."""
import concurrent.futures
import json
import math
import os
import signal
import subprocess
import threading
import time

from labkit import LabError
from labkit.shell import read_text, write_text

from .jobs import Job, jobs_of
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


class Run:
    """One run of jobs. A broken law ends it."""

    def __init__(self, logs: str, store: Store) -> None:
        self.logs, self.store, self.running = logs, store, Running()

    def job(self, job: Job, again: bool = False) -> Result:
        result = Result(job.name)
        path = f"{self.logs}/{job.name.replace('/', '.')}{'-again' if again else ''}"
        started, limit, status = time.monotonic(), SPARE_S + SLOWER * self.store.seconds(job), None
        say(f"...  {job.name:<32} {'once more, by itself' if again else job.suite.meaning}")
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
        interrupted = self.running.ended and result.failed and not COMPLAINT.search(text)
        if not again and not interrupted:
            self.store.add(job, result)
        say((f"---- all that {job.name} said ({path}.log)\n{text.rstrip()}\n----\n" if result.failed and not interrupted else "") + result.line())
        if result.lawless:
            say(f"{job.name} has broken a law: nothing else is tried")
            self.running.end_all()
        return result

    def all(self, jobs: list[Job], at_once: int, seconds: float = math.inf) -> dict[Job, Result]:
        """Runs the jobs in their order, and begins none that would end after so many seconds. An interruption ends those that run."""
        left, futures, until = list(jobs), {}, time.monotonic() + seconds
        with concurrent.futures.ThreadPoolExecutor(at_once) as pool:
            try:
                while not self.running.ended:
                    busy = {job.suite.name: future for job, future in futures.items() if not future.done()}     # a suite has one lab
                    job = next((job for job in left if job.suite.name not in busy and time.monotonic() + self.store.seconds(job) <= until), None)
                    if job and len(busy) < at_once:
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

    def again(self, results: dict[Job, Result]) -> list[str]:
        """Runs once more, by itself, each test that has not passed. Returns what passed then: it is unsteady, and its failure stays stored."""
        unsteady = []
        for job, first in results.items():
            if not first.failed or self.running.ended:
                continue
            part = next(part for part in jobs_of(job.suite, first.not_passed or job.only) if part.group == job.group)
            second = self.job(part, again=True)
            if not second.failed:
                unsteady += [f"{job.name}: {complaint}" for complaint in first.complaints or [first.trouble]]
                second.passed = len(job.titles) or second.passed
                results[job] = second
        return unsteady
