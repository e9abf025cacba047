"""What APOC's functions encode can be read by others, and the other way round."""

import gzip
import zlib

import pytest
from harness import Instance, temporary
from neo4j import GraphDatabase
from neo4j.exceptions import ClientError, Neo4jError

FORMATS = {"GZIP": gzip, "DEFLATE": zlib}
DECOMPRESS = "RETURN apoc.util.decompress($data, $config)"


@pytest.mark.parametrize("method", FORMATS)
@pytest.mark.parametrize("charset", ["UTF-8", "UTF-16", "UTF-16LE", "ISO-8859-1"])
@pytest.mark.parametrize("length", [0, 1, 65536, 200_000])
def test_compressed_strings_are_those_of_zlib(session, method, charset, length):
    text = "".join(f"é{number}" for number in range(length))[:length]
    config = {"compression": method, "charset": charset}
    (packed,) = session.run("RETURN apoc.util.compress($text, $config)", text=text, config=config).value()
    assert FORMATS[method].decompress(packed).decode(charset) == text
    assert session.run(DECOMPRESS, data=FORMATS[method].compress(text.encode(charset)), config=config).value() == [text]


@pytest.mark.parametrize("method", FORMATS)
def test_damaged_data_is_refused(session, method):
    whole = FORMATS[method].compress(b"some text" * 10)
    for data in [*(whole[:end] for end in range(len(whole))), whole[:-1] + bytes([whole[-1] ^ 1])]:
        with pytest.raises(ClientError, match="damaged"):
            session.run(DECOMPRESS, data=data, config={"compression": method}).consume()


def test_decompression_ends_at_the_limit_of_a_statement():
    four_gibibytes = gzip.compress(bytes(16 << 20)) * 256
    with (
        temporary(Instance, {"martlet.memory.budget": "256M"}) as server,
        GraphDatabase.driver("bolt://" + server.bolt_address) as driver,
        driver.session() as session,
    ):
        with pytest.raises(Neo4jError, match="memory"):
            session.run(DECOMPRESS, data=four_gibibytes, config={}).consume()
        assert session.run("RETURN 1").value() == [1]


def test_a_value_as_cypher_is_that_value_again(session):
    value = {"it's": ["a'}) DETACH DELETE n //", "\\", "a\nb", 1, 1e21, None, True], "`": {"x y": -(2**63)}}
    (text,) = session.run("RETURN apoc.text.toCypher($value)", value=value).value()
    assert session.run("RETURN " + text).value() == [value]


@pytest.mark.parametrize("form", ["create", "updateAll"])
def test_an_export_with_a_statement_for_each_entity_makes_the_graph_again(form):
    export = "CALL apoc.export.cypher.all(null, $config) YIELD cypherStatements RETURN cypherStatements"
    config = {"format": "plain", "cypherFormat": form, "batchSize": 2, "useOptimizations": {"type": "NONE"}}
    content = """MATCH (a) OPTIONAL MATCH (a)-[r]->(b)
        RETURN a.k, apoc.coll.sort(labels(a)), properties(a), type(r), properties(r), b.k ORDER BY a.k, b.k"""
    with (
        temporary(Instance) as server,
        GraphDatabase.driver("bolt://" + server.bolt_address) as driver,
        driver.session() as session,
    ):
        session.run("CREATE CONSTRAINT keyed FOR (n:A) REQUIRE n.k IS UNIQUE").consume()
        session.run(
            """CREATE (a:A:`B b` {k: 1, s: $s})-[:R {w: [1.5]}]->({k: 2})-[:`S s`]->(:C {k: 3})-[:R]->(a)""", s='";\n'
        ).consume()
        before = session.run(content).values()
        script = "".join(session.run(export, config=config).value())
        for text in ["MATCH (n) DETACH DELETE n", "DROP CONSTRAINT keyed", *script.split(";\n")[:-1]]:
            session.run(text).consume()
        assert session.run(content).values() == before
