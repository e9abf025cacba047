"""The bill of materials of the built program."""

import json
import subprocess

from harness import PROGRAM, ROOT


def test_it_names_what_is_linked_with_versions():
    document = json.loads(subprocess.check_output([f"{ROOT}/tools/generate/bill_of_materials", PROGRAM]))
    versions = {one["name"]: one.get("version") for one in document["components"]}
    for name in ("swift-nio", "swift-argument-parser", "swift-runtime", "libjs-codemirror", "libssl.so.3"):
        assert versions[name][0].isdigit(), name
    assert "libldap" in versions
    # Only the library MartletServer has it.
    assert "swift-log" not in versions
