"""Loads the shared library, and gives it the hooks of this package."""

import importlib
import threading
from typing import Any

from . import _native as native
from .errors import make_error

__all__ = ["CLASSIC", "EXACT", "READ_ONLY", "STREAM", "SURVEY", "native", "optional"]

# The flags of martlet.h.
READ_ONLY: int = 1
STREAM: int = 2
SURVEY: int = 4
CLASSIC: int = 8
EXACT: int = 1


def _set_up_codec() -> Any:
    """Waits for the first value that needs it: its imports take longer than opening a database."""
    from . import _codec

    native.set_up(_codec.flatten, _codec.build, make_error, threading.main_thread().ident or 0)
    return _codec


native.set_up(
    lambda value: _set_up_codec().flatten(value),
    lambda kind, fields: _set_up_codec().build(kind, fields),
    make_error,
    threading.main_thread().ident or 0,
)


def optional(module: str, extra: str) -> Any:
    """Imports a module that an extra of this package installs."""
    try:
        return importlib.import_module(module)
    except ModuleNotFoundError as error:
        raise ModuleNotFoundError(f"this needs {error.name}: pip install 'martlet[{extra}]'", name=error.name) from None
