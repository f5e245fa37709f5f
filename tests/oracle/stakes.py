"""Good and tampered certificates of version 9, for claims.py: verdicts with stakes, their topic's present, and lists of
answers, written from docs/clients/formats.md, "Track records". Most bad ones are signed."""

from base64 import b64encode
from collections.abc import Iterator
from typing import Any

import cbor
import readers
import tracks
from dockets import CLASSES, SECONDS, Vector, as_version, hashes, vector, with_rows
from readers import leaf, sha256
from topics import DAY_US, TIME_US, ZEROS, Group, array, lines, search

COUNTS = *tracks.COUNTS, "awaited", "excused", "confirmed", "staked"
TERMS = {
    "checkers": ["east", "north", "west"], "check_one_in": 1, "within_us": 7 * DAY_US, "waiting_max": 0, "needed": 2,
    "stations": [], "period": 0, "offset": 0, "restarts": 0,
}  # fmt: skip
# The verdict is "fraud", with nothing to spare: 4 * (48 + 1 + 1 + 2 + 5 + 1) confirmed, and a credit of 4 * (7 + 1).
RECORD = {
    "track": TERMS, "began": 2, "began_us": TIME_US - DAY_US, "waiting": 6,
    "counts": {
        name: {f"{name}_{count}": value for count, value in zip(COUNTS, values, strict=True)}
        for name, values in zip(CLASSES, [
            [998, 48, 700, 4, 0, 0, 100, 0, 0, 700, 0], [3778, 4, 450, 48, 1, 1, 32, 5, 2, 232, 7], [38, *[0] * 10],
        ], strict=True)
    },
    "trusted": [], "listed": 0,
}  # fmt: skip


def id_of(subject: str) -> bytes:
    return sha256(f"credimus/question/3fraud\n{subject}".encode())[:16]


KEY, ID = sha256(b"fraud"), id_of("a.png")
QUESTION = tracks.QUESTION | {"id": ID, "record": RECORD}
ROWS = [
    f"{id_of(subject).hex()}\t{said}\t{SECONDS}\teast\twest"
    for subject, said in [
        ("b", "2\t-\toutage\t-"), ("a.png", "5\t1\t1\t-"), ("a.png", "5\t1\t0\t1"), ("b", "2\t-\t?\toutage"),
    ]
]  # fmt: skip
SUBJECTS = "b", "a.png", "", "b"
ANSWERS = {
    "kind": 26, "name": "fraud", "since": 2, "number": 1, "previous": 0, "skip": 0, "before": 0, "hash": ZEROS,
    "rows": "".join(f"{row}\n" for row in ROWS[:3]).encode(),
}  # fmt: skip
PRESENT = {"word": "track", "record": RECORD | {"listed": len(ROWS)}, "hash": hashes(ROWS)[-1]}
TOPIC = {
    "kind": 23, "name": "fraud", "terms": [*tracks.TOPIC[:5], array(TERMS, {})], "height": 1, "list": ZEROS, "count": 0,
    "cases": {"word_of_cases": "cases", "timing": [0, 0], "since": 2, "sealed": 6, "pending": 0, "lapsed": 0},
    "present": PRESENT,
}  # fmt: skip
Changes = dict[str, Any]


def group_of(question: Changes, topic: Changes, answers: Changes, rules: int = 14) -> Group:
    record = cbor.encode(array(ANSWERS, answers))
    group = Group({}, logged=array(QUESTION, question), first_leaf=leaf(record), epoch=1, rules=rules)
    group.topics = [(sha256(topic.get("name", "fraud").encode()), cbor.encode(array(TOPIC, topic)))]
    return group


def answer_lines(group: Group, changes: Changes) -> str:
    proof = lines("answers-proof", *readers.path(0, group.log()))
    return lines("answers", cbor.encode(array(ANSWERS, changes))) + "answers-index 0\n" + proof


def logged(topic: Changes | None = None, answers: Changes | None = None, rules: int = 14, **changes: object) -> str:
    group = group_of(changes, topic or {}, answers or {}, rules)
    present = group.topic_lines("fraud") + ("" if answers is None else answer_lines(group, answers))
    return as_version(9, group.of_logged(present))


def ended(name: str) -> str:
    """With the only topic as the neighbour."""
    group = group_of({}, {"name": name}, {})
    path, [(key, value)] = search("absent-branch", group.topics, KEY)
    return as_version(9, group.of_logged(path + lines("neighbour-key", key) + lines("neighbour-value", sha256(value))))


