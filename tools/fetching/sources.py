"""The public files of other people that tests and benchmarks read, and where each belongs."""

from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import PurePosixPath


@dataclass
class Source:
    # Sources with one name are chosen together.
    name: str
    url: str
    # An abbreviated one costs a download of the repository's list of commits.
    commit: str
    licence: str
    # Files or directories of the repository, each with its place. A `*` may stand for one name.
    places: dict[str, str]


def github(repository: str) -> str:
    return f"https://github.com/{repository}"


def into(place: str, paths: Iterable[str]) -> dict[str, str]:
    """Files that keep their names, in one directory."""
    return {path: f"{place}/{PurePosixPath(path).name}" for path in paths}


def dumps(repository: str, commit: str, *names: str) -> Source:
    places = into("neo4j-store/public", (f"data/{name}.dump" for name in names))
    return Source("dumps", github(f"neo4j-graph-examples/{repository}"), commit, "see the repository", places)


def ldbc_queries(repository: str, commit: str, directory: str, names: Iterable[str]) -> Source:
    places = into("bench/snb/published", (f"{directory}/{name}.cypher" for name in names))
    return Source("ldbc-queries", github(f"ldbc/{repository}"), commit, "Apache 2.0", places)


ACCEPTANCE_DIRECTORY = "community/cypher/spec-suite-tools/src/test/resources/acceptance/features"
ACCEPTANCE_FEATURES = """
    AggregationAcceptance BooleanExpression BuiltInProcedureAcceptance CallInTransactionsErrorHandlingWithReturn
    CaseExpression ConstraintAcceptance Create CypherTransactionsAcceptance DeleteAcceptance ExistsExpressionAcceptance
    ExplainAcceptance ExpressionAcceptance ForeachAcceptance GraphPatternAcceptance IsEmptyFunctionAcceptance
    LabelExpressionAcceptance ListComprehensionAcceptance LiteralAcceptance MapProjectionAcceptance MatchAcceptance
    MergeLegacyAcceptance NaNAcceptance NodePatternPredicatesAcceptance PathSelectorAcceptance PatternPredicates
    ProcedureAcceptance QuantifiedPathPatternGpmTests SkipLimitAcceptance SubqueryAcceptance
    TernaryComparisonAcceptance UnwindAcceptance ValueTypeFunctionAcceptance
""".split()
INTERACTIVE_QUERIES = [
    f"interactive-{kind}-{number}"
    for kind, count in (("complex", 14), ("short", 7), ("update", 8))
    for number in range(1, count + 1)
]
BI_QUERIES = [f"bi-{number}" for number in range(1, 19) if number not in (10, 15)]
LSQB_QUERIES = [f"q{number}" for number in range(1, 10)]
LDBC_TABLES = """
    Person Place Forum Person_isLocatedIn_Place Person_knows_Person Person_knows_Person_1 Post_hasCreator_Person
    Comment_hasCreator_Person Comment_hasCreator_Person_1 Comment_replyOf_Comment Comment_replyOf_Post
    Forum_containerOf_Post Forum_hasModerator_Person
""".split()
LDBC_FILES = ["README.md", *(f"{table}.csv" for table in LDBC_TABLES)]

SOURCES = [
    Source(
        "tck",
        github("opencypher/openCypher"),
        "677cbafabb8c",
        "Apache 2.0",
        # The suite runs as soon as the features are there, so they come last.
        {"tck/graphs": "cases/tck/graphs", "tck/features": "cases/tck/features"},
    ),
    Source(
        "cypher5",
        # A copy of neo4j/neo4j at 5.13.
        github("RihanaDave/neo4j-5.13"),
        "7b1791cd7dcc94ec6bb528f3e44dfa324139a81e",
        "GPL 3: copy none into Martlet",
        into("cases/cypher5/features", (f"{ACCEPTANCE_DIRECTORY}/{name}.feature" for name in ACCEPTANCE_FEATURES)),
    ),
    Source(
        "star-wars",
        github("neo4j-graph-examples/star-wars"),
        "d226e7243ed1e679627d042f45484c53a81c770b",
        "none is stated",
        {"import": "datasets/star-wars"},
    ),
    dumps("movies", "1d4c72f4839ffb248c3fd551f01850ec3c2a0bfd", "movies-35", "movies-40"),
    dumps("movies", "eac78a75ba6b84987f5a409abccb43da760606e4", "movies-50"),
    dumps("northwind", "4b2098cdbeb9b6bb2c1784272bfb03e1df850c4f", "northwind-43"),
    dumps("northwind", "e5ade14af3f5fa420b7ad5d945a13bf7e2b1a328", "northwind-50"),
    dumps("fincen", "41c8ef891e0f7624294cbf6ff8c4b57eda8d9c15", "fincen-50"),
    ldbc_queries("ldbc_snb_interactive_v1_impls", "68df6731", "cypher/queries", INTERACTIVE_QUERIES),
    ldbc_queries("ldbc_snb_bi", "0991694859c356182fd79ba3e799993ae351b4e1", "*/queries", BI_QUERIES),
    ldbc_queries("lsqb", "8f20b3d", "cypher", LSQB_QUERIES),
    Source(
        "ldbc-data",
        github("kuzudb/kuzu"),
        "a39382f",
        "LDBC's for data sets, in its README.md",
        into("bench/data/ldbc-sf01", (f"dataset/ldbc-sf01/{name}" for name in LDBC_FILES)),
    ),
]
