"""A vote of classifiers always answers, and one bad model can turn it. This one answers only where it rarely errs.

It needs scikit-learn, which the extra `credimus[sklearn]` installs.
"""

import math
import warnings
from array import array
from collections.abc import Callable, Iterable
from copy import deepcopy
from dataclasses import replace
from functools import partial
from numbers import Integral
from typing import Any, Literal

import numpy as np
from sklearn.base import BaseEstimator, ClassifierMixin, MetaEstimatorMixin
from sklearn.exceptions import NotFittedError
from sklearn.frozen import FrozenEstimator
from sklearn.utils import Bunch, _safe_indexing, assert_all_finite, check_random_state, get_tags, indexable
from sklearn.utils.metaestimators import available_if
from sklearn.utils.multiclass import check_classification_targets
from sklearn.utils.parallel import Parallel, delayed
from sklearn.utils.validation import check_is_fitted, column_or_1d, validate_data

from ._calibration import Ballots, Calibration
from ._combine import Combined, check_jury, count_ballots, heard_of, warn_of_short_class
from ._doubts import Doubt
from ._estimators import Voter
from ._guesses import Guesses, Output
from ._labels import index_of
from ._library import SAMPLE_MAX
from ._pool import Pool

__all__ = ["ConsensusClassifier", "verdict_scorer"]

# An estimator may be called like these parameters, as in 0.6.0. The bare name then stands for the estimator.
_SHARED_NAMES = {"weights", "hold_out", "base_rates", "use_thresholds"}


