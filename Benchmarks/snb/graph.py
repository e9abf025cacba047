"""The generated tables in a work directory, and the graph that they stand for."""

import argparse
import os
from collections.abc import Callable
from pathlib import Path
from typing import NamedTuple

import duckdb
from harness import PROGRAM
from support import public_files

from .generate import generate


class Relationships(NamedTuple):
    type: str
    start_label: str
    end_label: str
    # The id of the start, the id of the end, and the properties.
    select: str


MESSAGE_PROPERTIES = "id, creationDate, locationIP, browserUsed, length, content, imageFile, language"
# By their labels. The first column is the id.
NODES = {
    "Country:Place": "SELECT id, name FROM country",
    "City:Place": "SELECT id, name FROM city",
    "Company:Organisation": "SELECT id, name FROM company",
    "University:Organisation": "SELECT id, name FROM university",
    "TagClass": "SELECT id, name FROM tagclass",
    "Tag": "SELECT id, name FROM tag",
    "Person": "SELECT * EXCLUDE city FROM person",
    "Forum": "SELECT * EXCLUDE moderator FROM forum",
    "Post:Message": f"SELECT {MESSAGE_PROPERTIES} FROM message WHERE isPost",
    "Comment:Message": f"SELECT {MESSAGE_PROPERTIES} FROM message WHERE NOT isPost",
}
RELATIONSHIPS = [
    Relationships("IS_PART_OF", "City", "Country", "SELECT id, parent FROM city"),
    Relationships("IS_LOCATED_IN", "Company", "Country", "SELECT id, parent FROM company"),
    Relationships("IS_LOCATED_IN", "University", "City", "SELECT id, parent FROM university"),
    Relationships("IS_LOCATED_IN", "Person", "City", "SELECT id, city FROM person"),
    Relationships("IS_LOCATED_IN", "Message", "Country", "SELECT id, country FROM message"),
    Relationships("IS_SUBCLASS_OF", "TagClass", "TagClass", "SELECT id, parent FROM tagclass WHERE parent NOTNULL"),
    Relationships("HAS_TYPE", "Tag", "TagClass", "SELECT id, parent FROM tag"),
    Relationships("KNOWS", "Person", "Person", "SELECT * FROM knows WHERE a < b"),
    Relationships("HAS_INTEREST", "Person", "Tag", "SELECT * FROM interest"),
    Relationships("STUDY_AT", "Person", "University", "SELECT person, university, classYear FROM study"),
    Relationships("WORK_AT", "Person", "Company", "SELECT * FROM job"),
    Relationships("HAS_MODERATOR", "Forum", "Person", "SELECT id, moderator FROM forum"),
    Relationships("HAS_MEMBER", "Forum", "Person", "SELECT * FROM member"),
    Relationships("HAS_TAG", "Forum", "Tag", "SELECT * FROM forumtag"),
    Relationships("HAS_TAG", "Message", "Tag", "SELECT * FROM messagetag"),
    Relationships("CONTAINER_OF", "Forum", "Message", "SELECT forum, id FROM message WHERE isPost"),
    Relationships("HAS_CREATOR", "Message", "Person", "SELECT id, creator FROM message"),
    Relationships("REPLY_OF", "Message", "Message", "SELECT id, parent FROM message WHERE NOT isPost"),
    Relationships("LIKES", "Person", "Message", "SELECT * FROM likes"),
]
# The same keys and indexes as the published implementation makes.
LABELS_WITH_KEY = ["City", "Comment", "Country", "Forum", "Message", "Organisation", "Person", "Post", "Tag"]
INDEXES = [
    ("Country", "name"),
    ("Message", "creationDate"),
    ("Person", "firstName"),
    ("Post", "creationDate"),
    ("Tag", "name"),
    ("TagClass", "name"),
]


def add_options(parser: argparse.ArgumentParser) -> None:
    """Those of every benchmark on this graph."""
    parser.add_argument(
        "work", type=os.path.abspath, help="directory for tables and stores; what is there is used again"
    )
    parser.add_argument("--scale", type=float, default=1, help="of a new graph; 1 takes 1.6 GB")
    parser.add_argument("--seed", type=int, default=1, help="of a new graph")
    parser.add_argument("--program", default=PROGRAM)
    public_files.add_option(parser)


def ensure_filled(work: str, fill: Callable[[str], None]) -> None:
    """`fill` makes the tables in a new DuckDB file. Only a complete file is used again."""
    finished = Path(work, "tables.duckdb")
    if finished.exists():
        return
    os.makedirs(work, exist_ok=True)
    unfinished = Path(work, "new.duckdb")
    unfinished.unlink(missing_ok=True)
    fill(str(unfinished))
    unfinished.rename(finished)


def ensure_tables(work: str, scale: float, seed: int) -> None:
    ensure_filled(work, lambda path: generate(path, scale, seed))


def open_tables(work: str) -> duckdb.DuckDBPyConnection:
    settings = {
        "threads": 1,
        "memory_limit": "2GB",
        "max_temp_directory_size": "2GB",
        "autoinstall_known_extensions": False,
    }
    return duckdb.connect(f"{work}/tables.duckdb", read_only=True, config=settings)


def columns(tables: duckdb.DuckDBPyConnection, select: str) -> dict[str, str]:
    """The SQL type of each name."""
    return {name: kind for name, kind, *_ in tables.execute(f"DESCRIBE {select}").fetchall()}


def properties(tables: duckdb.DuckDBPyConnection, relationships: Relationships) -> dict[str, str]:
    _, _, *after_the_ends = columns(tables, relationships.select).items()
    return dict(after_the_ends)
