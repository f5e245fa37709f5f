"""The group's rule without a group. libcredimus applies it; this file turns a table into quanta, or says why not."""

from collections.abc import Iterable, Mapping, Set
from ctypes import c_char_p, c_int64, c_uint32
from decimal import Context, Decimal
from numbers import Real
from typing import Any

from msgspec import Struct

from . import _library
from ._amounts import Amount
from ._library import library
from ._promise import Promise, Textbook, explain, promise_of, softmax, textbook_of

# The caller's own context may have any precision.
PRECISE = Context(prec=40)


class Decision(Struct, frozen=True):
    """What follows from a table of totals.

    Attributes:
        outcome: The hypothesis that is decided, otherwise None.
        leader: The column of the leading hypothesis, decided or not.
        posterior: The cautious probability of each hypothesis, rounded from `log_odds_quanta`.
        promise: How rarely a verdict is wrong, with the lead and the totals.
    """

    outcome: str | None
    leader: int
    hypotheses: tuple[str, ...]
    posterior: tuple[float, ...]
    log_odds_quanta: tuple[int, ...]
    promise: Promise
    textbook: Textbook

    @property
    def probabilities(self) -> dict[str, float]:
        """The cautious probability of each hypothesis."""
        return dict(zip(self.hypotheses, self.posterior, strict=True))

    @property
    def left_out(self) -> tuple[int, ...]:
        """The rows whose totals were left out, which is no accusation."""
        return tuple(sorted(total.member for total in self.promise.totals if not total.kept))

    def explain(self) -> str:
        """The outcome, its promise and textbook Bayes, in lines for people."""
        return explain(self.outcome, self.hypotheses, self.promise, self.textbook)


def decide(
    totals: Iterable[Iterable[Amount] | None],
    hypotheses: Iterable[str] | None = None,
    *,
    independent: bool = False,
    prior: Iterable[Amount] | None = None,
    weights: Iterable[Amount] | None = None,
    decide_at: Amount | None = None,
) -> Decision:
    """Combine log-likelihoods from sources of which fewer than a third may lie, exactly as a group does.

    A float in nats is rounded to nine places. A `Decimal`, `int` or `str` counts exactly, and is refused if it is
    finer. Unlike a group, this does not wait for a quorum's reports.

    Args:
        totals: Lists or a NumPy array, with a row for each of 1 to 256 members; None for a silent one. A row has the
            member's summed log-likelihood of each of 2 to 64 hypotheses, in nats. For a ratio, write [ratio, 0].
        hypotheses: The names of the columns. Default: "0", "1" and so on.
        independent: No two members share evidence, so it adds up.
        prior: The probability of each hypothesis before any evidence. It can delay a verdict, and never hastens one.
        weights: From 0 to 1 for each member, in steps of 1/65536. A weight shrinks a member's word for a verdict,
            never against it; with 0 the member is silent.
        decide_at: The lead that decides, in nats. Default: 99 to 1.

    Raises:
        ValueError: A number or a length makes no sense. The message names its place.
        TypeError: Something is not a list that should be one.
    """
    rows = [None if row is None else _row(row, f"totals[{i}]") for i, row in enumerate(_listed(totals, "totals"))]
    if not 1 <= len(rows) <= _library.MEMBERS_MAX:
        raise ValueError(f"totals has {len(rows)} rows; expected one for each of 1 to {_library.MEMBERS_MAX} members")
    names = _hypotheses(hypotheses, rows)
    shares = [_library.WEIGHT_ONE] * len(rows) if weights is None else _weights(weights, len(rows))
    cells = [cell for row in rows for cell in row or [0] * len(names)]
    table = _library.Table(
        totals=(c_int64 * len(cells))(*cells),
        prior=None if prior is None else (c_int64 * len(names))(*_log_prior(prior, len(names))),
        weights=(c_uint32 * len(rows))(*(share if row else 0 for row, share in zip(rows, shares, strict=True))),
        decide_at=0 if decide_at is None else _quanta(decide_at, "decide_at") or -1,  # to C, 0 is the default
        members=len(rows),
        hypotheses=len(names),
        is_independent=bool(independent),
    )
    found, fault = _library.Decision(), c_char_p()
    if library.credimus_decide(table, found, fault):
        raise ValueError((fault.value or b"").decode())
    log_odds = tuple(found.log_odds[: len(names)])
    return Decision(
        outcome=names[found.promise.leader] if found.is_decided else None,
        leader=found.promise.leader,
        hypotheses=names,
        posterior=softmax(log_odds),
        log_odds_quanta=log_odds,
        promise=promise_of(found.promise, names, "row"),
        textbook=textbook_of(found.promise, len(names)),
    )


