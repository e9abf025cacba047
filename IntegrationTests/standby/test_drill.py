"""Runs drill.py, which needs a process of its own for its namespaces. It is part of `make soak`."""

import subprocess
import sys
from pathlib import Path

import pytest

NO_NAMESPACES = 77


def test_a_region_is_lost(tmp_path):
    script = Path(__file__).with_name("drill.py")
    done = subprocess.run([sys.executable, script, tmp_path], capture_output=True, text=True, timeout=600)
    if done.returncode == NO_NAMESPACES:
        pytest.skip("this machine allows no network namespaces")
    assert done.returncode == 0, done.stdout + done.stderr
