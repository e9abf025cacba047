"""A delay undoes a wrong statement, and holds no revocation back."""

import contextlib
import datetime
import json
import signal
from pathlib import Path

import pytest
from conftest import PASSWORD, Client, Refused, command, status
from harness import Members, until

LONG = {"ha.standby_delay": "1h"}


def until_received(standby, client, primary, *names):
    """Returns when the standby has all that the primary has committed in these databases."""
    for name in names:
        last = last_transaction(client, primary, name)
        until(f"{name} has arrived", lambda name=name, last=last: received(standby, name) >= last)


def last_transaction(client, primary, name):
    if name != "system":
        # The member waits for the client's bookmark.
        client.count(primary, name)
    rows = client.run(primary, "SHOW DATABASES YIELD name, lastCommittedTxn", "system")
    return max(last or 0 for found, last in rows if found == name)


def received(standby, name):
    found = [one["received_tx"] for key, one in standby.databases().items() if key.partition("#")[0] == name]
    return max((number for number in found if number is not None), default=-1)


def names(standby):
    return {name for [name] in Client().run(standby, "SHOW DATABASES YIELD name", "system")}


def refusal(standby, user, database="neo4j"):
    with pytest.raises(Refused) as refused:
        Client().count(standby, database, user)
    return refused.value.kind


def create_readers(client, primary, *users):
    for user in users:
        client.run(primary, f"CREATE USER {user} SET PASSWORD '{PASSWORD}' CHANGE NOT REQUIRED", "system")
        client.run(primary, f"GRANT ROLE reader TO {user}", "system")


def test_a_wrong_delete_is_undone_and_the_revocations_after_it_stay(start, client):
    primary = start(password=PASSWORD)
    create_readers(client, primary, "ann", "bob", "eve")
    client.run(primary, "REVOKE ROLE reader FROM bob", "system")
    standby = start(of=primary, settings=LONG)
    client.add(primary, 3)
    good = status(primary)["applied"]["tx"]
    client.run(primary, "MATCH (n:Item) DELETE n")
    client.run(primary, "REVOKE ROLE reader FROM ann", "system")
    client.run(primary, "GRANT ROLE reader TO bob", "system")
    client.run(primary, "DROP USER eve", "system")
    until_received(standby, client, primary, "neo4j")

    def check_users():
        assert [refusal(standby, user) for user in ("ann", "bob", "eve")] == ["Forbidden", "Forbidden", "Unauthorized"]
        shown = Client().run(standby, "SHOW USERS YIELD user, roles, suspended WHERE user IN ['ann', 'eve']", "system")
        assert shown == [["ann", [], False], ["eve", [], True]]

    check_users()
    assert "5 transactions wait" in command("cluster", "promote", "--detach", server=standby, code=1)
    assert "paused" in command("cluster", "pause", server=standby)
    assert f"tx {good + 1} " in command("log", "dump", standby.store + ".delayed")

    # Neither a crash nor a setting ends the pause, and the revocations need no link.
    standby.cut()
    standby.end(signal.SIGKILL)
    standby.configure({"ha.standby_delay": "0"})
    assert standby.start().process.wait(60) != 0 and "this standby is paused" in standby.log()
    standby.configure({"ha.standby_delay": "1ms"})
    standby.start().ready()
    check_users()
    assert Client().count(standby) == 0

    assert "nothing after" in command("cluster", "resume", "--to-transaction", good + 5, server=standby, code=1)
    command("cluster", "resume", "--to-transaction", good, server=standby)
    assert Client().count(standby) == 3
    assert "cannot go back" in command("cluster", "resume", "--to-transaction", good - 1, server=standby, code=1)

    report = command("cluster", "promote", "--detach", server=standby)
    assert [line.split()[-1] for line in report.splitlines() if line.startswith("neo4j")] == ["4"]
    Client().add(standby)
    check_users()
    standby.end(signal.SIGKILL)
    standby.start().ready()
    check_users()
    assert Client().count(standby) == 4
    (left_out,) = Path(standby.directory).glob("graph.db.not-applied-*")
    assert f"tx {good + 1} " in command("log", "dump", left_out)


