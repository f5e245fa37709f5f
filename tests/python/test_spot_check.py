"""`SpotCheck`: beside the command, beside SciPy's optimiser, and among liars."""

import os
import pickle
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

import numpy as np
import pandas as pd
import polars as pl
from scipy.optimize import minimize
from scipy.special import log_softmax, softmax
from sklearn.datasets import load_digits
from sklearn.linear_model import LogisticRegression

import predictions
from cluster import dice
from credimus import Ballots, SpotCheck

sys.path.append(str(Path(__file__).resolve().parents[1] / "oracle"))
from spot_check import h

chance = np.random.default_rng(dice().getrandbits(64))
PETS, SCORES, TRUTH = next(predictions.tables(chance))
ANSWERS = np.array(PETS)[TRUTH]


def likeliest_weights(scores: np.ndarray, truth: np.ndarray) -> np.ndarray:
    members, _, classes = scores.shape
    gaps = pd.DataFrame(np.diff(np.sort(scores))[..., -1].round(6).T).replace(0, np.nan)
    strengths = (0.25 + 1.5 * gaps.rank() / (gaps.count() + 1)).fillna(0).to_numpy().T
    votes, start = np.eye(classes)[scores.argmax(2)] * strengths[..., None], np.r_[[0.3] * members, [0] * classes]

    def loss(v: np.ndarray) -> float:
        beliefs = log_softmax(np.tensordot(v[:members], votes, 1) + v[members:], axis=1)
        return ((v - start) ** 2).sum() - beliefs[np.arange(len(truth)), truth].sum()

    return minimize(loss, start, bounds=[(0, None)] * members + [(None, None)] * classes).x[:members]


