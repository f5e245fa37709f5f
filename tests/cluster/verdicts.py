"""Leads a group to verdicts about domains, for the tests of TAXII."""

from cluster import Cluster, Member

MALICIOUS, BENIGN = 5, -5


def report(domain: str, topic: str = "threats") -> dict[str, object]:
    return {"topic": topic, "subject": domain, "observation": "feed"}


def tell(members: list[Member], llrs: dict[str, float], topic: str = "threats") -> None:
    for member in members:
        member.tell_lines([report(domain, topic) | {"llr": llr} for domain, llr in llrs.items()], ack="committed")


def decide(cluster: Cluster, llrs: dict[str, float], topic: str = "threats") -> None:
    tell(cluster.members, llrs, topic)
    cluster.settle()
