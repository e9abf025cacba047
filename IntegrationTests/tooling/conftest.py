"""Tests of the tools that testing itself needs. They start no server, and reach no network."""

import sys
from pathlib import Path

from harness import ROOT

sys.path += [str(Path(ROOT, "tools")), str(Path(ROOT, "IntegrationTests", "answers"))]
