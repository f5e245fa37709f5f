"""Ballots that an early jury takes after its verdicts reach its tables, and whatever lacks them says so."""

import csv
import json
from pathlib import Path
from typing import Any

from cluster import Cluster, Member

CASES = 2500


def cast(member: Member, vote: str, cases: range) -> None:
    member.tell_lines(
        [{"topic": "quick", "subject": f"c{i}", "vote": vote, "odds": 1000 + i} for i in cases], ack="final"
    )


def verify(*options: str, expect: int = 0) -> str:
    return group.run("verify", str(saved), "--genesis", f"{last.directory}/genesis.json", *options, expect=expect)


def table(*options: str) -> dict[str, Any]:
    group.run("certificate", last.directory, "--topic", "quick", "--ballots", *options, "-o", str(saved))
    return json.loads(verify("--json", *["--allow-partial"] * ("--limit" in options)))


def late_ballots(verified: dict[str, Any]) -> int:
    ballots = {case["subject"]: case["jurors"][3] for case in verified["cases"] if case["jurors"][3]["cast"]}
    assert all((one["vote"], one["odds"]) == ("b", 1000 + int(subject[1:])) for subject, one in ballots.items())
    return len(ballots)


def exported() -> int:
    text = group.run("export", last.directory, "--topic", "quick", "--format", "ballots")
    return sum("m3" in row and "b" in row for row in csv.reader(text.splitlines()))


with Cluster(4) as group:
    *first, last = group.members
    saved = Path(last.directory).parent / "day.cert"
    for one in first:
        group.run(
            "topic", "propose", one.directory, "quick", "--kind=jury", "--hypotheses=a,b", "--one-in=20", "--early"
        )
    group.settle()
    for one in first:
        cast(one, "a", range(CASES))
    cast(last, "b", range(CASES - 1, 0, -2))
    half = table()
    assert late_ballots(half) == half["may_lack_ballots"] == exported() == CASES // 2
    assert "it may lack ballots" in verify()

    cast(last, "b", range(0, CASES, 2))
    middle = table("--after", "700", "--limit", "900")
    assert (late_ballots(middle), middle["may_lack_ballots"]) == (900, 0)
    whole = table()
    assert (late_ballots(whole), whole["may_lack_ballots"], exported()) == (CASES, 0, CASES)

    text = saved.read_text()
    _, *boxes = (line for line in text.splitlines(keepends=True) if line.startswith("later "))
    for box in boxes[1], boxes[-1]:
        for other in "", box[:200] + "AB"[box[200] == "A"] + box[201:]:
            saved.write_text(text.replace(box, other))
            verify(expect=1)
    saved.write_text(text.replace("".join(boxes), ""))
    assert json.loads(verify("--json"))["may_lack_ballots"] == CASES
    truth = saved.with_name("truth.csv")
    truth.write_text("subject,truth\n" + "".join(f"c{i},a\n" for i in range(CASES)))
    said = group.run(
        "fit", str(saved), "--genesis", f"{last.directory}/genesis.json", "--answers", str(truth), "--json"
    )
    assert "may lack ballots" in said
