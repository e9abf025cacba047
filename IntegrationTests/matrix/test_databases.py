"""Aliases, and the recreation of a database."""

from handle import HIDDEN, NAMES, WRITES, promise, refused


@promise(needs=WRITES)
def test_an_alias_leads_to_its_database_with_the_same_privileges(handle):
    handle.deployment.administer(f"CREATE OR REPLACE ALIAS other FOR DATABASE {handle.database}")
    try:
        handle.run("USE other CREATE (:Item {k: 1})")
        assert handle.keys() == [1]
        assert handle.value("USE other MATCH (n:Item) RETURN count(n)") == 1
    finally:
        handle.deployment.administer("DROP ALIAS other FOR DATABASE")


@promise(needs=WRITES)
def test_a_recreated_database_keeps_its_grants_and_denials(handle):
    handle.run("CREATE (:Item {k: 1})")
    handle.deployment.administer(f"CALL dbms.recreateDatabase('{handle.database}', {{clearData: true}})")
    handle.operator.run(HIDDEN if handle.is_restricted else NAMES)
    client = handle.another_client()
    client.run("CREATE (:Item {k: 2})")
    assert client.run("MATCH (n:Item) RETURN n.k") == [[2]]


@promise(needs=WRITES)
def test_a_transaction_reads_where_it_could_not_write(handle):
    handle.run("CREATE (:Item {k: 1})")
    handle.deployment.administer(f"ALTER DATABASE {handle.database} SET ACCESS READ ONLY")
    try:
        reader = handle.begin()
        assert reader.run("MATCH (n:Item) RETURN n.k") == [[1]]
        reader.commit()
        with refused("ForbiddenOnReadOnlyDatabase", "WriteOnReadOnlyAccessDatabase"):
            handle.begin().run("CREATE (:Item {k: 2})")
    finally:
        handle.deployment.administer(f"ALTER DATABASE {handle.database} SET ACCESS READ WRITE")
    assert handle.keys() == [1]
