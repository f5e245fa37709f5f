"""The structs and calls of credimus/station.h and credimus/dataset.h, and times as they take them."""

import ctypes
from ctypes import POINTER, Structure, c_char, c_char_p, c_double, c_int, c_size_t, c_uint32, c_uint64, c_void_p
from datetime import datetime, timedelta, timezone
from numbers import Real

from ._amounts import Duration, seconds
from ._library import FAULT, Backtest, library

TAKEN, TOO_MANY, FATES = 0, 6, 8
TRENDS, MODEL = 1, 2
HOLD, QUIET = 3, 100
UNKNOWN, OUTAGE, NUMBER = -2, -3, -10

Time = datetime | str | float
"""A datetime or its ISO 8601 text, which without a zone is UTC; or seconds since 1970."""

_EPOCH, _MICROSECOND = datetime(1970, 1, 1, tzinfo=timezone.utc), timedelta(microseconds=1)


class Heap(Structure):
    """struct credimus_heap"""

    _fields_ = [("resize", c_void_p), ("release", c_void_p)]


class StationTerms(Structure):
    """struct credimus_station_terms"""

    _fields_ = [
        ("heap", Heap), *((name, c_uint32) for name in ("hypotheses", "period_s", "offset_s", "hold", "quiet")),
        ("since_us", c_uint64),
    ]  # fmt: skip


class StationStep(Structure):
    """struct credimus_station_report"""

    _fields_ = [
        ("start_us", c_uint64), ("loglik", c_double * 16), ("example", c_void_p), ("example_size", c_size_t),
        ("stuck", c_char_p), ("subject", c_char * 401),
    ]  # fmt: skip


class DatasetTerms(Structure):
    """struct credimus_dataset_terms"""

    _fields_ = [
        ("heap", Heap), ("period_s", c_uint32), ("offset_s", c_uint32), ("limits_count", c_uint32),
        ("limits", c_double * 15), ("until_us", c_uint64), ("otherwise", c_int), ("gaps_are_outages", c_uint32),
    ]  # fmt: skip


class Trial(Structure):
    """struct credimus_trial"""

    _fields_ = [
        ("terms", Backtest), ("sizes", c_void_p), ("columns", c_void_p), ("assets", POINTER(c_char_p)),
        ("assets_count", c_uint32), ("hold", c_uint32), ("answer_after_us", c_uint64), ("since_us", c_uint64),
        ("liars", c_uint32), ("is_ambush", c_uint32), ("compares", c_uint32), ("run", c_void_p),
    ]  # fmt: skip


class TrialResult(Structure):
    """struct credimus_trial_result"""

    _fields_ = [
        ("questions", c_size_t),
        *((name, c_void_p) for name in ("starts_us", "assets", "truths", "verdicts", "reasons", "record")),
        ("left_out", c_uint64 * FATES), ("conflict_us", c_uint64),
    ]  # fmt: skip


_libc = ctypes.CDLL(None)


def heap() -> Heap:
    """That of the C library."""
    return Heap(ctypes.cast(_libc.realloc, c_void_p), ctypes.cast(_libc.free, c_void_p))


library.credimus_station_open.argtypes = (POINTER(StationTerms), POINTER(c_void_p), FAULT)
library.credimus_station_close.argtypes = library.credimus_dataset_close.argtypes = (c_void_p,)
library.credimus_station_close.restype = library.credimus_dataset_close.restype = None
library.credimus_reading_text.restype = c_char_p
library.credimus_station_read.argtypes = (c_void_p, c_char_p, c_char_p, c_uint64, c_double)
library.credimus_station_next.argtypes = (c_void_p, c_uint64, POINTER(StationStep))
library.credimus_station_learn.argtypes = (c_void_p, c_char_p, c_size_t, c_int, FAULT)
library.credimus_station_save.argtypes = (c_void_p, c_uint32, c_void_p, c_size_t)
library.credimus_station_save.restype = c_size_t
library.credimus_station_load.argtypes = (c_void_p, c_char_p, c_size_t, FAULT)
library.credimus_dataset_open.argtypes = (POINTER(DatasetTerms), POINTER(c_void_p), FAULT)
library.credimus_dataset_add_readings.argtypes = (c_void_p, c_uint32, c_void_p, c_size_t, FAULT)
library.credimus_dataset_add_truths.argtypes = (c_void_p, c_char_p, c_size_t, FAULT)
library.credimus_dataset_backtest.argtypes = (c_void_p, POINTER(Trial), POINTER(TrialResult), FAULT)


def microseconds(time: Time) -> int:
    """Since 1970. An earlier time is 0, which counts as that of a clock that was never set."""
    if isinstance(time, Real):
        return min(max(0, round(float(time) * 1e6)), 1 << 63)
    if isinstance(time, str):
        time = datetime.fromisoformat(time.strip().replace("Z", "+00:00"))
    if not isinstance(time, datetime):
        raise TypeError(f"{time!r} is no time; expected a datetime, its ISO 8601 text, or seconds since 1970")
    return max(0, ((time if time.tzinfo else time.replace(tzinfo=timezone.utc)) - _EPOCH) // _MICROSECOND)


def spelt(time_us: int) -> str:
    """As in a subject."""
    return (_EPOCH + time_us * _MICROSECOND).strftime("%Y-%m-%dT%H:%M:%SZ")


def whole(name: str, value: float, least: int = 0) -> int:
    """A count that C takes as 32 bits."""
    if not least <= value < 1 << 32 or value != int(value):
        raise ValueError(f"{name}: expected a whole number from {least}, not {value!r}")
    return int(value)


def whole_seconds(name: str, duration: Duration, least: int = 0) -> int:
    """The same for a length of time."""
    if isinstance(duration, str):
        raise TypeError(f"{name} takes seconds or a timedelta, not the text {duration!r}")
    return whole(f"{name}, in seconds", seconds(duration), least)


def why_left_out(fate: int) -> str:
    """A clause for people."""
    return str(library.credimus_reading_text(fate).decode())
