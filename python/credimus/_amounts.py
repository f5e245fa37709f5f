"""Numbers go to a member as decimal text, so that nothing on the way can round them."""

from collections.abc import Iterable, Mapping, Set
from datetime import timedelta
from decimal import Decimal
from typing import Any, TypeAlias

Amount: TypeAlias = Decimal | int | float | str
"""A number. A float stands for the decimal that Python prints for it."""

Duration: TypeAlias = timedelta | float
"""A length of time; a plain number counts seconds."""


def exact(amount: Amount | None) -> str | None:
    """The amount as it is written."""
    return None if amount is None else str(amount)


def rounded(value: float, decimals: int, tolerance: Decimal | int, share: Decimal | int) -> str | None:
    """The reading in a series' decimals, halves to even; None if that is further off than a relative tolerance."""
    written, step = Decimal(str(value)), Decimal(10) ** -decimals
    near = f"{written:.{decimals}f}"
    # The least that a tolerance can be, one step, stands for none.
    is_relative = share > 0 and tolerance <= step
    return None if is_relative and abs(Decimal(near) - written) > share * abs(written) else near


def nats(amount: Amount | None) -> str | None:
    """A log-likelihood. A float, such as math.log(3), is rounded to the nine places that the group counts."""
    return exact(amount) if amount is None or isinstance(amount, Decimal | int | str) else f"{amount:.9f}"


def as_list(things: object, place: str, count: int | None = None) -> list[Any]:
    """Text, sets and mappings can be iterated too, but would be misread."""
    things = things.tolist() if hasattr(things, "tolist") else things
    if not isinstance(things, Iterable) or isinstance(things, str | bytes | bytearray | Mapping | Set):
        raise TypeError(f"{place} is of type {type(things).__name__}; expected a list or an array")
    listed = list(things)
    if count not in (None, len(listed)):
        raise ValueError(f"{place} has {len(listed)} entries; expected {count}")
    return listed


def log_likelihoods(row: Iterable[Amount]) -> list[str | None]:
    """One observation's, in nats. A classifier gives a table of them, even for one input."""
    cells = as_list(row, "loglik")
    if any(isinstance(cell, list | tuple) for cell in cells):
        raise TypeError("loglik is a table; expected one row, with a number for each hypothesis")
    return [nats(cell) for cell in cells]


def seconds(duration: Duration) -> float:
    """The duration in seconds, to the microsecond."""
    return duration.total_seconds() if isinstance(duration, timedelta) else round(duration, 6)


def places(amount: Amount) -> int:
    """How many decimal places the amount is written with: "0.50" has two."""
    try:
        return max(0, -int(Decimal(str(amount)).as_tuple().exponent))
    except (ArithmeticError, ValueError):
        raise ValueError(f"{amount!r} is not a number") from None
