"""What `make cluster` prints works as printed, and so does the README's program."""

import os
import pathlib
import re
import subprocess
import sys
import urllib.request

import neo4j
from harness import PROGRAM, ROOT
from manual.markdown import Page
from manual.run import Sandbox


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
        programs = re.findall(r"```python\n(.*?)```", pathlib.Path(ROOT, "README.md").read_text(), re.S)
        (program,) = [one for one in programs if "GraphDatabase.driver" in one]
        assert "neo4j://127.0.0.1:7687" in program
        assert "Charles" in run(sys.executable, program.replace("neo4j://127.0.0.1:7687", printed["Drivers"]))
        assert "42" in run(printed["Shell"], "RETURN 6 * 7;")
        assert b"Martlet" in urllib.request.urlopen(printed["Web page"], timeout=60).read()
        assert "master" in run(printed["Status"])
        run(printed["Stop"])
    finally:
        run('./martlet cluster stop --dir "it\'s mine"')


def test_the_readme_survives_its_own_failover():
    """Word for word, but for the ports, which the kernel chooses."""
    page = Page("README.md", pathlib.Path(ROOT, "README.md").read_text())
    sandbox = Sandbox(page, PROGRAM)
    environment = os.environ | {"DOCS_PAGE": sandbox.state, "PATH": f"{sandbox.path}:{os.environ['PATH']}"}

    def block(word):
        return sandbox.ports.exchange(next(one.text for one in page.blocks if word in one.text))

    def run(text, program=("bash", "-e")):
        done = subprocess.run(
            [*program, "-c", text], cwd=sandbox.work, env=environment, capture_output=True, text=True, timeout=120
        )
        assert done.returncode == 0, done
        return done.stdout

    try:
        printed = dict(re.findall(r"^([A-Z][a-z ]+): +(.*)$", run(block("make cluster").split("#")[0]), re.M))
        example = block("GraphDatabase")
        assert f'"{printed["Drivers"]}"' in example
        assert run(example, [sys.executable]).count("Charles") == 1
        assert "Ada" in run(block("martlet shell"))
        with neo4j.GraphDatabase.driver(printed["Drivers"]) as driver:
            driver.execute_query("CREATE (:Before)")
            assert re.search(r"^1 +unreachable", run(block("kill -9")), re.M)
            driver.execute_query("CREATE (:After)")
        assert run(example, [sys.executable]).count("Charles") == 2
        assert run(block("martlet shell")).count("Ada") == 2
        assert "42" in run(f"{printed['Shell']} -c 'RETURN 6 * 7'")
    finally:
        sandbox.close()
