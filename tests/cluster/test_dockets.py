"""A calibrated jury over HTTP: terms, exact subjects, late and repeated ballots, ranges of cases, and warnings."""

import hashlib
import json
import os
from collections.abc import Iterable
from typing import Any

from cluster import Cluster, Member, Refused

CLASSES = [f"c{j}" for j in range(64)]
EXACT = ["107", "0107", "A.png", "a.png", " a.png", "010.0.0.1", "10.0.0.1"]
CASES = "/v1/topics/t/cases"


def refused(member: Member, words: str, path: str, body: object = None) -> None:
    try:
        member.request("GET" if body is None else "POST", path, body)
    except Refused as error:
        said = str(error)
    else:
        said = "not refused"
    assert words in said, (path, body, said)


def adopt(cluster: Cluster, **terms: object) -> None:
    for member in cluster.members[:3]:
        member.post("/v1/topics/t/proposals", terms)
    cluster.settle()


def cast(member: Member, subjects: Iterable[str], vote: str = "c63", odds: int = 90) -> dict[str, Any]:
    ballots = [{"topic": "t", "subject": subject, "vote": vote, "odds": odds} for subject in subjects]
    return member.post("/v1/evidence?atomic=false&ack=final", ballots)


def warnings(member: Member) -> list[str | None]:
    return [one["warning"] for one in member.get("/v1/juries")["juries"][0]["members"]]


def other_terms_are_refused_by_name(member: Member) -> None:
    others = {"cap": 1, "rho": 0, "prior": [0.5, 0.5], "min_margin": 1, "min_support": 1, "strengths": {}}
    for name, value in (others | {"secret": True, "decide_at": 1, "min_contributors": 2}).items():
        refused(member, f"{name}: a calibrated", "/v1/topics/t/proposals", {"kind": "jury", "one_in": 20, name: value})
    refused(member, "one_in: a list", "/v1/topics/t/proposals", {"one_in": 20})
    refused(member, "one_in: ", "/v1/topics/t/proposals", {"kind": "jury", "one_in": 1})
    refused(member, "give one_in too", "/v1/topics/t/proposals", {"kind": "jury", "by_class": True})


def subjects_are_exact(cluster: Cluster) -> None:
    first = cluster.members[0]
    refused(first, "no case yet", "/v1/topics/t/table")
    refused(first, "--known", "/v1/evidence", {"topic": "t", "subject": "x", "vote": "c0"})
    refused(first, "abstention", "/v1/evidence", {"topic": "t", "subject": "x", "vote": None, "odds": 5})
    refused(first, "400 bytes", "/v1/evidence", {"topic": "t", "subject": "x" * 401, "vote": None})
    for count, member in enumerate(cluster.members, 1):
        assert cast(member, EXACT)["accepted"] == len(EXACT)
        for read in ("committed", "local"):
            case = member.get(f"/v1/topics/t/question?subject=A.png&read={read}")
            assert (case["subject"], len(case["ballots"]), case["posterior"]) == ("A.png", count, []), case
    assert (case["outcome"], case["jury"]["odds"]) == ("c63", 60), case
    assert [one["subject"] for one in member.get(CASES)["cases"]] == EXACT


def a_rotated_member_is_named(cluster: Cluster) -> None:
    for member in cluster.members:
        cast(member, (f"day{i}" for i in range(600)), "c1" if member.number == 2 else "c0")
    cluster.settle()
    assert warnings(cluster.members[0]) == [None, None, "contradicts", None]


def every_range_is_found(member: Member) -> None:
    cases = member.get(f"{CASES}?after=0&limit=1000")["cases"]
    assert [one["number"] for one in cases] == list(range(1, 608))
    for after in [*range(1, 40), 255, 256, 511, 512, 513, 606, 607]:
        page = member.get(f"{CASES}?after={cases[after - 1]['position']}&limit=3")
        assert (page["cases"], page["more"]) == (cases[after : after + 3], after + 3 < 607), after
    for time in {one["time"] for one in cases} | {"2200-01-01T00:00:00Z"}:
        assert member.get(f"{CASES}?since={time}&limit=1000")["cases"] == [c for c in cases if c["time"] >= time]
    refused(member, "of another jury", f"{CASES}?after=5-00000000")
    refused(member, "beyond the 607", f"{CASES}?after=608")
    running = bytes(32)
    for line in member.get("/v1/topics/t/table?after=0").splitlines():
        if line.startswith(b"case "):
            running = hashlib.sha256(running + line[5:]).digest()
    assert cases[-1]["position"] == f"607-{running[:4].hex()}"


def old_files_change_no_verdict(cluster: Cluster) -> None:
    """New terms put all sealed cases out of the state, as their lifetime would."""
    first, last = cluster.members[0], cluster.members[3]
    before = first.get(f"{CASES}?after=0&limit=1000")["cases"]
    adopt(cluster, window=0.2)
    cluster.wait_until(lambda: first.get("/v1/topics/t")["subjects"] == 0, "the cases leave")
    first.kill()
    for name in os.listdir(first.directory):
        if name.startswith("index.db"):
            os.remove(os.path.join(first.directory, name))
    first.start()
    cluster.wait_until(lambda: cluster.answers(first), "it is back")
    assert len(first.get("/v1/topics/t/question?subject=day5")["ballots"]) == 4
    for member in cluster.members[:3]:
        answer = cast(member, ["day1", "new", "new", "day2"], "c5")
        assert (answer["accepted"], answer["duplicates"] + answer.get("late", 0)) == (1, 3), json.dumps(answer)
    cluster.wait_until(lambda: warnings(last)[3] == "silent", "the window ends")
    assert cast(last, ["new", "newer"])["late"] == 1
    assert warnings(last)[3] is None
    assert last.get(f"{CASES}?after=0&limit=1000")["cases"][:-1] == before


with Cluster(4) as group:
    other_terms_are_refused_by_name(group.members[0])
    adopt(group, kind="jury", one_in=20, hypotheses=CLASSES)
    refused(group.members[0], "propose a new topic", "/v1/topics/t/proposals", {"by_class": True})
    subjects_are_exact(group)
    a_rotated_member_is_named(group)
    every_range_is_found(group.members[1])
    old_files_change_no_verdict(group)
