"""A model's confidence can't be believed, but its record can. This is one member's half of a calibrated jury."""

import warnings
from array import array
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from typing import Any, NamedTuple

from . import _library
from ._arrays import Rows, address, call, places_of, zeros
from ._doubts import Doubt, doubt_of
from ._guesses import Guesses, Output, answers_of
from ._labels import Names, check_same_cases, hypotheses_of, index_of, listed, some
from ._library import DOUBTS_MAX, NO_ANSWER, UNREADABLE, library
from ._reading import Reading, Scale, classes_of


class Ballot(NamedTuple):
    """An answer, and the odds that the member's record backs; None and 0 if it has no answer."""

    vote: str | None
    odds: int


@dataclass(frozen=True, repr=False, eq=False)
class Ballots(Rows[Ballot]):
    """One member's `Ballot` for each case, for `combine` or `Member.cast_votes`.

    Attributes:
        answers: The place of each vote among the `hypotheses`; -1 abstains, and -2 could not be read.
        calibration: The one that made them.
        gaps: How far each vote leads the model's next class. Only a jury with checkers is told these.
        drift: Set if the cases look unlike the known ones, so that these ballots have lost their odds.
    """

    hypotheses: tuple[str, ...]
    answers: "array[int]"
    odds: "array[int]"
    calibration: "Calibration | None" = None
    _index: Any = None
    gaps: "array[float] | None" = None
    drift: Doubt | None = None

    def __post_init__(self) -> None:
        if (self.answers.typecode, self.odds.typecode, len(self.answers)) != ("b", "I", len(self.odds)):
            raise ValueError("make ballots with Calibration.ballots or Ballots.claimed")

    @classmethod
    def claimed(cls, votes: Iterable[object], hypotheses: Iterable[object], odds: int = 2**32 - 1) -> "Ballots":
        """Ballots with odds that no record backs, to try what a liar could do."""
        names = hypotheses_of(hypotheses)
        answers = answers_of(listed(votes, "votes"), names, "votes")
        return cls(names.texts, answers, array("I", (odds * (it >= 0) for it in answers)), None, index_of(votes))

    @classmethod
    def uncalibrated(
        cls,
        scores: Iterable[Any],
        hypotheses: Iterable[object],
        *,
        columns: Iterable[object] | None = None,
        confidence: Iterable[float] | None = None,
        logarithms: bool | None = None,
        scale: Scale | None = None,
        base_rates: Iterable[Any] | None = None,
    ) -> "Ballots":
        """Ballots of a model without known answers, for a jury with checkers. `Calibration` explains the arguments.

        Their odds are 1, so they give no immediate verdict. They count in the jury's next spot check.
        """
        output, names = Output(scores), hypotheses_of(hypotheses)
        confidence = list(confidence) if isinstance(confidence, Iterator) else confidence
        reading = Reading(output, names, columns, confidence, logarithms, scale, base_rates)
        answers, gaps = reading._guess(output, confidence)
        gaps = array("d", [1]) * len(answers) if gaps is None else gaps
        for case, gap in enumerate(gaps):
            if answers[case] >= 0 and not gap > 0:
                answers[case] = NO_ANSWER
        return cls(names.texts, answers, array("I", (it >= 0 for it in answers)), None, output.index, gaps)

    @property
    def unreadable(self) -> list[int]:
        """The cases whose rows could not be read. On those the member is silent."""
        return list(places_of(UNREADABLE, self.answers))

    def _row(self, case: int) -> Ballot:
        return Ballot(self._answer(case), self.odds[case])


