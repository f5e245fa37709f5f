"""Verdicts and calibrations that have left the state are still shown and certified, until retention drops them."""

import json
import pathlib
import signal

import encoded
import roster
from cluster import Cluster, Member, Refused
from growth import INTERVAL, until_height

THREAT = {"title": "gone.example", "hypotheses": ["malicious", "benign"], "mode": "pool", "decide_at": 2}
FILLERS = 400


def end_a_question_and_a_family(cluster: Cluster) -> str:
    asker = cluster.members[0]
    threat = asker.ask(**THREAT)
    encoded.ask_panel(asker, "picture", "birds")
    label = asker.get("/v1/families/birds")["questions"][0]["question"]
    cluster.settle()
    for member in cluster.members:
        member.tell_lines([{"question": label, "observation": "look", "llr": 2}], "committed")
    for member in cluster.members[:3]:
        member.tell_lines([{"question": threat, "observation": "seen", "llr": 2}], "committed")
    asker.post("/v1/families/birds/close", None)
    asker.post(f"/v1/questions/{threat}/reveal", None)
    encoded.reveal_panel(asker, label)
    cluster.settle()
    return threat


def crowd_them_out(cluster: Cluster, threat: str) -> None:
    asker = cluster.members[0]
    for first in range(0, FILLERS, 100):
        asks = [{"title": f"filler {n}", "hypotheses": ["a", "b"], "mode": "pool"} for n in range(first, first + 100)]
        wave = asker.post("/v1/questions", asks)["questions"]
        asker.post("/v1/close?ack=final", [{"question": one["question"]} for one in wave])
    cluster.settle()
    assert asker.show(threat)["asker"] is None and asker.get("/v1/families")["total"] == 0, "they are in the state"


def error_of(member: Member, path: str, body: object) -> str:
    try:
        return str(member.post(f"/v1/{path}", body))
    except Refused as refusal:
        return "BUSY" if refusal.code == 503 else str(json.loads(refusal.body)["error"])


def check_kept(cluster: Cluster, member: Member, before: dict, family: dict) -> None:
    threat, file = before["question"], f"{cluster.directory}/kept.cert"
    shown = member.show(threat, "final")
    assert all(shown[name] == before[name] for name in ("title", "outcome", "posterior", "contributors", "finality"))
    assert member.show(threat, "local") == shown
    assert member.get("/v1/questions?status=decided&text=gone")["questions"] == [shown]
    assert member.get("/v1/questions?limit=1")["total"] == FILLERS + 2
    evidence = member.get(f"/v1/questions/{threat}/evidence")
    assert [report["member"] for report in evidence["evidence"]] == [0, 1, 2], evidence
    assert member.get(f"/v1/questions/{threat}/history")["points"][-1]["status"] == "decided"
    assert member.get(f"/v1/receipts/{threat}")
    late = {"question": threat, "observation": "late"}
    for path, body in ("evidence", late | {"llr": 1}), ("retract", late), ("close", {"question": threat}):
        cluster.wait_until(lambda path=path, body=body: error_of(member, path, body) != "BUSY", "it takes writes")
        assert error_of(member, path, body) == "QUESTION_CLOSED", path
    assert "malicious" in cluster.run("show", member.directory, "gone.example")
    cluster.run("certificate", member.directory, threat, "-o", file)
    assert (
        json.loads(cluster.run("verify", file, "--genesis", cluster.genesis, "--valid-only", "--json"))["question"]
        == threat
    )
    exported = json.loads(cluster.run("export", member.directory))["questions"]
    assert len(exported) == FILLERS + 2 and all(belief["certificate_sha256"] for belief in exported)
    assert "gone.example" in cluster.run("export", member.directory, threat, "--format", "stix")
    assert member.get("/v1/families/birds") == family | {"owner": None, "owner_name": None, "questions": []}
    assert "birds" in cluster.run("family", member.directory, "birds")
    cluster.run("certificate", member.directory, "--family", "birds", "-o", file)
    cluster.run("verify", file, "--genesis", cluster.genesis, "--valid-only")


