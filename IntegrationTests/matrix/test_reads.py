"""What a client that only reads is promised, also by a standby."""

from deployments import CREATED
from handle import WRITES, promise, refused
from harness import until
from harness.standbys import followed
from interfaces import CLIENTS
from test_changes import CHANGES
from test_limits import TIMED_OUT

ELSEWHERE = dict.fromkeys(["alone", "master", "slave"], "takes writes, and its commands wait for all members")


@promise(reads_only=True)
def test_a_reader_sees_each_commit_and_nothing_that_is_hidden(handle):
    for key in range(3):
        handle.operator.run("CREATE (:Item {k: $key})", {"key": key})
        assert handle.keys() == list(range(key + 1))
    handle.operator.run("MATCH (n:Item {k: 0}) SET n:Secret")
    assert handle.keys() == ([1, 2] if handle.is_restricted else [0, 1, 2])


@promise(reads_only=True)
def test_a_reader_keeps_one_snapshot(handle):
    count = "MATCH (n:Item) RETURN count(n)"
    assert handle.keys() == []
    transaction = handle.begin()
    assert transaction.run(count) == [[0]]
    handle.operator.run("CREATE (:Item {k: 1})")
    assert handle.keys() == [1]
    assert transaction.run(count) == [[0]]
    transaction.commit()


@promise(reads_only=True)
def test_a_reader_finds_by_an_index_that_another_client_has_made(handle):
    handle.operator.run("CREATE (:Item {k: 1, v: 'swift bird'})")
    handle.operator.run("CREATE FULLTEXT INDEX words FOR (n:Item) ON EACH [n.v]")
    handle.operator.run("CREATE (:Item {k: 2, v: 'bird'}), (:Item:Secret {k: 3, v: 'bird'})")
    handle.run("CALL db.awaitIndexes()")
    found = handle.run("CALL db.index.fulltext.queryNodes('words', 'bird') YIELD node RETURN node.k ORDER BY node.k")
    assert found == [[1], [2]] + ([] if handle.is_restricted else [[3]])


@promise(without={"restricted": "may not read changes"}, reads_only=True)
def test_a_reader_of_changes_goes_on_from_an_id_of_the_writer(handle):
    handle.operator.run(f"ALTER DATABASE {handle.database} SET OPTION txLogEnrichment 'FULL'")
    [[start]] = handle.operator.run("CALL db.cdc.current()")
    handle.operator.run("CREATE (:Item {k: 1})")
    assert [change[:3] for change in handle.run(CHANGES, start=start)] == [["c", None, {"k": 1}]]


@promise(reads_only=True)
def test_a_time_limit_ends_a_read(handle):
    with refused(*TIMED_OUT):
        handle.run("CALL apoc.util.sleep(3600000)", seconds=0.1)


@promise(needs=WRITES, without=ELSEWHERE, reads_only=True)
def test_a_standby_sends_writers_to_its_primary(handle):
    commands = (
        []
        if handle.is_restricted
        else ["CREATE INDEX FOR (n:Item) ON (n.k)", "CREATE ROLE more", "CREATE DATABASE more"]
    )
    code = "WriteOnReadOnlyAccessDatabase" if handle.point.interface == "bolt" else "ForbiddenOnReadOnlyDatabase"
    for text in ["CREATE (:Item {k: 1})", *commands]:
        with refused(code) as caught:
            handle.run(text)
        assert "standby" in caught.value.message and "neo4j://127.0.0.1:" in caught.value.message
    with refused(code):
        handle.begin().run("CREATE (:Item {k: 1})")
    assert handle.keys() == []


@promise(
    without=ELSEWHERE | dict.fromkeys(["restricted", "default", "elsewhere"], "makes its own database"), reads_only=True
)
def test_a_bookmark_leads_to_a_database_that_a_standby_has_not_heard_of(handle):
    deployment = handle.deployment
    name = f"{CREATED}{handle.point.interface}"
    reader = CLIENTS[handle.point.interface](handle.place.entry, name, deployment.admin)
    deployment.follower.cut()
    try:
        deployment.administer(f"CREATE DATABASE {name}")
        writer = deployment.operator(handle.place.peer, name)
        writer.run("CREATE (:Item {k: 1})")
        reader.bookmarks = writer.bookmarks
        deployment.follower.heal()
        assert reader.run("MATCH (n:Item) RETURN n.k") == [[1]]
    finally:
        reader.close()
        deployment.follower.heal()
        deployment.administer(f"DROP DATABASE {name} IF EXISTS DESTROY DATA")
        until("it is gone at the standby", lambda: name not in followed(deployment.asked_follower))
