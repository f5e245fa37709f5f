"""A year of a lone owner's bans, in minutes: are the member's disk and memory level?

A real member with the settings of `credimus setup member` runs under libfaketime. Five hosts take turns at reporting
addresses that were never seen before, for 14 days each, and one follows both lists. After each request the clocks
move on by the time that its bans stand for.

A request makes two blocks, however many bans it has. So batches give the true state and record, but less history and
audit log than bans that come one by one. `--batch 1` gives those too, and is level after twice the retained days.
The exit status is 1 if memory or disk exceed their bounds, or have grown in the last third of the run.
"""

import argparse
import json
import re
import sys
import tempfile
import time
from pathlib import Path
from typing import NamedTuple

import groups
from groups import Cluster, address

# isort: split
import clocks
from cluster import Member
from following import TOPIC, free_port
from hosts import Host

DAY_S, HOSTS = 86400, 5
# For 2,000 bans a day, and in proportion for more.
RATE, DISK_MB_MAX, MEMORY_MB_MAX = 2000, 300, 60
# History is pruned an eighth at a time, and the audit log in halves.
LEVEL = 1.15


class Sample(NamedTuple):
    disk_mb: float
    memory_mb: float


def retain_of_setup(cluster: Cluster) -> str:
    with tempfile.TemporaryDirectory() as root:
        cluster.run("setup", "member", f"127.0.0.1:{free_port()}", "--member", "alpha", "--root", root)
        return str(json.loads(Path(root, "var/lib/credimus/alpha/config.json").read_text())["retain"])


def megabytes(member: Member, pattern: str) -> float:
    files = (file for file in Path(member.directory).glob(pattern) if file.name != "log")
    return sum(file.stat().st_blocks for file in files) * 512 / 1e6


def sample(member: Member) -> Sample:
    """Between two bans, where a member spends its time. It notices the pause only when it is woken."""
    member.cluster.wait_until(lambda: member.cluster.answers(member), "the member answers")
    time.sleep(0.05)
    resident = re.findall(r"VmRSS:\s*(\d+)", Path(f"/proc/{member.process.pid}/status").read_text())
    return Sample(megabytes(member, "*"), int(resident[0]) * 1024 / 1e6)


class Owner:
    def __init__(self, cluster: clocks.FastForward) -> None:
        self.cluster, self.member = cluster, cluster.members[0]
        self.hosts = [Host(self.member, f"host{i}", role="report,own") for i in range(HOSTS)]
        self.bans = self.requests = self.position = self.height = 0

    def ban(self, count: int) -> None:
        """Returns once the group's list has them."""
        last = address(self.bans + count - 1)
        host, lines = self.hosts[self.requests % HOSTS], "\n".join(address(self.bans + i) for i in range(count))
        try:
            answer = host.post(lines)
        except ConnectionError:  # a connection that is accepted while the clock moves seems to have been idle
            answer = host.post(lines)
        assert answer["accepted"] == count, answer
        self.bans, self.requests = self.bans + count, self.requests + 1
        deadline = time.monotonic() + 60
        while f" {last}\t".encode() not in self.fetch_list():
            assert time.monotonic() < deadline, f"{last} is not listed"

    def fetch_list(self) -> bytes:
        query = f"?since={self.height}&wait=true" if self.height else ""
        file: bytes = self.member.get(f"/{TOPIC}/certificate{query}")
        self.height = int(file.rsplit(b"\nheight ", 1)[1].split()[0])
        return file

    def fetch_own_list(self) -> None:
        file = self.member.get(f"/{TOPIC}/own?since={self.position}")
        self.position = int(re.findall(rb"^position (\d+)", file, re.M)[0])


def live(cluster: clocks.FastForward, rate: int, batch: int, days: int) -> list[Sample]:
    owner, member, samples = Owner(cluster), cluster.members[0], []
    print("| day | blocks | memory | disk | ledger | index | sightings | audit log |\n" + "|---" * 8 + "|")
    for day in range(1, days + 1):
        while owner.bans < day * rate:
            owner.ban(batch)
            owner.fetch_own_list()
            cluster.skip(owner.bans * DAY_S // rate - cluster.ahead)
        samples.append(sample(member))
        if day % max(days // 12, 1) == 0 or day == days:
            parts = [megabytes(member, pattern) for pattern in ("ledger.*", "[ih]*.db*", "sightings.*", "audit-*")]
            sizes = " | ".join(f"{size:.0f} MB" for size in (samples[-1].memory_mb, samples[-1].disk_mb, *parts))
            print(f"| {day} | {owner.height:,} | {sizes} |", flush=True)
    return samples


def judge(name: str, sizes: list[float], bound: float) -> bool:
    third = len(sizes) // 3
    before, last = max(sizes[-2 * third : -third]), max(sizes[-third:])
    is_level = last <= LEVEL * before
    print(f"{name}: at most {max(sizes):.1f} of {bound:.0f} MB; the last two thirds: {before:.0f} and {last:.0f} MB")
    return max(sizes) <= bound and (is_level or len(sizes) < 90)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("binary")
    parser.add_argument("--rate", type=int, default=RATE, help="bans a day")
    parser.add_argument("--batch", type=int, help="bans in a request (default: those of 48 minutes)")
    parser.add_argument("--days", type=int, default=365, help="below 90, only the bounds are judged")
    options = parser.parse_args()
    if clocks.library() is None or options.days < 3:
        parser.error("this takes libfaketime, and three days at least")
    cluster = clocks.FastForward(options.binary)
    cluster.members[0].configure(retain=retain_of_setup(cluster))
    with cluster:
        samples = live(cluster, options.rate, options.batch or max(options.rate // 30, 1), options.days)
        print(f"the member's CPU time: {groups.cpu_seconds([cluster.members[0].process.pid]):.0f} s")
    scale = max(options.rate / RATE, 1)
    verdicts = (
        judge("disk", [each.disk_mb for each in samples], scale * DISK_MB_MAX),
        judge("memory", [each.memory_mb for each in samples], scale * MEMORY_MB_MAX),
    )
    return 0 if all(verdicts) else 1


sys.exit(main())
