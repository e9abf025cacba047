"""What no published store has: high_limit, all dates and times, rules of Neo4j 3. The stores are written here."""

import struct

import pytest
from conftest import Import

NULL = -1
KEYS = ["a", "b", "c"]


def reference(number):
    """A compressed number of high_limit."""
    is_negative, number = (1, ~number) if number < 0 else (0, number)
    extra = next(extra for extra in range(6) if number < 1 << 22 + 7 * extra)
    head = (0xFF00 >> extra & 0xFF) | is_negative << 6 - extra
    return (head << 8 * (2 + extra) | number).to_bytes(3 + extra, "big")


class Store:
    """A store of Neo4j 3.5. `form` is standard, or of high_limit: fixed, compressed, or split into two records."""

    def __init__(self, directory, form):
        self.directory, self.form, self.files = directory, form, {}
        for name in ["nodestore.db", "relationshipstore.db", "propertystore.db"]:
            self.files[name] = []
        for tokens, names, texts in [
            ("propertystore.db.index", ".keys", KEYS),
            ("labeltokenstore.db", ".names", [f"L{number}" for number in range(9)]),
            ("relationshiptypestore.db", ".names", ["T"]),
        ]:
            unused = bytes(4 * (names == ".keys"))
            self.files[tokens] = [
                b"\1" + unused + struct.pack(">i", self.dynamic(tokens + names, text.encode())) for text in texts
            ]
        for name in ["nodestore.db.labels", "propertystore.db.strings", "propertystore.db.arrays", "schemastore.db"]:
            self.dynamic(name, b"")

    def add(self, file, record, length):
        self.files[file].append(record.ljust(length, b"\0"))
        return len(self.files[file]) - 1

    def dynamic(self, file, data):
        first = len(self.files.setdefault(file, [struct.pack(">i28x", 32)]))
        for start in range(0, len(data), 20):
            part, next = data[start : start + 20], len(self.files[file]) + 1 if start + 20 < len(data) else NULL
            head = struct.pack(">BHBq", 1 | (start == 0) << 3, len(part), 0, next)
            if self.form == "standard":
                head = struct.pack(">Ii", (start > 0) << 31 | 1 << 28 | len(part), next)
            self.add(file, head + part, 32)
        return first

    def properties(self, values):
        """Each value is a type, the rest of its first word, and further words. The chain runs backwards."""
        next = NULL
        for key, (type, rest, *more) in enumerate(values):
            words = b"".join(struct.pack(">Q", word % (1 << 64)) for word in [key | type << 24 | rest << 28, *more])
            own, flags = len(self.files["propertystore.db"]), 1 | 1 + len(more) << 4
            if self.form == "standard":
                head = struct.pack(">Bii", 0, NULL, next)
            elif self.form == "fixed":
                head = struct.pack(">BHiHi3x", flags | 4, 0, NULL, 0, next)
            else:
                head = bytes([flags]) + reference(NULL - own) + reference(next - own)
            next = self.add("propertystore.db", head + words, 41 if self.form == "standard" else 48)
        return next

    def compressed(self, file, length, flags, fields):
        if self.form == "compressed" and len(fields) < length:
            return self.add(file, bytes([flags | 5]) + fields, length)
        whole = reference(len(self.files[file]) + 1) + fields
        self.add(file, bytes([flags | 7]) + whole[: length - 1], length)
        return self.add(file, b"\3" + whole[length - 1 :], length) - 1

    def node(self, labels, *values):
        first, file = self.properties(values), "nodestore.db"
        field = len(labels) << 36 | sum(label << 36 // len(labels) * place for place, label in enumerate(labels))
        if len(labels) > 7:
            field = 1 << 39 | self.dynamic(file + ".labels", longs([len(self.files[file]), *labels]))
        if self.form == "standard":
            return self.add(file, struct.pack(">BiiIB", 1, NULL, first, field % (1 << 32), field >> 32), 15)
        if self.form == "fixed":
            return self.add(file, struct.pack(">BBiiIB", 1, 0, NULL, first, field % (1 << 32), field >> 32), 16)
        fields = reference(1 << 40) + reference(first) * bool(values) + reference(field)
        return self.compressed(file, 16, 0x50 | bool(values) << 5, fields)

    def relationship(self, start, end, *values):
        first, file = self.properties(values), "relationshipstore.db"
        if self.form == "standard":
            return self.add(file, struct.pack(">Biii16xi", 1, start, end, 0, first), 34)
        if self.form == "fixed":
            return self.add(file, struct.pack(">BHBii16xi", 1, 0, 0, start, end, first), 32)
        return self.compressed(file, 32, 0x80, bytes(3) + reference(first) + reference(start) + reference(end))

    def array(self, data):
        return 10, self.dynamic("propertystore.db.arrays", data)

    def rule(self, head, about, name):
        self.dynamic(
            "schemastore.db", struct.pack(">i", NULL) + head + about + struct.pack(">i", len(name)) + name.encode()
        )

    def imported(self):
        store = self.directory / "store"
        store.mkdir()
        for name, records in self.files.items():
            (store / f"neostore.{name}").write_bytes(b"".join(records))
        version = b"\6" + (b"v0.A.9" if self.form == "standard" else b"vE.H.4") + b"\0"
        (store / "neostore").write_bytes(bytes(36) + b"\1" + version[::-1] + b"\1" + b"\xff" * 8)
        (store / "neostore.id").write_bytes(bytes(9))
        return Import(self.directory, "--neo4j", store)


def longs(numbers):
    return b"\6\x08\x40" + b"".join(struct.pack("<q", number) for number in numbers)


def integer(number):
    return 6, 0, number


@pytest.mark.parametrize("form", ["standard", "fixed", "compressed", "split"])
def test_every_form_of_record(form, tmp_path):
    store, text = Store(tmp_path, form), "long enough for three records, and with å in it"
    a = store.node([1, 2], integer(-7), (9, store.dynamic("propertystore.db.strings", text.encode())))
    b = store.node(list(range(9)))
    link = store.relationship(b, a, store.array(longs([1, -1, 1 << 40])))
    done = store.imported()
    assert done.counts == (2, 1) and done.code == 0
    with done.served() as server:
        rows = server.ask(
            "MATCH (b)-[r:T]->(a) RETURN id(a), labels(a), properties(a), id(b), size(labels(b)), id(r), r.a"
        )
        assert rows == [[a, ["L1", "L2"], {"a": -7, "b": text}, b, 9, link, [1, -1, 1 << 40]]]


def test_dates_times_and_points(tmp_path):
    store, hour, summer = Store(tmp_path, "standard"), 3600 * 10**9, 1_500_000_000
    bits = lambda number: struct.unpack(">q", struct.pack(">d", number))[0]
    temporal = lambda kind, high, *more: (14, kind | high % (1 << 32) << 4, *more)
    temporals = lambda kind, *numbers: store.array(bytes([14, kind]) + longs(numbers))
    # Zone 0 is Asia/Aden.
    cases = {
        "date('1970-01-11')": temporal(1, 10 << 1 | 1),
        "date('1969-12-31')": temporal(1, 0, -1),
        "localtime('13:00')": temporal(2, 0, 13 * hour),
        "localdatetime('1970-01-01T00:01:00.000000005')": temporal(3, 5, 60),
        "time('23:00-02:00')": temporal(4, -7200, 25 * hour),
        "time('01:00+02:00')": temporal(4, 7200, 23 * hour),
        "datetime('2017-07-13T21:40:00.000000009-05:00')": temporal(5, 9 << 1 | 1, summer, -5 * 3600),
        "datetime('2017-07-14T05:40[Asia/Aden]')": temporal(5, 0, summer, 0),
        "datetime('2017-07-14T02:40Z')": temporal(5, 0, summer, 9999),
        "duration('P1M2DT2.5S')": temporal(6, -500_000_000, 1, 2, 3),
        "point({x: 1.5, y: -2.0})": (13, 1 | 2 << 4 | 2 << 8 | 7203 << 12, bits(1.5), bits(-2)),
        "[time('01:00+02:00')]": temporals(4, hour, 7200),
        "[datetime('2017-07-13T21:40-05:00'), datetime('2017-07-14T05:40[Asia/Aden]')]": temporals(
            5, summer, 0, -36000 | 1, summer, 0, 0
        ),
        "[duration('P1M2DT3S')]": temporals(6, 1, 2, 3, 0),
        "[point({longitude: 1.0, latitude: 2.0})]": store.array(
            b"\x0d\1\2\1\x10\xe6\x08" + longs([bits(1), bits(2)])[1:]
        ),
    }
    nodes = {text: store.node([], value) for text, value in cases.items()}
    done = store.imported()
    assert done.left_out == ["the time zone number 9999, in 1 values"]
    with done.served() as server:
        for text, node in nodes.items():
            ((own, wanted),) = server.ask(f"MATCH (n) WHERE id(n) = {node} RETURN n.a, {text}")
            assert repr(own) == repr(wanted), text


def test_values_that_cannot_be_kept_are_named(tmp_path):
    store = Store(tmp_path, "standard")
    beyond_the_pole = (13, 1 | 2 << 4 | 1 << 8 | 4326 << 12, 0, 0x4059 << 48)
    store.node([], beyond_the_pole, (4, 0xD83D), integer(1))
    done = store.imported()
    assert [what.split()[0] for what in done.left_out] == ["halves", "points"]
    with done.served() as server:
        assert server.ask("MATCH (n) RETURN properties(n)") == [[{"b": "\ufffd", "c": 1}]]


def test_rules_are_taken_over_or_named(tmp_path):
    store = Store(tmp_path, "standard")
    for number in range(2):
        store.node([0], integer(number), integer(7), integer(number))
    index, about = b"\x0b" + bytes(8), lambda *keys: struct.pack(f">BiH{len(keys)}i", 91, 0, len(keys), *keys)
    store.rule(index + b"\x1f", about(1), "plain")
    store.rule(index + b"\x20" + bytes(8), about(0), "owned")
    store.rule(b"\x0c\x3f" + bytes(8), about(0), "key")
    store.rule(b"\x0c\x3d", about(2), "exists")
    store.rule(b"\x0c\x3e" + bytes(8), about(2, 1), "pair")
    store.rule(index + b"\x1f", struct.pack(">BBHiHi", 93, 91, 1, 0, 1, 2), "words")
    store.node([1], integer(1))
    store.node([1], integer(1))
    store.rule(b"\x0c\x3e" + bytes(8), struct.pack(">BiHi", 91, 1, 1, 0), "violated")
    done = store.imported()
    assert done.left_out == ["FULLTEXT index words on :L0(c)", "uniqueness constraint violated on :L1(a)"]
    with done.served() as server:
        assert dict(server.ask("SHOW CONSTRAINTS YIELD name, type")) == {
            "key": "NODE_KEY",
            "exists": "NODE_PROPERTY_EXISTENCE",
            "pair": "UNIQUENESS",
        }
        assert dict(server.ask("SHOW INDEXES YIELD name, state")) == dict.fromkeys(["plain", "key", "pair"], "ONLINE")


def test_damage_is_named_with_file_and_record(tmp_path):
    def error(name, damage):
        (tmp_path / name).mkdir()
        store = Store(tmp_path / name, "standard")
        store.node([], integer(1))
        damage(store)
        return store.imported().error

    assert "relationshipstore.db: record 0" in error("no node", lambda store: store.relationship(0, 5))
    assert "nodestore.db: record 1: there is no label" in error("no label", lambda store: store.node([99]))
    assert "strings: record 77" in error("beyond", lambda store: store.node([], (9, 77)))
    circle = lambda store: store.files.update({"propertystore.db": [struct.pack(">BiiQ24x", 0, NULL, 0, 1 << 24)]})
    assert "propertystore.db: record 0: a chain runs in a circle" in error("circle", circle)
