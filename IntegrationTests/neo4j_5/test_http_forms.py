"""What the recordings of Neo4j's HTTP leave out: other databases, errors in lines, and options."""

import json

import pytest
from harness import basic

JOLT = "application/vnd.neo4j.jolt-v2"


@pytest.fixture
def send(server):
    def send(path, body, accept="application/json"):
        client = server.connect()
        headers = {"Content-Type": "application/json", "Accept": accept}
        client.request("POST", path, json.dumps(body), headers | {"Authorization": basic("neo4j", server.password)})
        response = client.getresponse()
        text = response.read().decode()
        is_one = response.getheader("Content-Type") == "application/json"
        return json.loads(text) if is_one else [json.loads(line) for line in text.splitlines()]

    return send


def statements(text, **fields):
    return {"statements": [{"statement": text, **fields}]}


def test_a_uri_names_the_database_of_its_node(send):
    assert send("/db/system/tx/commit", statements("CREATE DATABASE linked WAIT"))["errors"] == []
    created = send("/db/linked/tx/commit", statements("CREATE (n) RETURN n", resultDataContents=["rest"]))
    assert "/db/linked/node/" in created["results"][0]["data"][0]["rest"][0]["self"]
    assert send("/db/system/tx/commit", statements("DROP DATABASE linked WAIT"))["errors"] == []


def test_jolt_names_first_the_node_before_a_relationship_and_has_counters(send):
    text = "CREATE p = (a:Jolt)<-[:R]-(b:Jolt) DETACH DELETE a, b RETURN p"
    _, row, summary, info = send("/db/neo4j/tx/commit", statements(text, includeStats=True), JOLT)
    first, link, last = row["data"][0][".."]
    assert (link["<-"][1], link["<-"][3]) == (first["()"][0], last["()"][0])
    assert summary["summary"]["stats"]["nodes_created"] == 2
    assert list(info) == ["info"]


def test_json_wins_where_the_client_prefers_it(send):
    answer = send("/db/neo4j/tx/commit", statements("RETURN 1"), f"{JOLT};q=0.5, application/json")
    assert answer["results"][0]["data"][0]["row"] == [1]


def test_lines_of_the_query_api_have_errors_and_open_transactions(send):
    [failure] = send("/db/neo4j/query/v2", {"statement": "RETURN ("}, "application/jsonl")
    assert (failure["$event"], failure["_body"][0]["code"]) == ("Error", "Neo.ClientError.Statement.SyntaxError")
    [begun] = send("/db/neo4j/query/v2/tx", {}, "application/jsonl")
    path = f"/db/neo4j/query/v2/tx/{begun['_body']['transaction']['id']}/commit"
    events = send(path, {"statement": "RETURN 1"}, "application/jsonl")
    assert [event["$event"] for event in events] == ["Header", "Record", "Summary"]


def test_the_query_api_filters_notifications(send):
    body = {"statement": "MATCH (n:Nowhere) RETURN n"}
    assert len(send("/db/neo4j/query/v2", body)["notifications"]) == 1
    for wish in [{"minimumSeverityLevel": "OFF"}, {"disabledCategories": ["UNRECOGNIZED"]}]:
        assert "notifications" not in send("/db/neo4j/query/v2", body | {"notificationsFilter": wish})


def test_a_long_plan_stays_readable_as_json(send):
    text = "EXPLAIN " + "".join(f"UNWIND [1] AS v{number} " for number in range(600)) + "RETURN count(*)"
    assert len(send("/db/neo4j/query/v2", {"statement": text})["queryPlan"]["operators"]) > 600
