"""A member passes on the requests for a database that it does not hold. The members share a secret, and clients log on."""

import concurrent.futures
import datetime
import json
import signal
import socket
import struct
import types

import neo4j
import pytest
from clients import COUNT, UNAVAILABLE, code_of, driver_of, files_of, holders, martlet, query_api, run
from harness import PROGRAM, Members, basic, until

SLOW = "UNWIND range(1, 1000000) AS a UNWIND range(1, 1000000) AS b WITH a + b AS c WHERE c < 0 RETURN count(*)"


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    """`far` is at `holder` alone. `guest` has `near`, and `third` has neither."""
    directory = tmp_path_factory.mktemp("relays")
    with Members(PROGRAM, str(directory), password="first-secret") as members, driver_of(members[0]) as routed:
        for name in ("far", "near"):
            run(routed, f"CREATE DATABASE {name} TOPOLOGY 1 PRIMARY")
        holder, guest = (members[holders(routed, name)[0] - 1] for name in ("far", "near"))
        (third,) = (member for member in members if member not in (holder, guest))
        yield types.SimpleNamespace(members=members, routed=routed, holder=holder, guest=guest, third=third)
        assert all("FAULT" not in member.log() for member in members)


@pytest.fixture
def guest(cluster):
    with driver_of(cluster.guest, scheme="bolt") as driver:
        yield driver


@pytest.fixture
def at_holder(cluster):
    with driver_of(cluster.holder, scheme="bolt") as driver:
        yield driver


def running(driver):
    return [text for text in run(driver, "SHOW TRANSACTIONS YIELD currentQuery") if "SHOW" not in (text or "")]


def test_only_the_holder_has_files_and_drivers_are_sent_there(cluster, guest):
    assert [bool(files_of(member, guest, "far")) for member in (cluster.holder, cluster.guest)] == [True, False]
    summary = cluster.routed.execute_query("RETURN 1", database_="far").summary
    assert summary.server.address.port == cluster.holder.bolt
    (servers,) = run(guest, "CALL dbms.routing.getRoutingTable({}, 'far') YIELD servers")
    assert {address for role in servers for address in role["addresses"]} == {cluster.holder.bolt_address}
    hosting = dict(run(guest, "SHOW SERVERS YIELD address, hosting RETURN [address, hosting]"))
    assert hosting[cluster.guest.bolt_address] == ["neo4j", "near", "system"]
    assert json.loads(cluster.guest.connect().ask("/hastatus")[1])["problem"] is None
    assert 'martlet_database_master{database="far"} 0' in cluster.guest.connect().ask("/metrics")[1]


def test_values_summaries_and_bookmarks_arrive_as_they_are(guest, at_holder):
    moment = datetime.datetime(2027, 1, 2, 3, 4, tzinfo=datetime.UTC)
    properties = {"text": "é" * 300_000, "bytes": b"\0\1", "moment": moment}
    with guest.session(database="far") as session:
        result = session.run("CREATE (n:Valued $properties) RETURN n", properties=properties)
        node, summary = result.single()[0], result.consume()
        bookmarks = session.last_bookmarks()
    assert dict(node) == properties and (summary.database, summary.counters.nodes_created) == ("far", 1)
    with at_holder.session(database="far", bookmarks=bookmarks) as session:
        stored = session.run("MATCH (n:Valued) RETURN n").single()[0]
    assert (stored.element_id, dict(stored)) == (node.element_id, properties)
    assert run(guest, "MATCH (n:Valued) RETURN n") == []


def test_a_transaction_commits_rolls_back_and_fails_at_the_holder(guest):
    with guest.session(database="far", fetch_size=7) as session:
        with session.begin_transaction() as transaction:
            first = transaction.run("UNWIND range(1, 100) AS id CREATE (:Kept {id: id}) RETURN id")
            second = transaction.run("MATCH (n:Kept) RETURN count(n)")
            assert (second.value(), first.value()) == ([100], list(range(1, 101)))
        with session.begin_transaction() as transaction:
            transaction.run("CREATE (:Kept)")
            transaction.rollback()
        with pytest.raises(neo4j.exceptions.ClientError, match="zero"), session.begin_transaction() as transaction:
            transaction.run("CREATE (:Kept)")
            transaction.run("RETURN 1 / 0").consume()
        session.begin_transaction().commit()
        assert session.run("MATCH (n:Kept) RETURN count(n)").value() == [100]


