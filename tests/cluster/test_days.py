"""Eight members follow eight lists with the defaults. Each day the verified list is what three or more of them have.

usage: test_days.py [SEED]      generated lists
       test_days.py recorded    the lists in the folder $BLOCKLISTS (days.py)
"""

import os
import random
import sys

import days
from cluster import SKIPPED, Cluster, dice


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


def main() -> None:
    is_recorded = sys.argv[1:] == ["recorded"]
    if is_recorded and not os.environ.get("BLOCKLISTS"):
        print("skipped: BLOCKLISTS does not name a folder with histories.txt.xz")
        sys.exit(SKIPPED)
    chance = dice(2 if is_recorded else 1)
    histories = days.recorded(os.environ["BLOCKLISTS"]) if is_recorded else days.generated(chance, 1000, 4)
    with Cluster(days.LISTS) as cluster:
        each_day_gives_what_three_lists_have(cluster, histories)
        two_liars_list_nothing_of_their_own(cluster, days.masks_of(histories, -1), chance)


main()
