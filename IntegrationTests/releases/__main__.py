"""Holds this build to what earlier releases wrote and offered: Tests/Released has a directory for each of them.

    tools/released                          every check on every release
    tools/released backup "store after"     those whose names have one of these words
    tools/released --program PATH --release DIR
    tools/released --record DIR             makes the directory of a new release, in a minute

The release's own program, for clusters of both, is taken from ../shared/released where that is. Prints a line per
check, and at last `released: N passed, M failed`; exits with the number that failed, at most 100.
"""

import sys

from releases import main

sys.exit(main.main(__doc__))
