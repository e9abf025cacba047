"""The clusters of `bench_replicated`, the requests that each is sent, and the load generator that sends them."""

import ctypes
import enum
import itertools
import json
import socket
import struct
import subprocess
import time
from contextlib import ExitStack
from pathlib import Path
from typing import NamedTuple

import numpy as np
import psycopg
from harness import Connection, free_ports, until
from harness.bolt import message
from support.measuring import tree_seconds
from support.servers import start_cluster, start_postgres, start_process
from support.timed_bolt import BEGIN, COMMIT, TimedBolt, query_request

HERE = Path(__file__).parent
# load.c replaces these in each request.
NEW_KEY = b"@@@@@@@n"
RANDOM_KEY = b"@@@@@@@r"
STREAM = b"@@@s"
TEXT = "x" * 100
INITIAL_ROW_COUNT = 100_000


class Statement(NamedTuple):
    cypher: str
    sql: str
    # In the order of the SQL's parameters. Bytes stand for a key.
    parameters: dict[str, bytes | str]


INSERT = Statement(
    "CREATE (:Item {id: $new, text: $text})",
    "INSERT INTO item VALUES ($1, $2)",
    {"new": NEW_KEY, "text": TEXT},
)
LINK = Statement(
    "MATCH (a:Item {id: $a}), (b:Item {id: $b}) CREATE (a)-[:LINK]->(b)",
    "INSERT INTO link SELECT a.id, b.id FROM item a, item b WHERE a.id = $1 AND b.id = $2",
    {"a": RANDOM_KEY, "b": RANDOM_KEY},
)
# `driver` is `insert` as the official drivers send it: BEGIN with the statement, then COMMIT.
KINDS = {"insert": INSERT, "link": LINK, "driver": INSERT}


class Protocol(enum.IntEnum):
    """As in load.c."""

    BOLT = 0
    POSTGRES = 1
    GRPC = 2
    SINGLE_BYTES = 3


class Step(NamedTuple):
    """One round trip."""

    request: bytes
    answer_count: int


def connect(port: int) -> socket.socket:
    connection = socket.create_connection(("127.0.0.1", port))
    connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    return connection


class Cluster:
    """Three members, two of which must have a write on their disks."""

    protocol: Protocol
    # The one that takes the writes comes first.
    pids: list[int]

    def connect(self) -> socket.socket:
        raise NotImplementedError

    def steps(self, kind: str) -> list[Step]:
        """One transaction. Empty if the cluster has none of that kind."""
        raise NotImplementedError

    def write_count(self) -> int | None:
        """How many writes of the load it has stored, if it can tell."""
        return None


class Martlet(Cluster):
    protocol = Protocol.BOLT

    def __init__(
        self, stack: ExitStack, directory: str, program: str, settings: dict[str, object] | None = None
    ) -> None:
        members = start_cluster(stack, program, directory, {"ha.protocol_version": 5} | (settings or {}))
        self.members = members
        self.pids = [member.process.pid for member in members]
        self.port = members[0].bolt
        self.client = TimedBolt(self.port)
        self.client.ask("CREATE CONSTRAINT FOR (n:Item) REQUIRE n.id IS UNIQUE")
        fill = f"UNWIND range(0, {INITIAL_ROW_COUNT - 1}) AS i CREATE (:Item {{id: i, text: $text}})"
        self.client.ask(fill, {"text": TEXT})

    def connect(self) -> socket.socket:
        return TimedBolt(self.port).socket

    def steps(self, kind: str) -> list[Step]:
        statement = KINDS[kind]
        # An integer is packed as its eight bytes, so load.c finds the placeholder.
        parameters = {
            name: int.from_bytes(value, "big") if isinstance(value, bytes) else value
            for name, value in statement.parameters.items()
        }
        request = query_request(statement.cypher, parameters)
        if kind == "driver":
            return [Step(message(BEGIN, {}) + request, 3), Step(message(COMMIT), 1)]
        return [Step(request, 2)]

    def write_count(self) -> int:
        [[count]] = self.client.ask("RETURN COUNT { (:Item) } + COUNT { ()-[:LINK]->() }")
        return count - INITIAL_ROW_COUNT


