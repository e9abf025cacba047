"""Stores that Neo4j 1.8.1 wrote."""

import fcntl
import json
import struct
import urllib.parse

import pytest
from conftest import Import, made_with_18

SETTINGS = """
node_auto_indexing=true
node_keys_indexable=name,age
relationship_auto_indexing=true
relationship_keys_indexable=since
neostore.nodestore.db.mapped_memory=25M
"""


def expected_value(kind, value):
    if kind == "byte[]":
        return bytes(byte % 256 for byte in value)
    if kind.endswith("[]"):
        return [expected_value(kind[:-2], element) for element in value]
    if kind in ("float", "double"):
        return struct.unpack(">f" if kind == "float" else ">d", bytes.fromhex(value))[0]
    return chr(value) if kind == "char" else value


def exact(properties):
    """Tells 0.0 from -0.0 and 1 from True, and takes NaN for itself."""
    return {key: repr(value) for key, value in properties.items()}


def expected_properties(entity):
    return exact({key: expected_value(*typed) for key, typed in entity["properties"].items()})


def found(server, entity, index, key=None, value=None, query=None):
    quote = lambda text: urllib.parse.quote(str(text), safe="")
    path = f"/db/data/index/{entity}/{quote(index)}" + (
        f"?query={quote(query)}" if query else f"/{quote(key)}/{quote(value)}"
    )
    status, answer = server.connection.ask(path)
    assert status == 200, answer
    return {int(one["self"].rpartition("/")[2]) for one in json.loads(answer)}


def require_graph(server, expected):
    nodes = {id: exact(own) for id, own in server.ask("MATCH (n) RETURN id(n), properties(n)")}
    assert nodes == {node["id"]: expected_properties(node) for node in expected["nodes"]}
    rows = server.ask("MATCH (a)-[r]->(b) RETURN id(r), type(r), id(a), id(b), properties(r)")
    assert {id: (*rest, exact(own)) for id, *rest, own in rows} == {
        link["id"]: (link["type"], link["start"], link["end"], expected_properties(link))
        for link in expected["relationships"]
    }


def require_indexes(server, expected, report):
    server.connection = server.connect()
    entries = {(index["of"][:-1], index["name"]): index["entries"] for index in report["named_indexes"]}
    assert set(entries) == {(index["entity"], index["index"]) for index in expected["indexes"]}
    for index in expected["indexes"]:
        entity, name = index["entity"], index["index"]
        own = [entry for entry in expected["index_entries"] if (entry["entity"], entry["index"]) == (entity, name)]
        if name.endswith("auto_index"):
            own = [
                {"id": one["id"], "key": key, "value": expected_value(*one["properties"][key])}
                for one in expected[entity + "s"]
                for key in (["name", "age"] if entity == "node" else ["since"])
                if key in one["properties"]
            ]
        else:
            listed = json.loads(server.connection.ask(f"/db/data/index/{entity}")[1])[name]
            assert index["config"].items() <= listed.items()
        assert entries[entity, name] == len(own)
        pairs = {}
        for entry in own:
            pairs.setdefault((entry["key"], entry["value"], entry.get("type", "string")), set()).add(entry["id"])
        for (key, value, kind), ids in pairs.items():
            # Only ranges find what was indexed as a number.
            query = kind != "string" and f"{key}:[{value} TO {value}]"
            assert found(server, entity, name, key, value, query) == ids, (name, key, value)


@pytest.mark.parametrize("name", ["empty", "types", "graph", "server", "lucene", "crash"])
def test_all_that_neo4j_reads_is_there(name, tmp_path):
    store, expected = made_with_18(name, tmp_path)
    before = {path: path.read_bytes() for path in store.rglob("*") if path.is_file()}
    (tmp_path / "neo4j.properties").write_text(SETTINGS)
    has_automatic = any(index["index"] == "node_auto_index" for index in expected["indexes"])
    done = Import(tmp_path, "--neo4j", store, *(["--neo4j-settings", tmp_path / "neo4j.properties"] * has_automatic))
    assert done.counts == (len(expected["nodes"]), len(expected["relationships"]))
    assert done.left_out == [
        f"the graph's own property {key} = '{value}'" for key, (_, value) in expected["graph_properties"].items()
    ]
    with done.served() as server:
        require_graph(server, expected)
        require_indexes(server, expected, done.report)
    assert before == {path: path.read_bytes() for path in store.rglob("*") if path.is_file()}


