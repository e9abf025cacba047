"""Martlet, a graph database: inside this process, or on a cluster with the same calls.

import martlet

db = martlet.open("people.db")
db.query("CREATE (:Person {name: $name})", name="Ada")
print(db.query("MATCH (p:Person) RETURN p.name AS name").to_dicts())
"""

from __future__ import annotations

import importlib
from collections.abc import Iterable
from typing import TYPE_CHECKING, Any

from ._cursors import Row
from ._library import native as _native_functions
from ._library import optional as _optional
from .database import Database, Transaction
from .embedded import Addresses, EmbeddedDatabase, open
from .errors import (
    ClientError,
    ClosedError,
    ConstraintError,
    CypherSyntaxError,
    CypherTypeError,
    DatabaseError,
    Error,
    ForkError,
    OutcomeUnknownError,
    QueryTimeoutError,
    StoreLockedError,
    TransactionError,
    TransientError,
)
from .results import Result, Stream, Summary

if TYPE_CHECKING:
    from . import parquet
    from .classic import GraphDatabase
    from .importing import create
    from .remote import RemoteDatabase
    from .tables import End, Nodes, Relationships
    from .values import Date, DateTime, Duration, Node, Path, Point, Relationship, Time, Vector

__version__: str = _native_functions.version()

__all__ = [
    "Addresses",
    "ClientError",
    "ClosedError",
    "ConstraintError",
    "CypherSyntaxError",
    "CypherTypeError",
    "Database",
    "DatabaseError",
    "Date",
    "DateTime",
    "Duration",
    "EmbeddedDatabase",
    "End",
    "Error",
    "ForkError",
    "GraphDatabase",
    "Node",
    "Nodes",
    "OutcomeUnknownError",
    "Path",
    "Point",
    "QueryTimeoutError",
    "Relationship",
    "Relationships",
    "Result",
    "Row",
    "StoreLockedError",
    "Stream",
    "Summary",
    "Time",
    "Transaction",
    "TransactionError",
    "TransientError",
    "Vector",
    "connect",
    "create",
    "open",
    "parquet",
]

# These modules are imported when one of their names is first used, so that `import martlet` stays quick.
_LATER: dict[str, tuple[str, ...]] = {
    "classic": ("GraphDatabase",),
    "importing": ("create",),
    "tables": ("End", "Nodes", "Relationships"),
    "values": ("Date", "DateTime", "Duration", "Node", "Path", "Point", "Relationship", "Time", "Vector"),
}


def __getattr__(name: str) -> Any:
    if name == "parquet":
        return importlib.import_module(".parquet", __name__)
    for module, names in _LATER.items():
        if name in names:
            globals()[name] = getattr(importlib.import_module(f".{module}", __name__), name)
            return globals()[name]
    raise AttributeError(f"module 'martlet' has no attribute {name!r}")


def __dir__() -> list[str]:
    return sorted({*globals(), *__all__})


def connect(
    uri: str,
    *,
    auth: Any = None,
    database: str | None = None,
    bookmarks: Iterable[str] = (),
    **options: Any,
) -> RemoteDatabase:
    """Connects to a server or a cluster, such as `neo4j://host:7687`. The object has the calls of an embedded database.

    Several addresses are separated by commas, and any that answers will do.
    `auth` is a user and a password. It and the other options go to `neo4j.GraphDatabase.driver`.
    """
    _optional("neo4j", "cluster")
    from .remote import RemoteDatabase

    return RemoteDatabase(uri, database, bookmarks, {"auth": auth, **options})
