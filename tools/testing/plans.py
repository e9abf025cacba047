"""Which groups each mode of tools/test runs, and which of them may share the machine."""

from .groups import ROOT, Group
from .runner import Stage

LAYERS = {path.parent.name.lower(): path.parent.name for path in sorted(ROOT.glob("Tests/*/*Tests"))}

SIMULATION = "SimulationTests|LostStateModelTests"
BASIC_SIMULATION: str = r"^SimulationTests\.(Schedule|Script|Transcript)Tests/|^StandbyTests\.\w+SimulationTests/"
# The suites of the query engine that take longest, with random queries or large values.
DRAWN_QUERIES: str = (
    r"^QueryEngineTests\.(QuantifiedPath|Rewording|LargeRow|Vector|Options|Randomised|BulkWriting|WholeGraph|Spilling"
    r"|TypeCheck|DependentJoin|Loop|ColumnWrite|LargeArgument|Tally|Join|Paging)Tests/"
)
# Swift Testing waits for the process of an exit test for ever if another test has left a child that has ended.
EXIT_TEST = "aPeerThatDoesNotReadCostsNoMoreThanItsQueue"
# End-to-end suites that mostly wait and assert no latency.
PATIENT = "EndToEndTests.*(BackupFailure|BranchedData|Container|CoordinatorWatch|Namesake|OnlineBackup|Rejoin|SecuredCluster|Upsert)Tests"
# With hundreds under way at once, a test waits seconds for a thread, and misses the times that it measures.
FEW_AT_ONCE = {"SWT_EXPERIMENTAL_MAXIMUM_PARALLELIZATION_WIDTH": "12"}
# `soak` has the random runs at full length.
SHORT = {"MARTLET_RUN_SECONDS": "4", "MARTLET_FUZZED_REQUESTS": "30000", "MARTLET_SCHEDULES": "200"}
MANY_PRIVILEGES: dict[str, str] = {"MARTLET_RESTRICTED_GRAPHS": "5000", "MARTLET_RESTRICTED_COPIES": "100"}
# Only `soak` runs these, which take a minute or more each.
LONG_OVERLOAD: str = (
    "test_large_store or test_keys_that_a_label or test_no_size or test_privileges or passes_requests_on"
    " or test_drawn_shapes or test_crash_loops or test_overflow_disks or test_migration"
    " or test_busy_databases_stay or test_a_backlog or test_drawn_tools or test_extreme_shapes and not hub-ulimit"
)
LONG_OPERATION: str = "test_a_consumer_that_is_killed or test_a_range_that_is_larger or test_a_label_brings_much_text"
# And these, which test other tests: each breaks the product on purpose, and expects that to be noticed.
TESTS_OF_TESTS: str = (
    "noCheckCanBeLeftOut|chanceFindsAReconciler|oneIDForTwoDisksDoesHarm|countingWithoutAStateDoesHarm"
    "|brokenRuleIsCaught|standingFaultsCatchABrokenRule|aVoteThatWasForgottenDoesHarm"
)
# And these, which do one thing very many times.
MANY_REPETITIONS: str = "aLockIsListedWhileItMoves|otherSettingsGiveTheSameHistory|handshakesLeaveNoMemoryBehind"
# And these, which repeat a test of `everything` with another target or at greater length.
LONG_BACKUPS: str = "test_a_hundred_moments"
LONG_STANDBYS = (
    "test_drill or test_rare or test_interrupted_switches or test_a_member_that_was_ahead or test_members_come_and_go"
    " or test_upgrades or (test_a_primary_that_was_cut_off and not servers and not clusters)"
)
LONG_TRANSACTIONS: str = "test_sixteen_clients and None-200 or test_batches_with_retry and 19"
LONG_FOLLOWING: str = "kills_of_the_master and 5.26"
LONG_DATABASES: str = "test_rare or test_the_same_with_etcd"
# A browser takes much processor time. `everything` has the rest of the page.
LONG_WEB: str = "test_editor or test_graph or test_overview"
# `soak` leaves these out of its second pass, which has another seed and limit.
FIXED_OVERLOAD: str = (
    "test_large_store or test_extreme_shapes or test_crash_loops or test_overflow_disks or test_migration"
)


def swift(name: str, *arguments: str, variables: dict[str, str] = SHORT) -> Group:
    # Not through `swift test`, of which only one can run at a time. Without stdbuf, a crash loses the output.
    program = f"{ROOT}/.build/release/MartletPackageTests.xctest"
    return Group(name, ["stdbuf", "-oL", program, "--testing-library", "swift-testing", *arguments], variables)


RECORDINGS_THAT_NEED_MODE: list[str] = [
    *["clauses-writ*", "clauses-25", "cypher25-functions", "schema-*", "values-habits", "values-syntax"],
    *["java-*", "javascript-habits", "http", "bolt"],
    *["apoc-import", "apoc-path", "apoc-refactor", "apoc-write", "gds-centrality", "search-syntax"],
]


