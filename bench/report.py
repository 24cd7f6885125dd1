#!/usr/bin/env python3
"""report.py [RESULTS [SCRIPT]]: prints the median and range of each figure in the results.

Without an argument, writes docs/reference/benchmarks.md and its chart from the files in results/.
With a script's name, the results replace its file there, but only if they pass the page's checks."""
import json
import math
import shutil
import sys
from collections import defaultdict
from itertools import takewhile
from pathlib import Path
from statistics import median
from typing import NamedTuple

HERE = Path(__file__).parent
STORED = {script: HERE / "results" / f"{script}.jsonl" for script in ("run", "replicated", "streams", "half-broken", "volume")}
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


def latency_rows(name, variant):
    return [Row(f"2,000 records/s{variant}: {each}", "ms", f"three nodes: {name}-2000", f"{each}_us", 1e-3) for each in ("p50", "p99")]


MAIN_ROWS = [
    Row("Peak: throughput", "records/s", "three nodes: plain-peak", "records_per_s"),
    Row("Peak with fsync: throughput", "records/s", "three nodes: fsync-peak", "records_per_s"),
    *latency_rows("plain", ""),
    *latency_rows("fsync", " with fsync"),
    Row("Steady load: CPU", "cores", "three nodes: steady", "cores"),
    Row("Steady load: end-to-end p99", "ms", "three nodes: steady", "p99_us", 1e-3),
    Row("Idle: CPU", "cores", "three nodes: idle", "cpu_s_per_min", 1 / 60),
    Row("Leader killed: producer pause", "s", "three nodes: kill-leader", "gap_ms", 1e-3),
    Row("Leader and controller killed: producer pause", "s", "three nodes: kill-controller", "gap_ms", 1e-3),
    Row("Rolling restart: produce p99", "ms", "three nodes: restart", "p99_us", 1e-3),
]
MORE_ROWS = [
    Row("Peak: CPU", "µs a record", "three nodes: plain-peak", "cpu_ns_per_record", 1e-3),
    Row("Peak, 12 partitions: throughput", "records/s", "three nodes: peak", "records_per_s"),
    Row("Peak, 12 partitions: CPU", "µs a record", "three nodes: peak", "cpu_ns_per_record", 1e-3),
    Row("Peak, 12 partitions with zstd: CPU", "µs a record", "three nodes: zstd", "cpu_ns_per_record", 1e-3),
    *latency_rows("wide", ", 1,000 partitions"),
    *latency_rows("fsync-wide", " with fsync, 1,000 partitions"),
    Row("Reassignment: CPU", "µs a record", "three nodes: reassign", "cpu_ns_per_record", 1e-3),
    Row("Rolling restart: duration", "s", "three nodes: restart", "duration_ms", 1e-3),
    Row("First 10 s of a new cluster, 500 producers: throughput", "records/s", "three nodes: fleet-new", "records_per_s"),
    Row("Wide failover: time until all partitions take writes", "s", "three nodes: wide-failover", "gap_ms", 1e-3),
]
FLEET_ROWS = [
    Row("5,000 producers: CPU", "µs a record", "three nodes: fleet-5000", "cpu_ns_per_record", 1e-3),
    *(Row(f"5,000 producers: {each}", "ms", "three nodes: fleet-5000", f"{each}_us", 1e-3) for each in ("p50", "p99")),
    Row("500 producers at their peak: throughput", "records/s", "three nodes: fleet-peak", "records_per_s"),
    Row("500 producers at their peak: CPU", "µs a record", "three nodes: fleet-peak", "cpu_ns_per_record", 1e-3),
    Row("A lone producer: p50", "ms", "three nodes: fleet-lone", "p50_us", 1e-3),
]
ONE_NODE_ROWS = [
    Row("Steady load on one node: CPU", "cores", "steady", "cores"),
    Row("Steady load on one node: end-to-end p99", "ms", "steady", "p99_us", 1e-3),
    Row("Steady load on one node: resident memory", "MiB", "steady", "rss_mib"),
    Row("One producer: throughput", "records/s", "produce", "records_per_s"),
    Row("One producer: CPU", "s/GB", "produce", "cpu_s_per_gb"),
    Row("One consumer on a backlog: throughput", "records/s", "consume", "records_per_s"),
    Row("One consumer on a backlog: CPU", "s/GB", "consume", "cpu_s_per_gb"),
    Row("One producer over TLS: CPU", "s/GB", "produce tls", "cpu_s_per_gb"),
    Row("One consumer over TLS: CPU", "s/GB", "consume tls", "cpu_s_per_gb"),
    Row("50 readers: throughput", "records/s", "readers", "records_per_s"),
    Row("10 transactional producers: throughput", "commits/s", "transactions", "transactions_per_s"),
    Row("Beside a stalling disk: produce p99", "ms", "disk", "healthy_p99_us", 1e-3),
    Row("Start to the first acknowledged record", "s", "start", "first_ack_ms", 1e-3),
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
VOLUME_ROWS = [
    Row("Heap for each GB in active segments", "MB", "heap", "mb_per_gb"),
    Row("Heap for each aborted transaction and partition", "bytes", "heap", "bytes_per_abort"),
    *(
        Row(f"{segments / 1000:g} TB: {title}", unit, f"{result} {segments}", field)
        for segments in (400, 4000)
        for title, unit, result, field in [
            ("clean start", "CPU s", "clean start", "cpu_s"),
            ("start after `kill -9`", "CPU s", "start after kill", "cpu_s"),
            ("first offset for a timestamp", "ms", "timestamp", "ms"),
            ("longest write while all segments expire", "ms", "expiry", "longest_ms"),
        ]
    ),
    Row("Compaction: spare disk", "MB", "compaction", "spare_mb"),
    Row("30 million keys: time to erase a value", "s", "keys", "ms", 1e-3),
    Row("100,000 groups: longest commit while topics are deleted", "ms", "groups", "longest_ms"),
    *(
        Row(f"100,000 {title}: longest write while more are created", "ms", f"change {kind}", "longest_ms")
        for kind, title in [("acls", "ACLs"), ("quotas", "quotas"), ("configs", "group configs")]
    ),
    Row("Cold backlog: end-to-end p99 before", "ms", "cold before", "p99_us", 1e-3),
    Row("Cold backlog: end-to-end p99 during", "ms", "cold during", "p99_us", 1e-3),
    Row("Cold backlog: duration", "s", "cold backlog", "ms", 1e-3),
    Row("Refill: end-to-end p99 before", "ms", "three nodes: refill before", "p99_us", 1e-3),
    Row("Refill: end-to-end p99 during", "ms", "three nodes: refill during", "p99_us", 1e-3),
    Row("Refill: duration", "s", "three nodes: refill", "ms", 1e-3),
    Row("Distant follower: time to catch up", "s", "three nodes: distant", "ms", 1e-3),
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


def setup_of(path, row):
    """Returns the description of the run that measured this row, in a file of several runs."""
    lines = map(json.loads, Path(path).read_text().splitlines())
    earlier = takewhile(lambda line: line["row"] != row, lines)
    return [line for line in earlier if line["row"] == "setup"][-1]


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


def ratio(ours, theirs):
    quotient = median(ours) / median(theirs)
    return f"{quotient:.2f}" if quotient >= 0.01 else "< 0.01"


def comparison(results, rows, *others):
    """The last column compares Milena with the first of the others."""
    lines = []
    for row in rows:
        milena, *theirs = (row.values(results, system.lower()) for system in ("Milena", *others))
        ratios = (ratio(milena, each) for each in theirs)
        lines.append([f"{row.title}, {row.unit}", *map(spread, [milena, *theirs]), *ratios, ahead(row, results, others[0])])
    return table(["", "Milena", *others, *(f"Milena : {other}" for other in others), "Ahead"], lines)


def collectors(results):
    lines = []
    for java in sorted({row for row, _, system in results if system == "zgc"}):
        for name, system in ("G1", "milena"), ("ZGC", "zgc"):
            cpu = spread(results[java, "cores", system])
            p99 = spread([micros / 1000 for micros in results[java, "p99_us", system]])
            worst = [number(max(results[java, field, system])) for field in ("pause_ms", "fences")]
            lines.append([f"{java}, {name}", cpu, p99, *worst])
    return table(["", "CPU, cores", "End-to-end p99, ms", "Longest pause, ms", "Times fenced"], lines)


def links(results):
    lines = [
        [title, *(spread(Row(title, "", "link", f"{link}_{field}", 1e-3).values(results, "milena")) for field in ("cpu_ns_per_record", "p50_us"))]
        for title, link in [("`node.brokers()`", "in_process"), ("Kafka port", "port")]
    ]
    return table(["Link to an embedded node", "CPU to write and read, µs a record", "Median send latency, ms"], lines)


def half_broken(results, variants):
    """Has two columns for each variant, which is the suffix of its cases and the prefix of its heading."""
    faults = {case.partition(":")[0] for case, _, _ in results if case.endswith(list(variants)[-1])}
    lines = [
        [f"`{fault}`", *(pauses(results, fault + variant, system) for variant in variants for system in ("milena", "kafka"))]
        for fault in sorted(faults)
    ]
    return table(["Fault", *(cell for each in variants.values() for cell in (f"{each}Milena", "Kafka"))], lines)


def volume(results):
    lines = [
        [f"{row.title}, {row.unit}", *(number(median(results[row.result, row.field, system]) * row.scale) for system in ("milena", "kafka"))]
        for row in VOLUME_ROWS
    ]
    return table(["", "Milena", "Kafka"], lines)


def pauses(results, case, system):
    return "; ".join(f"{median(results[case, field, system]):.1f}" for field in ("worst_s", "mean_s"))


def chart(results):
    """Draws a bar for each row on a logarithmic axis: to the right if Milena is better."""
    middle, per_doubling, top, step = 480, 48, 50, 22
    height = top + step * len(MAIN_ROWS)
    shapes = [
        '<rect width="100%" height="100%" fill="white"/>',
        f'<text x="{middle - 10}" y="18" text-anchor="end">Kafka is better</text>',
        f'<text x="{middle + 10}" y="18">Milena is better</text>',
    ]
    for doublings in range(-3, 7):
        x = middle + doublings * per_doubling
        shapes.append(f'<path d="M{x} {top - 6}V{height}" stroke="#d0d7de"/>')
        shapes.append(f'<text x="{x}" y="{top - 12}" text-anchor="middle">{2 ** abs(doublings)}x</text>')
    for index, row in enumerate(MAIN_ROWS):
        gain = median(row.costs(results, "kafka")) / median(row.costs(results, "milena"))
        y, width = top + index * step, math.log2(gain) * per_doubling
        shapes.append(f'<text x="8" y="{y + 12}">{row.title}</text>')
        shapes.append(f'<path d="M{middle} {y + 8}h{width:.0f}" stroke="{COLORS[ahead(row, results)]}" stroke-width="14"/>')
    start = f'<svg xmlns="http://www.w3.org/2000/svg" width="800" height="{height}" font-family="sans-serif" font-size="13">'
    return "\n".join([start, *shapes, "</svg>\n"])


def checked(path):
    setup, results = read(path)
    check(results)
    return setup, results


def write_page(files):
    directory = HERE.parent / "docs" / "reference"
    run, results = checked(files["run"])
    replicated, more_results = checked(files["replicated"])
    results.update(more_results)
    streams, stream_results = checked(files["streams"])
    _, faults = checked(files["half-broken"])
    volume_run, sizes = checked(files["volume"])
    page = (HERE / "page.template").read_text().format(
        run=run,
        three=setup_of(files["run"], "three nodes: steady"),
        replicated=replicated,
        streams=streams,
        not_ahead="\n".join(f"- {row.title}" for row in MAIN_ROWS + FLEET_ROWS + MORE_ROWS + ONE_NODE_ROWS if ahead(row, results) != "Milena"),
        main=comparison(results, MAIN_ROWS, "Kafka"),
        fleet=comparison(results, FLEET_ROWS, "Kafka", "Relay"),
        wide_partitions=number(results["three nodes: wide-failover", "partitions", "milena"][0]),
        more=comparison(results, MORE_ROWS, "Kafka"),
        one_node=comparison(results, ONE_NODE_ROWS, "Kafka"),
        collectors=collectors(results),
        alpakka=comparison(stream_results, STREAM_ROWS, "Alpakka"),
        links=links(stream_results),
        volume=volume(sizes),
        volume_run=volume_run,
        faults=half_broken(faults, {"": "", ":controller": "On the controller: "}),
        variants=half_broken(faults, {":stock": "Stock producers: ", ":five": "Five brokers, three dedicated controllers: "}),
    )
    (directory / "benchmarks.md").write_text(page)
    (directory / "benchmarks.svg").write_text(chart(results))


def print_figures(path):
    lines = [[*key, spread(values)] for key, values in sorted(read(path)[1].items())]
    print(table(["Row", "Figure", "System", "Median (range)"], lines))


if __name__ == "__main__":
    if len(sys.argv) == 1:
        write_page(STORED)
    elif len(sys.argv) == 2:
        print_figures(sys.argv[1])
    else:
        write_page({**STORED, sys.argv[2]: sys.argv[1]})
        shutil.copy(sys.argv[1], STORED[sys.argv[2]])
