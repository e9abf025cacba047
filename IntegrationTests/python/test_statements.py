"""Statements, results and transactions, in this process and over Bolt."""

import datetime
import pickle
import resource
import urllib.request

import martlet
import numpy
import pandas
import polars
import pyarrow
import pytest
from harness import until

ENDLESS = "UNWIND range(1, 100000000) AS a UNWIND range(1, 100000000) AS b WITH a, b WHERE rand() > 2 RETURN a"
MANY = "UNWIND range(1, 1000000000) AS i RETURN i"


def count(db):
    return db.query("MATCH (n) RETURN count(n)").value()


def test_rows_have_places_and_names(db):
    result = db.query("UNWIND $names AS name RETURN name, size(name) + $more AS size", {"names": ["Ada", "Bo"]}, more=1)
    assert result.columns == ("name", "size")
    assert list(result) == list(result) == [("Ada", 4), ("Bo", 3)]
    assert (result[0]["name"], result[1][1], dict(result[0])) == ("Ada", 3, {"name": "Ada", "size": 4})
    assert result.to_dicts()[1] == {"name": "Bo", "size": 3}
    assert pickle.loads(pickle.dumps(result[0]))["size"] == 4
    with pytest.raises(KeyError, match="name, size"):
        result[0]["age"]
    with pytest.raises(ValueError, match="has 2"):
        result.single()


def test_entities_come_with_their_properties(db):
    a, r, path = db.query("CREATE p = (a:A:B {x: 1})-[r:R {y: [2]}]->(:C) RETURN a, r, p").single()
    assert (a.labels, dict(a), r.type, r["y"], r.start) == ({"A", "B"}, {"x": 1}, "R", [2], a.id)
    assert path == martlet.Path((a, path.nodes[1]), (r,)) and path.nodes[1].id == r.end
    with pytest.raises((TypeError, martlet.ClientError), match="pass its id"):
        db.query("RETURN $a", a=a)


def test_the_summary_has_counters_notifications_and_plan(db):
    assert db.query("CREATE (:A {x: 1})").summary.counters == {
        "nodes_created": 1,
        "properties_set": 1,
        "labels_added": 1,
    }
    assert "Nobody" in db.query("MATCH (n:Nobody) RETURN n").summary.notifications[0]
    assert "NodeByLabelScan" in db.query("PROFILE MATCH (n:A) RETURN n").summary.plan


@pytest.mark.parametrize(
    ("text", "kind", "code"),
    [
        ("RETRUN 1", martlet.CypherSyntaxError, "Neo.ClientError.Statement.SyntaxError"),
        ("CREATE ({x: {y: 1}})", martlet.CypherTypeError, "Neo.ClientError.Statement.TypeError"),
        (
            "CREATE (:U {k: 1}), (:U {k: 1})",
            martlet.ConstraintError,
            "Neo.ClientError.Schema.ConstraintValidationFailed",
        ),
        ("RETURN $missing", martlet.ClientError, "Neo.ClientError.Statement.ParameterMissing"),
    ],
)
def test_errors_have_a_class_and_a_code(db, text, kind, code):
    db.query("CREATE CONSTRAINT FOR (n:U) REQUIRE n.k IS UNIQUE")
    with pytest.raises(kind) as raised:
        db.query(text)
    assert raised.value.code == pickle.loads(pickle.dumps(raised.value)).code == code
    assert count(db) == 0


def test_a_constraint_that_the_graph_breaks_is_refused(db):
    db.query("CREATE (:U {k: 1}), (:U {k: 1})")
    text = "CREATE CONSTRAINT FOR (n:U) REQUIRE n.k IS UNIQUE"
    with pytest.raises(martlet.ConstraintError):
        db.query(text)
    with pytest.raises(martlet.ConstraintError), db.transaction() as transaction:
        transaction.query(text)


