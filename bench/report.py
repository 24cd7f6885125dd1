#!/usr/bin/env python3
"""report.py RESULTS [DIRECTORY]: prints the median and range of each figure in the results.

With a directory, writes benchmarks.md and its chart there instead. That needs a complete run, replicated.jsonl and streams.jsonl."""
import json
import math
import sys
from collections import defaultdict
from pathlib import Path
from statistics import median
from typing import NamedTuple

ROUNDS_MIN = 3
DELIVERED_MIN = 0.95
LEVEL_WITHIN = 1.1


class Row(NamedTuple):
    title: str
    unit: str
    result: str
    field: str
    scale: float = 1

    def values(self, results, system):
        values = results[self.result, self.field, system]
        if len(values) < ROUNDS_MIN:
            sys.exit(f"'{self.title}' has {len(values)} rounds of {system}; the page needs {ROUNDS_MIN}.")
        return [value * self.scale for value in values]

    def costs(self, results, system):
        """Returns values of which less is better."""
        return [1 / value if self.unit.endswith("/s") else value for value in self.values(results, system)]


OUTAGE_ROWS = [
    Row("Leader killed: producer pause", "s", "three nodes: kill-leader", "gap_ms", 1e-3),
    Row("Leader and controller killed: producer pause", "s", "three nodes: kill-controller", "gap_ms", 1e-3),
    Row("Start to the first acknowledged record", "s", "start", "first_ack_ms", 1e-3),
]
ROWS = [
    Row("Steady load: CPU", "cores", "steady", "cores"),
    Row("Steady load: end-to-end p99", "ms", "steady", "p99_us", 1e-3),
    Row("Steady load: resident memory", "MiB", "steady", "rss_mib"),
    Row("Three nodes, steady load: CPU", "cores", "three nodes: steady", "cores"),
    Row("Three nodes, steady load: end-to-end p99", "ms", "three nodes: steady", "p99_us", 1e-3),
    Row("Three idle nodes: CPU", "cores", "three nodes: idle", "cpu_s_per_min", 1 / 60),
    Row("One producer: throughput", "records/s", "produce", "records_per_s"),
    Row("One producer: CPU", "s/GB", "produce", "cpu_s_per_gb"),
    Row("One consumer on a backlog: throughput", "records/s", "consume", "records_per_s"),
    Row("One consumer on a backlog: CPU", "s/GB", "consume", "cpu_s_per_gb"),
    Row("One producer over TLS: CPU", "s/GB", "produce tls", "cpu_s_per_gb"),
    Row("One consumer over TLS: CPU", "s/GB", "consume tls", "cpu_s_per_gb"),
    Row("50 readers: throughput", "records/s", "readers", "records_per_s"),
    Row("10 transactional producers: throughput", "commits/s", "transactions", "transactions_per_s"),
    Row("Beside a stalling disk: produce p99", "ms", "disk", "healthy_p99_us", 1e-3),
    *OUTAGE_ROWS,
]
REPLICATED_ROWS = [
    Row("Peak, 12 partitions: throughput", "records/s", "three nodes: peak", "records_per_s"),
    Row("Peak, 12 partitions: CPU", "µs a record", "three nodes: peak", "cpu_ns_per_record", 1e-3),
    Row("The same with zstd: CPU", "µs a record", "three nodes: zstd", "cpu_ns_per_record", 1e-3),
    Row("Peak: throughput", "records/s", "three nodes: plain-peak", "records_per_s"),
    Row("Peak: CPU", "µs a record", "three nodes: plain-peak", "cpu_ns_per_record", 1e-3),
    Row("Peak with fsync: throughput", "records/s", "three nodes: fsync-peak", "records_per_s"),
    *(
        Row(f"2,000 records/s{variant}: {percentile}", "ms", f"three nodes: {name}-2000", f"{percentile}_us", 1e-3)
        for name, variant in [
            ("plain", ""),
            ("fsync", " with fsync"),
            ("wide", ", 1,000 partitions"),
            ("fsync-wide", " with fsync, 1,000 partitions"),
        ]
        for percentile in ("p50", "p99")
    ),
    Row("Reassignment: CPU", "µs a record", "three nodes: reassign", "cpu_ns_per_record", 1e-3),
    Row("Rolling restart: duration", "s", "three nodes: restart", "duration_ms", 1e-3),
    Row("Rolling restart: produce p99", "ms", "three nodes: restart", "p99_us", 1e-3),
    Row("Idle, 97 partitions: CPU", "cores", "three nodes: idle", "cpu_s_per_min", 1 / 60),
]
STREAM_ROWS = [
    Row("Source with a committer: throughput", "records/s", "source", "records_per_s"),
    Row("Sink: throughput", "records/s", "sink", "records_per_s"),
    Row("Exactly once: throughput", "records/s", "exactly-once", "records_per_s"),
    Row("1,000 mostly idle partitions: client I/O", "KB a second", "sparse", "bytes_per_s", 1e-3),
    Row("1,000 mostly idle partitions: broker CPU", "cores", "sparse", "cores"),
    Row("Slow source, 300 partitions: peak heap", "MiB", "source-heap", "heap_mib"),
    Row("Sink with lz4, 1,000 partitions: peak heap", "MiB", "sink-heap", "heap_mib"),
    *(
        Row(f"Rolling deployment, {protocol} protocol: {title}", unit, f"deployment {protocol}", field, scale)
        for protocol in ("classic", "consumer")
        for title, unit, field, scale in [("longest pause", "s", "pause_ms", 1e-3), ("repeated", "records", "repeated", 1)]
    ),
]
COLORS = {"Milena": "#1a7f37", "level": "#8c959f", "Kafka": "#bc4c00"}


