"""Martlet's Swift packages from Debian's source of Swift, which contains them.

Each becomes a local git repository with the tag of its version, and a mirror in the settings of this user's package
manager. They are older than those on GitHub: use them to build and test, and build releases with the newest.
"""

import json
import re
import shutil
import subprocess
from pathlib import Path

from .archive import Archive
from .backports import argument_parser, nio

PACKAGES: list[str] = "swift-argument-parser swift-atomics swift-collections swift-log swift-nio swift-system".split()
VERSIONS: str = "swift/utils/update_checkout/update-checkout-config.json"
# Debian lacks this package, which only makes documentation.
DOCUMENTATION_PLUGIN: re.Pattern[str] = re.compile(r"^.*\.package\(url: .*/swift-docc-plugin.*\n", re.M)
SETTINGS: Path = Path.home() / ".swiftpm"
MIRRORS: Path = SETTINGS / "configuration/mirrors.json"


def mirror(archive: Archive, directory: Path) -> None:
    print(f"Putting the Swift packages into {directory}, and naming them in {MIRRORS}.", flush=True)
    shutil.rmtree(directory, ignore_errors=True)
    directory.mkdir(parents=True)
    major, minor, *_ = archive.unpack_source("swiftlang", [*PACKAGES, VERSIONS], directory).split(".")
    versions = json.loads((directory / VERSIONS).read_text())["branch-schemes"][f"release/{major}.{minor}"]["repos"]
    nio.apply(directory / "swift-nio")
    argument_parser.apply(directory / "swift-argument-parser")
    for name in PACKAGES:
        _make_repository(directory / name, versions[name])
    # The package manager remembers the commit of each version that it has seen, and refuses another.
    for fingerprints in SETTINGS.glob("security/fingerprints/*.json"):
        if str(directory) in fingerprints.read_text():
            fingerprints.unlink()
    _register({f"https://github.com/apple/{name}": directory / name for name in PACKAGES})


def _make_repository(package: Path, version: str) -> None:
    for manifest in package.glob("Package*.swift"):
        manifest.write_text(DOCUMENTATION_PLUGIN.sub("", manifest.read_text()))
    git = ["git", "-C", str(package), "-c", "user.name=tools/toolchain", "-c", "user.email="]
    for step in (["init", "-q"], ["add", "--force", "."], ["commit", "-q", "-m", version], ["tag", version]):
        subprocess.run([*git, *step], check=True)


def _register(repositories: dict[str, Path]) -> None:
    """Keeps the mirrors of other packages."""
    entries = json.loads(MIRRORS.read_text())["object"] if MIRRORS.exists() else []
    mirrors = {entry["original"]: entry["mirror"] for entry in entries}
    for address, repository in repositories.items():
        mirrors[address] = repository.as_uri()
        mirrors[f"{address}.git"] = repository.as_uri()
    entries = [{"original": original, "mirror": mirror} for original, mirror in mirrors.items()]
    MIRRORS.parent.mkdir(parents=True, exist_ok=True)
    MIRRORS.write_text(json.dumps({"object": entries, "version": 1}, indent=2))