class BesideTheCommand(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.ids = pd.Index([f"{['0', '=', 'é;', 'x'][i % 4]}{i}" for i in range(len(TRUTH))], name="id")
        self.truth = pd.Series(ANSWERS, self.ids)

    def command(self, *words: str) -> None:
        command = [Path(os.environ["CREDIMUS"]).resolve(), "spot-check", *self.folder.glob("m*.csv"), *words]
        subprocess.run(command, cwd=self.folder, check=True)

    def exchange(self, check: SpotCheck, frames: list[pd.DataFrame]) -> None:
        ours, theirs = self.folder / "ours.csv", self.folder / "theirs.csv"
        for m, frame in enumerate(frames):
            frame.to_csv(self.folder / f"m{m}.csv")
        sample = check.draw(300, seed=5)
        sample.save(ours)
        self.command("--draw", "300", "--seed", "5", "-o", theirs.name)
        self.assertEqual(ours.read_bytes(), theirs.read_bytes())
        sheet = pd.read_csv(ours).assign(truth=self.truth[sample.subjects].str.upper().to_numpy(), note="seen")
        sheet.sort_values("truth").to_csv(ours, sep=";")
        self.assertRaises(FileExistsError, sample.save, ours)
        self.command("--sample", ours.name, "-o", "out.csv")
        table = pd.read_csv(self.folder / "out.csv", dtype=str, keep_default_na=False).to_numpy()[:, 1:].tolist()
        for found in check.decide(ours), check.decide(theirs, self.truth), check.run(300, self.truth.get, seed=5):
            self.assertEqual([[it.status, it.outcome or "", str(it.one_in), str(it.ballots)] for it in found], table)
            self.assertGreater(found.decided, 500)
        for changed, cause in (sheet[1:], "are missing"), (pd.concat([sheet, sheet[:1]]), "second row"):
            changed.to_csv(ours)
            self.assertRaisesRegex(ValueError, cause, check.decide, ours)

    def test_probabilities(self) -> None:
        frames = [pd.DataFrame(softmax(it, axis=1), self.ids, PETS) for it in SCORES]
        self.exchange(SpotCheck([frame[PETS[::-1]] for frame in frames]), frames)

    def test_labels_with_a_confidence(self) -> None:
        labels, sure = np.array(PETS)[SCORES.argmax(2)], softmax(SCORES, axis=2).max(2)
        frames = [pd.DataFrame({"label": labels[m], "confidence": sure[m]}, self.ids) for m in range(len(labels))]
        self.exchange(SpotCheck(labels, subjects=self.ids, sureness=sure), frames)

    def test_a_frame_of_labels_with_gaps(self) -> None:
        frame = pd.DataFrame(np.array(PETS)[SCORES.argmax(2).T], self.ids, [f"judge{m}" for m in range(len(SCORES))])
        frame.iloc[::3, 2] = None
        self.exchange(SpotCheck(frame), [frame])

    def test_classes_that_are_0_and_1(self) -> None:
        self.truth = (self.truth == "cat").astype(int).astype(str)
        shares = softmax(SCORES, axis=2)[..., 0]
        for heading, columns in ("prediction", shares.round().astype(int)), ("probability", shares):
            (self.folder / "ours.csv").unlink(missing_ok=True)
            frames = [pd.DataFrame({heading: it}, self.ids) for it in columns]
            self.exchange(SpotCheck(columns, subjects=self.ids), frames)


class Alone(unittest.TestCase):
    def test_every_shape_gives_one_table(self) -> None:
        wide = {f"m{m}:{pet}": it[:, j] for m, it in enumerate(SCORES) for j, pet in enumerate(PETS)}
        wanted = SpotCheck(SCORES, PETS).run(200, ANSWERS.take, seed=1)
        for models in SCORES[::-1].tolist(), pd.DataFrame(wide), pl.DataFrame(wide):
            check, sample = pickle.loads(pickle.dumps((SpotCheck(models, PETS), wanted.sample)))
            self.assertEqual(list(check.decide(sample, ANSWERS[sample.cases])), list(wanted))
        self.assertNotEqual(check.draw(200), check.draw(200))
        claimed = SpotCheck([Ballots.claimed(ANSWERS, PETS)]).run(200, ANSWERS.take)
        self.assertEqual([it.outcome for it in claimed], list(ANSWERS))

    def test_mistakes_are_named(self) -> None:
        check = SpotCheck(SCORES, PETS)
        sample = check.draw(50, seed=1)
        truth = ANSWERS[sample.cases]
        for mistake, cause in [
            (lambda: SpotCheck(SCORES[1:], PETS).decide(sample, truth), "changed since the draw"),
            (lambda: check.decide(sample, ANSWERS), "the sample has 50"),
            (lambda: check.decide(sample, pd.Series(truth)), "use to_numpy"),
            (lambda: check.decide(sample, TRUTH[sample.cases]), "50 of 50 answers are no class"),
            (lambda: check.decide(sample, truth, confidence=0.95), "50 to 99"),
            (lambda: check.run(30, self.fail), "too small for 1 in 20"),
            (lambda: check.draw(5000), "larger than the table"),
            (lambda: SpotCheck([SCORES[0], SCORES[1, 1:]]), "member '1' has 1299"),
            (lambda: SpotCheck(SCORES, subjects=TRUTH), "twice"),
            (lambda: SpotCheck([SCORES[0], ANSWERS]), "give their order"),
            (lambda: SpotCheck(pd.DataFrame({"a": ANSWERS, "truth": ANSWERS})), "no members"),
            (lambda: SpotCheck([ANSWERS, np.char.upper(ANSWERS)]), "spell each class in one way"),
            (lambda: SpotCheck([pd.DataFrame(SCORES[0], columns=[0.0, 1.0, 2.0]), TRUTH]), "spell each class"),
            (lambda: SpotCheck([pd.DataFrame({"label": ["yes", "no"]})], ["no", "yes"]), "without numbers"),
            (lambda: check.decide(sample, pd.Series([*truth, *truth[::-1]], sample.cases * 2)), "two different"),
        ]:
            self.assertRaisesRegex(ValueError, cause, mistake)
        with self.assertWarnsRegex(UserWarning, "did you mean 'dog'"):
            check.decide(sample, ["dogg", *truth[1:]])
        with self.assertWarnsRegex(UserWarning, "member '0': no case can be read"):
            SpotCheck([PETS], sureness=[["high"] * len(PETS)])
        with self.assertWarnsRegex(UserWarning, "has 0 of class 'owl'"):
            SpotCheck([ANSWERS, ["owl", *ANSWERS[1:]]]).run(500, ANSWERS.take, by_class=True)

    def test_numbered_classes_keep_their_places(self) -> None:
        self.assertEqual(SpotCheck([np.arange(12)]).hypotheses, tuple(map(str, range(12))))

    def test_labels_may_be_empty_and_stand_under_a_colon(self) -> None:
        frame = pd.DataFrame({"llama3:8b": ANSWERS, "llama3:70b": ["", *ANSWERS[1:]]})
        found = SpotCheck(frame).run(100, ANSWERS.take)
        self.assertEqual((list(found.members), set(found.hypotheses)), (list(frame), set(PETS)))

    def test_the_weights_are_the_likeliest(self) -> None:
        for _, scores, truth in predictions.tables(chance):
            found = SpotCheck(scores).run(500, truth.take, seed=chance.integers(2**32))
            stamp = found.sample.draw.replace("spot3", "spot1").encode()
            lots = sorted((h(h(stamp), b"%d" % case), case) for case in found.sample.cases)
            first = [case for _, case in lots[:250]]
            weights = [it.weight for it in found.members.values()]
            np.testing.assert_allclose(weights, likeliest_weights(scores[:, first], truth[first]), atol=0.01)

    def test_verdicts_that_hide_a_class_are_withheld(self) -> None:
        truth = (np.arange(3000) % 30 == 0).astype(int)
        check = SpotCheck([np.zeros_like(truth)], hypotheses=[0, 1])
        with self.assertWarnsRegex(UserWarning, "withheld.*keep_doubted=True"):
            self.assertEqual(check.run(1000, truth.take, seed=1).decided, 0)
        with self.assertWarnsRegex(UserWarning, "mostly missed"):
            self.assertEqual(check.run(1000, truth.take, seed=1, keep_doubted=True).decided, 2000)

    def test_a_rare_class_is_found_by_class(self) -> None:
        truth = (chance.random(20000) < 0.04).astype(int)
        ratios = chance.normal(1.2 * truth - 0.6) + chance.normal(0, 0.1, (4, len(truth)))
        check = SpotCheck(np.stack([np.zeros_like(ratios), ratios], axis=2), logarithms=True)
        found = check.run(3000, truth.take, by_class=True, seed=1)
        self.assertGreater(sum(it[1:3] == ("decided", "1") for it in found), 500)

    def test_eight_liars_of_25_keep_the_bound(self) -> None:
        """Each model has learnt from 20 digits. The liars know the truth, and push the strongest wrong class."""
        images, digits = load_digits(return_X_y=True)
        images, truth = images / 4, digits[500:]
        lessons = np.hstack([chance.choice(np.flatnonzero(digits[:500] == j), (25, 2)) for j in range(10)])
        models = [LogisticRegression(max_iter=1000).fit(images[it], digits[it]) for it in lessons]
        honest = np.array([model.predict_log_proba(images[500:]) for model in models])
        behind = honest.sum(0) - honest.sum(0)[np.arange(len(truth)), truth, None] - 1e9 * np.eye(10)[truth]
        push = np.eye(10)[behind.argmax(1)] * (np.arange(25) < 8)[:, None, None]
        nearest = (behind.max(1) > np.quantile(behind.max(1), 0.7))[:, None]
        for name, bias in {"no liar": 0, "0.5 nat in all cases": 0.5, "30 nats in the closest": 30 * nearest}.items():
            check, shares = SpotCheck(honest + push * bias, logarithms=True), []
            for seed in range(200):
                found = check.run(400, truth.take, seed=seed)
                wrong = np.sum((np.asarray(found.answers) >= 0) & (np.asarray(found.answers) != truth))
                shares.append(100 * np.array([found.decided, wrong]) / (len(truth) - 400))
            decided, wrong = np.mean(shares, axis=0)
            print(f"{name}: {decided:.1f} % decided, {wrong:.1f} % wrong")
            self.assertLess(wrong, 5.5)  # four standard errors above the bound
            self.assertGreater(decided, 60)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
