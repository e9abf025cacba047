"""Named graphs through every member of a cluster, and when members are lost."""

import contextlib
import signal

import neo4j
import pytest
from calls import PROJECT_NUMBERS, PROJECT_TOWNS, TOWNS, Client
from harness import PROGRAM, Members, until

COUNT = "CALL gds.degree.stream('g') YIELD score RETURN count(score)"


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    with Members(PROGRAM, str(tmp_path_factory.mktemp("cluster"))) as members:
        yield members
        assert all("FAULT" not in member.log() for member in members)


@pytest.fixture
def members(cluster):
    """The master comes first."""
    master = cluster.whole().master()
    return [master] + [member for member in cluster if member is not master]


def ask(member, text, database=None, **parameters):
    """The rows, or the message of an error. Asked again after a transient one."""

    def once():
        with Client(member, database=database) as client:
            try:
                return [client.rows(text, **parameters)]
            except neo4j.exceptions.TransientError:
                return None
            except neo4j.exceptions.ClientError as error:
                return [error.message]

    return until(f"there is an answer to {text}", once)[0]


def replace(member, count, database=None):
    ask(member, "CALL gds.graph.drop('g', false)", database)
    assert ask(member, PROJECT_NUMBERS, database, name="g", count=count) == [[10 * count]]


@pytest.mark.parametrize("database", [None, "sales"])
def test_each_member_uses_what_the_others_have_made(members, database):
    ask(members[0], "CREATE DATABASE sales IF NOT EXISTS" if database else "RETURN 1")
    for turn, member in enumerate(members):
        # Several messages for each part.
        count = 20000 + turn
        replace(member, count, database)
        following, last = members[(turn + 1) % 3], members[(turn + 2) % 3]
        ask(following, "CALL gds.pageRank.mutate('g', {mutateProperty: 'rank'})", database)
        ask(last, "CALL gds.wcc.mutate('g', {mutateProperty: 'part'})", database)
        text = "CALL gds.graph.nodeProperties.stream('g', ['rank', 'part']) YIELD nodeId, propertyValue RETURN count(*), sum(nodeId * propertyValue)"
        answers = [ask(one, text, database) for one in members]
        assert answers == [answers[0]] * 3 and answers[0][0][0] == 2 * count
        assert "already exists" in ask(following, PROJECT_NUMBERS, database, name="g", count=5)
        assert "already exists" in ask(member, "CALL gds.degree.mutate('g', {mutateProperty: 'rank'})", database)


def test_a_routing_driver_projects_at_a_slave_and_writes_at_the_master(members):
    with neo4j.GraphDatabase.driver(f"neo4j://{members[0].bolt_address}", notifications_min_severity="OFF") as driver:
        driver.execute_query(TOWNS)
        projected = driver.execute_query(PROJECT_TOWNS, routing_="r")
        assert str(projected.summary.server.address) != members[0].bolt_address
        driver.execute_query("CALL gds.louvain.mutate('towns', {mutateProperty: 'community'})", routing_="r")
        driver.execute_query("CALL gds.graph.nodeProperties.write('towns', ['community'])")
        text = "MATCH (n) WHERE n.community = gds.util.nodeProperty('towns', n, 'community') RETURN count(DISTINCT n.community)"
        assert driver.execute_query(text, routing_="r").records[0][0] == 3
    assert ask(members[1], "CALL gds.degree.write('towns', {writeProperty: 'degree'}) YIELD nodePropertiesWritten") == [
        [7]
    ]
    assert ask(members[0], "MATCH (n) RETURN sum(n.degree)") == [[7]]


def test_a_graph_outlives_the_slave_that_has_made_it(members):
    replace(members[1], 100)
    members[1].end(signal.SIGKILL)
    assert ask(members[2], COUNT) == [[100]]
    assert ask(members[1].start().ready(), COUNT) == [[100]]


def test_a_master_that_has_stood_still_does_not_bring_its_graph_back(members):
    master, first, second = members
    replace(master, 100)
    assert ask(first, COUNT) == [[100]]
    with contextlib.ExitStack() as stack:
        master.freeze()
        stack.callback(master.process.send_signal, signal.SIGCONT)
        # That slave has a whole copy.
        assert "ends with a change of master: project it again" in ask(first, COUNT)
        replace(second, 200)
    assert [ask(member, COUNT) for member in members] == [[[200]]] * 3
