"""Stores that Neo4j 5.26 and 2026.08 have written, and the graphs that they returned."""

import itertools
import json
import lzma
import os
import sys
import tarfile
from pathlib import Path

import pytest
from harness import ROOT
from harness.shared import SHARED, missing

sys.path.append(str(Path(ROOT, "IntegrationTests", "answers")))
from session import Session

RELEASES = ["5.26", "2026"]
LOG = "transactions/neo4j/neostore.transaction.db."
# Those of `volume` and `killed`. The one with an address must change her password.
USERS = {"neo4j": "first-secret", "app": "second-secret", "ada.l@example.org": "third-secret"}


def recorded(release, name):
    path = SHARED / f"neo4j-store/made-with-{release}" / name
    if not path.exists():
        pytest.skip(missing(path))
    return path


def unpacked(release, name, directory):
    with tarfile.open(recorded(release, f"{name}.tar.xz")) as archive:
        archive.extractall(directory / name)
    return directory / name / "data"


def graph_of(release, name):
    return json.loads(lzma.decompress(recorded(release, f"{name}.json.xz").read_bytes()))


def in_order(graph):
    """Without what only describes an index or a constraint."""
    return {
        "nodes": sorted([id, sorted(labels), properties] for id, labels, properties in graph["nodes"]),
        "relationships": sorted(graph["relationships"]),
        "indexes": sorted(row[:5] for row in graph["indexes"]),
        "constraints": sorted(row[:5] for row in graph["constraints"]),
    }


def served_graph(server):
    rules = " YIELD name, type, entityType, labelsOrTypes, properties WHERE type <> 'LOOKUP'"
    questions = {
        "nodes": "MATCH (n) RETURN id(n), labels(n), properties(n)",
        "relationships": "MATCH (a)-[r]->(b) RETURN id(r), id(a), type(r), id(b), properties(r)",
        "indexes": "SHOW INDEXES" + rules,
        "constraints": "SHOW CONSTRAINTS" + rules,
    }
    with Session(server.bolt) as session:
        return in_order({part: session.ask(text).get("rows", []) for part, text in questions.items()})


def play(tape, data):
    """Changes the directory as a running Neo4j has, and yields the graph wherever no writer was at work."""
    with tarfile.open(tape, "r|xz") as archive:
        for _, entries in itertools.groupby(archive, key=lambda entry: entry.name.partition("/")[0]):
            [(_, description), *files] = [(entry.name, archive.extractfile(entry).read()) for entry in entries]
            frame = json.loads(description)
            for name, content in files:
                overwrite(data / name.partition("/")[2], content)
            for name in frame["removed"]:
                (data / name).unlink()
            yield frame.get("graph")


def overwrite(path, content):
    """In place and in pieces, as a reader of a file that is being written finds it."""
    path.parent.mkdir(parents=True, exist_ok=True)
    with os.fdopen(os.open(path, os.O_WRONLY | os.O_CREAT, 0o644), "wb", buffering=0) as file:
        for start in range(0, len(content), 8192):
            file.write(content[start : start + 8192])
        file.truncate()
