"""The data of bench_search. Texts are the glosses of WordNet 3.0 (Princeton University; Debian's wordnet-base)."""

import random
import re
from pathlib import Path

import numpy as np
from harness import ROOT

QUERY_COUNT = 500
# The ONNX export of sentence-transformers/all-MiniLM-L6-v2.
MODEL = "Xenova/all-MiniLM-L6-v2"


def glosses() -> list[str]:
    lines = [line for path in Path("/usr/share/wordnet").glob("data.*") for line in path.read_text().splitlines()]
    if not lines:
        raise SystemExit("WordNet is missing: run tools/prepare bench")
    found = sorted({line.split(" | ")[1].split(";")[0].strip() for line in lines if " | " in line})
    random.Random(1).shuffle(found)
    return found


def embeddings(count: int) -> np.ndarray:
    """Unit vectors of 384 dimensions, which are kept for the next run."""
    cache = Path(ROOT, ".build", f"embeddings-{count}.npy")
    if not cache.exists():
        np.save(cache, embed(glosses()[:count]))
    return np.load(cache)


def embed(texts: list[str]) -> np.ndarray:
    import onnxruntime
    from huggingface_hub import hf_hub_download
    from tokenizers import Tokenizer

    onnxruntime.disable_telemetry_events()
    options = onnxruntime.SessionOptions()
    options.intra_op_num_threads = 1
    session = onnxruntime.InferenceSession(hf_hub_download(MODEL, "onnx/model.onnx"), options)
    tokenizer = Tokenizer.from_file(hf_hub_download(MODEL, "tokenizer.json"))
    tokenizer.no_padding()
    tokens = [tokenizer.encode(text).ids for text in texts]
    lengths, vectors = np.array(list(map(len, tokens))), np.zeros((len(texts), 384), np.float32)
    for length in np.unique(lengths):
        same = np.flatnonzero(lengths == length)
        for rows in np.array_split(same, len(same) // 32 + 1):
            ids = np.array([tokens[row] for row in rows])
            inputs = {"input_ids": ids, "attention_mask": np.ones_like(ids), "token_type_ids": np.zeros_like(ids)}
            vectors[rows] = session.run(None, inputs)[0].mean(axis=1)
    return vectors / np.linalg.norm(vectors, axis=1, keepdims=True)


def mixture(count: int, dimensions: int) -> np.ndarray:
    """100 overlapping Gaussians in a subspace of 24 dimensions, with noise in all."""
    chance = np.random.default_rng(dimensions)

    def normal(*shape: int) -> np.ndarray:
        return chance.standard_normal(shape, dtype=np.float32)

    latent = normal(100, 24)[chance.integers(100, size=count)] + normal(count, 24)
    return latent @ normal(24, dimensions) + normal(count, dimensions)


def nearest(vectors: np.ndarray, queries: np.ndarray) -> list[set[int]]:
    lengths = np.einsum("ij,ij->i", vectors, vectors)
    rows = (row for part in np.array_split(queries, 10) for row in lengths - 2 * part @ vectors.T)
    return [set(np.argpartition(row, 10)[:10].tolist()) for row in rows]


def texts_and_queries(count: int) -> tuple[list[str], list[str]]:
    """A text is two glosses. A query is two words of one text, so frequent words are asked for often."""
    chance = random.Random(2)
    parts = [" ".join(re.findall("[a-z]+", gloss.lower())) for gloss in glosses()]
    texts = [" ".join(chance.choices(parts, k=2)) for _ in range(count)]
    words = (sorted(set(text.split())) for text in chance.sample(texts, QUERY_COUNT))
    return texts, [" ".join(chance.sample(some, 2)) for some in words if len(some) > 1]
