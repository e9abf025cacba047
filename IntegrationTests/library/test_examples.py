"""Programs that embed a member or a server."""

import re
import subprocess

import neo4j
import pytest
from harness import PROGRAM, Connection, Instance, Members, until


def sign(members, prefix):
    """Signs ten names at each member, all at once. Returns the newest bookmark."""
    for member in members:
        member.process.stdin.write("".join(f"{prefix}{member.http}-{n}\n" for n in range(10)).encode())
    found = [
        until("it has signed", lambda one=one: re.search(rf"signed {prefix}\d+-9 \d+ (\d+)", one.log()))
        for one in members
    ]
    return neo4j.Bookmarks.from_raw_values([match[1] for match in found])


def test_three_programs_are_a_cluster_that_outlives_its_master(start, tmp_path):
    members = Members(PROGRAM, str(tmp_path))
    for member in members:
        start("Cluster", member)
    sign(members, "a")
    master = members.master()
    counted = lambda: re.search(r'"sync_set"\W+1\W+2\W+3', members.master().connect().ask("/hastatus")[1])
    until("all count", counted)
    master.process.kill()
    others = [member for member in members if member is not master]
    bookmarks = sign(others, "b")
    until("a program is told", lambda: any("role master" in member.log() for member in others))
    with (
        neo4j.GraphDatabase.driver(f"neo4j://{others[0].bolt_address}") as driver,
        driver.session(bookmarks=bookmarks) as session,
    ):
        # Without the lock, two members would give out the same number.
        assert session.run("CALL book.guests('')").value("number") == list(range(1, 51))

    # A server takes the place of the lost program.
    master.process.wait()
    with master:
        until("it has caught up", lambda: master.connect().rows("MATCH (g:Guest) RETURN count(g)") == [[50]])
        leaving = next((member for member in others if member is members.master()), others[0])
        leaving.process.communicate(timeout=60)
        assert leaving.process.returncode == 0 and "stopped" in leaving.log()
        leaving.process.stdin = None
        assert members.master().connect().cypher("CREATE ()")[0] == 200


def test_the_samples_of_the_manual_with_their_privileges(start, tmp_path):
    server = Instance(PROGRAM, str(tmp_path), password="correct horse")
    start("Plugins", server)
    path = "/examples/unmanaged/helloworld/a%20b"
    until(
        "it serves",
        lambda: server.connect().ask(path) == (200, "Hello World, nodeId=a b") and "Bolt listens" in server.log(),
    )
    assert Connection(server.http).ask(path)[0] == 401
    rows = server.connect().rows
    rows("CREATE (:A)-[:R]->()-[:R]->(:B)")
    assert rows("CALL example.allNodes() YIELD node RETURN count(node)") == [[4]]
    for depth, lengths in (("", [[2]]), (", 1", [])):
        assert (
            rows(f"MATCH (a:A), (b:B) CALL example.shortestPaths(a, b{depth}) YIELD path RETURN length(path)")
            == lengths
        )
    rows("CREATE USER guest SET PASSWORD 'without a role' CHANGE NOT REQUIRED")
    with neo4j.GraphDatabase.driver(f"bolt://{server.bolt_address}", auth=("guest", "without a role")) as driver:
        with pytest.raises(neo4j.exceptions.Forbidden):
            driver.execute_query("CALL example.allNodes()")


def test_a_host_with_the_allocator_of_glibc_keeps_to_the_budget(start, tmp_path):
    server = Instance(PROGRAM, str(tmp_path), {"martlet.memory.budget": "256M"})
    start("Plugins", server)
    until("it serves", lambda: "Bolt listens" in server.log())

    def own_mebibytes():
        with open(f"/proc/{server.process.pid}/status") as status:
            return int(re.search(r"RssAnon:\s+(\d+)", status.read())[1]) >> 10

    before, peak = own_mebibytes(), 0
    for first in range(0, 1_000_000, 20_000):
        numbers = f"range({first}, {first + 19_999})"
        server.connect().rows(f"UNWIND {numbers} AS i CREATE (:X {{i: i, s: '{'x' * 300}' + i}})")
        peak = max(peak, own_mebibytes())
    assert peak - before < 1.3 * 256


def test_the_core_fits_beside_equal_module_names_and_has_no_networking(package):
    assert subprocess.check_output(package / ".build/debug/Alone") == b"42\n"
    objects = (package / ".build/debug/Alone.product/Objects.LinkFileList").read_text()
    assert "QueryEngine.build" in objects and not re.search(r"/(C?NIO\w*|Transport|TLS|HTTP\w*)\.build", objects)
    for name in ("IDReserve", "SingleDatabase"):
        assert f"'{name}' is deprecated" in (package / "build.log").read_text()
