"""One database is restored or replaced while the others serve."""

import contextlib
from pathlib import Path

import neo4j
import pytest
from clients import COUNT, code_of, driver_of, holders, martlet, run
from harness import PROGRAM, Instance, Members

PASSWORD = "long enough"
PAY = "MATCH (n) RETURN n.pay"
RECREATE = "CALL dbms.recreateDatabase('sales', {seedURI: 'file:///sales'})"
REPLACE = "CREATE OR REPLACE DATABASE sales OPTIONS {seedURI: 'file:///sales'}"
DENIAL = "DENY READ {pay} ON GRAPH sales TO clerks"


@contextlib.contextmanager
def backed_up(kind, directory):
    """The database sales has one node in its backup, and two now. The user clerk lives there, and must not read the pay."""
    settings = {"server.directories.import": directory}
    with kind(PROGRAM, str(directory), settings, PASSWORD) as running:
        members = running if kind is Members else [running]
        with driver_of(members[0], scheme="bolt") as driver:
            run(driver, "CREATE DATABASE sales" + (" TOPOLOGY 2 PRIMARIES" if kind is Members else ""))
            run(driver, "CREATE ({pay: 100})", "sales")
            secret = ["--secret-file", running.secret if kind is Members else running.store + ".secret"]
            source = ("ha://" if kind is Members else "single://") + ",".join(
                f"127.0.0.1:{member.backup}" for member in members
            )
            made = martlet(
                "backup", "--full", "--database", "sales", "--from", source, "--to", directory / "sales", *secret
            )
            assert made.returncode == 0, made.stderr
            for text in [
                "USE sales CREATE ({pay: 200})",
                "CREATE ROLE clerks AS COPY OF reader",
                DENIAL,
                f"CREATE USER clerk SET PASSWORD '{PASSWORD}' CHANGE NOT REQUIRED SET HOME DATABASE sales",
                "GRANT ROLE clerks TO clerk",
            ]:
                run(driver, text)
            yield members, driver


@pytest.mark.parametrize("kind", [Instance, Members])
def test_a_recreated_database_keeps_its_privileges_and_settings(kind, tmp_path):
    with backed_up(kind, tmp_path) as (members, driver), driver_of(members[0], "clerk", scheme="bolt") as clerk:
        run(driver, "ALTER DATABASE sales SET OPTION txLogEnrichment 'DIFF'")
        run(driver, "ALTER DATABASE sales SET ACCESS READ ONLY")
        shown = "SHOW DATABASE sales YIELD * RETURN DISTINCT [access, options, requestedPrimariesCount]"
        before = run(driver, shown), run(driver, "SHOW ROLE clerks PRIVILEGES AS COMMANDS")
        assert code_of(clerk, RECREATE) == "Neo.ClientError.Security.Forbidden"

        run(driver, RECREATE)
        assert (run(driver, PAY, "sales"), run(clerk, PAY)) == ([100], [None])
        assert (run(driver, shown), run(driver, "SHOW ROLE clerks PRIVILEGES AS COMMANDS")) == before

        run(driver, "DROP DATABASE sales DESTROY DATA")
        run(driver, "UNDROP DATABASE sales")
        assert (run(driver, COUNT, "sales"), run(clerk, PAY)) == ([2], [None, None])

        run(driver, "GRANT CREATE DATABASE ON DBMS TO clerks")
        run(driver, "GRANT DROP DATABASE ON DBMS TO clerks")
        run(clerk, "CALL dbms.cluster.recreateDatabase('sales', {clearData: true, primaries: 1})", "system")
        assert run(driver, COUNT, "sales") == [0]
        assert kind is Instance or len(holders(driver, "sales")) == 1


def test_a_replacement_warns_of_denials_and_a_damaged_seed_changes_nothing(tmp_path):
    with backed_up(Instance, tmp_path) as (_, driver):
        (log,) = Path(tmp_path / "sales").glob("log.*")
        whole = log.read_bytes()
        log.write_bytes(whole[:60] + b"damage" + whole[66:])
        for text in (RECREATE, REPLACE):
            with pytest.raises(neo4j.exceptions.DatabaseError, match='"sales" is unchanged'):
                run(driver, text)
        assert run(driver, COUNT, "sales") == [2]

        log.write_bytes(whole)
        statuses = driver.execute_query(REPLACE).summary.gql_status_objects
        (warning,) = [status.status_description for status in statuses if status.is_notification]
        assert "2 denial(s) end with the old one: DENY READ {pay} ON GRAPH `sales`" in warning


@pytest.mark.parametrize("kind", [Instance, Members])
def test_the_default_database_is_replaced_and_comes_back(kind, tmp_path):
    with kind(PROGRAM, str(tmp_path)) as running:
        members = list(running) if kind is Members else [running]
        # Each member takes its turn, and the first one is also the first command on databases.
        for number, member in enumerate(members):
            with driver_of(member, scheme="bolt") as driver, driver.session() as forgotten:
                run(driver, "CREATE INDEX pays FOR (n:Clerk) ON (n.pay)")
                run(driver, "CREATE (:Clerk {pay: $pay})-[:KNOWS]->()", pay=number)
                run(driver, "CALL gds.graph.project('all', '*', '*')")
                transaction = forgotten.begin_transaction()
                transaction.run("MATCH (n:Clerk) SET n.pay = -1").consume()

                run(driver, "CREATE OR REPLACE DATABASE neo4j")
                assert run(driver, COUNT) == [0]
                assert run(driver, "SHOW INDEXES YIELD name WHERE name = 'pays'") == []
                assert run(driver, "CALL gds.graph.list()") == []
                with pytest.raises(neo4j.exceptions.TransientError, match="is being replaced"):
                    transaction.commit()
                run(driver, f"UNDROP DATABASE neo4j AS former{number}")
        for member in members:
            with driver_of(member, scheme="bolt") as driver:
                for number in range(len(members)):
                    assert run(driver, "MATCH (n:Clerk)-->() RETURN n.pay", f"former{number}") == [number]
