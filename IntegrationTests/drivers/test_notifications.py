"""What the server remarks on a query, and how a client asks for less of it."""

import pytest
from conftest import ADDRESS
from neo4j import GraphDatabase

BOTH = "MATCH (a:Misspelt), (b) RETURN count(*)"


def remarks(runner, text):
    return [status for status in runner.run(text).consume().gql_status_objects if status.is_notification]


def test_unknown_names_are_remarked_until_they_exist(session, label):
    text = f"MATCH\n (n:{label})-[:{label}]->() RETURN n.{label}"
    found = remarks(session, text)
    assert [status.gql_status for status in found] == ["01N50", "01N51", "01N52"]
    assert (found[0].raw_severity, found[0].position.line, found[0].position.column) == ("WARNING", 2, 2)
    assert label in found[0].status_description
    assert remarks(session, f"MERGE (n:{label} {{{label}: 1}})-[:{label}]->()") == []
    assert remarks(session, text) == []


@pytest.mark.parametrize(
    "wish, statuses",
    [
        ({}, ["01N50", "03N90"]),
        ({"notifications_min_severity": "WARNING"}, ["01N50"]),
        ({"notifications_min_severity": "OFF"}, []),
        ({"notifications_disabled_classifications": ["UNRECOGNIZED"]}, ["03N90"]),
    ],
)
def test_a_client_chooses_what_it_hears(driver, wish, statuses):
    with GraphDatabase.driver(f"bolt://{ADDRESS}", **wish) as own:
        for session in (own.session(), driver.session(**wish)):
            with session:
                assert [status.gql_status for status in remarks(session, BOTH)] == statuses
                assert [status.gql_status for status in session.execute_read(remarks, BOTH)] == statuses