def test_databases_come_and_go_with_the_delay(start, client):
    members = start(Members, password=PASSWORD)
    primary = members.master()
    client.run(primary, "CREATE DATABASE sales", "system")
    create_readers(client, primary, "ann")
    client.add(primary, 2, "sales")
    standby = start(of=members, settings=LONG)
    standby.until_following("neo4j", "sales", "system")
    until_received(standby, client, primary, "sales", "system")
    command("cluster", "resume", "--to-end", server=standby)

    client.run(primary, "CREATE DATABASE staff", "system")
    standby.until_following("staff#3")
    client.add(primary, 1, "staff")
    client.add(primary, 3, "sales")
    until_received(standby, client, primary, "sales", "staff", "system")
    before = datetime.datetime.now(datetime.UTC).isoformat(timespec="milliseconds")
    assert names(standby) == {"neo4j", "sales", "system"}
    assert refusal(standby, "neo4j", "staff") == "DatabaseNotFound"

    client.add(primary, 7, "staff")
    client.run(primary, "DROP DATABASE sales DESTROY DATA", "system")
    client.run(primary, "CREATE DATABASE sales", "system")
    standby.until_following("sales#4")
    client.add(primary, 9, "sales")
    client.run(primary, "ALTER USER ann SET STATUS SUSPENDED", "system")
    until_received(standby, client, primary, "staff", "system")
    last = last_transaction(client, primary, "sales")
    until("the new one has arrived", lambda: standby.databases()["sales#4"]["received_tx"] == last)
    assert refusal(standby, "ann", "sales") == "Unauthorized"
    assert standby.databases()["sales"]["state"] == "closed"
    assert Client().count(standby, "sales") == 2

    standby.end(signal.SIGKILL)
    standby.start().ready()
    command("cluster", "resume", "--to-time", before, server=standby)
    assert (Client().count(standby, "sales"), Client().count(standby, "staff")) == (5, 1)
    assert "belong to no database" not in str(standby.status()["warning"])

    command("cluster", "resume", "--to-end", server=standby)
    assert (Client().count(standby, "sales"), Client().count(standby, "staff")) == (9, 8)
    until("the dropped one is gone", lambda: not list(Path(standby.store + ".databases").glob("2*")))


@pytest.mark.parametrize("had_several", [True, False])
def test_a_promotion_keeps_a_dropped_database_and_leaves_a_later_one_alone(start, client, had_several):
    """Without several databases at the start, `system` comes as a copy while the default database is behind."""
    primary = start(password=PASSWORD)
    create_readers(client, primary, "ann")
    standby = None if had_several else start(of=primary, settings=LONG)
    client.run(primary, "CREATE DATABASE sales", "system")
    standby = standby or start(of=primary, settings=LONG)
    until("it has a copy", lambda: received(standby, "sales") >= 0)
    client.add(primary, 2, "sales")
    until_received(standby, client, primary, "sales", "system")
    command(
        "cluster", "resume", "--to-transaction", received(standby, "system"), "--database", "system", server=standby
    )
    command("cluster", "resume", "--to-transaction", received(standby, "sales"), "--database", "sales", server=standby)

    for text in ["DROP DATABASE sales DESTROY DATA", "REVOKE ROLE reader FROM ann", "CREATE DATABASE staff"]:
        client.run(primary, text, "system")
    client.add(primary, 3, "staff")
    until_received(standby, client, primary, "staff", "system")
    command("cluster", "promote", "--detach", server=standby)

    client = Client()
    client.add(standby, 1, "sales")
    assert client.count(standby, "sales") == 3
    assert refusal(standby, "ann", "sales") == "Forbidden"
    client.run(standby, "CREATE DATABASE staff", "system")
    assert client.count(standby, "staff") == 0
    until("it names the store", lambda: "databases/3" in str(standby.status()["warning"]))


def test_a_short_delay_passes_and_shows_in_the_lag_of_readers_alone(start, client):
    primary = start()
    standby = start(of=primary, settings=LONG)
    client.add(primary)
    until_received(standby, client, primary, "neo4j")
    with contextlib.closing(standby.connect()) as connection:
        assert connection.ask("/hastatus/read?max_lag_tx=0")[0] != 200
        until("it has caught up", lambda: standby.status()["caught_up"])
        assert 'martlet_standby_paused{standby="far"} 0' in connection.ask("/metrics")[1]
        for body in [{"to_transaction": 1}, {"to_tx": None}, {"to_end": True, "to_tx": 1}, {"to_time_ms": -1}]:
            assert connection.ask("/db/manage/server/ha/resume", body)[0] == 400
        assert json.loads(connection.ask("/db/manage/server/ha/pause", {})[1])["waiting_tx"] == 1
    until("the primary sees no lag", lambda: status(primary)["standbys"][0]["lag_tx"] == 0)
    assert "is paused" in standby.status()["warning"]
    assert "running" in command("cluster", "resume", server=standby)
    assert Client().count(standby) == 0

    standby.end()
    standby.configure({"ha.standby_delay": "200ms"})
    standby.start().ready()
    client.add(primary)
    assert client.count(standby) == 2

    standby.end()
    standby.configure({"ha.standby_delay": "0"})
    standby.start().ready()
    assert "has no delay" in command("cluster", "pause", server=standby, code=1)
    assert not Path(standby.store + ".delayed").exists()
