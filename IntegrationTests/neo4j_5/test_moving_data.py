"""APOC's imports and renamings, which commit in batches, and the options for scripts that rely on Neo4j's defaults."""

import decimal
import gzip
import random
from concurrent.futures import ThreadPoolExecutor

import pytest
from harness import Instance, Members, temporary
from neo4j import GraphDatabase
from neo4j.exceptions import Neo4jError

GRAPH = """
    UNWIND range(1, 25) AS i
    CREATE (:Moved:`Odd :label` {i: i, text: '<"&\\n' + i, tags: ['a', 'b']})-[:`TO x` {w: i / 2.0}]->(:Moved {i: -i})
"""
CONTENT = "MATCH (:Moved)-[r]->() RETURN apoc.hashing.fingerprint(r, ['neo4jImportId']) AS f ORDER BY f"


@pytest.fixture
def empty(session):
    session.run("MATCH (n:Moved) DETACH DELETE n").consume()
    return session


@pytest.mark.parametrize(
    "form, exported, imported",
    [
        ("json", {}, {"txBatchSize": 7}),
        ("json", {"jsonFormat": "ARRAY_JSON"}, {"cleanup": True}),
        ("graphml", {"useTypes": True}, {"readLabels": True, "batchSize": 7}),
    ],
)
def test_an_export_is_imported_as_the_same_graph(empty, imports, form, exported, imported):
    empty.run(GRAPH.replace(":`Odd :label`", ":`Odd label`") if form == "graphml" else GRAPH).consume()
    before = empty.run(CONTENT).value()
    export = f"MATCH (a:Moved)-[r]->(b) WITH collect(a) + collect(b) AS n, collect(r) AS r CALL apoc.export.{form}.data"
    text = empty.run(export + "(n, r, null, $c) YIELD data RETURN data", c=exported).single()[0]
    (imports / "moved.gz").write_bytes(gzip.compress(text.encode()))
    empty.run("MATCH (n:Moved) DETACH DELETE n").consume()
    result = empty.run(f"CALL apoc.import.{form}('moved.gz', $c)", c=imported)
    assert result.single().values("nodes", "relationships", "done") == [50, 25, True]
    assert result.consume().counters.relationships_created == 25
    assert empty.run(CONTENT).value() == before


def test_json_gets_its_types_and_finds_the_nodes_of_an_earlier_import(empty, imports):
    node = '{"type": "node", "id": "%d", "labels": ["Moved"], "properties": %s}\n'
    properties = '{"day": "2020-02-29", "at": {"crs": "wgs-84", "latitude": 1, "longitude": 2, "height": null}, "m": {"k": 1}, "x": 1}'
    (imports / "nodes.json").write_text(node % (1, properties) + node % (2, "{}"))
    end = '{"id": "%d", "labels": ["Moved"]}'
    (imports / "rels.json").write_text(
        f'{{"type": "relationship", "label": "R", "start": {end % 1}, "end": {end % 2}}}'
    )
    config = {"nodePropertyMappings": {"Moved": {"day": "LocalDate", "at": "Point"}}, "nodePropFilter": {"_all": ["x"]}}
    empty.run("CALL apoc.import.json('nodes.json', $c)", c=config).consume()
    empty.run("CALL apoc.import.json('rels.json')").consume()
    found = empty.run("MATCH (a:Moved)-[:R]->(b) RETURN a.day.month, a.at.latitude, a.`m.k`, a.x, b.neo4jImportId")
    assert found.values() == [[2, 1.0, 1, None, "2"]]


