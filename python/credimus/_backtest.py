"""What sensors would get in a topic of questions, from their history and without a group. libcredimus runs the rule."""

import math
from array import array
from collections.abc import Iterable, Sequence
from ctypes import byref, c_char_p, c_double, c_size_t, c_void_p, create_string_buffer
from dataclasses import dataclass
from numbers import Integral
from typing import Literal, NamedTuple

from . import _library
from ._arrays import Rows, address, call, is_missing, numeric, pieces, zeros
from ._connection import FilePath
from ._labels import Names, check_same_cases, columns_of, hypotheses_of, index_of, labelled, listed, some, text_of
from ._library import NO_ANSWER, library
from ._reading import Headings
from ._sample import save_html
from ._tracked import REASONS, Reason, RecordCounts, explain_question

_NO_TRUTH = {"?": -2, "outage": -3}
_TEXT, _HTML, _TEXT_SIZE = 0, 1, 1_000_000


class BacktestRow(NamedTuple):
    """One question of a backtest. Its `truth` may be "?", "outage", or None if the answer is missing."""

    subject: str
    status: Literal["decided", "undecided"]
    outcome: str | None
    reason: Reason | None
    truth: str | None


@dataclass(frozen=True, repr=False, eq=False)
class Backtest(Rows[BacktestRow]):
    """What `backtest` gives: a `BacktestRow` for each question. `pandas.DataFrame` takes it, and a notebook plots it.

    Attributes:
        answers: The place of each verdict among the `hypotheses`; -1 if the question is undecided.
        counts: The track record of each hypothesis, at the end.
        reputations: Of each sensor at the end, from 0 to 1.
        text: What the sensors would get, and why not more, in lines for people. So is `str()` of this.
    """

    hypotheses: tuple[str, ...]
    subjects: Sequence[str] | range
    answers: "array[int]"
    counts: dict[str, RecordCounts]
    reputations: dict[str, float]
    text: str
    _reasons: "array[int]"
    _truths: "array[int]"
    _html: str

    def explain(self, question: int) -> str:
        """The outcome of the question at this place, or why it has none."""
        return explain_question(self._answer(question), REASONS[self._reasons[question]])

    def save_report(self, path: FilePath) -> None:
        """Write the report as one HTML file. Raises `FileExistsError` rather than replace a file of another kind."""
        save_html(path, self._html)

    def _row(self, case: int) -> BacktestRow:
        outcome, truth = self._answer(case), (*self.hypotheses, "outage", "?", None)[self._truths[case]]
        status: Literal["decided", "undecided"] = "undecided" if outcome is None else "decided"
        return BacktestRow(str(self.subjects[case]), status, outcome, REASONS[self._reasons[case]], truth)

    def __str__(self) -> str:
        return self.text.rstrip("\n")

    def __repr__(self) -> str:
        return f"<Backtest: {len(self) - self.answers.count(NO_ANSWER)} of {len(self)} questions get a verdict>"

    def _repr_html_(self) -> str:
        return self._html[self._html.find("<style>") :]


def _pack(table: object, names: Names, place: str) -> "array[int]":
    """One sensor's log-likelihoods, as the bytes that members keep."""
    count = len(names.texts)
    rows = numeric(table)
    if rows is None:
        rows = labelled(table, place).entries
    elif columns := columns_of(rows):
        order = names.arrange(columns, place)
        rows = rows.iloc[:, order] if hasattr(rows, "iloc") else rows[:, order]
    elif rows.shape[1:] != (count,):
        raise ValueError(f"{place} has the shape {rows.shape}; expected a row of {count} numbers for each question")

    def read(at: int) -> list[float]:
        cells = [math.nan] * count if is_missing(rows[at]) else names.arrange(rows[at], f"{place}[{at}]")
        return [math.nan if is_missing(cell) else float(cell) for cell in cells]

    packed, bad = zeros("B", len(rows) * count), c_size_t()
    for first, length, piece in pieces(rows, count, read):
        if library.credimus_backtest_pack(address(piece), length, count, address(packed, first * count), bad, None):
            raise ValueError(f"{place}[{first + bad.value}] has NaN or plus infinity, or rules out every hypothesis")
    return packed


def _truths_of(truths: object, names: Names) -> "array[int]":
    labels = listed(truths, "truths")
    places = {label: names.find(label) for label in set(labels) if not is_missing(label)}
    if strangers := [label for label, place in places.items() if place is None and label not in _NO_TRUTH]:
        raise ValueError(f"truths has {some(strangers)}, but the hypotheses are {some(names.texts)}")
    codes = {label: _NO_TRUTH[label] if place is None else place for label, place in places.items()}
    return array("b", [codes.get(label, NO_ANSWER) for label in labels])


