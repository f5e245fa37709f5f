"""A jury as its operators meet it: with tokens for it alone, while it stalls, and when it ends."""

import json
import subprocess
from pathlib import Path

from cluster import Cluster, Member


def say(cluster: Cluster, *words: object, expect: int = 0) -> str:
    command = [cluster.binary, *map(str, words)]
    done = subprocess.run(command, cwd=cluster.directory, capture_output=True, text=True, check=False)
    assert done.returncode == expect, done
    return done.stdout + done.stderr


def limited(member: Member, role: str = "write") -> list[str]:
    return ["--url", f"http://{member.config['api']}", "--token", f"{role}{member.number}", "--topic", "pay"]


def adopt(cluster: Cluster) -> None:
    terms = ["--kind", "jury", "--hypotheses", "legit,fraud,mule", "--one-in", 5, "--window", "300ms"]
    for member in cluster.members[:3]:
        say(cluster, "topic", "propose", member.directory, "pay", *terms)
    cluster.settle()
    assert member.get("/v1/topics/pay")["terms"]["window"] == 0.3


def cast(member: Member, *cases: str, expect: int = 0) -> str:
    """The model does not know the third class."""
    work = Path(member.cluster.directory)
    known = (f"k{i},0.9,0.1,0,legit\nl{i},0.1,0.9,0,fraud\n" for i in range(50))
    (work / "known.csv").write_text("id,legit,fraud,mule,truth\n" + "".join(known) + "m,0.6,0.4,0,mule\n")
    (work / "new.csv").write_text("id,legit,fraud,mule\n" + "".join(f"{case},0.1,0.9,0\n" for case in cases))
    return say(member.cluster, "import", *limited(member), "new.csv", "--known", "known.csv", expect=expect)


def troubles(member: Member) -> dict[str, str]:
    """The command, the page's route and the metrics must agree."""
    health = member.get("/v1/health")
    check = ["status", "--url", f"http://{member.config['api']}", "--check", "--json"]
    assert json.loads(say(member.cluster, *check, expect=int(health["verdict"] != "ok"))) == health
    found = {one["cause"]: one["detail"] for one in health["troubles"]}
    lines = member.get("/metrics").decode().splitlines()
    assert sorted(line.split('"')[1] for line in lines if line.startswith("credimus_cause{")) == sorted(found)
    return found


def jury(member: Member) -> dict[str, int]:
    return member.get("/v1/juries")["juries"][0]


def a_stall_is_named_everywhere(cluster: Cluster) -> None:
    first = cluster.members[0]
    assert not troubles(first)
    for member in cluster.members[:2]:
        cast(member, "a", "b")
    cluster.wait_until(lambda: jury(first)["stalled"] == 2, "the cases stall")
    assert troubles(first)["jury_stalled"].endswith("lacked a quorum for over a window; waiting for: m2, m3")
    assert b'credimus_jury_cases{topic="pay",state="stalled"} 2' in first.get("/metrics")
    said = say(cluster, "members", first.directory)
    assert "2 pending (2 of them stalled), 0 lapsed" in said and said.count("awaited in 2") == 2, said
    for case in "ab":
        say(cluster, "vote", *limited(cluster.members[2]), case, "legit=0.1,fraud=0.9,mule=0", "--known", "known.csv")
    cluster.wait_until(lambda: jury(first)["sealed"] == 2, "they are sealed")
    assert list(troubles(first)) == ["juror_silent"]


def a_limited_reader_gets_verdicts(cluster: Cluster) -> None:
    reader, demands = limited(cluster.members[0], "read"), ["--genesis", cluster.genesis, "--one-in", 5]
    say(cluster, "gate", *reader, "a", "--expect", "fraud", *demands)
    assert "decided: fraud" in say(cluster, "gate", *reader, "a", "--any", *demands)
    say(cluster, "gate", *reader, "a", "--any", "--expect", "fraud", *demands, expect=2)
    for what in (["a"], ["--after", "0"]):
        say(cluster, "certificate", *reader, *what, "-o", "got.cert")
        say(cluster, "verify", "got.cert", *demands)
    assert "for some topics" in say(cluster, "status", *reader[:4], "--check", expect=3)


