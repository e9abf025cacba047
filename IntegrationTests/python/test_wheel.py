"""The wheel as a user meets it: installed by pip into a new virtual environment."""

import os
import re
import signal
import subprocess
import sys
import zipfile
from pathlib import Path

import martlet
import pyarrow
import pytest
from harness import ROOT
from harness.shared import SHARED, missing
from manual.markdown import Page

HERE = Path(__file__).parent
MANUAL = SHARED / "manual"
WHEEL = os.environ["MARTLET_WHEEL"]


class Environment:
    """Without Swift on the PATH, and without this run's packages."""

    def __init__(self, directory):
        self.directory = directory
        self.variables = {"PATH": f"{directory}/venv/bin:/usr/bin:/bin", "LC_ALL": "C.UTF-8", "HOME": str(directory)}
        subprocess.run([sys.executable, "-m", "venv", directory / "venv"], check=True)

    def run(self, *command, may_fail=False, **variables):
        done = subprocess.run(
            command, cwd=self.directory, env=self.variables | variables, capture_output=True, text=True
        )
        assert may_fail or done.returncode == 0, done.stdout + done.stderr
        return done.stdout


@pytest.fixture(scope="module")
def bare(tmp_path_factory):
    environment = Environment(tmp_path_factory.mktemp("bare"))
    environment.run("pip", "install", "--no-index", WHEEL)
    return environment


def quick_start():
    blocks = Page("README.md", Path(ROOT, "README.md").read_text()).blocks
    return next(block.text for block in blocks if block.text.startswith("import martlet"))


def test_the_quick_start_runs_without_any_other_package(bare):
    assert bare.run("python", "-c", quick_start()) == "Ada knows Charles\n"
    script = (
        "import martlet\ntry: martlet.open().query('RETURN 1').to_arrow()\nexcept ImportError as error: print(error)"
    )
    assert "pip install 'martlet[arrow]'" in bare.run("python", "-c", script)


@pytest.mark.skipif(not MANUAL.exists(), reason=missing(MANUAL))
def test_the_examples_of_the_neo4j_manual_run(bare):
    lines = bare.run("python", HERE / "manual_examples.py", MANUAL).splitlines()
    assert lines == ["Hello graphy world!", str(list(range(100, 1200, 100))), "80"]


def test_it_needs_only_libraries_that_every_linux_has(bare):
    everywhere = r"lib(c|m|z|gcc_s|stdc\+\+)\.so"
    package = next(bare.directory.glob("venv/lib/*/site-packages/martlet"))
    for file in ("_native.abi3.so", "bin/martlet"):
        for name, path in re.findall(r"(\S+) => (\S+)", bare.run("ldd", package / file)):
            assert re.match(everywhere, name) or path.startswith(str(bare.directory)), name
    names = zipfile.ZipFile(WHEEL).namelist()
    assert {"martlet/py.typed", "martlet/include/martlet.h", "martlet/licenses/libssl3.txt"} <= set(names)
    assert "manylinux" in WHEEL and os.path.getsize(WHEEL) < 50_000_000


def test_a_cluster_from_the_wheel_loses_its_master(bare):
    """The program is the bare environment's. Only the driver comes from this run's."""
    output = bare.run("martlet", "cluster", "run", "--free-ports", "--no-proxy", "--detach", "--dir", "cluster")
    try:
        addresses = re.findall(r"(?m)^\d+ .*http://(\S+)/", output)

        def master(asked):
            status = bare.run("martlet", "cluster", "status", "--from", asked, may_fail=True)
            return int(re.search(r"(?m)^(\d+) +master", status)[1])

        first = master(addresses[0])

        def kill_master(table, done_count):
            if done_count == 500:
                os.kill(int((bare.directory / f"cluster/member{first}/pid").read_text()), signal.SIGKILL)

        with martlet.connect(re.search(r"neo4j://\S+", output)[0]) as db:
            db.load(
                martlet.Nodes(pyarrow.table({"id": range(1000)}), "N", key="id"), batch_size=100, progress=kill_master
            )
            counts = db.query("MATCH (n:N) RETURN count(n), count(DISTINCT n.id)", read_only_=True).single()
        assert counts == (1000, 1000)
        assert master(addresses[first % 3]) != first
    finally:
        bare.run("martlet", "cluster", "stop", "--dir", "cluster")


def test_the_fixtures_give_each_test_a_fresh_database(tmp_path):
    (tmp_path / "test_application.py").write_text("""
import os, neo4j, pytest

@pytest.mark.parametrize("turn", [1, 2])
def test_application(martlet_uri, martlet_driver, martlet_database, turn):
    login = os.environ["NEO4J_USERNAME"], os.environ["NEO4J_PASSWORD"]
    with neo4j.GraphDatabase.driver(os.environ["NEO4J_URI"], auth=login, telemetry_disabled=True) as driver:
        driver.execute_query("CREATE (:Person)", database_=os.environ["NEO4J_DATABASE"])
    assert martlet_driver.execute_query("MATCH (n) RETURN count(n)").records[0][0] == 1
    assert martlet_database.query("MATCH (n) RETURN count(n)").value() == 1
""")
    variables = {name: value for name, value in os.environ.items() if name != "PYTEST_DISABLE_PLUGIN_AUTOLOAD"}
    done = subprocess.run(
        [sys.executable, "-m", "pytest", "-q"], cwd=tmp_path, env=variables, capture_output=True, text=True
    )
    assert "2 passed" in done.stdout, done.stdout


def test_the_page_of_the_manual_runs_and_prints_what_it_shows(tmp_path, monkeypatch, capfd):
    page = Page("python.md", Path(ROOT, "docs/using/python.md").read_text())
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("PATH", os.environ["PYTHONPATH"].split(os.pathsep)[0] + "/bin", prepend=os.pathsep)
    names = {}
    for block in page.blocks:
        if block.language == "python" and block.reason is None:
            exec(compile("\n" * (block.line - 1) + block.text, page.path, "exec"), names)
        elif block.language == "sh" and "IntegrationTests/run python" in (block.reason or ""):
            subprocess.run(["bash", "-ec", block.text], check=True)
        else:
            continue
        printed = capfd.readouterr().out
        if answer := page.answer_to(block):
            assert printed == answer.text, f"line {block.line}"


@pytest.mark.skipif(not os.environ.get("MARTLET_FROM_GIT"), reason="builds everything anew: make soak runs it")
def test_pip_installs_a_git_url(tmp_path):
    environment = Environment(tmp_path)
    variables = {name: value for name, value in os.environ.items() if not name.startswith(("MARTLET_", "PYTHON"))}
    environment.run(tmp_path / "venv/bin/pip", "install", f"git+file://{ROOT}", **variables)
    assert environment.run("python", "-c", quick_start()) == "Ada knows Charles\n"
    assert environment.run("martlet", "--version").startswith("0.")
