"""The page of Cypher's functions and procedures, from SHOW FUNCTIONS and SHOW PROCEDURES."""

import itertools
from collections.abc import Callable, Iterable

from .commands import escaped


def _section(title: str, rows: Iterable[list[str]]) -> list[str]:
    lines = ["", f"## {title}", "", "| signature | description |", "| --- | --- |"]
    for signature, description, *_ in rows:
        lines.append("| `{}` | {} |".format(signature.replace("|", "\\|"), escaped(description)))
    return lines


def page(query: Callable[[str], list[list[str]]]) -> str:
    lines = ["# Cypher functions and procedures", "", "`SHOW FUNCTIONS` and `SHOW PROCEDURES` return the same lists."]
    functions = sorted(query("SHOW FUNCTIONS YIELD signature, description, category"), key=lambda row: (row[2], row[0]))
    for category, rows in itertools.groupby(functions, key=lambda row: row[2]):
        lines += _section(f"{category or 'Other'} functions", rows)
    lines += _section("Procedures", sorted(query("SHOW PROCEDURES YIELD signature, description")))
    return "\n".join(lines)
