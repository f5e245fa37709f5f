"""Good and tampered certificates of version 8, for claims.py: questions with a track record and their tables, written
from docs/clients/formats.md, "Track records". Most bad ones are signed, so that only the record's test refuses them."""

from base64 import b64encode
from collections.abc import Iterator
from typing import Any

import cbor
import dockets
from dockets import CLASSES, SECONDS, Vector, as_version, hashes, vector, with_later, with_rows
from readers import sha256
from topics import DAY_US, TIME_US, ZEROS, Group, array

COUNTS = "answered", "wrong", "right", "mistaken", "overdue", "forfeited", "credit"
# The verdict is "fraud". With its two unconfirmed verdicts, "legit" is exactly at the bound: 50 in 1,000.
RECORD = {
    "track": {"checker": "east", "check_one_in": 1, "within_us": 7 * DAY_US, "waiting_max": 10},
    "began": 2, "began_us": TIME_US - DAY_US, "waiting": 9,
    "counts": {
        name: {f"{name}_{count}": value for count, value in zip(COUNTS, values, strict=True)}
        for name, values in zip(
            CLASSES, [[998, 48, 700, 4, 0, 0, 100], [3778, 4, 450, 48, 1, 1, 50], [38, 0, 0, 0, 0, 0, 0]], strict=True
        )
    },
}  # fmt: skip
QUESTION = {name: field for name, field in dockets.CASE.items() if name != "later"}
QUESTION |= {"mode": 6, "odds": 0, "record": RECORD, "later": ...}
UNDECIDED = {"status": 2, "top": 0}
REASONS = ["-", "no_quorum", "weak_evidence", "over_bound", "too_many_waiting", "low_credit"]
ROWS = [
    f"{columns}\t4\t4\t20\t{SECONDS}"
    for columns in [
        "=1\t-\tlow_credit",
        "b\t0\t-",
        f"{'x' * 400}\t-\ttoo_many_waiting",
        "d\t-\tno_quorum",
        "a.png\t1\t-",
    ]
]
TOPIC = [CLASSES, 6, DAY_US, 1, array(QUESTION, {})[20], array(RECORD["track"], {})]


def logged(**changes: object) -> str:
    return as_version(8, Group({}, logged=array(QUESTION, changes)).of_logged())


def in_state(terms: list[Any] = TOPIC, **changes: object) -> str:
    group, record = Group({}), array(QUESTION, {"kind": 14} | changes)
    group.subjects = [(record[1] + bytes(16), cbor.encode(record))]
    group.topics = [(sha256(b"fraud"), cbor.encode([23, "fraud", terms, 1, ZEROS, 0]))]
    return as_version(8, group.of_subject("a.png", "fraud"))


def table(rows: list[str], after: int = 0, **changes: object) -> str:
    return with_rows(logged(**{"before": hashes(rows)[-2]} | changes), rows, after)


def question(about: str, file: str, reason: str | None = None, **changes: object) -> Vector:
    return vector(about, file, "holds") | {"reason": reason, "counts": array(RECORD["counts"], changes)}


def questions() -> Iterator[Vector]:
    for changes in [{}, {"later": "x"}, {"check_one_in": 10}, {"fraud_wrong": 400, "legit_mistaken": 400}]:
        yield question(f"a verdict with {changes}", logged(**changes), **changes)
    for number, reason in enumerate(REASONS[1:], 1):
        changes = {"legit_credit": 0, "legit_answered": 748}
        yield question(f"no verdict for {reason}", logged(odds=number, **UNDECIDED, **changes), reason, **changes)
    is_open = dockets.OPEN | {"top": 0, "docket": ..., "record": ...}
    yield vector("an open question", in_state(**is_open), "holds")
    yield vector("an open question with a reason", in_state(**is_open | {"odds": 1}))
    yield vector("an open question in a topic without a checker", in_state(TOPIC[:5], **is_open))
    yield vector(
        "an open question in a topic that waits for nothing", in_state([*TOPIC[:5], ["a", 1, 10**6, 0]], **is_open)
    )
    yield vector("a verdict in the state", in_state())
    yield vector("a verdict in the state without a record", in_state(docket=..., record=...))


