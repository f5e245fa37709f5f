"""Offline verification. libcredimus does the judging; this file converts what goes in and what comes out."""

import time
from collections.abc import Iterable
from ctypes import pointer, sizeof
from datetime import datetime, timedelta, timezone
from decimal import Decimal
from fractions import Fraction
from typing import get_args

from msgspec import Struct
from msgspec.structs import asdict

from . import _library
from ._amounts import Amount, Duration, seconds
from ._answers import Status, TrackRecord
from ._arrays import address, zeros
from ._connection import LIST_BYTES_MAX, FilePath
from ._errors import InvalidCertificate, InvalidReceipt, NotChecked, TwoHistories, UnexpectedVerdict
from ._files import _contents
from ._library import library
from ._promise import Jury, Promise, explain, explain_case, promise_of, softmax, textbook_of, why_open
from ._recent_check import JuryProofs
from ._spared import blockable
from ._textbook import Textbook
from ._tracked import REASONS, CertifiedRecord, Reason, RecordCounts, explain_question
from ._trust import Trust, _canonical_genesis, _Keys, _scratch, _trust_of

EPOCH = datetime(1970, 1, 1, tzinfo=timezone.utc)
FAILURES = {
    _library.INVALID: (InvalidCertificate, "the certificate is not valid: "),
    _library.MISUSE: (ValueError, ""),
    _library.NOT_CHECKED: (NotChecked, "the certificate was not checked: "),
}


class CertifiedTerms(Struct, frozen=True):
    """What decides a question besides its evidence.

    Attributes:
        prior: The probability of each hypothesis, rounded. All other terms are exact.
        cap: Like `decide_at` in nats or, for a number, in its unit.
        min_contributors: 0 stands for a quorum.
        window: Like `deadline` and `lifetime` in seconds; 0 if there is none.
    """

    prior: tuple[float, ...]
    cap: Decimal
    rho: Decimal
    decide_at: Decimal
    min_margin: int
    min_support: int
    min_contributors: int
    window: Decimal
    deadline: Decimal
    lifetime: Decimal
    track_record: TrackRecord | None = None


def _small_group(members: int) -> str | None:
    sentence: bytes | None = library.credimus_small_group(members)
    return None if sentence is None else sentence.decode()


class Checked(Struct, frozen=True, kw_only=True):
    """What a certificate was checked against.

    Attributes:
        founder_alone: One key, which can sign any history. If the group has grown, get a trust file.
    """

    founder_alone: bool = False


