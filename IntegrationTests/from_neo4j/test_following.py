"""`--follow` and `--finish`. MARTLET_SEED chooses the moments at which processes are killed."""

import os
import random
import shutil
import signal
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from conftest import asking, refusal_of
from following import QUICK, Follower, held_by_neo4j, status
from harness import PROGRAM, Instance, Members, until
from harness.neo4j_log import FIRST_BALANCE, GeneratedNeo4j
from recordings import (
    LOG,
    RELEASES,
    USERS,
    Session,
    graph_of,
    in_order,
    overwrite,
    play,
    recorded,
    served_graph,
    unpacked,
)

SEED = int(os.environ.get("MARTLET_SEED", 1))


@pytest.fixture
def server(tmp_path):
    with Instance(PROGRAM, str(tmp_path / "server"), QUICK) as running:
        yield running


@pytest.fixture
def bank(tmp_path):
    source = GeneratedNeo4j(tmp_path / "neo4j")
    source.append(source.open_accounts(20))
    return source


def following(tmp_path, data, server, *words, **variables):
    return Follower(tmp_path, data, f"bolt://{server.bolt_address}", *words, **variables)


def until_graph(follower, server, graph):
    wanted = in_order(graph)
    deadline = time.monotonic() + 60
    follower.until("it has the graph", lambda: served_graph(server) == wanted or time.monotonic() > deadline)
    assert served_graph(server) == wanted


def until_reached(follower, server, source):
    follower.until("it has all transactions", lambda: status(server) == ["following", source.last_id])


def follow_tape(tape, tmp_path, address, reader, disturb):
    """Plays it beside a follower, and compares each graph. Returns the report of the end.

    reader: gives a server that runs. disturb: is called before each frame.
    """
    data = tmp_path / "data"
    frames = play(tape, data)
    first = next(frames)
    graph_count = 0
    with Follower(tmp_path, data, address) as follower:
        follower.until_following()
        for graph in (graph for part in ([first], frames) for graph in part):
            if graph:
                until_graph(follower, reader(), graph)
                graph_count += 1
            disturb(follower)
            # Neo4j prunes a log long after it was written.
            newest = max(int(log.suffix[1:]) for log in data.glob(f"{LOG}*"))
            follower.until("it has reached the newest file", lambda: file_of(reader()) >= newest - 1)
        assert graph_count == 5
        report = follower.finish()
        assert follower.ended()[0] == 0
    assert report["left_out"] == [], report
    return report


def file_of(server):
    """The number of the log that its migration has reached; -1 until it has the first copy."""
    with Session(server.bolt) as session:
        rows = session.ask("CALL martlet.migration.status() YIELD phase, position").get("rows")
    return int(rows[0][1].partition(":")[0]) if rows and rows[0][0] != "copying" else -1


@pytest.mark.parametrize("release", RELEASES)
def test_a_tape_is_followed_through_kills_of_the_follower(release, server, tmp_path):
    chance = random.Random(SEED)

    def disturb(follower):
        if chance.random() < 0.4:
            time.sleep(chance.random() * 0.02)
            follower.kill()
            follower.start()

    follow_tape(recorded(release, "tape.tar.xz"), tmp_path, f"bolt://{server.bolt_address}", lambda: server, disturb)
    with asking(server) as ask:
        before = ask("MATCH (n) RETURN count(n)")[0][0]
        ask("UNWIND range(1, 1000) AS i CREATE ()-[:NEW]->()")
        assert ask("MATCH (n) RETURN count(n)") == [[before + 2000]]
    server.end()
    subprocess.run([PROGRAM, "check", server.store], check=True, capture_output=True)


@pytest.mark.parametrize("release", RELEASES)
def test_a_tape_is_followed_through_kills_of_the_master(release, tmp_path):
    chance = random.Random(SEED)
    moments = set(chance.sample(range(35), int(os.environ.get("MARTLET_ROUNDS", 3))))
    frame_numbers = iter(range(1000))
    with Members(PROGRAM, str(tmp_path), QUICK) as members:

        def disturb(_):
            if next(frame_numbers) in moments:
                master = members.master()
                time.sleep(chance.random() * 0.02)
                master.end(signal.SIGKILL)
                master.start()
                members.whole()

        address = f"neo4j://{members.slave().bolt_address}"
        follow_tape(recorded(release, "tape.tar.xz"), tmp_path, address, members.slave, disturb)
        wanted = served_graph(members.master())
        for member in members:
            until("it has the graph", lambda: served_graph(member) == wanted)


