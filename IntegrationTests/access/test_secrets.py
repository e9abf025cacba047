"""Planted passwords, tokens and secrets appear nowhere, and do not hold longer than they should."""

import json
import signal

import neo4j
import pytest
from conftest import PASSWORD, make_user, martlet
from harness import basic, until


def make_token(server, seconds):
    return json.loads(server.connect().ask("/user/neo4j/token", {"seconds": seconds})[1])["token"]


def test_secrets_appear_nowhere(server, tmp_path):
    server.end()
    talkative = {
        "martlet.log.level": "debug",
        "martlet.query.log_threshold": "1ms",
        "martlet.query.log_parameters": "true",
        "org.neo4j.server.http.log.enabled": "true",
        "dump_configuration": "true",
        "ha.etcd.password": "planted etcd",
        # A statement takes long enough for SHOW TRANSACTIONS to see it.
        "martlet.security.password_cost": 15,
    }
    server.configure(talkative)
    admin = server.start().ready().connect()
    reader, token = make_user(server, "reader"), make_token(server, 600)
    seen = [server.connect(shown).cypher("RETURN 1") for shown in (reader, "Bearer " + token, basic("x", "planted x"))]
    seen.append(server.connect(reader).ask("/user/reader/password", {"password": "planted again"}))
    change = "ALTER USER reader SET PASSWORD 'planted text'"
    for text in [f"EXPLAIN {change}", f"PROFILE {change}", f"{change} WRONGLY", "SHOW USERS", "SHOW SETTINGS YIELD *"]:
        seen.append(admin.cypher(text))
    seen += [admin.ask(path) for path in ("/metrics", "/hastatus", "/db/manage/server/jmx/domain/org.neo4j")]

    def sees_a_change():
        other = server.connect()
        body = json.dumps({"query": "CREATE OR REPLACE USER eve SET PASSWORD 'planted running'"})
        other.request("POST", "/db/data/cypher", body, other.fields)
        seen.extend(admin.cypher("SHOW TRANSACTIONS YIELD *") for _ in range(10))
        assert other.getresponse().status == 200
        return "REPLACE USER" in str(seen)

    until("the change is listed", sees_a_change)
    seen.append(admin.cypher("CALL martlet.slowQueries()"))
    assert "REPLACE USER" in str(seen[-1])
    backup, secret = tmp_path / "backup", server.directory / "graph.db.secret"
    source = f"single://127.0.0.1:{server.backup}"
    for words in [
        ["backup", "--full", "--from", source, "--to", backup, "--secret-file", secret],
        ["log", "dump", backup],
        ["server", "config", "--dump", "--config", server.file],
    ]:
        seen.append(martlet(*words))
        assert seen[-1][0] == 0, seen[-1]
    seen.append(open(f"/proc/{server.process.pid}/cmdline").read())
    server.end()
    assert "slow query: " in server.log()
    files = [path for path in tmp_path.rglob("*") if path.is_file() and str(path) not in (server.file, str(secret))]
    for planted in ["planted", token, reader.split()[1], secret.read_text().strip()]:
        assert [text for text in seen if planted in str(text)] == []
        assert [path for path in files if planted.encode() in path.read_bytes()] == []


def test_a_procedure_changes_no_users(server):
    inner = "CREATE USER eve SET PASSWORD 'planted within'"
    assert server.connect().cypher("CALL apoc.do.case([true, $inner], '', {})", inner=inner)[0] == 400


def test_a_token_ends_on_open_connections(server):
    token = make_token(server, 3)
    kept = server.connect("Bearer " + token)
    with neo4j.GraphDatabase.driver(f"bolt://127.0.0.1:{server.bolt}", auth=neo4j.bearer_auth(token)) as driver:
        transaction = driver.session().begin_transaction()
        assert kept.rows("RETURN 1") == [[1]]
        until("the token has ended", lambda: kept.cypher("RETURN 1")[0] == 401, seconds=10)
        with pytest.raises(neo4j.exceptions.Neo4jError, match="log in again"):
            transaction.run("RETURN 1")


def test_a_transaction_does_not_outlast_its_role(server):
    make_user(server, "editor")
    with neo4j.GraphDatabase.driver(f"bolt://127.0.0.1:{server.bolt}", auth=("editor", "planted editor")) as driver:
        transaction = driver.session().begin_transaction()
        transaction.run("CREATE ()").consume()
        server.connect().rows("REVOKE ROLE editor FROM editor")
        with pytest.raises(neo4j.exceptions.Forbidden):
            transaction.commit()


def test_changed_settings_are_recorded(server):
    server.configure({"martlet.log.level": "debug"})
    server.process.send_signal(signal.SIGHUP)
    record = server.directory / "graph.db.audit.jsonl"
    until("it is recorded", lambda: "martlet.log.level=debug" in record.read_text(), seconds=10)
    assert PASSWORD not in record.read_text()
