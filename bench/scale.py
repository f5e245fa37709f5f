"""What a report, a look-up, a page, a restart and an export cost one member as the subjects grow.

usage: python3 bench/scale.py [SUBJECTS ...]      (default: 100000 1000000)

Four of five members run. One reports on every subject, and is removed in the end; the figures are those of another.
"""

import functools
import os
import pathlib
import random
import re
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
EXPIRING_SHARE = 0.3


def subject(number: int) -> str:
    return f"h{number * 2654435761 % 2**32:08x}.portal.example"


def await_page(member: Member, path: str = "/v1/questions?limit=1") -> None:
    """Until the member's index has caught up."""
    member.cluster.wait_until(lambda: member.get(path), "the member lists its questions", 600)


def report(cluster: Cluster, numbers: Sequence[int], observation: str = "list", topic: str = "threats") -> None:
    for first in range(0, len(numbers), PORTION):
        tells = [
            {"topic": topic, "subject": subject(n), "observation": observation, "llr": "2"}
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
            time.sleep(0.005)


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


def measure_bulk_lookup(member: Member, count: int) -> None:
    chance, rates = random.Random(2), []
    for _ in range(5):
        lines = "\n".join(subject(n) for n in chance.sample(range(count), SAMPLE)).encode()
        ask = functools.partial(member.post, "/v1/topics/threats/lookup", lines, kind="text/plain")
        rates.append(SAMPLE / cpu_milliseconds(member, ask))
    show(statistics.median(rates), "k/s", f"({min(rates):.0f} to {max(rates):.0f}) look-ups in bulk")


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
    """The peak is read while it runs: what the kernel reports afterwards includes this process, from before exec."""
    command = [cluster.binary, "export", member.directory, "--format", "csv"]
    with subprocess.Popen(command, stdout=subprocess.PIPE) as export:
        assert export.stdout is not None
        lines, peak = 0, 0
        while part := export.stdout.read(1 << 16):
            lines += part.count(b"\n")
            if found := re.search(r"VmHWM:\s*(\d+)", pathlib.Path(f"/proc/{export.pid}/status").read_text()):
                peak = int(found[1])
    assert export.returncode == 0
    show(peak / 1000, "MB", f"export of {lines} lines")


def await_subjects(cluster: Cluster, topic: str, count: int) -> None:
    member = cluster.members[1]
    cluster.wait_until(lambda: member.get(f"/v1/topics/{topic}")["subjects"] == count, f"{count} in {topic}", 3600)
    await_page(member)


def measure_expiry(cluster: Cluster, count: int) -> None:
    """The group has no quorum until the last report has expired, so all are due in one block."""
    cluster.settle()
    began = time.monotonic()
    report(cluster, range(SAMPLE))
    lifetime_s = 10 + int(2 * (time.monotonic() - began) * count / SAMPLE)
    for member in cluster.members:
        cluster.run("topic", "propose", member.directory, "brief", "--lifetime", f"{lifetime_s}s")
    report(cluster, range(count), topic="brief")
    absent = cluster.members[-1]
    absent.process.send_signal(signal.SIGSTOP)
    assert cluster.members[1].get("/v1/topics/brief")["subjects"] == count, "some have expired too early"
    time.sleep(lifetime_s + 1)

    def expire() -> None:
        absent.process.send_signal(signal.SIGCONT)
        await_subjects(cluster, "brief", 0)

    measure_work(cluster.members[1], f"each of {count} more subjects that expire together", count, expire)


def measure_removal(cluster: Cluster, count: int) -> None:
    def remove() -> None:
        for member in cluster.members:
            cluster.run("member", "propose", member.directory, "remove", "m0", "--ack", "local")
        await_subjects(cluster, "threats", 0)

    measure_work(cluster.members[1], "each subject, when its reporter is removed", count, remove)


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
    measure_bulk_lookup(member, count)
    measure_restart(member)


def main(counts: list[int]) -> None:
    cluster = Cluster(5)
    cluster.members.pop()
    with cluster:
        for known, count in zip([0, *counts], counts, strict=False):
            measure(cluster, known, count)
        measure_expiry(cluster, int(counts[-1] * EXPIRING_SHARE))
        member, path = cluster.members[1], "/v1/questions?order=title"
        measure_work(member, "ranking by title, for each subject", counts[-1], lambda: await_page(member, path))
        measure_read(member, path)
        measure_export(cluster, member)
        measure_rebuild(member)
        measure_removal(cluster, counts[-1])


main([int(count) for count in sys.argv[1:]] or [100000, 1000000])
