"""Constraints and indexes."""

from concurrent.futures import ThreadPoolExecutor

from handle import WRITES, promise, refused

CONSTRAINTS = [*WRITES, "CONSTRAINT MANAGEMENT ON DATABASE {db}", "SHOW INDEX ON DATABASE {db}"]
UNIQUE = "CREATE CONSTRAINT one FOR (n:Item) REQUIRE n.k IS UNIQUE"
RULES = "SHOW INDEXES YIELD name, type, state WHERE type <> 'LOOKUP' RETURN name, state"


@promise(needs=CONSTRAINTS)
def test_a_constraint_holds_when_its_statement_returns(handle):
    handle.run("CREATE (:Item {k: 1})")
    handle.run(UNIQUE)
    assert handle.run(RULES) == [["one", "ONLINE"]]
    with refused("ConstraintValidationFailed"):
        handle.run("CREATE (:Item {k: 1})")
    assert handle.keys() == [1]


@promise(needs=CONSTRAINTS)
def test_a_constraint_holds_when_its_transaction_is_committed(handle):
    handle.run("CREATE (:Item {k: 1})")
    transaction = handle.begin()
    transaction.run(UNIQUE)
    transaction.commit()
    assert handle.run(RULES) == [["one", "ONLINE"]]
    with refused("ConstraintValidationFailed"):
        handle.run("CREATE (:Item {k: 1})")


@promise(needs=CONSTRAINTS)
def test_a_constraint_holds_for_each_of_the_clients_that_create_it_at_once(handle):
    def start_up(client):
        client.run("CREATE CONSTRAINT one IF NOT EXISTS FOR (n:Item) REQUIRE n.k IS UNIQUE")
        return client.run("SHOW CONSTRAINTS YIELD state")

    clients = [handle.another_client() for _ in range(3)]
    with ThreadPoolExecutor(len(clients)) as pool:
        assert list(pool.map(start_up, clients)) == [[["ONLINE"]]] * len(clients)


@promise(needs=CONSTRAINTS)
def test_a_constraint_that_the_graph_violates_is_refused_and_not_kept(handle):
    handle.run("CREATE (:Item {k: 1}), (:Item {k: 1}), (:Item {k: 2, v: 1})")
    for requirement in ["n.k IS UNIQUE", "n.v IS NOT NULL", "n.v IS NODE KEY"]:
        with refused("ConstraintCreationFailed"):
            handle.run(f"CREATE CONSTRAINT one FOR (n:Item) REQUIRE {requirement}")
    transaction = handle.begin()
    transaction.run(UNIQUE)
    with refused("ConstraintCreationFailed"):
        transaction.commit()
    assert handle.run("SHOW CONSTRAINTS YIELD name, state") == []
    assert handle.run(RULES) == []


@promise(needs=WRITES)
def test_a_duplicate_key_fails_its_statement_and_not_only_the_commit(handle):
    handle.operator.run(UNIQUE)
    handle.run("CREATE (:Item {k: 1})")
    transaction = handle.begin()
    transaction.run("CREATE (:Item {k: 2})")
    with refused("ConstraintValidationFailed"):
        transaction.run("CREATE (:Item {k: 1})")
    assert handle.keys() == [1]


@promise(needs=[*WRITES, "INDEX MANAGEMENT ON DATABASE {db}"])
def test_an_index_finds_what_was_written_before_and_after_it(handle):
    handle.run("UNWIND range(1, 3) AS k CREATE (:Item {k: k})")
    handle.run("CREATE INDEX keys FOR (n:Item) ON (n.k)")
    handle.run("CALL db.awaitIndexes()")
    handle.run("CREATE (:Item {k: 4})")
    assert handle.run(RULES) == [["keys", "ONLINE"]]
    # The hidden items are in this range, too.
    found = handle.run("MATCH (n:Item) USING INDEX n:Item(k) WHERE n.k <> 2 AND n.k > -9 RETURN n.k ORDER BY n.k")
    assert found == [[1], [3], [4]]
    handle.run("DROP INDEX keys")
    assert handle.run(RULES) == []


@promise(needs=WRITES, without={"admin": "may change the schema"})
def test_the_schema_changes_only_with_the_right_to(handle):
    for statement in [UNIQUE, "CREATE INDEX keys FOR (n:Item) ON (n.k)"]:
        with refused("Forbidden"):
            handle.run(statement)
    assert handle.operator.run(RULES) == []
