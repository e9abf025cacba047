"""What the API of chapters 9 and 19 answers. `manual_examples.py` runs the examples themselves."""

import concurrent.futures

import martlet
import pytest
from martlet import GraphDatabase


@pytest.fixture
def graph(tmp_path):
    db = GraphDatabase(tmp_path)
    yield db
    db.shutdown()


def test_properties_are_items(graph):
    with graph.transaction:
        node = graph.node(name="Ada", self=1)
        for entity in (node, node.likes(node, name="Ada", self=1)):
            entity["tags"] = ["a", "b"]
            del entity["self"]
            assert dict(entity.items()) == {"name": "Ada", "tags": ["a", "b"]}
            assert "name" in entity and not entity.has_key("self") and entity.get("self", 3) == 3
    with pytest.raises(KeyError):
        node["self"]
    with pytest.raises(martlet.TransactionError, match="with db.transaction"):
        node["name"] = "Mary"


def test_relationships_are_attributes(graph):
    with graph.transaction:
        a, b = graph.node(), graph.node()
        out, back, odd = a.knows(b), b.knows(a), a.relationships.create("is {0}` of", a)
    assert (set(a.knows), list(a.knows.outgoing), a.knows.incoming.single) == ({out, back}, [out], back)
    assert (len(a.relationships), set(a.relationships.incoming), a.likes.single) == (3, {back, odd}, None)
    assert (out.start, out.end, out.type.name(), odd.type) == (a, b, "knows", "is {0}` of")
    assert (len(graph.nodes), len(graph.relationships), graph.relationship[out.id]) == (3, 3, out)
    with pytest.raises(ValueError, match="there are 2"):
        _ = a.knows.single


def test_a_node_may_be_deleted_before_its_relationships_but_not_without_them(graph):
    with graph.transaction:
        node = graph.node()
        link = graph.reference_node.has(node)
    with pytest.raises(martlet.ConstraintError), graph.transaction:
        node.delete()
    with graph.transaction:
        del graph.node[node.id]
        link.delete()
    with pytest.raises(KeyError, match=f"no node {node.id}"):
        graph.node[node.id]


def test_an_inner_transaction_joins_the_outer_one_of_its_thread(graph):
    with pytest.raises(martlet.TransactionError, match="inner"), graph.transaction:
        with graph.transaction:
            graph.node()
        with concurrent.futures.ThreadPoolExecutor(1) as threads:
            assert (len(graph.nodes), threads.submit(len, graph.nodes).result()) == (2, 1)
        with pytest.raises(ZeroDivisionError), graph.transaction:
            _ = 1 / 0
    assert len(graph.nodes) == 1


@pytest.mark.parametrize("kind", ["node", "relationship"])
def test_indexes_find_and_forget(graph, kind):
    indexes = getattr(graph, kind).indexes
    with graph.transaction:
        item = graph.node() if kind == "node" else graph.node().knows(graph.node())
        index = indexes.create("my `items", type="fulltext")
        for key, value in [("a", "one two"), ("a", "three"), ("b c", 4), ("d", "five")]:
            index[key][value] = item
        assert list(index["a"]["one two"]) == list(index.query("a:tw*")) == list(index["b c"][4]) == [item]
        del index["a"]["three"][item]
        assert (len(index["a"]["three"]), len(index["a"]["one two"])) == (0, 1)
        del index["a"][item]
        assert (len(index["a"]["one two"]), len(index["d"]["five"])) == (0, 1)
        del index[item]
    assert index["d"]["five"].single is None
    with graph.transaction:
        indexes.get("my `items").delete()
    assert not indexes.exists("my `items")


def test_queries_give_entities_that_can_be_changed(graph):
    with graph.transaction:
        link = graph.reference_node.knows(graph.node(name="Ada"))
    result = graph.query("START a=node({start}) MATCH p = a-->b RETURN b, p", start=graph.reference_node)
    assert result.keys() == ["b", "p"] and list(result["p"].single) == [link.start, link, link.end]
    with graph.transaction:
        result.single["b"]["name"] = "Mary"
    assert graph.query("MATCH (n {name: $name}) RETURN n", name="Mary")["n"].single == link.end
