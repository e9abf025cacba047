"""Virtual environments with the packages of pyproject.toml, and pytest within them."""

import fcntl
import os
import re
import subprocess
import sys
import tempfile
import tomllib
from collections.abc import Sequence
from pathlib import Path

from .servers import ROOT

PROJECT = Path(ROOT, "IntegrationTests")
HOME = Path(ROOT, ".build", "python")
GROUPS = tomllib.loads((PROJECT / "pyproject.toml").read_text())["dependency-groups"]
# Only `make test-apps` needs these groups.
LARGE = {"cartography", "cognee", "graphdatascience", "graphio", "graphrag", "memory", "retrieval", "spark"}
# Clients bring a hundred packages with them, which pip needs minutes for.
INSTALLER = ["uv==0.13.15", "setuptools==83.0.0"]
# Indirect dependencies are those of this day.
DAY = "2026-12-20"


def _run(*command: str | Path) -> None:
    done = subprocess.run(command, capture_output=True, text=True, env=os.environ | {"UV_CACHE_DIR": f"{HOME}/cache"})
    if done.returncode != 0:
        sys.exit(f"{' '.join(map(str, command))}:\n{done.stdout[-2000:]}{done.stderr[-4000:]}")


def python_with(packages: list[str], name: str) -> str:
    """The interpreter of the environment `name`, which has these packages. Suites may call this concurrently."""
    python, stamp = HOME / name / "bin" / "python", HOME / name / "packages"
    wanted = "\n".join([DAY, *packages])
    HOME.mkdir(parents=True, exist_ok=True)
    with open(HOME / f"{name}.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if stamp.exists() and stamp.read_text() == wanted:
            return str(python)
        if packages == INSTALLER:
            _run(sys.executable, "-m", "venv", "--clear", HOME / name)
            _run(python, "-m", "pip", "install", "-q", *packages)
        else:
            uv = Path(installer()).with_name("uv")
            _run(uv, "venv", "-q", "--clear", "--python", sys.executable, HOME / name)
            _run(uv, "pip", "install", "-q", "--python", python, "--exclude-newer", DAY, *packages)
        stamp.write_text(wanted)
    return str(python)


def installer() -> str:
    """An interpreter with pip and uv."""
    return python_with(INSTALLER, "installer")


def python_for(group: str = "default") -> str:
    return python_with(GROUPS[group], group)


def enter(python: str) -> None:
    """Restarts this script with that interpreter, unless it runs with it already."""
    if sys.executable != python:
        os.execv(python, [python, *sys.argv])


def run_pytest(suite: str, arguments: Sequence[str], group: str = "default") -> int:
    """Ends with the line that tools/test reads. Returns the exit code."""
    command = [
        python_for(group),
        "-m",
        "pytest",
        "-q",
        "-rfEs",
        "--tb=short",
        "-p",
        "no:cacheprovider",
        "--durations=8",
    ]
    # No suite uses a plugin, and that of schemathesis takes seconds to load.
    environment = os.environ | {"PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}
    last = ""
    with tempfile.TemporaryDirectory(prefix="martlet-pytest.") as directory:
        command += [str(PROJECT / suite), *arguments]
        with subprocess.Popen(command, stdout=subprocess.PIPE, text=True, cwd=directory, env=environment) as process:
            for line in process.stdout or ():
                print(line, end="", flush=True)
                last = line if re.search(r" in \d+\.\d+s", line) else last
    counts = {word: int(count) for count, word in re.findall(r"(\d+) (passed|failed|error|skipped)", last)}
    failed = max(counts.get("failed", 0) + counts.get("error", 0), int(process.returncode != 0))
    print(f"{suite}: {counts.get('passed', 0)} passed, {failed} failed, {counts.get('skipped', 0)} skipped")
    return min(failed, 100)
