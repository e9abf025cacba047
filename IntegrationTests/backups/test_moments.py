"""A log that follows the database, and restores to any moment of it."""

import datetime
import json
import random
import signal
import subprocess
import threading
import time

import pytest
from conftest import ask
from harness import PROGRAM, Instance, Members, until


@pytest.fixture
def server(tmp_path, backups):
    small = {
        "keep_logical_logs": "2M size",
        "logical_log_rotation_threshold": "1M",
        "martlet.checkpoint.threshold": "64k",
    }
    with Instance(PROGRAM, str(tmp_path), small) as server:
        backups.source = f"single://127.0.0.1:{server.backup}"
        backups.make()
        yield server


def transfer(member, number, a, b):
    """Returns the transaction; None when it has to be sent again."""
    text = "MATCH (a:A {id: $a}), (b:A {id: $b}) SET a.money = a.money - $n SET b.money = b.money + $n CREATE (a)-[:T {n: $n}]->(b)"
    connection, body = member.connect(), json.dumps({"query": text, "params": {"a": a, "b": b, "n": number}})
    try:
        connection.request("POST", "/db/data/cypher", body, connection.fields | {"X-Request-Id": str(number)})
        answer = connection.getresponse()
        return int(answer.headers["X-HA-Tx"]) if answer.status == 200 else None
    except OSError:
        return None


@pytest.mark.parametrize("place", ["backups", "bucket"])
def test_a_hundred_moments_between_kills(tmp_path, place, store, request):
    backups = request.getfixturevalue(place)
    seed = random.randrange(1 << 30)
    print("seed", seed)
    chance, numbers, transfers, is_over = random.Random(seed), iter(range(10**9)), {}, threading.Event()
    with Members(PROGRAM, str(tmp_path)) as members:
        backups.source = "ha://" + ",".join(f"127.0.0.1:{member.backup}" for member in members)
        members[0].connect().rows("UNWIND range(0, 19) AS id CREATE (:A {id: id, money: 0})")
        backups.make()
        # The log begins at the newest backup that its first follower finds. All moments must lie after that.
        backups.follow()
        members[0].connect().rows("CREATE (:Begun)")
        backups.catch_up(members.master())

        def write():
            while not is_over.wait(0.01):
                number, accounts = next(numbers), chance.sample(range(20), 2)
                transfers[until("it is committed", lambda: transfer(chance.choice(members), number, *accounts))] = (
                    number
                )

        writers = [threading.Thread(target=write, daemon=True) for _ in range(3)]
        for writer in writers:
            writer.start()
        for _ in range(3):
            for _ in range(3):
                backups.follow()
                time.sleep(chance.random() / 2)
            store.is_down = True
            master = members.master()
            master.end(signal.SIGKILL)
            master.start()
            members.whole()
            store.is_down = False
            backups.make()
        is_over.set()
        for writer in writers:
            writer.join()
        backups.catch_up(members.master())
    question = "MATCH (a:A) RETURN sum(a.money), COLLECT { MATCH ()-[t]->() RETURN t.n ORDER BY t.n }"
    for moment in chance.choices(list(transfers), k=100):
        summary = backups.restore("--to-transaction", moment)
        assert isinstance(summary, dict) and summary["last_tx"] == moment, summary
        assert ask(backups.restored, question) == [
            0,
            sorted(number for tx, number in transfers.items() if tx <= moment),
        ]


def test_times_ends_and_damage(server, backups):
    backups.follow()
    times = []
    for _ in range(3):
        server.connect().rows("CREATE (:N)")
        times.append(datetime.datetime.now(datetime.timezone(datetime.timedelta(hours=-5))).isoformat())
        time.sleep(0.01)
    last = backups.catch_up(server)
    assert b"another process" in subprocess.run(backups.words("--follow"), capture_output=True).stderr
    backups.kill()
    assert ask(backups.path, "MATCH (n:N) RETURN count(n)", "--at", times[0]) == [1]
    assert backups.restore("--to-time", times[1])["last_tx"] == last - 1
    assert backups.restore()["last_tx"] == last
    assert "does not tell what followed" in backups.restore("--to-time", times[2])
    assert "offset" in backups.restore("--to-time", times[1][:19])
    assert "only up to" in backups.restore("--to-transaction", last + 1)

    (file,) = backups.path.glob("log/*.mlog")
    whole = file.read_bytes()
    file.write_bytes(whole[:100] + b"xx" + whole[102:])
    assert "damaged" in backups.restore()
    file.write_bytes(whole[:-5])
    assert backups.restore()["last_tx"] == last - 1
    backups.follow("--max-lag", "2")
    until("the torn entry is fetched again", lambda: file.read_bytes() == whole)
    server.end()
    assert backups.process.wait(30) == 1


def test_gaps_and_the_size_of_the_log(server, backups):
    write = lambda: server.connect().rows("MATCH (n) SET n.text = $long", long=random.randbytes(100_000).hex())
    oldest = lambda: min(int(file.name.split(".")[1]) for file in backups.path.parent.glob("graph.db/log.*.mlog"))
    backups.follow("--log-size", "1M")
    for _ in range(7):
        write()
        last = backups.catch_up(server)
    until("old files are gone", lambda: "entries are missing" in backups.restore())
    backups.kill()
    until("the server has pruned", lambda: write() or oldest() > last + 1)
    backups.follow()
    assert backups.process.wait(30) == 1
    backups.make()
    backups.follow()
    write()
    assert backups.catch_up(server) == backups.restore()["last_tx"]
    assert "entries are missing" in backups.restore("--to-transaction", last + 2)
