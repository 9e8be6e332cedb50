"""Chooses the next pair of step and fault. Pure: the same results give the same pair."""
import hashlib
import itertools
from collections import Counter
from typing import NamedTuple

FAULTS = tuple(f"{whose}-{what}" for whose in ("this", "other") for what in ("server", "power", "cable"))
COUNTED = ("passed", "failed")
MISSES = 2          # so often a step is waited for in vain in one shape


class Shape(NamedTuple):
    server: str
    nodes: str          # three, or witness: a pair with one
    durability: str

    def __str__(self):
        return "-".join(self)


SHAPES = [Shape(*words) for words in itertools.product(("mariadb", "mysql80"), ("three", "witness"), ("adaptive", "majority"))]


class Pair(NamedTuple):
    scenario: str
    point: str          # ROLE/ACTION/STEP
    fault: str

    def __str__(self):
        return ":".join(self)

    @property
    def step_name(self):
        return self.point.rpartition("/")[2]

    @property
    def step(self):
        """The role and the step. Which action takes it may depend on timing."""
        return "/".join(self.point.split("/")[::2])


def possible(traces):
    """Returns the pairs of {scenario: {point: faults}}."""
    return [Pair(scenario, point, fault) for scenario, points in traces.items() for point, faults in points.items() for fault in faults]


def aspects(pair):
    """Returns what a pair covers, the most important first."""
    return (pair.step_name, pair.step, pair.point, (pair.scenario, pair.point), (pair.step, pair.fault), pair.fault, pair.scenario)


def ranked(shape, pairs, outcomes, seed):
    """Returns the pairs that the shape has yet to run, first those that cover most that no shape has. `outcomes` is {(shape, pair): word}."""
    own = {pair: outcome for (where, pair), outcome in outcomes.items() if where == shape and outcome != "begun"}
    taken = {pair for (where, pair), outcome in outcomes.items() if outcome in COUNTED or (outcome == "begun" and where != shape)}
    covered = Counter(aspect for pair in taken for aspect in aspects(pair))
    missed = Counter(aspect for pair, outcome in own.items() if outcome not in COUNTED for aspect in aspects(pair))

    def rank(pair):
        name, step, point, *rest = (covered[aspect] for aspect in aspects(pair))
        return pair in taken, name > 0, step > 0, missed[pair.point], point, *rest, hashlib.sha256(f"{seed} {shape} {pair}".encode()).digest()
    return sorted((pair for pair in pairs if pair not in own and missed[pair.point] < MISSES), key=rank)


def counted(outcomes, shape=None):
    return {pair for (where, pair), outcome in outcomes.items() if outcome in COUNTED and shape in (None, where)}
