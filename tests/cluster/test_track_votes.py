"""Answers as votes in a real group: the terms and their refusals, periods, the list of answers, and what a certificate
says of the present.

usage: test_track_votes.py TOPIC_DRIVER
"""

import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from cluster import Cluster, Member
from topic_calls import Calls
from tracked import NAMES, due, read, record, refusal, report, rival_of, seal, subjects, truth_of

sys.path.insert(0, str(Path(__file__).parent.parent / "oracle"))
import verifier

TIMEOUT, REFUSED = 101, 103
QUESTIONS = {"kind": "question", "hypotheses": NAMES}


def propose(cluster: Cluster, topic: str, *options: str) -> str:
    said = [cluster.run("topic", "propose", member.directory, topic, *options) for member in cluster.members[:3]]
    cluster.settle()
    return said[-1]


def vote(member: Member, topic: str, truths: dict[str, str | None], **more: object) -> dict[str, Any]:
    rows = [{"subject": subject, "truth": truth} for subject, truth in truths.items()]
    said = member.post(f"/v1/topics/{topic}/answers?ack=final", {"answers": rows} | more)
    member.cluster.settle()
    return said


def listed(member: Member, topic: str, query: str = "") -> dict[str, Any]:
    return member.get(f"/v1/topics/{topic}/answers?{query}")


def proven(member: Member, path: str) -> verifier.Claim:
    """By the verifier that is written from the specification."""
    return verifier.verify(member.get(path), verifier.trust(Path(member.cluster.genesis).read_text()))


def has_expired(member: Member, subject: str) -> bool:
    """An answered question leaves only in a block that is made for another reason."""
    member.post("/v1/evidence?ack=final", report("pumps", f"{time.monotonic_ns()}"))
    return "answer" not in read(member, "pumps", subject)


def check_refused_terms(member: Member) -> None:
    for terms, words in [
        ({"checkers": ["m0"]}, "an answer takes 2 votes, and only 1"),
        ({"checkers": ["m0", "m1"], "answers_needed": 3}, "--answers-needed"),
        ({"answers_needed": 5}, "an answer takes 5 votes"),
        ({"stations": ["m0", "m1"]}, "a verdict takes 3 stations"),
        ({"stations": ["m0", "m1", "m9"]}, 'stations: no member is called "m9"'),
        ({"checkers": ["m0", "m0"]}, "named twice"),
        ({"checker": "m0", "checkers": ["m0", "m1"]}, "a lone checker gives every answer"),
        ({"check_one_in": 10}, "takes a lone --checker"),
        ({"period": 60, "period_offset": 60}, "period_offset"),
        ({"period_offset": 1}, "it takes a period"),
        ({"hypotheses": ["normal", "outage"]}, '"outage" is what a checker answers'),
    ]:
        assert words in (said := refusal(member, "/v1/topics/bad/proposals", QUESTIONS | terms)), said


def check_votes(cluster: Cluster) -> None:
    m0, m1, m2, m3 = cluster.members
    said = propose(cluster, "pumps", "--kind", "question", "--hypotheses", ",".join(NAMES), "--checkers", "m2,m0,m1")
    assert "The checkers are m0, m1, m2, and 2 of them must agree" in said, said
    assert listed(m3, "pumps") == {"answers": [], "listed": 0, "kept_after": 0, "position": "0", "more": False}
    assert (got := Calls(m3, "pumps").call("answers", "", 9, 0)).code == TIMEOUT, got
    some = subjects("p", 300)
    seal(cluster, "pumps", some)
    assert "those are m0, m1" in refusal(m3, "/v1/topics/pumps/answers", {"answers": []})
    swapped: dict[str, str | None] = {one: rival_of(one) for one in some}
    tried = vote(m1, "pumps", swapped, dry_run=True)
    assert (tried["accepted"], tried["contradicted"], len(due(m1, "pumps"))) == (300, 300, 300), tried
    vote(m0, "pumps", swapped)
    assert (record(m3, "pumps")["answers"], len(due(m0, "pumps")), len(due(m1, "pumps", 7))) == (0, 0, 300)
    for member in m1, m2:
        vote(member, "pumps", {one: truth_of(one) for one in some})
    assert (record(m3, "pumps")["answers"], record(m3, "pumps")["trusted"]) == (300, [])
    assert read(m3, "pumps", "p1")["answer_votes"] == {"m0": "worn", "m1": "sound", "m2": "sound"}

    for member, truth in (m2, None), (m1, None), (m2, "outage"), (m2, "sound"):
        assert vote(member, "pumps", {"p0": truth}, correct=True)["accepted"] == 1
    assert vote(m2, "pumps", {"p0": "worn"}, correct=True)["refused"][0]["error"] == "CORRECTED_ENOUGH"


