"""The groups for questions with a promise: seven members, of whom m0 lies and m6 is silent, and one alone."""

from typing import Any

import world
from cluster import Cluster

MEMBERS = 7
CLASSES = ["legit", "fraud", "mule"]
COIN = ["heads", "<b>tails</b>"]


def build(cluster: Cluster, alone: Cluster) -> dict[str, Any]:
    """m1 is shown."""
    shown = cluster.members[world.SHOWN]
    asked = {
        "median": shown.ask(title="Which side does the coin favour?", hypotheses=COIN),
        "independent": shown.ask(title="And by separate flips?", hypotheses=COIN, independent=True),
        "open": shown.ask(title="Which digit is it?", hypotheses=["1", "7", "9"], independent=True),
        "bare": shown.ask(title="Will it rain?", hypotheses=["yes", "no"]),
        "capped": shown.ask(title="Is the pool deep?", hypotheses=COIN, mode="pool", min_margin=1),
        "leaning": shown.ask(title="Is payment 1 sound?", hypotheses=CLASSES),
        "third": shown.ask(title="Is payment 2 sound?", hypotheses=CLASSES),
    }
    cluster.settle()
    lies = [{"question": asked[name], "observation": f"flip {i}", "llr": -50}
            for name in ("median", "independent") for i in range(40)]  # fmt: skip
    lies += [{"question": asked[name], "observation": "model", "loglik": [2, 14, 0]} for name in ("leaning", "third")]
    cluster.members[world.LIAR].post("/v1/evidence?ack=committed", lies)
    for i, member in enumerate(cluster.members[1:-1], 1):
        for name, llr in ("median", 6 + i), ("independent", 2 + i / 2), ("capped", 9 if i < 4 else 0):
            world.tell(member, asked[name], "flips", llr=llr)
        for name, lead in ("leaning", 3), ("third", 9):
            world.tell(member, asked[name], "model", loglik=[0, -2 * lead, -lead])
        if i < 4:
            world.tell(member, asked["open"], "pixels", loglik=[-i, 0, -3])
    world.tell(cluster.members[-1], asked["capped"], "flips", llr=0)
    for name in "median", "independent", "capped", "third":
        world.certified(cluster, asked[name])
    single = alone.members[0]
    return {
        "url": f"http://{shown.config['api']}",
        "token": shown.token,
        "asked": asked,
        "alone": {"url": f"http://{single.config['api']}", "token": single.token},
    }
