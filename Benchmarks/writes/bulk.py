"""The steps of `bench_bulk`, their rows, and the engines that take them. Every batch is durable."""

import json
import random
import sqlite3
from collections.abc import Callable, Iterable, Iterator
from contextlib import ExitStack
from typing import Any, NamedTuple

import duckdb
import psycopg
import pyarrow
import redis
from support.measuring import settle
from support.servers import start_falkordb, start_martlet, start_postgres
from support.timed_bolt import TimedBolt, query_request


class Row(NamedTuple):
    id: int
    name: str
    n: int
    other: int


class Statement(NamedTuple):
    cypher: str
    # They read the batch from the table `r`.
    sql: list[str]


EACH_ROW = "UNWIND $rows AS r "
BOTH_ENDS = EACH_ROW + "MATCH (a:Item {id: r.id}), (b:Item {id: r.other}) "
INSERT_ITEMS = "INSERT INTO item SELECT id, name, n FROM r"
INSERT_LINKS = "INSERT INTO link SELECT a.id, b.id, r.n FROM r JOIN item a ON a.id = r.id JOIN item b ON b.id = r.other"
STATEMENTS = {
    "create": Statement(EACH_ROW + "CREATE (:Item {id: r.id, name: r.name, n: r.n})", [INSERT_ITEMS]),
    "merge": Statement(
        EACH_ROW + "MERGE (x:Item {id: r.id}) SET x.name = r.name, x.n = r.n",
        [INSERT_ITEMS + " WHERE true ON CONFLICT (id) DO UPDATE SET name = excluded.name, n = excluded.n"],
    ),
    "link": Statement(BOTH_ENDS + "CREATE (a)-[:LINK {n: r.n}]->(b)", [INSERT_LINKS]),
    "merge link": Statement(
        BOTH_ENDS + "MERGE (a)-[l:LINK]->(b) ON CREATE SET l.n = r.n",
        [INSERT_LINKS + " WHERE NOT EXISTS (SELECT 1 FROM link l WHERE l.a = a.id AND l.b = b.id)"],
    ),
    "set all": Statement("MATCH (x:Item) SET x.n = x.n + 1", ["UPDATE item SET n = n + 1"]),
    "delete": Statement(
        EACH_ROW + "MATCH (x:Item {id: r.id}) DETACH DELETE x",
        [
            "DELETE FROM link WHERE a IN (SELECT id FROM r)",
            "DELETE FROM link WHERE b IN (SELECT id FROM r)",
            "DELETE FROM item WHERE id IN (SELECT id FROM r)",
        ],
    ),
    "one transaction": Statement(
        "UNWIND range(1, {count}) AS i CREATE (:Item {id: -i, name: 'item ' + toString(i), n: i})",
        ["INSERT INTO item SELECT -i, 'item ' || i, i FROM {series}"],
    ),
}
# A relationship has an index for each direction, and no foreign keys.
TABLES = """
    CREATE TABLE item (id bigint PRIMARY KEY, name text, n bigint);
    CREATE TABLE link (a bigint, b bigint, n bigint);
    CREATE INDEX a ON link (a);
    CREATE INDEX b ON link (b)"""
CYPHER_SUMS = "MATCH (x:Item) WITH count(x) AS c, sum(x.n) AS s MATCH ()-[l:LINK]->() RETURN c, s, count(l)"
SQL_SUMS = "SELECT count(*), sum(n), (SELECT count(*) FROM link) FROM item"


class Step(NamedTuple):
    name: str
    # A statement that takes no rows has one empty batch.
    batches: list[list[Row]]
    row_count: int

    @property
    def cypher(self) -> str:
        return STATEMENTS[self.name].cypher.replace("{count}", str(self.row_count))

    def maps(self, rows: list[Row]) -> list[dict[str, object]]:
        """The rows with only the keys that the Cypher reads."""
        keys = [key for key in Row._fields if f"r.{key}" in self.cypher]
        return [{key: getattr(row, key) for key in keys} for row in rows]


