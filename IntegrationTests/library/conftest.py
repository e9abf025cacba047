"""Where the example programs come from."""

import os
import shutil
import subprocess
from pathlib import Path

import pytest
from harness import PROGRAM, ROOT

MANIFEST = """// swift-tools-version:6.2
import PackageDescription

let aliases = ["Database": "MartletDatabase", "Storage": "MartletStorage"]
let core = Target.Dependency.product(name: "Martlet", package: "martlet", moduleAliases: aliases)
let server = Target.Dependency.product(name: "MartletServer", package: "martlet", moduleAliases: aliases)
let package = Package(
    name: "app", dependencies: [.package(url: "URL", from: "1.0.0")],
    targets: [
        .target(name: "Database"), .target(name: "Storage"),
        .executableTarget(name: "Alone", dependencies: [core, "Database", "Storage"]),
        .executableTarget(name: "Cluster", dependencies: [server]),
        .executableTarget(name: "Plugins", dependencies: [server]),
    ])
"""
SOURCES = {
    "Database/Database.swift": "public let six = 6",
    "Storage/Storage.swift": "public let seven = 7",
    "Alone/main.swift": r"""
        import Database
        import Martlet
        import Storage
        _ = (IDReserve(), SingleDatabase.self)
        print(try GraphDatabase.inMemory().execute("RETURN \(six) * \(seven)").single(as: Int.self))
    """,
}


@pytest.fixture(scope="session")
def package(tmp_path_factory):
    """A built package outside of the checkout, which depends on a tag of the last commit."""
    if "MARTLET_DEPENDENCY" not in os.environ:
        pytest.skip("it builds Martlet once more")
    app, repository = tmp_path_factory.mktemp("app"), tmp_path_factory.mktemp("remote") / "martlet.git"
    subprocess.run(["git", "clone", "-q", "--bare", ROOT, repository], check=True)
    subprocess.run(["git", "-C", repository, "tag", "-f", "1.0.0"], check=True)
    (app / "Package.swift").write_text(MANIFEST.replace("URL", repository.as_uri()))
    for name in ("Cluster", "Plugins"):
        shutil.copytree(Path(ROOT, "Examples", name), app / "Sources" / name)
    for name, text in SOURCES.items():
        (app / "Sources" / name).parent.mkdir()
        (app / "Sources" / name).write_text(text)
    with open(app / "build.log", "w") as log:
        code = subprocess.call(
            ["swift", "build", "--disable-index-store", "-debug-info-format", "none"], cwd=app, stdout=log, stderr=log
        )
    assert code == 0, (app / "build.log").read_text()[-4000:]
    return app


@pytest.fixture
def start(request):
    """Starts an example with the configuration of an Instance."""
    processes = []

    def start(name, instance):
        program = Path(PROGRAM).with_name(name + "Example")
        if "MARTLET_DEPENDENCY" in os.environ:
            program = request.getfixturevalue("package") / ".build/debug" / name
        with open(f"{instance.directory}/console.log", "a") as log:
            instance.process = subprocess.Popen(
                [program, instance.file], stdin=subprocess.PIPE, stdout=log, stderr=log, bufsize=0
            )
        processes.append(instance.process)

    yield start
    for process in processes:
        process.kill()
        process.communicate()
