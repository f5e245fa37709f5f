"""What an honest ban and an honest unblock take while just under a third of the members do their worst.

usage: python3 bench/minority.py [MEMBERS...]      (default: 4 7 10 16)

Each liar overdraws its budgets for holes, objections and resting entries, and objects to a wide network. One fills the
room. Then a firewall begins to follow, with its defaults. Bans are timed while the liars rest, while one keeps a sweep
running, and while one lists and drops the network that has all their holes. A wrong list fails; a slow one does not.
"""

import contextlib
import itertools
import statistics
import sys
import threading
import time
from collections.abc import Iterable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from ipaddress import ip_address

from groups import Member, Refused, cpu_seconds

# isort: split
import days
import network
from firewalls import Site, family

PLAIN, STRONG, FAINT = "1.386", "20", "0.001"
RIDDLED, PADDED, WIDE, BLANKET = "3fff::/20", "32.0.0.0/10", "33.0.0.0/16", "34.0.0.0/10"
PLACES, RESTING, LINES_A_LIAR = 256, 25000, 3 * 27648 + 32768
PORTION, BANS, PATIENCE_S = 5000, 7, 300


def tell(members: Iterable[Member], subjects: Sequence[str], llr: str, **marks: bool) -> None:
    items = [{"topic": "threats", "subject": s, "observation": "seen", "llr": llr, **marks} for s in subjects]
    for member, first in itertools.product(members, range(0, len(items), PORTION)):
        member.tell_lines(items[first : first + PORTION], "committed")


class Siege:
    def __init__(self, site: Site) -> None:
        minority = (len(site.members) - 1) // 3
        self.site, self.wall = site, site.machines[0]
        self.liars, self.honest = site.members[:minority], site.members[minority:]
        self.witnesses = self.honest[: max(3, minority + 1)]
        self.attackers = (f"35.0.{number}.1" for number in itertools.count())
        self.bystanders = (f"34.0.0.{number}" for number in itertools.count(1))
        self.unblocked: list[str] = []

    def prepare(self) -> None:
        """Two of the honest covers need every liar."""
        size = len(self.site.members)
        for member in self.site.members[: -(-3 * size // 4)]:
            self.site.run("member", "propose", member.directory, "budget", f"{14 * len(self.liars)}MiB")
        self.site.wait_until(lambda: all(m.status()["epoch"] == 1 for m in self.site.members), "the budget holds")
        tell(self.witnesses[len(self.liars) :], [RIDDLED, PADDED], PLAIN)
        tell(self.witnesses, [WIDE, "2001:db8::/32"], PLAIN)
        tell(self.liars, [RIDDLED], PLAIN)
        tell(self.liars, [BLANKET], STRONG)
        tell(self.liars, [WIDE], f"-{STRONG}", by_hand=True)

    def swell(self, liar: Member) -> None:
        def apart(prefix: str, kind: int, count: int) -> list[str]:
            return [f"{prefix}:{1 + i:x}:{kind << 13 | liar.number << 9:x}::1" for i in range(count)]

        first = ip_address("32.0.0.0") + (liar.number << 16)
        tell([liar], apart("3fff", 1, 2 * PLACES), FAINT)
        tell([liar], apart("3fff", 2, PLACES), "0")
        tell([liar], apart("2001:db8", 3, 2 * PLACES), f"-{STRONG}", by_hand=True)
        tell((other for other in self.liars if other is not liar), [f"{first}/16"], PLAIN)
        tell([liar], [str(first + 2 * i) for i in range(RESTING)], PLAIN)

    def fill(self) -> None:
        tell(self.liars[:1], ["32.0.0.0/11"], "0")
        for turn in range(100):
            try:
                tell(self.liars[:1], [f"http://x.example/{turn}/{i:0360}" for i in range(1000)], PLAIN)
            except Refused as refused:
                assert "STATE_FULL" in str(refused), refused
                return
        raise AssertionError("the room never fills")

    def seconds_until(self, address: str, is_dropped: bool, began: float) -> float:
        while bool(self.wall.lets_in(address)) == is_dropped:
            assert time.monotonic() - began < PATIENCE_S, f"the firewall is wrong about {address}"
            time.sleep(0.003)
        return time.monotonic() - began

    def ban(self, address: str) -> float:
        tell(self.witnesses[1:], [address], PLAIN)
        began = time.monotonic()
        self.witnesses[0].post("/v1/topics/threats/sightings", address, kind="text/plain")
        return self.seconds_until(address, True, began)

    def unblock(self) -> float:
        """Of an address that all other members report, the liars as strongly as they can."""
        address = next(self.bystanders)
        tell(self.honest[:-1], [address], PLAIN)
        self.seconds_until(address, True, time.monotonic())
        began = time.monotonic()
        self.site.run("unblock", self.honest[-1].directory, address, "--reason", "our mail relay")
        took = self.seconds_until(address, False, began)
        tell(self.liars, [address], STRONG, by_hand=True)
        self.unblocked.append(address)
        return took

    @contextlib.contextmanager
    def toggling(self, subject: str, llrs: Sequence[str]) -> Iterator[None]:
        def toggle() -> None:
            for llr in itertools.takewhile(lambda _: not is_over.is_set(), itertools.cycle(llrs)):
                tell(self.liars[:1], [subject], llr)

        is_over = threading.Event()
        with ThreadPoolExecutor(1) as pool:
            toggler = pool.submit(toggle)
            try:
                yield
            finally:
                is_over.set()
            toggler.result()

    def measure(self, what: str) -> None:
        processes = family(self.wall.processes["follower"].pid)
        before, unblock, bans = cpu_seconds(processes), self.unblock(), []
        for address in itertools.islice(self.attackers, BANS):
            time.sleep(0.3)  # a member batches sightings that follow each other closely
            assert self.wall.lets_in(address)
            bans.append(self.ban(address))
        assert self.wall.lets_in("33.0.1.1", *self.unblocked) == self.unblocked
        print(f"  {what:9} ban {statistics.median(bans) * 1000:5.0f} ms, at most {max(bans) * 1000:5.0f};", end=" ")
        print(f"unblock {unblock * 1000:5.0f} ms; the follower took {cpu_seconds(processes) - before:.1f} s of CPU")


def besiege(site: Site) -> None:
    siege = Siege(site)
    siege.prepare()
    for liar in siege.liars:
        siege.swell(liar)
    siege.fill()
    site.settle()
    liars, lines = len(siege.liars), len(days.verified(site, siege.honest[0].number))
    assert liars * LINES_A_LIAR // 2 < lines <= liars * LINES_A_LIAR, lines
    began = time.monotonic()
    siege.wall.follow("--nftables")
    took = siege.seconds_until("33.0.1.1", True, began)
    print(f"{liars} of {len(site.members)} lie: {lines} lines, loaded in {took:.1f} s")
    siege.measure("at rest")
    with siege.toggling("32.0.0.0/11", ["0"]):
        siege.measure("sweeping")
    with siege.toggling(RIDDLED, [FAINT, PLAIN]):
        siege.measure("tipping")


def main(sizes: list[int]) -> None:
    network.enter()
    sys.stdout.reconfigure(line_buffering=True)
    for size in sizes:
        with Site(1, size) as site:
            besiege(site)


main([int(word) for word in sys.argv[1:]] or [4, 7, 10, 16])
