"""tools/fetch, with repositories on the local disk."""

import os
import signal
import subprocess
from dataclasses import replace
from pathlib import Path

import pytest
from fetching import command, git
from fetching.sources import SOURCES, Source
from harness import ROOT, until

FETCH = Path(ROOT, "tools", "fetch")
PINNED = {"suite/one.feature": "one", "suite/deep/two.feature": "two", "data/a.csv": "a", "data/large.bin": "large"}
PLACES = {"suite": "cases/suite", "*/a.csv": "tables/a.csv"}
FETCHED = {"cases/suite/one.feature": "one", "cases/suite/deep/two.feature": "two", "tables/a.csv": "a"}


@pytest.fixture(autouse=True)
def only_local_repositories(monkeypatch):
    monkeypatch.setenv("GIT_ALLOW_PROTOCOL", "file")
    monkeypatch.setenv("GIT_CONFIG_GLOBAL", os.devnull)
    for role in ("AUTHOR", "COMMITTER"):
        monkeypatch.setenv(f"GIT_{role}_NAME", "Test")
        monkeypatch.setenv(f"GIT_{role}_EMAIL", "test@example.org")


def commit(repository, files):
    for name, text in files.items():
        (repository / name).parent.mkdir(parents=True, exist_ok=True)
        (repository / name).write_text(text)
    git.git(repository, "add", ".")
    git.git(repository, "commit", "--message", "change")
    return git.git(repository, "rev-parse", "HEAD")


def files_in(directory):
    return {str(path.relative_to(directory)): path.read_text() for path in directory.rglob("*") if path.is_file()}


@pytest.fixture
def upstream(tmp_path):
    git.git(tmp_path, "init", "upstream")
    git.git(tmp_path / "upstream", "config", "uploadpack.allowFilter", "true")
    return tmp_path / "upstream"


@pytest.fixture
def source(upstream):
    """Its commit is neither the first nor the last."""
    commit(upstream, {"data/a.csv": "earlier"})
    pinned = commit(upstream, PINNED)
    commit(upstream, {"data/a.csv": "later", "suite/three.feature": "three"})
    return Source("sample", upstream.as_uri(), pinned, "none", PLACES)


@pytest.fixture
def shared(tmp_path):
    return tmp_path / "shared"


def fetch(sources, shared, *arguments):
    return command.main("", sources, ["--into", str(shared), *arguments])


@pytest.mark.parametrize("length", [7, 40])
@pytest.mark.parametrize("can_filter", ["true", "false"])
def test_the_files_of_the_pinned_commit_arrive(upstream, source, shared, length, can_filter):
    git.git(upstream, "config", "uploadpack.allowFilter", can_filter)
    assert fetch([replace(source, commit=source.commit[:length])], shared) == 0
    assert files_in(shared) == FETCHED


def test_neither_history_nor_other_files_are_downloaded(source, tmp_path):
    tree = git.check_out(source.url, source.commit, source.places, tmp_path)
    kinds = git.git(tree, "cat-file", "--batch-all-objects", "--batch-check=%(objecttype)").split()
    assert (kinds.count("commit"), kinds.count("blob")) == (1, len(FETCHED))


def test_what_is_there_stays(source, shared):
    (shared / "tables").mkdir(parents=True)
    (shared / "tables/a.csv").write_text("mine")
    assert fetch([source], shared) == 0
    assert files_in(shared) == FETCHED | {"tables/a.csv": "mine"}


def test_a_second_run_needs_no_repository(upstream, source, shared):
    assert fetch([source], shared) == 0
    upstream.rename(upstream.with_name("gone"))
    assert fetch([source], shared) == 0
    assert files_in(shared) == FETCHED


@pytest.mark.parametrize(
    "fault, words",
    [
        ({"url": "file:///no/such/repository"}, "file:///no/such/repository"),
        ({"commit": "0123456"}, "0 commits of the repository begin with 0123456"),
        ({"commit": "0123456789" * 4}, "git fetch failed"),
        ({"places": {"suite": "other/suite", "nothing.csv": "other/nothing.csv"}}, "no files at nothing.csv"),
    ],
)
def test_a_source_that_fails_leaves_nothing_and_stops_no_other(source, shared, capsys, fault, words):
    broken = replace(source, **{"name": "broken", "places": {"suite": "other/suite"}} | fault)
    assert fetch([broken, source], shared) == 1
    errors = capsys.readouterr().err
    assert words in errors and "Not fetched: broken." in errors
    assert files_in(shared) == FETCHED


def test_a_name_chooses_its_sources(source, shared, capsys):
    other = replace(source, name="other", places={"suite": "other/suite"})
    assert fetch([other, source], shared, "sample") == 0
    assert files_in(shared) == FETCHED
    with pytest.raises(SystemExit):
        fetch([other, source], shared, "smaple")
    assert "There are: other, sample" in capsys.readouterr().err


def test_an_interrupted_run_leaves_nothing(tmp_path, shared):
    stalling_git = tmp_path / "git"
    stalling_git.write_text(f"#!/bin/sh\ntouch {tmp_path}/begun\nexec sleep 600\n")
    stalling_git.chmod(0o755)
    environment = os.environ | {"PATH": f"{tmp_path}:{os.environ['PATH']}"}
    with subprocess.Popen([FETCH, "--into", shared, "tck"], env=environment) as process:
        until("git runs", (tmp_path / "begun").exists)
        process.send_signal(signal.SIGTERM)
    assert process.returncode == 130
    assert list(shared.iterdir()) == []


def test_the_list_names_every_source_and_fetches_nothing(shared):
    listed = subprocess.run([FETCH, "--into", shared, "--list"], capture_output=True, text=True, check=True).stdout
    assert listed.count("missing: ") == len(SOURCES)
    assert not shared.exists()


def test_no_two_sources_have_one_place():
    places = [place for source in SOURCES for place in source.places.values()]
    assert len(places) == len(set(places))
