"""A topic of questions over the API: reports by name, answers row by row, the draw, and why there are no verdicts."""

import json
import pathlib
import signal
from typing import Any

import roster
from cluster import Cluster, Member
from tracked import TERMS, adopt, answer, causes, due, read, record, refusal, report, rival_of, seal, subjects, truth_of


def restart(cluster: Cluster, member: Member, *lost: str) -> None:
    member.kill(signal.SIGTERM)
    for name in lost:
        pathlib.Path(member.directory, name).unlink()
    member.start()
    cluster.wait_until(lambda: cluster.answers(member), "it answers again")
    cluster.await_links(cluster.members)
    cluster.settle()


def errors(said: dict[str, Any]) -> list[tuple[int, str]]:
    return [(one["index"], one["error"]) for one in said["refused"]]


def check_proposals(cluster: Cluster) -> None:
    member, path = cluster.members[0], "/v1/topics/pumps/proposals"
    for terms, words in [
        ({"checker": "m9"}, 'no member is called "m9"'),
        ({"early": True}, "early: a topic of questions has no"),
        ({"cap": 2}, "cap: a topic"),
        ({"by_class": True}, "by_class: a topic"),
        ({"min_support": 2}, "min_support: a"),
        ({"checkers": ["m0"]}, "a lone checker gives every answer"),
        ({"deadline": 0}, "deadline: "),
        ({"answer_within": 0.5}, "answer_within: "),
        ({"waiting_max": 0}, "waiting_max: "),
        ({"check_one_in": 0}, "check_one_in: "),
        ({"hypotheses": ["a", "?"]}, '"?"'),
        ({"hypotheses": subjects("h", 17)}, "at most 16"),
        ({"kind": "jury"}, "checker: a jury has no"),
    ]:
        assert words in refusal(member, path, TERMS | terms), terms
    assert "MISSING: hypotheses: " in refusal(member, path, {"kind": "question"})
    adopt(cluster, "pumps")
    topic = member.get("/v1/topics/pumps")
    assert [topic[name] for name in ("kind", "checker", "check_one_in", "answer_within", "waiting_max")] == [
        "question",
        "m0",
        1,
        604800,
        None,
    ]
    assert [topic["terms"][name] for name in ("one_in", "window", "deadline")] == [
        20,
        600,
        86400,
    ] and "warning" not in topic
    assert "a topic with another name" in refusal(member, path, {"hypotheses": ["sound", "worn"]})
    for terms, is_new in ({"one_in": 10}, False), ({"new_record": True}, True), ({"checker": "m1"}, False):
        assert ("begin a new record" in (said := member.post(path, terms)).get("warning", "")) == is_new, (terms, said)
    member.post(path, {"withdraw": True})
    assert member.get("/v1/juries")["juries"] == []


def check_reports(cluster: Cluster) -> None:
    first, head = cluster.members[0], {"topic": "pumps", "subject": "Odd One"}
    for said, words in [
        ({"loglik": [0, -1]}, "worn=-3.2,sound=0"),
        ({"llr": 1}, "with the name"),
        ({"probability": 0.9}, "with the name"),
        ({"vote": "worn"}, "with the name"),
        ({"loglik": {"worn": 0}}, '"sound" is missing'),
        ({"loglik": {}}, "loglik: "),
        ({"loglik": {"worn": 0, "sund": 0}}, '"sund" is none of the topic'),
        ({"loglik": {"worn": 0, "sound": "nan"}}, 'for "sound"'),
        ({"loglik": {"worn": float("nan"), "sound": 0}}, 'for "worn"'),
        ({"loglik": {"worn": "inf", "sound": 0}}, 'for "worn"'),
        ({"loglik": {"worn": "-inf", "sound": "-inf"}}, "above zero"),
        ({"loglik": {"worn": 0, "sound": 0}, "observation": "x"}, "leave it out"),
    ]:
        assert words in refusal(first, "/v1/evidence", head | said), said
    assert '"worn" is named twice' in refusal(
        first, "/v1/evidence", json.dumps(head)[:-1] + ', "loglik": {"worn": 0, "worn": -1}}'
    )
    assert "only a topic of questions" in refusal(first, "/v1/evidence", report("threats", "x1") | {"observation": "x"})
    reports = [
        {"sound": -1000.1234567890123, "worn": -998},
        {"worn": 0, "sound": "-inf"},
        {"worn": 3, "sound": -1e300},
        {"worn": 1, "sound": 1},
    ]
    for member, loglik in zip(cluster.members, reports, strict=True):
        member.post("/v1/evidence?ack=final", head | {"loglik": loglik})
        cluster.settle()
        question = read(first, "pumps", "Odd%20One")
        by_id = {"question": question["question"], "observation": "report", "loglik": [0, -1]}
        assert "give the topic and the subject" in refusal(cluster.members[3], "/v1/evidence", by_id)
        assert question["reports"][0] == {"member": 0, "name": "m0", "favours": "worn", "nats": 2.13}
    assert [(one["favours"], one["nats"]) for one in question["reports"][1:]] == [("worn", 8), ("worn", 8), (None, 0)]
    assert (question["status"], question["reason"], question["posterior"]) == ("undecided", "low_credit", [])
    assert not {"jury", "ballots", "promise"} & question.keys()
    logged = first.get(f"/v1/questions/{question['question']}/evidence")["evidence"]
    assert [one["loglik"] for one in logged] == [[0, -2.123456789], [0, -50], [0, -50], [0, 0]]
    assert first.get(logged[1]["proof"])
    for _ in range(2):
        assert first.post("/v1/evidence", head | {"loglik": reports[0]})["duplicate"]
        assert "can't be changed" in refusal(first, "/v1/evidence", head | {"loglik": reports[1]})
        assert first.post("/v1/evidence?atomic=false", [head | {"loglik": reports[1]}])["different"] == 1
        restart(cluster, first, "index.db")
        cluster.wait_until(lambda: first.post("/v1/evidence", head | {"loglik": reports[0]}), "it has its index again")


