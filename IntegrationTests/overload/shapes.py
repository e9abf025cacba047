"""Ordinary work on data of an extreme shape. Each of these once ended a server under a limit of 500 MiB.

A case works at a server, and returns queries with the rows that they must give from then on.
"""

import contextlib
import signal
import time

from clients import Bolt, QueryAPI, once, rows
from harness import bolt, until

DOCUMENT_COUNT = 1500


def patiently(server, text, /, **parameters):
    """Tries again after a transient error, as a driver does. The last answer is a success or a refusal."""
    for _ in range(40):
        answer = once(Bolt, server, text, parameters)
        if "TransientError" not in answer.error:
            break
        time.sleep(0.25)
    assert not answer.error or answer.is_refusal, (text, answer.error, server.log()[-2000:])
    return answer


def surely(server, text, /, **parameters):
    answer = patiently(server, text, **parameters)
    assert not answer.error, (text, answer.error, server.log()[-2000:])
    return answer.rows


def kill_and_restart(members):
    """Returns once every member has applied a write from after the start."""
    for member in members:
        member.end(signal.SIGKILL)
    for member in members:
        member.start()
    members.whole()
    rows(members.master(), "CREATE (:Restarted)")
    for member in members:
        until("it has caught up", lambda: once(Bolt, member, "RETURN COUNT { (:Restarted) }").rows == [[1]])


def answers_or_refuses(server, text, /, **parameters):
    answer = once(QueryAPI, server, text, parameters)
    assert not answer.error or answer.is_refusal, (text, answer.error, server.log()[-2000:])


def many_keys(server):
    """800,000 keys, each with one value."""
    pairs = "[x IN range(1, 50) | ['item' + ($i * 10000 + j * 50 + x), x]]"
    for number in range(80):
        surely(server, f"UNWIND range(1, 200) AS j CREATE (n:Basket) SET n = apoc.map.fromPairs({pairs})", i=number)
    return {
        "MATCH (n:Basket) RETURN sum(size(keys(n))), sum(n.item790057)": [[800_000, 7]],
        "MATCH (n:Basket {item51: 1}) RETURN n.item100, n.item101": [[50, None]],
    }


def wide_rows(server):
    """32 million floats. Then half of the rows go, which takes few bytes in the log and changes every column."""
    for number in range(320):
        row = {f"p{column}": column * number / 7 for column in range(2000)}
        surely(server, "UNWIND range(1, 50) AS j CREATE (n:Sample) SET n = $row", row=row)
    surely(server, "CALL db.checkpoint()")
    surely(server, "MATCH (n:Sample) WHERE n.p7 % 2 = 0 DELETE n")
    return {"MATCH (n:Sample) RETURN count(n.p1999), sum(n.p7)": [[8000, 50 * 160**2]]}


def long_text(server):
    """4.2 million different words in one text."""
    surely(server, "CREATE FULLTEXT INDEX words FOR (n:Log) ON EACH [n.text]")
    surely(server, "CALL db.awaitIndexes(60)")
    for first in range(0, 4_200_000, 600_000):
        words = "".join(f"{number:x} " for number in range(first, first + 600_000))
        surely(server, "MERGE (n:Draft) SET n.text = coalesce(n.text, '') + $words", words=words)
        surely(server, "CALL db.checkpoint()")
    surely(server, "MATCH (n:Draft) SET n:Log")
    return {"CALL db.index.fulltext.queryNodes('words', '3fffff') YIELD node RETURN count(node)": [[1]]}


def make_hub(server, degree):
    surely(
        server, "CREATE (c:Country {k: 0}) WITH c UNWIND range(1, 1000) AS k CREATE (:Citizen {k: k})-[:LIVES_IN]->(c)"
    )
    for first in range(0, degree, 50_000):
        people = "UNWIND range($first, $first + 49999) AS k CREATE (:Person {k: k})-[:BORN_IN]->(c)"
        surely(server, f"MATCH (c:Country) {people}", first=first)


