#!/usr/bin/env python3
"""report.py RESULTS.jsonl: writes the medians as tables to RESULTS.md, and draws the sweeps beside it."""
import json
import math
import statistics
import sys
from collections import defaultdict
from pathlib import Path

# figure: (title, is more better, the ratio that is aimed at with one node)
FIGURES = {
    "records_per_s": ("records/s", True, {"consume": 1.0, "flush": 3.0, "": 1.25}),
    "transactions_per_s": ("transactions/s", True, {"": 1.5}),
    "cpu_us_per_transaction": ("CPU µs per transaction", False, {"": None}),
    "cpu_s_per_gb": ("CPU s/GB", False, {"consume": 0.8, "": 0.6}),
    "p50_us": ("p50, µs", False, {"linger 5": 1.0, "end to end": None, "flush": None, "": 0.7}),
    "p99_us": ("p99, µs", False, {"linger 5": 1.0, "flush": None, "": 0.5}),
    "p999_us": ("p99.9, µs", False, {"linger 5": 0.7, "end to end": None, "flush": None, "": 0.5}),
    "port_ms": ("port answers, ms", False, {"": None}),
    "first_ack_ms": ("first acknowledged record, ms", False, {"": 0.35}),
    "cpu_s": ("CPU s", False, {"": None}),
    "connections_per_s": ("connections/s", True, {"": None}),
    "cpu_ms_per_connection": ("CPU ms per connection", False, {"": None}),
    "rss_mib": ("RSS, MiB", False, {"": 0.6}),
    "threads": ("threads", False, {"": None}),
    "cpu_s_per_min": ("CPU s a minute", False, {"": 0.7}),
    "leaders_ms": ("leaders named, ms", False, {"": 1.3}),
    "all_written_ms": ("each has a record, ms", False, {"": 0.3}),
    "written_per_s": ("records/s written", True, {"": None}),
    "read_per_s": ("records/s read", True, {"": None}),
    "consumed_p50_us": ("until consumed, p50, µs", False, {"": None}),
    "consumed_p99_us": ("until consumed, p99, µs", False, {"": None}),
    "consumed_p999_us": ("until consumed, p99.9, µs", False, {"": None}),
    "rss_start_mib": ("RSS at the start, MiB", False, {"": None}),
    "rss_middle_mib": ("RSS in the middle, MiB", False, {"": None}),
    "rss_end_mib": ("RSS at the end, MiB", False, {"": None}),
    "read_mib_per_s": ("old data read, MiB/s", True, {"": None}),
    "compacted_mb_per_s": ("compacted, MB/s", True, {"": None}),
    "disk_mib_per_s": ("of it from the disk, MiB/s", True, {"": None}),
}
# Rows that have no figure of Kafka's to be ahead of, but one of their own.
BESIDE = [
    (
        "1,000 partitions and 200 connections : 6 and 12",
        "mixed, 200 connections, 1,000 partitions",
        "mixed, 12 connections, 6 partitions",
        ("p50_us", "p99_us", "p999_us", "consumed_p50_us", "consumed_p99_us", "consumed_p999_us",
         "cpu_s_per_gb"),
        2.0,
    ),
    (
        "1,000 partitions and 200 connections : 6 and 12",
        "three nodes, mixed, 200 connections, 1,000 partitions",
        "three nodes, mixed, 12 connections, 6 partitions",
        ("p50_us", "p99_us", "p999_us", "consumed_p50_us", "consumed_p99_us", "consumed_p999_us",
         "cpu_s_per_gb"),
        2.0,
    ),
    (
        "beside the reader : alone",
        "producers beside a reader of old data",
        "producers alone",
        ("p50_us", "p99_us", "p999_us"),
        2.0,
    ),
]
# The same with three nodes on one machine.
THREE = {
    "transactions_per_s": {"": 1.5},
    "records_per_s": {"consume": 1.0, "flush": 3.0, "": 2.0},
    "cpu_s_per_gb": {"consume": 0.8, "": 0.5},
    "p50_us": {"linger 5": 1.0, "end to end": None, "flush": None, "": 0.5},
    "p99_us": {"linger 5": 0.7, "flush": None, "": 0.5},
    "p999_us": {"end to end": None, "flush": None, "": 0.5},
}
CPU = ("cpu_us_per_record", "broker's CPU µs per record")
CALL = ("cpu_us_per_request", "broker's CPU µs per request")
P99 = ("p99_us", "p99 of a request, µs")
RATE = ("records_per_s", "records/s")
# kind: (what grows, is the upward axis logarithmic too, figures)
SWEEPS = {
    "batch": ("records per batch", True, (CPU, RATE)),
    "partitions": ("partitions", False, (CPU, P99, RATE)),
    "connections": ("connections", False, (CPU, P99)),
    "groups": ("groups", False, (CALL, P99)),
}
COLOURS = {"milena": "#1b6ca8", "kafka": "#b8860b"}


