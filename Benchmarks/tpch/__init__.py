"""The questions of TPC-H, as Cypher on a graph of its schema: `bench_tpch`.

The workload is derived from TPC-H, but follows none of its rules for a run. So the results are no TPC-H results, and must not be
called that or compared with them.
"""