class Verdict(Checked, frozen=True):
    """What a valid certificate proves.

    Attributes:
        outcome: The hypothesis or number that was decided, otherwise None.
        probabilities: Of each hypothesis, rounded; `min_probability` compares exactly. Empty for a number.
        value: The number that was decided, in `unit` and within `tolerance`.
        is_open: The question still took evidence, so it may stand differently now.
        flip_margin: How many members would have had to lie to change the outcome.
        signers: How many of the `members` signed; `needed` had to.
        time: When the group made the block at `height`.
        as_of: Up to when the belief is known to hold; `max_age` goes by this.
        support: The fewest members without whose reports the lead would not suffice. Like `terms`, None before rules 5.
        marking: The topic's TLP level, such as "green".
        disputed: The subject would be listed without the members who object.
        accuracy: The one-sided 95 % lower bound of the share of right verdicts for this answer, by a jury's measured
            accuracy or a topic's track record. None without either, or without a verdict: the
            probabilities then take the members' word, and may miss errors that they share.
        witnesses: How many members report a subject of a list. None elsewhere, and before rules 6.
        low: With `high`, the range of a number, also of an undecided one; None where it is unbounded. In a series it
            holds the value of the honest members alone.
        jury: The odds of a calibrated jury's case, which has no probabilities, margin or support. Otherwise None.
        promise: How rarely a verdict is wrong, with the members' totals. Like `textbook`, None for a number, a subject
            of a topic, or a question that was asked with `evidence`.
        record: The track record of a sealed question in a topic of questions, which has no probabilities, margin or
            support. If it has no verdict, `reason` says why. Otherwise both are None.
    """

    question: str
    title: str
    subject: str | None
    status: Status
    outcome: str | None
    probabilities: dict[str, float]
    value: Decimal | None
    unit: str | None
    tolerance: Decimal | None
    is_open: bool
    flip_margin: int
    signers: int
    needed: int
    members: int
    height: int
    time: datetime
    as_of: datetime | None = None
    terms: CertifiedTerms | None = None
    support: int | None = None
    topic: str | None = None
    marking: str | None = None
    disputed: bool = False
    accuracy: Decimal | None = None
    witnesses: int | None = None
    low: Decimal | None = None
    high: Decimal | None = None
    promise: Promise | None = None
    textbook: Textbook | None = None
    jury: Jury | None = None
    record: CertifiedRecord | None = None
    reason: Reason | None = None

    @property
    def small_group(self) -> str | None:
        """What a group of one, two or three members withstands, in a sentence; None for a larger one."""
        return _small_group(self.members)

    def explain(self) -> str:
        """The outcome, its promise and textbook Bayes, and why there is no verdict, in lines for people."""
        if self.jury is not None:
            return explain_case(self.outcome, self.jury.odds, self.jury.one_in, self.status == "open")
        if self.record is not None or (self.topic and not self.probabilities and self.tolerance is None):
            return f"{explain_question(self.outcome, self.reason)}\n{self.record.text if self.record else ''}".strip()
        why = why_open(self.probabilities, self.promise, self.terms.decide_at if self.terms else None)
        return explain(self.outcome, tuple(self.probabilities), self.promise, self.textbook, why)


class CertifiedTopic(Checked, frozen=True):
    """The topic in which an absence or a list was proven. The attributes are those of a `Verdict`."""

    topic: str
    hypotheses: tuple[str, ...]
    terms: CertifiedTerms
    marking: str
    signers: int
    needed: int
    members: int
    height: int
    time: datetime
    as_of: datetime

    @property
    def small_group(self) -> str | None:
        """What a group of one, two or three members withstands, in a sentence; None for a larger one."""
        return _small_group(self.members)


class CertifiedEntry(Struct, frozen=True):
    """A subject with a verdict, or a disputed one, which has no `outcome` and the `support` without the objections."""

    subject: str
    outcome: str | None
    support: int
    disputed: bool


class CertifiedList(CertifiedTopic, frozen=True):
    """All verdicts and disputes of a topic, in the order of their hashes. `verify_blocklist` also gives covers.

    Attributes:
        freed: The subjects that have an entry and are not listed. None if the topic has no covers.
    """

    entries: tuple[CertifiedEntry, ...]
    freed: tuple[str, ...] | None = None

    def listed(self, min_support: int = 0) -> list[str]:
        """What is decided for the first hypothesis and may be blocked, sorted.

        It leaves out private addresses and names, very wide networks and top-level domains. A network comes without
        what is unblocked in it.
        """
        first = self.hypotheses[:1]
        supports = {one.subject: one.support for one in self.entries if one.outcome in first}
        weak = {subject for subject, support in supports.items() if support < min_support}
        return sorted(blockable(supports.keys() - weak, () if self.freed is None else (*self.freed, *weak)))


class Signer(Struct, frozen=True):
    """Whose key signed a receipt, in which epochs it was theirs, and whether it still is after the last handover."""

    member: int
    name: str
    first_epoch: int
    last_epoch: int
    is_current: bool


