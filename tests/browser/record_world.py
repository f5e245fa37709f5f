"""A group with topics of questions. `pumps` has earned verdicts and then failed; `fresh` has nothing yet."""

import time
from typing import Any

import world  # isort: split

import tracked
from cluster import Cluster

MARKUP = "<img src=x>1"
ASSETS = "s0", "s1", "s2<b>"


def assets(cluster: Cluster) -> None:
    tracked.adopt(cluster, "halls", period=3600, checker=f"m{world.SHOWN}")
    hour = time.strftime("%Y-%m-%dT%H:00:00Z", time.gmtime(time.time() - 7200))
    rows = [{"topic": "halls", "subject": f"{it}/{hour}", "loglik": {"worn": 0, "sound": -20}} for it in ASSETS]
    for member in cluster.members:
        member.post("/v1/evidence?ack=final", rows)
    cluster.settle()


def build(cluster: Cluster) -> dict[str, Any]:
    shown = cluster.members[world.SHOWN]
    tracked.adopt(cluster, "pumps", window=3600)
    tracked.adopt(cluster, "fresh", hypotheses=["<b>worn</b>", "sound"], check_one_in=10)
    for batch, say in (("a", tracked.truth_of), ("b", tracked.truth_of), ("c", lambda _: "worn")):
        some = tracked.subjects(batch, 20 if batch == "c" else 120)
        tracked.seal(cluster, "pumps", some)
        tracked.answer(cluster, "pumps", some, say)
    tracked.seal(cluster, "pumps", ["late0", MARKUP])
    tracked.seal(cluster, "pumps", ["open0"], [shown])
    assets(cluster)
    named = {"decided": "late0", "refuted": "c1", "over": "b1", "undecided": "a0", "open": "open0"}
    asked = {name: tracked.read(shown, "pumps", subject)["question"] for name, subject in named.items()}
    url = f"http://{shown.config['api']}"
    files = {"binary": cluster.binary, "genesis": cluster.genesis, "directory": shown.directory}
    return {"url": url, "token": shown.token, "asked": asked, **files}
