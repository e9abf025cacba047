"""What a query ends with, over either interface."""

from dataclasses import dataclass


@dataclass
class Result:
    columns: list[str]
    rows: list[list]


class Refused(Exception):
    """The server has answered with an error."""

    def __init__(self, code, message):
        super().__init__(f"{code}: {message}")
        self.code = code or ""
