"""Runs each test that is marked as a `promise` at the points of the matrix."""

import os
from pathlib import Path

import deployments
import pytest
from handle import Handle
from points import all_points, pairwise


def known_failures():
    """The test, the values of the points at which it fails, and the reason."""
    lines = Path(__file__).with_name("known_failures.txt").read_text().splitlines()
    entries = [line.partition(":") for line in lines if line and not line.startswith("#")]
    return [(words.split()[0], set(words.split()[1:]), reason.strip()) for words, _, reason in entries]


def pytest_configure(config):
    config.addinivalue_line("markers", "promise(needs, without): see handle.promise")


def pytest_generate_tests(metafunc):
    mark = metafunc.definition.get_closest_marker("promise")
    if not mark:
        return
    name = metafunc.function.__name__
    points = all_points(mark.kwargs["without"])
    if os.environ.get("MARTLET_POINTS") != "all":
        points = pairwise(points, seed=name)
    cases = []
    for point in points:
        reasons = [reason for test, values, reason in known_failures() if test in (name, "*") and values <= set(point)]
        marks = [pytest.mark.xfail(reason=reason, strict=True) for reason in reasons]
        cases.append(pytest.param(point, id=str(point), marks=marks))
    metafunc.parametrize("point", cases)


@pytest.fixture(scope="session")
def alone(tmp_path_factory):
    with deployments.alone(tmp_path_factory.mktemp("alone")) as deployment:
        yield deployment


@pytest.fixture(scope="session")
def cluster(tmp_path_factory):
    with deployments.cluster(tmp_path_factory.mktemp("cluster")) as deployment:
        yield deployment


@pytest.fixture(scope="session")
def standby(tmp_path_factory, cluster):
    with deployments.standby(tmp_path_factory.mktemp("standby"), cluster) as deployment:
        yield deployment


@pytest.fixture(scope="session")
def embedded(tmp_path_factory):
    with deployments.embedded(tmp_path_factory.mktemp("embedded")) as deployment:
        yield deployment


@pytest.fixture
def handle(request, point):
    kind = (
        "embedded"
        if point.interface == "embedded"
        else "cluster"
        if point.server in ["master", "slave"]
        else point.server
    )
    handle = Handle(point, request.getfixturevalue(kind), request.node.get_closest_marker("promise").kwargs["needs"])
    yield handle
    handle.close()
