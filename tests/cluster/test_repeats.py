"""A repeated report is acknowledged only if it has counted: also after many refusals, and when no replay shows them."""

import json
import signal
from typing import Any

from aged import aged_cluster
from cluster import Cluster, Member, Refused
from growth import INTERVAL, same_root, until_height

MANY = 9000


def reports(question: str, name: str, count: int) -> list[dict[str, str]]:
    return [{"question": question, "observation": f"{name} {i}", "llr": "0.001"} for i in range(count)]


def repeated(member: Member, items: list[dict[str, str]]) -> tuple[int, int]:
    """How many pass for duplicates, and how many are late."""
    answer: dict[str, Any] = member.post("/v1/evidence?atomic=false&dry_run=true", items)
    assert answer["accepted"] == 0, answer
    return answer["duplicates"], answer.get("late", 0)


def refusal(member: Member, path: str, item: dict[str, str]) -> str:
    try:
        return f"acknowledged: {member.post(path, item)}"
    except Refused as refused:
        return str(json.loads(refused.body)["error"])


def restart(cluster: Cluster, member: Member, late: dict[str, str]) -> None:
    member.kill(signal.SIGTERM)
    member.start()
    cluster.wait_until(lambda: cluster.answers(member), "it answers")
    cluster.wait_until(lambda: refusal(member, "/v1/evidence", late) != "BUSY", "it has read its reports back")


def main() -> None:
    with aged_cluster() as cluster:
        away, *others = cluster.members
        terms = {"hypotheses": ["a", "b"], "mode": "pool", "cap": 1000, "decide_at": 10000}
        missed, closed, ballast = (others[0].ask(title=title, **terms) for title in ("missed", "closed", "ballast"))
        cluster.settle()
        counted = reports(missed, "early", 10) + reports(closed, "early", 10) + reports(ballast, "early", 10)
        away.tell_lines(counted, "final")
        away.kill(signal.SIGTERM)
        others[0].post("/v1/close?ack=final", {"question": missed})
        for member in others:
            member.kill(signal.SIGTERM)

        away.start()
        cluster.wait_until(lambda: cluster.answers(away), "it answers")
        retraction, late = {"question": missed, "observation": "early 0"}, reports(missed, "late", MANY)
        away.post("/v1/retract?ack=local", retraction)
        away.tell_lines(late)
        for member in others:
            member.start()
        cluster.await_links(cluster.members)
        away.tell_lines(reports(closed, "last", 1), "final")
        others[0].post("/v1/close?ack=final", {"question": closed})
        same_root(cluster, cluster.members)
        assert repeated(away, late) == (0, MANY)
        assert repeated(away, counted) == (30, 0)

        until_height(cluster, others[:1], ballast, INTERVAL + 5, "committed")
        same_root(cluster, cluster.members)
        for _ in range(2):
            restart(cluster, away, late[-1])
            assert repeated(away, late) == (0, MANY)
            assert refusal(away, "/v1/evidence?ack=committed", late[0]) == "QUESTION_CLOSED"
            assert refusal(away, "/v1/retract?ack=committed", retraction) == "QUESTION_CLOSED"
            assert repeated(away, counted[10:]) == (20, 0)
        # Nothing tells these from the late ones any more, which also shows that the replay began after them.
        assert repeated(away, counted[:10]) == (0, 10)


main()