class PostgreSQL(Cluster):
    """With prepared statements."""

    protocol = Protocol.POSTGRES
    READY = b"Z\0\0\0\5I"

    def __init__(self, stack: ExitStack, directory: str) -> None:
        self.port, self.pids = start_postgres(stack, directory, standby_count=2)
        self.client = psycopg.connect(host="127.0.0.1", port=self.port, user="postgres", autocommit=True)
        self.client.execute(f"""
            CREATE TABLE item (id bigint PRIMARY KEY, text text);
            INSERT INTO item SELECT generate_series(0, {INITIAL_ROW_COUNT - 1}), '{TEXT}';
            CREATE TABLE link (a bigint, b bigint);
            CREATE INDEX ON link (a);
            CREATE INDEX ON link (b);
            ANALYZE""")
        standbys = "SELECT FROM pg_stat_replication WHERE sync_state = 'quorum'"
        until("both standbys count", lambda: len(self.client.execute(standbys).fetchall()) == 2)

    @staticmethod
    def frame(tag: bytes, body: bytes = b"") -> bytes:
        return tag + struct.pack(">I", len(body) + 4) + body

    def connect(self) -> socket.socket:
        texts = {kind: statement.sql for kind, statement in KINDS.items()}
        texts |= {"begin": "BEGIN", "commit": "COMMIT"}
        start_up = self.frame(b"", b"\0\3\0\0user\0postgres\0\0")
        parses = [self.frame(b"P", f"{name}\0{text}\0\0\0".encode()) for name, text in texts.items()]
        connection = connect(self.port)
        for request in (start_up, b"".join(parses) + self.frame(b"S")):
            connection.sendall(request)
            received = b""
            while not received.endswith(self.READY):
                part = connection.recv(4096)
                if not part:
                    raise ConnectionError(f"PostgreSQL closed the connection after {received!r}")
                received += part
        return connection

    def call(self, name: str, *values: bytes | str) -> bytes:
        """Bind and Execute, with all values in the binary format."""
        bind = b"\0" + name.encode() + struct.pack(">xHHH", 1, 1, len(values))
        for value in values:
            encoded = value.encode() if isinstance(value, str) else value
            bind += struct.pack(">I", len(encoded)) + encoded
        return self.frame(b"B", bind + b"\0\0") + self.frame(b"E", bytes(5))

    def steps(self, kind: str) -> list[Step]:
        request = self.call(kind, *KINDS[kind].parameters.values())
        sync = self.frame(b"S")
        if kind == "driver":
            return [Step(self.call("begin") + request + sync, 1), Step(self.call("commit") + sync, 1)]
        return [Step(request + sync, 1)]

    def write_count(self) -> int:
        [[count]] = self.client.execute("SELECT (SELECT count(*) FROM item) + (SELECT count(*) FROM link)")
        return count - INITIAL_ROW_COUNT


class Etcd(Cluster):
    """Over gRPC, which is HTTP/2."""

    protocol = Protocol.GRPC
    DATA, HEADERS, SETTINGS, WINDOW_UPDATE = 0, 1, 4, 8
    END_STREAM, ACKNOWLEDGED, END_HEADERS = 1, 1, 4
    PUT_HEADERS = {
        b":path": b"/etcdserverpb.KV/Put",
        b":authority": b"a",
        b"content-type": b"application/grpc",
        b"te": b"trailers",
    }

    def __init__(self, stack: ExitStack, directory: str) -> None:
        peer_urls = {f"etcd{number}": f"http://127.0.0.1:{port}" for number, port in enumerate(free_ports(3))}
        everybody = ",".join(f"{name}={url}" for name, url in peer_urls.items())
        pid_by_port = {}
        for (name, peer_url), port in zip(peer_urls.items(), free_ports(3)):
            client_url = f"http://127.0.0.1:{port}"
            command = ["etcd", "--name", name, "--data-dir", f"{directory}/{name}", "--initial-cluster", everybody]
            command += ["--listen-client-urls", client_url, "--advertise-client-urls", client_url]
            command += ["--listen-peer-urls", peer_url, "--initial-advertise-peer-urls", peer_url]
            pid_by_port[port] = start_process(stack, command, stderr=subprocess.DEVNULL).pid
        self.port = until("etcd has a leader", lambda: next(filter(self.is_leader, pid_by_port), None))
        leader = pid_by_port.pop(self.port)
        self.pids = [leader, *pid_by_port.values()]

    @staticmethod
    def is_leader(port: int) -> bool:
        _, metrics = Connection(port).ask("/metrics")
        return "\netcd_server_is_leader 1" in metrics

    @staticmethod
    def frame(kind: int, flags: int = 0, stream: bytes = bytes(4), body: bytes = b"") -> bytes:
        return len(body).to_bytes(3, "big") + bytes([kind, flags]) + stream + body

    def connect(self) -> socket.socket:
        greeting = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
        greeting += self.frame(self.SETTINGS)
        greeting += self.frame(self.SETTINGS, self.ACKNOWLEDGED)
        greeting += self.frame(self.WINDOW_UPDATE, body=struct.pack(">I", 1 << 30))
        connection = connect(self.port)
        connection.sendall(greeting)
        return connection

    def steps(self, kind: str) -> list[Step]:
        if kind != "insert":
            return []
        # POST and http, from the static table of HPACK.
        headers = b"\x83\x86"
        for name, value in self.PUT_HEADERS.items():
            headers += bytes([0, len(name)]) + name + bytes([len(value)]) + value
        # The fields 1 and 2 of a PutRequest, as Protocol Buffers.
        put = bytes([0x0A, len(NEW_KEY)]) + NEW_KEY + bytes([0x12, len(TEXT)]) + TEXT.encode()
        request = self.frame(self.HEADERS, self.END_HEADERS, STREAM, headers)
        request += self.frame(self.DATA, self.END_STREAM, STREAM, struct.pack(">BI", 0, len(put)) + put)
        return [Step(request, 1)]

    def write_count(self) -> int:
        all_keys = {"key": "AA==", "range_end": "AA==", "count_only": True}
        _, answer = Connection(self.port).ask("/v3/kv/range", all_keys)
        return int(json.loads(answer).get("count", 0))


