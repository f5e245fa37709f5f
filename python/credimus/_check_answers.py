"""What a member answers about a jury's spot checks, under the names of the JSON API."""

from datetime import datetime
from typing import Literal, TypeAlias

from msgspec import Struct

Secret: TypeAlias = Literal["none", "committed", "revealed"]


class Checkers(Struct, frozen=True):
    """The members who may open and answer a jury's spot checks. One lapses after `time_limit` seconds."""

    members: tuple[str, ...]
    time_limit: float


class CheckMember(Struct, frozen=True):
    """A member, as a spot check was opened. The numbers are None until the check is final.

    Attributes:
        proof: There was a proof against it, so its ballots don't count.
        secret: Its part in the draw. Not every honest member is in time to commit to one.
        votes: On the drawn cases that have an answer; `right` of them agree with it.
    """

    name: str
    proof: bool
    secret: Secret
    weight: float | None = None
    votes: int | None = None
    right: int | None = None


class Immediate(Struct, frozen=True):
    """How the verdicts that a jury gave at once fared on a spot check's sample.

    Attributes:
        one_in: Their bound; the weakest, if it has changed.
        decided: The drawn cases that had such a verdict. The checker called some `wrong`, and left some `blank`.
        error_rate: Among all drawn cases. `low` and `high` are a 95 % interval, whose upper end counts blanks too.
        finding: On the bound. It is "unclear" with many blanks, no verdicts, or too few cases that test it.
    """

    one_in: int
    decided: int
    wrong: int
    blank: int
    error_rate: float
    low: float
    high: float
    finding: Literal["kept", "unclear", "broken"]


class CheckHistory(Struct, frozen=True):
    """All of a jury's spot checks, which are numbered from 1.

    Attributes:
        ended: How many are final or have `lapsed`. A checker can hide a bad result by letting a check lapse.
        broken: The last one that found the bound on immediate verdicts broken, until one finds it kept.
        finding: That of the last one that has ended; `newest_case` is when its last case was sealed.
    """

    ended: int
    lapsed: int
    lapsed_cases: int
    open: int | None
    last_final: int | None
    broken: int | None
    finding: Literal["kept", "unclear", "broken", "lapsed"] | None
    newest_case: datetime | None


class DrawnCase(Struct, frozen=True):
    """A case of a sample, with its number in the jury."""

    case: int
    subject: str


class GroupCheck(Struct, frozen=True):
    """One of a group's spot checks, on the word of the member that was asked. `CheckedTable` explains its results.

    Attributes:
        cases: The rows of its table, of which `size` are drawn.
        sample: The drawn cases, which `Member.draw_spot_check` gives.
        waits_for: The members whose turn it is, until it `lapses`.
        abandoned_by: The members who have voted to let it lapse sooner.
    """

    topic: str
    number: int
    stage: Literal["committing", "revealing", "drawing", "answering", "certifying", "final", "lapsed"]
    checker: str
    opened: datetime
    ended: datetime | None
    hypotheses: tuple[str, ...]
    one_in: int
    by_class: bool
    cases: int
    size: int
    skipped: int
    left_out: int
    seed: str | None
    members: tuple[CheckMember, ...]
    lapses: datetime | None = None
    waits_for: tuple[str, ...] = ()
    decided: int | None = None
    wrong_at_most: int | None = None
    immediate: Immediate | None = None
    sample: tuple[DrawnCase, ...] | None = None
    abandoned_by: tuple[str, ...] = ()

    @property
    def subjects(self) -> list[str]:
        """Those of the sample, in its order."""
        if self.sample is None:
            raise ValueError("this spot check came without its sample; Member.draw_spot_check gives that")
        return [it.subject for it in self.sample]


class GroupChecks(CheckHistory, frozen=True):
    """A jury's history with some of its `spot_checks`, newest first. The next one would have `unchecked` cases."""

    unchecked: int
    checkers: Checkers
    spot_checks: tuple[GroupCheck, ...]
