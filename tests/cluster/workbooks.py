"""Writes workbooks as Excel does, with shared texts, so that tests need no package for it."""

import io
import zipfile
from collections.abc import Sequence
from datetime import date
from xml.sax.saxutils import escape

Sheet = Sequence[Sequence[object]]
STYLES = (
    '<styleSheet><numFmts><numFmt numFmtId="164" formatCode="000"/>'
    r'<numFmt numFmtId="165" formatCode="yyyy\-mm\-dd\Thh:mm:ss"/></numFmts><cellStyleXfs><xf numFmtId="14"/>'
    '</cellStyleXfs><cellXfs><xf numFmtId="0"/><xf numFmtId="14"/><xf numFmtId="164"/>'
    '<xf numFmtId="22"/><xf numFmtId="165"/><xf numFmtId="31"/><xf numFmtId="21"/></cellXfs></styleSheet>'
)


def _cell(value: object, texts: dict[str, int]) -> str:
    """Bytes are the rest of the element as it is."""
    if isinstance(value, bytes):
        return value.decode()
    if isinstance(value, str):
        return f' t="s"><v>{texts.setdefault(value, len(texts))}</v>'
    if isinstance(value, date):
        return f' s="1"><v>{(value - date(1899, 12, 30)).days}</v>'
    return f' t="b"><v>{value:d}</v>' if isinstance(value, bool) else f"><v>{value}</v>"


def parts_of(*sheets: Sheet) -> dict[str, str]:
    texts: dict[str, int] = {}
    parts = {"styles": STYLES}
    for s, sheet in enumerate(sheets, 1):
        rows = ""
        for r, row in enumerate(sheet, 1):
            cells = (f'<c r="{chr(65 + c)}{r}"{_cell(it, texts)}</c>' for c, it in enumerate(row) if it != "")
            rows += f'<row r="{r}">{"".join(cells)}</row>' * bool(row)
        parts[f"Sheet{s}"] = f"<worksheet><sheetData>{rows}</sheetData></worksheet>"
    named = "".join(f'<sheet name="{it}" r:id="{it}"/>' for it in parts if it != "styles")
    parts["sharedStrings"] = "<sst>" + "".join(f"<si><t>{escape(it)}</t></si>" for it in texts) + "</sst>"
    related = "".join(f'<Relationship Id="{it}" Type="relationships/{it}" Target="{it}.xml"/>' for it in parts)
    return {
        "xl/_rels/workbook.xml.rels": f"<Relationships>{related}</Relationships>",
        "xl/workbook.xml": f'<workbook xmlns:r="relationships"><sheets>{named}</sheets></workbook>',
        **{f"xl/{name}.xml": text for name, text in parts.items()},
    }


def edited(parts: dict[str, str], name: str, old: str, new: str) -> dict[str, str]:
    assert old in parts[f"xl/{name}.xml"], old
    return parts | {f"xl/{name}.xml": parts[f"xl/{name}.xml"].replace(old, new)}


def uncomputed(parts: dict[str, str]) -> dict[str, str]:
    """As XlsxWriter marks it."""
    return edited(parts, "workbook", "</sheets>", '</sheets><calcPr fullCalcOnLoad="1"/>')


def packed(parts: dict[str, str]) -> bytes:
    with zipfile.ZipFile(data := io.BytesIO(), "w", zipfile.ZIP_DEFLATED, compresslevel=1) as archive:
        for name, text in parts.items():
            archive.writestr(name, text)
    return data.getvalue()


def workbook(*sheets: Sheet) -> bytes:
    return packed(parts_of(*sheets))
