"""Durable writes beside other databases: `bench_replicated` and `bench_bulk`."""
