"""Loads the generated tables into each engine, and asks it. Every engine has one thread for a query."""

import json
import multiprocessing
import os
import re
import shutil
import struct
import tempfile
import time
from collections.abc import Callable, Iterable
from contextlib import ExitStack
from multiprocessing.connection import Connection
from pathlib import Path
from typing import Any

import duckdb
import numpy as np
from support.servers import start_falkordb, start_martlet
from support.timed_bolt import Refused, Rows, TimedBolt

from . import graph
from .questions import Parameters, Question, used
from .store import ensure_store

Ask = Callable[[str, Parameters], Rows]


def without_comments(cypher: str) -> str:
    without_blocks = re.sub(r"(?s)/\*.*?\*/", "", cypher)
    return re.sub(r"//.*", "", without_blocks)


class Engine:
    pid: int

    def text(self, question: Question) -> str:
        """Its wording of the question. Empty if it has none."""
        raise NotImplementedError

    def ask(self, text: str, parameters: Parameters, limit: float) -> tuple[float, Rows]:
        """Returns the seconds and the rows. Raises Refused, or TimeoutError after `limit` seconds."""
        raise NotImplementedError


class Martlet(Engine):
    """Over Bolt, with the published texts as they are."""

    has_datetimes = False

    def __init__(self, stack: ExitStack, work: str, program: str) -> None:
        directory = self.ensure_store(work, program)
        server = start_martlet(stack, program, directory, {"martlet.query.parallelism": 1})
        self.pid = server.process.pid
        self.client = TimedBolt(server.bolt)

    def ensure_store(self, work: str, program: str) -> str:
        return ensure_store(work, program, self.has_datetimes)

    def text(self, question: Question) -> str:
        return question["cypher"]

    def ask(self, text: str, parameters: Parameters, limit: float) -> tuple[float, Rows]:
        try:
            rows = self.client.ask(text, used(text, parameters), limit)
        except Refused as refusal:
            if re.search("TimedOut|Timeout", str(refusal)):
                raise TimeoutError from refusal
            raise
        return self.client.seconds, rows


class Embedded(Engine):
    """A library in a process of its own, which is replaced when a query takes too long. The time is taken inside."""

    def __init__(self, stack: ExitStack, work: str) -> None:
        self.work = work
        self.start()
        stack.callback(self.stop)

    @classmethod
    def open(cls, work: str) -> Ask:
        raise NotImplementedError

    @classmethod
    def serve(cls, work: str, pipe: Connection) -> None:
        ask = cls.open(work)
        pipe.send(os.getpid())
        while True:
            text, parameters = pipe.recv()
            began = time.perf_counter()
            try:
                rows = ask(text, parameters)
                pipe.send((time.perf_counter() - began, rows))
            except Exception as error:
                pipe.send(Refused(str(error)))

    def start(self) -> None:
        context = multiprocessing.get_context("spawn")
        self.pipe, other_end = context.Pipe()
        self.process = context.Process(target=self.serve, args=(self.work, other_end), daemon=True)
        self.process.start()
        other_end.close()
        self.pid = self.pipe.recv()

    def stop(self) -> None:
        self.process.kill()
        self.process.join()

    def ask(self, text: str, parameters: Parameters, limit: float) -> tuple[float, Rows]:
        self.pipe.send((text, used(text, parameters)))
        try:
            answer = self.pipe.recv() if self.pipe.poll(limit) else TimeoutError()
        except EOFError:
            answer = Refused("the process ended")
        if isinstance(answer, Exception):
            self.stop()
            self.start()
            raise answer
        return answer


class DuckDB(Embedded):
    """Plain tables without indexes."""

    @classmethod
    def open(cls, work: str) -> Ask:
        tables = graph.open_tables(work)
        tables.execute("SET enable_progress_bar = false")
        tables.execute("""CREATE TEMP MACRO circle(p) AS TABLE SELECT b AS id FROM knows WHERE a = p
                          UNION SELECT l.b FROM knows k JOIN knows l ON l.a = k.b WHERE k.a = p AND l.b <> p""")
        return lambda text, parameters: tables.execute(text, parameters).fetchall()

    def text(self, question: Question) -> str:
        return question.get("sql", "")


