"""What the tests of this suite ask a server."""

import neo4j
import pytest

CALL_FAILED = "Neo.ClientError.Procedure.ProcedureCallFailed"
# Two triangles with a bridge between them, and a lone node.
TOWNS = """UNWIND range(0, 6) AS k CREATE (n:Town {k: k, size: k * 1.5, place: [k * 1.0, 1.0], tags: [k % 2, 7], region: k / 3})
    WITH collect(n) AS towns, last(collect(n)) AS lone SET lone:Island
    WITH towns UNWIND [[0, 1], [1, 2], [2, 0], [2, 3], [3, 4], [4, 5], [5, 3]] AS ends
    WITH towns[ends[0]] AS a, towns[ends[1]] AS b CREATE (a)-[:ROAD {length: a.k + b.k}]->(b)"""
PROJECT_TOWNS = """CALL gds.graph.project('towns', {Town: {properties: ['k', 'size', 'place', 'tags', 'region']}},
    {ROAD: {properties: 'length'}})"""
# `$count` nodes that are not in the database, each with ten relationships.
PROJECT_NUMBERS = """UNWIND range(0, $count - 1) AS a UNWIND range(1, 10) AS step
    RETURN gds.graph.project($name, a, (a * 31 + step * step * 7919) % $count).relationshipCount"""


class Client:
    """Each statement is a transaction of its own at one server, and is not tried again."""

    def __init__(self, server, user="neo4j", password=None, database=None):
        self.driver = neo4j.GraphDatabase.driver(
            f"bolt://{server.bolt_address}",
            auth=(user, password or server.password or ""),
            notifications_min_severity="OFF",
        )
        self.session = self.driver.session(database=database)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.session.close()
        self.driver.close()

    def rows(self, text, **parameters):
        return self.session.run(text, parameters).values()

    def value(self, text, **parameters):
        ((value,),) = self.rows(text, **parameters)
        return value

    def call(self, procedure, graph, **options):
        """The rows of an algorithm, as dictionaries."""
        result = self.session.run(f"CALL gds.{procedure}($graph, $options)", graph=graph, options=options)
        return [dict(record) for record in result]

    def failure(self, text, **parameters):
        with pytest.raises(neo4j.exceptions.Neo4jError) as caught:
            self.rows(text, **parameters)
        return caught.value

    def wipe(self):
        self.rows(
            "CALL gds.graph.list() YIELD graphName CALL gds.graph.drop(graphName) YIELD nodeCount RETURN count(*)"
        )
        self.rows("MATCH (n) DETACH DELETE n")
