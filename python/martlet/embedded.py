"""A database inside this process."""

from __future__ import annotations

import os
import weakref
from collections.abc import Mapping
from typing import Any, NamedTuple

from ._cursors import Cursor, NativeCursor
from ._library import READ_ONLY, STREAM, native
from .database import Database, Transaction
from .errors import StoreLockedError

Settings = Mapping[str, object] | None


class Addresses(NamedTuple):
    """Where a database is served: `bolt` for drivers, and `http` for the web page. None for a service that is off."""

    bolt: str | None
    http: str | None


def _lines(settings: Mapping[str, object]) -> tuple[str, ...]:
    return tuple(f"{key}={str(value).lower() if isinstance(value, bool) else value}" for key, value in settings.items())


class EmbeddedDatabase(Database):
    """It is closed at the latest when the interpreter ends."""

    def __init__(self, path: str | os.PathLike[str] | None, settings: Mapping[str, object]) -> None:
        self.path = None if path is None else os.path.abspath(path) if os.fspath(path) else ""
        try:
            self._handle = native.open(self.path, _lines(settings))
        except StoreLockedError as error:
            remedy = "Share the open database, or let it serve and use martlet.connect"
            raise StoreLockedError(error.code, f"{error.message}. {remedy}") from None
        self._finalizer = weakref.finalize(self, native.close, self._handle)

    def transaction(self, *, read_only: bool = False) -> Transaction:
        return _EmbeddedTransaction(self, native.begin(self._handle, READ_ONLY if read_only else 0))

    def serve(
        self, *, host: str = "127.0.0.1", bolt_port: int = 7687, http_port: int = 7474, settings: Settings = None
    ) -> Addresses:
        """Serves Bolt, HTTP and the web page until the database is closed. With port 0 the system chooses one.

        Nobody is asked for a password unless `settings` say so.
        """
        named = f"[{host}]" if ":" in host else host
        own = {
            "org.neo4j.server.webserver.address": host,
            "org.neo4j.server.webserver.port": http_port,
            "server.bolt.listen_address": f"{named}:{bolt_port}",
        }
        bolt, http = native.serve(self._handle, _lines({**own, **(settings or {})}))
        return Addresses(f"bolt://{named}:{bolt}" if bolt else None, f"http://{named}:{http}" if http else None)

    def close(self) -> None:
        """Cancels what runs, rolls back what is open, and closes the store."""
        native.close(self._handle)

    def _run(self, text: str, parameters: dict[str, Any], flags: int, milliseconds: int) -> Cursor:
        return NativeCursor(
            native.query(self._handle, text, parameters, flags, milliseconds), self if flags & STREAM else None
        )

    def __reduce__(self) -> tuple[Any, ...]:
        raise TypeError("an embedded database stays in its process: let it serve, and use martlet.connect in others")

    def __repr__(self) -> str:
        return f"<martlet database {'in memory' if self.path is None else f'at {self.path}'}>"


class _EmbeddedTransaction(Transaction):
    def __init__(self, database: EmbeddedDatabase, handle: object) -> None:
        # The database stays open as long as somebody has it.
        self._database = database
        self._handle = handle

    def commit(self) -> None:
        self._is_finished = True
        native.commit(self._handle)

    def rollback(self) -> None:
        self._is_finished = True
        native.rollback(self._handle)

    def _run(self, text: str, parameters: dict[str, Any], flags: int) -> Cursor:
        return NativeCursor(native.query(self._handle, text, parameters, flags, 0), self if flags & STREAM else None)


def open(
    path: str | os.PathLike[str] | None = None, *, read_only: bool = False, settings: Settings = None
) -> EmbeddedDatabase:
    """Opens the store in a directory, and creates it if that is empty or missing. Without a path it lives in memory.

    `settings` has the keys of the server, such as `{"martlet.memory.budget": "2G"}`.
    """
    return EmbeddedDatabase(path, {**({"read_only": True} if read_only else {}), **(settings or {})})