def against_the_record() -> Iterator[Vector]:
    for changes in [
        {"legit_answered": 997}, {"legit_wrong": 49, "fraud_mistaken": 49}, {"fraud_overdue": 2},
        {"fraud_forfeited": 2}, {"mule_forfeited": 1}, {"mule_answered": 37}, {"legit_overdue": 1}, {"one_in": 21},
        {"fraud_credit": 49}, {"waiting": 10}, {"waiting_max": 9}, {"top": 2},
    ]:  # fmt: skip
        yield vector(f"a signed verdict against its record, with {changes}", logged(**changes))
    yield vector("a table that ends with such a verdict", table(ROWS, fraud_credit=49))


def malformed() -> Iterator[Vector]:
    for changes in [
        {"record": ...}, {"record": None}, {"record": ..., "docket": ...}, {"record": ..., "odds": 2, **UNDECIDED},
        {"odds": 1}, UNDECIDED, {"odds": 7, **UNDECIDED}, {"odds": 2, "status": 2}, {"by_class": 1}, {"mode": 0},
        {"checker": ""}, {"checker": "a b"}, {"check_one_in": 0}, {"check_one_in": 10**6 + 1}, {"within_us": 10**6 - 1},
        {"within_us": 3660 * DAY_US + 1}, {"waiting_max": 10**8 + 1}, {"began": 0}, {"began": 8},
        {"began_us": TIME_US + 10**6}, {"waiting": 0}, {"mule": ...}, {"mule_credit": ...}, {"fraud_credit": 101},
        {"fraud_mistaken": 47}, {"legit_right": 951}, {"mule_answered": 2**53}, {"mule_right": -1},
    ]:  # fmt: skip
        yield vector(f"a signed question with {changes}", logged(**changes))


def changed_counts() -> Iterator[Vector]:
    """Each change makes the record look better, and leaves it possible."""
    signed = b64encode(cbor.encode(array(QUESTION, {}))).decode()
    for changes in [
        {"legit_answered": 999}, {"fraud_right": 451}, {"fraud_overdue": 0}, {"fraud_forfeited": 0}, {"waiting": 8},
        {"legit_wrong": 0, "fraud_mistaken": 0}, {"fraud_credit": 100}, {"checker": "west"}, {"began": 1},
    ]:  # fmt: skip
        other = b64encode(cbor.encode(array(QUESTION, changes))).decode()
        yield vector(f"a record changed to {changes}", logged().replace(signed, other))


def tables() -> Iterator[Vector]:
    group = Group({}, logged=array(QUESTION, {"before": hashes(ROWS)[-2]}))
    group.topics = [(sha256(b"fraud"), cbor.encode([23, "fraud", TOPIC, 1, ZEROS, 0, ["cases", [0, 0], 2, 6, 3, 0]]))]
    counted = with_later(as_version(8, group.of_logged()), group.topic_lines("fraud").encode())
    undecided = [*ROWS[:-1], ROWS[-1].replace("1\t-", "-\tover_bound")]
    for about, file, rows in [
        ("a table of questions", table(ROWS), ROWS), ("an empty table of questions", table(ROWS, 5), []),
        ("a counted table of questions", with_rows(counted, ROWS, 3), ROWS[3:]),
        ("a table of questions that ends undecided", table(undecided, odds=3, **UNDECIDED), undecided),
    ]:  # fmt: skip
        columns = [row.split("\t") for row in rows]
        read = [[it[0], None, it[2]] if it[1] == "-" else [it[0], CLASSES[int(it[1])], None] for it in columns]
        yield question(about, file) | {"rows": read}
    yield vector("a changed reason", table(ROWS).replace("low_credit", "over_bound"))
    for columns in "0\t20", "-\t0", "0\tlow_credit", "-\t-", "-\tunknown", "-\t", "3\t-":
        yield vector(f"a question's signed row with {columns!r}", table([f"a\t{columns}\t4\t4\t20\t0", *ROWS[1:]]))
    yield vector("a question's row in a jury's table", dockets.table([ROWS[1], *dockets.ROWS[1:]]))


def versions() -> Iterator[Vector]:
    for name, file in {"a question": logged(), "a table of questions": table(ROWS)}.items():
        yield from (vector(f"{name} as version {version}", as_version(version, file)) for version in range(1, 8))
        yield vector(f"{name} as version 10", as_version(10, file), "not checked")


def vectors() -> list[Vector]:
    return [
        one for kind in (questions, against_the_record, malformed, changed_counts, tables, versions) for one in kind()
    ]
