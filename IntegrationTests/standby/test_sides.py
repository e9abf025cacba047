"""A standby takes no write until it is promoted, and no setting changes its side."""

import signal

import pytest
from conftest import PASSWORD, QUICK, Client, Refused, command, status
from harness import PROGRAM, Instance, Members, until


def refusal_to_start(server):
    server.start()
    assert server.process.wait(60) != 0
    return server.log().splitlines()[-1]


def test_a_detached_standby_is_a_primary_of_its_own_also_after_a_crash(start, client):
    members = start(Members, password=PASSWORD)
    client.run(members.master(), "CREATE DATABASE sales TOPOLOGY 2 PRIMARIES", "system")
    client.add(members.master(), 3, "sales")
    standby = start(of=members)
    assert client.count(standby, "sales") == 3
    with pytest.raises(Refused, match="standby.*neo4j://127.0.0.1"):
        client.add(standby, 1, "sales")
    until("all know it", lambda: all(status(member)["standbys"] for member in members))
    standby.until_following("neo4j", "sales", "system")
    reached = standby.databases()["sales"]["applied_tx"]

    assert "--detach" in command("cluster", "promote", server=standby, code=1)
    report = command("cluster", "promote", "--detach", server=standby)
    assert [line.split()[1] for line in report.splitlines() if line.startswith("sales")] == [str(reached)]
    client.add(standby, 2, "sales")
    client.run(standby, "CREATE DATABASE more", "system")
    until("the former primary keeps nothing for it", lambda: not any(status(member)["standbys"] for member in members))
    assert "no standby" in command("cluster", "promote", "--detach", server=standby, code=1)

    Client().add(members.master(), 10, "sales")
    standby.end(signal.SIGKILL)
    standby.start().ready()
    assert "ha.standby_of has no effect" in standby.log()
    client.add(standby, 1, "sales")
    assert client.count(standby, "sales") == 6


def test_after_a_disaster_it_has_what_had_come(start, client):
    primary = start()
    standby = start(of=primary)
    client.add(primary, 2)
    assert client.count(standby) == 2
    standby.cut()
    Client().add(primary, 5)
    primary.end(signal.SIGKILL)

    # Neither a setting nor a tool makes it write.
    standby.end()
    addresses = standby.settings.pop("ha.standby_of")
    standby.configure({})
    assert "ha.standby_of is missing" in refusal_to_start(standby)
    assert "belongs to a standby" in command("shell", "--path", standby.store, "CREATE (:Item)", code=2)
    standby.configure({"ha.standby_of": addresses})
    standby.start().ready()

    command("cluster", "promote", "--detach", server=standby)
    client.add(standby)
    assert client.count(standby) == 3
    # As its primary has begun with the command allowed.
    client.run(standby, "CREATE DATABASE more", "system")
    standby.end()
    assert standby.process.returncode == 0


def test_settings_that_cannot_be_obeyed_are_refused(tmp_path):
    server = Instance(PROGRAM, str(tmp_path), QUICK)
    # Its own port, at which nothing else listens.
    server.configure({"ha.standby_of": f"127.0.0.1:{server.backup}"})
    assert "plain text" in refusal_to_start(server)
    server.configure({"ha.standby_plain_text": "true", "ha.standby_name": "_member.1"})
    assert "ha.standby_name" in refusal_to_start(server)

    server.configure({"ha.standby_name": "far"})
    try:
        server.start()
        until("it answers", lambda: server.connect().ask("/health")[0] == 200)
        assert "no whole copy" in command("cluster", "promote", "--detach", server=server, code=1)
    finally:
        server.end()
    assert server.process.returncode == 0
