"""The group's rule without a group. libcredimus applies it; this file turns a table into quanta, or says why not."""

from collections.abc import Callable, Iterable, Mapping
from ctypes import c_int64, c_uint32
from decimal import Context, Decimal
from numbers import Real

from msgspec import Struct

from . import _library
from ._amounts import Amount
from ._arrays import call
from ._labels import Labelled, Names, hypotheses_of, index_of, labelled, listed
from ._library import library
from ._promise import IF_INDEPENDENT, Promise, explain, promise_of, short_promise, softmax, textbook_of
from ._textbook import Textbook

# The caller's own context may have any precision.
PRECISE = Context(prec=40)
DECIDE_AT_QUANTA = 4_595_119_850  # ln 99


class Decision(Struct, frozen=True):
    """What follows from a table of totals.

    Attributes:
        outcome: The hypothesis that is decided, otherwise None.
        leader: The column of the leading hypothesis, decided or not.
        posterior: The cautious probability of each hypothesis, rounded from `log_odds_quanta`.
        promise: How rarely a verdict is wrong, with the lead and the totals.
        enough_if_independent: There is no verdict, but with `independent=True` there would be one.
    """

    outcome: str | None
    leader: int
    hypotheses: tuple[str, ...]
    posterior: tuple[float, ...]
    log_odds_quanta: tuple[int, ...]
    promise: Promise
    textbook: Textbook
    decide_at_quanta: int = DECIDE_AT_QUANTA
    enough_if_independent: bool = False

    @property
    def probabilities(self) -> dict[str, float]:
        """The cautious probability of each hypothesis."""
        return dict(zip(self.hypotheses, self.posterior, strict=True))

    @property
    def left_out(self) -> tuple[int, ...]:
        """The rows whose totals were left out, which is no accusation."""
        return tuple(sorted(total.member for total in self.promise.totals if not total.kept))

    def explain(self) -> str:
        """The outcome, its promise and textbook Bayes, and why there is no verdict, in lines for people."""
        why = short_promise(self.promise, self.decide_at_quanta) + IF_INDEPENDENT * self.enough_if_independent
        return explain(self.outcome, self.hypotheses, self.promise, self.textbook, why)


def decide(
    totals: Iterable[Iterable[Amount] | None],
    hypotheses: Iterable[object] | None = None,
    *,
    independent: bool = False,
    prior: Iterable[Amount] | None = None,
    weights: Iterable[Amount] | None = None,
    decide_at: Amount | None = None,
) -> Decision:
    """Combine log-likelihoods from sources of which fewer than a third may lie, exactly as a group does.

    A float in nats is rounded to nine places. A `Decimal`, `int` or `str` counts exactly, and is refused if it is
    finer. Unlike a group, this does not wait for a quorum's reports. A mapping, a Series or a frame is read by its
    labels.

    Args:
        totals: Lists, an array or a frame, with a row for each of 1 to 256 members; None for a silent one. A row has
            the member's summed log-likelihood of each of 2 to 64 hypotheses, in nats. For a ratio, write [ratio, 0].
        hypotheses: The names of the columns. Default: their labels, or else "0", "1" and so on.
        independent: No two members share evidence, so it adds up.
        prior: The probability of each hypothesis before any evidence. It can delay a verdict, and never hastens one.
        weights: From 0 to 1 for each member, in steps of 1/65536. A weight shrinks a member's word for a verdict,
            never against it; with 0 the member is silent.
        decide_at: The lead that decides, in nats. Default: 99 to 1.

    Raises:
        ValueError: A number or a length makes no sense. The message names its place.
        TypeError: Something is not a list that should be one.
    """
    given = None if hypotheses is None else listed(hypotheses, "hypotheses")
    rows, columns = layout_of(totals, given, "totals")
    names = tuple(map(str, given or columns.texts))
    table, found = terms_of(rows, columns, independent, prior, weights, decide_at), _library.Decision()
    cells = [
        _quanta(cell, f"totals[{i}][{j}]")
        for i, row in enumerate(rows.entries)
        for j, cell in enumerate(row or [0] * len(names))
    ]
    shares = table.weights[: table.members] if table.weights else [_library.WEIGHT_ONE] * table.members
    table.totals = (c_int64 * len(cells))(*cells)
    table.weights = (c_uint32 * len(shares))(*(shares[i] if row else 0 for i, row in enumerate(rows.entries)))
    call(library.credimus_decide, table, found)
    log_odds, summed = tuple(found.log_odds[: len(names)]), _library.Decision()
    if not (found.is_decided or independent):
        table.is_independent = 1
        call(library.credimus_decide, table, summed)
    return Decision(
        outcome=names[found.promise.leader] if found.is_decided else None,
        leader=found.promise.leader,
        hypotheses=names,
        posterior=softmax(log_odds),
        log_odds_quanta=log_odds,
        promise=promise_of(found.promise, names, "row"),
        textbook=textbook_of(found.promise, table.prior, len(names)),
        decide_at_quanta=table.decide_at,
        enough_if_independent=bool(summed.is_decided),
    )


