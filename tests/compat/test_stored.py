"""What a released version stored is opened by today's program: it says the same, goes on, moves to newer rules, and
nothing of it changes.

usage: test_stored.py ARCHIVE
"""

import os
import pathlib
import signal
import sys

from stored import Stored, keeps_every_verdict, lacks, rows

# isort: split
from cluster import Member
from roster import in_epoch, log_of, settled

sys.path.insert(0, str(pathlib.Path(__file__).parent.parent / "oracle"))
import readers  # noqa: E402

OLD_RULES = "one dishonest member can split its log"

# Of what `status` says: what is stored, and not how the process happened to stand.
STATUS = (
    "member",
    "name",
    "chain",
    "epoch",
    "heads",
    "places",
    "height",
    "root",
    "kept_from",
    "questions",
    "threshold",
    "base_threshold",
)


def ledger(member: Member) -> str:
    return os.path.join(member.directory, "ledger.db")


def check_files(cluster: Stored) -> None:
    for member in cluster.members:
        cluster.run("log", "--check", member.directory)
    for name in sorted(os.listdir(cluster.said)):
        if name.endswith(".cert"):
            cluster.run("verify", cluster.file(name), "--genesis", cluster.genesis, "--valid-only")


def check_receipts(cluster: Stored, seq: int) -> None:
    """Stored receipts hold, as do new ones for m0's first batch and for its batch `seq`, from the newest rules."""
    genesis = readers.genesis_of(pathlib.Path(cluster.genesis).read_text(encoding="utf-8"))
    group = genesis["members"], genesis["chain"]
    for path in pathlib.Path(cluster.said).glob("*.receipt"):
        readers.read_receipt(path.read_bytes(), path.with_suffix(".entry").read_bytes(), *group)
    get = cluster.members[0].get
    for batch in (1, seq):
        receipt, entry, header = (get(f"/v1/receipts/batches/0/{batch}{part}") for part in ("", "/entry", "/header"))
        readers.read_receipt(receipt, entry, *group)
        readers.read_header(header, *group)
        assert entry == (header if batch == 1 else header[:-64] + bytes(64))
    for batch in (1, 2**32 + 1, 1):  # m3 has had two keys
        assert get(f"/v1/receipts/batches/3/{batch}/header") == get(f"/v1/receipts/batches/3/{batch}/entry")


def check_reports(cluster: Stored, question: str) -> None:
    """A report that the released version has logged gets its proof, by its place and by its name."""
    member, path = cluster.members[0], os.path.join(cluster.directory, "report.cert")
    row = next(row for row in member.get(f"/v1/questions/{question}/evidence")["evidence"] if "proof" in row)
    assert not row["observation"].startswith("by-the-"), row
    pathlib.Path(path).write_bytes(member.get(row["proof"]))
    check = "verify", path, "--genesis", cluster.genesis, "--report", "--question", question, "--author", row["name"]
    named = "--observation", row["observation"]
    cluster.run(*check, *named)
    cluster.run("certificate", member.directory, question, "--report", row["name"], *named, "-o", path)
    cluster.run(*check, *named)


def says_the_same(cluster: Stored, member: Member) -> None:
    cluster.wait_until(lambda: cluster.answers(member), "it answers")
    shown, before = cluster.json("show.json"), cluster.json("status.json")
    wrong = lacks([member.show(question["question"]) for question in shown], shown, "show")
    kept = {name: before[name] for name in STATUS if name not in ("member", "name")}
    wrong += lacks(member.status(), kept, f"status of m{member.number}")
    names = ("name", "key", "weight", "reputation", "suspicion", "detectors", "proof")
    known = [{name: one[name] for name in names} for one in cluster.json("members.json")["members"]]
    wrong += lacks(member.get("/v1/members")["members"], known, "members")
    assert not wrong, "\n".join(wrong)


def goes_on(cluster: Stored, question: str, name: str) -> None:
    """Everybody tells something, and it is certified."""
    for member in cluster.members:
        member.post(
            "/v1/evidence?ack=final", {"question": question, "observation": f"{name} {member.number}", "llr": "0.25"}
        )
    asked = cluster.members[1].ask(
        title=f"Asked {name}?", hypotheses=["yes", "no"], mode="pool", decide_at=3, min_margin=1
    )
    cluster.members[2].post("/v1/evidence?ack=committed", {"question": asked, "observation": "o", "llr": "9"})
    settled(cluster, cluster.members)
    path = os.path.join(cluster.directory, f"{name}.cert")
    cluster.run("certificate", cluster.members[3].directory, question, "-o", path)
    cluster.run("verify", path, "--genesis", cluster.genesis, "--valid-only")


def restores_the_backup(cluster: Stored, member: Member) -> None:
    """In the place of a ledger that has gone on since: the member asks the others what it signed, and has it back."""
    member.kill(signal.SIGTERM)
    for name in os.listdir(member.directory):
        if name.startswith("ledger.db"):
            os.remove(os.path.join(member.directory, name))
    cluster.run("restore", cluster.file("m1.backup"), member.directory)
    cluster.run("log", "--check", member.directory)
    member.start()
    cluster.wait_until(lambda: cluster.answers(member), "it answers again")
    cluster.wait_until(lambda: member.status()["height"] == cluster.members[0].status()["height"], "it has caught up")


def moves_to_newer_rules(cluster: Stored, proposers: list[Member], epoch: int) -> None:
    newest = str(proposers[0].status()["rules_known"])
    for member in proposers:
        cluster.run("member", "propose", member.directory, "rules", newest, "--ack", "local")
    in_epoch(cluster, cluster.members, epoch + 1)


def main() -> None:
    cluster = Stored(sys.argv[1])
    check_files(cluster)
    before = [rows(ledger(member)) for member in cluster.members]
    question = next(q["question"] for q in cluster.json("show.json") if q["status"] == "open")
    # One at a time: with a quorum the group would act at once on deadlines that have passed since.
    for member in cluster.members:
        member.start()
        try:
            says_the_same(cluster, member)
        finally:
            member.kill(signal.SIGTERM)
    with cluster:
        goes_on(cluster, question, "by-the-old-rules")
        back = cluster.members[1]
        restores_the_backup(cluster, back)
        # By the first rules its lane stays closed; by the newer ones it begins again.
        assert back.status()["lane_closed"] or back.status()["rules"] > 1
        moves_to_newer_rules(
            cluster, [m for m in cluster.members if m is not back], cluster.json("status.json")["epoch"]
        )
        cluster.wait_until(lambda: not back.status()["lane_closed"], "its lane has begun again")
        goes_on(cluster, question, "by-the-new-rules")
        keeps_every_verdict(cluster, cluster.members[2])
        first = cluster.members[0]
        first.kill(signal.SIGTERM)
        first.start()
        cluster.wait_until(lambda: cluster.answers(first), "it replays both kinds of leaves")
        assert log_of(first).count(OLD_RULES) == 2, "only the two starts under the old rules warn"
        told = first.post("/v1/evidence?ack=final", {"question": question, "observation": "last", "llr": "0.25"})
        check_receipts(cluster, told["seq"])
        check_reports(cluster, question)
        for member in cluster.members:
            assert "proof of misbehaviour" not in log_of(member), f"m{member.number} accuses somebody"
            member.kill(signal.SIGTERM)
        check_files(cluster)
        for member, kept in zip(cluster.members, before, strict=True):
            now = rows(ledger(member))
            for table, stored in kept.items():
                assert stored <= now[table], f"m{member.number}: the table {table} has changed"
        print(
            "stored by a released version: the same is said of it, the group goes on, "
            "by newer rules too, and nothing of it has changed"
        )


main()
