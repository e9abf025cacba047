"""Random commands on roles: no REVOKE of a grant and no DENY widens anything, and SHOW USER PRIVILEGES says what is enforced.

MARTLET_ROUNDS is the number of runs, and MARTLET_SEED the first seed.
"""

import json
import os
import random

import pytest
from conftest import CHEAP, PASSWORD
from harness import PROGRAM, Instance, basic
from roles import SECRET

USERS = {"none": [], "reading": ["reader"], "building": ["architect"], "own": ["first"], "both": ["editor", "second"]}
OF_PUBLIC = ["ACCESS ON HOME DATABASE", "EXECUTE PROCEDURE * ON DBMS", "EXECUTE FUNCTION * ON DBMS", "LOAD ON ALL DATA"]
PRIVILEGES = [
    *OF_PUBLIC,
    "ACCESS ON DATABASE *",
    "EXECUTE PROCEDURE db.* ON DBMS",
    "EXECUTE ADMIN PROCEDURES ON DBMS",
    "MATCH {*} ON GRAPH *",
    "MATCH {x} ON HOME GRAPH NODES A",
    "TRAVERSE ON GRAPH * FOR (n:B) WHERE n.x > 1",
    "READ {x} ON GRAPH *",
    "WRITE ON GRAPH *",
    "CREATE ON GRAPH * NODES A",
    "DELETE ON GRAPH * NODES B",
    "SET PROPERTY {x} ON GRAPH * NODES A",
    "SET LABEL B ON GRAPH *",
    "NAME MANAGEMENT ON DATABASE *",
    "INDEX MANAGEMENT ON DATABASE *",
    "SHOW USER ON DBMS",
    "SHOW SETTING * ON DBMS",
]
# Each gives a row for each thing that it has done or seen.
PROBES = [
    "MATCH (n) RETURN labels(n)",
    "MATCH (n) WHERE n.x IS NOT NULL RETURN n.x",
    "MATCH ()-[r]->() RETURN type(r)",
    "LOAD CSV FROM 'file:///rows.csv' AS row RETURN row",
    "CALL apoc.load.json('file:///rows.csv') YIELD value RETURN 1",
    "CALL db.labels()",
    "RETURN apoc.coll.sum([1])",
    "UNWIND [1] AS x RETURN apoc.agg.first(x)",
    "CREATE (:A) RETURN 1",
    "CREATE (:A:B) RETURN 1",
    "CREATE (:$('A')) RETURN 1",
    "CREATE (:Unheard) RETURN 1",
    "MATCH (n:A) WHERE NOT n:B SET n.x = 7 RETURN 1",
    "MATCH (n:A) WHERE NOT n:B SET n:B RETURN 1",
    "MATCH (n:A:B) DELETE n RETURN 1",
    "CREATE INDEX FOR (n:A) ON (n.x)",
    "SHOW INDEXES YIELD name RETURN count(*) >= 0",
    "SHOW USERS YIELD user RETURN count(*) > 0",
    "SHOW SETTINGS YIELD name RETURN count(*) > 0",
    "SHOW DATABASES YIELD name",
    "CALL db.clearQueryCaches() YIELD value RETURN 1",
]
LISTS = ["SHOW PROCEDURES EXECUTABLE YIELD name", "SHOW FUNCTIONS EXECUTABLE YIELD name"]


def start(directory, every_label):
    directory.mkdir()
    (directory / "rows.csv").write_text("{}\n")
    settings = {"server.directories.import": directory, "martlet.security.writes_need_every_label": every_label}
    return Instance(PROGRAM, directory / "server", CHEAP | settings, PASSWORD)


def fill(server, names):
    admin = server.connect()
    admin.rows("CREATE (:A {x: 1})-[:R]->(:B {x: 2}), (:A:B {x: 3})")
    for name in names:
        admin.rows(f"CREATE USER {name} SET PASSWORD '{SECRET}' CHANGE NOT REQUIRED")
    return admin, {name: server.connect(basic(name, SECRET)) for name in names}


