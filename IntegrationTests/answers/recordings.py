"""The files with scenarios and Neo4j's answers. docs/internals/testing.md describes their form."""

import json
import lzma
from dataclasses import dataclass
from pathlib import Path

from harness.shared import SHARED

SUFFIX = ".jsonl.xz"
INSIDE = Path(__file__).with_name("recorded")
OUTSIDE = SHARED / "cases" / "neo4j"
# These have statements that libraries sent, or graphs from public data sets. With the number of their scenarios.
OF_OTHER_PEOPLE = {
    "clauses-questions": 240,
    "java-jdbc": 52,
    "java-migrations": 28,
    "java-spring": 49,
    "java-stores": 20,
    "javascript-graphql5": 109,
    "javascript-graphql7": 265,
    "javascript-habits": 53,
    "javascript-libraries": 29,
    "javascript-numbers": 93,
}


@dataclass
class Recording:
    name: str
    header: dict
    scenarios: list[dict]


def names():
    own = [path.name.removesuffix(SUFFIX) for path in INSIDE.glob("*" + SUFFIX)]
    return sorted([*own, *OF_OTHER_PEOPLE])


def path_of(name):
    directory = OUTSIDE if name in OF_OTHER_PEOPLE else INSIDE
    return directory / (name + SUFFIX)


def read(name):
    lines = lzma.decompress(path_of(name).read_bytes()).splitlines()
    # As one array, the lines are parsed in a single call.
    header, *scenarios = json.loads(b"[" + b",".join(lines) + b"]")
    return Recording(name, header, scenarios)