@pytest.mark.parametrize(
    "release, name",
    [("5.26", "shape"), *(("2026", name) for name in ["shape", "values", "controls", "schema", "newest"])],
)
def test_a_whole_graph_arrives_through_the_log(release, name, server, tmp_path):
    """It begins with the files of an empty store, whose log has the same first transactions."""
    whole = unpacked(release, name, tmp_path)
    data = unpacked(release, "empty", tmp_path)
    log = (whole / f"{LOG}0").read_bytes()
    shutil.copy(whole / "databases/neo4j/neostore", data / "databases/neo4j")
    overwrite(data / f"{LOG}0", log[: (data / f"{LOG}0").stat().st_size])
    with following(tmp_path, data, server) as follower:
        follower.until_following()
        assert served_graph(server)["nodes"] == []
        overwrite(data / f"{LOG}0", log)
        until_graph(follower, server, graph_of(release, name))
        # Neo4j's own record files, for the comparison.
        for file in filter(Path.is_file, whole.glob("*/neo4j/*")):
            overwrite(data / file.relative_to(whole), file.read_bytes())
        assert follower.finish()["left_out"] == []


def test_readers_see_whole_transactions_and_writers_are_refused(bank, server, tmp_path):
    def write():
        content = b"".join(bank.transfer() for _ in range(3000))
        for start in range(0, len(content), 1000):
            bank.append(content[start : start + 1000])
            time.sleep(0.0005)

    sums = "MATCH (a:Account) RETURN sum(a.balance), COUNT { ()-[:PAID]->() } <= 50"
    with following(tmp_path, bank.directory, server) as follower, asking(server) as ask, ThreadPoolExecutor() as pool:
        follower.until_following()
        assert not list(follower.scratch.iterdir())
        # A second one does no harm.
        with following(tmp_path, bank.directory, server):
            writing = pool.submit(write)
            while not writing.done():
                assert ask(sums) == [[20 * FIRST_BALANCE, True]]
            until_reached(follower, server, bank)
        assert ask("MATCH (a) RETURN a.balance ORDER BY id(a)") == [[balance] for balance in bank.balances]
        links = ask("MATCH (a)-[r]->(b) RETURN id(r), id(a), id(b), r.amount")
        assert sorted(map(tuple, links)) == sorted(bank.transfers)
        for statement in ["CREATE ()", "MATCH (a) SET a.balance = 0", "CREATE INDEX FOR (a:Account) ON (a.balance)"]:
            assert refusal_of(server, "", "", statement) == "WriteOnReadOnlyAccessDatabase"
        shown = ask("SHOW DATABASE neo4j YIELD access, statusMessage")
        assert shown == [["read-only", "it is being migrated from Neo4j: following"]]
        assert server.connect().ask("/db/data/node", {"k": 1})[0] == 403


def test_a_transaction_that_takes_several_messages_arrives_whole(bank, server, tmp_path):
    with following(tmp_path, bank.directory, server) as follower, asking(server) as ask:
        follower.until_following()
        bank.append(bank.open_accounts(100_000))
        counts = set()
        follower.until(
            "they are there", lambda: counts.add(ask("MATCH (n) RETURN count(n)")[0][0]) or 100_020 in counts
        )
        assert counts <= {20, 100_020}


def test_finishing_waits_for_neo4j_to_stop_or_to_be_read_only(bank, server, tmp_path):
    with following(tmp_path, bank.directory, server) as follower, held_by_neo4j(bank.directory):
        follower.until_following()
        assert "may still commit" in follower.finish()
        follower.kill()
        bank.append(bank.transfer())
        # It stands in for Neo4j.
        with Instance(PROGRAM, str(tmp_path / "old"), QUICK) as old, asking(old, "system") as ask:
            words = ["--from-bolt", f"bolt://{old.bolt_address}"]
            assert "may still commit" in follower.finish(*words)
            ask("ALTER DATABASE neo4j SET ACCESS READ ONLY")
            [database] = follower.finish(*words)["databases"]
        assert (database["nodes"], database["relationships"]) == (20, 1)
        assert refusal_of(server, "", "") is None
        bank.append(bank.transfer())
        code, told = follower.start().ended()
        assert code == 0 and "the migration is finished" in told
    assert "needs an empty database" in follower.finish("--begin-again")


