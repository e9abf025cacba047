"""An endless stream of the published inserts of LDBC SNB Interactive, all but that of a person."""

import itertools
import random
from collections.abc import Iterator
from pathlib import Path

from support.timed_bolt import query_request

from .generate import END, FIRST_ID
from .graph import open_tables
from .questions import Parameters, published_texts, used

NAMES = ["IU2", "IU3", "IU4", "IU5", "IU6", "IU7", "IU8"]
# A new forum and a new friendship come only in each tenth turn.
RARE_NAMES = ("IU4", "IU8")
FIRST_NEW_ID = 2**50
SOURCES = {"person": "person", "forum": "forum", "post": "message WHERE isPost", "comment": "message WHERE NOT isPost"}


def load(bench: Path) -> dict[str, str]:
    return published_texts(bench, NAMES)


def requests(work: str, texts: dict[str, str]) -> Iterator[bytes]:
    chance = random.Random(1)
    ids = {}
    with open_tables(work) as tables:
        for kind, source in SOURCES.items():
            ids[kind] = tables.execute(f"SELECT id FROM {source}").fetchnumpy()["id"]

    def some(kind: str) -> int:
        return int(ids[kind][chance.randrange(len(ids[kind]))])

    for turn in itertools.count():
        new_id = FIRST_NEW_ID + 2 * turn
        common: Parameters = {
            "creationDate": END + turn,
            "locationIP": "1.2.3.4",
            "browserUsed": "Firefox",
            "tagIds": [FIRST_ID["tag"] + chance.randrange(1000) for _ in range(2)],
            "personId": some("person"),
            "authorPersonId": some("person"),
            "countryId": turn % 100,
            "content": "x" * 80,
            "length": 80,
        }
        own: dict[str, Parameters] = {
            "IU2": {"postId": some("post")},
            "IU3": {"commentId": some("comment")},
            "IU4": {"moderatorPersonId": some("person"), "forumId": new_id, "forumTitle": "New"},
            "IU5": {"forumId": some("forum"), "joinDate": END},
            "IU6": {"forumId": some("forum"), "postId": new_id, "language": "en", "imageFile": ""},
            "IU7": {"commentId": new_id + 1, "replyToPostId": some("post"), "replyToCommentId": -1},
            "IU8": {"person1Id": some("person"), "person2Id": some("person")},
        }
        for name, text in texts.items():
            if name not in RARE_NAMES or turn % 10 == 0:
                yield query_request(text, used(text, common | own[name]))
