"""A group moves to rules 12 with a question open. A steady liar is named at one asker, and then everywhere."""

import json
import signal
from pathlib import Path

from cluster import Cluster, Member

LIAR_OPPOSES = {3: -50, 0: 9, 1: 9, 2: 9}
LIAR_DECIDES = {0: 9, 1: 9, 3: 50}


def ask(member: Member, title: str, **terms: object) -> str:
    return member.post(
        "/v1/questions?ack=final", {"title": title, "hypotheses": ["a", "b"], "mode": "median", **terms}
    )["question"]


def report(group: Cluster, questions: list[str], totals: dict[int, int]) -> str:
    """Returns the status of the last question."""
    group.settle()
    for number, total in totals.items():
        group.members[number].tell_lines(
            [{"question": it, "observation": "all", "llr": str(total)} for it in questions], ack="final"
        )
    group.settle()
    return group.members[0].show(questions[-1])["status"]


def causes(member: Member) -> list[str]:
    return sorted(
        one["cause"] for one in member.get("/v1/health")["troubles"] if one["cause"].startswith(("member_", "promise_"))
    )


def dissent(member: Member, of: int) -> dict:
    return member.get("/v1/members")["members"][of]["dissent"]


def move(group: Cluster) -> str:
    """Returns a question from before."""
    first = group.members[0]
    old = ask(first, "before the move")
    assert dissent(first, 3) is None and "DEFAULT QUESTIONS" not in group.run("members", first.directory)
    for member in group.members[:3]:
        group.run("member", "propose", member.directory, "rules", "12")
    group.wait_until(lambda: all(member.status()["rules"] == 12 for member in group.members), "the move")
    return old


def one_askers_count_is_a_trouble_only_there(group: Cluster, old: str) -> None:
    first = group.members[0]
    assert report(group, [ask(first, f"own {i}") for i in range(12)], LIAR_OPPOSES) == "decided"
    assert [causes(member) for member in group.members] == [["member_dissents_here"], [], [], []]
    seen = dissent(first, 3)
    assert (seen["opposed"], seen["strikes"], seen["weight"], seen["alarmed"]) == ([12, 0, 0, 0], 0, 1, False), seen
    assert seen["here"] == {"strikes": 12, "suspicion": 1, "weight": 0, "alarmed": True}, seen
    said = group.run("status", first.directory, "--check", expect=1)
    assert "12 of m0's last 12" in said and dissent(first, 0)["window"]["lapses_at"] in said and "remove m3" in said, (
        said
    )
    assert "12 of m0's 12; ALARM HERE" in group.run("members", first.directory)
    assert 'credimus_member_question_weight_here{member="3",name="m3"} 0\n' in first.metrics()
    assert report(group, [held := ask(first, "after the move")], LIAR_DECIDES) == "open"
    assert [it["what"] for it in first.show(held)["lacks"]] == ["weight", "lead"]
    said = group.run("show", first.directory, held)
    assert "m3 has lost weight" in said and "missing from m2." in said and "--independent" not in said, said
    assert report(group, [weak := ask(first, "too weak anyway")], {0: 1, 1: 1, 3: 1}) == "open"
    assert [it["what"] for it in first.show(weak)["lacks"]] == ["lead"]
    assert report(group, [ended := ask(first, "ended")], LIAR_DECIDES) == "open"
    first.post("/v1/close?ack=final", {"question": ended})
    assert "Not enough evidence: m3 has lost weight" in group.run("show", first.directory, ended)
    assert (first.show(ended)["lacks"], [it["what"] for it in first.show(ended)["lacked"]]) == ([], ["weight"])
    assert report(group, [old], LIAR_DECIDES) == "decided"


def asking_first_hides_nobody(group: Cluster) -> None:
    """Those who join are answered as if nothing were submitted, whether they ask singly or in a list."""
    _, second, third, liar = group.members
    asks = [
        {"title": f"shared {i}", "subject": f"pump {i}", "hypotheses": ["a", "b"], "mode": "median"} for i in range(13)
    ]
    questions = [liar.post("/v1/questions?ack=final", it)["question"] for it in asks[:12]]
    group.settle()
    for one in asks[:12] * 2:
        answer = second.post("/v1/questions?ack=final", one)
        assert answer["exists"] and "seq" not in answer, answer
    lines = "\n".join(map(json.dumps, [asks[12], *asks[:12], asks[12] | {"subject": "last"}]))
    answer = third.post("/v1/questions?ack=final", lines, kind="application/x-ndjson")
    assert (answer["accepted"], answer["duplicates"], answer["refused"]) == (2, 12, 0), answer
    group.wait_until(lambda: dissent(liar, 2)["window"]["questions"] == 14, "asks get their slots without any report")
    assert report(group, questions, LIAR_OPPOSES) == "decided"
    assert dissent(second, 3)["opposed"] == [12] * 4 and dissent(second, 1)["window"]["questions"] == 12
    assert "changed nothing" not in Path(second.directory, "log").read_text()
    second.kill(signal.SIGTERM)
    assert group.run("log", second.directory).count("suspicion of m3: dissent") == 1
    second.start()
    group.wait_until(
        lambda: all(causes(member) == ["member_dissents"] for member in group.members), "all name the liar"
    )
    assert "THIS MEMBER KEEPS OPPOSING" in group.run("status", liar.directory)
    assert 'credimus_cause{cause="member_dissents"} 1' in second.metrics()
    assert 'credimus_member_strikes{member="3",name="m3"} 12\n' in second.metrics()
    group.await_links(group.members)


def save_a_verdict(group: Cluster) -> Path:
    question = ask(group.members[0], "the liar agrees")
    assert report(group, [question], {3: 50, 0: 9, 1: 9, 2: 9}) == "decided"
    saved = Path(group.directory, "verdict.cert")
    group.run("certificate", group.members[0].directory, question, "-o", str(saved))
    group.run("verify", str(saved), "--genesis", group.genesis)
    return saved


def a_second_name_voids_the_promise(group: Cluster) -> None:
    """Two members oppose in turn. Each needs the other's word for that, so their last verdicts come in one block."""
    first = group.members[0]
    for turn in range(2):
        assert causes(first) == []
        questions = [ask(first, f"{turn}.{i}") for i in range(12)]
        report(group, questions[:6], {2: -50, 3: 9})
        report(group, questions[6:], {2: 9, 3: -50})
        assert report(group, questions, {0: 9, 1: 9}) == "decided"
    assert causes(first) == ["member_dissents_here", "member_dissents_here", "promise_void"]
    assert "2 of 4 members keep opposing" in group.run("status", first.directory, "--check", expect=2)


def main() -> None:
    with Cluster(4, rules=11) as group:
        one_askers_count_is_a_trouble_only_there(group, move(group))
        asking_first_hides_nobody(group)
        save_a_verdict(group)
    with Cluster(4) as group:
        a_second_name_voids_the_promise(group)


main()
