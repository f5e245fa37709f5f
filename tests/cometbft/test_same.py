"""The same evidence gives the same beliefs on both engines, to the last digit.

usage: test_same.py [SEED]
"""
import random

from cluster import Cluster, dice
from group import open_question

ANSWERS = {"hypotheses": ["a", "b", "c"], "decide_at": 1000}
QUESTIONS = [
    {"title": "pool", "mode": "pool", "cap": 5, "rho": "0.2", "prior": ["0.5", "0.3", "0.2"], **ANSWERS},
    {"title": "default", **ANSWERS},
    {"title": "number", "mode": "number", "decimals": 3, "tolerance": "0.001"},
]
# Endings of the fields that depend on the group's identity, or say when something happened.
CIRCUMSTANCES = ("question", "height", "_at", "time", "_us", "signed", "signers", "finality", "leaf", "results")


def belief(answer: object) -> object:
    if isinstance(answer, dict):
        return {key: belief(value) for key, value in answer.items() if not key.endswith(CIRCUMSTANCES)}
    return [belief(value) for value in answer] if isinstance(answer, list) else answer


def evidence(question: dict, chance: random.Random) -> list[dict]:
    if "tolerance" in question:
        return [{"observation": "answer", "value": f"{chance.uniform(0, 100):.3f}"}]
    return [{"observation": f"look {i}", "loglik": [f"{chance.uniform(-4, 0):.9f}" for _ in "abc"]} for i in range(5)]


def beliefs(engine: str, seed: float) -> list:
    chance = random.Random(seed)
    with Cluster(4, engine=engine) as cluster:
        open_question(cluster)
        first = cluster.members[0]
        asked = {first.ask(**question): question for question in QUESTIONS}
        for member in cluster.members:
            cluster.settle()
            items = [{"question": key, **item} for key, one in asked.items() for item in evidence(one, chance)]
            member.tell_lines(items, "committed")
        cluster.settle()
        shown = [first.show(key) for key in asked]
        assert all(answer["items"] >= 4 for answer in shown), shown
        return [belief(answer) for answer in shown]


def main() -> None:
    seed = dice().random()
    pairs = list(zip(beliefs("native", seed), beliefs("cometbft", seed), strict=True))
    for native, other in pairs:
        assert native == other, f"\n{native}\n{other}"
    print(f"{len(pairs)} answers are the same, such as {pairs[0][0]}")


main()
