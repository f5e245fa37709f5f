"""A topic of questions on pumps, for the tests of track records."""

import json
from collections.abc import Callable, Iterable
from typing import Any

from cluster import Cluster, Member, Refused

NAMES = "worn", "sound"
TERMS = {"kind": "question", "hypotheses": NAMES, "checker": "m0"}


def adopt(cluster: Cluster, topic: str, **terms: object) -> None:
    for member in cluster.members[:3]:
        member.post(f"/v1/topics/{topic}/proposals?ack=final", TERMS | terms)
    cluster.settle()


def truth_of(subject: str) -> str:
    return NAMES[int(subject[-1]) % 2]


def rival_of(subject: str) -> str:
    return NAMES[1 - int(subject[-1]) % 2]


def subjects(prefix: str, count: int) -> list[str]:
    return [f"{prefix}{i}" for i in range(count)]


def report(topic: str, subject: str) -> dict[str, object]:
    return {"topic": topic, "subject": subject, "loglik": {rival_of(subject): -20, truth_of(subject): 0}}


def seal(cluster: Cluster, topic: str, some: list[str], members: Iterable[Member] | None = None) -> None:
    for member in members or cluster.members:
        member.post("/v1/evidence?ack=committed", [report(topic, one) for one in some])
    cluster.settle()


def answer(
    cluster: Cluster, topic: str, some: list[str], say: Callable[[str], str | None] = truth_of, **more: object
) -> dict[str, Any]:
    rows = [{"subject": one, "truth": say(one)} for one in some]
    said = cluster.members[0].post(f"/v1/topics/{topic}/answers?ack=final", {"answers": rows} | more)
    cluster.settle()
    return said


def record(member: Member, topic: str) -> dict[str, Any]:
    return member.get(f"/v1/topics/{topic}/record")


def causes(member: Member, topic: str) -> dict[str, str]:
    return {one["name"]: one["cause"] for one in record(member, topic)["troubles"]}


def due(member: Member, topic: str, limit: int = 1000) -> list[dict[str, Any]]:
    page = member.get(f"/v1/topics/{topic}/due?limit={limit}")
    found = page["due"]
    while page["next"] is not None:
        page = member.get(f"/v1/topics/{topic}/due?limit={limit}&cursor={page['next']}")
        found += page["due"]
    return found


def read(member: Member, topic: str, subject: str) -> dict[str, Any]:
    return member.get(f"/v1/topics/{topic}/question?subject={subject}")


def refusal(member: Member, path: str, body: object = None, token: bool | str = True) -> str:
    """The error and its detail."""
    try:
        taken = member.request("GET" if body is None else "POST", path, body, token=token)
    except Refused as refused:
        problem = json.loads(refused.body)
        return f"{problem['error']}: {problem['detail']}"
    raise AssertionError(f"{path} took {body}: {taken}")
