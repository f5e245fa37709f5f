"""What stops a new attacker: public lists, and the bans of small partners (docs/trust/evaluation.md).

usage: OUTSIDE=FOLDER SENSORS=FOLDER python3 bench/protection.py CREDIMUS [RULE...]

A RULE such as 2:0124:7 stands for a feed of lists 0, 1, 2 and 4 with `--witnesses 2 --for 7d`; 0 days are a first run.
`combine` makes the list of each tick, as in a feed whose lists are all due. The victims are small servers outside them.

tests/cluster/outside.py describes OUTSIDE, and has the lists' order. SENSORS has
reports.txt.xz, with lines of a sensor, two minutes between which it published an address, and that address in hex.
"""

import bisect
import collections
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
import outside

RULES = ("2:01234567:0", "2:01234567:7", "2:01234567:14", "2:01234:7", "3:01234567:7", "1:0123567:7")
SENSORS, SSH_SENSORS, ARRIVALS_MIN, MEMORY_MINUTES = 14, range(7), 100, 14 * 1440


def combine(files: Iterable[str], witnesses: int) -> list[str]:
    command = [credimus, "combine", *files, "--witnesses", str(witnesses)]
    return days.entries(subprocess.run(command, cwd=folder, capture_output=True, text=True, check=True).stdout)


def write(name: str, subjects: Iterable[str]) -> None:
    (folder / name).write_text("".join(f"{subject}\n" for subject in subjects))


def public_lists(data: str, rules: Iterable[str]) -> None:
    recording = outside.Recording(data)
    scores = {tuple(rule.split(":")): outside.Score(recording) for rule in rules}
    # By witnesses and lists, the last tick at which enough of them had each subject.
    agreed: dict[tuple[str, ...], dict[str, int]] = {rule[:2]: {} for rule in scores}
    sizes = {}
    for tick in range(outside.TICKS):
        for number, name in enumerate(outside.NAMES):
            write(str(number), recording.at(name, tick))
        for (witnesses, lists), last in agreed.items():
            last |= dict.fromkeys(combine(lists, int(witnesses)), tick)
        for rule, score in scores.items() if recording.attackers[tick] else ():
            since = tick - max(1, int(rule[2]) * 86400 // outside.TICK_S)
            score.add(tick, entries := {subject for subject, last in agreed[rule[:2]].items() if last > since})
            sizes[rule] = len(entries)
    print(f"{sum(map(len, recording.attackers.values())):,} new attackers\n")
    print("| rule | entries at the end | logins, % | others, % | good addresses |\n" + "|---" * 5 + "|")
    for rule, score in scores.items():
        cells = ":".join(rule), f"{sizes[rule]:,}", score.summary("login"), score.summary("other"), len(score.good)
        print("|", *(f"{cell} |" for cell in cells))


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
    if "OUTSIDE" in os.environ:
        public_lists(os.environ["OUTSIDE"], sys.argv[2:] or RULES)
    else:
        print("skipping public lists: they take OUTSIDE=FOLDER")
    if "SENSORS" in os.environ:
        small_members(os.environ["SENSORS"])
    else:
        print("skipping small members: they take SENSORS=FOLDER")