class Calibration(Reading):
    """A model's record on cases with known answers, on which it was not trained. It can be pickled.

    Args:
        scores: A row for each case with a score for each hypothesis: lists, a NumPy array, or a table of pandas,
            polars or Arrow. Put no floor under probabilities. For two classes, one column will do. Or the model's
            label for each case, where None abstains.
        truth: The right answer to each case.
        hypotheses: The jury's. Default: the labels of the columns, or else 0, 1 and so on.
        columns: The hypothesis of each column that has no label, such as `model.classes_`. Default: `hypotheses`.
            A model that never saw a class has no column for it. One column alone is for 1, True or "yes".
        confidence: For labels, how sure the model is of each, from 0 up, or as a log-probability.
        logarithms: Whether the scores are log-probabilities or logits. Needed only where the numbers leave doubt.
        by_class: Keep the promise within each true class. A rare class needs this.
        scale: Instead of `logarithms`, which of four the scores are. One column alone needs it, but for probabilities.
        base_rates: Each class's share, by which its probability is divided, so that a rare class can be the answer.

    Attributes:
        known: How many cases count; `right` of them were answered rightly.
        unreadable: The cases that were left out, since their rows could not be read.

    Raises:
        ValueError: Lengths or labels don't match. The message names them.

    Warns:
        Doubt: About the known answers, and in `ballots` about drift.
    """

    def __init__(
        self,
        scores: Iterable[Any],
        truth: Iterable[object],
        hypotheses: Iterable[object] | None = None,
        *,
        columns: Iterable[object] | None = None,
        confidence: Iterable[float] | None = None,
        logarithms: bool | None = None,
        by_class: bool = False,
        scale: Scale | None = None,
        base_rates: Iterable[Any] | None = None,
    ) -> None:
        output, truths = Output(scores), listed(truth, "truth")
        check_same_cases(output.extent, ("truth", len(truths), index_of(truth)))
        if not truths:
            raise ValueError("a calibration takes cases with known answers, and there are none")
        columns = None if columns is None else listed(columns, "columns")
        confidence = list(confidence) if isinstance(confidence, Iterator) else confidence
        names = classes_of(output.header, truths, columns) if hypotheses is None else hypotheses_of(hypotheses)
        super().__init__(output, names, columns, confidence, logarithms, scale, base_rates)
        self.hypotheses, self.by_class, self._truths = names.texts, bool(by_class), _truths(truths, names)
        self._known = self._guess(output, confidence)
        self.unreadable = list(places_of(UNREADABLE, self._known.answers))
        self.known = len(truths) - len(self.unreadable)
        if not self.known:
            raise ValueError("none of the known cases can be read: each has NaN, or a negative probability")
        self._calibrate()
        for doubt in self.doubts():
            warnings.warn(doubt, stacklevel=2)

    def __repr__(self) -> str:
        return f"<Calibration: {self.known} known answers, {100 * self.right / self.known:.0f} % right>"

    def __getstate__(self) -> dict[str, Any]:
        return {name: value for name, value in vars(self).items() if name != "_record"}

    def __setstate__(self, state: dict[str, Any]) -> None:
        vars(self).update(state)
        self._calibrate()

    @property
    def right(self) -> int:
        """How many known cases had the truth as their likeliest answer."""
        return sum(answer == truth for answer, truth in zip(self._known.answers, self._truths, strict=True))

    def ballots(
        self, scores: Iterable[Any], *, confidence: Iterable[float] | None = None, despite_drift: bool = False
    ) -> Ballots:
        """The ballots on new cases, given as the known ones were. A tie abstains.

        If the cases look unlike the known ones, all odds are 1, which decide nothing. `despite_drift` keeps them.
        """
        output = Output(scores)
        self._check_alike(output, confidence)
        return self._cast(self._guess(output, confidence), output.index, despite_drift)

    def doubts(self, members: int = 0, one_in: int = 0) -> list[Doubt]:
        """What speaks against these known answers: in such a jury, or by default in any."""
        found = (_library.Doubt * DOUBTS_MAX)()
        count = library.credimus_doubt_known(address(self._record), members, one_in, found)
        doubts, may_divide = (doubt_of(it, self.hypotheses) for it in found[:count]), self._rates_all()
        return [it for it in doubts if it.code != "neglected_class" or (may_divide and not self._base_rates)]

    def shortfall(self, members: int, one_in: int) -> str | None:
        """Why no ballot could count in such a jury, with the remedy; None if there are enough known answers."""
        short = [it for it in self.doubts(members, one_in) if it.code in ("few_known", "unknown_class", "short_class")]
        # An answer's odds leave out its own class, so one short class can still be answered.
        if not short or (len(short) == 1 and short[0].answer is not None):
            return None
        where = f" in each of {some(it.answer for it in short)}" if len(short) > 1 else ""
        return (
            f"{short[-1].found:.0f} known answers{where} are too few: 1 in {one_in} with {members} members takes at "
            f"least {short[-1].against:.0f}{' of each class' * self.by_class}. Add known answers, or lower one_in"
        )

    def _cast(self, guesses: Guesses, index: object = None, despite_drift: bool = False) -> Ballots:
        """The guesses share their answers with the ballots, so their ties then abstain too."""
        call(library.credimus_doubt_new, address(self._record), guesses.for_library(), drift := _library.Doubt())
        if doubt := doubt_of(drift, self.hypotheses) if drift.code else None:
            warnings.warn(doubt, stacklevel=3)
        odds = zeros("I", len(guesses.answers))
        cast = _library.Ballots(address(guesses.answers), address(odds))
        call(library.credimus_cast, address(self._record), guesses.for_library(), cast)
        if doubt := None if despite_drift else doubt:
            odds = array("I", (it > 0 for it in odds))
        return Ballots(self.hypotheses, guesses.answers, odds, self, index, guesses.gaps, doubt)

    def _calibrate(self) -> None:
        size = library.credimus_calibration_size(len(self._truths))
        self._record = zeros("Q", size // 8 + 1)
        known = self._known.for_library(), address(self._truths), len(self.hypotheses)
        call(library.credimus_calibrate, *known, self.by_class, address(self._record), size)


def _truths(truths: list[Any], names: Names) -> "array[int]":
    try:
        answers = answers_of(truths, names, "truth")
    except ValueError as why:
        raise ValueError(f"{why}. List all classes as hypotheses=, and the model's own as columns=") from None
    if min(answers) < 0:
        raise ValueError(f"truth[{answers.index(min(answers))}] is missing; leave out cases without a known answer")
    return answers
