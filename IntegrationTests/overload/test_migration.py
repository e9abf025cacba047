"""A server with little memory follows a Neo4j whose transactions it does not choose."""

import subprocess

from harness import PROGRAM, Instance, until
from harness.neo4j_log import GeneratedNeo4j
from limits import PeakWatch, launcher, promised_peak

LIMIT = 300


def account_count(server):
    return server.connect().rows("MATCH (a:Account) RETURN count(a)")[0][0]


def line_with(text, follower):
    return next(line for line in follower.stderr if text in line)


def test_a_transaction_that_is_too_large_waits_whole_for_more_memory(tmp_path):
    source = GeneratedNeo4j(tmp_path / "neo4j")
    for _ in range(300):
        source.append(source.open_accounts(1000))
    large = source.open_accounts(1_000_000)
    server = Instance(PROGRAM, str(tmp_path / "server"))
    server.launcher = launcher(LIMIT)
    words = [PROGRAM, "import", "--neo4j", source.directory, "--to", f"bolt://{server.bolt_address}"]
    with server, subprocess.Popen([*words, "--follow"], stderr=subprocess.PIPE, text=True) as follower:
        try:
            with PeakWatch([server]) as watch:
                line_with("following", follower)
                source.append(large)
                for _ in range(2):
                    assert "martlet.memory.budget" in line_with("trying again", follower)
                    assert account_count(server) == 300_000
            assert watch.peak < promised_peak(LIMIT)
            server.end()
            server.launcher = ()
            server.start().ready()
            until("it has arrived", lambda: account_count(server) == 1_300_000)
            subprocess.run([*words, "--finish"], check=True, capture_output=True)
        finally:
            follower.kill()
