"""The C interface, with the header and the library of the wheel."""

import re
import shutil
import subprocess
from pathlib import Path

import martlet
from harness import ROOT
from manual.markdown import Page

PACKAGE = Path(martlet.__file__).parent


def output_of(source, directory):
    options = [
        "-std=c11",
        "-Wall",
        "-Wextra",
        "-Werror",
        "-I",
        PACKAGE / "include",
        "-L",
        PACKAGE,
        f"-Wl,-rpath,{PACKAGE}",
    ]
    subprocess.run(
        [shutil.which("cc") or "clang", *options, source, "-lmartlet", "-o", directory / "program"], check=True
    )
    done = subprocess.run([directory / "program"], cwd=directory, capture_output=True, text=True, timeout=240)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def test_the_example_of_the_manual_prints_what_it_shows(tmp_path):
    blocks = Page("c.md", Path(ROOT, "docs/using/c.md").read_text()).blocks
    (tmp_path / "people.c").write_text(next(block.text for block in blocks if block.language == "c"))
    assert output_of(tmp_path / "people.c", tmp_path) == next(
        block.text for block in blocks if block.language == "text"
    )


def test_bad_input_gets_an_error(tmp_path):
    assert output_of(Path(__file__).with_name("bad_input.c"), tmp_path) == "done\n"


def test_the_library_shows_just_the_functions_of_the_header():
    declared = set(re.findall(r"\b(martlet_\w+)\(", (PACKAGE / "include/martlet.h").read_text()))
    symbols = subprocess.check_output(["nm", "-D", "--defined-only", PACKAGE / "libmartlet.so"], text=True)
    assert set(re.findall(r"(?m) [A-Za-z] (\w+)", symbols)) - {"MARTLET_1"} == declared
