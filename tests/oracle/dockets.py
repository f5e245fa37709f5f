"""Good and tampered certificates of versions 4 and 5, for claims.py: a calibrated jury's cases and tables, written from
docs/clients/formats.md, "Dockets". Some are signed although they are malformed, so that no hash refuses them."""

import itertools
from base64 import b64encode
from collections.abc import Iterator
from typing import Any

import cbor
from readers import sha256
from topics import DAY_US, TIME_US, ZEROS, Group, array, belief, id_of, lines

CLASSES, SECONDS = ["legit", "fraud", "mule"], TIME_US // 10**6
ROWS = [
    f"{columns}\t{SECONDS}" for columns in [
        "107\t0\t10\t3\t3\t10", "0107\t-\t19\t4\t4\t20", " =A.png \u2028\u00e4\t2\t4294967295\t4\t256\t1000000",
        f"{'x' * 400}\t-\t0\t1\t4\t20", "a.png\t1\t60\t4\t4\t20",
    ]
]  # fmt: skip
# The case of the last row, by the names of its fields.
CASE = {
    "kind": 12, "id": id_of("fraud", "a.png"), "title": "a.png", "hypotheses": CLASSES, "mode": 0, "status": 1,
    "top": 1, "log_odds": [0] * 3, "contributors": 3, "items": 4, "margin": 0, "exact": 0, "live": [0] * 3,
    "safe": [0] * 3, "threshold": [3, 4], "height": 7, "commitment": ZEROS, "opening": None, "family": None,
    "about": {
        "subject": "a.png", "standing": {"lifetime": DAY_US, "closed": 1, "since": 7, "since_us": TIME_US + 999_999},
        "measure": None,
    },
    "terms": {
        "prior": [0] * 3, "cap": 0, "rho": 0, "decide_at": 0, "min_margin": 0, "min_support": 0, "min_contributors": 0,
        "window_us": 10**6, "deadline_us": 0, "one_in": 20, "by_class": 0, "twelfth": ...,
    },
    "support": 0, "topic": "fraud", "disputed": 0, "odds": 60, "members": 4,
    "docket": {
        "number": 5, "decided": 3, "before": ZEROS, "previous": 0, "skip": 0,
        "ballots": [[0, 1, 90], [1, -1, 0], [2, 1, 90], [3, 1, 2**32 - 1]], "seventh": ...,
    },
    "later": ...,
}  # fmt: skip
OPEN = dict.fromkeys(["status", "closed", "contributors", "items", "odds", "members"], 0)

Vector = dict[str, Any]


def hashes(rows: list[str]) -> list[bytes]:
    return [*itertools.accumulate((row.encode() for row in rows), sha256, initial=ZEROS)]


def as_version(version: int, file: str) -> str:
    return f"credimus/certificate/{version}\n" + file.partition("\n")[2]


def logged(**changes: object) -> str:
    return as_version(4, Group({}, logged=array(CASE, changes)).of_logged())


def in_state(jury: tuple[int, list[Any]] = (0, []), **changes: object) -> str:
    group, record = Group({}), array(CASE, {"kind": 14, "docket": ...} | changes)
    topic = [23, "fraud", [CLASSES, 0, DAY_US, 1, record[20], [*jury]], 1, ZEROS, 0]
    group.subjects = [(record[1] + bytes(16), cbor.encode(record))]
    group.topics = [(sha256(b"fraud"), cbor.encode(topic))]
    return as_version(4, group.of_subject("a.png", "fraud"))


def case_lines(rows: list[str]) -> str:
    return "".join(f"case {row}\n" for row in rows)


def with_rows(file: str, rows: list[str], after: int = 0) -> str:
    start = f"after {after}\n" + lines("after-hash", hashes(rows)[after])
    return file.replace("\n\n", f"\n{start}{case_lines(rows[after:])}\n", 1)


def table(rows: list[str], after: int = 0, **changes: object) -> str:
    return with_rows(logged(**{"before": hashes(rows)[-2]} | changes), rows, after)


def vector(about: str, file: str, answer: str = "invalid") -> Vector:
    return {"about": about, "answer": answer, "file": file, "roster": None, "table": None}


