"""What stops a new attacker: public lists, and the bans of small partners (docs/trust/evaluation.md).

usage: NETWORKS=FOLDER SENSORS=FOLDER python3 bench/protection.py CREDIMUS [RULE...]

A RULE such as 2:0124 stands for a feed of lists 0, 1, 2 and 4 with `--witnesses 2 --for 14d`. `combine` makes each
day's list, as in a feed. Five lists are the victim in turn, and a victim is left out of the rule that protects it.
An attacker is new if the victim has not had it for 14 days, and arrives if it did not the day before.
List 6 copies others: `c` is that list without the entries of list 1, and `d` also without those of list 3.

NETWORKS is as for next_day.py; a line that ends in `good` is an address of a well-known service. SENSORS has
reports.txt.xz, with lines of a sensor, two minutes between which it published an address, and that address in hex.
"""

import bisect
import collections
import functools
import lzma
import os
import pathlib
import statistics
import subprocess
import sys
import tempfile
from collections.abc import Iterable

import groups  # noqa: F401  It finds the tests' modules.

# isort: split
import days

RULES = ("2:0145c7", "2:01457", "2:01245c7", "2:012345d7", "2:01234", "1:0145c7")
VICTIMS, DAYS, MEMORY = range(5), range(14, 32), 14
SENSORS, SSH_SENSORS, ARRIVALS_MIN, MEMORY_MINUTES = 14, range(7), 100, MEMORY * 1440


def combine(files: Iterable[str], witnesses: int) -> list[str]:
    command = [credimus, "combine", *files, "--witnesses", str(witnesses)]
    return days.entries(subprocess.run(command, cwd=folder, capture_output=True, text=True, check=True).stdout)


def write(name: str, subjects: Iterable[str]) -> None:
    (folder / name).write_text("".join(f"{subject}\n" for subject in subjects))


class Feed:
    """Remembers the last day on which enough of its lists had each subject."""

    def __init__(self, lists: str, witnesses: int) -> None:
        self.lists, self.witnesses = lists, witnesses
        self.last: dict[str, int] = {}

    def run(self, day: int) -> None:
        self.last |= dict.fromkeys(combine(self.lists, self.witnesses), day)

    def entries(self, day: int) -> set[str]:
        return {subject for subject, last in self.last.items() if last > day - MEMORY}


def public_lists(data: str, rules: Iterable[str]) -> None:
    histories = days.recorded_networks(data)
    with lzma.open(pathlib.Path(data, "histories.txt.xz"), "rt") as lines:
        good = [place for place, line in zip(histories, lines, strict=True) if line.endswith("good\n")]
    feeds: dict[tuple[str, str], Feed] = {}
    for rule in rules:
        witnesses, lists = rule.split(":")
        for victim in ("", *map(str, VICTIMS)):
            is_whole = victim and victim not in lists
            feeds[rule, victim] = feeds[rule, ""] if is_whole else Feed(lists.replace(victim, ""), int(witnesses))

    @functools.cache
    def blockers(place: days.Place) -> list[str]:
        """The address, and the listed networks around it."""
        around = ((place[0] >> 32 - length << 32 - length, length) for length in lengths)
        return [days.spell(place), *(days.spell(network) for network in around if network in histories)]

    def blocked(entries: set[str], places: list[days.Place]) -> int:
        return sum(not entries.isdisjoint(blockers(place)) for place in places)

    lengths = {length for _, length in histories if length is not None}
    counts: collections.Counter[tuple[str, str]] = collections.Counter()
    for day in range(DAYS.stop):
        today = [(days.spell(place), history[day]) for place, history in histories.items() if history[day]]
        for i in range(days.LISTS):
            write(str(i), (subject for subject, mask in today if mask >> i & 1))
        write("c", (subject for subject, mask in today if mask & 0x42 == 0x40))
        write("d", (subject for subject, mask in today if mask & 0x4A == 0x40))
        for feed in set(feeds.values()):
            feed.run(day)
        if day not in DAYS:
            continue
        tomorrow = {place: h for place, h in histories.items() if place[1] is None and h[day + 1] & ~h[day]}
        known = days.masks_within(tomorrow, day, MEMORY)
        new = {str(v): [p for p, h in tomorrow.items() if (h[day + 1] & ~known.get(p, 0)) >> v & 1] for v in VICTIMS}
        counts.update({("came", victim): len(places) for victim, places in new.items()})
        arrivals = {str(v): [p for p, h in tomorrow.items() if (h[day + 1] & ~h[day]) >> v & 1] for v in VICTIMS}
        counts.update({("all came", victim): len(places) for victim, places in arrivals.items()})
        for (rule, victim), feed in feeds.items():
            entries = feed.entries(day)
            counts[rule, victim or "good"] += blocked(entries, new[victim] if victim else good)
            counts[f"all {rule}", victim] += blocked(entries, arrivals.get(victim, []))
            counts[rule, "entries"] += 0 if victim else len(entries)
    print(f"{sum(counts['came', str(victim)] for victim in VICTIMS):,} new attackers\n")
    print("| rule | entries | new, % | for each victim | arrivals, % | for each victim | well-known addresses |")
    print("|---" * 7 + "|")
    for rule in rules:
        size, harmed = (counts[rule, what] / len(DAYS) for what in ("entries", "good"))
        print(f"| {rule} | {size:,.0f} |", end="")
        for kind in "", "all ":
            hits = [100 * counts[kind + rule, victim] / counts[kind + "came", victim] for victim in map(str, VICTIMS)]
            print(f" {statistics.mean(hits):.1f} | {', '.join(f'{percent:.0f}' for percent in hits)} |", end="")
        print(f" {harmed:.0f} |")


