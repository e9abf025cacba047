"""What the server says of a database is what its clients find."""

import contextlib
import json

from deployments import CREATED, PLACED
from handle import WRITES, promise
from harness import Connection, basic


def ask(handle, path):
    login = handle.deployment.admin
    with contextlib.closing(Connection(handle.place.entry.http, login and basic(*login))) as connection:
        return connection.ask(path)


@promise(needs=WRITES)
def test_a_database_that_takes_writes_is_online_with_one_writer(handle):
    handle.run("CREATE (:Item {k: 1})")
    assert handle.value("CALL db.info() YIELD name RETURN name") == handle.database
    copies = handle.another_client().run("SHOW DATABASE $name YIELD currentStatus, writer", {"name": handle.database})
    holder_count = 1 if handle.point.database == "elsewhere" else len(handle.deployment.addresses)
    assert sorted(copies) == [["online", False]] * (holder_count - 1) + [["online", True]]


@promise()
def test_load_balancers_hear_the_role_for_that_database(handle):
    questions = ["available", "writable", "read-only"]
    affirmed = [word for word in questions if ask(handle, f"/db/{handle.database}/cluster/{word}")[0] == 200]
    if handle.point.database == "elsewhere":
        assert affirmed == []
    else:
        assert affirmed == ["available", "read-only" if handle.point.server == "slave" else "writable"]
    # Whatever they hear, the member answers.
    assert handle.keys() == []
    assert json.loads(ask(handle, "/hastatus")[1])["failed_constraints"] == []


@promise(without={"admin": "has access to all"}, reads_only=True)
def test_a_user_is_told_only_of_the_databases_that_they_may_use(handle):
    listed = {name for [name] in handle.run("SHOW DATABASES YIELD name")}
    assert listed & {CREATED, *PLACED} == {handle.database} - {"neo4j"}
