"""The two MCP servers, which language models use: Neo4j's own and mcp-neo4j-cypher."""

import asyncio
import os

import pytest
from conftest import PASSWORD, URI, USER
from mcp import ClientSession, StdioServerParameters
from mcp.client.stdio import stdio_client

SERVERS = {
    "neo4j-mcp-server": {
        "variables": {"NEO4J_MCP_URI": URI, "NEO4J_MCP_USERNAME": USER, "NEO4J_MCP_PASSWORD": PASSWORD},
        "schema": "get-schema",
        "read": "read-cypher",
        "write": "write-cypher",
    },
    "mcp-neo4j-cypher": {
        "variables": {
            "NEO4J_URI": URI,
            "NEO4J_USERNAME": USER,
            "NEO4J_PASSWORD": PASSWORD,
            # Left out, it sends Python's None, which is no Cypher.
            "NEO4J_SCHEMA_SAMPLE_SIZE": "1000",
        },
        "schema": "get_neo4j_schema",
        "read": "read_neo4j_cypher",
        "write": "write_neo4j_cypher",
    },
}


@pytest.fixture(params=SERVERS)
def call(request):
    """Calls tools of a server that it starts: pairs of `schema`, `read` or `write` and a query; text and success of each."""
    server = SERVERS[request.param]
    program = StdioServerParameters(command=request.param, env={**os.environ, **server["variables"]})

    async def talk(calls):
        async with stdio_client(program) as streams, ClientSession(*streams) as session:
            await session.initialize()
            answers = []
            for tool, query in calls:
                answer = await session.call_tool(server[tool], {"query": query} if query else {})
                answers.append((" ".join(part.text for part in answer.content), not answer.isError))
            return answers

    return lambda *calls: asyncio.run(asyncio.wait_for(talk(calls), 600))


def test_describes_the_schema(call):
    [(text, fine)] = call(("schema", None))
    assert fine, text
    for name in ("Person", "born", "INTEGER", "KNOWS", "since", "Film"):
        assert name in text


def test_reads_and_writes(call, names):
    read, refused, written = call(
        ("read", "MATCH (p:Person) RETURN p.name AS name ORDER BY name"),
        ("read", "CREATE (:Person {name: 'Cy'})"),
        ("write", "CREATE (:Person {name: 'Di'})"),
    )
    assert read[1] and "Ada" in read[0] and "Bob" in read[0]
    assert not refused[1]
    assert written[1], written[0]
    assert names() == ["Ada", "Bob", "Di"]
