"""The points of the matrix, and the choice of a few that have every pair of values."""

import itertools
import random
from typing import NamedTuple

AXES = {
    # Bolt, /db/{name}/tx, the Query API, and a database inside Python.
    "interface": ["bolt", "tx", "query", "embedded"],
    # `elsewhere`: only another member holds it than the one that the client asks.
    "database": ["default", "created", "elsewhere"],
    # The role of the asked member for that database, or for the default one if it has no copy.
    # `standby`: a server that follows the cluster. Only promises about reads run there.
    "server": ["alone", "master", "slave", "standby"],
    # `restricted`: with only the grants that the promise names, beside data that is hidden from them.
    "user": ["admin", "restricted"],
}

# What the product does not offer. Each is a pair of values that no point has.
IMPOSSIBLE = [
    {"elsewhere", "alone"},
    # A database inside Python stands alone, and its program needs no login.
    {"embedded", "master"},
    {"embedded", "slave"},
    {"embedded", "standby"},
    {"embedded", "restricted"},
]


class Point(NamedTuple):
    interface: str
    database: str
    server: str
    user: str

    def __str__(self):
        return "-".join(self)

    def pairs(self):
        return set(itertools.combinations(self, 2))


def all_points(without=()):
    """Those that are possible, and have none of these values."""
    unknown = set(without).difference(*AXES.values())
    assert not unknown, f"no axis has {unknown}"
    points = [Point(*values) for values in itertools.product(*AXES.values())]
    possible = [point for point in points if not any(pair <= set(point) for pair in IMPOSSIBLE)]
    return [point for point in possible if set(point).isdisjoint(without)]


def pairwise(points, seed):
    """Some of the points, which together have every pair of values that any of them has.

    Greedy: the next one is that with the most pairs that are still missing. The seed breaks ties, so that different
    promises run at different points.
    """
    candidates = list(points)
    random.Random(seed).shuffle(candidates)
    missing = set().union(*(point.pairs() for point in points))
    chosen = []
    while missing:
        best = max(candidates, key=lambda point: len(point.pairs() & missing))
        chosen.append(best)
        missing -= best.pairs()
    return sorted(chosen)
