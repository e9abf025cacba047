"""A server that finds another Snowball than its indexes were built with rebuilds them."""

import os
import shutil
import subprocess

from harness import PROGRAM, Instance, until

# Stands for a release of Snowball whose rules differ: it takes the first three bytes for the stem.
OTHER_SNOWBALL = """
const unsigned char *sb_stemmer_stem(void *stemmer, const unsigned char *word, int size) { return word; }
int sb_stemmer_length(void *stemmer) { return 3; }
"""
SEARCH = "CALL db.index.fulltext.queryNodes($index, 'huizen') YIELD node RETURN count(node)"


def test_only_indexes_that_stem_by_snowball_are_rebuilt(tmp_path):
    library = str(tmp_path / "stemmer.so")
    subprocess.run(
        [shutil.which("cc") or "clang", "-shared", "-fPIC", "-xc", "-", "-o", library],
        input=OTHER_SNOWBALL,
        text=True,
        check=True,
    )
    server = Instance(PROGRAM, str(tmp_path / "server"))
    with server:
        client = server.connect()
        client.rows("UNWIND range(1, 1000) AS k CREATE (:Doc {text: 'oude huizen', title: 'huizen'})")
        client.rows("CREATE FULLTEXT INDEX plain FOR (n:Doc) ON EACH [n.title]")
        client.rows(
            "CREATE FULLTEXT INDEX dutch FOR (n:Doc) ON EACH [n.text]"
            " OPTIONS {indexConfig: {`fulltext.analyzer`: 'dutch'}}"
        )
        client.rows("CALL db.awaitIndexes()")

    other = os.environ | {"LD_PRELOAD": library}
    for environment, rebuild_count in ((None, 0), (other, 1), (other, 1), (None, 2)):
        server.environment = environment
        with server:
            client = server.connect()
            client.rows("CALL db.awaitIndexes()")
            for index in ("dutch", "plain"):
                assert client.rows(SEARCH, index=index) == [[1000]]
            until("it is in the log", lambda count=rebuild_count: server.log().count("has rebuilt") >= count)
        assert server.log().count('rebuilds the full-text index "dutch"') == rebuild_count
    assert '"plain"' not in server.log()
