"""libcredimus takes rows of doubles. Users have lists, frames, and arrays of any type and stride.

These are converted a piece at a time, so that no large table is copied whole. NumPy is used only if it is there.
"""

import math
import sys
from abc import abstractmethod
from array import array
from collections.abc import Callable, Iterator, Sequence
from ctypes import c_char_p
from typing import Any, TypeVar, overload

from ._labels import Names, is_a

PIECE_CELLS = 1 << 16  # so that a piece stays in the processor's cache

Row = TypeVar("Row")


class Rows(Sequence[Row]):
    """A result that is kept as columns, and makes a row only when it is read."""

    answers: "array[int]"
    hypotheses: tuple[str, ...]

    @abstractmethod
    def _row(self, case: int) -> Row: ...

    def _answer(self, case: int) -> str | None:
        return self.hypotheses[self.answers[case]] if self.answers[case] >= 0 else None

    def __len__(self) -> int:
        return len(self.answers)

    def __iter__(self) -> Iterator[Row]:
        return map(self._row, range(len(self)))

    @overload
    def __getitem__(self, at: int) -> Row: ...
    @overload
    def __getitem__(self, at: slice) -> list[Row]: ...
    def __getitem__(self, at: int | slice) -> Row | list[Row]:
        cases = range(len(self))[at]
        return self._row(cases) if isinstance(cases, int) else list(map(self._row, cases))

    def __repr__(self) -> str:
        return f"<{type(self).__name__}: {sum(answer >= 0 for answer in self.answers)} of {len(self)} have an answer>"


def zeros(kind: str, count: int) -> "array[Any]":
    """A column for C to fill."""
    return array(kind, [0]) * count


def address(column: Any, first: int = 0) -> int:
    """Of an entry of a contiguous array, which the caller keeps alive."""
    return int((column.buffer_info()[0] if isinstance(column, array) else column.ctypes.data) + first * column.itemsize)


def call(function: Callable[..., int], *arguments: object) -> None:
    """One of the library's functions that end with a `fault`."""
    if function(*arguments, fault := c_char_p()):
        raise ValueError((fault.value or b"").decode())


def places_of(wanted: int, column: "array[int]") -> Iterator[int]:
    """Where a column of bytes has a rare value."""
    data, at = column.tobytes(), -1
    while (at := data.find(wanted & 0xFF, at + 1)) >= 0:
        yield at


def renumbered(answers: "array[int]", places: Sequence[int]) -> "array[int]":
    """With `places[j]` for each answer j."""
    return array("b", answers.tobytes().translate(bytes(places) + bytes(range(len(places), 256))))


def number(cell: Any) -> float:
    """NaN if it is none."""
    try:
        return float(cell)
    except (TypeError, ValueError, OverflowError):
        return math.nan


def is_missing(thing: object) -> bool:
    """None, or a frame's spelling of it."""
    return thing is None or type(thing).__name__ == "NAType" or (not hasattr(thing, "__len__") and thing != thing)


def doubles(row: object, names: Names, place: str) -> list[float]:
    """A row in the order of the names. A missing one can't be read."""
    return [math.nan] * len(names.texts) if is_missing(row) else list(map(number, names.arrange(row, place)))


def numeric(thing: Any) -> Any:
    """An array or frame that NumPy can convert without a loop in Python; None for anything else."""
    if is_a(thing, "pandas", "DataFrame"):
        return thing if all(dtype.kind in "biuf" for dtype in thing.dtypes) else None
    if is_a(thing, "polars", "DataFrame"):
        is_plain = all(dtype.is_float() or dtype.is_integer() for dtype in thing.dtypes)
        return thing if is_plain and sys.modules.get("numpy") else None
    return thing if is_a(thing, "numpy", "ndarray") and thing.dtype.kind in "biuf" else None


def stacked(columns: list[Any]) -> Any:
    """The same for columns that are arrays of numbers, as a copy."""
    if not (columns and (numpy := sys.modules.get("numpy")) and all(hasattr(it, "__array__") for it in columns)):
        return None
    arrays = list(map(numpy.asanyarray, columns))
    are_plain = all(type(it) is numpy.ndarray and it.shape == (arrays[0].size,) for it in arrays)
    return numpy.column_stack(arrays) if are_plain and all(it.dtype.kind in "biuf" for it in arrays) else None


def pieces(cases: Any, cells: int, read: Callable[[int], list[float]]) -> Iterator[tuple[int, int, Any]]:
    """The first case, the count and the doubles of each piece. `cases` is `numeric`, or a list for `read` to read."""
    step = max(1, PIECE_CELLS // cells)
    for first in range(0, len(cases), step):
        end = min(first + step, len(cases))
        if isinstance(cases, list):
            yield first, end - first, array("d", [cell for case in range(first, end) for cell in read(case)])
            continue
        is_pandas = is_a(cases, "pandas", "DataFrame")
        piece = cases.iloc[first:end].to_numpy(float, na_value=math.nan) if is_pandas else cases[first:end]
        if is_a(piece, "numpy.ma", "MaskedArray"):
            piece = piece.astype(float).filled(math.nan)
        yield first, end - first, sys.modules["numpy"].require(piece, float, ["C", "A", "E"]).reshape(-1)
