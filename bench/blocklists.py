"""The last day of eight block lists: a member's memory and time, look-ups, and `combine` beside `sort | uniq -c`.

usage: python3 bench/blocklists.py CREDIMUS [--reference OLDER_CREDIMUS] [--all-days]

The lists are those in the folder $BLOCKLISTS (tests/cluster/days.py), or generated ones.
"""

import argparse
import os
import pathlib
import random
import shlex
import statistics
import subprocess
import tempfile
import time

from groups import Cluster, cpu_seconds

# isort: split
import days


def spread(values: list[float]) -> str:
    return f"{statistics.median(values):.0f} ({min(values):.0f}..{max(values):.0f})"


def resident_bytes(pids: list[int]) -> list[int]:
    pages = (pathlib.Path(f"/proc/{pid}/statm").read_text().split()[1] for pid in pids)
    return [int(count) * os.sysconf("SC_PAGESIZE") for count in pages]


def race(commands: dict[str, str], runs: int) -> None:
    times: dict[str, list[float]] = {name: [] for name in commands}
    for _ in range(runs):
        for name, command in commands.items():
            begun = time.monotonic()
            subprocess.run(command, shell=True, check=True, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
            times[name].append((time.monotonic() - begun) * 1000)
    for name, values in times.items():
        print(f"{name}: {spread(values)} ms")


def measure_group(binary: str, histories: list[bytes], span: range, has_topics: bool = True) -> None:
    with Cluster(days.LISTS, binary) as cluster:
        pids = [member.process.pid for member in cluster.members]
        empty = resident_bytes(pids)
        for day in span:
            masks = days.masks_of(histories, day)
            files = days.write(masks, cluster.directory)
            begun, cpu = time.monotonic(), cpu_seconds(pids)
            days.follow(cluster, files, replaces=has_topics)
        print(f"{binary}, days {span[0]} to {span[-1]}: {len(masks)} subjects")
        cpu = (cpu_seconds(pids) - cpu) / len(pids)
        print(f"the last day's imports: {time.monotonic() - begun:.1f} s, {cpu:.2f} s of CPU at each member")
        time.sleep(3)  # a member gives freed memory back once it is idle
        grown = [(now - before) / len(masks) for before, now in zip(empty, resident_bytes(pids), strict=True)]
        print(f"resident memory: {spread(grown)} bytes a subject, above {statistics.median(empty) / 1e6:.0f} MB")
        if has_topics:
            lookup = shlex.join([binary, "lookup", cluster.members[0].directory, "-"])
            lines = sum(mask.bit_count() for mask in masks.values())
            race({f"lookup of {lines} lines": f"cat {shlex.join(files)} | {lookup}"}, 5)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("binary")
    parser.add_argument("--reference")
    parser.add_argument("--all-days", action="store_true")
    options = parser.parse_args()
    folder = os.environ.get("BLOCKLISTS")
    print("recorded lists" if folder else "generated lists, since BLOCKLISTS is not set")
    histories = days.recorded(folder) if folder else days.generated(random.Random(1), 96000, 5)
    span = range(len(histories[0]))
    with tempfile.TemporaryDirectory() as work:
        files = shlex.join(days.write(days.masks_of(histories, -1), work))
        combine = f"{shlex.quote(options.binary)} combine {files}"
        race({"combine": combine, "sort | uniq -c": f"export LC_ALL=C; sort {files} | uniq -c"}, 15)
    measure_group(options.binary, histories, span[-1:])
    if options.reference:
        measure_group(options.reference, histories, span[-1:], has_topics=False)
    if options.all_days:
        measure_group(options.binary, histories, span)


main()
