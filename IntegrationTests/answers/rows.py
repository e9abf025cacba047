"""Compares the answer to a statement with the recorded one."""

import json
import math

from differences import kind_of_refusal

DEFAULT_TOLERANCE = 1e-9
# Stands in a recorded row where Neo4j had a message in its own words. Any string is equal to it.
ANY_MESSAGE = "<message>"


def kind_of_difference(step, found):
    """None if the answers agree."""
    wanted = step["answer"]
    if "error" in wanted and "error" in found:
        return None if wanted["error"] == found["error"] else "code"
    if kind := kind_of_refusal("error" in wanted, "error" in found):
        return kind
    if wanted.get("columns") != found.get("columns"):
        return "columns"
    if not have_same_rows(wanted, found, step):
        return "rows"
    ignores_counters = step.get("ignore_counters") or "$counters" in step.get("ignore", ())
    if not ignores_counters and wanted.get("counters") != found.get("counters"):
        return "counters"
    return None


def have_same_rows(wanted, found, step):
    # Most answers are identical, and need no sorting. Unlike `==`, their texts tell 1 from 1.0 and from true.
    if repr(wanted.get("rows")) == repr(found.get("rows")):
        return True
    tolerance = step.get("tolerance", DEFAULT_TOLERANCE)
    return is_same(comparable_rows(wanted, step), comparable_rows(found, step), tolerance)


def comparable_rows(answer, step):
    rows = []
    for row in answer.get("rows", []):
        rows.append([comparable_value(value, column, step) for column, value in zip(answer["columns"], row)])
    return rows if step.get("ordered") else in_order(rows)


def comparable_value(value, column, step):
    if column in step.get("ignore", ()):
        return None
    if column in step.get("shape", ()):
        return shape(value)
    return with_sorted_lists(value) if step.get("sort_lists") else value


def shape(value):
    if isinstance(value, dict):
        return {key: shape(item) for key, item in value.items()}
    return type(value).__name__


def with_sorted_lists(value):
    if isinstance(value, list):
        return in_order([with_sorted_lists(item) for item in value])
    if isinstance(value, dict):
        # The fields of a date or a path keep their order.
        return {key: item if key.startswith("$") else with_sorted_lists(item) for key, item in value.items()}
    return value


def in_order(values):
    return sorted(values, key=sort_key) if len(values) > 1 else values


def sort_key(value):
    return ENCODER.encode(rounded(value))


ENCODER = json.JSONEncoder(sort_keys=True, check_circular=False)


def rounded(value):
    """Floats that are equal within a tolerance must be sorted alike."""
    kind = type(value)
    if kind is float:
        return f"{value:.4g}"
    if kind is list:
        return [rounded(item) for item in value]
    if kind is dict:
        return {key: rounded(item) for key, item in value.items()}
    return value


def is_same(wanted, found, tolerance):
    kind = type(wanted)
    if kind is not type(found):
        return False
    if kind is float:
        return math.isclose(wanted, found, rel_tol=tolerance, abs_tol=tolerance * 1e-3)
    if kind is list:
        return len(wanted) == len(found) and all(is_same(*pair, tolerance) for pair in zip(wanted, found))
    if kind is dict:
        return wanted.keys() == found.keys() and all(is_same(wanted[key], found[key], tolerance) for key in wanted)
    return wanted == found or wanted == ANY_MESSAGE