def load(path):
    """row -> figure -> system -> values, in the order of the file."""
    rows = defaultdict(lambda: defaultdict(lambda: defaultdict(list)))
    for line in Path(path).read_text().splitlines():
        entry = json.loads(line)
        row = entry["row"] + (f" @{entry['x']}" if "x" in entry else "")
        for name, value in entry.items():
            if isinstance(value, (int, float)) and name != "x":
                rows[row][name][entry["system"]].append(value)
    return rows


def short(value):
    return f"{value:,.0f}" if abs(value) >= 100 else f"{value:.3g}"


def cell(values):
    middle = short(statistics.median(values))
    return f"{middle} ({short(min(values))}–{short(max(values))})" if len(values) > 1 else middle


def aim(row, figure):
    if "mixed" in row or row.startswith("producers"):
        return None
    aims = THREE.get(figure, {}) if row.startswith("three nodes") else FIGURES[figure][2]
    for part, ratio in aims.items():
        if part in row:
            return 1.5 if figure == "records_per_s" and "100 partitions" in row else ratio
    return None


def table(rows):
    bound = any("nothing" in systems for figures in rows.values() for systems in figures.values())
    lines = [
        f"| Row | Figure | Milena | Kafka | Ratio | Aim | |{' Nothing : Kafka |' if bound else ''}",
        f"| --- | --- | --- | --- | --- | --- | --- |{' --- |' if bound else ''}",
    ]
    for row, figures in rows.items():
        for figure, systems in figures.items() if not row.startswith(("sweep ", "rest: ")) else ():
            if figure not in FIGURES or not {"milena", "kafka"} <= systems.keys():
                continue
            title, more, _ = FIGURES[figure]
            kafka = statistics.median(systems["kafka"])
            ratio = statistics.median(systems["milena"]) / kafka if kafka else math.nan
            wanted = aim(row, figure)
            met = "" if wanted is None else "met" if (ratio >= wanted) == more or ratio == wanted else "**not met**"
            asked = "" if wanted is None else f"{'≥' if more else '≤'} {wanted}"
            line = (
                f"| {row} | {title} | {cell(systems['milena'])} | {cell(systems['kafka'])}"
                f" | {ratio:.2f} | {asked} | {met} |"
            )
            if bound:
                least = systems.get("nothing")
                line += f" {statistics.median(least) / kafka:.2f} |" if least else " |"
            lines.append(line)
    return "\n".join(lines)


def compared(rows, title, row, base, figures, bound):
    """How much worse a row is than another of the same system."""
    lines = []
    for figure in figures:
        ratios = {}
        for system in ("milena", "kafka"):
            values = [rows[name][figure][system] for name in (row, base)]
            if all(values) and statistics.median(values[1]):
                ratios[system] = statistics.median(values[0]) / statistics.median(values[1])
        if "milena" in ratios:
            met = "met" if ratios["milena"] <= bound else "**not met**"
            kafka = f"{ratios['kafka']:.2f}" if "kafka" in ratios else ""
            lines.append(f"| {FIGURES[figure][0]} | {ratios['milena']:.2f} | {kafka} | ≤ {bound} | {met} |")
    if not lines:
        return ""
    return "\n".join([f"| {title} | Milena | Kafka | Aim | |", "| --- | --- | --- | --- | --- |"] + lines)


def encrypted(rows):
    """Milena's encrypted topics beside its plain ones, and beside Kafka's."""
    lines = ["| Row | Figure | Encrypted | Plain | Kafka | Encrypted : plain | Encrypted : Kafka |", "| --- " * 7 + "|"]
    for row, figures in rows.items():
        for figure, systems in figures.items():
            if figure in FIGURES and {"encrypted", "milena", "kafka"} <= systems.keys():
                values = [systems[system] for system in ("encrypted", "milena", "kafka")]
                own, *others = map(statistics.median, values)
                cells = [cell(each) for each in values] + [f"{own / other:.2f}" for other in others]
                lines.append(f"| {row.removeprefix('rest: ')} | {FIGURES[figure][0]} | {' | '.join(cells)} |")
    return "\n".join(lines)