def draw_steps(size: int, batch_size: int) -> Iterator[Step]:
    """Keys come in random order. Half of what a MERGE is given is there already."""
    chance = random.Random(1)
    key_count = size * 3 // 2
    keys = chance.sample(range(1, 10**12), key_count)
    starts = chance.choices(keys, k=key_count)
    ends = chance.choices(keys, k=key_count)
    links = list(zip(starts, ends))

    def step(name: str, pairs: Iterable[tuple[int, int]]) -> Step:
        rows = [Row(key, f"item {chance.getrandbits(40)}", chance.randrange(1000), other) for key, other in pairs]
        batches = [rows[start : start + batch_size] for start in range(0, len(rows), batch_size)]
        return Step(name, batches, len(rows))

    yield step("create", zip(keys[:size], keys))
    yield step("merge", zip(chance.sample(keys[size // 2 :], size), keys))
    yield step("link", links[:size])
    yield step("merge link", chance.sample(links[size // 2 :], size))
    yield Step("set all", [[]], key_count)
    yield step("delete", zip(chance.sample(keys, size // 2), keys))
    yield Step("one transaction", [[]], size * 5)


class Engine:
    # Empty for an engine that runs in this process.
    pids: list[int] = []

    def prepare(self, step: Step, rows: list[Row]) -> Callable[[], object]:
        """Does the client's share of a batch, and returns a function that does the rest."""
        raise NotImplementedError

    def checkpoint(self) -> None:
        raise NotImplementedError

    def sums(self) -> Iterable[Any]:
        """The count of items, the sum of their `n`, and the count of links."""
        raise NotImplementedError


class Martlet(Engine):
    def __init__(self, stack: ExitStack, directory: str, program: str) -> None:
        server = start_martlet(stack, program, f"{directory}/martlet")
        self.pids = [server.process.pid]
        self.client = TimedBolt(server.bolt)
        self.client.ask("CREATE CONSTRAINT FOR (n:Item) REQUIRE n.id IS UNIQUE")

    def prepare(self, step: Step, rows: list[Row]) -> Callable[[], object]:
        request = query_request(step.cypher, {"rows": step.maps(rows)})
        return lambda: self.client.exchange(request, 2)

    def checkpoint(self) -> None:
        self.client.ask("CALL db.checkpoint()")
        settle(self.pids, 0.5)

    def sums(self) -> Iterable[Any]:
        return self.client.ask(CYPHER_SUMS)[0]


class FalkorDB(Engine):
    """With an index, which does not enforce uniqueness. Its log holds the statements."""

    def __init__(self, stack: ExitStack, directory: str) -> None:
        durable = ["--appendonly", "yes", "--appendfsync", "always", "--auto-aof-rewrite-percentage", "0"]
        address, pid = start_falkordb(stack, directory, durable, ["OMP_THREAD_COUNT", "1"])
        self.pids = [pid]
        self.client = redis.Redis(unix_socket_path=address, socket_timeout=None, protocol=2)
        self.query("CREATE INDEX FOR (n:Item) ON (n.id)")

    def query(self, text: str) -> Any:
        return self.client.execute_command("GRAPH.QUERY", "g", text)

    def prepare(self, step: Step, rows: list[Row]) -> Callable[[], object]:
        literals = []
        for row in step.maps(rows):
            entries = [f"{key}:{json.dumps(value)}" for key, value in row.items()]
            literals.append("{" + ",".join(entries) + "}")
        text = f"CYPHER rows=[{','.join(literals)}] {step.cypher}"
        return lambda: self.query(text)

    def checkpoint(self) -> None:
        pass

    def sums(self) -> Iterable[Any]:
        _, rows, *_ = self.query(CYPHER_SUMS)
        return map(float, rows[0])


def columns(rows: list[Row]) -> dict[str, list[object]]:
    return {key: list(values) for key, values in zip(Row._fields, zip(*rows))}


class SQLEngine(Engine):
    # What makes a batch the table `r`, and the numbers from 1 to a count the column `i`.
    batch_table: str
    series: str
    connection: Any

    def bind(self, rows: list[Row]) -> list[object]:
        """The arguments of `execute` after the text."""
        raise NotImplementedError

    def prepare(self, step: Step, rows: list[Row]) -> Callable[[], object]:
        series = self.series.format(step.row_count)
        texts = [text.format(series=series) for text in STATEMENTS[step.name].sql]
        texts = [text.replace("FROM r", f"FROM {self.batch_table}") for text in texts]
        arguments = self.bind(rows) if rows else []

        def run() -> None:
            self.connection.execute("BEGIN")
            for text in texts:
                self.connection.execute(text, *arguments)
            self.connection.execute("COMMIT")

        return run

    def checkpoint(self) -> None:
        self.connection.execute("CHECKPOINT")

    def sums(self) -> Iterable[Any]:
        return self.connection.execute(SQL_SUMS).fetchall()[0]


class PostgreSQL(SQLEngine):
    """Gets an array for each column."""

    batch_table = (
        "unnest(%(id)b::bigint[], %(name)b::text[], %(n)b::bigint[], %(other)b::bigint[]) r(id, name, n, other)"
    )
    series = "generate_series(1, {}) i"

    def __init__(self, stack: ExitStack, directory: str) -> None:
        port, self.pids = start_postgres(stack, directory, standby_count=0)
        by_index = "-c enable_hashjoin=off -c enable_mergejoin=off"
        self.connection = psycopg.connect(
            host="127.0.0.1", port=port, user="postgres", autocommit=True, options=by_index
        )
        self.connection.execute(TABLES)

    def bind(self, rows: list[Row]) -> list[object]:
        return [columns(rows)]


class SQLite(SQLEngine):
    """Gets JSON."""

    batch_table = "(SELECT value ->> 0 id, value ->> 1 name, value ->> 2 n, value ->> 3 other FROM json_each(?)) r"
    series = "(WITH RECURSIVE s(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM s WHERE i < {}) SELECT i FROM s)"

    def __init__(self, stack: ExitStack, directory: str) -> None:
        self.connection = sqlite3.connect(f"{directory}/sqlite", isolation_level=None)
        for pragma in ("journal_mode = WAL", "synchronous = FULL", "cache_size = -500000"):
            self.connection.execute(f"PRAGMA {pragma}")
        # Only a key of the type `integer` becomes the row id.
        self.connection.executescript(TABLES.replace("id bigint", "id integer"))

    def bind(self, rows: list[Row]) -> list[object]:
        return [[json.dumps(rows)]]

    def checkpoint(self) -> None:
        self.connection.execute("PRAGMA wal_checkpoint")


class DuckDB(SQLEngine):
    """Gets an Arrow table."""

    batch_table = "r"
    series = "generate_series(1, {}) t(i)"

    def __init__(self, stack: ExitStack, directory: str) -> None:
        settings = {"threads": 1, "autoinstall_known_extensions": False}
        self.connection = duckdb.connect(f"{directory}/duckdb", config=settings)
        self.connection.execute("SET enable_progress_bar = false")
        self.connection.execute(TABLES)

    def bind(self, rows: list[Row]) -> list[object]:
        self.connection.register("r", pyarrow.table(columns(rows)))
        return []
