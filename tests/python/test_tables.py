"""The order of rows, columns, files and hypotheses, and the spelling of a table, change no verdict.

usage: test_tables.py [SEED]
"""

import csv
import math
import os
import random
import subprocess
import sys
import tempfile
from collections.abc import Callable
from pathlib import Path

import pandas as pd
import polars as pl

Scores = dict[str, float]
Row = dict[str, object]

CLASSES = ("pass,fail", "legit,fraud", "0,1", "cat,dog,sea lion", "0,1,2,3", "1,2,3")
HEADINGS = ("{}", "prob_{}", "p({})", ".pred_{}", "{}_proba", "svm:{}")
SEED = int(sys.argv[1]) if len(sys.argv) > 1 else 1
chance = random.Random(SEED)


def shuffled(names: list[str]) -> list[str]:
    return chance.sample(names, len(names))


def likeliest(scores: Scores) -> str:
    return max(scores, key=scores.__getitem__)


def predict(classes: list[str], favourite: str) -> Scores:
    """Some predictions are exactly 1 and 0."""
    doubt = chance.choice((0, 0.01, 0.5, 0.9))
    weights = {name: 1 if name == favourite else doubt * chance.random() for name in classes}
    return {name: weight / sum(weights.values()) for name, weight in weights.items()}


def draw_spelling(classes: list[str], *, is_json: bool, names_all: bool) -> Callable[[Scores], Row]:
    head = chance.choice(HEADINGS).format
    label = chance.choice(("label", "prediction", "y_pred", "vote"))
    sure = chance.choice(("score", "probability", "confidence"))
    one, order = chance.choice(classes), shuffled(classes)
    spell: Callable[[str], object] = chance.choice((int, float)) if one.isdigit() else str
    spellings: list[Callable[[Scores], Row]] = [
        lambda s: {head(name): s[name] for name in s},
        lambda s: {head(name): 100 * s[name] for name in s},
        lambda s: {head(name): f"{s[name]:.1%}" for name in s},
        lambda s: {head(name): math.log(s[name]) if s[name] else -700.0 if is_json else -math.inf for name in s},
        lambda s: {"predicted": spell(likeliest(s)), **{head(name): s[name] for name in s}},
    ]
    if not names_all:
        spellings += [
            lambda s: {label: spell(likeliest(s))},
            lambda s: {label: spell(likeliest(s)), sure: max(s.values())},
        ]
        spellings += [lambda s: {head(one): s[one]}] * 2 * (len(classes) == 2 and head(one) != "0")
        spellings += [
            lambda s: {"labels": order, "scores": [s[name] for name in order]},
            lambda s: {"probs": s},
        ] * is_json
    return chance.choice(spellings)


def write(path: Path, model: dict[str, Scores], classes: list[str], *, names_all: bool) -> str:
    is_json = chance.random() < 0.3
    spelling = draw_spelling(classes, is_json=is_json, names_all=names_all)
    key = chance.choice(("id", "ImageId", "filename", "subject"))
    rows = [{key: subject, **spelling(model[subject])} for subject in shuffled(list(model))]
    columns = shuffled(list(rows[0]))
    ours, theirs = pd.DataFrame(rows)[columns], pl.DataFrame(rows).select(columns)
    writers: list[Callable[[], str]] = [
        lambda: ours.to_json(orient="records", lines=True),
        theirs.write_ndjson,
        theirs.write_json,
        ours.to_csv,
        ours.set_index(key).rename_axis(None).to_csv,
        lambda: "\ufeffPredictions of March\n\n" + ours.to_csv(index=False, sep=";", decimal=","),
        lambda: ours.to_csv(index=False, quoting=csv.QUOTE_NONNUMERIC, lineterminator="\r\n"),
        theirs.with_row_index().write_csv,
        lambda: theirs.write_csv(separator="\t"),
    ]
    path.write_text(chance.choice(writers[:3] if is_json else writers[3:])(), encoding="utf-8")
    return str(path)


def combine(files: list[str], *options: str) -> dict[str, dict[str, str]]:
    done = subprocess.run(
        [os.environ["CREDIMUS"], "combine", *files, *options], capture_output=True, text=True, check=False
    )
    assert done.returncode == 0, (options, done.stderr, [Path(file).read_bytes()[:200] for file in files])
    return {row["subject"]: row for row in csv.DictReader(done.stdout.splitlines())}


def try_spellings(folder: Path, classes: list[str]) -> None:
    truths = {str(100 + i): chance.choice(classes) for i in range(20)}
    models = [
        {subject: predict(classes, chance.choice([truth] * 5 + classes)) for subject, truth in truths.items()}
        for _ in range(4)
    ]
    votes = [f"{subject},{i},{likeliest(model[subject])}\n" for i, model in enumerate(models) for subject in model]
    (folder / "votes").write_text("subject,judge,vote\n" + "".join(votes))
    wanted = combine([str(folder / "votes")], "--hypotheses", ",".join(classes))
    assert any(row["outcome"] for row in wanted.values())
    for is_told in (True, False) * 5:
        files = [write(folder / f"m{i}", m, classes, names_all=i == 0 and not is_told) for i, m in enumerate(models)]
        options = ("--hypotheses", ",".join(shuffled(classes))) if is_told else ()
        assert combine(shuffled(files), *options) == wanted, (
            options,
            [Path(file).read_bytes()[:200] for file in files],
        )


print("seed", SEED, flush=True)
with tempfile.TemporaryDirectory() as scratch:
    for each in CLASSES:
        try_spellings(Path(scratch), each.split(","))
