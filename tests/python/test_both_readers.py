"""Python and the command each have a reader. From one table they give one result, or one of them refuses or warns."""

import io
import subprocess
import tempfile
import unittest
import warnings
from collections.abc import Callable
from pathlib import Path
from typing import Any

import numpy as np
import pandas as pd

from blocklists import CREDIMUS
from credimus import Calibration, SpotCheck, combine

CHANCE = np.random.default_rng(1)
TRUTH = pd.Series(CHANCE.integers(2, size=400), pd.Index([f"c{i}" for i in range(400)], name="id"), name="truth")
SHARES = [(1 / (1 + np.exp(1.5 - 3 * TRUTH + CHANCE.normal(0, 1.4, 400)))).round(4) for _ in range(3)]
PETS, DIGITS = ("cat", "dog"), (0, 1)


def labels(p: pd.Series, *words: object) -> pd.Series:
    """A third word is for the least sure."""
    return p.map(lambda it: words[2] if words[2:] and abs(it - 0.5) < 0.15 else words[int(it > 0.5)])


# A member's columns by its probability of the second class, the answers' classes, and whether both must read it alike.
Columns = Callable[[Any], dict[str, Any]]


def headed(form: str) -> Columns:
    return lambda p: {form.format("dog"): p, form.format("cat"): 1 - p}