def small_members(data: str) -> None:
    """Each arrival gets an address of its own, which is in the files of the sensors that knew the attacker by then. So
    one run of `combine` judges every arrival at its own minute."""
    with lzma.open(pathlib.Path(data, "reports.txt.xz"), "rt") as lines:
        reports = sorted((int(by), int(after), int(who), what) for who, after, by, what in map(str.split, lines))
    published: dict[tuple[int, str], list[int]] = collections.defaultdict(list)

    def knew(sensor: int, address: str, minute: int) -> bool:
        minutes = published.get((sensor, address), [])
        return bisect.bisect_right(minutes, minute) > bisect.bisect_left(minutes, minute - MEMORY_MINUTES)

    arrivals: dict[int, set[str]] = collections.defaultdict(set)
    files: list[list[str]] = [[] for _ in range(SENSORS)]
    for number, (by, after, victim, address) in enumerate(reports):
        if victim in SSH_SENSORS and by >= MEMORY_MINUTES and not knew(victim, address, by):
            arrivals[victim].add(days.address(number))
            for sensor in range(SENSORS):
                files[sensor] += [days.address(number)] * (sensor != victim and knew(sensor, address, after))
        published[victim, address].append(by)
    for sensor, subjects in enumerate(files):
        write(f"sensor{sensor}", subjects)
    victims = [came for _, came in sorted(arrivals.items()) if len(came) >= ARRIVALS_MIN]
    print(f"\n{sum(map(len, victims)):,} new attackers\n\n| witnesses | hits, % | for each victim |\n|---|---|---|")
    for witnesses in 1, 2, 3, 5:
        listed = set(combine((f"sensor{sensor}" for sensor, subjects in enumerate(files) if subjects), witnesses))
        hits = [100 * len(came & listed) / len(came) for came in victims]
        print(f"| {witnesses} | {statistics.mean(hits):.1f} | {', '.join(f'{percent:.1f}' for percent in hits)} |")


if len(sys.argv) < 2:
    sys.exit(__doc__)
credimus = os.path.abspath(sys.argv[1])
with tempfile.TemporaryDirectory() as scratch:
    folder = pathlib.Path(scratch)
    if "NETWORKS" in os.environ:
        public_lists(os.environ["NETWORKS"], sys.argv[2:] or RULES)
    else:
        print("skipping public lists: they take NETWORKS=FOLDER")
    if "SENSORS" in os.environ:
        small_members(os.environ["SENSORS"])
    else:
        print("skipping small members: they take SENSORS=FOLDER")
