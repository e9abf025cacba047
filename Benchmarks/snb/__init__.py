"""A generated graph with many labels, and the published queries of LDBC SNB and LSQB on it: `bench_snb*` and `bench_threads`.

The data and the parameters are our own. So the results are no LDBC benchmark results, and must not be called that.
"""
