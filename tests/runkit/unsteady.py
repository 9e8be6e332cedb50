"""The list tests/unsteady: which failures get a second try."""
from labkit import LabError
from labkit.shell import read_text

from .suites import TESTS

PATH = TESTS + "/unsteady"
MOST = 5


def read() -> list[list[str]]:
    rows = [[field.strip() for field in line.split("|", 2)] for line in read_text(PATH).splitlines() if line.strip() and not line.startswith("#")]
    if len(rows) > MOST or not all(len(row) == 3 and all(row) for row in rows):
        raise LabError(f"{PATH} has at most {MOST} lines, each with a title, words of the failure, and its cause")
    return rows


def causes(rows: list[list[str]], reports: list[dict]) -> list[str]:
    """Returns the title and cause of each failure among the reports, or nothing if one of them is not listed, or came with a crash."""
    found = [next((f"{title}: {cause}" for title, words, cause in rows if title == report["title"] and words in report["reason"]), "")
             for report in reports if not report["passed"]]
    return found if all(found) and not any(report.get("crashes") for report in reports) else []