def check_bad_answers(cluster: Cluster) -> None:
    checker, path = cluster.members[0], "/v1/topics/pumps/answers"
    adopt(cluster, "other")
    seal(cluster, "other", ["foreign0"])
    seal(cluster, "pumps", subjects("bad", 4))
    seal(cluster, "pumps", ["open0"], cluster.members[:2])
    rows = [
        {"subject": subject, "truth": truth}
        for subject, truth in [
            ("open0", "worn"),
            ("nobody", "worn"),
            ("bad0", "wrn"),
            ("bad1", "worn"),
            ("bad2", "worn"),
            ("bad1", "sound"),
            ("bad2", "worn"),
            ("", "worn"),
        ]
    ]
    rows.append({"question": read(checker, "other", "foreign0")["question"], "truth": "worn"})
    assert "NOT_CHECKER" in refusal(cluster.members[1], path, {"answers": rows}) and "UNAUTHORIZED" in refusal(
        checker, path, {"answers": rows}, False
    )
    assert "answers[1]: truth: " in refusal(checker, path, {"answers": [rows[4], {"subject": "bad3"}]})
    assert "either subject or question" in refusal(checker, path, {"answers": [{"truth": "worn"}]})
    assert "at most 10000" in refusal(checker, path, {"answers": [rows[4]] * 10001})
    assert "not a topic of questions" in refusal(checker, "/v1/topics/threats/answers", {"answers": rows})
    assert record(checker, "pumps")["answers"] == 0
    said = checker.post(path, {"answers": rows})
    assert errors(said) == [
        (0, "NOT_SEALED"),
        (1, "UNKNOWN_QUESTION"),
        (2, "UNKNOWN_HYPOTHESIS"),
        (3, "ANSWERED"),
        (5, "ANSWERED"),
        (7, "BAD_VALUE"),
        (8, "UNKNOWN_QUESTION"),
    ], said
    assert (said["accepted"], said["repeated"], said["refused"][2]["subject"]) == (
        1,
        1,
        "bad0",
    ) and "worn, sound" in said["refused"][2]["detail"]
    assert (record(checker, "pumps")["answers"], record(checker, "other")["answers"]) == (1, 0)
    assert errors(answer(cluster, "pumps", ["bad2"], rival_of)) == [(0, "ANSWERED")]
    assert answer(cluster, "pumps", ["bad2"], rival_of, correct=True)["contradicted"] == 1
    assert [one["answered"] for one in record(checker, "pumps")["hypotheses"]] == [0, 1]
    seal(cluster, "pumps", ["open0"], cluster.members[2:])