def verdicts() -> Iterator[Vector]:
    lone = {"checkers": ["east"], "needed": 1}
    for changes in [
        {}, {"waiting_max": 7}, {"checkers": [], "needed": 0}, {"period": 3600, "offset": 3599}, {"restarts": 1},
        lone | {"trusted": ["east", "south"]}, {"mule_credit": -1, "mule_staked": 1}, {"record": tracks.RECORD},
        {"odds": 6, "mule_answered": 0, **tracks.UNDECIDED},
    ]:  # fmt: skip
        yield vector(f"stakes with {changes}", logged(**changes), "holds") | {"present": [False, None]}
    for changes in [
        {"fraud_confirmed": 231}, {"fraud_excused": 3}, {"fraud_credit": 31}, {"fraud_staked": 8}, {"waiting_max": 6},
        {"fraud_awaited": 6, "waiting": 7}, {"fraud_credit": 19, "fraud_staked": 3, "fraud_awaited": 3, "waiting": 4},
        {"legit_answered": 997}, {"fraud_overdue": 0, "fraud_forfeited": 0, "waiting": 5, "mule_answered": 19},
        lone, lone | {"trusted": ["west"]}, {"needed": 1, "trusted": ["east", "north"]}, {"trusted": ["b", "a"]},
        {"waiting": 7}, {"mule_credit": -1}, {"fraud_staked": 4}, {"needed": 4}, {"check_one_in": 2}, {"offset": 1},
        {"stations": ["east"]}, {"checkers": ["east", "east"]}, lone | {"trusted": ["east"], "waiting_max": 9},
        {"listed": ...}, {"legit_staked": ...}, {"odds": 7, **tracks.UNDECIDED},
    ]:  # fmt: skip
        yield vector(f"signed stakes with {changes}", logged(**changes))
    signed = b64encode(cbor.encode(array(QUESTION, {}))).decode()
    for changes in {"fraud_confirmed": 233}, {"fraud_excused": 0}, {"checkers": ["east", "south"]}, {"listed": 4}:
        other = b64encode(cbor.encode(array(QUESTION, changes))).decode()
        yield vector(f"stakes changed to {changes}", logged().replace(signed, other))


def presents() -> Iterator[Vector]:
    bare, old = group_of({}, {}, {}).of_logged(), group_of({"record": tracks.RECORD}, {}, {}).of_logged()
    yield vector("a verdict without its present", as_version(9, bare))
    yield vector("a verdict of rules 14 as version 8", as_version(8, old))
    yield vector("stakes under rules 13", as_version(8, group_of({}, {}, {}, 13).of_logged()))
    yield vector("a present under rules 13", logged(rules=13))
    yield vector("an ended topic", ended("other"), "holds") | {"present": [True, None]}
    yield vector("a topic that is said to have ended", ended("fraud"))
    yield vector("a later topic", logged({"since": 8}), "holds") | {"present": [True, None]}
    yield vector("an answer from a later topic", logged({"since": 8}, {"since": 8}))
    for changes in {"present": ...}, {"word": "other"}, {"waiting": 0}, {"mule": ...}, {"record": tracks.RECORD}:
        yield vector(f"a present with {changes}", logged(changes))
    yield vector("a corrected answer", logged(answers={}), "holds") | {"present": [False, "legit"]}
    for changes in {"name": "other"}, {"since": 1}, {"rows": f"{ROWS[0]}\n".encode()}, {"rows": ROWS[1].encode()}:
        yield vector(f"an answer with {changes}", logged(answers=changes))
    for columns in "4\t1\t1\t-", "5\t1\t3\t-", "5\t1\t-\t0", "5\t1\t1\t1", "5\t?\t1\t-", "5\t1\t01\t-":
        row = f"{ID.hex()}\t{columns}\t0\teast\n"
        yield vector(f"a signed answer {columns!r}", logged(answers={"rows": row.encode()}))
    yield vector("an answer elsewhere in the log", logged(answers={}).replace("answers-index 0", "answers-index 1"))
    before = hashes(tracks.ROWS)[-2]
    yield vector("a table with its present", with_rows(logged(before=before), tracks.ROWS), "holds")
    yield vector("a table with an answer", with_rows(logged(answers={}, before=before), tracks.ROWS))


def listed(after: int, until: int, *, has_record: bool = False) -> str:
    group = group_of({}, {}, {})
    tail = f"after {after}\n" + lines("after-hash", hashes(ROWS)[after])
    tail += "".join(f"answer {SUBJECTS[i]}\t{ROWS[i]}\n" for i in range(after, until))
    return as_version(9, group.file(group.topic_lines("fraud") + answer_lines(group, {}) * has_record, tail))


def lists() -> Iterator[Vector]:
    for after, until in (0, 4), (3, 4), (4, 4), (0, 0), (0, 3), (1, 2), (2, 2):
        file = listed(after, until, has_record=0 < until < len(ROWS))
        yield vector(f"the answers from {after} to {until}", file, "holds") | {"listed": until - after}
    whole = listed(0, 4)
    yield vector("answers that end early", listed(0, 3))
    yield vector("answers beyond their record", listed(0, 4, has_record=True))
    yield vector("an answer left out", whole.replace(f"answer \t{ROWS[2]}\n", ""))
    yield vector("a changed answer", whole.replace("5\t1\t0\t1", "5\t1\t2\t1"))
    yield vector("a changed checker", whole.replace("east\twest", "east\tnorth", 1))
    yield vector("an answer with another subject", whole.replace("answer a.png", "answer b"))
    yield vector("answers with another number", listed(3, 4).replace("after 3", "after 2"))


def vectors() -> list[Vector]:
    return [*verdicts(), *presents(), *lists()]
