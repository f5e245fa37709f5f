"""The client of one member's JSON API."""

import hashlib
import math
import operator
import re
import time
import warnings
from collections.abc import Callable, Iterable, Iterator
from datetime import datetime
from functools import cache
from typing import Any, Literal, TypeVar

from . import _checking
from ._amounts import Amount, Duration, exact, nats, places, rounded, seconds
from ._answer_list import FollowingAnswers, ListedAnswer
from ._answers import Ack, Asked, Belief, Page, Said, Status, Written
from ._asking import ask_all
from ._bans import Ban, BanPage, Blocking, BlockingLookup
from ._calibration import Ballots
from ._casting import Cast, cast_plain, cast_table, spell_gap
from ._check_answers import GroupCheck, GroupChecks
from ._checked_table import CheckedTable, verify_spot_check
from ._combine import subjects_of
from ._connection import LIST_BYTES_MAX, Connection, Fields, FilePath, decode, given, locate
from ._errors import BadAnswer, Refused, UnexpectedVerdict, Unreachable
from ._events import Events
from ._evidence import Evidence, Reach, evidence_fields, in_utc, target_fields
from ._gate import Gate
from ._labels import for_each_hypothesis, is_a, listed, text_of
from ._results import Result, results_of
from ._rounds import Round, Rounds
from ._sightings import Receipt, Refusal, Reported, Sighting, portions
from ._stations import Answered, answer_all, report_all
from ._topics import Change, Changes, Found, Lookup, Moves, Overlap, Proposal, Topic, Topics
from ._trust import Trust
from ._verify import Verdict
from ._waiting import NotYet, await_answer

RATE_TRIES = 10
LOOKUP_BATCH = 5000  # Even the longest subjects then fit into one request.

_Found = TypeVar("_Found")


