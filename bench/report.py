#!/usr/bin/env python3
"""report.py RESULTS.jsonl: writes the medians of all results in that folder to report.md, and draws
the sweeps beside it. Of a row that several runs have measured, the last run counts."""
import json
import math
import re
import statistics
import sys
from collections import defaultdict
from pathlib import Path

FIGURES = {
    "records_per_s": "records/s",
    "transactions_per_s": "transactions/s",
    "connections_per_s": "connections/s",
    "written_per_s": "records/s written",
    "read_per_s": "records/s read",
    "written_cpu_s": "CPU s of the streams' JVM, writing",
    "read_cpu_s": "CPU s of the streams' JVM, reading",
    "read_mib_per_s": "old data read, MiB/s",
    "disk_mib_per_s": "of it from the disk, MiB/s",
    "copied_mib_per_s": "copied, MiB/s",
    "compacted_mb_per_s": "compacted, MB/s",
    "client_cores": "cores that the client uses",
    "cpu_s": "CPU s",
    "cpu_s_per_gb": "CPU s/GB",
    "cpu_s_per_min": "CPU s a minute",
    "rest_cpu_s_per_min": "then at rest, CPU s a minute",
    "cpu_us_per_record": "CPU µs per record",
    "cpu_us_per_request": "CPU µs per request",
    "cpu_us_per_transaction": "CPU µs per transaction",
    "cpu_ms_per_connection": "CPU ms per connection",
    "p50_us": "p50, µs",
    "p99_us": "p99, µs",
    "p999_us": "p99.9, µs",
    "consumed_p50_us": "until consumed, p50, µs",
    "consumed_p99_us": "until consumed, p99, µs",
    "consumed_p999_us": "until consumed, p99.9, µs",
    "s": "seconds",
    "ms": "ms",
    "port_ms": "port answers, ms",
    "first_ack_ms": "first acknowledged record, ms",
    "first_record_ms": "first record, ms",
    "leaders_ms": "leaders named, ms",
    "all_written_ms": "each has a record, ms",
    "writable_ms": "until writable, ms",
    "led_ms": "others lead its partitions, ms",
    "in_sync_ms": "in sync again, ms",
    "gap_ms": "longest gap, ms",
    "fresh_ms": "a new producer has written, ms",
    "heap_mib": "heap, MiB",
    "rss_mib": "RSS, MiB",
    "rss_start_mib": "RSS at the start, MiB",
    "rss_middle_mib": "RSS in the middle, MiB",
    "rss_end_mib": "RSS at the end, MiB",
}
# These should be 0 in every run.
FAULTS = ("failures", "refused", "lost")
# (pattern of whole rows, figure, aim): Milena's figure divided by Kafka's, or Milena's own if it has a unit.
AIMS = [
    ("sweep batch @1", "records_per_s", "≥ 4"),
    ("sweep batch @10", "records_per_s", "≥ 3"),
    ("sweep batch @100", "records_per_s", "≥ 2.5"),
    ("sweep batch @1000", "records_per_s", "≥ 2"),
    ("three nodes: sweep batch .*", "records_per_s", "≥ 3"),
    ("sweep readers .*", "records_per_s", "≥ 2"),
    ("produce .* batches", "cpu_s_per_gb", "≤ 0.4"),
    (r"consume \d+ B|young: .*|produce .* over TLS", "cpu_s_per_gb", "≤ 0.5"),
    ("consume .* over TLS", "cpu_s_per_gb", "≤ 0.35"),
    ("latency 5,000/s .*", "p50_us", "≤ 0.7"),
    ("start.*", "first_ack_ms", "≤ 0.4"),
    ("three nodes: kill-leader", "gap_ms", "≤ 200 ms"),
    ("three nodes: kill-controller", "gap_ms", "≤ 400 ms"),
    ("three nodes: idle", "cpu_s_per_min", "≤ 0.5"),
    ("three nodes: kill-(all|most)", "writable_ms", "≤ 0.4"),
    ("share group", "records_per_s", "≥ 4"),
    ("tiered: read .*", "read_mib_per_s", "≥ 2"),
]
# (row, the row of the same system that it is divided by, figure, aim)
BESIDE = [
    ("producers beside a reader of old data", "producers alone", "p99_us", "≤ 2"),
    ("share group", "classic group", "first_record_ms", "≤ 1"),
    ("mixed, 200 connections, 1,000 partitions", "mixed, 12 connections, 6 partitions", "p50_us", ""),
    ("mixed, 200 connections, 1,000 partitions", "mixed, 12 connections, 6 partitions", "p99_us", ""),
]
# A cost that should not grow with a size at all may differ by so much between two runs.
SAME = 1.25
CPU = ("cpu_us_per_record", "broker's CPU µs per record")
CALL = ("cpu_us_per_request", "broker's CPU µs per request")
P99 = ("p99_us", "p99 of a request, µs")
RATE = ("records_per_s", "records/s")
# kind: (what grows, is the upward axis logarithmic too, figures)
SWEEPS = {
    "batch": ("records per batch", True, (CPU, RATE)),
    "readers": ("readers", False, (CPU, RATE)),
    "partitions": ("partitions", False, (CPU, P99, RATE)),
    "connections": ("connections", False, (CPU, P99)),
    "groups": ("groups", False, (CALL, P99)),
}
COLOURS = {"milena": "#1b6ca8", "kafka": "#b8860b"}