@pytest.mark.parametrize("session", [None, "far", "near"])
def test_the_first_statement_chooses_the_member(cluster, guest, session):
    with driver_of(cluster.third, scheme="bolt") as third:
        for driver in (guest, third):
            for name in ("neo4j", "far", "near"):
                text = f"USE {name} CALL db.info() YIELD name"
                assert run(driver, text, session) == [name]
                assert driver.execute_query(text, database_=session).records[0][0] == name
            driver.execute_query("CREATE DATABASE far IF NOT EXISTS", database_=session)
    for member in (cluster.guest, cluster.third):
        for name in ("neo4j", "far", "near"):
            answer = query_api(member.connect(), session or "neo4j", f"USE {name} CALL db.info() YIELD name")[1]
            assert answer["data"]["values"] == [[name]]


def test_a_user_has_the_same_rights_and_home_through_any_member(cluster, guest):
    run(guest, "CREATE USER ada SET PASSWORD 'adas-secret' CHANGE NOT REQUIRED SET HOME DATABASE far")
    run(guest, "GRANT ROLE reader TO ada")
    known = lambda member: member.connect(basic("ada", "adas-secret")).cypher(COUNT)[0] == 200
    until("all know her", lambda: all(map(known, cluster.members)))
    with driver_of(cluster.guest, "ada", "adas-secret", scheme="bolt") as ada:
        assert run(ada, "CALL db.info() YIELD name") == ["far"]
        assert code_of(ada, "CREATE ()") == "Neo.ClientError.Security.Forbidden"
    assert query_api(cluster.guest.connect(basic("ada", "adas-secret")), "far", "CREATE ()")[0] == 403
    assert query_api(cluster.guest.connect(basic("ada", "wrong")), "far", COUNT)[0] == 401


def test_the_backup_port_takes_no_relay_without_the_ticket(tmp_path):
    def crc32c(data):
        crc = 0xFFFFFFFF
        for byte in data:
            crc ^= byte
            for _ in range(8):
                crc = crc >> 1 ^ (0x82F63B78 if crc & 1 else 0)
        return crc ^ 0xFFFFFFFF

    with Members(PROGRAM, str(tmp_path)) as members:
        for ticket in (b"", b"1" * 39):
            greeting = b"MRLY" + struct.pack("<I", len(ticket)) + ticket + struct.pack("<BBII", 1, 1, 0, 0)
            with socket.create_connection(("127.0.0.1", members[0].backup), timeout=60) as connection:
                connection.sendall(struct.pack("<II", len(greeting), crc32c(greeting)) + greeting)
                assert connection.recv(1) == b""


def test_a_query_ends_when_its_client_leaves(cluster, at_holder):
    connection = cluster.guest.connect()
    connection.request("POST", "/db/far/query/v2", json.dumps({"statement": SLOW}), connection.fields)
    until("it runs at the holder", lambda: running(at_holder) == [SLOW])
    connection.close()
    until("it has ended", lambda: not running(at_holder))
    with driver_of(cluster.guest, scheme="bolt") as driver, driver.session(database="far") as session:
        with pytest.raises(neo4j.exceptions.ClientError, match="TimedOut"):
            session.run(neo4j.Query(SLOW, timeout=0.2)).consume()
        session.begin_transaction().run("CREATE (:Abandoned)").consume()
        assert running(at_holder)
        driver.close()
        until("it has ended", lambda: not running(at_holder))
        session._connection = None
    assert run(at_holder, "MATCH (n:Abandoned) RETURN n", "far") == []


