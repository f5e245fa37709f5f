"""What a member writes for a block with one report.

usage: python3 bench/writes.py [BLOCKS]      (default: 300, in each of three rounds)
"""

import collections
import itertools
import pathlib
import sys
import time

from groups import Cluster, Member, print_rounds

COUNTERS = {"wchar": "passed to the kernel", "write_bytes": "marked for the disk"}


def written(member: Member) -> dict[str, int]:
    lines = pathlib.Path(f"/proc/{member.process.pid}/io").read_text().splitlines()
    return {name: int(count) for name, count in (line.split(": ") for line in lines)}


def main(blocks: int = 300) -> None:
    seen: dict[str, list[float]] = collections.defaultdict(list)
    numbers = itertools.count()
    with Cluster(4) as cluster:
        for _ in range(3):
            before = written(cluster.members[3])
            for number in itertools.islice(numbers, blocks):
                report = {"topic": "threats", "subject": f"s{number // 3}.example", "observation": "ban", "llr": "1.4"}
                cluster.members[number % 3].tell_lines([report], "final")
                time.sleep(0.02)
            after = written(cluster.members[3])
            for name, words in COUNTERS.items():
                seen[words].append((after[name] - before[name]) / blocks / 1000)
    print_rounds("a block with one report", 3, {"kB at one member": seen}, digits=0)


main(*map(int, sys.argv[1:]))
