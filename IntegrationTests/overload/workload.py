"""Draws requests of every kind, with sizes along every dimension."""

import math
from dataclasses import dataclass, field

from clients import Repeated

# The largest size along each dimension.
DIMENSIONS = {
    "bytes": 16 << 20,
    "elements": 4_000_000,
    "keys": 100_000,
    "degree": 600_000,
    "rows": 1_500_000,
    "clients": 24,
    "snapshots": 16,
}
# What all clients of one request send or store together at most, which keeps a round short.
WRITTEN_BYTES = 400 << 20
READ_MILLISECONDS = 1500
WORDS = " ".join(f"w{number * number % 30011}" for number in range(8000))
SCHEMA = [
    "CREATE CONSTRAINT FOR (n:Mark) REQUIRE n.id IS UNIQUE",
    "CREATE INDEX FOR (n:Data) ON (n.write)",
    "CREATE INDEX FOR (n:Keyed) ON (n.key)",
    "CREATE INDEX FOR (n:Ranged) ON (n.text)",
    "CREATE FULLTEXT INDEX words FOR (n:Published) ON EACH [n.text]",
    "CREATE VECTOR INDEX near FOR (n:Embedded) ON n.embedding",
]
# So that the first requests already find much to change and to read.
FIRST_DATA = [
    "UNWIND range(1, 2000) AS i CALL (i) { CREATE (:Doc {text: toString(i) + $text}) } IN TRANSACTIONS OF 100 ROWS",
    "CREATE (hub:Hub) WITH hub UNWIND range(1, 60000) AS i CREATE (hub)-[:LINK]->()",
]
# Many rows have the same hub, whose matches fill the tables of a dependent join. Helpers buffer rows for the distinct count.
JOIN_AT_HUBS = (
    "MATCH (hub:Hub)-[:LINK]->(a) WITH hub, a LIMIT 100000"
    " MATCH (hub)-[:LINK]->(b) WHERE id(b) % 3 = 0 RETURN count(DISTINCT b)"
)
# Walks from all nodes fill the lists of a shared walk. They read recent changes, which counts towards a checkpoint.
WALK_TO_HUBS = "MATCH (n) WITH n SKIP 0 MATCH (n)<-[:LINK*0..]-(hub:Hub) RETURN sum(id(n) - id(hub))"
# Each write returns what its rows are, and creates its mark in the same transaction.
MARK = " WITH count(*) AS count CREATE (:Mark {id: $write, count: count}) RETURN count"


@dataclass
class Request:
    text: str
    parameters: dict = field(default_factory=dict)
    # Roughly the bytes that it sends or stores.
    weight: int = 0

    @property
    def is_write(self):
        return "$write" in self.text