def verify(
    certificate: bytes | FilePath,
    genesis: bytes | FilePath | Trust,
    *,
    question: str | None = None,
    title: str | None = None,
    topic: str | None = None,
    subject: str | None = None,
    expect: Amount | None = None,
    min_probability: Amount | None = None,
    min_margin: int = 0,
    min_support: int = 0,
    min_accuracy: Amount | None = None,
    one_in: int = 0,
    allow_independent: bool = False,
    allow_unpromised: bool = False,
    allow_broken_bound: bool = False,
    allow_refuted: bool = False,
    checker: str | Iterable[str] | None = None,
    valid_only: bool = False,
    threshold: Fraction | str | None = None,
    max_age: Duration | None = None,
    roster: bytes | FilePath | None = None,
    _proofs: JuryProofs | None = None,
) -> Verdict:
    """Check a certificate offline and return a verdict that one can act on. Files are given by path, or as bytes.

    By default it takes a verdict. An asked question must promise 1 in 99 without a claim of independence, and a verdict
    that can change may be an hour old.

    Args:
        certificate: From anybody.
        genesis: The group's trust file or genesis.json, from somebody you trust; or a `Trust`.
        question: The id that the question must have.
        title: The exact title that it must have.
        topic: The topic that it must belong to.
        subject: Its exact subject.
        expect: The hypothesis or number that it must be decided for.
        min_probability: The least probability of the leading hypothesis.
        min_margin: The least flip margin.
        min_support: The least support. Above 0, it must also be decided.
        min_accuracy: The least `accuracy`, with at most six decimals. Above 0, it takes a verdict that has one.
        one_in: Above 0, it takes a verdict that is wrong for at most 1 question or case in so many, against all the
            liars that the signing group tolerates. A question that is shared by its subject must have no owner.
            A topic of questions meets it by its track record, which holds if its checker answers truly.
        allow_independent: That bound may rest on the asker's claim that the members' evidence is independent.
        allow_unpromised: Accept an asked number, pool or standing question, which has no bound.
        allow_broken_bound: Accept a jury's case even if the last final check has found its bound broken. Most single
            cases don't show that; `Member.gate` and `verify_table` do. Also a verdict whose track record is now over
            its bound.
        allow_refuted: Accept a verdict that its answer contradicts, or whose topic or track record has ended.
        checker: The members whose answers you trust alone. A track record that rests on so few needs them named.
        valid_only: Apply no default, so that even an open question passes. The other arguments still apply.
        threshold: The share of members that must have signed, such as "9/10"; above 2/3.
        max_age: How old it may be, by this machine's clock. A topic's final verdict counts from its own time.
        roster: A file from `credimus roster save`, to trust its members instead of the founders.

    Raises:
        InvalidCertificate: It is damaged, forged or from another group.
        UnexpectedVerdict: It is valid, but fails a default or a requirement, or is another kind of certificate.
        NotChecked: Its format is newer than this release, or it takes a later `roster`.
        ValueError: The genesis, the roster or a requirement makes no sense.
    """
    policy = _policy(expect, min_probability, min_margin, threshold)
    demand = _demand(_library.BELIEF, policy, topic, subject, min_support)
    if min_accuracy is not None:
        demand.min_accuracy = str(min_accuracy).replace("\0", "?").encode()  # ctypes would cut it there
    file, track = _certificate(certificate), _library.Track()
    waivers = _waivers(valid_only, unpromised=allow_unpromised, broken_bound=allow_broken_bound, refuted=allow_refuted)
    reliance = _reliance(demand, waivers, max_age, one_in, allow_independent=allow_independent)
    reliance.checkers = _checkers(checker)
    if _proofs is not None:
        reliance.answers, reliance.answers_size, reliance.demands = (
            _proofs.answers,
            len(_proofs.answers),
            _proofs.demands,
        )
        reliance.now_us = _proofs.now_us or reliance.now_us
        reliance.jury_table, reliance.jury_table_size = _proofs.table, len(_proofs.table)
        reliance.last_check, reliance.last_check_size = _proofs.check, len(_proofs.check)
        reliance.checked_since_s, reliance.checkers = _proofs.since_s, _checkers(_proofs.checkers or checker)
    judged = _judge(file, genesis, roster, reliance, track=track)
    verdict = _verdict(*judged, track)
    if title not in (None, verdict.title) or (question is not None and question.lower() != verdict.question):
        raise UnexpectedVerdict(f"the certificate is valid, but about {verdict.title!r} ({verdict.question})")
    return verdict


