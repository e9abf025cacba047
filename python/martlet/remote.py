"""A server or a cluster, through Neo4j's driver."""

from __future__ import annotations

import contextlib
import itertools
import os
from collections.abc import Callable, Iterable, Iterator
from typing import TYPE_CHECKING, Any
from urllib.parse import urlsplit

import neo4j
from neo4j import exceptions

from . import errors
from ._cursors import Cursor, NativeCursor, Row, row_class
from ._driver_values import from_driver, to_driver
from ._library import READ_ONLY, STREAM, SURVEY, native, optional
from .database import Database, Transaction, retrying

if TYPE_CHECKING:
    import pyarrow

_PORT: int = 7687
_NETWORK: str = "Neo.TransientError.Network.CommunicationError"
# Of a statement with CALL { … } IN TRANSACTIONS within a transaction.
_NEEDS_AUTO_COMMIT: str = "Neo.DatabaseError.Transaction.TransactionStartFailed"
# Rows in one answer of the server.
_FETCH_SIZE: int = 2000
# The rows of a stream that decide its Arrow types.
_SURVEYED_ROW_COUNT: int = 8 * _FETCH_SIZE
_COUNTERS: tuple[str, ...] = (
    *("nodes_created", "nodes_deleted", "relationships_created", "relationships_deleted", "properties_set"),
    *("labels_added", "labels_removed", "indexes_added", "indexes_removed", "constraints_added", "constraints_removed"),
)


@contextlib.contextmanager
def _own_errors(*, may_commit: bool = False) -> Iterator[None]:
    """With `may_commit`, a lost connection leaves the outcome open."""
    try:
        yield
    except exceptions.Neo4jError as error:
        raise errors.make_error(error.code or "", error.message or "") from error
    except exceptions.DriverError as error:
        is_lost = isinstance(error, (exceptions.ServiceUnavailable, exceptions.SessionExpired))
        if isinstance(error, exceptions.IncompleteCommit) or (is_lost and may_commit):
            raise errors.OutcomeUnknownError(errors.OUTCOME_UNKNOWN, f"the connection was lost: {error}") from error
        if is_lost:
            raise errors.TransientError(_NETWORK, str(error)) from error
        raise errors.ClientError("Neo.ClientError.Request.Invalid", str(error)) from error


