"""One member's CPU time for pages of questions and of TAXII objects, in a group of four with many verdicts.

usage: python3 bench/lists.py [QUESTIONS]      (default: 100000)
"""

import pathlib
import statistics
import sys
import time

from groups import Cluster, Member, cpu_milliseconds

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


def milliseconds(member: Member, path: str) -> float:
    return cpu_milliseconds(member, lambda: member.get(path))


def main(count: int) -> None:
    queries = ["order=newest", "text=HOST77", "order=surest&status=decided", f"order=title&offset={count // 2}"]
    with Cluster(4, rules=3) as cluster:
        member = cluster.members[0]
        fill(cluster, count)
        began = time.monotonic()
        cluster.wait_until(lambda: member.get(OBJECTS), "the collection is published", 600)
        print(f"{time.monotonic() - began:8.1f} s   first TAXII request")
        for path in (*(f"/v1/questions?{query}" for query in (*queries, "limit=1000")), OBJECTS):
            print(f"{statistics.median(milliseconds(member, path) for _ in range(11)):8.1f} ms  {path}")
        for file in (pathlib.Path(member.directory, name) for name in ("history.db", "taxii.db")):
            print(f"{file.stat().st_size / 1e6:8.1f} MB  {file.name}")


main(int(sys.argv[1]) if len(sys.argv) > 1 else 100000)
