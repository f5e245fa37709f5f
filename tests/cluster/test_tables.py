"""A calibrated jury from the command line: single cases, tables and their ranges, bad partners, and exports."""

import csv
import json
import re
import subprocess
from collections.abc import Iterable
from pathlib import Path
from typing import Any

import roster
from cluster import Cluster, Member

EXACT = {"107": "malicious", "0107": "legit", "A.png": "malicious", "a.png": "legit", '=1+1,"é"': "mule"}
EXACT |= {"bad.example": "malicious"}
PROMISE = "At most 1 case in 20 gets a wrong verdict, even if 1 of 4 members lies."
NEVER = re.compile(r"probability|margin|support|posterior|had to lie|have to lie|nats", re.IGNORECASE)
DAY = 1100  # more than a page of ballots


def run(command: str, *arguments: str, expect: int = 0) -> str:
    return cluster.run(command, first.directory, *arguments, expect=expect)


def verify(*arguments: str, expect: int = 0) -> str:
    return cluster.run("verify", str(saved), "--genesis", cluster.genesis, *arguments, expect=expect)


def save(*arguments: str, expect: int = 0) -> str:
    return run("certificate", *arguments, "-o", str(saved), expect=expect)


def table(after: str, *arguments: str) -> dict[str, Any]:
    return json.loads(save("--topic", "t", "--after", after, "--json", *arguments))


def rows(text: str) -> list[list[str]]:
    return list(csv.reader(text.splitlines()))


def adopt(**terms: object) -> None:
    for member in cluster.members[:3]:
        member.post("/v1/topics/t/proposals?ack=final", terms)
    cluster.settle()


def cast(members: Iterable[Member], votes: dict[str, str], odds: int = 90) -> None:
    ballots = [{"topic": "t", "subject": subject, "vote": vote, "odds": odds} for subject, vote in votes.items()]
    for member in members:
        member.post("/v1/evidence?ack=final", ballots)
    cluster.settle()


def subjects_are_exact() -> None:
    cast([first], EXACT)
    said = run("show", "A.png", "--topic", "t")
    assert "Waiting for the votes of m1, m2, m3" in said and not NEVER.search(said), said
    save("A.png")
    assert "it is open" in verify("--one-in", "20", expect=3)
    cast(cluster.members[1:], EXACT)
    gate = ("--topic", "t", "--genesis", cluster.genesis, "--timeout", "1m", "--expect")
    for subject, outcome in EXACT.items():
        for said in run("gate", subject, *gate, outcome, "--one-in", "20"), run("show", subject):
            assert f"decided: {outcome}" in said and PROMISE in said and not NEVER.search(said), said
        for topic in (), ("--topic", "t"):
            assert json.loads(save(subject, *topic, "--json"))["subject"] == subject
            verify("--subject", subject, "--expect", outcome)
    assert "bound is 1 case in 20" in run("gate", "107", *gate, "malicious", "--one-in", "21", expect=3)
    for other in "A.PNG", ".png":
        assert "no question matches" in save(other, expect=1)
    save("a.png\n", "--topic", "t", expect=1)
    save("a.png")
    verify("--subject", "A.png", expect=3)
    verify("--format", "csv", expect=3)
    for demand in "--min-probability", "--min-margin", "--min-support", "--min-accuracy":
        assert "use --one-in" in verify(demand, "1", expect=3)
    case = json.loads(verify("--json"))
    assert case["jury"]["odds"] == 60 and not any(map(NEVER.search, case)), case
    found = first.post("/v1/lookup", b"A.png\n", kind="text/plain")["questions"]
    assert [one["subject"] for one in found] == ["A.png"], found


def other_outputs_have_no_probability() -> None:
    assert "odds 60" in run("show") and "%" not in run("show")
    assert "At most 1 case in 20" in cluster.run("topic", "list", first.directory)
    watched = map(json.loads, run("watch", "--after", "start", "--once").splitlines())
    assert {one["subject"]: one["outcome"] for one in watched} == EXACT
    (row,) = csv.DictReader(run("export", "0107", "--format", "csv").splitlines())
    assert [row[name] for name in ("subject", "outcome", "posterior", "flip_margin")] == ["0107", "legit", "", ""]
    indicator = json.loads(run("export", "bad.example", "--format", "stix"))["objects"][1]
    assert "confidence" not in indicator and "1 case in 20" in indicator["description"], indicator


def a_table_has_every_case() -> None:
    cast(cluster.members[:3], {"hard": "mule"}, 9)
    cluster.members[3].post("/v1/evidence?ack=final", {"topic": "t", "subject": "hard", "vote": None})
    cast(cluster.members, {"last": "legit"})
    assert "8 cases, 7 decided" in save("--topic", "t", "--after", "1d")
    command = [cluster.binary, "verify", str(saved), "--genesis", cluster.genesis, "--one-in", "20", "--format", "csv"]
    done = subprocess.run(command, capture_output=True, text=True, check=True)
    assert rows(done.stdout) == [
        ["subject", "status", "outcome", "one_in", "ballots"],
        *([subject.replace("=", "'="), "decided", outcome, "60", "4"] for subject, outcome in EXACT.items()),
        ["hard", "undecided", "", "6", "4"],
        ["last", "decided", "legit", "60", "4"],
    ], done.stdout
    assert "after position 0 and up to position 8-" in done.stderr and PROMISE in verify()
    assert [one["subject"] for one in json.loads(verify("--json"))["cases"]] == [*EXACT, "hard", "last"]
    last = first.get("/v1/topics/t/question?subject=last")["question"]
    demands = {"expect": "legit", "subject": "last", "title": "last", "question": last, "absent": "x"}
    for name, value in (demands | {"min-margin": "0", "min-support": "0", "min-probability": "0"}).items():
        assert "it is a table" in verify(f"--{name}", value, expect=3)
        verify(f"--{name}", value, "--format", "csv", expect=2)
    verify("--topic", "u", expect=3)
    verify("--topic", "t", "--format", "list", expect=3)


