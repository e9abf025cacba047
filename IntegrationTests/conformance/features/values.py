"""The values of results, and when a result is the expected one."""

import math
from dataclasses import dataclass
from functools import partial

from pairing import fit_in_any_order, fit_in_order

# JSON has no such numbers.
TEXTS_OF_FLOATS = {"nan": ["NaN"], "inf": ["Infinity", "Inf"], "-inf": ["-Infinity", "-Inf"]}


@dataclass
class Node:
    labels: list[str]
    properties: dict
    # Expected values have no ids.
    id: str | None = None

    def __repr__(self):
        labels = "".join(f":{label}" for label in sorted(self.labels))
        return f"({labels} {self.properties})"


@dataclass
class Relationship:
    type: str
    properties: dict
    id: str | None = None
    start: str | None = None

    def __repr__(self):
        return f"[:{self.type} {self.properties}]"


@dataclass
class Path:
    nodes: list[Node]
    relationships: list[Relationship]
    # Whether each relationship points to the next node.
    directions: list[bool]

    @classmethod
    def through(cls, nodes, relationships):
        directions = [relationship.start == node.id for relationship, node in zip(relationships, nodes)]
        return cls(nodes, relationships, directions)


class Unreadable:
    """A value beyond the driver, such as a date in the year 275760. It equals no expected value."""

    def __repr__(self):
        return "?"


def is_equal(wanted, found, ignores_list_order=False):
    fits = partial(is_equal, ignores_list_order=ignores_list_order)
    if isinstance(wanted, float) and isinstance(found, str):
        return found in TEXTS_OF_FLOATS.get(str(wanted), [])
    if type(wanted) is not type(found):
        return False
    match wanted:
        case Node():
            return set(wanted.labels) == set(found.labels) and fits(wanted.properties, found.properties)
        case Relationship():
            return wanted.type == found.type and fits(wanted.properties, found.properties)
        case Path():
            return (
                wanted.directions == found.directions
                and fit_in_order(wanted.nodes, found.nodes, fits)
                and fit_in_order(wanted.relationships, found.relationships, fits)
            )
        case list():
            compare = fit_in_any_order if ignores_list_order else fit_in_order
            return compare(wanted, found, fits)
        case dict():
            return wanted.keys() == found.keys() and all(fits(wanted[key], found[key]) for key in wanted)
        case float():
            return math.isclose(wanted, found, rel_tol=1e-12) or (math.isnan(wanted) and math.isnan(found))
    return wanted == found
