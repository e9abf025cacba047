"""Named graphs and graph algorithms. IntegrationTests/run algorithms runs these tests."""

import pytest
from calls import Client
from harness import PROGRAM, Instance


@pytest.fixture(scope="session")
def server(tmp_path_factory):
    with Instance(PROGRAM, str(tmp_path_factory.mktemp("server"))) as server:
        yield server
    assert server.process.returncode == 0, server.log()


@pytest.fixture
def client(server):
    with Client(server) as client:
        yield client
        client.wipe()
