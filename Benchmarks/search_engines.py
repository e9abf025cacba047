"""The engines of bench_search. Each builds a durable index on one thread; the HNSW ones with M = 16 and efConstruction = 100."""

import json
import os
import subprocess
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

import faiss
import hnswlib
import numpy as np
import tantivy
from usearch.index import Index

# Takes ef, and gives the seconds for all queries and their hits.
Search = Callable[[int], tuple[float, list[list[int]]]]


def timed(run: Callable[[int], list[list[int]]]) -> Search:
    def search(ef: int) -> tuple[float, list[list[int]]]:
        start = time.process_time()
        hits = run(ef)
        return time.process_time() - start, hits

    return search


def save(write: Callable[[str], object], directory: Path) -> None:
    write(str(directory / "peer"))
    with open(directory / "peer") as file:
        os.fsync(file)


def with_hnswlib(vectors: np.ndarray, queries: np.ndarray, directory: Path) -> Search:
    index = hnswlib.Index("l2", vectors.shape[1])
    index.init_index(len(vectors), M=16, ef_construction=100)
    index.add_items(vectors, num_threads=1)
    save(index.save_index, directory)
    return timed(lambda ef: index.set_ef(ef) or index.knn_query(queries, 10, num_threads=1)[0].tolist())


def with_faiss(vectors: np.ndarray, queries: np.ndarray, directory: Path) -> Search:
    faiss.omp_set_num_threads(1)
    index = faiss.IndexHNSWFlat(vectors.shape[1], 16)
    index.hnsw.efConstruction = 100
    index.add(vectors)
    save(lambda path: faiss.write_index(index, path), directory)
    return timed(lambda ef: index.search(queries, 10, params=faiss.SearchParametersHNSW(efSearch=ef))[1].tolist())


def with_ivfpq(vectors: np.ndarray, queries: np.ndarray, directory: Path) -> Search:
    """faiss's IVF-PQ with fast scan. It ranks the best 50 again by their floats. `ef` is the number of lists that it reads."""
    faiss.omp_set_num_threads(1)
    count, dimensions = vectors.shape
    list_count = round(count**0.5)
    index = faiss.index_factory(dimensions, f"IVF{list_count},PQ{dimensions // 2}x4fs,RFlat")
    index.k_factor = 5
    index.train(vectors[: 50 * list_count])
    index.add(vectors)
    save(lambda path: faiss.write_index(index, path), directory)

    def run(ef: int) -> list[list[int]]:
        faiss.extract_index_ivf(index).nprobe = ef
        return index.search(queries, 10)[1].tolist()

    return timed(run)


def with_usearch(vectors: np.ndarray, queries: np.ndarray, directory: Path) -> Search:
    index = Index(ndim=vectors.shape[1], metric="l2sq", connectivity=16, expansion_add=100)
    index.add(np.arange(len(vectors)), vectors, threads=1)
    save(index.save, directory)

    def run(ef: int) -> list[list[int]]:
        index.expansion_search = ef
        return index.search(queries, 10, threads=1).keys.tolist()

    return timed(run)


def with_tantivy(texts: list[str], queries: list[str], directory: Path) -> Search:
    (directory / "tantivy").mkdir()
    index = tantivy.Index(tantivy.SchemaBuilder().add_text_field("value").build(), str(directory / "tantivy"))
    # Enough memory for one segment, so that the number of a document is its line.
    writer = index.writer(1 << 30, 1)
    for text in texts:
        writer.add_document(tantivy.Document(value=text))
    writer.commit()
    writer.wait_merging_threads()
    index.reload()
    searcher = index.searcher()

    def top(query: str) -> list[int]:
        return [
            address.doc for _, address in searcher.search(index.parse_query(query, ["value"]), 10, count=False).hits
        ]

    return timed(lambda _: list(map(top, queries)))


@contextmanager
def with_martlet(program: str, directory: Path, dimensions: int) -> Iterator[tuple[dict[str, float], Search]]:
    """Loads the files `data` and `queries`: floats, or lines for 0 dimensions. Also gives the times of the build."""
    words = [program, "search", str(directory), str(dimensions)]
    with subprocess.Popen(words, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
        responses = map(json.loads, process.stdout or ())

        def search(ef: int) -> tuple[float, list[list[int]]]:
            print(ef, file=process.stdin, flush=True)
            return next(responses)

        yield next(responses), search