def verify_absence(
    certificate: bytes | FilePath,
    genesis: bytes | FilePath | Trust,
    subject: str,
    *,
    topic: str = "threats",
    threshold: Fraction | str | None = None,
    max_age: Duration | None = None,
    roster: bytes | FilePath | None = None,
    valid_only: bool = False,
) -> CertifiedTopic:
    """Check offline that the topic has no verdict and no dispute on the subject, and no cover; like `verify`.

    Spell the subject as the group does (see `credimus lookup`): any other spelling is absent from every list.
    """
    demand = _demand(_library.ABSENCE, _policy(None, None, 0, threshold), topic, subject)
    found, founder_alone = _judge(
        _certificate(certificate), genesis, roster, _reliance(demand, _waivers(valid_only), max_age)
    )
    return _topic(found.claim, founder_alone)


def verify_list(
    certificate: bytes | FilePath,
    genesis: bytes | FilePath | Trust,
    *,
    topic: str = "threats",
    threshold: Fraction | str | None = None,
    max_age: Duration | None = None,
    roster: bytes | FilePath | None = None,
    valid_only: bool = False,
) -> CertifiedList:
    """Check offline that this is the topic's whole list, by default at most an hour old; otherwise like `verify`."""
    _file, found, listing = judge_list(certificate, genesis, topic, threshold, max_age, roster, valid_only)
    entry, entries, freed = _library.Entry(), [], _freed(listing) if listing.has_covers else None
    while library.credimus_list_next(listing.list, entry):
        outcome = None if entry.is_disputed or not found.hypotheses else found.hypotheses[entry.outcome]
        entries.append(CertifiedEntry(entry.subject.decode(), outcome, entry.support, bool(entry.is_disputed)))
    return CertifiedList(**asdict(found), entries=tuple(entries), freed=freed)


def _freed(listing: _library.Listing) -> tuple[str, ...]:
    place, entry, freed = _library.List.from_buffer_copy(listing.list), _library.ListingEntry(), []
    while listing.listed < listing.entries and library.credimus_listing_next(listing, place, entry):
        if not entry.is_decided or entry.outcome != 0:
            freed.append(entry.subject.decode())
    return tuple(freed)


def judge_list(
    certificate: bytes | FilePath,
    genesis: bytes | FilePath | Trust,
    topic: str,
    threshold: Fraction | str | None,
    max_age: Duration | None,
    roster: bytes | FilePath | None,
    valid_only: bool,
) -> tuple[bytes, CertifiedTopic, _library.Listing]:
    """The listing points into the file, so keep that."""
    file, demand = _certificate(certificate), _demand(_library.LIST, _policy(None, None, 0, threshold), topic)
    found, founder_alone = _judge(file, genesis, roster, _reliance(demand, _waivers(valid_only), max_age))
    return file, _topic(found.claim, founder_alone), found.listing


def verify_receipt(
    receipt: bytes | FilePath,
    entry: bytes | FilePath,
    genesis: bytes | FilePath,
    handovers: Iterable[bytes | FilePath] = (),
) -> Signer:
    """Check offline that a member vouches for `entry` being in the log, or raise `InvalidReceipt`.

    Keys and members that came after the genesis need the `handovers` from epoch 0 on, which may come from anybody.
    """
    files = _contents(receipt), _contents(entry), _canonical_genesis(_contents(genesis))
    chain = [_library.Handover(file, len(file)) for file in map(_contents, handovers)]
    array = (_library.Handover * len(chain))(*chain)
    buffers, signer = [part for file in files for part in (file, len(file))], _library.Signer()
    if reason := library.credimus_receipt_signer(*buffers, array, len(array), signer):
        raise InvalidReceipt(f"the receipt is not valid: {library.credimus_verify_text(reason).decode()}")
    return Signer(signer.member, signer.name.decode(), signer.first_epoch, signer.last_epoch, bool(signer.is_current))


