"""The shapes and ranges of the records in a certificate, as docs/clients/formats.md has them under "Records".

A shape is a range of integers, a value, a tuple of alternatives, a list of shapes, or a function that judges."""

import functools
import re
from collections.abc import Callable
from typing import Any

import cbor
import ed25519
from readers import Refused, demand

Judge = Callable[[Any], Any]


def fits(value: object, shape: object) -> bool:
    if isinstance(shape, range):
        return isinstance(value, int) and value in shape
    if isinstance(shape, tuple):
        return any(fits(value, one) for one in shape)
    if isinstance(shape, list):
        return isinstance(value, list) and len(value) == len(shape) and all(map(fits, value, shape))
    return bool(shape(value)) if callable(shape) else value == shape


def text(size_max: int, pattern: str = "[^\0-\x1f\x7f-\x9f]+") -> Judge:
    return lambda value: isinstance(value, str) and len(value.encode()) <= size_max and re.fullmatch(pattern, value)


def bstr(size: int | None = None) -> Judge:
    return lambda value: isinstance(value, bytes) and size in (None, len(value))


def many(shape: object, most: int = 256) -> Judge:
    return lambda value: isinstance(value, list) and len(value) <= most and all(fits(one, shape) for one in value)


def names(bytes_max: int) -> Judge:
    return lambda value: (
        fits(value, many(NAME))
        and value == sorted(set(value), key=str.encode)
        and sum(len(cbor.encode(name)) for name in value) <= bytes_max
    )


def with_later(shapes: list[object]) -> Judge:
    def judge(value: list[Any]) -> bool:
        return fits(value[: len(shapes)], shapes) and sum(len(cbor.encode(it)) for it in value[len(shapes) :]) <= 6144

    return judge


def threshold(value: list[int]) -> bool:
    return fits(value, [UINT, range(1, 1001)]) and 2 * value[1] < 3 * value[0] <= 3 * value[1]


def ascending_places(places: list[int]) -> bool:
    return places == sorted(set(places) & set(range(256)))


def is_key(value: bytes) -> bool:
    return fits(value, HASH) and has_prime_order(value)


@functools.cache
def has_prime_order(key: bytes) -> bool:
    """Or is such a point plus the one of order two."""
    point = ed25519.decompress(key)
    twice = point and ed25519.add(point, point)
    return twice and [ed25519.equal(ed25519.multiply(n, twice), ed25519.NEUTRAL) for n in (1, ed25519.L)] == [0, 1]


UINT, POSITIVE, INT = range(2**64), range(1, 2**64), range(-(2**63), 2**63)
FLAG, COUNT, SHARE, REASON = range(2), range(257), range(65537), range(16)
AMOUNT, VALUE = range(1, 50_000 * 10**9 + 1), range(1 - 2**53, 2**53)
HASH, SUBJECT, HYPOTHESES = bstr(32), text(400), many(text(128), 64)
NAME, TOPIC_NAME = text(64, r"[^\s\0-\x1f\x7f-\x9f+]+"), text(32, "[a-z][a-z0-9-]*")
MEASURE = [(text(32), None), range(16)]

PRIOR = many(range(-AMOUNT[-1], AMOUNT[-1] + 1))
TERMS_9 = [PRIOR, AMOUNT, range(1001), AMOUNT, COUNT, COUNT, COUNT, UINT, UINT]
TERMS = (TERMS_9, [*TERMS_9, (1, lambda it: fits(it, [range(1, 10**6 + 1), UINT]) and it[1] <= it[0])])
ONE_IN, ODDS = range(2, 10**6 + 1), range(2**32)
CALIBRATED = [many(0), 0, 0, 0, 0, 0, 0, UINT, 0, ONE_IN, FLAG]
TRACKED, WITHIN, U53 = [*CALIBRATED[:10], 0], range(10**6, 3660 * 86400 * 10**6 + 1), range(2**53)
PLAIN_TERMS = [NAME, range(1, 10**6 + 1), WITHIN, range(1, 10**8 + 1)]
FULL_TERMS = [
    names(768), range(1, 10**6 + 1), WITHIN, range(10**8 + 1), COUNT, names(4096), range(366 * 86400 + 1), UINT,
    range(2**32),
]  # fmt: skip
TRACK_TERMS = (PLAIN_TERMS, lambda it: fits(it, FULL_TERMS) and are_full_terms(it))
RECORD_13 = [PLAIN_TERMS, POSITIVE, UINT, range(10**8 + 1), many([*[U53] * 6, range(101)])]
RECORD_14 = [TRACK_TERMS, POSITIVE, UINT, UINT, many([*[U53] * 6, VALUE, *[U53] * 4]), names(768), U53]
REASONS = ["-", "no_quorum", "weak_evidence", "over_bound", "too_many_waiting", "low_credit", "unseen_rival"]
TOPIC_TERMS = (
    [many(text(128), 16), 6, UINT, range(4), TRACKED, TRACK_TERMS],
    [HYPOTHESES, 0, UINT, range(4), CALIBRATED, [0, []]],
    [HYPOTHESES, 1, UINT, range(4), TERMS],
    [HYPOTHESES, 0, UINT, range(4), TERMS, [FLAG, many([NAME, range(50 * 10**9 + 1)])]],
    [[], 2, UINT, range(4), TERMS, [*MEASURE, range(1, 366 * 86400 + 1), range(10**6 + 1)]],
)
CASES_FIELD = ["cases", [UINT, FLAG], POSITIVE, *[range(2**63)] * 3]
LIST_FIELD = ["list", [(COUNT, None), FLAG, range(10**6 + 1)], range(1, 257)]

