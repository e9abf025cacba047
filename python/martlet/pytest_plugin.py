"""Fixtures that give each test a fresh database. pytest finds them once the package is installed."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING

import pytest

from ._library import optional
from .embedded import EmbeddedDatabase, Settings, open

if TYPE_CHECKING:
    import neo4j


@pytest.fixture
def martlet_settings() -> Settings:
    """The settings of `martlet_database`. Define a fixture of this name to change them."""
    return None


@pytest.fixture
def martlet_database(martlet_settings: Settings) -> Iterator[EmbeddedDatabase]:
    """An empty database in memory."""
    with open(settings=martlet_settings) as database:
        yield database


@pytest.fixture
def martlet_uri(martlet_database: EmbeddedDatabase, monkeypatch: pytest.MonkeyPatch) -> str:
    """The Bolt address of `martlet_database`, which takes any password. NEO4J_URI and its kin name it during the test."""
    uri = martlet_database.serve(bolt_port=0, http_port=0, settings={"martlet.log.level": "error"}).bolt
    if uri is None:
        raise ValueError("martlet_settings turn Bolt off")
    variables = {
        "URI": uri,
        "URL": uri,
        "USERNAME": "neo4j",
        "USER": "neo4j",
        "PASSWORD": "password",
        "DATABASE": "neo4j",
    }
    for name, value in variables.items():
        monkeypatch.setenv(f"NEO4J_{name}", value)
    return uri


@pytest.fixture
def martlet_driver(martlet_uri: str) -> Iterator[neo4j.Driver]:
    """Neo4j's driver, connected to `martlet_database`."""
    with optional("neo4j", "cluster").GraphDatabase.driver(martlet_uri, telemetry_disabled=True) as driver:
        yield driver