class Floor(Cluster):
    """floor.c: what sockets and syncs alone cost."""

    protocol = Protocol.SINGLE_BYTES
    RECORD_SIZE = 128

    def __init__(self, stack: ExitStack, directory: str) -> None:
        program = f"{directory}/floor"
        subprocess.run(["gcc", "-O2", "-o", program, HERE / "floor.c"], check=True)
        listener = socket.create_server(("127.0.0.1", 0), backlog=256)
        self.port = listener.getsockname()[1]
        sockets_by_member = [[listener]]
        for _ in range(2):
            sockets_by_member.append([connect(self.port)])
            leaders_end, _ = listener.accept()
            sockets_by_member[0].append(leaders_end)
        self.pids = []
        for number, sockets in enumerate(sockets_by_member):
            for one in sockets:
                one.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            descriptors = [one.fileno() for one in sockets]
            command = [program, f"{directory}/floor{number}.log", *map(str, descriptors)]
            self.pids.append(start_process(stack, command, pass_fds=descriptors).pid)

    def connect(self) -> socket.socket:
        return connect(self.port)

    def steps(self, kind: str) -> list[Step]:
        if kind != "insert":
            return []
        return [Step(NEW_KEY.ljust(self.RECORD_SIZE, b"\0"), 1)]


class Round(NamedTuple):
    # The seconds of each transaction.
    latencies: np.ndarray
    # Of each member, and then of the load generator.
    processor_seconds: np.ndarray


class _CStep(ctypes.Structure):
    _fields_ = [("bytes", ctypes.c_char_p), ("size", ctypes.c_long), ("answer_count", ctypes.c_long)]


class LoadGenerator:
    """load.c, as a library in this process."""

    MOST_TRANSACTIONS = 2_000_000
    KEYS_FOR_A_ROUND = 10**7
    # For the slaves to finish, and for the servers to see the connections end.
    PAUSE_SECONDS = 0.1

    def __init__(self, directory: str) -> None:
        library = f"{directory}/load.so"
        subprocess.run(["gcc", "-O2", "-shared", "-fPIC", "-o", library, HERE / "load.c"], check=True)
        self.library = ctypes.CDLL(library)
        self.library.run.restype = ctypes.c_long
        self.latencies = np.zeros(self.MOST_TRANSACTIONS)
        self.first_keys = itertools.count(self.KEYS_FOR_A_ROUND, self.KEYS_FOR_A_ROUND)

    @staticmethod
    def clocks(cluster: Cluster) -> np.ndarray:
        return np.array([*map(tree_seconds, cluster.pids), time.process_time()])

    def run(self, cluster: Cluster, kind: str, client_count: int, seconds: float) -> Round:
        steps = [_CStep(request, len(request), answer_count) for request, answer_count in cluster.steps(kind)]
        connections = [cluster.connect() for _ in range(client_count)]
        descriptors = [connection.fileno() for connection in connections]
        before = self.clocks(cluster)
        done_count = self.library.run(
            int(cluster.protocol),
            (ctypes.c_int * client_count)(*descriptors),
            client_count,
            (_CStep * len(steps))(*steps),
            len(steps),
            ctypes.c_long(next(self.first_keys)),
            ctypes.c_long(INITIAL_ROW_COUNT),
            ctypes.c_double(seconds),
            ctypes.c_void_p(self.latencies.ctypes.data),
            ctypes.c_long(len(self.latencies)),
        )
        assert done_count > 0, f"{type(cluster).__name__} refused a write"
        time.sleep(self.PAUSE_SECONDS)
        spent = self.clocks(cluster) - before
        for connection in connections:
            connection.close()
        time.sleep(self.PAUSE_SECONDS)
        return Round(self.latencies[:done_count].copy(), spent)
