"""Checks out some paths of one commit, and downloads as little else as the server allows."""

import os
import subprocess
from collections.abc import Iterable
from pathlib import Path

FULL_LENGTH = 40
# The files must be as they were committed, whatever the user has configured.
SETTINGS = ["-c", "core.autocrlf=false", "-c", f"core.hooksPath={os.devnull}", "-c", "maintenance.auto=false"]
# In a hook or a rebase, these would lead git to the caller's repository.
OF_THE_CALLER = {"GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE", "GIT_COMMON_DIR", "GIT_OBJECT_DIRECTORY"}


class FetchError(Exception):
    pass


def git(directory: Path, *arguments: str) -> str:
    environment = {name: value for name, value in os.environ.items() if name not in OF_THE_CALLER}
    # GitHub asks for a password where a repository is gone.
    environment["GIT_TERMINAL_PROMPT"] = "0"
    command = ["git", *SETTINGS, *arguments]
    try:
        done = subprocess.run(command, cwd=directory, env=environment, capture_output=True, text=True)
    except FileNotFoundError:
        raise FetchError("git is not installed") from None
    if done.returncode != 0:
        raise FetchError(f"git {arguments[0]} failed: {done.stderr.strip()}")
    return done.stdout.strip()


def new_repository(directory: Path, url: str) -> Path:
    directory.mkdir()
    git(directory, "init", "--quiet")
    git(directory, "remote", "add", "origin", url)
    return directory


def full_commit(url: str, commit: str, scratch: Path) -> str:
    """Servers take no abbreviations. So this fetches all commits, without their files."""
    if len(commit) == FULL_LENGTH:
        return commit
    history = new_repository(scratch / "history", url)
    git(history, "fetch", "--quiet", "--filter=tree:0", "--tags", "origin")
    commits = git(history, "rev-list", "--all").split()
    matches = [one for one in commits if one.startswith(commit)]
    if len(matches) != 1:
        raise FetchError(f"{len(matches)} commits of the repository begin with {commit}")
    return matches[0]


def check_out(url: str, commit: str, paths: Iterable[str], scratch: Path) -> Path:
    """Returns the working tree, which is below `scratch`."""
    commit = full_commit(url, commit, scratch)
    tree = new_repository(scratch / "tree", url)
    git(tree, "fetch", "--quiet", "--depth=1", "--filter=blob:none", "origin", commit)
    git(tree, "sparse-checkout", "set", "--no-cone", *(f"/{path}" for path in paths))
    git(tree, "checkout", "--quiet", "--detach", commit)
    return tree
