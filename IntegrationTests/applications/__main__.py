"""Runs published tools of Neo4j's world, and what the Datashare application asks for, against servers of this build.

    IntegrationTests/run applications [--program PATH] [--all] [--cluster] [--isolated] [SUITE ...]

| suite | is |
| --- | --- |
| tools | neo4j-cli, two MCP servers, langchain-neo4j, neo4j-viz, yFiles: IntegrationTests/applications/neo4j_tools |
| llama-index | llama-index-graph-stores-neo4j: the same folder |
| datashare | the statements of the Datashare application, through its version of the driver: IntegrationTests/applications/datashare |
| datashare-projects | those, and its published code for projects and tasks, on a server that calls itself enterprise: each project has a database |
| neomodel, graphio, cartography, langchain-neo4j, neo4j-graphrag, graphiti-core, mcp-neo4j-memory | their own suites |
| neontology, nodestream, retrieval (mem0, LightRAG), cognee, graphdatascience | their interfaces, with fake models: IntegrationTests/applications/frameworks |

Without a name the quick ones run. SUITE-exceptions.txt names tests that cannot pass, and why. The tools come
from the package index, as of one day. They reach the server of the run and nothing else: who
tries to is a failure. Prints one line per suite, and at last `tools: N passed, M failed`; exits with the number that
failed, at most 100.
"""

import argparse
import fcntl
import glob
import os
import re
import socket
import struct
import subprocess
import sys
import tarfile
import tempfile
import threading

from harness import PROGRAM, ROOT, Instance, Members, temporary
from harness.environments import GROUPS, LARGE, installer, python_for

TESTS = os.path.dirname(os.path.abspath(__file__))
PLACE = os.path.join(ROOT, ".build", "neo4j_tools")
NEW, OLD = "applications", "applications-driver-5"
SUITES = {
    "tools": (
        NEW,
        [os.path.join("neo4j_tools", f"test_{name}.py") for name in ("neo4j_cli", "mcp", "langchain", "pictures")],
    ),
    "llama-index": (OLD, [os.path.join("neo4j_tools", "test_llama_index.py")]),
    "datashare": (OLD, ["datashare"]),
    "datashare-projects": ("datashare", ["datashare_projects"]),
    "neomodel": (NEW, []),
    "neontology": ("mappers", ["frameworks/test_neontology.py"]),
    "nodestream": ("nodestream", ["frameworks/test_nodestream.py"]),
    "retrieval": ("retrieval", ["frameworks/test_mem0.py", "frameworks/test_lightrag.py"]),
    "cognee": ("cognee", ["frameworks/test_cognee.py"]),
    "graphdatascience": ("graphdatascience", ["frameworks/test_graphdatascience.py"]),
    "graphio": ("graphio", ["test"]),
    # The server takes any password, and no test may connect to another port.
    "langchain-neo4j": (
        "graphrag",
        ["tests/integration_tests", "--override-ini=addopts=", "-k", "not invalid_credentials and not invalid_url"],
    ),
    "neo4j-graphrag": (
        "graphrag",
        ["tests/e2e", *(f"--ignore-glob=*{db}*" for db in ("weaviate", "qdrant", "pinecone"))],
    ),
    "graphiti-core": ("memory", [f"tests/test_{name}.py" for name in ("node_int", "edge_int", "graphiti_mock")]),
    "mcp-neo4j-memory": ("memory", ["--noconftest", "tests/integration/test_neo4j_memory_IT.py"]),
    # Two files cannot be imported with the current Azure and Kubernetes packages.
    "cartography": (
        "cartography",
        [
            "tests/integration",
            "--override-ini=addopts=",
            "--ignore-glob=*/azure/test_deferred_cleanup.py",
            "--ignore-glob=*/kubernetes/test_storage.py",
        ],
    ),
}
OWN_SUITES = {
    "neomodel",
    "graphio",
    "cartography",
    "langchain-neo4j",
    "neo4j-graphrag",
    "graphiti-core",
    "mcp-neo4j-memory",
}
VARIABLES = {
    "NEO4J_URL": "bolt://localhost:7687",
    "GRAPHIO_TEST_TARGETS": '[{"name": "martlet", "uri": "bolt://localhost:7687", "user": "neo4j", "password": "x"}]',
    "AWS_EC2_METADATA_DISABLED": "true",
    "LITELLM_LOCAL_MODEL_COST_MAP": "true",
    "DISABLE_FALKORDB": "1",
    "GRAPHITI_TELEMETRY_ENABLED": "false",
    "MEM0_TELEMETRY": "false",
    "TELEMETRY_DISABLED": "1",
}


def source(suite):
    """The folder of a package's source, whose tests are not in the installed package."""
    package = next(package for package in GROUPS[SUITES[suite][0]] if package.startswith(suite + "="))
    place = os.path.join(PLACE, package.replace("-", "_").replace("==", "-"))
    if not os.path.exists(place):
        pip = [installer(), "-m", "pip"]
        words = ["download", "-q", "--no-deps", "--no-binary", suite, "-d", PLACE, package]
        subprocess.run([*pip, *words], check=True)
        with tarfile.open(glob.glob(place + ".tar.gz")[0]) as archive:
            for member in archive:
                # In a user namespace, root cannot write the files of other users.
                member.uid, member.gid, member.uname, member.gname = os.getuid(), os.getgid(), "", ""
            archive.extractall(PLACE)
        # Some of neomodel's tests write there.
        os.makedirs(os.path.join(place, "test", "data"), exist_ok=True)
    return place


