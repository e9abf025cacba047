"""The Python package of this build, as its users get it."""

import contextlib
import fcntl
import os
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path

from . import environments
from .servers import ROOT

PACKED: Path = environments.HOME / "wheel"
INPUTS: list[str] = [
    ".build/release/martlet",
    ".build/release/libMartletC.so",
    "README.md",
    "pyproject.toml",
    "python/**/*",
    "tools/generate/licences",
    "tools/wheel",
]


def packed() -> Path:
    """Packs it, unless nothing has changed since the last time. Suites may call this concurrently."""
    files = sorted(file for pattern in INPUTS for file in Path(ROOT).glob(pattern))
    inputs = "".join(f"{file} {file.stat().st_mtime_ns}\n" for file in files)
    stamp = PACKED / "inputs"
    PACKED.mkdir(parents=True, exist_ok=True)
    with open(PACKED / "lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not stamp.exists() or stamp.read_text() != inputs:
            subprocess.run([f"{ROOT}/tools/wheel", PACKED], check=True, stdout=subprocess.DEVNULL)
            stamp.write_text(inputs)
        [wheel] = PACKED.glob("martlet-*.whl")
    return wheel


@contextlib.contextmanager
def installed(group: str) -> Iterator[None]:
    """Meanwhile the interpreter of this group imports it from outside the checkout, and MARTLET_WHEEL names the file."""
    wheel = os.path.abspath(os.environ.get("MARTLET_WHEEL") or packed())
    with tempfile.TemporaryDirectory(prefix="martlet-python.") as directory:
        site = f"{directory}/site"
        uv = Path(environments.installer()).with_name("uv")
        install = ["pip", "install", "-q", "--no-cache", "--no-index", "--target", site, wheel]
        subprocess.run([uv, *install, "--python", environments.python_for(group)], check=True)
        os.environ["MARTLET_WHEEL"] = wheel
        os.environ["PYTHONPATH"] = os.pathsep.join([site, os.environ["PYTHONPATH"]])
        yield
