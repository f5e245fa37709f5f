"""Good and tampered certificates of version 4, for claims.py: a calibrated jury's cases and tables, written from
docs/clients/formats.md, "Dockets". Some are signed although they are malformed, so that no hash refuses them."""

import itertools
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


def versions() -> Iterator[Vector]:
    for name, file in {"a case": logged(), "a case in the state": in_state(), "a table": table(ROWS)}.items():
        yield from (vector(f"{name} as version {version}", as_version(version, file)) for version in (1, 2, 3))
        yield vector(f"{name} as version 5", as_version(5, file), "not checked")
    other = Group({}, logged=belief("fraud", "a.png\t0\t2\tdecided", 12, 1)).of_logged()
    yield vector("another verdict as version 4", as_version(4, other))
    yield from (vector(f"its table as version {it}", with_rows(as_version(it, other), ROWS)) for it in (2, 4))


def vectors() -> list[Vector]:
    return [*cases(), *good_tables(), *tampered_tables(), *malformed_tables(), *versions()]
