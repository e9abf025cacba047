"""Generates a social network with the schema, sizes and skew of the LDBC SNB data, as the tables of one DuckDB file.

Scale 1 has 3.18 million nodes and 17.4 million relationships; LDBC's scale factor 1 has 3.18 and 17.3 million.
Ids are unique across all tables, and times are milliseconds. Everything is drawn from one stream of random numbers,
so a change in the order of two draws changes the graph.
"""

from typing import NamedTuple

import duckdb
import numpy as np
import pyarrow

DAY = 86_400_000
# The years 2010 to 2012.
BEGIN = 1_262_304_000_000
END = 1_356_998_400_000
TAG_COUNT = 16080
TAG_CLASS_COUNT = 71
COUNTRY_COUNT = 111
CITY_COUNT = 1343
COMPANY_COUNT = 1575
UNIVERSITY_COUNT = 6380
FIRST_ID = {"country": 0, "city": 1000, "tagclass": 3000, "company": 4000, "university": 10_000, "tag": 20_000}
# At scale 1: the replies to posts, the replies to those, and so on.
COMMENT_COUNTS = (1_011_000, 660_000, 275_000, 82_000, 20_000, 4000)
# These are part of an id.
PERSON, FORUM, MESSAGE = 1, 2, 3
WALL, ALBUM, GROUP = 0, 1, 2


class Relation(NamedTuple):
    """Pairs of indexes, in the order of their owners."""

    owners: np.ndarray
    partners: np.ndarray


def distinct_pairs(owners: np.ndarray, partners: np.ndarray) -> Relation:
    pairs = np.sort(owners << 32 | partners)
    is_first = np.r_[True, pairs[1:] != pairs[:-1]]
    pairs = pairs[is_first]
    return Relation(pairs >> 32, pairs & 0xFFFFFFFF)


def sparse_ids(kind: int, times: np.ndarray) -> np.ndarray:
    """They grow with the time, in steps of 60 days."""
    periods = (times - BEGIN) // (60 * DAY)
    return (periods << 37) + (kind << 32) + np.arange(len(times))


def origin_columns(person: str) -> str:
    """SQL for the address and the browser of the person whose id is in that column."""
    address = f"concat_ws('.', {person} % 223, {person} % 251, {person} % 241, {person} % 239)"
    browser = f"['Firefox', 'Chrome', 'Internet Explorer', 'Safari', 'Opera'][1 + {person} % 5]"
    return f"{address} AS locationIP, {browser} AS browserUsed"


