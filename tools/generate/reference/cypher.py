"""The pages of Cypher's functions, procedures and plan operators, from the lists that the program returns."""

import itertools
from collections.abc import Callable, Iterable

from .commands import escaped


def _section(title: str, rows: Iterable[list[str]]) -> list[str]:
    lines = ["", f"## {title}", "", "| signature | description |", "| --- | --- |"]
    for signature, description, *_ in rows:
        lines.append("| `{}` | {} |".format(signature.replace("|", "\\|"), escaped(description)))
    return lines


def _is_estimate_of_mode(signature: str) -> bool:
    return ".estimate(graphNameOrConfiguration" in signature


def page(query: Callable[[str], list[list[str]]]) -> str:
    lines = ["# Cypher functions and procedures", "", "`SHOW FUNCTIONS` and `SHOW PROCEDURES` return the same lists."]
    functions = sorted(query("SHOW FUNCTIONS YIELD signature, description, category"), key=lambda row: (row[2], row[0]))
    for category, rows in itertools.groupby(functions, key=lambda row: row[2]):
        lines += _section(f"{category or 'Other'} functions", rows)
    procedures = sorted(query("SHOW PROCEDURES YIELD signature, description"))
    lines += _section("Procedures", (row for row in procedures if not row[0].startswith("gds.")))
    of_graphs = (row for row in procedures if row[0].startswith("gds.") and not _is_estimate_of_mode(row[0]))
    lines += _section("Procedures for named graphs", of_graphs)
    lines += ["", "Each mode of an algorithm also has [an estimate](../using/algorithms.md#memory)."]
    return "\n".join(lines)


OPERATORS = """# Plan operators

EXPLAIN and PROFILE show these operators. [Tuning](../using/tuning.md) says how to read a plan, and `CALL martlet.planOperators()`
returns this list. `anon_4` in the details is a node, relationship or value to which the query gives no name."""


def operators(query: Callable[[str], list[list[str]]]) -> str:
    lines = [OPERATORS]
    for category, rows in itertools.groupby(query("CALL martlet.planOperators()"), key=lambda row: row[0]):
        lines += ["", f"## {category}", "", "| operator | what it does |", "| --- | --- |"]
        lines += [f"| `{name}` | {escaped(description)} |" for _, name, description in rows]
    return "\n".join(lines)
