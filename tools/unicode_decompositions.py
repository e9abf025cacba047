#!/usr/bin/env python3
"""Writes the decompositions of Unicode as the Swift files that normalize() takes them from.

Python brings the tables; which version of Unicode it knows is in the file.
"""

import os
import textwrap
import unicodedata


def entries(mappings):
    """`first-last:target` for neighbours whose targets are neighbours too, `code:targets` for others."""
    result = []
    run = None
    for code, targets, mark in mappings:
        if run and len(targets) == 1 and not mark and code == run[1] + 1 and targets[0] == run[2] + code - run[0]:
            run[1] = code
            continue
        if run:
            result.append(run)
            run = None
        if len(targets) == 1 and not mark:
            run = [code, code, targets[0]]
        else:
            result.append((code, targets, mark))
    if run:
        result.append(run)
    for item in result:
        if isinstance(item, list):
            first, last, target = item
            yield f"{first:X}:{target:X}" if first == last else f"{first:X}-{last:X}:{target:X}"
        else:
            code, targets, mark = item
            yield f"{code:X}:{'+'.join(f'{target:X}' for target in targets)}{mark}"


def text(items):
    return "\n".join("        " + line for line in textwrap.wrap(" ".join(items), 112, break_on_hyphens=False))


canonical, compatible = [], []
for code in range(0x110000):
    parts = unicodedata.decomposition(chr(code)).split()
    if not parts:
        continue
    if parts[0].startswith("<"):
        compatible.append((code, [int(part, 16) for part in parts[1:]], ""))
    else:
        # What is never composed again keeps a mark.
        composes = len(parts) == 2 and unicodedata.normalize("NFC", chr(code)) == chr(code)
        canonical.append((code, [int(part, 16) for part in parts], "" if composes or len(parts) == 1 else "!"))

directory = os.path.join(os.path.dirname(__file__), "..", "Sources/Base/MartletText/Unicode")
with open(os.path.join(directory, "Decompositions.swift"), "w") as file:
    file.write(f'''/// What characters are made of, in Unicode {unicodedata.unidata_version}: `code:parts` in hexadecimal, or `first-last:part` for characters that
/// follow one another as their parts do.
///
/// Made by `tools/unicode_decompositions.py`.
/// - Source: UnicodeData.txt and CompositionExclusions.txt of the Unicode Character Database, © Unicode, Inc.,
///   https://www.unicode.org/terms_of_use.html
enum Decompositions {{
    /// Parts that look and mean the same. A `!` marks those that are never put together again.
    static let canonical = """
{text(entries(canonical))}
        """
}}
''')
with open(os.path.join(directory, "Decompositions+Compatible.swift"), "w") as file:
    file.write(f'''// Made by `tools/unicode_decompositions.py`, from the same source.
extension Decompositions {{
    /// Parts that only mean the same.
    static let compatible = """
{text(entries(compatible))}
        """
}}
''')