def hub(server):
    make_hub(server, 1_000_000)
    surely(server, "CALL db.checkpoint()")
    carried = ", ".join(f"a.k + {number} AS v{number}" for number in range(30))
    for rest in [
        "MATCH (c)<-[:BORN_IN]-(b) RETURN a.k, b.k",
        "MATCH (c)-[r:BORN_IN]-(b) RETURN *",
        "MATCH (c)<-[:BORN_IN*1..2]-(b) RETURN *",
        "MATCH (c)(()<-[:BORN_IN]-(b WHERE b.k > v29)){1,2}(d) RETURN *",
    ]:
        start = f"MATCH (a:Citizen)-[:LIVES_IN]->(c) WITH a, c, {carried}"
        assert len(surely(server, f"{start} {rest} LIMIT 3")) == 3
    pair = "MATCH (a:Citizen {k: 1}), (b:Person {k: 999999})"
    assert surely(server, f"{pair} RETURN length(shortestPath((a)-[*]-(b)))") == [[2]]
    assert surely(server, "MATCH (a:Citizen)-->()<-[:BORN_IN]-(b) WHERE b.k < 5 RETURN count(*)") == [[5000]]
    answers_or_refuses(server, "MATCH (c:Country) RETURN apoc.node.relationship.types(c)")
    return {"MATCH (:Country)<-[r:BORN_IN]-(b) RETURN count(r), max(b.k)": [[1_000_000, 999_999]]}


def make_documents(server):
    """A chain of 600 MB."""
    surely(server, "CREATE INDEX FOR (n:Doc) ON (n.k)")
    for first in range(0, DOCUMENT_COUNT, 20):
        create = "UNWIND range($first, $first + 19) AS k CREATE (:Doc {k: k, text: toString(k) + $body})"
        surely(server, create, first=first, body=" word" * 80_000)
    surely(server, "MATCH (a:Doc) MATCH (b:Doc {k: a.k + 1}) CREATE (a)-[:NEXT]->(b)")
    surely(server, "CALL db.checkpoint()")


def large_documents(server):
    """Small requests that read all of them: through REST, exports, procedures and captured changes."""
    make_documents(server)
    status, _ = server.connect().ask("/db/data/label/Doc/nodes")
    assert status == 503
    path = "MATCH p = (:Doc {k: 0})-[:NEXT*]->(:Doc {k: 1400}) RETURN p"
    answers_or_refuses(server, "CALL apoc.export.csv.query($path, null, {stream: true})", path=path)
    batches = {"stream": True, "useOptimizations": {"unwindBatchSize": 1000}}
    answers_or_refuses(server, "CALL apoc.export.cypher.all(null, $options)", options=batches)
    # These read as much, and keep nothing.
    documents = "MATCH (n:Doc) WITH collect(n) AS all"
    assert surely(server, f"{documents} RETURN apoc.coll.sortNodes(all, 'k')[0].k") == [[DOCUMENT_COUNT - 1]]
    assert surely(server, f"{documents} RETURN size(keys(apoc.map.groupBy(all, 'k')))") == [[DOCUMENT_COUNT]]
    surely(server, "ALTER DATABASE neo4j SET OPTION txLogEnrichment 'FULL'")
    answers_or_refuses(server, "MATCH (n:Doc) SET n:Whole")
    surely(server, "ALTER DATABASE neo4j SET OPTION txLogEnrichment 'DIFF'")
    surely(server, "MATCH (n:Doc) SET n:Seen")
    return {"MATCH (n:Seen) RETURN count(n)": [[DOCUMENT_COUNT]]}


def readers_of_changes(server):
    """Twenty slow readers stand in the middle of one transaction of 20 MB."""
    surely(server, "ALTER DATABASE neo4j SET OPTION txLogEnrichment 'DIFF'")
    [[start]] = surely(server, "CALL db.cdc.current()")
    surely(server, "UNWIND range(1, 20000) AS k CREATE (:Note {text: toString(k) + $text})", text="x" * 1000)
    read = "CALL db.cdc.query($start) YIELD event"
    with contextlib.ExitStack() as stack:
        for _ in range(20):
            reader = stack.enter_context(contextlib.closing(Bolt(server)))
            answer = reader.exchange((bolt.RUN, f"{read} RETURN event", {"start": start}, {}), (bolt.PULL, {"n": 1}))
            assert not answer.error or answer.is_refusal, answer.error
    assert surely(server, f"{read} RETURN count(*)", start=start) == [[20_000]]
    return {"MATCH (n:Note) RETURN count(n)": [[20_000]]}


CASES = [many_keys, wide_rows, long_text, hub, large_documents, readers_of_changes]