class Ladybug(Embedded):
    """A node has one label there, so posts and comments are a Message with `isPost`."""

    TYPES = {"BIGINT": "INT64", "VARCHAR": "STRING", "BOOLEAN": "BOOL"}

    @classmethod
    def open(cls, work: str) -> Ask:
        import ladybug

        directory = Path(work, "ladybug")
        stamp = directory / "loaded"
        if not stamp.exists():
            shutil.rmtree(directory, ignore_errors=True)
            directory.mkdir()
        database = ladybug.Database(f"{directory}/db", buffer_pool_size=3 << 30, max_num_threads=1)
        connection = ladybug.Connection(database)
        if not stamp.exists():
            with graph.open_tables(work) as tables:
                cls.load(connection, tables, directory / "part.parquet")
            stamp.touch()

        def ask(text: str, parameters: Parameters) -> Rows:
            # Its planner does better with values than with parameters.
            with_values = re.sub(r"\$(\w+)", lambda match: json.dumps(parameters[match[1]]), text)
            return connection.execute(with_values).get_all()

        return ask

    @classmethod
    def load(cls, connection: Any, tables: duckdb.DuckDBPyConnection, scratch_file: Path) -> None:
        def copy(table: str, select: str, options: str = "") -> None:
            tables.execute(f"COPY ({select}) TO '{scratch_file}'")
            connection.execute(f"COPY {table} FROM '{scratch_file}' {options}")
            scratch_file.unlink()

        nodes = {labels.split(":")[0]: select for labels, select in graph.NODES.items() if "Message" not in labels}
        nodes["Message"] = f"SELECT isPost, {graph.MESSAGE_PROPERTIES} FROM message"
        for label, select in nodes.items():
            fields = [f"{key} {cls.TYPES[kind]}" for key, kind in graph.columns(tables, select).items()]
            connection.execute(f"CREATE NODE TABLE {label}({', '.join(fields)}, PRIMARY KEY (id))")
            copy(label, select)
        for part in graph.RELATIONSHIPS:
            same_type = [other for other in graph.RELATIONSHIPS if other.type == part.type]
            fields = [f"FROM {other.start_label} TO {other.end_label}" for other in same_type]
            fields += [f"{key} INT64" for key in graph.properties(tables, part)]
            connection.execute(f"CREATE REL TABLE IF NOT EXISTS {part.type}({', '.join(fields)})")
            copy(part.type, part.select, f"(from='{part.start_label}', to='{part.end_label}')")
        connection.execute("CHECKPOINT")

    def text(self, question: Question) -> str:
        text = question.get("ladybug", without_comments(question["cypher"]))
        text = text.replace(":Post)", ":Message {isPost: true})")
        text = text.replace(":Comment)", ":Message {isPost: false})")
        return re.sub(r"toInteger\(([\w.]+)\)", r"\1", text)


