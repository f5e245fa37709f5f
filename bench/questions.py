"""Default questions from their ask to their certified verdict, by several programs in turn.

As many members as may lie oppose every verdict. A question is asked by one member, or has a subject and is asked by
all. Questions come in batches of 500, or one at a time. Each figure is the median and the range over the runs, for a
question. CPU time is that of all members together.

    python3 bench/questions.py build/credimus "$(scripts/build-release build 808fe9b6)"
"""

import argparse
import json
import pathlib
import statistics
import sys
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "tests" / "cluster"))
from cluster import Cluster, Member

BATCH = 500
# Whether all ask, and how many questions are open at a time.
KINDS = {
    "own, in batches": (False, BATCH),
    "shared, in batches": (True, BATCH),
    "own, singly": (False, 1),
    "shared, singly": (True, 1),
}


def cpu_seconds(group: Cluster) -> float:
    tasks = (task for member in group.members for task in pathlib.Path(f"/proc/{member.process.pid}/task").iterdir())
    return sum(int((task / "schedstat").read_text().split()[0]) for task in tasks) / 1e9


def ask(member: Member, titles: list[str], is_shared: bool) -> list[str]:
    asks = (
        {"title": it, "hypotheses": ["a", "b"], "mode": "median"} | ({"subject": it} if is_shared else {})
        for it in titles
    )
    answer = member.post(
        "/v1/questions?ack=committed", "\n".join(map(json.dumps, asks)) + "\n", kind="application/x-ndjson"
    )
    return [one["question"] for one in answer.get("questions", [answer])]


def decide(group: Cluster, titles: list[str], is_shared: bool) -> None:
    """The liars report first, and then a majority of all, so that the last report decides."""
    count, asker = len(group.members), group.members[0]
    liars = (count - 1) // 3
    reporters = group.members[: liars + count // 2 + 1]
    ids = ask(asker, titles, is_shared)
    height = asker.status()["height"]
    for turn, member in enumerate(reversed(reporters)):
        while member.status()["height"] < height:
            time.sleep(0.001)
        if is_shared and member is not asker:
            assert ask(member, titles, is_shared) == ids
        reports = [{"question": it, "observation": "all", "llr": "-50" if turn < liars else "9"} for it in ids]
        member.tell_lines(reports, ack="final" if member is asker else "local")
    group.wait_until(lambda: asker.show(ids[-1])["status"] == "decided", "a verdict")


def measure(group: Cluster, kind: str, rounds: int) -> tuple[float, float]:
    """Milliseconds of the clock and of CPU."""
    is_shared, at_once = KINDS[kind]
    began, used = time.monotonic(), cpu_seconds(group)
    for turn in range(rounds):
        decide(group, [f"{kind} {turn}.{i}" for i in range(at_once)], is_shared)
    group.settle()
    return 1e3 * (time.monotonic() - began) / (rounds * at_once), 1e3 * (cpu_seconds(group) - used) / (rounds * at_once)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("programs", nargs="+")
    parser.add_argument("--members", type=int, default=4)
    parser.add_argument("--runs", type=int, default=5)
    parser.add_argument("--batches", type=int, default=20)
    parser.add_argument("--singles", type=int, default=200)
    options = parser.parse_args()
    figures: dict[tuple[str, str], list[tuple[float, float]]] = {
        (kind, it): [] for kind in KINDS for it in options.programs
    }
    for _ in range(options.runs):
        for program in options.programs:
            with Cluster(options.members, binary=program) as group:
                for kind, (_, at_once) in KINDS.items():
                    figures[kind, program].append(
                        measure(group, kind, options.batches if at_once > 1 else options.singles)
                    )
    for (kind, program), runs in figures.items():
        clock, cpu = (
            f"{statistics.median(it):.3f} ms ({min(it):.3f} to {max(it):.3f})" for it in zip(*runs, strict=True)
        )
        print(f"{kind:20} {clock}, CPU {cpu}  {program}")


if __name__ == "__main__":
    main()
