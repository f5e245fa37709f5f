"""A verified list as a firewall or a resolver needs it: with what its entries cover, and what is cut out of them."""

from collections.abc import Iterator
from fractions import Fraction
from typing import Literal, get_args

from msgspec import Struct

from . import _library
from ._amounts import Duration
from ._connection import FilePath
from ._library import library
from ._spared import is_spared
from ._trust import Trust
from ._verify import CertifiedTopic, judge_list

State = Literal["free", "listed", "disputed"]
STATES: tuple[State, ...] = get_args(State)


class Below(Struct, frozen=True):
    """What an entry says about the names and URLs below its name."""

    state: State
    support: int
    witnesses: int


class BlocklistEntry(Struct, frozen=True):
    """What a list says about a subject, and so about all of a network.

    Attributes:
        state: "free" cuts the subject out of a cover, also if it is decided for another hypothesis than the first.
        outcome: The hypothesis that it is decided for, if any.
        witnesses: How many members report it. An entry from before rules 6 has its support, which is no more.
        below: None if the nearest entry above decides about those names, too.
    """

    subject: str
    state: State
    outcome: str | None
    support: int
    witnesses: int
    below: Below | None

    @property
    def reach(self) -> Literal["itself", "and-below", "only-below"] | None:
        """What it lists; None if nothing."""
        if self.below and self.below.state == "listed":
            return "and-below" if self.state == "listed" else "only-below"
        return "itself" if self.state == "listed" else None


class Finding(Struct, frozen=True):
    """How a list stands to a subject, and the entry that decides that, if there is one."""

    state: State
    entry: BlocklistEntry | None


class Blocklist:
    """A topic's list from `verify_blocklist`. Iterating gives all entries, in the order of their hashes.

    Attributes:
        topic: Its terms, and who signed it when.
        covers: Whether the nearest entry above a subject decides about it. Otherwise each entry stands alone.
        witnesses: The fewest members behind anything that is listed. Like `withstands`, None before rules 6.
        withstands: How many liars can add nothing.
    """

    def __init__(self, file: bytes, topic: CertifiedTopic, listing: _library.Listing) -> None:
        self._file = file  # The listing points into it.
        self._listing = listing
        self.topic = topic
        self.covers = bool(listing.has_covers)
        self.witnesses: int | None = listing.witnesses if listing.witnesses_wanted else None
        self.withstands: int | None = listing.withstands if listing.witnesses_wanted else None

    def __len__(self) -> int:
        return int(self._listing.entries)

    def __iter__(self) -> Iterator[BlocklistEntry]:
        place, entry = _library.List.from_buffer_copy(self._listing.list), _library.ListingEntry()
        while library.credimus_listing_next(self._listing, place, entry):
            yield self._entry(entry)

    def find(self, subject: str) -> Finding:
        """What the nearest entry says. Spell the subject as the group does (see `credimus lookup`)."""
        if "\0" in subject:
            raise ValueError("the subject contains a NUL character")
        entry = _library.ListingEntry()
        state = STATES[library.credimus_listing_find(self._listing, subject.encode(), entry)]
        return Finding(state, self._entry(entry) if entry.subject else None)

    def blocks(self, subject: str, *, disputed: bool = False) -> bool:
        """Whether the subject is listed, itself or by a cover. With `disputed`, a minority's objections don't count.

        Private addresses and names are never blocked, and nothing is by a very wide network or a top-level domain.
        """
        found = self.find(subject)
        if found.entry is None or found.state not in (("listed", "disputed") if disputed else ("listed",)):
            return False
        return not is_spared(subject) and not is_spared(found.entry.subject)

    def _entry(self, entry: _library.ListingEntry) -> BlocklistEntry:
        outcome = self.topic.hypotheses[entry.outcome] if entry.is_decided else None
        below = Below(STATES[entry.below_state], entry.below_support, entry.below_witnesses)
        fields = entry.subject.decode(), STATES[entry.state], outcome, entry.support, entry.witnesses
        return BlocklistEntry(*fields, below if entry.has_below else None)


def verify_blocklist(
    certificate: bytes | FilePath,
    genesis: bytes | FilePath | Trust,
    *,
    topic: str = "threats",
    threshold: Fraction | str | None = None,
    max_age: Duration | None = None,
    roster: bytes | FilePath | None = None,
    valid_only: bool = False,
) -> Blocklist:
    """Like `verify_list`, but with covers, exceptions and witnesses. It keeps the file, and reads entries on demand."""
    return Blocklist(*judge_list(certificate, genesis, topic, threshold, max_age, roster, valid_only))
