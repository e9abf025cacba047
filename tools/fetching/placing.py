"""Puts the files of a source in their places. Each appears whole or not at all, and none is overwritten."""

import os
import tempfile
from pathlib import Path

from .git import FetchError, check_out
from .sources import Source


def is_there(place: Path) -> bool:
    # The benchmarks also read compressed tables.
    return os.path.lexists(place) or os.path.lexists(f"{place}.zst")


def lacking(source: Source, directory: Path) -> dict[str, Path]:
    """The source's paths whose places are empty."""
    places = {path: directory / place for path, place in source.places.items()}
    return {path: place for path, place in places.items() if not is_there(place)}


def fetch(source: Source, directory: Path) -> None:
    places = lacking(source, directory)
    if not places:
        return
    directory.mkdir(parents=True, exist_ok=True)
    # Within the directory, so that a rename can move the files.
    with tempfile.TemporaryDirectory(prefix=".fetch.", dir=directory) as scratch:
        tree = check_out(source.url, source.commit, places, Path(scratch))
        moves = [(only_match(tree, path), place) for path, place in places.items()]
        for fetched, place in moves:
            place.parent.mkdir(parents=True, exist_ok=True)
            # It may have come during the download.
            if not is_there(place):
                fetched.rename(place)


def only_match(tree: Path, path: str) -> Path:
    matches = list(tree.glob(path))
    if len(matches) != 1:
        raise FetchError(f"the commit has {len(matches) or 'no'} files at {path}")
    return matches[0]
