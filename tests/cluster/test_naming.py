"""Commands don't guess which question is meant, and name its subject and those who are silent."""

import csv
import json

from cluster import Cluster


def run(command: str, *arguments: str, expect: int = 0) -> str:
    return cluster.run(command, first.directory, *arguments, expect=expect)


def ask(subject: str, title: str = "Which class?") -> str:
    return run("ask", "--title", title, "--hypotheses", "clean,tainted", "--about", subject).strip()


def certified(name: str) -> str:
    return json.loads(run("certificate", name, "-o", saved, "--json"))["question"]


with Cluster(4) as cluster:
    first, saved = cluster.members[0], f"{cluster.directory}/saved.cert"
    report = ("--observation", "look", "--llr", "-9", "--ack", "final")
    one, titled = ask("tx-10"), ask("tx-20", "Is tx-20 a refund?")
    alike = ask(one[:6])
    assert [certified(name) for name in (one[:6], one[:7], "tx-10", "Is tx-20 a refund?")] == [alike, one, one, titled]
    for part in "tx-1", "tx-2":
        assert "no question matches" in run("tell", part, *report, expect=1)
        assert "no question matches" in run("certificate", part, "-o", saved, expect=1)
    assert "(about tx-10)" in run("close", "Which class?", expect=1)
    assert "--loglik" in run("tell", one, "--observation", "look", "--probability", "0.9,0.05,0.05", expect=1)

    run("tell", "tx-10", *report)
    said = run("show", "tx-10")
    assert "Reports are missing from m1, m2, m3.\n" in said and "median, open\n" in said, said
    assert "tx-10" in run("show") and "about tx-10" in run("certificate", one, "-o", saved)
    said = cluster.run("verify", saved, "--genesis", cluster.genesis, "--valid-only")
    assert "open: no answer leads\n" in said and "about tx-10\n" in said, said
    assert next(csv.DictReader(run("export", one, "--format", "csv").splitlines()))["subject"] == "tx-10"
    said = run("status")
    assert said.splitlines()[2:6] == [
        "This group answers questions.",
        "A decision takes 3/4 of the 4 members, and at most 1 of them may lie.",
        "",
        "questions: 3 open or recent",
    ], said
    assert "list" not in said, "a list that nobody has used is no news"

    for member in cluster.members[2:]:
        member.kill()
    cluster.wait_until(lambda: "TOO FEW" in run("status"), "the quorum is gone")
    late = first.post("/v1/questions?ack=local", {"title": "Late?", "hypotheses": ["a", "b"], "mode": "median"})
    second = cluster.members[1].directory
    cluster.wait_until(lambda: "TOO FEW" in cluster.run("status", second), "the other knows it too")
    said = cluster.run("tell", second, late["question"], *report[:4], expect=1)
    assert "waits for a quorum" in said and "not heard from: m2, m3" in said, said
