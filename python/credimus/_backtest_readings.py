"""What a group of stations would make of raw readings in frames. libcredimus runs the stations and the rule."""

import os
import struct
import warnings
from array import array
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from ctypes import CFUNCTYPE, byref, c_char_p, c_double, c_size_t, c_void_p, cast, string_at
from numbers import Real
from typing import Any, Literal, overload

from . import _library
from ._amounts import Duration
from ._arrays import address, call, is_missing
from ._backtest import Backtest, backtest_of
from ._frames import Frame, interleaved, is_evidence
from ._labels import Names, columns_of, hypotheses_of, some, text_of
from ._learning import (
    HOLD,
    NUMBER,
    OUTAGE,
    UNKNOWN,
    DatasetTerms,
    Time,
    Trial,
    TrialResult,
    heap,
    microseconds,
    spelt,
    whole,
    whole_seconds,
    why_left_out,
)
from ._library import library

_TRUTH = struct.Struct("QQQdIi")  # struct credimus_dataset_truth
_WORDS: dict[object, int] = {"?": UNKNOWN, "outage": OUTAGE}
_Task = CFUNCTYPE(None, c_void_p, c_size_t)


def _run_on_threads(count: int, task: Callable[[int, int], None], context: int) -> None:
    """ctypes lets go of Python's lock while a station runs."""
    with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        list(pool.map(lambda index: task(context, index), range(count)))


_RUN = CFUNCTYPE(None, c_size_t, _Task, c_void_p)(_run_on_threads)


class _Subjects(Sequence[str]):
    """They are spelt only when they are read."""

    def __init__(self, starts: "array[int]", assets: "array[int]", names: list[str]) -> None:
        self._starts, self._assets, self._prefixes = starts, assets, [name and f"{name}/" for name in names]

    def __len__(self) -> int:
        return len(self._starts)

    @overload
    def __getitem__(self, at: int) -> str: ...
    @overload
    def __getitem__(self, at: slice) -> list[str]: ...
    def __getitem__(self, at: int | slice) -> str | list[str]:
        if isinstance(at, slice):
            return [self[i] for i in range(len(self))[at]]
        return self._prefixes[self._assets[at]] + spelt(self._starts[at])


