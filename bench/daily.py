"""The main job: from eight list files to a verified list, on the first day, on the next, and once more unchanged.

The lists have the overlap and churn of real ones (tests/cluster/days.py); with $BLOCKLISTS they are the recorded ones.
The systems take turns, and each round has new groups. CPU time includes what members do after answering.
"""

import argparse
import base64
import collections
import concurrent.futures
import contextlib
import functools
import json
import os
import pathlib
import random
import re
import resource
import shlex
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator
from typing import NamedTuple

import groups
from groups import Cluster, cpu_seconds

# isort: split
import days

STAGES = ("the first day", "the next day", "the same lists again")
ITEMS_SENT = re.compile(rb"^credimus_http_items_(?:accepted|repeated)_total (\d+)$", re.MULTILINE)


class Day(NamedTuple):
    files: list[str]
    expected: list[str]


class System(NamedTuple):
    pids: list[int]
    run: Callable[[Day], object]
    stages: int = len(STAGES)
    finish: Callable[[Day], object] = lambda _day: None


@contextlib.contextmanager
def credimus(binary: str) -> Iterator[System]:
    def run(day: Day) -> None:
        days.follow(cluster, day.files)
        assert days.verified(cluster, 0) == day.expected

    def finish(day: Day) -> None:
        """An unchanged list must not have cost an item."""
        sent = 0
        for member in cluster.members:
            member.get("/v1/questions?limit=1&topics=false")
            sent += sum(map(int, ITEMS_SENT.findall(member.get("/metrics"))))
        assert sent_by.setdefault(day.files[0], sent) == sent > 0

    sent_by: dict[str, int] = {}

    with Cluster(days.LISTS, binary) as cluster:
        yield System([member.process.pid for member in cluster.members], run, finish=finish)


@contextlib.contextmanager
def without_names(binary: str) -> Iterator[System]:
    """Such an import takes nothing back, so the list only grows."""
    masks: collections.Counter[str] = collections.Counter()

    def run(day: Day) -> None:
        for member, file in zip(cluster.members, day.files, strict=True):
            cluster.run("import", member.directory, file)
        cluster.settle()
        listed[:] = days.verified(cluster, 0)

    def finish(day: Day) -> None:
        for i, file in enumerate(day.files):
            for subject in pathlib.Path(file).read_text().split():
                masks[subject] |= 1 << i
        assert listed == sorted(subject for subject, mask in masks.items() if mask.bit_count() >= 3)

    listed: list[str] = []

    with Cluster(days.LISTS, binary) as cluster:
        yield System([member.process.pid for member in cluster.members], run, finish=finish)


@contextlib.contextmanager
def without_topics(binary: str) -> Iterator[System]:
    """It only imports: it has no list to verify, and never takes an entry back."""
    with Cluster(days.LISTS, binary) as cluster:
        pids = [member.process.pid for member in cluster.members]
        yield System(pids, lambda day: days.follow(cluster, day.files, replaces=False))


@contextlib.contextmanager
def cometbft(binary: str) -> Iterator[System]:
    """One transaction for each listing that comes or goes. It only stores them."""
    told: list[set[str]] = [set() for _ in range(days.LISTS)]

    def send(member: int, file: str) -> int:
        listed = set(pathlib.Path(file).read_text().split())
        changes = [f"{member}/{s}={int(s in listed)}".replace(":", "-") for s in sorted(listed ^ told[member])]
        told[member] = listed
        for first in range(0, len(changes), group.items_a_request):
            texts = (base64.b64encode(text.encode()).decode() for text in changes[first:][: group.items_a_request])
            calls = [{"jsonrpc": "2.0", "id": 1, "method": "broadcast_tx_async", "params": [text]} for text in texts]
            group.send(member, json.dumps(calls).encode())
        return len(changes)

    def run(day: Day) -> None:
        before = group.committed()
        with concurrent.futures.ThreadPoolExecutor(days.LISTS) as pool:
            goal = before + sum(pool.map(send, range(days.LISTS), day.files))
        Cluster.wait_until(lambda: group.committed() >= goal, "everything is committed", 900)

    with groups.cometbft(binary, days.LISTS) as group:
        yield System(group.pids, run, stages=2)


@contextlib.contextmanager
def floor() -> Iterator[System]:
    def run(day: Day) -> None:
        command = f"export LC_ALL=C; sort {shlex.join(day.files)} | uniq -c"
        subprocess.run(command, shell=True, check=True, stdout=subprocess.DEVNULL)

    yield System([], run)


def commands_seconds() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def measure(system: System, day: Day) -> dict[str, float]:
    members, commands, began = cpu_seconds(system.pids), commands_seconds(), time.monotonic()
    system.run(day)
    elapsed = time.monotonic() - began
    system.finish(day)
    return {
        "elapsed": elapsed,
        "CPU at each member": (cpu_seconds(system.pids) - members) / days.LISTS,
        "CPU in the commands": commands_seconds() - commands,
    }


def write_day(histories: list[bytes], day: int, folder: pathlib.Path) -> Day:
    masks = days.masks_of(histories, day)
    folder.mkdir()
    print(f"{sum(mask.bit_count() for mask in masks.values())} listings of {len(masks)} subjects")
    return Day(days.write(masks, str(folder)), sorted(subject for subject in masks if masks[subject].bit_count() >= 3))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("credimus", nargs="+", help="one binary, or several to compare")
    parser.add_argument("--reference", help="a release of Credimus from before topics")
    parser.add_argument("--cometbft", help="its binary")
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--last-day-first", action="store_true", help="only the second day, into an empty group")
    options = parser.parse_args()
    systems = {binary: functools.partial(credimus, binary) for binary in options.credimus}
    systems[f"{options.credimus[0]}, without --source"] = functools.partial(without_names, options.credimus[0])
    if options.reference:
        systems[options.reference] = functools.partial(without_topics, options.reference)
    if options.cometbft:
        systems[options.cometbft] = functools.partial(cometbft, options.cometbft)
    systems["sort | uniq -c"] = functools.partial(floor)
    folder = os.environ.get("BLOCKLISTS")
    histories = days.recorded(folder) if folder else days.like_recorded(random.Random(1))
    seen: dict[str, dict[str, list[float]]] = collections.defaultdict(lambda: collections.defaultdict(list))
    with tempfile.TemporaryDirectory() as work:
        first, second = (write_day(histories, day, pathlib.Path(work, str(-day))) for day in (-2, -1))
        plan = [second] if options.last_day_first else [first, second, second]
        for _ in range(options.rounds):
            for name, start in systems.items():
                with start() as system:
                    for stage, day in zip(STAGES, plan[: system.stages], strict=False):
                        for what, figure in measure(system, day).items():
                            seen[f"{stage}: {what}"][name].append(figure)
    groups.print_rounds(f"{days.LISTS} members, seconds", options.rounds, seen, digits=2)


main()
