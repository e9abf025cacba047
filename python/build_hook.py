"""Puts the compiled parts into the wheel: the shared library, the server program and the extension module.

MARTLET_BUILT names a directory that has the first two. Without it they are built, which needs Swift.
MARTLET_LICENSES names one with the licences of the libraries that auditwheel is going to add.
"""

import os
import shlex
import shutil
import subprocess
import sysconfig
import tempfile
from pathlib import Path
from typing import Any

from hatchling.builders.hooks.plugin.interface import BuildHookInterface


class NativeParts(BuildHookInterface):
    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        if version == "editable":
            raise RuntimeError("an editable install would lack the compiled parts: run `make wheel`, and install that")
        root = Path(self.root)
        headers = Path(sysconfig.get_path("include"))
        if not (headers / "Python.h").exists():
            raise RuntimeError(f"{headers}/Python.h is not there: install python3-dev")
        if "MARTLET_BUILT" not in os.environ:
            subprocess.run([root / "tools/prepare", "build"], check=True)
            subprocess.run([root / "tools/build", "--library"], check=True)
        built = Path(os.environ.get("MARTLET_BUILT") or root / ".build/release")

        self._stage = Path(tempfile.mkdtemp(prefix="martlet-wheel."))
        for name in ("bin", "include", "licenses"):
            (self._stage / name).mkdir()
        subprocess.run(["strip", "-o", self._stage / "bin/martlet", built / "martlet"], check=True)
        subprocess.run(["strip", "-o", self._stage / "libmartlet.so", built / "libMartletC.so"], check=True)
        shutil.copy(root / "Sources/Server/CHeader/martlet.h", self._stage / "include")
        subprocess.run([root / "tools/generate/licences", "--to", self._stage / "licenses/martlet.txt"], check=True)
        if "MARTLET_LICENSES" in os.environ:
            shutil.copytree(os.environ["MARTLET_LICENSES"], self._stage / "licenses", dirs_exist_ok=True)
        self._compile_extension(root, headers)

        build_data["force_include"][str(self._stage)] = "martlet"
        build_data["pure_python"] = False
        build_data["tag"] = "cp310-abi3-" + sysconfig.get_platform().replace("-", "_")

    def _compile_extension(self, root: Path, headers: Path) -> None:
        compiler = shlex.split(os.environ.get("CC") or shutil.which("cc") or "clang")
        options = ["-std=c11", "-O2", "-Wall", "-Wextra", "-Wno-unused-parameter", "-fPIC", "-fvisibility=hidden"]
        sources = sorted((root / "python/native").glob("*.c"))
        search: list[str | Path] = ["-isystem", headers, "-I", self._stage / "include", "-L", self._stage]
        linking: list[str | Path] = [
            "-shared",
            "-s",
            "-lmartlet",
            "-Wl,-rpath,$ORIGIN",
            "-o",
            self._stage / "_native.abi3.so",
        ]
        subprocess.run([*compiler, *options, *search, *sources, *linking], check=True)

    def finalize(self, version: str, build_data: dict[str, Any], artifact_path: str) -> None:
        shutil.rmtree(self._stage)