TABLES: dict[str, tuple[Columns, tuple[object, object], bool]] = {
    "probabilities": (lambda p: {"cat": 1 - p, "dog": p}, PETS, True),
    "marked, in another order": (lambda p: {"prob_dog": p, "prob_cat": 1 - p}, PETS, True),
    **{
        form: (headed(form), PETS, True)
        for form in ("softmax_{}", "{}_softmax", "predict_proba_{}", "pred_prob_{}", "prob-{}", "P(y={})")
    },
    "log-likelihoods": (lambda p: {"loglik_cat": np.log(1 - p), "loglik_dog": np.log(p)}, PETS, True),
    "percentages": (lambda p: {"cat": 100 - 100 * p, "dog": 100 * p}, PETS, True),
    "logarithms": (lambda p: {"cat": np.log(1 - p), "dog": np.log(p)}, PETS, True),
    "numbered classes": (lambda p: {"LABEL_0": 1 - p, "LABEL_1": p}, DIGITS, True),
    "a lone probability": (lambda p: {"probability": p}, DIGITS, True),
    "a lone prob_0": (lambda p: {"prob_0": 1 - p}, DIGITS, True),
    "labels": (lambda p: {"label": labels(p, *PETS)}, PETS, True),
    "digits": (lambda p: {"label": labels(p, *DIGITS)}, DIGITS, True),
    "answers from a spreadsheet": (lambda p: {"label": labels(p, *DIGITS)}, ("FALSE", "TRUE"), True),
    "answers in capitals": (lambda p: {"label": labels(p, *PETS)}, ("Cat", "DOG"), True),
    "pass and fail": (lambda p: {"label": labels(p, "fail", "pass")}, ("fail", "pass"), True),
    "a label and a score": (lambda p: {"label": labels(p, *PETS), "score": np.maximum(p, 1 - p)}, PETS, True),
    "a lone LABEL_0": (lambda p: {"LABEL_0": 1 - p}, DIGITS, False),
    "a lone prob_class_0": (lambda p: {"prob_class_0": 1 - p}, DIGITS, False),
    "a lone prob_fraud": (lambda p: {"prob_fraud": p}, DIGITS, False),
    "a lone prob_legit": (lambda p: {"prob_legit": 1 - p}, DIGITS, False),
    "a label and one class's score": (lambda p: {"label": labels(p, *PETS), "score": p}, PETS, False),
    "percent sure": (lambda p: {"label": labels(p, *PETS), "confidence": 100 * np.maximum(p, 1 - p)}, PETS, False),
    "logits": (lambda p: {"cat": 1 - 3 * p, "dog": 3 * p - 2}, PETS, False),
    "a count of tokens": (lambda p: {"cat": np.log(1 - p), "dog": np.log(p), "n_tokens": p // 0.1 + 20}, PETS, False),
    "a latency": (lambda p: {"cat": np.log(1 - p), "dog": np.log(p), "latency": 7 * p + 1}, PETS, False),
    "empty rows": (lambda p: {"cat": 1 - p.mask(p > 0.9), "dog": p.mask(p > 0.9)}, PETS, False),
    "truth values": (lambda p: {"label": p > 0.5}, (False, True), False),
    "synonyms": (lambda p: {"label": labels(p, "rejected", "approved")}, ("rejected", "approved"), False),
    "capitals": (lambda p: {"label": labels(p, "FAIL", "PASS")}, ("FAIL", "PASS"), False),
    "two spellings": (lambda p: {"label": labels(p, *PETS, "Dog")}, PETS, False),
    "a full stop": (lambda p: {"label": labels(p, *PETS, "dog.")}, PETS, False),
    "abstain": (lambda p: {"label": labels(p, *PETS, "abstain")}, PETS, False),
    "none": (lambda p: {"label": labels(p, *PETS, "none")}, PETS, False),
    "Snorkel's -1": (lambda p: {"label": labels(p, *DIGITS, -1)}, DIGITS, False),
}


def by_command(frames: list[pd.DataFrame], truth: pd.Series, *more: str) -> list[list[str]] | None:
    with tempfile.TemporaryDirectory() as folder:
        for name, frame in zip("abct", [*frames, truth], strict=True):
            frame.to_csv(Path(folder, name))
        command = [Path(CREDIMUS).resolve(), "spot-check", *"abc", "--draw=200", "--seed=1", "--answers=t", *more]
        done = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
    if done.returncode or any("warning" in it and "seed" not in it for it in done.stderr.splitlines()):
        return None
    return pd.read_csv(io.StringIO(done.stdout), dtype=str, keep_default_na=False).to_numpy().tolist()


def by_python(frames: list[pd.DataFrame], truth: pd.Series, classes: list[str] | None = None) -> list[list[str]] | None:
    with warnings.catch_warnings():
        warnings.simplefilter("error", UserWarning)
        warnings.filterwarnings("ignore", ".*seed")
        try:
            table = SpotCheck([it.squeeze(axis=1) for it in frames], classes).run(200, truth.get, seed=1)
        except (ValueError, UserWarning):
            return None
    return [["" if cell is None else str(cell) for cell in row] for row in table]


class BothReaders(unittest.TestCase):
    def test_no_table_is_read_in_two_ways_silently(self) -> None:
        for name, (columns, classes, is_plain) in TABLES.items():
            frames, truth = [pd.DataFrame(columns(p)) for p in SHARES], TRUTH.map(classes.__getitem__)
            with self.subTest(name):
                ours, theirs = by_python(frames, truth), by_command(frames, truth)
                self.assertTrue(ours == theirs if ours and theirs else not is_plain, (bool(ours), bool(theirs)))

    def test_a_lone_label_0_is_for_class_0(self) -> None:
        frames = [(1 - p).to_frame("LABEL_0") for p in SHARES]
        self.assertEqual(by_python(frames, TRUTH, ["0", "1"]), by_command(frames, TRUTH, "--hypotheses=0,1") or [])

    def test_ids_keep_their_type(self) -> None:
        cases = combine([Calibration(SHARES[0], TRUTH).ballots([0.1, 0.9])], 5, subjects=np.array([7, 12]))
        self.assertEqual((cases.ids, cases.subjects), ([7, 12], ["7", "12"]))

    def test_records_whose_names_are_not_the_classes_are_refused(self) -> None:
        records = np.rec.fromarrays([1 - SHARES[0], SHARES[0]], names="p1,p2")
        self.assertRaises(ValueError, Calibration, records, TRUTH)
        self.assertRaisesRegex(ValueError, "structured_to_unstructured", Calibration, records, TRUTH, DIGITS)

    def test_a_column_unlike_the_scores_is_refused_unless_it_is_named(self) -> None:
        p, truth = SHARES[0], TRUTH.map(PETS.__getitem__)
        frame = pd.DataFrame({"cat": np.log(1 - p), "dog": np.log(p), "n_tokens": p // 0.1 + 20})
        self.assertRaisesRegex(ValueError, "'n_tokens' are unlike.*leave that column out", SpotCheck, [frame])
        self.assertRaisesRegex(ValueError, "columns=", Calibration, frame, truth)
        with warnings.catch_warnings():
            warnings.simplefilter("ignore")
            self.assertEqual(Calibration(frame, truth, columns=list(frame)).hypotheses, tuple(frame))


unittest.main(argv=["both readers"])
