"""What a lone report and a lone question cost in a new group and in an old one, and how long `export` takes.

Four members take them through the first. Figures are the average member's, and span two snapshots each.
"""

import argparse
import subprocess
import time
from collections.abc import Callable
from functools import partial
from typing import Any

from groups import Cluster, take_turns
from lone_report import System, spent

BLOCKS = 2048  # two intervals between snapshots
AT_ONCE = 2000


def question(subject: object) -> dict[str, Any]:
    return {"title": "Is the pump worn?", "subject": f"pump {subject}", "hypotheses": ["worn", "sound"]}


def decide_many(cluster: Cluster, first: int) -> None:
    asked = cluster.members[0].post("/v1/questions?ack=final", [question(first + i) for i in range(AT_ONCE)])
    rows = [{"question": it["question"], "observation": "reading", "llr": 7} for it in asked["questions"]]
    for member in cluster.members[:3]:
        member.tell_lines(rows, "committed")


def cost(cluster: Cluster, label: str, send: Callable[[int], None]) -> dict[str, float]:
    system = System([member.process.pid for member in cluster.members], send)
    before = spent(system)
    for number in range(BLOCKS):
        send(number)
    return {f"{label}, {what}": (total - before[what]) / BLOCKS for what, total in spent(system).items()}


def lone_items(cluster: Cluster, age: str) -> dict[str, float]:
    member = cluster.members[0]
    asked = member.ask(**question(age))

    def report(number: int) -> None:
        member.post("/v1/evidence?ack=committed", {"question": asked, "observation": str(number), "llr": "0.000001"})

    def ask(number: int) -> None:
        member.post("/v1/questions?ack=committed", question(f"{age} {number}"))

    for number in range(BLOCKS // 2):  # a snapshot then has all that came before
        report(BLOCKS + number)
    return cost(cluster, f"{age}: a report", report) | cost(cluster, f"{age}: a question", ask)


def measure(binary: str, questions: int) -> dict[str, float]:
    with Cluster(4, binary) as cluster:
        figures = lone_items(cluster, "new")
        for first in range(0, questions, AT_ONCE):
            decide_many(cluster, first)
        figures |= lone_items(cluster, "old")
        began = time.monotonic()
        export = [binary, "export", cluster.members[0].directory, "--format", "csv"]
        subprocess.run(export, stdout=subprocess.DEVNULL, check=True)
        return figures | {"export as CSV, s": time.monotonic() - began}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("credimus", nargs="+", help="one binary, or several to compare")
    parser.add_argument("--questions", type=int, default=100_000)
    parser.add_argument("--rounds", type=int, default=3)
    options = parser.parse_args()
    systems = {binary: partial(measure, binary, options.questions) for binary in options.credimus}
    take_turns("an old group", options.rounds, dict(systems))


if __name__ == "__main__":
    main()
