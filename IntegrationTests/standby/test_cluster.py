"""A standby of several members, with coordinators of its own."""

import json
import re
import signal
from types import SimpleNamespace

import neo4j
import pytest
from conftest import PASSWORD, QUICK, Client, command, status
from harness import Members, until
from harness.standbys import StandbyMembers


def number(member):
    return member.settings["ha.server_id"]


def test_it_follows_once_through_the_loss_of_its_leader_and_is_promoted_without_a_member(start, client, tmp_path):
    near = start(Members, password=PASSWORD)
    client.run(near.master(), "CREATE DATABASE sales TOPOLOGY 2 PRIMARIES", "system")
    with StandbyMembers(near, str(tmp_path / "far"), QUICK, first_id=11) as far:
        assert [client.count(member, "sales") for member in far] == [0, 0, 0]
        before = far.byte_count
        for _ in range(10):
            client.add(near.master(), 1, "sales", size=100_000)
        assert [client.count(member, "sales") for member in far] == [10, 10, 10]
        assert 1_000_000 < far.byte_count - before < 1_900_000
        until("all is well", lambda: "leader" in command("cluster", "status", "--check", server=far[0], code=None))
        assert [one["name"] for one in status(near.master())["standbys"]] == ["far"]
        assert status(far.leader())["standbys"] == []
        assert "one member after the other" in command("cluster", "upgrade-check", server=far[0])

        with neo4j.GraphDatabase.driver(f"neo4j://{far[0].bolt_address}", auth=("neo4j", PASSWORD)) as driver:
            read = lambda: driver.execute_query("MATCH (n) RETURN count(n)", database_="sales", routing_="r")
            until("all read", lambda: len({read().summary.server.address for _ in range(20)}) == 3)
            with pytest.raises(neo4j.exceptions.ClientError, match="standby.*neo4j://"):
                driver.execute_query("CREATE ()", database_="sales")
            command("cluster", "drain", 12, server=far[0])
            table = "CALL dbms.routing.getRoutingTable({}, 'sales') YIELD servers RETURN servers"
            until("it is avoided", lambda: far[1].bolt_address not in str(client.run(far[0], table)))
            command("cluster", "drain", 12, "--undo", server=far[0])
            lost = far.leader()
            lost.end(signal.SIGKILL)
            assert read().records[0][0] == 10
        rest = [member for member in far if member is not lost]
        client.add(near.master(), 1, "sales")
        assert [client.count(member, "sales") for member in rest] == [11, 11]
        assert "no master" in command("cluster", "switch-master", server=rest[0], code=1)

        for member in near:
            member.end(signal.SIGKILL)
        command("cluster", "promote", "--detach", server=rest[0])
        client.add(rest[0], 1, "sales")
        client.run(rest[1], "CREATE DATABASE more TOPOLOGY 1 PRIMARY", "system")

        # It learns of the promotion from the coordinators.
        lost.start()
        until("it is an ordinary member", lambda: number(lost) in status(rest[0])["sync_set"])
        assert client.count(lost, "sales") == 12
        holders = "SHOW DATABASE sales YIELD currentStatus WHERE currentStatus = 'online' RETURN count(*)"
        until("sales has its two copies", lambda: client.run(lost, holders, "system") == [[2]])


def test_a_member_that_was_ahead_and_away_keeps_its_store_aside(start, client, tmp_path):
    near = start()
    with StandbyMembers(near, str(tmp_path / "far"), QUICK) as far:
        leader = far.leader()
        rest = [member for member in far if member is not leader]
        for member in rest:
            member.end(signal.SIGKILL)
        client.add(near, 5)
        assert client.count(leader) == 5
        until("it misses its coordinators", lambda: "coordinators" in str(status(leader)["problem"]))
        assert "coordinators" in command("cluster", "promote", "--detach", server=leader, code=1)
        leader.end(signal.SIGKILL)
        near.end(signal.SIGKILL)

        for member in rest:
            member.start()
        for member in rest:
            member.ready()
        until(
            "it is promoted",
            lambda: "primary now" in command("cluster", "promote", "--detach", server=rest[0], code=None),
        )
        client = Client()
        client.add(rest[0], 1)
        leader.start()
        until("it is an ordinary member", lambda: number(leader) in status(rest[0])["sync_set"])
        assert client.count(leader) == 1
        assert len(json.loads(leader.connect().ask("/db/manage/server/ha/branched-stores")[1])) == 1


def test_members_come_and_go_and_wrong_settings_are_named(start, client, tmp_path):
    near = start(Members)
    client.add(near.master(), 2)
    with StandbyMembers(near, str(tmp_path / "far"), QUICK) as far:
        fourth = far.add().start().ready()
        assert client.count(fourth) == 2
        until("it is heard", lambda: [one["role"] for one in status(far[0])["members"]] == ["slave"] * 4)
        assert "stop it first" in command("cluster", "remove-member", 4, server=far[0], code=1)
        fourth.end()
        until("it is missed", lambda: status(far[0])["members"][3]["role"] == "unreachable")
        command("cluster", "remove-member", 4, server=far[0])
        until("it is gone", lambda: len(status(far[1])["members"]) == 3)

        fourth.configure({"ha.standby_delay": "1h"})
        assert fourth.start().process.wait(60) != 0 and "single server can have a delay" in fourth.log()
        fourth.configure({"ha.standby_delay": "0", "ha.coordinators": ",".join(near.coordinators)})
        fourth.start().ready()
        until("it says why", lambda: "cluster that takes writes" in str(status(fourth)["problem"]))
        assert "cluster that takes writes" in command("cluster", "promote", "--detach", server=fourth, code=1)
        assert len(status(near.master())["members"]) == 3

        near[2].end()
        near[2].configure({key: fourth.settings[key] for key in ["ha.standby_of", "ha.standby_plain_text"]})
        assert near[2].start().process.wait(60) != 0 and "move it away" in near[2].log()


def test_one_command_starts_both_sides(tmp_path, client):
    run = [
        "cluster",
        "run",
        "--members",
        1,
        "--standby",
        1,
        "--no-proxy",
        "--free-ports",
        "--detach",
        "--dir",
        tmp_path,
    ]
    try:
        ports = re.findall(r"status --from 127.0.0.1:(\d+)", command(*run))
        near, far = (SimpleNamespace(http=int(port), password=None) for port in ports)
        client.add(near)
        assert client.count(far) == 1
        command("cluster", "promote", "--detach", server=far)
        client.add(far)
        assert "cluster of its own" in command(*run)
    finally:
        command("cluster", "stop", "--dir", tmp_path)
    assert not list(tmp_path.glob("*/pid"))
