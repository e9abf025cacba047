"""A cluster that has etcd for its coordinators."""

import contextlib

from harness import PROGRAM, Members
from harness.etcd import etcd_for


@contextlib.contextmanager
def with_etcd(directory):
    """Running members, and the process of their etcd."""
    members = Members(PROGRAM, str(directory))
    with etcd_for(members, directory) as etcd, members:
        yield members, etcd