def check_list(cluster: Cluster) -> None:
    m0, m1, _, m3 = cluster.members
    rows = listed(m3, "pumps")["answers"]
    said = [(row["subject"], row["answer"], row["earlier"], row["checkers"]) for row in rows]
    assert said[:300] == [(one, truth_of(one), None, ["m1", "m2"]) for one in subjects("p", 300)], said
    assert said[300:] == [("p0", "?", "worn", ["m0", "m1", "m2"]), ("p0", "sound", "?", ["m0", "m2"])], said[300:]
    for after, limit in (0, 1), (0, 302), (63, 2), (100, 150), (299, 9), (302, 5):
        position = rows[after - 1]["position"] if after else "0"
        assert listed(m0, "pumps", f"after={position}&limit={limit}")["answers"] == rows[after : after + limit]
        got = Calls(m1, "pumps").call("answers", position, limit, 0)
        page = rows[after : after + limit]
        wanted = [[it["subject"], it["answer"], " ".join(it["checkers"]), it["position"]] for it in page]
        assert [[*row[:2], *row[3:]] for row in got.rows] == wanted and got.code == (0 if wanted else TIMEOUT), got
        assert len(proven(m3, f"/v1/topics/pumps/answers/table?after={after}&limit={limit}").answers) == len(wanted)
    for position in "303", "7-00000000":
        assert refusal(m3, f"/v1/topics/pumps/answers?after={position}").startswith("CONFLICT")
    assert listed(m3, "pumps", "subjects=false&limit=1")["answers"][0]["subject"] is None

    seal(cluster, "pumps", ["next0"])
    with ThreadPoolExecutor() as pool:
        waiting = pool.submit(Calls(m3, "pumps").call, "answers", rows[-1]["position"], 9, 60000)
        for member in m0, m1:
            assert not waiting.done()
            vote(member, "pumps", {"next0": "outage"})
        assert [row[:2] for row in waiting.result().rows] == [["next0", "outage"]]


def check_present(cluster: Cluster) -> None:
    m0, m1, _, m3 = cluster.members
    seal(cluster, "pumps", ["late0"])
    path = f"/v1/certificates/{read(m3, 'pumps', 'late0')['question']}"
    assert read(m3, "pumps", "late0")["outcome"] == "worn" and proven(m3, path).answers == []
    for member in m0, m1:
        vote(member, "pumps", {"late0": "sound"})
    assert [row.answer for row in proven(m3, path).answers] == ["1"]

    said = propose(cluster, "pumps", "--answer-within", "1s", "--checker", "m3")
    assert "readers must name whom they trust" in said and record(m0, "pumps")["trusted"] == ["m3"], said
    cluster.wait_until(lambda: has_expired(m3, "late0"), "it expires")
    assert [row.answer for row in proven(m3, path).answers] == ["1"] and record(m0, "pumps")["answers"] == 301
    said = propose(cluster, "pumps", "--new-record", "--checkers", "all")
    assert "Warning: one more vote adopts" in said and "begin a new record" in said, said
    assert [record(m0, "pumps")[field] for field in ("answers", "trusted", "listed")] == [0, [], 304]

    for member in cluster.members[:3]:
        cluster.run("topic", "end", member.directory, "pumps")
    cluster.settle()
    assert proven(m3, path).has_ended
    propose(cluster, "pumps", "--kind", "question", "--hypotheses", "a,b")
    assert proven(m3, path).has_ended and listed(m3, "pumps")["listed"] == 0
    saved = Path(cluster.directory) / "ended.cert"
    saved.write_bytes(m3.get(path))
    cluster.run("verify", saved, "--genesis", cluster.genesis, "--valid-only")