def _describe(record: object, hypotheses: Sequence[str], sensors: Sequence[str], form: int) -> str:
    text = create_string_buffer(_TEXT_SIZE)
    lists = ((c_char_p * len(names))(*(name.encode() for name in names)) for names in (hypotheses, sensors))
    call(library.credimus_backtest_describe, record, *lists, form, text, len(text))
    return text.value.decode()


def backtest_of(
    record: int,
    hypotheses: tuple[str, ...],
    sensors: Sequence[str],
    subjects: Sequence[str] | range,
    verdicts: "array[int]",
    reasons: "array[int]",
    truths: "array[int]",
) -> Backtest:
    """From the address of the library's record."""
    counts, reputations = (_library.TrackCounts * len(hypotheses))(), (c_double * len(sensors))()
    library.credimus_backtest_read(record, counts, reputations)
    text, html = (_describe(record, hypotheses, sensors, form) for form in (_TEXT, _HTML))
    of = (RecordCounts(*(getattr(each, field) for field in RecordCounts._fields)) for each in counts)
    by_hypothesis, by_sensor = dict(zip(hypotheses, of, strict=True)), dict(zip(sensors, reputations, strict=True))
    return Backtest(hypotheses, subjects, verdicts, by_hypothesis, by_sensor, text, reasons, truths, html)


def backtest(
    logliks: Iterable[object],
    truths: Iterable[object],
    hypotheses: Iterable[object],
    *,
    one_in: int = 20,
    answer_every: int = 100,
    waiting_max: int | None = None,
    check_one_in: int = 1,
    subjects: Iterable[object] | None = None,
) -> Backtest:
    """Show which verdicts sensors would get in a topic of questions. This is the code of `credimus backtest`.

    Args:
        logliks: A table for each sensor, in a mapping by name, a list, or an array of the shape (sensors, questions,
            hypotheses). Each has a row for each question, in the order of time. A frame's columns go by their names.
            A row that is None or all NaN is silence.
        truths: The true hypothesis of each question. None becomes overdue, "?" says that nobody knows, and "outage"
            that the reference was down.
        hypotheses: 2 to 16 names.
        one_in: At most 1 in so many questions with each truth may get a wrong verdict.
        answer_every: The answers come after so many questions.
        waiting_max: There is no verdict while so many await their answers. Default: no such limit.
        check_one_in: Only one question in so many is drawn to be answered.
        subjects: The questions' names. By default they are pandas' index, or else numbers from 0.
    """
    terms = {"one_in": one_in, "answer_every": answer_every, "check_one_in": check_one_in}
    if waiting_max is not None:
        terms["waiting_max"] = waiting_max
    for term, value in terms.items():
        if not isinstance(value, Integral) or not 0 < value < 1 << 32:
            raise ValueError(f"{term}: expected a whole number above 0, not {value!r}")
    names = Headings(hypotheses_of(hypotheses).texts)
    if len(names.texts) > _library.TRACK_HYPOTHESES_MAX:
        raise ValueError(f"expected 2 to {_library.TRACK_HYPOTHESES_MAX} hypotheses, not {len(names.texts)}")
    given = labelled(list(logliks) if getattr(logliks, "ndim", 0) == 3 else logliks, "logliks")
    sensors = [text_of(label) for label in given.labels or (f"sensor {i}" for i in range(len(given.entries)))]
    places = [f"logliks[{label!r}]" for label in given.labels or range(len(sensors))]
    reports = [_pack(table, names, place) for table, place in zip(given.entries, places, strict=True)]
    known = _truths_of(truths, Names(names.texts))
    parts = [("truths", len(known), index_of(truths))]
    parts += [
        (place, len(packed) // len(names.texts), index_of(table))
        for place, packed, table in zip(places, reports, given.entries, strict=True)
    ]
    if subjects is None:
        subjects = next((index for _, _, index in parts if index is not None), None)
    named = range(len(known)) if subjects is None else list(map(text_of, listed(subjects, "subjects")))
    check_same_cases(*parts, ("subjects", len(named), None))

    columns = (c_void_p * len(reports))(*map(address, reports))
    run = _library.Backtest(len(known), len(reports), len(names.texts), columns, address(known), **terms)
    record = zeros("Q", library.credimus_backtest_size() // 8 + 1)
    verdicts, reasons = zeros("b", len(known)), zeros("B", len(known))
    call(library.credimus_backtest_run, byref(run), *map(address, (verdicts, reasons, record)), 8 * len(record))
    return backtest_of(address(record), names.texts, sensors, named, verdicts, reasons, known)
