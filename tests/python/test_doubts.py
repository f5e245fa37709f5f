"""One table of inputs goes to `combine` and to Python. Both must have the same doubts and the same verdicts."""

import io
import os
import re
import subprocess
import tempfile
import unittest
import warnings
from collections.abc import Callable
from pathlib import Path
from typing import Any, NamedTuple

import numpy as np
import pandas as pd
import pyarrow as pa
import pyarrow.parquet
from numpy.lib.recfunctions import structured_to_unstructured

from credimus import Calibration, SpotCheck, combine, decide

PETS = ["cat", "dog", "fox"]
COMMANDS_WORDS = {
    "few_known": r"too few known answers: \S+ has \d",
    "unknown_class": 'has none that is "(.*?)"',
    "short_class": 'known answers are "(.*?)"',
    "rare_class": '"(.*?)" is rare',
    "neglected_class": '"(.*?)" is hardly ever',
    "no_mistake": "not a single mistake",
    "chance": "no better than chance",
    "surer": "is surer of",
    "less_sure": "is less sure of",
    "other_answers": r"says (\w+) in \d",
}


class Input(NamedTuple):
    doubts: set[str]
    known: tuple[int, ...] = (100, 100, 100)  # by class
    new: tuple[int, ...] | None = None
    skills: tuple[float, float] = (2, 2)  # on known cases and on new ones
    spell: Callable[[pd.DataFrame], pd.DataFrame] = lambda shares: shares
    options: str = ""
    arguments: dict[str, Any] = {}


def as_labels(shares: pd.DataFrame) -> pd.DataFrame:
    return pd.DataFrame({"label": shares.idxmax(axis=1), "confidence": shares.max(axis=1)})


def as_logit(shares: pd.DataFrame) -> pd.DataFrame:
    return np.log(shares.dog / shares.cat).to_frame("dog")


BY_CLASS = {"options": "--by-class", "arguments": {"by_class": True}}
RARE = {"known": (950, 50), "skills": (0.8, 0.8)}
RATES = {"options": "--base-rates dog=0.05", "arguments": {"base_rates": {"dog": 0.05}}}
INPUTS = {
    "sound": Input(set()),
    "drift to doubt": Input({"less_sure"}, skills=(3, 0), options="--despite-drift"),
    "drift to certainty": Input({"surer"}, skills=(1, 6), options="--despite-drift"),
    "drift of the classes": Input({"other_answers fox"}, new=(20, 20, 260), skills=(3, 3), options="--despite-drift"),
    "too few": Input({"few_known"}, (9, 9, 9), skills=(1, 1)),
    "just enough, without a mistake": Input({"no_mistake"}, (10, 10, 9), skills=(9, 9)),
    "swapped columns": Input({"chance"}, spell=lambda it: it.set_axis([*PETS[1:], PETS[0]], axis=1)),
    "one class has none": Input({"unknown_class fox"}, (100, 100, 0), **BY_CLASS),
    "one class has ten": Input({"short_class fox"}, (100, 100, 10), **BY_CLASS),
    "two have ten": Input({"short_class dog", "short_class fox"}, (100, 10, 10), **BY_CLASS),
    "a rare class": Input({"rare_class dog", "neglected_class dog"}, **RARE),
    "its base rate": Input({"rare_class dog"}, **RARE, **RATES),
    "its base rate, in logarithms": Input({"rare_class dog"}, spell=np.log, **RARE, **RATES),
    "its base rate, with labels": Input({"rare_class dog"}, spell=as_labels, **RARE, **RATES),
    "percentages": Input(set(), spell=lambda it: 100 * it),
    "logits": Input(set(), spell=lambda it: np.log(it) + 3, options="--scores logits", arguments={"scale": "logits"}),
    "marked columns": Input(set(), spell=lambda it: it.add_prefix("prob_").iloc[:, ::-1]),
    "one column": Input(set(), (150, 150), spell=lambda it: it[["cat"]].add_prefix("p_")),
    "one logit": Input(set(), (150, 150), spell=as_logit, options="--scores logits", arguments={"scale": "logits"}),
    "a log-probability": Input(
        set(), spell=lambda it: as_labels(np.log(it)), options="--scores logarithms", arguments={"scale": "logarithms"}
    ),
}


def tables_of(case: Input) -> tuple[list[pd.DataFrame], pd.Series]:
    """Four models' true posteriors. The seed is fixed, since another draw could rightly raise other doubts."""
    chance, classes, known = np.random.default_rng(1), PETS[: len(case.known)], sum(case.known)
    truth = np.concatenate([np.repeat(range(len(classes)), it) for it in (case.known, case.new or case.known)])
    means = np.eye(len(classes))[truth] * np.where(np.arange(len(truth)) < known, *case.skills)[:, None]
    odds = (np.exp(case.skills[0] * chance.normal(means)) * np.add(case.known, 1) for _ in range(4))
    frames = [case.spell(pd.DataFrame(it / it.sum(1, keepdims=True), columns=classes)) for it in odds]
    return frames, pd.Series(np.take(classes, truth[:known]), name="truth")


def by_command(case: Input) -> tuple[set[str], str]:
    frames, truth = tables_of(case)
    files = ["truth.csv", *(f"m{m}.csv" for m in range(len(frames)))]
    line = f"combine --one-in 20 --hypotheses {','.join(PETS[: len(case.known)])} {case.options} --answers"
    with tempfile.TemporaryDirectory() as folder:
        for table, file in zip([truth, *frames], files, strict=True):
            table.to_csv(f"{folder}/{file}", index_label="id")
        command = [Path(os.environ["CREDIMUS"]).resolve(), *line.split(), *files]
        done = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
    assert done.returncode == 0 or re.search("too few|so nothing was decided", done.stderr), done.stderr
    found = ((code, *it.groups()) for code, words in COMMANDS_WORDS.items() for it in re.finditer(words, done.stderr))
    return set(map(" ".join, found)), done.stdout


