"""The calls that are the same for a database in this process and for a cluster."""

from __future__ import annotations

import math
import time
from abc import ABC, abstractmethod
from collections.abc import Callable, Mapping
from typing import TYPE_CHECKING, Any, TypeVar

from ._cursors import Cursor
from ._library import READ_ONLY, STREAM, SURVEY
from .errors import Error, TransientError
from .results import Result, Stream

if TYPE_CHECKING:
    import pyarrow

    from .tables import Nodes, Progress, Relationships

_Value = TypeVar("_Value")
_Database = TypeVar("_Database", bound="Database")
Parameters = Mapping[str, Any] | None

# Longer than an election, and than the catching up of a member that was restarted.
_RETRY_SECONDS: float = 60.0
_FIRST_PAUSE_SECONDS: float = 0.001
_PAUSE_SECONDS_MAXIMUM: float = 0.5


def retrying(work: Callable[[], _Value], errors: tuple[type[Error], ...] = (TransientError,)) -> _Value:
    """Runs `work` again after these errors, with exponential backoff and full jitter."""
    deadline = time.monotonic() + _RETRY_SECONDS
    pause = _FIRST_PAUSE_SECONDS
    while True:
        try:
            return work()
        except errors:
            if time.monotonic() > deadline:
                raise
        import random

        time.sleep(random.SystemRandom().uniform(0, pause))
        pause = min(2 * pause, _PAUSE_SECONDS_MAXIMUM)


def _merged(parameters: Parameters, more: dict[str, Any]) -> dict[str, Any]:
    for name in more:
        if name.endswith("_"):
            raise TypeError(f"{name} is no option here. Pass a parameter of that name in a dict")
    return more if parameters is None else {**parameters, **more}


def _milliseconds(timeout: float | None) -> int:
    """0 is no limit."""
    if timeout is None:
        return 0
    if not 0 < timeout < 10**9:
        raise ValueError(f"the timeout is {timeout}: give a positive number of seconds, or None")
    return math.ceil(1000 * timeout)


class Transaction(ABC):
    """Statements that are committed together. `with` commits at its end, and rolls back after an exception.

    After a statement has failed, the transaction is rolled back. It serves one call at a time.
    """

    def query(self, text: str, parameters: Parameters = None, /, **more: Any) -> Result:
        """As `Database.query`."""
        return Result(self._run(text, _merged(parameters, more), 0))

    def stream(self, text: str, parameters: Parameters = None, /, **more: Any) -> Stream:
        """Read it to its end, or close it, before the next statement."""
        return Stream(self._run(text, _merged(parameters, more), STREAM))

    def arrow_schema(self, text: str, parameters: Parameters = None, /, **more: Any) -> pyarrow.Schema:
        """Runs a statement, and gives the exact Arrow types of all its rows. It keeps none of them."""
        return self._run(text, _merged(parameters, more), SURVEY).arrow_reader(None, True).schema

    @abstractmethod
    def commit(self) -> None:
        """Returns when the changes are durable."""

    @abstractmethod
    def rollback(self) -> None:
        """Does nothing once the transaction has ended."""

    @abstractmethod
    def _run(self, text: str, parameters: dict[str, Any], flags: int) -> Cursor: ...

    # Whether its owner has called `commit` or `rollback`.
    _is_finished: bool = False

    def __enter__(self) -> Transaction:
        return self

    def __exit__(self, kind: type[BaseException] | None, *_: object) -> None:
        try:
            if kind is None and not self._is_finished:
                self.commit()
        finally:
            self.rollback()


class Database(ABC):
    """What `martlet.open` and `martlet.connect` give. Threads may share it. `with` closes it."""

    def query(
        self,
        text: str,
        parameters: Parameters = None,
        /,
        *,
        read_only_: bool = False,
        timeout_: float | None = None,
        **more: Any,
    ) -> Result:
        """Runs a statement in a transaction of its own, and gives all its rows. After a conflict it runs again.

        Keywords are parameters too. Options end with `_`: `read_only_` refuses writes and lets any member of a cluster
        answer, and `timeout_` is in seconds.
        """
        flags = READ_ONLY if read_only_ else 0
        return Result(self._run(text, _merged(parameters, more), flags, _milliseconds(timeout_)))

    def stream(
        self,
        text: str,
        parameters: Parameters = None,
        /,
        *,
        read_only_: bool = False,
        timeout_: float | None = None,
        **more: Any,
    ) -> Stream:
        """As `query`, but gives the rows as they come. A statement that writes is committed before its first row."""
        flags = STREAM | (READ_ONLY if read_only_ else 0)
        return Stream(self._run(text, _merged(parameters, more), flags, _milliseconds(timeout_)))

    @abstractmethod
    def transaction(self, *, read_only: bool = False) -> Transaction:
        """Begins a transaction. Nothing of it runs again by itself: see `run_transaction`."""

    def run_transaction(self, work: Callable[[Transaction], _Value], *, read_only: bool = False) -> _Value:
        """Calls `work` in a transaction, and commits. After a TransientError it does so again, for up to a minute.

        So `work` must have no effect outside of the graph.
        """

        def attempt() -> _Value:
            with self.transaction(read_only=read_only) as transaction:
                return work(transaction)

        return retrying(attempt)

    def load(
        self, *tables: Nodes | Relationships, batch_size: int = 20_000, progress: Progress | None = None
    ) -> dict[str, int]:
        """Writes the rows of tables in batches, each in a transaction. Gives the counters of the changes.

        All tables are checked before anything is written. The key of nodes gets a uniqueness constraint.
        """
        from .loading import load

        return load(self, tables, batch_size, progress)

    @abstractmethod
    def close(self) -> None:
        """Later calls raise ClosedError. A `Result` stays readable."""

    @abstractmethod
    def _run(self, text: str, parameters: dict[str, Any], flags: int, milliseconds: int) -> Cursor: ...

    def __enter__(self: _Database) -> _Database:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()