def checked_cases_are_known_answers(member: Member) -> None:
    """The verdicts in the table contradict the model, and must not count."""

    def odds(known: str, *more: str, expect: int = 0) -> str:
        files = "new.csv", "--known", known, "--keep-earlier", *more
        return say(member.cluster, "import", *limited(member), *files, "--dry-run", expect=expect)

    rows = [(f"y{i}", f"{i / 200},{1 - i / 200},0", "fraud" if i % 9 else "legit") for i in range(90)]
    table = [f"{case},checked,{truth},,4" for case, _, truth in rows[:60]]
    for name, lines in {
        "scores": ["id,legit,fraud,mule", *(",".join(row[:2]) for row in rows)],
        "joined": ["id,legit,fraud,mule,truth", *map(",".join, rows[:60])],
        "table": ["subject,status,outcome,one_in,ballots", *table[::-1], "y70,decided,legit,50,4"],
        "named": ["id,final", *(",".join(row[::2]) for row in rows[:60])],
        "other": ["id,truth", "z1,legit", "z2,fraud"],
    }.items():
        Path(member.cluster.directory, f"{name}.csv").write_text("\n".join(lines) + "\n")
    expected = [line for line in odds("joined.csv").splitlines() if '"odds"' in line or "60 known answers," in line]
    for answers in ["table.csv"], ["named.csv", "--column", "truth=final"]:
        said = odds("scores.csv", "--answers", *answers)
        assert len(expected) == 3 and all(line in said for line in expected), (expected, said)
    assert "that same batch" in odds("scores.csv", "--answers", "other.csv", expect=1)
    vote = "vote", *limited(member), "v", "legit=0.1,fraud=0.9,mule=0", "--answers", "table.csv"
    say(member.cluster, *vote, expect=2)
    say(member.cluster, *vote, "--known", "scores.csv")


def a_jury_that_decides_nothing_is_not_well(cluster: Cluster) -> None:
    first = cluster.members[0]

    def is_alone() -> bool:
        cast(first, f"lone{first.status()['height']}")
        return "juror_alone" in str(first.get("/v1/health"))

    cluster.wait_until(is_alone, "it notices that it votes alone")
    assert "juror_alone" in troubles(first) and "juror_alone" not in troubles(cluster.members[1])
    for member in cluster.members[:3]:
        say(cluster, "topic", "propose", member.directory, "pay", "--early", "--deadline", "1s", "--window", "1h")
    cluster.settle()
    for pair in cluster.members[:2], cluster.members[2:]:
        for member in pair:
            cast(member, "x", "y", "z")
        cluster.wait_until(lambda: jury(first)["inquorate"] == 3, "the deadline passes")
    cluster.settle()
    assert troubles(first) == {
        "jury_inquorate": "jury pay: 3 cases have ended without a quorum; no ballot in time from: m2, m3"
    }, troubles(first)
    assert "ended without a quorum: 3" in say(cluster, "members", first.directory)
    assert "undecided" in say(cluster, "gate", *limited(first), "x", "--any", "--genesis", cluster.genesis, expect=3)


def an_end_says_what_is_lost(cluster: Cluster) -> None:
    first, second, third = cluster.members[:3]
    for member in (first, second):
        assert "its tables and its ballots" in say(cluster, "topic", "end", member.directory, "pay")
    cluster.settle()
    proposal = third.get("/v1/topics")["proposals"][0]["proposal"]
    assert "its tables and its ballots" in say(cluster, "topic", "vote", third.directory, "pay", proposal)
    cluster.settle()
    adopt(cluster)
    assert "an ended jury" in cast(first, "a", "b", expect=1)
    assert "an ended jury" in cast(first, "a", "c")
    for member in (first, second, third):
        say(cluster, "topic", "propose", member.directory, "spam")
    said = say(cluster, "topic", "end", third.directory, "spam")
    assert "its 0 entries" in said and "ballots" not in said, said


with Cluster(4) as group:
    adopt(group)
    for one in group.members:
        for name in ("read", "write"):
            scope = ["--role", name, "--topics", "pay"]
            say(group, "token", "add", one.directory, name, *scope, "-o", f"{name}{one.number}")
    a_stall_is_named_everywhere(group)
    a_limited_reader_gets_verdicts(group)
    assert "an ended jury" not in cast(group.members[0], "a", "b")
    checked_cases_are_known_answers(group.members[0])
    a_jury_that_decides_nothing_is_not_well(group)
    an_end_says_what_is_lost(group)
