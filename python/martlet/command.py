"""The command `martlet` of the wheel: the server program, and beside its commands `martlet parquet`."""

from __future__ import annotations

import argparse
import os
import signal
import sys
import time
from typing import NoReturn

from . import Database, Error, connect, parquet
from . import open as open_database
from .tables import End, Nodes, Relationships

PROGRAM: str = os.path.join(os.path.dirname(__file__), "bin", "martlet")

_DATABASE: str = "the directory of a store, or an address such as neo4j://host:7687"


def main() -> int:
    arguments = sys.argv[1:]
    if arguments[:1] != ["parquet"]:
        _become_program(arguments)
    options = _parser().parse_args(arguments[1:])
    try:
        options.run(options)
    except (Error, OSError, ValueError, TypeError, ImportError) as error:
        print(f"martlet parquet: {error}", file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        return 128 + signal.SIGINT
    return 0


def _become_program(arguments: list[str]) -> NoReturn:
    if arguments in (["--help"], ["-h"], ["help"]):
        print("This is the Python package's martlet. It also has `martlet parquet`.\n", flush=True)
    # Python ignores these, and the program would inherit that.
    for number in (signal.SIGPIPE, signal.SIGXFSZ):
        signal.signal(number, signal.SIG_DFL)
    os.execv(PROGRAM, ["martlet", *arguments])


def _parser() -> argparse.ArgumentParser:
    login = "A server's user and password are read from NEO4J_USERNAME and NEO4J_PASSWORD."
    parser = argparse.ArgumentParser(
        prog="martlet parquet", description="Reads and writes Parquet files.", epilog=login
    )
    commands = parser.add_subparsers(required=True, metavar="COMMAND")

    def command(name: str, summary: str, *, has_database: bool = True) -> argparse.ArgumentParser:
        added = commands.add_parser(name, help=summary, description=summary, epilog=login if has_database else None)
        if has_database:
            added.add_argument("database", metavar="DATABASE", help=_DATABASE)
            added.add_argument("--database", dest="name", help="one of a server's databases")
        return added

    query = command("query", "write the rows of a statement into a file")
    query.add_argument("statement", metavar="CYPHER")
    query.add_argument("file", metavar="FILE")
    query.set_defaults(run=_query)

    export = command("export", "write the whole graph into a new directory")
    export.add_argument("directory", metavar="DIRECTORY")
    export.set_defaults(run=_export)

    restore = command("import", "make a new store of such a directory", has_database=False)
    restore.add_argument("directory", metavar="DIRECTORY")
    restore.add_argument("store", metavar="STORE")
    restore.set_defaults(run=_import)

    nodes = command("nodes", "load a file of nodes")
    nodes.add_argument("file", metavar="FILE")
    nodes.add_argument("--label", action="append", required=True, help="may be repeated")
    nodes.add_argument("--key", metavar="COLUMN", help="a row changes the node with its key, if there is one")
    nodes.set_defaults(run=lambda given: _load(given, Nodes(given.file, given.label, key=given.key)))

    links = command("relationships", "load a file of relationships")
    links.add_argument("file", metavar="FILE")
    links.add_argument("--type", required=True)
    for name in ("--start", "--end"):
        links.add_argument(name, nargs=3, required=True, metavar=("LABEL", "KEY", "COLUMN"))
    links.add_argument(
        "--key", nargs="*", metavar="COLUMN", help="a row changes the one with its ends and these values"
    )
    links.set_defaults(run=_load_relationships)
    return parser


def _database(options: argparse.Namespace, *, must_exist: bool) -> Database:
    if "://" in options.database:
        password = os.environ.get("NEO4J_PASSWORD")
        auth = password and (os.environ.get("NEO4J_USERNAME", "neo4j"), password)
        return connect(options.database, auth=auth or None, database=options.name)
    if options.name:
        raise ValueError("--database is for a server: a directory holds one database")
    return open_database(options.database, read_only=must_exist)


class _Report:
    """Prints how far each table is: at most once a second, and at its end."""

    def __init__(self) -> None:
        self._unprinted: tuple[object, int] | None = None
        self._printed_at = time.monotonic()

    def __call__(self, table: Nodes | Relationships, row_count: int) -> None:
        if self._unprinted and self._unprinted[0] is not table:
            self.flush()
        self._unprinted = (table, row_count)
        if time.monotonic() - self._printed_at >= 1:
            self.flush()

    def flush(self) -> None:
        if self._unprinted:
            print("{}: {:,} rows".format(*self._unprinted), flush=True)
        self._unprinted = None
        self._printed_at = time.monotonic()

    def __enter__(self) -> _Report:
        return self

    def __exit__(self, *_: object) -> None:
        self.flush()


def _query(options: argparse.Namespace) -> None:
    with _database(options, must_exist=True) as database:
        print(f"{options.file}: {parquet.write(database, options.file, options.statement):,} rows")


def _export(options: argparse.Namespace) -> None:
    with _database(options, must_exist=True) as database, _Report() as report:
        parquet.export_graph(database, options.directory, progress=report)


def _import(options: argparse.Namespace) -> None:
    with _Report() as report:
        parquet.import_graph(options.directory, options.store, progress=report).close()


def _load_relationships(options: argparse.Namespace) -> None:
    start, end = End(*options.start), End(*options.end)
    _load(options, Relationships(options.file, options.type, start=start, end=end, key=options.key))


def _load(options: argparse.Namespace, table: Nodes | Relationships) -> None:
    if not os.path.exists(table.data):
        raise FileNotFoundError(f"{table.data} is not there")
    with _database(options, must_exist=False) as database, _Report() as report:
        database.load(table, progress=report)