def cases() -> Iterator[Vector]:
    for changes in [{}, {"odds": 20}, {"status": 2, "odds": 19}, {"by_class": 1}, {"docket": ...}, {"later": "x"}]:
        yield vector(f"a case with {changes}", logged(**changes), "holds")
    for changes in [
        {"odds": 19}, {"status": 2}, {"odds": 2**32}, {"members": 3}, {"members": 257}, {"contributors": 5}, OPEN,
        {"items": 0, "contributors": 0}, {"members": ..., "docket": ...}, {"topic": None}, {"standing": None},
        {"one_in": 0}, {"one_in": 1}, {"one_in": 10**6 + 1, "odds": 10**7}, {"by_class": 2}, {"by_class": ...},
        {"prior": [1] * 3}, {"mode": 4}, {"top": 3},
        *({name: 1} for name in ["mode", "margin", "support", "cap", "rho", "decide_at", "min_margin", "min_support"]),
        *({name: 1} for name in ["min_contributors", "deadline_us", "twelfth"]),
    ]:  # fmt: skip
        yield vector(f"a case with {changes}", logged(**changes))
    yield vector("a case in the state", in_state(), "holds")
    yield vector("an open case", in_state(**OPEN), "holds")
    yield vector("an open case with odds", in_state(**OPEN | {"odds": 5}))
    yield vector("an open case with members", in_state(**OPEN | {"members": 4}))
    yield vector("a case of a secret jury", in_state((1, [])))
    yield vector("a case of a jury with strengths", in_state((0, [["east", 1]])))


def good_tables() -> Iterator[Vector]:
    undecided = [*ROWS[:-1], ROWS[-1].replace("\t1\t60", "\t-\t7")]
    for about, rows, after, one_in, members, changes in [
        ("a whole table", ROWS, 0, 10, 3, {}), ("a table's end", ROWS, 2, 20, 4, {}),
        ("an empty table", ROWS, 5, 20, 4, {}), ("a table with a later field", ROWS, 4, 20, 4, {"later": "x"}),
        ("a table that ends undecided", undecided, 1, 20, 4, {"status": 2, "odds": 7}),
    ]:  # fmt: skip
        positions = [f"{i}-{running[:4].hex()}" if i else "0" for i, running in enumerate(hashes(rows))]
        columns = [row.split("\t") for row in rows[after:]]
        read = [[it[0], None if it[1] == "-" else CLASSES[int(it[1])], int(it[2]), int(it[3])] for it in columns]
        said = {"after": positions[after], "until": positions[-1], "one_in": one_in, "members": members, "rows": read}
        yield vector(about, table(rows, after, **changes), "holds") | {"table": said}


def tampered_tables() -> Iterator[Vector]:
    file, start = table(ROWS), lines("after-hash", ZEROS)
    for about, rows in {
        "all rows removed": [],
        "a row in place of another": [ROWS[0], ROWS[0], *ROWS[2:]],
        **{f"row {i} removed": ROWS[:i] + ROWS[i + 1 :] for i in range(5)},
        **{f"row {i} repeated": ROWS[: i + 1] + ROWS[i:] for i in range(5)},
        **{f"row {i} moved down": [*ROWS[:i], ROWS[i + 1], ROWS[i], *ROWS[i + 2 :]] for i in range(4)},
    }.items():
        yield vector(about, file.replace(case_lines(ROWS), case_lines(rows)))
    for old, new in [
        ("case 0107", "case 107"), ("107\t0", "107\t1"), ("-\t19", "0\t20"), ("\t1\t60", "\t0\t60"),
        ("\t3\t10", "\t3\t9"), (f"{SECONDS}\n", f"{SECONDS + 1}\n"), (f"{SECONDS}\n", f"{SECONDS}\r\n"),
        ("after 0", "after 1"), ("after 0", "after 00"), ("after 0\n", ""), (start, ""), (f"after 0\n{start}", ""),
        (start, lines("after-hash", hashes(ROWS)[1])), (f"0\n{start}case {ROWS[0]}\n", f"1\n{start}"),
        ("\n\n", "\nentry a\t0\t2\tdecided\n\n"),
    ]:  # fmt: skip
        yield vector(f"a table with {new!r} for {old!r}", file.replace(old, new, 1))
    yield vector("an empty table that begins earlier", table(ROWS, 5).replace("after 5", "after 4"))
    yield vector("a range that wraps round", table(ROWS, number=4).replace("after 0", f"after {2**64 - 1}"))
    yield vector("a row after the signatures", file + case_lines(ROWS[:1]))
    yield vector("rows on a record 14", with_rows(in_state(docket=CASE["docket"], before=hashes(ROWS)[4]), ROWS))