def test_sides_that_differ_are_not_opened(server, tmp_path):
    data = unpacked("2026", "volume", tmp_path)
    with following(tmp_path, data, server) as follower:
        follower.until_following()
        nodes = data / "databases/neo4j/neostore.nodestore.db"
        changed = bytearray(nodes.read_bytes())
        record_byte_count, label_field = 15, slice(9, 14)
        first = next(start for start in range(0, len(changed), record_byte_count) if changed[start + 13])
        changed[first + label_field.start : first + label_field.stop] = bytes(5)
        overwrite(nodes, changed)
        assert "has other labels" in follower.finish()
        assert status(server)[0] == "following"
        assert follower.finish("--begin-again")["left_out"] == []


def test_a_log_that_was_pruned_or_replaced_is_noticed(server, tmp_path):
    data = tmp_path / "data"
    frames = play(recorded("5.26", "tape.tar.xz"), data)
    next(frames)
    with following(tmp_path, data, server) as follower:
        follower.until_following()
        follower.kill()
        last = [graph for graph in frames if graph][-1]
        (data / f"{LOG}{file_of(server)}").unlink()
        code, told = follower.start().ended()
        assert code == 1 and "has pruned the log" in told
        follower.start("--begin-again")
        until_graph(follower, server, last)
        newest = max(data.glob(f"{LOG}*"), key=lambda log: int(log.suffix[1:]))
        overwrite(newest, newest.read_bytes()[:128])
        code, told = follower.ended()
        assert code == 1 and "no longer has transaction" in told


def test_another_store_and_a_database_with_data_are_refused(bank, server, tmp_path):
    with following(tmp_path, bank.directory, server) as follower, asking(server) as ask:
        follower.until_following()
        other = following(tmp_path, unpacked("2026", "empty", tmp_path), server)
        assert "is being migrated from" in other.finish("--begin-again")
        ask("CALL martlet.migration.abandon()")
        assert "the migration is abandoned" in follower.ended()[1]
        ask("CREATE ()")
        assert "this one has 21 nodes" in other.finish()


def test_a_backup_goes_on_following(bank, server, tmp_path):
    with following(tmp_path, bank.directory, server) as follower:
        follower.until_following()
        source = f"single://127.0.0.1:{server.backup}"
        subprocess.run([PROGRAM, "backup", "--full", "--from", source, "--to", tmp_path / "backup"], check=True)
        bank.append(b"".join(bank.transfer() for _ in range(300)))
        until_reached(follower, server, bank)
        server.end()
        subprocess.run([PROGRAM, "restore", "--force", "--from", tmp_path / "backup", "--to", server.store], check=True)
        server.start().ready()
        until_reached(follower, server, bank)
        assert follower.finish()["databases"][0]["relationships"] == 50


def test_users_move_at_the_end_into_a_created_database(tmp_path):
    data = unpacked("5.26", "killed", tmp_path)
    with Instance(PROGRAM, str(tmp_path / "server"), QUICK, "of the new server") as server:
        with asking(server, "system") as ask:
            ask("CREATE DATABASE shop")
        words = ["--to-database", "shop"]
        wrong = following(tmp_path, data, server, *words, MARTLET_PASSWORD="a wrong one")
        assert "MARTLET_PASSWORD" in wrong.finish()
        with following(tmp_path, data, server, *words, MARTLET_PASSWORD=server.password) as follower:
            follower.until_following()
            report = follower.finish("--with-users")
        assert report["left_out"] == report["left_beside"] == []
        assert sorted(report["users"]) == sorted(USERS)
        for name, password in USERS.items():
            assert refusal_of(server, name, password, database="shop") == (
                "CredentialsExpired" if "@" in name else None
            )
