"""How a case ends if it does not pass."""

import json


class Failed(Exception):
    pass


class LeftOut(Exception):
    """The case cannot be run, or does not apply. It counts neither as passed nor as failed."""


def short(value, limit=400):
    """A value as a part of one line."""
    text = value if isinstance(value, str) else json.dumps(value, ensure_ascii=False, default=str)
    text = " ".join(text.split())
    return text if len(text) <= limit else text[:limit] + "..."