def load(folder):
    """row -> figure -> system -> values"""
    rows = defaultdict(lambda: defaultdict(dict))
    for path in sorted(folder.glob("*.jsonl"), key=lambda each: each.stat().st_mtime):
        run = defaultdict(list)
        for entry in map(json.loads, path.read_text().splitlines()):
            row = entry["row"] + (f" @{entry['x']}" if "x" in entry else "")
            for figure in entry:
                if figure in FIGURES or figure in FAULTS:
                    run[row, figure, entry["system"]].append(entry[figure])
        for (row, figure, system), values in run.items():
            rows[row][figure][system] = values
    return rows


def short(value):
    return f"{value:,.0f}" if abs(value) >= 100 else f"{value:.3g}"


def cell(values):
    if not values:
        return ""
    middle = short(statistics.median(values))
    return f"{middle} ({short(min(values))}–{short(max(values))})" if len(values) > 1 else middle


def divided(values, others):
    """The ratio of the medians, or None."""
    return statistics.median(values) / statistics.median(others) if values and others and statistics.median(others) else None


def shown(ratio):
    return "" if ratio is None else f"{ratio:.2f}"


def verdict(value, aim):
    if value is None or not aim:
        return ""
    sign, bound = aim.split()[:2]
    met = value >= float(bound) if sign == "≥" else value <= float(bound)
    return f"{aim}: {'met' if met else '**not met**'}"


def table(head, lines):
    lines = [head.split("|"), ["---"] * (head.count("|") + 1), *lines]
    return "\n".join(f"| {' | '.join(line)} |" for line in lines) if len(lines) > 2 else ""


def each(rows):
    return [(row, figure, systems) for row in rows for figure, systems in rows[row].items()]


def side_by_side(rows):
    for row, figure, systems in each(rows):
        if figure in FIGURES and systems.keys() <= {"milena", "kafka", "nothing", "earlier"}:
            milena, kafka = systems.get("milena"), systems.get("kafka")
            ratio = divided(milena, kafka)
            aim = next((aim for rule, of, aim in AIMS if of == figure and re.fullmatch(rule, row)), "")
            judged = verdict(divided(milena, [1]) if aim.endswith("ms") else ratio, aim)
            bound = divided(systems.get("nothing"), kafka)
            yield row, FIGURES[figure], cell(milena), cell(kafka), shown(ratio), judged, shown(bound)


