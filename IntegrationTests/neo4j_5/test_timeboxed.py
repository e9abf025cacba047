"""apoc.cypher.runTimeboxed. The statements here would run for days."""

import pytest
from neo4j import Query
from neo4j.exceptions import ClientError

TIMEBOXED = "CALL apoc.cypher.runTimeboxed($text, $given, $milliseconds) YIELD value "
TRIPLES = "UNWIND range(1, 100000) AS a UNWIND range(1, 100000) AS b UNWIND range(1, 100000) AS c "
ENDLESS = TRIPLES + "WITH a WHERE a + b + c < 0 RETURN a"


def warnings(result):
    return [status.status_description for status in result.consume().gql_status_objects if status.is_notification]


def test_the_rows_so_far_come_with_a_warning_and_the_statement_goes_on(session):
    text = "UNWIND range(1, 100000) AS a RETURN a UNION ALL " + ENDLESS
    after = "WITH count(*) AS found CALL apoc.util.sleep(10) RETURN found"
    result = session.run(TIMEBOXED + after, text=text, given={}, milliseconds=3000)
    assert 0 < result.single()[0] <= 100000
    assert any("rows may be missing" in warning for warning in warnings(result))


def test_a_statement_that_ends_in_time_has_no_warning(session):
    result = session.run(TIMEBOXED + "RETURN value.x", text="RETURN $x AS x", given={"x": 1}, milliseconds=2**63 - 1)
    assert result.value() == [1]
    assert warnings(result) == []


def test_the_earlier_of_two_limits_holds(session):
    inner = {"text": ENDLESS, "given": {}, "milliseconds": 10**9}
    nested = session.run(TIMEBOXED + "RETURN value", text=TIMEBOXED + "RETURN count(*)", given=inner, milliseconds=50)
    assert nested.value() == []
    with pytest.raises(ClientError, match="TimedOut"):
        session.run(Query(TIMEBOXED + "RETURN value", timeout=0.05), inner).consume()


def test_it_does_not_write(session):
    with pytest.raises(ClientError, match="AccessMode"):
        session.run(TIMEBOXED + "RETURN value", text="CREATE (n) RETURN n", given={}, milliseconds=1000).consume()
