"""A spot check's report against the truth, over many draws: unfinished, finished, and with verdicts reviewed.

Each limit must hold as often as it says, and no figure may look better where the table is worse.
PREDICTIONS may name a folder of real tables, with the columns subject, truth and MEMBER:CLASS of log-likelihoods.
DRAWS sets how often each is drawn.
"""

import os
import unittest
import warnings
from collections import defaultdict
from pathlib import Path

import numpy as np
import pandas as pd
from scipy.stats import binom

import skips
from cluster import dice
from credimus import SpotCheck, SpotChecked

chance = np.random.default_rng(dice().getrandbits(64))
DRAWS = int(os.environ.get("DRAWS", "200"))
RARE = 1e-7  # the chance that a sound figure fails a test


class Record:
    """What the reports of one stage have said, beside the truth."""

    def __init__(self) -> None:
        self.held = defaultdict[tuple[str, float], list[bool]](list)
        self.pairs = defaultdict[str, list[tuple[float, float]]](list)
        self.misses = defaultdict[str, list[float]](list)

    def limit(self, name: str, said: float, true: float, confidence: float, sign: int) -> None:
        self.held[name, confidence].append(sign * (true - said) >= -1e-6)
        self.pairs[name].append((said, true))

    def add(self, table: SpotChecked, truth: np.ndarray) -> None:
        figures, labels = table.figures, np.asarray(table.answers)
        now, wrong = figures.table, (labels >= 0) & (labels != truth)
        self.limit("wrong labels", now.wrong_at_most, wrong.sum(), figures.confidence, -1)
        self.limit("finished accuracy", now.finished_accuracy_at_least, 1 - wrong.mean(), figures.confidence, 1)
        for c, it in enumerate(now.classes):
            own = truth == c
            self.limit(f"wrong labels of {it.name}", it.wrong_at_most, wrong[labels == c].sum(), figures.confidence, -1)
            self.limit(
                f"recall of {it.name}", it.recall_at_least or 0, (labels[own] == c).mean(), now.recall_confidence, 1
            )
            self.held[f"share of {it.name}", 95].append(it.share.low <= own.mean() <= it.share.high)
            self.misses["table"].append(abs(it.share.estimate - own.mean()))
            self.misses["sample"].append(abs(figures.classes[c].share.estimate - own.mean()))

    def correlations(self) -> dict[str, float]:
        sides = {name: np.array(it).T for name, it in self.pairs.items()}
        return {name: np.corrcoef(it)[0, 1] if np.ptp(it, axis=1).min() > 1e-9 else 0 for name, it in sides.items()}


class ManyDraws(unittest.TestCase):
    def judge(self, title: str, scores: dict[str, pd.DataFrame], names: pd.Series) -> None:
        self.enterContext(warnings.catch_warnings(action="ignore"))
        check, records = SpotCheck(scores, logarithms=True), defaultdict[str, Record](Record)
        truth = np.array([check.hypotheses.index(it) for it in names])
        known = names.to_dict()
        for _ in range(DRAWS):
            sample = check.draw(seed=chance.integers(2**62))
            answers = [known[it] for it in sample.subjects]
            records["unfinished"].add(table := check.decide(sample, answers), truth)
            rest = {it: known[it] for it in table.to_review().subjects}
            records["finished"].add(check.decide(sample, answers, reviewed=rest), truth)
            rest |= names[chance.random(len(names)) < 0.3].to_dict()
            records["reviewed"].add(check.decide(sample, answers, reviewed=rest), truth)
        for stage, record in records.items():
            with self.subTest(title, stage=stage):
                self.verify(f"{title}, {stage}", record)

    def verify(self, title: str, record: Record) -> None:
        moves = record.correlations()
        worst = min(moves, key=moves.get)
        kinds = defaultdict[str, list[float]](list)
        for (name, _), held in record.held.items():
            kinds[name.split(" of ")[0]].append(np.mean(held))
        print(
            f"{title}: held at least", ", ".join(f"{name} {min(it):.1%}" for name, it in kinds.items()),
            f"| lowest correlation {moves[worst]:.2f} ({worst}) | shares are off by",
            ", ".join(f"{100 * np.mean(it):.2f} points by the {name}" for name, it in record.misses.items()),
        )  # fmt: skip
        for (name, confidence), held in record.held.items():
            self.assertGreaterEqual(sum(held), binom.ppf(RARE, DRAWS, confidence / 100), name)
        self.assertGreater(moves[worst], -np.tanh(5 / np.sqrt(DRAWS)), moves)

    def test_made_up_models_that_share_their_noise(self) -> None:
        classes = ["red", "green", "blue", "grey"]
        truth = chance.choice(4, 1500, p=[0.45, 0.3, 0.2, 0.05])
        shared = chance.normal(1.5 * np.eye(4)[truth])
        scores = {name: pd.DataFrame(chance.normal(shared, 0.5), columns=classes) for name in "abcd"}
        self.judge("made up", scores, pd.Series(np.take(classes, truth)))

    def test_real_tables(self) -> None:
        if not skips.can_try("many draws of real tables", skips.unset("PREDICTIONS")):
            return
        paths = sorted(Path(os.environ["PREDICTIONS"]).glob("*.csv"))
        self.assertTrue(paths)
        for path in paths:
            table = pd.read_csv(path, index_col="subject")
            names = table.pop("truth")
            table.columns = pd.MultiIndex.from_tuples(tuple(it.split(":")) for it in table.columns)
            self.judge(path.stem, {member: table[member] for member in table.columns.unique(0)}, names)


if __name__ == "__main__":
    unittest.main()