def test_csv_has_the_headers_of_the_importer(empty, imports):
    (imports / "n.csv").write_text(
        ":ID(P)|name|born:int|tags:string[]|at:datetime|:LABEL\n1|NULL|7|a;b|2020-01-02T03:04Z|X;Y\n2|||||\n"
    )
    (imports / "r.csv").write_text(":START_ID(P)|:END_ID(P)|:TYPE|w:float\n1|2||0.5\n2|1|BACK|\n")
    empty.run(
        "CALL apoc.import.csv([{fileName: 'file:/n.csv', labels: ['Moved']}], [{fileName: 'r.csv', type: 'R'}], $c)",
        c={"delimiter": "|", "stringIds": False},
    ).consume()
    found = empty.run(
        "MATCH (a:Moved)-[r]->() RETURN a.__csv_id, a.name, a.born, a.tags, a.at.hour, size(labels(a)), type(r), r.w"
        " ORDER BY a.__csv_id"
    )
    assert found.values() == [[1, "NULL", 7, ["a", "b"], 3, 3, "R", 0.5], [2, "", None, None, None, 1, "BACK", None]]


@pytest.mark.parametrize(
    "rows, message",
    [
        ("1,1\n2,2\n3,x\n", r"bad.csv, line 4: .*\"x\".*Earlier batches have stored 2 nodes"),
        ("1,1\n1,2\n", "line 3: the id 1 is there twice"),
        ("1,1,1\n", "line 2: the row has 3 fields"),
    ],
)
def test_a_bad_row_is_named_with_what_stays(empty, imports, rows, message):
    (imports / "bad.csv").write_text("id:ID,n:int\n" + rows)
    with pytest.raises(Neo4jError, match=message):
        empty.run("CALL apoc.import.csv([{fileName: 'bad.csv', labels: ['Moved']}], [], {batchSize: 2})").consume()
    assert empty.run("RETURN COUNT { (:Moved) }").value() == [2 if "Earlier" in message else 0]


@pytest.mark.parametrize("call", ["json($a)", "graphml($a, {})", "csv([{fileName: $a}], [], {})"])
def test_imports_read_only_where_load_csv_may(server, session, imports, call):
    (imports.parent / "outside").write_text("")
    for address, refusal in [("../outside", "import directory"), (server.url + "/", "martlet.load_csv.sources")]:
        with pytest.raises(Neo4jError, match=refusal):
            session.run("CALL apoc.import." + call, a=address).consume()


def test_renaming_takes_any_name_and_tells_of_the_schema(empty):
    odd = "x`) DELETE n //"
    empty.run("UNWIND range(1, 5) AS i CREATE (:Moved:Old {old: i})-[:OLD {old: i}]->(:Moved)").consume()
    empty.run("CREATE INDEX renamed IF NOT EXISTS FOR (n:Old) ON (n.old)").consume()
    for kind, old in [("label", "Old"), ("type", "OLD"), ("nodeProperty", "old"), ("typeProperty", "old")]:
        row = empty.run(
            f"CALL apoc.refactor.rename.{kind}($old, $new, [], {{batchSize: 2}})", old=old, new=odd
        ).single()
        assert row.values("batches", "committedOperations", "errorMessages") == [3, 5, {}]
        assert len(row["indexes"]) == (1 if kind in ("label", "nodeProperty") else 0)
    empty.run("DROP INDEX renamed").consume()
    found = empty.run(
        "MATCH (a:$($n))-[r:$($n)]->() RETURN sum(a[$n]), sum(r[$n]), count(a.old), COUNT { (:Old) }", n=odd
    )
    assert found.values() == [[15, 15, 0, 0]]
    some = "MATCH (n:Moved) WITH collect(n)[..3] AS nodes CALL apoc.%s YIELD %s RETURN *"
    assert empty.run(some % ("refactor.rename.label('Moved', 'Moved', nodes)", "total")).single()["total"] == 3
    assert empty.run(some % ("nodes.delete(nodes, 2)", "value")).single()["value"] == 3
    assert empty.run("RETURN COUNT { (:Moved) }").value() == [7]