def _certificate(source: bytes | FilePath) -> bytes:
    file = _contents(source, LIST_BYTES_MAX, b"credimus/certificate/")
    if len(file) > LIST_BYTES_MAX and not isinstance(source, bytes | bytearray):
        raise NotChecked("the certificate was not checked: it is too large for this machine's memory")
    return file


def _policy(
    expect: Amount | None, min_probability: Amount | None, min_margin: int, threshold: Fraction | str | None
) -> _library.Policy:
    """ctypes cuts texts and wraps numbers silently, which would weaken a requirement."""
    texts = [None if text is None else str(text).encode() for text in (expect, min_probability)]
    counts = (min_margin, *((0, 0) if threshold is None else Fraction(str(threshold)).as_integer_ratio()))
    if any(text and b"\0" in text for text in texts):
        raise ValueError("expect or min_probability contains a NUL character")
    if not all(0 <= count < 1 << 32 for count in counts):
        raise ValueError("min_margin or threshold is out of range")
    return _library.Policy(*texts, *counts)


def _demand(
    kind: int, policy: _library.Policy, topic: str | None, subject: str | None = None, min_support: int = 0
) -> _library.Demand:
    pins = [None if text is None else text.encode() for text in (topic, subject)]
    if any(pin and b"\0" in pin for pin in pins):
        raise ValueError("topic or subject contains a NUL character")
    if not 0 <= min_support < 1 << 32:
        raise ValueError("min_support is out of range")
    return _library.Demand(policy, *pins, kind=kind, min_support=min_support)


def _waivers(
    valid_only: bool,
    *,
    unpromised: bool = False,
    partial: bool = False,
    broken_bound: bool = False,
    refuted: bool = False,
) -> int:
    return (
        _library.VALID_ONLY * bool(valid_only)
        | _library.ALLOW_UNPROMISED * bool(unpromised)
        | _library.ALLOW_PARTIAL * bool(partial)
        | _library.ALLOW_BROKEN_BOUND * bool(broken_bound)
        | _library.ALLOW_REFUTED * bool(refuted)
    )


def _checkers(checkers: str | Iterable[str] | None) -> bytes | None:
    """A comma or a NUL would turn one name into another."""
    if checkers is None:
        return None
    names = [checkers] if isinstance(checkers, str) else checkers
    return ",".join(name for name in names if not {",", "\0"} & set(name)).encode()


def _reliance(
    demand: _library.Demand,
    waivers: int,
    max_age: Duration | None,
    one_in: int = 0,
    *,
    after: str | int | None = None,
    allow_independent: bool = False,
    whole: bool = False,
    max_missing: int | None = None,
) -> _library.Reliance:
    if not 0 <= one_in < 1 << 32:
        raise ValueError("one_in is out of range")
    if not 0 <= (max_missing or 0) < 1 << 63:
        raise ValueError("max_missing is out of range")
    now_us = int(time.time() * 10**6)
    if max_age is not None:  # To the judge, a time of 0 would mean that no age was named.
        demand.not_before_us = int(min(max(now_us - seconds(max_age) * 10**6, 1), 1 << 63))
    position = None if after is None else str(after).replace("\0", "?").encode()  # ctypes would cut it there
    inquiry = _library.Inquiry(demand, None, 0, position, one_in, bool(allow_independent))
    wants_whole = bool(whole) or max_missing is not None
    return _library.Reliance(sizeof(_library.Reliance), inquiry, now_us, waivers, wants_whole, max_missing or 0)


