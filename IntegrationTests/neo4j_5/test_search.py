"""Vector and full-text indexes through a failover, a backup and an export."""

import random
import signal
import subprocess

import neo4j
import pytest
from harness import PROGRAM, Members, temporary
from neo4j.vector import Vector

RETRIEVE = """CALL db.index.vector.queryNodes('near', 1, $v) YIELD node
    CALL db.index.fulltext.queryNodes('words', 'running AND w' + node.key) YIELD node AS same RETURN same.key"""


def test_retrieval_goes_on_through_a_failover(tmp_path):
    chance = random.Random(1)
    vectors = [[chance.gauss(0, 1) for _ in range(16)] for _ in range(2600)]
    add = "UNWIND $rows AS row MERGE (c:Chunk {key: row[0]}) SET c.v = row[1], c.text = 'runs w' + row[0]"
    with (
        temporary(Members, {"ha.protocol_version": 5}) as members,
        neo4j.GraphDatabase.driver("neo4j://" + members[0].bolt_address, database="neo4j") as driver,
    ):
        driver.execute_query("CREATE INDEX FOR (c:Chunk) ON c.key")
        driver.execute_query(add, rows=list(enumerate(vectors[:2500])))
        driver.execute_query("CREATE VECTOR INDEX near FOR (c:Chunk) ON c.v")
        driver.execute_query(
            "CREATE FULLTEXT INDEX words FOR (c:Chunk) ON EACH [c.text] OPTIONS {indexConfig: {`fulltext.analyzer`: 'english'}}"
        )
        driver.execute_query("CALL db.awaitIndexes()")
        for key in range(2500, 2600):
            if key == 2550:
                members.master().end(signal.SIGKILL)
            driver.execute_query(add, rows=[[key, vectors[key]]])
            for wanted in (key, key - 2500):
                assert [row[0] for row in driver.execute_query(RETRIEVE, v=vectors[wanted], routing_="r").records] == [
                    wanted
                ]

        martlet = lambda *words: subprocess.check_output([PROGRAM, *words], text=True, cwd=tmp_path)
        martlet("backup", "-full", "-from", f"ha://127.0.0.1:{members.master().backup}", "-to", "backup")
        martlet("export", members.master().url, "--to", "graph.cypher", "--format", "cypher")
    martlet("shell", "--path", "script", "--file", "graph.cypher")
    for store in ("backup", "script"):
        martlet("check", store)
        assert martlet("shell", "--path", store, "--param", f"v => {vectors[7]}", RETRIEVE).split() == ["same.key", "7"]


@pytest.mark.parametrize("kind", ["i8", "i16", "i32", "i64", "f32", "f64"])
def test_a_vector_keeps_its_type(session, kind):
    vector = Vector([1, -2] if kind[0] == "i" else [0.5, -2.0], kind)
    session.run("CREATE (:Typed {v: $v})", v=vector).consume()
    (found,) = session.run("MATCH (n:Typed) WITH n, n.v AS v DELETE n RETURN v").value()
    assert (found.dtype, found.raw()) == (kind, vector.raw())
