"""What the suites and benchmarks share: one server fixture (`Instance`) and one cluster fixture (`Members`)."""

from .servers import PROGRAM, ROOT, Connection, Instance, Members, basic, free_ports, temporary, until

__all__ = ["PROGRAM", "ROOT", "Connection", "Instance", "Members", "basic", "free_ports", "temporary", "until"]