INTERVAL, NUMBER = [COUNT, INT, INT], [*MEASURE, range(1, 2**63), VALUE, VALUE]
BELIEF_19 = [
    UINT, bstr(16), text(512), HYPOTHESES, range(3), range(3), UINT, many(range(-(2**63), 1)), COUNT, UINT, COUNT,
    FLAG, INTERVAL, INTERVAL, threshold, UINT, HASH, (range(-1, 64), None), (text(64), None),
]  # fmt: skip
ABOUT = [(SUBJECT, None), ([POSITIVE, FLAG, UINT, UINT], None), (NUMBER, [*NUMBER, POSITIVE], None)]
PROMISE = [range(1, 257), INT, UINT, many(INT), many((range(1 - 2**63, 2**63), None))]
TRIMMED = [
    *BELIEF_19[:4], (4, 5), *BELIEF_19[5:18], None, [(SUBJECT, None), None, None],
    [PRIOR, 0, 0, AMOUNT, 0, 0, COUNT, 0, UINT], COUNT, None, 0,
]  # fmt: skip
CASE = [*BELIEF_19[:4], 0, *BELIEF_19[5:10], 0, *BELIEF_19[11:], ABOUT, CALIBRATED, 0, TOPIC_NAME, FLAG, ODDS, COUNT]
QUESTION = [*CASE[:3], many(text(128), 16), 6, *CASE[5:20], TRACKED, *CASE[21:24], range(len(REASONS)), COUNT]
BELIEF = (
    BELIEF_19,
    [*BELIEF_19, ABOUT],
    with_later([*BELIEF_19, ABOUT, TERMS, COUNT, (TOPIC_NAME, None), FLAG]),
    lambda it: with_later(TRIMMED)(it) and fits(it[24:25], [PROMISE]) and keeps_its_promise(it),
    lambda it: with_later(CASE)(it) and has_its_counts(it) and (it[5] == 1) == (it[24] >= it[20][9]),
    lambda it: with_later(QUESTION)(it) and has_its_counts(it) and has_its_reason(it),
)
STATE_7 = [13, UINT, HASH, UINT, HASH, HASH, HASH]
SKILLS = many([UINT, range(-64 * 4096, 4097), COUNT, FLAG])
CALIBRATION = [18, text(64), range(2, 65), UINT, UINT, UINT, UINT, [FLAG, FLAG], (INT, None), SKILLS, HASH, UINT]
ROSTER = [20, POSITIVE, POSITIVE, threshold, range(4, 257), many([COUNT, NAME, is_key])]

