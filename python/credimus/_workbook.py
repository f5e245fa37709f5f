"""Turns a sample that a spreadsheet has saved as a workbook back into CSV. Its cells are texts, numbers and truths."""

import csv
import io
import posixpath
import re
import zlib
from xml.etree.ElementTree import Element, ParseError, TreeBuilder, XMLParser
from zipfile import BadZipFile, ZipFile

from ._connection import FilePath

_BYTES_MAX, _COLUMNS_MAX = 256 << 20, 256  # as for the command


class _Refusal(Exception):
    """Its text completes "the workbook"."""


class _Builder(TreeBuilder):
    def doctype(self, *_: object) -> None:
        """No spreadsheet writes one, and only it could declare entities."""
        raise ParseError


def _part(archive: ZipFile, path: str) -> Element:
    parser = XMLParser(target=_Builder())
    with archive.open(path) as stream:
        parser.feed(stream.read(archive.getinfo(path).file_size))
    root: Element = parser.close()
    return root


def _related(archive: ZipFile, path: str) -> dict[str, str]:
    """The paths of a part's other parts, by id and by type."""
    folder, name = posixpath.split(path)
    return {
        key: posixpath.normpath(posixpath.join("/", folder, it.attrib["Target"]))[1:]
        for it in _part(archive, posixpath.join(folder, "_rels", f"{name}.rels"))
        for key in (it.attrib["Id"], "/" + it.attrib["Type"].rpartition("/")[2])
    }


def _text(holder: Element) -> str:
    pieces = *holder.findall("{*}t"), *holder.findall("{*}r/{*}t")
    return re.sub(r"_x(00[0-9A-Fa-f]{2})_", lambda it: chr(int(it[1], 16)), "".join(it.text or "" for it in pieces))


def _shown(cell: Element, shared: list[str], is_uncomputed: bool) -> str:
    kind, value, inline = cell.get("t", "n"), cell.findtext("{*}v"), cell.find("{*}is")
    if inline is not None:
        return _text(inline)
    is_missing = value is None or (not value and kind != "str") or (is_uncomputed and value in ("", "0"))
    if is_missing and cell.find("{*}f") is not None:
        raise _Refusal(f"has a formula in {cell.get('r')} that was never computed; recalculate it in a spreadsheet")
    if not value or kind not in ("s", "b", "n"):
        return value or ""
    if kind == "n":
        return repr(float(value)).removesuffix(".0")
    return shared[int(value)] if kind == "s" else ("FALSE", "TRUE")[int(value)]


def _filled_rows(sheet: Element, shared: list[str], is_uncomputed: bool) -> list[dict[int, str]]:
    rows, number = {}, 0
    for row in sheet.iterfind("{*}sheetData/{*}row"):
        cells, column, number = {}, 0, int(row.get("r") or number + 1)
        for cell in row.iterfind("{*}c"):
            column = _place(cell.get("r", ""))[1] or column + 1
            if text := _shown(cell, shared, is_uncomputed):
                cells[column] = text
        rows[number] = cells
    for merged in sheet.iterfind("{*}mergeCells/{*}mergeCell"):
        first, _, last = merged.get("ref", "").partition(":")
        _merge(rows, _place(first), _place(last))
    return list(filter(None, rows.values()))


def _place(name: str) -> tuple[int, int]:
    """The row and the column of a cell such as B7; 0 for what it leaves out."""
    letters = name.rstrip("0123456789")
    return int(name[len(letters) :] or 0), sum((ord(it) - ord("@")) * 26**i for i, it in enumerate(letters[2::-1]))


def _merge(rows: dict[int, dict[int, str]], first: tuple[int, int], last: tuple[int, int]) -> None:
    """As for the command, the corner stands for each of its filled rows, and what it covers counts for nothing."""
    corner = rows.get(first[0], {}).get(first[1])
    for number in filter(rows.__contains__, range(first[0], min(last[0], next(reversed(rows), 0)) + 1)):
        rows[number] = {column: it for column, it in rows[number].items() if not first[1] <= column <= last[1]}
        if corner and (rows[number] or number == first[0]):
            rows[number][first[1]] = corner


def _only_sheet(archive: ZipFile) -> list[dict[int, str]]:
    if sum(it.file_size for it in archive.infolist() if it.filename.endswith((".xml", ".rels"))) > _BYTES_MAX:
        raise _Refusal("unpacks to more than 256 MiB")
    path = _related(archive, "")["/officeDocument"] if "_rels/.rels" in archive.namelist() else "xl/workbook.xml"
    book, parts = _part(archive, path), _related(archive, path)
    shared = [_text(it) for it in _part(archive, parts["/sharedStrings"])] if "/sharedStrings" in parts else []
    is_uncomputed = any(it.get("fullCalcOnLoad") in ("1", "true") for it in book.iterfind("{*}calcPr"))
    visible = (it for it in book.iterfind("{*}sheets/{*}sheet") if it.get("state", "visible") == "visible")
    paths = {parts[value] for it in visible for name, value in it.items() if name.endswith("}id")}
    filled = [rows for it in paths if (rows := _filled_rows(_part(archive, it), shared, is_uncomputed))]
    if len(filled) != 1:
        raise _Refusal(f"has {len(filled)} filled sheets; save the one to read by itself, or hide the others")
    if max(map(max, filled[0])) > _COLUMNS_MAX:
        raise _Refusal(f"has more than {_COLUMNS_MAX} columns; keep only those that are needed")
    if sum(len(text) for row in filled[0] for text in row.values()) > _BYTES_MAX:
        raise _Refusal("unpacks to more than 256 MiB")
    return filled[0]


def as_csv(data: bytes, path: FilePath) -> bytes:
    """The only filled sheet that is not hidden."""
    try:
        rows = _only_sheet(ZipFile(io.BytesIO(data)))
    except _Refusal as why:
        raise ValueError(f"the workbook {path} {why}") from None
    except (BadZipFile, EOFError, LookupError, ParseError, RuntimeError, ValueError, zlib.error):
        raise ValueError(f"{path} is no workbook, or is damaged; save it again as .xlsx, or as CSV") from None
    text = io.StringIO()
    csv.writer(text).writerows([row.get(column + 1, "") for column in range(max(row))] for row in rows)
    return text.getvalue().encode()
