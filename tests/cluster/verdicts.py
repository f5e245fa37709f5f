"""Leads a group to verdicts about domains, for the tests of TAXII."""

from cluster import Cluster, Member

MALICIOUS, BENIGN = 5, -5


def ask(cluster: Cluster, domain: str, **terms: object) -> str:
    question = {"title": domain, "subject": domain, "hypotheses": ["malicious", "benign"], "mode": "pool"}
    asked = cluster.members[0].ask(**{**question, "standing": True, **terms})
    cluster.settle()
    return asked


def tell(members: list[Member], llrs: dict[str, float]) -> None:
    for member in members:
        items = [{"question": question, "observation": "feed", "llr": llr} for question, llr in llrs.items()]
        member.tell_lines(items, ack="committed")


def decide(cluster: Cluster, llrs: dict[str, float]) -> None:
    tell(cluster.members, llrs)
    cluster.settle()
