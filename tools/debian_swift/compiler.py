"""Debian's Swift in a directory of its own, fitted to this system's C library.

Debian unstable builds it against a newer glibc and libstdc++. Installing those would upgrade the whole machine, and
Martlet would then not start on Debian 12. The toolchain takes only a few small functions from them, so it gets these
from newer_symbols.c instead: as a shared library, and inside the runtime that programs link statically.
"""

import shutil
import subprocess
from pathlib import Path

from . import symbol_versions
from .archive import Archive

SYSTEM_PACKAGES: list[str] = "binutils g++ git libcurl4 libedit2 libncurses6 libsqlite3-0 patchelf xz-utils".split()
COMMANDS: list[str] = ["swift", "swiftc", "swift-api-digester", "swift-demangle"]


def install(archive: Archive, toolchain: Path) -> None:
    print(f"Installing Debian's Swift into {toolchain}: 600 MB to download, 3 GB on the disk.", flush=True)
    subprocess.run(["apt-get", "update", "-qq"], check=True)
    subprocess.run(["apt-get", "install", "-y", "-qq", "--no-install-recommends", *SYSTEM_PACKAGES], check=True)
    unpacked = archive.directory / "unpacked"
    for package in ["swiftlang", "libswiftlang", "swiftlang-dev", "libxml2-16"]:
        archive.unpack(package, unpacked)
    shutil.rmtree(toolchain, ignore_errors=True)
    toolchain.mkdir(parents=True)
    usr = toolchain / "usr"
    shutil.move(unpacked / "usr/libexec/swift", usr)
    # Where other toolchains have it, and tools/generate/licences looks.
    archive.unpack_source("swiftlang", ["swift/LICENSE.txt"], usr / "share")
    # The linker looks for it in the first place, and Foundation in the second.
    [xml] = unpacked.glob("usr/lib/*/libxml2.so.16")
    shutil.copy(xml, usr / "lib")
    shutil.copy(xml, usr / "lib/swift/linux")
    # Debian lacks the library that this would link into tests that import both Testing and Foundation.
    shutil.rmtree(usr / "lib/swift/linux/Testing.swiftcrossimport")
    _fit_to_system(usr, archive.directory)


def link(toolchain: Path, directory: Path) -> None:
    for command in COMMANDS:
        (directory / command).unlink(missing_ok=True)
        (directory / command).symlink_to(toolchain / "usr/bin" / command)
    subprocess.run([directory / "swift", "--version"], check=True)


def _fit_to_system(usr: Path, scratch: Path) -> None:
    compiled = scratch / "newer_symbols.o"
    library = usr / "lib/libnewer_symbols.so"
    source = Path(__file__).with_name("newer_symbols.c")
    subprocess.run(["gcc", "-O2", "-fPIC", "-c", source, "-o", compiled], check=True)
    subprocess.run(["g++", "-shared", compiled, "-o", library], check=True)
    subprocess.run(["ar", "rs", usr / "lib/swift_static/linux/libswiftCore.a", compiled], check=True)
    for file in usr.rglob("*"):
        if file.is_file() and not file.is_symlink() and symbol_versions.relax(file):
            subprocess.run(["patchelf", "--add-needed", library, file], check=True)
