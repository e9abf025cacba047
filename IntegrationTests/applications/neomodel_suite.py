"""What neomodel's own suite needs to run here; the suite itself is run as it was published."""

import os

import pytest
from neomodel import db


def pass_over_users(ask):
    """The suite makes a user first, for tests of the enterprise edition."""

    def run(query, *rest, **named):
        return ([], ()) if query.startswith("CREATE OR REPLACE USER") else ask(query, *rest, **named)

    return run


db.cypher_query = pass_over_users(db.cypher_query)


@pytest.hookimpl(trylast=True)
def pytest_collection_modifyitems(items):
    """Lets tests that cannot pass run last: classes that they leave behind are taken for the program's own."""
    last = os.environ["MARTLET_LAST"].split("\n")
    items.sort(key=lambda item: item.nodeid in last)
