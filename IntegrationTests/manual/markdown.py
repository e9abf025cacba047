"""A page taken apart: fenced blocks, the marks before them, and code within the text."""

import re

MARK = re.compile(r"<!-- (not run:|exits with|run:) +(.*?)\s*-->\s*$|<!-- run:\s*$")
TRANSCRIPT = "<!-- transcript -->"


class Block:
    """A fenced block. `line` is the number of its first line of content, from 1 on."""

    def __init__(self, language, line, mark=None):
        self.language, self.line, self.lines = language, line, []
        self.reason = mark[1] if mark and mark[0] == "not run:" else None
        self.status = int(mark[1]) if mark and mark[0] == "exits with" else 0

    @property
    def text(self):
        return "\n".join(self.lines) + "\n"

    @property
    def is_run(self):
        return self.language in ("sh", "cypher") and self.reason is None


class Page:
    """`hidden` has the commands that only the test runs, as blocks; `spans` the code within the text, as (line, text)."""

    def __init__(self, path, text):
        self.path, self.line_count = path, text.count("\n") + 1
        self.is_transcript = TRANSCRIPT in text.split("\n")
        self.blocks, self.hidden, self.spans = [], [], []
        block, mark, hidden = None, None, None
        for number, line in enumerate(text.split("\n"), 1):
            if block:
                if line.strip() == "```":
                    block = None
                else:
                    block.lines.append(line)
            elif hidden:
                if line.strip() == "-->":
                    hidden = None
                else:
                    hidden.lines.append(line)
            elif line.strip().startswith("```"):
                block = Block(line.strip()[3:].strip(), number + 1, mark)
                self.blocks.append(block)
                mark = None
            elif MARK.match(line):
                kind, rest = MARK.match(line).groups()
                if kind == "run:":
                    self.hidden.append(Block("sh", number))
                    self.hidden[-1].lines.append(rest)
                elif kind is None:
                    hidden = Block("sh", number + 1)
                    self.hidden.append(hidden)
                else:
                    mark = (kind, rest)
            elif line.strip():
                mark = None
                self.spans += [(number, span) for span in re.findall(r"`([^`]+)`", line)]

    def answer_to(self, block):
        """The block that shows what the commands of `block` print: the next one, if it is JSON or text."""
        later = self.blocks[self.blocks.index(block) + 1 :]
        return later[0] if later and later[0].language in ("json", "text") and later[0].reason is None else None
