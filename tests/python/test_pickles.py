"""What users have pickled under each release still works, and lacks no attribute that today's code may read.

An attribute that is added to such a class needs a default in the class's body.
"""

import dataclasses
import pickle
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
import warnings
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pandas as pd
from msgspec.structs import astuple

import credimus
import skips
from workbooks import edited, packed, parts_of, uncomputed, workbook

ROOT = Path(__file__).resolve().parents[2]
RELEASES = {"0.7.0": "3a2062c6", "0.8.0": "808fe9b6"}
PROGRAM = """
import random, warnings, credimus, credimus.sklearn
from sklearn.linear_model import LogisticRegression
warnings.simplefilter("ignore")
dice = random.Random(1)
truth = [dice.randrange(2) for _ in range(600)]
ones = [[min(max(dice.gauss(0.3 + 0.4 * it, 0.15), 0.01), 0.99) for it in truth] for _ in range(3)]
scores, features = [[[1 - p, p] for p in model] for model in ones], list(zip(*ones))
check = credimus.SpotCheck(scores)
sample = check.draw(200, seed=1)
table = check.decide(sample, [truth[i] for i in sample.cases], one_in=20)
calibration = credimus.Calibration(scores[0], truth)
ballots = calibration.ballots(scores[1])
members = [(name, LogisticRegression()) for name in "abc"]
jury = credimus.sklearn.ConsensusClassifier(members, weights="learned", random_state=1).fit(features, truth)
kept = dict(check=check, sample=sample, table=table, calibration=calibration, ballots=ballots, jury=jury)
"""
TODAY: dict[str, Any] = {}
exec(PROGRAM, TODAY)


def stored_by(commit: str) -> dict[str, Any] | None:
    """That release's module runs on today's library."""
    source = subprocess.run(["git", "-C", ROOT, "archive", f"{commit}:python"], capture_output=True, check=False)
    if source.returncode != 0:
        return None
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run(["tar", "x", "-C", folder], input=source.stdout, check=True)
        shutil.copy(Path(credimus.__file__).with_name("libcredimus.so"), f"{folder}/credimus")
        if (figures := Path(folder, "credimus", "_figures.py")).exists():  # The library has dropped these fields.
            gone = r"    (found: int\n.*?recall: float \| None|error_rate: float \| None)\n"
            figures.write_text(re.sub(gone, "", figures.read_text(), flags=re.DOTALL))
        program = PROGRAM + "import pickle, sys; pickle.dump(kept, sys.stdout.buffer)"
        return pickle.loads(subprocess.check_output([sys.executable, "-Bc", program], cwd=folder))


def lacking(old: object, new: object) -> Iterator[str]:
    if isinstance(new, dict) and isinstance(old, dict):
        yield from (it for key in new.keys() & old.keys() for it in lacking(old[key], new[key]))
    elif isinstance(new, list | tuple) and isinstance(old, list | tuple):
        yield from (it for pair in zip(old, new, strict=False) for it in lacking(*pair))
    elif type(new).__module__.startswith("credimus") and type(old) is type(new):
        for name, value in getattr(new, "__dict__", {}).items():
            yield from lacking(getattr(old, name), value) if hasattr(old, name) else [f"{type(new).__name__}.{name}"]


