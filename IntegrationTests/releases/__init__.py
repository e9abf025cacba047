"""Holds this build to what releases wrote and offered: see docs/internals/testing.md."""
