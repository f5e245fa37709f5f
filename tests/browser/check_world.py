"""A group whose jury `pay` has had five spot checks: kept, kept, broken, lapsed and open. In `quick`, m3 is late."""

import random
from typing import Any

import world
from checked_jury import CheckedJury
from cluster import Cluster


def build(cluster: Cluster) -> dict[str, Any]:
    chance, pay = random.Random(1), CheckedJury(cluster, "pay")
    for skills in [2, 1.5, 1.5, 1], [1.5, 1, 1, 0.5], [2, 0, -0.5, -1.5]:
        pay.judge(chance, 400, skills, odds=100)
        pay.answer(pay.draw(200))
    for checker in cluster.members[:2]:
        if checker is not pay.checker:
            pay.checker.post(f"{pay.path}/4/abandon", {})
            pay.propose("--checkers", "m1")
        pay.checker = checker
        pay.judge(chance, 50, [1] * 4)
        pay.draw(20)
    CheckedJury(cluster, "quick", "--early")
    for member, count in zip(cluster.members, [9, 9, 9, 4], strict=True):
        ballots = [{"topic": "quick", "subject": f"c{i}", "vote": "legit", "odds": 1000} for i in range(count)]
        member.tell_lines(ballots, ack="final")
    cluster.settle()
    return {"url": f"http://{cluster.members[world.SHOWN].config['api']}"}
