#!/usr/bin/env python3
"""Generates a directed social graph that resembles Pokec. The same options give the same bytes. Needs numpy.

users.csv      id,name,age,gender,region; the ids are 1 to N
friends.csv    src,dst; without loops or duplicates
csr.bin        as uint32: N, M, N + 1 offsets, M targets in the order of their sources; a node is its id minus 1
nodes.bin      as uint8: the age of each node
manifest.json  counts, statistics of the degrees, and checksums
"""

import argparse
import hashlib
import json
from pathlib import Path

import numpy as np

FIRST_NAMES = (
    "Adam Anna Boris Cyril Dana Emil Eva Filip Greta Hana Igor Ivan Jana Jozef Karol Katka Lenka Lucia "
    "Marek Maria Milan Nina Oto Pavol Petra Roman Sara Simon Tomas Tibor Vera Viera Zita Zoran"
).split()
LAST_NAMES = (
    "Adamec Balaz Cerny Duris Fiala Gajdos Horvath Ivanov Jelinek Kovac Lukac Molnar Novak Oravec Polak "
    "Rusnak Svoboda Toth Urban Varga Weiss Zeman"
).split()
LINES_AT_ONCE = 1 << 20


class Generator:
    """A set of friendships is a sorted array with `source * user_count + target` for each.

    In the end about 59 % of them are mutual (54 % in Pokec), and a third close a triangle.
    """

    def __init__(self, seed: int, user_count: int, edge_count: int) -> None:
        self.seed = seed
        self.user_count = user_count
        self.edge_count = edge_count
        self.region_count = max(8, min(187, user_count // 500))
        # Regions differ in size, and most users are young.
        self.regions = (self.region_count * self.uniform(20, user_count) ** 2).astype(np.int64)
        self.ages = (14 + np.floor(60 * self.uniform(21, user_count) ** 2.2)).astype(np.int64)

    def uniform(self, stream: int, count: int) -> np.ndarray:
        """Each use has a stream of its own. Only raw doubles are drawn, so numpy's distributions do not matter."""
        return np.random.Generator(np.random.PCG64([self.seed, stream])).random(count)

    def below(self, limit: int, stream: int, count: int) -> np.ndarray:
        return (self.uniform(stream, count) * limit).astype(np.int64)

    def shuffled(self, stream: int, count: int) -> np.ndarray:
        return np.argsort(self.uniform(stream, count), kind="stable")

    def user_lines(self) -> list[str]:
        count = self.user_count
        genders = np.where(self.uniform(22, count) < 0.49, "man", "woman")
        first_names = self.below(len(FIRST_NAMES), 23, count)
        last_names = self.below(len(LAST_NAMES), 24, count)
        lines = []
        for node in range(count):
            name = f"{FIRST_NAMES[first_names[node]]} {LAST_NAMES[last_names[node]]} {node + 1}"
            lines.append(f"{node + 1},{name},{self.ages[node]},{genders[node]},region-{self.regions[node]:03d}\n")
        return lines

    def degrees(self, total: int) -> np.ndarray:
        """Out-degrees with a Pareto tail. The largest in Pokec is 8,763."""
        largest = min(9000, self.user_count / 30)
        degrees = (1.0 - self.uniform(1, self.user_count)) ** (-1.0 / 1.45) - 1.0
        degrees = np.minimum(degrees, largest * 0.02)
        degrees = degrees / degrees.mean() * (total / self.user_count)
        degrees = np.minimum(degrees, largest)
        return np.floor(degrees * 1.06 + self.uniform(2, self.user_count)).astype(np.int64)

    def encode(self, sources: np.ndarray, targets: np.ndarray, is_mutual: np.ndarray) -> np.ndarray:
        """Friendships in no order, without loops."""
        is_kept = sources != targets
        forward = sources * self.user_count + targets
        backward = targets * self.user_count + sources
        return np.concatenate([forward[is_kept], backward[is_kept & is_mutual]])

    def first_friendships(self) -> np.ndarray:
        """40 % stay within their region, and the others prefer popular users."""
        user_count = self.user_count
        degrees = self.degrees(int(self.edge_count / 1.35 * 0.62))
        sources = np.repeat(np.arange(user_count, dtype=np.int64), degrees)
        draws = self.uniform(4, len(sources))

        by_popularity = self.shuffled(3, user_count)
        ranks = (user_count * draws**2.2).astype(np.int64)
        popular = by_popularity[np.minimum(ranks, user_count - 1)]

        by_region = np.argsort(self.regions, kind="stable")
        region_starts = np.searchsorted(self.regions[by_region], np.arange(self.regions.max() + 2))
        starts = region_starts[self.regions[sources]]
        ends = region_starts[self.regions[sources] + 1]
        positions = starts + ((ends - starts) * draws**1.5).astype(np.int64)
        local = by_region[np.minimum(positions, ends - 1)]

        targets = np.where(self.uniform(5, len(sources)) < 0.40, local, popular)
        is_mutual = self.uniform(6, len(sources)) < 0.40
        return np.unique(self.encode(sources, targets, is_mutual))

    def close_triangles(self, edges: np.ndarray, stream: int, share_of_missing: float) -> np.ndarray:
        """Users befriend friends of their friends."""
        sources, targets = np.divmod(edges, self.user_count)
        offsets = np.searchsorted(sources, np.arange(self.user_count + 1))
        degrees = np.diff(offsets)
        count = int((self.edge_count - len(edges)) * share_of_missing / 1.30)
        chosen = self.below(len(edges), stream, count)
        leads_on = degrees[targets[chosen]] > 0
        chosen = chosen[leads_on]
        draws = self.uniform(stream + 1, count)[leads_on]
        is_mutual = self.uniform(stream + 2, count)[leads_on] < 0.45
        middles = targets[chosen]
        ends = targets[offsets[middles] + (draws**1.3 * degrees[middles]).astype(np.int64)]
        return np.unique(np.concatenate([edges, self.encode(sources[chosen], ends, is_mutual)]))

    def fit_count(self, edges: np.ndarray) -> np.ndarray:
        """Drops random friendships, or adds uniform ones."""
        if len(edges) > self.edge_count:
            kept = self.shuffled(7, len(edges))[: self.edge_count]
            return np.sort(edges[kept])
        stream = 8
        while len(edges) < self.edge_count:
            missing_count = self.edge_count - len(edges)
            sources = self.below(self.user_count, stream, missing_count + 1000)
            targets = self.below(self.user_count, stream + 1, missing_count + 1000)
            candidates = (sources * self.user_count + targets)[sources != targets]
            new = np.setdiff1d(candidates, edges)
            taken = self.shuffled(stream + 2, len(new))[:missing_count]
            edges = np.sort(np.concatenate([edges, new[taken]]))
            stream += 3
        return edges

    def friendships(self) -> tuple[np.ndarray, np.ndarray]:
        """Sources and targets."""
        edges = self.first_friendships()
        edges = self.close_triangles(edges, stream=50, share_of_missing=0.5)
        edges = self.close_triangles(edges, stream=60, share_of_missing=1.0)
        return np.divmod(self.fit_count(edges), self.user_count)


def write_friends(path: Path, sources: np.ndarray, targets: np.ndarray) -> None:
    with open(path, "w") as file:
        file.write("src,dst\n")
        for start in range(0, len(sources), LINES_AT_ONCE):
            part = slice(start, start + LINES_AT_ONCE)
            pairs = zip((sources[part] + 1).tolist(), (targets[part] + 1).tolist())
            file.write("".join(f"{source},{target}\n" for source, target in pairs))


def write_csr(path: Path, user_count: int, sources: np.ndarray, targets: np.ndarray) -> None:
    offsets = np.cumsum(np.bincount(sources, minlength=user_count))
    with open(path, "wb") as file:
        for part in ([user_count, len(sources)], [0], offsets, targets):
            np.asarray(part, dtype=np.uint32).tofile(file)


def percentiles(values: np.ndarray) -> list[int]:
    return [int(value) for value in np.percentile(values, [0, 25, 50, 75, 90, 99, 99.9, 100])]


def manifest(directory: Path, generator: Generator, sources: np.ndarray, targets: np.ndarray) -> dict[str, object]:
    user_count = generator.user_count
    out_degrees = np.bincount(sources, minlength=user_count)
    in_degrees = np.bincount(targets, minlength=user_count)
    is_mutual = np.isin(targets * user_count + sources, sources * user_count + targets, assume_unique=True)
    tables = ["users.csv", "friends.csv"]
    return {
        "users": user_count,
        "edges": len(sources),
        "seed": generator.seed,
        "regions": generator.region_count,
        "reciprocity": round(float(is_mutual.mean()), 4),
        "out_degree_p0_25_50_75_90_99_999_100": percentiles(out_degrees),
        "in_degree_p0_25_50_75_90_99_999_100": percentiles(in_degrees),
        "mean_sq_out_degree": float((out_degrees.astype(float) ** 2).mean()),
        "bytes": {name: (directory / name).stat().st_size for name in [*tables, "csr.bin"]},
        "sha256": {name: hashlib.sha256((directory / name).read_bytes()).hexdigest() for name in tables},
    }


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("directory", type=Path)
    parser.add_argument("--users", type=int, default=100_000)
    parser.add_argument("--edges", type=int, default=1_800_000)
    parser.add_argument("--seed", type=int, default=20251121)
    options = parser.parse_args()
    directory = options.directory
    directory.mkdir(parents=True, exist_ok=True)

    generator = Generator(options.seed, options.users, options.edges)
    (directory / "users.csv").write_text("id,name,age,gender,region\n" + "".join(generator.user_lines()))
    sources, targets = generator.friendships()
    write_friends(directory / "friends.csv", sources, targets)
    write_csr(directory / "csr.bin", options.users, sources, targets)
    generator.ages.astype(np.uint8).tofile(directory / "nodes.bin")
    description = json.dumps(manifest(directory, generator, sources, targets), indent=1)
    (directory / "manifest.json").write_text(description)
    print(description)


if __name__ == "__main__":
    main()
