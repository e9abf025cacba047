"""Downloads from Debian unstable, the only suite with Swift 6.2, without making it a source of this machine's apt."""

import subprocess
from pathlib import Path

SUITE: str = "[signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] http://deb.debian.org/debian sid main"


class Archive:
    """An apt whose lists and downloads lie in `directory`. It checks the archive's signatures as any apt does."""

    def __init__(self, directory: Path) -> None:
        self.directory = directory
        (directory / "lists" / "partial").mkdir(parents=True)
        (directory / "sources.list").write_text(f"deb {SUITE}\ndeb-src {SUITE}\n")
        self._apt("update")

    def unpack(self, package: str, destination: Path) -> None:
        """Puts the files of a binary package below `destination`. None of its scripts runs."""
        self._apt("download", package)
        [file] = self.directory.glob(f"{package}_*.deb")
        subprocess.run(["dpkg-deb", "--extract", file, destination], check=True)

    def unpack_source(self, package: str, paths: list[str], destination: Path) -> str:
        """Puts some files and directories of a package's source below `destination`. Returns its version."""
        self._apt("source", "--download-only", package)
        [file] = self.directory.glob(f"{package}_*.orig.tar.xz")
        below_top = ["--wildcards", "--no-wildcards-match-slash", "--strip-components=1"]
        members = [f"*/{path}" for path in paths]
        subprocess.run(["tar", "-xf", file, "-C", destination, "--no-same-owner", *below_top, *members], check=True)
        return file.name.removeprefix(f"{package}_").removesuffix(".orig.tar.xz")

    def _apt(self, *arguments: str) -> None:
        options = {
            "Dir::Etc::sourcelist": self.directory / "sources.list",
            "Dir::Etc::sourceparts": "-",
            "Dir::State::lists": self.directory / "lists",
            "Dir::Cache": self.directory,
            "APT::Sandbox::User": "root",
        }
        flags = [f"-o{name}={value}" for name, value in options.items()]
        subprocess.run(["apt-get", "-qq", *flags, *arguments], cwd=self.directory, check=True)
