"""Data frames and Parquet files, into a database and out of it."""

import decimal
import json
import os
import subprocess
import sys

import martlet
import pandas
import polars
import pyarrow
import pyarrow.parquet
import pytest
from martlet import Nodes, Relationships

PEOPLE = {"id": [1, 2, 3], "name": ["Ada", "Charles", None], "tags": [["a"], [], ["b", "c"]]}
KNOWS = {"a": [1, 1, 2], "b": [2, 2, 3], "since": [1833, 1840, None]}
ENDS = {"start": ("Person", "id", "a"), "end": ("Person", "id", "b")}


def content(db):
    nodes = db.query("MATCH (n:Person) RETURN n.id, n.name, n.tags, size(keys(n)) ORDER BY n.id")
    links = db.query("MATCH (a)-[r:KNOWS]->(b) RETURN a.id, b.id, properties(r) ORDER BY a.id, r.since")
    return list(nodes), list(links)


EXPECTED = (
    [(1, "Ada", ["a"], 3), (2, "Charles", [], 3), (3, None, ["b", "c"], 2)],
    [(1, 2, {"since": 1833}), (1, 2, {"since": 1840}), (2, 3, {})],
)


@pytest.fixture(params=["pandas", "polars", "pyarrow", "reader", "file", "directory"])
def make(request, tmp_path_factory):
    def parquet(columns, is_directory):
        directory = tmp_path_factory.mktemp("table")
        pyarrow.parquet.write_table(pyarrow.table(columns), directory / "part.parquet", row_group_size=2)
        return directory if is_directory else directory / "part.parquet"

    return {
        "pandas": lambda columns: pandas.DataFrame(columns, index=[5, 3, 8]),
        "polars": polars.DataFrame,
        "pyarrow": pyarrow.table,
        "reader": lambda columns: pyarrow.table(columns).to_reader(1),
        "file": lambda columns: parquet(columns, False),
        "directory": lambda columns: parquet(columns, True),
    }[request.param]


def test_tables_are_loaded(db, make):
    told = []
    tables = Relationships(make(KNOWS), "KNOWS", **ENDS), Nodes(make(PEOPLE), ["Person", "Author"], key="id")
    counters = db.load(*tables, batch_size=2, progress=lambda table, count: told.append((str(table), count)))
    assert content(db) == EXPECTED
    assert (counters["nodes_created"], counters["labels_added"], counters["relationships_created"]) == (3, 6, 3)
    assert told == [
        ("nodes Person:Author", 2),
        ("nodes Person:Author", 3),
        *[("relationships KNOWS", n) for n in (2, 3)],
    ]


def test_tables_become_a_new_store(tmp_path, make):
    martlet.create(
        tmp_path / "store", Relationships(make(KNOWS), "KNOWS", **ENDS), Nodes(make(PEOPLE), "Person", key="id")
    ).close()
    with martlet.open(tmp_path / "store") as db:
        assert content(db) == EXPECTED
        with pytest.raises(martlet.ConstraintError):
            db.query("CREATE (:Person {id: 1})")


def test_rows_with_a_key_change_nothing_twice(db):
    links = pyarrow.table(KNOWS).slice(0, 2)
    tables = Nodes(pyarrow.table(PEOPLE), "Person", key="id"), Relationships(links, "KNOWS", **ENDS, key="since")
    db.load(*tables)
    first = content(db)
    assert "nodes_created" not in db.load(*tables)
    assert content(db) == first and len(first[1]) == 2
    db.load(Relationships(pyarrow.table({"a": [1, 3, 3], "b": [2, 1, 1], "w": [1, 2, 3]}), "KNOWS", **ENDS, key=()))
    assert db.query("MATCH ()-[r]->() RETURN r.w ORDER BY r.w").rows == [(1,), (1,), (3,)]


def test_names_stay_names(db):
    odd = "a` }) DETACH DELETE x //\\u0060"
    db.load(Nodes(pyarrow.table({odd: [1]}), odd, key=odd))
    assert db.query("MATCH (n) RETURN labels(n), properties(n)").single() == ([odd], {odd: 1})


