"""What several benchmarks need, and the tests do not. Servers and clusters come from `harness`."""
