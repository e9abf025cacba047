"""Imports of Neo4j's files and of running servers. IntegrationTests/run from_neo4j runs these tests.

The archives in made-with-1.8.1 hold stores that Neo4j 1.8.1 wrote, each with what its own interface reads from them.
Published stores and dumps of later versions are not part of the project; without them their tests are skipped.
"""

import contextlib
import itertools
import json
import pathlib
import subprocess
import tarfile
import zipfile

import neo4j
import pytest
from harness import PROGRAM, Instance
from harness.shared import SHARED, missing

PUBLIC = SHARED / "neo4j-store/public"
NUMBERS = itertools.count()


def made_with_18(name, directory):
    """The store, and what Neo4j reads from it."""
    with tarfile.open(pathlib.Path(__file__).parent / f"made-with-1.8.1/{name}.tar.xz") as archive:
        archive.extractall(directory)
    return directory / name / "graph.db", json.loads((directory / name / "expected.json").read_text())


def published(name, directory):
    is_dump = name.endswith(".dump")
    path = PUBLIC / (name if is_dump else f"{name}.zip")
    if not path.exists():
        pytest.skip(missing(path))
    if is_dump:
        return path
    with zipfile.ZipFile(path) as archive:
        archive.extractall(directory / name)
    return directory / name


class Import:
    """One run of the program. It has `report` when it has made a store, and `error` when not."""

    def __init__(self, directory, *words, **options):
        self.directory = directory / f"import{next(NUMBERS)}"
        self.store = self.directory / "graph.db"
        words = [PROGRAM, "import", "--json", "--into", self.store, *words]
        done = subprocess.run(words, capture_output=True, text=True, errors="replace", timeout=60, **options)
        self.code, self.error = done.returncode, done.stderr.rpartition("martlet: error: ")[2]
        assert self.code in (0, 1, 2, 3), done.stderr
        self.report = json.loads(done.stdout) if self.code in (0, 3) else None
        if self.report:
            assert (self.code == 3) == bool(self.report.get("left_out"))
        else:
            assert not list(self.store.glob("*"))

    @property
    def counts(self):
        assert self.report, self.error
        return self.report["nodes"], self.report["relationships"]

    @property
    def left_out(self):
        return [entry["what"] for entry in self.report["left_out"]]

    @property
    def left_beside(self):
        return [entry["what"] for entry in self.report["left_beside"]]

    def check(self):
        subprocess.run([PROGRAM, "check", self.store], check=True, capture_output=True)

    @contextlib.contextmanager
    def served(self, **options):
        assert self.report, self.error
        self.check()
        with Instance(PROGRAM, str(self.directory), **options) as server, asking(server) as server.ask:
            yield server


@contextlib.contextmanager
def asking(server, database=None):
    """A function that gives the rows of a statement, over Bolt."""
    login = server.password and ("neo4j", server.password)
    with (
        neo4j.GraphDatabase.driver(f"bolt://127.0.0.1:{server.bolt}", auth=login) as driver,
        driver.session(database=database) as session,
    ):
        yield lambda text, **parameters: session.run(text, parameters).values()


def refusal_of(server, name, password, statement="CREATE (n) DELETE n", database=None):
    """The last word of the code that a user gets for a statement; None if it runs."""
    try:
        with neo4j.GraphDatabase.driver(f"bolt://{server.bolt_address}", auth=(name, password)) as driver:
            with driver.session(database=database) as session:
                session.run(statement).consume()
    except neo4j.exceptions.Neo4jError as error:
        return error.code.rpartition(".")[2]


def content(server):
    """All nodes and relationships, without their ids."""
    whole = lambda properties: repr(sorted(properties.items()))
    nodes = {
        id: f"{sorted(labels)} {whole(properties)}"
        for id, labels, properties in server.ask("MATCH (n) RETURN id(n), labels(n), properties(n)")
    }
    links = server.ask("MATCH (a)-[r]->(b) RETURN id(a), type(r), properties(r), id(b)")
    return sorted(nodes.values()), sorted((nodes[a], type, whole(own), nodes[b]) for a, type, own, b in links)
