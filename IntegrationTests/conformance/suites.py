"""The suites: where their cases are, which server they need, and which of them must pass."""

import contextlib
import tempfile
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

import gds
import manual_cypher.run
import manual_rest.run
from features import cypher5, tck
from features.over_bolt import OverBolt
from features.over_http import OverHTTP
from harness import Instance, temporary
from harness.shared import SHARED
from web import Client

HERE = Path(__file__).parent
CASES = SHARED / "cases"
MODERN_CYPHER = {"cypher_parser_version": 9}


@dataclass
class Suite:
    # A file or directory of other people. Its parent has all that the suite reads.
    material: Path
    # Of that parent and the program: each case's name with a function that runs it, while a server is up.
    cases: Callable
    # The cases that may fail or, if `lists_passing`, those that must not.
    list_file: Path
    # How many pass. Without the material they count as skipped.
    size: int
    lists_passing: bool = False


def tck_over(interface_class):
    def cases(directory, program):
        with temporary(Instance, MODERN_CYPHER, program=program) as server:
            with contextlib.closing(interface_class(server)) as interface:
                yield from tck.cases(directory, interface)

    return cases


def cypher5_cases(directory, program):
    with tempfile.TemporaryDirectory(prefix="martlet-import.") as imports:
        settings = MODERN_CYPHER | {"server.directories.import": imports}
        with temporary(Instance, settings, program=program) as server, contextlib.closing(OverBolt(server)) as bolt:
            yield from cypher5.cases(directory, bolt, Path(imports))


def gds_cases(directory, program):
    with temporary(Instance, program=program) as server:
        yield from gds.cases(directory, server)


def manual_cypher_cases(directory, program):
    with temporary(Instance, program=program) as server, contextlib.closing(Client(server)) as client:
        yield from manual_cypher.run.cases(directory, client)


def manual_rest_cases(directory, program):
    # The suite serves the documents that scripts load.
    settings = {"martlet.gremlin.document_sources": "127.0.0.1"}
    with temporary(Instance, settings, program=program) as server, contextlib.closing(Client(server)) as client:
        yield from manual_rest.run.cases(directory, client)


def manual_suite(name, cases):
    list_file = HERE / f"{name}.txt"
    return Suite(CASES / name / "cases.json", cases, list_file, len(list_file.read_text().split()), lists_passing=True)


SUITES = {
    "manual-cypher": manual_suite("manual-cypher", manual_cypher_cases),
    "manual-rest": manual_suite("manual-rest", manual_rest_cases),
    "tck": Suite(CASES / "tck/features", tck_over(OverHTTP), HERE / "tck-exceptions.txt", 2688),
    "tck-bolt": Suite(CASES / "tck/features", tck_over(OverBolt), HERE / "tck-exceptions.txt", 2687),
    "cypher5": Suite(CASES / "cypher5/features", cypher5_cases, HERE / "cypher5-exceptions.txt", 995),
    "gds": Suite(CASES / "gds/examples.json", gds_cases, HERE / "gds-exceptions.txt", 276),
}