def by_python(case: Input) -> tuple[set[str], str]:
    def said(frame: pd.DataFrame) -> dict[str, Any]:
        return {"scores": frame.label, "confidence": frame.confidence} if "label" in frame else {"scores": frame}

    (frames, truth), known, table = tables_of(case), sum(case.known), io.StringIO()
    terms = {"truth": truth, "hypotheses": PETS[: len(case.known)], **case.arguments}
    with warnings.catch_warnings(record=True) as caught:
        warnings.simplefilter("always")
        records = [Calibration(**said(frame[:known]), **terms) for frame in frames]
        ballots = [
            record.ballots(**said(frame[known:]), despite_drift="--despite-drift" in case.options)
            for record, frame in zip(records, frames, strict=True)
        ]
        if not (is_refused := ballots[0].calibration.shortfall(4, 20)):
            pd.DataFrame(combine(ballots, 20, subjects=frames[0].index[known:])).to_csv(table, index=False)
    doubts = ballots[0].calibration.doubts(4, 20) if is_refused else [it.message for it in caught]
    return {
        f"{it.code} {it.answer}" if it.answer and "sure" not in it.code else it.code for it in doubts
    }, table.getvalue()


class OneJudgement(unittest.TestCase):
    def test_the_command_and_python_agree(self) -> None:
        for name, case in INPUTS.items():
            with self.subTest(name):
                (theirs, their_table), (ours, our_table) = by_command(case), by_python(case)
                self.assertEqual((theirs, ours), (case.doubts, case.doubts))
                if name not in ("one class has none", "two have ten"):  # Each keeps the refusal that it had.
                    self.assertEqual(their_table, our_table)

    def test_both_refuse_drift(self) -> None:
        case = Input({"surer"}, skills=(1, 6))
        self.assertEqual(by_command(case), (case.doubts, ""))
        self.assertRaisesRegex(ValueError, "nothing was decided.*despite_drift=True", by_python, case)
        (frame, *_), truth = tables_of(case)
        with self.assertWarnsRegex(UserWarning, "is surer"):
            ballots = Calibration(frame[:300], truth).ballots(frame[300:])
        self.assertEqual((set(ballots.odds), ballots.drift.code), ({1}, "surer"))

    def test_arrow_and_records_are_read_by_their_names(self) -> None:
        (frame, *_), truth = tables_of(Input(set()))
        wanted, turned = list(Calibration(frame[:300], truth).ballots(frame)), frame[PETS[::-1]]
        table = pyarrow.parquet.read_table(pa.BufferReader(turned.to_parquet(index=True)))
        records = turned.to_records(index=False)
        for scores in table, table.to_batches()[0], records, list(records), np.rec.fromarrays(frame.to_numpy().T):
            self.assertEqual(list(Calibration(scores[:300], pa.chunked_array([truth]), PETS).ballots(scores)), wanted)
        self.assertEqual(SpotCheck([table, records]).draw(9, seed=1), SpotCheck([frame] * 2).draw(9, seed=1))
        self.assertEqual(decide(np.rec.fromrecords([(9, 0)], names="dog,cat"), PETS[:2]).outcome, "dog")

    def test_records_that_name_no_class_are_refused(self) -> None:
        (frame, *_), truth = tables_of(Input(set()))
        wanted = Calibration(frame[:300], truth).ballots(frame).odds
        records = np.rec.fromarrays(frame.to_numpy().T, names="x,y,z")
        self.assertRaisesRegex(ValueError, "structured_to_unstructured", Calibration, records[:300], truth, PETS)
        self.assertRaises(ValueError, Calibration, records[:300], list(map(PETS.index, truth)))
        plain = structured_to_unstructured(records)
        self.assertEqual(Calibration(plain[:300], truth, PETS).ballots(plain).odds, wanted)
        records.dtype.names = "dog", "y", "z"
        self.assertRaisesRegex(ValueError, "has 'y', 'z'", Calibration, records[:300], truth, PETS)

    def test_one_column_is_never_given_to_a_class_by_guessing(self) -> None:
        (frame, *_), truth = tables_of(Input(set(), (150, 150)))
        wanted, dog = Calibration(frame[:300], truth).ballots(frame), frame.dog.to_numpy()
        for answers, arguments in (truth, {"columns": ["dog"]}), (truth == "dog", {}), (1 * (truth == "dog"), {}):
            calibration = Calibration(dog[:300], answers, **arguments)
            self.assertEqual(
                (calibration.ballots(dog).answers, calibration.ballots(dog).odds), (wanted.answers, wanted.odds)
            )
            self.assertEqual(list(calibration.ballots([0.0, 1, None]).answers), [0, 1, -2])
        self.assertRaisesRegex(ValueError, "could be for either class", Calibration, dog[:300], truth)
        self.assertRaisesRegex(ValueError, "give scale=", Calibration, 100 * frame.dog[:300], truth)
        self.assertRaisesRegex(ValueError, "give scale=", Calibration, frame.dog[:300], truth, logarithms=True)
        self.assertRaisesRegex(ValueError, "were probabilities", calibration.ballots, 100 * dog)
        self.assertEqual(Calibration(frame.cat[:300].rename(False), truth == "dog").right, calibration.right)
        percent = Calibration(100 * frame.dog[:300], truth, scale="percentages")
        self.assertEqual(percent.ballots([0.9])[0].vote, "cat")
        self.assertRaisesRegex(ValueError, "were for 'dog'", percent.ballots, frame.cat)
        self.assertRaisesRegex(ValueError, "one model's table in a list", SpotCheck, frame)


unittest.main(argv=["doubts"])
