"""Each promise through every interface, for every kind of database, server and user.

    IntegrationTests/run matrix [ARGUMENT OF PYTEST ...]
    IntegrationTests/run matrix -k "test_a_rollback and tx-created"

It runs at points that have every pair of values; with MARTLET_POINTS=all at all of them.
MARTLET_WHEEL names a wheel that is packed already.
"""

import sys

from harness import environments, wheel

if "--help" in sys.argv:
    print(__doc__)
    sys.exit(0)
with wheel.installed("python"):
    sys.exit(environments.run_pytest("matrix", sys.argv[1:], "python"))
