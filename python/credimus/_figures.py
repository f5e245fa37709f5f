"""Pickles up to 0.9.0 look here for the classes of `_spot_figures`, and give them fields that have gone since."""

from typing import Any

from . import _spot_figures
from ._spot_figures import CurvePoint, Estimate, MemberFigures, TableClass, TableFigures

__all__ = ["ClassFigures", "CurvePoint", "Estimate", "Figures", "MemberFigures", "TableClass", "TableFigures"]


def _class_figures(*fields: object) -> _spot_figures.ClassFigures:
    kept: list[Any] = [*fields[:3], *fields[8:]]
    return _spot_figures.ClassFigures(*kept)


def _figures(*fields: object) -> _spot_figures.Figures:
    kept: list[Any] = [*fields[:6], *fields[7:]]
    return _spot_figures.Figures(*kept)


ClassFigures, Figures = _class_figures, _figures