def layout_of(
    totals: object, hypotheses: object, place: str, is_silent: Callable[[object], bool] = lambda row: row is None
) -> tuple[Labelled, Names]:
    """A table with each row in the order of the hypotheses, and the hypotheses."""
    if isinstance(totals, Mapping) and hypotheses is None:
        raise TypeError(f"{place} is a mapping, whose keys could be members or hypotheses; name the hypotheses")
    table = labelled(totals, place)
    rows = [None if is_silent(row) else _row(row, f"{place}[{i}]") for i, row in enumerate(table.entries)]
    if not 1 <= len(rows) <= _library.MEMBERS_MAX:
        raise ValueError(f"{place} has {len(rows)} rows; expected one for each of 1 to {_library.MEMBERS_MAX} members")
    labels = next((row.labels for row in rows if row and row.labels and not row.are_numbered), None)
    width = next((len(row.entries) for row in rows if row), 0)
    names = hypotheses_of((labels or range(width)) if hypotheses is None else hypotheses)
    if table.labels and not (table.are_numbered or labels) and sorted(members_of(table).texts) == sorted(names.texts):
        raise ValueError(f"{place} has a row for each hypothesis; expected one for each member, so transpose it")
    ordered = [row and names.arrange(row, f"{place}[{i}]") for i, row in enumerate(rows)]
    return table._replace(entries=ordered), names


def members_of(table: Labelled) -> Names:
    """The labels of its rows, or else their places."""
    return Names(table.labels or range(len(table.entries)), "members")


def terms_of(
    table: Labelled, names: Names, independent: bool, prior: object, weights: object, decide_at: object
) -> _library.Table:
    """All of a table but its totals."""
    quanta = DECIDE_AT_QUANTA if decide_at is None else _quanta(decide_at, "decide_at")
    if 700_000_000 <= quanta < 10**9 and quanta % 1000 == 0:
        raise ValueError(f"decide_at={decide_at} is in nats, under 3 to 1; for odds of K to 1, give math.log(K)")
    members, rows, columns = members_of(table), len(table.entries), len(names.texts)
    if (index := index_of(weights)) is not None and table.labels in (None, list(index)):
        weights = listed(weights, "weights")  # as in decide(frame[classes].to_numpy(), weights=frame["trust"])
    return _library.Table(
        prior=None if prior is None else (c_int64 * columns)(*_log_prior(names.arrange(prior, "prior"))),
        weights=None if weights is None else (c_uint32 * rows)(*_weights(members.arrange(weights, "weights"))),
        decide_at=quanta or -1,  # to C, 0 is the default
        members=rows,
        hypotheses=columns,
        is_independent=bool(independent),
    )


def _row(row: object, place: str) -> Labelled:
    if isinstance(row, Real | Decimal):
        raise TypeError(f"{place} is one number; expected one for each hypothesis, such as [ratio, 0]")
    return labelled(row, place)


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


def _weights(weights: list[object]) -> list[int]:
    shares = [_decimal(weight, f"weights[{i}]") for i, weight in enumerate(weights)]
    for i, share in enumerate(shares):
        if not 0 <= share <= 1:
            raise ValueError(f"weights[{i}] is {share}; expected 0 to 1")
    # Only a weight of 0 silences a member's word against a verdict.
    return [max(int(PRECISE.multiply(share, _library.WEIGHT_ONE)), int(share > 0)) for share in shares]


def _log_prior(prior: list[object]) -> list[int]:
    """As a member does it: each against the largest, to the nearest quantum."""
    shares = [_decimal(share, f"prior[{j}]") for j, share in enumerate(prior)]
    for j, share in enumerate(shares):
        if not 0 < share < 1:
            raise ValueError(f"prior[{j}] is {share}; expected a probability above 0 and below 1")
    if not 0.99 <= (whole := sum(map(float, shares))) <= 1.01:
        raise ValueError(f"prior adds up to {whole:g}; expected 1")
    logs = [PRECISE.subtract(PRECISE.ln(share), PRECISE.ln(max(shares))) for share in shares]
    return [_quanta(PRECISE.quantize(log, Decimal("1e-9")), f"ln prior[{j}]") for j, log in enumerate(logs)]
