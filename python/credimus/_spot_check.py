"""Known answers say little about cases that have drifted. A random sample of the very cases at hand says enough."""

import secrets
import warnings
from array import array
from collections.abc import Callable, Iterable, Mapping, Sequence
from ctypes import create_string_buffer
from dataclasses import dataclass
from difflib import get_close_matches
from numbers import Integral
from typing import Any, Literal, NamedTuple

from . import _library
from ._arrays import Rows, address, call, is_missing, number, zeros
from ._connection import FilePath
from ._labels import Names, labelled, some, text_of
from ._library import NO_ANSWER, ONE_IN_MAX, SAMPLE_MAX, STAMP_SIZE, library
from ._reading import Scale
from ._sample import Sample, Sheet
from ._votes import Votes

_Status = Literal["decided", "undecided", "checked", "left out"]
_FATES: list[tuple[_Status, str]] = [
    ("decided", "It has reached 1 in {odds}."),
    ("undecided", "The members are not sure enough: they reached 1 in {odds}, and need 1 in {one_in}."),
    ("undecided", "No one class leads with the votes of enough members."),
    ("checked", "It is in the sample."),
    ("left out", "Too few members name it, so the bound does not count it."),
]


class SpotCase(NamedTuple):
    """A row of a spot check's table. A checked case has its truth as the outcome."""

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

    Attributes:
        answers: The place of each outcome among the `hypotheses`; -1 if there is none.
        odds: For each case, the largest `one_in` that would decide it.
        wrong_at_most: No more of this table's verdicts are wrong, in `confidence` of 100 draws.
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

    def __repr__(self) -> str:
        counts = f"{len(self.sample)} checked, {self.decided} decided, {self.undecided} undecided"
        return f"<SpotChecked: {counts}; at most {self.wrong_at_most} wrong, with {self.confidence} % confidence>"

    def explain(self, case: int) -> str:
        """The outcome of the case at this place, or why it has none."""
        why = _FATES[self._fates[case]][1].format(odds=self.odds[case], one_in=self.one_in)
        return f"{self._answer(case) or 'no verdict'}\n{why}"

    def _row(self, case: int) -> SpotCase:
        status = _FATES[self._fates[case]][0]
        return SpotCase(self.subjects[case], status, self._answer(case), self.odds[case], self.ballots[case])


def _whole(value: object, name: str, least: int, most: int) -> int:
    """ctypes would wrap a large number silently."""
    if not isinstance(value, Integral) or not least <= int(value) <= most:
        raise ValueError(f"{name} is {value!r}; expected a whole number from {least} to {most:,}")
    return int(value)