BAD_COLUMNS = {
    "a struct": pyarrow.array([None, None, {"x": 1}]),
    "a list with null": pyarrow.array([[1], [2], [None]]),
    "a list of lists": pyarrow.array([[], [], [[1]]]),
    "a decimal": pyarrow.array([decimal.Decimal(1)] * 3),
    "a large unsigned": pyarrow.array([1, 2, 2**63], pyarrow.uint64()),
    "an unknown zone": pyarrow.array([1, 2, 3], pyarrow.timestamp("s", "Nowhere/Land")),
    "no UTF-8": pyarrow.array([b"a", b"b", b"\xff"]).view(pyarrow.string()),
}


@pytest.mark.parametrize("name", BAD_COLUMNS)
def test_a_column_that_cannot_be_stored_is_refused_by_name_before_anything_is_written(embedded, tmp_path, name):
    def tables():
        bad = pyarrow.table(KNOWS).append_column(name, BAD_COLUMNS[name]).to_reader(1)
        return Nodes(pyarrow.table(PEOPLE), "Person", key="id"), Relationships(bad, "KNOWS", **ENDS)

    with pytest.raises(martlet.ClientError, match=f'relationships KNOWS: column "{name}"'):
        embedded.load(*tables(), batch_size=1)
    assert embedded.query("MATCH (n) RETURN count(n)").value() == len(embedded.query("SHOW CONSTRAINTS")) == 0
    with pytest.raises(martlet.ClientError, match=f'relationships KNOWS: column "{name}"'):
        martlet.create(tmp_path, *tables())
    assert os.listdir(tmp_path) == []


@pytest.mark.parametrize(
    ("people", "knows", "message"),
    [
        ({"id": [1, None]}, KNOWS, 'column "id", row 1: a key cannot be null'),
        ({"id": [float("nan")]}, KNOWS, "a key cannot be NaN"),
        ({"number": [1]}, KNOWS, 'no column "id": the table has number'),
        ({"id": [1, 2]}, KNOWS, 'column "b".*no node has .* 3'),
        ({"id": ["1", "2", "3"]}, KNOWS, 'column "a".*no node has .* 1'),
        ({"id": [1], "": [2]}, KNOWS, "column 1 has no name"),
    ],
)
def test_keys_must_name_nodes(db, tmp_path, people, knows, message):
    tables = Nodes(pyarrow.table(people), "Person", key="id"), Relationships(pyarrow.table(knows), "KNOWS", **ENDS)
    with pytest.raises(martlet.ClientError, match=message):
        db.load(*tables)
    assert db.query("MATCH ()-->() RETURN count(*)").value() == 0
    with pytest.raises(martlet.ClientError, match=message):
        martlet.create(tmp_path, *tables)


def test_a_new_store_finds_keys_of_any_kind(tmp_path):
    for number, keys in enumerate([[10**12, -1, 0, 5000], ["é", "e\u0301", "", "7"], [0.5, 2.0, -0.0, 1e300]]):
        links = pyarrow.table({"a": keys, "b": keys[::-1]})
        with martlet.create(
            tmp_path / str(number),
            Nodes(pyarrow.table({"id": keys}), "Person", key="id"),
            Relationships(links, "KNOWS", **ENDS),
        ) as db:
            assert set(db.query("MATCH (a)-->(b) RETURN a.id, b.id")) == set(zip(keys, keys[::-1]))
    with pytest.raises(martlet.ConstraintError, match="row 2: an earlier node has the key 1 too"):
        martlet.create(tmp_path / "twice", Nodes(pyarrow.table({"id": [1, 2, 1]}), "Person", key="id"))


def test_a_new_store_replaces_nothing_and_keeps_the_exception_of_its_source(tmp_path):
    def batches():
        yield pyarrow.record_batch({"id": [1]})
        raise ZeroDivisionError

    with pytest.raises(ZeroDivisionError):
        martlet.create(
            tmp_path,
            Nodes(pyarrow.RecordBatchReader.from_batches(pyarrow.schema({"id": pyarrow.int64()}), batches()), "A"),
        )
    (tmp_path / "mine").write_text("kept")
    with pytest.raises(martlet.Error, match="not empty"):
        martlet.create(tmp_path, Nodes(pyarrow.table(PEOPLE), "A"))
    assert os.listdir(tmp_path) == ["mine"]


