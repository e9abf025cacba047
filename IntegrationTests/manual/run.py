"""Runs the commands of one page, in order, in a directory of its own."""

import json
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile

from harness.environments import python_for

from . import commands, shapes
from .ports import Ports, strangers

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
# For a page that needs 25 s where nothing else runs.
LIMIT = 300
# `begin` and `end` stand where the page has the lines around a block, so that Bash names the lines of the page.
PRELUDE = r"""
set -eE -o pipefail
trap 'echo "$LINENO" >"$DOCS_PAGE/line"' ERR
print_to() { exec >>"$DOCS_PAGE/$1" 2>&1; echo "$1" >"$DOCS_PAGE/output"; }
begin() { print_to "printed.$1"; echo "$1" >"$DOCS_PAGE/line"; }
end() {
    if [ "$1" -ne "$2" ]; then echo "exits with $1, not with $2"; exit 1; fi
    wait
    serving
    print_to hidden
    set -e
}
"""
NAME = re.compile(r"# ([\w./-]+\.(?:properties|cfg|py))\b")


class Sandbox:
    """A directory that looks like the top of the project to the commands of a page."""

    def __init__(self, page, program):
        self.page, self.program = page, program
        self.root = tempfile.mkdtemp(prefix="martlet-page.")
        self.state, self.work, self.path = (os.path.join(self.root, name) for name in ("state", "work", "bin"))
        configurations = {}
        for directory, _, names in os.walk(os.path.join(ROOT, "cluster-configs")):
            for name in names:
                if name.endswith((".properties", ".cfg")):
                    with open(os.path.join(directory, name)) as file:
                        configurations[os.path.relpath(os.path.join(directory, name), ROOT)] = file.read()
        blocks = [block.text for block in [*page.blocks, *page.hidden]]
        self.ports = Ports([*configurations.values(), *blocks])
        for name, text in configurations.items():
            self._write(os.path.join(self.work, name), self.ports.exchange(text))
        for block in page.blocks:
            name = NAME.match(block.lines[0]) if block.lines else None
            if name:
                self._write(os.path.join(self.work, name[1]), self.ports.exchange(block.text))
        state = {
            "program": program,
            "path": os.environ["PATH"],
            "ports": self.ports.numbers,
            "is_transcript": page.is_transcript,
            "makefile": os.path.join(ROOT, "Makefile"),
            "make": shutil.which("make"),
            "curl": shutil.which("curl"),
            "haproxy": shutil.which("haproxy", path=os.environ["PATH"] + ":/usr/sbin"),
        }
        self._write(os.path.join(self.state, "state.json"), json.dumps(state))
        for name in ("martlet", "haproxy", "curl", "make", "serving", "statements", "stop"):
            self._write(os.path.join(self.path, name), self._command(name), 0o755)
        self._write(os.path.join(self.work, ".build/release/martlet"), self._command("martlet"), 0o755)
        if any(block.language == "python" for block in page.blocks):
            # A link would lose the virtual environment, and with it the driver.
            self._write(os.path.join(self.path, "python"), f'#!/bin/sh\nexec "{python_for()}" "$@"\n', 0o755)

    @staticmethod
    def _write(path, text, mode=0o644):
        os.makedirs(os.path.dirname(path), exist_ok=True)
        with open(path, "w") as file:
            file.write(text)
        os.chmod(path, mode)

    @staticmethod
    def _command(name):
        tools = os.path.join(ROOT, "IntegrationTests")
        return (
            f"#!{sys.executable}\nimport sys\nsys.dont_write_bytecode = True\nsys.path.insert(0, {tools!r})\n"
            f"from manual import commands\nsys.exit(commands.main({name!r}, sys.argv[1:]))\n"
        )

    def script(self):
        """The page with everything blank that is no command."""
        lines = [""] * (self.page.line_count + 1)
        lines[0] = f". '{self.state}/prelude'"
        for block in self.page.hidden:
            lines[block.line - 1 : block.line - 1 + len(block.lines)] = block.lines
        for block in self.page.blocks:
            if block.is_run:
                last = block.line - 1 + len(block.lines)
                if block.language == "cypher":
                    self._write(os.path.join(self.state, f"statements.{block.line}"), block.text)
                    lines[block.line - 1] = f"statements {block.line}"
                else:
                    lines[block.line - 1 : last] = block.lines
                lines[block.line - 2] = f"begin {block.line}" + ("; set +e" if block.status else "")
                lines[last] = f"end $? {block.status}"
        return self.ports.exchange("\n".join(lines))

    def run(self):
        """Returns what is wrong, as a list of (line, text)."""
        found = [
            (block.line, f"{host} is not this machine: mark the block as not run")
            for block in [*self.page.hidden, *self.page.blocks]
            if block.language == "sh" and block.reason is None
            for host in strangers(block.text)
        ]
        if found:
            return found
        self._write(os.path.join(self.state, "prelude"), PRELUDE)
        self._write(os.path.join(self.state, "script"), self.script())
        environment = {key: value for key, value in os.environ.items() if not key.startswith("MARTLET_")}
        environment.update(DOCS_PAGE=self.state, PATH=f"{self.path}:{environment['PATH']}:/usr/sbin", LC_ALL="C.UTF-8")
        with open(os.path.join(self.state, "hidden"), "wb") as output:
            shell = subprocess.Popen(
                ["bash", os.path.join(self.state, "script")],
                cwd=self.work, env=environment, stdin=subprocess.DEVNULL, stdout=output, stderr=output, start_new_session=True,
            )  # fmt: skip
            try:
                status = shell.wait(LIMIT)
            except subprocess.TimeoutExpired:
                os.killpg(shell.pid, signal.SIGKILL)
                status = f"nothing for {LIMIT} s"
                shell.wait()
        if status != 0:
            return [self._failure(status)]
        return self._compare()

    def _read(self, name):
        try:
            with open(os.path.join(self.state, name), errors="replace") as file:
                return file.read()
        except OSError:
            return ""

    def _failure(self, status):
        line = int(self._read("line") or 1)
        return line, f"ended with {status}:\n{self._read(self._read('output').strip() or 'hidden')[-2000:]}"

    def _compare(self):
        found = []
        for block in self.page.blocks:
            answer = self.page.answer_to(block) if block.is_run else None
            if answer:
                printed = self._read(f"printed.{block.line}")
                text = shapes.difference(answer.text, printed, answer.language == "json")
                if self.page.is_transcript:
                    text = text or shapes.result_difference(answer.text, printed)
                if text:
                    found.append((answer.line, text))
        return found

    def close(self):
        """Ends what the page has started, and nothing else."""
        for directory in commands.records("clusters", self.state):
            subprocess.run([self.program, "cluster", "stop", "--dir", directory], capture_output=True, timeout=90)
        processes = [record["pid"] for record in commands.records(directory=self.state)]
        for pid in processes:
            if commands.runs(pid):
                os.kill(pid, signal.SIGKILL)
        self.ports.close()
        shutil.rmtree(self.root, ignore_errors=True)
