"""The directory beside the clone with other people's files, and how a suite says that it lacks one."""

from pathlib import Path

from .servers import ROOT

SHARED = Path(ROOT).parent / "shared"


def missing(path: Path) -> str:
    """The reason for a skipped test, by which tools/testing/skips.py finds the remedy."""
    return f"../shared/{path.relative_to(SHARED)} is missing"


def report_skipped(count: int, reason: str) -> None:
    """Prints the line that pytest prints for skipped tests."""
    print(f"SKIPPED [{count}] {reason}", flush=True)
