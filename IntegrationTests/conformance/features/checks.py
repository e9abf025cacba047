"""What the steps after `Then` demand: rows, an error, side effects."""

import re
from functools import partial

from pairing import fit_in_any_order, fit_in_order
from verdicts import Failed, LeftOut, short

from . import notation
from .results import Refused
from .values import Node, Relationship, is_equal

RAISED = re.compile(r"an? (\w+) should be raised at ")
SIDE_EFFECTS = ("no side effects", "the side effects should be:")
OFFSET_WITH_SECONDS = re.compile(r"\d\d:\d\d(:\d\d(\.\d+)?)?[+-]\d\d:\d\d:\d\d\b")
EMPTY_GRAPH = {"nodes": set(), "relationships": set(), "properties": set(), "labels": set()}


def expect_result(outcome):
    if isinstance(outcome, Refused):
        raise Failed(f"refused: {outcome}")


def expect_error(outcome, step):
    if not isinstance(outcome, Refused):
        raise Failed(f"{step.text}, but the rows are {short(repr(outcome.rows))}")


def expect_rows(outcome, step, interface):
    expect_result(outcome)
    if step.text == "the result should be empty":
        if outcome.rows:
            raise Failed(f"the result is not empty: {short(repr(outcome.rows))}")
        return
    columns, *written_rows = step.table
    if sorted(outcome.columns) != sorted(columns):
        raise Failed(f"the columns are {outcome.columns}, not {columns}")
    wanted = [[notation.parse(cell) for cell in row] for row in written_rows]
    places = [outcome.columns.index(column) for column in columns]
    found = [[row[place] for place in places] for row in outcome.rows]

    values_fit = partial(is_equal, ignores_list_order="ignoring element order" in step.text)
    rows_fit = partial(fit_in_order, fits=values_fit)
    compare = fit_in_order if "in order" in step.text else fit_in_any_order
    if compare(wanted, found, rows_fit):
        return
    if interface.loses_seconds_of_offsets and OFFSET_WITH_SECONDS.search(repr(wanted)):
        raise LeftOut("the driver loses the seconds of an offset from UTC")
    raise Failed(f"the rows are {short(repr(found))}, not {short(repr(wanted))}")


def snapshot(interface):
    """The sets in which side effects are counted."""
    nodes = [node for [node] in interface.run("MATCH (n) RETURN n").rows]
    relationships = [one for [one] in interface.run("MATCH ()-[r]->() RETURN r").rows]
    properties = set()
    for kind, entities in ((Node, nodes), (Relationship, relationships)):
        for entity in entities:
            if not isinstance(entity, kind):
                raise Failed(f"{entity!r} is no {kind.__name__}")
            properties |= {(kind, entity.id, key, repr(value)) for key, value in entity.properties.items()}
    return {
        "nodes": {node.id for node in nodes},
        "relationships": {relationship.id for relationship in relationships},
        "properties": properties,
        "labels": {label for node in nodes for label in node.labels},
    }


def expect_side_effects(before, after, step):
    found = {}
    for name in EMPTY_GRAPH:
        found["+" + name] = len(after[name] - before[name])
        found["-" + name] = len(before[name] - after[name])
    found = {name: count for name, count in found.items() if count}
    wanted = {name: int(count) for name, count in step.table if int(count)}
    if found != wanted:
        raise Failed(f"the side effects are {found}, not {wanted}")
