"""A vote of classifiers always answers, and one bad model can turn it. This one answers only where it rarely errs.

It needs scikit-learn, which the extra `credimus[sklearn]` installs.
"""

import math
import warnings
from collections.abc import Iterable
from numbers import Integral
from typing import Any

import numpy as np
from sklearn.base import BaseEstimator, ClassifierMixin, MetaEstimatorMixin, clone
from sklearn.frozen import FrozenEstimator
from sklearn.utils import Bunch, _safe_indexing, assert_all_finite, check_random_state, get_tags, indexable
from sklearn.utils.multiclass import check_classification_targets
from sklearn.utils.parallel import Parallel, delayed
from sklearn.utils.validation import check_is_fitted, column_or_1d, validate_data

from ._calibration import Ballots, Calibration
from ._combine import Combined, check_jury, count_ballots
from ._labels import index_of

__all__ = ["ConsensusClassifier"]


class ConsensusClassifier(ClassifierMixin, MetaEstimatorMixin, BaseEstimator):  # type: ignore[misc]
    """A calibrated jury of classifiers, in the place of a `VotingClassifier`.

    If new cases are like the known ones, at most one case in `one_in` gets a wrong verdict, whatever fewer than a third
    of the estimators do. The price is that some cases stay undecided, which `score` counts as not right.

    Args:
        estimators: Pairs of a name and a classifier, or "drop".
        one_in: The odds. They can be changed without fitting again.
        by_class: Keep the promise within each true class. A rare class needs this.
        known_size: The share, or the number, of the cases that `fit` holds out at random as known answers.
        prefit: The estimators are fitted, on other cases, so all that `fit` gets are known answers.
        undecided: What `predict` gives for a case without a verdict. Default: "undecided" among texts, and among
            numbers -1, or one less than the least class.
        guess: Give such a case the answer with the most votes instead. The promise does not cover guesses.
        n_jobs: How many estimators are fitted at once.
        random_state: For holding out.

    Attributes:
        classes_: All that `y` or an estimator has.
        estimators_: The fitted ones; `named_estimators_` has them by name.
        calibrations_: A `Calibration` for each.
    """

    def __init__(
        self,
        estimators: list[tuple[str, Any]],
        *,
        one_in: int = 20,
        by_class: bool = False,
        known_size: float = 0.3,
        prefit: bool = False,
        undecided: object = None,
        guess: bool = False,
        n_jobs: int | None = None,
        random_state: Any = None,
    ) -> None:
        self.estimators = estimators
        self.one_in = one_in
        self.by_class = by_class
        self.known_size = known_size
        self.prefit = prefit
        self.undecided = undecided
        self.guess = guess
        self.n_jobs = n_jobs
        self.random_state = random_state

    def fit(self, X: Any, y: Any) -> "ConsensusClassifier":
        """Train the estimators on some cases, and calibrate each on the others."""
        members = self._members()
        check_jury(len(members), self.one_in)
        validate_data(self, X, y, skip_check_array=True)
        X, y = indexable(X, column_or_1d(y, warn=True))
        assert_all_finite(y, input_name="y")
        check_classification_targets(y)
        models, classes = list(members.values()), np.unique(y)
        if not (self.prefit or all(isinstance(model, FrozenEstimator) for model in models)):
            train, known = self._split(y)
            cases = _safe_indexing(X, train), y[train]
            models = Parallel(n_jobs=self.n_jobs)(delayed(clone(model).fit)(*cases) for model in models)
            X, y = _safe_indexing(X, known), y[known]
        named = dict(zip(members, models, strict=True))
        classes = _all_classes(named, classes)
        self.calibrations_ = [
            Calibration(_scores(model, X), y, classes, columns=model.classes_, logarithms=True, by_class=self.by_class)
            for model in models
        ]
        self.classes_, self.estimators_, self.named_estimators_ = classes, models, Bunch(**named)
        self._check_odds()
        return self

    def ballots(self, X: Any) -> list[Ballots]:
        """Those of each estimator."""
        check_is_fitted(self, "calibrations_")
        return [it.ballots(_scores(model, X)) for it, model in zip(self.calibrations_, self.estimators_, strict=True)]

    def verdicts(self, X: Any) -> Combined:
        """A row for each case, with its status and odds. Its `explain(i)` says why a case is undecided."""
        index = index_of(X)
        return self._count(self.ballots(X), None if index is None else map(str, index))

    def decided(self, X: Any) -> Any:
        """For each case, whether it has a verdict."""
        return np.asarray(self._count(self.ballots(X)).answers) >= 0

    def predict(self, X: Any) -> Any:
        """Each case's verdict, or else `undecided`."""
        ballots = self.ballots(X)
        answers = np.asarray(self._count(ballots).answers)
        if not self.guess:
            return self._labels()[answers]
        votes = sum(np.asarray(cast.answers)[:, None] == np.arange(len(self.classes_)) for cast in ballots)
        return self.classes_[np.where(answers >= 0, answers, np.argmax(votes, axis=1))]

    def get_params(self, deep: bool = True) -> dict[str, Any]:
        """With `deep`, also each estimator by its name, and its own as `name__parameter`."""
        params: dict[str, Any] = super().get_params(deep=False)
        for name, model in self._named().items() if deep else ():
            own = model.get_params() if hasattr(model, "get_params") else {}
            params |= {name: model} | {f"{name}__{key}": value for key, value in own.items()}
        return params

    def set_params(self, **params: Any) -> "ConsensusClassifier":
        """Any that `get_params` has."""
        self.estimators = params.pop("estimators", self.estimators)
        if params.keys() & self._named():
            self.estimators = [(name, params.pop(name, model)) for name, model in self.estimators]
        super().set_params(**params)
        return self

    def __sklearn_clone__(self) -> Any:
        return type(self)(**self.get_params(deep=False)) if self.prefit else super().__sklearn_clone__()

    def __sklearn_tags__(self) -> Any:
        tags = super().__sklearn_tags__()
        inputs = [get_tags(model).input_tags for model in self._named().values() if hasattr(model, "__sklearn_tags__")]
        tags.input_tags.allow_nan = all(its.allow_nan for its in inputs)
        tags.input_tags.sparse = all(its.sparse for its in inputs)
        return tags

    def _named(self) -> dict[str, Any]:
        """scikit-learn lets only `fit` refuse a parameter."""
        try:
            return dict(self.estimators)
        except (TypeError, ValueError):
            return {}

    def _members(self) -> dict[str, Any]:
        named = self._named()
        if not named or len(named) < len(self.estimators) or not all(isinstance(name, str) for name in named):
            raise ValueError("estimators is a list of (name, classifier), each with another name")
        if taken := [name for name in named if "__" in name or name in self.get_params(deep=False)]:
            raise ValueError(f"an estimator can't be called {taken[0]!r}, which would be taken for a parameter")
        return {name: model for name, model in named.items() if model != "drop"}

    def _split(self, y: Any) -> tuple[Any, Any]:
        """Not by class: the known cases have to be drawn as new ones are."""
        size: Any = self.known_size
        known = int(size) if isinstance(size, Integral) else math.ceil(size * len(y))
        if not 0 < known < len(y):
            raise ValueError(f"known_size={size} of n_samples={len(y)} leaves nothing to train or to calibrate on")
        order = check_random_state(self.random_state).permutation(len(y))
        return order[known:], order[:known]

    def _check_odds(self) -> None:
        check_jury(len(self.calibrations_), self.one_in)
        shortfalls = [it.shortfall(len(self.calibrations_), self.one_in) for it in self.calibrations_]
        if 2 * shortfalls.count(None) <= len(shortfalls):
            warnings.warn(f"No case can be decided. {next(filter(None, shortfalls))}.", stacklevel=3)

    def _count(self, ballots: list[Ballots], subjects: Iterable[str] | None = None) -> Combined:
        self._check_odds()
        return count_ballots(ballots, self.one_in, subjects)

    def _labels(self) -> Any:
        """The classes and then the mark of an undecided case, in a type that scikit-learn's metrics can sort."""
        classes, mark = self.classes_.tolist(), self.undecided
        are_texts = isinstance(classes[0], str)
        if mark is None:
            mark = "undecided" if are_texts else min(0, classes[0]) - 1
        if mark in classes:
            raise ValueError(f"{mark!r} is a class, so it can't mark undecided cases; give another as undecided=")
        return np.array([*classes, mark], dtype=None if isinstance(mark, str) == are_texts else object)


def _all_classes(models: dict[str, Any], known: Any) -> Any:
    for name, model in models.items():
        if not hasattr(model, "classes_"):
            raise ValueError(f"{name!r} is not a fitted classifier: it has no classes_")
        if set(model.classes_).isdisjoint(known):
            raise ValueError(f"{name!r} has the classes {model.classes_}, but y has {known}")
    classes = np.unique(np.concatenate([known, *(model.classes_ for model in models.values())]))
    if len(classes) == 1:
        raise ValueError("y has only one class")
    return classes


def _scores(model: Any, X: Any) -> Any:
    """The finest ranking that the model offers, as logarithms; or else its labels."""
    if len(model.classes_) > 1:
        with np.errstate(divide="ignore", invalid="ignore"):
            if hasattr(model, "predict_log_proba"):
                return np.asarray(model.predict_log_proba(X))
            if hasattr(model, "predict_proba"):
                return np.log(np.asarray(model.predict_proba(X), dtype=float))
        if hasattr(model, "decision_function") and getattr(model, "decision_function_shape", None) != "ovo":
            margins = np.asarray(model.decision_function(X))
            return margins if margins.ndim > 1 else np.column_stack([np.zeros_like(margins), margins])
    return np.asarray(model.predict(X))
