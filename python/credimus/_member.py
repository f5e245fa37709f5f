"""The client of one member's JSON API."""

import math
import re
from collections.abc import Iterable, Iterator
from datetime import datetime
from typing import Any, Literal

from ._amounts import Amount, Duration, exact, nats, places, seconds
from ._answers import Ack, Asked, Belief, Page, Said, Status, Written
from ._connection import Connection, Fields, FilePath, decode, given, locate
from ._errors import BadAnswer, Refused
from ._events import Events
from ._evidence import Evidence, evidence_fields

MODES = {"same": "panel", "own": "pool"}


class Member:
    """A running member of a group. Threads can share one; a `with` statement closes its connections.

    Every method can raise `Refused`, `Unreachable` and `BadAnswer`; those that take `ack` also `Pending`.

    Args:
        where: The member's directory, or the URL of its API. Default: $CREDIMUS_MEMBER.
        token: The token itself.
        token_file: A file with the token. Default: the directory's own, or for a URL $CREDIMUS_TOKEN_FILE.
        ca_file: The authorities to trust for an https URL, instead of the system's.
        timeout: How long the member may stay silent during a request.
    """

    def __init__(
        self,
        where: FilePath | None = None,
        *,
        token: str | None = None,
        token_file: FilePath | None = None,
        ca_file: FilePath | None = None,
        timeout: Duration = 60,
    ) -> None:
        self._connection = Connection(*locate(where, token, token_file), ca_file, seconds(timeout))

    def __repr__(self) -> str:
        return f"Member({self._connection.url!r})"

    def __enter__(self) -> "Member":
        return self

    def __exit__(self, *_: object) -> None:
        self._connection.pool.clear()

    def ask(
        self,
        title: str,
        hypotheses: Iterable[str] | None = None,
        *,
        evidence: Literal["same", "own"] | None = None,
        tolerance: Amount | None = None,
        unit: str | None = None,
        decimals: int | None = None,
        subject: str | None = None,
        standing: bool = False,
        lifetime: Duration | None = None,
        prior: Iterable[Amount] | None = None,
        cap: Amount | None = None,
        rho: Amount | None = None,
        decide_at: Amount | None = None,
        min_margin: int | None = None,
        window: Duration | None = None,
        deadline: Duration | None = None,
        family: str | None = None,
        canary: str | None = None,
        ack: Ack = "committed",
    ) -> str:
        """Ask the group a question and return its id. If this member asks it again, it gets the same id.

        Give `hypotheses` and `evidence`, or `tolerance` if the answer is a number.

        Args:
            title: What is asked.
            hypotheses: 2 to 64 answers, exactly one of which is true.
            evidence: Whether members look at the "same" thing, or each has its "own" evidence.
            tolerance: How much more or less still counts as the same number.
            unit: The number's unit.
            decimals: The number's decimal places. Default: as many as `tolerance` has.
            subject: A domain, address, hash or other name, in any spelling; all who ask about it share one question.
            standing: Keep the question open, so that its verdict follows the evidence.
            lifetime: How long evidence on a standing question counts. Default: for ever.
            prior: The probability of each hypothesis before any evidence.
            cap: The most that one member's word counts, in nats or in the number's unit.
            rho: How much of the members' "own" evidence is shared after all, from 0 to 1.
            decide_at: The lead that decides, in nats. Default: 99 to 1.
            min_margin: How many liars a decision must withstand.
            window: How long an observation waits for the other members' reports.
            deadline: How long until the question closes, decided or not.
            family: The family of questions from which the members' skill is learnt.
            canary: The hypothesis known to be true; it stays secret until it is revealed.
            ack: How safe the question must be before this returns.
        """
        if isinstance(hypotheses, str):
            raise TypeError('hypotheses is a list of names, such as ["yes", "no"]')
        durations = {"lifetime": lifetime, "window": window, "deadline": deadline}
        fields = {
            "title": title,
            "mode": _mode(evidence, tolerance),
            "hypotheses": None if hypotheses is None else list(hypotheses),
            "tolerance": exact(tolerance),
            "unit": unit,
            "decimals": places(tolerance) if decimals is None and tolerance is not None else decimals,
            "subject": subject,
            "standing": standing or None,
            "prior": None if prior is None else [exact(amount) for amount in prior],
            "cap": nats(cap) if tolerance is None else exact(cap),
            "rho": exact(rho),
            "decide_at": nats(decide_at),
            "min_margin": min_margin,
            "family": family,
            "canary": canary,
        } | {name: exact(seconds(duration)) for name, duration in durations.items() if duration is not None}
        return decode(self._connection.fetch("/v1/questions", {"ack": ack}, given(fields)), Asked).question

    def tell(
        self,
        question: str,
        observation: str,
        *,
        probability: Amount | None = None,
        llr: Amount | None = None,
        loglik: Iterable[Amount] | None = None,
        value: Amount | None = None,
        unit: str | None = None,
        content: str | bytes | None = None,
        observed_at: datetime | None = None,
        ack: Ack = "local",
    ) -> Written:
        """Tell one observation, with exactly one of `probability`, `llr`, `loglik` and `value`.

        Args:
            question: The question's id.
            observation: A name for what was observed; telling it twice counts once.
            probability: Of the first of two hypotheses, strictly between 0 and 1.
            llr: The log-likelihood ratio of the first hypothesis to the second, in nats.
            loglik: One log-likelihood for each hypothesis.
            value: The reading, if the answer is a number.
            unit: The reading's unit; refused if the question has another.
            content: What backs the evidence up.
            observed_at: When it was observed, with a time zone.
            ack: How safe the evidence must be before this returns.
        """
        item = Evidence(
            question, observation, probability=probability, llr=llr, loglik=loglik, value=value, unit=unit,
            content=content, observed_at=observed_at,
        )  # fmt: skip
        return self._write_one("/v1/evidence", evidence_fields(item), ack)

    def tell_many(self, evidence: Iterable[Evidence], *, ack: Ack = "local") -> Written:
        """Tell up to 16 MiB of observations in one request. The member takes all of them or none."""
        items = [given(evidence_fields(item)) for item in evidence]
        if not items:
            return Written(accepted=0, duplicates=0, ack=ack)
        return decode(self._connection.fetch("/v1/evidence", {"ack": ack}, items), Written)

    def retract(self, question: str, observation: str, *, ack: Ack = "local") -> Written:
        """Take back an observation that this member told."""
        return self._write_one("/v1/retract", {"question": question, "observation": observation}, ack)

    def close_question(self, question: str, *, ack: Ack = "committed") -> Written:
        """Close a question that this member asked, decided or not."""
        return self._write_one("/v1/close", {"question": question}, ack)

    def read(self, question: str, *, finality: Literal["local", "committed", "final"] = "committed") -> Belief:
        """The belief about a question: this member's "local" view, the group's, or only a certified ("final") one."""
        return decode(self._connection.fetch(f"/v1/questions/{_id(question)}", {"read": finality}), Belief)

    def questions(
        self, text: str | None = None, *, status: Status | None = None, mine: bool = False, newest_first: bool = False
    ) -> Iterator[Belief]:
        """All beliefs, or those with `text` in the title or subject, with that `status`, or asked by this member."""
        order = "newest" if newest_first else None
        query = {"text": text, "status": status, "own": "true" if mine else None, "order": order}
        for page in self._pages("/v1/questions", query):
            yield from page.questions

    def evidence(self, question: str) -> Iterator[Said]:
        """Everything that members told or retracted about a question."""
        for page in self._pages(f"/v1/questions/{_id(question)}/evidence", {}):
            yield from page.evidence

    def certificate(self, question: str) -> bytes:
        """The certificate of a question, to store or to pass to `verify`."""
        return self._connection.fetch(f"/v1/certificates/{_id(question)}", {})

    def receipt(self, question: str) -> tuple[bytes, bytes]:
        """This member's COSE Receipt for a question's verdict, and the log entry that it proves."""
        path = f"/v1/receipts/{_id(question)}"
        return self._connection.fetch(path, {}), self._connection.fetch(f"{path}/entry", {})

    def handovers(self) -> list[bytes]:
        """The proof of each change of members or keys so far, for `verify_receipt`."""
        return [self._connection.fetch(f"/v1/handovers/{epoch}", {}) for epoch in range(self.status()["epoch"])]

    def status(self) -> dict[str, Any]:
        """The member's health and its view of the group, as GET /v1/status has them."""
        return decode(self._connection.fetch("/v1/status", {}), dict[str, Any])

    def events(
        self, *types: str, question: str | None = None, after: str | None = None, timeout: Duration = math.inf
    ) -> Events:
        """Follow events from the moment of this call, reconnecting whenever the connection is lost.

        Args:
            types: Only these types of `Event`, and "gap". Default: all.
            question: Only this question's posteriors and verdicts.
            after: Begin after the event with this id instead.
            timeout: Raise TimeoutError, at the latest with the member's next heartbeat, after so long without an event.
        """
        query = {"types": ",".join(types) or None, "question": question and _id(question)}
        return Events(self._connection, query, after, seconds(timeout))

    def _write_one(self, path: str, fields: Fields, ack: Ack) -> Written:
        written = decode(self._connection.fetch(path, {"ack": ack}, given(fields)), Written)
        if written.refusals:
            raise Refused(written.refusals[0])
        return written

    def _pages(self, path: str, query: Fields) -> Iterator[Page]:
        cursor: str | None = None
        seen: set[str | None] = set()
        while cursor not in seen:
            seen.add(cursor)
            page = decode(self._connection.fetch(path, {**query, "limit": 1000, "cursor": cursor}), Page)
            yield page
            if (cursor := page.next) is None:
                return
        raise BadAnswer(f"the pages of {path} repeat")


def _mode(evidence: str | None, tolerance: Amount | None) -> str:
    if tolerance is None and evidence in MODES:
        return MODES[evidence]
    if tolerance is not None and evidence is None:
        return "number"
    raise ValueError('give evidence="same" or evidence="own" with hypotheses, or only a tolerance for a number')


def _id(question: str) -> str:
    if not re.fullmatch(r"[0-9a-fA-F]{32}", question):
        raise ValueError(f"{question!r} is not a question's id; Member.questions(text) finds one by title or subject")
    return question
