"""Data of a drawn shape goes through the shell and the tools. Each has 500 MiB, and none has an overflow file."""

import subprocess
from functools import partial

import pytest
from harness import PROGRAM, Instance
from harness.drawn import PREAMBLE, READS, SHAPES, fill
from limits import assert_no_overflow, launcher
from shapes import surely

LIMIT = 500


def run(*words):
    command = [*launcher(LIMIT), PROGRAM, *words]
    return subprocess.run(command, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True, timeout=600)


def failures_of_tools(commands):
    outcomes = [(words, run(*words)) for words in commands]
    return [f"{words}: {done.returncode} {done.stderr[-300:]}" for words, done in outcomes if done.returncode]


def failures_of_shell(*place):
    """A statement may fail, which gives the exit code 1."""
    words = ["shell", *place, "--format", "verbose", "--transaction-timeout", "2s"]
    outcomes = {text: run(*words, PREAMBLE + text) for text in READS}
    assert any(done.returncode == 0 for done in outcomes.values()), outcomes
    return [
        f"shell {place[0]} {text}: {done.returncode} {done.stderr[:300]}"
        for text, done in outcomes.items()
        if done.returncode not in (0, 1)
    ]


@pytest.mark.parametrize("shape", SHAPES)
def test_drawn_tools(tmp_path, shape):
    server = Instance(PROGRAM, str(tmp_path / "server"))
    server.launcher = launcher(LIMIT)
    lines, backup = tmp_path / "graph.jsonl", tmp_path / "backup"
    with server:
        fill(partial(surely, server), shape)
        failures = failures_of_shell("--address", f"bolt://{server.bolt_address}")
        failures += failures_of_tools(
            [
                ("backup", "--full", "--from", f"single://127.0.0.1:{server.backup}", "--to", backup),
                ("export", server.url, "--format", "jsonl", "--to", lines),
            ]
        )
        assert_no_overflow([server])
    failures += failures_of_tools(
        [
            ("check", server.store),
            ("log", "dump", server.store, "--commands"),
            ("export", "--store", server.store, "--format", "cypher", "--to", "-"),
            ("restore", "--from", backup, "--to", tmp_path / "restored.db"),
            ("import", "--into", tmp_path / "imported.db", "--json-lines", lines),
        ]
    )
    failures += failures_of_shell("--path", server.store)
    assert not failures, "\n".join(failures)
