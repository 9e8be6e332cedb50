"""What a job has reported: how many passed, which failed and why, and whether a law was broken."""
import re
from dataclasses import dataclass, field

from .jobs import Job

SUMMARY = re.compile(r"(\d+) passed, (\d+) failed")
TOTALS = re.compile(r"^# (PASS|SKIP|XFAIL|FAIL|XPASS|ERROR): +(\d+)$", re.M)      # automake's
CHAOS = re.compile(r"chaos: faults (\d+), acknowledged \d+, lost (\d+), double (\d+), diverged (\d+)")
# What a test that failed said, until the next one's result.
COMPLAINT = re.compile(r"^(?:FAIL|not ok).*(?:\n(?!ok|not ok|FAIL|PASS|# |\d+ passed, ).*)*", re.M)
LAW = "LAW BROKEN: "                # of tests/cluster/suite.py


@dataclass
class Result:
    """How a job ended. A selected test that has not reported has failed."""
    name: str
    passed: int = 0
    failed: int = 0
    seconds: float = 0.0
    trouble: str = ""
    complaints: list[str] = field(default_factory=list)
    lawless: bool = False
    interrupted: bool = False
    reports: list[dict] = field(default_factory=list)

    def judge(self, job: Job, status: int | None, text: str, reports: list[dict]) -> None:
        self.complaints, self.reports = COMPLAINT.findall(text), reports
        summary = self.count(job.titles, reports) if job.titles else summary_of(text)
        self.lawless = LAW in text or bool(chaos_findings(text))
        if summary:
            self.passed, self.failed = summary
        if self.trouble:
            self.fail(self.trouble)
        elif summary is None:
            self.fail(f"it ended with status {status} and did not say how many passed")
        elif status and not self.failed:
            self.fail(f"it ended with status {status}")
        elif not self.passed and not self.failed:
            self.fail("it has not tried anything")
        if job.suite.one_test:
            self.passed, self.failed = int(not self.failed), int(bool(self.failed))

    def fail(self, trouble: str) -> None:
        self.trouble = trouble
        self.failed = self.failed or 1

    def count(self, titles: tuple[str, ...], reports: list[dict]) -> tuple[int, int]:
        """Returns (passed, failed). A group's start counts once, however many labs it has started."""
        said = {title: [report["passed"] for report in reports if report["title"] == title] for title in titles}
        silent = [title for title in titles if len(said[title]) < titles.count(title)]
        self.complaints += [f"FAIL {title}: it has not run to its end" for title in silent]
        not_passed = tuple(title for title in titles if title in silent or not all(said[title]))
        return len(titles) - len(not_passed), len(not_passed)

    def line(self) -> str:
        return (f"{'FAIL' if self.failed else 'ok  '} {self.name:<32} {self.seconds:6.0f} s  {self.passed} passed, {self.failed} failed"
                + (f": {self.trouble}" if self.trouble else ""))


def last_line(text: str) -> str:
    lines = [line.strip() for line in text.splitlines() if line.strip()]
    return lines[-1] if lines else ""


def chaos_findings(text: str) -> int:
    """What was lost, acknowledged by two, or differs, of a run of random faults."""
    found = CHAOS.fullmatch(last_line(text))
    return sum(int(number) for number in found.groups()[1:]) if found else 0


def summary_of(text: str) -> tuple[int, int] | None:
    """(passed, failed) of a suite's last line, or of automake's totals; a skipped test is a failed one. None: neither is there."""
    found = SUMMARY.fullmatch(last_line(text))
    if found:
        return int(found[1]), int(found[2])
    found = CHAOS.fullmatch(last_line(text))
    if found:
        return int(found[1]), chaos_findings(text)
    totals = {name: int(number) for name, number in TOTALS.findall(text)}
    if len(totals) < 6:
        return None
    return totals["PASS"] + totals["XFAIL"], totals["FAIL"] + totals["XPASS"] + totals["ERROR"] + totals["SKIP"]
