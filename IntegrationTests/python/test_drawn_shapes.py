"""Data of a drawn shape goes through the library, in a process with little memory. It has no overflow file."""

import pytest
from harness.drawn import READS, SHAPES


@pytest.mark.parametrize("shape", SHAPES)
def test_drawn_shapes(output_of, shape):
    script = """
        import resource, sys, time
        resource.setrlimit(resource.RLIMIT_DATA, (600 << 20, 600 << 20))
        import martlet
        from harness.drawn import PREAMBLE, READS, fill
        with martlet.open("store", settings={"martlet.log.level": "error"}) as db:
            fill(db.query, sys.argv[1])
            for text in READS:
                try:
                    with db.stream(PREAMBLE + text, timeout_=2) as rows:
                        print("rows", sum(1 for _ in rows))
                except martlet.Error as error:
                    print(type(error).__name__, str(error)[:100])
            print(db.query("MATCH (n:Copy) RETURN count(n)").value())
    """
    *outcomes, copy_count = output_of(script, shape).splitlines()
    print(*outcomes, sep="\n")
    assert len(outcomes) == len(READS)
    assert sum(outcome.startswith("rows") for outcome in outcomes) >= 2
    assert copy_count == "0"
