"""Whether what a page names is there: subcommands, options, settings and their values."""

import os
import re
import shlex
import subprocess
import tempfile

SETTING = re.compile(r"(?:org\.neo4j\.server|ha|martlet\.[a-z]+)\.[a-z_.]+[a-z]")


class Program:
    def __init__(self, path):
        self.path = path
        table = subprocess.run([path, "server", "config", "--table"], capture_output=True, text=True, check=True).stdout
        self.settings = set(re.findall(r"^\| `([^`]+)`", table, re.MULTILINE))

        self.helps = {}

    def help(self, words):
        """The help of a subcommand, or None."""
        if words not in self.helps:
            text = subprocess.run([self.path, "help", *words], capture_output=True, text=True).stdout
            usage = re.search(r"^USAGE: martlet ([a-z -]*)", text, re.MULTILINE)
            self.helps[words] = text if usage and usage[1].split()[: len(words)] == list(words) else None
        return self.helps[words]

    def command_errors(self, text):
        """What is wrong with a command line, as far as its help tells."""
        try:
            words = shlex.split(text, comments=True)
        except ValueError:
            words = text.split()
        # Only the wheel has this command, and `IntegrationTests/run python` tries it.
        if words[:1] == ["parquet"]:
            return None
        known = ()
        while len(known) < len(words) and re.fullmatch("[a-z-]+", words[len(known)]):
            if self.help((*known, words[len(known)])) is None:
                if not known or "SUBCOMMANDS:" in self.help(known):
                    return f"there is no command martlet {' '.join((*known, words[len(known)]))}"
                break
            known = (*known, words[len(known)])
        for word in words[len(known) :]:
            option = re.match(r"--?[a-z][a-z0-9-]+", word)
            if option and not re.search(rf"(?<![\w-]){re.escape(option[0])}(?![\w-])", self.help(known) or "--version"):
                return f"martlet {' '.join(known)} has no option {option[0]}"
        return None

    def configuration_errors(self, text):
        """What the program says of a configuration: unknown keys and values that are not allowed."""
        with tempfile.TemporaryDirectory() as directory:
            path = os.path.join(directory, "block.properties")
            with open(path, "w") as file:
                file.write(text)
            answer = subprocess.run(
                [self.path, "server", "config", "--dump", "--config", path], capture_output=True, text=True
            )
        return answer.stderr.replace(path, "the configuration").strip() or None


def commands_in(text):
    """The `martlet …` lines of a block, with what continues them."""
    joined = re.sub(r"\\\n\s*", " ", text)
    return re.findall(r"(?:^|[;&|(]|\bdo|\bsudo)\s*(?:[\w./-]*/)?martlet ([a-z][^|&;<>\n]*)", joined, re.MULTILINE)


def check(page, program):
    """Returns what is wrong, as a list of (line, text)."""
    found = []
    for block in page.blocks:
        if block.language == "properties":
            found.append((block.line, program.configuration_errors(block.text)))
        elif block.language == "sh":
            found += [(block.line, program.command_errors(text)) for text in commands_in(block.text)]
    for line, span in page.spans:
        if re.match(r"martlet [a-z]", span):
            found.append((line, program.command_errors(span[len("martlet ") :])))
        setting = re.match(rf"({SETTING.pattern})(=[^ …]+)?$", span)
        if setting and setting[1] not in program.settings:
            found.append((line, f"there is no setting {setting[1]}"))
        elif setting and setting[2]:
            found.append((line, program.configuration_errors(span + "\n")))
    return [(line, text) for line, text in found if text]
