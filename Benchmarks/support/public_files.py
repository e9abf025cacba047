"""Other people's queries and data, which lie beside the clone."""

import argparse
from collections.abc import Iterable
from pathlib import Path

from harness import ROOT

DIRECTORY = Path(ROOT).parent / "shared" / "bench"


class Missing(SystemExit):
    """Ends a benchmark that does not catch it, without a traceback."""

    def __init__(self, paths: list[Path]) -> None:
        listed = "".join(f"\n    {path}" for path in paths)
        super().__init__(f"These public files are missing:{listed}\n`tools/fetch` gets them, into {DIRECTORY}.")


def require(paths: Iterable[Path]) -> None:
    missing = [path for path in paths if not path.is_file()]
    if missing:
        raise Missing(missing)


def add_option(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--bench", type=Path, default=DIRECTORY, help="the directory of the public files")
