"""The command line of tools/fetch."""

import argparse
import os
import sys
from collections.abc import Sequence
from pathlib import Path

from .git import FetchError
from .placing import fetch, lacking
from .sources import Source

BESIDE_THE_CLONE = Path(__file__).resolve().parents[3] / "shared"


def main(description: str, sources: Sequence[Source], arguments: Sequence[str]) -> int:
    """Returns the exit code. A source that fails does not keep the others from being fetched."""
    names = list(dict.fromkeys(source.name for source in sources))
    parser = argparse.ArgumentParser(description=description, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("names", nargs="*", metavar="NAME", help=f"of {', '.join(names)}; without one, all")
    parser.add_argument("--into", type=Path, default=BESIDE_THE_CLONE, metavar="DIR", help="in place of ../shared")
    parser.add_argument("--list", action="store_true", help="fetch nothing: show the sources, and which are there")
    options = parser.parse_args(arguments)
    for name in options.names:
        if name not in names:
            parser.error(f"no source is named {name}. There are: {', '.join(names)}")
    directory = options.into.resolve()
    chosen = [source for source in sources if source.name in (options.names or names)]
    if options.list:
        for source in chosen:
            describe(source, directory)
        return 0
    failed = [source.name for source in chosen if not provide(source, directory)]
    if failed:
        print(f"Not fetched: {', '.join(dict.fromkeys(failed))}. Another run fetches only those.", file=sys.stderr)
    return 1 if failed else 0


def title(source: Source) -> str:
    return f"{source.name}: {source.url} at {source.commit[:12]}"


def describe(source: Source, directory: Path) -> None:
    place = directory / os.path.commonpath(list(source.places.values()))
    print(title(source))
    print(f"    licence: {source.licence}")
    print(f"    {'missing' if lacking(source, directory) else 'there'}: {place}")


def provide(source: Source, directory: Path) -> bool:
    """Whether the source's files are there now."""
    if not lacking(source, directory):
        print(f"{title(source)} is there")
        return True
    print(f"{title(source)} is being fetched (licence: {source.licence})", flush=True)
    try:
        fetch(source, directory)
    except (FetchError, OSError) as error:
        print(f"{title(source)} cannot be fetched into {directory}: {error}", file=sys.stderr)
        return False
    return True
