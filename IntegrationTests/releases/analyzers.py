"""Full-text indexes of a release answer as they did, in a mixed cluster and after the upgrade."""

import glob
import os
import shutil
from typing import Any

from harness import Instance, Members, until

from .upgrade import old_program

# The release whose full-text indexes have only the first analyzers.
EARLY_VERSION = [0, 3, 0]
TEXTS = ["Die Häuser der Stadt", "Der Hund und die Katze", "Müller"]
# How many texts Lucene finds.
LUCENE_COUNTS = {"die Katze": 1, "Hund AND eine AND Katze": 1, "mueller": 1, "Haus": 1, "/m@/": 1}
CREATE = (
    "CREATE FULLTEXT INDEX {0} FOR (n:Doc) ON EACH [n.{0}] OPTIONS {{indexConfig: {{`fulltext.analyzer`: 'german'}}}}"
)
SEARCH = "CALL db.index.fulltext.queryNodes($index, $query) YIELD node RETURN count(node)"


def _counts(member: Instance, index: str) -> dict[str, int]:
    client = member.connect()
    until("it has the index", lambda: client.cypher("CALL db.awaitIndex($index)", index=index)[0] == 200)
    return {query: client.rows(SEARCH, index=index, query=query)[0][0] for query in LUCENE_COUNTS}


def _differences(members: Members, index: str, expected: dict[str, int], when: str) -> list[str]:
    answers = [_counts(member, index) for member in members]
    return [f"{when}: {index} finds {counts} in place of {expected}" for counts in answers if counts != expected]


def _restart(members: Members, member: Instance, program: str, is_wiped: bool = False) -> None:
    member.end()
    if is_wiped:
        shutil.rmtree(member.store)
        for path in glob.glob(member.store + ".member*"):
            os.remove(path)
    member.program = program
    member.start()
    members.whole()


def upgrade(case: Any) -> list[str]:
    old = old_program(case)
    with Members(old, case.directory, {"ha.protocol_version": 5}) as members:
        client = members.master().connect()
        client.rows("UNWIND $texts AS text CREATE (:Doc {early: text, mixed: text, late: text})", texts=TEXTS)
        client.rows(CREATE.format("early"))
        released = _counts(members.master(), "early")
        found = [] if released != LUCENE_COUNTS else ["the queries do not tell the versions apart"]

        for member in members[:2]:
            member.configure({"ha.protocol_version": 6})
            _restart(members, member, case.program)
        members[0].connect().rows(CREATE.format("mixed"))
        for member in members[:2]:
            _counts(member, "mixed")
        # The release reads files that have fingerprints.
        _restart(members, members[2], old, is_wiped=True)
        for index in ("early", "mixed"):
            found += _differences(members, index, released, "in a mixed cluster")

        members[2].configure({"ha.protocol_version": 6})
        _restart(members, members[2], case.program)
        client = members.master().connect()
        until(
            "all agree to version 6",
            lambda: client.ask("/hastatus")[1].replace(" ", "").count('"protocol_version":6') == 4,
        )
        client.rows(CREATE.format("late"))
        found += _differences(members, "early", released, "after the upgrade")
        return found + _differences(members, "late", LUCENE_COUNTS, "after the upgrade")