def _listed(things: object, place: str, count: int | None = None) -> list[Any]:
    """Text, sets and mappings can be iterated too, but would be misread."""
    things = things.tolist() if hasattr(things, "tolist") else things
    if not isinstance(things, Iterable) or isinstance(things, str | bytes | bytearray | Mapping | Set):
        raise TypeError(f"{place} is of type {type(things).__name__}; expected a list or an array")
    listed = list(things)
    if count not in (None, len(listed)):
        raise ValueError(f"{place} has {len(listed)} entries; expected {count}")
    return listed


def _row(row: object, place: str) -> list[int]:
    if isinstance(row, Real | Decimal):
        raise TypeError(f"{place} is one number; expected one for each hypothesis, such as [ratio, 0]")
    return [_quanta(cell, f"{place}[{j}]") for j, cell in enumerate(_listed(row, place))]


def _decimal(amount: object, place: str) -> Decimal:
    try:
        number = Decimal(str(amount))
    except ArithmeticError:
        number = Decimal("NaN")
    if number.is_nan():
        raise ValueError(f"{place} is {amount!r}, which is not a number")
    return number


def _quanta(amount: object, place: str) -> int:
    number, quanta = _decimal(amount, place), c_int64()
    if number.is_infinite():
        raise ValueError(f"{place} is infinite; no evidence is certain, so give a likelihood of 0 a small floor")
    if number.copy_abs() > Decimal(f"{_library.TOTAL_MAX}e-9"):
        raise ValueError(f"{place} is {amount}, beyond the limit of {_library.TOTAL_MAX // 10**9:,} nats")
    text = str(number) if isinstance(amount, Decimal | int | str) else f"{amount:.9f}"
    if library.credimus_nats(text.encode(), quanta):
        raise ValueError(f"{place} is {amount}, which has more than nine decimals; a float would be rounded")
    return quanta.value


def _hypotheses(given: Iterable[str] | None, rows: list[list[int] | None]) -> tuple[str, ...]:
    columns = range(next((len(row) for row in rows if row is not None), 0))
    names = tuple(map(str, columns if given is None else _listed(given, "hypotheses")))
    for i, row in enumerate(rows):
        if row is not None and len(row) != len(names):
            raise ValueError(f"totals[{i}] has {len(row)} entries; expected {len(names)}, one for each hypothesis")
    if not 2 <= len(names) <= _library.HYPOTHESES_MAX:
        raise ValueError(f"expected 2 to {_library.HYPOTHESES_MAX} hypotheses, not {len(names)}")
    if len(set(names)) < len(names):
        raise ValueError("hypotheses: two of them are the same")
    return names


def _weights(weights: object, count: int) -> list[int]:
    shares = [_decimal(weight, f"weights[{i}]") for i, weight in enumerate(_listed(weights, "weights", count))]
    for i, share in enumerate(shares):
        if not 0 <= share <= 1:
            raise ValueError(f"weights[{i}] is {share}; expected 0 to 1")
    # Only a weight of 0 silences a member's word against a verdict.
    return [max(int(PRECISE.multiply(share, _library.WEIGHT_ONE)), int(share > 0)) for share in shares]


def _log_prior(prior: object, count: int) -> list[int]:
    """As a member does it: each against the largest, to the nearest quantum."""
    shares = [_decimal(share, f"prior[{j}]") for j, share in enumerate(_listed(prior, "prior", count))]
    for j, share in enumerate(shares):
        if not 0 < share < 1:
            raise ValueError(f"prior[{j}] is {share}; expected a probability above 0 and below 1")
    if not 0.99 <= (whole := sum(map(float, shares))) <= 1.01:
        raise ValueError(f"prior adds up to {whole:g}; expected 1")
    logs = [PRECISE.subtract(PRECISE.ln(share), PRECISE.ln(max(shares))) for share in shares]
    return [_quanta(PRECISE.quantize(log, Decimal("1e-9")), f"ln prior[{j}]") for j, log in enumerate(logs)]
