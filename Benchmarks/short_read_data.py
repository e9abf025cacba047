"""The graph, the parameters and the reference answers of the short reads.

The graph is the public data set of LDBC SNB at scale factor 0.1, which is not in the repository. The files with the
properties of posts and comments are not used: the date and the content of a message are made up from its id.
"""

import csv
import json
import random
import subprocess
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Sequence
from pathlib import Path
from typing import NamedTuple

from support import public_files

SEED = 11
SOURCES = [
    "Comment_hasCreator_Person",
    "Comment_hasCreator_Person_1",
    "Comment_replyOf_Comment",
    "Comment_replyOf_Post",
    "Forum",
    "Forum_containerOf_Post",
    "Forum_hasModerator_Person",
    "Person",
    "Person_isLocatedIn_Place",
    "Person_knows_Person",
    "Person_knows_Person_1",
    "Place",
    "Post_hasCreator_Person",
]
# The keys of each label. Its file is the label in lower case.
NODES = {
    "Person": ["id", "firstName", "lastName", "gender", "birthday", "creationDate", "locationIP", "browserUsed"],
    "Place": ["id", "name"],
    "Message": ["id", "kind", "creationDate", "content"],
    "Forum": ["id", "title"],
}
INTEGER_KEYS = {"id", "birthday", "creationDate"}
# Type, label of the start, label of the end, and file.
RELATIONSHIPS = [
    ("HAS_CREATOR", "Message", "Person", "has_creator"),
    ("REPLY_OF", "Message", "Message", "reply_of"),
    ("CONTAINER_OF", "Forum", "Message", "container_of"),
    ("HAS_MODERATOR", "Forum", "Person", "has_moderator"),
    ("IS_LOCATED_IN", "Person", "Place", "located_in"),
    ("KNOWS", "Person", "Person", "knows"),
]

Rows = list[list[object]]


class Person(NamedTuple):
    id: int
    first_name: str
    last_name: str
    gender: str
    birthday: int
    created: int
    address: str
    browser: str


class Message(NamedTuple):
    id: int
    kind: str
    created: int
    content: str


def make_up_message(message_id: int, is_post: bool) -> Message:
    words = "lorem ipsum dolor sit amet "[: message_id % 27]
    content = f"About {message_id} " + words * (1 + message_id % 4)
    return Message(message_id, "post" if is_post else "comment", message_id * 7919 % 1000003, content.strip())


class DataSet:
    """The public files. Each may be compressed by zstd."""

    def __init__(self, bench: Path) -> None:
        self.paths = {}
        for name in SOURCES:
            plain = bench / "data" / "ldbc-sf01" / f"{name}.csv"
            self.paths[name] = plain if plain.exists() else plain.with_suffix(".csv.zst")
        public_files.require(self.paths.values())

    def rows(self, *names: str) -> Iterator[list[str]]:
        for name in names:
            path = self.paths[name]
            content = subprocess.check_output(["zstd", "-dc", path]) if path.suffix == ".zst" else path.read_bytes()
            for line in content.decode().split("\n"):
                is_header = line.startswith((":", "id:"))
                if line and not is_header:
                    yield line.replace(",", " ").replace('"', "").split("|")

    def mapping(self, *names: str) -> dict[int, int]:
        """The end of each start of a relationship."""
        return {int(start): int(end) for start, end in self.rows(*names)}


class Graph:
    def __init__(self, data: DataSet) -> None:
        self.people = {}
        for person_id, first_name, last_name, gender, birthday, created, address, browser, *_ in data.rows("Person"):
            person = Person(
                int(person_id), first_name, last_name, gender, int(birthday), int(created), address, browser
            )
            self.people[person.id] = person
        self.place_names = {int(place): name for place, name, *_ in data.rows("Place")}
        self.forum_titles = {int(forum): title for forum, title, *_ in data.rows("Forum")}
        self.cities = data.mapping("Person_isLocatedIn_Place")
        self.moderators = data.mapping("Forum_hasModerator_Person")
        self.forums = {int(post): int(forum) for forum, post in data.rows("Forum_containerOf_Post")}

        post_creators = data.mapping("Post_hasCreator_Person")
        self.creators = post_creators | data.mapping("Comment_hasCreator_Person", "Comment_hasCreator_Person_1")
        self.parents = data.mapping("Comment_replyOf_Comment", "Comment_replyOf_Post")
        self.messages = {one: make_up_message(one, one in post_creators) for one in sorted(self.creators)}
        self.messages_by_creator = defaultdict(list)
        for message, creator in self.creators.items():
            self.messages_by_creator[creator].append(self.messages[message])
        self.replies = defaultdict(list)
        for reply, parent in self.parents.items():
            self.replies[parent].append(self.messages[reply])

        # The files have each friendship in one direction.
        self.friendships = []
        self.friends_since: dict[int, dict[int, int]] = defaultdict(dict)
        for row in data.rows("Person_knows_Person", "Person_knows_Person_1"):
            one, other, since = map(int, row)
            self.friendships.append((one, other, since))
            self.friends_since[one][other] = since
            self.friends_since[other][one] = since

    def root(self, message: int) -> int:
        while message in self.parents:
            message = self.parents[message]
        return message

    def id_and_names(self, person: int) -> list[object]:
        return [person, self.people[person].first_name, self.people[person].last_name]

    # The answers to IS1 to IS7.

    def profile(self, person_id: int) -> Rows:
        person = self.people[person_id]
        details = [person.birthday, person.address, person.browser, self.cities[person_id], person.gender]
        return [[person.first_name, person.last_name, *details, person.created]]

    def newest_messages(self, person: int) -> Rows:
        newest = sorted(self.messages_by_creator[person], key=lambda message: (-message.created, -message.id))
        rows: Rows = []
        for message in newest[:10]:
            post = self.root(message.id)
            rows.append([message.id, message.content, message.created, post, self.creators[post]])
        return rows

    def friends(self, person: int) -> Rows:
        since = self.friends_since[person]
        newest = sorted(since, key=lambda friend: (-since[friend], friend))
        return [[*self.id_and_names(friend), since[friend]] for friend in newest]

    def content(self, message: int) -> Rows:
        return [[self.messages[message].created, self.messages[message].content]]

    def author(self, message: int) -> Rows:
        return [self.id_and_names(self.creators[message])]

    def forum(self, message: int) -> Rows:
        forum = self.forums[self.root(message)]
        return [[forum, self.forum_titles[forum], *self.id_and_names(self.moderators[forum])]]

    def replies_with_authors(self, message: int) -> Rows:
        since = self.friends_since[self.creators[message]]
        newest = sorted(self.replies[message], key=lambda reply: (-reply.created, self.creators[reply.id], reply.id))
        rows: Rows = []
        for reply in newest:
            author = self.creators[reply.id]
            rows.append([reply.id, reply.content, reply.created, *self.id_and_names(author), since.get(author)])
        return rows


