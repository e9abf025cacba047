"""Runs this directory by pytest, against one server that its tests share."""

import os
import sys

from harness import Instance, temporary
from harness.environments import run_pytest

with temporary(Instance) as server:
    os.environ["MARTLET_BOLT"] = server.bolt_address
    code = run_pytest("drivers", sys.argv[1:], "driver-5" if os.environ.get("MARTLET_DRIVER") == "5" else "default")
sys.exit(code)
