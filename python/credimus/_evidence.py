"""A piece of evidence, and its form in the JSON API."""

from collections.abc import Callable, Iterable
from dataclasses import KW_ONLY, dataclass
from datetime import datetime, timezone
from typing import Literal

from ._amounts import Amount, Duration, exact, nats, seconds
from ._labels import for_each_hypothesis

Reach = Literal["itself", "and-below", "only-below"]


@dataclass(frozen=True)
class Evidence:
    """One observation for `Member.tell_many`; `Member.tell` explains the fields."""

    question: str
    observation: str
    _: KW_ONLY
    probability: Amount | None = None
    llr: Amount | None = None
    loglik: Iterable[Amount] | None = None
    value: Amount | None = None
    unit: str | None = None
    content: str | bytes | None = None
    observed_at: datetime | None = None
    topic: str | None = None
    reach: Reach | None = None
    lasts: Duration | None = None
    round: bool = False


def target_fields(question: str, topic: str | None) -> dict[str, object]:
    """What a report is about: a question's id or, in a topic, a subject."""
    return {"question": question} if topic is None else {"topic": topic, "subject": question}


def evidence_fields(evidence: Evidence, hypotheses: Callable[[str, bool], Iterable[str]]) -> dict[str, object]:
    """The object for POST /v1/evidence, with None for what is left out."""
    about, row = (evidence.topic or evidence.question, evidence.topic is not None), evidence.loglik
    loglik = None if row is None else list(map(nats, for_each_hypothesis(row, "loglik", lambda: hypotheses(*about))))
    return {
        **target_fields(evidence.question, evidence.topic),
        "observation": evidence.observation,
        "probability": exact(evidence.probability),
        "llr": nats(evidence.llr),
        "loglik": loglik,
        "value": exact(evidence.value),
        "unit": evidence.unit,
        # msgspec writes bytes as base64.
        "content" if isinstance(evidence.content, str) else "content_base64": evidence.content,
        "observed_at": None if evidence.observed_at is None else in_utc(evidence.observed_at),
        "reach": evidence.reach,
        "for": None if evidence.lasts is None else exact(seconds(evidence.lasts)),
        "round": evidence.round or None,
    }


def in_utc(time: datetime, place: str = "observed_at") -> str:
    """As the API takes a time."""
    if time.utcoffset() is None:
        raise ValueError(f"{place} needs a time zone, as in datetime.now(timezone.utc)")
    return f"{time.astimezone(timezone.utc):%Y-%m-%dT%H:%M:%S.%fZ}"
