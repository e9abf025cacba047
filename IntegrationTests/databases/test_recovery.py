"""The operator's commands take a database, and bring back each one that has a copy left."""

import json
import os
import signal
from pathlib import Path

import pytest
from clients import COUNT, at_rest, driver_of, holders, in_order, martlet, masters, voters
from harness import PROGRAM, Members, until


def cluster(member, *words):
    return martlet("cluster", *words, "--from", f"127.0.0.1:{member.http}")


def number(member):
    return member.settings["ha.server_id"]


@pytest.fixture
def members(tmp_path):
    with Members(PROGRAM, str(tmp_path), {"ha.sync_timeout": "2s", "ha.failback_delay": "1s"}) as members:
        yield members


def create(members, text):
    """Creates the database sales with one node. Returns the members that hold it, and the others."""
    members[0].connect().rows(text)
    members[0].connect().rows("USE sales CREATE ()")
    with driver_of(members[0]) as driver:
        numbers = holders(driver, "sales")
    return [one for one in members if number(one) in numbers], [one for one in members if number(one) not in numbers]


def take_over(member):
    until("the take-over is accepted", lambda: cluster(member, "take-over", "--yes").returncode == 0)


def test_the_master_of_one_database_is_switched_and_its_graphs_are_compared(members):
    create(members, "CREATE DATABASE sales")
    in_order(members, ["sales", "neo4j"])
    at_rest(members)
    before = masters(members[0])
    target = before["sales"] % 3 + 1
    switched = cluster(members[0], "switch-master", "--database", "sales", "--to", target)
    assert json.loads(switched.stdout) == {"master": target}, switched.stderr
    at_rest(members)
    compared = cluster(members[1], "checksums", "--database", "sales")
    assert (compared.returncode, compared.stdout.count("equal")) == (0, 3), compared.stderr
    assert json.loads(members.master().connect().ask("/db/manage/server/ha/checksums")[1]) is None
    at_rest(members)
    assert (masters(members[0])["sales"], masters(members[0])["neo4j"]) == (target, before["neo4j"])

    refused = cluster(members[0], "switch-master", "--database", "nothing")
    assert refused.returncode == 1 and "does not exist" in refused.stderr


def test_a_drain_returns_when_all_masterships_have_gone_and_names_those_that_cannot(members):
    (holder,), _ = create(members, "CREATE DATABASE sales TOPOLOGY 1 PRIMARY")
    names = ["one", "two", "three"]
    for name in names:
        holder.connect().rows(f"CREATE DATABASE {name}")
    in_order(members, names)
    drained = cluster(holder, "drain", number(holder))
    assert drained.returncode == 0 and "is still master of sales:" in drained.stderr, drained.stderr
    assert [name for name, master in masters(holder).items() if master == number(holder)] == ["sales"]


def test_a_copy_outside_the_sync_set_takes_over(members):
    (left, lost), (other,) = create(members, "CREATE DATABASE sales TOPOLOGY 2 PRIMARIES")
    left.end()
    until("it goes on alone", lambda: voters(lost).get("sales") == 1)
    lost.end(signal.SIGKILL)
    left.start()
    verdict = lambda: cluster(other, "status", "--check").stdout
    until("the status tells", lambda: verdict().startswith("writes: stopped in sales; accepted in the rest"))
    advice = f"Ask one of members [{number(left)}]"
    until("it names the member with a copy", lambda: advice in cluster(other, "take-over", "--yes").stderr)
    take_over(left)
    left.connect().rows("USE sales CREATE ()")
    assert left.connect().rows("USE sales " + COUNT) == [[2]]


def test_the_loss_of_one_database_is_named_and_accepted(members):
    (holder,), _ = create(members, "CREATE DATABASE sales TOPOLOGY 1 PRIMARY")
    holder.connect().rows("USE sales CREATE (:Lost)")
    holder.end(signal.SIGKILL)
    (log,) = Path(holder.store + ".databases/2").glob("log.*")
    os.truncate(log, len(log.read_bytes().rstrip(b"\0")) - 20)
    accept = lambda *words: martlet("cluster", "accept-loss", "--config", holder.file, *words)

    assert "The database sales has LOST 1 transactions, and is unchanged" in accept("--yes").stdout
    assert accept("--database", "sales").returncode == 1
    assert "it has neo4j, system, sales" in accept("--database", "staff").stderr
    assert "Accepted" in accept("--database", "sales", "--yes").stdout
    holder.start().ready()
    until("it has a master", lambda: "sales" in masters(holder))
    assert holder.connect().rows("USE sales " + COUNT) == [[1]]
