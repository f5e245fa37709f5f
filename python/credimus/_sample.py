"""A spot check's sample goes to a person and comes back from a spreadsheet. Its file is that of the command."""

import csv
import io
import json
import re
from collections.abc import Collection, Mapping, Sequence
from dataclasses import KW_ONLY, InitVar, dataclass
from importlib import import_module
from pathlib import Path
from typing import Any
from zipfile import is_zipfile

from ._arrays import is_missing
from ._connection import FilePath
from ._labels import columns_of, fields_of, labelled, some, text_of
from ._library import library
from ._workbook import as_csv

_COLUMNS = ["subject", "truth", "draw"]
_TITLES_MAX = 100  # lines above the header
_TERMS = re.compile(r"1 in \d+( by class| with \d+ % confidence)?")  # as the last column has them
REVIEW_MARK = "review-"  # before the stamp


def refuse_workbook_name(path: FilePath) -> None:
    """Nobody would expect text under such a name."""
    if Path(path).suffix.lower() in (".xlsx", ".xlsm", ".xlsb", ".xls", ".ods"):
        raise ValueError(f"{path} would be no workbook; end a sheet's name in .csv, which every spreadsheet opens")


def save_html(path: FilePath, html: str) -> None:
    """Replaces only an earlier report."""
    refuse_workbook_name(path)
    may_replace = Path(path).is_file() and Path(path).read_bytes()[:15].lower() in (b"", b"<!doctype html>")
    with open(path, "w" if may_replace else "x", encoding="utf-8") as file:
        file.write(html)


def frame_of(columns: Mapping[str, Sequence[Any]], ids: Sequence[Any], names: Sequence[Any]) -> Any:
    """A frame of pandas, which only this needs."""
    pandas = import_module("pandas")
    index = pandas.Index(ids)
    return pandas.DataFrame(columns, index=index.set_names(names) if len(names) == index.nlevels else index)


def _cells_of(column: object, subjects: list[Any], cases: list[int], rows: int | None) -> list[Any]:
    """Those of these cases, by the column's index, or else by position."""
    given, found = labelled(column, "show"), dict[str, Any]()
    if given.labels is None:
        if rows not in (None, len(given.entries)):
            raise ValueError(f"show has {len(given.entries)} rows and no index, but there are {rows} cases")
        return [given.entries[case] for case in cases]
    wanted = dict.fromkeys(map(text_of, subjects))
    for subject, cell in zip(map(text_of, given.labels), given.entries, strict=True):
        if subject in wanted and str(found.setdefault(subject, cell)) != str(cell):
            raise ValueError(f"show has {subject!r} twice, with different contents")
    if lacking := [subject for subject in wanted if subject not in found]:
        raise ValueError(f"the index of show lacks the subjects {some(lacking)}")
    return [found[subject] for subject in wanted]


class _Origin:
    """What the sheet must know of the table. These are no fields, so `asdict` and `astuple` leave them out."""

    _index_names: Any = ()
    _hidden: Any = ()
    _rows: Any = None
    _terms: Any = ""


@dataclass(frozen=True, repr=False)
class _ToAnswer(_Origin):
    """Cases for a person."""

    subjects: list[Any]
    cases: list[int]
    draw: str
    _: KW_ONLY
    _index_names: InitVar[tuple[Any, ...]] = ()
    _hidden: InitVar[tuple[str, ...]] = ()
    _rows: InitVar[int | None] = None
    _terms: InitVar[str] = ""

    def __post_init__(
        self, _index_names: tuple[Any, ...], _hidden: tuple[str, ...], _rows: int | None, _terms: str
    ) -> None:
        vars(self).update(_index_names=_index_names, _hidden=_hidden, _rows=_rows, _terms=_terms)

    def __len__(self) -> int:
        return len(self.cases)

    def to_frame(self, show: Any = None) -> Any:
        """Return a frame of pandas with your own index, and an empty column "truth".

        Args:
            show: What the person sees: a frame, Series or mapping by subject, or a list with all cases in order.
                A column is left out if it is named "truth", or like a member or a class.
        """
        return frame_of({**self._shown(show), "truth": [None] * len(self)}, self.subjects, self._index_names)

    def save(self, path: FilePath, show: Any = None) -> None:
        """Write the same as the command's sheet. Raises `FileExistsError` rather than replace any answers."""
        refuse_workbook_name(path)
        shown, terms = self._shown(show), {"terms": self._terms} if self._terms else {}
        lines = [[*map(_text_cell, shown), *_COLUMNS, *terms]]
        for subject, *cells in zip(self.subjects, *shown.values(), strict=True):
            lines.append([*map(_text_cell, cells), _cell(text_of(subject)), "", self.draw, *terms.values()])
        text = "".join(",".join(line) + "\n" for line in lines)
        encoding = "utf-8" if text.isascii() else "utf-8-sig"
        with open(path, "w" if _is_blank(path, shown) else "x", encoding=encoding, newline="") as file:
            file.write(text)

    def _shown(self, show: Any) -> dict[str, list[Any]]:
        if show is None:
            return {}
        if columns_of(show):
            hidden = {"truth", *map(str.lower, self._hidden)}
            names = {it: text_of(it).strip().lower() for it in fields_of(show) or show.columns}
            columns = {it: show[it] for it, name in names.items() if not {name, name.partition(":")[0]} & hidden}
        else:
            columns = {getattr(show, "name", None) or "text": show}
        return {_heading(name): _cells_of(it, self.subjects, self.cases, self._rows) for name, it in columns.items()}


