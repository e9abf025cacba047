"""Dead members and damaged files: no wrong data, and nothing is called healthy that is not."""

import concurrent.futures
import contextlib
import json
import pathlib
import re
import signal
import subprocess

import neo4j
import pytest
from harness import PROGRAM, Instance, Members, until

EAGER_CHECKPOINTS = {"martlet.checkpoint.threshold": "64k"}
FILL = "UNWIND range(1, 6000) AS k CREATE (:N {k: k, name: 'name-' + k + '-'})"
TOUCH = "MATCH (n:N) WHERE n.k <> 5000 SET n.other = 1"
NAME = "MATCH (n:N {k: 5000}) RETURN n.name"


@pytest.fixture
def members(tmp_path):
    with Members(PROGRAM, str(tmp_path), EAGER_CHECKPOINTS) as members:
        yield members


def martlet(*words):
    return subprocess.run([PROGRAM, *words], capture_output=True, text=True, timeout=90)


def status(member):
    return json.loads(member.connect().ask("/hastatus")[1])


def serves(member, query, text):
    until(f"it gives {text}", lambda: text in member.connect().cypher(query)[1])


def backup(member, path):
    return martlet("backup", "--full", "--from", f"single://127.0.0.1:{member.backup}", "--to", path)


def fill(server):
    """Returns once the server reads the nodes from a segment, which it has verified."""
    server.connect().rows(FILL)
    last = status(server)["last"]["tx"]
    checkpointed = lambda: re.search(r"\nmartlet_checkpointed_transaction (\d+)", server.connect().ask("/metrics")[1])[
        1
    ]
    until("there is a checkpoint", lambda: int(checkpointed()) >= last)
    serves(server, NAME, "name-5000-")


def flip(server):
    def has_name(path):
        try:
            return b"name-5000-" in path.read_bytes()
        except FileNotFoundError:
            # The server is removing the segments that the checkpoint has replaced.
            return False

    (path,) = filter(has_name, pathlib.Path(server.store).glob("nodes.*.seg"))
    with path.open("r+b") as file:
        file.seek(file.read().index(b"name-5000-"))
        file.write(b"N")


def a_slave(members):
    master = members.master()
    return next(member for member in members if member is not master)


def test_a_checkpoint_gives_no_valid_checksum_to_a_damaged_byte(tmp_path):
    with Instance(PROGRAM, str(tmp_path), EAGER_CHECKPOINTS) as server:
        fill(server)
        flip(server)
        server.connect().cypher(TOUCH)
        until("it reports the damage", lambda: status(server)["problem"])
        assert backup(server, tmp_path / "backup").returncode != 0
        assert "Name" not in server.connect().cypher(NAME)[1]
    assert martlet("check", server.store).returncode != 0


@pytest.mark.parametrize("finder", ["checkpoint", "backup", "comparison"])
@pytest.mark.parametrize("choose", [a_slave, Members.master])
def test_a_member_with_a_damaged_byte_copies_the_store(members, tmp_path, choose, finder):
    fill(damaged := choose(members))
    flip(damaged)
    compare = lambda: martlet("cluster", "checksums", "--from", f"127.0.0.1:{members.master().http}")
    if finder == "checkpoint":
        members.master().connect().cypher(TOUCH)
    elif finder == "backup":
        backup(damaged, tmp_path / "backup")
    else:
        assert compare().returncode != 0
    until("it raises the alert", lambda: "DAMAGED" in damaged.log())
    serves(damaged, NAME, "name-5000-")
    until("the graphs are equal", lambda: compare().stdout.count("equal") == 3)


def test_a_lone_survivor_has_its_last_write_and_its_backup_warns(members, tmp_path):
    survivor, query = a_slave(members), "MATCH (a:A) RETURN a.v"
    members.master().connect().rows("CREATE (:A {v: 'old'})")
    members.master().connect().rows("MATCH (a:A) SET a.v = 'new'")
    serves(survivor, query, "new")
    for member in members:
        member.end(signal.SIGKILL)
    survivor.start()
    serves(survivor, query, '"data"')
    assert survivor.connect().rows(query) == [["new"]]
    assert backup(survivor, tmp_path / "backup").returncode == 4
    assert "new" in martlet("shell", "--path", tmp_path / "backup", query).stdout


def test_every_survivor_knows_who_is_dead(members):
    def is_truthful(member):
        view = status(member)
        assert sum(one["leader"] for one in view["coordinators"]) <= 1
        away = {one["id"] for one in view["members"] if one["role"] == "unreachable"}
        silent = {one["address"] for one in view["coordinators"] if not one["answers"] and not one["leader"]}
        return [away, silent] == [{one.settings[key] for one in dead} for key in ("ha.server_id", "ha.coordinator")]

    dead = []
    for _ in range(2):
        dead.append(members.master())
        dead[-1].end(signal.SIGKILL)
        alive = [member for member in members if member not in dead]
        until("all say so", lambda alive=alive: all(map(is_truthful, alive)))
    until("the last one has a problem", lambda: "martlet_problem 1" in alive[0].connect().ask("/metrics")[1])
    assert "no master" in martlet("cluster", "status", "--from", f"127.0.0.1:{alive[0].http}").stdout


def test_clients_of_all_members_merge_each_pair_once_while_the_master_dies(members):
    merge = "MATCH (a:A {i: $i}), (b:B {i: $i}) MERGE (a)-[:R]->(b) RETURN 'merged'"
    master = members.master()
    master.connect().rows("UNWIND range(0, 999) AS i CREATE (:A {i: i}), (:B {i: i})")
    progress = [0] * 8

    def work(number):
        """Even clients speak Bolt, half of them in explicit transactions. After a failure they ask the next member."""
        turn = number
        while progress[number] < 1000:
            member, turn = members[turn % 3], turn + 1
            assert turn < 100_000
            with (
                contextlib.suppress(neo4j.exceptions.Neo4jError, neo4j.exceptions.DriverError, AssertionError),
                contextlib.closing(member.connect()) as http,
                neo4j.GraphDatabase.driver(f"bolt://127.0.0.1:{member.bolt}") as driver,
                driver.session() as session,
            ):
                for i in range(progress[number], 1000):
                    if number % 2:
                        assert http.rows(merge, i=i)
                    else:
                        with session.begin_transaction() if number % 4 else contextlib.nullcontext(session) as runner:
                            assert runner.run(merge, i=i).value()
                    progress[number] = i + 1

    with concurrent.futures.ThreadPoolExecutor(8) as pool:
        clients = [pool.submit(work, number) for number in range(8)]
        until("they are under way", lambda: max(progress) >= 300)
        master.end(signal.SIGKILL)
        for client in clients:
            client.result()
    assert members.master().connect().rows("MATCH (a)-[r:R]->() RETURN count(r), count(DISTINCT a)") == [[1000, 1000]]