class Member:
    """A running member of a group. Threads and forks can share one; a `with` statement closes its connections.

    Every method can raise `Refused`, `Unreachable` and `BadAnswer`; those that take `ack` also `Pending`.

    Args:
        where: The member's directory, or the URL of its API. Default: $CREDIMUS_MEMBER.
        token: The token itself.
        token_file: A file with the token. Default: the directory's own, or for a URL $CREDIMUS_TOKEN_FILE.
        ca_file: The authorities to trust for an https URL, instead of the system's. Default: $CREDIMUS_CA_FILE.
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
        self._connection.close()

    def ask(
        self,
        title: str,
        hypotheses: Iterable[object] | None = None,
        *,
        one_in: int | None = None,
        independent: bool = False,
        evidence: Literal["own"] | None = None,
        tolerance: Amount | None = None,
        unit: str | None = None,
        decimals: int | None = None,
        subject: str | None = None,
        owned: bool = False,
        standing: bool = False,
        lifetime: Duration | None = None,
        prior: Iterable[Amount] | None = None,
        cap: Amount | None = None,
        rho: Amount | None = None,
        decide_at: Amount | None = None,
        min_margin: int | None = None,
        min_support: int | None = None,
        wait_for_all: bool = False,
        window: Duration | None = None,
        deadline: Duration | None = None,
        family: None = None,
        canary: object = None,
        ack: Ack = "committed",
    ) -> str:
        """Ask the group a question and return its id. If this member asks it again, it gets the same id.

        Give `hypotheses`, or `tolerance` if the answer is a number. A verdict on hypotheses is rarely wrong, even if
        just under a third of the members lie. A pool makes no such promise; only pools and numbers take
        `standing`, `lifetime`, `cap`, `rho`, `min_margin`, `min_support` and `window`.

        Args:
            title: What is asked.
            hypotheses: 2 to 64 answers, exactly one of which is true.
            one_in: If likelihoods are true, which nobody has tested, at most 1 question in so many gets a wrong
                verdict. No member owns this one: it is shared only under the same title, and ends only with its
                verdict or its deadline (default: a day).
            independent: No two members share evidence, so it adds up and decides sooner.
            evidence: With "own", a pool: it adds up each member's own evidence, and can be a standing question.
            tolerance: How much more or less still counts as the same number.
            unit: The number's unit.
            decimals: The number's decimal places. Default: as many as `tolerance` has.
            subject: A domain, address, hash or other name, in any spelling. All who ask the same about it share one
                question, which has no owner unless it is a canary, a number or a pool.
            owned: With `subject`: its first asker can close it, and asking after its end starts a new round.
            standing: Keep the question open, so that its verdict follows the evidence.
            lifetime: How long evidence on a standing question counts. Default: for ever.
            prior: The probability of each hypothesis before any evidence.
            cap: The most that one member's word counts, in nats or in the number's unit.
            rho: How much of the members' "own" evidence is shared after all, from 0 to 1.
            decide_at: The lead that decides, in nats. Default: 99 to 1.
            min_margin: How many liars a decision must withstand.
            min_support: How many members' reports would have to be thrown out to undo a decision.
            wait_for_all: Decide only when every member has reported, or with a quorum at the deadline (default: 1 h).
            window: How long an observation of a number waits for the other members' reports.
            deadline: How long until the question closes, decided or not.
            family: Families have been removed, so the member refuses any.
            canary: The hypothesis known to be true; it stays secret until it is revealed.
            ack: How safe the question must be before this returns.
        """
        durations = {"lifetime": lifetime, "window": window, "deadline": deadline}
        fields = {
            "title": title,
            "hypotheses": (names := _names(hypotheses)),
            "mode": _mode(independent, evidence, tolerance),
            "one_in": one_in,
            "tolerance": exact(tolerance),
            "unit": unit,
            "decimals": places(tolerance) if decimals is None and tolerance is not None else decimals,
            "subject": subject,
            "owned": owned or None,
            "standing": standing or None,
            "prior": _prior(prior, lambda: names or ()),
            "cap": nats(cap) if tolerance is None else exact(cap),
            "rho": exact(rho),
            "decide_at": nats(decide_at),
            "min_margin": min_margin,
            "min_support": min_support,
            "wait_for_all": wait_for_all or None,
            "family": family,
            "canary": _label(canary),
        } | {name: exact(seconds(duration)) for name, duration in durations.items() if duration is not None}
        asked = decode(self._connection.fetch("/v1/questions", {"ack": ack}, given(fields)), Asked)
        if (one_in is not None or subject is not None) and asked.warning:
            warnings.warn(asked.warning, stacklevel=2)
        return asked.question

    def ask_many(
        self,
        titles: str | Iterable[str],
        hypotheses: Iterable[object],
        *,
        subjects: Iterable[object] | None = None,
        one_in: int | None = None,
        independent: bool = False,
        prior: Iterable[Amount] | None = None,
        wait_for_all: bool = False,
        deadline: Duration | None = None,
        ack: Ack = "committed",
    ) -> list[str]:
        """Ask many questions on the same terms, far faster than one by one, and return the ids that `ask` would.

        Give a title for each or, with `subjects`, one for all. `ask` explains the terms. Nothing is sent if a title or
        a subject is unusable: that is a ValueError. After any other error it is safe to call again.
        """
        terms = {
            "hypotheses": (names := _names(hypotheses)),
            "mode": _mode(independent, None, None),
            "one_in": one_in,
            "prior": _prior(prior, lambda: names or ()),
            "wait_for_all": wait_for_all or None,
            "deadline": None if deadline is None else exact(seconds(deadline)),
        }
        return ask_all(self._connection, titles, subjects, given(terms), ack)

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
        topic: str | None = None,
        reach: Reach | None = None,
        lasts: Duration | None = None,
        round: bool = False,
        ack: Ack = "local",
    ) -> Written:
        """Tell one observation, with exactly one of `probability`, `llr`, `loglik` and `value`.

        Args:
            question: The question's id or, with `topic`, a subject in any spelling.
            observation: A name for what was observed; telling it twice counts once.
            probability: Of the first of two hypotheses, strictly between 0 and 1.
            llr: The log-likelihood ratio of the first hypothesis to the second, in nats.
            loglik: One log-likelihood for each hypothesis. A mapping or a Series is read by its labels.
            value: The reading, if the answer is a number.
            unit: The reading's unit; refused if the question has another.
            content: What backs the evidence up.
            observed_at: When it was observed, with a time zone.
            topic: The subject's topic, in which a newer report on an observation replaces the older one.
            reach: In a list, whether a report on a domain is also, or only, about the names below it.
            lasts: In a list, how long the report counts, from `observed_at` or else from now.
            round: Round nats to nine places, and a value to the question's decimals, instead of refusing more.
            ack: How safe the evidence must be before this returns.
        """
        item = Evidence(
            question, observation, probability=probability, llr=llr, loglik=loglik, value=value, unit=unit,
            content=content, observed_at=observed_at, topic=topic, reach=reach, lasts=lasts, round=round,
        )  # fmt: skip
        return self._write_one("/v1/evidence", evidence_fields(item, self._hypotheses), ack)

    def tell_many(self, evidence: Iterable[Evidence], *, atomic: bool = True, ack: Ack = "local") -> Written:
        """Tell up to 16 MiB of observations in one request. The member takes all of them or none.

        Unless it is `atomic`, those that come too late are skipped and counted in `late`. Any other refusal then
        keeps the observations before it.
        """
        hypotheses = cache(self._hypotheses)
        items = [given(evidence_fields(item, hypotheses)) for item in evidence]
        if not items:
            return Written(accepted=0, duplicates=0, ack=ack)
        query = {"ack": ack, "atomic": None if atomic else "false"}
        return decode(self._connection.fetch("/v1/evidence", query, items), Written)

    def retract(self, question: str, observation: str, *, topic: str | None = None, ack: Ack = "local") -> Written:
        """Take back an observation that this member told. With `topic`, `question` is a subject."""
        return self._write_one("/v1/retract", target_fields(question, topic) | {"observation": observation}, ack)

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

    def content(self, said: Said) -> bytes:
        """The supporting content of a report, checked against its hash. Raises Refused if it was erased."""
        if said.attachment is None:
            raise ValueError("this report has no content")
        content = self._connection.fetch(f"/v1/contents/{said.member}-{said.seq}-{said.index}", {})
        if hashlib.sha256(content).hexdigest() != said.content:
            raise BadAnswer("the content does not match its report's hash")
        return content

    def position(self) -> str:
        """The present end of the certified log, from which `verdicts` can go on later."""
        return decode(self._connection.fetch("/v1/verdicts", {"after": "now"}), Changes).position

    def verdicts(
        self, after: str = "start", *, topic: str | None = None, follow: bool = False, timeout: Duration = math.inf
    ) -> Iterator[Change]:
        """Certified changes of verdicts, oldest first. Raises Refused rather than skip any that were pruned.

        Args:
            after: The `position` of a change or of `position()`, from any member of the group; or "start".
            topic: Only this topic's subjects.
            follow: Wait for further changes instead of ending, also while the member restarts.
            timeout: Raise TimeoutError after so long without a change.
        """
        end = time.monotonic() + (patience := seconds(timeout))

        def listen(connection: Connection) -> Changes:
            news = decode(connection.listen("/v1/verdicts", {"after": after, "topic": topic, "wait": "true"}), Changes)
            if news.position == after:
                raise NotYet("nothing has changed")
            return news

        has_begun = False  # The first page does not wait: until it has come, "now" is no position to go back to.
        while True:
            if follow and has_begun:
                page = await_answer(self._connection, end - time.monotonic(), listen, patience)
            else:
                page = self._changes(after, topic, end, patience)
            yield from page.verdicts
            if page.more and page.position == after and not follow:
                raise BadAnswer("the pages of /v1/verdicts repeat")
            if not (page.more or follow):
                return
            if page.verdicts:
                end = time.monotonic() + patience
            elif time.monotonic() >= end:
                raise TimeoutError(f"no verdict within {patience:g} s")
            after, has_begun = page.position, True

    def certificate(self, question: str, *, first_epoch: int | None = None) -> bytes:
        """The certificate of a question, to store or to pass to `verify`.

        With `first_epoch` it leaves out earlier handovers, and takes a roster of that epoch or a later one to verify.
        """
        return self._connection.fetch(f"/v1/certificates/{_id(question)}", {"first_epoch": first_epoch})

    def report_certificate(self, question: str, author: int | Said, observation: str | None = None) -> bytes:
        """The proof of one report, to store or to pass to `verify_report`.

        Name the report by an item of `evidence`, or by its author's place and its observation. Of several such
        reports that gives the first, or in a standing question the newest.
        """
        query: Fields = {"author": author, "observation": observation}
        if isinstance(author, Said):
            query = {"author": author.member, "seq": author.seq, "index": author.index}
        return self._connection.fetch(f"/v1/certificates/{_id(question)}/report", query)

    def receipt(self, question: str) -> tuple[bytes, bytes]:
        """This member's COSE Receipt for a question's verdict, and the log entry that it proves."""
        path = f"/v1/receipts/{_id(question)}"
        return self._connection.fetch(path, {}), self._connection.fetch(f"{path}/entry", {})

    def handovers(self) -> list[bytes]:
        """The proof of each change of members or keys so far, for `verify_receipt`."""
        return [self._connection.fetch(f"/v1/handovers/{epoch}", {}) for epoch in range(self.status()["epoch"])]

    def topics(self) -> dict[str, Topic]:
        """The group's topics by name, with their terms and counts."""
        return {topic.topic: topic for topic in decode(self._connection.fetch("/v1/topics", {}), Topics).topics}

    def topic_proposals(self) -> list[Proposal]:
        """The proposals about topics that wait for votes."""
        return decode(self._connection.fetch("/v1/topics", {}), Topics).proposals

    def propose_topic(
        self,
        topic: str,
        hypotheses: Iterable[object] | None = None,
        *,
        prior: Iterable[Amount] | None = None,
        cap: Amount | None = None,
        rho: Amount | None = None,
        decide_at: Amount | None = None,
        min_margin: int | None = None,
        min_support: int | None = None,
        min_contributors: int | None = None,
        lifetime: Duration | None = None,
        marking: Literal["green", "amber", "amber+strict", "red"] | None = None,
        checkers: Iterable[str] | None = None,
        check_limit: Duration | None = None,
        stations: Iterable[str] | None = None,
        period: Duration | None = None,
        period_offset: Duration | None = None,
        end: bool = False,
        ack: Ack = "committed",
        **terms: object,
    ) -> Written:
        """Vote to adopt, change or `end` a topic, with the admin token. `ask` explains the terms.

        What is not given stays as it is or, for a new topic, as its kind begins. The result has a `warning` if
        nothing could be decided under these terms. Other `terms` go as the API names them, such as kind="jury" and
        secret=True; kind="jury", one_in=20 and by_class=True for a calibrated one; kind="series",
        unit="m", tolerance="0.5" and period=60; or kind="question" and one_in=20.

        A topic of questions takes a lone checker="m0", or `checkers` and answers_needed=2; and `stations`, the names
        of the members who may report.

        A new calibrated jury can get `checkers`, the names of the members who may open and answer its spot checks.
        A check lapses unless it is final within `check_limit`, which is a week by default.
        """
        checks = {
            "members": None if checkers is None else listed(checkers, "checkers"),
            "time_limit": None if check_limit is None else exact(seconds(check_limit)),
        }
        fields = {
            "hypotheses": (names := _names(hypotheses)),
            "prior": _prior(prior, lambda: names or self._hypotheses(topic, True)),
            "cap": nats(cap),
            "rho": exact(rho),
            "decide_at": nats(decide_at),
            "min_margin": min_margin,
            "min_support": min_support,
            "min_contributors": min_contributors,
            "lifetime": None if lifetime is None else exact(seconds(lifetime)),
            "marking": marking,
            "checkers": given(checks) or None,
            "stations": None if stations is None else listed(stations, "stations"),
            "period": None if period is None else exact(seconds(period)),
            "period_offset": None if period_offset is None else exact(seconds(period_offset)),
            "end": end or None,
            **terms,
        }
        return self._write_one(f"{_topic(topic)}/proposals", fields, ack)

    def vote(self, proposal: Proposal, *, ack: Ack = "committed") -> Written:
        """Vote for one of `topic_proposals`, with the admin token."""
        return self._write_one(f"{_topic(proposal.topic)}/proposals", {"proposal": proposal.proposal}, ack)

    def withdraw_vote(self, topic: str, *, ack: Ack = "committed") -> Written:
        """Take back this member's waiting vote about a topic."""
        return self._write_one(f"{_topic(topic)}/proposals", {"withdraw": True}, ack)

    def report(
        self,
        sightings: Iterable[Sighting],
        *,
        topic: str = "threats",
        lasting: Duration | None = None,
        ipv6_bits: int | None = None,
    ) -> Reported:
        """Report what this host has seen: subjects, or pairs of a subject and when it was seen.

        A token with the role report is enough. Nothing is spooled, but after `Unreachable` it is safe to call again.
        The member's limit on a token's rate slows a long call down.

        Args:
            sightings: One subject may also be given alone.
            topic: The list.
            lasting: How long after it was seen a report ends; 14 days by default.
            ipv6_bits: The length of the network that an IPv6 address stands for; 64 by default.
        """
        query = {"for": None if lasting is None else math.ceil(seconds(lasting)), "ipv6": ipv6_bits}
        accepted, refusals = 0, []
        for subjects, body in portions(sightings):
            receipt = decode(self._fetch_patiently(f"{_topic(topic)}/sightings", query, body), Receipt)
            numbers = {refused.line for refused in receipt.refusals} & set(range(1, len(subjects) + 1))
            if len(numbers) != len(receipt.refusals) or receipt.accepted + len(numbers) != len(subjects):
                raise BadAnswer(f"the answer does not account for {len(subjects)} sightings")
            accepted += receipt.accepted
            refusals += [Refusal(subjects[each.line - 1], each.reason, each.detail) for each in receipt.refusals]
        return Reported(accepted, tuple(refusals))

    def lookup(self, *subjects: str, topic: str = "threats") -> list[Found]:
        """Where each subject stands, in the order given. Any spelling matches."""
        return self._look_up(f"{_topic(topic)}/lookup", subjects, lambda body: decode(body, Lookup).subjects)

    def _look_up(self, path: str, subjects: tuple[str, ...], read: Callable[[bytes], list[_Found]]) -> list[_Found]:
        if not all(subject.strip() and not re.search(r"[\x00-\x1f\x7f-\x9f]", subject.strip()) for subject in subjects):
            raise ValueError("a subject must not be blank or contain control characters")
        found: list[_Found] = []
        for start in range(0, len(subjects), LOOKUP_BATCH):
            lines = "\n".join(subject.strip() for subject in subjects[start : start + LOOKUP_BATCH])
            found += read(self._connection.fetch(path, {}, lines.encode()))
        if len(found) != len(subjects):
            raise BadAnswer(f"{len(found)} answers for {len(subjects)} subjects")
        return found

    def blocking(self, *subjects: str, topic: str = "threats") -> list[Blocking]:
        """Whether this member's hosts block each subject, and why, in the order given. A host's token may ask."""
        return self._look_up(
            f"{_topic(topic)}/bans/lookup", subjects, lambda body: decode(body, BlockingLookup).subjects
        )

    def bans(self, text: str | None = None, *, topic: str = "threats") -> Iterator[Ban]:
        """The present bans of this member's hosts, the newest first. `text` searches subjects, hosts and jails."""
        cursor = None
        while True:
            query = {"text": text, "cursor": cursor, "limit": 1000}
            page = decode(self._connection.fetch(f"{_topic(topic)}/bans", query), BanPage)
            yield from page.bans
            if page.next is None:
                return
            if page.next == cursor:
                raise BadAnswer("the next page of bans is the same one")
            cursor = page.next

    def block_list(
        self,
        topic: str = "threats",
        *,
        syntax: Literal[
            "list", "hosts", "nft", "rpz", "suricata", "dnsmasq", "unbound", "adblock", "ipset", "rbldnsd"
        ] = "list",
        only: str | None = None,
        min_support: int | None = None,
        disputed: bool = False,
    ) -> bytes:
        """A topic's list as a file, on this member's word. `only` is a type, such as "ip" or "domain"."""
        query = {"format": syntax, "type": only, "min_support": min_support, "disputed": "true" if disputed else None}
        return self._connection.fetch(f"{_topic(topic)}/list", query, most=LIST_BYTES_MAX)

    def list_certificate(
        self, topic: str = "threats", subject: str | None = None, *, first_epoch: int | None = None
    ) -> bytes:
        """The certificate of a whole list, for `verify_list`, or of one subject, for `verify` or `verify_absence`."""
        query = {"subject": subject, "first_epoch": first_epoch}
        return self._connection.fetch(f"{_topic(topic)}/certificate", query, most=LIST_BYTES_MAX)

    def overlap(self, topic: str = "threats") -> Overlap:
        """How far the members list the same subjects."""
        return decode(self._connection.fetch(f"{_topic(topic)}/overlap", {}), Overlap)

    def moves(self, topic: str = "threats") -> Moves:
        """What was added to a list lately, dropped from it or disputed."""
        return decode(self._connection.fetch(f"{_topic(topic)}/moves", {}), Moves)

    def cast_vote(
        self,
        topic: str,
        subject: str,
        hypothesis: object,
        odds: int | None = None,
        *,
        gap: float | None = None,
        ack: Ack = "committed",
    ) -> Written:
        """Vote on a subject of a jury, for good. None abstains. A calibrated jury takes both parts of a `Ballot`.

        A jury with checkers needs no odds, and takes the `gap`: how sure the model is, on a scale of its own.
        """
        vote = {"topic": topic, "subject": subject, "vote": _label(hypothesis)}
        sureness = {"odds": operator.index(odds) if odds else None, "gap": None if gap is None else spell_gap(gap)}
        return _write(self._connection, "/v1/evidence", vote | given(sureness), ack)

    def cast_votes(
        self,
        topic: str,
        subjects: Iterable[object],
        ballots: Ballots | Iterable[object],
        *,
        ack: Ack = "committed",
        keep_earlier: bool = False,
    ) -> Cast:
        """Cast a table of ballots in a jury, for good. Late and repeated ones are only counted.

        Nothing is sent if lengths or hypotheses don't match, or the known answers are too few: that is a ValueError.
        So is drift, except in a jury with checkers, where the ballots go without odds. A ballot that differs from this
        member's earlier one on its subject raises `Refused`, also before any is sent.
        After any other error some may have been cast, and it is safe to call again.

        Args:
            topic: The jury.
            subjects: The exact name of each case, as text or a whole number.
            ballots: From `Calibration.ballots`. Scores and known answers never leave this machine. But a jury with
                checkers is told how far each vote leads the next class. It also takes `Ballots.uncalibrated`.
                A plain jury takes a hypothesis for each subject instead, or None to abstain.
            ack: How safe the ballots must be before this returns.
            keep_earlier: In a calibrated jury, only count the ballots that differ from earlier ones.
        """
        jury = self._terms(topic)
        if isinstance(ballots, Ballots):
            return cast_table(self._connection, jury, subjects, ballots, ack, keep_earlier)
        return cast_plain(self._connection, jury, subjects, ballots, ack)

    def tell_questions(
        self,
        topic: str,
        subjects: Iterable[object],
        loglik: object,
        *,
        hypotheses: Iterable[object] | None = None,
        ack: Ack = "committed",
        keep_earlier: bool = False,
    ) -> Cast:
        """Report on questions of a topic, once on each. Late and repeated reports are only counted.

        Nothing is sent if a row is unusable: that is a ValueError. After any other error it is safe to call again.

        Args:
            topic: A topic of questions.
            subjects: The exact name of each question, as text or a whole number.
            loglik: For each subject, a log-likelihood of each hypothesis, in nats. They go by name, so that no order
                can flip them: as a DataFrame, as mappings, or as plain rows with `hypotheses`.
            hypotheses: The names of the columns of plain rows.
            ack: How safe the reports must be before this returns.
            keep_earlier: Only count the reports that differ from this member's earlier ones. Without it, those raise
                `Refused`, and nothing is sent.
        """
        return report_all(self._connection, self._terms(topic), subjects, loglik, hypotheses, ack, keep_earlier)

    def answer(self, topic: str, truths: object, *, correct: bool = False, ack: Ack = "committed") -> Answered:
        """Tell the truth about sealed questions, as the topic's checker. Look at `refused`: the rest counts anyway.

        Args:
            topic: A topic of questions.
            truths: A mapping or a Series from subjects to hypotheses. None and NaN say that it will never be known,
                which counts a verdict as wrong. Pass more than 5,000 in the order of sealing, since the member
                sorts only each request's, and the order can change the record.
            correct: They may replace earlier answers.
            ack: How safe the answers must be before this returns.
        """
        return answer_all(self._connection, self._terms(topic), truths, correct, ack)

    def results(
        self,
        topic: str,
        genesis: bytes | FilePath | Trust,
        after: str | int = 0,
        *,
        follow: bool = False,
        one_in: int = 0,
        allow_broken_bound: bool = False,
        allow_refuted: bool = False,
        checker: str | Iterable[str] | None = None,
        timeout: Duration = math.inf,
    ) -> Iterator[Result]:
        """A topic's sealed questions or a calibrated jury's cases, verified and without a gap, the undecided ones too.

        They come in the order of sealing, and end only at the count that the group has signed. It also gives the sealed
        rounds of a series. Those have no such count, and the last may come again after a `position`.

        Args:
            topic: The topic.
            genesis: As for `verify`. The member itself need not be trusted.
            after: The `position` of a result, from any member of the group; 0 for the start; or "now".
            follow: Wait for further results instead of ending, also while the member restarts.
            one_in: Raise UnexpectedVerdict rather than give a result with a weaker bound.
            allow_broken_bound: Give verdicts even if their record is now over its bound, or a check found it broken.
            allow_refuted: Give the verdicts of a track record that has ended, too.
            checker: As for `verify`.
            timeout: With `follow`, raise TimeoutError after so long without a result.
        """
        _topic(topic)
        trust = genesis if isinstance(genesis, Trust) else Trust(genesis)
        demands: dict[str, Any] = {
            "one_in": one_in,
            "allow_broken_bound": allow_broken_bound,
            "allow_refuted": allow_refuted,
        }
        demands["checker"] = checker if checker is None or isinstance(checker, str) else tuple(checker)
        return results_of(self._connection, topic, trust, str(after), demands, follow, seconds(timeout))

    def answers(
        self,
        topic: str,
        genesis: bytes | FilePath | Trust,
        after: str | int = 0,
        *,
        follow: bool = False,
        timeout: Duration = math.inf,
    ) -> Iterator[ListedAnswer]:
        """The answers of a topic of questions and their corrections, with who gave them; otherwise like `results`."""
        _topic(topic)
        trust = genesis if isinstance(genesis, Trust) else Trust(genesis)
        return FollowingAnswers(self._connection, topic, trust, str(after), {}).rows(follow, seconds(timeout))

    def gate(
        self,
        topic: str,
        subject: str | int | None,
        genesis: bytes | FilePath | Trust,
        *,
        expect: object = None,
        timeout: Duration = 3600,
        checked_within: Duration | None = None,
        checkers: str | Iterable[str] | None = None,
        **demands: Any,
    ) -> Verdict:
        """Wait until a case or a question is sealed, also while the member restarts, and verify its certificate.

        Args:
            topic: The jury, the topic of questions, or the series.
            subject: The case. An asset or a series stands for its newest period, and None for a topic's only asset.
            genesis: As for `verify`. The member itself need not be trusted.
            expect: The hypothesis that it must be decided for. Default: any.
            timeout: How long to wait.
            checked_within: Also demand that the last spot check that has ended found the jury's bound kept, on the
                cases from within that time. A check that is still open changes nothing.
            checkers: With `checked_within`, the members who may have answered that check. Default: any checker.
            demands: Further arguments of `verify`, such as one_in=20. Except in a jury, `max_age` is by default an
                hour, or the newest period.

        Raises:
            TimeoutError: The case is not sealed and signed yet.
            UnexpectedVerdict: It is undecided, old or refuted, misses a requirement, or its bound is broken.
        """
        (case,), wanted = ("",) if subject is None else subjects_of([subject]), _label(expect)
        within = None if checked_within is None else seconds(checked_within)
        if within is None and checkers is not None:
            raise ValueError("checkers needs checked_within")
        return Gate(_topic(topic), topic, case, wanted, within, checkers, demands).run(
            self._connection, genesis, seconds(timeout)
        )

    def table_certificate(
        self,
        topic: str,
        after: str | int | datetime = 0,
        *,
        limit: int | None = None,
        first_epoch: int | None = None,
        ballots: bool = False,
    ) -> bytes:
        """The certificate of a calibrated jury's sealed cases, or a topic's sealed questions, for `verify_table`.

        Args:
            topic: The jury.
            after: The last table's `until`, 0 for the start, or a time with its zone.
            limit: The most cases; a million by default.
            first_epoch: As for `certificate`.
            ballots: Also certify each member's ballots.
        """
        start: Fields = {"since": in_utc(after, "after")} if isinstance(after, datetime) else {"after": after}
        query = {**start, "limit": limit, "first_epoch": first_epoch, "ballots": "true" if ballots else None}
        return self._connection.fetch(f"{_topic(topic)}/table", query, most=LIST_BYTES_MAX)

    def spot_checks(self, topic: str, *, until: int | None = None, limit: int = 30) -> GroupChecks:
        """The history of a jury's spot checks, with up to 100 of them: the newest, or those up to number `until`."""
        return decode(self._connection.fetch(_checks(topic), {"until": until, "limit": limit}), GroupChecks)

    def draw_spot_check(self, topic: str, size: int | None = None, *, timeout: Duration = 600) -> GroupCheck:
        """Open a jury's next spot check or resume this member's open one, and wait until the group has drawn it.

        This member must be a checker. A check can't be taken back: unless it is answered, it lapses on record.

        Args:
            topic: The jury.
            size: Of the sample, up to 4,000. It takes ten times the jury's `one_in` to find its bound kept, and by
                class that many of each class.
            timeout: Raise TimeoutError after so long. It is safe to call again.
        """
        return _checking.draw(self._connection, _checks(topic), size, seconds(timeout))

    def answer_spot_check(
        self, check: GroupCheck, truth: Iterable[object], *, timeout: Duration = 600, doubt: bool = False
    ) -> GroupCheck:
        """Sign the answers to a sample, for good, and wait until the group has certified the table.

        Nothing is sent if an answer is missing or is no class: that is a ValueError. After any other error it is safe
        to call again with the same answers.

        Args:
            check: From `draw_spot_check`.
            truth: A list in the order of `check.subjects`, or a mapping or Series by subject. None and NaN say that no
                class fits, which counts as a mistake.
            timeout: How long to wait for the group to take the answers, and then for the table.
            doubt: Raise Refused, and send nothing, if the answers make nearly every member look wrong.
        """
        return _checking.answer(self._connection, _checks(check.topic), check, truth, seconds(timeout), doubt)

    def abandon_spot_check(self, topic: str, number: int) -> GroupCheck:
        """Let this member's open spot check lapse, for good, or vote for that if it is another's. Needs rules 12."""
        return _checking.abandon(self._connection, _checks(topic), number)

    def spot_check_certificate(
        self, topic: str, number: int | None = None, *, ballots: bool = False, first_epoch: int | None = None
    ) -> bytes:
        """The certificate of a spot check, by default the last final one, to store or for `verify_spot_check`."""
        path = f"{_checks(topic)}/{'last' if number is None else operator.index(number)}/certificate"
        query = {"ballots": "true" if ballots else None, "first_epoch": first_epoch}
        return self._connection.fetch(path, query, most=LIST_BYTES_MAX)

    def checked_table(
        self, topic: str, genesis: bytes | FilePath | Trust, number: int | None = None, **demands: Any
    ) -> CheckedTable:
        """Fetch and verify the table of a spot check, by default the last final one.

        The `demands` are those of `verify_spot_check`. Without `max_age` or `number`, a member could serve an old one.
        """
        file = self.spot_check_certificate(topic, number, ballots=bool(demands.get("require_ballots")))
        table = verify_spot_check(file, genesis, topic=topic, **demands)
        if table.number != (wanted := number or table.history.last_final):
            raise UnexpectedVerdict(f"the certificate is valid, but of spot check {table.number}, not {wanted}")
        return table

    def measure(
        self,
        topic: str,
        subject: str,
        value: Amount,
        *,
        unit: str | None = None,
        observed_at: datetime | None = None,
        ack: Ack = "local",
    ) -> Written:
        """Report a reading of a series. It belongs to the round of `observed_at`, or else of now.

        A float is rounded to the series' decimals, unless that would move it by more than the tolerance.
        Only with `observed_at` is it safe to call again after an error: "now" may be in the next round by then.
        """
        reading = {"topic": topic, "subject": subject, "unit": unit, "observed_at": observed_at and in_utc(observed_at)}
        connection = self._connection if observed_at else self._connection.once()
        try:
            return _write(connection, "/v1/evidence", given({**reading, "value": exact(value)}), ack)
        except Refused as refusal:
            if refusal.error != "TOO_FINE" or not isinstance(value, float):
                raise
            series = decode(self._connection.fetch(_topic(topic), {}), Topic)
            near = rounded(value, series.decimals or 0, series.tolerance or 0, series.relative_tolerance or 0)
            if near is None:
                raise
        return _write(connection, "/v1/evidence", given({**reading, "value": near}), ack)

    def read_subject(self, topic: str, subject: str, *, at: datetime | None = None) -> Belief:
        """The belief about a subject. In a series, that of the round `at` that time, or else the latest sealed one."""
        query = {"subject": subject, "at": at and in_utc(at)}
        return decode(self._connection.fetch(f"{_topic(topic)}/question", query), Belief)

    def rounds(
        self, topic: str, subject: str, *, since: datetime | None = None, until: datetime | None = None
    ) -> Iterator[Round]:
        """The sealed rounds of a series that began within these times, oldest first."""
        query = {"subject": subject, "since": since and in_utc(since), "until": until and in_utc(until)}
        while True:
            page = decode(self._connection.fetch(f"{_topic(topic)}/rounds", query), Rounds)
            yield from page.rounds
            if page.next is None:
                return
            if page.next == query["since"]:
                raise BadAnswer("the pages of the rounds repeat")
            query["since"] = page.next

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

    def _changes(self, after: str, topic: str | None, end: float, patience: float) -> Changes:
        try:
            return decode(self._connection.until(end).fetch("/v1/verdicts", {"after": after, "topic": topic}), Changes)
        except Unreachable as why:
            if time.monotonic() < end:
                raise
            raise TimeoutError(f"no verdict within {patience:g} s: {why}") from None

    def _terms(self, topic: str) -> Topic:
        return decode(self._connection.fetch(_topic(topic), {}), Topic)

    def _hypotheses(self, name: str, is_topic: bool) -> tuple[str, ...]:
        if is_topic:
            return self._terms(name).hypotheses
        return self.read(name, finality="local").hypotheses

    def _fetch_patiently(self, path: str, query: Fields, body: bytes) -> bytes:
        for _ in range(RATE_TRIES):
            try:
                return self._connection.fetch(path, query, body)
            except Refused as refused:
                if refused.error != "TOO_OFTEN":
                    raise
            time.sleep(1)
        return self._connection.fetch(path, query, body)

    def _write_one(self, path: str, fields: Fields, ack: Ack) -> Written:
        return _write(self._connection, path, given(fields), ack)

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


