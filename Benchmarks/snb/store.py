"""Martlet's store of the graph, in a folder of the work directory. Remove the folder to import again."""

import os
import shutil
import subprocess
import tempfile
from collections.abc import Callable, Iterable
from contextlib import ExitStack
from pathlib import Path

import duckdb
from harness import Instance
from support.servers import start_martlet
from support.timed_bolt import TimedBolt

from . import graph


def import_field(name: str, kind: str, has_datetimes: bool) -> str:
    """SQL for a column as `martlet import` wants it."""
    if has_datetimes and name.endswith("Date"):
        return f"strftime(epoch_ms({name}), '%Y-%m-%dT%H:%M:%S.%gZ') AS \"{name}:datetime\""
    return f'{name} AS "{name}:long"' if kind == "BIGINT" else name


def export(tables: duckdb.DuckDBPyConnection, directory: str, has_datetimes: bool) -> list[str]:
    """Writes the CSV files, and returns the importer's options for them."""
    options: list[str] = []

    def write(option: str, name: str, select: str, id_fields: str, properties: dict[str, str]) -> None:
        path = f"{directory}/{len(options) // 2}.csv"
        fields = [id_fields, *(import_field(key, kind, has_datetimes) for key, kind in properties.items())]
        tables.execute(f"COPY (SELECT {', '.join(fields)} FROM ({select})) TO '{path}'")
        options.extend([option, f"{name}={path}"])

    for labels, select in graph.NODES.items():
        write("--nodes", labels, select, '#1 AS ":ID"', graph.columns(tables, select))
    ends = '#1 AS ":START_ID", #2 AS ":END_ID"'
    for part in graph.RELATIONSHIPS:
        write("--relationships", part.type, part.select, ends, graph.properties(tables, part))
    return options


def create_schema(program: str, directory: str, statements: list[str]) -> None:
    with ExitStack() as stack:
        server = start_martlet(stack, program, directory)
        client = TimedBolt(server.bolt)
        for statement in statements:
            client.ask(statement)
        client.ask("CALL db.awaitIndexes(600)")
        # A graceful end leaves everything in a checkpoint.
        server.end()


def unique_ids(labels: Iterable[str]) -> list[str]:
    return [f"CREATE CONSTRAINT FOR (n:{label}) REQUIRE n.id IS UNIQUE" for label in labels]


def ensure_imported(directory: str, program: str, write_files: Callable[[str], list[str]], schema: list[str]) -> None:
    """`write_files` fills a directory with CSV files, and returns the importer's options for them."""
    stamp = Path(directory, "loaded")
    if stamp.exists():
        return
    shutil.rmtree(directory, ignore_errors=True)
    os.makedirs(directory)
    with tempfile.TemporaryDirectory(dir=os.path.dirname(directory)) as files:
        command = [program, "import", "--into", f"{directory}/graph.db", *write_files(files)]
        imported = subprocess.run(command, capture_output=True, text=True)
    if imported.returncode != 0:
        raise SystemExit(f"The import failed:\n{imported.stdout}{imported.stderr}")
    create_schema(program, directory, schema)
    stamp.write_text(imported.stdout)


def ensure_store(work: str, program: str, has_datetimes: bool = False) -> str:
    """Returns the folder. Times are datetimes, or else milliseconds."""

    def write_files(files: str) -> list[str]:
        with graph.open_tables(work) as tables:
            return export(tables, files, has_datetimes)

    directory = f"{work}/martlet-datetimes" if has_datetimes else f"{work}/martlet"
    indexes = [f"CREATE INDEX FOR (n:{label}) ON (n.{key})" for label, key in graph.INDEXES]
    ensure_imported(directory, program, write_files, unique_ids(graph.LABELS_WITH_KEY) + indexes)
    return directory


def _copy_file(source: str, target: str) -> None:
    """Segments never change, so the copies share them."""
    if source.endswith(".seg"):
        os.link(source, target)
    else:
        shutil.copy(source, target)


def serve_copy(stack: ExitStack, directory: str, program: str, thread_count: int) -> Instance:
    """A server on a temporary copy of the store in that folder, with so many threads for a query."""
    copy = stack.enter_context(tempfile.TemporaryDirectory(dir=os.path.dirname(directory)))
    shutil.copytree(f"{directory}/graph.db", f"{copy}/graph.db", copy_function=_copy_file)
    return start_martlet(stack, program, copy, {"martlet.query.parallelism": thread_count})
