"""Members follow five public lists, served on the loopback address, and report what two of them have.

usage: test_public_lists.py [SEED]              generated lists, for a few days
       test_public_lists.py days|group [SEED]   the first five lists in $NETWORKS (days.py), for all their days
"""

import functools
import operator
import os
import random
import sys
from concurrent.futures import ThreadPoolExecutor

import days
import skips
from clocks import DAY, Calendar
from cluster import Member, dice
from publishers import Publishers, reported

LISTS = 5
NAMES = [f"list{i}" for i in range(LISTS)]
LONG_DAY = DAY + 600  # so that nothing happens exactly at a limit
Histories = dict[days.Place, bytes]


def publish(server: Publishers, histories: Histories, day: int) -> dict[days.Place, int]:
    masks = {place: mask for place, history in histories.items() if (mask := history[day] % (1 << LISTS))}
    for i, name in enumerate(NAMES):
        server.publish(name, (days.spell(place) for place, mask in masks.items() if mask >> i & 1))
    return masks


def on_two(masks: dict[days.Place, int], read: int = (1 << LISTS) - 1) -> set[str]:
    """The plain model: what two of the lists that are read name or cover."""
    lengths = {length for _, length in masks if length is not None}

    def lists_of(number: int, length: int | None) -> int:
        around = (masks.get((number >> 32 - n << 32 - n, n), 0) for n in lengths if length is None or n < length)
        return functools.reduce(operator.or_, around, masks[number, length]) & read

    return {days.spell(place) for place, mask in masks.items() if mask & read and lists_of(*place).bit_count() >= 2}


def feed(cluster: Calendar, member: Member, server: Publishers, names: list[str], *more: str) -> str:
    return cluster.run(
        "feed", member.directory, *server.options(names), "--witnesses", "2", "--source", "public", *more
    )


def a_lone_owner_follows_each_day(histories: Histories, length: int, span: int) -> None:
    server, lately = Publishers(), []
    with Calendar(1) as daily, Calendar(1) as kept:
        for day in range(length):
            masks = publish(server, histories, day)
            for cluster, more in (daily, ()), (kept, ("--for", f"{span}d")):
                cluster.move_to(day * LONG_DAY)
                feed(cluster, cluster.members[0], server, NAMES, *more)
            combined = days.entries(daily.run("combine", *(f"{server.root}/{n}" for n in NAMES), "--witnesses", "2"))
            assert combined and sorted(reported(daily.members[0])) == combined, day
            lately = [*lately[1 - span :], on_two(masks)]
            kept.settle()
            listed, expected = days.verified(kept, 0), set().union(*lately)
            assert set(listed) == expected or days.blocked(listed) == days.blocked(sorted(expected)), day
            print(f"day {day}: {len(combined)} reported, and {len(listed)} listed with --for {span}d", flush=True)


def five_liars_and_careless_members(histories: Histories, chosen: range, span: int, chance: random.Random) -> None:
    """Each of the eleven honest members lacks one list, and misses one day in five. The liars report nothing true,
    so they help no entry; they invent some, second what only one list has, and object to others."""
    server, lately, invented = Publishers(), [], [f"2001:db8:ffff:ffff::{i + 1:x}" for i in range(50)]
    with Calendar(16) as cluster, ThreadPoolExecutor(2) as pool:
        honest, liars = cluster.members[:11], cluster.members[11:]
        misses = [chance.randrange(5) for _ in honest]

        def follow(member: Member) -> None:
            names = [name for i, name in enumerate(NAMES) if i != member.number % LISTS]
            feed(cluster, member, server, names, "--for", f"{span}d")

        for passed, day in enumerate(chosen):
            cluster.move_to(passed * LONG_DAY)
            masks = publish(server, histories, day)
            lately = [*lately[1 - span :], on_two(masks)]
            list(pool.map(follow, (member for member in honest if day % 5 != misses[member.number])))
            lone = sorted({days.spell(place) for place in masks if place[1] is None} - lately[-1])
            words = dict.fromkeys(invented + chance.sample(lone, min(len(lone), 200)), 50)
            words |= dict.fromkeys(chance.sample(sorted(lately[-1]), len(lately[-1]) // 200), -50)
            for liar in liars:
                liar.tell_lines(
                    {"topic": "threats", "subject": s, "observation": "@public", "llr": llr} for s, llr in words.items()
                )
            cluster.settle()
        listed, whole = days.verified(cluster, 0), set().union(*lately)
        print(f"{len(listed)} entries, of {len(whole)} without faults", flush=True)
        assert days.blocked([*listed, *whole]) == days.blocked(sorted(whole)), "something was invented"
        assert 4 * len(listed) >= 3 * len(whole)
        assert "copies" not in cluster.run("overlap", honest[0].directory)


def generated(chance: random.Random, subjects: int, length: int) -> Histories:
    """Like the recorded lists, these share attackers that stay for days, and each sees an attacker on some of them."""
    histories = days.generated_networks(chance, subjects, length)
    return {
        place: bytes(mask | chance.getrandbits(LISTS) & chance.getrandbits(LISTS) for mask in history)
        for place, history in histories.items()
    }


def main() -> None:
    part = sys.argv[1] if sys.argv[1:2] in (["days"], ["group"]) else None
    skips.require((skips.unset("NETWORKS") if part else None) or Calendar.obstacle())
    chance = dice(2 if part else 1)
    if part is None:
        a_lone_owner_follows_each_day(generated(chance, 300, 7), 7, 4)
        plain = {place: history for place, history in generated(chance, 300, 3).items() if place[1] is None}
        five_liars_and_careless_members(plain, range(3), 14, chance)
        return
    histories = days.recorded_networks(os.environ["NETWORKS"])
    histories = {place: history for place, history in histories.items() if any(mask % (1 << LISTS) for mask in history)}
    length = len(next(iter(histories.values())))
    if part == "days":
        a_lone_owner_follows_each_day(histories, length, 14)
    else:
        five_liars_and_careless_members(histories, range(length - 14, length), 14, chance)


main()
