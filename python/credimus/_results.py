"""A topic's results as a verified stream. The member's stream of verdicts only says when to look."""

import math
import time
from base64 import b64decode
from collections.abc import Iterator
from datetime import datetime
from decimal import Decimal
from hashlib import sha256
from typing import Any, Generic, Literal, NamedTuple, TypeVar

from ._connection import LIST_BYTES_MAX, Connection, Fields, decode
from ._errors import BadAnswer, Refused, UnexpectedVerdict, Unreachable
from ._table import CertifiedTable, verify_table
from ._topics import Changes, Topic
from ._tracked import CertifiedRecord, Reason
from ._trust import Trust
from ._verify import Verdict, _time, verify
from ._waiting import PAUSE_SECONDS_FIRST, NotYet, await_answer

TABLE_ROWS = 10_000
TRIES = 3  # An honest member's count may be newer than its rows.

Row = TypeVar("Row")


class Result(NamedTuple):
    """A sealed question of a topic, a calibrated jury's sealed case, or a sealed round of a series; verified.

    Attributes:
        outcome: For a series, the number as text.
        reason: Why a question is undecided. None elsewhere.
        odds: Those that a jury's majority has reached. None elsewhere.
        time: When it was sealed, or when a round began.
        position: Store it once you have acted, to go on from there later, at any member.
        record: The topic's track record at the end of that table. None elsewhere, or if it is of an earlier record.
        round: All that a round's certificate proves, such as its `value`, `low` and `high`. None elsewhere.
    """

    subject: str
    status: Literal["decided", "undecided"]
    outcome: str | None
    reason: Reason | None
    odds: int | None
    time: datetime
    position: str
    record: CertifiedRecord | None
    round: Verdict | None = None

    @property
    def value(self) -> Decimal | None:
        """The number that a round of a series was decided for."""
        return self.round.value if self.round else None


class Page(NamedTuple):
    """Verified rows, where they end, and whether the group has more."""

    rows: list[Any]
    until: str
    has_more: bool


def _results_in(file: bytes, table: CertifiedTable) -> Iterator[Result]:
    """The file is verified. A position is its running hash, which the library does not give for single rows."""
    number, start, *lines = file.partition(b"\nafter ")[2].split(b"\n")
    running = b64decode(start.removeprefix(b"after-hash "))
    since = table.record.since.timestamp() // 1 if table.record else math.inf
    for case, (subject, status, outcome, odds, _) in enumerate(table):
        running = sha256(running + lines[case].removeprefix(b"case ")).digest()
        position, sealed = f"{int(number) + case + 1}-{running[:4].hex()}", table.sealed_at[case]
        record, reason = table.record if sealed >= since else None, table.reasons[case]
        yield Result(
            subject, status, outcome, reason, None if table.record else odds, _time(sealed * 10**6), position, record
        )