def suite(name: str, *arguments: str, **variables: str) -> Group:
    return Group(name, ["IntegrationTests/run", name, *arguments], variables)


def step(name: str, command: str, **variables: str) -> Group:
    return Group(name, ["sh", "-c", command], variables, has_tests=False)


def build() -> list[Stage]:
    prepare = step("prepare", "tools/prepare test && IntegrationTests/run --prepare")
    return [
        Stage([step("libraries", "tools/prepare build")]),
        Stage([step("build", "tools/build --tests"), prepare], width=2, background=[Group("lint", ["tools/lint"])]),
    ]


def serial(name: str, wanted: str, *, without: str = "", **variables: str) -> Group:
    """One test at a time. Side by side, those that compute hold every thread of the pool and starve those that wait."""
    skipped = "|".join(filter(None, [without, TESTS_OF_TESTS, MANY_REPETITIONS]))
    arguments = ["--filter", wanted, "--skip", skipped, "--no-parallel"]
    return swift(name, *arguments, variables=SHORT | variables)


def modules_of(*layers: str) -> str:
    """A pattern for all tests of these layers."""
    names = [path.name for layer in layers for path in sorted(ROOT.glob(f"Tests/{layer}/*Tests"))]
    return rf"^({'|'.join(names)})\."


def everything() -> list[Stage]:
    """After the build, the time is nearly all processor time. So each stage is planned to keep two cores busy."""
    return [*build(), *core(), further_features(), under_load()]


def core() -> list[Stage]:
    """What runs on every machine: most Swift tests of each layer, recorded answers, the matrix, a cluster under faults."""
    # These only compute, and take what the faults leave. Those depend on the timeouts of their clusters.
    computing = [
        serial("storage", r"^StorageTests\."),
        serial("queries", r"^Query\w+Tests\.", without=DRAWN_QUERIES),
        serial("simulation", BASIC_SIMULATION),
        serial("engine", modules_of("Engine"), without=r"^(Query\w+Tests|StorageTests)\."),
        suite("answers"),
        suite("conformance", "manual-cypher", "manual-rest", "tck-bolt", "cypher5", "gds"),
    ]
    # A layer that is not named above lands here. Server takes longest.
    other_layers = [
        serial(name.lower() + "-layer", modules_of(name), without=f"{SIMULATION}|{EXIT_TEST}", MARTLET_INVARIANTS="1")
        for name in sorted(set(LAYERS.values()) - {"Engine", "EndToEnd"}, reverse=True)
    ]
    waiting = [
        *other_layers,
        *map(suite, ["matrix", "tooling"]),
        swift("exit", "--filter", EXIT_TEST),
        Group("reference", ["tools/generate/docs", "--check"]),
    ]
    return [Stage([suite("faults", "ci")], background=computing, background_width=2), Stage(waiting, width=5)]


def further_features() -> Stage:
    """These mostly wait for their servers. The longest first."""
    groups = [
        suite("databases", "-k", f"not ({LONG_DATABASES})"),
        suite("releases", "--brief"),
        suite("operation", "-k", f"not ({LONG_OPERATION})"),
        suite("python", "-k", "not test_drawn_shapes"),
        serial("end-to-end", PATIENT),
        suite("backups", "-k", f"not ({LONG_BACKUPS})"),
        suite("web", "-k", f"not ({LONG_WEB})"),
        suite("deployment", "-k", "not test_an_upgrade"),
        suite("transactions", "-k", f"not ({LONG_TRANSACTIONS})"),
        suite("manual"),
        Group("following", ["IntegrationTests/run", "from_neo4j", "-k", f"test_following and not ({LONG_FOLLOWING})"]),
        suite("access", "-k", "not (test_described or test_random_roles)"),
        *map(suite, ["logins", "neo4j_5", "kubernetes", "algorithms", "shell", "drivers"]),
        suite("standby", "-k", f"not ({LONG_STANDBYS})"),
        suite("library"),
    ]
    return Stage(groups, width=5, relative_time=0.4)


def under_load() -> Stage:
    # These depend on the timeouts of their clusters, so nothing else runs at their priority.
    timed = [
        serial("end-to-end-timed", modules_of("EndToEnd"), without=PATIENT),
        suite("overload", "-k", f"not ({LONG_OVERLOAD})"),
    ]
    # These only compute, and take what the timed ones leave.
    computing = [
        serial("further-simulation", SIMULATION, without=BASIC_SIMULATION),
        serial("drawn-queries", DRAWN_QUERIES),
        suite("applications"),
        Group("answers-in-mode", ["IntegrationTests/run", "answers", "--in-mode", *RECORDINGS_THAT_NEED_MODE]),
        suite("from_neo4j", "-k", "not test_following"),
        suite("rest_clients", "neo4jrestclient", "bulbs"),
    ]
    return Stage(timed, background=computing, background_width=2, relative_time=0.45)


