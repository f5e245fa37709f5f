"""A group with topics of questions. `pumps` has earned verdicts and then failed; `fresh` has nothing yet."""

from typing import Any

import world  # isort: split

import tracked
from cluster import Cluster

MARKUP = "<img src=x>1"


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
    named = {"decided": "late0", "undecided": "a0", "open": "open0"}
    asked = {name: tracked.read(shown, "pumps", subject)["question"] for name, subject in named.items()}
    url = f"http://{shown.config['api']}"
    return {"url": url, "token": shown.token, "asked": asked, "binary": cluster.binary, "genesis": cluster.genesis}
