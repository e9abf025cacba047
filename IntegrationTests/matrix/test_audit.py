"""The audit log."""

import uuid

from handle import WRITES, promise, refused
from harness import until

NO_USER = {"embedded": "its program has no login, and the audit log belongs to the server"}


def lines_with(handle, mark):
    find = lambda: [line for line in handle.deployment.audited() if mark in line.get("detail", "")]
    return until(f"the audit log has {mark}", find, 30)


@promise(needs=WRITES, without=NO_USER)
def test_a_statement_is_audited_with_its_user_and_database_but_no_parameter(handle):
    mark, secret = uuid.uuid4().hex, uuid.uuid4().hex
    handle.run(f"CREATE (:Item {{k: 1, v: $secret}}) RETURN '{mark}'", secret=secret)
    for line in lines_with(handle, mark):
        assert (line["event"], line["outcome"]) == ("data", "success")
        assert (line["user"], line["database"]) == (handle.user, handle.database)
    assert secret not in str(handle.deployment.audited())


@promise(needs=["CREATE INDEX ON DATABASE {db}"], without=NO_USER)
def test_a_change_of_the_schema_is_audited_with_its_user(handle):
    name = "index" + uuid.uuid4().hex
    handle.run(f"CREATE INDEX {name} FOR (n:Item) ON (n.k)")
    assert {(line["user"], line["outcome"]) for line in lines_with(handle, name)} == {(handle.user, "success")}


@promise(without={"admin": "is refused nothing"})
def test_a_refusal_is_audited(handle):
    mark = uuid.uuid4().hex
    with refused("Forbidden"):
        handle.run(f"CREATE (:Item {{k: 1}}) RETURN '{mark}'")
    for line in lines_with(handle, mark):
        assert line["user"] == handle.user
        assert line["outcome"] != "success"


@promise(without={"admin": "is refused nothing"})
def test_a_refusal_is_audited_with_the_database_and_the_privilege(handle):
    refusals = lambda: [
        line for line in handle.deployment.audited() if (line["event"], line.get("user")) == ("refusal", handle.user)
    ]
    count = len(refusals())
    with refused("Forbidden"):
        handle.run("CREATE INDEX FOR (n:Item) ON (n.k)")
    line = until("the audit log has it", lambda: refusals()[count:], 30)[-1]
    assert line["database"] == handle.database and "lacks the privilege" in line["reason"]


@promise(needs=["CREATE INDEX ON DATABASE {db}"], without=NO_USER)
def test_an_effect_is_audited_with_its_resolved_name(handle):
    name = "index" + uuid.uuid4().hex
    handle.run("CREATE INDEX $name FOR (n:Item) ON (n.k)", name=name)
    [line] = lines_with(handle, name)
    assert (line["event"], line["user"], line["database"]) == ("effect", handle.user, handle.database)
