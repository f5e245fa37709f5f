"""The answers that a topic's checkers have given, as a verified stream."""

import time
from ctypes import c_char_p
from datetime import datetime
from typing import NamedTuple

from . import _library
from ._connection import Fields
from ._errors import UnexpectedVerdict
from ._library import library
from ._results import Following, Page
from ._trust import _scratch
from ._verify import FAILURES, _demand, _policy, _time

FRESH_SECONDS = 600  # Members sign a new state every five minutes.


class ListedAnswer(NamedTuple):
    """An answer that a topic's checkers have made, or the change of one.

    Attributes:
        subject: None if the member's log lacks it; `question` is the id all the same.
        answer: A hypothesis, "outage", or "?" if the checkers don't know or are tied.
        earlier: The answer that this one corrects, if any.
        verdict: That the question had got, if any.
        checkers: Who gave it.
        position: Store it once you have acted, to go on from there later, at any member.
    """

    subject: str | None
    answer: str
    earlier: str | None
    verdict: str | None
    checkers: tuple[str, ...]
    time: datetime
    question: str
    position: str


class FollowingAnswers(Following[ListedAnswer]):
    """For `Member.answers`."""

    resource, wakes_on_verdicts = "answers/table", False

    def query(self) -> Fields:
        """This list knows "now" as a position."""
        return {"after": self._after, "limit": 10_000}

    def verify(self, file: bytes) -> Page:
        """Like a table, it must have a fresh count, and a row if that has more."""
        self._trust._compare(file)
        after = None if self._after == "now" else self._after.encode()
        inquiry = _library.Inquiry(_demand(_library.BELIEF, _policy(None, None, 0, None), self._topic), None, 0, after)
        keys, found, fault = self._trust._judges(True), _library.Answers(), c_char_p()
        answer = library.credimus_trust_answers(keys.checked, file, len(file), inquiry, *_scratch.buffer, found, fault)
        if answer != _library.HOLDS:
            failure, summary = FAILURES.get(answer, (UnexpectedVerdict, "the certificate is valid, but "))
            raise failure(summary + (fault.value or b"").decode())
        self._trust._learn(file)
        if abs(time.time() - found.as_of_us / 10**6) > FRESH_SECONDS or (found.later and not found.count):
            raise UnexpectedVerdict("the member's list of answers is old, or keeps rows back", "NOT_PRESENT")
        names: dict[int, str | None] = {_library.ANSWER_UNKNOWN: "?", _library.ANSWER_OUTAGE: "outage"}
        names |= {h: name.value.decode() for h, name in enumerate(found.hypotheses[: found.hypotheses_count])}
        row, rows, until, has_more = _library.ListedAnswer(), [], found.until.decode(), found.later > 0
        while library.credimus_answers_next(found, row):
            said = (
                row.truth.decode(),
                names.get(row.earlier),
                names.get(row.verdict),
                tuple(row.checkers.decode().split()),
            )
            rest = _time(row.time_s * 10**6), bytes(row.question).hex(), row.position.decode()
            rows.append(ListedAnswer(row.subject.decode() or None, *said, *rest))
        return Page(rows, until, has_more)
