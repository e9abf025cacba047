"""The social graph of `bench`, `bench_storage` and `bench_cypher`. Its scripts also run by themselves."""