def test_a_column_of_pandas_with_several_kinds_is_refused_by_name(embedded):
    with pytest.raises(martlet.CypherTypeError, match="column odd"):
        embedded.load(Nodes(pandas.DataFrame({"odd": [1, "a"]}), "A"))


def test_an_export_has_the_schema_and_an_import_refuses_half_of_one(db, tmp_path):
    db.load(Nodes(pyarrow.table(PEOPLE), "Person", key="id"), Relationships(pyarrow.table(KNOWS), "KNOWS", **ENDS))
    db.query("CREATE FULLTEXT INDEX names FOR (n:Person) ON EACH [n.name]")
    martlet.parquet.export_graph(db, tmp_path / "files")
    indexes = "SHOW INDEXES YIELD name, type, properties ORDER BY name"
    with martlet.parquet.import_graph(tmp_path / "files", tmp_path / "store") as copy:
        assert content(copy) == EXPECTED
        assert copy.query(indexes).rows == db.query(indexes).rows
    with pytest.raises(FileExistsError):
        martlet.parquet.export_graph(db, tmp_path / "files")
    manifest = tmp_path / "files/graph.json"
    manifest.write_text(json.dumps(json.loads(manifest.read_text()) | {"format": 2}))
    with pytest.raises(ValueError, match="format is 2"):
        martlet.parquet.import_graph(tmp_path / "files", tmp_path / "other")
    manifest.unlink()
    with pytest.raises(FileNotFoundError, match="did not end"):
        martlet.parquet.import_graph(tmp_path / "files", tmp_path / "other")


def test_a_file_stays_as_it_was_when_its_statement_fails(db, tmp_path):
    (tmp_path / "rows.parquet").write_text("earlier")
    for text in ("UNWIND [1, 0] AS i RETURN 1 / i", "CREATE (n) RETURN n"):
        with pytest.raises(martlet.ClientError):
            martlet.parquet.write(db, tmp_path / "rows.parquet", text)
    assert [(file.name, file.read_text()) for file in tmp_path.iterdir()] == [("rows.parquet", "earlier")]


def test_the_commands_tell_what_they_do_and_why_they_fail(tmp_path):
    def run(*arguments):
        done = subprocess.run(
            [sys.executable, "-m", "martlet", "parquet", *arguments], cwd=tmp_path, capture_output=True, text=True
        )
        return done.returncode, done.stdout + done.stderr

    pyarrow.parquet.write_table(pyarrow.table(PEOPLE), tmp_path / "people")
    pyarrow.parquet.write_table(pyarrow.table(KNOWS), tmp_path / "knows")
    assert run("nodes", "store", "people", "--label", "Person", "--key", "id") == (0, "nodes Person: 3 rows\n")
    ends = ["--start", *ENDS["start"], "--end", *ENDS["end"]]
    assert run("relationships", "store", "knows", "--type", "KNOWS", *ends) == (0, "relationships KNOWS: 3 rows\n")
    with martlet.open(tmp_path / "store") as db:
        assert content(db) == EXPECTED
    status, output = run("export", "no-store", "files")
    assert status == 1 and "no-store" in output and "Traceback" not in output
    assert not (tmp_path / "no-store").exists()


def test_parquet_goes_out_and_in_within_bounded_memory(output_of):
    """The rows have 400 MB. The database that takes them keeps only their number."""
    script = """
        import resource, martlet, pyarrow.parquet
        from martlet.tables import parts, read
        peak = lambda: resource.getrusage(resource.RUSAGE_SELF).ru_maxrss >> 10
        db = martlet.open(settings={"martlet.memory.budget": "64M"})
        before = peak()
        text = "UNWIND range(1, 40000) AS i RETURN i, toString(i) + $text AS text"
        martlet.parquet.write(db, "rows.parquet", text, {"text": "x" * 10000})
        batches = parts(read("rows.parquet"), 20000)
        print(sum(db.query("RETURN size($rows)", rows=rows).value() for rows in batches), peak() - before)
        try:
            db.query(text, text="x" * 10000)
        except martlet.TransientError as error:
            print(error)
    """
    counts, refusal = output_of(script).splitlines()
    row_count, megabytes = map(int, counts.split())
    assert row_count == 40000 and megabytes < 250
    assert "stream it" in refusal