class Generator:
    """An entity is its index in the arrays. Each `make` method leaves what the later ones need."""

    def __init__(self, database: duckdb.DuckDBPyConnection, scale: float, seed: int) -> None:
        self.database = database
        self.scale = scale
        self.random = np.random.default_rng(seed)

    # Draws

    def weighted(self, weights: np.ndarray, count: float) -> np.ndarray:
        """Indexes, each as likely as its weight."""
        sums = np.cumsum(weights, dtype=float)
        return np.searchsorted(sums, self.random.random(int(count)) * sums[-1], side="right")

    def zipf(self, size: int, count: int, power: float = 1.0, offset: int = 1) -> np.ndarray:
        return self.weighted((np.arange(size) + offset) ** -power, count)

    def some_tags(self, count: int) -> np.ndarray:
        return self.zipf(TAG_COUNT, count, offset=15)

    def either(self, share: float, first: np.ndarray, second: np.ndarray) -> np.ndarray:
        """That share comes from the first array."""
        return np.where(self.random.random(len(first)) < share, first, second)

    def one_of(self, relation: Relation, owners: np.ndarray, otherwise: np.ndarray | int = 0) -> np.ndarray:
        """For each owner, a random one of its partners."""
        counts = np.bincount(relation.owners, minlength=owners.max() + 1)
        starts = np.cumsum(counts) - counts
        positions = starts[owners] + (self.random.random(len(owners)) * counts[owners]).astype(int)
        partners = relation.partners[np.minimum(positions, len(relation.partners) - 1)]
        return np.where(counts[owners] > 0, partners, otherwise)

    def after(self, times: np.ndarray) -> np.ndarray:
        return times + (self.random.random(len(times)) * (END - times)).astype(int)

    # Tables

    def table(self, name: str, select: str = "SELECT * FROM t", **columns: np.ndarray) -> None:
        """`select` finds the columns in the table `t`."""
        self.database.register("t", pyarrow.table(columns))
        self.database.execute(f"CREATE TABLE {name} AS {select}")

    def named_table(self, name: str, parent_table: str, parents: np.ndarray) -> None:
        """Whoever is its own parent has none."""
        self.table(
            name,
            f"SELECT id, '{name}_' || (id - {FIRST_ID[name]}) AS name, nullif(parent, id) AS parent FROM t",
            id=np.arange(len(parents)) + FIRST_ID[name],
            parent=parents + FIRST_ID[parent_table],
        )

    def make_places_and_tags(self) -> None:
        """These are the same at each scale."""
        countries = np.arange(COUNTRY_COUNT)
        further_cities = self.zipf(COUNTRY_COUNT, CITY_COUNT - COUNTRY_COUNT)
        self.city_countries = np.sort(np.r_[countries, further_cities])
        self.company_countries = np.sort(self.random.integers(0, COUNTRY_COUNT, COMPANY_COUNT))
        self.university_cities = np.sort(self.random.integers(0, CITY_COUNT, UNIVERSITY_COUNT))
        superclasses = np.maximum(np.arange(TAG_CLASS_COUNT) - 1, 0) // 4
        tag_classes = TAG_CLASS_COUNT - 1 - self.zipf(TAG_CLASS_COUNT, TAG_COUNT, power=1.3)
        self.named_table("country", "country", countries)
        self.named_table("city", "country", self.city_countries)
        self.named_table("company", "country", self.company_countries)
        self.named_table("university", "city", self.university_cities)
        self.named_table("tagclass", "tagclass", superclasses)
        self.named_table("tag", "tagclass", tag_classes)

    def make_people(self) -> None:
        self.person_count = count = int(9892 * self.scale**0.81)
        self.cities = self.random.integers(0, CITY_COUNT, count)
        self.countries = self.city_countries[self.cities]
        self.joined = self.random.integers(BEGIN, END - 90 * DAY, count)
        self.person_ids = sparse_ids(PERSON, self.joined)
        self.table(
            "person",
            f"""SELECT id, 'First' || firstNumber AS firstName, 'Last' || lastNumber AS lastName,
                ['male', 'female'][1 + id % 2] AS gender, birthday, creationDate, {origin_columns("id")},
                'p' || id || '@example.org' AS email, 'en' AS speaks, city FROM t""",
            id=self.person_ids,
            firstNumber=self.zipf(1500, count, offset=8),
            lastNumber=self.zipf(2000, count, offset=5),
            creationDate=self.joined,
            birthday=self.random.integers(3652, 7305, count) * DAY,
            city=self.cities + FIRST_ID["city"],
        )

    def neighbours(self, people: np.ndarray, sociability: np.ndarray) -> np.ndarray:
        """For each, somebody who lives near by. All people lie on a ring by their cities, as wide as they are sociable."""
        by_city = np.argsort(self.cities, kind="stable")
        ring = np.cumsum(sociability[by_city])
        positions = ring[np.argsort(by_city)[people]]
        distances = self.random.laplace(0, ring[-1] / 100, len(people))
        return by_city[np.searchsorted(ring, (positions + distances) % ring[-1])]

    def make_friendships(self) -> None:
        """Degrees have a long tail. A third of the friends live near by."""
        sociability = np.minimum(self.random.lognormal(0, 1.5, self.person_count), 105 * self.scale**0.15)
        people = self.weighted(sociability, 205_000 * self.scale**1.09)
        near = self.neighbours(people, sociability)
        anywhere = self.weighted(sociability, len(people))
        others = self.either(0.33, near, anywhere)
        differ = people != others
        lower, higher = distinct_pairs(np.minimum(people, others)[differ], np.maximum(people, others)[differ])
        self.table(
            "knows",
            "SELECT * FROM t UNION ALL SELECT b, a, creationDate FROM t ORDER BY 1, 2",
            a=self.person_ids[lower],
            b=self.person_ids[higher],
            creationDate=self.after(np.maximum(self.joined[lower], self.joined[higher])),
        )
        self.friends = distinct_pairs(np.r_[lower, higher], np.r_[higher, lower])
        self.degrees = np.bincount(self.friends.owners, minlength=self.person_count)

    def make_interests(self) -> None:
        curiosity = self.random.exponential(1, self.person_count)
        people = self.weighted(curiosity, 23.5 * self.person_count)
        self.interests = distinct_pairs(people, self.some_tags(len(people)))
        people, tags = self.interests
        self.table("interest", person=self.person_ids[people], tag=tags + FIRST_ID["tag"])

    def make_studies(self) -> None:
        students = np.flatnonzero(self.random.random(self.person_count) < 0.8)
        universities_by_city = Relation(self.university_cities, np.arange(UNIVERSITY_COUNT))
        self.table(
            "study",
            person=self.person_ids[students],
            classYear=self.random.integers(1998, 2012, len(students)),
            university=self.one_of(universities_by_city, self.cities[students]) + FIRST_ID["university"],
        )

    def make_jobs(self) -> None:
        workers = self.random.integers(0, self.person_count, int(2.4 * self.person_count))
        companies_by_country = Relation(self.company_countries, np.arange(COMPANY_COUNT))
        companies = self.one_of(companies_by_country, self.countries[workers])
        workers, companies = distinct_pairs(workers, companies)
        self.table(
            "job",
            person=self.person_ids[workers],
            company=companies + FIRST_ID["company"],
            workFrom=self.random.integers(1998, 2013, len(workers)),
        )

    def make_forums(self) -> None:
        """Everybody has a wall, with the person's own index. People with some friends also have albums and groups."""
        self.album_count = int(7.65 * self.person_count)
        group_count = self.person_count // 2
        self.forum_kinds = np.repeat([WALL, ALBUM, GROUP], [self.person_count, self.album_count, group_count])
        founders = self.weighted(self.degrees > 2, self.album_count + group_count)
        self.moderators = np.r_[np.arange(self.person_count), founders]
        joined = self.joined[self.moderators]
        self.opened = np.where(self.forum_kinds == WALL, joined, self.after(joined))
        self.forum_ids = sparse_ids(FORUM, self.opened)
        self.table(
            "forum",
            "SELECT id, ['Wall', 'Album', 'Group'][kind + 1] || ' ' || id AS title, creationDate, moderator FROM t",
            id=self.forum_ids,
            kind=self.forum_kinds,
            creationDate=self.opened,
            moderator=self.person_ids[self.moderators],
        )

    def make_members(self) -> None:
        """A wall has all friends of its moderator, an album some of them, and a group strangers too."""
        kinds = self.forum_kinds
        albums = self.weighted((kinds == ALBUM) * self.degrees[self.moderators], 850_000 * self.scale**1.1)
        appeal = np.minimum(self.random.lognormal(0, 1, len(kinds)), 20)
        groups = self.weighted((kinds == GROUP) * appeal, 560_000 * self.scale**1.1)
        in_albums = self.one_of(self.friends, self.moderators[albums])
        in_groups = self.weighted((self.degrees + 10) * (self.degrees > 2), len(groups))
        walls, on_walls = self.friends
        self.members = distinct_pairs(np.r_[walls, albums, groups], np.r_[on_walls, in_albums, in_groups])
        forums, people = self.members
        self.member_counts = np.bincount(forums, minlength=len(kinds))
        self.table(
            "member",
            forum=self.forum_ids[forums],
            person=self.person_ids[people],
            joinDate=self.after(np.maximum(self.opened[forums], self.joined[people])),
        )

    def make_topics(self) -> None:
        """A wall has all interests of its moderator, and another forum one of them."""
        walls, wall_tags = self.interests
        others = np.arange(self.person_count, len(self.forum_kinds))
        other_tags = self.one_of(self.interests, self.moderators[others])
        self.topics = distinct_pairs(np.r_[walls, others], np.r_[wall_tags, other_tags])
        forums, tags = self.topics
        self.table("forumtag", forum=self.forum_ids[forums], tag=tags + FIRST_ID["tag"])

    def make_posts(self) -> None:
        """Photos in albums, and texts elsewhere. They are the first messages, and each is its own root and parent."""
        kinds = self.forum_kinds
        for_photos = self.weighted(kinds == ALBUM, 10 * self.album_count)
        for_texts = self.weighted((kinds != ALBUM) * self.member_counts**0.9, 247_000 * self.scale**1.1)
        self.post_forums = forums = np.sort(np.r_[for_photos, for_texts])
        self.is_text_post = kinds[forums] != ALBUM
        members = self.one_of(self.members, forums)
        self.creators: np.ndarray = np.where(kinds[forums] == GROUP, members, self.moderators[forums])
        self.written: np.ndarray = self.after(np.maximum(self.opened[forums], self.joined[self.creators]))
        self.roots: np.ndarray = np.arange(len(forums))
        self.parents: np.ndarray = np.arange(len(forums))

    def make_comments(self) -> None:
        """They form trees below the texts, level by level. Most are by friends of the post's creator."""
        level_start = 0
        appeal = self.is_text_post * self.random.exponential(1, len(self.post_forums))
        for count in COMMENT_COUNTS:
            parents = np.sort(self.weighted(appeal, count * self.scale**1.13)) + level_start
            level_start = len(self.roots)
            appeal = self.random.exponential(1, len(parents))
            roots = self.roots[parents]
            friends = self.one_of(self.friends, self.creators[roots], otherwise=self.creators[parents])
            members = self.one_of(self.members, self.post_forums[roots], otherwise=self.creators[parents])
            creators = self.either(0.8, friends, members)
            delays = 1 + self.random.exponential(DAY / 3, len(parents)).astype(int)
            self.creators = np.r_[self.creators, creators]
            self.written = np.r_[self.written, self.written[parents] + delays]
            self.roots = np.r_[self.roots, roots]
            self.parents = np.r_[self.parents, parents]

    def make_messages(self) -> None:
        """A third of the comments are as long as a post, and the others a word."""
        count = len(self.roots)
        post_count = len(self.post_forums)
        self.message_ids = sparse_ids(MESSAGE, self.written)
        self.message_forums = self.post_forums[self.roots]
        self.is_post = np.arange(count) < post_count
        self.is_long = np.r_[self.is_text_post, self.random.random(count - post_count) < 0.34]
        long_lengths = 75 + self.random.exponential(25, count).astype(int)
        short_lengths = ~self.is_post * self.random.integers(2, 8, count)
        abroad = self.random.integers(0, COUNTRY_COUNT, count)
        self.table(
            "message",
            f"""SELECT id, isPost, creationDate, {origin_columns("creator")}, length,
                CASE WHEN length > 10 THEN left(repeat('About ' || hash(id) || ' ', length // 15), length)
                     WHEN length > 0 THEN left('thanks!', length) END AS content,
                CASE WHEN length = 0 THEN 'photo' || id || '.jpg' END AS imageFile,
                CASE WHEN isPost AND length > 0 THEN ['ar', 'tk', 'uz', 'en'][1 + forum % 4] END AS language,
                creator, country, CASE WHEN isPost THEN forum END AS forum, nullif(parent, id) AS parent FROM t""",
            id=self.message_ids,
            isPost=self.is_post,
            creationDate=self.written,
            length=np.where(self.is_long, long_lengths, short_lengths),
            creator=self.person_ids[self.creators],
            forum=self.forum_ids[self.message_forums],
            country=self.either(0.95, self.countries[self.creators], abroad),
            parent=self.message_ids[self.parents],
        )

    def make_message_tags(self) -> None:
        tag_counts = self.is_long * (1 + self.random.poisson(np.where(self.is_post, 2.4, 3.6)))
        messages = np.repeat(np.arange(len(tag_counts)), tag_counts)
        on_topic = self.one_of(self.topics, self.message_forums[messages])
        off_topic = self.some_tags(len(messages))
        messages, tags = distinct_pairs(messages, self.either(0.35, on_topic, off_topic))
        self.table("messagetag", message=self.message_ids[messages], tag=tags + FIRST_ID["tag"])

    def make_likes(self) -> None:
        """A tenth of the posts and long comments are liked, by members of their forums."""
        count = len(self.message_ids)
        is_liked = (self.random.random(count) < 0.1) & (self.is_long | self.is_post)
        appeal = is_liked * self.member_counts[self.message_forums] * self.random.exponential(1, count)
        messages = self.weighted(appeal, 2_450_000 * self.scale**1.28)
        people = self.one_of(self.members, self.message_forums[messages])
        messages, people = distinct_pairs(messages, people)
        self.table(
            "likes",
            person=self.person_ids[people],
            message=self.message_ids[messages],
            creationDate=self.written[messages] + self.random.integers(1, 7 * DAY, len(messages)),
        )


def generate(path: str, scale: float, seed: int) -> None:
    with duckdb.connect(path, config={"threads": 1, "autoinstall_known_extensions": False}) as database:
        generator = Generator(database, scale, seed)
        generator.make_places_and_tags()
        generator.make_people()
        generator.make_friendships()
        generator.make_interests()
        generator.make_studies()
        generator.make_jobs()
        generator.make_forums()
        generator.make_members()
        generator.make_topics()
        generator.make_posts()
        generator.make_comments()
        generator.make_messages()
        generator.make_message_tags()
        generator.make_likes()
