"""A service that acts on thousands of verdicts checks one certificate, and must know that no case was left out."""

from array import array
from dataclasses import dataclass
from datetime import datetime
from fractions import Fraction

from . import _library
from ._amounts import Duration
from ._combine import Cases
from ._connection import FilePath
from ._library import library
from ._promise import explain_case
from ._trust import Trust
from ._verify import _certificate, _demand, _hypotheses, _judge, _policy, _small_group, _time


@dataclass(frozen=True, repr=False, eq=False)
class CertifiedTable(Cases):
    """All cases that a calibrated jury has sealed between two positions, in that order.

    Attributes:
        after: The position before its first case.
        until: That of its last. Pass it as `after` for the next table, so that a gap shows.
        one_in: The jury's odds. If they changed within the table, the lowest; `needed_odds` has each case's.
        members: Likewise the fewest that the jury had.
        as_of: When its last case was sealed; `max_age` goes by this.
        founder_alone: It was checked against one key, which can sign any history.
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

    @property
    def small_group(self) -> str | None:
        """What a group of one, two or three members withstands, in a sentence; None for a larger one."""
        return _small_group(self.members)

    def explain(self, case: int) -> str:
        """The outcome of the case at this place, or why it has none."""
        return explain_case(self._answer(case), self.odds[case], self.needed_odds[case])


def verify_table(
    certificate: bytes | FilePath,
    genesis: bytes | FilePath | Trust,
    *,
    topic: str | None = None,
    one_in: int = 0,
    after: str | int | None = None,
    threshold: Fraction | str | None = None,
    max_age: Duration | None = None,
    roster: bytes | FilePath | None = None,
) -> CertifiedTable:
    """Check offline that these are a jury's sealed cases, with none added, changed or left out; else like `verify`.

    `after` is the position at which the table must begin: the last table's `until`, or 0 for the jury's start.
    """
    file, demand = _certificate(certificate), _demand(_library.TABLE, _policy(None, None, 0, threshold), topic)
    found, founder_alone = _judge(file, genesis, roster, demand, max_age, one_in, after)
    subjects, answers, odds, ballots, needed_odds = [], array("b"), array("I"), array("H"), array("I")
    rows, row = found.docket.rows, _library.Case()
    while library.credimus_docket_next(rows, row):
        subjects.append(row.subject.decode())
        answers.append(row.outcome)
        odds.append(row.odds)
        ballots.append(row.ballots)
        needed_odds.append(row.one_in)
    return CertifiedTable(
        *(_hypotheses(found.claim.belief), found.jury.one_in, subjects, answers, odds, ballots, needed_odds),
        topic=found.claim.topic.decode(),
        by_class=bool(found.jury.is_by_class),
        after=found.docket.after.decode(),
        until=found.docket.until.decode(),
        members=found.jury.members,
        height=found.claim.belief.verdict.height,
        as_of=_time(found.claim.as_of_us),
        founder_alone=founder_alone,
    )
