"""One bound can hide a class that is never found. These figures of a spot check show it. The library computes them."""

from typing import Any, Literal

from msgspec import Struct, structs

from ._sample import frame_of


class Estimate(Struct, frozen=True):
    """A share as the sample has it, with an exact 95 % interval for the share among all cases."""

    estimate: float | None
    low: float
    high: float


class ClassFigures(Struct, frozen=True):
    """How one class fared.

    Attributes:
        verdicts: How many verdicts name it. `labels` is its count in the table, with people's answers.
        share: Its true share of all cases by the sample, but no less than a person has labelled.
    """

    name: str
    verdicts: int
    labels: int
    share: Estimate


class TableClass(Struct, frozen=True):
    """One class in the table as it now is, if people's answers are right.

    Attributes:
        by_person: How many of its `labels` are a person's answers. At most `wrong_at_most` of the others are wrong.
        recall_at_least: The share of its cases that have it as their label. None if it can have no case.
        share: Its true share of all cases, counting all answers.
    """

    name: str
    labels: int
    by_person: int
    wrong_at_most: int
    recall_at_least: float | None
    share: Estimate


class TableFigures(Struct, frozen=True):
    """The table as it now is, with all reviews. The limits hold in `Figures.confidence` of 100 draws.

    Attributes:
        no_class: The reviews which say that no class fits.
        wrong_at_most: No more labels are wrong.
        finished_accuracy_at_least: Of all labels, once a person has labelled the `undecided` cases.
        recall_confidence: In so many of 100 draws, a class's limit on recall holds.
    """

    undecided: int
    no_class: int
    wrong_at_most: int
    finished_accuracy_at_least: float
    recall_confidence: float
    classes: list[TableClass]


class MemberFigures(Struct, frozen=True):
    """A model's weight, the number of cases on which it `votes`, and its accuracy on those."""

    name: str
    weight: float
    votes: int
    accuracy: Estimate


class CurvePoint(Struct, frozen=True):
    """How many cases another `one_in` would decide. It is advice for the next batch."""

    one_in: int
    decided: int


class Figures(Struct, frozen=True):
    """The figures of a spot check's report, as `credimus spot-check --json` has them. Shares are between 0 and 1.

    Attributes:
        labelled: The cases that have a label, from a person or as a verdict.
        unanswered: The drawn cases that have no class.
        corrected: The `reviewed` cases whose verdict was another class.
        coverage: The share of the unchecked cases that got a verdict.
        error_rate_at_most: A limit for the verdicts before any review, which holds in `confidence` of 100 draws.
        accuracy_at_least: The limit that follows for the labels so far, if people's answers are right.
        table: What the report shows. None in a result that 0.8.0 has pickled.
    """

    cases: int
    labelled: int
    unanswered: int
    reviewed: int
    corrected: int
    coverage: float | None
    error_rate_at_most: float
    accuracy_at_least: float
    confidence: int
    curve: list[CurvePoint]
    classes: list[ClassFigures]
    members: list[MemberFigures]
    warnings: list[str]
    table: TableFigures | None = None

    def to_frame(self, of: Literal["classes", "members"] = "classes") -> Any:
        """Return a frame of pandas with a row for each class of `table`, or each member. An interval is two columns."""
        rows = {"classes": (self.table or self).classes, "members": self.members}[of]
        columns: dict[str, list[Any]] = {}
        for name, value in (field for row in rows for field in structs.asdict(row).items()):
            cells = {name: value}
            if isinstance(value, Estimate):
                cells = {name: value.estimate, f"{name}_low": value.low, f"{name}_high": value.high}
            for heading, cell in cells.items():
                columns.setdefault(heading, []).append(cell)
        return frame_of(columns, columns.pop("name"), ["name"])
