"""Public lists as they were recorded every six hours, and the new attackers of small servers that are no part of them.

The folder has two files. A line of histories.txt.xz has the step from the last address in hex; /LENGTH or a kind, of
which `good` is a mail provider, monitor, crawler or relay; and for each list a number in hex, whose bit t says that
it had the subject at tick t. A line of attackers.txt.xz has a tick, a victim, and in hex an address that attacked
the victim after that tick, for the first time in 14 days. Victims named login... see SSH or telnet.
"""

import collections
import lzma
import pathlib
import statistics
from collections.abc import Container, Iterator

import days

# The first recorded lists, by their names in the starter set.
NAMES = (
    "blocklist.de",
    "cins",
    "binarydefense",
    "emergingthreats",
    "spamhaus-drop",
    "ipsum",
    "data-shield",
    "reportedip",
)
TICKS, TICK_S = 128, 6 * 3600


def rows(folder: str, name: str) -> Iterator[list[str]]:
    with lzma.open(pathlib.Path(folder, name), "rt") as lines:
        yield from map(str.split, lines)


class Recording:
    def __init__(self, folder: str) -> None:
        self.lists: dict[str, list[tuple[str, int]]] = {name: [] for name in NAMES}
        self.good: set[str] = set()
        self.attackers: dict[int, list[tuple[str, str]]] = collections.defaultdict(list)
        number = 0
        for step, kind, *histories in rows(folder, "histories.txt.xz"):
            number += int(step, 16)
            subject = days.spell((number, int(kind[1:]) if kind.startswith("/") else None))
            if kind == "good":
                self.good.add(subject)
            for name, history in zip(NAMES, histories, strict=False):
                if history != "0":
                    self.lists[name].append((subject, int(history, 16)))
        for tick, victim, address in rows(folder, "attackers.txt.xz"):
            self.attackers[int(tick)].append((victim, days.spell((int(address, 16), None))))

    def at(self, name: str, tick: int) -> list[str]:
        bit = 1 << tick
        return [subject for subject, history in self.lists[name] if history & bit]


class Score:
    """Only one list has networks, so an entry is an address unless that list counts alone."""

    def __init__(self, recording: Recording) -> None:
        self.recording = recording
        self.stopped: dict[str, list[bool]] = collections.defaultdict(list)
        self.good: set[str] = set()

    def add(self, tick: int, entries: Container[str]) -> None:
        self.good |= {subject for subject in self.recording.good if subject in entries}
        for victim, attacker in self.recording.attackers[tick]:
            self.stopped[victim].append(attacker in entries)

    def percents(self, kind: str) -> list[float]:
        return [100 * sum(hits) / len(hits) for victim, hits in self.stopped.items() if victim.startswith(kind)]

    def summary(self, kind: str) -> str:
        percents = self.percents(kind)
        return f"{statistics.mean(percents):.1f} ({min(percents):.0f} to {max(percents):.0f})"
