"""A cluster that is founded on empty stores has all features without a setting; one that begins with data has not."""

import json

from harness import PROGRAM, Instance, Members

INDEX = "CREATE FULLTEXT INDEX words FOR (n:Text) ON EACH [n.text]"
LARGEST_DATE_TIME = "CREATE ({until: datetime('+999999999-12-31T23:59:59.999999999-18:00')})"


def versions(members):
    statuses = [json.loads(member.connect().ask("/hastatus")[1]) for member in members]
    return {(status["cluster_version"], status["protocol_version"]) for status in statuses}


def test_empty_stores_begin_with_the_newest_protocol(tmp_path):
    with Members(PROGRAM, str(tmp_path)) as members:
        assert versions(members) == {(7, 7)}
        members.slave().connect().rows(INDEX)
        for member in members:
            member.end()
        for member in members:
            member.start()
        assert versions(members.whole()) == {(7, 7)}


def test_a_store_that_is_there_keeps_the_default(tmp_path):
    members = Members(PROGRAM, str(tmp_path))
    with Instance(PROGRAM, str(tmp_path / "alone"), {"org.neo4j.server.database.location": members[1].store}) as alone:
        alone.connect().rows("CREATE ()")
    with members:
        assert versions(members) == {(2, 4)}
        assert "Set ha.protocol_version=5" in members.master().connect().cypher(INDEX)[1]
        assert "Set ha.protocol_version=7" in members.slave().connect().cypher(LARGEST_DATE_TIME)[1]
