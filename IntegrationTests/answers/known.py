"""The list of known differences, which may only shrink.

A line `[NAME]` begins the entries of a recording. An entry is a scenario's id and a kind of difference. A scenario whose
steps differ in several ways has an entry for each kind.
"""

from collections import defaultdict
from pathlib import Path
from typing import NamedTuple

from differences import KINDS

PATH = Path(__file__).with_name("known-differences.txt")
PATH_IN_MODE: Path = PATH.with_name("differences-in-mode.txt")
LISTABLE = set(KINDS) - {"ended"}


class Entry(NamedTuple):
    recording: str
    scenario: str
    kind: str


def lines_with_entries(path):
    """Each line, with its entry or None."""
    recording = None
    for number, line in enumerate(path.read_text().splitlines(), 1):
        if line.startswith("["):
            recording = line.strip("[]")
        if not line or line.startswith(("#", "[")):
            yield line, None
            continue
        scenario, _, kind = line.rpartition(" ")
        if recording is None or not scenario or kind not in LISTABLE:
            raise SystemExit(f"{path}:{number}: expected an id and one of {', '.join(sorted(LISTABLE))}, not {line!r}")
        yield line, Entry(recording, scenario, kind)


def read(path=PATH):
    """The listed kinds, by recording and by scenario."""
    kinds = defaultdict(dict)
    for _, entry in lines_with_entries(path):
        if entry:
            kinds[entry.recording].setdefault(entry.scenario, set()).add(entry.kind)
    return kinds


def remove(entries, path=PATH):
    kept = [line for line, entry in lines_with_entries(path) if entry not in entries]
    path.write_text("\n".join(kept) + "\n")


def mended(found, listed):
    """The listed kinds of a scenario that may leave the list. A difference that has changed its kind is not mended."""
    return listed - found - {"lenient"} if found <= listed else set()


def objection(found, listed):
    """Why a scenario with differences of these kinds fails, or None."""
    if found == listed:
        return None
    if "ended" in found:
        return "the server ended or hung"
    if "lenient" in listed - found:
        return "a release has accepted this, so it must stay lenient"
    if not listed:
        return f"a new difference ({in_words(found)})"
    if found - listed:
        return f"listed as {in_words(listed)}, but now {in_words(found)}"
    return f"the difference {in_words(listed - found)} is gone, and --shrink removes it from the list"


def in_words(kinds):
    return " and ".join(sorted(kinds, key=KINDS.index))