def beside(rows):
    """A row divided by another of the same system. No cost should grow faster than the size."""
    compared = list(BESIDE)
    for row, figure, _ in each(rows):
        name, _, size = row.partition(" @")
        if ("scale: " in name or name == "tiered: new replica") and figure in FIGURES:
            least = min(int(other.split("@")[1]) for other in rows if other.startswith(f"{name} @"))
            bound = int(size) / least if "scale: " in name else SAME
            if int(size) > least:
                compared.append((row, f"{name} @{least}", figure, f"≤ {bound:g}"))
        elif name == "tiered: producers beside a copy" and figure == "p99_us":
            compared.append((row, f"tiered: producers at rest @{size}", figure, "≤ 2"))
    for row, base, figure, aim in compared:
        if row in rows and base in rows:
            milena, kafka = (divided(rows[row][figure].get(system), rows[base][figure].get(system)) for system in COLOURS)
            yield row, base, FIGURES[figure], shown(milena), shown(kafka), verdict(milena, aim)


def pairs(rows):
    for row, figure, systems in each(rows):
        if figure in FIGURES and "earlier" in systems:
            milena, earlier = systems.get("milena"), systems["earlier"]
            yield row, FIGURES[figure], cell(milena), cell(earlier), shown(divided(milena, earlier))


def encrypted(rows):
    for row, figure, systems in each(rows):
        if figure in FIGURES and "encrypted" in systems:
            own, *others = (systems.get(system) for system in ("encrypted", "milena", "kafka", "proxy", "earlier-encrypted"))
            ratios = (shown(divided(own, other)) for other in others)
            yield row.removeprefix("rest: "), FIGURES[figure], cell(own), *map(cell, others), *ratios


def libraries(rows):
    """The streams and the test kit, which have other rivals than Kafka's broker."""
    for row, figure, systems in each(rows):
        if row.startswith(("streams: ", "test kit: ")):
            aim = "≥ 1" if row.startswith("streams: Kafka port") and figure.endswith("_per_s") else ""
            for system, values in systems.items():
                ratio = None if system == "alpakka" else divided(values, systems.get("alpakka"))
                yield row, FIGURES[figure], system, cell(values), shown(ratio), verdict(ratio, aim)


def faults(rows):
    for row, figure, systems in each(rows):
        if figure in FAULTS:
            yield from ((row, system, figure, str(sum(values))) for system, values in systems.items() if any(values))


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
    """The charts of one thing that grows."""
    label, steep, figures = SWEEPS[kind]
    found = {
        int(row.split("@")[1].replace(",", "")): values
        for row, values in rows.items()
        if row.startswith(f"sweep {kind} @")
    }
    if len(found) < 2:
        return ""
    lines = []
    for figure, title in figures:
        points = defaultdict(list)
        for x, values in sorted(found.items()):
            for system, measured in values.get(figure, {}).items():
                if system in COLOURS:
                    points[system].append((x, statistics.median(measured)))
        if not points:
            continue
        name = f"{kind}-{figure.replace('_', '-')}.svg"
        (folder / name).write_text(chart(points, label, title, steep))
        lines.append(f"![{title} over {label}]({name})")
    return "\n".join(lines)


def main():
    folder = Path(sys.argv[1]).parent
    rows = load(folder)
    blocks = [
        table("Row|System|Records that went wrong|In all runs", faults(rows)),
        table("Row|Figure|Milena|Kafka|Ratio|Aim|Nothing : Kafka", side_by_side(rows)),
        table("Row|Divided by|Figure|Milena|Kafka|Aim", beside(rows)),
        table("Row|Figure|Milena|Earlier build|Ratio", pairs(rows)),
        table("Row|Figure|Encrypted|Plain|Kafka|Kafka with the proxy|Earlier build|: plain|: Kafka|: proxy|: earlier", encrypted(rows)),
        table("Row|Figure|Of|Median|: Alpakka|Aim", libraries(rows)),
    ]
    blocks += [sweep(rows, folder, kind) for kind in SWEEPS]
    page = folder / "report.md"
    page.write_text("\n\n".join(filter(None, blocks)) + "\n")
    print(f"The tables are in {page}.")


main()
