"""What a user says to a list and hears from it: witnesses, covers and objections, in the commands and the API."""

import json
from typing import Any

from cluster import Cluster, Member, Refused


def run(member: Member, command: str, *arguments: str, expect: int = 0) -> str:
    return str(member.cluster.run(*command.split(), member.directory, *arguments, expect=expect))


def proposed(member: Member, name: str, *options: str) -> dict[str, Any]:
    run(member, "topic propose", name, *options)
    (proposal,) = (one for one in member.get("/v1/topics")["proposals"] if one["topic"] == name)
    run(member, "topic vote", name, "none")
    return dict(proposal)


def refusal(member: Member, path: str, body: object) -> str:
    try:
        member.post(path, body)
    except Refused as refused:
        return str(json.loads(refused.body)["detail"])
    raise AssertionError(f"{body} was accepted")


def proposals_name_witnesses_or_leave_them_to_the_arithmetic(cluster: Cluster) -> None:
    m0 = cluster.members[0]

    def terms(*options: str) -> tuple[object, ...]:
        proposal = proposed(m0, "fresh", *options)
        return proposal["witnesses"], proposal["covers"], proposal["objections"]

    assert terms() == terms("--lifetime", "7d") == ("auto", True, 256)
    assert terms("--witnesses", "4", "--exact", "--objections", "0") == (4, False, 0)
    assert terms("--witnesses", "auto", "--covers", "--cap", "2") == ("auto", True, 256)
    for option in ("--min-support=3", "--min-margin=1", "--decide-at=1", "--cap=2", "--rho=0.1", "--prior=0.4,0.6"):
        assert terms(option) == (None, True, 256), option
    assert "witnesses" not in proposed(m0, "panel", "--kind", "jury")
    for options, words in (
        (("--witnesses", "5"), "the group has only 4 members, so with 5 nothing could ever be listed"),
        (("--witnesses", "0"), "expected auto, or a number of members"),
        (("--witnesses", "many"), "expected auto, or a number of members"),
        (("--witnesses", "3", "--min-support", "2"), "either witnesses or min_support"),
        (("--objections", "1000001"), "from 0 to 1000000"),
        (("--kind", "jury", "--exact"), "covers: a jury has no such term"),
    ):
        assert words in run(m0, "topic propose", "fresh", *options, expect=1), options
    assert "either --exact or --covers" in run(m0, "topic propose", "fresh", "--exact", "--covers", expect=2)


def rules_5_refuse_the_new_terms(cluster: Cluster) -> None:
    m0 = cluster.members[0]
    for body in ({"witnesses": "auto"}, {"covers": True}, {"objections": 256}):
        assert "need rules 6" in refusal(m0, "/v1/topics/threats/proposals", body)
    assert not {"witnesses", "covers", "objections"} & set(proposed(m0, "fresh"))


def main() -> None:
    with Cluster(4) as cluster:
        proposals_name_witnesses_or_leave_them_to_the_arithmetic(cluster)
    with Cluster(4, rules=5) as cluster:
        rules_5_refuse_the_new_terms(cluster)


if __name__ == "__main__":
    main()
