"""A service that acts on thousands of verdicts checks one certificate, and must know that no case was left out."""

from array import array
from collections.abc import Iterable, Iterator, Sequence
from ctypes import addressof, c_uint64, create_string_buffer, string_at
from dataclasses import dataclass
from datetime import datetime
from fractions import Fraction
from typing import NamedTuple

from . import _library
from ._amounts import Duration
from ._arrays import address, zeros
from ._check_answers import CheckHistory
from ._checked_table import history_of
from ._combine import Cases
from ._connection import FilePath
from ._library import library
from ._promise import explain_case
from ._tracked import REASONS, CertifiedRecord, Reason, explain_question
from ._trust import Trust
from ._verify import (
    _certificate,
    _checkers,
    _demand,
    _hypotheses,
    _judge,
    _policy,
    _record,
    _reliance,
    _small_group,
    _time,
    _waivers,
)


class Caseload(NamedTuple):
    """A jury's cases that had begun and had no row, as its table was signed; and the rows after that table."""

    pending: int
    lapsed: int
    sealed_later: int

    @property
    def missing(self) -> int:
        """The bound counts these cases too, so the rows alone may be wrong more often."""
        return self.pending + self.lapsed


class CertifiedJuror(NamedTuple):
    """A member, as a case was sealed. `vote` is None if it abstained or had `cast` nothing. A `proof` voids it."""

    name: str
    cast: bool
    vote: str | None
    odds: int
    proof: bool


@dataclass(frozen=True, repr=False, eq=False)
class CertifiedTable(Cases):
    """All cases that a calibrated jury or a topic of questions has sealed between two positions, in that order.

    Attributes:
        after: The position before its first case.
        until: That of its last. Pass it as `after` for the next table, so that a gap shows.
        one_in: The jury's odds. If they changed within the table, the lowest; `needed_odds` has each case's.
        members: Likewise the fewest that the jury had.
        as_of: When its last case was sealed; `max_age` goes by this.
        founder_alone: It was checked against one key, which can sign any history.
        caseload: None if the certificate does not say; any number of cases may then lack a row.
        may_lack_ballots: How many cases may have taken late ballots that `jurors` lacks. None without ballots.
        spot_checks: None if the jury has no checkers, or the certificate does not say.
        record: In a topic of questions, the track record as the last case was sealed. Such cases have no odds.
        reasons: There, why each case has no verdict. Otherwise None for each.
        sealed_at: When each case was sealed, in seconds since 1970.
    """

    needed_odds: "array[int]"
    topic: str
    by_class: bool
    after: str
    until: str
    members: int
    height: int
    as_of: datetime
    founder_alone: bool
    caseload: Caseload | None = None
    _calls: tuple[int, bytes] | None = None
    may_lack_ballots: int | None = None
    spot_checks: CheckHistory | None = None
    record: CertifiedRecord | None = None
    reasons: Sequence[Reason | None] = ()
    sealed_at: Sequence[int] = ()

    def jurors(self) -> Iterator[tuple[CertifiedJuror, ...]]:
        """For each case, the members of that time with their ballots, late ones too; none from before rules 10."""
        if self._calls is None:
            raise ValueError("this table has no ballots; fetch it with table_certificate(..., ballots=True)")
        lines, found = create_string_buffer(self._calls[1]), (_library.Juror * 256)()
        calls = _library.Calls(self._calls[0], _library.List(addressof(lines), len(self._calls[1])))
        votes = [*self.hypotheses, None]
        for _ in self.needed_odds:
            yield tuple(
                CertifiedJuror(
                    it.name.decode() or f"place {it.member}",
                    bool(it.has_ballot),
                    votes[it.vote],
                    it.odds,
                    bool(it.has_proof),
                )
                for it in found[: library.credimus_calls_next(calls, found)]
            )

    @property
    def small_group(self) -> str | None:
        """What a group of one, two or three members withstands, in a sentence; None for a larger one."""
        return _small_group(self.members)

    def explain(self, case: int) -> str:
        """The outcome of the case at this place, or why it has none."""
        if self.record is not None:
            return explain_question(self._answer(case), self.reasons[case])
        return explain_case(self._answer(case), self.odds[case], self.needed_odds[case])