def test_http_transactions_go_on_through_any_member(cluster):
    guest, third = cluster.guest.connect(), cluster.third.connect()
    create = "CREATE (:OverHTTP)"
    status, answer = guest.ask("/db/far/tx", {"statements": [{"statement": create}]})
    commit = json.loads(answer)["commit"]
    assert status == 201 and commit.startswith(cluster.guest.url)
    assert json.loads(third.ask(commit.removeprefix(cluster.guest.url), {"statements": []})[1])["errors"] == []
    number = json.loads(guest.ask("/db/far/query/v2/tx", {"statement": create})[1])["transaction"]["id"]
    assert third.ask(f"/db/far/query/v2/tx/{number}", {"statement": create})[0] == 202
    assert guest.ask(f"/db/far/query/v2/tx/{number}/commit", {})[0] == 202
    assert guest.ask(f"/db/far/query/v2/tx/{number}/commit", {})[0] == 404
    assert guest.rows("USE far MATCH (n:OverHTTP) RETURN count(n)") == [[3]]
    assert len(guest.rows("USE far UNWIND range(1, 200000) AS n RETURN n")) == 200_000


def test_exports_and_backups_come_through_any_member(cluster, guest, tmp_path):
    run(guest, "UNWIND range(1, 300) AS id CREATE (:Saved {text: toString(id) + $body})", "far", body="x" * 10_000)
    exported = [member.connect().ask("/db/far/export") for member in (cluster.guest, cluster.holder)]
    assert exported[0][0] == 200 and exported[0][1].count("Saved") == exported[1][1].count("Saved") >= 300
    words = ["--from", f"single://127.0.0.1:{cluster.third.backup}", "--secret-file", cluster.members.secret]
    for kind in ("--full", "--incremental"):
        backup = martlet("backup", kind, "--all-databases", *words, "--to", tmp_path / "all")
        assert backup.returncode == 0, backup.stderr
        run(guest, "CREATE (:Saved)", "far")
    assert sorted(path.name for path in (tmp_path / "all").iterdir()) == ["2-far", "3-near", "default", "system"]


def test_nobody_waits_for_ever_for_a_holder_that_stands_still(cluster, guest):
    with guest.session(database="far") as session, concurrent.futures.ThreadPoolExecutor(1) as pool:
        transaction = session.begin_transaction()
        transaction.run("CREATE (:Frozen)").consume()
        connection = cluster.guest.connect()
        assert query_api(connection, "far", COUNT)[0] == 202
        cluster.holder.freeze()
        try:
            over_http = pool.submit(query_api, connection, "far", COUNT)
            with pytest.raises(neo4j.exceptions.TransientError, match="nothing was applied"):
                transaction.run(COUNT).consume()
            assert over_http.result()[1]["errors"][0]["code"].endswith(("OutcomeUnknown", "DatabaseUnavailable"))
        finally:
            cluster.holder.process.send_signal(signal.SIGCONT)
    cluster.members.whole()
    assert guest.execute_query("MATCH (n:Frozen) RETURN n", database_="far").records == []


def test_clients_are_told_the_truth_when_the_holder_dies(cluster, guest, at_holder):
    with guest.session(database="far") as session, concurrent.futures.ThreadPoolExecutor(1) as pool:
        transaction = session.begin_transaction()
        transaction.run("CREATE (:Lost)").consume()
        alone = pool.submit(code_of, guest, SLOW, "far")
        until("it runs at the holder", lambda: SLOW in running(at_holder))
        cluster.holder.end(signal.SIGKILL)
        assert alone.result().endswith("OutcomeUnknown")
        with pytest.raises(neo4j.exceptions.TransientError, match="nothing was applied"):
            transaction.commit()
    assert code_of(guest, COUNT, "far") == UNAVAILABLE
    assert query_api(cluster.guest.connect(), "far", COUNT)[0] == 503
    cluster.holder.start().ready()
    assert guest.execute_query("MATCH (n:Lost) RETURN n", database_="far").records == []
