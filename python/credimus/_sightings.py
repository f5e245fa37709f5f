"""What a host has seen, on its way to the member, and what the member answers."""

import re
from collections.abc import Iterable, Iterator
from datetime import datetime
from itertools import islice
from typing import TypeAlias

from msgspec import Struct

from ._evidence import in_utc

Sighting: TypeAlias = str | tuple[str, datetime]

# A request may have 1 MiB, and the member names 100 of its refusals.
PORTION_LINES = 100
LINE_BYTES_MAX = 4096


class Refusal(Struct, frozen=True):
    """A subject that the member did not take. `reason` is stable, such as "reserved" or "allowed"."""

    subject: str
    reason: str
    detail: str


class Reported(Struct, frozen=True):
    """The `accepted` sightings are on the member's disk, and the group will hear of them."""

    accepted: int
    refusals: tuple[Refusal, ...]


class RefusedLine(Struct, frozen=True):
    """As the API names it."""

    line: int
    reason: str
    detail: str


class Receipt(Struct, frozen=True):
    """The answer to one request."""

    accepted: int
    refusals: tuple[RefusedLine, ...]


def subject_of(sighting: Sighting) -> str:
    """Raises ValueError for what would be no line, or several."""
    subject = (sighting if isinstance(sighting, str) else sighting[0]).strip()
    if not re.fullmatch(r"[^#\x00-\x1f][^\x00-\x1f]*", subject) or len(subject.encode()) > LINE_BYTES_MAX:
        raise ValueError(f"{subject[:80]!r} is blank, a comment, too long, or has control characters")
    return subject


def portions(sightings: Iterable[Sighting]) -> Iterator[tuple[list[str], bytes]]:
    """The subjects and the body of each request."""
    rest = iter([sightings] if isinstance(sightings, str) else sightings)
    while portion := list(islice(rest, PORTION_LINES)):
        subjects = [subject_of(each) for each in portion]
        times = ("" if isinstance(each, str) else f"\t{in_utc(each[1])}" for each in portion)
        yield subjects, "".join(f"{subject}{time}\n" for subject, time in zip(subjects, times, strict=True)).encode()