def check_answer_in_flight(cluster: Cluster) -> None:
    checker, path = cluster.members[0], "/v1/topics/pumps/answers?ack=local"
    for member in cluster.members[2:]:
        member.kill(signal.SIGTERM)
    assert checker.post(path, {"answers": [{"subject": "bad3", "truth": "sound"}]})["accepted"] == 1
    assert checker.post(path, {"answers": [{"subject": "bad2", "truth": "worn"}], "correct": True})["accepted"] == 1
    undone = checker.post(path, {"answers": [{"subject": "bad2", "truth": "sound"}], "correct": True})
    assert errors(undone) == [(0, "ANSWERED")], "the state has this answer, but won't keep it"
    for _ in range(2):
        assert (
            checker.post(path, {"answers": [{"subject": "bad3", "truth": "sound"}], "correct": True})["repeated"] == 1
        )
        said = checker.post(path, {"answers": [{"subject": "bad3", "truth": "worn"}]})
        assert errors(said) == [(0, "ANSWERED")] and "on its way" in said["refused"][0]["detail"]
        checker.kill()
        checker.start()
        cluster.wait_until(
            lambda: checker.post(path, {"answers": [{"subject": "bad3", "truth": "sound"}]}),
            "it knows its answer again",
        )
    for member in cluster.members[2:]:
        member.start()
    cluster.await_links(cluster.members)
    cluster.settle()
    assert answer(cluster, "pumps", ["bad2"], correct=True)["repeated"] == 1
    assert [one["answered"] for one in record(checker, "pumps")["hypotheses"]] == [1, 1]


def check_earning(cluster: Cluster) -> None:
    reader, first = cluster.members[1], subjects("first", 120)
    seal(cluster, "pumps", first)
    assert "worn has -2, sound has 1" in causes(reader, "pumps")["track_no_credit"]
    assert 'credimus_cause{cause="track_no_credit"} 1' in reader.metrics()
    listed = due(reader, "pumps", 7)
    assert listed == due(reader, "pumps") and len(listed) == record(reader, "pumps")["due"] == 124
    assert {one["subject"] for one in listed[4:]} == set(first) and not {"outcome", "status"} & listed[0].keys()
    said = answer(cluster, "pumps", first[::-1] + ["bad0", "bad1", "open0"])
    assert (said["accepted"], said["calls"], said["contradicted"]) == (123, 123, 0)
    assert answer(cluster, "pumps", ["Odd One"], lambda _: None)["calls"] == 0
    assert causes(reader, "pumps") == {} and due(reader, "pumps") == []
    position = reader.get("/v1/verdicts?topic=pumps")["position"]
    seal(cluster, "pumps", subjects("good", 10))
    verdicts = reader.get(f"/v1/verdicts?topic=pumps&after={position}")["verdicts"]
    assert {(one["subject"], one["outcome"], one["reason"]) for one in verdicts} == {
        (one, truth_of(one), None) for one in subjects("good", 10)
    }
    assert all("odds" not in one and len(one["reports"]) == 4 for one in reader.get("/v1/topics/pumps/cases")["cases"])
    assert "has none" in refusal(reader, "/v1/topics/pumps/table?ballots=true")
    before = record(reader, "pumps")
    restart(cluster, reader)
    assert (
        record(reader, "pumps")["hypotheses"] == before["hypotheses"]
        and len(due(reader, "pumps")) == before["waiting"] == 10
    )
    assert 'credimus_track_questions{topic="pumps",state="waiting"} 10' in reader.metrics()


def check_holding_back(cluster: Cluster) -> None:
    reader, good = cluster.members[1], subjects("good", 10)
    adopt(cluster, "pumps", waiting_max=10)
    seal(cluster, "pumps", ["full0"])
    assert read(reader, "pumps", "full0")["reason"] == "too_many_waiting" and list(causes(reader, "pumps")) == [
        "track_waiting"
    ]
    assert answer(cluster, "pumps", good, rival_of)["contradicted"] == 10
    assert (
        "5 of 68 questions that were worn got a wrong verdict, and 1 in 20 takes 32 more"
        in causes(reader, "pumps")["track_over_bound"]
    )
    answer(cluster, "pumps", [*good, "full0"], correct=True)
    assert causes(reader, "pumps") == {}
    seal(cluster, "pumps", subjects("taught", 200))  # the slips have raised the thresholds
    answer(cluster, "pumps", subjects("taught", 200))
    adopt(cluster, "pumps", answer_within=1)
    seal(cluster, "pumps", ["late0"])
    cluster.wait_until(lambda: "track_overdue" in causes(reader, "pumps"), "the answer is overdue")
    assert [(one["subject"], one["overdue"]) for one in due(reader, "pumps")] == [("late0", True)]
    assert errors(answer(cluster, "pumps", ["good0"], rival_of, correct=True)) == [(0, "EXPIRED")]
    said = answer(cluster, "pumps", ["late0", "good0"])
    assert (said["accepted"], said["not_due"]) == (1, 1) and causes(reader, "pumps") == {}


