"""Damaged files end in a store that is sound, or in an error that names a file. MARTLET_FUZZ_SECONDS says for how long
each source is tried, MARTLET_SEED repeats a run."""

import os
import random
import shutil
import time

import pytest
from conftest import Import, made_with_18, published

SEED = int(os.environ.get("MARTLET_SEED") or random.randrange(1 << 30))
READ = ("neostore", "index.db", "segments_", ".cfs", ".fd", ".fnm", ".del", ".log.1", ".active", ".dump", "checkpoint")


def damaged(whole, chance):
    data, used = bytearray(whole), len(whole.rstrip(b"\0")) or 1
    if chance.random() < 0.1:
        return data[: chance.randrange(used)]
    for _ in range(chance.choice([1, 1, 2, 8])):
        place = chance.randrange(min(used, chance.choice([64, used, used])))
        flipped = bytes([data[place] ^ 1 << chance.randrange(8)])
        new = chance.choice([flipped, flipped, b"\xff" * 8, bytes(4), b"\x7f\xff\xff\xff", chance.randbytes(4)])
        data[place : place + len(new)] = new
    return data


@pytest.mark.parametrize("name", ["types", "crash", "0.A.6", "SF4.0.0", "movies-50.dump"])
def test_no_damage_ends_the_process_or_the_store(name, tmp_path):
    print("seed", SEED)
    chance = random.Random(SEED)
    source = made_with_18(name, tmp_path)[0] if name in ("types", "crash") else published(name, tmp_path)
    if source.is_file():
        source = tmp_path / shutil.copyfile(source, tmp_path / name)
    files = [
        path
        for path in sorted([source, *source.rglob("*")])
        if path.is_file() and path.stat().st_size and any(part in path.name for part in READ)
        if not path.name.endswith((".id", ".cacheprof")) and "system" not in path.parts
    ]
    end, count = time.monotonic() + float(os.environ.get("MARTLET_FUZZ_SECONDS", 1)), 0
    while time.monotonic() < end or count < 10:
        file = chance.choice(files)
        whole = file.read_bytes()
        file.write_bytes(damaged(whole, chance))
        done = Import(tmp_path, "--neo4j", source)
        if done.report:
            done.check()
        else:
            assert str(source) in done.error, (count, file)
        shutil.rmtree(done.directory)
        file.write_bytes(whole)
        count += 1
    print(count, "imports")
