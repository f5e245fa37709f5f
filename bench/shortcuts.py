"""What memos, stencils and reading ahead save the member that takes a list's reports.

usage: python3 bench/shortcuts.py build/bench/bench_shortcuts [SUBJECTS]      (default: 1000000)

One group runs throughout, and each shortcut is switched off in turn (bench/shortcuts.c). Stencils are kept in memos,
and so go with them. A saving is the difference to the turn with all shortcuts in the same round.
"""

import collections
import math
import os
import pathlib
import random
import sys
import tempfile
from collections.abc import Sequence

from groups import Cluster, cpu_seconds

PORTION = 4000
ROUNDS = 151
ALL = "none"
SHORTCUTS = (ALL, "stencils", "memos", "read_ahead")


def report(cluster: Cluster, numbers: Sequence[int], llr: str) -> float:
    """Microseconds of CPU time for each."""
    member = cluster.members[0]
    line = '{"topic":"threats","subject":"h%08x.portal.example","observation":"list","llr":"%s"}\n'
    before = cpu_seconds([member.process.pid])
    for first in range(0, len(numbers), PORTION):
        body = "".join(line % (n * 2654435761 % 2**32, llr) for n in numbers[first : first + PORTION])
        member.post("/v1/evidence?ack=committed", body.encode(), kind="application/x-ndjson")
    cluster.wait_until(lambda: member.get("/v1/questions?limit=1"), "the index has caught up", 600)
    return (cpu_seconds([member.process.pid]) - before) * 1e6 / len(numbers)


def summary(figures: list[float]) -> str:
    """The median, with the ranks between which it lies with a confidence of 95 %."""
    ranked, reach = sorted(figures), math.ceil(0.98 * math.sqrt(len(figures)))
    middle = len(ranked) // 2
    return f"{ranked[middle]:6.2f} ({ranked[middle - reach]:.2f} .. {ranked[middle + reach]:.2f})"


def main(binary: str, count: int) -> None:
    chance = random.Random(1)
    seen: dict[str, list[float]] = collections.defaultdict(list)
    with tempfile.TemporaryDirectory() as folder:
        os.environ["SHORTCUTS_OFF"] = folder
        with Cluster(4, binary) as cluster:
            report(cluster, range(count), "2")
            for turn in range(ROUNDS):
                for place, name in enumerate(chance.sample(SHORTCUTS, len(SHORTCUTS))):
                    switch = pathlib.Path(folder, name)
                    switch.touch()
                    seen[name].append(report(cluster, chance.sample(range(count), PORTION), f"1.{turn:03}{place}"))
                    switch.unlink()
    print(f"µs a report on a random one of {count} subjects, median of {ROUNDS} rounds (95 % interval)")
    print(f"{summary(seen[ALL])}  with all shortcuts")
    for name in SHORTCUTS[1:]:
        print(f"{summary([off - on for off, on in zip(seen[name], seen[ALL], strict=True)])}  saved by {name}")


main(sys.argv[1], int(sys.argv[2]) if len(sys.argv) > 2 else 1000000)
