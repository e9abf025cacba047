"""The engines that Benchmarks/bench_questions asks, each in one thread, with its data on disk: class names below are their names.

An engine is made with an empty directory of its own and the directory of the CSV files. `ask` gives nanoseconds and rows, as
the engine's users get them. A class attribute `languages` names the keys of Benchmarks/questions.toml that it understands, the
best one first.
"""

import csv
import json
import os
import re
import struct
import subprocess
import time

from harness.bolt import BoltClient

USED = re.compile(r"\$(\w+)")


def used(text, parameters):
    """SQL engines refuse parameters that a text does not use."""
    return {name: parameters[name] for name in USED.findall(text)}


clock = time.perf_counter_ns


def timed(call):
    before = clock()
    rows = call()
    return clock() - before, rows


def start(command, place, *forms):
    """The process, and what was found of each form in what it prints: it is ready then."""
    with open(f"{place}/log", "w") as log:
        process = subprocess.Popen(command, stdout=log, stderr=log)
    while True:
        ended = process.poll() is not None
        with open(f"{place}/log") as log:
            text = log.read()
        found = [re.search(form, text, re.MULTILINE) for form in forms]
        if all(found):
            return process, found
        if ended:
            raise RuntimeError(f"{command[0]} has ended:\n{text[-2000:]}")
        time.sleep(0.01)


class Piped:
    """A program of ours that gets a line for each question, and answers with a line of JSON: nanoseconds and rows."""

    def start(self, command):
        self.server = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)

    def exchange(self, line):
        print(line, file=self.server.stdin, flush=True)
        answer = json.loads(self.server.stdout.readline())
        if isinstance(answer, str):
            raise RuntimeError(answer)
        return answer


class Martlet(Piped):
    """The library within a program, as the peers are."""

    languages = ("martlet", "cypher")
    programs = "."
    threads = 1

    def __init__(self, place, data):
        store = os.path.join(place, "graph.db")
        with open(f"{data}/people.csv") as source, open(f"{place}/people.csv", "w") as target:
            next(source)
            target.write(":ID,id:long,name,age:int,gender,region,joined:int,score:double\n")
            target.writelines(f"{line[: line.index(',')]},{line}" for line in source)
        with open(f"{data}/friends.csv") as source, open(f"{place}/friends.csv", "w") as target:
            next(source)
            target.write(":START_ID,:END_ID,since:int,w:double\n" + source.read())
        nodes, relationships = f"Person={place}/people.csv", f"F={place}/friends.csv"
        command = [f"{self.programs}/martlet", "import", "--into", store, "--nodes", nodes]
        subprocess.run([*command, "--relationships", relationships], check=True, capture_output=True)
        self.open(store, place)
        self.ask("CREATE CONSTRAINT FOR (p:Person) REQUIRE p.id IS UNIQUE", {})
        for key in ("age", "name"):
            self.ask(f"CREATE INDEX FOR (p:Person) ON (p.{key})", {})
        while any("ONLINE" not in row for row in self.ask("SHOW INDEXES", {})[1]):
            time.sleep(0.01)

    def open(self, store, place):
        self.start([f"{self.programs}/cypher-bench", "ask", store, str(self.threads)])

    def ask(self, text, parameters):
        return self.exchange(json.dumps([text, used(text, parameters)]))


class Bolt(Martlet):
    """Martlet as a server on loopback. Each time includes the way there and back."""

    def open(self, store, place):
        settings = {
            "org.neo4j.server.webserver.port": "0",
            "org.neo4j.server.database.location": store,
            "server.bolt.listen_address": "127.0.0.1:0",
            "online_backup_enabled": "false",
            "martlet.query.parallelism": str(self.threads),
        }
        command = [f"{self.programs}/martlet", "server", "console"]
        command += [word for pair in settings.items() for word in ("--set", "=".join(pair))]
        self.server, (bolt, _) = start(command, place, "Bolt listens address=([0-9.]+):([0-9]+)", "^ready ")
        self.client = BoltClient(bolt[1], int(bolt[2]))

    def ask(self, text, parameters):
        elapsed, answer = timed(lambda: self.client.ask(text, used(text, parameters)))
        return elapsed, self.client.rows(answer)


