"""One member's CPU time and longest pause for pages of TAXII objects, among many verdicts.

usage: python3 bench/lists.py [QUESTIONS]      (default: 100000)
"""

import pathlib
import statistics
import sys
import time

from groups import Cluster, Member, cpu_milliseconds
from pause import pause_milliseconds

PORTION = 5000
OBJECTS = "/taxii2/root/collections/verdicts/objects/"


def fill(cluster: Cluster, count: int) -> None:
    for first in range(0, count, PORTION):
        domains = [f"host{n * 7919 % 1000003}.example" for n in range(first, min(first + PORTION, count))]
        asks = [{"title": domain, "hypotheses": ["malicious", "benign"], "mode": "pool"} for domain in domains]
        asked = cluster.members[0].post("/v1/questions", asks)["questions"]
        cluster.settle()
        for member in cluster.members[:3]:
            member.tell_lines([{"question": each["question"], "observation": "feed", "llr": 5} for each in asked])
    cluster.settle()


def measure(member: Member, path: str) -> None:
    cpu = statistics.median(cpu_milliseconds(member, lambda: member.get(path)) for _ in range(11))
    pause = statistics.median(pause_milliseconds(member, path) for _ in range(11))
    print(f"{cpu:8.1f} ms of CPU {pause:6.1f} ms pause  {path}")


def main(count: int) -> None:
    with Cluster(4, rules=3) as cluster:
        member = cluster.members[0]
        fill(cluster, count)
        began = time.monotonic()
        cluster.wait_until(lambda: member.get(OBJECTS), "the collection is published", 600)
        print(f"{time.monotonic() - began:8.1f} s   first TAXII request")
        measure(member, "/healthz")
        version = member.get(OBJECTS)["objects"][-1]["modified"]
        for query in ("limit=1000", "limit=100", "match[type]=identity", f"limit=100&match[version]={version}"):
            measure(member, f"{OBJECTS}?{query}")
        for file in (pathlib.Path(member.directory, name) for name in ("history.db", "taxii.db")):
            print(f"{file.stat().st_size / 1e6:8.1f} MB  {file.name}")


main(int(sys.argv[1]) if len(sys.argv) > 1 else 100000)
