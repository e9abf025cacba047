"""Reads Bolt's values in the form of the recordings: JSON, with a key such as `$node` for what JSON lacks, and no ids."""

import math
import struct

STRING, LIST, MAP, STRUCTURE = range(4)
CONSTANTS = {0xC0: None, 0xC2: False, 0xC3: True}
FLOAT = struct.Struct(">d")
NAMES = {
    "D": "date",
    "T": "time",
    "t": "localtime",
    "I": "datetime",
    "i": "datetime",
    "d": "localdatetime",
    "E": "duration",
    "X": "point",
    "Y": "point",
}


def unpack(data, at):
    """The value that begins at a byte, and where the next one begins."""
    mark = data[at]
    at += 1
    if mark < 0x80:
        return mark, at
    if mark < 0xC0:
        kind, count = mark >> 4 & 3, mark & 15
    elif mark < 0xD0:
        return unpack_scalar(mark, data, at)
    elif mark < 0xF0:
        end = at + (1 << (mark & 3))
        kind, count = mark >> 2 & 3, int.from_bytes(data[at:end])
        at = end
    else:
        return mark - 0x100, at

    if kind == STRING:
        return data[at : at + count].decode(errors="replace"), at + count
    if kind == MAP:
        entries = {}
        for _ in range(count):
            key, at = unpack(data, at)
            entries[key], at = unpack(data, at)
        return entries, at
    if kind == STRUCTURE:
        tag = chr(data[at])
        at += 1
    items = []
    for _ in range(count):
        item, at = unpack(data, at)
        items.append(item)
    return (items if kind == LIST else structure(tag, items)), at


def unpack_scalar(mark, data, at):
    if mark in CONSTANTS:
        return CONSTANTS[mark], at
    if mark == 0xC1:
        [number] = FLOAT.unpack_from(data, at)
        return (number if math.isfinite(number) else {"$float": repr(number)}), at + FLOAT.size
    end = at + (1 << (mark & 3))
    if mark < 0xCC:
        return int.from_bytes(data[at:end], signed=True), end
    size = int.from_bytes(data[at:end])
    return {"$bytes": data[end : end + size].hex()}, end + size


def structure(tag, fields):
    if tag == "N":
        return {"$node": sorted(fields[1]), "properties": fields[2]}
    if tag == "R":
        return {"$relationship": fields[3], "properties": fields[4]}
    if tag == "r":
        return {"$relationship": fields[1], "properties": fields[2]}
    if tag == "P":
        return {"$path": walk(*fields)}
    return {"$" + NAMES.get(tag, tag): fields}


def walk(nodes, relationships, steps):
    """The nodes and relationships of a path in turn. A step's relationship counts from 1, and is negative backwards."""
    elements = [nodes[0]]
    for relationship, node in zip(steps[::2], steps[1::2]):
        elements.append(relationships[abs(relationship) - 1] | {"forward": relationship > 0})
        elements.append(nodes[node])
    return elements
