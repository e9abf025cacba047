"""Change data capture."""

import itertools
import json
import pathlib
import random
import re
import shutil
import signal
import subprocess
import sys
import threading
import urllib.parse

import neo4j
import pytest
from harness import PROGRAM, Instance, Members, basic, until

CAPTURE = "ALTER DATABASE neo4j SET OPTION txLogEnrichment '{}'"
KEYS = [
    "CREATE CONSTRAINT FOR (n:Item) REQUIRE n.key IS UNIQUE",
    "CREATE CONSTRAINT FOR ()-[r:LINK]-() REQUIRE r.key IS UNIQUE",
    "CALL db.awaitIndexes()",
]
SMALL_LOG = {
    "keep_logical_logs": "false",
    "logical_log_rotation_threshold": "1M",
    "martlet.checkpoint.threshold": "64k",
}


def current(http):
    return http.rows("CALL db.cdc.current()")[0][0]


def events(http, start, selectors=()):
    return [
        event
        for (event,) in http.rows(
            "CALL db.cdc.query($start, $selectors) YIELD event RETURN event", start=start, selectors=list(selectors)
        )
    ]


def refusal(http, start):
    status, answer = http.cypher("CALL db.cdc.query($start)", start=start)
    assert status == 400 and "InvalidIdentifier" in answer, answer
    return answer


def prepared(http, mode="DIFF"):
    """Returns the id before all changes."""
    for statement in [*KEYS, CAPTURE.format(mode)]:
        http.rows(statement)
    return current(http)


@pytest.fixture
def server(tmp_path):
    with Instance(PROGRAM, str(tmp_path), SMALL_LOG | {"martlet.security.password_cost": 10}, "the password") as server:
        yield server


@pytest.mark.parametrize("mode", ["DIFF", "FULL"])
def test_events_have_neo4js_form(server, mode):
    http = server.connect()
    assert "Disabled" in http.cypher("CALL db.cdc.current()")[1]
    start = prepared(http, mode)
    with neo4j.GraphDatabase.driver(f"bolt://127.0.0.1:{server.bolt}", auth=("neo4j", server.password)) as driver:
        run = lambda text, **more: driver.execute_query(text, **more).records
        run(
            neo4j.Query(
                "CREATE (:Item:Old {key: 1, a: 1, b: 2})-[:LINK {key: 5, w: 1}]->(:Item {key: 2})", {"app": "x"}
            )
        )
        run("MATCH (n:Old)-[r]->() SET n.a = 1.0, n.b = null, n.c = date('2020-01-01'), n:New, r.w = 2 REMOVE n:Old")
        run("MATCH (n:New) SET n.key = 1 CREATE (gone) DELETE gone")
        run("MATCH (n:New) DETACH DELETE n")
        changes = run("CALL db.cdc.query($start)", start=start)
        assert run("SHOW DATABASE neo4j YIELD options")[0][0] == {"txLogEnrichment": mode}
        assert run("CALL db.cdc.earliest()")[0]["id"] == start
    assert changes[0].keys() == ["id", "txId", "seq", "metadata", "event"]
    assert [
        change["event"]["eventType"] + change["event"]["operation"] for change in changes
    ] == "nc nc rc ru nu rd nd".split()
    assert [change["seq"] for change in changes] == [0, 1, 2, 0, 1, 0, 1]
    metadata = changes[0]["metadata"]
    assert metadata["txStartTime"] <= metadata["txCommitTime"]
    assert {
        "executingUser": "neo4j",
        "captureMode": mode,
        "connectionType": "bolt",
        "txMetadata": {"app": "x"},
    }.items() <= metadata.items()
    day = neo4j.time.Date(2020, 1, 1)
    assert (
        changes[4]["event"]["state"]
        == {
            "DIFF": {
                "before": {"labels": ["Old"], "properties": {"a": 1, "b": 2, "c": None}},
                "after": {"labels": ["New"], "properties": {"a": 1.0, "b": None, "c": day}},
            },
            "FULL": {
                "before": {"labels": ["Item", "Old"], "properties": {"key": 1, "a": 1, "b": 2}},
                "after": {"labels": ["Item", "New"], "properties": {"key": 1, "a": 1.0, "c": day}},
            },
        }[mode]
    )
    link = changes[5]["event"]
    assert (link["type"], link["keys"], link["end"]["keys"]) == ("LINK", [{"key": 5}], {"Item": [{"key": 2}]})
    assert link["state"] == {"before": {"properties": {"key": 5, "w": 2}}, "after": None}
    for place, change in enumerate(changes):
        assert len(events(http, change["id"])) == len(changes) - place - 1
    for selectors, count in [
        ([{"select": "n"}], 4),
        ([{"select": "e", "operation": "u"}], 2),
        ([{"select": "n", "labels": ["New"]}, {"select": "r", "operation": "c"}], 3),
        ([{"select": "n", "key": {"key": 2}}], 1),
        ([{"select": "r", "type": "LINK", "start": {"labels": ["Item"], "key": {"key": 1}}, "changesTo": ["w"]}], 3),
        ([{"select": "r", "end": {"key": {"key": 1}}}], 0),
        ([{"select": "e", "txMetadata": {"app": "x"}, "executingUser": "neo4j"}], 3),
    ]:
        assert len(events(http, start, selectors)) == count, selectors
    assert "no field `label`" in http.cypher("CALL db.cdc.query('', [{select: 'n', label: 'A'}])")[1]