def malformed_tables() -> Iterator[Vector]:
    for row in [
        "a 3 20 4 4 20 0", "a 0 19 4 4 20 0", "a - 20 4 4 20 0", "a 00 20 4 4 20 0", "a  20 4 4 20 0", "a 0 20 4 4 20",
        "a 0 20 0 4 20 0", "a 0 20 5 4 20 0", "a 0 20 4 257 20 0", "a 0 20 4 4 1 0", "a - 0 4 4 1000001 0", "a",
        f"a 0 {2**32} 4 4 20 0", f"a 0 20 4 4 20 {2**64 // 10**6 + 1}", "a 0 20 4 4 20 0 0", "a 0 20 4 4 20 0 ",
        " 0 20 4 4 20 0", "\x85 0 20 4 4 20 0", f"{'x' * 401} 0 20 4 4 20 0",
    ]:  # fmt: skip
        yield vector(f"a signed row {row!r:.40}", table([row.replace(" ", "\t"), *ROWS[1:]]))
    for changes in [
        {"docket": ...}, {"docket": None}, {"number": 6}, {"decided": 6}, {"seventh": 0}, {"top": 2}, {"skip": -1},
        *({"ballots": it} for it in [[[0, 3, 9]], [[0, -2, 9]], [[256, 0, 9]], [[0, 0, 2**32]], [[1, 0, 9]] * 2]),
    ]:  # fmt: skip
        yield vector(f"a table whose case has {changes}", table(ROWS, **changes))


def counted(load: list[Any], name: str = "fraud", shown: list[Any] | None = None, tail: str = "") -> str:
    """A table with its jury's record, in which `shown` takes the place of the signed count."""
    group = Group({}, logged=array(CASE, {"before": hashes(ROWS)[-2]}))
    terms = [CLASSES, 0, DAY_US, 1, group.logged[20], [0, []]]
    signed, other = (
        cbor.encode([23, name, terms, 1, ZEROS, 0, *([["cases", [0, 1], *it]] if it else [])])
        for it in (load, shown or load)
    )
    group.topics = [(sha256(name.encode()), signed), (sha256(b"other"), b"")]
    proof = (group.topic_lines(name) + tail).encode().replace(b64encode(signed), b64encode(other))
    return with_rows(with_later(as_version(4, group.of_logged()), proof), ROWS, 2)


def with_later(file: str, text: bytes) -> str:
    return file.replace("\n\n", f"\n{lines('later', text)}\n", 1)


def holding(about: str, file: str, like: str, **more: object) -> Vector:
    return next(it for it in good_tables() if it["about"] == like) | {"about": about, "file": file} | more


def counts() -> Iterator[Vector]:
    load = [7, 8, 490, 2]
    for about, signed, said in [
        ("cases without a row", load, [490, 2, 3]), ("no case without a row", [1, 5, 0, 0], [0, 0, 0]),
        ("the count of a later jury", [8, 8, 0, 0], None), ("the count of a shorter docket", [7, 4, 0, 0], None),
        ("a jury that counts nothing", [], None),
    ]:  # fmt: skip
        yield holding(f"a table with {about}", counted(signed), "a table's end", caseload=said)
    for i in range(4):
        yield vector(f"count {i} changed", counted(load, shown=[it - (at == i) for at, it in enumerate(load)]))
    for signed in [0, 5, 0, 0], [7, 5, 2**63, 0], [7, 5, 0, -1]:
        yield vector(f"a signed count {signed}", counted(signed))
    yield vector("the count of another topic", counted(load, "spam"))
    yield vector("a line after the count", counted(load, tail="x\n"))


OLD, NEW = "0:north 1:east 2:s:\u00fcd! 3:gone", "0:north 1:east 2!south 3:west"
CALLS = [
    (OLD, "0:0:30 1:0:30 3:0:31"), (OLD, "0:2:5 1:-:0 2:1:7 3:0:1"), (NEW, "0:2:9 1:2:9 2:2:9 255:2:9"), (NEW, "1:-:0"),
    (NEW, f"0:1:90 1:-:0 2:1:90 3:1:{2**32 - 1}"),
]  # fmt: skip


