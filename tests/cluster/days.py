"""Eight block lists over many days, and a group that follows them.

A history has one byte for each day, with a bit for each list that has the subject on that day.
"""

import functools
import ipaddress
import lzma
import operator
import pathlib
import random

from cluster import Cluster

LISTS = 8
# An address in 32 bits, and the length of its network or None.
Place = tuple[int, int | None]
RECORDED_SIZES = (23353, 15000, 5666, 10000, 3643, 436, 38106, 1643)
# How many subjects are on that many lists.
RECORDED_OVERLAP = {1: 58138, 2: 11060, 3: 4522, 4: 936, 5: 51, 6: 4}
# What each list drops in a day, adds of the others' subjects, and adds of new ones.
RECORDED_CHURN = (
    (3612, 661, 3446),
    (7654, 2486, 5168),
    (1010, 421, 575),
    (6147, 4282, 1865),
    (0, 163, 115),
    (30, 44, 12),
    (1511, 309, 2414),
    (15, 0, 0),
)


def recorded(folder: str) -> list[bytes]:
    """From histories.txt.xz: on each line a history in hex, and how many subjects have it."""
    with lzma.open(pathlib.Path(folder, "histories.txt.xz"), "rt") as lines:
        return [bytes.fromhex(history) for history, count in map(str.split, lines) for _ in range(int(count))]


def generated(chance: random.Random, subjects: int, days: int) -> list[bytes]:
    """Most subjects are on one list, and a third of them change each day."""
    histories = []
    for _ in range(subjects):
        masks: list[int] = []
        for _ in range(days):
            (count,) = chance.choices(range(6), (20, 50, 15, 10, 4, 1))
            fresh = sum(1 << i for i in chance.sample(range(LISTS), count))
            masks.append(masks[-1] if masks and chance.random() > 1 / 3 else fresh)
        histories.append(bytes(masks))
    return histories


def recorded_networks(folder: str) -> dict[Place, bytes]:
    """From histories.txt.xz: on each line a history and the step from the last address in hex, and any /LENGTH."""
    histories: dict[Place, bytes] = {}
    number = 0
    with lzma.open(pathlib.Path(folder, "histories.txt.xz"), "rt") as lines:
        for history, step, kind in map(str.split, lines):
            number += int(step, 16)
            histories[number, int(kind[1:]) if kind.startswith("/") else None] = bytes.fromhex(history)
    return histories


def generated_networks(chance: random.Random, subjects: int, days: int) -> dict[Place, bytes]:
    """Close enough together for networks to nest."""
    histories: dict[Place, bytes] = {}
    for history in generated(chance, subjects, days):
        length = chance.choice([None] * 12 + [22, 24, 24, 27])
        spare = 32 - (length or 32)
        histories[(1 << 24 | chance.randrange(1 << 15)) >> spare << spare, length] = history
    return histories


@functools.cache
def spell(place: Place) -> str:
    first = ipaddress.IPv6Address(0x20010DB8 << 96 | place[0] << 64)
    return str(first + 1) if place[1] is None else f"{first}/{32 + place[1]}"


def masks_within(histories: dict[Place, bytes], day: int, days: int = 1) -> dict[Place, int]:
    """Which lists had it on any of the last days."""
    recent = slice(max(0, day + 1 - days), day + 1)
    return {
        place: mask for place, history in histories.items() if (mask := functools.reduce(operator.or_, history[recent]))
    }


def named_or_covered(masks: dict[Place, int]) -> list[str]:
    """The subjects that three or more lists have, as they are or within a network."""
    lengths = {length for _, length in masks if length is not None}

    def witnesses(number: int, length: int | None) -> int:
        around = (masks.get((number >> 32 - n << 32 - n, n), 0) for n in lengths if length is None or n < length)
        return functools.reduce(operator.or_, around, masks[number, length]).bit_count()

    return [spell(place) for place in masks if witnesses(*place) >= 3]


def blocked(subjects: list[str]) -> list[tuple[int, int]]:
    """As the fewest ranges, so that it doesn't matter how a list cuts them."""
    ranges: list[tuple[int, int]] = []
    for first, last in sorted((int(n[0]), int(n[-1])) for n in map(ipaddress.IPv6Network, subjects)):
        if ranges and first <= ranges[-1][1] + 1:
            ranges[-1] = ranges[-1][0], max(last, ranges[-1][1])
        else:
            ranges.append((first, last))
    return ranges


def like_recorded(chance: random.Random) -> list[bytes]:
    """Two days with the sizes, the overlap and the churn of the last two recorded ones."""
    places = [i for i, size in enumerate(RECORDED_SIZES) for _ in range(size)]
    chance.shuffle(places)
    before: list[int] = []
    for lists, subjects in sorted(RECORDED_OVERLAP.items(), reverse=True):
        for _ in range(subjects):
            mask, spare = 0, []
            while mask.bit_count() < lists and places:
                place = places.pop()
                spare += [place] * (mask >> place & 1)
                mask |= 1 << place
            places[:0] = spare
            before.append(mask)
    after, known = list(before), range(len(before))
    for i, (dropped, adopted, fresh) in enumerate(RECORDED_CHURN):
        # What many lists have is more likely to stay, and to be adopted.
        order = sorted(known, key=lambda number: chance.expovariate(1) / before[number].bit_count())
        adoptions = [number for number in order if not before[number] >> i & 1][:adopted]
        for number in adoptions + [number for number in reversed(order) if before[number] >> i & 1][:dropped]:
            after[number] ^= 1 << i
        before += [0] * fresh
        after += [1 << i] * fresh
    return [bytes(history) for history in zip(before, after, strict=True)]


def address(number: int) -> str:
    mixed = number * 2654435761 % 2**30
    return f"2001:db8:{1 + (mixed >> 15):x}::{1 + mixed % 2**15:x}"


def masks_of(histories: list[bytes], day: int) -> dict[str, int]:
    return {address(number): history[day] for number, history in enumerate(histories) if history[day]}


def write(masks: dict[str, int], folder: str) -> list[str]:
    paths = [pathlib.Path(folder, f"list{i}.txt") for i in range(LISTS)]
    for i, path in enumerate(paths):
        path.write_text("".join(sorted(f"{subject}\n" for subject, mask in masks.items() if mask >> i & 1)))
    return list(map(str, paths))


def follow(cluster: Cluster, files: list[str], replaces: bool = True) -> None:
    whole = ("--source", "daily", "--replace") if replaces else ()
    for member, file in zip(cluster.members, files, strict=True):
        cluster.run("import", member.directory, file, "--ask", *whole)
    cluster.settle()


def entries(output: str) -> list[str]:
    return sorted(line for line in output.splitlines() if not line.startswith("#"))


def verified(cluster: Cluster, member: int, *options: str, topic: str = "threats") -> list[str]:
    path = f"{cluster.directory}/list.cert"
    cluster.run("certificate", cluster.members[member].directory, "--topic", topic, "-o", path)
    pins = ("--genesis", cluster.genesis, "--topic", topic, "--max-age", "1h")
    return entries(cluster.run("verify", path, *pins, "--format", "list", *options))
