"""The time to fetch, verify and print a certified list, and what callers cost a member while the list keeps changing.

usage: python3 bench/list_certificate.py [ENTRIES]      (default: 100000)
"""

import ipaddress
import os
import statistics
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from groups import Cluster, cpu_milliseconds

PORTION = 10000
CALLERS = 16
BUSY_SECONDS = 10
ROUTE = "/v1/topics/threats/certificate"


def report(cluster: Cluster, numbers: range) -> None:
    """Half of the subjects are addresses, and half are domains."""
    subjects = [f"host{n}.example" if n % 2 else str(ipaddress.ip_address((11 << 24) + 37 * n)) for n in numbers]
    for member in cluster.members[:3]:
        member.tell_lines([{"topic": "threats", "subject": one, "observation": "feed", "llr": 3} for one in subjects])


def measure(cluster: Cluster, label: str, *arguments: str) -> None:
    walls, cpus = [], []
    for _ in range(5):
        before = os.times()
        cluster.run(*arguments)
        after = os.times()
        walls.append(after.elapsed - before.elapsed)
        cpus.append(after.children_user + after.children_system - before.children_user - before.children_system)
    print(f"{statistics.median(walls):6.2f} s, {statistics.median(cpus):.2f} s of CPU  {label}")


def resident_megabytes(cluster: Cluster) -> float:
    pages = int(Path(f"/proc/{cluster.members[0].process.pid}/statm").read_text().split()[1])
    return pages * os.sysconf("SC_PAGESIZE") / 1e6


def poll_while_writing(cluster: Cluster, count: int) -> None:
    end, waits, memory = time.monotonic() + BUSY_SECONDS, [], [resident_megabytes(cluster)]

    def poll() -> None:
        while (began := time.monotonic()) < end:
            cluster.members[0].request("GET", ROUTE)
            waits.append(time.monotonic() - began)

    with ThreadPoolExecutor(CALLERS) as pool:
        callers = [pool.submit(poll) for _ in range(CALLERS)]
        while not all(caller.done() for caller in callers):
            report(cluster, range(count, count := count + 1))
            memory.append(resident_megabytes(cluster))
        for caller in callers:
            caller.result()
    print(f"{CALLERS} callers got {len(waits)} lists during {len(memory) - 1} changes:", end=" ")
    print(f"median {statistics.median(waits):.2f} s, at most {max(waits):.2f} s, {max(memory) - memory[0]:+.0f} MB")


def main(count: int) -> None:
    with Cluster(4, rules=5) as cluster:
        member, file = cluster.members[0], Path(cluster.directory, "list.cert")
        for first in range(0, count, PORTION):
            report(cluster, range(first, min(first + PORTION, count)))
            cluster.settle()
        cluster.wait_until(lambda: member.get("/v1/topics/threats")["listed"] == count, "all are listed")
        for turn in ("first", "next"):
            cpu = cpu_milliseconds(member, lambda: member.request("GET", ROUTE))
            print(f"{cpu:6.0f} ms of the member's CPU, {turn} caller")
        measure(cluster, "certificate", "certificate", member.directory, "--topic", "threats", "-o", str(file))
        print(f"{file.stat().st_size / 1e6:6.1f} MB")
        for options in ("", "--format list", "--format nft", "--format rpz"):
            measure(cluster, f"verify {options}", "verify", str(file), "--genesis", cluster.genesis, *options.split())
        poll_while_writing(cluster, count)


main(int(sys.argv[1]) if len(sys.argv) > 1 else 100000)