def test_options_are_obeyed_or_refused(db):
    with pytest.raises(martlet.ClientError, match="AccessMode"):
        db.query("CREATE ()", read_only_=True)
    with pytest.raises(martlet.QueryTimeoutError):
        db.query(ENDLESS, timeout_=0.05)
    with pytest.raises(TypeError, match="database_"):
        db.query("RETURN 1", database_="other")
    with pytest.raises(ValueError, match="timeout"):
        db.query("RETURN 1", timeout_=0)


def test_a_statement_may_commit_in_parts(db):
    db.query("UNWIND range(1, 25) AS i CALL (i) { CREATE () } IN TRANSACTIONS OF 10 ROWS")
    assert count(db) == 25


def test_values_of_other_packages_are_parameters(db):
    def back(value):
        return db.query("RETURN $value", value=value).value()

    assert back([numpy.int32(1), numpy.float32(0.5), numpy.bool_(True), numpy.eye(2)]) == [
        1,
        0.5,
        True,
        [[1, 0], [0, 1]],
    ]
    assert back([pandas.NA, pandas.NaT, pandas.Series([1, 2]), polars.Series([3]), {4}]) == [
        None,
        None,
        [1, 2],
        [3],
        [4],
    ]
    assert back(numpy.datetime64(1, "ns")) == back(pandas.Timestamp(1)) == martlet.DateTime(0, 1)
    assert back(pandas.Timedelta(-1)) == martlet.Duration(0, 0, -1, 999_999_999)
    frame = {"a": [1, 2], "b": ["x", None]}
    for table in (pandas.DataFrame(frame, index=[7, 9]), polars.DataFrame(frame), pyarrow.table(frame)):
        assert back(table) == [{"a": 1, "b": "x"}, {"a": 2, "b": None}]


def test_what_is_no_value_is_refused(db):
    endless = []
    endless.append(endless)
    for value, kind in [(object(), TypeError), (2**63, OverflowError), ({1: 2}, TypeError), (endless, RecursionError)]:
        with pytest.raises(kind):
            db.query("RETURN $value", value=value)
    with pytest.raises(UnicodeEncodeError):
        db.query("RETURN $value", value="\ud800")
    with pytest.raises(martlet.ClientError):
        db.query("RETURN $value", value=martlet.Point(4326, 500, 0))


def test_a_transaction_commits_at_its_end_or_rolls_back(db):
    with db.transaction() as transaction:
        transaction.query("CREATE ()")
        assert (count(transaction), count(db)) == (1, 0)
    with pytest.raises(ZeroDivisionError), db.transaction() as transaction:
        transaction.query("CREATE ()")
        _ = 1 / 0
    with db.transaction() as transaction:
        transaction.query("CREATE ()")
        transaction.rollback()
    assert count(db) == 1
    with pytest.raises(martlet.TransactionError, match="has ended"):
        transaction.query("RETURN 1")


def test_an_error_that_is_caught_does_not_let_half_a_transaction_commit(db):
    with pytest.raises(martlet.TransactionError, match="rolled back"), db.transaction() as transaction:
        transaction.query("CREATE ()")
        with pytest.raises(martlet.ClientError):
            transaction.query("RETURN 1 / 0")
    assert count(db) == 0


def test_a_read_only_transaction_has_one_snapshot(db):
    with db.transaction(read_only=True) as transaction:
        assert count(transaction) == 0
        db.query("CREATE ()")
        assert count(transaction) == 0
    with pytest.raises(martlet.ClientError, match="AccessMode"):
        db.run_transaction(lambda transaction: transaction.query("CREATE ()"), read_only=True)


def test_a_stream_runs_ahead_only_a_little_and_ends_with_its_with(db):
    with db.stream(MANY) as stream:
        assert [next(stream)["i"] for _ in range(3)] == [1, 2, 3]
    with pytest.raises(martlet.ClosedError):
        next(stream)


