"""Eight members follow eight lists with the defaults. Each day the verified list is what three or more of them have.

usage: test_days.py [SEED]      generated lists
       test_days.py recorded    the lists in the folder $BLOCKLISTS (days.py)
       test_days.py networks    those in $NETWORKS, which have networks; also with --for 14d
"""

import os
import random
import sys
from concurrent.futures import ThreadPoolExecutor

import days
import skips
from clocks import DAY, Calendar
from cluster import Cluster, Member, dice


def each_day_gives_what_three_lists_have(cluster: Cluster, histories: list[bytes]) -> None:
    for day in range(len(histories[0])):
        masks = days.masks_of(histories, day)
        expected = sorted(subject for subject, mask in masks.items() if mask.bit_count() >= 3)
        files = days.write(masks, cluster.directory)
        days.follow(cluster, files)
        assert expected and days.verified(cluster, day % days.LISTS) == expected, day
        assert days.entries(cluster.run("combine", *files)) == expected, day
        assert cluster.members[0].get("/v1/topics/threats")["subjects"] == len(masks), day
        print(f"day {day}: {len(expected)} listed of {len(masks)}", flush=True)


def two_liars_list_nothing_of_their_own(cluster: Cluster, masks: dict[str, int], chance: random.Random) -> None:
    honest = {subject for subject, mask in masks.items() if mask >> 2}
    framed = [f"framed-{i}.example" for i in range(50)]
    words = dict.fromkeys(framed, 50) | {s: chance.choice((-50, 0.5, 50)) for s in chance.sample(sorted(masks), 300)}
    for liar in cluster.members[:2]:
        liar.post("/v1/topics/threats/proposals", {"min_support": 1})
        liar.tell_lines(
            {"topic": "threats", "subject": subject, "observation": name, "llr": llr}
            for subject, llr in words.items()
            for name in "abc"
        )
    cluster.settle()
    listed, with_disputed = set(days.verified(cluster, 2)), set(days.verified(cluster, 3, "--disputed"))
    assert listed <= with_disputed <= honest
    assert {subject for subject, mask in masks.items() if (mask >> 2).bit_count() >= 3} <= with_disputed


def files_of(cluster: Cluster, masks: dict[days.Place, int]) -> list[str]:
    return days.write({days.spell(place): mask for place, mask in masks.items()}, cluster.directory)


def all_import(cluster: Cluster, files: list[str], *options: str) -> None:
    def run(member: Member, file: str) -> None:
        cluster.run("import", member.directory, file, "--source", "daily", *options)

    with ThreadPoolExecutor(days.LISTS) as pool:
        list(pool.map(run, cluster.members, files))
    cluster.settle()


def networks_count_for_what_they_contain(histories: dict[days.Place, bytes], length: int) -> None:
    with Cluster(days.LISTS) as cluster:
        for day in range(length):
            masks = days.masks_within(histories, day)
            expected, files = days.named_or_covered(masks), files_of(cluster, masks)
            all_import(cluster, files, "--replace")
            listed = days.verified(cluster, day % days.LISTS)
            assert expected and days.blocked(listed) == days.blocked(expected), day
            assert days.entries(cluster.run("combine", *files)) == listed, day
            print(f"day {day}: {len(expected)} of {len(masks)} are blocked, by {len(listed)} lines", flush=True)


def reports_last_for_their_time(histories: dict[days.Place, bytes], length: int, span: int) -> None:
    """In the model, a list sends what it has unless that was sent less than half the span ago. A day is ten minutes
    longer here, so that nothing happens exactly at a limit."""
    sent: dict[days.Place, list[int]] = {place: [-span] * days.LISTS for place in histories}
    with Calendar(days.LISTS) as cluster:
        for day in range(length):
            cluster.move_to(day * (DAY + 600))
            today = days.masks_within(histories, day)
            all_import(cluster, files_of(cluster, today), "--for", f"{span}d")
            for place, mask in today.items():
                sent[place] = [
                    day if mask >> i & 1 and 2 * (day - last) >= span else last for i, last in enumerate(sent[place])
                ]
            alive = {
                place: sum(1 << i for i, last in enumerate(lasts) if day - last < span) for place, lasts in sent.items()
            }
            expected = days.named_or_covered({place: mask for place, mask in alive.items() if mask})
            assert expected and days.blocked(days.verified(cluster, day % days.LISTS)) == days.blocked(expected), day
            print(f"day {day}: {len(expected)} are blocked with --for", flush=True)


def folder_named(variable: str) -> str:
    skips.require(skips.unset(variable))
    return os.environ[variable]


def follow_networks(histories: dict[days.Place, bytes], span: int) -> None:
    length = len(next(iter(histories.values())))
    networks_count_for_what_they_contain(histories, length)
    if skips.can_try("--for", Calendar.obstacle()):
        reports_last_for_their_time(histories, length, span)


def main() -> None:
    if sys.argv[1:] == ["networks"]:
        follow_networks(days.recorded_networks(folder_named("NETWORKS")), 14)
        return
    is_recorded = sys.argv[1:] == ["recorded"]
    chance = dice(2 if is_recorded else 1)
    histories = days.recorded(folder_named("BLOCKLISTS")) if is_recorded else days.generated(chance, 1000, 4)
    with Cluster(days.LISTS) as cluster:
        each_day_gives_what_three_lists_have(cluster, histories)
        two_liars_list_nothing_of_their_own(cluster, days.masks_of(histories, -1), chance)
    if not is_recorded:
        follow_networks(days.generated_networks(chance, 400, 5), 3)


main()