def test_the_stream_waits_and_ends_with_the_right(server):
    http = server.connect()
    start = prepared(http)
    http.rows("CREATE USER ada SET PASSWORD 'her password' CHANGE NOT REQUIRED")
    http.rows("GRANT ROLE reader TO ada")
    ada = server.connect(basic("ada", "her password"))
    assert ada.ask("/db/neo4j/changes")[0] == ada.cypher("CALL db.cdc.query()")[0] == 403
    http.rows("GRANT ROLE admin TO ada")
    selectors = urllib.parse.quote(json.dumps([{"select": "n", "labels": ["Item"]}]))
    ada.request("GET", f"/db/neo4j/changes?selectors={selectors}", headers=ada.fields)
    lines = map(json.loads, ada.getresponse())
    assert list(next(lines)) == ["id"]
    http.rows("CREATE (:Other), (:Item {key: 1})")
    assert next(line for line in lines if "event" in line)["event"]["keys"] == {"Item": [{"key": 1}]}
    http.rows("ALTER USER ada SET STATUS SUSPENDED")
    http.rows("CREATE (:Item {key: 2})")
    rest = list(lines)
    assert "error" in rest[-1] and not any("event" in line for line in rest)
    assert http.ask(f"/db/neo4j/changes?from={start}&wait=false")[1].count('"event"') == 3


def test_ids_that_are_gone_or_foreign_are_refused(server, tmp_path):
    server.end()
    server.configure({"martlet.cdc.keep_size": "4M"})
    http = server.start().ready().connect()
    start = prepared(http)
    write = lambda: http.rows("CREATE ({text: $long})", long=random.randbytes(150_000).hex())
    for _ in range(8):
        write()
    server.end()
    shutil.copytree(server.store, tmp_path / "earlier")
    http = server.start().ready().connect()
    assert len(events(http, start)) == 8
    until("the oldest are gone", lambda: write() or http.rows("CALL db.cdc.earliest()") != [[start]])
    assert "keep_size" in refusal(http, start)
    until("the server has warned", lambda: "martlet.cdc.keep_size" in server.log())
    assert 2 << 20 < float(re.search(r"^martlet_captured_change_bytes (\S+)", http.ask("/metrics")[1], re.M)[1])
    latest = current(http)
    assert "no id of a change" in refusal(http, "yesterday")
    assert "this is store" in refusal(http, "A" + "1" * 16 + latest[17:])
    for mode in ("OFF", "FULL"):
        http.rows(CAPTURE.format(mode))
    assert "capturing was off" in refusal(http, latest)

    server.end()
    shutil.rmtree(server.store)
    shutil.copytree(tmp_path / "earlier", server.store)
    http = server.start().ready().connect()
    assert "restored" in refusal(http, latest)


def test_ids_hold_at_a_member_that_has_copied_the_store(tmp_path):
    with Members(PROGRAM, str(tmp_path), SMALL_LOG) as members:
        http = members.master().connect()
        start = prepared(http)
        slave = next(member for member in members if member is not members.master())
        for number in range(12):
            slave.connect().rows("CREATE (:Item {key: $key, text: $long})", key=number, long="x" * 300_000)
        slave.end()
        for path in pathlib.Path(slave.directory).glob("graph.db*"):
            if path.is_dir():
                shutil.rmtree(path)
            elif ".member" in path.name:
                path.unlink()
        slave.start()
        members.whole()
        assert len(events(slave.connect(), start)) == 12
        assert events(slave.connect(), start) == events(http, start)


def test_members_that_speak_less_keep_it_off(tmp_path):
    members = Members(PROGRAM, str(tmp_path))
    members[2].configure({"ha.protocol_version": 3})
    with members:
        _, answer = members[0].connect().cypher(CAPTURE.format("DIFF"))
        assert "ChangeDataCapture.NotSupported" in answer and "members 3" in answer
        members[0].connect().rows("CREATE ()")


