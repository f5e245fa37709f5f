"""Numbers go to a member as decimal text, so that nothing on the way can round them."""

from datetime import timedelta
from decimal import Decimal
from typing import TypeAlias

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
    is_exact = isinstance(amount, Decimal | int | str) and not isinstance(amount, bool)
    return exact(amount) if amount is None or is_exact else f"{amount:.9f}"


def seconds(duration: Duration) -> float:
    """The duration in seconds, to the microsecond."""
    return duration.total_seconds() if isinstance(duration, timedelta) else round(duration, 6)


def places(amount: Amount) -> int:
    """How many decimal places the amount is written with: "0.50" has two."""
    try:
        return max(0, -int(Decimal(str(amount)).as_tuple().exponent))
    except (ArithmeticError, ValueError):
        raise ValueError(f"{amount!r} is not a number") from None