def _rely(keys: _Keys, file: bytes, reliance: _library.Reliance, judgement: _library.Judgement) -> int:
    arguments = keys.checked, file, len(file), reliance, *_scratch.buffer, judgement
    answer: int = library.credimus_rely(*arguments)
    if judgement.memory_size:
        memory = zeros("B", judgement.memory_size)
        reliance.memory, reliance.memory_size = address(memory), len(memory)
        answer = library.credimus_rely(*arguments)
        reliance.memory, reliance.memory_size = None, 0
    return answer


def _proofs_hold(keys: _Keys, reliance: _library.Reliance) -> bool:
    """Whether a gate's proofs are valid by these keys, so that retired ones can't vouch for a jury."""
    proofs = (reliance.jury_table, _library.TABLE), (reliance.last_check, _library.CHECKED_TABLE)
    return all(
        _rely(
            keys,
            file,
            _reliance(_library.Demand(kind=kind), _library.VALID_ONLY, None),
            _library.Judgement(sizeof(_library.Judgement)),
        )
        == _library.HOLDS
        for file, kind in proofs
        if file
    )


def _refusal(answer: int, judgement: _library.Judgement) -> Exception:
    fault = judgement.fault.decode(errors="replace")
    if answer != _library.UNEXPECTED:
        failure, summary = FAILURES[answer]
        return failure(summary + fault)
    waiver = judgement.waiver and judgement.waiver.decode().replace("-", "_")
    way_on = f"; the argument {waiver} can accept that" if waiver else ""
    return UnexpectedVerdict(f"the certificate is valid, but {fault}{way_on}", judgement.code.decode(), waiver)


def _judge(
    file: bytes,
    genesis: bytes | FilePath | Trust,
    roster: bytes | FilePath | None,
    reliance: _library.Reliance,
    **parts: _library.Account | _library.Audit | _library.Track,
) -> tuple[_library.Findings, bool]:
    trust = _trust_of(genesis, roster)
    trusted = trust._judges(trust is genesis)
    history, found = trust._file(), _library.Findings()
    reliance.inquiry.history, reliance.inquiry.history_size = history, len(history)
    wanted = {name: pointer(part) for name, part in parts.items()}
    judgement, claim = _library.Judgement(sizeof(_library.Judgement), pointer(found), **wanted), found.claim
    answer = _rely(trusted, file, reliance, judgement)
    # It is valid by the newest keys. But the bound on a case goes by the members that the caller gave.
    if answer == _library.UNEXPECTED and reliance.inquiry.one_in and trusted.epoch > trust._given.epoch:
        again = _library.Judgement.from_buffer_copy(judgement)
        if _rely(trust._given, file, reliance, again) == _library.HOLDS and _proofs_hold(trusted, reliance):
            answer = _library.HOLDS
    if answer == _library.TWO_HISTORIES:
        files = filter(None, (file, reliance.jury_table, reliance.last_check, reliance.answers))
        trust._keep(proof := next(filter(None, (trust._proof(one, history) for one in files))))
        raise TwoHistories(proof)
    if answer != _library.HOLDS:
        raise _refusal(answer, judgement)
    founder_alone = trusted.members == 1 and 1 in (trust._newest.members, claim.belief.verdict.members)
    if trust is genesis:
        trust._learn(file, history, found.epoch)
    return found, founder_alone


def _time(microseconds: int) -> datetime:
    return EPOCH + timedelta(microseconds=microseconds)


def _hypotheses(belief: _library.Belief) -> tuple[str, ...]:
    return tuple(text.value.decode() for text in belief.hypotheses[: belief.hypotheses_count])


def _terms(claim: _library.Claim) -> CertifiedTerms:
    terms, tolerance = claim.terms, claim.belief.tolerance
    decimals = len(tolerance.partition(b".")[2]) if tolerance else 9
    return CertifiedTerms(
        prior=softmax(terms.prior[: claim.belief.hypotheses_count]),
        cap=Decimal(terms.cap) / 10**decimals,
        rho=Decimal(terms.rho_thousandths) / 1000,
        decide_at=Decimal(terms.decide_at) / 10**decimals,
        min_margin=terms.min_margin,
        min_support=terms.min_support,
        min_contributors=terms.min_contributors,
        window=Decimal(terms.window_us) / 10**6,
        deadline=Decimal(terms.deadline_us) / 10**6,
        lifetime=Decimal(terms.lifetime_us) / 10**6,
        track_record=TrackRecord(terms.track_verdicts, terms.track_right) if terms.track_verdicts else None,
    )