class _DriverCursor(Cursor):
    """It has fetched its first rows, so a statement that fails at once has raised. `end` is called once."""

    def __init__(self, result: neo4j.Result, end: Callable[[], None], *, may_commit: bool = False) -> None:
        self._result = result
        self._end = end
        self._may_commit = may_commit
        self._is_open = True
        self._summary: neo4j.ResultSummary | None = None
        # All rows, once `fetch_all` has read them.
        self._all: list[Row] | None = None
        self.columns = tuple(result.keys())
        self._fetched = self._fetch()

    @property
    def is_open(self) -> bool:
        return self._is_open

    @property
    def has_written(self) -> bool:
        return self._summary is None or self._summary.query_type != "r"

    def _fetch(self) -> list[Row]:
        if not self._is_open:
            if self._summary is None:
                raise errors.ClosedError(errors.CLOSED, "the stream has ended before its last row")
            return []
        try:
            with _own_errors(may_commit=self._may_commit):
                records = self._result.fetch(_FETCH_SIZE)
                if len(records) < _FETCH_SIZE:
                    self._summary = self._result.consume()
                    self.close()
                make = row_class(self.columns)
                return [make(map(from_driver, record)) for record in records]
        except BaseException:
            self.close()
            raise

    def fetch_all(self) -> _DriverCursor:
        while self._is_open:
            self._fetched += self._fetch()
        self._all = list(self._fetched)
        return self

    def next_rows(self) -> list[Row]:
        rows = self._fetched or self._fetch()
        self._fetched = []
        return rows

    def summary(self) -> dict[str, Any] | None:
        if self._summary is None:
            return None
        plan = self._summary.profile or self._summary.plan
        statuses = [status for status in self._summary.gql_status_objects if status.is_notification]
        return {
            "counters": {name: getattr(self._summary.counters, name) for name in _COUNTERS},
            "notifications": [{"description": status.status_description} for status in statuses],
            "plan": "\n".join(_plan_lines(plan)) if plan else None,
        }

    def arrow_stream(self, schema: object | None, is_exact: bool) -> object:
        if self._all is not None:
            return self._converted([self._all]).arrow_stream(schema, is_exact)
        return self.arrow_reader(None, is_exact).__arrow_c_stream__(schema)

    def arrow_reader(self, schema: pyarrow.Schema | None, is_exact: bool) -> pyarrow.RecordBatchReader:
        if self._all is not None:
            return super().arrow_reader(schema, is_exact)
        parts = iter(self.next_rows, [])
        surveyed = itertools.islice(parts, _SURVEYED_ROW_COUNT // _FETCH_SIZE) if schema is None else []
        first = self._converted(surveyed).arrow_reader(schema, is_exact)
        rest = (batch for part in parts for batch in self._converted([part]).arrow_reader(first.schema, is_exact))
        return optional("pyarrow", "arrow").RecordBatchReader.from_batches(first.schema, itertools.chain(first, rest))

    def survey(self) -> Cursor:
        return self._converted(iter(self.next_rows, []), SURVEY)

    def _converted(self, parts: Iterable[list[Row]], flags: int = 0) -> NativeCursor:
        """The library makes the Arrow arrays, so that their types are those of an embedded database."""
        handle = native.add_rows(None, self.columns, [], flags)
        for rows in parts:
            for start in range(0, len(rows), _SURVEYED_ROW_COUNT):
                native.add_rows(
                    handle, self.columns, list(map(tuple, rows[start : start + _SURVEYED_ROW_COUNT])), flags
                )
        return NativeCursor(handle)

    def close(self) -> None:
        if self._is_open:
            self._is_open = False
            self._end()


def _plan_lines(plan: dict[str, Any]) -> list[str]:
    """An operator on each line, in the order in which rows pass them. Its own subplans follow it, indented."""
    before, *inside = plan.get("children") or [None]
    arguments = plan.get("args", {})
    rows = f"rows {arguments['Rows']}" if "Rows" in arguments else f"estimated {arguments.get('EstimatedRows', 0):.0f}"
    own = f"{plan['operatorType']} {arguments.get('Details', '')}  [{rows}]"
    return [
        *(_plan_lines(before) if before else []),
        own,
        *("  " + line for one in inside for line in _plan_lines(one)),
    ]


def _release(session: neo4j.Session) -> None:
    """Rolls back what is open. If that fails the connection is gone, and so is the transaction."""
    with contextlib.suppress(exceptions.Neo4jError, exceptions.DriverError):
        session.close()


class _RemoteTransaction(Transaction):
    def __init__(self, database: RemoteDatabase, flags: int, milliseconds: int) -> None:
        self._database = database
        self._failure: BaseException | None = None
        self._cursor: _DriverCursor | None = None
        self._session = database._session(flags)
        with self._ending_on_failure():
            self._transaction = self._session.begin_transaction(timeout=milliseconds / 1000 or None)

    @contextlib.contextmanager
    def _ending_on_failure(self) -> Iterator[None]:
        try:
            with _own_errors():
                yield
        except BaseException as error:
            self._failure = error
            _release(self._session)
            raise

    def _require_idle(self) -> None:
        self._database._require_usable()
        if self._failure is not None:
            message = f"this transaction was rolled back: begin another one. {self._failure}"
            raise errors.TransactionError(errors.TRANSACTION_FAILED, message)
        if self._is_finished:
            raise errors.TransactionError(errors.TRANSACTION_CLOSED, "this transaction has ended: begin another one")
        if self._cursor is not None and self._cursor.is_open:
            message = "a result of this transaction still streams: read it to its end"
            raise errors.TransactionError(errors.TRANSACTION_IN_USE, message)

    def _run(self, text: str, parameters: dict[str, Any], flags: int) -> Cursor:
        self._require_idle()
        values = to_driver(parameters)
        with self._ending_on_failure():
            result = self._transaction.run(text, values)
            self._cursor = cursor = _DriverCursor(result, lambda: self._discard(result))
            return cursor if flags & STREAM else cursor.survey() if flags & SURVEY else cursor.fetch_all()

    def _discard(self, result: neo4j.Result) -> None:
        """The next call tells of a failure."""
        with contextlib.suppress(errors.Error), self._ending_on_failure():
            result.consume()

    def commit(self) -> None:
        self._require_idle()
        self._is_finished = True
        with self._ending_on_failure():
            self._transaction.commit()
        _release(self._session)

    def rollback(self) -> None:
        self._is_finished = True
        _release(self._session)


class RemoteDatabase(Database):
    """Each transaction sees all that was committed through this object before, whichever member answers."""

    def __init__(self, uri: str, database: str | None, bookmarks: Iterable[str], options: dict[str, Any]) -> None:
        self.uri = uri
        self._name = database
        self._process = os.getpid()
        self._is_closed = False
        self._bookmarks = neo4j.GraphDatabase.bookmark_manager(neo4j.Bookmarks.from_raw_values(bookmarks))
        uris = [one.strip() for one in uri.split(",")]
        self._seeds = [neo4j.Address.parse(urlsplit(one).netloc, default_port=_PORT) for one in uris]
        own = {"telemetry_disabled": True, "resolver": self._resolve}
        with _own_errors():
            self.driver = neo4j.GraphDatabase.driver(uris[0], **own | options)
            try:
                self.driver.verify_connectivity()
                if uri.startswith("neo4j"):
                    self._learn_routers()
            except BaseException:
                self.driver.close()
                raise

    def _resolve(self, address: neo4j.Address) -> list[neo4j.Address]:
        """The driver goes back to its first address whenever it has no routing table, and that member may be lost."""
        return self._seeds if address == self._seeds[0] else [address]

    def _learn_routers(self) -> None:
        """A user who may not call this has only the addresses that were given."""
        with contextlib.suppress(exceptions.ClientError), self._session(READ_ONLY) as session:
            servers = session.run("CALL dbms.routing.getRoutingTable({}) YIELD servers").value()[0]
            routers = [
                neo4j.Address.parse(text) for one in servers if one["role"] == "ROUTE" for text in one["addresses"]
            ]
            self._seeds += [router for router in routers if router not in self._seeds]

    @property
    def bookmarks(self) -> list[str]:
        """For `martlet.connect` in another process, which then sees all that this one has seen."""
        return sorted(self._bookmarks.get_bookmarks())

    def transaction(self, *, read_only: bool = False) -> Transaction:
        return _RemoteTransaction(self, READ_ONLY if read_only else 0, 0)

    def close(self) -> None:
        self._is_closed = True
        # A forked child would say goodbye on its parent's connections.
        if os.getpid() == self._process:
            self.driver.close()

    def _require_usable(self) -> None:
        if self._is_closed:
            raise errors.ClosedError(errors.CLOSED, "the connection is closed: connect again")
        if os.getpid() != self._process:
            raise errors.ForkError(errors.FORKED, "the connection belongs to the parent of this process: connect again")

    def _session(self, flags: int) -> neo4j.Session:
        self._require_usable()
        access = neo4j.READ_ACCESS if flags & READ_ONLY else neo4j.WRITE_ACCESS
        return self.driver.session(
            database=self._name, default_access_mode=access, bookmark_manager=self._bookmarks, fetch_size=_FETCH_SIZE
        )

    def _run(self, text: str, parameters: dict[str, Any], flags: int, milliseconds: int) -> Cursor:
        if flags & STREAM:
            return self._auto_commit(text, parameters, flags, milliseconds)
        try:
            return retrying(lambda: self._attempt(text, parameters, flags, milliseconds))
        except errors.DatabaseError as error:
            if error.code != _NEEDS_AUTO_COMMIT:
                raise
        return self._auto_commit(text, parameters, flags, milliseconds).fetch_all()

    def _attempt(self, text: str, parameters: dict[str, Any], flags: int, milliseconds: int) -> Cursor:
        """In an explicit transaction, so that a failure before the commit is known to have changed nothing."""
        transaction = _RemoteTransaction(self, flags, milliseconds)
        try:
            cursor = transaction._run(text, parameters, 0)
            try:
                transaction.commit()
            except errors.OutcomeUnknownError:
                if transaction._cursor is None or transaction._cursor.has_written:
                    raise
            return cursor
        finally:
            transaction.rollback()

    def _auto_commit(self, text: str, parameters: dict[str, Any], flags: int, milliseconds: int) -> _DriverCursor:
        may_commit = not flags & READ_ONLY
        values = to_driver(parameters)
        session = self._session(flags)
        try:
            with _own_errors(may_commit=may_commit):
                result = session.run(neo4j.Query(text, timeout=milliseconds / 1000 or None), values)
                return _DriverCursor(result, lambda: _release(session), may_commit=may_commit)
        except BaseException:
            _release(session)
            raise

    def __repr__(self) -> str:
        return f"<martlet database at {self.uri}>"
