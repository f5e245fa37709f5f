"""A verdict is worth little without its chance of being wrong. A member, a certificate and a table give it alike."""

import math
from collections.abc import Mapping, Sequence
from ctypes import c_int64
from decimal import Decimal

from msgspec import Struct

from . import _library, _textbook

QUANTA_PER_NAT = 10**9
IF_INDEPENDENT = " With independent=True it would lead by enough; choose that only if no two members share evidence."


class Total(Struct, frozen=True):
    """What one member's evidence adds up to, for the leader against the rival and after its weight, in 1e-9 nat.

    Attributes:
        member: Its place in the group, or its row in a table.
        kept: False if it was left out, which is no accusation.
    """

    member: int
    name: str
    total_quanta: int
    kept: bool


class Promise(Struct, frozen=True):
    """If the `assumption` holds, which nobody has tested, at most 1 question in `one_in` gets a wrong verdict.

    That is so even if `liars` of the `members` lie.

    Attributes:
        text: That promise as a sentence.
        lead_quanta: The cautious log-odds of the `leader`, in 1e-9 nat; it may be below 0.
        rival: The hypothesis against which that lead is least.
        silent: How many members have no total. They rank as zeros.
        totals: Those of the others, ascending.
    """

    one_in: int
    liars: int
    members: int
    text: str
    assumption: str
    lead_quanta: int
    leader: str
    rival: str
    silent: int
    totals: tuple[Total, ...]

    @property
    def lead(self) -> Decimal:
        """The lead in nats."""
        return Decimal(f"{self.lead_quanta}e-9")

    def __str__(self) -> str:
        return f"{self.text}\n{self.assumption}"


def _load_textbook(
    posterior: tuple[float, ...], log_odds_quanta: tuple[int, ...], *inner: _textbook.TextbookSum | None
) -> _textbook.Textbook | _textbook.TextbookSum | None:
    """Pickles of 0.9.0 nest the sum in a mean of the same class, and those of 0.8.0 have only the mean."""
    if not inner:
        return None
    return _textbook.TextbookSum(posterior, log_odds_quanta) if inner[0] is None else _textbook.Textbook(inner[0])


Textbook = _load_textbook  # the name under which they look for it


class Jury(Struct, frozen=True):
    """How a case of a calibrated jury stands.

    At most one case in `one_in` gets a wrong verdict, if new cases are like the known ones.

    Attributes:
        by_class: That holds within each true class.
        odds: Those that a majority has reached. Like `members`, 0 until the case is sealed.
    """

    one_in: int
    by_class: bool
    odds: int
    members: int


def softmax(log_odds: Sequence[int]) -> tuple[float, ...]:
    """The probabilities for log-odds in quanta."""
    odds = [math.exp((quanta - max(log_odds)) / QUANTA_PER_NAT) for quanta in log_odds]
    return tuple(share / sum(odds) for share in odds)


def promise_of(found: _library.Promise, hypotheses: Sequence[str], nameless: str) -> Promise:
    """A member without a name is called `nameless` and its number."""
    return Promise(
        one_in=found.one_in,
        liars=found.liars,
        members=found.members,
        text=found.text.decode(),
        assumption=found.assumption.decode(),
        lead_quanta=found.lead,
        leader=hypotheses[found.leader],
        rival=hypotheses[found.rival],
        silent=found.members - found.totals_count,
        totals=tuple(
            Total(one.member, one.name.decode() or f"{nameless} {one.member}", one.total, bool(one.is_kept))
            for one in found.totals[: found.totals_count]
        ),
    )


def textbook_of(found: _library.Promise, prior: object, hypotheses_count: int) -> _textbook.Textbook:
    """Textbook Bayes, as the API has it. The prior is in quanta, as the library has it."""
    summed = (c_int64 * hypotheses_count)()
    _library.library.credimus_textbook_sum(found, prior, hypotheses_count, summed)
    return _textbook.Textbook(_textbook.TextbookSum(softmax(summed[:]), tuple(summed)))


def short_lead(leader: str, lead_quanta: int, decide_at_quanta: int) -> str | None:
    """Why this lead decides nothing; None if it would."""
    if lead_quanta >= decide_at_quanta:
        return None
    lead, wanted = lead_quanta // 10**7 / 100, -decide_at_quanta // 10**7 / -100  # never rounded to look alike
    found = f"{leader} leads by {lead:.2f} nats" if lead_quanta > 0 else "no hypothesis leads all others"
    return f"The evidence is too weak or too divided: {found}, and a verdict takes a lead of {wanted:.2f} nats."


def short_promise(promise: Promise, decide_at_quanta: int) -> str:
    """Why a question with this promise has no verdict."""
    if not promise.totals:
        return "No member has reported."
    why = short_lead(promise.leader, promise.lead_quanta, decide_at_quanta)
    silence = f" Only {len(promise.totals)} of {promise.members} members have reported." if promise.silent else ""
    return (why or f"{promise.leader} leads by enough, but a verdict also takes more members' reports.") + silence


def why_open(shares: Mapping[str, float], promise: Promise | None, decide_at: Decimal | None) -> str:
    """The same for any belief. An older mode's lead is the log-odds of its likeliest hypothesis to the next."""
    if not shares or decide_at is None:
        return "Too few members have reported, or they don't agree closely enough."
    if promise is not None:
        return short_promise(promise, int(decide_at * QUANTA_PER_NAT))
    *_, (second, _), (best, leader) = sorted((share, name) for name, share in shares.items())
    lead = round((math.log(best) - math.log(second)) * QUANTA_PER_NAT) if second else 1 << 62
    why = short_lead(leader, lead, int(decide_at * QUANTA_PER_NAT))
    return why or f"{leader} leads by enough, but the terms also ask for more members, margin or support."


def explain_case(outcome: str | None, odds: int, one_in: int, is_open: bool = False) -> str:
    """For a calibrated jury."""
    if is_open:
        return "no verdict\nThe case still takes ballots, and is judged when it is sealed."
    if outcome is not None:
        bound = f"At most 1 case in {one_in} gets a wrong verdict, if new cases are like the known ones."
        return f"decided: {outcome}\nIt reached 1 in {odds}. {bound}"
    if odds == 0:
        return "no verdict\nToo few members voted, or no majority backs one answer with any odds."
    return f"no verdict\nThe majority is not sure enough: it reached 1 in {odds}, and needs 1 in {one_in}."


def explain(
    outcome: str | None,
    hypotheses: Sequence[str],
    promise: Promise | None,
    textbook: _textbook.Textbook | None,
    why_not: str,
) -> str:
    """In the words of `credimus verify`."""
    lines = ["no verdict" if outcome is None else f"decided: {outcome}"]
    lines.append("This question makes no promise of how rarely it is wrong." if promise is None else str(promise))
    if promise is not None and promise.totals and textbook is not None:
        likeliest, share = max(zip(hypotheses, textbook.sum.posterior, strict=True), key=lambda pair: pair[1])
        percent = "above 99.99" if 100 * share > 99.99 else f"{100 * share:.2f}"
        lines.append(f"Textbook Bayes, taking every member at its word, would give: {likeliest}, {percent} %.")
    return "\n".join([*lines, why_not] if outcome is None else lines)
