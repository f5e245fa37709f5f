"""From a data frame to a finished table and its report: beside the command, beside SciPy, and against the truth.

REVIEWS may name a folder with four models' predictions for real texts. DRAWS sets how often a table is drawn.
"""

import json
import os
import pickle
import re
import subprocess
import tempfile
import unittest
import warnings
from collections import Counter
from pathlib import Path

import msgspec
import numpy as np
import pandas as pd
from scipy.stats import binom, hypergeom

import skips
from cluster import dice
from credimus import SpotCheck

chance = np.random.default_rng(dice().getrandbits(64))
CLASSES = ["<b>cat</b>", "=dog", "fox"]
DRAWS = int(os.environ.get("DRAWS", "200"))


class Finishing(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.enterContext(warnings.catch_warnings(action="ignore"))
        ids = pd.Index(chance.permutation(900) + 5, name="id")
        self.truth = pd.Series(chance.choice(CLASSES, 900), ids)
        self.votes = pd.DataFrame(
            {f"{name}.csv": self.truth.where(chance.random(900) < 0.55, chance.choice(CLASSES, 900)) for name in "abcd"}
        )
        self.texts = pd.DataFrame({"text": [f'=é, "{i}"\nmore' for i in ids], "truth": self.truth}, ids).sort_index()
        self.check = SpotCheck(self.votes)

    def test_frames_keep_their_index_and_reviews_change_only_their_rows(self) -> None:
        sample = self.check.draw()
        sheet = sample.to_frame(self.texts.join(self.votes))
        self.assertEqual((list(sheet), len(sheet), sheet["truth"].count()), (["text", "truth"], 200, 0))
        self.assertEqual(list(sheet["text"]), list(self.texts["text"][sheet.index]))
        sheet["truth"] = self.truth
        first = self.check.decide(sample, sheet)
        before, rest = first.to_frame(), first.to_review().to_frame().assign(truth=self.truth)
        pd.testing.assert_index_equal(before.index, self.votes.index)
        wrong = self.truth[(before["status"] == "decided") & (before["outcome"] != self.truth)]
        last = pickle.loads(pickle.dumps(self.check.decide(sample, sheet, reviewed=pd.concat([rest["truth"], wrong]))))
        after = last.to_frame()
        self.assertEqual(list(after["outcome"]), list(self.truth))
        self.assertEqual((last.undecided, last.figures.corrected), (0, len(wrong)))
        self.assertEqual((last.members, last.wrong_at_most), (first.members, first.wrong_at_most))
        self.assertEqual(sum(a != b for a, b in zip(first, last, strict=True)), len(rest) + len(wrong))
        self.assertIn("All 900 cases have a label", last._repr_html_())
        self.assertNotIn("<b>cat", last._repr_html_())
        with self.assertWarnsRegex(UserWarning, "1 reviews were passed over, since the table has no such case"):
            self.check.decide(sample, sheet, reviewed={1: "fox"})
        with self.assertRaisesRegex(ValueError, f"lacks the subjects '{sample.subjects[0]}'"):
            sample.to_frame(self.texts.drop(sample.subjects[0]))

    def test_several_people_review_and_a_sample_remembers_its_terms(self) -> None:
        sample = self.check.draw(one_in=10)
        sample.save(path := self.folder / "sample.csv")
        for source in pickle.loads(pickle.dumps(sample)), path:
            self.assertEqual(self.check.decide(source, self.truth).one_in, 10)
            for other in {"one_in": 20}, {"by_class": True}, {"confidence": 80}:
                with self.assertRaisesRegex(ValueError, "drawn for 1 in 10, .*other_terms=True"):
                    self.check.decide(source, self.truth, **other)
            with self.assertWarnsRegex(UserWarning, "drawn for 1 in 10, and decided at 1 in 20"):
                table = self.check.decide(source, self.truth, one_in=20, other_terms=True)
        self.assertNotIn("drawn for", self.check.decide(sample, self.truth, one_in=10)._repr_html_())
        odd, *rest = table.to_review().subjects
        sheets = [self.truth[rest[::2]], self.truth[rest[1::2]].to_dict(), {odd: "(no class)"}]
        table = self.check.decide(sample, self.truth, one_in=20, other_terms=True, reviewed=sheets)
        self.assertEqual((table.undecided, table.figures.table.no_class, table.figures.labelled), (0, 1, 899))
        self.assertEqual(table.to_frame().loc[odd].fillna("").tolist()[:2], ["reviewed", ""])
        self.assertEqual(
            table.figures.to_frame()["labels"].to_dict(), table.to_frame()["outcome"].value_counts().to_dict()
        )
        self.assertEqual(
            list(table.figures.to_frame("members")), ["weight", "votes", "accuracy", "accuracy_low", "accuracy_high"]
        )
        with self.assertRaisesRegex(ValueError, f"two different answers for '{odd}'"):
            self.check.decide(sample, self.truth, reviewed=[*sheets, {odd: "fox"}])

    def test_outcomes_have_the_type_of_the_models_classes(self) -> None:
        codes = self.truth.map(CLASSES.index)
        scores, odd = np.eye(3)[codes] + chance.random((900, 3)) / 2, codes == 1
        scores /= scores.sum(axis=1, keepdims=True)
        for models, classes, truth in (
            ([pd.DataFrame(scores, columns=[7, 8, 9])], None, codes + 7),
            ([pd.DataFrame(scores, columns=[0.0, 0.5, 1.0])], None, codes / 2),
            ([scores], None, codes),
            ([scores], iter([4, 5, 6]), codes + 4),
            ([scores[:, 1]], None, odd.astype(int)),
            ([codes.where(chance.random(900) < 0.9), codes], None, codes),
            ([odd], None, odd),
            ([codes.astype(str)], None, codes.astype(str)),
        ):
            check = SpotCheck(models, classes, subjects=truth.index)
            table = check.decide(check.draw(), truth, reviewed=truth)
            pd.testing.assert_series_equal(table.to_frame()["outcome"], truth, check_names=False)

    def test_the_same_votes_in_other_spellings_and_shapes_give_the_same_draw(self) -> None:
        shares, classes = pd.DataFrame(chance.random((300, 3)), columns=[*"abc"]), ["ham", "spam"]
        plain = {name: pd.DataFrame({"ham": 1 - it, "spam": it}) for name, it in shares.items()}
        wanted = SpotCheck(plain).draw(seed=1).draw
        for check in (
            SpotCheck(shares, classes, columns=["spam"]),
            SpotCheck(plain | {"a": plain["a"]["spam"]}),
            SpotCheck(plain | {"a": shares["a"], "b": plain["b"]["ham"]}, columns=["spam"]),
            SpotCheck(plain | {"a": plain["a"].rename(columns=str.upper), "b": shares["b"].rename("Spam")}, classes),
        ):
            self.assertEqual(check.draw(seed=1).draw, wanted)
        self.assertRaisesRegex(ValueError, "columns=", SpotCheck, shares, classes)
        loud = self.votes.assign(**{"a.csv": self.votes["a.csv"].str.upper()})
        self.assertEqual(SpotCheck(loud, CLASSES).draw(seed=1).draw, self.check.draw(seed=1).draw)
        loud.loc[loud.index[::2], "a.csv"] = self.votes["a.csv"].str.title()
        self.assertEqual(SpotCheck(loud, CLASSES).draw(seed=1).draw, self.check.draw(seed=1).draw)

    def test_no_probability_counts_for_the_other_class(self) -> None:
        shares, classes = pd.DataFrame(chance.random((300, 2)), columns=[*"ab"]), ["ham", "spam"]
        table = pd.DataFrame({0: 1 - shares["a"], 1: shares["a"]})
        for frame in table, table.set_axis(classes, axis=1), shares.set_axis(["prob_HAM", "b"], axis=1):
            self.assertRaisesRegex(ValueError, "one model's", SpotCheck, frame, classes, columns=["spam"])
        shares["b"] = shares["b"].round()
        plain = {name: pd.DataFrame({"ham": 1 - it, "spam": it}) for name, it in shares.items()}
        wanted = SpotCheck(plain).draw(seed=1).draw
        self.assertEqual(SpotCheck(shares, classes, columns=["spam"]).draw(seed=1).draw, wanted)
        self.assertRaisesRegex(ValueError, "labels or probabilities", SpotCheck, shares, [0, 1], columns=[0])

    def command(self, line: str) -> dict:
        words = [Path(os.environ["CREDIMUS"]).resolve(), "spot-check", *self.votes, "--show", "texts.csv", "--json"]
        done = subprocess.run([*words, *line.split()], cwd=self.folder, capture_output=True, check=False)
        self.assertEqual(done.returncode, 0, done.stdout)
        return json.loads(done.stdout)

    def fill(self, name: str, ours: object) -> Path:
        for _ in range(2):
            ours.save(path := self.folder / f"our-{name}", self.texts)
        self.assertEqual(path.read_bytes(), (self.folder / name).read_bytes())
        pd.read_csv(path, index_col="subject").assign(truth=self.truth).to_csv(path)
        self.assertRaises(FileExistsError, ours.save, path, self.texts)
        return path

    def test_the_command_has_the_same_sheets_and_figures(self) -> None:
        self.texts.to_csv(self.folder / "texts.csv")
        for name, column in self.votes.items():
            column.rename("label").to_csv(self.folder / name)
        check = SpotCheck(self.votes, self.command("--draw auto --seed 1 -o sample.csv")["classes"])
        sample = self.fill("sample.csv", check.draw(seed=1))
        self.command("--sample our-sample.csv --to-review rest.csv")
        table = check.decide(sample, reviewed=self.fill("rest.csv", check.decide(sample).to_review()), name="May")
        said = self.command("--sample our-sample.csv --reviewed our-rest.csv --report report.html --name May")
        self.assertEqual(said["figures"], msgspec.to_builtins(table.figures))
        table.save_report(self.folder / "our.html")
        reports = [(self.folder / it).read_text().split("How the input")[0] for it in ("our.html", "report.html")]
        self.assertEqual(*(re.sub(r"\d{4}-\d\d-\d\d \d\d:\d\d UTC", "", it, count=1) for it in reports))
        self.assertRaises(FileExistsError, table.save_report, sample)

    def test_the_draw_warns_and_refuses_before_anybody_answers(self) -> None:
        with self.assertWarnsRegex(UserWarning, "of 900 cases can be decided; with witnesses=3"):
            self.check.draw(witnesses=4)
        self.assertRaisesRegex(ValueError, "too small", self.check.draw, one_in=1000)
        self.assertRaisesRegex(ValueError, "give base_rates", self.check.draw, by_class=True)
        rare = SpotCheck([chance.dirichlet([1, 1], 2000)], ["a", "b"], base_rates={"a": 0.875})
        self.assertEqual(len(rare.draw(by_class=True)), 640)

    def test_intervals_are_hypergeometric_and_blanks_widen_them(self) -> None:
        sample, counts = self.check.draw(120), np.arange(901)
        for blanks in 0, 7:
            known = self.truth[sample.subjects[blanks:]]
            figures = self.check.decide(sample, known.to_dict()).figures
            pairs = [(it.share, known == it.name) for it in figures.classes]
            pairs += [(it.accuracy, known == self.votes[it.name][known.index]) for it in figures.members]
            for found, hits in pairs:
                law = hypergeom(900, counts, 120)
                fits = counts[(law.sf(hits.sum() - 1) > 0.025) & (law.cdf(hits.sum() + blanks) > 0.025)] / 900
                wanted = [hits.mean(), fits[0], fits[-1]]
                np.testing.assert_allclose([found.estimate, found.low, found.high], wanted, atol=1e-6)


class RealTables(unittest.TestCase):
    def covers(self, title: str, scores: dict[str, pd.DataFrame], truth: pd.Series, size: int | str) -> None:
        self.enterContext(warnings.catch_warnings(action="ignore"))
        check, held, real = SpotCheck(scores), Counter[str](), truth.value_counts(normalize=True).to_dict()
        for name, it in scores.items():
            real[name] = (it.idxmax(axis=1) == truth)[it.eq(it.max(axis=1), axis=0).sum(axis=1) == 1].mean()
        places = np.array([check.hypotheses.index(it) for it in truth])
        for _ in range(DRAWS):
            table = check.run(size, lambda ids: list(truth[ids]), seed=chance.integers(2**62))
            figures, answers = table.figures, np.asarray(table.answers)
            wrong = ((answers >= 0) & (answers != places)).sum()
            shares = {it.name: it.share for it in figures.classes} | {it.name: it.accuracy for it in figures.members}
            held.update({name: int(it.low <= real[name] <= it.high) for name, it in shares.items()})
            held["error rate"] += wrong <= figures.error_rate_at_most * table.decided + 1e-9
            held["accuracy"] += 1 - wrong / figures.labelled >= figures.accuracy_at_least - 1e-9
        print(title, ", ".join(f"{name} {count / DRAWS:.1%}" for name, count in held.items()))
        self.assertGreaterEqual(min(held.values()), binom.ppf(1e-7, DRAWS, 0.95), held)

    def test_intervals_cover_the_truth_of_digits(self) -> None:
        folder = Path(__file__).resolve().parents[2] / "examples" / "models"
        tables = [[pd.read_csv(folder / f"m{m}-{it}.csv", index_col=0) for it in ("known", "today")] for m in range(4)]
        truth = pd.concat([tables[0][0]["truth"], pd.read_csv(folder / "truth.csv", index_col=0)["truth"]]).astype(str)
        scores = [pd.concat(it, join="inner").loc[truth.index].drop(columns="model") for it in tables]
        self.covers("digits:", {f"m{m}": it for m, it in enumerate(scores)}, truth, "auto")

    def test_intervals_cover_the_truth_of_reviews(self) -> None:
        if not skips.can_try("the intervals on reviews", skips.unset("REVIEWS")):
            return
        read = {it.stem: pd.read_csv(it, index_col=0) for it in Path(os.environ["REVIEWS"]).glob("*.csv")}
        bert = read["bert"]
        bert["positive"] = bert["score"].where(bert["label"] == "POSITIVE", 1 - bert["score"])
        positive = {name: it["positive"] for name, it in read.items() if "positive" in it}
        scores = {name: pd.DataFrame({"negative": 1 - it, "positive": it}) for name, it in positive.items()}
        self.covers("reviews:", scores, read["truth"]["truth"], "auto")


if __name__ == "__main__":
    unittest.main()
