"""The exports for Neo4j. Martlet reads them back, and the forms that a real Neo4j has refused are looked for."""

import csv
import json
import re
import subprocess

import pytest
from conftest import Import
from following import QUICK
from harness import PROGRAM, Instance
from recordings import Session, recorded, served_graph

TYPES = "string long double boolean point date time localtime datetime localdatetime duration".split()
AWKWARD = [
    "CREATE (:`aǁb`:` c` {`price (EUR)`: 1, none: [], blank: [''], parts: ['aǁb', 'c;d'], text: 'a\\r\\n\"b\"', k: 1})"
    "-[:`T U` {none: [], k: 'one'}]->({k: 'one', at: datetime('1944-08-25T18:16:40[Africa/Accra]'), nan: 0.0 / 0.0})",
    "CREATE ({k: [1.5, 1.0 / 0.0], where: [point({x: 1, y: 2}), point({x: 1e300, y: 4})], blank: ''})",
    "CREATE CONSTRAINT one FOR (n:A) REQUIRE n.k IS UNIQUE",
    "CREATE CONSTRAINT some FOR (n:A) REQUIRE n.k IS NOT NULL",
]


def run(*words, **options):
    return subprocess.run([PROGRAM, *words], check=True, capture_output=True, text=True, **options).stdout


def run_script(server, script):
    run("shell", "-a", f"bolt://{server.bolt_address}", "--history", "disable", "-f", script)


def without_ids(graph, makes_lists_of):
    """makes_lists_of: says of a byte array whether it comes back as a list."""

    def plain(value):
        if isinstance(value, dict) and "$bytes" in value and makes_lists_of(value["$bytes"]):
            return [byte - 256 * (byte > 127) for byte in bytes.fromhex(value["$bytes"])]
        return value

    text = lambda properties: json.dumps({key: plain(value) for key, value in properties.items()}, sort_keys=True)
    nodes = {id: f"{labels} {text(properties)}" for id, labels, properties in graph["nodes"]}
    links = [(nodes[start], kind, nodes[end], text(own)) for _, start, kind, end, own in graph["relationships"]]
    return sorted(nodes.values()), sorted(links), graph["indexes"], graph["constraints"]


@pytest.fixture(scope="module", params=["awkward", "values", "newest"])
def old(request, tmp_path_factory):
    directory = tmp_path_factory.mktemp("old")
    if request.param != "awkward":
        data = recorded("2026", f"{request.param}.dump")
        directory = Import(directory, "--neo4j", data).directory
    with Instance(PROGRAM, str(directory), QUICK) as server:
        with Session(server.bolt) as session:
            for statement in AWKWARD if request.param == "awkward" else []:
                assert "error" not in session.ask(statement)
        yield server


def export(server, form, target):
    return json.loads(run("export", f"127.0.0.1:{server.http}", "--format", form, "--to", target, "--json"))


def assert_community_takes(script):
    text = script.read_text()
    assert not re.search(r"IS NOT NULL|IS ::|datetime\('[^']*\[|VECTOR INDEX.* ON \([^)]*,", text)


def run_with_the_rest(server, script):
    assert_community_takes(script)
    for file in sorted(script.parent.glob(script.name + "*")):
        run_script(server, file)


def test_a_script_for_cypher_shell_gives_the_graph(old, tmp_path):
    export(old, "neo4j-cypher", tmp_path / "graph.cypher")
    with Instance(PROGRAM, str(tmp_path / "new"), QUICK) as new:
        run_with_the_rest(new, tmp_path / "graph.cypher")
        assert without_ids(served_graph(new), lambda _: True) == without_ids(served_graph(old), lambda _: True)


def test_files_for_neo4j_admin_give_the_graph(old, tmp_path):
    files = tmp_path / "files"
    export(old, "neo4j-csv", files)
    for header in files.glob("*-header.csv"):
        columns = [column.rpartition(":") for column in next(csv.reader([header.read_text()]))]
        names = [name for name, _, _ in columns if name]
        assert len(set(names)) == len(names) and not re.search(r"[(){}]", "".join(names))
        assert {kind.removesuffix("[]") for name, _, kind in columns if name} <= {*TYPES, "byte"}
        assert "SRID=" not in header.with_name(header.name.replace("-header", "")).read_text()
    new = Instance(PROGRAM, str(tmp_path / "new"), QUICK)
    run("admin", "database", "--config", new.file, "import", "full", "neo4j", "@import.args", cwd=files)
    with new:
        run_with_the_rest(new, files / "after-import.cypher")
        is_empty = lambda digits: digits == ""
        assert without_ids(served_graph(new), is_empty) == without_ids(served_graph(old), is_empty)


def test_graphml_keeps_a_carriage_return(tmp_path):
    with Instance(PROGRAM, str(tmp_path), QUICK) as server, Session(server.bolt) as session:
        session.ask("CREATE ({text: 'a\\rb'})")
        [text] = session.column("CALL apoc.export.graphml.all(null, {stream: true}) YIELD data RETURN data")
    assert "a&#xd;b" in text
