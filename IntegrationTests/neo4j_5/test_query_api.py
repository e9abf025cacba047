"""Neo4j's Query API."""

import json

import pytest
from harness import basic

TYPED = "application/vnd.neo4j.query"


@pytest.fixture
def post(server):
    def post(statement=None, at="", kind="application/json", method="POST", **body):
        client = server.connect()
        headers = {"Content-Type": kind, "Accept": kind, "Authorization": basic("neo4j", server.password)}
        client.request(method, "/db/neo4j/query/v2" + at, json.dumps({"statement": statement, **body}), headers)
        response = client.getresponse()
        return response.status, json.loads(response.read() or "{}")

    return post


def typed(kind, value):
    return {"$type": kind, "_value": value}


def code(response):
    return response[0], response[1]["errors"][0]["code"].split(".")[-1]


def test_entities_counters_and_bookmarks(post):
    status, body = post(
        "CREATE p = (a:Q {v: $v})-[:R]->(a) RETURN p, elementId(a) AS id", parameters={"v": 1}, includeCounters=True
    )
    assert (status, body["data"]["fields"], body["counters"]["nodesCreated"]) == (202, ["p", "id"], 1)
    [[(start, link, end), name]] = body["data"]["values"]
    assert start == end == {"elementId": name, "labels": ["Q"], "properties": {"v": 1}}
    assert (link["type"], link["startNodeElementId"], link["endNodeElementId"]) == ("R", name, name)
    node = typed("Node", {"_element_id": name, "_labels": ["Q"], "_properties": {"v": typed("Integer", "1")}})
    assert post("MATCH (a:Q) RETURN a", kind=TYPED, bookmarks=body["bookmarks"])[1]["data"]["values"] == [[node]]


def test_typed_values_come_back_as_they_were_sent(post):
    values = {
        "Null": None,
        "Boolean": True,
        "Integer": "9223372036854775807",
        "Float": "-Infinity",
        "String": "é",
        "Base64": "AQI=",
        "Date": "2020-05-01",
        "Time": "08:15:00+02:00",
        "LocalTime": "08:15:00",
        "LocalDateTime": "2020-05-01T08:15:00",
        "OffsetDateTime": "2020-05-01T08:15:00Z",
        "ZonedDateTime": "2020-05-01T08:15:00+02:00[Europe/Berlin]",
        "Duration": "P1DT2H",
        "Point": "SRID=9157;POINT Z (1.0 2.5 3.0)",
        "Map": {"a": typed("Float", "1.0")},
    }
    sent = typed("List", [typed(*entry) for entry in values.items()])
    assert post("RETURN $p", kind=TYPED, parameters={"p": sent})[1]["data"]["values"] == [[sent]]


@pytest.mark.parametrize("ending", ["commit", "rollback", "error", "malformed"])
def test_a_transaction_spans_requests(post, ending):
    at = "/tx/" + post(f"CREATE (:{ending})", "/tx")[1]["transaction"]["id"]
    count = f"MATCH (n:{ending}) RETURN count(n)"
    assert [post(count, place)[1]["data"]["values"] for place in (at, "")] == [[[1]], [[0]]]
    if ending == "commit":
        assert list(post(at=at + "/commit")[1]) == ["bookmarks"]
    elif ending == "rollback":
        assert post(at=at, method="DELETE")[0] == 200
    else:
        assert post("RETURN 1 / 0" if ending == "error" else 5, at)[0] == 400
    assert code(post(count, at)) == (404, "TransactionNotFound")
    assert post(count)[1]["data"]["values"] == [[int(ending == "commit")]]


def test_errors(post):
    assert code(post("RETURN")) == (400, "SyntaxError")
    assert code(post("CREATE ()", accessMode="READ")) == (400, "AccessMode")
    assert code(post("RETURN 1", impersonatedUser="absent")) == (403, "Forbidden")
    for body in ({"impersonatedUser": 1}, {"kind": TYPED, "parameters": {"p": typed("Integer", "x")}}):
        assert code(post("RETURN 1", **body)) == (400, "Invalid")
    post("CREATE CONSTRAINT FOR (n:Once) REQUIRE n.v IS UNIQUE")
    assert code(post("CREATE (:Once {v: 1}), (:Once {v: 1})")) == (400, "ConstraintValidationFailed")


@pytest.mark.parametrize("kind", ["INT8", "INT16", "INT32", "INT64", "FLOAT32", "FLOAT64"])
def test_version_1_1_has_vectors(post, kind):
    coordinates = ["1", "-2"] if kind.startswith("INT") else ["1.5", "-2.0"]
    vector = typed("Vector", {"coordinatesType": kind, "coordinates": coordinates})
    assert post("RETURN $v", kind=TYPED + ".v1.1", parameters={"v": vector})[1]["data"]["values"] == [[vector]]
    assert post("RETURN $v", kind=TYPED, parameters={"v": vector})[1]["data"]["values"][0][0]["$type"] == "List"
    for wrong in ([], ["NaN"], [None], ["1e400"]):
        vector["_value"]["coordinates"] = wrong
        assert post("RETURN $v", kind=TYPED + ".v1.1", parameters={"v": vector})[0] == 400


def test_an_implicit_transaction_runs_batches(post):
    batches = "UNWIND range(1, 4) AS i CALL (i) { CREATE (:Batched) } IN TRANSACTIONS OF 2 ROWS"
    count = lambda **body: post("MATCH (n:Batched) RETURN count(n)", **body)[1]["data"]["values"]
    assert post(batches, at="/tx")[0] == 409
    begin = lambda: "/tx/" + post(at="/tx", txType="IMPLICIT")[1]["transaction"]["id"]
    path = begin()
    assert post(batches, at=path)[0] == 202
    assert count(bookmarks=post(at=path + "/commit")[1]["bookmarks"]) == [[4]]
    path = begin()
    post("CREATE (:Batched)", at=path)
    post(at=path, method="DELETE")
    assert count() == [[4]]


def test_transactions_are_listed_with_their_protocol(post):
    assert post("SHOW TRANSACTIONS YIELD protocol RETURN DISTINCT protocol")[1]["data"]["values"] == [["http"]]