def check_broken_sensor(cluster: Cluster) -> None:
    reader, batch = cluster.members[1], subjects("broken", 300)
    adopt(cluster, "broken")
    cluster.members[3].post(
        "/v1/evidence?ack=committed",
        [report("broken", one) | {"loglik": {truth_of(one): -20, rival_of(one): 0}} for one in batch],
    )
    seal(cluster, "broken", batch, cluster.members[:3])
    assert "station_astray" not in causes(reader, "broken") and "answer" not in read(reader, "broken", "broken0")
    answer(cluster, "broken", batch)
    inverted = causes(reader, "broken")["station_astray"]
    assert inverted.endswith("m3 favoured the truth on 0 of 200, as if it were inverted"), inverted
    assert "station_astray" not in reader.metrics(), "a lying checker could raise that alert"
    assert "WITH THE ANSWERS (only a note)" in cluster.run("status", reader.directory)
    for say, shown in (rival_of, "sound"), (lambda _: None, "?"), (truth_of, "worn"):
        answer(cluster, "broken", ["broken0"], say, correct=True)
        said = cluster.run("show", reader.directory, "broken0", "--topic", "broken")
        assert f"has answered: {shown} (m0: {shown})\n" in said, said
    stuck = [one for one in subjects("stuck", 4000) if truth_of(one) == "worn" or one.endswith("1")]
    cluster.members[2].post(
        "/v1/evidence?ack=committed", [report("broken", one) | {"loglik": {"worn": 0, "sound": -9}} for one in stuck]
    )
    seal(cluster, "broken", stuck, [cluster.members[i] for i in (0, 1, 3)])
    assert causes(reader, "broken")["station_astray"] == inverted, "these have no answers yet"
    answer(cluster, "broken", stuck[-300:])  # the checker skips the others
    said = causes(reader, "broken")["station_astray"]
    assert said.endswith("questions, m2 favoured the truth on 167 of 200, about as a stuck sensor would"), said
    dead = subjects("dead", 200)
    reader.post(
        "/v1/evidence?ack=committed", [report("broken", one) | {"loglik": {"worn": 0, "sound": 0}} for one in dead]
    )
    seal(cluster, "broken", dead, [cluster.members[i] for i in (0, 2, 3)])
    answer(cluster, "broken", dead)
    assert causes(reader, "broken")["station_astray"].endswith("questions, m1 favoured no hypothesis on any of 200")


def check_refusal_on_execution(cluster: Cluster) -> None:
    """The answer follows the last vote for another checker in its member's lane."""
    checker, path = cluster.members[0], "/v1/topics/other/proposals"
    for member in cluster.members[1:3]:
        member.post(path, {"checker": "m1"})
    cluster.settle()
    for member in cluster.members[2:]:
        member.kill(signal.SIGTERM)
    checker.post(path + "?ack=local", {"checker": "m1"})
    connection = checker.connection()
    rows = [{"subject": "nobody", "truth": "worn"}, {"subject": "foreign0", "truth": "worn"}]
    accepted = "credimus_http_items_accepted_total"
    before = [line for line in checker.metrics().splitlines() if line.startswith(accepted)]
    connection.request(
        "POST", "/v1/topics/other/answers", json.dumps({"answers": rows}), {"Authorization": f"Bearer {checker.token}"}
    )
    cluster.wait_until(lambda: before[0] not in checker.metrics().splitlines(), "the answer is in the lane")
    for member in cluster.members[2:]:
        member.start()
    said = json.load(connection.getresponse())
    assert said["accepted"] == 0 and [one["subject"] for one in said["refused"]] == ["nobody", "foreign0"], said
    cluster.await_links(cluster.members)


def check_draw(cluster: Cluster) -> None:
    checker, all_of_them = cluster.members[0], subjects("q", 200)
    adopt(cluster, "drawn", check_one_in=4)
    seal(cluster, "drawn", all_of_them, cluster.members[:3])
    checker.kill(signal.SIGTERM)
    cluster.members[3].post("/v1/evidence?ack=final", [report("drawn", one) for one in all_of_them])
    assert record(cluster.members[3], "drawn")["due"] == 200 and due(cluster.members[3], "drawn") == []
    checker.start()
    cluster.wait_until(lambda: record(checker, "drawn")["sealed"] == 200, "the checker has caught up")
    cluster.await_links(cluster.members)
    said = answer(cluster, "drawn", all_of_them[:100])
    cluster.wait_until(lambda: record(checker, "drawn")["due"] == len(due(checker, "drawn")), "the draw is published")
    left = [one["subject"] for one in due(checker, "drawn")]
    assert 5 < said["accepted"] < 50 and said["accepted"] + said["not_due"] == 100 and 5 < len(left) < 50
    assert answer(cluster, "drawn", all_of_them)["accepted"] == len(left)


