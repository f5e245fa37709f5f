"""Eight block lists over many days, and a group that follows them.

A history has one byte for each day, with a bit for each list that has the subject on that day.
"""

import lzma
import pathlib
import random

from cluster import Cluster

LISTS = 8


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
