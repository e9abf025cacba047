"""Gives each thread its own transaction."""

from __future__ import annotations

import threading
from collections.abc import Iterator, Sequence
from typing import Any, Generic, TypeVar

from ..database import Database, Transaction
from ..errors import TRANSACTION_CLOSED, TRANSACTION_FAILED, TransactionError
from ..results import Result

_Item = TypeVar("_Item")


class Session(threading.local):
    """It is `db.transaction`. A `with` inside another joins it, and an exception there rolls back all of it."""

    def __init__(self, database: Database) -> None:
        self._database = database
        self._transaction: Transaction | None = None
        self._depth = 0
        self._has_failed = False

    def __enter__(self) -> Session:
        if self._depth == 0:
            self._transaction = self._database.transaction()
            self._has_failed = False
        self._depth += 1
        return self

    def __exit__(self, kind: type[BaseException] | None, *_: object) -> None:
        self._depth -= 1
        self._has_failed |= kind is not None
        if self._depth > 0 or self._transaction is None:
            return
        transaction, self._transaction = self._transaction, None
        if not self._has_failed:
            return transaction.commit()
        transaction.rollback()
        if kind is None:
            raise TransactionError(TRANSACTION_FAILED, "an inner transaction has failed, so all of it is rolled back")

    def run(self, text: str, parameters: dict[str, Any], flags: int = 0) -> Result:
        """In this thread's transaction, or else in one of its own."""
        if self._transaction is None:
            return Result(self._database._run(text, parameters, flags, 0))
        return Result(self._transaction._run(text, parameters, flags))

    def read(self, text: str, **parameters: Any) -> Result:
        return self.run(text, parameters)

    def write(self, text: str, **parameters: Any) -> Result:
        if self._transaction is None:
            raise TransactionError(
                TRANSACTION_CLOSED, "a change needs a transaction: put it into `with db.transaction:`"
            )
        return self.run(text, parameters)


class Items(Generic[_Item]):
    """What a look-up finds. It is read anew for each use."""

    def _find(self) -> Sequence[_Item]:
        raise NotImplementedError

    def __iter__(self) -> Iterator[_Item]:
        return iter(self._find())

    def __len__(self) -> int:
        return len(self._find())

    @property
    def single(self) -> _Item | None:
        """The only item, or None. Raises ValueError if there are several."""
        items = self._find()
        if len(items) > 1:
            raise ValueError(f"one item was expected, and there are {len(items)}")
        return items[0] if items else None

    def close(self) -> None:
        """The manual asks for it. Nothing is held."""


class Found(Items[_Item]):
    """Items that have been read."""

    def __init__(self, items: Sequence[_Item]) -> None:
        self._items = items

    def _find(self) -> Sequence[_Item]:
        return self._items
