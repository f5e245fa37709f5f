"""A checker can take back neither a draw nor its answers. So both are safe to repeat, and nothing doubtful is sent."""

import operator
from collections import Counter
from collections.abc import Mapping
from contextlib import suppress
from typing import Any

from ._arrays import is_missing
from ._check_answers import GroupCheck, GroupChecks
from ._connection import Connection, decode
from ._errors import Pending, Refused
from ._guesses import answers_of
from ._labels import hypotheses_of, is_a, listed, some, text_of
from ._waiting import NotYet, await_answer


def draw(connection: Connection, path: str, size: int | None, timeout: float) -> GroupCheck:
    """For `Member.draw_spot_check`. `path` is that of the jury's checks."""
    before = _history(connection, path)
    number = before.ended + 1
    if before.open is None:
        if size is None:
            raise ValueError("no spot check is open; give the size of the sample to open one")
        try:
            connection.fetch(path, {"ack": "committed"}, {"size": operator.index(size)})
        except Refused as refusal:  # The connection may have repeated a request that had arrived.
            if refusal.error not in ("CONFLICT", "STALE") or _history(connection, path).open != number:
                raise
    check = _await_stage(connection, f"{path}/{number}", timeout, "answering", "certifying", "final")
    if check.checker != decode(connection.fetch("/v1/status", {}), dict[str, Any]).get("name"):
        detail = f"spot check {number} is open, and only {check.checker} can answer it"
        raise Refused({"error": "CONFLICT", "detail": detail})
    if size not in (None, check.size):
        raise ValueError(f"spot check {number} is open with a sample of {check.size}; leave out the size to resume it")
    return check


def answer(
    connection: Connection, path: str, check: GroupCheck, truth: object, timeout: float, doubt: bool
) -> GroupCheck:
    """For `Member.answer_spot_check`."""
    labels = [None if is_missing(it) or it == "" else it for it in _in_order(truth, check.subjects)]
    places = answers_of(labels, hypotheses_of(check.hypotheses), "truth")
    if max(places) < 0:
        raise ValueError("truth has only blanks, and answers can't be changed; nothing was sent")
    body = {"seed": check.seed, "answers": [check.hypotheses[it] if it >= 0 else None for it in places]}
    query = {"ack": "committed", "doubt": "true" if doubt else None}

    def send(patient: Connection) -> None:
        with suppress(Pending):
            patient.fetch(f"{path}/{check.number}/answers", query, body)
            return
        raise NotYet("the group has not taken the answers yet")

    await_answer(connection, timeout, send)
    return _await_stage(connection, f"{path}/{check.number}", timeout, "final")


def _in_order(truth: Any, subjects: list[str]) -> list[Any]:
    """A Series always goes by its index, since whole numbers can be subjects."""
    if not isinstance(truth, Mapping) and not is_a(truth, "pandas", "Series"):
        if len(labels := listed(truth, "truth")) != len(subjects):
            raise ValueError(f"truth has {len(labels)} answers, but the sample has {len(subjects)} cases")
        return labels
    pairs = [(text_of(subject), label) for subject, label in truth.items()]
    counts, known = Counter(subject for subject, _ in pairs), dict(pairs)
    if missing := [it for it in subjects if it not in known]:
        raise ValueError(f"truth lacks {some(missing)}; give None for a case that you can't tell")
    if repeated := [it for it, drawn in Counter(subjects).items() if drawn > 1 or counts[it] > 1]:
        raise ValueError(f"several cases are named {some(repeated)}; give a list in the order of the sample")
    return [known[it] for it in subjects]


def _history(connection: Connection, path: str) -> GroupChecks:
    return decode(connection.fetch(path, {"limit": 1}), GroupChecks)


def abandon(connection: Connection, path: str, number: int) -> GroupCheck:
    """For `Member.abandon_spot_check`."""
    connection.fetch(f"{path}/{operator.index(number)}/abandon", {"ack": "committed"}, {})
    return decode(connection.fetch(f"{path}/{number}", {}), GroupCheck)


def _await_stage(connection: Connection, path: str, timeout: float, *stages: str) -> GroupCheck:
    def look(patient: Connection) -> GroupCheck:
        check = decode(patient.fetch(path, {}), GroupCheck)
        if check.stage == "lapsed":
            raise Refused({"error": "EXPIRED", "detail": f"spot check {check.number} has lapsed"})
        if check.stage not in stages:
            raise NotYet(f"spot check {check.number} waits for {', '.join(check.waits_for)}")
        return decode(patient.fetch(path, {"sample": "true"}), GroupCheck)

    return await_answer(connection, timeout, look)
