"""A sealed case that has left the state is read as under rules 9, which keep it there."""

import json
import pathlib
import re
import signal
import sqlite3
from typing import Any

import roster
from cluster import Cluster, Member, Refused

CASES = [f"Case{i}" for i in range(250)]  # more than the root of the index holds
SOME = CASES[0], CASES[1], CASES[-1]
TERMS = {"kind": "jury", "one_in": 20, "hypotheses": ["pass", "fail"]}
# What differs between any two groups.
CHANCE = re.compile(r".*(height|_us|time|_at|sha256)|seq|position|next|instance|created")


def plain(answer: object) -> object:
    if isinstance(answer, dict):
        return {name: plain(value) for name, value in answer.items() if not CHANCE.fullmatch(name)}
    return [plain(one) for one in answer] if isinstance(answer, list) else answer


def ask(member: Member, path: str, body: object = None) -> object:
    try:
        return plain(member.request("GET" if body is None else "POST", path, body))
    except Refused as refused:
        return plain(json.loads(refused.body))


def cast(member: Member, subjects: list[str], vote: str = "pass") -> object:
    """A case that ends in 1 stays undecided."""
    ballots = [{"topic": "t", "subject": one, "vote": vote, "odds": 2 if one[-1] == "1" else 90} for one in subjects]
    return member.post("/v1/evidence?atomic=false&ack=final", ballots)


def adopt(cluster: Cluster, **terms: object) -> None:
    for member in cluster.members[:3]:
        member.post("/v1/topics/t/proposals?ack=final", TERMS | terms)
    cluster.settle()


def seal(cluster: Cluster, subjects: list[str]) -> None:
    for member in cluster.members:
        cast(member, subjects)
    cluster.settle()


def read_case(cluster: Cluster, member: Member, subject: str) -> dict[str, Any]:
    case = member.get(f"/v1/topics/t/question?subject={subject}")["question"]
    paths = [f"/v1/questions/{case}{rest}" for rest in ("", "?read=local", "?read=final", "/evidence", "/history")]
    seen = {path: ask(member, path) for path in [*paths, f"/v1/questions?text={case[:10]}"]}
    for said in {"question": case, "observation": "x", "llr": 1}, {"question": case, "observation": "x", "value": 1}:
        seen[json.dumps(said)] = ask(member, "/v1/evidence", said)
    for name in [case[:10]], [subject], [subject, "--topic", "t"]:
        seen[f"show {name}"] = plain(json.loads(cluster.run("show", member.directory, *name, "--json")))
    cluster.run("gate", member.directory, subject, "--topic", "t", "--genesis", cluster.genesis,
                expect=3 if subject[-1] == "1" else 0)
    assert member.get(f"/v1/receipts/{case}") and member.get(f"/v1/certificates/{case}")
    return seen


def read_all(cluster: Cluster, member: Member) -> dict[str, Any]:
    queries = "limit=1000", "status=undecided", "status=open", "outcome=pass", "text=case24", "order=title"
    seen = {query: ask(member, f"/v1/questions?{query}") for query in queries}
    assert all("questions" in page for page in seen.values())
    seen["subjects"] = member.get("/v1/topics/t")["subjects"]
    seen["verdicts"] = ask(member, "/v1/verdicts?after=start")
    seen["export"] = plain(json.loads(cluster.run("export", member.directory))["questions"])
    seen["again"], seen["corrected"] = plain(cast(member, CASES)), plain(cast(member, CASES, "fail"))
    for subject in SOME:
        seen |= read_case(cluster, member, subject)
    return seen


def check_reads(cluster: Cluster, member: Member, expected: dict[str, Any]) -> None:
    seen = read_all(cluster, member)
    wrong = [f"{what}: {seen[what]!s:.1500}, not {one!s:.1500}" for what, one in expected.items() if seen[what] != one]
    assert not wrong, "\n".join(wrong)


def restart(cluster: Cluster, member: Member, *lost: str) -> None:
    member.kill()
    for name in lost:
        pathlib.Path(member.directory, name).unlink()
    member.start()
    cluster.wait_until(lambda: member.get("/readyz"), "the member is back")


def check_no_record_is_copied(member: Member) -> None:
    member.kill(signal.SIGTERM)
    index = sqlite3.connect(pathlib.Path(member.directory, "index.db"))
    assert index.execute("SELECT count(*) FROM ended").fetchone() == (0,)
    index.close()


def check_early_case(cluster: Cluster, member: Member) -> None:
    """It stays in the state until the last ballot, which changes nothing but its evidence."""
    adopt(cluster, early=True)
    for voter in cluster.members[:3]:
        cast(voter, ["early"])
    cluster.settle()
    case = member.get("/v1/topics/t/question?subject=early")
    restart(cluster, member, "index.db")
    cast(cluster.members[3], ["early"])
    cluster.settle()
    assert case["outcome"] == "pass" and member.show(case["question"]) == case
    assert member.get("/v1/questions?text=early")["matched"] == 1
    assert len(member.get(f"/v1/questions/{case['question']}/evidence")["evidence"]) == 4


with Cluster(4, rules=9) as group:
    adopt(group)
    seal(group, CASES)
    before = read_all(group, group.members[1])
    roster.propose(group, group.members, 0, change="rules", rules=10)
    adopt(group, window=60)
    check_reads(group, group.members[1], {what: one for what, one in before.items() if what != "subjects"})
    check_no_record_is_copied(group.members[1])

with Cluster(4) as group:
    reader = group.members[1]
    adopt(group)
    seal(group, CASES)
    check_reads(group, reader, before)
    restart(group, reader)
    check_reads(group, reader, before)
    for lost_files in (), ("index.db",):
        check_no_record_is_copied(reader)
        restart(group, reader, *lost_files)
        check_reads(group, reader, before)
    check_early_case(group, reader)
