"""What programs can use of the installed package `martlet`. As a script, it prints that as JSON."""

import importlib
import inspect
import json

MODULES = ["martlet", "martlet.classic", "martlet.errors", "martlet.parquet", "martlet.pytest_plugin"]
BY_POSITION = ("POSITIONAL_ONLY", "POSITIONAL_OR_KEYWORD")
BY_KEYWORD = ("POSITIONAL_OR_KEYWORD", "KEYWORD_ONLY")
VARIADIC = ("VAR_POSITIONAL", "VAR_KEYWORD")


def describe():
    """By dotted name: a function's `parameters`, a class's `bases`, or nothing more than that it exists."""
    found = {}
    for name in MODULES:
        module = importlib.import_module(name)
        for member in getattr(module, "__all__", None) or _own_names(module):
            found |= _describe(f"{name}.{member}", getattr(module, member))
    return found


def _own_names(module):
    def is_own(value):
        return getattr(value, "__module__", None) == module.__name__

    return [name for name, value in vars(module).items() if not name.startswith("_") and is_own(value)]


def _is_ours(value):
    return (getattr(value, "__module__", None) or "").startswith("martlet")


def _describe(name, value):
    if inspect.isroutine(value):
        return {name: {"parameters": _parameters(value)} if inspect.isfunction(value) else {}}
    if not inspect.isclass(value):
        return {name: {}}
    found = {name: {"bases": [base.__name__ for base in value.__mro__[1:] if not base.__name__.startswith("_")]}}
    for owner in reversed([base for base in value.__mro__ if _is_ours(base)]):
        for member in vars(owner):
            attribute = getattr(value, member, None)
            is_special = member.startswith("__") and inspect.isfunction(attribute) and _is_ours(attribute)
            if is_special or not member.startswith("_"):
                found |= _describe(f"{name}.{member}", None if inspect.isclass(attribute) else attribute)
    return found


def _parameters(function):
    """Name, kind and default of each. A default that has no stable text only counts as one."""

    def default(value):
        if value is inspect.Parameter.empty:
            return None
        return repr(value) if isinstance(value, (str, int, float, tuple, type(None))) else "…"

    parameters = inspect.signature(function).parameters.values()
    return [[one.name, one.kind.name, default(one.default)] for one in parameters]


def breaks(released, current):
    """A line for each use that worked with the release, and would now fail or mean something else."""
    found = []
    for name, old in released.items():
        if name not in current:
            found.append(f"{name} is gone")
            continue
        new = current[name]
        found += [f"{name} is no {base} any more" for base in old.get("bases", []) if base not in new.get("bases", [])]
        if "parameters" in old:
            found += [f"{name}: {text}" for text in _broken_calls(old["parameters"], new.get("parameters", []))]
    return found


def _broken_calls(old, new):
    positions = [parameter for parameter in new if parameter[1] in BY_POSITION]
    keywords = {parameter[0]: parameter for parameter in new if parameter[1] in BY_KEYWORD}
    matched = []
    for position, (name, kind, default) in enumerate(old):
        if kind in VARIADIC:
            if not any(new_kind == kind for _, new_kind, _ in new):
                yield f"{name} takes no further arguments"
            continue
        at_position = positions[position] if position < len(positions) else None
        match = keywords.get(name) if kind in BY_KEYWORD else at_position
        if match is None or kind in BY_POSITION and match != at_position:
            yield f"{name} is gone, or has moved"
        elif default is not None and match[2] != default:
            yield f"the default of {name} is no longer {default}"
        matched.append(match)
    for parameter in new:
        name, kind, default = parameter
        if parameter not in matched and kind not in VARIADIC and default is None:
            yield f"{name} is new, and has no default"


if __name__ == "__main__":
    lines = [f"{json.dumps(name)}: {json.dumps(entry)}" for name, entry in sorted(describe().items())]
    print("{\n" + ",\n".join(lines) + "\n}")
