"""The `main` of every suite: it reads the options, selects tests by title, and runs each group of them in a lab of its own."""
import argparse
import enum
import math
import os
import re
import signal
import string
import sys
from collections.abc import Callable, Collection
from dataclasses import dataclass, field, replace

from suite import FLAVOURS, Broken, Lab, LabError, Suite, report_add

Test = tuple[str, Callable]         # the title, and a function of the lab that may return a note


class AfterFailure(enum.Enum):
    """What becomes of a group's other tests when one has failed."""
    GO_ON = enum.auto()
    NEW_LAB = enum.auto()           # they run in a new lab, so that what the test has left is not taken for their fault
    STOP = enum.auto()              # they count as failed, because each needs what the one before has left


@dataclass(frozen=True)
class Group:
    """Tests that share a lab. Making a Group must start and install nothing: --list makes them, too."""
    tests: list[Test]
    up: Callable = lambda lab: None         # brings the lab up
    start: Test | None = None               # runs first in each new lab; if it fails, so do the others
    needed: Collection[str] = ()            # titles that run whenever the group does; if one fails, so do those after it
    needs: dict[str, set[str]] = field(default_factory=dict)       # by title: earlier tests that are selected with it
    after_failure: AfterFailure = AfterFailure.GO_ON
    name: str = ""                          # selects the whole group
    report: Callable | None = None          # prints figures after the tests
    lab: Callable = Lab                     # makes, of a name, what the tests are called with; its down() cleans up
    most: int = 0                           # more tests than this are cut into several groups, so that a kill of the run costs little
    id: str = ""                            # by which tests/run knows it; main() gives it

    def titles(self) -> list[str]:
        return [title for title, _ in ([self.start] if self.start else []) + self.tests]

    def matches(self, text: str) -> set[str]:
        return {title for title in self.titles() if text in title or text == self.name}


def sequence(tests: list[Test], up: Callable, **more) -> Group:
    """Returns a group that runs whole or not at all, because each test goes on from the one before."""
    return Group(tests, up, needed=[title for title, _ in tests], **more)


def lab_up(options, **kind) -> Callable:
    """Returns the usual `up` of a group: nodes with the chosen server, and their disks in memory."""
    return lambda lab: lab.up(**{"server": options.server, "in_memory": True, **kind})


def for_server(options, tests) -> list[Test]:
    """Returns the tests without those whose third item names another server."""
    return [(title, test) for title, test, *only in tests if only in ([], [options.server], [FLAVOURS[options.server].name])]


def methods(tests: type) -> list[Test]:
    """Returns the methods of a class whose names are sentences, as tests."""
    return [(name.replace("_", " "), method) for name, method in vars(tests).items() if "_" in name and not name.startswith("_")]


def with_ids(groups: list[Group]) -> list[Group]:
    """Returns the groups with their ids: the name if no other has it, and else the number."""
    names = [re.sub(r"\W+", "-", group.name) for group in groups]
    return [replace(group, id=name if name and names.count(name) == 1 else str(number)) for number, (group, name) in enumerate(zip(groups, names), 1)]


def select(groups: list[Group], names: list[str], texts: list[str]) -> list[Group]:
    """Returns the named groups, cut down to the tests whose titles contain one of the texts. Each name and text must select something."""
    groups = [group for group in groups if not names or group.name in names]
    chosen = []
    for group in groups:
        titles = set().union(*(group.matches(text) for text in texts or [""]))
        if titles:
            titles = titles.union(group.needed, *(group.needs.get(title, ()) for title in titles))
            chosen.append(replace(group, tests=[test for test in group.tests if test[0] in titles]))
    unmatched = [text for text in texts if not any(group.matches(text) for group in groups)]
    unmatched += [name for name in names if not any(group.name == name for group in chosen)]
    if unmatched:
        raise LabError(f"no test matches {' or '.join(map(repr, unmatched))}: --list shows the tests")
    return chosen


