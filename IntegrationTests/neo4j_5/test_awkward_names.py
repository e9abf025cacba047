"""No label, type or key can become Cypher, and each comes back as it was sent. MARTLET_SEED chooses other names."""

import json
import os
import random
import shlex
import subprocess
from urllib.parse import quote
from xml.etree import ElementTree

import pytest
from harness import PROGRAM, Instance, temporary
from neo4j import GraphDatabase

SEED = int(os.environ.get("MARTLET_SEED", "1"))
SETTINGS = {"martlet.reference_node": "false"}
# U+0600 and U+0D4E join the character after them, U+0301 and U+200D the one before them.
JOINERS = ["\u0600", "\u0d4e", "\u0301", "\u200d"]
PIECES = [*JOINERS, *"`'\"\\;:,&|<>$%+/{}()[]*- \t\na", "``", "\\u0060", "//", "/*", "\n:commit\n", "\U0001f426"]
GRAPH = """
    MATCH (n) RETURN labels(n), properties(n), COLLECT { MATCH (n)-[r]->(m) RETURN [type(r), properties(r), labels(m)] }
"""
SCHEMA = "SHOW INDEXES YIELD name, labelsOrTypes, properties, owningConstraint"


def awkward_names():
    generator = random.Random(SEED)
    names = ["A\u0600`) WITH 1 AS x MATCH (k:Kept) DELETE k RETURN x //", "A\u0d4e`", "a`\u0301", "a`\u200d", "a;b"]
    # The first two are equal for Swift's strings, and differ for the database.
    names += ["\u00e9", "e\u0301", "\u0301a\u0600", "properties", "MATCH"]
    names += ["".join(generator.choices(PIECES, k=generator.randint(1, 6))) for _ in range(30)]
    return list(dict.fromkeys(names))


NAMES = awkward_names()


def rows(server, query, **parameters):
    with GraphDatabase.driver("bolt://" + server.bolt_address) as driver, driver.session() as session:
        return session.run(query, parameters).values()


def content(server):
    return sorted(json.dumps(row, sort_keys=True) for row in rows(server, GRAPH) + rows(server, SCHEMA))


def martlet(*words, text=None):
    done = subprocess.run([PROGRAM, *map(str, words)], input=text, capture_output=True, timeout=120)
    assert done.returncode == 0, (SEED, done.stderr.decode())
    return done.stdout.decode()


@pytest.fixture(scope="module")
def source():
    """Has a node with a loop and a constraint for each name, all made by procedures."""
    with temporary(Instance, SETTINGS) as server:
        rows(server, "CREATE (:Kept)")
        make = """
            UNWIND $names AS name WITH name, apoc.map.setKey({}, name, name) AS map
            CALL apoc.merge.node([name], map) YIELD node
            CALL apoc.merge.relationship(node, name, map, {}, node) YIELD rel RETURN count(*)
        """
        for _ in range(2):
            assert rows(server, make, names=NAMES) == [[len(NAMES)]]
        constrain = (
            "UNWIND $names AS name CALL db.createUniquePropertyConstraint(name, [name], [name], null) YIELD status"
        )
        rows(server, constrain + " RETURN count(*)", names=NAMES)
        rows(server, "CALL db.awaitIndexes()")
        yield server


def test_merging_stores_the_names(source):
    expected = [[[name], {name: name}, [[name, {name: name}, [name]]]] for name in NAMES]
    assert rows(source, GRAPH) == [[["Kept"], {}, []], *expected], SEED


# Each statement gives the name back. `n` is the node that has it, and `map` is {name: name}.
READ_BACK = [
    "CALL apoc.create.node([$name], $map) YIELD node RETURN node[labels(node)[0]]",
    "CALL apoc.create.nodes([$name], [$map]) YIELD node RETURN node[labels(node)[0]]",
    "CALL apoc.create.relationship(n, $name, $map, n) YIELD rel RETURN rel[type(rel)]",
    "CREATE (m) WITH m CALL apoc.create.setLabels(m, [$name]) YIELD node RETURN labels(node)[0]",
    "CREATE (m) WITH m CALL apoc.create.setProperty(m, $name, 1) YIELD node RETURN keys(node)[0]",
    "CREATE (m) WITH * CALL apoc.nodes.link([m, n], $name) MATCH (m)-[r]->() RETURN type(r)",
    "CREATE (m) WITH * CALL apoc.nodes.link([m, n], $name, {avoidDuplicates: true}) MATCH (m)-[r]->() RETURN type(r)",
    "CREATE ()-[r:R]->() WITH r CALL apoc.refactor.setType(r, $name) YIELD output RETURN type(output)",
    "CREATE (m) WITH * CALL apoc.refactor.mergeNodes([m, n]) YIELD node MATCH (node)-[r]->() RETURN node[type(r)]",
    "CALL apoc.cypher.run('RETURN *', $map) YIELD value RETURN keys(value)[0]",
    "CALL apoc.do.when(true, 'RETURN *', '', $map) YIELD value RETURN value[$name]",
    "RETURN apoc.cypher.runFirstColumnSingle('RETURN *', $map)",
    "CREATE (m) WITH m CALL apoc.periodic.iterate('RETURN $v AS ' + $quoted, 'CREATE (:New {v: ' + $quoted + '})',"
    " {params: {v: $name}}) YIELD total MATCH (new:New) RETURN new.v",
    "CALL apoc.schema.properties.distinct($name, $name) YIELD value RETURN value[0]",
    "CALL apoc.schema.nodes({labels: [$name]}) YIELD label RETURN DISTINCT label",
    "CALL apoc.meta.nodeTypeProperties({labels: [$name]}) YIELD propertyName RETURN propertyName",
    "CALL apoc.meta.relTypeProperties({rels: [$name]}) YIELD propertyName RETURN propertyName",
    "CALL apoc.meta.subGraph({labels: [$name]}) YIELD nodes UNWIND nodes AS node RETURN node.name",
    "CALL db.schema.nodeTypeProperties() YIELD nodeType, propertyName WHERE nodeType = ':' + $quoted RETURN propertyName",
    "CALL db.schema.relTypeProperties() YIELD relType, propertyName WHERE relType = ':' + $quoted RETURN propertyName",
    "CALL apoc.schema.assert(apoc.map.setKey({}, $name, [[$name, 'other']]), {}, false) YIELD label, action"
    " WHERE action = 'CREATED' RETURN label",
]