class Workload:
    def __init__(self, chance):
        self.chance = chance

    def size(self, dimension, at_most=math.inf):
        """Half of the sizes lie within a factor of four of the largest; the others are uniform in their logarithm."""
        largest = max(1, min(DIMENSIONS[dimension], at_most))
        smallest = max(1, largest / 4) if self.chance.random() < 0.5 else 1
        return round(math.exp(self.chance.uniform(math.log(smallest), math.log(largest))))

    def text(self, length):
        return (WORDS * (length // len(WORDS) + 1))[:length]

    def keys(self, at_most=math.inf):
        return {f"k{number}": number for number in range(self.size("keys", at_most))}

    # Writes

    def create_small_nodes(self):
        rows = self.size("rows")
        return Request("UNWIND range(1, $rows) AS i CREATE (:Data {write: $write, i: i})", {"rows": rows}, 100 * rows)

    def create_documents(self):
        length = self.size("bytes")
        rows = self.size("rows", min(20_000, WRITTEN_BYTES // length))
        label = self.chance.choice(["Doc", "Doc", "Doc:Published", "Doc:Ranged"])
        text = f"UNWIND range(1, $rows) AS i CREATE (:Data:{label} {{write: $write, text: toString(i) + $text}})"
        return Request(text, {"rows": rows, "text": self.text(length)}, rows * length)

    def create_from_parameters(self):
        width = self.chance.choice([8, 256, 1536])
        rows = self.size("elements") // width + 1
        label = ":Embedded" if width == 8 and rows < 50_000 else ""
        text = f"UNWIND $rows AS e CREATE (:Data{label} {{write: $write, embedding: e}})"
        return Request(text, {"rows": Repeated(Repeated(0.5, width), rows)}, 9 * width * rows)

    def create_wide_nodes(self):
        keys = self.keys(2000)
        rows = self.size("rows", DIMENSIONS["elements"] // len(keys) // 4)
        text = "UNWIND range(1, $rows) AS i CREATE (n:Data {write: $write}) SET n += $keys"
        return Request(text, {"rows": rows, "keys": keys}, 32 * rows * len(keys))

    def create_a_hub(self):
        degree = self.size("degree")
        text = "CREATE (hub:Hub) WITH hub UNWIND range(1, $degree) AS i CREATE (hub)-[:LINK]->(:Data {write: $write})"
        return Request(text, {"degree": degree}, 200 * degree)

    def merge(self):
        rows = self.size("rows", 200_000)
        text = "UNWIND range(1, $rows) AS i MERGE (:Data {write: $write + i / 1e7})"
        return Request(text, {"rows": rows}, 200 * rows)

    def upsert_in_columns(self):
        width = self.size("keys", 200)
        length = self.size("bytes", 4000)
        row_bytes = width * (length + 32)
        rows = self.size("rows", min(200_000, WRITTEN_BYTES // row_bytes))
        assignments = ", ".join(f"n.c{number} = $text + toString(i)" for number in range(width))
        text = f"UNWIND range(1, $rows) AS i MERGE (n:Keyed {{key: $write * 1000000 + i / 2}}) SET {assignments}"
        return Request(text, {"rows": rows, "text": self.text(length)}, rows * row_bytes)

    def label_documents(self):
        label = self.chance.choice(["Published", "Ranged"])
        text = f"MATCH (n:Doc&!{label}) WITH n LIMIT $rows SET n:{label}"
        return Request(text, {"rows": self.size("rows", 20_000)}, WRITTEN_BYTES)

    def delete_links(self):
        text = "MATCH (:Hub)-[r:LINK]->() WITH r LIMIT $rows DELETE r"
        return Request(text, {"rows": self.size("degree")}, WRITTEN_BYTES)

    def shorten_documents(self):
        text = "MATCH (n:Doc) WHERE size(n.text) > 1000 WITH n LIMIT $rows SET n.text = left(n.text, 10)"
        return Request(text, {"rows": self.size("rows")}, WRITTEN_BYTES)

    # Reads

    def send_a_parameter(self):
        element = self.chance.choice([1, [], "a", {"a": 1}])
        count = self.size("elements") * (8 if element == 1 else 1)
        return Request("RETURN size($list)", {"list": Repeated(element, count)}, 8 * count)

    def send_a_long_statement(self):
        count = self.size("elements", 1_000_000)
        return Request(f"RETURN size([{'{a: [1]}, ' * count}1])", weight=10 * count)

    def make_values_in_rows(self):
        length = self.size("bytes")
        ending = self.chance.choice(
            [
                "RETURN count(DISTINCT t)",
                "WITH t ORDER BY t RETURN count(t)",
                "WITH t, count(*) AS c RETURN max(c)",
                "WITH collect(t) AS all RETURN size(all)",
                "UNWIND [1, 2] AS j RETURN max(size(t))",
                "CALL (t) { CALL apoc.cypher.run('RETURN $t + 1 AS u', {t: t}) YIELD value RETURN value } RETURN count(*)",
                "WHERE t ENDS WITH '7' RETURN count(t)",
                "RETURN size(apoc.agg.maxItems(t, size(t)).items)",
                "RETURN count(*) GROUP BY t LIMIT 1",
            ]
        )
        text = "UNWIND range(1, $rows) AS i WITH $text + toString(i) AS t " + ending
        return Request(text, {"rows": self.size("rows"), "text": self.text(length)}, length)

    def build_one_value(self):
        expression = self.chance.choice(
            [
                "[x IN range(1, $count) | [x, x]]",
                "[x IN range(1, $count) | apoc.map.setKey($keys, 'x', x)]",
                "split(apoc.text.repeat('a ', $count), ' ')",
                "apoc.coll.pairs(range(1, $count))",
                "apoc.convert.toJson([x IN range(1, $count) | $keys])",
                "keys(apoc.map.flatten({a: $keys}, apoc.text.repeat('.', $count)))",
                "reduce(s = '', x IN range(1, 40) | s + s + x)",
            ]
        )
        return Request(f"RETURN size({expression})", {"count": 4 * self.size("elements"), "keys": self.keys()})

    def return_entities(self):
        text = self.chance.choice(
            [
                "MATCH (n:Doc) WITH n LIMIT 1 RETURN [i IN range(1, $rows) | n]",
                "MATCH (n:Data) WITH n LIMIT $rows RETURN collect(n)",
                "MATCH (n:Doc) RETURN n.text ORDER BY n.text DESC LIMIT 3",
                "MATCH (n:Doc) WITH n LIMIT $rows RETURN properties(n)",
                "MATCH (hub:Hub) RETURN hub, [p = (hub)-->() | p] LIMIT 3",
                "CALL apoc.export.json.all(null, {}) YIELD data RETURN size(data)",
                "CALL apoc.export.csv.query('MATCH (n:Doc) RETURN n', null, {batchSize: $rows}) YIELD data RETURN data LIMIT 3",
                "MATCH p = ACYCLIC (:Hub)--{1,3}() RETURN p LIMIT $rows",
            ]
        )
        return Request(text, {"rows": self.size("rows")})

    def search(self):
        text = self.chance.choice(
            [
                "CALL db.index.fulltext.queryNodes('words', $words) YIELD node RETURN count(node)",
                "CALL db.index.vector.queryNodes('near', $count, [1, 2, 3, 4, 5, 6, 7, 8]) YIELD node RETURN count(*)",
            ]
        )
        phrase = self.text(self.size("bytes", 4000))
        return Request(text, {"words": f'"{phrase}"', "count": self.size("rows")})

    WRITES = [
        create_small_nodes,
        create_documents,
        create_documents,
        create_from_parameters,
        create_wide_nodes,
        create_a_hub,
        merge,
        upsert_in_columns,
        label_documents,
        delete_links,
        shorten_documents,
    ]
    READS = [send_a_parameter, send_a_long_statement, make_values_in_rows, build_one_value, return_entities, search]

    def round(self):
        """Each kind once, as its name, its request and the number of clients that send it at once."""
        for kind in self.chance.sample(self.WRITES + self.READS, len(self.WRITES + self.READS)):
            request = kind(self)
            if kind in self.WRITES:
                request.text += MARK
            yield kind.__name__, request, self.size("clients", WRITTEN_BYTES // max(1, request.weight))
        yield "join_at_hubs", Request(JOIN_AT_HUBS), 4
        yield "walk_to_hubs", Request(WALK_TO_HUBS), 4
        # Last, when the documents are at their largest. The commit compares each text with the stored one.
        repetition = "MATCH (n:Doc) WITH n LIMIT 300 SET n.seen = $write, n.text = n.text"
        yield "repeat_documents", Request(repetition + MARK), 1
