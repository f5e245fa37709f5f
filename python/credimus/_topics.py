"""What a member answers about topics, under the names of the JSON API."""

from decimal import Decimal
from typing import Literal

from msgspec import Struct

from ._answers import Status, Terms, TrackRecord
from ._check_answers import Checkers


class Roles(Struct, frozen=True):
    """Who may answer and who may report in a topic of questions; None for all members.

    Attributes:
        answers_needed: So many checkers' votes make an answer.
        trusted_alone: They are so few that a reader must name them, as `checker`.
    """

    answers_needed: int
    trusted_alone: bool
    checkers: tuple[str, ...] | None
    stations: tuple[str, ...] | None


class Topic(Struct, frozen=True):
    """A list, a jury, series or questions. Of a list's `subjects`, those decided for the first hypothesis are `listed`.

    Attributes:
        lifetime: For how many seconds a report counts.
        marking: The TLP level, such as "green".
        height: Since which it has these terms.
        warning: Why nothing can be decided under them, or what they don't protect against.
        strengths: In a jury, what the votes of these members are worth, in nats.
        period: Of a series' rounds or a topic's questions, in seconds. Those begin `period_offset` after its multiples.
        witnesses_wanted: How many members an entry of a list takes now. This and the other terms of lists need rules 6.
        withstands: So many liars can add nothing.
        checker: In a topic of questions, the member whose answers alone make its track record, if any.
    """

    topic: str
    hypotheses: tuple[str, ...]
    lifetime: float
    marking: str
    terms: Terms
    height: int
    subjects: int
    listed: int
    disputed: int
    warning: str | None = None
    kind: Literal["list", "jury", "series", "question"] = "list"
    secret: bool = False
    strengths: dict[str, Decimal] | None = None
    unit: str | None = None
    decimals: int | None = None
    period: int | None = None
    tolerance: Decimal | None = None
    relative_tolerance: Decimal | None = None
    witnesses: int | Literal["auto"] | None = None
    covers: bool = False
    objections: int | None = None
    witnesses_wanted: int | None = None
    withstands: int | None = None
    track_record_by_answer: dict[str, TrackRecord] | None = None
    checkers: Checkers | None = None
    checker: str | None = None
    check_one_in: int | None = None
    answer_within: float | None = None
    waiting_max: int | None = None
    period_offset: int | None = None
    roles: Roles | None = None


class Proposal(Struct, frozen=True):
    """New terms for a topic, or its `end`, with the names of those who have voted for it."""

    proposal: str
    topic: str
    end: bool
    votes: tuple[str, ...]
    needed: int
    hypotheses: tuple[str, ...] = ()
    lifetime: float | None = None
    marking: str | None = None
    terms: Terms | None = None
    warning: str | None = None
    witnesses: int | Literal["auto"] | None = None
    covers: bool = False
    objections: int | None = None
    checkers: Checkers | None = None


class Cover(Struct, frozen=True):
    """The entry of a network, a domain or a URL's twin that decides about another subject."""

    subject: str
    witnesses: int
    support: int


class ListStanding(Struct, frozen=True):
    """What a list says about a subject, by its own reports and those of its covers, and how many members say so."""

    standing: Literal["listed", "disputed", "unlisted"]
    witnesses: int
    witnesses_wanted: int
    objectors: int
    cover: Cover | None


class LeftOut(Struct, frozen=True):
    """Why no output has a listed subject."""

    reason: str
    detail: str


class Found(Struct, frozen=True):
    """Where a subject stands, in its canonical spelling.

    Attributes:
        standing: By its own record, so "unknown" if nobody reports on exactly this subject.
        probability: Of the first hypothesis; None if nobody reports on the subject.
        networks: The listed or disputed networks that contain it, smallest first.
        list: Whether it is listed, also through a cover. From rules 6 on.
    """

    subject: str
    question: str
    standing: Literal["listed", "disputed", "cleared", "open", "unknown"]
    probability: float | None
    support: int
    contributors: int
    networks: tuple["Found", ...] = ()
    list: ListStanding | None = None
    left_out: LeftOut | None = None


class Source(Struct, frozen=True):
    """How many subjects a member lists: in all, `alone`, and `shared` with each member.

    Attributes:
        closest: The member that lists the most of them, namely `in_closest`.
        copy: It adds almost nothing to that member.
        listed: Those that are on the group's list.
        objections: The subjects that it speaks against.
    """

    name: str
    entries: int
    alone: int
    closest: str | None
    in_closest: int
    copy: bool
    shared: tuple[int, ...]
    listed: int | None = None
    objections: int | None = None


class Overlap(Struct, frozen=True):
    """How far the members list the same subjects; `listed_by[i]` counts those that exactly i + 1 of them list."""

    subjects: int
    listed_by: tuple[int, ...]
    sources: tuple[Source, ...]
    listed: int | None = None


class Move(Struct, frozen=True):
    """A subject, and the block time at which it moved."""

    subject: str
    time_us: int


class Moved(Struct, frozen=True):
    """Moves of one kind: how many in each 24 hours, the latest first, and a few by name."""

    days: tuple[int, ...]
    newest: tuple[Move, ...]


class Moves(Struct, frozen=True):
    """How a list has changed between two times."""

    since_us: int
    until_us: int
    added: Moved
    dropped: Moved
    disputed: Moved


class Change(Struct, frozen=True):
    """A verdict was reached, turned or lapsed. `standing` is as in `Found`, and None outside of lists."""

    position: str
    question: str
    title: str
    topic: str | None
    subject: str | None
    standing: str | None
    status: Status
    outcome: str | None
    support: int
    contributors: int
    height: int
    time: str | None


class Changes(Struct):
    """The answer of GET /v1/verdicts."""

    verdicts: list[Change]
    position: str
    more: bool


class Topics(Struct):
    """The answer of GET /v1/topics."""

    topics: list[Topic]
    proposals: list[Proposal]


class Jurors(Struct):
    """A jury, in which all of the group's members sit."""

    members: list[object]


class Juries(Struct):
    """The answer of GET /v1/juries."""

    juries: list[Jurors]


class Lookup(Struct):
    """The answer to a look-up."""

    subjects: list[Found]
