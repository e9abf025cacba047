#!/usr/bin/env python3
"""Holds this build to what earlier releases wrote and offered: Tests/Released has a directory for each of them.

    tools/released                          every check on every release
    tools/released backup "store after"     those whose names have one of these words
    tools/released --program PATH --release DIR
    tools/released --record DIR             makes the directory of a new release, in a minute

The release's own program, for clusters of both, is taken from ../shared/released where that is. Prints a line per
check, and at last `released: N passed, M failed`; exits with the number that failed, at most 100.
"""

import os
import sys

sys.dont_write_bytecode = True
HERE = os.path.dirname(os.path.abspath(__file__))
sys.path[:0] = [HERE, os.path.join(os.path.dirname(HERE), "Tests", "Released")]
from checks import main  # noqa: E402

sys.exit(main.main(__doc__))
