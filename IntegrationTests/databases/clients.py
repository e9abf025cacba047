"""What the tests of this suite ask a server."""

import contextlib
import json
import subprocess
from pathlib import Path

import neo4j
import pytest
from harness import PROGRAM, until

COUNT = "MATCH (n) RETURN count(n)"
NOT_FOUND = "Neo.ClientError.Database.DatabaseNotFound"
UNAVAILABLE = "Neo.TransientError.General.DatabaseUnavailable"
UNSUPPORTED = "Neo.ClientError.Statement.UnsupportedAdministrationCommand"


def driver_of(server, user="neo4j", password=None, scheme="neo4j"):
    return neo4j.GraphDatabase.driver(
        f"{scheme}://{server.bolt_address}", auth=(user, password or server.password or "")
    )


def run(driver, text, database=None, **parameters):
    """The first column of a statement that is a transaction of its own, and is not tried again."""
    with driver.session(database=database) as session:
        return session.run(text, parameters).value()


def code_of(driver, text, database=None):
    with pytest.raises(neo4j.exceptions.Neo4jError) as caught:
        run(driver, text, database)
    return caught.value.code


def query_api(connection, database, text):
    status, answer = connection.ask(f"/db/{database}/query/v2", {"statement": text})
    return status, json.loads(answer)


def martlet(*words):
    return subprocess.run([PROGRAM, *map(str, words)], capture_output=True, text=True, timeout=120)


def masters(member):
    """The ha.server_id of the master of each database that has one, as a member knows it."""
    status, answer = member.connect().ask("/dbms/cluster/status")
    listed = json.loads(answer) if status == 200 else []
    return {
        one["databaseName"]: int(one["databaseStatus"]["leader"]) for one in listed if "leader" in one["databaseStatus"]
    }


def voters(member):
    """The size of each database's sync set."""
    status, answer = member.connect().ask("/dbms/cluster/status")
    listed = json.loads(answer) if status == 200 else []
    return {one["databaseName"]: len(one["databaseStatus"]["votingMembers"]) for one in listed}


def in_order(members, names):
    """Waits until these databases have all members in their sync sets, and one master."""

    def holds():
        known = [[masters(member).get(name) for name in names] for member in members]
        counts = [voters(member).get(name) for member in members for name in names]
        return all(one == known[0] for one in known) and None not in known[0] and set(counts) == {len(members)}

    until(f"{names} are in order", holds)


def thread_count(member, name):
    count = 0
    for task in Path(f"/proc/{member.process.pid}/task").iterdir():
        with contextlib.suppress(OSError):
            count += (task / "comm").read_text().strip() == name
    return count


def at_rest(members):
    """Waits until only the default database and system have their threads."""
    until("all databases rest", lambda: all(thread_count(member, "martlet-member") == 2 for member in members))


def copies(driver, name):
    """The role and the status of each member's copy, by ha.server_id."""
    text = "SHOW DATABASE $name YIELD serverID, role, currentStatus RETURN [serverID, role, currentStatus]"
    return {int(member): (role, status) for member, role, status in run(driver, text, name=name)}


def holders(driver, name):
    """Waits until no copy is being made or given up. Returns the ha.server_id of the members that have one."""
    settled = lambda found: {status for _, status in found.values()} == {"online"} and sorted(found)
    return until(f"the copies of {name} are in place", lambda: settled(copies(driver, name)))


def files_of(member, driver, name):
    """The names of a database's files and directories at a member."""
    (number,) = run(driver, "CALL martlet.listDatabases() YIELD id, name WHERE name = $name RETURN id", name=name)
    return [path.name for path in Path(member.store + ".databases").iterdir() if path.name.split(".")[0] == str(number)]
