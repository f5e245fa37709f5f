"""Seven members judge a bank's real cases in their order of time, with a spot check of each batch. They cast their
odds despite the drift, so the immediate verdicts break their bound, and everybody hears of it; the signed tables keep
theirs, also if two members lie. It prints the figures of the evaluation.

PREDICTIONS is a folder with bank-in-time.csv, which has the columns subject, truth and MEMBER:CLASS.
"""

import csv
import json
import os
from collections import Counter
from collections.abc import Iterable
from pathlib import Path

import skips
from cluster import Cluster

MEMBERS, KNOWN, BATCHES, SAMPLE, ONE_IN, DRAWS = 7, 1000, 6, 200, 20, 20
Rows = list[list[str]]


def write(path: Path, rows: Iterable[list[str]]) -> str:
    with path.open("w", newline="") as file:
        csv.writer(file).writerows(rows)
    return str(path)


def scores(row: list[str], member: int, *, lies: bool) -> list[str]:
    """A liar swaps the classes, and stays as sure as it was."""
    return row[2 + 2 * member : 4 + 2 * member][:: -1 if lies else 1]


def tally(table: str, truth: dict[str, str]) -> Counter[str]:
    rest = [row for row in csv.DictReader(table.splitlines()) if row["status"] != "checked"]
    wrong = [row["outcome"] != truth[row["subject"]] for row in rest if row["status"] == "decided"]
    return Counter(cases=len(rest), decided=len(wrong), wrong=sum(wrong))


def run(group: Cluster, topic: str, rows: Rows, liars: int) -> None:
    folder, checker, reader = Path(group.directory), group.members[0].directory, group.members[1].directory
    known, later, truth = rows[:KNOWN], rows[KNOWN:], {row[0]: row[1] for row in rows}
    answers = write(folder / "truth.csv", [["id", "truth"], *map(list, truth.items())])
    jury, trust = ("--topic", topic), ("--genesis", group.genesis, "--one-in", str(ONE_IN))
    for member in group.members[:6]:
        group.run(
            "topic",
            "propose",
            member.directory,
            topic,
            "--kind=jury",
            "--hypotheses=no,yes",
            *trust[2:],
            "--checkers=m0",
        )
    group.settle()
    totals = {name: Counter[str]() for name in ("signed", "on files", "immediate")}
    position, findings, saved = "0", [], str(folder / "check.cert")
    for number in range(BATCHES):
        batch, files = later[number * len(later) // BATCHES : (number + 1) * len(later) // BATCHES], []
        for m, member in enumerate(group.members):
            own = [["id", "no", "yes", "truth"], *([row[0], *scores(row, m, lies=False), row[1]] for row in known)]
            today = [["id", "no", "yes"], *([row[0], *scores(row, m, lies=m >= MEMBERS - liars)] for row in batch)]
            files.append(write(folder / f"m{m}.csv", today))
            options = "--known", write(folder / "known.csv", own), "--despite-drift", "--ack=final"
            group.run("import", member.directory, files[-1], *jury, *options)
        group.settle()
        draw = ("--draw", str(SAMPLE), "--answers", answers)
        group.run("spot-check", checker, *jury, *draw)
        group.run("certificate", reader, *jury, "--spot-check", "last", "--ballots", "-o", saved)
        verify = ("verify", saved, *trust, *jury, "--spot-check", "--after", position)
        totals["signed"] += tally(group.run(*verify, "--format", "csv"), truth)
        check = json.loads(group.run(*verify, "--json"))["spot_check"]
        position = check["position"]
        findings.append(check["immediate"]["finding"])
        for seed in range(DRAWS):
            totals["on files"] += tally(group.run("spot-check", *files, *draw, "--seed", str(seed)), truth)

        group.settle()
        is_kept = findings[-1] == "kept"
        assert ("BOUND IS BROKEN" in json.dumps(group.members[1].get("/v1/health"))) != is_kept, findings
        group.run("certificate", reader, *jury, "--after", str(number * len(later) // BATCHES), "-o", saved)
        group.run("verify", saved, *trust, *jury, expect=3 if findings[-1] == "broken" else 0)
        table = group.run("verify", saved, *trust, *jury, "--allow-broken-bound", "--format", "csv")
        totals["immediate"] += tally(table, truth)
        case = next(row["subject"] for row in csv.DictReader(table.splitlines()) if row["status"] == "decided")
        group.run("gate", reader, case, *jury, *trust, "--any", "--checked-within", "1h", expect=0 if is_kept else 3)

    print(f"{liars} liars: the immediate verdicts' bound was {', '.join(findings)}")
    print("  weights in the last check:", *(f"{one['weight']:.2f}" for one in check["members"]))
    for name, total in totals.items():
        print(f"  {name}: {total['decided'] / total['cases']:.1%} decided, {total['wrong'] / total['cases']:.1%} wrong")
    assert findings[-1] == "broken" and "bound is broken" in group.run("status", reader, "--check", expect=1).lower()
    # Six fair samples exceed twice the bound in under one run of 100,000.
    assert totals["signed"]["wrong"] < 2 * totals["signed"]["cases"] / ONE_IN < totals["signed"]["decided"] / 4


def main() -> None:
    skips.require(skips.unset("PREDICTIONS"))
    with Path(os.environ["PREDICTIONS"], "bank-in-time.csv").open(newline="") as file:
        _, *rows = csv.reader(file)
    for liars in 0, 2:
        with Cluster(MEMBERS) as group:
            run(group, "bank", rows, liars)


main()
