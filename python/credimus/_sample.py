"""A spot check's sample goes to a person and comes back from a spreadsheet. Its file is that of the command."""

import csv
import io
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ._connection import FilePath
from ._labels import some, text_of
from ._library import library

_COLUMNS = ["subject", "truth", "draw"]
_TITLES_MAX = 100  # lines above the header


@dataclass(frozen=True, repr=False)
class Sample:
    """The cases to check, in the table's order. It can be pickled.

    Attributes:
        subjects: As they were given; `cases` has their places in the table.
        draw: The stamp that binds the sample to its seed and to the votes.
        reach: The highest `one_in` at which it can decide a case, without `confidence`.
    """

    subjects: list[Any]
    cases: list[int]
    draw: str
    reach: int

    def __len__(self) -> int:
        return len(self.cases)

    def __repr__(self) -> str:
        return f"<Sample: {len(self)} cases, which can reach 1 in {self.reach}>"

    def save(self, path: FilePath) -> None:
        """Write it with an empty column "truth". Raises `FileExistsError` rather than replace any answers."""
        cells = [_cell(text_of(subject)) for subject in self.subjects]
        encoding = "utf-8" if all(map(str.isascii, cells)) else "utf-8-sig"
        with open(path, "w" if _is_blank(path) else "x", encoding=encoding, newline="") as file:
            file.writelines([",".join(_COLUMNS), "\n", *(f"{cell},,{self.draw}\n" for cell in cells)])


def _cell(subject: str) -> str:
    data = subject.encode()
    text: str = "'" * library.credimus_needs_apostrophe(data, len(data)) + subject
    return '"' + text.replace('"', '""') + '"' if set(text) & set('",;') else text


def _is_blank(path: FilePath) -> bool:
    try:
        return all(sum(map(bool, row)) <= 2 and not row[1] for row in _rows(path))
    except (OSError, ValueError):
        return False


def _rows(path: FilePath) -> list[list[str]]:
    """Each with the sample's own columns first."""
    data = Path(path).read_bytes()
    try:
        text = data.decode("utf-16" if data[:2] in (b"\xff\xfe", b"\xfe\xff") else "utf-8-sig")
        lines = io.StringIO(text, newline=None).readlines()
        for first, separator in ((i, it) for i in range(min(len(lines), _TITLES_MAX)) for it in ",;\t|"):
            header = [name.strip(' \n"\xa0').lower() for name in lines[first].split(separator)]
            if set(_COLUMNS) <= set(header):
                return _arranged(path, list(csv.reader(lines[first:], delimiter=separator, skipinitialspace=True)))
    except (UnicodeError, csv.Error) as why:
        raise ValueError(f"{path} can't be read; save it as CSV in UTF-8 ({why})") from None
    raise ValueError(f"{path} is no sample: it needs the columns {some(_COLUMNS)}")


def _arranged(path: FilePath, table: list[list[str]]) -> list[list[str]]:
    header = [name.strip().lower() for name in table[0]]
    if any(header.count(name) != 1 for name in _COLUMNS):
        raise ValueError(f"{path} must have each of the columns {some(_COLUMNS)} once")
    places = [header.index(name) for name in _COLUMNS]
    rows = [{i: cell.strip(" \t\xa0") for i, cell in enumerate(row)} for row in table[1:]]
    return [[*(row.pop(i, "") for i in places), *row.values()] for row in rows]


class Sheet:
    """A sample's file, as it was saved."""

    def __init__(self, path: FilePath) -> None:
        self._path, self._rows = path, [row for row in _rows(path) if row[0] or row[2]]
        if not self._rows:
            raise ValueError(f"{path} has no rows")
        self.draw = self._rows[0][2]
        if strays := [row[0] for row in self._rows if not row[2] or (self.draw and row[2] != self.draw)]:
            raise ValueError(f"{path} has rows that were added, or are from another draw: {some(strays)}")

    def truths(self, drawn: Sequence[str]) -> list[str | None]:
        """Those of the drawn subjects, each of which must have one row."""
        found: dict[str, str] = {}
        wanted = set(drawn)
        for cell, truth, *_ in self._rows:
            subject = cell[1:] if cell.startswith("'") and cell[1:] in wanted else cell
            if subject in found or subject not in wanted:
                raise ValueError(
                    f"{self._path}: {cell!r} {'has a second row' if subject in found else 'was not drawn'}"
                )
            found[subject] = truth
        if missing := [subject for subject in drawn if subject not in found]:
            raise ValueError(f"{self._path}: the rows of {some(missing)} are missing; keep them, even without a truth")
        return [found[subject] or None for subject in drawn]