class Following(Generic[Row]):
    """Follows a signed list of a topic, whose certificates go on from each other and end at a signed count."""

    resource = "table"
    wakes_on_verdicts = True

    def __init__(self, connection: Connection, topic: str, trust: Trust, after: str, demands: dict[str, Any]) -> None:
        self._connection, self._topic, self._trust, self._after = connection, topic, trust, after
        self._demands = demands
        self._cursor, self._behind_since = "now", math.inf

    @property
    def position(self) -> str:
        """After the last page that was fetched. So it tells what "now" was, even without a row."""
        return self._after

    def rows(self, follow: bool, patience: float) -> Iterator[Row]:
        """Without `follow`, it ends at the signed count."""
        end = time.monotonic() + patience
        while True:
            page = (
                await_answer(self._connection, end - time.monotonic(), self._look, patience) if follow else self._try()
            )
            self._after = page.until
            yield from page.rows
            if page.rows:
                end = time.monotonic() + patience
            if not page.has_more and not follow:
                return
            if not page.has_more and not self._listen(end):
                raise TimeoutError(f"no result from {self._connection.url} for {patience:g} s")

    def query(self) -> Fields:
        """For the next certificate."""
        return {"limit": 1} if self._after == "now" else {"after": self._after, "limit": TABLE_ROWS}

    def verify(self, file: bytes) -> Page:
        """The certificate that was fetched after the present position."""
        if self._after == "now":
            table = verify_table(file, self._trust, topic=self._topic, valid_only=True, _is_page=True)
            if table.caseload and table.caseload.sealed_later:
                return Page([], str(int(table.until.partition("-")[0]) + table.caseload.sealed_later), True)
            return Page([], table.until, False)
        terms: dict[str, Any] = {"after": self._after, "allow_partial": True, "_is_page": True, **self._demands}
        table = verify_table(file, self._trust, topic=self._topic, **terms)
        has_more = table.caseload.sealed_later > 0 if table.caseload else len(table) > 0
        return Page(list(_results_in(file, table)), table.until, has_more)

    def _try(self) -> Page:
        for _ in range(TRIES - 1):
            try:
                return self._look(self._connection)
            except NotYet:
                time.sleep(PAUSE_SECONDS_FIRST)
        return self._look(self._connection, may_wait=False)

    def _look(self, connection: Connection, may_wait: bool = True) -> Page:
        """The cursor comes first, so that whatever is sealed too late for the table lies after it."""
        self._cursor = decode(connection.fetch("/v1/verdicts", {"after": "now"}), Changes).position
        query = self.query()
        try:
            page = self.verify(
                connection.fetch(f"/v1/topics/{self._topic}/{self.resource}", query, most=LIST_BYTES_MAX)
            )
        except UnexpectedVerdict as refusal:
            if may_wait and refusal.code == "NOT_PRESENT":
                raise NotYet(str(refusal)) from None
            raise
        except Refused as refusal:
            # An empty list has no certificate, so only that can't be proven.
            if refusal.error == "TOO_EARLY" and self._after.partition("-")[0] in ("0", "now"):
                return Page([], "0", False)
            # A member that has just started, or is not the one that gave the position, may have yet to catch up.
            self._behind_since = min(self._behind_since, time.monotonic())
            is_recent = time.monotonic() < self._behind_since + connection.timeout
            if may_wait and refusal.error in ("CONFLICT", "TOO_EARLY") and "-" in self._after and is_recent:
                raise NotYet(str(refusal)) from None
            raise
        self._behind_since = math.inf
        return page

    def _listen(self, end: float) -> bool:
        """Whether it is worth looking again. A member that is gone or has pruned its log is found out by that look."""
        while time.monotonic() < end:
            query = {"topic": self._topic, "after": self._cursor, "limit": 1, "wait": "true"}
            try:
                page = decode(self._connection.until(end).listen("/v1/verdicts", query), Changes)
            except (Unreachable, Refused):
                time.sleep(PAUSE_SECONDS_FIRST)
                break
            has_moved, self._cursor = page.position != self._cursor, page.position
            if page.verdicts or (has_moved and not self.wakes_on_verdicts):
                return True
            if not has_moved:  # The member may have had no waiting place.
                time.sleep(PAUSE_SECONDS_FIRST)
        return time.monotonic() < end


def _rounds_after(connection: Connection, topic: str, trust: Trust, after: str, may_wait: bool) -> Page:
    """One block may seal several rounds in any order. So only the last of a page has the position after it."""
    query = {"topic": topic, "after": after, "wait": "true" if may_wait else None}
    page = decode((connection.listen if may_wait else connection.fetch)("/v1/verdicts", query), Changes)
    if page.position == after and may_wait:
        raise NotYet("no round was sealed")
    if page.position == after and page.more:
        raise BadAnswer("the pages of /v1/verdicts repeat")
    results = []
    for change in page.verdicts:
        if not change.question.isalnum():
            raise BadAnswer("/v1/verdicts names no round")
        file = connection.fetch(f"/v1/certificates/{change.question}", {})
        one = verify(file, trust, topic=topic, question=change.question, valid_only=True)
        if one.tolerance is not None and one.status != "open" and one.as_of:
            results.append(Result(one.subject or "", one.status, one.outcome, None, None, one.as_of, after, None, one))
    results.sort(key=lambda it: (it.time, it.subject))
    return Page(
        [*results[:-1], *(it._replace(position=page.position) for it in results[-1:])], page.position, page.more
    )


def _rounds(
    connection: Connection, topic: str, trust: Trust, after: str, follow: bool, patience: float
) -> Iterator[Result]:
    """A series has no signed count, so a member can leave a round out."""
    end, page = time.monotonic() + patience, Page([], "start" if after == "0" else after, True)
    while page.has_more or follow:

        def look(connection: Connection, last: Page = page) -> Page:
            return _rounds_after(connection, topic, trust, last.until, not last.has_more)

        page = await_answer(connection, end - time.monotonic(), look, patience) if follow else look(connection)
        yield from page.rows
        if page.rows:
            end = time.monotonic() + patience
        elif follow and time.monotonic() >= end:
            raise TimeoutError(f"no result from {connection.url} for {patience:g} s")


def results_of(
    connection: Connection, topic: str, trust: Trust, after: str, demands: dict[str, Any], follow: bool, patience: float
) -> Iterator[Result]:
    """For `Member.results`. The member's word on the topic's kind only chooses what to fetch."""

    def kind_of(connection: Connection) -> str:
        return decode(connection.fetch(f"/v1/topics/{topic}", {}), Topic).kind

    if (await_answer(connection, patience, kind_of) if follow else kind_of(connection)) != "series":
        yield from Following[Result](connection, topic, trust, after, demands).rows(follow, patience)
    elif demands["one_in"]:
        raise ValueError(f"{topic} is a series, which has no bound for one_in")
    else:
        yield from _rounds(connection, topic, trust, after, follow, patience)
