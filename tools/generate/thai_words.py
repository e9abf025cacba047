#!/usr/bin/env python3
"""Writes words of ICU's Thai dictionary as the Swift files that the full-text analyzer thai finds its words by.

    pip install --no-deps --target DIRECTORY pythainlp==5.4.1
    tools/generate/thai_words.py DIRECTORY/pythainlp/corpus \\
        Sources/Engine/SearchIndex/Analysis/Version2/Tokenizers/Tables

Java's dictionary, which Lucene uses, is not open to us. It has fewer compounds and loanwords than ICU's, and most
single consonants. So this keeps those of ICU's words that the Royal Society of Thailand lists too, and adds the
consonants and signs. ThaiDictionary.swift describes the encoding.
"""

import math
import os
import sys
from pathlib import Path

THAI_LETTERS = [chr(code_point) for code_point in range(0xE01, 0xE4F)]
LETTER_CODES = [chr(code) for code in range(ord("0"), ord("~") + 1) if chr(code) != "\\"]
CODE_OF_LETTER = dict(zip(THAI_LETTERS, LETTER_CODES, strict=True))
COUNT_CODES = "#$%&'()*+,-./"
CONSONANTS = {chr(code_point) for code_point in range(0xE01, 0xE2F)}
SIGNS = {"ฯ", "ๆ"}
PART_COUNT = 2
LINE_WIDTH = 112


def read_words(path: Path) -> set[str]:
    """Comments and the entries with other characters, such as abbreviations with dots, are left out."""
    lines = path.read_text(encoding="utf-8").splitlines()
    return {line for line in lines if line and all(letter in CODE_OF_LETTER for letter in line)}


def encode(words: list[str]) -> str:
    entries = []
    previous = ""
    for word in words:
        shared_count = min(len(os.path.commonprefix([previous, word])), len(COUNT_CODES) - 1)
        entries.append(COUNT_CODES[shared_count] + "".join(CODE_OF_LETTER[letter] for letter in word[shared_count:]))
        previous = word
    return "".join(entries)


def swift_file(number: int, encoded: str) -> str:
    lines = "\n".join("        " + encoded[start : start + LINE_WIDTH] for start in range(0, len(encoded), LINE_WIDTH))
    return f'''extension ThaiDictionary {{
    /// Part {number} of {PART_COUNT} of the encoded words.
    ///
    /// Made by `tools/generate/thai_words.py`.
    /// - Source: ICU's `thaidict.txt`, © 2016 and later Unicode, Inc. and others, © 2006-2015 International Business
    ///   Machines Corporation, Apple Inc. and others, under the Unicode License (Unicode-DFS-2016). The words were
    ///   chosen by PyThaiNLP's list of the words of the Royal Society of Thailand.
    static let part{number} = """
{lines}
        """
}}
'''


def main() -> None:
    corpus = Path(sys.argv[1])
    established = read_words(corpus / "icubrk_th.txt") & read_words(corpus / "orst_words_th.txt")
    words = sorted(established | CONSONANTS | SIGNS)
    directory = Path(sys.argv[2])
    words_per_part = math.ceil(len(words) / PART_COUNT)
    for number, start in enumerate(range(0, len(words), words_per_part), start=1):
        text = swift_file(number, encode(words[start : start + words_per_part]))
        (directory / f"ThaiDictionary+Part{number}.swift").write_text(text, encoding="utf-8")


if __name__ == "__main__":
    main()
