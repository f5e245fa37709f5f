"""Evidence that can't count any more is answered by the reason, whether it is refused at once or only when it is
executed, and the question goes on saying so: on the command line, in the API, and after a restart."""

import json
from collections.abc import Callable

import encoded
from cluster import Cluster, Member, Refused


def refusal_of(call: Callable[[], object]) -> dict:
    try:
        call()
    except Refused as refused:
        return json.loads(refused.body)
    raise AssertionError("it was taken")


def kill(members: list[Member]) -> None:
    for member in members:
        member.kill()


def start(cluster: Cluster, members: list[Member]) -> None:
    for member in members:
        member.start()
    cluster.wait_until(lambda: all(cluster.answers(member) for member in members), "the members answer")
    cluster.await_links(members)


def tell(member: Member, question: str, observation: str, ack: str = "committed") -> dict:
    return member.post(f"/v1/evidence?ack={ack}", {"question": question, "observation": observation, "llr": "9"})


def told_alone(cluster: Cluster, question: str) -> None:
    """The last member tells while nobody else is there; the others decide while it is away, and it comes back."""
    *others, alone = cluster.members
    cluster.settle()
    kill(others)
    for number in range(6):
        assert tell(alone, question, f"alone {number}", "local")["ack"] == "local"
    kill([alone])
    start(cluster, others)
    for member in others:
        if member.show(question)["status"] == "open":
            tell(member, question, "seen")
    cluster.wait_until(lambda: others[0].show(question)["status"] == "decided", "the others have decided")
    start(cluster, [alone])
    cluster.settle()


def check_notes(cluster: Cluster, member: Member, question: str) -> None:
    shown = member.show(question)
    assert shown["in_vain"] == 6, shown
    assert [note["observation"] for note in shown["notes"]] == [f"alone {number}" for number in (5, 4, 3, 2)], shown
    assert all(note["kind"] == "refused" and note["error"] == "QUESTION_CLOSED" for note in shown["notes"]), shown
    said = cluster.run("show", member.directory, question)
    assert (
        'This member\'s "alone 5": did not count; too late: the question is already closed, it was decided.' in said
    ), said
    assert "2 more of this member's reports did not count." in said, said


def check_late(cluster: Cluster, member: Member, question: str) -> None:
    """The same words once more are no repetition of something that was taken."""
    for observation in ("alone 5", "another"):
        answer = refusal_of(lambda observation=observation: tell(member, question, observation))
        assert (answer["error"], answer["detail"]) == (
            "QUESTION_CLOSED",
            "too late: the question is already closed, it was decided",
        ), answer
    said = cluster.run("tell", member.directory, question, "--observation", "another", "--llr", "1", expect=1)
    assert "credimus tell: too late: the question is already closed, it was decided" in said, said


def check_panel(cluster: Cluster) -> None:
    """Reports that wait are told apart from none, and from those that came to nothing."""
    first, second, third, _ = cluster.members
    encoded.ask_panel(first, "did it fire?", window_s=3)
    question = first.get("/v1/questions")["questions"][0]["question"]
    cluster.settle()
    tell(first, question, "the alarm of 3:15")
    tell(second, question, "the alarm of 3:15")
    said = cluster.run("show", second.directory, question)
    assert "2 pieces of evidence; none of it counts so far: an observation counts once 3 of 4 members" in said, said
    own = second.show(question)["notes"][1]
    assert own["kind"] == "void" or "2 of 4 members have reported, and the quorum is 3; it" in own["text"], own
    cluster.wait_until(lambda: first.show(question)["notes"][1]["kind"] == "void", "the observation is void")
    cluster.settle()
    late = refusal_of(lambda: tell(third, question, "the alarm of 3:15"))
    assert late["error"] == "SEALED" and "void, because fewer than 3 members had reported" in late["detail"], late
    again = tell(first, question, "the alarm of 3:15")
    assert again["duplicate"] and again["warning"].startswith("it did not count"), again


def main() -> None:
    with Cluster(4) as cluster:
        question = cluster.members[0].ask(title="who was there?", hypotheses=["we", "they"], mode="pool")
        alone = cluster.members[-1]
        told_alone(cluster, question)
        check_notes(cluster, alone, question)
        assert cluster.members[0].show(question)["in_vain"] == 0
        alone.kill()
        start(cluster, [alone])
        check_notes(cluster, alone, question)
        cluster.wait_until(lambda: check_late(cluster, alone, question) is None, "what was told is read back")
    with Cluster(4, rules=12) as cluster:
        check_panel(cluster)
    print("late evidence is answered by the reason, and shown beside its question")


if __name__ == "__main__":
    main()
