"""After a disaster the standby begins a new history, and the former primary gives up its own when they meet."""

import contextlib
import copy
import shutil
import signal
from pathlib import Path

import neo4j
import pytest
from conftest import PASSWORD, Client, Refused, command, status
from harness import Connection, Instance, Members, basic, until
from harness.standbys import StandbyMembers
from test_switch import PLAIN, restart, servers, standby_of, switch, until_well


def promote(side):
    """Until the links have ended, the primary may still answer."""
    return until("it is promoted", lambda: command("cluster", "promote", server=servers(side)[0], code=None))


def count_in(store):
    words = ["shell", "--readonly", "--format", "csv", "--path", store, "MATCH (n:Item) RETURN count(n)"]
    return int(command(*words).split()[-1])


def counts_set_aside(side):
    """The nodes of each store that has been replaced by a copy."""
    stores = [path for server in servers(side) for path in Path(server.store).parent.rglob("*.before-copy-*")]
    return {count_in(store) for store in stores if store.is_dir()}


def awaits_former_primary(server):
    return "former primary has not stepped down" in command("cluster", "status", server=server)


@pytest.mark.parametrize(
    "kinds",
    [(Instance, Instance), (Members, Members), (Members, Instance), (Instance, Members)],
    ids=["servers", "clusters", "to a server", "to a cluster"],
)
def test_a_primary_that_was_cut_off_steps_down_and_keeps_what_only_it_had(start, client, kinds):
    near = start(kinds[0], PLAIN)
    old = servers(near)[0]
    for name in ["sales", "quiet"]:
        client.run(old, f"CREATE DATABASE {name}", "system")
    client.add(old, 1)
    client.add(old, 2, "sales")
    client.add(old, 7, "quiet")
    far = start(StandbyMembers if kinds[1] is Members else Instance, of=near)
    new = servers(far)[0]
    until_well(far)
    assert [client.count(new, name) for name in ["neo4j", "sales", "quiet"]] == [1, 2, 7]
    assert "its primary answers" in command("cluster", "promote", server=new, code=1)

    far.cut()
    unlucky = copy.deepcopy(client)
    unlucky.add(old, 10)
    for _ in range(20):
        unlucky.add(old, 1, "sales")
    assert "Keep clients from the former one" in promote(far)

    # The number of the lost transaction is given again in one database, and is not reached in the other.
    for _ in range(5):
        client.add(new, 100)
    client.add(new, 100, "sales")
    restart(*servers(far))
    assert client.count(new, "quiet") == 7
    for name in ["neo4j", "sales"]:
        with pytest.raises(Refused, match="InvalidBookmark.*was lost"):
            unlucky.count(new, name)
    assert awaits_former_primary(new)
    # Until they meet, the former primary takes writes, and so reaches the numbers of the new history.
    for _ in range(10):
        Client().run(old, "CREATE (:Other)")
    with pytest.raises(Refused, match="history of before"):
        client.once(old, "RETURN 1")

    far.heal()
    until("the former primary is a standby", lambda: all(map(standby_of, servers(near))))
    with pytest.raises(Refused, match="standby"):
        Client().add(old)
    until_well(near)
    for server in servers(near):
        assert [client.count(server, name) for name in ["neo4j", "sales", "quiet"]] == [501, 102, 7]
    assert counts_set_aside(near) == {11, 22}
    assert "cannot be undone" in switch(near, far, "--undo", code=1)

    assert status(old)["standbys"] == []
    until("the warning has ended", lambda: not awaits_former_primary(new))
    until_well(far)
    assert "is the primary now" in switch(far, near)
    client.add(old, 1, "sales")
    restart(*servers(far))
    assert client.count(new, "sales") == 103
    client.add(old, 1, "sales")


def test_a_driver_is_told_of_a_lost_bookmark(start, client):
    near = start(settings=PLAIN)
    far = start(of=near)

    def write(server, bookmarks=None):
        driver = neo4j.GraphDatabase.driver(f"bolt://127.0.0.1:{server.bolt}", telemetry_disabled=True)
        with driver, driver.session(bookmarks=bookmarks) as session:
            session.run("CREATE (:Item)").consume()
            return session.last_bookmarks()

    client.add(near)
    kept = write(near)
    until("it has come", lambda: Client().count(far) == 2)
    far.cut()
    lost = write(near)
    near.end(signal.SIGKILL)
    promote(far)
    later = write(far, kept)
    assert write(far, later).raw_values != later.raw_values
    with pytest.raises(neo4j.exceptions.ClientError, match="was lost") as refusal:
        write(far, lost)
    assert refusal.value.code == "Neo.ClientError.Transaction.InvalidBookmark"

    # It comes back later than the standby's own restart.
    restart(far)
    far.heal()
    near.start()
    until("it is a standby", lambda: standby_of(near))
    until("it follows", lambda: Client().count(near) == 4)
    assert counts_set_aside(near) == {3}


