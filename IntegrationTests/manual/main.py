"""Chooses the pages, runs them two at a time, and tells what came of it."""

import argparse
import concurrent.futures
import os
import signal
import sys
import time

from harness import PROGRAM

from . import names, run, selftest
from .markdown import Page


def read_pages():
    """README.md and the manual, without the records of decisions: those say what was so on their day."""
    paths = ["README.md", "cluster-configs/README.md"]
    for directory, _, files in os.walk(os.path.join(run.ROOT, "docs")):
        if os.path.basename(directory) != "decisions":
            paths += [
                os.path.relpath(os.path.join(directory, name), run.ROOT) for name in files if name.endswith(".md")
            ]
    for path in sorted(paths):
        with open(os.path.join(run.ROOT, path), encoding="utf-8") as file:
            yield Page(path, file.read())


def try_page(page, program):
    """Returns what is wrong with the page, as a list of (line, text)."""
    found = names.check(page, program)
    if not found and any(block.is_run for block in page.blocks):
        sandbox = run.Sandbox(page, program.path)
        try:
            found = sandbox.run()
        finally:
            sandbox.close()
    return sorted(found)


def try_pages(pages, program, workers):
    """Returns how many pages passed and failed, and prints a line for each that has commands or mistakes."""

    def timed(page):
        began = time.monotonic()
        return page, try_page(page, program), time.monotonic() - began

    passed = 0
    for page, found, seconds in workers.map(timed, pages):
        passed += not found
        count = sum(block.is_run for block in page.blocks)
        if found or count:
            print(f"{'FAILED ' if found else 'ok     '} {page.path}: {count} blocks, {seconds:.1f} s", flush=True)
        for line, text in found:
            print(f"  {page.path}:{line}: {text}")
    return passed, len(pages) - passed


def tell_what_is_not_run(pages):
    for page in pages:
        for block in page.blocks:
            if block.reason is not None:
                print(f"not run: {page.path}:{block.line}: {block.reason}")
        count = sum(block.language == "swift" for block in page.blocks)
        if count:
            print(f"not compiled: {page.path}: {count} blocks of Swift")


def main(description):
    parser = argparse.ArgumentParser(description=description, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("words", nargs="*", metavar="WORD", help="only pages whose paths have one of these")
    parser.add_argument("--program", default=PROGRAM)
    options = parser.parse_args()
    program = names.Program(os.path.abspath(options.program))
    pages = [page for page in read_pages() if any(word in page.path for word in options.words or [""])]
    # Pages that run are ended in order, with what they have started.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    with concurrent.futures.ThreadPoolExecutor(2) as workers:
        try:
            # Whether it would see mistakes, before it says that there are none.
            blind = selftest.failures(lambda page: try_page(page, program), workers) if not options.words else []
            print(*blind, sep="\n", end="\n" if blind else "")
            passed, failed = try_pages(pages, program, workers)
        except BaseException:
            workers.shutdown(wait=False, cancel_futures=True)
            raise
    tell_what_is_not_run(pages)
    failed += len(blind)
    print(f"docs: {passed} passed, {failed} failed")
    return min(failed, 100)
