"""The units of a run: each group of a suite that has groups, and each other suite whole."""
import concurrent.futures
import functools
import hashlib
import json
import os
import subprocess
import tempfile
from dataclasses import dataclass

from labkit import LabError, build
from labkit.paths import PROJECT, PYTHON

from .suites import Suite

SHARED_RESULTS = "tests/runkit/results/"       # committed, so that a long run outlives its machine
COMPILED = tempfile.TemporaryDirectory()        # compiling the same modules is most of what listing a hundred suites costs


@dataclass(frozen=True)
class Job:
    suite: Suite
    group: str = ""
    titles: tuple[str, ...] = ()        # of the tests that must report; none: the suite's last line counts them
    only: tuple[str, ...] = ()          # the texts that select them; none: all
    share: float = 1.0                  # of the suite's tests

    @property
    def name(self) -> str:
        """The name of its results. A part of a group has its own, because it does not prove the group."""
        return self.suite.name + (f"/{self.group}" if self.group else "") + ("/part" if self.only else "")

    @property
    def key(self) -> str:
        """A hash of all that its result depends on."""
        settings = sorted(item for item in os.environ.items() if item[0].startswith("SYSTOLE_"))
        return hashlib.sha256(repr((hash_of(self.suite.inputs), self.suite.command.words, self.titles, settings)).encode()).hexdigest()[:16]

    def was_edited(self) -> bool:
        return hash_now(self.suite.inputs) != hash_of(self.suite.inputs)

    @property
    def guess(self) -> float:
        """How many seconds it takes about."""
        return 60 * (1 if self.only else self.suite.minutes * self.share)

    def command(self, logs: str, report: str) -> list[str]:
        line = [*(["env", "SYSTOLE_BUILD=" + self.suite.build] if self.suite.build else []), *self.suite.command.line()]
        if not self.group:
            return line
        lab = ["--name", f"{self.suite.name.partition('-')[0][:10]}-{hashlib.sha256(self.name.encode()).hexdigest()[:5]}"] if self.suite.labs else []
        return [*line, *selection(self.only), *lab, "--group", self.group, "--logs", logs, "--report", report]


def selection(texts: tuple[str, ...]) -> list[str]:
    return [f"--only={text}" for text in texts]


@functools.cache
def hash_of(prefixes: tuple[str, ...]) -> str:
    """Returns the hash of these files as they were when the run began."""
    return hash_now(prefixes)


def hash_now(prefixes: tuple[str, ...]) -> str:
    return build.source_hash([name for name in build.project_files(PROJECT) if name.startswith(prefixes) and not name.startswith(SHARED_RESULTS)], "", PROJECT)


def jobs_of(suite: Suite, only: tuple[str, ...] = ()) -> list[Job]:
    """Asks a suite for its groups. It has Python's own modules only, as on a new machine, where no lab has installed others yet."""
    hash_of(suite.inputs)       # now, so that no result counts for an edit that came after its start
    if not suite.command.has_groups:
        return [Job(suite)]
    python = [PYTHON, "-E", "-S", "-X", "pycache_prefix=" + COMPILED.name]
    listed = subprocess.run([*python, *suite.command.line(), *selection(only), "--list", "--report", "/dev/stdout"], capture_output=True, text=True, check=False)
    groups = [] if listed.returncode else [json.loads(line) for line in listed.stdout.splitlines()]
    if not groups:
        raise LabError(f"{suite.name} lists no tests: {listed.stdout}{listed.stderr}".strip())
    count = sum(len(group["titles"]) + 1 for group in groups)
    return [Job(suite, group["group"], tuple(group["titles"]), only, (len(group["titles"]) + 1) / count) for group in groups]      # one for its lab


def all_jobs(suites: list[Suite], whole: bool) -> list[Job]:
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        return [job for jobs in pool.map(lambda suite: jobs_of(suite, () if whole else suite.part), suites) for job in jobs]