WRITES = [
    "MERGE (n:Item {key: $a}) SET n.count = coalesce(n.count, 0) + 1",
    "MATCH (a:Item {key: $a}), (b:Item {key: $b}) CREATE (a)-[:LINK {key: $new, w: 0.5}]->(b)",
    "UNWIND [$a, $b] AS key MERGE (n:Item {key: key}) CREATE (n)-[:LINK {key: [$new, key, rand()]}]->(n)",
    "MATCH (:Item {key: $a})-[r]->() SET r.w = CASE WHEN $a < $b THEN $new END",
    "MATCH (n:Item {key: $a}) SET n:Odd, n.tags = [$a, $b] REMOVE n.count",
    "MATCH (n:Odd) WHERE n.key < $a REMOVE n:Odd, n.tags",
    "MATCH (n:Item {key: $a}) DETACH DELETE n CREATE (:Item {key: $a, again: true})",
    "MATCH (n:Item {key: $a}) WHERE $b < 10 SET n.key = -$new",
]


def test_a_consumer_that_is_killed_a_hundred_times_builds_the_same_graph(tmp_path):
    seed = random.randrange(1 << 30)
    print("seed", seed)
    chance, numbers, is_over = random.Random(seed), itertools.count(1), threading.Event()
    with Members(PROGRAM, str(tmp_path), SMALL_LOG) as members, Instance(PROGRAM, str(tmp_path / "second")) as second:
        target = second.connect()
        for statement in KEYS:
            target.rows(statement)
        target.rows("MATCH (n) SET n:Position, n.id = $id", id=prepared(members[0].connect()))
        members[0].connect().rows("UNWIND range(1, 39) AS key CREATE (:Item {key: key})")

        def write():
            while not is_over.wait(0.01):
                a, b = chance.sample(range(1, 40), 2)
                chance.choice(members).connect().cypher(chance.choice(WRITES), a=a, b=b, new=next(numbers))

        def consumer():
            ports = [str(member.http) for member in [second, *chance.sample(members, 3)]]
            return subprocess.Popen(
                [sys.executable, pathlib.Path(__file__).with_name("change_consumer.py"), *ports], stdout=subprocess.PIPE
            )

        writers = [threading.Thread(target=write, daemon=True) for _ in range(3)]
        for writer in writers:
            writer.start()
        for round in range(100):
            with consumer() as process:
                try:
                    assert any(int(line.split()[0]) for line in process.stdout)
                    if round % 30 == 20:
                        master = members.master()
                        master.end(signal.SIGKILL)
                        until("another is master", lambda: members.master() is not master)
                        master.start()
                        members.whole()
                    is_over.wait(chance.random() / 30)
                    assert process.poll() is None
                finally:
                    process.kill()
        is_over.set()
        for writer in writers:
            writer.join()
        source = members.master().connect()
        source.rows("CREATE (:Item {key: 1000})")
        end = current(source)
        with consumer() as process:
            assert any(line.split()[1].decode() >= end for line in process.stdout)
            process.kill()
        # Ids differ between the graphs, so they are compared by keys.
        question = """
            MATCH (n:Item) RETURN n.key, labels(n), properties(n), COLLECT {
                MATCH (n)-[r]->(m) RETURN [properties(r), m.key] ORDER BY r.key
            } ORDER BY n.key"""
        whole = lambda http: json.dumps(
            [[key, sorted(labels), *rest] for key, labels, *rest in http.rows(question)], sort_keys=True
        )
        assert whole(target) == whole(source)


def test_ends_match_labels_before_and_after_and_the_server_is_named(tmp_path):
    with (
        Instance(PROGRAM, str(tmp_path)) as server,
        neo4j.GraphDatabase.driver(f"bolt://127.0.0.1:{server.bolt}") as driver,
    ):
        http = server.connect()
        http.rows(CAPTURE.format("DIFF"))
        http.rows("CREATE (:Old)-[:R]->()")
        start = current(http)
        driver.execute_query("MATCH (a)-[r]->() SET a:New, r.x = 1 REMOVE a:Old")
        for label, count in {"Old": 1, "New": 1, "Other": 0}.items():
            assert len(events(http, start, [{"select": "r", "start": {"labels": [label]}}])) == count
        metadata = http.rows("CALL db.cdc.query($start) YIELD metadata RETURN metadata", start=start)[0][0]
        assert (metadata["connectionType"], metadata["connectionServer"]) == ("bolt", f"127.0.0.1:{server.bolt}")


def test_an_id_ahead_of_a_restored_cluster_is_invalid(tmp_path):
    (tmp_path / "live").mkdir()
    members = Members(PROGRAM, str(tmp_path / "live"))
    with members:
        members.master().connect().rows(CAPTURE.format("DIFF"))
    shutil.copytree(tmp_path / "live", tmp_path / "earlier")
    with members:
        http = members.master().connect()
        for _ in range(30):
            http.rows("CREATE ()")
        ahead = current(http)
    shutil.rmtree(tmp_path / "live")
    (tmp_path / "earlier").rename(tmp_path / "live")
    with members:
        for member in members:
            refusal(member.connect(), ahead)