class Stored(unittest.TestCase):
    def test_pickles_of_each_release_give_their_results(self) -> None:
        self.enterContext(warnings.catch_warnings(action="ignore"))
        truth, scores, features = TODAY["truth"], TODAY["scores"], TODAY["features"]
        for release, commit in RELEASES.items():
            if (old := stored_by(commit)) is None:
                skips.skip_part(f"pickles of {release}", "the history lacks that release")
                continue
            with self.subTest(release):
                self.assertEqual(list(lacking(old, TODAY["kept"])), [])
                check, sample = old["check"], old["sample"]
                table = check.decide(sample, [truth[i] for i in sample.cases], one_in=20)
                self.assertEqual(list(table), list(old["table"]))
                again = check.draw(200, seed=1)
                self.assertEqual((again.cases, again.draw), (sample.cases, sample.draw.replace("spot1", "spot3")))
                self.assertEqual(len(check.run("auto", lambda cases: [truth[i] for i in cases])), len(truth))
                self.assertRaisesRegex(ValueError, "give base_rates", check.draw, by_class=True)
                self.assertEqual(len(old["table"].to_frame()), len(truth))
                self.assertEqual(len(old["table"].to_review().to_frame()), old["table"].undecided)
                self.assertEqual(list(old["calibration"].ballots(scores[1])), list(old["ballots"]))
                self.assertEqual(list(old["jury"].predict(features)), list(TODAY["jury"].predict(features)))

    def test_a_sample_has_the_fields_that_it_had(self) -> None:
        sample = TODAY["sample"]
        self.assertEqual(credimus.Sample(*dataclasses.astuple(sample)), sample)
        self.assertEqual(list(dataclasses.asdict(sample)), ["subjects", "cases", "draw", "reach"])
        self.assertRaisesRegex(ValueError, "600 cases", dataclasses.replace(sample).to_frame, ["a"])

    def test_numbered_models_are_not_taken_for_classes(self) -> None:
        models = [pd.Series(it, name=f"label_{i}") for i, it in enumerate(TODAY["ones"])]
        self.assertEqual(credimus.SpotCheck(models, [0, 1]).draw(200, seed=1), TODAY["sample"])
        self.assertRaisesRegex(ValueError, "call each prob_CLASS", credimus.SpotCheck, models[:2], [0, 1])
        named = credimus.SpotCheck([it.rename("prob_1") for it in models], [0, 1])
        self.assertEqual(named.draw(200, seed=1), TODAY["sample"])

    def test_pickled_figures_lose_only_their_misleading_fields(self) -> None:
        def pickled(name: str, *fields: object) -> object:
            return pickle.loads(b"ccredimus._figures\n%s\n%sR." % (name.encode(), pickle.dumps(fields, 0)[:-1]))

        now = TODAY["table"].figures
        fields, (*counts, share) = astuple(now), astuple(now.classes[0])
        self.assertEqual(pickled("ClassFigures", *counts, 9, 1, 2, 0.9, 0.75, share), now.classes[0])
        self.assertEqual(pickled("Figures", *fields[:6], 0.06, *fields[6:]), now)
        self.assertNotIn(b"error_rate\"", TODAY["table"]._json)

    def test_a_sample_comes_back_as_a_workbook(self) -> None:
        check, sample, truth = TODAY["check"], TODAY["sample"], TODAY["truth"]
        path = Path(self.enterContext(tempfile.TemporaryDirectory()), "sample.xlsx")
        self.assertRaisesRegex(ValueError, "no workbook", sample.save, path)
        self.assertFalse(path.exists())
        rows = [["subject", "truth", "draw"], *([i, truth[i], sample.draw] for i in sample.cases)]
        path.write_bytes(workbook(rows))
        self.assertEqual(list(check.decide(path, one_in=20)), list(TODAY["table"]))
        last = max(r for r, row in enumerate(rows[2:], 3) if row[1] == rows[r - 2][1])
        covered = [[row[0], 1 - row[1], row[2]] if r == last else row for r, row in enumerate(rows, 1)]
        merged = f'</sheetData><mergeCells><mergeCell ref="B{last - 1}:B{last}"/></mergeCells>'
        path.write_bytes(packed(edited(parts_of(covered), "Sheet1", "</sheetData>", merged)))
        self.assertEqual(list(check.decide(path, one_in=20)), list(TODAY["table"]))
        self.assertRaises(FileExistsError, sample.save, shutil.copy(path, path.with_suffix(".csv")))
        for data, cause in (
            (workbook(rows, rows), "2 filled sheets"),
            (packed(uncomputed(parts_of([*rows, [1, b"><f>B2</f><v>0</v>"]]))), "B202 that was never computed"),
            (packed(parts_of(rows) | {"xl/Sheet1.xml": '<!DOCTYPE a [<!ENTITY b "c">]><a>&b;</a>'}), "damaged"),
            (workbook(rows)[:-30], "damaged"),
        ):
            path.write_bytes(data)
            self.assertRaisesRegex(ValueError, cause, check.decide, path)


if __name__ == "__main__":
    unittest.main()
