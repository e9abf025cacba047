"""What is revoked ends everywhere within a bound, and a bookmark brings what was granted."""

import json
import time
from concurrent.futures import ThreadPoolExecutor

import neo4j
import pytest
from conftest import CHEAP, PASSWORD, make_user
from harness import PROGRAM, Connection, until
from links import LinkedMembers
from roles import SECRET, make_restricted, session_of

AGE = 4


def master_of(members, database):
    is_master = lambda member: Connection(member.http).ask(f"/db/{database}/cluster/writable")[0] == 200
    return until(f"{database} has a master", lambda: list(filter(is_master, members)))[0]


def ask(member, authorization, database, text, **more):
    status, answer = member.connect(authorization).ask(f"/db/{database}/query/v2", {"statement": text} | more)
    return status, json.loads(answer)


def status_of(member):
    return json.loads(member.connect().ask("/hastatus")[1])


@pytest.fixture
def linked(tmp_path):
    settings = CHEAP | {"martlet.security.privileges_max_age": f"{AGE}s", "dbms.security.auth_max_failed_attempts": 0}
    with LinkedMembers(PROGRAM, tmp_path, settings, PASSWORD) as members:
        yield members


def test_one_broken_link_keeps_no_user_and_stops_no_other(linked):
    names = ["sales", "stock"]
    for name in names:
        linked[0].connect().rows(f"CREATE DATABASE {name}")
    gone, ada = make_user(linked[0], "admin"), make_restricted(linked[0])
    system = master_of(linked, "system")
    name, apart = next((name, one) for name in names if (one := master_of(linked, name)) is not system)
    until("he writes", lambda: ask(apart, gone, name, "CREATE (:Order)")[0] == 202)

    linked.cut(system, apart)
    began = time.monotonic()
    system.connect().rows("DROP USER admin")
    until("he is refused", lambda: ask(apart, gone, name, "RETURN 1")[0] == 401)
    assert ["admin"] in apart.connect().rows("USE system SHOW USERS YIELD user"), "its store does not know"
    while time.monotonic() < began + 1.5 * AGE:
        assert ask(apart, None, name, "CREATE (:Order)")[0] == 202

    count = "MATCH (n:Order) RETURN count(n) > 0"
    granted = ask(system, None, "system", "GRANT ROLE reader TO ada")[1]["bookmarks"]
    assert ask(apart, ada, name, count, bookmarks=granted)[1]["data"]["values"] == [[True]]
    revoked = ask(system, None, "system", "REVOKE ROLE reader FROM ada")[1]["bookmarks"]
    with neo4j.GraphDatabase.driver(f"bolt://{apart.bolt_address}", auth=("ada", SECRET)) as driver:
        with driver.session(database=name, bookmarks=neo4j.Bookmarks.from_raw_values(revoked)) as session:
            with pytest.raises(neo4j.exceptions.Forbidden):
                session.run(count).consume()


def test_a_member_with_old_users_takes_no_commit_but_serves_reads(linked):
    admin = linked[0].connect()
    names = ["sales", "stock"]
    for name in names:
        admin.rows(f"CREATE DATABASE {name} TOPOLOGY 1 PRIMARY")
    reader = make_user(linked[0], "reader")
    admin.rows("REVOKE LOAD ON ALL DATA FROM PUBLIC")
    system = master_of(linked, "system")
    name, apart = next((name, one) for name in names if (one := master_of(linked, name)) is not system)
    until("she reads", lambda: ask(apart, reader, name, "MATCH (n) RETURN count(n)")[0] == 202)

    for other in linked:
        linked.cut(apart, other)
    until("it refuses", lambda: "privileges_max_age" in str(ask(apart, None, name, "CREATE ()")))
    assert status_of(apart)["users_age_ms"] >= 1000 * AGE
    assert Connection(apart.http).ask(f"/db/{name}/cluster/writable")[0] != 200
    assert ask(apart, reader, name, "MATCH (n) RETURN count(n)")[0] == 202

    linked.cuts.clear()
    until("it commits again", lambda: ask(apart, None, name, "CREATE ()")[0] == 202)


@pytest.mark.parametrize("has_several", [False, True])
def test_a_bookmark_brings_its_users_to_every_member(cluster, has_several):
    admin = cluster.master()
    ada = make_restricted(admin)
    if has_several:
        admin.connect().rows("CREATE DATABASE sales")
    for member in cluster:
        until("it knows her", lambda member=member: member.connect(ada).cypher("RETURN 1")[0] == 200)
        with neo4j.GraphDatabase.driver(f"bolt://{member.bolt_address}", auth=("ada", SECRET)) as driver:

            def over_bolt(bookmarks):
                with driver.session(bookmarks=neo4j.Bookmarks.from_raw_values(bookmarks)) as session:
                    return session.run("MATCH (n) RETURN count(n)").value()[0]

            def by_header(bookmarks, connection=member.connect(ada)):  # noqa: B008
                connection.fields["Bookmarks"] = json.dumps(bookmarks)
                answer = connection.ask(
                    "/db/neo4j/tx/commit", {"statements": [{"statement": "MATCH (n) RETURN count(n)"}]}
                )
                return json.loads(answer[1])["results"][0]["data"][0]["row"][0]

            filled = ask(admin, None, "neo4j", "MERGE (:One)")[1]["bookmarks"]
            for count in [over_bolt, by_header] * 5:
                for command, sees in (("GRANT ROLE reader TO ada", True), ("REVOKE ROLE reader FROM ada", False)):
                    assert (count(filled + ask(admin, None, "system", command)[1]["bookmarks"]) > 0) == sees


def test_a_statement_that_outlasts_its_right_does_not_commit(server):
    admin = server.connect()
    admin.rows("CREATE (:Hot {count: 0})")
    editor = server.connect(make_user(server, "editor"))
    make_restricted(server, "GRANT ALL ON GRAPH *")
    increment = "MATCH (n:Hot) SET n.count = n.count + 1"
    with session_of(server) as session, ThreadPoolExecutor() as pool:
        holder = session.begin_transaction()
        holder.run(increment).consume()
        waiting = pool.submit(editor.cypher, increment)
        until("it waits", lambda: "Blocked" in str(admin.rows("SHOW TRANSACTIONS YIELD status")))
        admin.rows("REVOKE ROLE editor FROM editor")
        holder.rollback()
        assert waiting.result()[0] == 403
    assert admin.rows("MATCH (n:Hot) RETURN n.count") == [[0]]
