"""A group with only juries. In `fraud`, m0 has rotated its classes; in `quiet`, m3 is silent; `review` is plain."""

from typing import Any

import world
from cluster import Cluster

CLASSES = ["legit", "<b>fraud</b>", "mule"]
SUBJECTS = [*(f"payment-{i}" for i in range(194)), "107", "0107", "<img src=x>", "A.png", "a.png", " a.png"]
TERMS = {
    "fraud": {"one_in": 20, "hypotheses": CLASSES, "window": 3600},
    "quiet": {"one_in": 100, "by_class": True, "window": 0.2},
    "review": {"window": 3600},
}


def ballots_of(place: int) -> list[dict[str, Any]]:
    """Every fourth case of `fraud` is too hard."""
    ballots: list[dict[str, Any]] = [{"topic": "review", "subject": "c1", "vote": "pass"}]
    for i, subject in enumerate(SUBJECTS):
        vote, odds = CLASSES[(i + (place == world.LIAR)) % 3], 90 * (place + 1) if i % 4 else 6
        ballots.append({"topic": "fraud", "subject": subject, "vote": vote, "odds": odds})
    if place < 3:
        ballots.append({"topic": "quiet", "subject": "c1", "vote": None})
    if place == world.SHOWN:
        ballots.append({"topic": "fraud", "subject": "waiting", "vote": "mule", "odds": 7})
    return ballots


def build(cluster: Cluster) -> dict[str, Any]:
    shown = cluster.members[world.SHOWN]
    for topic, terms in TERMS.items():
        for member in cluster.members[:3]:
            member.post(f"/v1/topics/{topic}/proposals", {"kind": "jury", **terms})
    cluster.settle()
    for place, member in enumerate(cluster.members):
        member.post("/v1/evidence?ack=final", ballots_of(place))
    cluster.wait_until(lambda: [it["sealed"] for it in shown.get("/v1/juries")["juries"]] == [200, 1, 1], "sealing")
    named = {
        "decided": ("fraud", "%20a.png"), "undecided": ("fraud", "payment-0"), "open": ("fraud", "waiting"),
        "missed": ("quiet", "c1"), "plain": ("review", "c1"),
    }  # fmt: skip
    asked = {name: shown.get("/v1/topics/{}/question?subject={}".format(*it))["question"] for name, it in named.items()}
    url = f"http://{shown.config['api']}"
    return {"url": url, "token": shown.token, "asked": asked, "binary": cluster.binary, "genesis": cluster.genesis}