class FalkorDB(Engine):
    """A server on a socket file, with the published texts. It is loaded anew for each run."""

    # The types of values in the format of GRAPH.BULK.
    BULK_NULL, BULK_STRING, BULK_INTEGER = 0, 3, 4
    # Those in a compact answer.
    BOOLEAN, FLOAT, LIST = 4, 5, 6
    NODES_AT_ONCE = 200_000

    def __init__(self, stack: ExitStack, work: str) -> None:
        import redis

        directory = stack.enter_context(tempfile.TemporaryDirectory())
        settings = ["THREAD_COUNT", "1", "OMP_THREAD_COUNT", "1", "QUERY_MEM_CAPACITY", str(1 << 30)]
        address, self.pid = start_falkordb(stack, directory, [], settings)
        client = redis.Redis(unix_socket_path=address, decode_responses=True, socket_timeout=None, protocol=2)
        self.send = client.execute_command
        self.error_type = redis.ResponseError
        with graph.open_tables(work) as tables:
            ids = self.load_nodes(tables)
            self.load_relationships(tables, ids)
        self.create_indexes()

    @staticmethod
    def bulk_header(name: str, keys: Iterable[str]) -> bytes:
        encoded = [key.encode() + b"\0" for key in keys]
        return name.encode() + struct.pack("=xI", len(encoded)) + b"".join(encoded)

    def bulk_value(self, value: int | str | None) -> bytes:
        if value is None:
            return bytes([self.BULK_NULL])
        if isinstance(value, int):
            return struct.pack("=Bq", self.BULK_INTEGER, value)
        return bytes([self.BULK_STRING]) + value.encode() + b"\0"

    def load_nodes(self, tables: duckdb.DuckDBPyConnection) -> list[int]:
        """Returns the ids in the order in which FalkorDB has numbered the nodes."""
        ids: list[int] = []
        for labels, select in graph.NODES.items():
            header = self.bulk_header(labels, graph.columns(tables, select))
            tables.execute(select)
            while rows := tables.fetchmany(self.NODES_AT_ONCE):
                body = b"".join([self.bulk_value(value) for row in rows for value in row])
                begin = [] if ids else ["BEGIN"]
                self.send("GRAPH.BULK", "g", *begin, len(rows), 0, 1, 0, header + body)
                ids += [row[0] for row in rows]
        return ids

    def load_relationships(self, tables: duckdb.DuckDBPyConnection, ids: list[int]) -> None:
        numbers = np.argsort(ids)
        sorted_ids = np.sort(ids)
        for part in graph.RELATIONSHIPS:
            starts, ends, *properties = tables.execute(part.select).fetchnumpy().values()
            fields = [numbers[np.searchsorted(sorted_ids, column)] for column in (starts, ends)]
            for values in properties:
                fields += [np.full(len(values), self.BULK_INTEGER, "u1"), values]
            header = self.bulk_header(part.type, graph.properties(tables, part))
            self.send("GRAPH.BULK", "g", 0, len(starts), 0, 1, header + np.rec.fromarrays(fields).tobytes())

    def create_indexes(self) -> None:
        keys = [(label, "id") for label in graph.LABELS_WITH_KEY]
        for label, key in keys + graph.INDEXES:
            self.send("GRAPH.QUERY", "g", f"CREATE INDEX FOR (n:{label}) ON (n.{key})")
        while True:
            _, states, *_ = self.send("GRAPH.QUERY", "g", "CALL db.indexes() YIELD status")
            if all(state == ["OPERATIONAL"] for state in states):
                return
            time.sleep(1)

    def text(self, question: Question) -> str:
        return question.get("falkordb", without_comments(question["cypher"]))

    def decode(self, kind: int, value: Any) -> Any:
        if kind == self.LIST:
            return [self.decode(*element) for element in value]
        if kind == self.FLOAT:
            return float(value)
        if kind == self.BOOLEAN:
            return value == "true"
        return value

    def ask(self, text: str, parameters: Parameters, limit: float) -> tuple[float, Rows]:
        values = " ".join(f"{name}={json.dumps(value)}" for name, value in used(text, parameters).items())
        query = f"CYPHER {values} {text}"
        began = time.perf_counter()
        try:
            answer = self.send("GRAPH.RO_QUERY", "g", query, "TIMEOUT", int(limit * 1000), "--compact")
        except self.error_type as error:
            if "timed out" in str(error):
                raise TimeoutError from error
            raise Refused(str(error)) from error
        seconds = time.perf_counter() - began
        return seconds, [self.decode(self.LIST, row) for row in answer[1]]


Peers = dict[str, Callable[[ExitStack, str], Engine]]
PEERS: Peers = {"DuckDB": DuckDB, "Ladybug": Ladybug, "FalkorDB": FalkorDB}
