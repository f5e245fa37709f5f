"""What a report, a look-up, a page, a restart and an export cost one member as the subjects grow.

usage: python3 bench/scale.py [SUBJECTS ...]      (default: 100000 1000000)

Three of four members run. One reports on every subject; the figures are those of another.
"""

import os
import pathlib
import random
import signal
import statistics
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Sequence

from groups import Cluster, Member, cpu_milliseconds, cpu_seconds

PORTION = 4000
SAMPLE = 40000
REPEATS = 15


def subject(number: int) -> str:
    return f"h{number * 2654435761 % 2**32:08x}.portal.example"


def await_page(member: Member, path: str = "/v1/questions?limit=1") -> None:
    """Until the member's index has caught up."""
    member.cluster.wait_until(lambda: member.get(path), "the member lists its questions", 600)


def report(cluster: Cluster, numbers: Sequence[int], observation: str = "list") -> None:
    for first in range(0, len(numbers), PORTION):
        tells = [
            {"topic": "threats", "subject": subject(n), "observation": observation, "llr": "2"}
            for n in numbers[first : first + PORTION]
        ]
        cluster.members[0].tell_lines(tells, "committed")
    cluster.settle()
    await_page(cluster.members[1])


class Prober(threading.Thread):
    """The most CPU time that the member spends between two answers to health checks."""

    def __init__(self, member: Member) -> None:
        super().__init__(daemon=True)
        self.member, self.longest, self.is_ending = member, 0.0, False
        self.start()

    def run(self) -> None:
        connection = self.member.connection()
        while not self.is_ending:
            before = cpu_seconds([self.member.process.pid])
            self.member.request("GET", "/healthz", connection=connection)
            self.longest = max(self.longest, cpu_seconds([self.member.process.pid]) - before)
            time.sleep(0.02)


def show(value: float, unit: str, what: str) -> None:
    print(f"{value:10.2f} {unit:3} {what}", flush=True)


def measure_work(member: Member, what: str, count: int, work: Callable[[], object]) -> None:
    prober = Prober(member)
    show(cpu_milliseconds(member, work) * 1000 / count, "µs", what)
    prober.is_ending = True
    prober.join()
    show(prober.longest * 1000, "ms", "  longest pause")


def measure_read(member: Member, path: str) -> None:
    member.get(path)
    times = [cpu_milliseconds(member, lambda: member.get(path)) for _ in range(REPEATS)]
    show(statistics.median(times), "ms", f"({min(times):.2f} to {max(times):.2f}) {path}")


def resident_megabytes(pid: int) -> float:
    return int(pathlib.Path(f"/proc/{pid}/statm").read_text().split()[1]) * os.sysconf("SC_PAGE_SIZE") / 1e6


def measure_restart(member: Member) -> None:
    member.kill(signal.SIGTERM)
    member.start()
    await_page(member)
    show(cpu_seconds([member.process.pid]), "s", "restart, until the first page")


def measure_rebuild(member: Member) -> None:
    member.kill(signal.SIGTERM)
    pathlib.Path(member.directory, "index.db").unlink()
    member.start()
    await_page(member)
    show(cpu_seconds([member.process.pid]), "s", "restart without index.db, until the first page")


def measure_export(cluster: Cluster, member: Member) -> None:
    """Every row is read, and none passes the filter, so no certificates are fetched."""
    command = [cluster.binary, "export", member.directory, "--min-support", "4", "-o", os.devnull]
    _, status, usage = os.wait4(subprocess.Popen(command).pid, 0)
    assert status == 0
    show(usage.ru_maxrss / 1000, "MB", "export")


def measure(cluster: Cluster, known: int, count: int) -> None:
    member = cluster.members[1]
    report(cluster, range(known, count - SAMPLE))
    print(f"{count} subjects")
    measure_work(member, "a report on a new subject", SAMPLE, lambda: report(cluster, range(count - SAMPLE, count)))
    measure_work(member, "a list again, in its order", SAMPLE, lambda: report(cluster, range(SAMPLE), f"list {count}"))
    drawn = random.Random(1).sample(range(count), SAMPLE)
    measure_work(member, "a report on a random subject", SAMPLE, lambda: report(cluster, drawn, str(count)))
    show(resident_megabytes(member.process.pid), "MB", "memory")
    for file in sorted(pathlib.Path(member.directory).glob("*.db")):
        show(file.stat().st_size / 1e6, "MB", file.name)
    found = member.get(f"/v1/topics/threats/lookup?subject={subject(7)}")["subjects"][0]["question"]
    middle = member.get(f"/v1/questions?offset={count // 2}&limit=1")["next"]
    for path in ("/healthz", "/v1/status", f"/v1/topics/threats/lookup?subject={subject(7)}"):
        measure_read(member, path)
    measure_read(member, f"/v1/questions/{found}/evidence")
    for query in ("order=newest", f"cursor={middle}", "status=undecided", f"text={subject(7)}"):
        measure_read(member, f"/v1/questions?{query}")
    measure_restart(member)


def main(counts: list[int]) -> None:
    cluster = Cluster(4)
    cluster.members.pop()
    with cluster:
        for known, count in zip([0, *counts], counts, strict=False):
            measure(cluster, known, count)
        member, path = cluster.members[1], "/v1/questions?order=title"
        measure_work(member, "ranking by title, for each subject", counts[-1], lambda: await_page(member, path))
        measure_read(member, path)
        measure_export(cluster, member)
        measure_rebuild(member)


main([int(count) for count in sys.argv[1:]] or [100000, 1000000])