def test_the_logs_alone_bring_back_what_never_reached_the_files(tmp_path):
    store, expected = made_with_18("crash", tmp_path)
    empty, _ = made_with_18("empty", tmp_path)
    for path in empty.glob("neostore*"):
        (store / path.name).write_bytes(path.read_bytes())
    for path in store.glob("index/lucene/*/*/*"):
        path.unlink()
    done = Import(tmp_path, "--neo4j", store)
    assert any("replayed" in note for note in done.report["notes"])
    with done.served() as server:
        require_graph(server, expected)
        require_indexes(server, expected, done.report)


@pytest.mark.parametrize("is_decided", [False, True])
def test_a_prepared_transaction_counts_if_the_manager_had_decided(is_decided, tmp_path):
    store, _ = made_with_18("empty", tmp_path)
    start = struct.pack(">BBB3s4iq", 1, 2, 1, b"idb", 7, 0, 0, 0, 0)
    node = struct.pack(">BiBqBqq", 3, 7, 1, 5, 1, -1, -1)
    prepare, torn = struct.pack(">Biq", 2, 7, 0), start[:9]
    (store / "nioneo_logical.log.1").write_bytes(b"\2" + bytes(15) + start + node + prepare + torn)
    (store / "nioneo_logical.log.active").write_bytes(b"\0001\0\0")
    (store / "active_tx_log").write_text("tm_tx_log.1")
    (store / "tm_tx_log.1").write_bytes(b"\1\2id\2\2\1idb" + b"\3\2id" * is_decided)
    assert Import(tmp_path, "--neo4j", store).counts == (1 + is_decided, 0)


def test_an_application_of_that_time_goes_on(tmp_path):
    store, expected = made_with_18("server", tmp_path)
    with Import(tmp_path, "--neo4j", store.parent).served() as server:
        http = server.connection = server.connect()
        assert json.loads(http.ask("/db/data/")[1])["reference_node"].endswith("/node/0")
        person = [node for node in expected["nodes"] if "name" in node["properties"]][-1]
        name = person["properties"]["name"][1]
        assert json.loads(http.ask(f"/db/data/node/{person['id']}/properties/name")[1]) == name
        question = {"query": "START n=node:node_auto_index(name={name}) RETURN ID(n)", "params": {"name": name}}
        assert [person["id"]] in json.loads(http.ask("/db/data/cypher", question)[1])["data"]
        (entry,) = expected["index_entries"]
        assert found(server, "node", "ft", query=f"{entry['key']}:{entry['value'].split()[0].lower()}") == {entry["id"]}
        new = int(json.loads(http.ask("/db/data/node", {"name": "newcomer"})[1])["self"].rpartition("/")[2])
        assert new > max(node["id"] for node in expected["nodes"])
        assert found(server, "node", "node_auto_index", "name", "newcomer") == {new}


def test_refusals_say_the_way_out(tmp_path):
    store, _ = made_with_18("empty", tmp_path)
    with open(store / "neostore.nodestore.db", "r+b") as held:
        fcntl.lockf(held, fcntl.LOCK_EX)
        assert "running Neo4j" in Import(tmp_path, "--neo4j", store).error
        assert "older than Neo4j 5" in Import(tmp_path, "--neo4j", store, "--while-running").error
    assert "holds no store" in Import(tmp_path, "--neo4j", tmp_path).error
    assert "no dump" in Import(tmp_path, "--neo4j", store / "neostore").error
    (tmp_path / "a.backup").write_bytes(b"BZV2" + bytes(99))
    assert "restore it with Neo4j" in Import(tmp_path, "--neo4j", tmp_path / "a.backup").error
    nodes = store / "neostore.nodestore.db"
    nodes.write_bytes(nodes.read_bytes()[:9])
    assert "start it once" in Import(tmp_path, "--neo4j", store).error
    (store / "neostore").write_bytes(bytes(36) + b"NeoStore v0.9.9")
    assert "allow_store_upgrade" in Import(tmp_path, "--neo4j", store).error
    (store / "neostore").write_bytes(bytes(37) + b"\7HL4.0.0"[::-1])
    assert "--from-bolt" in Import(tmp_path, "--neo4j", store).error
    (store / "block.x1.db").touch()
    assert "block format" in Import(tmp_path, "--neo4j", store).error


@pytest.mark.parametrize("index", ["node/node_auto_index", "relationship/relationship_auto_index"])
def test_what_the_new_store_refuses_is_reported_with_its_source(index, tmp_path):
    store, _ = made_with_18("types", tmp_path)
    names = store / "index/lucene" / index / "_1.fnm"
    # A field without a name is well-formed for Lucene, but no property here can have that key.
    names.write_bytes(names.read_bytes().replace(b"\4name", b"\0").replace(b"\5since", b"\0"))
    error = Import(tmp_path, "--neo4j", store).error
    assert str(store) in error and index.split("/")[1] in error and "key cannot be empty" in error