def a_changed_table_is_refused() -> None:
    lines, output = saved.read_bytes().splitlines(keepends=True), saved.with_suffix(".csv")
    verify("--format", "csv", "-o", str(output))
    before = output.read_bytes()
    places = [at for at, line in enumerate(lines) if line.startswith(b"case ")]
    for at in places[0], places[3], places[-1]:
        flipped = re.sub(rb"\t[01]\t", b"\t2\t", lines[at], count=1)
        for changed in b"", flipped, lines[at].replace(b"\t", b"x\t", 1), 2 * lines[at]:
            saved.write_bytes(b"".join([*lines[:at], changed, *lines[at + 1 :]]))
            assert "not the table the members signed" in verify("--format", "csv", "-o", str(output), expect=1)
    assert output.read_bytes() == before


def a_gap_shows() -> None:
    start = table("0", "--limit", "3")
    rest = table(start["position"])
    assert (start["count"], start["more"], rest["count"], rest["more"]) == (3, True, 5, False)
    verify("--after", start["position"])
    for position, words in ("2", "a gap"), ("4", "repeats"), ("3-00000000", "another jury"):
        assert words in verify("--after", position, expect=3)
    assert table(rest["position"])["position"] == rest["position"]
    assert len(rows(verify("--after", rest["position"], "--format", "csv"))) == 1
    for after in "", "3-1", "1.5", "007", "yesterday":
        assert "--after takes" in save("--topic", "t", "--after", after, expect=2)
    assert "--after" in save("--topic", "t", expect=1)


def a_token_for_lists_sees_no_table() -> None:
    for role, expect in ("read", 0), ("list", 1):
        token = str(saved.with_name(role))
        cluster.run("token", "add", first.directory, f"may-{role}", "--role", role, "-o", token)
        remote = (f"http://{first.config['api']}", "--token", token, "--topic", "t", "--after", "0", "-o", str(saved))
        for command, *more in ("certificate",), ("export", "--format", "ballots"):
            assert ("role" in cluster.run(command, *remote, *more, expect=expect)) == (role == "list")


def bad_partners_are_named() -> None:
    said = run("status")
    assert said.startswith("OK: all is well\n\nThis group labels cases in one jury.\n"), said
    assert "\n\njury t: 7 of 8 cases decided, at 1 in 20\n" in said, said
    for member in cluster.members:
        cast([member], {f"day{i}": "mule" if member.number == 2 else "legit" for i in range(DAY)})
    assert re.search(rf"\nm2 +{DAY + 8} +0 +{DAY}  WARNING", run("members"))
    said = run("status", "--check", expect=1)
    assert "m2 contradicted" in said and f"export {first.directory} --topic t --format ballots" in said, said
    assert "THIS MEMBER CONTRADICTS" in cluster.run("status", cluster.members[2].directory)
    ballots = [row[:4] for row in rows(run("export", "--topic", "t", "--format", "ballots"))]
    assert len(ballots) == len(set(map(tuple, ballots))) == 1 + 4 * (DAY + 8)
    assert ["hard", "m3", "", "0"] in ballots and ballots[-2] == [f"day{DAY - 1}", "m2", "mule", "90"]
    adopt(window=0.2, one_in=50)
    cast(cluster.members[:3], {"stricter": "legit"})
    cluster.wait_until(lambda: "m3 cast no ballot" in run("status"), "the silent one is named")


def a_table_spans_other_terms_and_members() -> None:
    roster.propose(cluster, cluster.members[:3], 0, change="remove", member="m3")
    cluster.members.pop().kill()
    cast(cluster.members, {"fewer": "legit"})
    assert table("0")["count"] == DAY + 10
    assert "1 case in 20 gets a wrong verdict, if no member lies" in verify("--one-in", "20")
    assert "weakest bound" in verify("--one-in", "50", expect=3)
    table(str(DAY + 8))
    assert [row[0] for row in rows(verify("--one-in", "50", "--format", "csv"))[1:]] == ["stricter", "fewer"]
    assert "107,m3,malicious,90" in run("export", "--topic", "t", "--format", "ballots")


with Cluster(4) as cluster:
    first, saved = cluster.members[0], Path(cluster.directory, "saved.cert")
    adopt(kind="jury", one_in=20, hypotheses=["legit", "malicious", "mule"], window=3600)
    subjects_are_exact()
    other_outputs_have_no_probability()
    a_table_has_every_case()
    a_changed_table_is_refused()
    a_gap_shows()
    a_token_for_lists_sees_no_table()
    bad_partners_are_named()
    a_table_spans_other_terms_and_members()