def test_a_stream_gives_its_error_and_does_not_pass_for_whole(db):
    failing = "UNWIND range(8000, 0, -1) AS i RETURN 1 / i AS x, $text AS filler"
    schema = pyarrow.schema({"x": pyarrow.int64(), "filler": pyarrow.string()})
    reader = db.stream(failing, text="x" * 2000).to_arrow_reader(schema)
    with pytest.raises(martlet.ClientError, match="ArithmeticError"):
        reader.read_all()
    stream = db.stream(failing, text="x" * 2000)
    with pytest.raises(martlet.ClientError, match="ArithmeticError"):
        list(stream)
    with pytest.raises(martlet.ClosedError):
        next(stream)


def test_a_streamed_write_is_committed_before_its_first_row(db):
    with db.stream("UNWIND range(1, 70000) AS i CREATE () RETURN i") as stream:
        next(stream)
    assert count(db) == 70000


def test_a_transaction_takes_no_statement_until_its_stream_is_read_or_closed(db):
    with db.transaction() as transaction:
        transaction.query("CREATE ()")
        stream = transaction.stream("UNWIND range(1, 10000) AS i RETURN i, $text", text="x" * 2000)
        with pytest.raises(martlet.TransactionError, match="still streams"):
            transaction.query("RETURN 1")
        assert sum(1 for _ in stream) == 10000
        with transaction.stream(MANY) as abandoned:
            next(abandoned)
        assert count(transaction) == 1
    assert count(db) == 1


def test_data_frames_have_the_types_of_their_columns(db):
    text = "UNWIND range(1, 3) AS i RETURN i, CASE i WHEN 1 THEN 1 ELSE i / 2.0 END AS x, [null, 'a', 'é'][i - 1] AS s, date('2020-01-0' + i) AS d"
    result = db.query(text)
    columns = {
        "i": [1, 2, 3],
        "x": [1.0, 1.0, 1.5],
        "s": [None, "a", "é"],
        "d": [datetime.date(2020, 1, d) for d in (1, 2, 3)],
    }
    assert result.to_arrow() == pyarrow.table(result) == pyarrow.table(db.stream(text)) == pyarrow.table(columns)
    assert result.to_polars().to_dict(as_series=False) == columns
    assert result.to_pandas().dtypes.astype(str).tolist()[:2] == ["int64", "float64"]
    assert len(result) == 3
    assert db.query("MATCH (n) RETURN n.x AS x").to_arrow().shape == (0, 1)


def test_a_late_value_of_another_kind_widens_a_result(embedded):
    text = "UNWIND range(1, 70000) AS i RETURN CASE WHEN i = 70000 THEN 0.5 WHEN i > 66000 THEN i END AS x"
    column = embedded.query(text).to_arrow()["x"]
    assert (column.type, column.null_count, column[-1].as_py(), column[-2].as_py()) == (
        pyarrow.float64(),
        66000,
        0.5,
        69999,
    )


def test_a_late_value_of_another_kind_fails_a_stream_by_name(db):
    text = "UNWIND range(1, 20000) AS i RETURN CASE WHEN i = 20000 THEN 'late' ELSE i END AS x, $text AS filler"
    with pytest.raises(martlet.CypherTypeError, match='column "x".*int64 cannot hold this string'):
        db.stream(text, text="x" * 1500).to_arrow_reader().read_all()


def test_a_schema_chooses_the_types(db):
    schema = pyarrow.schema({"small": pyarrow.uint8(), "text": pyarrow.large_string()})
    assert db.query("RETURN 255, 'a'").to_arrow(schema) == pyarrow.table({"small": [255], "text": ["a"]}, schema)
    with pytest.raises(martlet.CypherTypeError, match='column "small", row 0'):
        db.query("RETURN 256, 'a'").to_arrow(schema)