@pytest.mark.parametrize("kind", [Instance, Members], ids=["server", "cluster"])
def test_a_primary_that_could_not_follow_only_stops_writing(start, client, kind):
    near = start(kind)
    client.add(servers(near)[0])
    far = start(of=near)
    assert client.count(far) == 1
    far.cut()
    promote(far)
    far.heal()
    for server in servers(near):
        until("it says why", lambda server=server: "ha.standby_plain_text=true" in server.log())
        with pytest.raises(Refused, match="read-only"):
            Client().once(server, "CREATE (:Item)")
        assert not standby_of(server)


def test_databases_that_the_standby_never_had_are_kept(start, client):
    near = start(settings=PLAIN)
    client.run(near, "CREATE DATABASE sales", "system")
    far = start(of=near)
    assert client.count(far, "sales") == 0
    far.cut()
    unlucky = Client()
    for name, count in [("lost", 3), ("gone", 4)]:
        unlucky.run(near, f"CREATE DATABASE {name}", "system")
        unlucky.add(near, count, name)
    promote(far)
    # It gets the id of the first one.
    client.run(far, "CREATE DATABASE later", "system")
    client.add(far, 5, "later")
    far.heal()
    until("it is a standby", lambda: standby_of(near))
    assert client.count(near, "later") == 5
    near.end()
    stores = [
        one.parent
        for one in Path(near.store + ".databases").glob("*[0-9]/manifest")
        if "system" not in str(one.parent.name)
    ]
    assert {3, 4} <= set(map(count_in, stores))


def test_another_standby_of_the_former_primary_takes_the_new_history(start, client):
    near = start(settings=PLAIN)
    far = start(of=near)
    other = start(of=near, name="other", settings={"ha.standby_name": "other"})
    client.add(near, 1)
    assert client.count(far) == 1
    far.cut()
    unlucky = Client()
    unlucky.add(near, 10)
    assert unlucky.count(other) == 11
    promote(far)
    client.add(far, 100)
    far.heal()
    until("it has the new history", lambda: "its former store may have" in other.log())
    assert client.count(other) == 101
    assert counts_set_aside(other) == {11}


def test_without_the_setting_nobody_is_looked_for(start, client):
    near = start()
    far = start(of=near)
    client.add(near)
    assert client.count(far) == 1
    near.end(signal.SIGKILL)
    promote(far)
    assert awaits_former_primary(far)
    far.settings.pop("ha.standby_of")
    far.configure({})
    restart(far)
    assert not awaits_former_primary(far)


def test_a_user_who_may_only_read_and_write_changes_no_side(start, client):
    near = start(password=PASSWORD)
    client.run(near, f"CREATE USER ann SET PASSWORD '{PASSWORD}' CHANGE NOT REQUIRED", "system")
    client.run(near, "GRANT ROLE editor TO ann", "system")
    client.add(near)
    far = start(of=near)
    assert client.count(far) == client.count(far, user="ann") == 1
    succession = {"successor": standby_of(far)["id"], "addresses": f"127.0.0.1:{far.backup}"}
    requests = [
        (near, action, succession) for action in ["check-step-down", "confirm-positions", "step-down", "give-way"]
    ]
    requests += [(far, "promote", {occasion: True}) for occasion in ["disaster", "detach", "switch", "undo"]]
    for server, action, body in requests:
        with contextlib.closing(Connection(server.http, basic("ann", PASSWORD))) as connection:
            assert connection.ask(f"/db/manage/server/ha/{action}", body)[0] == 403, (action, body)
    client.add(near)
    assert client.count(far) == 2


def test_a_promotion_names_a_database_whose_copy_had_not_come(start, client):
    near = start(Instance, PLAIN)
    client.run(near, "CREATE DATABASE sales", "system")
    client.add(near, 1)
    far = start(StandbyMembers, of=near)
    assert [client.count(member, "sales") for member in far] == [0, 0, 0]
    far.cut()
    for member in far:
        member.end()
        shutil.rmtree(member.store + ".databases/2")
    for member in far:
        member.start()
    until("it has a leader", far.leader)
    assert "the standby had no copy of sales yet" in promote(far)

    client.bookmarks = []
    client.run(far[0], "CREATE OR REPLACE DATABASE sales", "system")
    client.add(far[0], 2, "sales")
    assert [client.count(far[1], name) for name in ["neo4j", "sales"]] == [1, 2]

    far.heal()
    until("the former primary is a standby", lambda: standby_of(near))
    until_well(near)
    assert client.count(near, "sales") == 2
