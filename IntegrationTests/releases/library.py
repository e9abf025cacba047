"""The library's public interface against a release's, by the toolchain's own comparison."""

import concurrent.futures
import glob
import json
import os
import re
import shutil
import subprocess

from .common import ROOT, Failed, LeftOut

DIGESTER = "swift-api-digester"


def _digester(*words):
    outcome = subprocess.run([DIGESTER, "-sdk", "/", *words], capture_output=True, text=True, timeout=120)
    if outcome.returncode != 0:
        raise Failed(f"{DIGESTER} {' '.join(words)}: {outcome.returncode} {outcome.stderr[-1000:]}")
    return outcome.stdout + outcome.stderr


def lost_declarations(old, new):
    """Both are files that `-dump-sdk` wrote; a line for each declaration that is gone or has changed."""
    lines = _digester("-diagnose-sdk", "-input-paths", old, "-input-paths", new).splitlines()
    before, now = _functions(old), _functions(new)

    def is_lost(line):
        function = re.match(r"(?:Func|Constructor) (\S+\(.*?\)) has been (?:removed|renamed)", line)
        if function is None:
            return True
        base = _base(function[1])
        name = base.rpartition(".")[2] + function[1][len(base) :]
        olds, news = before.get(base, ()), now.get(base, ())
        gone = [one for one in olds if one["printedName"] == name]
        # Functions may differ in what a dump does not say; so there must be as many as before.
        return not gone or any(
            sum(_takes_calls_of(one, other) for other in news) < sum(_takes_calls_of(one, other) for other in olds)
            for one in gone
        )

    return [line for line in lines if line and not line.startswith("/*") and is_lost(line)]


def _base(name):
    """Of `Type.name(label:)` what stands before the labels."""
    return name.partition("(")[0]


def _functions(path):
    """Functions and initialisers of a dump by type and name, without the labels."""
    found = {}

    def walk(node, place):
        for child in node.get("children", ()):
            if child.get("declKind") in ("Func", "Constructor"):
                found.setdefault(_base(place + child["printedName"]), []).append(child)
            elif "declKind" in child:
                walk(child, place + child["name"] + ".")

    with open(path) as file:
        walk(json.load(file)["ABIRoot"], "")
    return found


def _is_async(function):
    """A dump says so only in the mangled name."""
    return function["mangledName"].count("Ya")


def _takes_calls_of(old, new):
    """Whether every call of the old function compiles as one of the new: all that was added has a default."""
    kinds = ("static", "throwing", "genericSig", "init_kind")
    if [old.get(kind) for kind in kinds] != [new.get(kind) for kind in kinds] or _is_async(old) != _is_async(new):
        return False

    def parameters(function):
        labels = re.findall(r"([^(:]+):", function["printedName"])
        return [
            (label, one["printedName"], one.get("hasDefaultArg", False))
            for label, one in zip(labels, function["children"][1:])
        ]

    if old["children"][0]["printedName"] != new["children"][0]["printedName"]:
        return False
    wanted = parameters(old)
    for label, kind, has_default in parameters(new):
        if wanted and wanted[0][:2] == (label, kind) and has_default >= wanted[0][2]:
            wanted.pop(0)
        elif not has_default:
            return False
    return not wanted


def dump(module, modules, to):
    """Writes the public interface of a module that a build left in the directory `modules`."""
    words = ["-dump-sdk", "-module", module, "-I", modules, "-o", to]
    # Modules of C have their maps beside what the package builds of them, or beside their sources. What ends in -tool
    # is built a second time, for plugins.
    products = os.path.realpath(os.path.dirname(modules))
    checkouts = os.path.join(products, "..", "..", "checkouts")
    maps = glob.glob(os.path.join(products, "*.build", "module.modulemap"))
    maps += glob.glob(os.path.join(ROOT, "Sources", "*", "*", "module.modulemap"))
    maps += glob.glob(os.path.join(checkouts, "*", "Sources", "*", "include", "module.modulemap"))
    for path in maps:
        if not os.path.dirname(path).endswith("-tool.build"):
            words += ["-I", os.path.dirname(path)]
    said = _digester(*words)
    with open(to) as file:
        content = json.load(file)
    if not content["ABIRoot"].get("children"):
        raise Failed(f"the module {module} in {modules} cannot be read: {said[-1000:]}")
    # These are paths of the machine.
    content["ABIRoot"].pop("tool_arguments", None)
    with open(to, "w") as file:
        json.dump(content, file)


def _keep_public(path):
    """A dump also has declarations with `package` access, which no other program can use."""

    def prune(node):
        if "children" in node:
            node["children"] = [prune(child) for child in node["children"] if not child.get("isInternal")]
        return node

    with open(path) as file:
        content = json.load(file)
    prune(content["ABIRoot"])
    with open(path, "w") as file:
        json.dump(content, file)


def interface(case):
    if not shutil.which(DIGESTER):
        raise LeftOut(f"no {DIGESTER} here")
    if case.modules is None:
        raise LeftOut("the program is not of a build whose modules are here")
    case.release.unpack("swift-api.tar.xz", case.directory)

    def compare(old):
        module = os.path.basename(old)[len("api-") : -len(".json")]
        if not os.path.exists(os.path.join(case.modules, module + ".swiftmodule")):
            return [f"the module {module} is gone"]
        new = os.path.join(case.directory, module + ".now.json")
        dump(module, case.modules, new)
        _keep_public(old)
        _keep_public(new)
        return [f"{module}: {text}" for text in lost_declarations(old, new)]

    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        modules = sorted(glob.glob(os.path.join(case.directory, "api-*.json")))
        return [text for found in pool.map(compare, modules) for text in found]
