"""Waits for a verdict, and fetches its certificate with the proofs that the judge needs beside it."""

import time
from collections.abc import Iterable
from contextlib import suppress
from dataclasses import dataclass
from datetime import datetime, timezone
from typing import Any

from . import _library
from ._answers import Belief
from ._connection import LIST_BYTES_MAX, Connection, FilePath, decode
from ._errors import BadAnswer, InvalidCertificate, Refused, UnexpectedVerdict
from ._labels import some
from ._recent_check import JuryProofs, fetch_proofs
from ._topics import Topic
from ._trust import Trust
from ._verify import Verdict, verify
from ._waiting import NotYet, _passes, await_answer

TIME, AGE_SECONDS = "%Y-%m-%dT%H:%M:%SZ", 3600


def _period_of(subject: str) -> float | None:
    try:
        return datetime.strptime(subject.rpartition("/")[2], TIME).replace(tzinfo=timezone.utc).timestamp()
    except ValueError:
        return None


@dataclass
class Gate:
    """For `Member.gate`. The member's word only says what to fetch, and when."""

    path: str
    topic: str
    case: str
    wanted: str | None
    within: float | None
    checkers: str | Iterable[str] | None
    demands: dict[str, Any]
    end: float = 0

    def run(self, connection: Connection, genesis: bytes | FilePath | Trust, timeout: float) -> Verdict:
        """Raises unless the verdict passes."""
        with suppress(InvalidCertificate):  # A job that is set up wrongly must not wait for a verdict.
            verify(b"", genesis, topic=self.topic, subject=self.case, expect=self.wanted, **self.demands)
        self.end = time.time() + timeout
        file, subject, proofs, demands = await_answer(connection, timeout, self._look)
        try:
            verdict = verify(
                file, genesis, topic=self.topic, subject=subject, expect=self.wanted, _proofs=proofs, **demands
            )
        except UnexpectedVerdict:  # An undecided case fails any demand, which would hide the cause.
            roster = demands.get("roster")
            verdict = verify(file, genesis, roster=roster, topic=self.topic, subject=subject, valid_only=True)
            if verdict.outcome is not None:
                raise
        if verdict.outcome is None or verdict.is_open:
            why = f" ({verdict.reason})" if verdict.reason else ""
            raise UnexpectedVerdict(
                f"the certificate is valid, but {subject!r} has no final verdict{why}", "NO_VERDICT"
            )
        return verdict

    def _check(self, terms: Topic) -> None:
        if terms.kind not in ("jury", "question", "series"):
            raise ValueError(f"{self.topic} is a {terms.kind}, not a jury")
        if terms.kind != "series" and self.wanted not in (None, *terms.hypotheses):
            raise ValueError(f"{self.topic} never says {self.wanted!r}; expect one of {some(terms.hypotheses)}")
        if self.within is not None and terms.checkers is None:
            raise ValueError(f"{self.topic} has no checkers, so it has no spot check for checked_within")

    def _look(self, connection: Connection) -> tuple[bytes, str, JuryProofs, dict[str, Any]]:
        self._check(terms := decode(connection.fetch(self.path, {}), Topic))
        now, period, demands, subject = time.time(), float(terms.period or 0), self.demands, self.case
        is_asset = terms.kind == "question" and period > 0 and _period_of(self.case) is None
        fetch = connection.fetch if is_asset else connection.listen
        belief = decode(fetch(f"{self.path}/question", {"subject": self.case}), Belief)
        if belief.status == "open":
            raise NotYet("the case still takes votes")
        if not belief.question.isalnum():
            raise BadAnswer("the member names no question")
        if is_asset:
            subject = self._newest(belief.subject or "", period, now)
        elif terms.kind == "series" and 3 * period < AGE_SECONDS and demands.get("max_age") is None:
            demands = demands | {"max_age": 3 * period}  # The round before the last may still be the newest sealed.
        file = connection.fetch(f"/v1/certificates/{belief.question}", {})
        proofs = JuryProofs(demands=_library.DEMAND_RECENT | _library.DEMAND_NEWEST * is_asset)
        is_waived = demands.get("allow_broken_bound") or demands.get("valid_only")
        if terms.kind == "question":
            proofs = proofs._replace(
                answers=self._answers(connection, belief.question), now_us=int(now * 10**6) * is_asset
            )
        elif self.within is not None or (belief.jury is not None and not is_waived):
            proofs = fetch_proofs(connection, self.path, self.within)._replace(checkers=self.checkers)
        return file, subject, proofs, demands

    def _newest(self, named: str, period: float, now: float) -> str:
        """An older period is worth a wait while the newest may still come: for half a period."""
        if (start := _period_of(named)) is None:
            raise BadAnswer("the member names no period of this asset")
        since_end = (now - start) % period
        if (
            now - start >= 2 * period
            and since_end < period / 2
            and now + 1 < self.end
            and "max_age" not in self.demands
        ):
            raise NotYet("nobody has reported on the newest period")
        return f"{self.case}{'/' * bool(self.case)}{named.rpartition('/')[2]}"

    def _answers(self, connection: Connection, question: str) -> bytes:
        """Under rules 13 there is no such list, and an ended topic has none. If the judge needs it, it misses it."""
        query = {"subjects": "false", "since": question}
        try:
            return connection.fetch(f"{self.path}/answers/table", query, most=LIST_BYTES_MAX)
        except Refused as refusal:
            if _passes(refusal) and refusal.error != "UNKNOWN_QUESTION":
                raise
            return b""