def write_table(path: Path, header: list[str], rows: Iterable[Sequence[object]]) -> None:
    with open(path, "w", newline="") as file:
        writer = csv.writer(file)
        writer.writerow(header)
        writer.writerows(rows)


def write_graph_files(graph: Graph, directory: Path) -> None:
    write_table(directory / "person.csv", NODES["Person"], graph.people.values())
    write_table(directory / "place.csv", NODES["Place"], graph.place_names.items())
    write_table(directory / "message.csv", NODES["Message"], graph.messages.values())
    write_table(directory / "forum.csv", NODES["Forum"], graph.forum_titles.items())
    ends = ["src", "dst"]
    contained = [(forum, post) for post, forum in sorted(graph.forums.items())]
    write_table(directory / "has_creator.csv", ends, sorted(graph.creators.items()))
    write_table(directory / "reply_of.csv", ends, sorted(graph.parents.items()))
    write_table(directory / "container_of.csv", ends, contained)
    write_table(directory / "has_moderator.csv", ends, sorted(graph.moderators.items()))
    write_table(directory / "located_in.csv", ends, sorted(graph.cities.items()))
    write_table(directory / "knows.csv", [*ends, "creationDate"], sorted(graph.friendships))


def write_sql_files(graph: Graph, directory: Path) -> None:
    """Here a relationship to one node is a column."""
    messages = [
        (*message, graph.creators[message.id], graph.parents.get(message.id), graph.forums.get(message.id))
        for message in graph.messages.values()
    ]
    forums = [(forum, title, graph.moderators.get(forum)) for forum, title in graph.forum_titles.items()]
    people = [(*person, graph.cities[person.id]) for person in graph.people.values()]
    backward = [(other, one, since) for one, other, since in graph.friendships]
    write_table(directory / "sql_message.csv", [*NODES["Message"], "creator", "replyOf", "forum"], messages)
    write_table(directory / "sql_forum.csv", [*NODES["Forum"], "moderator"], forums)
    write_table(directory / "sql_person.csv", [*NODES["Person"], "city"], people)
    write_table(directory / "sql_knows.csv", ["a", "b", "creationDate"], sorted(graph.friendships + backward))


def draw_cases(graph: Graph) -> dict[str, list[tuple[int, Rows]]]:
    """For each read, its parameters with their answers."""
    chance = random.Random(SEED)
    all_people = list(graph.people)
    all_messages = list(graph.messages)
    people = [chance.choice(all_people) for _ in range(300)]
    messages = [chance.choice(all_messages) for _ in range(600)]

    def cases(answer: Callable[[int], Rows], parameters: list[int]) -> list[tuple[int, Rows]]:
        return [(parameter, answer(parameter)) for parameter in parameters]

    return {
        "IS1": cases(graph.profile, people),
        "IS2": cases(graph.newest_messages, people),
        "IS3": cases(graph.friends, people),
        "IS4": cases(graph.content, messages),
        "IS5": cases(graph.author, messages),
        "IS6": cases(graph.forum, messages[:300]),
        "IS7": cases(graph.replies_with_authors, messages[:300]),
    }


def prepare(bench: Path, directory: Path) -> None:
    """Writes the CSV files, and last queries.json. `bench` is the directory of the public files."""
    graph = Graph(DataSet(bench))
    directory.mkdir(parents=True, exist_ok=True)
    write_graph_files(graph, directory)
    write_sql_files(graph, directory)
    (directory / "queries.json").write_text(json.dumps(draw_cases(graph)))
