"""The placeholders of a case, and the values that they stand for."""

import re

from verdicts import Failed

PLACEHOLDER = re.compile(r"\{(?P<name>[A-Za-z_][A-Za-z0-9_]*)(?::=(?P<capture>id|token))?\}")
CAPTURES = {"id": r"\d+", "token": r"[A-Za-z0-9_\-]+"}
# The API's own templates of addresses have these.
RESERVED = {"key", "value", "types", "returnType", "name", "startName", "id", "query"}


class Bindings(dict):
    def bind(self, name, value):
        if name in RESERVED:
            raise Failed(f"{name!r} cannot be bound: it is part of a documented template")
        self[name] = str(value)

    def fill(self, text, escape=str):
        def replace(placeholder):
            name = placeholder["name"]
            return escape(self[name]) if name in self else placeholder[0]

        return PLACEHOLDER.sub(replace, text)

    def fill_json(self, value):
        match value:
            case str():
                return self.fill(value)
            case list():
                return [self.fill_json(item) for item in value]
            case {"$int": text}:
                return int(self.fill(text))
            case dict():
                return {self.fill(key): self.fill_json(item) for key, item in value.items()}
        return value

    def match(self, template, text):
        """Whether the text is like the template. If so, its captures are bound."""
        template = self.fill(template)
        pattern = ""
        names = set()
        end = 0
        for placeholder in PLACEHOLDER.finditer(template):
            name, capture = placeholder.groups()
            if capture:
                pattern += re.escape(template[end : placeholder.start()])
                pattern += f"(?P={name})" if name in names else f"(?P<{name}>{CAPTURES[capture]})"
                names.add(name)
                end = placeholder.end()
        if not names:
            return template == text
        match = re.fullmatch(pattern + re.escape(template[end:]), text)
        if not match:
            return False
        for name, value in match.groupdict().items():
            self.bind(name, value)
        return True
