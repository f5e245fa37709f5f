"""`ConsensusClassifier` where a `VotingClassifier` stood."""

import pickle
import unittest
import warnings

import numpy as np
import pandas as pd
from lightgbm import LGBMClassifier
from sklearn import config_context
from sklearn.base import clone
from sklearn.datasets import make_blobs
from sklearn.frozen import FrozenEstimator
from sklearn.linear_model import LogisticRegression, RidgeClassifier
from sklearn.model_selection import FixedThresholdClassifier, GridSearchCV, GroupKFold, TunedThresholdClassifierCV
from sklearn.multiclass import OutputCodeClassifier
from sklearn.naive_bayes import GaussianNB
from sklearn.neighbors import KNeighborsClassifier
from sklearn.pipeline import make_pipeline
from sklearn.preprocessing import StandardScaler
from sklearn.svm import SVC
from sklearn.tree import DecisionTreeClassifier
from sklearn.utils.estimator_checks import check_estimator
from xgboost import XGBClassifier

from credimus import Calibration, Doubt, combine
from credimus.sklearn import ConsensusClassifier, verdict_scorer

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
        for guess, weights, allowed in ((True, None, set()), (False, None, NEED_GUESSES), (True, "learned", set())):
            with warnings.catch_warnings():
                warnings.simplefilter("ignore")
                results = check_estimator(ConsensusClassifier(models, guess=guess, weights=weights), on_fail=None)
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

    def test_learned_weights_outvote_useless_models_row_by_row(self) -> None:
        useless = [(f"noise {i}", GaussianNB().fit(X[i : i + 99], y[:99])) for i in (1, 2, 3)]
        models = [(name, clone(model).fit(X[TRAIN], y[TRAIN])) for name, model in MODELS[:3]] + useless
        by_class = np.argsort(y[KNOWN]) + KNOWN.start
        plain = ConsensusClassifier(models, prefit=True).fit(X[by_class], y[by_class])
        jury = pickle.loads(pickle.dumps(clone(plain).set_params(weights="learned").fit(X[by_class], y[by_class])))
        said, decided, beliefs = jury.predict(X[NEW]), jury.decided(X[NEW]), jury.predict_proba(X[NEW])
        self.assertTrue(plain.decided(X[NEW]).mean() < 0.2 < 0.6 < decided.mean())
        self.assertLess(np.mean(decided & (said != y[NEW])), 0.08)
        self.assertGreater(jury.weights_[:3].sum(), 3 * jury.weights_[3:].sum())
        np.testing.assert_array_equal(jury.classes_[beliefs.argmax(1)][decided], said[decided])
        np.testing.assert_array_equal([jury.predict([row])[0] for row in X[NEW][:50]], said[:50])
        self.assertEqual(jury.verdicts(X[:1])[0].ballots, 6)
        self.assertFalse(hasattr(plain, "predict_proba") or hasattr(plain, "weights_"))
        for either in plain, jury:
            self.assertWarnsRegex(Doubt, "unlike the known ones", either.predict, X[NEW] + [2, 0])
        with self.assertWarns(Doubt):
            self.assertFalse(jury.decided(X[NEW] + [2, 0]).any())
            self.assertTrue(jury.set_params(despite_drift=True).decided(X[NEW] + [2, 0]).any())

    def test_boosters_take_any_labels_and_weights(self) -> None:
        size = {"n_estimators": 10, "max_depth": 2, "n_jobs": 1}
        for truth in y, numbers + 1:
            named = LogisticRegression(class_weight={truth[0]: 2})
            models = [("xgb", XGBClassifier(**size)), ("lgbm", LGBMClassifier(**size, verbose=-1)), ("named", named)]
            jury = ConsensusClassifier(models, guess=True, random_state=0).fit(X, truth)
            self.assertGreater(min(it.right / it.known for it in jury.calibrations_), 0.8)
            jury.fit(X, truth, sample_weight=np.where(truth == truth[0], 100, 1))
            self.assertGreater(np.mean(jury.predict(X) == truth[0]), 0.5)
        self.assertRaisesRegex(ValueError, "sample_weight has the shape", jury.fit, X, truth, sample_weight=[1, 2])

    def test_labels_are_not_renumbered_under_a_positive_label(self) -> None:
        model = FixedThresholdClassifier(XGBClassifier(n_estimators=2, n_jobs=1), threshold=0.1, pos_label=1)
        self.assertRaisesRegex(ValueError, "classes", ConsensusClassifier([("xgb", model)]).fit, X, 1 + numbers % 2)

    def test_an_estimator_may_be_called_like_a_newer_parameter(self) -> None:
        jury = clone(ConsensusClassifier([("base_rates", GaussianNB())])).set_params(base_rates__var_smoothing=0.1)
        self.assertEqual(jury.fit(X, y).named_estimators_.base_rates.var_smoothing, 0.1)

    def test_copies_of_a_person_are_held_out_together(self) -> None:
        people = np.tile(np.arange(500), 8)
        jury = ConsensusClassifier([("by heart", KNeighborsClassifier(1))], random_state=0)
        self.assertTrue(jury.fit(X[people], y[people]).decided(X[NEW]).all())
        for terms in {}, {"hold_out": "latest"}, {"weights": "learned"}:
            self.assertFalse(jury.set_params(**terms).fit(X[people], y[people], groups=people).decided(X[NEW]).any())
        self.assertRaisesRegex(ValueError, "too few groups", jury.fit, X, y, groups=people % 2)
        self.assertRaisesRegex(ValueError, "groups has the shape", jury.fit, X, y, groups=people[1:])

    def test_the_latest_rows_are_held_out(self) -> None:
        jury = ConsensusClassifier(MODELS[1:2], hold_out="latest", known_size=3000).fit(X, y)
        np.testing.assert_array_equal(jury.estimators_[0].theta_, GaussianNB().fit(X[TRAIN], y[TRAIN]).theta_)

    def test_a_ballot_is_the_models_own_answer(self) -> None:
        pair = np.where(y == "cat", "cat", "other")
        for model, truth in [
            (make_pipeline(StandardScaler(), SVC(decision_function_shape="ovo")), y),
            (FixedThresholdClassifier(GaussianNB(), threshold=0.1, pos_label="cat"), pair),
            (make_pipeline(FixedThresholdClassifier(RidgeClassifier(), threshold=0.4)), pair),
            (TunedThresholdClassifierCV(GaussianNB(), cv=2, thresholds=9), pair),
        ]:
            jury = ConsensusClassifier([("only", model)], random_state=0).fit(X[TRAIN], truth[TRAIN])
            self.assertEqual([it.vote for it in jury.ballots(X[KNOWN])[0]], list(jury.estimators_[0].predict(X[KNOWN])))

    def test_the_cost_of_a_wrong_verdict_chooses_the_odds(self) -> None:
        with config_context(enable_metadata_routing=True):
            jury = ConsensusClassifier(MODELS[:2], random_state=0).set_fit_request(groups=True, sample_weight=True)
            for cost, best in (1, 5), (20, 100):
                search = GridSearchCV(jury, {"one_in": [5, 100]}, scoring=verdict_scorer(cost), cv=GroupKFold(2))
                search.fit(X, numbers > 0, groups=np.arange(len(X)) // 4, sample_weight=np.ones(len(X)))
                self.assertEqual(search.best_params_["one_in"], best)

    def test_an_estimators_threshold_can_be_left_aside(self) -> None:
        def verdicts(model: object, **terms: bool) -> list[int]:
            return list(ConsensusClassifier([("a", model)], random_state=0, **terms).fit(X, numbers > 0).predict(X))

        strict = FixedThresholdClassifier(LogisticRegression(), threshold=0.1)
        self.assertEqual(verdicts(strict, use_thresholds=False), verdicts(LogisticRegression()))
        self.assertNotEqual(verdicts(strict), verdicts(LogisticRegression()))

    def test_routing_gives_weights_only_to_those_that_take_them(self) -> None:
        with config_context(enable_metadata_routing=True):
            models = [(str(it), GaussianNB().set_fit_request(sample_weight=it)) for it in (True, False)]
            jury = ConsensusClassifier([*models, MODELS[2]]).fit(X, y, sample_weight=np.full(len(X), 2))
            self.assertEqual([it.class_count_.sum() for it in jury.estimators_[:2]], [5600, 2800])
            twin = clone(ConsensusClassifier(models, prefit=True).set_fit_request(groups=True))
            self.assertTrue(twin.get_metadata_routing().fit.requests["groups"])

    def test_raw_logits_as_probabilities_get_a_warning(self) -> None:
        with self.assertWarnsRegex(UserWarning, "binary:logistic"):
            ConsensusClassifier([("a", XGBClassifier(objective="binary:logitraw"))]).fit(X, numbers > 0)


unittest.main(argv=["sklearn"])
