"""Seven real members replay streams of sensors through the C client, with answers after every 100 questions: as they
are, and with two loud liars. They must keep the bound, get nine tenths of the right verdicts that a model of the rule
in floating point gets, and agree with `backtest` on every question.

usage: test_streams.py TOPIC_DRIVER extract|full

`full` needs STREAMS, a folder with office.csv.xz and turbofan.csv.xz. Their columns are subject, truth, and
MEMBER:HYPOTHESIS with a log-likelihood each.
"""

import csv
import lzma
import os
import sys
from collections.abc import Iterable
from pathlib import Path
from typing import NamedTuple

import skips
from cluster import Cluster
from topic_calls import LOCAL, adopt

ONE_IN, BATCH, LIARS = 20, 100, 2
SENSORS = Path(__file__).resolve().parents[2] / "examples" / "sensors"
# The model's share of right verdicts, averaged over the truths: without liars, and with them.
MODEL = {"extract": (0.23, 0.10), "office": (0.67, 0.54), "turbofan": (0.73, 0.70)}

Reports = list[list[float]]  # on one question: by member, by hypothesis


class Stream(NamedTuple):
    hypotheses: list[str]
    questions: list[Reports]
    truths: list[str]


def extract() -> Stream:
    names = "truth", "temp", "humidity", "light", "co2", "ratio", "tempco2", "lighthum"
    truths, *members = ([*csv.reader((SENSORS / f"{name}.csv").read_text().splitlines())][1:] for name in names)
    questions = [[[*map(float, row[1:])] for row in rows] for rows in zip(*members, strict=True)]
    return Stream(["empty", "occupied"], questions, [row[1] for row in truths])


def full(name: str) -> Stream:
    with lzma.open(Path(os.environ["STREAMS"]) / f"{name}.csv.xz", "rt") as file:
        head, *rows = csv.reader(file)
    hypotheses = [*dict.fromkeys(column.split(":")[1] for column in head[2:])]
    width = len(hypotheses)
    questions = [[[*map(float, row[at : at + width])] for at in range(2, len(head), width)] for row in rows]
    return Stream(hypotheses, questions, [row[1] for row in rows])


def with_liars(stream: Stream) -> Stream:
    """The last members always back the wrong hypothesis that tempts the others most."""

    def lied(reports: Reports, truth: str) -> Reports:
        honest, every = reports[:-LIARS], range(len(stream.hypotheses))
        said = max((h for h in every if stream.hypotheses[h] != truth), key=lambda h: sum(it[h] for it in honest))
        return honest + [[0.0 if h == said else -50.0 for h in every]] * LIARS

    return stream._replace(questions=[*map(lied, stream.questions, stream.truths)])


def replay(cluster: Cluster, topic: str, stream: Stream) -> dict[str, str]:
    """Each subject's outcome, which is empty without a verdict."""
    members = adopt(cluster, topic, kind="question", hypotheses=stream.hypotheses, one_in=ONE_IN, checker="m0")
    outcomes, position = {}, ""
    for first in range(0, len(stream.truths), BATCH):
        batch = range(first, min(first + BATCH, len(stream.truths)))
        for m, calls in enumerate(members):
            sent = calls.report(stream.hypotheses, ([f"q{i}", *stream.questions[i][m]] for i in batch), LOCAL)
            assert (sent.code, sent.counts) == (0, {"accepted": len(batch)}), sent
        results = members[0].results(position, len(batch))
        outcomes |= {subject: outcome for subject, outcome, *_ in results}
        position = results[-1][-1]
        answered = members[0].answer([f"q{i}", stream.truths[i]] for i in batch)
        assert (answered.code, answered.counts["accepted"]) == (0, len(batch)), answered
    return outcomes


def backtest(cluster: Cluster, stream: Stream) -> dict[str, str]:
    def written(name: str, head: list[str], rows: Iterable[list[object]]) -> str:
        with (path := Path(cluster.directory) / f"{name}.csv").open("w", newline="") as file:
            csv.writer(file).writerows([["subject", *head], *([f"q{i}", *row] for i, row in enumerate(rows))])
        return str(path)

    head, out = [f"loglik_{it}" for it in stream.hypotheses], Path(cluster.directory) / "verdicts.csv"
    files = [written(f"sensor{m}", head, rows) for m, rows in enumerate(zip(*stream.questions, strict=True))]
    answers = written("truth", ["truth"], ([it] for it in stream.truths))
    cluster.run(
        "backtest", *files, "--answers", answers, "--one-in", f"{ONE_IN}", "--answer-every", f"{BATCH}", "-o", out
    )
    return {row["subject"]: row["outcome"] for row in csv.DictReader(out.read_text().splitlines())}


def check(cluster: Cluster, topic: str, stream: Stream, model: float) -> None:
    outcomes = replay(cluster, topic, stream)
    by_truth = {h: [outcomes[f"q{i}"] for i, it in enumerate(stream.truths) if it == h] for h in stream.hypotheses}
    right = sum(said.count(h) / len(said) for h, said in by_truth.items()) / len(by_truth)
    worst = max(sum(it not in ("", h) for it in said) / len(said) for h, said in by_truth.items())
    print(f"{topic}: {right:.1%} right (model {model:.0%}), at worst {worst:.1%} wrong", flush=True)
    assert right >= 0.9 * model and worst <= 1 / ONE_IN
    assert backtest(cluster, stream) == outcomes, "backtest gives other verdicts"


if sys.argv[2] == "full":
    skips.require(skips.unset("STREAMS"))
with Cluster(7) as group:
    for name in ["office", "turbofan"] if sys.argv[2] == "full" else ["extract"]:
        readings = extract() if name == "extract" else full(name)
        check(group, name, readings, MODEL[name][0])
        check(group, f"{name}-with-liars", with_liars(readings), MODEL[name][1])