def _write(connection: Connection, path: str, fields: Fields, ack: Ack) -> Written:
    written = decode(connection.fetch(path, {"ack": ack}, fields), Written)
    if written.refusals:
        raise Refused(written.refusals[0])
    return written


def _mode(independent: bool, evidence: str | None, tolerance: Amount | None) -> str:
    """Always by name, since a member of an earlier release has another default."""
    if tolerance is None and evidence is None:
        return "independent" if independent else "median"
    if independent:
        raise ValueError("independent goes with neither evidence nor tolerance")
    if evidence == "same":
        raise ValueError('evidence="same" has been removed; leave it out: the default allows for shared evidence')
    if tolerance is None and evidence == "own":
        return "pool"
    if tolerance is not None and evidence is None:
        return "number"
    raise ValueError('evidence can only be "own", and does not go with the tolerance of a number')


def _names(hypotheses: Iterable[object] | None) -> list[str] | None:
    if isinstance(hypotheses, str | bytes | bytearray):
        raise TypeError('hypotheses is a list of names, such as ["yes", "no"]')
    return None if hypotheses is None else [_label(label) or "" for label in hypotheses]


def _label(label: object) -> str | None:
    return None if label is None else text_of(label)


def _prior(prior: Any, hypotheses: Callable[[], Iterable[str]]) -> list[str | None] | None:
    # NumPy prints a float32 of 0.1 as that, and a list would make it 0.10000000149.
    shares = list(prior) if is_a(prior, "numpy", "ndarray") else prior
    return None if prior is None else list(map(exact, for_each_hypothesis(shares, "prior", hypotheses)))


def _topic(name: str) -> str:
    if not re.fullmatch(r"[a-z][a-z0-9-]*", name):
        raise ValueError(f"{name!r} is not a topic's name, which has lower-case letters, digits and hyphens")
    return f"/v1/topics/{name}"


def _checks(topic: str) -> str:
    return f"{_topic(topic)}/spot-checks"


def _id(question: str) -> str:
    if not re.fullmatch(r"[0-9a-fA-F]{32}", question):
        raise ValueError(f"{question!r} is not a question's id; Member.questions(text) finds one by title or subject")
    return question
