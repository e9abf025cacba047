"""Programs in Python and C that were written for a release keep working."""

import json
import re
from pathlib import Path

import martlet
import public_api
import pytest
from harness import ROOT

RELEASES = sorted(file.parent for file in Path(ROOT, "Tests/Released").glob("*/python-api.json"))


def declarations(header):
    """Each macro, function, type and enumerator of a C header, without comments and layout."""
    text = re.sub(r"//.*", "", header.read_text())
    macros = re.findall(r"^#define .*", text, re.M)
    text = re.sub(r"^#.*", "", text, flags=re.M).replace('extern "C" {', "")
    # An enumeration may grow. A structure may not, because programs allocate it.
    enumerations = re.compile(r"enum\s*\w*\s*\{(.*?)\}", re.S)
    enumerators = [one for body in enumerations.findall(text) for one in body.split(",")]
    others = re.findall(r"(?:[^;{}]|\{(?:[^{}]|\{[^{}]*\})*\})+;", enumerations.sub("enum", text))
    return {" ".join(one.split()) for one in macros + enumerators + others} - {""}


def test_a_release_has_recorded_its_interfaces():
    assert RELEASES


@pytest.mark.parametrize("release", RELEASES, ids=lambda release: release.name)
def test_the_package_offers_what_a_release_did(release):
    released = json.loads((release / "python-api.json").read_text())
    assert public_api.breaks(released, public_api.describe()) == []


@pytest.mark.parametrize("release", RELEASES, ids=lambda release: release.name)
def test_the_header_declares_what_a_release_did(release):
    released = declarations(release / "martlet.h")
    assert any("martlet_open(" in one for one in released)
    assert released - declarations(Path(martlet.__file__).parent / "include/martlet.h") == set()


@pytest.mark.parametrize(
    ("changed", "is_break"),
    [
        (lambda text, /, limit=10, *, exact=False, more=None: 0, False),
        (lambda words, /, limit=10, order=None, *, exact=False: 0, False),
        (lambda text, /, limit=10, exact=False: 0, False),
        (lambda text, /, count=10, *, exact=False: 0, True),
        (lambda text, /, order=None, limit=10, *, exact=False: 0, True),
        (lambda text, /, *, limit=10, exact=False: 0, True),
        (lambda text, /, limit=20, *, exact=False: 0, True),
        (lambda text, /, limit=10, *, exact: 0, True),
        (lambda text, /, limit=10, *, exact=False, more: 0, True),
    ],
)
def test_the_comparison_tells_an_addition_from_a_break(changed, is_break):
    released = public_api._describe("find", lambda text, /, limit=10, *, exact=False: 0)
    assert bool(public_api.breaks(released, public_api._describe("find", changed))) == is_break
