"""The Python packages of the benchmarks, in the versions that were measured."""

import os
import subprocess
import sys
from pathlib import Path

from harness import ROOT, environments

DUCKDB = "duckdb==2.0.1"
LADYBUG = "ladybug==0.22.0"
NUMPY = "numpy==2.4.6"
PYARROW = "pyarrow==26.0.1"

# Each is a virtual environment below .build/python.
GROUPS = {
    "social": [NUMPY],
    "storage": [NUMPY, "kuzu==0.11.3"],
    "queries": [DUCKDB, NUMPY, "igraph==1.0.0"],
    "peers": [DUCKDB, LADYBUG, NUMPY, PYARROW, "falkordb-bin==1.4.1", "psycopg[binary]==3.3.10", "redis==8.2.1"],
    "tpch": [DUCKDB, NUMPY, PYARROW, "tpchgen-cli==4.0.0"],
    "python": [DUCKDB, LADYBUG, NUMPY, PYARROW, "pandas==3.1.2"],
}


def python_for(group: str) -> str:
    """An interpreter with the packages of the group. The first call installs them."""
    return environments.python_with(GROUPS[group], f"bench-{group}")


def enter(group: str) -> None:
    """Restarts this script with the packages of the group, unless it has them already."""
    environments.enter(python_for(group))


def enter_with_wheel(group: str) -> None:
    """The same, with Martlet's wheel too. That is installed each time, since it changes while its version stays."""
    python = python_for(group)
    if sys.executable == python:
        return
    wheel = os.environ.get("MARTLET_WHEEL") or next(Path(ROOT, ".build", "wheel").glob("martlet-*.whl"), None)
    if not wheel:
        sys.exit("There is no wheel in .build/wheel: `make wheel` builds it.")
    uv = Path(environments.installer()).with_name("uv")
    options = ["-q", "--no-cache", "--no-index", "--reinstall", "--compile-bytecode", "--python", python]
    subprocess.run([uv, "pip", "install", *options, wheel], check=True)
    environments.enter(python)
