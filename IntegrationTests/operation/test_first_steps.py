"""What `make cluster` prints works as printed, and so does the README's program."""

import os
import pathlib
import re
import subprocess
import sys
import urllib.request

from harness import PROGRAM, ROOT


def test_printed_addresses_and_commands_work(tmp_path):
    def run(command, script=""):
        done = subprocess.run(
            command, shell=True, cwd=tmp_path, input=script, capture_output=True, text=True, timeout=120
        )
        assert done.returncode == 0, done
        return done.stdout

    os.symlink(PROGRAM, tmp_path / "martlet")
    output = run('./martlet cluster run --detach --free-ports --no-proxy --dir "it\'s mine"')
    try:
        printed = dict(re.findall(r"^([A-Z][a-z ]+): +(.*)$", output, re.M))
        program = re.search(r"```python\n(.*?)```", pathlib.Path(ROOT, "README.md").read_text(), re.S)[1]
        assert "neo4j://127.0.0.1:7687" in program
        assert "Charles" in run(sys.executable, program.replace("neo4j://127.0.0.1:7687", printed["Drivers"]))
        assert "42" in run(printed["Shell"], "RETURN 6 * 7;")
        assert b"Martlet" in urllib.request.urlopen(printed["Web page"], timeout=60).read()
        assert "master" in run(printed["Status"])
        run(printed["Stop"])
    finally:
        run('./martlet cluster stop --dir "it\'s mine"')
