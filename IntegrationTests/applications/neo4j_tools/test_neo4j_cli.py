"""neo4j-cli: queries, the schema, databases."""

import json
import subprocess

from conftest import PASSWORD, URI, USER


def cli(*words):
    words = ["neo4j-cli", *words, "--uri", URI, "--username", USER, "--password", PASSWORD, "--format", "json"]
    return subprocess.run(words, capture_output=True, text=True, timeout=600)


def answer(*words):
    outcome = cli(*words)
    assert outcome.returncode == 0, outcome.stdout + outcome.stderr
    return json.loads(outcome.stdout)


def test_reads():
    query = "MATCH (p:Person) WHERE p.born > $year RETURN p.name AS name, p.born AS born"
    found = answer("query", query, "--param", "year=1988")
    assert found["columns"] == ["name", "born"]
    assert found["rows"] == [{"name": "Bob", "born": 1990}]


def test_writes_only_when_told_so(names):
    query = "CREATE (:Person {name: 'Cy'})"
    refused = cli("query", query)
    assert refused.returncode != 0 and "--rw" in refused.stdout + refused.stderr
    assert names() == ["Ada", "Bob"]
    assert answer("query", query, "--rw")["stats"] == {"nodes_created": 1, "properties_set": 1, "labels_added": 1}
    assert names() == ["Ada", "Bob", "Cy"]


def test_several_statements_all_or_none(names):
    queries = "CREATE (:Person {name: 'Cy'});\nCREATE (:Person {name: 1 / 0})"
    assert cli("query", queries, "--rw", "--atomic").returncode != 0
    assert names() == ["Ada", "Bob"]


def test_shows_errors():
    refused = cli("query", "MATCH (p:Person) RETRUN p")
    assert refused.returncode != 0
    assert "Neo.ClientError.Statement.SyntaxError" in refused.stdout


def test_describes_the_schema():
    text = json.dumps(answer("query", ":schema"))
    for name in ("Person", "Film", "born", "KNOWS", "since", "person_name", "film_title"):
        assert name in text


def test_lists_databases():
    assert "neo4j" in [database["name"] for database in answer("admin", "database", "list")]


def test_administers_users():
    def users():
        return [user["user"] for user in answer("admin", "user", "list")]

    answer("admin", "user", "create", "carla", "--set-password", "some words", "--rw")
    assert "carla" in users()
    answer("admin", "user", "drop", "carla", "--rw", "--yes", "--force")
    assert "carla" not in users()
