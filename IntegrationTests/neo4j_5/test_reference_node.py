"""Node 0 of a new database exists once a client of Neo4j 1.8 has come."""

import signal

import neo4j
import pytest
from harness import Instance, Members, temporary


def ids(server, query="MATCH (n) RETURN id(n) ORDER BY id(n)"):
    with neo4j.GraphDatabase.driver("bolt://" + server.bolt_address) as driver:
        return [row[0] for row in driver.execute_query(query).records]


@pytest.mark.parametrize("kind", [Instance, Members])
def test_it_comes_at_the_first_use_and_only_once(kind):
    with temporary(kind) as running:
        server = running.slave() if kind is Members else running
        assert ids(server) == []
        (own,) = ids(server, "CREATE (n) RETURN id(n)")
        server.end(signal.SIGKILL)
        client = server.start().ready().connect()
        assert client.ask("/db/data/node/0")[0] == 200 and ids(server) == [0, own]
        assert client.ask("/db/data/node/0", method="DELETE")[0] == 204
        assert client.ask("/db/data/node/0")[0] == 404


@pytest.mark.parametrize(("setting", "found"), [("true", [0]), ("false", [])])
def test_the_setting_decides(setting, found):
    with temporary(Instance, {"martlet.reference_node": setting}) as server:
        assert ids(server) == ids(server, "START n = node(*) RETURN id(n)") == found


def test_other_reads_do_not_bring_it_about():
    with temporary(Instance) as server:
        client = server.connect()
        assert "/db/data/node/0" in client.ask("/db/data/")[1]
        assert [client.ask("/db/data/" + path)[0] for path in ("ext", "node/7")] == [200, 404]
        assert ids(server) == []
