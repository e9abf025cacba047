"""Values that need a newer format than most."""

from handle import WRITES, promise

LARGEST = "+999999999-12-31T23:59:59.999999999-18:00"


@promise(needs=WRITES)
def test_the_largest_date_time_of_java_is_stored(handle):
    handle.run("CREATE (:Item {k: 1, v: datetime($text)})", text=LARGEST)
    assert handle.value("MATCH (n:Item {k: 1}) WHERE n.v > datetime() RETURN toString(n.v)") == LARGEST