def check_periods(cluster: Cluster) -> None:
    m0 = cluster.members[0]
    terms = "--period", "1h", "--period-offset", "30m", "--stations", "m0,m1,m2"
    propose(cluster, "hourly", "--kind", "question", "--hypotheses", ",".join(NAMES), *terms)
    propose(cluster, "quick", "--kind", "question", "--hypotheses", ",".join(NAMES), "--period", "1m")
    topic = m0.get("/v1/topics/hourly")
    assert [topic["period"], topic["period_offset"], topic["roles"]["stations"]] == [3600, 1800, ["m0", "m1", "m2"]]
    assert [float(m0.get(f"/v1/topics/{name}")["terms"]["window"]) for name in ("hourly", "quick")] == [600, 30]
    nothing = {"topic": "hourly", "loglik": dict.fromkeys(NAMES, 0)}
    for subject, words in [
        ("monday", "like 20"),
        ("2020-01-01T12:00:00Z", "WANTS_PERIOD"),
        ("p/2999-01-01T00:30:00Z", "lies ahead"),
    ]:
        assert words in (said := refusal(m0, "/v1/evidence", nothing | {"subject": subject})), said
    report = nothing | {"subject": "pump-7/2020-01-01T12:30:00Z"}
    assert refusal(cluster.members[3], "/v1/evidence", report).startswith("NOT_STATION")
    for member in cluster.members[:3]:
        member.post("/v1/evidence?ack=final", report)
    cluster.settle()
    assert read(m0, "hourly", report["subject"])["reason"] == "weak_evidence"
    assert "station_silent" not in [trouble["name"] for trouble in record(m0, "hourly")["troubles"]]
    assert "keeps its kind" in refusal(m0, "/v1/topics/hourly/proposals", {"period": 7200})


def check_warnings(cluster: Cluster) -> None:
    def warnings(name: str) -> str:
        command = [cluster.binary, "member", "propose", cluster.members[0].directory, "remove", name]
        return subprocess.run(command, capture_output=True, text=True, check=True).stderr

    propose(cluster, "quick", "--checker", "m1")
    assert "the topic quick takes 1 of its checkers, and after this change it has 0" in warnings("m1")
    assert "the topic" not in warnings("m3")


def send_file(member: Member, topic: str, rows: list[tuple[str, str]], *options: str) -> subprocess.Popen[str]:
    path = Path(member.directory).parent / "answers.csv"
    path.write_text("".join(f"{subject},{truth}\n" for subject, truth in [("subject", "truth"), *rows]))
    command = [member.cluster.binary, "answer", member.directory, "--from", path, "--topic", topic, "--ack", "final"]
    return subprocess.Popen([*command, *options], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)


def check_slips(cluster: Cluster) -> None:
    m0, m1, m2, m3 = cluster.members
    propose(cluster, "slips", "--kind", "question", "--hypotheses", ",".join(NAMES))
    seal(cluster, "slips", ["s0", "s1"])
    for member in m3, m0:
        vote(member, "slips", {"s0": rival_of("s0")})
    assert [[one["subject"] for one in due(member, "slips")] for member in (m0, m1)] == [["s1"], ["s0", "s1"]]
    for member in m1, m2:
        sending = send_file(member, "slips", [("s0", truth_of("s0")), ("s1", NAMES[0]), ("s1", NAMES[1])], "--wait")
        said = sending.communicate()[0]
        assert sending.returncode == 1 and "1 answer accepted" in said and "answered twice" in said, said
    cluster.settle()
    assert read(m3, "slips", "s0")["answer"] != rival_of("s0") and len(due(m1, "slips")) == 1

    some = subjects("w", 40)
    seal(cluster, "slips", some[:3])
    sending = send_file(m1, "slips", [(one, rival_of(one)) for one in some], "--wait")
    cluster.wait_until(lambda: len(due(m1, "slips")) == 1, "the first answers are sent")
    seal(cluster, "slips", some[3:])
    said = sending.communicate()[0]
    assert sending.returncode == 1 and "so none after the first" in said and len(due(m1, "slips")) > 30, said


def check_long_file(cluster: Cluster) -> None:
    """It takes two requests, and the rows that were sealed first come last in it."""
    m0 = cluster.members[0]
    propose(cluster, "long", "--kind", "question", "--hypotheses", ",".join(NAMES), "--checker", "m0")
    for start in range(0, 10100, 2020):
        seal(cluster, "long", subjects("l", 10100)[start : start + 2020])
    sealed = [one["subject"] for one in due(m0, "long")]
    sending = send_file(m0, "long", [(one, truth_of(one)) for one in reversed(sealed)])
    assert "10100 answers accepted" in (said := sending.communicate()[0]), said
    assert [row["subject"] for row in listed(m0, "long", "limit=200")["answers"]] == sealed[:200]
    assert record(m0, "long")["answers"] == len(sealed) == 10100


with Cluster(4) as group:
    check_refused_terms(group.members[0])
    check_votes(group)
    check_list(group)
    check_present(group)
    check_periods(group)
    check_warnings(group)
    check_slips(group)
    check_long_file(group)
