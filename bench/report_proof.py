"""How long a member takes to serve the proof of one report among a million, beside the certificate of its question.

One member sends them all on one question, which leaves the search by observation the most to sift.

usage: python3 bench/report_proof.py [REPORTS [BATCH]]      (default: 1000000, in requests of 4000)
"""

import collections
import random
import sys
import time

from groups import Cluster, print_rounds

ROUNDS = 31


def main(reports: int = 1_000_000, batch: int = 4000) -> None:
    seen: dict[str, list[float]] = collections.defaultdict(list)
    with Cluster(4) as cluster:
        author, reader = cluster.members[3], cluster.members[0]
        question = author.ask(title="many", hypotheses=["yes", "no"], mode="pool", cap=1000, decide_at=10000)
        seqs = []
        for first in range(0, reports, batch):
            lines = [
                {"question": question, "observation": f"r{i}", "llr": "0.000001"}
                for i in range(first, first + batch)
            ]
            seqs.append(author.tell_lines(lines, "committed")["seq"])
        cluster.settle()
        connection, chance, start = reader.connection(), random.Random(1), f"/v1/certificates/{question}"
        for _ in range(ROUNDS):
            for way, path in {
                "the proof, by its link": f"{start}/report?author=3&seq={chance.choice(seqs)}&index=0",
                "the proof, by its observation": f"{start}/report?author=3&observation=r{chance.randrange(reports)}",
                "the question's certificate": start,
            }.items():
                time.sleep(0.1)  # A caller's share of the member's time is not what is measured.
                began = time.perf_counter()
                reader.request("GET", path, connection=connection)
                seen[way].append(1000 * (time.perf_counter() - began))
    print_rounds(f"one of {reports:,} reports", ROUNDS, {"ms": seen})


main(*map(int, sys.argv[1:]))
