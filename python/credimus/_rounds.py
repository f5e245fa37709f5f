"""What a member answers about series, under the names of the JSON API."""

from datetime import datetime
from decimal import Decimal
from typing import Literal

from msgspec import Struct


class Round(Struct, frozen=True):
    """A sealed round of a series.

    Attributes:
        question: The id for `Member.certificate`.
        time: When it began.
        low: With `high`, the range that holds the value of the honest members alone; None if there is no such bound.
    """

    question: str
    subject: str
    time: datetime
    status: Literal["decided", "undecided"]
    value: Decimal
    low: Decimal | None
    high: Decimal | None
    tolerance: Decimal
    contributors: int
    support: int
    flip_margin: int


class Rounds(Struct):
    """A page of them."""

    rounds: list[Round]
    next: str | None
