"""Parses the notation in which scenarios write expected values and parameters."""

import math
import re

from .values import Node, Path, Relationship

CONSTANTS = {
    "null": None,
    "true": True,
    "false": False,
    "NaN": math.nan,
    "Inf": math.inf,
    "-Inf": -math.inf,
    "Infinity": math.inf,
    "-Infinity": -math.inf,
}
CONSTANT = re.compile(rf"({'|'.join(CONSTANTS)})\b")
FLOAT = re.compile(r"-?(\d+\.\d*|\.\d+)([eE][+-]?\d+)?|-?\d+[eE][+-]?\d+")
INTEGER = re.compile(r"-?\d+")
STRING = re.compile(r"'((?:\\.|[^\\'])*)'", re.DOTALL)
NAME = re.compile(r"`([^`]*)`|[^\s:{}()\[\],<>|\-]+")
RELATIONSHIP_AHEAD = re.compile(r"(?=\[\s*:)")
SPACE = re.compile(r"\s*")


def parse(text):
    parser = Parser(text)
    value = parser.value()
    if text[parser.at :].strip():
        raise parser.error("the end")
    return value


class Parser:
    def __init__(self, text):
        self.text = text
        self.at = 0

    def error(self, expected):
        return ValueError(f"expected {expected} at {self.at} of {self.text!r}")

    def is_at(self, token):
        self.at = SPACE.match(self.text, self.at).end()
        return self.text.startswith(token, self.at)

    def take(self, token):
        is_there = self.is_at(token)
        if is_there:
            self.at += len(token)
        return is_there

    def take_match(self, pattern):
        self.at = SPACE.match(self.text, self.at).end()
        match = pattern.match(self.text, self.at)
        if match:
            self.at = match.end()
        return match

    def expect(self, token):
        if not self.take(token):
            raise self.error(repr(token))

    def value(self):
        if match := self.take_match(STRING):
            return re.sub(r"\\([\\'])", r"\1", match[1])
        if match := self.take_match(CONSTANT):
            return CONSTANTS[match[0]]
        if match := self.take_match(FLOAT):
            return float(match[0])
        if match := self.take_match(INTEGER):
            return int(match[0])
        if self.take_match(RELATIONSHIP_AHEAD):
            return self.relationship()
        if self.is_at("["):
            return self.sequence("[", self.value, "]")
        if self.is_at("{"):
            return self.map()
        if self.is_at("("):
            return self.node()
        if self.is_at("<"):
            return self.path()
        raise self.error("a value")

    def sequence(self, opening, read_item, closing):
        self.expect(opening)
        items = []
        while not self.take(closing):
            if items:
                self.expect(",")
            items.append(read_item())
        return items

    def name(self):
        match = self.take_match(NAME)
        if not match:
            raise self.error("a name")
        return match[0] if match[1] is None else match[1]

    def entry(self):
        key = self.name()
        self.expect(":")
        return key, self.value()

    def map(self):
        return dict(self.sequence("{", self.entry, "}"))

    def names_and_properties(self, opening, closing):
        self.expect(opening)
        names = []
        while self.take(":"):
            names.append(self.name())
        properties = self.map() if self.is_at("{") else {}
        self.expect(closing)
        return names, properties

    def node(self):
        return Node(*self.names_and_properties("(", ")"))

    def relationship(self):
        [name], properties = self.names_and_properties("[", "]")
        return Relationship(name, properties)

    def path(self):
        self.expect("<")
        path = Path([self.node()], [], [])
        while not self.take(">"):
            is_forward = not self.take("<")
            self.expect("-")
            path.relationships.append(self.relationship())
            self.expect("->" if is_forward else "-")
            path.directions.append(is_forward)
            path.nodes.append(self.node())
        return path
