"""What a report, a look-up, a page, a restart and an export cost one member as the subjects grow.

usage: python3 bench/scale.py [SUBJECTS ...]      (default: 100000 1000000)

Each size has a group of its own, and they take turns. Four of five members run. One reports on every subject, and in
the largest group is removed in the end; the figures are those of another.
"""

import collections
import contextlib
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

from groups import Cluster, Member, cpu_milliseconds, cpu_seconds, print_rounds

PORTION = 4000
SAMPLE = 40000
ROUNDS = 7
REPEATS = 45
EXPIRING_SHARE = 0.3


def subject(number: int) -> str:
    return f"h{number * 2654435761 % 2**32:08x}.portal.example"


def await_page(member: Member, path: str = "/v1/questions?limit=1") -> None:
    """Until the member's index has caught up."""
    member.cluster.wait_until(lambda: member.get(path), "the member lists its questions", 600)


def report(cluster: Cluster, numbers: Sequence[int], llr: str = "2", topic: str = "threats") -> None:
    for first in range(0, len(numbers), PORTION):
        tells = [
            {"topic": topic, "subject": subject(n), "observation": "list", "llr": llr}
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
    report(cluster, range(SAMPLE), "4")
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


def new_subjects(count: int, turn: int) -> range:
    """The later half of a group's subjects, so that each size has its share of merges and snapshots."""
    return range(count * (ROUNDS + turn) // (2 * ROUNDS), count * (ROUNDS + turn + 1) // (2 * ROUNDS))


def compare_reports(clusters: dict[int, Cluster]) -> None:
    """Merges and snapshots are rare, so the mean counts."""
    draws: dict[str, Callable[[int, int], Sequence[int]]] = {
        "a report on a new subject": new_subjects,
        "a list again, in its order": lambda _count, _turn: range(SAMPLE),
        "a report on a random subject": lambda count, turn: random.Random(turn).sample(range(count), SAMPLE),
    }
    for kind, (what, draw) in enumerate(draws.items()):
        seen: dict[int, list[float]] = collections.defaultdict(list)
        for turn in range(ROUNDS):
            for count, cluster in clusters.items():
                numbers = draw(count, turn)
                work = functools.partial(report, cluster, numbers, f"1.{kind}{turn}")
                seen[count].append(cpu_milliseconds(cluster.members[1], work) * 1000 / len(numbers))
        for count, costs in seen.items():
            show(statistics.mean(costs), "µs", f"({min(costs):.1f} to {max(costs):.1f}) {what}, among {count}")


def reads_of(member: Member, count: int) -> dict[str, str]:
    lookup = f"/v1/topics/threats/lookup?subject={subject(7)}"
    middle = member.get(f"/v1/questions?offset={count // 2}&limit=1")["next"]
    return {
        "reference: /healthz": "/healthz",
        "the status": "/v1/status",
        "a look-up": lookup,
        "a subject's reports": f"/v1/questions/{member.get(lookup)['subjects'][0]['question']}/evidence",
        "the newest 100 questions": "/v1/questions?order=newest",
        "100 from the middle": f"/v1/questions?cursor={middle}",
        "a page that is empty": "/v1/questions?status=undecided",
        "a text search": f"/v1/questions?text={subject(7)}",
    }


def compare_reads(members: dict[int, Member]) -> None:
    seen: dict[str, dict[str, list[float]]] = collections.defaultdict(lambda: collections.defaultdict(list))
    reads = {count: reads_of(member, count) for count, member in members.items()}
    for what in next(iter(reads.values())):
        for _ in range(REPEATS):
            for count, member in members.items():
                ask = functools.partial(member.get, reads[count][what])
                seen[what][f"among {count}"].append(cpu_milliseconds(member, ask))
    print_rounds("milliseconds", REPEATS, seen, digits=2)
    seen.clear()
    for turn in range(ROUNDS):
        for count, member in members.items():
            lines = "\n".join(subject(n) for n in random.Random(turn).sample(range(count), SAMPLE)).encode()
            ask = functools.partial(member.post, "/v1/topics/threats/lookup", lines, kind="text/plain")
            seen["look-ups in bulk"][f"among {count}"].append(SAMPLE / cpu_milliseconds(member, ask))
    print_rounds("thousands a second", ROUNDS, seen, digits=0)


def measure_size(cluster: Cluster, count: int) -> None:
    member, drawn = cluster.members[1], random.Random(0).sample(range(count), SAMPLE)
    print(f"{count} subjects")
    measure_work(member, "a random report, between health checks", SAMPLE, lambda: report(cluster, drawn, "3"))
    show(resident_megabytes(member.process.pid), "MB", "memory")
    measure_restart(member)
    for file in sorted(pathlib.Path(member.directory).glob("*.db")):
        show(file.stat().st_size / 1e6, "MB", file.name)


def main(counts: list[int]) -> None:
    with contextlib.ExitStack() as stack:
        clusters = {count: Cluster(5) for count in counts}
        for count, cluster in clusters.items():
            cluster.members.pop()
            report(stack.enter_context(cluster), range(new_subjects(count, 0).start))
        compare_reports(clusters)
        compare_reads({count: cluster.members[1] for count, cluster in clusters.items()})
        for count, cluster in clusters.items():
            measure_size(cluster, count)
        cluster = clusters[counts[-1]]
        measure_expiry(cluster, int(counts[-1] * EXPIRING_SHARE))
        member, path = cluster.members[1], "/v1/questions?order=title"
        measure_work(member, "ranking by title, for each subject", counts[-1], lambda: await_page(member, path))
        show(cpu_milliseconds(member, lambda: member.get(path)), "ms", "a later page by title")
        measure_export(cluster, member)
        measure_rebuild(member)
        measure_removal(cluster, counts[-1])


if __name__ == "__main__":
    main([int(count) for count in sys.argv[1:]] or [100000, 1000000])