def abilities(user, probes=PROBES):
    """What the user can see and do. Nothing is committed."""
    found = {("route", path) for path in ("/db/data/labels", "/db/manage/server/jmx") if user.ask(path)[0] == 200}
    for text in probes:
        status, answer = user.ask("/db/neo4j/query/v2/tx", {"statement": text})
        if status != 202:
            assert "Forbidden" in answer, f"{text}: {answer}"
            continue
        answer = json.loads(answer)
        rows = answer["data"]["values"] if answer["data"]["fields"] else ["done"]
        found |= {(text, str(row)) for row in rows}
        user.ask(f"/db/neo4j/query/v2/tx/{answer['transaction']['id']}", method="DELETE")
    return found


def draw_command(chance, given):
    """Its verb and its text. `given` has what the roles have."""
    if given and chance.random() < 0.4:
        verb, privilege, role = given.pop(chance.randrange(len(given)))
        return f"REVOKE {verb}", f"REVOKE {verb} {privilege} FROM {role}"
    drawn = (
        chance.choice(["GRANT", "GRANT", "DENY"]),
        chance.choice(PRIVILEGES),
        chance.choice(["first", "second", "PUBLIC"]),
    )
    given.append(drawn)
    return drawn[0], "{} {} TO {}".format(*drawn)


def reset(admin, given):
    for verb, privilege, role in given:
        admin.rows(f"REVOKE {verb} {privilege} FROM {role}")
    for privilege in OF_PUBLIC:
        admin.rows(f"GRANT {privilege} TO PUBLIC")
    return [("GRANT", privilege, "PUBLIC") for privilege in OF_PUBLIC]


def abilities_as_shown(user, twin_admin, twin):
    """Those of a user at another server, whose one role has just what SHOW has told."""
    twin_admin.rows("CREATE OR REPLACE ROLE shown")
    twin_admin.rows("GRANT ROLE shown TO twin")
    for (command,) in user.rows("SHOW USER PRIVILEGES AS COMMANDS"):
        twin_admin.rows(command, role="shown")
    return abilities(twin, PROBES + LISTS)


@pytest.mark.parametrize("every_label", ["false", "true"])
def test_taking_away_never_widens_and_what_is_shown_is_enforced(tmp_path, every_label):
    first_seed = int(os.environ.get("MARTLET_SEED", 1)) + 1000 * (every_label == "true")
    with start(tmp_path / "own", every_label) as server, start(tmp_path / "twin", every_label) as other:
        (admin, users), (twin_admin, twins) = fill(server, USERS), fill(other, ["twin"])
        for privilege in OF_PUBLIC:
            twin_admin.rows(f"REVOKE {privilege} FROM PUBLIC")
        for role in ("first", "second"):
            admin.rows(f"CREATE ROLE {role}")
        for name, roles in USERS.items():
            for role in roles:
                admin.rows(f"GRANT ROLE {role} TO {name}")

        def require_as_shown(history):
            for name, user in users.items():
                shown = abilities_as_shown(user, twin_admin, twins["twin"])
                assert abilities(user, PROBES + LISTS) == shown, f"{name} after {history}"

        require_as_shown("nothing")
        given, narrowed_count = [], 0
        for seed in range(first_seed, first_seed + int(os.environ.get("MARTLET_ROUNDS", 3))):
            chance, history, given = random.Random(seed), [f"seed {seed}"], reset(admin, given)
            before = {name: abilities(user) for name, user in users.items()}
            for _ in range(10):
                verb, command = draw_command(chance, given)
                admin.rows(command)
                history.append(command)
                for name, user in users.items():
                    after = abilities(user)
                    wrong = after - before[name] if verb in ("DENY", "REVOKE GRANT") else before[name] - after
                    assert not wrong, f"{name} after {history}"
                    narrowed_count += after < before[name]
                    before[name] = after
            require_as_shown(history)
        assert narrowed_count > 0
