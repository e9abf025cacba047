"""The graph that Benchmarks/bench_questions asks about: people who befriend each other, as CSV files.

Person: id from 1, name (some share one), age, gender, region, joined (a day's number), score (a tenth of them has none).
F, from person to person: since (a year), w (a weight from 0 to 1). Nobody befriends the same person twice, or themselves.
"""

import itertools
import os
import random

FIRST = (
    "Adam Anna Boris Dana Emil Eva Greta Hana Igor Jana Karol Lucia Marek Nina Oto Petra Roman Sara Tomas Vera".split()
)
LAST = "Adamec Cerny Duris Fiala Horvath Jelinek Kovac Lukac Molnar Novak Oravec Polak Svoboda Toth Urban Zeman".split()
PERSON = ("id", "name", "age", "gender", "region", "joined", "score")
FRIENDSHIP = ("src", "dst", "since", "w")


def make(directory, people, friendships):
    """Writes people.csv and friends.csv, the same ones for the same numbers."""
    chance = random.Random(people * 31 + friendships)
    regions = max(8, min(187, people // 500))
    with open(os.path.join(directory, "people.csv"), "w") as out:
        out.write(",".join(PERSON) + "\n")
        for person in range(1, people + 1):
            name = f"{chance.choice(FIRST)} {chance.choice(LAST)} {chance.randrange(people // 20 + 1)}"
            age, region = 14 + int(60 * chance.random() ** 2.2), int(regions * chance.random() ** 2)
            gender = "man" if chance.random() < 0.49 else "woman"
            score = round(chance.random() * 100, 3) if chance.random() < 0.9 else ""
            out.write(f"{person},{name},{age},{gender},region-{region:03d},{chance.randrange(3650)},{score}\n")
    # Degrees have a long tail, some people are far more popular than others, and a third of the friendships are returned.
    weights = list(itertools.accumulate(min((1 - chance.random()) ** (-1 / 1.45) - 1, 50) for _ in range(people)))
    popularity = list(range(1, people + 1))
    chance.shuffle(popularity)
    pairs = set()
    while len(pairs) < friendships:
        for person in chance.choices(range(1, people + 1), cum_weights=weights, k=friendships - len(pairs) + 99):
            friend = popularity[int(people * chance.random() ** 2.2)]
            if friend != person:
                pairs.add((person, friend))
                if chance.random() < 0.5 and len(pairs) < friendships:
                    pairs.add((friend, person))
            if len(pairs) == friendships:
                break
    with open(os.path.join(directory, "friends.csv"), "w") as out:
        out.write(",".join(FRIENDSHIP) + "\n")
        for person, friend in sorted(pairs):
            out.write(f"{person},{friend},{2005 + int(20 * chance.random() ** 0.7)},{round(chance.random(), 3)}\n")
