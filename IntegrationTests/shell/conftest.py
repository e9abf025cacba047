import os
import re
import subprocess

import pexpect
import pytest
from harness import PROGRAM


class Shell:
    """Calls of `martlet shell` with the same first words."""

    def __init__(self, home, *words):
        self.home, self.words = home, [*map(str, words)]
        self.environment = {"PATH": os.environ["PATH"], "HOME": str(home), "TERM": "xterm"}

    def using(self, *words):
        return Shell(self.home, *self.words, *words)

    def run(self, script):
        data = script if isinstance(script, bytes) else script.encode()
        return subprocess.run(
            [PROGRAM, "shell", *self.words], input=data, capture_output=True, env=self.environment, timeout=60
        )

    def __call__(self, script=""):
        """The lines that a script prints. It must succeed."""
        done = self.run(script)
        assert done.returncode == 0, done.stderr
        return done.stdout.decode().splitlines()

    def error(self, script="", status=1):
        done = self.run(script)
        assert done.returncode == status, done
        return done.stderr.decode()

    def terminal(self, columns=200):
        words = ["shell", *self.words]
        return Terminal(PROGRAM, words, env=self.environment, encoding="utf-8", timeout=30, dimensions=(50, columns))


class Terminal(pexpect.spawn):
    def answer(self):
        """The lines between what was typed and the next prompt, which `prompt` then holds."""
        self.expect(r"\n(?:\rrunning for [^\n]*?\r\x1b\[K)?(?:\x1b\[\?\d+h)?(neo4j-sh [^\n]*?[$#]) ")
        self.prompt = self.match[1]
        return re.split("\r*\n", self.before.rstrip("\r"))[1:]

    def sendeof(self):
        """libedit shows the prompt before it puts the terminal into raw mode, which loses a Ctrl-D from between."""
        assert self.waitnoecho()
        super().sendeof()

    def enter(self, line):
        self.sendline(line)
        return self.answer()


@pytest.fixture
def bare(tmp_path):
    return Shell(tmp_path)


@pytest.fixture
def shell(bare, tmp_path):
    """With a new store."""
    return bare.using("-path", tmp_path / "graph.db")
