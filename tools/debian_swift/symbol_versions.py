"""Makes a 64-bit ELF file accept older system libraries than it was linked with.

A file lists the versions that it needs of each library (.gnu.version_r), and names one of them for each symbol that it
imports (.gnu.version). The loader refuses the file if a listed version is missing. So, for each version that is too new:

1. The list names an older version instead.
2. The symbols that named it name none, and so bind to any library that has them.
"""

import mmap
import struct
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

# Each replacement is in Debian 12, and has the length of the name that it overwrites.
OLDER: dict[bytes, bytes] = {
    b"GLIBC_2.38": b"GLIBC_2.29",
    b"GLIBC_2.42": b"GLIBC_2.29",
    b"GLIBC_2.43": b"GLIBC_2.29",
    b"GLIBCXX_3.4.32": b"GLIBCXX_3.4.30",
}
NEEDED_VERSIONS: int = 0x6FFFFFFE
SYMBOL_VERSIONS: int = 0x6FFFFFFF
ANY_VERSION: int = 1


class Section(NamedTuple):
    kind: int
    offset: int
    size: int
    link: int
    info: int


def relax(path: Path) -> bool:
    """Changes the file in place. Returns whether it needed a version that is too new."""
    with path.open("r+b") as file:
        if file.read(5) != b"\x7fELF\x02":
            return False
        with mmap.mmap(file.fileno(), 0) as image:
            sections = list(_sections(image))
            by_kind = {section.kind: section for section in sections}
            if NEEDED_VERSIONS not in by_kind:
                return False
            needs = by_kind[NEEDED_VERSIONS]
            replaced = _replace_versions(image, needs, strings=sections[needs.link])
            _unbind_symbols(image, by_kind[SYMBOL_VERSIONS], replaced)
            return bool(replaced)


def _sections(image: mmap.mmap) -> Iterator[Section]:
    table, entry_size, count = struct.unpack_from("<40xQ10xHH", image)
    for index in range(count):
        yield Section(*struct.unpack_from("<4xI16xQQII", image, table + index * entry_size))


def _version_entries(image: mmap.mmap, needs: Section) -> Iterator[int]:
    """The offset of each needed version. Libraries form a linked list, and each has a linked list of versions."""
    library = needs.offset
    for _ in range(needs.info):
        version_count, to_first_version, to_next_library = struct.unpack_from("<2xH4xII", image, library)
        version = library + to_first_version
        for _ in range(version_count):
            yield version
            [to_next_version] = struct.unpack_from("<12xI", image, version)
            version += to_next_version
        library += to_next_library


def _replace_versions(image: mmap.mmap, needs: Section, strings: Section) -> set[int]:
    """Returns the numbers by which symbols refer to the versions that were replaced."""
    numbers = set()
    # Two libraries may share the bytes of a name, so no name changes before all are read.
    new_names = {}
    for entry in _version_entries(image, needs):
        number, name_offset = struct.unpack_from("<6xHI", image, entry)
        start = strings.offset + name_offset
        if older := OLDER.get(image[start : image.find(b"\0", start)]):
            numbers.add(number)
            new_names[start] = older
            struct.pack_into("<I", image, entry, _elf_hash(older))
    for start, name in new_names.items():
        image[start : start + len(name)] = name
    return numbers


def _unbind_symbols(image: mmap.mmap, versions: Section, numbers: set[int]) -> None:
    for offset in range(versions.offset, versions.offset + versions.size, 2):
        [number] = struct.unpack_from("<H", image, offset)
        if number in numbers:
            struct.pack_into("<H", image, offset, ANY_VERSION)


def _elf_hash(name: bytes) -> int:
    """The hash function of the System V ABI."""
    value = 0
    for byte in name:
        value = (value << 4) + byte
        high = value & 0xF0000000
        value = (value ^ (high >> 24)) & ~high
    return value