@pytest.mark.parametrize("statement", READ_BACK)
def test_procedures_give_the_name_back(source, statement):
    with GraphDatabase.driver("bolt://" + source.bolt_address) as driver, driver.session() as session:
        for name in NAMES:
            parameters = {"name": name, "map": {name: name}, "quoted": "`" + name.replace("`", "``") + "`"}
            transaction = session.begin_transaction()
            # So that the copies violate no constraint.
            if statement.startswith("CALL apoc.create.node"):
                transaction.run("MATCH (n:$($name)) DETACH DELETE n", parameters)
                found = transaction.run(statement, parameters).value()
            else:
                found = transaction.run("MATCH (n:$($name)) " + statement, parameters).value()
            assert found == [name], (SEED, name)
            transaction.rollback()


def test_routes_find_the_names(source):
    client = source.connect()
    for name in NAMES:
        part, value = quote(name, safe=""), quote(json.dumps(name), safe="")
        for query in ("", f"?{part}={value}"):
            status, text = client.ask(f"/db/data/label/{part}/nodes{query}")
            assert (status, [node["data"] for node in json.loads(text)]) == (200, [{name: name}]), (SEED, name)
        node = json.loads(text)[0]["self"].rsplit("/", 1)[1]
        assert json.loads(client.ask(f"/db/data/node/{node}/properties/{part}")[1]) == name, (SEED, name)
        # These segments are lists.
        if "&" not in name:
            assert client.ask(f"/db/data/node/{node}/degree/out/{part}&other") == (200, "1"), (SEED, name)
            assert len(json.loads(client.ask(f"/db/data/node/{node}/relationships/out/other&{part}")[1])) == 1
        if "," not in name:
            assert client.ask(f"/db/data/schema/constraint/{part}/uniqueness/{part}")[0] == 200, (SEED, name)


def load_script(server, text):
    martlet("shell", "--address", "bolt://" + server.bolt_address, text=text.encode())


def test_cypher_exports_load_again(source, tmp_path):
    martlet("export", source.url, "--format", "cypher", "--to", tmp_path / "graph.cypher")
    call = "CALL apoc.export.cypher.query('MATCH (n) OPTIONAL MATCH (n)-[r]->() RETURN n, r', null, {stream: true})"
    by_apoc = "".join(text for [text] in rows(source, call + " YIELD cypherStatements RETURN cypherStatements"))
    for script in ((tmp_path / "graph.cypher").read_bytes().decode(), by_apoc):
        with temporary(Instance, SETTINGS) as copy:
            load_script(copy, script)
            assert content(copy) == content(source), SEED


def test_json_lines_load_again_with_their_schema(source, tmp_path):
    martlet("export", source.url, "--format", "jsonl", "--to", tmp_path / "graph.jsonl")
    copy = Instance(PROGRAM, tmp_path / "copy", SETTINGS)
    assert "\nschema " in martlet("import", "--json-lines", tmp_path / "graph.jsonl", "--into", copy.store)
    with copy:
        assert content(copy) == content(source), SEED


def test_csv_files_load_again(source, tmp_path):
    summary = martlet("export", source.url, "--format", "csv", "--to", tmp_path / "files")
    copy = Instance(PROGRAM, tmp_path / "copy", SETTINGS)
    martlet("import", "--into", copy.store, *shlex.split(summary[summary.index("--nodes") :].splitlines()[0]))
    with copy:
        load_script(copy, (tmp_path / "files" / "schema.cypher").read_bytes().decode())
        assert content(copy) == content(source), SEED


def test_graphml_has_the_names(source):
    call = "CALL apoc.export.graphml.query('MATCH p = ()-->() RETURN p', null, {stream: true}) YIELD data RETURN data"
    document = ElementTree.fromstring("".join(text for [text] in rows(source, call)))
    edges = document.findall(".//{*}edge")
    assert [(edge.get("label"), edge[1].get("key"), edge[1].text) for edge in edges] == [(n, n, n) for n in NAMES], SEED
    assert [node.get("labels") for node in document.findall(".//{*}node")] == [":" + name for name in NAMES], SEED
