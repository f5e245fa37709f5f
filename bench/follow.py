"""What one change of a list costs a follower in bytes, CPU, memory and writes, beside the timer's updater.

usage: python3 bench/follow.py [ENTRIES [CHANGES]]      (default: 100000 100; CREDIMUS_OLD: the updater's binary)

Each follower asks two members, and all its processes count. Changes come ten a second, in three rounds.
"""

import contextlib
import ipaddress
import os
import resource
import subprocess
import sys
import threading
import time
from collections import defaultdict
from collections.abc import Iterator
from pathlib import Path

from groups import Cluster, cpu_seconds, print_rounds

from following import Follower, Server, certificate, source, tell  # isort: skip

UPDATER = Path(__file__).resolve().parents[1] / "packaging" / "update-list"
PORTION, ROUNDS, PAUSE_SECONDS = 10000, 3, 0.1
Figures = dict[str, dict[str, list[float]]]


def address(number: int) -> str:
    return str(ipaddress.ip_address((11 << 24) + 37 * number))


def field(pid: int, file: str, name: str) -> int:
    """0 if the process has ended."""
    with contextlib.suppress(OSError):
        return sum(
            int(line.split()[1])
            for line in Path(f"/proc/{pid}/{file}").read_text().splitlines()
            if line.startswith(name)
        )
    return 0


def cpu(follower: Follower) -> float:
    """With the children that have ended."""
    ended = Path(f"/proc/{follower.processes()[0]}/stat").read_text().rpartition(")")[2].split()[13:15]
    while True:
        with contextlib.suppress(OSError):
            return cpu_seconds(follower.processes()) + sum(map(int, ended)) / os.sysconf("SC_CLK_TCK")


def megabytes(follower: Follower) -> float:
    """Pages that processes share count once. Those of libraries are split with the members on this machine."""
    return sum(field(pid, "smaps_rollup", "Pss:") for pid in follower.processes()) / 1000


def totals(follower: Follower) -> dict[str, float]:
    return {
        "kB received a change": follower.metric("source_bytes_total") / 1000,
        "ms of CPU a change": cpu(follower) * 1000,
        "kB written a change": field(follower.processes()[0], "io", "write_bytes:") / 1000,
    }


@contextlib.contextmanager
def watching_memory(followers: dict[str, Follower], seen: Figures) -> Iterator[None]:
    peaks, is_over = dict.fromkeys(followers, 0.0), threading.Event()

    def watch() -> None:
        while not is_over.wait(0.05):
            for name, follower in followers.items():
                peaks[name] = max(peaks[name], megabytes(follower))

    thread = threading.Thread(target=watch, daemon=True)
    thread.start()
    yield
    is_over.set()
    thread.join()
    for name, peak in peaks.items():
        seen["MB of memory at most"][name].append(peak)


def measure_followers(cluster: Cluster, followers: dict[str, Follower], numbers: range, seen: Figures) -> None:
    before = {name: totals(follower) for name, follower in followers.items()}
    with watching_memory(followers, seen):
        for number in numbers:
            due = time.monotonic() + PAUSE_SECONDS
            tell(cluster.members[:2], [address(number)], ack="local")
            tell(cluster.members[2:3], [address(number)])
            time.sleep(max(0.0, due - time.monotonic()))
        for follower in followers.values():
            cluster.wait_until(lambda one=follower: one.metric("entries") == numbers.stop, "it has every change")
            if follower.output.exists():
                cluster.wait_until(
                    lambda one=follower: address(numbers[-1]) in one.output.read_text(), "the file has them"
                )
    for name, follower in followers.items():
        for what, total in totals(follower).items():
            seen[what][name].append((total - before[name][what]) / len(numbers))


def measure_updater(cluster: Cluster, seen: Figures) -> None:
    """It does the same for one change or none. Loading the file is not counted, here or there."""
    name = "the updater, --format nft"
    settings = {
        "CREDIMUS": os.environ.get("CREDIMUS_OLD", cluster.binary),
        "MEMBERS": source(cluster.members[0]),
        "GENESIS": cluster.genesis,
        "FORMAT": "nft",
        "LOAD": "true",
    }
    with subprocess.Popen(
        [UPDATER, Path(cluster.directory, "updater")], env=os.environ | settings, stderr=subprocess.DEVNULL
    ) as run:
        used: resource.struct_rusage
        _, status, used = os.wait4(run.pid, 0)
    assert status == 0
    seen["kB received a change"][name].append(len(certificate(cluster.members[0])) / 1000)
    seen["ms of CPU a change"][name].append((used.ru_utime + used.ru_stime) * 1000)
    seen["kB written a change"][name].append(used.ru_oublock * 512 / 1000)
    seen["MB of memory at most"][name].append(used.ru_maxrss / 1000)


def main(count: int = 100000, changes: int = 100) -> None:
    seen: Figures = defaultdict(lambda: defaultdict(list))
    # Under rules 5, so that the verifier of 0.2.0 reads the list.
    with Cluster(4, rules=5) as cluster, contextlib.ExitStack() as stack:
        for first in range(0, count, PORTION):
            tell(cluster.members[:3], [address(n) for n in range(first, min(first + PORTION, count))], ack="local")
            cluster.settle()
        print(f"{count} entries are listed", flush=True)
        plain, writer, mirror, below = (
            stack.enter_context(Follower(cluster, name)) for name in ("plain", "file", "mirror", "below")
        )
        sources = [source(member) for member in cluster.members[:2]]
        plain.start(*sources, interval="5")
        writer.start(*sources, "--format", "nft", "-o", str(writer.output), interval="5")
        mirror.start(*sources, "--publish", str(mirror.www), interval="5")
        below.start(stack.enter_context(Server(mirror.www)).url, interval="1")
        followers = {
            "follow": plain,
            "follow --format nft -o": writer,
            "follow --publish": mirror,
            "follow, from that mirror": below,
        }
        cluster.wait_until(
            lambda: all(one.metric("entries") == count for one in followers.values()) and writer.output.exists(),
            "all have it",
        )
        for first in range(count, count + ROUNDS * changes, changes):
            measure_followers(cluster, followers, range(first, first + changes), seen)
            measure_updater(cluster, seen)
            print(f"{first + changes - count} changes", flush=True)
        print_rounds(f"{count} entries", ROUNDS, seen)
        plain.stop()
        plain.start(*sources, interval="5")
        print(f"a restart from the state: {cpu(plain):.2f} s of CPU")


main(*map(int, sys.argv[1:]))