def restart(cluster: Cluster, member: Member, *lost: str) -> None:
    member.kill(signal.SIGKILL)
    for name in lost:
        pathlib.Path(member.directory, name).unlink()
    member.start()
    cluster.wait_until(lambda: member.get("/readyz"), "the member is back")


def is_unknown(member: Member, path: str) -> bool:
    try:
        member.get(path)
    except Refused as refused:
        return refused.code == 404
    return False


def check_asking_again(cluster: Cluster) -> None:
    asker = cluster.members[0]
    again = asker.ask(title="filler 0", hypotheses=["a", "b"], mode="pool")
    cluster.settle()
    for _ in range(2):
        listed = asker.get("/v1/questions?text=filler%200")["questions"]
        assert [(belief["question"], belief["status"]) for belief in listed] == [(again, "open")], listed
        restart(cluster, asker, "index.db")


def seal_a_case(cluster: Cluster, subject: str) -> None:
    for member in cluster.members:
        member.post("/v1/evidence?ack=final", {"topic": "t", "subject": subject, "vote": "a", "odds": 90})
    cluster.settle()


def adopt_a_jury(cluster: Cluster, one_in: int, lifetime: float = 600) -> None:
    """Pruning spares its cases for the lifetime."""
    terms = {"kind": "jury", "hypotheses": ["a", "b"], "one_in": one_in, "lifetime": lifetime, "window": lifetime}
    for member in cluster.members[:3]:
        member.post("/v1/topics/t/proposals?ack=final", terms)
    cluster.settle()


def check_pruned_tables(cluster: Cluster) -> None:
    archive, member = cluster.members[:2]
    table = ("--topic", "t", "-o", f"{cluster.directory}/table.cert", "--after")
    cluster.wait_until(lambda: member.get("/v1/topics/t/cases")["kept_after"] == 1, "the old case is dropped")
    adopt_a_jury(cluster, 30)
    seal_a_case(cluster, "new")
    for after in "0", "1d":
        assert "after position 1;" in cluster.run("certificate", member.directory, *table, after, expect=1)
        assert "2 cases" in cluster.run("certificate", archive.directory, *table, after)
    cluster.run("certificate", member.directory, *table, "1")
    assert "1 case, 1 decided" in cluster.run("verify", table[3], "--genesis", cluster.genesis, "--after", "1")


def check_retention(cluster: Cluster, threat: str) -> None:
    archive, member = cluster.members[:2]
    member.configure(retain="1s")
    member.process.send_signal(signal.SIGHUP)
    roster.propose(cluster, cluster.members[:3], 0, change="budget", budget=64 << 20)
    long = archive.ask(title="long", hypotheses=["yes", "no"], mode="pool", cap=1000, decide_at=10000)
    assert archive.status()["room"]["budget"] == 64 << 20
    adopt_a_jury(cluster, 20)
    seal_a_case(cluster, "old")
    adopt_a_jury(cluster, 30, lifetime=0.5)
    while member.status()["kept_from"] == 1:
        until_height(cluster, cluster.members[:3], long, (archive.status()["height"] // INTERVAL + 1) * INTERVAL)
        cluster.settle()
    for path in (f"/v1/questions/{threat}", "/v1/families/birds"):
        cluster.wait_until(lambda path=path: is_unknown(member, path), f"{path} is dropped")
        assert archive.get(path)
    assert member.get("/v1/questions?limit=1")["total"] == member.status()["questions"]


small = Cluster(4, rules=12)  # the last that take a family
for genesis in pathlib.Path(small.directory).glob("**/genesis.json"):
    genesis.write_text(json.dumps({**json.loads(genesis.read_text()), "state_bytes_max": 1 << 20}))
with small as group:
    verdict = end_a_question_and_a_family(group)
    reader = group.members[1]
    belief_before, family_before = reader.show(verdict), reader.get("/v1/families/birds")
    crowd_them_out(group, verdict)
    check_kept(group, reader, belief_before, family_before)
    for lost_files in ((), ("index.db",)):
        restart(group, reader, *lost_files)
        check_kept(group, reader, belief_before, family_before)
    check_asking_again(group)
    check_retention(group, verdict)
    check_pruned_tables(group)