U63, SECONDS, RATE = range(2**63), range(2**64 // 10**6 + 1), range(10**6 + 1)
CHECKS_FIELD = ["checks", [many(NAME, 16), POSITIVE], [*[U63] * 6, range(5), RATE, SECONDS]]
LINK = {"topic": TOPIC_NAME, "jury": U63, "number": U63[1:], "previous": U63, "skip": U63}
FINAL_CHECK = {
    "kind": 25, **LINK, "classes": HYPOTHESES, "one_in": range(2, 2001), "by_class": FLAG, "size": range(4001),
    "after": U63, "after_hash": HASH, "until": UINT, "until_hash": HASH, "leaf": U63, "skipped": U63, "left_out": U63,
    "members": many([COUNT, NAME, U63, FLAG, range(3), HASH]), "checker": COUNT, "nonce": HASH, "block": HASH,
    "opened_us": UINT, "ended_us": UINT, "stage": 5, "answers": bstr(),
    "summary": [HASH, *[UINT] * 4, ONE_IN, *[UINT] * 3, RATE, RATE, range(2, 5), many(ODDS, 768)],
}  # fmt: skip

SHAPES = {
    12: BELIEF,
    13: (STATE_7, with_later([*STATE_7, HASH, HASH, UINT])),
    14: BELIEF,
    15: (
        [15, COUNT, NAME, HASH, SHARE, range(4), SHARE, SHARE, REASON, REASON],
        [15, COUNT, None, bytes(32), 0, 0, SHARE, 0, 0, REASON],
    ),
    16: [16, UINT, POSITIVE, FLAG, ([POSITIVE, POSITIVE, HASH], None)],
    18: (CALIBRATION, [*CALIBRATION, range(2, 2**32)]),
    20: (ROSTER, [*ROSTER, range(2, 2**32)]),
    21: [21, [UINT, range(3, 2**64), HASH, UINT, UINT, UINT], many([COUNT, bstr(64)]), many(HASH), bstr(), bstr()],
    23: with_later([23, TOPIC_NAME, TOPIC_TERMS, UINT, HASH, UINT]),
    24: [24, *LINK.values(), U63, HASH, U63, U63, POSITIVE, bstr()],
    25: [*FINAL_CHECK.values()],
    26: [26, *LINK.values(), U63, HASH, bstr()],
}


def keeps_its_promise(belief: list[Any]) -> bool:
    (members, lead, rival, textbook, totals), count, decide_at = belief[24], len(belief[3]), belief[20][3]
    return all([
        sum(it is not None for it in totals) <= members <= len(totals),
        rival < count and rival != belief[6],
        len(textbook) == count and max(textbook, default=None) == 0,
        belief[5] != 1 or lead >= decide_at,
    ])  # fmt: skip


def are_full_terms(terms: list[Any]) -> bool:
    checkers, check_one_in, _, waiting_max, needed, stations, period, offset, restarts = terms
    is_lone = len(checkers) == needed == 1
    return all([
        needed <= (len(checkers) or 256) and (is_lone or check_one_in == 1) and offset < max(period, 1),
        not is_lone or not waiting_max or stations or period or restarts,
    ])  # fmt: skip


def is_case(belief: list[Any]) -> bool:
    return fits(belief[20:21], [CALIBRATED])


def has_its_reason(question: list[Any]) -> bool:
    status, top = question[5:7]
    return (status == 2) == (question[24] > 0) and (status == 1 or top == 0)


def has_its_counts(case: list[Any]) -> bool:
    (contributors, items), standing, (odds, members) = case[8:10], case[19][1], case[24:26]
    return all([
        standing and (items > 0 if standing[1] else odds == members == 0),
        contributors <= items <= members and not any(case[7]),
    ])  # fmt: skip


def is_consistent(belief: list[Any]) -> bool:
    _, _, _, hypotheses, mode, status, top, odds, _, _, _, _, live, safe, _, height, _, opening, _, *more = belief
    (subject, standing, number), count = more[0] if more else (None, None, None), len(hypotheses)
    terms, _, topic, disputed = more[1:5] or (None, 0, None, 0)
    return all([
        count == len(set(hypotheses)) == len(odds) and (mode == 2) == (number is not None),
        count == top == 0 and (status == 1 or number[4] == 0) if number else count >= 2 and odds[top : top + 1] == [0],
        live[1] <= live[2] and safe[1] <= safe[2] and (opening is None or opening < count),
        not standing or (standing[2] <= height and status != (0 if standing[1] else 2)),
        len(terms[0]) == count if terms else len(number or []) < 6 and (not more or any(more[0])),
        (not topic or subject) and (not disputed or (topic and status == 0)),
    ])  # fmt: skip


def read(data: bytes, *kinds: int) -> list[Any]:
    try:
        value = cbor.decode(data)
    except (ValueError, TypeError, RecursionError):
        raise Refused("deterministic CBOR") from None
    demand(isinstance(value, list) and value and value[0] in kinds, f"a record of kind {kinds}")
    demand(fits(value, SHAPES[value[0]]), f"the fields of a record {value[0]}")
    demand(value[0] not in (12, 14) or is_consistent(value), "fields that fit each other")
    return value
