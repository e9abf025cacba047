"""Several databases in one server, and in a cluster. IntegrationTests/run databases runs these tests."""

import pytest
from clients import driver_of
from harness import PROGRAM, Instance


@pytest.fixture
def server(tmp_path):
    with Instance(PROGRAM, str(tmp_path / "server"), {"server.directories.import": tmp_path}) as server:
        yield server
    assert server.process.returncode == 0, server.log()


@pytest.fixture
def driver(server):
    with driver_of(server) as driver:
        yield driver
