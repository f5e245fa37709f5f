"""Offline verification. libcredimus does the judging; this file converts what goes in and what comes out."""

import json
import math
from collections.abc import Iterable
from ctypes import c_char_p, c_size_t, create_string_buffer
from datetime import datetime, timedelta, timezone
from decimal import Decimal
from fractions import Fraction
from typing import get_args

from msgspec import Struct

from . import _library
from ._amounts import Amount, Duration, seconds
from ._answers import Status
from ._connection import FilePath
from ._errors import InvalidCertificate, InvalidReceipt, UnexpectedVerdict
from ._library import library

FILE_BYTES_MAX = 1 << 20
QUANTA_PER_NAT = 10**9
EPOCH = datetime(1970, 1, 1, tzinfo=timezone.utc)
FAILURES = {
    _library.INVALID: (InvalidCertificate, "the certificate is not valid: "),
    _library.MISUSE: (ValueError, ""),
    _library.UNEXPECTED: (UnexpectedVerdict, "the certificate is valid, but "),
}


class Verdict(Struct, frozen=True):
    """What a valid certificate proves.

    Attributes:
        outcome: The hypothesis or number that was decided, otherwise None.
        probabilities: Of each hypothesis, rounded; `min_probability` compares exactly. Empty for a number.
        value: The number that was decided, in `unit` and within `tolerance`.
        is_open: The question still took evidence, so it may stand differently now.
        flip_margin: How many members would have had to lie to change the outcome.
        signers: How many of the `members` signed; `needed` had to.
        time: When the group made the block at `height`.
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


class Signer(Struct, frozen=True):
    """Whose key signed a receipt, in which epochs it was theirs, and whether it still is after the last handover."""

    member: int
    name: str
    first_epoch: int
    last_epoch: int
    is_current: bool


def verify(
    certificate: bytes | FilePath,
    genesis: bytes | FilePath,
    *,
    question: str | None = None,
    title: str | None = None,
    expect: Amount | None = None,
    min_probability: Amount | None = None,
    min_margin: int = 0,
    threshold: Fraction | str | None = None,
    max_age: Duration | None = None,
    roster: bytes | FilePath | None = None,
) -> Verdict:
    """Check a certificate offline and return what it proves. Files are given by path, or as bytes.

    Args:
        certificate: From anybody.
        genesis: The group's genesis.json, from somebody you trust.
        question: The id that the question must have.
        title: The exact title that it must have.
        expect: The hypothesis or number that it must be decided for.
        min_probability: The least probability of the leading hypothesis.
        min_margin: The least flip margin.
        threshold: The share of members that must have signed, such as "9/10"; above 2/3.
        max_age: How old the certificate may be, by this machine's clock.
        roster: A file from `credimus roster save`, to trust its members instead of the founders.

    Raises:
        InvalidCertificate: It is damaged, forged or from another group.
        UnexpectedVerdict: It is valid, but misses a requirement, or is about a family of questions.
        ValueError: The genesis, the roster or a requirement makes no sense.
    """
    policy = _policy(expect, min_probability, min_margin, threshold)
    pinned = None if roster is None else _contents(roster)
    verdict = _verdict(_judge(_contents(certificate), _canonical_genesis(_contents(genesis)), pinned, policy))
    if title not in (None, verdict.title) or (question is not None and question.lower() != verdict.question):
        raise UnexpectedVerdict(f"the certificate is valid, but about {verdict.title!r} ({verdict.question})")
    if max_age is not None and not seconds(datetime.now(timezone.utc) - verdict.time) <= seconds(max_age):
        raise UnexpectedVerdict(f"the certificate is valid, but dates from {verdict.time.isoformat()}")
    return verdict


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


def _contents(source: bytes | FilePath) -> bytes:
    """Of a file that is too large, just enough for the library to refuse it."""
    if isinstance(source, bytes | bytearray):
        return bytes(source)
    if isinstance(source, str) and "\n" in source:
        raise TypeError("a str is taken as a path; pass a file's contents as bytes")
    with open(source, "rb") as file:
        return file.read(FILE_BYTES_MAX + 1)


def _canonical_genesis(file: bytes) -> bytes:
    text = file.decode(json.detect_encoding(file)).encode()
    genesis, size = create_string_buffer(_library.GENESIS_SIZE), c_size_t()
    if reason := library.credimus_genesis_read(text, len(text), genesis, len(genesis), size):
        raise ValueError(f"this is not a group's genesis.json: {library.credimus_verify_text(reason).decode()}")
    return genesis.raw[: size.value]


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


def _judge(file: bytes, genesis: bytes, roster: bytes | None, policy: _library.Policy) -> _library.Belief:
    belief, fault, scratch = _library.Belief(), c_char_p(), create_string_buffer(len(file))
    answer = library.credimus_judge_belief(
        file, len(file), genesis, len(genesis), roster, len(roster or b""), policy, scratch, len(scratch), belief, fault
    )
    if answer != _library.HOLDS:
        failure, summary = FAILURES[answer]
        raise failure(summary + (fault.value or b"").decode())
    return belief


def _verdict(belief: _library.Belief) -> Verdict:
    verdict = belief.verdict
    status = get_args(Status)[verdict.status]
    outcome = verdict.outcome.decode() if status == "decided" else None
    odds = [math.exp(quanta / QUANTA_PER_NAT) for quanta in belief.log_odds[: belief.hypotheses_count]]
    return Verdict(
        question=bytes(verdict.question).hex(),
        title=verdict.title.decode(),
        subject=belief.subject.decode() or None,
        status=status,
        outcome=outcome,
        probabilities={belief.hypotheses[i].value.decode(): share / sum(odds) for i, share in enumerate(odds)},
        value=Decimal(outcome) if outcome and belief.tolerance else None,
        unit=belief.unit.decode() or None,
        tolerance=Decimal(belief.tolerance.decode()) if belief.tolerance else None,
        is_open=bool(belief.is_open),
        flip_margin=verdict.flip_margin,
        signers=verdict.signers,
        needed=verdict.needed,
        members=verdict.members,
        height=verdict.height,
        time=EPOCH + timedelta(microseconds=verdict.time_us),
    )