def soak() -> list[Stage]:
    suites = ["SimulationTests", "LongModelTests", "DifferentialTests|SnapshotRefreshTests", "BoltServerTests"]
    suites += ["FuzzedRequestTests", "FuzzedOpenTests|ParserFuzzTests", "StandbyTests", "LostStateModelTests"]
    sanitized = "ConcurrencyTests|VectorTests/random|ParallelTests|SearchModelTests/fullText|BackgroundWorkTests"
    sanitized += "|DatabaseCommandTests"
    sanitize = f"swift test -c release --sanitize=thread --scratch-path .build-tsan --filter {sanitized}"
    sanitizer = {"MARTLET_TSAN": "1", "MARTLET_CORE_ONLY": "1", "TSAN_OPTIONS": "halt_on_error=1:exitcode=66"}
    groups = [
        suite("matrix", MARTLET_POINTS="all"),
        *(suite("matrix", MARTLET_PAST=past) for past in ["switch", "disaster"]),
        suite("answers", "--in-mode"),
        suite(
            "standby", "-k", "test_faults", MARTLET_ROUNDS="100", MARTLET_SEED="2", MARTLET_STANDBYS="server,cluster"
        ),
        suite("standby", "-k", LONG_STANDBYS),
        suite("package"),
        suite("containers"),
        suite("kubernetes", "chart"),
        suite("deployment", "-k", "test_an_upgrade", MARTLET_ROUNDS="10"),
        suite("python", MARTLET_ROUNDS="3000", MARTLET_FROM_GIT="1"),
        suite("releases"),
        suite("web", "-k", LONG_WEB),
        suite("monitoring"),
        suite("from_neo4j", "-k", "test_a_tape_is_followed", MARTLET_ROUNDS="12", MARTLET_SEED="2"),
        suite("backups", "-k", LONG_BACKUPS),
        suite("transactions", "-k", LONG_TRANSACTIONS),
        suite("overload", MARTLET_ROUNDS="12", MARTLET_SEED="2"),
        suite("overload", "-k", f"not ({FIXED_OVERLOAD})", MARTLET_ROUNDS="12", MARTLET_SEED="3", MARTLET_LIMIT="1000"),
        suite("overload", "-k", "test_drawn_shapes or test_drawn_tools", MARTLET_SEED="1"),
        suite("databases", "-k", "test_faults", MARTLET_ROUNDS="60", MARTLET_SEED="2"),
        suite("databases", "-k", LONG_DATABASES),
        suite("operation", "-k", LONG_OPERATION),
        suite("algorithms", MARTLET_ROUNDS="400"),
        suite("faults", "databases"),
        suite("faults", "degraded"),
        suite("faults", "proxied"),
        suite("faults", "sick"),
        suite("library", MARTLET_DEPENDENCY="1"),
        suite("conformance", "tck"),
        suite("drivers", MARTLET_DRIVER="5"),
        suite("rest_clients", "openapi"),
        suite("access", "-k", "test_described"),
        suite("access", "-k", "test_random_privileges", MARTLET_ROUNDS="500", MARTLET_SEED="100"),
        suite("access", "-k", "test_random_roles", MARTLET_ROUNDS="300", MARTLET_SEED="100"),
        swift("tests-of-tests", "--filter", TESTS_OF_TESTS, "--no-parallel"),
        swift("repetitions", "--filter", MANY_REPETITIONS, "--no-parallel"),
        swift("restricted", "--filter", "Restricted", variables=MANY_PRIVILEGES),
        Group("thread-sanitizer", sanitize.split(), sanitizer),
        *(swift(name, "--filter", name, variables={"MARTLET_FUZZ_SECONDS": "300"}) for name in suites),
    ]
    return [*build(), Stage(groups)]


def quick() -> list[Stage]:
    slow = "BrokenRuleTests|changesOfTheGroup|LongModelTests|KilledProcessTests|DamageTests|FuzzedOpenTests"
    # Unoptimized, the parser takes over 40 KB of stack for each bracket, and the deepest statement more than the usual 8 MiB.
    large_stack = ["prlimit", f"--stack={32 << 20}:"]
    command = [*large_stack, "swift", "test", "--scratch-path", ".build-core", "--skip", slow]
    tests = Group("quick", command, {"MARTLET_CORE_ONLY": "1", "MARTLET_SCHEDULES": "8"})
    return [Stage([step("libraries", "tools/prepare build")]), Stage([tests])]


def layer(name: str, pattern: str) -> list[Stage]:
    # These wait for sockets, and Swift 6.2 ignores FEW_AT_ONCE. The tests of Network include EXIT_TEST.
    arguments = ["--filter", pattern or ".", *(["--no-parallel"] if name in ("Data", "EndToEnd", "Network") else [])]
    needs = "test" if name == "EndToEnd" else "build"
    return [
        Stage([step("build", f"tools/prepare {needs} && tools/build --tests", MARTLET_LAYER=name)]),
        Stage([swift(name.lower(), *arguments, variables=SHORT | FEW_AT_ONCE)]),
    ]


PLANS = {"all": everything, "quick": quick, "soak": soak}