class Earlier(Bolt):
    """The same with the programs of another commit."""


class Loop(Piped):
    """No engine, but a plain loop over arrays for each question that has one: Benchmarks/loops.c."""

    languages = ("loop",)

    def __init__(self, place, data):
        source = os.path.join(os.path.dirname(os.path.dirname(os.path.abspath(__file__))), "Benchmarks", "loops.c")
        subprocess.run(["cc", "-O2", "-o", f"{place}/loops", source], check=True)
        self.start([f"{place}/loops", data])
        self.server.stdout.readline()

    def ask(self, text, parameters):
        return self.exchange(f"{text} {parameters['a']} {parameters['b']}")


class Ladybug:
    languages = ("ladybug", "cypher")

    def __init__(self, place, data):
        import ladybug

        self.connection = ladybug.Connection(ladybug.Database(f"{place}/graph.lbug"), num_threads=1)
        self.prepared = {}
        for text in (
            "CREATE NODE TABLE Person(id INT64 PRIMARY KEY, name STRING, age INT64, gender STRING, region STRING,"
            " joined INT64, score DOUBLE, mark INT64)",
            "CREATE REL TABLE F(FROM Person TO Person, since INT64, w DOUBLE)",
            f"COPY Person(id, name, age, gender, region, joined, score) FROM '{data}/people.csv' (header=true)",
            f"COPY F FROM '{data}/friends.csv' (header=true)",
            "CHECKPOINT",
        ):
            self.connection.execute(text)

    def ask(self, text, parameters):
        if text not in self.prepared:
            self.prepared[text] = self.connection.prepare(text, used(text, parameters))
        return timed(lambda: self.connection.execute(self.prepared[text], used(text, parameters)).get_all())


class DuckDB:
    languages = ("duckdb", "sql")

    def __init__(self, place, data):
        import duckdb

        self.connection = duckdb.connect(f"{place}/graph.duckdb", config={"threads": 1})
        for text in (
            "CREATE TABLE person(id BIGINT PRIMARY KEY, name TEXT, age BIGINT, gender TEXT, region TEXT, joined BIGINT,"
            " score DOUBLE, mark BIGINT)",
            "CREATE TABLE f(src BIGINT, dst BIGINT, since BIGINT, w DOUBLE)",
            f"INSERT INTO person SELECT *, NULL FROM read_csv('{data}/people.csv')",
            f"INSERT INTO f SELECT * FROM read_csv('{data}/friends.csv')",
            "CHECKPOINT",
        ):
            self.connection.execute(text)

    def ask(self, text, parameters):
        return timed(lambda: self.connection.execute(text, used(text, parameters)).fetchall())


class SQLite:
    languages = ("sqlite", "sql")

    def __init__(self, place, data):
        import sqlite3

        self.connection = base = sqlite3.connect(f"{place}/graph.sqlite", isolation_level=None, cached_statements=500)
        base.create_function("regexp", 2, lambda form, text: re.fullmatch(form, text) is not None, deterministic=True)
        for pragma in ("journal_mode=WAL", "synchronous=FULL", "cache_size=-1000000", "temp_store=MEMORY"):
            base.execute("PRAGMA " + pragma)
        base.execute(
            "CREATE TABLE person(id INTEGER PRIMARY KEY, name TEXT, age INT, gender TEXT, region TEXT, joined INT,"
            " score REAL, mark INT)"
        )
        base.execute("CREATE TABLE f(src INT, dst INT, since INT, w REAL, PRIMARY KEY(src, dst)) WITHOUT ROWID")
        base.execute("BEGIN")
        for table, file, marks in (("person", "people", "?,?,?,?,?,?,nullif(?,''),NULL"), ("f", "friends", "?,?,?,?")):
            with open(f"{data}/{file}.csv") as source:
                rows = csv.reader(source)
                next(rows)
                base.executemany(f"INSERT INTO {table} VALUES({marks})", rows)
        for index in ("f_back ON f(dst, src)", "person_age ON person(age)", "person_name ON person(name)"):
            base.execute("CREATE INDEX " + index)
        base.execute("COMMIT")
        base.execute("ANALYZE")

    def ask(self, text, parameters):
        values = {
            name: json.dumps(value) if isinstance(value, list) else value
            for name, value in used(text, parameters).items()
        }
        return timed(lambda: self.connection.execute(text, values).fetchall())


