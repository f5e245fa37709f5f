"""Whoever holds all models needs no group to learn what one would decide. This is the jury's half of the rule."""

import warnings
from array import array
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from numbers import Integral
from typing import Any, Literal, NamedTuple

from . import _library
from ._arrays import Rows, address, call, is_missing, places_of, renumbered, zeros
from ._calibration import Ballots, Calibration
from ._labels import Names, check_same_cases, index_of, labelled, listed, some, text_of
from ._library import MEMBERS_MAX, ONE_IN_MAX, UNREADABLE, library
from ._promise import explain_case


class Case(NamedTuple):
    """A row of a jury's table. `one_in` has the odds that a majority has reached, or 0 if there is none."""

    subject: str
    status: Literal["decided", "undecided"]
    outcome: str | None
    one_in: int
    ballots: int


@dataclass(frozen=True, repr=False, eq=False)
class Cases(Rows[Case]):
    """A `Case` for each subject. `pandas.DataFrame` takes the whole, and `numpy.asarray` a column.

    Attributes:
        one_in: At most one case in so many gets a wrong verdict, whatever fewer than a third of the members do.
            This assumes that new cases are like the known ones.
        answers: The place of each outcome among the `hypotheses`; -1 if the case is undecided.
        odds: Those that a majority has reached in each case.
        ballots: How many members voted or abstained in each.
    """

    hypotheses: tuple[str, ...]
    one_in: int
    subjects: Sequence[str] | range
    answers: "array[int]"
    odds: "array[int]"
    ballots: "array[int]"

    def explain(self, case: int) -> str:
        """The outcome of the case at this place, or why it has none."""
        return explain_case(self._answer(case), self.odds[case], self.one_in)

    def _row(self, case: int) -> Case:
        subject, outcome, odds = str(self.subjects[case]), self._answer(case), self.odds[case]
        return Case(subject, "undecided" if outcome is None else "decided", outcome, odds, self.ballots[case])


@dataclass(frozen=True, repr=False, eq=False)
class Combined(Cases):
    """What `combine` gives. `unreadable` has the case and the member of each row that counted as silence."""

    unreadable: list[tuple[int, int]]
    _ids: Sequence[Any] | None = None

    @property
    def ids(self) -> list[Any]:
        """The subjects as they were given, such as whole numbers, for a join with your own table."""
        return list(self.subjects if self._ids is None else self._ids)


def combine(ballots: Iterable[Ballots | None], one_in: int, *, subjects: Iterable[object] | None = None) -> Combined:
    """Decide each case as a calibrated jury does. Unlike a group, this does not wait for a quorum's ballots.

    Args:
        ballots: Those of each of 1 to 256 members, on the same cases in the same order; None for a silent member.
        one_in: At most one case in so many may get a wrong verdict.
        subjects: The names of the cases. Default: their places.

    Raises:
        ValueError: Lengths or hypotheses don't match, or a member has too few known answers for these odds.
            Or the cases look unlike the known ones to a third of the members; fewer only lose their odds.
    """
    members = labelled(ballots, "ballots").entries
    check_jury(len(members), one_in)
    for m, cast in enumerate(members):
        if cast is not None:
            check_ballots(cast, f"ballots[{m}]", len(members), one_in)
    drifts = [cast.drift for cast in members if cast is not None and cast.drift]
    if 3 * len(drifts) >= len(members):
        raise ValueError(f"nothing was decided, since {drifts[0]}")
    return count_ballots(members, one_in, subjects)


def check_jury(members: int, one_in: object) -> None:
    """ctypes would wrap a large number silently."""
    if not isinstance(one_in, Integral) or not 2 <= int(one_in) <= ONE_IN_MAX:
        raise ValueError(f"one_in is {one_in!r}; expected a whole number from 2 to {ONE_IN_MAX:,}, such as 20 for 5 %")
    if not 1 <= members <= MEMBERS_MAX:
        raise ValueError(f"a jury has 1 to {MEMBERS_MAX} members, not {members}")


def check_ballots(ballots: object, place: str, members: int, one_in: int) -> None:
    """That they could count in such a jury."""
    if not isinstance(ballots, Ballots):
        raise TypeError(f"{place} is of type {type(ballots).__name__}; expected Calibration(...).ballots(scores)")
    if ballots.calibration and (shortfall := ballots.calibration.shortfall(members, one_in)):
        raise ValueError(f"{place}: {shortfall}")
    if ballots.calibration:
        warn_of_short_class(ballots.calibration, members, one_in)


def warn_of_short_class(calibration: Calibration, members: int, one_in: int) -> None:
    """The one doubt that depends on the jury, and leaves some ballots their worth."""
    for doubt in calibration.doubts(members, one_in):
        if doubt.code == "short_class":
            warnings.warn(doubt, stacklevel=4)


def answers_among(hypotheses: Sequence[str], ballots: Ballots, place: str) -> "array[int]":
    """The ballots' answers, by their place among the jury's hypotheses."""
    if ballots.hypotheses == hypotheses:
        return ballots.answers
    if set(ballots.hypotheses) != set(hypotheses):
        found = f"{place} is on {some(ballots.hypotheses)}, but the jury on {some(hypotheses)}"
        raise ValueError(f"{found}. Give each Calibration all of the jury's hypotheses")
    return renumbered(ballots.answers, Names(hypotheses).places(ballots.hypotheses, place))


def subjects_of(subjects: object) -> list[str]:
    """Subjects are exact text, so one member's 107.0 would never meet another's 107."""
    names = listed(subjects, "subjects")
    for case, name in enumerate(names):
        if type(name) is not str:
            if is_missing(name) or isinstance(name, float | list):
                raise ValueError(f"subjects[{case}] is {name!r}; expected text or a whole number")
            names[case] = text_of(name)
    return names


def count_ballots(members: Sequence[Ballots | None], one_in: int, subjects: object = None) -> Combined:
    """`combine`, for a jury that has been checked."""
    heard = {m: cast for m, cast in enumerate(members) if cast is not None}
    if not heard:
        raise ValueError("all members are silent, so there are no cases")
    first = next(iter(heard.values()))
    ids = None if subjects is None else listed(subjects, "subjects")
    names = range(len(first)) if ids is None else subjects_of(ids)
    extents = [(f"ballots[{m}]", len(cast), cast._index) for m, cast in heard.items()]
    check_same_cases(*extents, ("subjects", len(names), index_of(subjects)))
    votes = {m: answers_among(first.hypotheses, cast, f"ballots[{m}]") for m, cast in heard.items()}
    columns = (_library.Ballots * len(members))()
    for m, cast in heard.items():
        columns[m] = _library.Ballots(address(votes[m]), address(cast.odds))
    answers, odds = zeros("b", len(names)), zeros("I", len(names))
    verdicts = _library.Ballots(address(answers), address(odds))
    call(library.credimus_combine, columns, len(members), len(names), one_in, verdicts)
    return Combined(first.hypotheses, int(one_in), names, answers, odds, *heard_of(votes, len(names)), ids)


def heard_of(answers: dict[int, "array[int]"], cases: int) -> tuple["array[int]", list[tuple[int, int]]]:
    """How many of these members have a ballot on each case, and the case and the member of each that is lacking."""
    unreadable = sorted((case, m) for m, its in answers.items() for case in places_of(UNREADABLE, its))
    counts = array("H", [len(answers)]) * cases
    for case, _ in unreadable:
        counts[case] -= 1
    return counts, unreadable
