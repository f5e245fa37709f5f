"""A spot check on files is one person's word. The group signs its own, and this verifies that table offline."""

from array import array
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from datetime import datetime
from fractions import Fraction
from typing import Any, Literal, get_args

from . import _library
from ._amounts import Duration
from ._arrays import Rows, address, zeros
from ._check_answers import CheckHistory, CheckMember, Immediate, Secret
from ._connection import FilePath
from ._errors import InvalidCertificate, UnexpectedVerdict
from ._library import library
from ._sample import frame_of
from ._spot_checked import SpotCase
from ._trust import Trust
from ._verify import (
    _certificate,
    _checkers,
    _demand,
    _hypotheses,
    _judge,
    _policy,
    _reliance,
    _small_group,
    _time,
    _waivers,
)

MILLION = 10**6
FINDINGS: tuple[Any, ...] = (None, "lapsed", "broken", "unclear", "kept")


@dataclass(frozen=True, repr=False, eq=False)
class CheckedTable(Rows[SpotCase]):
    """The verified table of one of a group's spot checks, with a `SpotCase` for each row.

    Attributes:
        one_in: On average, at most one unchecked case in so many gets a verdict that the `checker` would call wrong.
            That holds under drift, if the checker is honest and fewer than a third of the members lie.
        answers: The place of each outcome among the `hypotheses`; -1 if there is none.
        odds: For each unchecked case, the largest `one_in` that would decide it.
        checked: 1 for each drawn case, whose outcome is the checker's answer.
        numbers: Each case's number in the jury. A subject can recur.
        number: That of this check.
        wrong_at_most: No more of the `decided` cases are wrong, with 95 % confidence.
        members: By name, with their weights.
        immediate: How the verdicts that the cases were sealed with fared on the sample.
        history: All of the jury's checks, as the certificate was signed.
        skipped: Cases since the check before that were too old or from before a successor; those that are `left_out`
            had no quorum.
        until: The position at which it ends. Pass it as `after` for the next check, so that a gap shows.
        as_of: When its newest case was sealed; `max_age` goes by this.
        recomputed: The certificate had the ballots, and they gave the same sample and table here.
        founder_alone: It was checked against one key, which can sign any history.
        pending: The jury's cases that were still open, and so in no table. `lapsed` ones have ended without a row.
    """

    hypotheses: tuple[str, ...]
    subjects: Sequence[str]
    answers: "array[int]"
    odds: "array[int]"
    ballots: "array[int]"
    checked: "array[int]"
    numbers: "array[int]"
    topic: str
    number: int
    checker: str
    one_in: int
    by_class: bool
    decided: int
    wrong_at_most: int
    members: dict[str, CheckMember]
    immediate: Immediate
    history: CheckHistory
    skipped: int
    left_out: int
    after: str
    until: str
    height: int
    as_of: datetime
    recomputed: bool
    founder_alone: bool
    pending: int = 0
    lapsed: int = 0

    def __repr__(self) -> str:
        counts = f"{len(self)} cases, {sum(self.checked)} checked by {self.checker}, {self.decided} decided"
        return f"<CheckedTable: {counts}; at most {self.wrong_at_most} wrong, with 95 % confidence>"

    @property
    def small_group(self) -> str | None:
        """What a group of one, two or three members withstands, in a sentence; None for a larger one."""
        return _small_group(len(self.members))

    def to_frame(self) -> Any:
        """Return a frame of pandas by subject, with the columns status, outcome, one_in and ballots."""
        columns = dict(zip(SpotCase._fields, zip(*self, strict=True), strict=True))
        subjects = columns.pop("subject")
        return frame_of(columns, subjects, ["subject"])

    def _row(self, case: int) -> SpotCase:
        outcome = self._answer(case)
        status: Literal["decided", "undecided"] = "undecided" if outcome is None else "decided"
        counts = self.odds[case], self.ballots[case]
        return SpotCase(self.subjects[case], "checked" if self.checked[case] else status, outcome, *counts)


