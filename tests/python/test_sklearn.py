"""`ConsensusClassifier` where a `VotingClassifier` stood."""

import pickle
import unittest
import warnings

import numpy as np
import pandas as pd
from sklearn.base import clone
from sklearn.datasets import make_blobs
from sklearn.frozen import FrozenEstimator
from sklearn.linear_model import LogisticRegression, RidgeClassifier
from sklearn.model_selection import GridSearchCV
from sklearn.multiclass import OutputCodeClassifier
from sklearn.naive_bayes import GaussianNB
from sklearn.neighbors import KNeighborsClassifier
from sklearn.pipeline import make_pipeline
from sklearn.preprocessing import StandardScaler
from sklearn.tree import DecisionTreeClassifier
from sklearn.utils.estimator_checks import check_estimator

from credimus import Calibration, combine
from credimus.sklearn import ConsensusClassifier

X, numbers = make_blobs(4000, centers=[[0, 0], [2.5, 0], [0, 2.5]], random_state=1)
y = np.array(["cat", "dog", "fox"])[numbers]
TRAIN, KNOWN, NEW = slice(1000), slice(1000, 2000), slice(2000, None)
MODELS = [
    ("logistic", LogisticRegression()), ("bayes", GaussianNB()), ("near", KNeighborsClassifier(25)),
    ("ridge", RidgeClassifier()), ("labels", OutputCodeClassifier(GaussianNB(), random_state=0)),
]  # fmt: skip
# It wants 83 % of all cases right, from too few known answers to decide so many.
NEED_GUESSES = {"check_classifiers_train"}


class Consensus(unittest.TestCase):
    def test_the_estimator_checks_pass_but_for_those_that_need_guesses(self) -> None:
        models = [(f"tree {depth}", DecisionTreeClassifier(max_depth=depth, random_state=0)) for depth in (2, 3)]
        for guess, allowed in ((True, set()), (False, NEED_GUESSES)):
            with warnings.catch_warnings():
                warnings.simplefilter("ignore")
                results = check_estimator(ConsensusClassifier(models, guess=guess), on_fail=None)
            failed = {it["check_name"]: it["exception"] for it in results if it["status"] == "failed"}
            self.assertLessEqual(set(failed), allowed, failed)
            self.assertGreater(len(results), 40)

    def test_undecided_cases_are_marked_and_few_others_are_wrong(self) -> None:
        for truth, mark in ((y, "undecided"), (numbers, -1), (numbers - 1.0, -2), (numbers > 0, -1)):
            jury = ConsensusClassifier(MODELS, random_state=0).fit(pd.DataFrame(X[:2000]), pd.Series(truth[:2000]))
            said, decided = jury.predict(X[NEW]), jury.decided(X[NEW])
            np.testing.assert_array_equal(said != mark, decided)
            self.assertTrue(0.3 < jury.score(X[NEW], truth[NEW]) < decided.mean() < 0.9)
            self.assertLess(np.mean(decided & (said != truth[NEW])), 1 / 20)
            guessed = jury.set_params(guess=True).predict(X[NEW])
            np.testing.assert_array_equal(guessed[decided], said[decided])
            self.assertTrue(1 / 20 < np.mean(guessed != truth[NEW]) < 0.25)

    def test_known_answers_are_held_out(self) -> None:
        jury = ConsensusClassifier([("by heart", KNeighborsClassifier(1))], known_size=500).fit(X, y)
        self.assertEqual((jury.calibrations_[0].known, jury.decided(X).sum()), (500, 0))

    def test_fitted_models_are_only_calibrated_even_if_one_never_saw_a_class(self) -> None:
        rows = [range(1000), range(500), np.flatnonzero(y[TRAIN] != "cat")]
        fitted = [(str(i), GaussianNB().fit(X[its], y[its])) for i, its in enumerate(rows)]
        scores = [pd.DataFrame(model.predict_proba(X), columns=model.classes_) for _, model in fitted]
        right = list(combine([Calibration(it[KNOWN], y[KNOWN], np.unique(y)).ballots(it[NEW]) for it in scores], 20))
        frozen = [(name, FrozenEstimator(model)) for name, model in fitted]
        for jury in (ConsensusClassifier(fitted, prefit=True), ConsensusClassifier(frozen)):
            self.assertEqual(list(clone(jury).fit(X[KNOWN], y[KNOWN]).verdicts(X[NEW])), right)
        self.assertRaisesRegex(ValueError, "'0' has the classes", jury.fit, X, numbers)
        self.assertRaisesRegex(ValueError, "not a fitted", ConsensusClassifier(MODELS, prefit=True).fit, X, y)
        self.assertWarnsRegex(UserWarning, "20 known answers are too few", jury.fit, X[:20], y[:20])

    def test_a_pipeline_is_searched_and_pickled(self) -> None:
        pipeline = make_pipeline(StandardScaler(), ConsensusClassifier(MODELS, random_state=0))
        grid = {"one_in": [50, 10], "near__n_neighbors": [9], "labels": ["drop"]}
        search = GridSearchCV(pipeline, {f"consensusclassifier__{key}": it for key, it in grid.items()}, cv=2)
        best = search.fit(X[TRAIN], y[TRAIN]).best_estimator_
        jury = best[-1]
        self.assertEqual((jury.one_in, jury.named_estimators_.near.n_neighbors, len(jury.estimators_)), (10, 9, 4))
        np.testing.assert_array_equal(pickle.loads(pickle.dumps(best)).predict(X[NEW]), best.predict(X[NEW]))


unittest.main(argv=["sklearn"])