class ConsensusClassifier(ClassifierMixin, MetaEstimatorMixin, BaseEstimator):  # type: ignore[misc]
    """A calibrated jury of classifiers, in the place of a `VotingClassifier`.

    If new cases are like the known ones, at most one case in `one_in` gets a wrong verdict, whatever fewer than a third
    of the estimators do. The price is that some cases stay undecided, which `score` counts as not right.

    Args:
        estimators: Pairs of a name and a classifier, or "drop".
        one_in: The odds. They can be changed without fitting again.
        by_class: Keep the promise within each true class. A rare class needs this.
        known_size: The share, or the number, of the cases that `fit` holds out as known answers.
        prefit: The estimators are fitted, on other cases, so all that `fit` gets are known answers.
        undecided: What `predict` gives for a case without a verdict. Default: "undecided" among texts, and among
            numbers -1, or one less than the least class.
        guess: Give such a case the answer with the most votes instead. The promise does not cover guesses.
        n_jobs: How many estimators are fitted at once.
        random_state: For holding out.
        weights: "learned" weighs the estimators on half of the known answers, and calibrates their pooled belief on
            the others. That decides more, but assumes that no estimator can tell new cases from known ones.
        hold_out: Whether the known answers are "random" rows, or the "latest", which are the last.
        base_rates: Each class's share, by which the estimators' probabilities are divided.
        use_thresholds: An estimator with a threshold of its own, such as a `FixedThresholdClassifier`, answers by that.
            With False, each answers with its likeliest class.
        despite_drift: Keep the odds of an estimator to which a batch looks unlike the known cases. By default it then
            backs no verdict in that batch.

    Attributes:
        classes_: All that `y` or an estimator has.
        estimators_: The fitted ones; `named_estimators_` has them by name.
        calibrations_: A `Calibration` for each.
        weights_: If they are learned, one for each.
    """

    # Pickles of earlier releases lack these.
    weights: Literal["learned"] | None = None
    hold_out: Literal["random", "latest"] = "random"
    base_rates: Any = None
    use_thresholds: bool = True
    despite_drift: bool = False
    _voters: list[Voter] | None = None
    _pooled: tuple[Pool, Calibration] | None = None
    __metadata_request__fit = {"sample_weight": None}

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
        weights: Literal["learned"] | None = None,
        hold_out: Literal["random", "latest"] = "random",
        base_rates: Any = None,
        use_thresholds: bool = True,
        despite_drift: bool = False,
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
        self.weights = weights
        self.hold_out = hold_out
        self.base_rates = base_rates
        self.use_thresholds = use_thresholds
        self.despite_drift = despite_drift

    def fit(self, X: Any, y: Any, *, groups: Any = None, **fit_params: Any) -> "ConsensusClassifier":
        """Train the estimators on some cases, and calibrate each on the others.

        Args:
            X: The cases.
            y: Their classes.
            groups: One for each row, such as its person. No group is both trained on and held out.
            fit_params: `sample_weight`, for training. The bound counts all cases alike, but for those of weight 0.
        """
        members = self._members()
        check_jury(len(members), self.one_in)
        if self.weights not in (None, "learned") or self.hold_out not in ("random", "latest"):
            raise ValueError('weights is None or "learned", and hold_out is "random" or "latest"')
        if unknown := fit_params.keys() - {"sample_weight"}:
            raise TypeError(f"fit takes groups and sample_weight, not {min(unknown)}")
        validate_data(self, X, y, skip_check_array=True)
        X, y = indexable(X, column_or_1d(y, warn=True))
        assert_all_finite(y, input_name="y")
        check_classification_targets(y)
        groups = None if groups is None else _for_each_row(groups, "groups", len(y))
        by_row = {name: _for_each_row(it, name, len(y)) for name, it in fit_params.items() if it is not None}
        if by_row and len(np.unique(y[by_row["sample_weight"] != 0])) < 2:
            raise ValueError("sample_weight is zero for all but one class at most")
        voters, known = self._train(list(members.values()), X, y, groups, by_row)
        if by_row:
            known = known[by_row["sample_weight"][known] != 0]
        classes = _all_classes(dict(zip(members, voters, strict=True)), np.unique(y))
        X = X if len(known) == len(y) else _safe_indexing(X, known)
        calibrations = [self._calibrate(voter, X, y[known], classes) for voter in voters]
        self._pooled = self._learn(calibrations, None if groups is None else groups[known]) if self.weights else None
        self.classes_, self.calibrations_, self._voters = classes, calibrations, voters
        self.estimators_ = [voter.model for voter in voters]
        self.named_estimators_ = Bunch(**dict(zip(members, self.estimators_, strict=True)))
        self._check_odds()
        return self

    @property
    def weights_(self) -> Any:
        """How many nats a vote of middling sureness counts."""
        return np.array(self._pool().weights)

    def ballots(self, X: Any) -> list[Ballots]:
        """Those of each estimator."""
        return [its.ballots(scores, despite_drift=self.despite_drift) for its, scores in self._scores(X)]

    def verdicts(self, X: Any) -> Combined:
        """A row for each case, with its status and odds. Its `explain(i)` says why a case is undecided."""
        index = index_of(X)
        cases = self._count(self._guesses(X), None if index is None else map(str, index))
        return cases if index is None else replace(cases, _ids=list(index))

    def decided(self, X: Any) -> Any:
        """For each case, whether it has a verdict."""
        return np.asarray(self._count(self._guesses(X)).answers) >= 0

    def predict(self, X: Any) -> Any:
        """Each case's verdict, or else `undecided`."""
        guesses = self._guesses(X)
        answers = np.asarray(self._count(guesses).answers)
        if not self.guess:
            return self._labels()[answers]
        votes = (np.asarray(it.answers)[:, None] == np.arange(len(self.classes_)) for it in guesses)
        likeliest = np.argmax(self._probabilities(guesses) if self._pooled else sum(votes), axis=1)
        return self.classes_[np.where(answers >= 0, answers, likeliest)]

    @available_if(lambda self: self.weights == "learned")  # type: ignore[untyped-decorator]
    def predict_proba(self, X: Any) -> Any:
        """The pooled belief, which the promise does not cover. By class, it takes all classes for equally common."""
        return self._probabilities(self._guesses(X))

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
        if not self.prefit:
            return super().__sklearn_clone__()
        twin: Any = type(self)(**self.get_params(deep=False))
        if hasattr(self, "_metadata_request"):
            twin._metadata_request = deepcopy(self._metadata_request)
        return twin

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
        reserved = self.get_params(deep=False).keys() - _SHARED_NAMES
        if taken := [name for name in named if "__" in name or name in reserved]:
            raise ValueError(f"an estimator can't be called {taken[0]!r}, which would be taken for a parameter")
        return {name: model for name, model in named.items() if model != "drop"}

    def _train(self, models: list[Any], X: Any, y: Any, groups: Any, by_row: dict[str, Any]) -> tuple[list[Voter], Any]:
        """With the rows that are held out. Not by class: the known cases have to be drawn as new ones are."""
        if self.prefit or all(isinstance(model, FrozenEstimator) for model in models):
            return [Voter(model, thresholds=self.use_thresholds) for model in models], np.arange(len(y))
        size: Any = self.known_size
        count = int(size) if isinstance(size, Integral) else math.ceil(size * len(y))
        if not 0 < count < len(y):
            raise ValueError(f"known_size={size} of n_samples={len(y)} leaves nothing to train or to calibrate on")
        is_latest = self.hold_out == "latest"
        order = np.arange(len(y))[::-1] if is_latest else _shuffled(len(y), groups, self.random_state)
        known, train = _cut(order, groups, count, "train on and to hold out")
        train = np.sort(train) if is_latest else train
        lesson = _safe_indexing(X, train), y[train], {name: it[train] for name, it in by_row.items()}
        fits = (delayed(Voter.fitted)(model, *lesson, self.use_thresholds) for model in models)
        return Parallel(n_jobs=self.n_jobs)(fits), known

    def _calibrate(self, voter: Voter, X: Any, y: Any, classes: Any) -> Calibration:
        terms = {"logarithms": True, "by_class": self.by_class, "base_rates": self.base_rates}
        return Calibration(voter.scores(X), y, classes, columns=voter.classes, **terms)

    def _learn(self, members: list[Calibration], groups: Any) -> tuple[Pool, Calibration]:
        """The known cases may be sorted, so their halves are shuffled, always alike."""
        truths, names = np.asarray(members[0]._truths), members[0].hypotheses
        order = _shuffled(len(truths), groups, 0)
        first, second = _cut(order, groups, max(len(truths) // 2, groups is not None), "weigh on and to calibrate on")
        first = first[: SAMPLE_MAX // 2]
        lesson = [_rows_of(it._known, first) for it in members], array("b", truths[first].tobytes())
        pool = Pool(*lesson, len(names), bool(self.by_class))
        said, gaps = pool.guesses([_rows_of(it._known, second) for it in members])
        labels = np.array([*names, None], dtype=object)
        with warnings.catch_warnings():
            warnings.simplefilter("ignore", Doubt)  # The members' calibrations have told them.
            return pool, Calibration(
                labels[said], labels[truths[second]], names, confidence=gaps, by_class=self.by_class
            )

    def _pool(self) -> Pool:
        if self._pooled is None:
            raise NotFittedError('this takes a fit with weights="learned"')
        return self._pooled[0]

    def _probabilities(self, guesses: list[Guesses]) -> Any:
        return np.asarray(self._pool().probabilities(guesses)).reshape(-1, len(self.classes_))

    def _scores(self, X: Any) -> Iterable[tuple[Calibration, Any]]:
        check_is_fitted(self, "calibrations_")
        voters = self._voters or [Voter(model, looks_inside=False) for model in self.estimators_]
        return ((calibration, voter.scores(X)) for calibration, voter in zip(self.calibrations_, voters, strict=True))

    def _guesses(self, X: Any) -> list[Guesses]:
        return [calibration._guess(Output(scores), None) for calibration, scores in self._scores(X)]

    def _check_odds(self) -> None:
        jury = [self._pooled[1]] if self._pooled else self.calibrations_
        check_jury(len(jury), self.one_in)
        shortfalls = [it.shortfall(len(jury), self.one_in) for it in jury]
        if 2 * shortfalls.count(None) <= len(shortfalls):
            half = "The pool is one member, with half of the known answers. " if self._pooled else ""
            warnings.warn(f"No case can be decided. {half}{next(filter(None, shortfalls))}.", stacklevel=3)
        else:
            warn_of_short_class(jury[0], len(jury), self.one_in)

    def _count(self, guesses: list[Guesses], subjects: Iterable[str] | None = None) -> Combined:
        self._check_odds()
        cast = partial(Calibration._cast, despite_drift=self.despite_drift)
        if self._pooled is None:
            return count_ballots(list(map(cast, self.calibrations_, guesses)), self.one_in, subjects)
        pool, calibration = self._pooled
        cases = count_ballots([cast(calibration, pool.guesses(guesses))], self.one_in, subjects)
        ballots, unreadable = heard_of({m: it.answers for m, it in enumerate(guesses)}, len(cases))
        return replace(cases, ballots=ballots, unreadable=unreadable)

    def _labels(self) -> Any:
        """The classes and then the mark of an undecided case, in a type that scikit-learn's metrics can sort."""
        classes, mark = self.classes_.tolist(), self.undecided
        are_texts = isinstance(classes[0], str)
        if mark is None:
            mark = "undecided" if are_texts else min(0, classes[0]) - 1
        if mark in classes:
            raise ValueError(f"{mark!r} is a class, so it can't mark undecided cases; give another as undecided=")
        return np.array([*classes, mark], dtype=None if isinstance(mark, str) == are_texts else object)


def _all_classes(voters: dict[str, Voter], known: Any) -> Any:
    for name, voter in voters.items():
        if voter.classes is None:
            raise ValueError(f"{name!r} is not a fitted classifier: it has no classes_")
        if set(voter.classes).isdisjoint(known):
            raise ValueError(f"{name!r} has the classes {voter.classes}, but y has {known}")
    classes = np.unique(np.concatenate([known, *(voter.classes for voter in voters.values())]))
    if len(classes) == 1:
        raise ValueError("y has only one class")
    return classes


def _for_each_row(values: Any, name: str, rows: int) -> Any:
    values = np.asarray(values)
    if values.shape != (rows,):
        raise ValueError(f"{name} has the shape {values.shape}, but y has {rows} rows")
    return values


def _cut(order: Any, groups: Any, count: int, purpose: str) -> tuple[Any, Any]:
    """At least `count` rows from the start of `order`, and the rest. A group stands where its first row does."""
    if groups is not None:
        _, firsts, own = np.unique(groups[order], return_index=True, return_inverse=True)
        if len(firsts) < 2:
            raise ValueError(f"too few groups: there is one left to {purpose}. Give more, or change known_size")
        order, places = order[np.argsort(firsts[own], kind="stable")], np.sort(firsts[own])
        count = min(places.searchsorted(places[count - 1], "right"), places.searchsorted(places[-1]))
    return order[:count], order[count:]


def _shuffled(rows: int, groups: Any, random_state: Any) -> Any:
    """A large group is no likelier to come first than a small one."""
    chance = check_random_state(random_state)
    if groups is None:
        return chance.permutation(rows)
    names, own = np.unique(groups, return_inverse=True)
    return np.argsort(chance.permutation(len(names))[own], kind="stable")


def _rows_of(guesses: Guesses, rows: Any) -> Guesses:
    gaps = None if guesses.gaps is None else array("d", np.asarray(guesses.gaps)[rows].tobytes())
    return Guesses(array("b", np.asarray(guesses.answers)[rows].tobytes()), gaps)


def verdict_scorer(cost: float = 1) -> Callable[..., float]:
    """For `scoring=`: the mean of 1 for each right verdict, -`cost` for a wrong one, and 0 for an undecided case."""
    return partial(_score_verdicts, cost=cost)


def _score_verdicts(estimator: Any, X: Any, y: Any, sample_weight: Any = None, *, cost: float) -> float:
    classes, pairs = set(estimator.classes_), zip(estimator.predict(X), column_or_1d(y), strict=True)
    gains = [0 if said not in classes else 1 if said == truth else -cost for said, truth in pairs]
    return float(np.average(gains, weights=sample_weight))