def read(path):
    """Returns the run's description, and the rounds' values by row, field and system."""
    setup, results = {}, defaultdict(list)
    for line in map(json.loads, Path(path).read_text().splitlines()):
        if line["row"] == "setup":
            setup = line
            continue
        for field, value in line.items():
            if not isinstance(value, str):
                results[line["row"], field, line["system"]].append(value)
    return setup, results


def check(results):
    for (row, field, system), values in results.items():
        if field == "lost" and max(values) > 0:
            sys.exit(f"{system} lost acknowledged records in '{row}'.")
        if field == "delivered" and min(values) < DELIVERED_MIN:
            sys.exit(f"{system} did not keep up in '{row}'. Lower RATE.")


def number(value):
    return f"{float(f'{value:.3g}'):,.12g}"


def spread(values):
    return f"{number(median(values))} ({number(min(values))} to {number(max(values))})"


def table(header, lines):
    return "\n".join(f"| {' | '.join(cells)} |" for cells in [header, ["---"] * len(header), *lines])


def ahead(row, results, other="Kafka"):
    milena, theirs = row.costs(results, "milena"), row.costs(results, other.lower())
    if 1 / LEVEL_WITHIN < median(milena) / median(theirs) < LEVEL_WITHIN:
        return "level"
    return "Milena" if max(milena) < min(theirs) else other if max(theirs) < min(milena) else "level"


def comparison(results, rows, other):
    lines = []
    for row in rows:
        milena, theirs = row.values(results, "milena"), row.values(results, other.lower())
        quotient = median(milena) / median(theirs)
        ratio = f"{quotient:.2f}" if quotient >= 0.01 else "< 0.01"
        lines.append([f"{row.title}, {row.unit}", spread(milena), spread(theirs), ratio, ahead(row, results, other)])
    return table(["", "Milena", other, f"Milena : {other}", "Ahead"], lines)


def collectors(results):
    lines = []
    for java in sorted({row for row, _, system in results if system == "zgc"}):
        for name, system in ("G1", "milena"), ("ZGC", "zgc"):
            cpu = spread(results[java, "cores", system])
            p99 = spread([micros / 1000 for micros in results[java, "p99_us", system]])
            worst = [number(max(results[java, field, system])) for field in ("pause_ms", "fences")]
            lines.append([f"{java}, {name}", cpu, p99, *worst])
    return table(["", "CPU, cores", "End-to-end p99, ms", "Longest pause, ms", "Times fenced"], lines)


def links():
    _, results = read(Path(__file__).with_name("streams.jsonl"))
    lines = [
        [title, *(spread(Row(title, "", "link", f"{link}_{field}", 1e-3).values(results, "milena")) for field in ("cpu_ns_per_record", "p50_us"))]
        for title, link in [("`node.brokers()`", "in_process"), ("Kafka port", "port")]
    ]
    return table(["Link to an embedded node", "CPU to write and read, µs a record", "Median send latency, ms"], lines)


def chart(results):
    """Draws a bar for each row on a logarithmic axis: to the right if Milena is better."""
    middle, per_doubling, top, step = 480, 48, 50, 22
    height = top + step * len(ROWS)
    shapes = [
        '<rect width="100%" height="100%" fill="white"/>',
        f'<text x="{middle - 10}" y="18" text-anchor="end">Kafka is better</text>',
        f'<text x="{middle + 10}" y="18">Milena is better</text>',
    ]
    for doublings in range(-3, 7):
        x = middle + doublings * per_doubling
        shapes.append(f'<path d="M{x} {top - 6}V{height}" stroke="#d0d7de"/>')
        shapes.append(f'<text x="{x}" y="{top - 12}" text-anchor="middle">{2 ** abs(doublings)}x</text>')
    for index, row in enumerate(ROWS):
        gain = median(row.costs(results, "kafka")) / median(row.costs(results, "milena"))
        y, width = top + index * step, math.log2(gain) * per_doubling
        shapes.append(f'<text x="8" y="{y + 12}">{row.title}</text>')
        shapes.append(f'<path d="M{middle} {y + 8}h{width:.0f}" stroke="{COLORS[ahead(row, results)]}" stroke-width="14"/>')
    start = f'<svg xmlns="http://www.w3.org/2000/svg" width="800" height="{height}" font-family="sans-serif" font-size="13">'
    return "\n".join([start, *shapes, "</svg>\n"])


def section(file, rows, other):
    """Returns the description and the table of a script that has its own run."""
    setup, results = read(Path(__file__).with_name(file))
    check(results)
    return {**setup, "comparison": comparison(results, rows, other)}


def page(setup, results):
    not_ahead = "\n".join(f"- {row.title}" for row in ROWS if ahead(row, results) != "Milena")
    summary = f"Kafka is level or ahead in these rows:\n\n{not_ahead}" if not_ahead else "Milena is ahead in all rows."
    template = Path(__file__).with_name("page.template").read_text()
    return template.format(
        **setup,
        summary=summary,
        comparison=comparison(results, ROWS, "Kafka"),
        collectors=collectors(results),
        replicated=section("replicated.jsonl", REPLICATED_ROWS, "Kafka"),
        cold=section("replicated.jsonl", OUTAGE_ROWS, "Earlier"),
        streams=section("streams.jsonl", STREAM_ROWS, "Alpakka"),
        links=links(),
    )


def main(path, directory=None):
    setup, results = read(path)
    if directory:
        check(results)
        Path(directory, "benchmarks.md").write_text(page(setup, results))
        Path(directory, "benchmarks.svg").write_text(chart(results))
    else:
        lines = [[*key, spread(values)] for key, values in sorted(results.items())]
        print(table(["Row", "Figure", "System", "Median (range)"], lines))


if __name__ == "__main__":
    main(*sys.argv[1:])
