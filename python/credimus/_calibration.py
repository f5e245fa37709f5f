"""A model's confidence can't be believed, but its record can. This is one member's half of a calibrated jury."""

import warnings
from array import array
from collections import Counter
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from typing import Any, NamedTuple

from . import _library
from ._arrays import Rows, address, call, is_missing, places_of, zeros
from ._guesses import SAMPLE_ROWS, SCALES, Guesses, Output, answers_of
from ._labels import Labelled, Names, check_same_cases, hypotheses_of, index_of, listed, some, text_of
from ._library import UNREADABLE, library

_TELLING = 30  # fewer known answers say little about a record
_RARITY = 3  # a class is rare if an even share would be over so many times its own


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
    """

    hypotheses: tuple[str, ...]
    answers: "array[int]"
    odds: "array[int]"
    calibration: "Calibration | None" = None
    _index: Any = None

    def __post_init__(self) -> None:
        if (self.answers.typecode, self.odds.typecode, len(self.answers)) != ("b", "I", len(self.odds)):
            raise ValueError("make ballots with Calibration.ballots or Ballots.claimed")

    @classmethod
    def claimed(cls, votes: Iterable[object], hypotheses: Iterable[object], odds: int = 2**32 - 1) -> "Ballots":
        """Ballots with odds that no record backs, to try what a liar could do."""
        names = hypotheses_of(hypotheses)
        answers = answers_of(listed(votes, "votes"), names, "votes")
        return cls(names.texts, answers, array("I", (odds * (it >= 0) for it in answers)), None, index_of(votes))

    @property
    def unreadable(self) -> list[int]:
        """The cases whose rows could not be read. On those the member is silent."""
        return list(places_of(UNREADABLE, self.answers))

    def _row(self, case: int) -> Ballot:
        return Ballot(self._answer(case), self.odds[case])


class Calibration:
    """A model's record on cases with known answers, on which it was not trained. It can be pickled.

    Args:
        scores: A row for each case with a score for each hypothesis: lists, a NumPy array, or a pandas or polars
            frame. Put no floor under probabilities. Or the model's label for each case, where None abstains.
        truth: The right answer to each case.
        hypotheses: The jury's. Default: the labels of the columns, or else 0, 1 and so on.
        columns: The hypothesis of each column that has no label, such as `model.classes_`. Default: `hypotheses`.
            A model that never saw a class has no column for it.
        confidence: For labels, how sure the model is of each, from 0 up.
        logarithms: Whether the scores are log-probabilities or logits. Needed only where the numbers leave doubt.
        by_class: Keep the promise within each true class. A rare class needs this.

    Attributes:
        known: How many cases count; `right` of them were answered rightly.
        unreadable: The cases that were left out, since their rows could not be read.

    Raises:
        ValueError: Lengths or labels don't match. The message names them.

    Warns:
        UserWarning: The model made no mistake, does no better than chance, or a class is rare. Drift is not noticed.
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
    ) -> None:
        output, truths = Output(scores), listed(truth, "truth")
        check_same_cases(output.extent, ("truth", len(truths), index_of(truth)))
        if not truths:
            raise ValueError("a calibration takes cases with known answers, and there are none")
        self._names, self._columns = _layout(output.header, truths, hypotheses, columns)
        self.hypotheses, self.by_class = self._names.texts, bool(by_class)
        self._truths = _truths(truths, self._names)
        self._has_two_orders = columns is None and self._columns.texts != self.hypotheses
        self._form = _form(output, confidence)
        self._look = output.look_logarithmic(self._columns) if output.header else False
        if logarithms is None and self._look is None:
            raise ValueError("the scores are not plainly probabilities or logarithms; give logarithms=True or False")
        self._logarithms = bool(self._look if logarithms is None else logarithms)
        self._known = self._guess(output, confidence)
        self.unreadable = list(places_of(UNREADABLE, self._known.answers))
        self.known = len(truths) - len(self.unreadable)
        if not self.known:
            raise ValueError("none of the known cases can be read: each has NaN, or a negative probability")
        self._calibrate()
        for doubt in self._doubts() if self.known >= _TELLING else ():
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

    def ballots(self, scores: Iterable[Any], *, confidence: Iterable[float] | None = None) -> Ballots:
        """The ballots on new cases, given as the known ones were. A tie abstains."""
        output = Output(scores)
        has_any = output.header or not all(map(is_missing, output.cases))
        if has_any and (form := _form(output, confidence)) != self._form:
            raise ValueError(f"the known cases had {self._form}, but these have {form}")
        if output.header and self._has_two_orders and not self._columns.apply_to(output.header):
            raise ValueError(f"the known scores were labelled {some(self._columns.texts)}; label these columns too")
        if output.header and len(output.cases) >= SAMPLE_ROWS:
            look = output.look_logarithmic(self._columns)
            if look is not None and look not in (self._look, self._logarithms):
                raise ValueError(f"the known scores were {SCALES[self._logarithms]}, but these are {SCALES[look]}")
        guesses, odds = self._guess(output, confidence), zeros("I", len(output.cases))
        cast = _library.Ballots(address(guesses.answers), address(odds))
        call(library.credimus_cast, address(self._record), guesses.for_library(), cast)
        return Ballots(self.hypotheses, guesses.answers, odds, self, output.index)

    def shortfall(self, members: int, one_in: int) -> str | None:
        """Why no ballot could count in such a jury, with the remedy; None if there are enough known answers."""
        needed, known, where = library.credimus_odds_needed(members, one_in) - 1, self.known, ""
        if self.by_class:
            counts = Counter(self._truths) - Counter(self._truths[case] for case in self.unreadable)
            rare = [(counts[j], name) for j, name in enumerate(self.hypotheses) if counts[j] < needed]
            # An answer's odds leave out its own class, so the one rare class can still be answered.
            known = needed if len(rare) < 2 else max(rare)[0]
            where = f" in each of {some(name for _, name in rare)}"
        if known >= needed:
            return None
        return (
            f"{known} known answers{where} are too few: 1 in {one_in} with {members} members takes at least {needed}. "
            "Add known answers, or lower one_in"
        )

    def _doubts(self) -> Iterator[str]:
        right, classes, counts = self.right, len(self.hypotheses), Counter(self._truths)
        mistakes = sum(answer >= 0 for answer in self._known.answers) - right
        if right and not mistakes:
            yield "the model has not a single mistake; if it was trained on the known cases, the bound is void"
        if right * (classes - 1) <= mistakes:
            yield "the model does no better than chance; check that its columns name the right classes"
        count, rarest = min((counts[j], name) for j, name in enumerate(self.hypotheses))
        if not self.by_class and count * classes * _RARITY < len(self._truths):
            yield f"{rarest!r} is rare, and only by_class=True bounds the wrong verdicts within each class"

    def _guess(self, output: Output, confidence: object) -> Guesses:
        if self._form == "scores":
            return output.by_scores(self._names, self._columns, self._logarithms)
        return output.by_labels(self._names, confidence)

    def _calibrate(self) -> None:
        size = library.credimus_calibration_size(len(self._truths))
        self._record = zeros("Q", size // 8 + 1)
        known = self._known.for_library(), address(self._truths), len(self.hypotheses)
        call(library.credimus_calibrate, *known, self.by_class, address(self._record), size)


def _form(output: Output, confidence: object) -> str:
    if output.header and confidence is not None:
        raise ValueError("confidence goes with a label for each case, not with a table of scores")
    return "scores" if output.header else "bare labels" if confidence is None else "labels with a confidence"


def _layout(header: Labelled | None, truths: list[Any], hypotheses: object, columns: object) -> tuple[Names, Names]:
    """The hypotheses, and those that have a column."""
    own = None if columns is None else listed(columns, "columns")
    if header and len(header.entries) < 2:
        raise ValueError("scores needs a column for each hypothesis; for a probability p of one of two, add 1 - p")
    if hypotheses is None and header:
        hypotheses = own or header.labels or header.entries
    names = hypotheses_of(sorted(set(map(text_of, truths))) if hypotheses is None else hypotheses)
    if own is None and header and not header.are_default and names.apply_to(header):
        own = header.labels
    places = range(len(names.texts)) if own is None else names.places(own, "scores")
    if header and len(header.entries) != len(places):
        wanted = f"{len(places)}, for {some(names.texts[j] for j in places)}"
        raise ValueError(f"scores has {len(header.entries)} columns; expected {wanted}. Name them with columns=")
    return names, Names((names.texts[j] for j in places), "known columns")


def _truths(truths: list[Any], names: Names) -> "array[int]":
    try:
        answers = answers_of(truths, names, "truth")
    except ValueError as why:
        raise ValueError(f"{why}. List all classes as hypotheses=, and the model's own as columns=") from None
    if min(answers) < 0:
        raise ValueError(f"truth[{answers.index(min(answers))}] is missing; leave out cases without a known answer")
    return answers
