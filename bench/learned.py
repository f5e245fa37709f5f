"""Learned weights beside soft voting with a conformal threshold, and their speed beside a model in NumPy.

usage: python3 bench/learned.py [TABLE...]

It needs the installed module and scikit-learn. A table has the columns subject, truth and MEMBER:CLASS, with
log-probabilities. The liars are the two heaviest members, and always back the strongest wrong class.
"""

import pathlib
import sys
import warnings

import numpy as np
from arrays import race
from scipy.optimize import minimize
from scipy.special import log_softmax, softmax
from sklearn.base import BaseEstimator

from credimus import Doubt, SpotCheck
from credimus.sklearn import ConsensusClassifier

KNOWN, SPLITS, ONE_IN, CASES = 1000, 100, 20, 1_000_000


class Recorded(BaseEstimator):
    """X has the shape (cases, members, classes)."""

    def __init__(self, member: int, classes: int) -> None:
        self.member, self.classes, self.classes_ = member, classes, np.arange(classes)

    def predict_log_proba(self, X: np.ndarray) -> np.ndarray:
        return X[:, self.member]


def fitted(scores: np.ndarray, truth: np.ndarray) -> ConsensusClassifier:
    models = [(str(m), Recorded(m, scores.shape[2])) for m in range(scores.shape[1])]
    return ConsensusClassifier(models, one_in=ONE_IN, prefit=True, weights="learned").fit(scores[:KNOWN], truth[:KNOWN])


def learned(scores: np.ndarray, truth: np.ndarray) -> np.ndarray:
    return fitted(scores, truth).predict(scores)


def guesses(scores: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    ordered = np.sort(scores)
    return scores.argmax(-1), (ordered[..., -1] - ordered[..., -2]).round(6)


def sure_enough(said: np.ndarray, gaps: np.ndarray, truth: np.ndarray, known: slice) -> np.ndarray:
    mistakes = np.sort(gaps[known][said[known] != truth[known]])
    odds = (len(truth[known]) + 1) // (1 + len(mistakes) - mistakes.searchsorted(gaps))
    return np.where((odds >= ONE_IN) & (gaps > 0), said, -1)


def soft_voting(scores: np.ndarray, truth: np.ndarray) -> np.ndarray:
    return sure_enough(*guesses(np.log(softmax(scores, axis=2).mean(1))), truth, slice(KNOWN))


def numpy_pool(scores: np.ndarray, truth: np.ndarray) -> np.ndarray:
    (said, gaps), (cases, members, classes), half = guesses(scores), scores.shape, KNOWN // 2
    votes, start = np.zeros(scores.shape), np.r_[[0.3] * members, [0] * classes]
    for m, own in enumerate(np.sort(gaps[:half].T)):
        ranks = own.searchsorted(gaps[:, m]) + own.searchsorted(gaps[:, m], "right") + 1
        votes[np.arange(cases), m, said[:, m]] = 0.25 + 0.75 * ranks / (half + 1)

    def beliefs(v: np.ndarray, rows: int) -> np.ndarray:
        return np.einsum("nic,i->nc", votes[:rows], v[:members]) + v[members:]

    def loss(v: np.ndarray) -> float:
        return ((v - start) ** 2).sum() - log_softmax(beliefs(v, half), axis=1)[range(half), truth[:half]].sum()

    best = minimize(loss, start, bounds=[(0, None)] * members + [(None, None)] * classes).x
    answers, leads = guesses(beliefs(best, cases))
    return sure_enough(answers, leads * ((said.T == answers).sum(0) > (members - 1) // 3), truth, slice(half, KNOWN))


def spot_check(scores: np.ndarray, truth: np.ndarray) -> object:
    return SpotCheck(scores.swapaxes(0, 1)).run(KNOWN, truth.take).answers


def compare(table: pathlib.Path, chance: np.random.Generator) -> None:
    cells = chance.permutation(np.loadtxt(table, str, delimiter=",", skiprows=1))
    classes = list(dict.fromkeys(it.partition(":")[2] for it in table.read_text().partition("\n")[0].split(",")[2:]))
    honest = cells[:, 2:].astype(float).reshape(len(cells), -1, len(classes))
    truth, lying, one = np.array([classes.index(it) for it in cells[:, 1]]), honest.copy(), np.eye(len(classes))
    rivals = (honest.sum(1) - 1e9 * one[truth]).argmax(1)
    lying[:, fitted(honest, truth).weights_.argsort()[-2:]] = 16 * (one[rivals] - 1)[:, None]
    orders = [chance.permutation(len(truth)) for _ in range(SPLITS)]
    for liars, scores in (0, honest), (2, lying):
        for rule in learned, soft_voting:
            said = np.array([rule(scores[it], truth[it]) for it in orders])[:, KNOWN:]
            wrong = 100 * np.mean((said >= 0) & (said != truth[orders][:, KNOWN:]), axis=1)
            errors = f"{wrong.mean():.2f} ± {wrong.std() / SPLITS**0.5:.2f} % wrong"
            print(f"{table.stem}, {liars} liars, {rule.__name__}: {100 * np.mean(said >= 0):.1f} % decided, {errors}")


def main() -> None:
    warnings.simplefilter("ignore", Doubt)
    for table in sys.argv[1:]:
        compare(pathlib.Path(table), np.random.default_rng(1))
    chance = np.random.default_rng(1)
    truth = chance.integers(3, size=CASES)
    scores = chance.normal(np.eye(3)[truth][:, None] - 9, size=(CASES, 7, 3))
    for rule in learned, spot_check:
        # They calibrate on different cases, so their verdicts can't be compared one by one.
        calls = [lambda it=it: len(it(scores, truth)) for it in (rule, numpy_pool)]
        print(f"{rule.__name__}, {CASES:,} cases: {race(calls, 3)}")


if __name__ == "__main__":
    main()
