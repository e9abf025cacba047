#!/usr/bin/env python3
"""Writes the scripts and blocks of Unicode as the Swift file that regular expressions take them from.

    pip install fonttools
    tools/generate/unicode_ranges.py > Sources/Base/MartletText/RegularExpressions/UnicodeRanges.swift

The package fontTools brings the tables of the newest Unicode version.
"""

import re
import textwrap

from fontTools.unicodedata import Blocks, Scripts


def ranges_by_value(table, left_out):
    """The ranges of each value, neighbours joined. A table has the start of each range and its value."""
    result = {}
    for index, (start, value) in enumerate(zip(table.RANGES, table.VALUES)):
        end = table.RANGES[index + 1] - 1 if index + 1 < len(table.RANGES) else 0x10FFFF
        if value == left_out:
            continue
        ranges = result.setdefault(value, [])
        if ranges and ranges[-1][1] + 1 == start:
            ranges[-1][1] = end
        else:
            ranges.append([start, end])
    return result


def key(name):
    return re.sub(r"[ _-]", "", name).lower()


def entry(names, ranges):
    texts = [f"{start:X}" if start == end else f"{start:X}-{end:X}" for start, end in ranges]
    return f"{'/'.join(names)}: {' '.join(texts)};"


def text(entries):
    # What ends a line is a blank: entries may go over several.
    lines = textwrap.wrap(" ".join(entries), 112, break_long_words=False, break_on_hyphens=False)
    return "\n".join("        " + line for line in lines)


version = re.search(r"# Scripts-([0-9.]+)\.txt", open(Scripts.__file__, encoding="utf-8").read()).group(1)
scripts = [
    entry([key(Scripts.NAMES[code]), code.lower()], ranges)
    for code, ranges in sorted(ranges_by_value(Scripts, "Zzzz").items())
]
blocks = [entry([key(name)], ranges) for name, ranges in ranges_by_value(Blocks, "No_Block").items()]
print(f'''/// Scripts and blocks of Unicode {version}, which the standard library does not know.
///
/// Made by `tools/generate/unicode_ranges.py`.
/// - Source: Scripts.txt and Blocks.txt of the Unicode Character Database, © Unicode, Inc.,
///   https://www.unicode.org/terms_of_use.html
enum UnicodeRanges {{
    /// Ascending ranges by the name of a script and by its code of four letters, in small letters without `_`.
    static let scripts = table(
        """
{text(scripts)}
        """)

    /// The same by the name of a block.
    static let blocks = table(
        """
{text(blocks)}
        """)

    /// From entries like `latin/latn: 41-5A 61-7A AA;`.
    private static func table(_ text: String) -> [String: [ClosedRange<UInt32>]] {{
        var result: [String: [ClosedRange<UInt32>]] = [:]
        for entry in text.split(separator: ";") {{
            let parts = entry.split {{ $0 == " " || $0 == "\\n" }}
            guard let names = parts.first?.dropLast() else {{ continue }}
            var ranges: [ClosedRange<UInt32>] = []
            for part in parts.dropFirst() {{
                let bounds = part.split(separator: "-").compactMap {{ UInt32($0, radix: 16) }}
                if let first = bounds.first, let last = bounds.last, first <= last {{ ranges.append(first...last) }}
            }}
            for name in names.split(separator: "/") {{ result[String(name)] = ranges }}
        }}
        return result
    }}
}}''')