def _topic(claim: _library.Claim, founder_alone: bool) -> CertifiedTopic:
    signed = claim.belief.verdict
    return CertifiedTopic(
        founder_alone=founder_alone,
        topic=claim.topic.decode(),
        hypotheses=_hypotheses(claim.belief),
        terms=_terms(claim),
        marking=claim.marking.decode(),
        signers=signed.signers,
        needed=signed.needed,
        members=signed.members,
        height=signed.height,
        time=_time(signed.time_us),
        as_of=_time(claim.as_of_us),
    )


def _record(track: _library.Track, hypotheses: tuple[str, ...]) -> CertifiedRecord | None:
    if not track.since_height:
        return None
    counts = (RecordCounts(*(getattr(of, name) for name in RecordCounts._fields)) for of in track.of)
    return CertifiedRecord(
        checker=track.checker.decode() or None,
        one_in=track.one_in,
        check_one_in=track.check_one_in,
        answer_within=Decimal(track.answer_within_us) / 10**6,
        waiting=track.waiting,
        waiting_max=track.waiting_max,
        since=_time(track.since_us),
        counts=dict(zip(hypotheses, counts, strict=False)),
        text=track.text.decode().rstrip("\n"),
    )


def _verdict(found: _library.Findings, founder_alone: bool, track: _library.Track) -> Verdict:
    claim, listing, ends, promise, jury = found.claim, found.listing, found.range, found.promise, found.jury
    belief, verdict = claim.belief, claim.belief.verdict
    status = get_args(Status)[verdict.status]
    outcome = verdict.outcome.decode() if status == "decided" else None
    probabilities = softmax(belief.log_odds[: belief.hypotheses_count])
    return Verdict(
        founder_alone=founder_alone,
        question=bytes(verdict.question).hex(),
        title=verdict.title.decode(),
        subject=belief.subject.decode() or None,
        status=status,
        outcome=outcome,
        probabilities={} if jury.one_in or track.one_in else dict(zip(_hypotheses(belief), probabilities, strict=True)),
        value=Decimal(outcome) if outcome and belief.tolerance else None,
        unit=belief.unit.decode() or None,
        tolerance=Decimal(belief.tolerance.decode()) if belief.tolerance else None,
        is_open=bool(belief.is_open),
        flip_margin=verdict.flip_margin,
        signers=verdict.signers,
        needed=verdict.needed,
        members=verdict.members,
        height=verdict.height,
        time=_time(verdict.time_us),
        as_of=_time(claim.as_of_us),
        terms=_terms(claim) if claim.has_terms else None,
        support=claim.support if claim.has_terms else None,
        topic=claim.topic.decode() or None,
        marking=claim.marking and claim.marking.decode(),
        disputed=bool(claim.is_disputed),
        accuracy=Decimal(claim.accuracy) / 10**6 if outcome and (claim.terms.track_verdicts or track.one_in) else None,
        witnesses=listing.witnesses if listing.witnesses_wanted else None,
        low=Decimal(ends.low.decode()) if ends.low else None,
        high=Decimal(ends.high.decode()) if ends.high else None,
        promise=promise_of(promise, _hypotheses(belief), "place") if promise.members else None,
        textbook=textbook_of(promise, claim.terms.prior, belief.hypotheses_count) if promise.members else None,
        jury=Jury(jury.one_in, bool(jury.is_by_class), jury.odds, jury.members) if jury.one_in else None,
        record=_record(track, _hypotheses(belief)),
        reason=REASONS[track.reason],
    )
