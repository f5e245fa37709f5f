"""What waiting followers cost a member: its writes with and without them, while its list changes ten times a second.

usage: python3 bench/followers.py BUILD_FOLDER [FOLLOWERS [ENTRIES [SECONDS]]]      (default: 1000 100000 10)

It needs the targets `credimus` and `bench/bench_followers`. The writes are single reports at random times, so they meet
the followers' answers as often as real ones would. Followers share one token, and run on the members' machine.
"""

import contextlib
import random
import statistics
import subprocess
import sys
import time
from collections import defaultdict
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from groups import Cluster, Member, cpu_seconds, print_rounds

PORTION = 10000
CHANGES_A_SECOND = 10
WRITES_A_SECOND = 20
ROUNDS = 3

Answer = tuple[int, ...]  # the number of a change, bytes, nanoseconds


def report(subject: str) -> dict[str, object]:
    return {"topic": "threats", "subject": subject, "observation": "o", "llr": 3}


def fill(cluster: Cluster, members: list[Member], subjects: list[str]) -> None:
    for first in range(0, len(subjects), PORTION):
        for member in members:
            member.tell_lines([report(subject) for subject in subjects[first:first + PORTION]])
        cluster.settle()


@contextlib.contextmanager
def crowd(program: Path, member: Member, token: str, followers: int) -> Iterator[list[Answer]]:
    """The list has the answers once the block is left."""
    answers: list[Answer] = []
    command = [str(word) for word in (program, member.connection().port, followers, member.status()["final_height"])]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
        assert process.stdin is not None and process.stdout is not None
        print(token, file=process.stdin, flush=True)
        assert process.stdout.readline() == "ready\n"
        time.sleep(0.5)
        yield answers
        time.sleep(0.5)
        answers.extend(tuple(map(int, line.split())) for line in process.communicate()[0].splitlines())
    assert process.returncode == 0


def change(member: Member, subjects: list[str]) -> list[tuple[int, int]]:
    """Sends the third report of each. Returns when it was sent and known to be final."""
    link, began, changes = member.connection(), time.monotonic(), []
    for number, subject in enumerate(subjects):
        time.sleep(max(0, began + number / CHANGES_A_SECOND - time.monotonic()))
        sent = time.monotonic_ns()
        member.post("/v1/evidence?ack=final", report(subject), connection=link)
        changes.append((sent, time.monotonic_ns()))
    return changes


def write(member: Member, seconds: int, seed: int) -> dict[str, list[float]]:
    link, dice, end = member.connection(), random.Random(seed), time.monotonic() + seconds
    waits: dict[str, list[float]] = defaultdict(list)
    while time.monotonic() < end:
        time.sleep(dice.expovariate(WRITES_A_SECOND))
        ack, began = dice.choice(("local", "final")), time.monotonic()
        member.post(f"/v1/evidence?ack={ack}", report(f"lone{dice.getrandbits(48)}.example"), connection=link)
        waits[ack].append((time.monotonic() - began) * 1000)
    return waits


def percentile(figures: list[float], hundredths: int) -> float:
    return sorted(figures)[len(figures) * hundredths // 100]


def delays(changes: list[tuple[int, int]], answers: list[Answer], followers: int) -> dict[str, float]:
    assert len(answers) == len(changes) * followers, "not every follower got each change once"
    after_sent = [(at - changes[number][0]) / 1e6 for number, _, at in answers]
    after_final = [(at - changes[number][1]) / 1e6 for number, _, at in answers]
    return {"ms from the writer's final answer to a follower's, median": statistics.median(after_final),
            "ms from sending the third report to a follower's answer, median": statistics.median(after_sent),
            "the same, 99th percentile": percentile(after_sent, 99),
            "bytes of an answer, with its headers": statistics.median(size for _, size, _ in answers)}


def measure(cluster: Cluster, program: Path, token: str, followers: int, seconds: int, turn: int) -> dict[str, float]:
    member = cluster.members[0]
    subjects = [f"change{turn}-{followers}-{n}.example" for n in range(seconds * CHANGES_A_SECOND)]
    fill(cluster, cluster.members[1:3], subjects)
    with crowd(program, member, token, followers) as answers, ThreadPoolExecutor(1) as pool:
        cpu, began = cpu_seconds([member.process.pid]), time.monotonic()
        writing = pool.submit(write, member, seconds, turn * 10**6 + followers)
        changes = change(member, subjects)
        waits, took = writing.result(), time.monotonic() - began
        figures = {"changes a second": len(changes) / took,
                   "% of a core at the member": (cpu_seconds([member.process.pid]) - cpu) / took * 100}
    for ack in ("local", "final"):
        figures[f"ms for a write with ack={ack}, median"] = statistics.median(waits[ack])
        figures[f"ms for a write with ack={ack}, 90th percentile"] = percentile(waits[ack], 90)
    return figures | delays(changes, answers, followers)


def main(folder: Path, followers: int = 1000, entries: int = 100000, seconds: int = 10) -> None:
    seen: dict[str, dict[str, list[float]]] = defaultdict(lambda: defaultdict(list))
    program = folder / "bench" / "bench_followers"
    with Cluster(4, binary=str(folder / "credimus")) as cluster:
        token = Path(cluster.directory, "followers.token")
        cluster.run("token", "add", cluster.members[0].directory, "followers", "--role", "list", "-o", str(token))
        fill(cluster, cluster.members[:3], [f"2a00:{n >> 16:x}:{n & 65535:x}::1" for n in range(entries)])
        for turn in range(ROUNDS):
            for count in (1, followers):
                figures = measure(cluster, program, token.read_text().strip(), count, seconds, turn)
                print(f"round {turn + 1}, {count} waiting: a final write takes "
                      f"{figures['ms for a write with ack=final, median']:.1f} ms", flush=True)
                for what, figure in figures.items():
                    seen[what][f"{count} waiting"].append(figure)
    print_rounds(f"followers of a list of {entries} entries", ROUNDS, seen)


if __name__ == "__main__":
    main(Path(sys.argv[1]).resolve(), *map(int, sys.argv[2:]))