def verify_spot_check(
    certificate: bytes | FilePath,
    genesis: bytes | FilePath | Trust,
    *,
    topic: str | None = None,
    one_in: int = 0,
    after: str | int | None = None,
    whole: bool = False,
    max_missing: int | None = None,
    valid_only: bool = False,
    require_ballots: bool = False,
    checkers: str | Iterable[str] | None = None,
    threshold: Fraction | str | None = None,
    max_age: Duration | None = None,
    roster: bytes | FilePath | None = None,
) -> CheckedTable:
    """Check offline that this is the table of a group's spot check; otherwise like `verify_table`.

    If the certificate has the ballots, the sample and the table are computed again. Whoever serves it can leave them
    out, unless you `require_ballots`. Name the `checkers` that you trust; otherwise every one must be honest.
    """
    file, account, audit = _certificate(certificate), _library.Account(), _library.Audit()
    demand = _demand(_library.CHECKED_TABLE, _policy(None, None, 0, threshold), topic)
    waivers = _waivers(valid_only)
    reliance = _reliance(demand, waivers, max_age, one_in, after=after, whole=whole, max_missing=max_missing)
    reliance.checkers = _checkers(checkers)
    found, founder_alone = _judge(file, genesis, roster, reliance, account=account, audit=audit)
    check = audit.check
    if check.boxes.size:
        _repeat(check)
    elif require_ballots:
        raise UnexpectedVerdict("the certificate is valid, but it lacks the ballots")
    members = [_member(it) for it in check.members[: check.members_count]]
    return CheckedTable(
        _hypotheses(found.claim.belief),
        **_columns(check.rows),
        topic=found.claim.topic.decode(),
        number=check.number,
        checker=members[check.checker].name,
        one_in=check.one_in,
        by_class=bool(check.is_by_class),
        decided=check.decided,
        wrong_at_most=check.wrong_at_most,
        members={it.name: it for it in members},
        immediate=_immediate(check.immediate, check.size),
        history=history_of(audit.history),
        skipped=check.skipped,
        left_out=check.left_out,
        after=check.after.decode(),
        until=check.until.decode(),
        height=found.claim.belief.verdict.height,
        as_of=_time(found.claim.as_of_us),
        recomputed=check.boxes.size > 0,
        founder_alone=founder_alone,
        pending=account.pending,
        lapsed=account.lapsed,
    )


def history_of(history: _library.CheckHistory) -> CheckHistory:
    """As the API gives it."""
    return CheckHistory(
        *(history.ended, history.lapsed, history.lapsed_cases),
        *(history.open or None, history.last_final or None, history.broken or None),
        finding=FINDINGS[history.finding],
        newest_case=_time(history.newest_s * MILLION) if history.newest_s else None,
    )


def _repeat(check: _library.Check) -> None:
    """Computes the table again from its ballots."""
    size = library.credimus_check_repeat_size(check)
    memory = zeros("B", size)
    if library.credimus_check_since(check, 0, address(memory), size, _library.Immediate()) != _library.HOLDS:
        raise InvalidCertificate("the certificate is not valid: its ballots give another table than the signed one")


def _columns(rows: _library.List) -> dict[str, Any]:
    subjects, row = [], _library.CheckRow()
    answers, odds, ballots, checked, numbers = array("b"), array("I"), array("H"), array("B"), array("Q")
    while library.credimus_check_next(rows, row):
        subjects.append(row.subject.decode())
        answers.append(row.outcome)
        odds.append(row.odds)
        ballots.append(row.ballots)
        checked.append(row.is_checked)
        numbers.append(row.number)
    verdicts = {"answers": answers, "odds": odds, "checked": checked}
    return {"subjects": subjects, "numbers": numbers, "ballots": ballots, **verdicts}


def _member(one: _library.CheckMember) -> CheckMember:
    secret = get_args(Secret)[one.secret]
    return CheckMember(one.name.decode(), bool(one.has_proof), secret, one.weight / MILLION, one.votes, one.right)


def _immediate(found: _library.Immediate, size: int) -> Immediate:
    rates = found.wrong * MILLION // size / MILLION, found.low / MILLION, found.high / MILLION
    return Immediate(found.one_in, found.decided, found.wrong, found.blank, *rates, FINDINGS[found.finding])