class FalkorDB:
    """A server on a socket in its directory."""

    languages = ("falkordb", "cypher")

    def __init__(self, place, data):
        import falkordb_bin
        import redis

        binaries = os.path.join(os.path.dirname(falkordb_bin.__file__), "bin")
        # The path of a socket has to be short.
        address = os.path.relpath(f"{place}/socket")
        options = "--port 0 --save --appendonly yes --appendfsync always --auto-aof-rewrite-percentage 0".split(" ")
        options[3:3] = [""]
        module = "THREAD_COUNT 1 OMP_THREAD_COUNT 1 TIMEOUT_MAX 0 TIMEOUT_DEFAULT 0 RESULTSET_SIZE -1".split()
        command = [f"{binaries}/redis-server", "--unixsocket", os.path.abspath(address), "--dir", place, *options]
        command += ["--loadmodule", f"{binaries}/falkordb.so", *module]
        self.server, _ = start(command, place, "eady to accept connections")
        self.redis = redis.Redis(
            unix_socket_path=address, decode_responses=True, single_connection_client=True, socket_timeout=None
        )
        people, friends = (
            self.packed(f"{data}/{name}.csv", label) for name, label in (("people", "Person"), ("friends", "F"))
        )
        counts = [people[0], friends[0], 1, 1]
        self.redis.execute_command("GRAPH.BULK", "g", "BEGIN", *counts, people[1], friends[1])
        for key in ("id", "age", "name"):
            self.ask(f"CREATE INDEX FOR (p:Person) ON (p.{key})", {})

    @staticmethod
    def packed(path, label):
        """How many rows a file has, and these as FalkorDB's bulk loader packs them. LOAD CSV takes a minute instead."""
        with open(path) as source:
            names, *rows = csv.reader(source)
        # The ends of a relationship are numbers of nodes, and no properties.
        ends = 2 if names[0] == "src" else 0
        names = names[ends:]
        packed = [label.encode() + b"\0" + struct.pack("=I", len(names)), *(name.encode() + b"\0" for name in names)]
        for row in rows:
            packed += [struct.pack("=Q", int(end) - 1) for end in row[:ends]]
            for name, value in zip(names, row[ends:]):
                if value == "":
                    packed.append(b"\0")
                elif name in ("name", "gender", "region"):
                    packed.append(b"\3" + value.encode() + b"\0")
                else:
                    packed.append(
                        struct.pack("=Bd", 2, float(value))
                        if name in ("score", "w")
                        else struct.pack("=Bq", 4, int(value))
                    )
        return len(rows), b"".join(packed)

    def ask(self, text, parameters):
        head = " ".join(f"{name}={json.dumps(value)}" for name, value in used(text, parameters).items())
        request = f"CYPHER {head} {text}" if head else text
        elapsed, answer = timed(lambda: self.redis.execute_command("GRAPH.QUERY", "g", request))
        return elapsed, answer[1] if len(answer) == 3 else []


PEERS = {engine.__name__: engine for engine in (Ladybug, DuckDB, SQLite, FalkorDB)}
ENGINES = {engine.__name__: engine for engine in (Martlet, Bolt, Earlier, Loop)} | PEERS