class ToReview(_ToAnswer):
    """The undecided cases, with `subjects` and `cases` as in a `Sample`. `decide` takes their answers as `reviewed`."""

    def __repr__(self) -> str:
        return f"<ToReview: {len(self)} undecided cases>"


@dataclass(frozen=True, repr=False)
class Sample(_ToAnswer):
    """The cases to check, in the table's order. It can be pickled.

    Attributes:
        subjects: As they were given; `cases` has their places in the table.
        draw: The stamp that binds the sample to its seed and to the votes.
        reach: The highest `one_in` at which it can decide a case, without `confidence`.
    """

    reach: int

    def __repr__(self) -> str:
        return f"<Sample: {len(self)} cases, which can reach 1 in {self.reach}>"


def _heading(name: object) -> str:
    text = " ".join(text_of(name).split())
    return text + "_shown" * (text.lower() in (*_COLUMNS, "case", "terms"))


def _quoted(text: str) -> str:
    return '"' + text.replace('"', '""') + '"' if re.search(r'[",;\0-\x1f]|^ | $', text) else text


def _cell(subject: str) -> str:
    data = subject.encode()
    return _quoted("'" * library.credimus_needs_apostrophe(data, len(data)) + subject)


def _text_cell(cell: object) -> str:
    """A spreadsheet must not run it as a formula."""
    text = "" if not getattr(cell, "ndim", 0) and is_missing(cell) else str(cell)
    return _quoted("'" * bool(re.match(r"(?!-[0-9]*\Z)[\0- ]*[-=+@']", text)) + text)


def _is_blank(path: FilePath, shown: Collection[str]) -> bool:
    """A workbook may hold more than its cells."""
    try:
        return not is_zipfile(path) and not any(row[1] or any(row[4:]) for row in _rows(path, shown))
    except (OSError, ValueError):
        return False


def _rows(path: FilePath, shown: Collection[str] = ()) -> list[list[str]]:
    """Each with the sample's own columns and its terms first, and without the shown ones."""
    data = Path(path).read_bytes()
    data = as_csv(data, path) if data.startswith(b"PK\3\4") else data
    csv.field_size_limit(max(csv.field_size_limit(), len(data)))  # a shown text can be long
    try:
        text = data.decode(json.detect_encoding(data))
        lines = io.StringIO(text, newline=None).readlines()
        for first, separator in ((i, it) for i in range(min(len(lines), _TITLES_MAX)) for it in ",;\t|"):
            header = [name.strip(' \n"\xa0').lower() for name in lines[first].split(separator)]
            if set(_COLUMNS) <= set(header):
                table = list(csv.reader(lines[first:], delimiter=separator, skipinitialspace=True))
                return _arranged(path, table, shown)
    except (UnicodeError, csv.Error) as why:
        raise ValueError(f"{path} can't be read; save it as CSV in UTF-8 ({why})") from None
    raise ValueError(f"{path} is no sample: it needs the columns {some(_COLUMNS)}")


def _arranged(path: FilePath, table: list[list[str]], shown: Collection[str]) -> list[list[str]]:
    header = [name.strip().lower() for name in table[0]]
    if any(header.count(name) != 1 for name in _COLUMNS):
        raise ValueError(f"{path} must have each of the columns {some(_COLUMNS)} once")
    places = [header.index(name) for name in _COLUMNS]
    dropped = {i for i, name in enumerate(table[0]) if name in shown}
    rows = [{i: cell.strip(" \t\xa0") for i, cell in enumerate(row) if i not in dropped} for row in table[1:]]
    named = [i for i, name in enumerate(header) if name == "terms"]  # an older sample may have one of the user's own

    def terms_of(row: dict[int, str]) -> str:
        return next((row.pop(i) for i in named if _TERMS.fullmatch(row.get(i, ""))), "")

    return [[*(row.pop(i, "") for i in places), terms_of(row), *row.values()] for row in rows]


def reviews_in(path: FilePath, draw: str, subjects: Collection[str]) -> list[tuple[str, str]]:
    """The subjects and answers of a sheet for review. Rows may be missing, or added."""
    rows = _rows(path)
    if any(row[2] and row[2].removeprefix(REVIEW_MARK) != draw for row in rows):
        raise ValueError(f'{path} belongs to another draw. If it is of these very cases, empty its column "draw"')
    return [(cell[1:] if cell.startswith("'") and cell[1:] in subjects else cell, truth) for cell, truth, *_ in rows]


class Sheet:
    """A sample's file, as it was saved."""

    def __init__(self, path: FilePath) -> None:
        self._path, self._rows = path, [row for row in _rows(path) if row[0] or row[2]]
        if not self._rows:
            raise ValueError(f"{path} has no rows")
        self.draw, self._terms = self._rows[0][2], next((row[3] for row in self._rows if row[3]), "")
        if self.draw.startswith(REVIEW_MARK):
            raise ValueError(f"{path} has cases that were not drawn, but left for review; give it as reviewed=")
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
