"""Changes of a package's sources."""

import shutil
from pathlib import Path
from typing import NamedTuple


class Edit(NamedTuple):
    file: str
    old: str
    new: str


def apply_edits(sources: Path, edits: list[Edit]) -> None:
    for edit in edits:
        file = sources / edit.file
        text = file.read_text()
        if text.count(edit.old) != 1:
            raise SystemExit(f"Debian has another version of {file} now: adapt {Path(__file__).parent} to it.")
        file.write_text(text.replace(edit.old, edit.new))


def add_file(sources: Path, module: str) -> None:
    shutil.copy(Path(__file__).with_name(f"{module}+Backports.swift"), sources / module)
