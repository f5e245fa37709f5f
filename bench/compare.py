"""Throughput, latency and CPU time of durable groups on this machine, side by side in alternating rounds."""

import argparse
import collections
import concurrent.futures
import functools
import os
import shutil
import statistics
import subprocess
import time
from collections.abc import Callable

import groups
from groups import Group, cpu_seconds

SINGLES = 100
SYNC_DELAY_MS = 50
SYNC_PAUSE_S = 1.5  # until the slowed group is at rest again
LOAD_POLL_S = 0.01  # a hundredth of the shortest run
LOAD_TIMEOUT_S = 300
Figures = dict[str, float]


def latencies_ms(group: Group, numbers: range, pause: float) -> list[float]:
    """Leaders rotate, so asking one member gives each of them its share."""
    taken = []
    for number in numbers:
        began = time.monotonic()
        group.single(0, number)
        taken.append((time.monotonic() - began) * 1000)
        time.sleep(pause)
    return taken


def single(group: Group) -> Figures:
    before = cpu_seconds(group.pids)
    taken = latencies_ms(group, range(100, 100 + SINGLES), 0.02)
    return {
        "one item: CPU over all members, ms": (cpu_seconds(group.pids) - before) * 1000 / SINGLES,
        "one item: until final, p50, ms": statistics.median(taken),
        "one item: until final, p90, ms": statistics.quantiles(taken, n=10)[-1],
    }


def slowed_latency_ms(group: Group, delay_ms: int, numbers: range) -> float:
    calls = "fsync,fdatasync"
    command = ["strace", "-fqq", "-o", os.devnull, f"--trace={calls}", f"--inject={calls}:delay_exit={delay_ms}ms"]
    with subprocess.Popen(command + [f"-p{pid}" for pid in group.pids]) as tracer:
        try:
            time.sleep(0.5)
            if tracer.poll() is not None:
                return float("nan")
            return statistics.median(latencies_ms(group, numbers, SYNC_PAUSE_S))
        finally:
            tracer.terminate()


def syncs(group: Group) -> Figures:
    """Makes every sync slower by a known time, and counts how often that time shows in the latency."""
    if shutil.which("strace") is None:
        return {}
    added = slowed_latency_ms(group, SYNC_DELAY_MS, range(10, 15)) - slowed_latency_ms(group, 0, range(20, 25))
    return {"one item: syncs in a row": added / SYNC_DELAY_MS}


def load(group: Group) -> Figures:
    members = range(group.size)
    firsts = [1000 + request * group.items_a_request for request in range(group.requests_a_member)]
    bodies = [[group.body(member, first) for first in firsts] for member in members]
    items = len(members) * len(firsts) * group.items_a_request

    def send_all(member: int) -> None:
        for body in bodies[member]:
            group.send(member, body)

    goal, before, began = group.committed() + items, cpu_seconds(group.pids), time.monotonic()
    with concurrent.futures.ThreadPoolExecutor(len(members)) as pool:
        list(pool.map(send_all, members))
    while group.committed() < goal:
        if time.monotonic() > began + LOAD_TIMEOUT_S:
            raise TimeoutError("not everything is committed")
        time.sleep(LOAD_POLL_S)
    return {
        "load: CPU an item over all members, us": (cpu_seconds(group.pids) - before) * 1e6 / items,
        "load: committed, thousand items a second": items / (time.monotonic() - began) / 1000,
    }


MEASURES: dict[str, Callable[[Group], Figures]] = {"single": single, "syncs": syncs, "load": load}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("credimus", nargs="+", help="one binary, or several to compare")
    parser.add_argument("--cometbft", help="its binary: adds the first Credimus on CometBFT, and its own store")
    parser.add_argument("--cbor", action="store_true", help="adds the first Credimus with its load sent as CBOR")
    parser.add_argument("--members", type=int, default=4)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--only", choices=MEASURES, action="append")
    options = parser.parse_args()
    systems = {binary: functools.partial(groups.credimus, binary) for binary in options.credimus}
    first = options.credimus[0]
    if options.cbor:
        systems[f"{first} with CBOR"] = functools.partial(groups.credimus, first, cbor=True)
    if options.cometbft:
        program = shutil.which(options.cometbft) or options.cometbft
        systems[f"{first} on CometBFT"] = functools.partial(groups.credimus, first, on_cometbft=program)
        systems[options.cometbft] = functools.partial(groups.cometbft, program)
    seen: dict[str, dict[str, list[float]]] = collections.defaultdict(lambda: collections.defaultdict(list))
    order = list(systems)
    for _ in range(options.rounds):
        for binary in order:
            with systems[binary](options.members) as group:
                latencies_ms(group, range(4), 0.2)
                for measure in options.only or MEASURES:
                    for what, figure in MEASURES[measure](group).items():
                        seen[what][binary].append(figure)
        order.reverse()  # memory that the one before has just freed is cheaper in a virtual machine
    groups.print_rounds(f"{options.members} members", options.rounds, seen)


if __name__ == "__main__":
    main()
