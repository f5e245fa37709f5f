"""What a question in a topic has in place of a probability: its track record, and a reason if it has no verdict."""

from datetime import datetime
from decimal import Decimal
from typing import Literal, NamedTuple, TypeAlias, get_args

from msgspec import Struct

from ._library import library

Reason: TypeAlias = Literal[
    "no_quorum", "weak_evidence", "over_bound", "too_many_waiting", "low_credit", "unseen_rival"
]
"""Why a sealed question has no verdict."""

REASONS: tuple[Reason | None, ...] = (None, *get_args(Reason))  # by libcredimus' numbers


class RecordCounts(NamedTuple):
    """What a track record says of one hypothesis.

    Attributes:
        answered: The questions whose answer was this hypothesis. Of them, `wrong` had a verdict for another, and
            `right` one for this.
        mistaken: The verdicts for it whose answer was another. Those whose answer is late are `overdue`, and those
            that the checker could not answer are `forfeited`.
        credit: 0 if it is below that. A verdict takes at least 20.
    """

    answered: int
    wrong: int
    right: int
    mistaken: int
    overdue: int
    forfeited: int
    credit: int


class CertifiedRecord(Struct, frozen=True):
    """A topic's track record, as a question was sealed. It holds if its checkers answer truly.

    Attributes:
        checker: The lone checker; None if several vote.
        one_in: At a verdict, at most 1 in so many answered questions with each other truth had got a wrong one.
        check_one_in: One question in so many is drawn to be answered.
        answer_within: After so many seconds an answer is overdue.
        waiting: The verdicts that await their answers, with the overdue ones. At `waiting_max`, verdicts stop.
        since: When this record began.
        text: How often it was wrong, in lines for people; by the newest counts that the certificate has.
    """

    checker: str | None
    one_in: int
    check_one_in: int
    answer_within: Decimal
    waiting: int
    waiting_max: int
    since: datetime
    counts: dict[str, RecordCounts]
    text: str


def explain_question(outcome: str | None, reason: Reason | None) -> str:
    """In one sentence."""
    if outcome is not None:
        return f"The verdict is {outcome}."
    why: bytes = library.credimus_track_reason_text(REASONS.index(reason))
    return f"There is no verdict, since {why.decode() or 'the question is still open'}."
