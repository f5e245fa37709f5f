"""`combine` of a million IPv4 entries in eight files, beside iprange, which only unites them, and `sort | uniq -c`.

usage: python3 bench/combine.py CREDIMUS [--reference OLDER_CREDIMUS] [--runs N]

The files have the sizes and the overlap of real lists (tests/cluster/days.py), or so much overlap that all is listed.
Each is sorted or shuffled, and has comments and networks. The programs take turns. CPU time is that of all a program's
processes, and memory is the peak of the largest.
"""

import argparse
import pathlib
import random
import resource
import shutil
import socket
import statistics
import subprocess
import sys
import tempfile
import time
from typing import NamedTuple

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "tests" / "cluster"))
import days  # noqa: E402

ENTRIES = 1_000_000
WITNESSES = 3
NETWORK_SHARE = 0.005
COMMENT_EVERY = 1000
# How many subjects are on that many lists.
OVERLAPS = {"real overlap": days.RECORDED_OVERLAP, "much overlap": {3: 4, 4: 2, 5: 1, 6: 1}}
ORDERS = ("sorted", "shuffled")
# The first bytes of addresses among which nothing is private or reserved.
PUBLIC = [first for first in range(1, 224) if first not in (10, 100, 127, 169, 172, 192)]


class Cost(NamedTuple):
    elapsed_ms: float
    cpu_ms: float
    peak_mb: float


def some_lists(chance: random.Random, overlap: dict[int, int]) -> set[int]:
    (count,) = chance.choices(list(overlap), list(overlap.values()))
    lists: set[int] = set()
    while len(lists) < count:
        lists.update(chance.choices(range(days.LISTS), days.RECORDED_SIZES))
    return lists


def write(folder: pathlib.Path, overlap: dict[int, int]) -> None:
    """Writes the files in each order, and the addresses that enough of them name."""
    chance = random.Random(1)
    kinds = [some_lists(chance, overlap) for _ in range(10_000)]
    files: list[list[tuple[int, str]]] = [[] for _ in range(days.LISTS)]
    agreed, entries = [], 0
    while entries < ENTRIES:
        lists = chance.choice(kinds)
        spare = chance.randint(8, 16) if chance.random() < NETWORK_SHARE else 0
        number = (chance.choice(PUBLIC) << 24 | chance.getrandbits(24)) >> spare << spare
        text = socket.inet_ntoa(number.to_bytes(4, "big")) + (f"/{32 - spare}" if spare else "") + "\n"
        for i in lists:
            files[i].append((number, text))
        if len(lists) >= WITNESSES and not spare:
            agreed.append(text)
        entries += len(lists)
    (folder / "agreed").write_text("".join(agreed))
    for i, shuffled in enumerate(files):
        for order, rows in zip(ORDERS, (sorted(shuffled), shuffled), strict=True):
            lines = (text if at % COMMENT_EVERY else f"# from entry {at}\n{text}" for at, (_, text) in enumerate(rows))
            (folder / f"{order}-{i}").write_text("".join(lines))


def check(folder: pathlib.Path) -> int:
    """Networks add a few entries to those that enough files name."""
    agreed, listed = (set((folder / name).read_text().splitlines()) for name in ("agreed", "combine"))
    assert agreed <= listed and len(listed) < 1.1 * len(agreed), "combine has written a wrong list"
    return sum(not line.startswith("#") for line in listed)


def measure(command: list[str], output: pathlib.Path) -> Cost:
    """The peak is from GNU time, because that of a child of ours would begin at our own."""
    peak = output.with_name("peak")
    with output.open("wb") as out:
        before, begun = resource.getrusage(resource.RUSAGE_CHILDREN), time.monotonic()
        subprocess.run(["time", "-f", "%M", "-o", peak, *command], stdout=out, stderr=subprocess.DEVNULL, check=True)
        elapsed, after = time.monotonic() - begun, resource.getrusage(resource.RUSAGE_CHILDREN)
    cpu = after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime
    return Cost(1000 * elapsed, 1000 * cpu, int(peak.read_text()) * 1024 / 1e6)


def race(programs: dict[str, list[str]], files: list[str], folder: pathlib.Path, runs: int) -> None:
    costs: dict[str, list[Cost]] = {name: [] for name in programs}
    for _ in range(runs):
        for name, command in programs.items():
            costs[name].append(measure(command + files, folder / name))
    medians = {name: [statistics.median(values) for values in zip(*costs[name], strict=True)] for name in programs}
    print(f"  {'':20}{'elapsed, ms':24}{'CPU, ms':24}peak, MB")
    for name, taken in costs.items():
        cells = (f"{statistics.median(v):.0f} ({min(v):.0f}..{max(v):.0f})" for v in zip(*taken, strict=True))
        print(f"  {name:20}" + "".join(f"{cell:24}" for cell in cells).rstrip())
    for peer in programs.keys() & {"iprange", "polars"}:
        ratios = (ours / theirs for ours, theirs in zip(medians["combine"], medians[peer], strict=True))
        print(f"  {'combine / ' + peer:20}" + "".join(f"{ratio:<24.2f}" for ratio in ratios).rstrip())


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("binary")
    parser.add_argument("--reference")
    parser.add_argument("--runs", type=int, default=5)
    options = parser.parse_args()
    if not shutil.which("time"):
        print("skipping combine: apt-get install time")
        return
    programs = {"combine": [options.binary, "combine"]}
    if options.reference:
        programs["reference"] = [options.reference, "combine"]
    # Give iprange nothing but IPv4 and comments: it asks the DNS about any other line.
    if shutil.which("iprange"):
        programs["iprange"] = ["iprange"]
    else:
        print("skipping iprange: apt-get install iprange")
    programs["sort | uniq -c"] = ["sh", "-c", 'export LC_ALL=C; sort "$@" | uniq -c', "sh"]
    with tempfile.TemporaryDirectory() as work:
        folder = pathlib.Path(work)
        for name, overlap in OVERLAPS.items():
            write(folder, overlap)
            for order in ORDERS:
                print(f"{ENTRIES} entries, {name}, {order}; medians of {options.runs}")
                race(programs, [str(folder / f"{order}-{i}") for i in range(days.LISTS)], folder, options.runs)
                print(f"  {check(folder)} listed", flush=True)


if __name__ == "__main__":
    main()
