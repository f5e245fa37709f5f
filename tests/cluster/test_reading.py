"""What a reader learns about a question: who asked, what it lacks, whose evidence counts, how the belief has moved."""

import pathlib
import signal

from cluster import Cluster, Member
from roster import wait_for_log


def tell(member: Member, question: str, llr: float) -> None:
    member.post("/v1/evidence?ack=final", {"question": question, "observation": "scan", "llr": llr})
    member.cluster.settle()


def lacks(member: Member, question: str) -> list[str]:
    return [lack["detail"] for lack in member.show(question)["lacks"]]


def ask_until_decided(cluster: Cluster) -> str:
    reader, asker, *others = cluster.members
    question = asker.ask(title="Rain?", hypotheses=["yes", "no"], mode="pool", decide_at=3, cap=2, min_margin=2)
    tell(asker, question, 1.5)
    assert reader.show(question)["asker"] == "m1"
    assert [member.get("/v1/questions?own=true")["matched"] for member in (reader, asker)] == [0, 1]
    assert lacks(reader, question) == [
        "1 of 4 members has reported, 3 are needed",
        "the lead is 4.4 to 1 and has to reach 20.09 to 1",
    ], lacks(reader, question)
    counted = reader.get(f"/v1/questions/{question}/evidence")["counted"]
    assert counted == [{"member": 1, "name": "m1", "loglik": [0, -1.5]}], counted
    for member in others:
        tell(member, question, 2)
    assert lacks(reader, question) == ["the margin is 1 and has to reach 2"], reader.show(question)
    tell(reader, question, 2)
    assert lacks(reader, question) == [], reader.show(question)
    return question


def restart(member: Member, history: bytes | None = None) -> None:
    member.kill(signal.SIGTERM)
    if history is not None:
        pathlib.Path(member.directory, "history.db").write_bytes(history)
    member.start()
    Cluster.wait_until(lambda: member.get("/readyz"), "the member is back")


def check_history(member: Member, question: str) -> None:
    path = f"/v1/questions/{question}/history"
    points = member.get(path)["points"]
    assert [point["contributors"] for point in points] == [0, 1, 2, 3, 4], points
    assert [point["status"] for point in points] == ["open"] * 4 + ["decided"]
    assert points[0]["posterior"] == [0.5, 0.5] and points[-1]["posterior"] == member.show(question)["posterior"]
    assert points[0]["time_us"] < points[-1]["time_us"]
    restart(member)
    assert member.get(path)["points"] == points
    assert member.get("/v1/questions?text=RAIN")["counts"] == {"open": 0, "decided": 1, "undecided": 0}
    restart(member, history=b"not a database" * 100)
    assert member.get(path)["points"] == [{**points[-1], "time_us": None}]
    Cluster.wait_until(lambda: not pathlib.Path(member.directory, "history.db").exists(), "the damaged file is gone")
    wait_for_log(member, "history.db is damaged")
    later = member.ask(title="Snow?", hypotheses=["yes", "no"], mode="pool")
    assert member.get(f"/v1/questions/{later}/history")["points"][0]["time_us"] is not None


def check_number(cluster: Cluster) -> None:
    first = cluster.members[0]
    question = first.ask(title="Temperature?", mode="number", unit="°C", tolerance=1)
    cluster.settle()
    reading = ("--observation", "noon", "--value", "293", "--unit", "K")
    assert "the question uses °C" in cluster.run("tell", first.directory, question, *reading, expect=1)
    for member, value in zip(cluster.members, (20, 20, 21, 900), strict=True):
        member.post("/v1/evidence?ack=final", {"question": question, "observation": "noon", "value": value})
    cluster.settle()
    assert lacks(first, question) == ["the margin is 1 and has to reach 2"], first.show(question)


with Cluster(4, rules=3) as group:
    check_history(group.members[0], ask_until_decided(group))
    check_number(group)