def chart(points, label, figure, steep):
    """A line for each system over a logarithmic axis, as SVG; steep: upwards it is logarithmic too."""
    width, height, left, bottom = 560, 300, 70, 45
    xs = sorted({x for line in points.values() for x, _ in line})
    ys = [y for line in points.values() for _, y in line]
    top, floor = max(ys) * 1.1, min(ys) * 0.9
    low, high = math.log10(xs[0]), math.log10(xs[-1])

    def at(x, y):
        across = left + (math.log10(x) - low) / (high - low or 1) * (width - left - 20)
        share = math.log(y / floor) / math.log(top / floor) if steep else y / top
        return across, height - bottom - share * (height - bottom - 20)

    parts = [
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {width} {height}" '
        f'font-family="sans-serif" font-size="12">',
        f'<rect width="{width}" height="{height}" fill="white"/>',
    ]
    for x in xs:
        across, _ = at(x, top)
        base = height - bottom
        parts.append(f'<line x1="{across:.0f}" y1="20" x2="{across:.0f}" y2="{base:.0f}" stroke="#ddd"/>')
        parts.append(f'<text x="{across:.0f}" y="{base + 16:.0f}" text-anchor="middle">{x:,}</text>')
    for i in range(5):
        value = floor * (top / floor) ** (i / 4) if steep else top * i / 4
        _, up = at(xs[0], value)
        parts.append(f'<line x1="{left}" y1="{up:.0f}" x2="{width - 20}" y2="{up:.0f}" stroke="#ddd"/>')
        parts.append(f'<text x="{left - 6}" y="{up + 4:.0f}" text-anchor="end">{short(value)}</text>')
    for i, (system, line) in enumerate(sorted(points.items(), reverse=True)):
        path = " ".join(f"{a:.1f},{b:.1f}" for a, b in (at(x, y) for x, y in line))
        parts.append(f'<polyline points="{path}" fill="none" stroke="{COLOURS[system]}" stroke-width="2"/>')
        parts.append(
            f'<text x="{width - 90}" y="{16 + 15 * i}" fill="{COLOURS[system]}">{system.capitalize()}</text>'
        )
    parts.append(f'<text x="{width / 2}" y="{height - 8}" text-anchor="middle">{label}</text>')
    parts.append(f'<text x="{left}" y="14">{figure}</text></svg>')
    return "\n".join(parts) + "\n"


def sweep(rows, folder, kind):
    """The charts of one thing that grows, and their points as a table."""
    label, steep, figures = SWEEPS[kind]
    found = {
        int(row.split("@")[1].replace(",", "")): values
        for row, values in rows.items()
        if row.startswith(f"sweep {kind} @")
    }
    if len(found) < 2:
        return ""
    lines, names, columns = [], [], []
    for figure, title in figures:
        points = defaultdict(list)
        for x, values in sorted(found.items()):
            for system, measured in values.get(figure, {}).items():
                points[system].append((x, statistics.median(measured)))
        if not points:
            continue
        name = f"{kind}-{figure.replace('_', '-')}.svg"
        (folder / name).write_text(chart(points, label, title, steep))
        lines.append(f"![{title} over {label}]({name})")
        for system in ("milena", "kafka"):
            names.append(f"{system.capitalize()}, {title}")
            columns.append(dict(points.get(system, [])))
    lines += ["", f"| {label} | {' | '.join(names)} |", "| --- |" + " --- |" * len(names)]
    for x in sorted(found):
        cells = " | ".join(short(column[x]) if x in column else "" for column in columns)
        lines.append(f"| {x:,} | {cells} |")
    return "\n".join(lines)


def main():
    results = Path(sys.argv[1])
    rows = load(results)
    blocks = [table(rows), encrypted(rows)]
    blocks += [compared(rows, *beside) for beside in BESIDE]
    blocks += [sweep(rows, results.parent, kind) for kind in SWEEPS]
    page = results.with_suffix(".md")
    page.write_text("\n\n".join(block for block in blocks if block.count("\n") > 1) + "\n")
    print(f"The tables are in {page}.")


main()
