"""Requests that a property-based client makes from the server's description succeed only for those who may."""

import hypothesis
import pytest
import schemathesis
from conftest import make_user
from harness import basic

ROLES = ["reader", "editor", "publisher", "architect", "admin"]
CONTENT = ["MATCH (n) RETURN n, labels(n)", "MATCH ()-[r]->() RETURN r"]
ADMINISTRATION = ["SHOW USERS", "SHOW INDEXES YIELD name", "CALL db.labels()", "CALL db.propertyKeys()"]


def may(user, operation):
    security = operation.definition.raw.get("security")
    return not security or user in ROLES and set(security[0]["basic"]) <= set(ROLES[: ROLES.index(user) + 1])


@pytest.mark.parametrize("user", ["nobody", "guesser", "reader", "editor"])
def test_no_request_succeeds_that_should_not(server, user):
    authorization = make_user(server, user) if user in ROLES else {"guesser": basic("eve", "a guess")}.get(user)
    headers = {"Authorization": authorization} if authorization else {}
    server.connect().rows("CREATE (:A {a: 1})-[:T {a: 1}]->(:A)")
    state = lambda: [server.connect().rows(text) for text in ADMINISTRATION + CONTENT * (user != "editor")]
    before, answers = state(), []
    schema = schemathesis.openapi.from_url(f"http://127.0.0.1:{server.http}/openapi.json")
    schema.config.generation.update(with_security_parameters=False)
    for operation in (found.ok() for found in schema.get_all_operations()):

        @hypothesis.seed(1)
        @hypothesis.settings(
            max_examples=10, deadline=None, database=None, suppress_health_check=list(hypothesis.HealthCheck)
        )
        @hypothesis.given(operation.as_strategy())
        def send(case):
            status = case.call(headers=headers, allow_redirects=False).status_code
            answers.append((case.operation.label, may(user, case.operation), status))

        send()
    print(f"{user}: {len(answers)} requests, {sum(not allowed for _, allowed, _ in answers)} of them not allowed")
    assert [answer for answer in answers if not answer[1] and answer[2] < 400] == []
    assert {allowed for _, allowed, _ in answers} == {True, False}
    assert any(status == 200 and "/db/data" in label for label, _, status in answers) == (user in ROLES)
    assert state() == before
