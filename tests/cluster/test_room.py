"""A group with a small budget: one member fills it, everybody is told, the others go on, and a quorum makes room."""

import json
import pathlib

import roster
from cluster import Cluster, Member, Refused


def listing(member: Member, numbers: range, expect: int = 0) -> str:
    subjects = "\n".join(f"h{number}.example" for number in numbers)
    return member.cluster.run("import", member.directory, "-", "--ask", text=subjects, expect=expect)


def causes(member: Member) -> list[str]:
    return [cause["cause"] for cause in member.status()["causes"]]


def a_forgotten_verdict_is_still_shown_and_certified(cluster: Cluster) -> None:
    first = cluster.members[0]
    asked = [{"title": f"Question {number}", "hypotheses": ["a", "b"], "mode": "pool"} for number in range(400)]
    ids = []
    for start in range(0, len(asked), 100):
        wave = first.post("/v1/questions?ack=committed", asked[start : start + 100])["questions"]
        first.post("/v1/close?ack=final", [{"question": one["question"]} for one in wave])
        ids += [one["question"] for one in wave]
    cluster.settle()
    assert first.status()["room"]["used"] < 150_000
    certificate = f"{cluster.directory}/forgotten.cert"
    for member in cluster.members[:2]:
        assert member.show(ids[0])["status"] == "undecided"
        cluster.run("certificate", member.directory, ids[0], "-o", certificate)
        assert "Question 0" in cluster.run("verify", certificate, "--genesis", cluster.genesis, "--valid-only")


def what_does_not_fit_is_refused_to_its_sender(cluster: Cluster) -> None:
    filler, other = cluster.members[3], cluster.members[1]
    assert causes(other) == []
    reports = [{"topic": "threats", "subject": f"j{i}.example", "observation": "o", "llr": 1} for i in range(3000)]
    answer = filler.tell_lines(reports, ack="local")
    assert answer["ack"] in ("committed", "final") and answer["refusals"][0]["error"] == "STATE_FULL"
    cluster.settle()
    assert other.get("/v1/topics")["topics"][0]["subjects"] == len(reports) - answer["refused"]
    assert answer["refusals"][0]["detail"].endswith("lapse after ten deadlines, and ballots go with their case")
    assert "propose a larger budget" in listing(filler, range(1000), expect=1)
    assert causes(other) == ["state_full"] and other.get("/readyz")
    assert "m3 holds the most" in cluster.run("status", other.directory)
    assert b"\ncredimus_state_common_bytes 786432\n" in other.get("/metrics")
    listing(other, range(100))


def a_quorum_raises_the_budget_to_what_its_machines_hold(cluster: Cluster) -> None:
    first, filler = cluster.members[0], cluster.members[3]
    memory = int(pathlib.Path("/proc/meminfo").read_text(encoding="ascii").split()[1]) << 10
    if memory < 64 << 30:
        assert "MiB of memory" in cluster.run("member", "propose", first.directory, "budget", "64GiB", expect=1)
    assert "such as 4GiB" in cluster.run("member", "propose", first.directory, "budget", "4G", expect=2)
    try:
        first.post("/v1/proposals", {"change": "budget", "budget": 1 << 20})
        raise AssertionError("the present budget was proposed")
    except Refused as refused:
        assert "already" in refused.body
    assert "budget 16777216" in cluster.run("member", "propose", first.directory, "budget", "16MiB")
    roster.propose(cluster, cluster.members[1:3], 0, change="budget", budget=16 << 20)
    cluster.wait_until(lambda: filler.status()["room"]["budget"] == 16 << 20, "the new budget is in force")
    listing(filler, range(10_000))
    cluster.settle()
    first.kill()
    first.start()
    cluster.settle()
    assert causes(first) == [] and first.status()["room"] == filler.status()["room"]
    cluster.run("certificate", first.directory, "--topic", "threats", "-o", f"{cluster.directory}/list.cert")
    cluster.run("verify", f"{cluster.directory}/list.cert", "--genesis", cluster.genesis)


small = Cluster(4)
for path in pathlib.Path(small.directory).glob("**/genesis.json"):
    path.write_text(json.dumps({**json.loads(path.read_text()), "state_bytes_max": 1 << 20}))
with small as group:
    a_forgotten_verdict_is_still_shown_and_certified(group)
    what_does_not_fit_is_refused_to_its_sender(group)
    a_quorum_raises_the_budget_to_what_its_machines_hold(group)
