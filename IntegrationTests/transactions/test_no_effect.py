"""A write that finds nothing to do in a slave's snapshot is checked at the master."""

import pytest

ROUNDS = 20


@pytest.mark.parametrize(
    ("change", "undo", "left"),
    [
        ("SET a.token = 1", "REMOVE a.token", "a.token IS NOT NULL"),
        ("SET r.token = 1", "SET r.token = null", "r.token IS NOT NULL"),
        ("SET a:Locked", "REMOVE a:Locked", "a:Locked"),
        ("REMOVE a:Open", "SET a:Open", "NOT a:Open"),
        ("SET r.token = 1", "SET r = {}", "r.token IS NOT NULL"),
    ],
)
def test_an_acknowledged_statement_undoes_an_earlier_one(db, change, undo, left):
    db.run("MATCH (a:A), (b:B) SET a:Open CREATE (a)-[:KNOWS]->(b)")
    match = "MATCH (a:A)-[r:KNOWS]->()"
    for place in range(len(db.drivers)):
        db.run("RETURN 1", at=place)
    # Sessions without a bookmark, as clients have behind a load balancer.
    for number in range(ROUNDS):
        with db.drivers[0].session() as first, db.drivers[-1 - number % 2 % len(db.drivers)].session() as second:
            first.run(f"{match} {change}").consume()
            second.run(f"{match} {undo}").consume()
            assert first.run(f"{match} RETURN {left}").value() == [False]
