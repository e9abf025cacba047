"""Files that were written for neo4j-admin, by APOC, or by a spreadsheet."""

import itertools
import json
import subprocess

import pytest
from conftest import Import
from harness import PROGRAM, Instance

ENDS = "MATCH (a)-->(b) RETURN a.k, b.k"


@pytest.fixture
def file(tmp_path):
    numbers = itertools.count()

    def write(text):
        path = tmp_path / f"part{next(numbers)}.csv"
        path.write_text(text)
        return path

    return write


def ask(done, query):
    assert done.report, done.error
    words = [PROGRAM, "shell", "--format", "json", "--path", done.store, query]
    return [list(json.loads(line).values()) for line in subprocess.check_output(words).splitlines()]


@pytest.fixture(params=["into", "upsert"])
def ends(request, tmp_path, file):
    """Imports nodes and relationships. Gives the keys at the ends of these."""

    def load(nodes, relationships, *more):
        words = ["--nodes", f"N={file(nodes)}", "--relationships", f"R={file(relationships)}", *more]
        if request.param == "into":
            return sorted(ask(Import(tmp_path, *words), ENDS))
        with Instance(PROGRAM, str(tmp_path / "server")) as server:
            subprocess.run([PROGRAM, "import", "--upsert", f"127.0.0.1:{server.http}", *words])
            return sorted(server.connect().rows(ENDS))

    return load


def test_blanks_never_join_two_ids(ends):
    found = ends('k:ID\na\n"a "\nb\n b\nc\n', ':START_ID,:END_ID\na,a \nb, b\nc , c\na,a  \nb,b \nc,"c "\n')
    assert found == [["a", "a "], ["b", " b"], ["c", "c"]]


@pytest.mark.parametrize(
    "header, more",
    [
        ("k:ID(G){id-type:long}", []),
        ("k:ID{id-type:int}(G)", []),
        ("k:ID(G)", ["--integer-ids"]),
        ("k:ID(G)", ["--id-type=INTEGER"]),
    ],
)
def test_integer_ids(ends, header, more):
    assert ends(f"{header}\n7\n08\nx\n", ":START_ID(G),:END_ID(G)\n007,8\n", *more) == [[7, 8]]


def test_title_rows_are_left_out(ends):
    assert ends("People\nExported: 2024-02-29 12:00\n\nk:ID;n\na;1\n", "Links,\n:START_ID,:END_ID\na,a\n") == [
        ["a", "a"]
    ]


@pytest.mark.parametrize("rows", [":START_ID(G),:END_ID(G)\na1,a2", ":START_ID(G),:START_ID(G),:END_ID(G)\na,1,a2"])
def test_composite_ids_and_options_of_the_header(tmp_path, file, rows):
    nodes = file("j:ID(G){label:L},k:ID(G){id-type:int},x:int{unit:m}\na,1\na,2\n")
    done = Import(tmp_path, "--nodes", nodes, "--relationships", f"R={file(rows)}")
    assert ask(done, ENDS + ", a:L") == [[1, 2, True]] and "{unit:m}" in done.report["notes"][0]


def test_file_patterns(tmp_path, file):
    for text in ["k:int", *map(str, range(11))]:
        file(text)
    done = Import(tmp_path, "--nodes", tmp_path / r"part\d+\.csv")
    assert ask(done, "MATCH (n) RETURN collect(n.k)") == [[list(range(11))]]


def test_repeated_ids_are_reported_and_end_nothing(tmp_path, file):
    done = Import(tmp_path, "--nodes", file("k:ID\n" + "".join(f"{i // 2}\n" for i in range(600))))
    assert done.counts == (300, 0) and done.report["bad_rows"] == 300


@pytest.mark.parametrize(
    "first, last",
    [
        ("1 Feb 2024", "29 February 2024"),
        ("01.02.2024", "29.02.2024"),
        ("2/1/2024", "2/29/2024"),
        ("1/2/2024", "29/2/2024"),
        ('"Feb 1, 2024"', "29-FEB-2024"),
        ("2024-02-01", "2/29/2024 12:00 AM"),
    ],
)
def test_the_whole_column_decides_how_dates_are_read(tmp_path, file, first, last):
    rows = f"{first},13/1/2024,{'x' * 20_000}\n" * 100
    done = Import(tmp_path, "--nodes", file(f"d:date,other:date,:IGNORE\n{rows}{last},,\n"))
    assert ask(done, "MATCH (n) RETURN DISTINCT n.d, n.other") == [["2024-02-01", "2024-01-13"], ["2024-02-29", None]]
    assert 'dates in column "d" are read as' in done.report["notes"][0]


@pytest.mark.parametrize("other", ["3/4/2024", "13/1/2024\n1/13/2024", "29.02.2024", "13/1/24"])
def test_a_column_that_stays_ambiguous_is_refused(tmp_path, file, other):
    assert "--date-format" in Import(tmp_path, "--nodes", file(f"d:date\n1/2/2024\n{other}\n")).error


def test_refusals_name_their_cause(tmp_path, file):
    (tmp_path / "table").write_bytes(b"PAR1\x15\x04\xe0\xf1\n\xff\x00PAR1")
    assert "a Parquet file" in Import(tmp_path, "--nodes", tmp_path / "table").error


def test_json_lines_bring_their_constraints(tmp_path, file):
    rule = {"type": "schema", "kind": "uniqueness", "entity": "node", "label": "A", "properties": ["k"], "name": "u"}

    def lines(*keys):
        nodes = [{"type": "node", "id": i, "labels": ["A"], "properties": {"k": key}} for i, key in enumerate(keys)]
        return file("\n".join(map(json.dumps, [rule, *nodes])))

    done = Import(tmp_path, "--json-lines", lines(1, 2))
    assert ask(done, "SHOW CONSTRAINTS YIELD name") == [["u"]]
    assert done.report["schema"] == ["u"]
    done.check()
    assert 'constraint "u"' in Import(tmp_path, "--json-lines", lines(1, 1)).error


PROPERTIES = {
    "at": {"crs": "cartesian", "x": 1.0, "y": 2.0, "z": None},
    "all": [{"crs": "wgs-84-3d", "latitude": 13.1, "longitude": 33, "height": 1e-7}],
    "mixed": [1, 0.5],
    "text": '}]"\\',
}
NODE = {"type": "node", "id": "0", "labels": ["A"], "properties": PROPERTIES}
LOOP = {"type": "relationship", "id": "0", "label": "R", "start": {"id": "0"}, "end": {"id": "0"}}
LAYOUTS = [[NODE, LOOP], {"nodes": [NODE], "rels": [LOOP]}, {"nodes": {"0": NODE}, "rels": {"0": LOOP}}]
EXPORTS = [json.dumps(layout, indent=indent) for layout in LAYOUTS for indent in (None, 2)]


@pytest.mark.parametrize("text", [f"{json.dumps(NODE)}\n{json.dumps(LOOP)}", *EXPORTS], ids=itertools.count())
def test_json_exports_of_apoc(tmp_path, file, text):
    query = "MATCH (n:A)-[:R]->(n) RETURN n.at.y, n.all[0].height, n.mixed, n.text"
    assert ask(Import(tmp_path, "--json-lines", file(text)), query) == [[2.0, 1e-7, [1.0, 0.5], PROPERTIES["text"]]]
    assert not Import(tmp_path, "--json-lines", file(text[:-1])).report
