"""The tables of docs/performance.md, from the series that Benchmarks/bench measured."""

import json
import os
import platform
import re
import statistics
import subprocess


def machine():
    model, memory = platform.machine(), 0
    with open("/proc/cpuinfo") as info:
        found = re.search(r"model name\s*:\s*(.*)", info.read())
        model = found.group(1) if found else model
    with open("/proc/meminfo") as info:
        memory = int(re.search(r"MemTotal:\s+(\d+)", info.read()).group(1)) // (1 << 20)
    system = platform.freedesktop_os_release().get("PRETTY_NAME", "Linux")
    return f"{os.cpu_count()} cores ({model}), {memory} GiB, {system}, kernel {platform.release()}"


def command_line(command):
    try:
        output = subprocess.run(command, capture_output=True, text=True)
        return (output.stdout or output.stderr).splitlines()[0].strip()
    except (OSError, IndexError):
        return "unknown"


def measured(load):
    """Above the tables of a run."""
    root = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
    return f"Measured at commit {command_line(['git', '-C', root, 'describe', '--always', '--dirty'])}, load average {load}."


def number(value):
    if value >= 1e9:
        return f"{value / 1e9:.2f} G"
    if value >= 1e6:
        return f"{value / 1e6:.2f} M"
    if value >= 1e4:
        return f"{value / 1e3:.1f} k"
    return f"{value:.0f}" if value >= 100 else f"{value:.1f}"


def cell(results, name):
    series = results.series.get(name)
    if series is None:
        return "-"
    values = series["values"]
    return f"{number(statistics.median(values))} [{number(min(values))}..{number(max(values))}]"


def ratio(results, name, limit):
    """Median of the rounds' own ratios: both sides of a round met the same machine."""
    if name not in results.series or limit not in results.series:
        return "-"
    pairs = zip(results.series[name]["values"], results.series[limit]["values"])
    return f"{statistics.median([mine / other for mine, other in pairs]):.2f}"


def expansions(results):
    """Only printed: Benchmarks/bench_storage and Benchmarks/bench_cypher measure more of this for the page."""
    lines = ["### Expansion", "", "| | rate, edges/s | time per start, ns | of the CSR rate |", "|---|---|---|---|"]
    for hop in ("1-hop", "2-hop"):
        for way, text in (
            ("csr", "plain CSR loop"),
            ("native", "`Transaction.expand`"),
            ("cypher", "cached Cypher query"),
        ):
            name = f"{hop} {way}"
            lines.append(
                f"| {hop}, {text} | {cell(results, name)} | {cell(results, name + ' (ns/start)')} | "
                f"{ratio(results, name, hop + ' csr')} |"
            )
    return lines


def runs(results, *beginnings):
    """Of which commits the figures of a table are."""
    found = {entry.get("run") for name, entry in results.series.items() if name.startswith(beginnings)}
    return f"Measured at commit {', '.join(sorted(found - {None}))}." if found - {None} else ""


def plural(count, noun):
    return f"{count} {noun}{'s' if count > 1 else ''}"


def tables(results):
    lines = [
        "### Durable writes",
        "",
        "| | writes/s | latency p50, us | latency p99, us | of the disk's rate | commits per sync |",
        "|---|---|---|---|---|---|",
        f"| append of 256 bytes and fdatasync | {cell(results, 'fdatasync')} | | | 1 | |",
    ]
    for clients in (1, 32):
        name = f"embedded write {clients} clients"
        lines.append(
            f"| `Database.write`, {plural(clients, 'client')} | {cell(results, name)} | "
            f"{cell(results, name + ' p50')} | {cell(results, name + ' p99')} | "
            f"{ratio(results, name, 'fdatasync')} | {cell(results, name + ' (commits/sync)')} |"
        )
    name = "http write bare"
    lines.append(
        f"| bare NIO handler, and a thread that only syncs, 1 client | {cell(results, name)} | "
        f"{cell(results, name + ' p50')} | {cell(results, name + ' p99')} | "
        f"{ratio(results, name, 'fdatasync beside single')} | |"
    )
    for kind, text in (("single", "HTTP, one server"), ("cluster", "HTTP, three members")):
        for clients in (1, 32):
            name = f"http write {kind} {clients} clients"
            part = ratio(results, name, f"fdatasync beside {kind}")
            lines.append(
                f"| {text}, {plural(clients, 'client')} | {cell(results, name)} | "
                f"{cell(results, name + ' p50')} | {cell(results, name + ' p99')} | {part} | |"
            )
    lines += [
        "",
        runs(results, "fdatasync", "embedded write", "http write"),
        "",
        "### Reads over HTTP",
        "",
        "| | requests/s | latency p50, us | latency p99, us | of the bare handler |",
        "|---|---|---|---|---|",
    ]
    for clients in (1, 32):
        for kind, text in (("bare", "bare NIO handler"), ("martlet", "`GET /db/data/node/{id}`")):
            name = f"http read {kind} {clients} clients"
            lines.append(
                f"| {text}, {plural(clients, 'connection')} | {cell(results, name)} | "
                f"{cell(results, name + ' p50')} | {cell(results, name + ' p99')} | "
                f"{ratio(results, name, f'http read bare {clients} clients')} |"
            )
    lines += [
        "",
        runs(results, "http read"),
        "",
        "### `martlet import`",
        "",
        "| relationships | rows/s | CSV, MB/s | store, MB |",
        "|---|---|---|---|",
        *(
            f"| {text} | {cell(results, name)} | {cell(results, name + ' bytes')} | {cell(results, name + ' store')} |"
            for name, text in (("import", "without properties"), ("import with properties", "with two numbers each"))
        ),
        "",
        runs(results, "import"),
    ]
    return lines


def write_part(name, text):
    """Replaces what stands in docs/performance.md between the two comments that name a part."""
    path = os.path.join(os.path.dirname(os.path.dirname(os.path.abspath(__file__))), "docs", "performance.md")
    with open(path) as source:
        page = source.read()
    begin, end = f"<!-- {name} -->", f"<!-- end of {name} -->"
    with open(path, "w") as out:
        out.write(f"{page[: page.index(begin) + len(begin)]}\n{text}\n{page[page.index(end) :]}")


def write_report(directory, results, facts):
    """Puts this run's figures into the page; those that it did not measure stay."""
    path = os.path.join(directory, "performance.json")
    series = {}
    if os.path.exists(path):
        with open(path) as source:
            earlier = json.load(source)
        series, facts = earlier["series"], {**earlier["facts"], **facts}
    run = facts["versions"].split(",")[0]
    series.update({name: dict(entry, run=run) for name, entry in results.series.items()})
    results.series = series
    with open(path, "w") as out:
        json.dump({"facts": facts, "series": series}, out, indent=1)
        out.write("\n")
    head = [f"* {name}: {facts[name]}" for name in ("machine", "graph", "node representation", "rounds")]
    write_part("figures", re.sub(r"\n{3,}", "\n\n", "\n".join(head + [""] + tables(results))).rstrip())