class _Draw:
    """One draw in the library, with all that it borrows."""

    def __init__(self, votes: Votes, stamp: _library.Stamp) -> None:
        self.votes, self._borrowed = votes, votes.for_library()
        size = library.credimus_draw_size(self._borrowed, stamp.size)
        self._draw = _library.Draw.from_buffer(zeros("Q", size // 8 + 1))
        call(library.credimus_spot_draw, self._borrowed, stamp, self._draw, size)
        library.credimus_stamp_write(self._draw.stamp, text := create_string_buffer(STAMP_SIZE))
        cases, reach = self._draw.sample[: stamp.size], library.credimus_spot_reach(self._draw.cases, stamp.size, 0)
        self.sample = Sample([votes.given[case] for case in cases], cases, text.value.decode(), reach)
        self.subjects = [votes.subjects[case] for case in cases]
        if left_out := len(votes.subjects) - self._draw.cases:
            witnesses = self._draw.stamp.witnesses
            warnings.warn(
                f"{left_out} rows are left out, since fewer than {witnesses=} members name them", stacklevel=3
            )

    def terms(self, one_in: int, confidence: int | None, by_class: bool) -> _library.SpotTerms:
        """If this sample can meet them."""
        percent = 0 if confidence is None else _whole(confidence, "confidence", 50, 99)
        if by_class and percent:
            raise ValueError("a bound by class holds only on average, so it takes no confidence")
        reach = library.credimus_spot_reach(self._draw.cases, len(self.sample), percent)
        if _whole(one_in, "one_in", 2, ONE_IN_MAX) > reach:
            raise ValueError(f"a sample of {len(self.sample)} is too small for 1 in {one_in}: it reaches 1 in {reach}")
        return _library.SpotTerms(one_in, percent, bool(by_class))

    def decide(self, truth: object, terms: _library.SpotTerms) -> SpotChecked:
        """The table."""
        votes, rows, report = self.votes, len(self.votes.subjects), _library.SpotReport()
        truths = _truths(_in_order(truth, self.subjects), self.subjects, votes.classes)
        fates, answers, odds = zeros("B", rows), zeros("b", rows), zeros("I", rows)
        verdicts = _library.Ballots(address(answers), address(odds))
        call(library.credimus_spot_decide, self._draw, address(truths), terms, address(fates), verdicts, report)
        if terms.is_by_class and report.rarest_tested < (needed := terms.one_in - 1):
            found = f"{report.rarest_tested} of class {votes.classes.texts[report.rarest]!r}"
            warnings.warn(f"the sample's second half has {found}, and it takes {needed} to rule it out", stacklevel=3)
        weighed = (Weighed(it.weight, it.votes, it.right) for it in report.members)
        decided, unsure, unbacked, *_ = report.rows
        ballots = array("H", self._draw.ballots[: 2 * rows])
        return SpotChecked(
            votes.classes.texts, terms.one_in, votes.subjects, answers, odds, ballots,
            self.sample, dict(zip(votes.members, weighed, strict=False)), decided, unsure + unbacked,
            report.wrong_at_most, report.confidence, fates,
        )  # fmt: skip


def _in_order(truth: object, drawn: list[str]) -> list[Any]:
    given = labelled(truth, "truth")
    if given.labels is None:
        if len(given.entries) != len(drawn):
            raise ValueError(f"truth has {len(given.entries)} answers, but the sample has {len(drawn)} cases")
        return given.entries
    by_subject, wanted = dict[str, Any](), set(drawn)
    for subject, answer in zip(map(text_of, given.labels), given.entries, strict=True):
        if subject in wanted and text_of(by_subject.setdefault(subject, answer)) != text_of(answer):
            raise ValueError(f"truth has two different answers for {subject!r}")
    if not isinstance(truth, Mapping) and (lacking := [subject for subject in drawn if subject not in by_subject]):
        raise ValueError(f"the index of truth lacks the subjects {some(lacking)}; to go by position, use to_numpy()")
    return list(map(by_subject.get, drawn))


def _class_of(answer: object, classes: Names) -> int:
    """A spreadsheet may change a word's case, and a number's form."""
    alike = [j for j, name in enumerate(classes.texts) if name.lower() == text_of(answer).lower()]
    found = classes.find(answer), alike[0] if len(alike) == 1 else None, classes.find(number(answer))
    return next((j for j in found if j is not None), NO_ANSWER)


def _truths(answers: list[Any], drawn: list[str], classes: Names) -> "array[int]":
    texts = ["" if is_missing(answer) else text_of(answer) for answer in answers]
    truths = array(
        "b", [_class_of(it, classes) if text else NO_ANSWER for it, text in zip(answers, texts, strict=True)]
    )
    doubts = []
    if blank := [subject for subject, text in zip(drawn, texts, strict=True) if not text]:
        doubts.append(f"{len(blank)} of {len(drawn)} answers are blank: {some(blank)}")
    if unknown := [text for text, truth in zip(texts, truths, strict=True) if text and truth < 0]:
        near = {match for text in set(unknown) for match in get_close_matches(text, classes.texts, 1)}
        hint = f"did you mean {some(sorted(near))}?" if near else f"those are {some(classes.texts)}"
        doubts.append(f"{len(unknown)} of {len(drawn)} answers are no class: {some(sorted(set(unknown)))} ({hint})")
    if max(truths) < 0:
        raise ValueError("; ".join(doubts))
    for doubt in doubts:
        warnings.warn(f"{doubt}. Whatever the members say there counts as a mistake", stacklevel=4)
    return truths


class SpotCheck:
    """Fixes the members' votes. `draw` a sample, have it checked, and `decide` the other cases; or `run` both steps.

    On average over the draw, at most one unchecked case in `one_in` gets a wrong verdict, whatever the votes are.

    Args:
        models: Each member's scores or labels, as `Calibration` takes them, or its `Ballots`: in a list, a mapping by
            name, or an array with the members first. Or one frame, with a column of labels for each member, or columns
            named MEMBER:CLASS. None abstains, and NaN is a case that the member does not name.
        hypotheses: The classes. Default: all that the members name, or else 0, 1 and so on.
        subjects: The names of the cases. Default: pandas' index, or else their places.
        sureness: For members that give labels, their confidence in each; arranged as `models`.
        logarithms: As for `Calibration`, and so are `scale` and `base_rates`.

    Raises:
        ValueError: Lengths or labels don't match. The message names them.
    """

    def __init__(
        self,
        models: Iterable[Any],
        hypotheses: Iterable[object] | None = None,
        *,
        subjects: Iterable[object] | None = None,
        sureness: Iterable[Any] | None = None,
        logarithms: bool | None = None,
        scale: Scale | None = None,
        base_rates: Iterable[Any] | None = None,
    ) -> None:
        self._votes = Votes(models, hypotheses, subjects, sureness, (logarithms, scale, base_rates))
        self.hypotheses = self._votes.classes.texts

    def draw(self, size: int, *, witnesses: int | None = None, seed: str | int | None = None) -> Sample:
        """Draw once: drawing again until the result pleases voids the bound.

        Args:
            size: How many cases will be checked.
            witnesses: How many members must name a case, and back its answer. Default: a third.
            seed: Only to repeat a draw. One that a member could guess voids the bound.
        """
        return _Draw(self._votes, self._stamp(size, witnesses, seed)).sample

    def decide(
        self,
        sample: Sample | FilePath,
        truth: Iterable[object] | None = None,
        *,
        one_in: int = 20,
        confidence: int | None = None,
        by_class: bool = False,
    ) -> SpotChecked:
        """Weigh the members on half of the sample, and measure their pool on the other half.

        Args:
            sample: From `draw`, or its file, which `credimus spot-check` may have written.
            truth: Answers in the order of `Sample.subjects`, or a mapping or Series by subject. Default: the file's.
            one_in: At most one unchecked case in so many may get a wrong verdict.
            confidence: A percentage. The bound then holds for this very table, in so many of 100 draws.
            by_class: Keep the bound within each true class.

        Raises:
            ValueError: The votes or the sample's rows have changed since the draw, or it is too small for these odds.

        Warns:
            UserWarning: Answers are blank, or no class. They count as mistakes.
        """
        source, stamp = sample if isinstance(sample, Sample) else Sheet(sample), _library.Stamp()
        call(library.credimus_stamp_read, text := source.draw.encode(), len(text), stamp)
        draw = _Draw(self._votes, stamp)
        if isinstance(source, Sheet):
            written = source.truths(draw.subjects)
            if truth is not None and (any(written) or labelled(truth, "truth").labels is None):
                raise ValueError("beside a sample's file, truth must go by subject, and the file must have no answers")
            truth = written if truth is None else truth
        else:
            subjects = list(map(text_of, source.subjects))
            truth = dict(zip(subjects, _in_order(truth, subjects), strict=True))
        return draw.decide(truth, draw.terms(one_in, confidence, by_class))

    def run(
        self,
        size: int,
        answer: Callable[[list[Any]], Iterable[object]],
        *,
        one_in: int = 20,
        confidence: int | None = None,
        by_class: bool = False,
        witnesses: int | None = None,
        seed: str | int | None = None,
    ) -> SpotChecked:
        """Both steps. `answer` is called once, with the drawn subjects, and returns their truth."""
        draw = _Draw(self._votes, self._stamp(size, witnesses, seed))
        terms = draw.terms(one_in, confidence, by_class)
        return draw.decide(answer(list(draw.sample.subjects)), terms)

    def _stamp(self, size: int, witnesses: int | None, seed: str | int | None) -> _library.Stamp:
        word = (secrets.token_hex(16) if seed is None else str(seed)).encode()
        if not word.isalnum() or len(word) >= _library.DRAW_SEED_SIZE:
            raise ValueError(f"seed is {seed!r}; expected 1 to {_library.DRAW_SEED_SIZE - 1} letters or digits")
        count = 0 if witnesses is None else _whole(witnesses, "witnesses", 1, len(self._votes.members))
        return _library.Stamp(size=_whole(size, "size", 2, SAMPLE_MAX), witnesses=count, seed=word)