class Strangers:
    """Whom the tools try to reach besides the server: a proxy that lets nobody through, and a file for those that ask none."""

    def __init__(self):
        self.file = tempfile.NamedTemporaryFile("r", prefix="martlet-strangers.")
        self.proxy = socket.create_server(("127.0.0.1", 0))
        threading.Thread(target=self.listen, daemon=True).start()

    def listen(self):
        while True:
            connection, _ = self.proxy.accept()
            with connection, open(self.file.name, "a") as file:
                file.write(connection.makefile("rb").readline().decode(errors="replace").strip() + "\n")

    def variables(self):
        url = "http://{}:{}".format(*self.proxy.getsockname())
        return {
            "MARTLET_STRANGERS": self.file.name,
            "HTTP_PROXY": url,
            "HTTPS_PROXY": url,
            "NO_PROXY": "127.0.0.1,localhost",
        }

    def found(self):
        """What has been tried since the last call."""
        return sorted(set(self.file.read().splitlines()))


def exceptions(suite):
    path = os.path.join(TESTS, suite + "-exceptions.txt")
    if not os.path.exists(path):
        return set()
    with open(path) as file:
        return {line.split()[0] for line in file if line.strip() and not line.startswith("#")}


def test(suite, program, strangers, is_cluster):
    group, tests = SUITES[suite]
    python = python_for(group)
    folder, allowed, plugins = source(suite) if suite in OWN_SUITES else TESTS, exceptions(suite), []
    if suite == "neomodel":
        # The tests of its asynchronous half are made of those of the other one.
        tests = ["test/sync_", *sorted(glob.glob(os.path.join(folder, "test", "test_*")))]
        plugins = ["-p", "neomodel_suite"]
    home = tempfile.TemporaryDirectory(prefix="martlet-tools.")
    environment = {
        **os.environ,
        **strangers.variables(),
        **(VARIABLES if group in LARGE else {}),
        "MARTLET_LAST": "\n".join(allowed),
        "NEO4J_BOLT_URL": "bolt://neo4j:foobarbaz@localhost:7687",
        "PATH": os.path.dirname(python) + os.pathsep + os.environ["PATH"],
        "PYTHONPATH": os.pathsep.join([os.path.join(TESTS, "neo4j_tools", "only_this_server"), TESTS]),
        "HOME": home.name,
        "XDG_CONFIG_HOME": home.name,
        "DO_NOT_TRACK": "1",
        "NEO4J_CLI_NO_UPDATE_NAG": "1",
        "NEO4J_MCP_TELEMETRY": "false",
        "LANGSMITH_TRACING": "false",
    }
    words = [
        python,
        "-m",
        "pytest",
        "-q",
        "-rfEp",
        "--tb=short",
        "-p",
        "no:cacheprovider",
        "--no-header",
        "--disable-warnings",
        *plugins,
        *tests,
    ]
    # The tools may reach one address only.
    settings = {"dbms.routing.default_router": "SERVER"} if is_cluster else {}
    if is_cluster:
        # So some of the databases that they create are not at the member that they reach.
        settings["initial.dbms.default_primaries_count"] = "1"
    if suite == "datashare-projects":
        settings["martlet.edition"] = "enterprise"
    with home, temporary(Members if is_cluster else Instance, settings, program=program) as server:
        environment["MARTLET_BOLT"] = (server.slave() if is_cluster else server).bolt_address
        outcome = subprocess.run(
            words, capture_output=True, text=True, timeout=7200 if group in LARGE else 1500, cwd=folder, env=environment
        )
    counts = {word: int(count) for count, word in re.findall(r"(\d+) (passed|failed|error)", outcome.stdout)}
    failed = set(re.findall(r"^(?:FAILED|ERROR) (\S+)", outcome.stdout, re.M))
    broken = sorted(failed - allowed)
    for name in sorted(allowed & set(re.findall(r"^PASSED (\S+)", outcome.stdout, re.M))):
        print(f"{suite}: {name} passes, and need be no exception")
    if broken or not counts.get("passed"):
        print(outcome.stdout[-20000:] + outcome.stderr[-2000:])
        broken = broken or ["everything"]
    broken += [f"reaches for {stranger}" for stranger in strangers.found()]
    for name in broken:
        print(f"{suite}: {name}")
    print(f"{suite}: {counts.get('passed', 0)} pass, {len(broken)} fail", flush=True)
    return counts.get("passed", 0), len(broken)


def isolate(suites):
    """Downloads what the suites need, and restarts this script in a network namespace that has only loopback."""
    if "MARTLET_ISOLATED" in os.environ:
        set_flags, up = 0x8914, 1
        with socket.socket() as control:
            fcntl.ioctl(control, set_flags, struct.pack("16sH22x", b"lo", up))
        return
    for suite in suites:
        python_for(SUITES[suite][0])
        if suite in OWN_SUITES:
            source(suite)
    os.execvpe("unshare", ["unshare", "-rn", sys.executable, *sys.argv], os.environ | {"MARTLET_ISOLATED": "1"})


def main():
    parser = argparse.ArgumentParser(description=__doc__.split("\n")[0])
    parser.add_argument("--program", default=PROGRAM)
    parser.add_argument("suites", nargs="*", choices=[*SUITES, []], default=[])
    parser.add_argument("--all", action="store_true", help="the large suites too")
    parser.add_argument("--cluster", action="store_true", help="against a slave of three members")
    parser.add_argument("--isolated", action="store_true", help="in a network namespace")
    options = parser.parse_args()
    suites = options.suites or [name for name, (group, _) in SUITES.items() if options.all or group not in LARGE]
    if options.isolated:
        isolate(suites)
    strangers = Strangers()
    outcomes = [test(suite, os.path.abspath(options.program), strangers, options.cluster) for suite in suites]
    passed, failed = (sum(counts) for counts in zip(*outcomes))
    print(f"tools: {passed} passed, {failed} failed")
    return min(100, failed)


if __name__ == "__main__":
    sys.exit(main())
