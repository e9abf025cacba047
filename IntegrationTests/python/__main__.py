"""Packs the wheel from .build/release, installs it outside the checkout, and runs pytest on it.

    IntegrationTests/run python [--spark] [ARGUMENT OF PYTEST ...]

With --spark only the data source for Spark is tested, which needs Java 17 or later.
MARTLET_WHEEL names a wheel that is packed already. MARTLET_ROUNDS is the number of random examples for each property.
MARTLET_FROM_GIT=1 also lets pip install the last commit from a git URL, which builds it from the start.
"""

import sys
from pathlib import Path

from harness import environments, wheel


def main(arguments: list[str]) -> int:
    if "--help" in arguments:
        print(__doc__)
        return 0
    group = "spark" if "--spark" in arguments else "python"
    with wheel.installed(group):
        chosen = [argument for argument in arguments if argument != "--spark"]
        if group == "spark":
            return environments.run_pytest("python/spark", chosen, group)
        return environments.run_pytest("python", [f"--ignore={Path(__file__).parent / 'spark'}", *chosen], group)


sys.exit(main(sys.argv[1:]))