def test_a_cluster_imports_through_a_slave_and_loses_no_atomic_addition(tmp_path):
    (tmp_path / "n.csv").write_text(":ID\n" + "".join(f"{i}\n" for i in range(3000)))
    (tmp_path / "r.csv").write_text(":START_ID,:END_ID\n" + "".join(f"{i},{i // 2}\n" for i in range(3000)))
    with temporary(Members, {"server.directories.import": tmp_path}) as members:
        slave = members.slave().connect()
        slave.rows("CALL apoc.import.csv([{fileName: 'n.csv', labels: ['N']}], [{fileName: 'r.csv', type: 'R'}], {})")
        halves = "MATCH (a:N)-->(b) WHERE toInteger(a.__csv_id) / 2 = toInteger(b.__csv_id) RETURN count(*)"
        assert members.master().connect().rows(halves) == [[3000]]

        members.master().connect().rows("CREATE (:Counter {n: 0})")

        def add(member):
            connection = member.connect()
            addition = "MATCH (c:Counter) CALL apoc.atomic.add(c, 'n', 1) YIELD newValue RETURN newValue"
            return [value for _ in range(20) for [value] in connection.rows(addition)]

        with ThreadPoolExecutor(3) as pool:
            values = sorted(value for own in pool.map(add, members) for value in own)
        assert len(values) >= 20 and values == list(range(1, len(values) + 1))


def test_exact_arithmetic_agrees_with_pythons_decimals(session):
    chance = random.Random(1)

    def number():
        return format(
            decimal.Decimal(chance.choice([-1, 1]) * chance.randrange(1, 10 ** chance.randint(1, 25))).scaleb(
                -chance.randint(0, 8)
            ),
            "f",
        )

    modes = ["UP", "DOWN", "CEILING", "FLOOR", "HALF_UP", "HALF_DOWN", "HALF_EVEN"]
    cases = [[number(), number(), chance.randint(1, 12), chance.choice(modes)] for _ in range(400)]
    calls = ["add(c[0], c[1])", "sub(c[0], c[1])", "mul(c[0], c[1], c[2], c[3])", "div(c[0], c[1], c[2], c[3])"]
    results = session.run(
        "UNWIND $cases AS c RETURN " + ", ".join("apoc.number.exact." + call for call in calls), cases=cases
    )
    exact = decimal.Context(prec=100)
    for (a, b, precision, mode), row in zip(cases, results, strict=True):
        x, y = decimal.Decimal(a), decimal.Decimal(b)
        rounding = decimal.Context(prec=precision, rounding="ROUND_" + mode)
        expected = [exact.add(x, y), exact.subtract(x, y), rounding.multiply(x, y), rounding.divide(x, y)]
        assert row.values() == [format(value, "f") for value in expected], (a, b, precision, mode)


def test_options_give_neo4js_lookup_rows_and_csv_escapes(session, imports):
    (imports / "escapes.csv").write_text('"a\\"b","c\\\\","d""\\e",f\\"g\n' * 20000)
    load = "LOAD CSV FROM 'file:///escapes.csv' AS row RETURN row, count(*)"
    lookups = "SHOW LOOKUP INDEXES YIELD name, entityType, labelsOrTypes RETURN entityType, labelsOrTypes ORDER BY name"
    assert session.run(lookups).values() == []
    with pytest.raises(Neo4jError, match="written twice"):
        session.run(load).consume()
    settings = {
        "server.directories.import": imports,
        "dbms.import.csv.legacy_quote_escaping": "true",
        "martlet.schema.list_lookup_indexes": "true",
    }
    with temporary(Instance, settings) as server, GraphDatabase.driver("bolt://" + server.bolt_address) as driver:
        assert driver.execute_query(load).records[0].values() == [['a"b', "c\\", 'd"\\e', 'f\\"g'], 20000]
        assert [row.values() for row in driver.execute_query(lookups).records] == [
            ["NODE", None],
            ["RELATIONSHIP", None],
        ]
        notes = driver.execute_query("DROP INDEX index_343aff4e").summary.gql_status_objects
        assert any("always indexed" in note.status_description for note in notes)