def check_limited_token(cluster: Cluster) -> None:
    checker = cluster.members[0]
    token = json.loads(
        cluster.run("token", "add", checker.directory, "site", "--role", "write", "--topics", "drawn", "--json")
    )["token"]
    assert checker.post("/v1/topics/drawn/answers", {"answers": []}, token=token)["accepted"] == 0
    for path, body in ("answers", {"answers": []}), ("due", None), ("record", None):
        assert "NOT_ALLOWED" in refusal(checker, f"/v1/topics/pumps/{path}", body, token)


def check_resubmitting(cluster: Cluster) -> None:
    """What `refound` has saved may hold an answer and then its corrections. The last one counts."""
    checker, file = cluster.members[0], pathlib.Path(cluster.directory, "lost.items")
    adopt(cluster, "lost")
    seal(cluster, "lost", ["q0"])
    head = bytes([0x84, 12, 0x50]) + bytes.fromhex(read(checker, "lost", "q0")["question"])
    for values in [(0, 0), (1, 1)], [(0, 1), (1, 1)]:
        file.write_bytes(b"".join(head + bytes(value_and_is_correction) for value_and_is_correction in values))
        cluster.run("resubmit", checker.directory, str(file))
        cluster.settle()
        assert [one["answered"] for one in record(checker, "lost")["hypotheses"]] == [0, 1]


def check_successor(cluster: Cluster) -> None:
    """It has the record and the waiting questions, but not the log with their subjects."""
    if cluster.members[0].node is not None:  # `group continue` is for the native engine
        return
    checker, some = cluster.members[0], subjects("kept", 4)
    adopt(cluster, "pumps", answer_within=600)
    seal(cluster, "pumps", some)
    before, waiting = record(checker, "pumps"), due(checker, "pumps")
    for member in cluster.members:
        member.kill(signal.SIGTERM)
    for member in cluster.members:
        cluster.run("group", "continue", member.directory)
    for member in cluster.members:
        member.start()
    cluster.await_links(cluster.members)
    cluster.settle()
    assert all(record(checker, "pumps")[name] == before[name] for name in ("hypotheses", "members", "since", "waiting"))
    assert [one["question"] for one in due(checker, "pumps")] == [one["question"] for one in waiting] and before[
        "waiting"
    ] == 4
    assert checker.post("/v1/evidence?atomic=false", report("pumps", some[0]))["accepted"] == 0
    assert answer(cluster, "pumps", some)["accepted"] == 4 and answer(cluster, "pumps", ["taught0"])["refused"] == []
    seal(cluster, "pumps", ["heir0"])
    assert read(checker, "pumps", "heir0")["outcome"] == "worn" and [
        one["subject"] for one in due(checker, "pumps")
    ] == ["heir0"]


def check_absences(cluster: Cluster) -> None:
    reader = cluster.members[0]
    adopt(cluster, "quiet", checker="m3", window=0.2, deadline=1)
    seal(cluster, "quiet", ["q0"], cluster.members[:2])
    cluster.wait_until(lambda: read(reader, "quiet", "q0")["reason"] == "no_quorum", "the deadline has passed")
    assert "no reports in time from m2, m3" in causes(reader, "quiet")["station_silent"]
    assert "m2, m3" in cluster.run("status", reader.directory, "--check", expect=1)
    assert "too late" in refusal(cluster.members[2], "/v1/evidence", report("quiet", "q0"))
    assert (
        cluster.members[3].post("/v1/topics/quiet/answers", {"answers": [{"subject": "q0", "truth": "worn"}]})[
            "not_due"
        ]
        == 1
    )
    if reader.node is not None:  # CometBFT needs four members
        return
    roster.propose(cluster, cluster.members, reader.status()["epoch"], change="remove", member="m3")
    assert "m3 is no member" in causes(reader, "quiet")["track_no_checker"]
    assert record(reader, "pumps")["answers"] > 100


with Cluster(4) as group:
    for check in (
        check_proposals,
        check_reports,
        check_bad_answers,
        check_answer_in_flight,
        check_earning,
        check_holding_back,
        check_broken_sensor,
        check_refusal_on_execution,
        check_draw,
        check_limited_token,
        check_resubmitting,
        check_successor,
        check_absences,
    ):
        check(group)

with Cluster(1, rules=12, engine="native") as group:
    assert "needs rules 13" in refusal(group.members[0], "/v1/topics/pumps/proposals", TERMS)
