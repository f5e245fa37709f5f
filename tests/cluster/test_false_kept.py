"""Each kind of spot check on which the gate now closes, and on which 0.8.0 let wrong verdicts pass."""

import random
import time

from checked_jury import CheckedJury
from cluster import Cluster, dice

SURE, HARMFUL = [6.0] * 4, [-6.0] * 4


def few_odds(jury: CheckedJury, chance: random.Random) -> str:
    """Only the last 15 cases have an immediate verdict, and all of those are wrong."""
    jury.judge(chance, 185, SURE)
    jury.judge(chance, 15, HARMFUL, odds=1000)
    return "1h"


def a_rare_class(jury: CheckedJury, chance: random.Random) -> str:
    """The jury says "legit" of every case, and so misses the only fraud."""
    del chance
    jury.truth = {f"case {i}": "legit" for i in range(199)} | {"case 199": "fraud"}
    for member in jury.group.members:
        ballots = [{"topic": jury.topic, "subject": it, "vote": "legit", "odds": 1000} for it in jury.truth]
        member.tell_lines(ballots, ack="final")
    jury.group.settle()
    return "1h"


def old_cases(jury: CheckedJury, chance: random.Random) -> str:
    """All 50 recent verdicts are wrong, and the older ones hide that."""
    jury.judge(chance, 950, SURE, odds=1000)
    time.sleep(10)
    began = time.monotonic()
    jury.judge(chance, 50, HARMFUL, odds=1000)
    return f"{time.monotonic() - began + 8:.0f}s"


def main() -> None:
    chance = dice()
    with Cluster(4) as group:
        for judge, terms in (few_odds, []), (a_rare_class, ["--by-class"]), (old_cases, []):
            jury = CheckedJury(group, judge.__name__.replace("_", "-"), *terms)
            within = judge(jury, chance)
            jury.answer(jury.draw(len(jury.truth)))
            case, truth = list(jury.truth.items())[-1]
            words = [group.members[1].directory, case, "--topic", jury.topic, "--genesis", group.genesis]
            wrong = "legit" if truth == "fraud" else "fraud"
            group.run("gate", *words, "--expect", wrong)
            group.run("gate", *words, "--expect", wrong, "--checked-within", within, expect=3)


main()