def pieces(group: Group) -> list[Group]:
    """Cuts a group that has too many tests. The ids of the pieces end in a letter."""
    if not 0 < group.most < len(group.tests):
        return [group]
    size = math.ceil(len(group.tests) / math.ceil(len(group.tests) / group.most))
    return [replace(group, id=group.id + letter, tests=group.tests[first:first + size])
            for letter, first in zip(string.ascii_lowercase, range(0, len(group.tests), size))]


def run_group(suite: Suite, lab, group: Group) -> bool:
    """Runs a group's tests. Returns False if a failure has ended the group; the tests that could not run count as failed."""
    def new_lab() -> bool:
        lab.down()
        group.up(lab)
        return not group.start or suite.run(lab, *group.start)

    usable, left = new_lab(), list(group.tests)
    while usable and left:
        title, test = left.pop(0)
        if suite.run(lab, title, test):
            continue
        if title in group.needed or group.after_failure is AfterFailure.STOP:
            usable = False
        elif left and group.after_failure is AfterFailure.NEW_LAB:
            usable = new_lab()
    if left:
        suite.failed += [title for title, _ in left]
        print(f"{len(left)} more tests need that one: they count as failed", flush=True)
    if group.report:
        group.report()
    return usable


def interrupted(*_) -> None:
    """Ends the tests. A second signal must not end the removal of the lab."""
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    raise KeyboardInterrupt


def run(groups: list[Group], name: str, options) -> int:
    """Runs the groups, and returns the exit status."""
    signal.signal(signal.SIGINT, interrupted)
    suite = Suite(name, options.has_lab and os.path.join(options.logs, name), options.report)
    for group in groups:
        if group.name:
            print(f"# {group.name}", flush=True)
        lab = group.lab(name)
        try:
            if not run_group(suite, lab, group) and options.keep:
                break
        finally:
            if not options.keep:
                lab.down()
    return suite.end()


def arguments(about: str, servers: Collection[str] = tuple(FLAVOURS), group_option: str = "", lab: bool = True) -> argparse.ArgumentParser:
    """Returns a parser of the options that all suites have; a suite adds its own."""
    parser = argparse.ArgumentParser(description=about)
    parser.set_defaults(groups=[], name=None, keep=False, has_lab=lab)
    if servers:
        parser.add_argument("--server", default="mariadb", choices=servers)
    if group_option:
        parser.add_argument(group_option, dest="groups", action="append", metavar="NAME", help="run only this one; may be given several times")
    parser.add_argument("--only", action="append", default=[], metavar="TEXT",
                        help="run the tests whose title contains this text, and what they need; may be given several times")
    parser.add_argument("--list", action="store_true", help="show the titles of the selected tests, and run nothing")
    parser.add_argument("--group", metavar="ID", help="run only this group, as tests/run names it")
    parser.add_argument("--report", metavar="FILE", help="append a line of JSON for each test; with --list, for each group")
    parser.add_argument("--logs", default="/tmp/systole-test-logs")
    if lab:
        parser.add_argument("--name", help="of the lab")
        parser.add_argument("--keep", action="store_true", help="leave the last lab up; a failure that ends its group ends the run")
    return parser


def main(parser: argparse.ArgumentParser, name: str, groups: Callable) -> None:
    """Runs a suite and exits. `name` is the lab's, with options in braces; `groups` makes the groups of the options."""
    options = parser.parse_args()
    try:
        chosen = [piece for group in select(with_ids(list(groups(options))), options.groups, options.only) for piece in pieces(group)
                  if options.group in (None, piece.id)]
        if not chosen:
            raise LabError(f"no selected test is in a group {options.group!r}")
        name = options.name or name.format(**vars(options))
        if options.has_lab:
            Lab(name)       # refuses a name that no lab can have
        if not options.list:
            sys.exit(run(chosen, name, options))
        for group in chosen:
            if options.report:
                report_add(options.report, group=group.id, titles=group.titles())
            else:
                print(*([f"# {group.name}"] if group.name else []), *group.titles(), sep="\n")
    except (LabError, Broken) as problem:
        print(f"{parser.prog}: {problem}\n0 passed, 1 failed")
        sys.exit(1)
