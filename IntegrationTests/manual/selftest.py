"""Whether the test sees what is wrong in a page: pages that are right, and the same ones with one mistake each."""

from .markdown import Page

SERVER = """# A server

<!-- run: mkdir data -->
```sh
martlet server console --set org.neo4j.server.database.location=data/graph.db
```

```sh
curl -s http://127.0.0.1:7474/health
```
```json
{"status": "up"}
```

<!-- transcript -->
```cypher
RETURN 6 * 7 AS answer;
```
```text
+--------+
| answer |
+--------+
| 42     |
+--------+
1 row
1 ms
```

See `martlet check DIR` and `ha.server_id=1`.

```properties
# one.properties
read_only=true
```

<!-- exits with 2 -->
```sh
martlet server console --config one.properties --set read_only=perhaps
```
"""


def mistakes():
    """What is wrong, the right text, the wrong one."""
    yield "nothing", "", ""
    yield "an option of a command that is run", "server console --set", "server console --sett"
    yield "an option within text", "`martlet check DIR`", "`martlet check --from DIR`"
    yield "a command within text", "`martlet check DIR`", "`martlet verify DIR`"
    yield "a setting within text", "`ha.server_id=1`", "`ha.server_number=1`"
    yield "the value of a setting within text", "`ha.server_id=1`", "`ha.server_id=one`"
    yield "a key of a configuration", "read_only=true", "readonly=true"
    yield "a value of a configuration", "read_only=true", "read_only=maybe"
    yield "a path of the server", "/health", "/healthy"
    yield "a key of an answer", '"status"', '"state"'
    yield "the kind of a value of an answer", '"up"', "1"
    yield "a number in a transcript", "| 42 ", "| 43 "
    yield "an exit code", "exits with 2", "exits with 3"
    yield "another machine", "http://127.0.0.1:7474", "http://192.0.2.1:7474"


def failures(try_page, workers):
    """One line for each page that is taken for what it is not. `try_page` gives what is wrong with a page."""
    cases = list(mistakes())
    pages = [Page("selftest.md", SERVER.replace(right, wrong) if right else SERVER) for _, right, wrong in cases]
    return [
        f"FAILED  the test itself, {name} is wrong: {found}"
        for (name, right, _), found in zip(cases, workers.map(try_page, pages))
        if bool(found) != bool(right)
    ]
