"""Puts names into Cypher."""


def quoted(name: str) -> str:
    """A label, type or key, whatever characters it has."""
    if not isinstance(name, str) or not name or "\0" in name:
        raise ValueError(f"{name!r} cannot be a label, a type or a key: give a str that is not empty, without NUL")
    return "`" + name.replace("`", "``") + "`"


def label_pattern(labels: tuple[str, ...]) -> str:
    return "".join(f":{quoted(label)}" for label in labels)
