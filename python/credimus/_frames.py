"""The columns of a frame of raw readings or of answers, as libcredimus takes them (credimus/dataset.h)."""

import math
from array import array
from collections.abc import Collection, Mapping
from itertools import islice, pairwise
from numbers import Real
from typing import Any

from ._arrays import is_missing
from ._labels import columns_of, is_a, listed, text_of
from ._learning import microseconds

_COUNTER_ROWS = 5  # as in a file


class Frame:
    """A frame of pandas, polars or Arrow, or a mapping of columns. An index of times is a column called "time"."""

    def __init__(self, table: Any, place: str) -> None:
        labels = list(table) if isinstance(table, Mapping) else getattr(columns_of(table), "labels", None)
        if labels is None:
            raise TypeError(f"{place} is of type {type(table).__name__}; expected a frame, or a mapping of columns")
        self.place, self.columns = place, {text_of(label): table[label] for label in labels}
        if len(self.columns) < len(labels):
            raise ValueError(f"{place} has two columns with one name")
        if is_a(getattr(table, "index", None), "pandas", "DatetimeIndex"):
            self.columns.setdefault("time", table.index)
        if len({len(column) for column in self.columns.values()}) > 1:
            raise ValueError(f"the columns of {place} differ in length")

    def cells(self, name: str, option: str) -> list[Any]:
        """Of a column that it must have."""
        if name not in self.columns:
            raise ValueError(f"{self.place} has no column {name!r}; name the right one with {option}=")
        return listed(self.columns[name], f"{self.place}[{name!r}]")

    def times(self, name: str, option: str) -> "array[int]":
        """In microseconds. A missing one is 0."""
        column: Any = self.columns.get(name)
        if getattr(getattr(column, "dtype", None), "kind", "") == "M":
            plain = column.to_numpy("datetime64[us]") if hasattr(column, "to_numpy") else column
            return array("Q", plain.astype("datetime64[us]").astype("int64").clip(0).tobytes())
        return array("Q", [0 if is_missing(cell) else microseconds(cell) for cell in self.cells(name, option)])

    def assets(self, name: str | None, known: dict[str, int]) -> "array[int]":
        """Each row's place among the `known` names, which it extends."""
        if name is None:
            return array("I", [known.setdefault("", len(known))]) * len(next(iter(self.columns.values())))
        cells = self.cells(name, "asset")
        if any(map(is_missing, distinct := dict.fromkeys(cells))):
            raise ValueError(f"a row of {self.place} names no asset")
        places = {cell: known.setdefault(text_of(cell), len(known)) for cell in distinct}
        return array("I", map(places.__getitem__, cells))

    def numbers(self, name: str, missing: Collection[object]) -> "array[float]":
        """NaN where there is none."""
        column = self.columns[name]
        if getattr(getattr(column, "dtype", None), "kind", "") in set("biuf") and hasattr(column.dtype, "byteorder"):
            numbers = array("d", column.__array__().astype(float).tobytes())
            return array("d", [math.nan if it in missing else it for it in numbers]) if missing else numbers
        cells = [math.nan if is_missing(it) or it in missing else it for it in self.cells(name, "sensors")]
        if words := [it for it in cells if not isinstance(it, Real)]:
            raise ValueError(
                f"{self.place}[{name!r}] has {words[0]!r}, which is no number; name the column with asset= or truth=, "
                "drop it, or add the value to missing="
            )
        return array("d", cells)

    def refuse_words(self, name: str, missing: Collection[object]) -> None:
        """A column that is no sensor, and has several words and no number, may tell assets apart."""
        if getattr(getattr(self.columns[name], "dtype", None), "kind", "") in set("biufM"):
            return
        cells = [it for it in self.cells(name, "asset") if not is_missing(it) and it not in missing and it != "nan"]
        if all(isinstance(it, str) for it in cells) and len(set(cells)) > 1 and not any(map(_is_numeral, set(cells))):
            raise ValueError(
                f"{self.place}[{name!r}] has words such as {cells[0]!r}, which may tell assets apart; "
                "name the column with asset= or truth=, or drop it"
            )


def _is_numeral(text: str) -> bool:
    try:
        return "_" not in text and math.isfinite(float(text))
    except ValueError:
        return False


def is_evidence(numbers: "array[float]") -> bool:
    """Neither a counter of the rows, nor a column that never changes."""
    steps = (b - a for a, b in pairwise(it for it in numbers if not math.isnan(it)))
    first = list(islice(steps, _COUNTER_ROWS - 1))
    if len(first) < _COUNTER_ROWS - 1 or set(first) not in ({0}, {1}):
        return any(first)
    return any(step != first[0] for step in steps)


def interleaved(times: "array[int]", numbers: "array[float]", assets: "array[int]") -> "array[int]":
    """An array of struct credimus_dataset_reading."""
    rows = array("Q", [0]) * (2 * len(times))
    rows[::2] = times
    view: Any = memoryview(rows).cast("B")
    view.cast("f")[2::4] = memoryview(array("f", numbers))
    view.cast("I")[3::4] = memoryview(assets)
    return rows