class _Dataset:
    """The frames, as they go into the library."""

    def __init__(self, terms: DatasetTerms, time: str, asset: str | None, missing: Collection[object]) -> None:
        self.terms, self.time, self.asset, self.missing = terms, time, asset, missing
        self.assets: dict[str, int] = {}
        self.columns: list[tuple[str, str]] = []  # each sensor's frame and name
        self.handle = c_void_p()
        call(library.credimus_dataset_open, byref(terms), byref(self.handle))

    def _assets_of(self, frame: Frame) -> "array[int]":
        return frame.assets(self.asset or ("asset" if "asset" in frame.columns else None), self.assets)

    def add_readings(self, name: str, frame: Frame, chosen: set[str] | None, keeps_all: bool, truth: str) -> None:
        """Of all its sensors, or of the chosen ones. With `keeps_all`, counters and constants are among them."""
        times, assets = frame.times(self.time, "time"), self._assets_of(frame)
        others = {self.time, self.asset or "asset", truth, "answered_at"}
        for sensor in (it for it in frame.columns if it not in others):
            if chosen is not None and sensor not in chosen:
                if len(self.assets) == 1:
                    frame.refuse_words(sensor, self.missing)
                continue
            numbers = frame.numbers(sensor, self.missing)
            if keeps_all or is_evidence(numbers):
                rows = interleaved(times, numbers, assets)
                call(library.credimus_dataset_add_readings, self.handle, len(self.columns), address(rows), len(times))
                self.columns.append((name, sensor))

    def _code_of(self, cell: object, names: Names) -> int | None:
        if is_missing(cell) or cell in self.missing:
            return UNKNOWN if self.terms.until_us else None
        if self.terms.limits_count and isinstance(cell, Real):
            return NUMBER
        if (place := names.find(cell)) is None and cell not in _WORDS:
            raise ValueError(f"the truth {cell!r} is none of {some(names.texts)}; a reference's numbers take limits=")
        return _WORDS[cell] if place is None else place

    def add_truths(self, frame: Frame, truth: str, names: Names) -> None:
        """As moments, or as intervals if it has the columns start and end."""
        is_interval, known = {"start", "end"} <= frame.columns.keys(), len(self.assets)
        starts = frame.times("start" if is_interval else self.time, "time")
        ends = frame.times("end", "answers") if is_interval else [0] * len(starts)
        knowns = frame.times("answered_at", "answers") if "answered_at" in frame.columns else [0] * len(starts)
        is_bare = self.terms.until_us and truth not in frame.columns and len(names.texts) == 2
        cells = [names.texts[1 - self.terms.otherwise]] * len(starts) if is_bare else frame.cells(truth, "truth")
        if 0 in (ends if is_interval else ()) or (self.terms.until_us and 0 in starts):
            raise ValueError(f"a row of {frame.place} lacks its time, or its end")
        codes = {cell: self._code_of(cell, names) for cell in cells if not is_missing(cell)}
        rows = b"".join(
            _TRUTH.pack(start, end, when, cell if code == NUMBER else 0, asset, code)
            for start, end, when, cell, asset in zip(starts, ends, knowns, cells, self._assets_of(frame), strict=True)
            if start and (code := codes.get(cell, self._code_of(None, names))) is not None
        )
        if strangers := list(self.assets)[known:]:
            raise ValueError(f"{frame.place} has the assets {some(strangers)}, which no reading has")
        call(library.credimus_dataset_add_truths, self.handle, rows, len(rows) // _TRUTH.size)

    def stations(self, wanted: dict[str, set[str]] | None, frames: int) -> dict[str, list[int]]:
        """The columns of each."""
        if wanted is None:
            stations: dict[str, list[int]] = {}
            for column, (frame, sensor) in enumerate(self.columns):
                stations.setdefault(frame if frames > 1 else sensor, []).append(column)
            return stations
        if lacking := set().union(*wanted.values()) - {sensor for _, sensor in self.columns}:
            raise ValueError(
                f"stations: there is no sensor {some(sorted(lacking))}; "
                "sensors= keeps one that never changes, or counts the rows"
            )
        return {name: [i for i, (_, it) in enumerate(self.columns) if it in own] for name, own in wanted.items()}


def _sensors_by_station(given: Mapping[str, Iterable[str]]) -> dict[str, set[str]]:
    return {text_of(name): {own} if isinstance(own, str) else set(own) for name, own in given.items()}


def _frames_of(readings: Any) -> dict[str, Frame]:
    tables = readings.values() if isinstance(readings, Mapping) else ()
    if tables and all(isinstance(it, Mapping) or columns_of(it) for it in tables):
        return {text_of(name): Frame(table, f"readings[{name!r}]") for name, table in readings.items()}
    return {"": Frame(readings, "readings")}


def _hypotheses_in(frames: Iterable[Frame], truth: str, missing: Collection[object], otherwise: object) -> list[object]:
    found = {it for frame in frames for it in frame.cells(truth, "truth") if not is_missing(it)} | {otherwise}
    whole_ones = {int(it) if isinstance(it, float) and it.is_integer() else it for it in found}
    return sorted(whole_ones - {None, *_WORDS, *missing}, key=lambda it: text_of(it).lower())


def _run(dataset: _Dataset, trial: Trial, names: Names, stations: dict[str, list[int]]) -> Backtest:
    sizes, columns = array("I", map(len, stations.values())), array("I", [i for it in stations.values() for i in it])
    assets, result = list(dataset.assets), TrialResult()
    trial.terms.sensors, trial.terms.hypotheses = len(stations), len(names.texts)
    trial.sizes, trial.columns, trial.run = address(sizes), address(columns), cast(_RUN, c_void_p)
    trial.assets, trial.assets_count = (c_char_p * len(assets))(*(name.encode() for name in assets)), len(assets)
    try:
        call(library.credimus_dataset_backtest, dataset.handle, byref(trial), byref(result))
    except ValueError as error:
        if not result.conflict_us:
            raise
        raise ValueError(
            f"{error}, at {spelt(result.conflict_us)}; if they are of different things, add asset="
        ) from None
    for fate, count in enumerate(result.left_out):
        if count:
            warnings.warn(f"{count} readings are left out, each since {why_left_out(fate)}", stacklevel=3)

    def copied(kind: str, field: str) -> "array[int]":
        return array(kind, string_at(getattr(result, field), result.questions * array(kind).itemsize))

    subjects = _Subjects(copied("Q", "starts_us"), copied("I", "assets"), assets)
    columns_read = copied("b", "verdicts"), copied("B", "reasons"), copied("b", "truths")
    return backtest_of(result.record, names.texts, list(stations), subjects, *columns_read)


def backtest_readings(
    readings: object,
    *,
    period: Duration,
    answers: object = None,
    time: str = "time",
    truth: str = "truth",
    asset: str | None = None,
    sensors: Iterable[str] | None = None,
    stations: Mapping[str, Iterable[str]] | None = None,
    hypotheses: Iterable[object] | None = None,
    missing: Collection[object] = (),
    limits: Sequence[float] = (),
    otherwise: object = None,
    until: Time | None = None,
    gaps: Literal["outage"] | None = None,
    period_offset: Duration = 0,
    hold: int = HOLD,
    since: Time | None = None,
    one_in: int = 20,
    answer_every: int | None = None,
    answer_after: Duration | None = None,
    liars: int = 0,
    ambush: bool = False,
    compare: bool = False,
) -> Backtest:
    """Show which verdicts stations would earn from raw readings. This is the code of `credimus backtest --readings`,
    and the arguments that are not explained here are its options.

    Args:
        readings: A frame with a column for each sensor, each of which is a station; or a frame for each station,
            by name. Times without a zone are UTC.
        period: Each question is about one such period of one asset.
        answers: A frame with the columns time and truth, or start, end and truth; and maybe asset and answered_at. By
            default the readings have the truth.
        time: The name of the column of times, unless pandas' index has them.
        truth: That of the truths. None is a gap, "outage" an excused one, and "?" says that nobody knows.
        asset: That of the assets, if there are several.
        sensors: The columns to use. By default all, but for a counter of the rows and those that never change.
        stations: The sensors of each.
        answer_every: The answers come after so many periods: by default 100, unless they have other delays.
    """
    frames = _frames_of(readings)
    sources = (
        [Frame(answers, "answers")] if answers is not None else [it for it in frames.values() if truth in it.columns]
    )
    if not sources:
        raise ValueError(f"no frame has a column {truth!r}; name the right one with truth=, or give answers=")
    if (otherwise is None) != (until is None) or gaps not in (None, "outage") or len(limits) > 15:
        raise ValueError('otherwise= and until= go together, gaps= is None or "outage", and there are up to 15 limits')
    if limits and hypotheses is None:
        raise ValueError("limits= needs hypotheses=, from the lowest numbers to the highest")
    names = hypotheses_of(_hypotheses_in(sources, truth, missing, otherwise) if hypotheses is None else hypotheses)
    if (usual := 0 if otherwise is None else names.find(otherwise)) is None:
        raise ValueError(f"otherwise: {otherwise!r} is none of {some(names.texts)}")
    terms = DatasetTerms(heap(), whole_seconds("period", period, 1), whole_seconds("period_offset", period_offset))
    terms.limits_count, terms.limits, terms.otherwise = len(limits), (c_double * 15)(*limits), usual
    terms.until_us, terms.gaps_are_outages = 0 if until is None else microseconds(until), gaps is not None
    every = whole("answer_every", answer_every, 1) if answer_every is not None else int(answer_after is not None)
    trial = Trial(_library.Backtest(one_in=whole("one_in", one_in, 1), answer_every=every), hold=whole("hold", hold))
    trial.answer_after_us = whole_seconds("answer_after", answer_after or 0) * 1_000_000
    trial.since_us = 0 if since is None else microseconds(since)
    trial.liars, trial.is_ambush, trial.compares = whole("liars", liars), bool(ambush), bool(compare)
    wanted = None if stations is None else _sensors_by_station(stations)
    named = None if sensors is None else set(sensors)
    chosen = set().union(*wanted.values()) if named is None and wanted else named
    dataset = _Dataset(terms, time, asset, missing)
    try:
        for name, frame in frames.items():
            dataset.add_readings(name, frame, chosen, named is not None, truth)
        if lacking := (named or set()) - {sensor for _, sensor in dataset.columns}:
            raise ValueError(f"sensors: there is no column {some(sorted(lacking))}")
        for frame in sources:
            dataset.add_truths(frame, truth, names)
        return _run(dataset, trial, names, dataset.stations(wanted, len(frames)))
    finally:
        library.credimus_dataset_close(dataset.handle)
