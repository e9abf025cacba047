#!/usr/bin/env python3
"""Writes the class of each character for the standard tokenizer of the full-text analyzers.

    apt-get install unicode-data
    tools/generate/word_classes.py /usr/share/unicode \\
        > Sources/Engine/SearchIndex/Analysis/Version2/Tokenizers/Tables/WordClass+Ranges.swift

Lucene 9 follows Unicode 12.1. This reads the data of Unicode 15.0 and takes back what has changed since.
"""

import sys
import textwrap
from collections import defaultdict
from pathlib import Path

LUCENE_UNICODE_VERSION = (12, 1)
# These had the word break property Other in Unicode 12.1.
JOINING_SINCE_LATER = {*range(0x2E5, 0x2EC), 0x55A, 0x55F, 0x58A, *range(0xA708, 0xA717)}
# The script of these was Common.
HAN_SINCE_LATER = {0x16FE2}
# These were reserved for emoji.
FORMER_PICTOGRAPHS = set(range(0x1FB00, 0x1FC00))

Property = dict[str, set[int]]


def read_property(path: Path) -> Property:
    """The code points of each value in a file of the Unicode Character Database."""
    result: Property = defaultdict(set)
    for line in path.read_text(encoding="utf-8").splitlines():
        fields = [field.strip() for field in line.partition("#")[0].split(";")]
        if len(fields) < 2:
            continue
        bounds = [int(bound, 16) for bound in fields[0].split("..")]
        result[fields[1]].update(range(bounds[0], bounds[-1] + 1))
    return result


def known_to_lucene(directory: Path) -> set[int]:
    known: set[int] = set()
    for version, code_points in read_property(directory / "DerivedAge.txt").items():
        if tuple(map(int, version.split("."))) <= LUCENE_UNICODE_VERSION:
            known |= code_points
    return known


def word_classes(directory: Path) -> Property:
    """The code points of each case of WordClass. Where two overlap, the earlier one has the character."""
    known = known_to_lucene(directory)
    word_break = read_property(directory / "auxiliary/WordBreakProperty.txt")
    script = read_property(directory / "Scripts.txt")
    emoji = read_property(directory / "emoji/emoji-data.txt")
    south_east_asian = read_property(directory / "LineBreak.txt")["SA"]
    # Unicode reserves this property for future emoji, so it holds for unassigned code points too.
    pictographs = emoji["Extended_Pictographic"] | FORMER_PICTOGRAPHS
    candidates = {
        "pictographicLetter": word_break["ALetter"] & pictographs,
        "hangul": word_break["ALetter"] & script["Hangul"],
        "letter": word_break["ALetter"],
        "hebrewLetter": word_break["Hebrew_Letter"],
        "digit": word_break["Numeric"],
        "katakana": word_break["Katakana"],
        "connector": word_break["ExtendNumLet"],
        "midLetter": word_break["MidLetter"],
        "midNumber": word_break["MidNum"],
        "midLetterOrNumber": word_break["MidNumLet"],
        "singleQuote": word_break["Single_Quote"],
        "doubleQuote": word_break["Double_Quote"],
        "han": script["Han"] - HAN_SINCE_LATER,
        "hiragana": script["Hiragana"],
        "southEastAsian": south_east_asian - word_break["Extend"],
        "regionalIndicator": word_break["Regional_Indicator"],
        "keycapBase": {ord("#"), ord("*")},
        "southEastAsianMark": south_east_asian,
        "skinTone": emoji["Emoji_Modifier"],
        "joiner": word_break["ZWJ"],
        "presentationSelector": {0xFE0E, 0xFE0F},
        "mark": word_break["Extend"] | word_break["Format"],
    }
    free = known - JOINING_SINCE_LATER
    classes: Property = {}
    for name, code_points in candidates.items():
        classes[name] = code_points & free
        free -= code_points
    classes["pictograph"] = pictographs - classes["pictographicLetter"]
    return classes


def range_texts(code_points: set[int]) -> list[str]:
    firsts = sorted(point for point in code_points if point - 1 not in code_points)
    lasts = sorted(point for point in code_points if point + 1 not in code_points)
    return [f"{first:X}" if first == last else f"{first:X}-{last:X}" for first, last in zip(firsts, lasts)]


def entry(name: str, code_points: set[int]) -> str:
    ranges = " ".join(range_texts(code_points))
    one_line = f'        .{name}: "{ranges}",'
    if len(one_line) <= 120:
        return one_line
    lines = textwrap.wrap(ranges, 112, break_on_hyphens=False)
    return "\n".join("        " + line for line in [f'.{name}: """', *lines, '""",'])


def main() -> None:
    entries = "\n".join(entry(name, points) for name, points in word_classes(Path(sys.argv[1])).items())
    print(f"""extension WordClass {{
    /// The code points of each class in Unicode 12.1, in hexadecimal.
    ///
    /// Made by `tools/generate/word_classes.py`.
    /// - Source: the Unicode Character Database, © Unicode, Inc., under the Unicode License (Unicode-DFS-2016).
    static let ranges: KeyValuePairs<WordClass, String> = [
{entries}
    ]
}}""")


if __name__ == "__main__":
    main()