def test_stored_columns_reach_arrow_as_their_rows_say(tmp_path):
    """The engine lends these columns as vectors: from segments, from recent changes, and computed."""
    size = 70000
    ids = numpy.arange(size)
    texts = [None if i % 7 == 0 else f"é{i}" * (i % 4) for i in range(size)]
    table = pyarrow.table(
        {"k": ids, "i": pyarrow.array(ids, mask=ids % 5 == 0), "f": ids / 4, "s": texts, "b": ids % 2 == 0}
    )
    with martlet.create(tmp_path / "store", martlet.Nodes(table, "N")) as db:
        db.query("MATCH (n:N) WHERE n.k % 1000 = 1 SET n.s = 'changed', n.i = null")
        columns = [
            "n.k",
            "n.i",
            "n.f",
            "n.s",
            "n.b",
            "n.i * 2",
            "toUpper(n.s)",
            "n.s + 'x'",
            "n.none",
            "coalesce(n.i, n.f)",
        ]
        expected = [row[0] for row in db.query(f"MATCH (n:N) RETURN [{', '.join(columns)}]")]
        result = db.query(f"MATCH (n:N) RETURN {', '.join(columns)}")
        assert list(map(list, result)) == expected
        arrow = result.to_arrow()
        arrow.validate(full=True)
        assert [list(row.values()) for row in arrow.to_pylist()] == expected


def test_a_closed_database_says_so_and_its_results_stay(db):
    result = db.query("RETURN 1")
    transaction = db.transaction()
    db.close()
    for call in (
        lambda: db.query("RETURN 1"),
        db.transaction,
        lambda: transaction.query("RETURN 1"),
        transaction.commit,
    ):
        with pytest.raises(martlet.ClosedError):
            call()
    db.close()
    assert result.value() == 1


def test_a_served_database_has_the_web_page_and_outlives_a_port_that_is_taken(embedded):
    embedded.query("CREATE ()")
    with martlet.open(settings={"martlet.log.level": "error"}) as other:
        taken = int(other.serve(bolt_port=0, http_port=0).bolt.rpartition(":")[2])
        with pytest.raises(martlet.Error, match=str(taken)):
            embedded.serve(bolt_port=taken, http_port=0)
    addresses = embedded.serve(bolt_port=0, http_port=0)
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(addresses.http + "/webadmin/") as page:
        assert b"<html" in page.read()
    with martlet.connect(addresses.bolt.replace("bolt:", "neo4j:")) as connected:
        assert count(connected) == 1
    with pytest.raises(martlet.ClientError, match="served already"):
        embedded.serve(bolt_port=0, http_port=0)


def test_settings_of_a_server_hold_without_one(tmp_path):
    log = tmp_path / "log"
    settings = {
        "initial.dbms.default_database": "films",
        "martlet.query.log_threshold": "1ms",
        "martlet.log.file": str(log),
    }
    slow = "UNWIND range(1, 1000000) AS i WITH rand() AS x RETURN sum(x)"
    with martlet.open(settings=settings) as db:
        db.query(slow)
        assert db.query("SHOW DEFAULT DATABASE YIELD name").value() == "films"
    assert f"slow query: {slow}" in log.read_text()


def test_a_program_that_asks_for_no_log_gets_only_warnings(capfd):
    with martlet.open() as db:
        db.serve(bolt_port=0, http_port=0)
    output, errors = capfd.readouterr()
    assert output == ""
    assert {line.split()[1] for line in errors.splitlines()} == {"warning"}


def test_a_batch_outlives_a_large_result_whose_memory_is_returned(embedded):
    def resident():
        with open("/proc/self/statm") as pages:
            return int(pages.read().split()[1]) * resource.getpagesize()

    # The texts get longer, so that buffers outgrow the size that the batch before suggests.
    statement = "UNWIND range(0, 599999) AS i RETURN i, left($text, i / 6000) + toString(i) AS text"
    sizes = []
    for place in range(2, 8):
        batches = embedded.query(statement, text="x" * 100).to_arrow().to_batches()
        whole = sum(batch.nbytes for batch in batches)
        batch = batches[place]
        del batches
        assert batch["text"].to_pylist() == ["x" * (i // 6000) + str(i) for i in batch["i"].to_pylist()]
        del batch
        sizes.append(resident())
    # The thread that has made a result may let go of it a moment after this one.
    until("the memory is returned", lambda: resident() - min(sizes) < whole)
