"""A topic of questions as its stations and its checkers use it: reports and answers."""

import math
from collections.abc import Mapping
from functools import partial
from typing import Any

from msgspec import Struct

from ._answers import Ack
from ._arrays import is_missing
from ._casting import PORTION, Cast, check_text, persist, send_once
from ._combine import subjects_of
from ._connection import Connection, Fields, decode
from ._errors import BadAnswer
from ._labels import Labelled, Names, check_same_cases, index_of, labelled, listed, some
from ._topics import Topic

SPREAD_NATS = 50  # A member refuses log-likelihoods that are further apart, and counts far less.


class RefusedAnswer(Struct, frozen=True):
    """An answer that changed nothing. `error` is a stable name, such as "NOT_SEALED"."""

    subject: str
    error: str
    detail: str


class Answered(Struct, frozen=True):
    """What became of a checker's answers.

    Attributes:
        repeated: The group had these already.
        not_due: The group did not await these, and ignores them.
        calls: How many of the accepted ones test a call of the group's. If nearly all of them have `contradicted` it,
            the sensors have failed, or the truths have slipped by a row.
    """

    accepted: int
    repeated: int
    not_due: int
    calls: int
    contradicted: int
    refused: tuple[RefusedAnswer, ...]


def _names_of(subjects: object) -> list[str]:
    names = subjects_of(subjects)
    for case, name in enumerate(names):
        check_text(case, name)
    return names


def _check_kind(topic: Topic) -> None:
    if topic.kind != "question":
        raise ValueError(f"{topic.topic} is a {topic.kind}, not a topic of questions")


def _by_name(hypotheses: Names, row: object, place: str) -> list[Any]:
    if not hypotheses.apply_to(entries := labelled(row, place)):
        raise ValueError(f"{place} needs the names {some(hypotheses.texts)}; pass mappings, or hypotheses=")
    return hypotheses.arrange(entries, place)


def _report(names: list[str], row: list[Any], place: str) -> dict[str, float]:
    values = [math.nan if it is None else float(it) for it in row]
    if any(map(math.isnan, values)) or not math.isfinite(most := max(values)):
        raise ValueError(f"{place} has NaN, or no largest value that is finite")
    return {name: round(max(it - most, -SPREAD_NATS), 9) for name, it in zip(names, values, strict=True)}


def report_all(
    connection: Connection, topic: Topic, subjects: object, loglik: object, order: object, ack: Ack, keep_earlier: bool
) -> Cast:
    """For `Member.tell_questions`."""
    _check_kind(topic)
    names, hypotheses = _names_of(subjects), Names(topic.hypotheses)
    if isinstance(loglik, Mapping):
        raise TypeError("loglik is a mapping; expected a row for each subject")
    rows = labelled(loglik, "loglik").entries
    check_same_cases(("loglik", len(rows), index_of(loglik)), ("subjects", len(names), index_of(subjects)))
    columns = None if order is None else Names(listed(order, "hypotheses"))
    if columns is not None:
        hypotheses.arrange(Labelled(list(columns.texts), list(columns.texts)), "hypotheses")  # Each is there once.
    spelt = [hypotheses.texts[i] for i in hypotheses.places((columns or hypotheses).texts, "hypotheses")]
    arrange = partial(_by_name, hypotheses) if columns is None else columns.arrange
    reports = [_report(spelt, arrange(row, place := f"loglik[{i}]"), place) for i, row in enumerate(rows)]
    items: list[Fields] = [
        {"topic": topic.topic, "subject": name, "loglik": it} for name, it in zip(names, reports, strict=True)
    ]
    return send_once(connection, lambda: iter(items), ack, keep_earlier)


def answer_all(connection: Connection, topic: Topic, truths: object, correct: bool, ack: Ack) -> Answered:
    """For `Member.answer`. A truth that is no hypothesis goes as it is, and the member names it."""
    _check_kind(topic)
    given, hypotheses = labelled(truths, "truths"), Names(topic.hypotheses)
    if given.labels is None or given.are_default:
        raise TypeError("truths needs its subjects; pass a mapping, or a Series that has them as its index")

    def spelt(truth: object) -> str | None:
        if is_missing(truth):
            return None
        return str(truth) if (place := hypotheses.find(truth)) is None else hypotheses.texts[place]

    rows = [
        {"subject": it, "truth": spelt(truth)} for it, truth in zip(_names_of(given.labels), given.entries, strict=True)
    ]
    parts = []
    for portion in (rows[at : at + PORTION] for at in range(0, len(rows), PORTION)):
        body = {"answers": portion, "correct": correct}
        parts.append(
            part := decode(persist(connection, f"/v1/topics/{topic.topic}/answers", {"ack": ack}, body), Answered)
        )
        if part.accepted + part.repeated + part.not_due + len(part.refused) != len(portion):
            raise BadAnswer(f"the answer does not account for {len(portion)} rows")
    counts = {name: sum(getattr(part, name) for part in parts) for name in Answered.__struct_fields__[:-1]}
    return Answered(**counts, refused=tuple(row for part in parts for row in part.refused))
