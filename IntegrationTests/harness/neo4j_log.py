"""Writes the directory of a running Neo4j 5.26 whose whole graph is in its log: accounts, and transfers between them."""

import random
import struct
import time
from collections import deque
from pathlib import Path

VERSION = 0x14
HEADER_BYTE_COUNT = 128
IDENTITY = b"\1" + bytes(16) + b"\6record\7aligned\1\1"
# The kinds of commands.
CHANGED_PROPERTY, TYPE, KEY, LABEL = 2, 4, 5, 8
NEW_NODE, NEW_PROPERTY, DELETED_PROPERTY, NEW_RELATIONSHIP, DELETED_RELATIONSHIP = 22, 24, 25, 26, 27
OF_NODE, OF_RELATIONSHIP = 0x41, 0x81
BALANCE, AMOUNT = 0, 1
FIRST_BALANCE = 1_000_000
# So many transfers are kept. The id of an older one is used again.
KEPT_COUNT = 50


def _table_entry(byte: int) -> int:
    for _ in range(8):
        byte = byte >> 1 ^ (0x82F63B78 if byte & 1 else 0)
    return byte


_TABLE = [_table_entry(byte) for byte in range(256)]


def _with_checksum(content: bytes) -> bytes:
    """CRC-32C."""
    checksum = 0xFFFFFFFF
    for byte in content:
        checksum = _TABLE[(checksum ^ byte) & 0xFF] ^ checksum >> 8
    return content + struct.pack("<I", checksum ^ 0xFFFFFFFF)


def _command(kind: int, number: int, *records: bytes) -> bytes:
    return struct.pack("<BBBq", VERSION, 3, kind, number) + b"".join(records)


def _token(kind: int, number: int, name: str) -> bytes:
    """Its name has one part, with the next number."""
    count = bytes(4 if kind == KEY else 0)
    part = struct.pack("<iqiBiq", 1, number + 1, 9, 33, len(name), -1) + name.encode()
    before = b"\0" + count + bytes(8)
    after = b"\1" + count + struct.pack("<i", number + 1) + part
    return struct.pack("<BBBi", VERSION, 3, kind, number) + before + after


def _property(owner_flags: int, owner: int, key: int, value: int) -> bytes:
    """A record with one integer."""
    is_inline_long = 0x16
    return struct.pack("<BqqqBBQii", owner_flags, -1, -1, owner, 1, 8, value << 29 | is_inline_long << 24 | key, 0, 0)


def _relationship(start: int, end: int, first_property: int) -> bytes:
    return struct.pack("<BqqiqqqqqB", 1, start, end, 0, -1, -1, -1, -1, first_property, 0)


class GeneratedNeo4j:
    """Its functions give the bytes of transactions, for `append`."""

    def __init__(self, directory: Path, seed: int = 1) -> None:
        self.directory = directory
        self.log = directory / "neostore.transaction.db.0"
        self.last_id = 1
        self.balances: list[int] = []
        # Id, both accounts and amount.
        self.transfers: deque[tuple[int, int, int, int]] = deque()
        self._free_ids = deque(range(2 * KEPT_COUNT))
        self._random = random.Random(seed)
        self._write_empty_store()
        names = [(LABEL, 0, "Account"), (TYPE, 0, "PAID"), (KEY, BALANCE, "balance"), (KEY, AMOUNT, "amount")]
        self.append(self._transaction([_token(*name) for name in names]))

    def append(self, content: bytes) -> None:
        with self.log.open("ab") as log:
            log.write(content)

    def open_accounts(self, count: int) -> bytes:
        commands = []
        one_label = 1 << 36
        for account in range(len(self.balances), len(self.balances) + count):
            record = self._record_of(account)
            commands.append(_command(NEW_PROPERTY, record, _property(OF_NODE, account, BALANCE, FIRST_BALANCE)))
            commands.append(_command(NEW_NODE, account, struct.pack("<BBqqqi", 1, 0, -1, record, one_label, 0)))
        self.balances += [FIRST_BALANCE] * count
        return self._transaction(commands)

    def transfer(self) -> bytes:
        """Changes two balances, notes that in a relationship, and deletes the oldest such."""
        payer, payee = self._random.sample(range(len(self.balances)), 2)
        amount = self._random.randrange(10)
        number = self._free_ids.popleft()
        commands = [self._add(payer, -amount), self._add(payee, amount)]
        commands.append(_command(NEW_PROPERTY, number, _property(OF_RELATIONSHIP, number, AMOUNT, amount)))
        commands.append(_command(NEW_RELATIONSHIP, number, _relationship(payer, payee, number)))
        self.transfers.append((number, payer, payee, amount))
        if len(self.transfers) > KEPT_COUNT:
            number, payer, payee, amount = self.transfers.popleft()
            commands.append(_command(DELETED_PROPERTY, number, _property(OF_RELATIONSHIP, number, AMOUNT, amount)))
            commands.append(_command(DELETED_RELATIONSHIP, number, _relationship(payer, payee, number)))
            self._free_ids.append(number)
        return self._transaction(commands)

    @staticmethod
    def _record_of(account: int) -> int:
        """The first records of properties are those of transfers."""
        return 2 * KEPT_COUNT + account

    def _add(self, account: int, amount: int) -> bytes:
        before = _property(OF_NODE, account, BALANCE, self.balances[account])
        self.balances[account] += amount
        after = _property(OF_NODE, account, BALANCE, self.balances[account])
        return _command(CHANGED_PROPERTY, self._record_of(account), before, after)

    def _transaction(self, commands: list[bytes]) -> bytes:
        self.last_id += 1
        start = bytes([VERSION, 1]).ljust(34, b"\0")
        commit = struct.pack("<BBqq", VERSION, 5, self.last_id, int(time.time() * 1000))
        return _with_checksum(start + b"".join(commands) + commit)

    def _write_empty_store(self) -> None:
        self.directory.mkdir(parents=True)
        slots = bytes(32) + bytes.fromhex("cf1bbcdcb7a56463") + IDENTITY.ljust(64, b"\0")
        metadata = b"".join(b"\1" + slots[start : start + 8] for start in range(0, len(slots), 8))
        header = (b"\x09" + bytes(7) + struct.pack(">qq", 1, 1) + IDENTITY).ljust(HEADER_BYTE_COUNT, b"\0")
        checkpoint = struct.pack("<BBqq", VERSION, 9, 0, HEADER_BYTE_COUNT).ljust(106, b"\0") + b"\1"
        files = {"neostore": metadata, "checkpoint.0": header + _with_checksum(checkpoint.ljust(228, b"\0"))}
        files[self.log.name] = header
        for name in ["node", "relationship", "property", "relationshiptype", "labeltoken", "schema"]:
            files[f"neostore.{name}store.db"] = b""
        files["neostore.propertystore.db.index"] = b""
        with_long_values = ["nodestore.db.labels", "relationshiptypestore.db.names", "labeltokenstore.db.names"]
        with_long_values += [f"propertystore.db.{ending}" for ending in ["strings", "arrays", "index.keys"]]
        files |= {f"neostore.{name}": struct.pack(">i", 128) for name in with_long_values}
        for name, content in files.items():
            (self.directory / name).write_bytes(content)
