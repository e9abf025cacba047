"""The graph memory of mem0, with a model that reads sentences of three words."""

import random

from mem0.configs.base import MemoryConfig
from mem0.memory.graph_memory import MemoryGraph


class Model:
    def embed(self, text, *_):
        numbers = random.Random(text)
        return [numbers.gauss() for _ in range(64)]

    def generate_response(self, messages, tools):
        name = tools[0]["function"]["name"]
        source, verb, target = messages[-1]["content"].split()[-3:]
        entities = [{"source": source, "relationship": verb, "destination": target}]
        if name == "extract_entities":
            entities = [{"entity": word, "entity_type": "thing"} for word in (source, target)]
        return {"tool_calls": [] if "delete" in name else [{"name": name, "arguments": {"entities": entities}}]}


def test_facts_are_added_found_and_deleted(monkeypatch):
    monkeypatch.setenv("OPENAI_API_KEY", "unused")
    store = {"url": "bolt://localhost:7687", "username": "neo4j", "password": "x", "base_label": True}
    memory, user = MemoryGraph(MemoryConfig(graph_store={"provider": "neo4j", "config": store})), {"user_id": "u"}
    memory.llm = memory.embedding_model = Model()
    for fact in ("swift eats flies", "swift likes towers", "owl eats mice"):
        memory.add(fact, user)
    assert sorted(fact["destination"] for fact in memory.search("swift eats what", user)) == ["flies", "towers"]
    assert len(memory.get_all(user)) == 3
    memory.delete_all(user)
    assert memory.get_all(user) == []