def called(calls: list[tuple[str, str]], after: int = 0, skipped: int = 0, **changes: object) -> str:
    """A table whose last rows have these roll calls, without the first that are `skipped`."""
    steps = (sha256(jurors.encode()) + ballots.encode() for jurors, ballots in calls)
    running = [*itertools.accumulate(steps, sha256, initial=ZEROS)]
    text = lines("ballots-hash", running[skipped])
    for jurors, run in itertools.groupby(calls[skipped:], lambda it: it[0]):
        text += f"jurors {jurors}\n" + "".join(f"ballots {ballots}\n" for _, ballots in run)
    file = table(ROWS, after, **{"later": [running[-2], sha256(NEW.encode()), [2]]} | changes)
    return as_version(5, file.replace("\n\n", f"\n{text}\n", 1))


def roll_calls() -> Iterator[Vector]:
    file = called(CALLS)
    yield holding("a table with ballots", file, "a whole table", called=5)
    yield holding("ballots from its third row on", called(CALLS[2:]), "a whole table", called=3)
    yield holding("the end of a table with ballots", called(CALLS, 2, 2), "a table's end", called=3)
    yield holding("an empty table with ballots", called(CALLS, 5, 5), "an empty table", called=0)
    yield from (vector(f"the first {count} roll calls left out", called(CALLS, 0, count)) for count in (1, 5))
    yield vector("more roll calls than rows", called(CALLS, 2))
    yield vector("ballots as version 4", as_version(4, file))
    for old, new in [
        ("0:0:30", "0:1:30"), ("3:0:31", "3:0:32"), (" 3:0:31", ""), ("3:0:31", "2:0:31"), ("0:1:90", "0:1:91"),
        ("3:gone", "3:west"), ("3:west", "3:gone"), ("2!south", "2:south"), (" 2:s:\u00fcd!", ""),
        (f"jurors {OLD}\n", ""), (f"jurors {NEW}\n", ""), ("jurors ", "jurors 0:x\njurors "),
        (lines("ballots-hash", ZEROS), ""), ("ballots 1:-:0\n", ""), ("\n\n", "\njurors 0:x\n\n"),
    ]:  # fmt: skip
        yield vector(f"roll calls with {new!r} for {old!r}", file.replace(old, new, 1))
    for jurors in "", "0:a ", " 0:a", "0:", "0", ":a", "00:a", "1:a 0:b", "0:a 0:b", "256:a", "0:a+", f"0:{'a' * 65}":
        yield vector(f"signed jurors {jurors!r}", called([(jurors, "0:0:1"), *CALLS[1:]]))
    for ballots in "", "0:3:1", "0:0", "0:0:", "0::1", "0!0:1", "0:0:1:1", "0:0:1 ", "0:0:1 0:0:1", f"0:0:{2**32}":
        yield vector(f"signed ballots {ballots!r}", called([(OLD, ballots), *CALLS[1:]]))
    for guilty in [2, 2], [3, 2], [256], None:
        yield vector(f"a seal with {guilty}", called(CALLS[4:], later=[ZEROS, sha256(NEW.encode()), guilty]))
    yield vector("ballots without a seal", called(CALLS, later=...))


def named_cases() -> Iterator[Vector]:
    file = logged(later=[ZEROS, sha256(OLD.encode()), []])
    yield vector("a case with its jurors", with_later(file, f"jurors {OLD}\n".encode()), "holds")
    yield vector("a case with other jurors", with_later(file, f"jurors {NEW}\n".encode()))
    yield vector("a line after the jurors", with_later(file, f"jurors {OLD}\nx\n".encode()))
    yield vector("jurors without a seal", with_later(logged(), f"jurors {OLD}\n".encode()))


def versions() -> Iterator[Vector]:
    for name, file in {"a case": logged(), "a case in the state": in_state(), "a table": table(ROWS)}.items():
        yield from (vector(f"{name} as version {it}", as_version(it, file)) for it in (1, 2, 3, 5, 6, 7, 8))
        yield vector(f"{name} as version 10", as_version(10, file), "not checked")
    other = Group({}, logged=belief("fraud", "a.png\t0\t2\tdecided", 12, 1)).of_logged()
    yield vector("another verdict as version 4", as_version(4, other))
    yield from (vector(f"its table as version {it}", with_rows(as_version(it, other), ROWS)) for it in (2, 4))


def vectors() -> list[Vector]:
    kinds = cases, good_tables, tampered_tables, malformed_tables, versions, counts, roll_calls, named_cases
    return [one for kind in kinds for one in kind()]
