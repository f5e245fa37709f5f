"""Verifies the proof of one report. It has its own function and result, so that it can never pass for a verdict."""

import hashlib
from decimal import Decimal
from typing import get_args

from msgspec import Struct

from . import _library
from ._connection import FilePath
from ._errors import InvalidCertificate, NotChecked, UnexpectedVerdict
from ._evidence import Reach
from ._library import library
from ._trust import Trust, _scratch, _trust_of
from ._verify import _certificate

FAILURES = {
    b"WRONG_OUTCOME": (UnexpectedVerdict, "the certificate is valid, but is not the proof of a report"),
    b"VERSION": (NotChecked, "the proof was not checked: its format is newer than this release"),
    b"MISSING": (
        NotChecked,
        "the proof was not checked: its author's key was retired before the roster you trust, "
        "and it lacks the proof of that key; get it from a member with the whole log",
    ),
}


class Tip(Struct, frozen=True):
    """A batch of the member at a place, with the hash of its header."""

    member: int
    seq: int
    hash: str


class Clock(Struct, frozen=True):
    """The vector clock that a member has signed with a batch. A liar can leave out what it has seen.

    Attributes:
        wall_us: Its wall clock, in microseconds since the Unix epoch.
        hash: That of the batch's header, by which other clocks name it.
        prev: That of its batch before.
        deps: The newest batches of the other members whose lanes have moved since then.
    """

    seq: int
    wall_us: int
    hash: str
    prev: str
    deps: tuple[Tip, ...]


class LoggedReport(Struct, frozen=True):
    """A report that was sent and logged. It may not have counted: one that came late or was retracted stays in the log.

    Attributes:
        author: The place of the member who has signed it.
        name: That member's name, at that time.
        loglik: In nats: one for each hypothesis, or the ratio of two. Empty if it has a `value`.
        value: A number in units of its last decimal, or a ballot.
        odds: Those of a ballot in a calibrated jury.
        content: The SHA-256 of what backs it up.
        reach: In a list, whether it is also, or only, about the names below its subject.
        until_us: In a list, when it ends, if that is before the list's lifetime.
        by_hand: In a list, an operator has objected or insisted singly.
        log_index: The place of its batch in the log. This and `item_index` give the order that the group has signed.
        height: That of the signed checkpoint, which may be long after the report.
    """

    question: str
    observation: str
    topic: str | None
    subject: str | None
    author: int
    name: str
    key: str
    loglik: tuple[Decimal, ...]
    value: int | None
    odds: int | None
    content: str | None
    observed_us: int | None
    reach: Reach
    until_us: int | None
    by_hand: bool
    clock: Clock
    log_index: int
    item_index: int
    height: int
    signers: int
    needed: int
    members: int


def verify_report(
    proof: bytes | FilePath,
    genesis: bytes | FilePath | Trust,
    *,
    question: str | None = None,
    observation: str | None = None,
    author: str | None = None,
    content: bytes | None = None,
    roster: bytes | FilePath | None = None,
) -> LoggedReport:
    """Check the proof of one report offline, and return the report. Files are given by path, or as bytes.

    Args:
        proof: From anybody; see `Member.report_certificate`.
        genesis: The group's trust file or genesis.json, from somebody you trust; or a `Trust`.
        question: The id of the question that it must be about.
        observation: The observation that it must be about.
        author: The name of the member who must have signed it.
        content: The bytes whose hash it must have.
        roster: A file from `credimus roster save`, to trust its members instead of the founders.

    Raises:
        InvalidCertificate: It is damaged, forged or from another group.
        UnexpectedVerdict: It is valid, but proves another report, or no report.
        NotChecked: Its format is newer than this release, or it lacks the proof of a retired key.
        ValueError: The genesis or the roster makes no sense.
    """
    file, trust, logged = _certificate(proof), _trust_of(genesis, roster), _library.Logged()
    trusted, history = trust._judges(trust is genesis), trust._file()
    trust._compare(file)
    if reason := library.credimus_trust_report(trusted.checked, file, len(file), None, None, *_scratch.buffer, logged):
        invalid = InvalidCertificate, f"the proof is not valid: {library.credimus_verify_text(reason).decode()}"
        failure, message = FAILURES.get(library.credimus_reason_name(reason), invalid)
        raise failure(message)
    report = _report_of(logged)
    for what, wanted, found in [
        ("question", question and question.lower(), report.question),
        ("observation", observation, report.observation),
        ("author", author, report.name),
        ("content's hash", None if content is None else hashlib.sha256(content).hexdigest(), report.content),
    ]:
        if wanted not in (None, found):
            raise UnexpectedVerdict(f"the proof is valid, but its {what} is {found!r}")
    if trust is genesis:
        trust._learn(file, history, logged.epoch)
    return report


def _report_of(logged: _library.Logged) -> LoggedReport:
    deps = tuple(Tip(dep.member, dep.seq, bytes(dep.hash).hex()) for dep in logged.deps[: logged.deps_count])
    return LoggedReport(
        question=bytes(logged.question).hex(),
        observation=logged.observation.decode(),
        topic=logged.topic.decode() or None,
        subject=logged.subject.decode() or None,
        author=logged.author,
        name=logged.name.decode(),
        key=bytes(logged.key).hex(),
        loglik=tuple(Decimal(f"{quanta}e-9") for quanta in logged.loglik[: logged.loglik_count]),
        value=None if logged.loglik_count else logged.value,
        odds=logged.odds or None,
        content=bytes(logged.content).hex() if logged.has_content else None,
        observed_us=logged.observed_us or None,
        reach=get_args(Reach)[logged.reach],
        until_us=logged.until_us or None,
        by_hand=bool(logged.by_hand),
        clock=Clock(logged.seq, logged.claimed_us, bytes(logged.hash).hex(), bytes(logged.prev).hex(), deps),
        log_index=logged.log_index,
        item_index=logged.item_index,
        height=logged.height,
        signers=logged.signers,
        needed=logged.needed,
        members=logged.members,
    )
