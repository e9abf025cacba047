"""The page of commands, from the program's help."""


def shown(things):
    return [thing for thing in things or [] if thing.get("shouldDisplay", True)]


def spelled(name):
    return ("--" if name["kind"] == "long" else "-") + name["name"]


def is_general(argument):
    return argument["kind"] != "positional" and argument["preferredName"]["name"] in ("help", "version")


def value(argument):
    return "" if argument["kind"] == "flag" else " <" + argument.get("valueName", "value") + ">"


def usage(argument):
    """An argument as the first line of the help has it."""
    words = "" if argument["kind"] == "positional" else spelled(argument["preferredName"])
    words = (words + value(argument)).strip() + (" ..." if argument["isRepeating"] else "")
    return "[%s]" % words if argument["isOptional"] else words


def escaped(text):
    return " ".join(text.split()).replace("|", "\\|").replace("<", "\\<")


def _row(argument):
    names = [value(argument).strip()] if argument["kind"] == "positional" else map(spelled, argument["names"])
    words = ", ".join("`%s`" % name for name in names)
    if argument["kind"] == "option":
        words += " `%s`" % value(argument).strip()
    meaning = " ".join(filter(None, [argument.get("abstract"), argument.get("discussion")]))
    if argument.get("defaultValue"):
        meaning += " (default: `%s`)" % argument["defaultValue"]
    return "| %s | %s |" % (words, escaped(meaning))


def _sections(command, path):
    below = [one for one in shown(command.get("subcommands")) if one["commandName"] != "help"]
    own = [argument for argument in shown(command.get("arguments")) if not is_general(argument)]
    if len(path) > 1 and (own or not below):
        yield "## %s" % " ".join(path[1:])
        yield ""
        yield "`%s`  " % " ".join([*path, *map(usage, own)])
        yield escaped(command.get("abstract", "").rstrip(".") + ". " + (command.get("discussion") or ""))
        yield ""
        if own:
            yield "| option | meaning |"
            yield "| --- | --- |"
            yield from map(_row, own)
            yield ""
    for one in below:
        yield from _sections(one, [*path, one["commandName"]])


def page(top):
    lines = [
        "# Command line",
        "",
        "`martlet help COMMAND` explains a command, `man martlet` all of them. " + escaped(top["discussion"]),
        "",
        *_sections(top, [top["commandName"]]),
    ]
    return "\n".join(lines)
