"""A store of a release gets a second database only when its operator says so. Until then it can go back."""

from typing import Any

from harness import Instance

from .upgrade import old_program

# The first release with several databases.
FIRST_VERSION = [0, 4, 0]
COUNT = "MATCH (n:Kept) RETURN count(n)"


def there_and_back(case: Any) -> list[str]:
    old = old_program(case)
    server = Instance(old, case.directory)
    found = []
    with server:
        server.connect().rows("CREATE (:Kept)")

    server.program = case.program
    with server:
        if "martlet.databases.allow_commands" not in server.connect().cypher("CREATE DATABASE shop")[1]:
            found.append("CREATE DATABASE is not refused with its remedy")
        server.connect().rows("CREATE (:Kept)")

    server.program = old
    with server:
        if server.connect().rows(COUNT) != [[2]]:
            found.append("the release does not find all nodes")

    server.program = case.program
    settings = dict(server.settings)
    server.configure({"martlet.databases.allow_commands": "true"})
    with server:
        server.connect().rows("CREATE DATABASE shop")

    # It would serve the store without its users.
    server.program, server.settings = old, settings
    server.configure({})
    try:
        with server:
            found.append("the release opens a store that has given up its users")
    except AssertionError:
        pass

    server.program = case.program
    with server:
        if server.connect().rows(COUNT) + server.connect().rows("USE shop " + COUNT) != [[2], [0]]:
            found.append("the release has changed the store that it refused")
    return found