def verify_table(
    certificate: bytes | FilePath,
    genesis: bytes | FilePath | Trust,
    *,
    topic: str | None = None,
    one_in: int = 0,
    after: str | int | None = None,
    whole: bool = False,
    max_missing: int | None = None,
    allow_partial: bool = False,
    allow_broken_bound: bool = False,
    allow_refuted: bool = False,
    checker: str | Iterable[str] | None = None,
    valid_only: bool = False,
    threshold: Fraction | str | None = None,
    max_age: Duration | None = None,
    roster: bytes | FilePath | None = None,
    _is_page: bool = False,
) -> CertifiedTable:
    """Check offline that these are a topic's sealed cases, with none added, changed or left out; else like `verify`.

    `after` is the position at which the table must begin: the last table's `until`, or 0 for the jury's start.
    It must reach the jury's last sealed case, unless you `allow_partial`. The last final check must not have found the
    bound broken, unless you `allow_broken_bound`. With `whole`, no case that has begun may lack a row; with
    `max_missing`, so many may.
    """
    file, demand = _certificate(certificate), _demand(_library.TABLE, _policy(None, None, 0, threshold), topic)
    account, audit, track = _library.Account(), _library.Audit(), _library.Track()
    waivers = _waivers(valid_only, partial=allow_partial, broken_bound=allow_broken_bound, refuted=allow_refuted)
    reliance = _reliance(demand, waivers, max_age, one_in, after=after, whole=whole, max_missing=max_missing)
    reliance.demands, reliance.checkers = _library.DEMAND_PRESENT * _is_page, _checkers(checker)
    found, founder_alone = _judge(file, genesis, roster, reliance, account=account, audit=audit, track=track)
    calls, may_lack_ballots = _all_calls(audit.late) if account.has_ballots else (None, None)
    subjects, answers, odds, ballots, needed_odds = [], array("b"), array("I"), array("H"), array("I")
    rows, row, reasons, sealed_at, members = found.docket.rows, _library.Case(), [], array("Q"), track.members
    while library.credimus_docket_next(rows, row):
        subjects.append(row.subject.decode())
        answers.append(row.outcome)
        odds.append(row.odds)
        ballots.append(row.ballots)
        needed_odds.append(row.one_in)
        reasons.append(REASONS[row.reason])
        sealed_at.append(row.time_s)
        members = min(members, row.members)
    hypotheses = _hypotheses(found.claim.belief)
    return CertifiedTable(
        *(
            hypotheses,
            found.jury.one_in or min([track.one_in, *needed_odds]),
            subjects,
            answers,
            odds,
            ballots,
            needed_odds,
        ),
        topic=found.claim.topic.decode(),
        by_class=bool(found.jury.is_by_class),
        after=found.docket.after.decode(),
        until=found.docket.until.decode(),
        members=found.jury.members or members,
        height=found.claim.belief.verdict.height,
        as_of=_time(found.claim.as_of_us),
        founder_alone=founder_alone,
        caseload=Caseload(account.pending, account.lapsed, account.sealed_later) if account.is_counted else None,
        _calls=calls,
        may_lack_ballots=may_lack_ballots,
        spot_checks=history_of(audit.history) if audit.has_checkers else None,
        record=_record(track, hypotheses),
        reasons=reasons,
        sealed_at=sealed_at,
    )


def _all_calls(late: _library.Late) -> tuple[tuple[int, bytes], int]:
    memory, calls, unsettled = zeros("B", late.memory_size), _library.Calls(), c_uint64()
    library.credimus_late_join(late, address(memory), len(memory), calls, unsettled)
    return (calls.uncalled, string_at(calls.lines.rest, calls.lines.size)), unsettled.value
