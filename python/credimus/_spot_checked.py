"""A spot check's result must join the user's own frame, say what is left to do, and explain itself to others."""

from array import array
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any, Literal, NamedTuple

import msgspec

from ._arrays import Rows
from ._connection import FilePath
from ._sample import REVIEW_MARK, Sample, ToReview, frame_of, save_html
from ._spot_figures import Figures

DECIDED, UNSURE, UNBACKED, CHECKED, LEFT_OUT, REVIEWED = range(6)
_Status = Literal["decided", "undecided", "checked", "left out", "reviewed"]
_FATES: list[tuple[_Status, str]] = [
    ("decided", "It has reached 1 in {odds}."),
    ("undecided", "The members are not sure enough: they reached 1 in {odds}, and need 1 in {one_in}."),
    ("undecided", "No one class leads with the votes of enough members."),
    ("checked", "It is in the sample."),
    ("left out", "Too few members name it, so the bound does not count it."),
    ("reviewed", "A person has answered it, outside the sample."),
]


class SpotCase(NamedTuple):
    """A row of a spot check's table. A checked or reviewed case has the person's answer as the outcome."""

    subject: str
    status: _Status
    outcome: str | None
    one_in: int
    ballots: int


class Weighed(NamedTuple):
    """A member's weight in the pool, and its record in the sample."""

    weight: float
    votes: int
    right: int


@dataclass(frozen=True, repr=False, eq=False)
class SpotChecked(Rows[SpotCase]):
    """A `SpotCase` for each row. `pandas.DataFrame` takes the whole, and `numpy.asarray` a column.

    In a notebook, it displays as the report.

    Attributes:
        answers: The place of each outcome among the `hypotheses`; -1 if there is none.
        odds: For each case, the largest `one_in` that would decide it.
        wrong_at_most: No more verdicts were wrong before any review, in `confidence` of 100 draws. `figures.table` has
            the limit for the table as it now is.
    """

    hypotheses: tuple[str, ...]
    one_in: int
    subjects: Sequence[str]
    answers: "array[int]"
    odds: "array[int]"
    ballots: "array[int]"
    sample: Sample
    members: dict[str, Weighed]
    decided: int
    undecided: int
    wrong_at_most: int
    confidence: int
    _fates: "array[int]"
    reviewed: int = 0
    _ids: Sequence[Any] = ()
    _json: bytes = b""
    _html: str = ""
    _classes: Sequence[Any] = ()

    def __repr__(self) -> str:
        reviewed = f"{self.reviewed} reviewed, " * bool(self.reviewed)
        counts = f"{len(self.sample)} checked, {self.decided} decided, {reviewed}{self.undecided} undecided"
        wrong = now.wrong_at_most if self._json and (now := self.figures.table) else self.wrong_at_most
        return f"<SpotChecked: {counts}; at most {wrong} wrong, with {self.confidence} % confidence>"

    def _repr_html_(self) -> str | None:
        return self._html[self._html.find("<style>") :] or None

    @property
    def ids(self) -> list[Any]:
        """The subjects as they were given, such as whole numbers. `subjects` has them as text."""
        return list(self._ids or self.subjects)

    @property
    def figures(self) -> Figures:
        """The report's figures: the table's accuracy, coverage, and those of each class and member."""
        self._need_report()
        return msgspec.json.decode(self._json, type=Figures)

    def to_frame(self) -> Any:
        """Return a frame of pandas with your own index, and the columns status, outcome, one_in and ballots.

        The outcomes have the type of your own classes, such as whole numbers.
        """
        outcomes = [*(self._classes or self.hypotheses), None]
        columns: dict[str, Sequence[Any]] = {
            "status": [_FATES[fate][0] for fate in self._fates],
            "outcome": [outcomes[answer] for answer in self.answers],
            "one_in": self.odds.tolist(),
            "ballots": self.ballots.tolist(),
        }
        return frame_of(columns, self.ids, self.sample._index_names)

    def to_review(self) -> ToReview:
        """Return the undecided cases, for a person to answer."""
        cases = [case for case, fate in enumerate(self._fates) if fate in (UNSURE, UNBACKED)]
        ids, sample = self.ids, self.sample
        return ToReview(
            [ids[case] for case in cases], cases, REVIEW_MARK + sample.draw,
            _index_names=sample._index_names, _hidden=sample._hidden, _rows=len(self),
        )  # fmt: skip

    def save_report(self, path: FilePath) -> None:
        """Write the report as one HTML file. Raises `FileExistsError` rather than replace a file of another kind."""
        self._need_report()
        save_html(path, self._html)

    def _need_report(self) -> None:
        if not self._html:
            raise ValueError("this table is from a version of Credimus that made no report; decide it again")

    def explain(self, case: int) -> str:
        """The outcome of the case at this place, or why it has none."""
        why = _FATES[self._fates[case]][1].format(odds=self.odds[case], one_in=self.one_in)
        return f"{self._answer(case) or 'no verdict'}\n{why}"

    def _row(self, case: int) -> SpotCase:
        status = _FATES[self._fates[case]][0]
        return SpotCase(self.subjects[case], status, self._answer(case), self.odds[case], self.ballots[case])
