"""Random graphs, privileges and statements: a restricted user against an administrator on a copy without the hidden parts,
through each interface that takes statements. MARTLET_ROUNDS is the number of graphs, and MARTLET_SEED the first seed."""

import os
import random

from conftest import CHEAP, PASSWORD
from harness import PROGRAM, Instance
from roles import answers, make_restricted

LABELS, TYPES, KEYS, WORDS = "ABC", "RS", "xy", ["red", "green", "blue"]
SCHEMA = [
    "CREATE INDEX FOR (n:A) ON (n.x)",
    "CREATE FULLTEXT INDEX texts FOR (n:A|B) ON EACH [n.text]",
    "CALL db.awaitIndexes()",
]
# Every entity has a `uid`, which is never hidden by itself.
STATEMENTS = [
    "MATCH (n{label}) RETURN count(n), count(n.{key}), sum(n.{key})",
    "MATCH (n{label}) RETURN n.uid, n.{key}, size(keys(n)), COUNT {{ (n){step}() }} ORDER BY n.uid",
    "MATCH (n:A) WHERE n.x >= {number} RETURN n.uid ORDER BY n.x DESC, n.uid LIMIT 3",
    "MATCH (){step}() RETURN count(*)",
    "MATCH (a{label})-[r{type}]-(b) RETURN a.uid, r.uid, r.{key}, b.uid ORDER BY a.uid, r.uid",
    "MATCH (a{label})-[{type}*1..3]->(b) RETURN a.uid, count(DISTINCT b) ORDER BY a.uid",
    "MATCH (a:A), (b:B) WHERE a <> b MATCH p = shortestPath((a)-[*]-(b)) RETURN a.uid, b.uid, length(p) ORDER BY a.uid, b.uid",
    "MATCH (n{label}) WHERE NOT (n){step}() RETURN n.uid ORDER BY n.uid",
    "MATCH (n{label}) RETURN n.uid, apoc.node.degree(n) ORDER BY n.uid",
    "MATCH (n{label}) CALL apoc.path.subgraphNodes(n, {{maxLevel: 2}}) YIELD node RETURN n.uid, count(node) ORDER BY n.uid",
    "CALL db.index.fulltext.queryNodes('texts', '{word}') YIELD node RETURN node.uid ORDER BY node.uid",
    "CALL db.labels() YIELD label RETURN label ORDER BY label",
]


def draw_graph(chance):
    """Nodes and relationships as (labels or type, properties, ends)."""

    def properties(uid):
        return {"uid": uid} | {key: chance.randrange(3) for key in KEYS if chance.random() < 0.8}

    nodes = [
        (chance.sample(LABELS, chance.choice([0, 1, 1, 1, 2])), properties(uid) | {"text": chance.choice(WORDS)}, ())
        for uid in range(15)
    ]
    return nodes + [([chance.choice(TYPES)], properties(uid), chance.choices(range(15), k=2)) for uid in range(15, 45)]


def draw_denial(chance):
    """Its command; whether it is about an entity; the key that it hides, or None for the entity itself."""
    is_of_nodes, key = chance.random() < 0.6, chance.choice([None, None, *KEYS, "text"])
    name = chance.choice(LABELS if is_of_nodes else TYPES)
    rule = (chance.choice(KEYS), chance.randrange(3)) if chance.random() < 0.5 else None
    elements = f"{'NODES' if is_of_nodes else 'RELATIONSHIPS'} {name}"
    if rule:
        elements = f"FOR {f'(e:{name})' if is_of_nodes else f'()-[e:{name}]-()'} WHERE e.{rule[0]} = {rule[1]}"
    concerns = lambda names, properties: name in names and (not rule or properties.get(rule[0]) == rule[1])
    return f"DENY {f'READ {{{key}}}' if key else 'TRAVERSE'} ON GRAPH * {elements}", concerns, key


def visible_part(graph, denials):
    visible = []
    for names, properties, ends in graph:
        hidden = {key for _, concerns, key in denials if concerns(names, properties)}
        if None not in hidden and set(ends) <= {found["uid"] for _, found, _ in visible}:
            visible.append((names, {key: value for key, value in properties.items() if key not in hidden}, ends))
    return visible


def load(server, graph):
    patterns = []
    for names, properties, ends in graph:
        entity = "".join(f":{name}" for name in names) + f" $p{properties['uid']}"
        patterns.append(f"(n{ends[0]})-[{entity}]->(n{ends[1]})" if ends else f"(n{properties['uid']}{entity})")
    admin = server.connect()
    admin.rows("MATCH (n) DETACH DELETE n")
    admin.rows("CREATE " + ", ".join(["()", *patterns]), **{f"p{one['uid']}": one for _, one, _ in graph})


def draw_statement(chance, template):
    kind = chance.choice(["", *(f":{name}" for name in TYPES)])
    return template.format(
        label=chance.choice(["", *(f":{name}" for name in LABELS)]),
        type=kind,
        step=chance.choice(["-[%s]->", "<-[%s]-", "-[%s]-"]) % kind,
        key=chance.choice(KEYS),
        number=chance.randrange(3),
        word=chance.choice(WORDS),
    )


def test_every_interface_answers_as_on_a_copy(tmp_path):
    first_seed = int(os.environ.get("MARTLET_SEED", 1))
    with (
        Instance(PROGRAM, tmp_path / "whole", CHEAP, PASSWORD) as whole,
        Instance(PROGRAM, tmp_path / "copy", CHEAP, PASSWORD) as copy,
    ):
        for text in SCHEMA:
            whole.connect().rows(text)
            copy.connect().rows(text)
        differing_count = 0
        for seed in range(first_seed, first_seed + int(os.environ.get("MARTLET_ROUNDS", 8))):
            chance = random.Random(seed)
            graph, denials = draw_graph(chance), [draw_denial(chance) for _ in range(chance.randint(1, 4))]
            commands = [command for command, _, _ in denials]
            load(whole, graph)
            load(copy, visible_part(graph, denials))
            ada = make_restricted(whole, "GRANT MATCH {*} ON GRAPH *", *commands)
            for text in (draw_statement(chance, template) for template in STATEMENTS):
                wanted = copy.connect().rows(text)
                for found in answers(whole, ada, text):
                    assert found == wanted, f"seed {seed}: {text} with {commands}"
                differing_count += whole.connect().rows(text) != wanted
        # Without the filter, these would have failed.
        assert differing_count > 0
        print(f"{differing_count} statements have another answer without the privileges")
