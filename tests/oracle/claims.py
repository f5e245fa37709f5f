"""Good and tampered certificates of topics and promises, with the answer that the command, libcredimus, Python and
the page must all give.

usage: claims.py OUTPUT.json
"""

import bisect
import json
import math
import re
import sys
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any

import cbor
import checks
import dockets
import reports
import stakes
import tracks
from topics import DAY_US, TIME_US, Group, array, belief, id_of, lines

BAD, GOOD, DISPUTED, UNKNOWN = "192.0.2.1", "good.example", "disputed.example", "192.0.2.99"
THREATS = [
    f"{BAD}\t0\t3\tdecided", "192.0.2.10\t0\t2\tdecided", "bad.example\t0\t2\tdecided", f"{GOOD}\t1\t2\tdecided",
    f"{DISPUTED}\t0\t2\tdisputed", 'v\u00e4st"; } \u2028 {\t0\t2\tdecided',
]  # fmt: skip
GROUP = Group({"threats": THREATS, "spam": [THREATS[0]], "empty": []})
LIST, SUBJECT, ABSENCE = GROUP.of_list(), GROUP.of_subject(BAD), GROUP.of_absence(UNKNOWN)
AS_LIST, AS_ABSENCE = {"claim": "list"}, {"claim": "absence", "subject": UNKNOWN}
HOLDS, INVALID, UNEXPECTED, NOT_CHECKED = "holds", "invalid", "unexpected", "not checked"

Case = dict[str, Any]


def case(about: str, answer: str, file: str, roster: str | None = None, **demand: object) -> Case:
    entries = [line.split("\t") for line in re.findall(r"^entry (.*)\n", file, re.MULTILINE) if answer == HOLDS]
    entries = [[one[0], int(one[1]), int(one[2]), one[3] == "disputed"] for one in entries if one[3] != "free"]
    return {"about": about, "answer": answer, "file": file, "roster": roster, "demand": demand, "entries": entries}


def without(word: str, file: str) -> str:
    return re.sub(rf"^{word} .*\n", "", file, count=1, flags=re.MULTILINE)


def lists() -> Iterator[Case]:
    entries = GROUP.entry_lines("threats")
    longer = Group(GROUP.lists | {"threats": [*THREATS, f"{UNKNOWN}\t0\t2\tdecided"]})
    for topic in GROUP.lists:
        yield case(f"the list of {topic}", HOLDS, GROUP.of_list(topic), topic=topic, **AS_LIST)
    large = Group({"threats": [f"https://bad.example/{i:0360}\t0\t2\tdecided" for i in range(2700)]})
    yield case("a list of more than 1 MiB", HOLDS, large.of_list(), **AS_LIST)
    for about, changed in {
        "an entry added": longer.entry_lines("threats"),
        "all entries dropped": [],
        "the entries of another topic": GROUP.entry_lines("spam"),
        "an entry duplicated": [entries[0], *entries],
        "an entry duplicated in place of another": [entries[0], entries[0], *entries[2:]],
        "an entry moved to the end": [*entries[1:], entries[0]],
        **{f"entry {i} dropped": entries[:i] + entries[i + 1 :] for i in range(len(entries))},
        **{f"entry {i} moved down": [*entries[:i], entries[i + 1], entries[i], *entries[i + 2 :]] for i in range(5)},
    }.items():
        yield case(about, INVALID, LIST.replace("".join(entries), "".join(changed)), **AS_LIST)
    for about, old, new in [
        ("a subject changed", "bad.example", "bed.example"), ("an outcome changed", "\t1\t2", "\t0\t2"),
        ("a support raised", "\t0\t3", "\t0\t4"), ("a dispute hidden", "\tdisputed", "\tdecided"),
        ("a column added", "\tdisputed", "\tdisputed\tx"), ("a carriage return", "\tdisputed", "\tdisputed\r"),
        ("a list relabelled as version 1", "certificate/2", "certificate/1"),
    ]:  # fmt: skip
        yield case(about, INVALID, LIST.replace(old, new), **AS_LIST)
    forged = GROUP.file(longer.topic_lines("threats"), "".join(longer.entry_lines("threats")))
    yield case("an entry added, and the topic's record made to fit", INVALID, forged, **AS_LIST)
    yield case("an entry after the signatures", INVALID, LIST + entries[0], **AS_LIST)
    yield case("a download that was cut", INVALID, LIST[: LIST.index(entries[3])], **AS_LIST)
    yield case("a signed count that is wrong", INVALID, replace(GROUP, miscount=1).of_list(), **AS_LIST)
    yield case("a signed outcome out of range", INVALID, Group({"threats": ["a\t2\t2\tdecided"]}).of_list(), **AS_LIST)
    yield case("another topic's list where none is named", UNEXPECTED, GROUP.of_list("empty"), **AS_LIST)


def subjects() -> Iterator[Case]:
    question, topic = id_of("threats", BAD).hex(), GROUP.topic_lines("threats")
    yield case("a pinned subject", HOLDS, SUBJECT, topic="threats", subject=BAD, question=question, min_support=3)
    yield case("the only subject", HOLDS, Group({"threats": THREATS[:1]}).of_subject(BAD))
    yield case("a disputed subject", HOLDS, GROUP.of_subject(DISPUTED))
    yield case("a dispute as a supported verdict", UNEXPECTED, GROUP.of_subject(DISPUTED), min_support=1)
    yield case("too little support", UNEXPECTED, SUBJECT, min_support=4)
    yield case("a subject that only begins alike", UNEXPECTED, GROUP.of_subject("192.0.2.10"), subject=BAD)
    yield case("another question", UNEXPECTED, GROUP.of_subject(BAD, "spam"), question=question)
    yield case("a subject without its topic", INVALID, SUBJECT.replace(topic, ""))
    yield case("a subject under another topic's marking", INVALID, SUBJECT.replace(topic, GROUP.topic_lines("spam")))
    yield case("a subject's path cut", INVALID, without("branch", SUBJECT))
    yield case("a bit beyond the key", INVALID, SUBJECT.replace("\nbranch 0 ", "\nbranch 256 "))
    yield case("a subject with an entry", INVALID, SUBJECT.replace("\n\n", f"\nentry {THREATS[0]}\n\n", 1))
    real, forged = (lines("belief", cbor.encode(belief("threats", f"{BAD}\t{top}\t3\tdecided"))) for top in (0, 1))
    yield case("a verdict changed", INVALID, SUBJECT.replace(real, forged))


def logged() -> Iterator[Case]:
    def file(topic: str | None, closed: int, fields: int = 24) -> str:
        return replace(GROUP, logged=belief(topic, f"{GOOD}\t0\t2\tdecided", 12, closed)[:fields]).of_logged()

    yield case("a final verdict", HOLDS, file(None, 1), min_support=2, not_before_us=TIME_US - DAY_US)
    yield case("a final verdict relabelled as version 1", INVALID, file(None, 1).replace("cate/2", "cate/1"))
    yield case("a verdict on the asker's terms as the topic's", UNEXPECTED, file(None, 1), topic="threats")
    yield case("an empty topic as none", UNEXPECTED, file(None, 1), topic="")
    yield case("a verdict of older rules", HOLDS, file(None, 1, 20))
    yield case("support of older rules", UNEXPECTED, file(None, 1, 20), min_support=1)
    yield case("a subject's past verdict", INVALID, file("threats", 0))
    yield case("its past verdict from before topics", INVALID, file(None, 0, 20))
    yield case("an ended subject as a fresh one", UNEXPECTED, file("threats", 1), not_before_us=TIME_US - DAY_US)


def bound(verdicts: int, right: int) -> int:
    """The Clopper-Pearson bound in millionths, rounded down, from the binomial distribution in whole numbers."""

    def is_too_high(p: int) -> bool:
        tail = sum(math.comb(verdicts, i) * p**i * (10**6 - p) ** (verdicts - i) for i in range(right, verdicts + 1))
        return 20 * tail > 10 ** (6 * verdicts)

    return bisect.bisect_left(range(10**6), True, key=is_too_high) - 1


def track_records() -> Iterator[Case]:
    def file(record: list[int] | None, state: str = "decided") -> str:
        fields = belief(None, f"{GOOD}\t0\t2\t{state}", 12, 1)
        fields[5], fields[20] = 1 if state == "decided" else 2, fields[20] + ([] if record is None else [record])
        return replace(GROUP, logged=fields).of_logged()

    for verdicts, right in (140, 124), (1, 1), (59, 59), (30, 2), (319, 273):
        least, about, measured = bound(verdicts, right), f"{right} right of {verdicts}", file([verdicts, right])
        yield case(about, HOLDS, measured, min_accuracy=least / 10**6)
        yield case(f"{about}, and a millionth more", UNEXPECTED, measured, min_accuracy=(least + 1) / 10**6)
    yield case("an accuracy that was never measured", UNEXPECTED, file(None), min_accuracy=0.001)
    yield case("a track record without a verdict", UNEXPECTED, file([140, 124], "undecided"), min_accuracy=0.001)
    yield case("more right verdicts than verdicts", INVALID, file([140, 141]))
    yield case("a track record of no verdicts", INVALID, file([0, 0]))


NAT, DECIDE_AT, INT_MAX = 10**9, 4595119850, 2**63 - 1
# A verdict with a promise, by the names of its fields. One of four members is far against it.
PROMISED = {
    "kind": 12, "id": bytes(16), "title": "Is the coin biased to heads?", "hypotheses": ["yes", "no"], "mode": 4,
    "status": 1, "top": 0, "odds": [0, -5 * NAT], "contributors": 4, "items": 9, "margin": 1, "exact": 1,
    "live": [1, -(2**63), 6 * NAT], "safe": [1, -(2**63), 6 * NAT], "threshold": [3, 4], "height": 7,
    "commitment": bytes(32), "opening": None, "family": None, "about": [None, None, None],
    "terms": {
        "prior": [0, 0], "cap": 0, "rho": 0, "decide_at": DECIDE_AT, "min_margin": 0, "min_support": 0,
        "min_contributors": 0, "window_us": 0, "deadline_us": 0, "tenth": ...,
    },
    "support": 1, "topic": None, "disputed": 0,
    "promise": {
        "members": 4, "lead": 5 * NAT, "rival": 1, "textbook": [-7 * NAT, 0],
        "totals": [-50 * NAT, 7 * NAT, 5405465109, 9 * NAT], "sixth": ...,
    },
    "later": ..., "ended_us": ...,
}  # fmt: skip


def promised(**changes: object) -> str:
    return replace(GROUP, logged=array(PROMISED, changes), epoch=1, rules=8).of_logged()


def promises() -> Iterator[Case]:
    """The sentences and the places that are kept are worked out by hand."""
    start = "If likelihoods are true, which nobody has tested, at most 1 question in 99 gets a wrong verdict"
    usual, far = f"{start}, even if 1 of 4 members lies.", [-INT_MAX, INT_MAX, INT_MAX - 1, 0]
    three = ["yes", "no", "edge"]
    widest = {"hypotheses": [f"{j}" for j in range(64)], "prior": [0] * 64, "odds": [0] + [-9 * NAT] * 63}
    widest |= {"textbook": [0] + [-(2**63)] * 63, "members": 256, "totals": [INT_MAX - i for i in range(256)]}
    for about, text, kept, changes in [
        ("by the median", usual, [2], {}),
        ("of independent evidence", usual, [2, 1], {"mode": 5}),
        ("about a subject", usual, [2], {"about": ["a.example", None, None], "min_contributors": 256}),
        ("with just its lead", usual, [2], {"lead": DECIDE_AT}),
        ("with a later field", usual, [2], {"later": ["x", None]}),
        ("of three hypotheses", usual, [2],
         {"hypotheses": three, "odds": [-1, 0, -1], "top": 1, "prior": [0] * 3, "rival": 2, "textbook": [0, 0, -1]}),
        ("without a verdict", usual, [2], {"status": 2, "lead": -(2**63), "odds": [0, 0]}),
        ("with all silent", usual, [], {"status": 2, "lead": -1, "totals": [None] * 4}),
        ("with equal totals", usual, [1], {"totals": [NAT] * 4}),
        ("with a silent member and a vacant place", usual, [3], {"mode": 5, "totals": [None, 9, None, 0, -1]}),
        ("with extreme values", usual, [3, 2], {"mode": 5, "lead": INT_MAX, "totals": far}),
        ("at its widest", f"{start}, even if 85 of 256 members lie.", [128], widest),
        ("of one member", f"{start}, if no member lies.", [0], {"members": 1, "totals": [6 * NAT]}),
        ("just short of 99 to 1", usual.replace("99", "98"), [2], {"decide_at": DECIDE_AT - 1}),
        ("of the highest decide-at", usual.replace("99", "1000000000").replace(" members", ""), [2],
         {"decide_at": 50_000 * NAT, "lead": INT_MAX}),
        ("of the lowest decide-at", "Its decide-at is so low that a verdict may be wrong more often than right.", [2],
         {"decide_at": 1}),
    ]:  # fmt: skip
        yield case(f"a promise {about}", HOLDS, promised(**changes)) | {"promise": {"text": text, "kept": kept}}
    for changes in [
        {"promise": ...}, {"promise": None}, {"promise": 1, "later": [4, 5 * NAT, 1, [0, 0], [0] * 4]}, {"sixth": 0},
        {"totals": ...}, dict.fromkeys(["about", "terms", "support", "topic", "disputed", "promise"], ...),
        {"lead": DECIDE_AT - 1}, {"lead": 2**63}, {"rival": 0}, {"rival": 2}, {"rival": -1}, {"members": 3},
        {"members": 5}, {"members": 0, "totals": [None]}, {"members": 257, "totals": [0] * 257},
        {"totals": [None] * 257}, {"totals": [-(2**63), 0, 0, 0]}, {"totals": [2**63, 0, 0, 0]},
        {"totals": ["1", 0, 0, 0]}, {"textbook": [-1, -1]}, {"textbook": [1, 0]}, {"textbook": [0]},
        {"textbook": [0, 0, 0]}, {"textbook": [0, -(2**63) - 1]}, {"cap": 1}, {"rho": 1}, {"min_margin": 1},
        {"min_support": 1}, {"window_us": 1}, {"tenth": 1}, {"tenth": [1, 1]}, {"decide_at": 0},
        {"decide_at": 50_000 * NAT + 1, "lead": INT_MAX}, {"prior": [0, -50_000 * NAT - 1]}, {"live": [1, 1, 0]},
        {"safe": [257, 0, 0]}, {"mode": 1}, {"mode": 3}, {"mode": 3, "cap": 1}, {"mode": 6}, {"family": "coins"},
        {"about": [None, [DAY_US, 1, 7, 0], None]}, {"about": [None, None, [None, 0, 1, 0, 0]]},
        {"about": ["a.example", None, None], "topic": "threats"}, {"disputed": 1}, {"later": bytes(6144 - 40)},
    ]:  # fmt: skip
        yield case(f"a promise with {changes!s:.90}", INVALID, promised(**changes))
    # 1 / (1 + e^-5) is 0.9933071..., and textbook Bayes is sure of the same answer.
    sure = promised(textbook=[0, -40 * NAT])
    yield case("the cautious probability", HOLDS, sure, min_probability="0.993307")
    yield case("a millionth above the cautious probability", UNEXPECTED, sure, min_probability="0.993308")


def capped_pools() -> Iterator[Case]:
    """Whatever is not such a count is a later field like any other."""
    for mode, field, capped in [(1, ..., 0), (1, 1, 1), (1, 4, 4), (1, 5, 0), (1, -1, 0), (1, [1], 0), (0, 1, 0)]:
        file = promised(mode=mode, cap=2 * NAT, window_us=1, promise=field)
        yield case(f"mode {mode} with the later field {field}", HOLDS, file) | {"capped": capped}
    yield case("a topic's subject with such a field", HOLDS, replace(GROUP, later=[1]).of_subject(BAD)) | {"capped": 0}


def absences() -> Iterator[Case]:
    for topic in ("spam", "empty"):
        yield case(f"an absence from {topic}", HOLDS, GROUP.of_absence(UNKNOWN, topic), topic=topic, **AS_ABSENCE)
    for subject in (BAD, GOOD, DISPUTED):
        for about, file in (("its own", GROUP.of_absence(subject)), ("another's", ABSENCE.replace(UNKNOWN, subject))):
            yield case(f"{subject} absent by {about} path", INVALID, file, claim="absence", subject=subject)
    as_empty = GROUP.of_absence(UNKNOWN, "empty").replace(GROUP.topic_lines("empty"), GROUP.topic_lines("threats"))
    yield case("an absence as if the list were empty", INVALID, as_empty, **AS_ABSENCE)
    yield case("an absence's path cut", INVALID, without("absent-branch", ABSENCE), **AS_ABSENCE)
    yield case("another spelling's absence", UNEXPECTED, GROUP.of_absence("192.0.2[.]1"), claim="absence", subject=BAD)
    yield case("another subject's absence", UNEXPECTED, ABSENCE, claim="absence", subject=BAD)
    yield case("another topic's absence", UNEXPECTED, GROUP.of_absence(UNKNOWN, "spam"), **AS_ABSENCE)


# Lists of rules 6. The places of the probes are worked out by hand, and the oracle's search has to agree.
COVERS = [
    "198.51.100.0/24\t0\t2\tdecided\tby=4", "198.51.100.7\t0\t0\tfree\tby=1", "198.51.100.8\t0\t2\tdisputed\tby=3",
    "198.51.100.128/25\t1\t2\tdecided\tby=0", "198.51.100.130\t0\t2\tdecided\tby=3",
    "2001:db8::/32\t0\t2\tdecided\tby=3", "203.0.113.0/24\t0\t2\tdisputed\tby=3",
    "ads.example\t0\t2\tdecided\tby=4\tbelow=decided,2,3", "ok.ads.example\t0\t0\tfree\tby=2\tbelow=free,0,2",
    "one.ads.example\t0\t0\tfree\tby=2", "held.ads.example\t0\t2\tdisputed\tby=3", "host.example\t0\t2\tdecided\tby=3",
    "wild.example\t0\t0\tfree\tby=0\tbelow=decided,2,3", "https://site.example/a\t0\t2\tdecided\tby=3",
    "http://x.ads.example/ok\t1\t2\tdecided\tby=0", "https://site.example/ok\t1\t2\tdecided\tby=0",
    "100.0.0.0/10\t0\t2\tdecided\tby=3", "2400::/20\t0\t2\tdecided\tby=3", "64.0.0.0/9\t0\t2\tdecided\tby=3",
]  # fmt: skip
PROBES = {
    "listed": [
        "198.51.100.1", "198.51.100.0/25", "198.51.100.130", "2001:db8:0:1::1", "ads.example", "a.b.ads.example",
        "a.one.ads.example", "a.held.ads.example", "a.wild.example", "http://site.example/a", "https://ads.example:81/",
        "http://x.ads.example/ok", "http://a.wild.example?x", "100.63.255.255", "2400:fff::",
    ],
    "disputed": ["198.51.100.8", "203.0.113.9", "held.ads.example", "http://held.ads.example/"],
    "free": [
        "198.51.100.7", "198.51.100.129", "198.51.100.0/23", "198.51.101.1", "2001:db9::1:0:0:1", "ok.ads.example",
        "a.ok.ads.example", "one.ads.example", "a.host.example", "http://host.example/", "wild.example", "bads.example",
        "http://wild.example/", "https://one.ads.example/", "http://site.example/ok", "http://ads.example@b.example/",
        "ftp://ads.example/", "a@ads.example", "64.0.0.1", "100.64.0.0", "example", ".".join("a" * 126),
        "http://" + ".".join("a" * 126) + "/", "http://site.example/".ljust(400, "a"),
    ],
}  # fmt: skip
COVERED = Group({"threats": COVERS, "empty": []}, witnesses=3, has_covers=True)


def listing(group: Group, witnesses: int, withstands: int) -> Case:
    """What a verifier has to make of a valid list."""
    found = {probe: group.nearest(probe) for probes in PROBES.values() for probe in probes}
    probes = [[probe, place, (entry or "").split("\t")[0]] for probe, (place, entry, _) in found.items()]
    free = sum(line.split("\t")[3] == "free" for line in group.lists["threats"])
    counts = {"witnesses": witnesses, "withstands": withstands, "free": free, "covers": group.has_covers}
    return {"listing": counts, "probes": probes}


def covered_lists() -> Iterator[Case]:
    file, exact = COVERED.of_list(), Group({"threats": COVERS[:1] + COVERS[2:8]}, witnesses=3)
    yield case("a list with covers", HOLDS, file, **AS_LIST) | listing(COVERED, 3, 2)
    yield case("a list without covers", HOLDS, exact.of_list(), **AS_LIST) | listing(exact, 3, 2)
    for about, entries, wanted, witnesses, withstands in [
        ("that is empty", [], 3, 3, 2), ("that takes one witness", COVERS, 1, 1, 0),
        ("that takes more than a quorum", COVERS[:1], 4, 4, 2),
        ("with an entry from before the move", [*COVERS, THREATS[1]], 3, 2, 1),
        ("with a weak cover", ["a.example\t0\t2\tdecided\tby=3\tbelow=decided,1,2"], 3, 2, 1),
    ]:  # fmt: skip
        group = replace(COVERED, lists={"threats": entries}, witnesses=wanted)
        yield case(f"a list {about}", HOLDS, group.of_list(), **AS_LIST) | listing(group, witnesses, withstands)
    ended = replace(COVERED, has_covers=False)
    left_over = ended.of_list().replace("certificate/2", "certificate/3")
    yield case("a list whose covers have just ended", HOLDS, left_over, **AS_LIST) | listing(ended, 3, 2)
    for about, old, new in [
        ("a network widened", "100.0/24", "100.0/23"), ("an exception dropped", f"entry {COVERS[1]}\n", ""),
        ("a host made a cover", COVERS[11], f"{COVERS[11]}\tbelow=decided,2,3"), ("a witness added", "by=4", "by=5"),
        ("an exception narrowed", "\tbelow=free,0,2", ""), ("an exception listed", "\tfree\tby=1", "\tdecided\tby=1"),
        ("a witness added below", "decided,2,3", "decided,2,4"), ("covers as version 2", "cate/3", "cate/2"),
        ("more witnesses in the record", *(replace(COVERED, witnesses=w).topic_lines("threats") for w in (3, 4))),
    ]:  # fmt: skip
        yield case(about, INVALID, file.replace(old, new), **AS_LIST)
    for columns in [
        "0\t0\tfree", "1\t0\tfree\tby=1", "0\t2\tdecided\tby=257", "0\t2\tdecided\tby=03", "0\t2\tdecided\tby=",
        "0\t2\tdecided\tby=3\tbelow=listed,2,3", "0\t2\tdecided\tby=3\tbelow=free,2",
        "0\t2\tdecided\tby=3\tbelow=free,2,3,4",
    ]:  # fmt: skip
        signed = replace(COVERED, lists={"threats": [f"a.example\t{columns}"]})
        yield case(f"a signed entry {columns!r}", INVALID, signed.of_list(), **AS_LIST)
    yield case("a free entry before rules 6", INVALID, Group({"threats": COVERS[1:2]}).of_list(), **AS_LIST)


def covered_absences() -> Iterator[Case]:
    def absence(about: str, answer: str, subject: str, file: str) -> Case:
        return case(f"{subject[:40]} {about}", answer, file, claim="absence", subject=subject)

    for place, probes in PROBES.items():
        for probe in probes:
            found, _, asked = COVERED.nearest(probe)
            assert found == place, probe
            yield absence(f"is {place}", HOLDS if place == "free" else INVALID, probe, COVERED.of_absence(probe))
            if len(asked) > 1:
                yield absence("without its last lookup", INVALID, probe, COVERED.of_absence(probe, asked=asked[:-1]))
    inside, outside, name = "198.51.100.1", "198.51.101.1", "a.b.ads.example"
    for about, subject, file in [
        ("as version 2", inside, COVERED.of_absence(inside, asked=[inside]).replace("cate/3", "cate/2")),
        ("by another's exception", name, COVERED.of_absence(name, asked=[name, "ok.ads.example"])),
        ("past its cover", name, COVERED.of_absence(name, asked=[name, "b.ads.example", "bads.example"])),
        ("by a changed entry", name, COVERED.of_absence(name).replace("below=decided", "below=free")),
        ("with a lookup too many", outside, COVERED.of_absence(outside, asked=[*COVERED.nearest(outside)[2], name])),
        ("has a verdict", "198.51.100.128/25", COVERED.of_absence("198.51.100.128/25")),
    ]:
        yield absence(about, INVALID, subject, file)
    empty = COVERED.of_absence(inside, "empty")
    yield case("an absence from an empty list", HOLDS, empty, claim="absence", subject=inside, topic="empty")
    exact = replace(COVERED, has_covers=False).of_absence(inside)
    yield absence("without covers", HOLDS, inside, exact)
    yield absence("without covers, as version 3", INVALID, inside, exact.replace("cate/2", "cate/3"))


def witnessed_subjects() -> Iterator[Case]:
    file, own = COVERED.of_subject("ads.example"), COVERED.lookup_lines("ads.example")
    yield case("a subject with witnesses", HOLDS, file) | {"witnesses": 4}
    yield case("a subject without its entry", HOLDS, without("later", file)) | {"witnesses": 2}
    for about, lookup in {
        "with a witness added": own.replace("by=4", "by=5"),
        "with another's entry": COVERED.lookup_lines("host.example"),
        "with text after its entry": f"{own}more\n",
    }.items():
        changed = file.replace(lines("later", own.encode()), lines("later", lookup.encode()))
        yield case(f"a subject {about}", INVALID, changed)


def every_claim() -> Iterator[Case]:
    grown = replace(GROUP, later=[7, ["x", None, [-1]], b"y"], lists={"threats": [f"{one}\tmore" for one in THREATS]})
    behind = replace(GROUP, settled_us=TIME_US - 2 * DAY_US)
    kinds = [
        ("a list", Group.of_list, AS_LIST),
        ("a subject", lambda group: group.of_subject(BAD), {}),
        ("an absence", lambda group: group.of_absence(UNKNOWN), AS_ABSENCE),
    ]
    for name, make, demand in kinds:
        file = make(GROUP)
        head, end = re.split(r"(?<=\n)(?=entry |\n)", file, maxsplit=1)
        for about, answer, changed, more in [
            ("that is fresh", HOLDS, file, {"not_before_us": TIME_US - DAY_US}),
            ("that is too old", UNEXPECTED, file, {"not_before_us": TIME_US + DAY_US}),
            ("in a fresh block that is not settled", UNEXPECTED, make(behind), {"not_before_us": TIME_US - DAY_US}),
            ("of another topic", UNEXPECTED, file, {"topic": "spam"}),
            ("of another group", INVALID, make(replace(GROUP, name="others")), {}),
            ("with too few signatures", INVALID, without("\u2014", file), {}),
            ("with its topic's path cut", INVALID, without("topic-branch", file), {}),
            ("in a newer format", NOT_CHECKED, file.replace("certificate/2", "certificate/10"), {}),
            ("relabelled as version 4", INVALID, file.replace("certificate/2", "certificate/4"), {}),
            ("relabelled as version 3", INVALID, file.replace("certificate/2", "certificate/3"), {}),
            ("with later fields", HOLDS, make(grown), {}),
            ("with later lines", HOLDS, head + lines("later", b"one", b"two") + end, {}),
            ("with free text as a later line", INVALID, f"{head}later {UNKNOWN}\n{end}", {}),
            ("under later rules", HOLDS, make(replace(grown, epoch=2, rules=99)), {}),
        ]:
            yield case(f"{name} {about}", answer, changed, **demand, **more)
        yield from (case(f"{name} as {other}", UNEXPECTED, file, **its) for other, _, its in kinds if other != name)
    yield case("a newer format that looks different", NOT_CHECKED, "credimus/certificate/10\n{}")
    yield case("a version that is not a plain number", INVALID, SUBJECT.replace("certificate/2", "certificate/03"))


def epochs() -> Iterator[Case]:
    old = replace(GROUP, epoch=258, rules=99)
    short = old.of_list(first_epoch=256)
    yield case("258 handovers", HOLDS, old.of_list(), **AS_LIST)
    yield case("handovers left out, and no roster", NOT_CHECKED, short, **AS_LIST)
    for epoch, answer in {255: NOT_CHECKED, 256: HOLDS, 257: HOLDS, 258: HOLDS, 259: INVALID}.items():
        yield case(f"handovers from 256 on, and roster {epoch}", answer, short, old.roster_file(epoch), **AS_LIST)
    yield case("all handovers left out", HOLDS, old.of_list(first_epoch=258), old.roster_file(258), **AS_LIST)
    yield case("a needed handover left out", INVALID, without("handover", short), old.roster_file(256), **AS_LIST)
    grown = replace(GROUP, epoch=2, places={1: 8, 2: 16})
    yield case("a group that has outgrown its genesis", HOLDS, grown.of_list(), **AS_LIST)
    yield case("the same by its roster", HOLDS, grown.of_list(first_epoch=2), grown.roster_file(2), **AS_LIST)
    yield case("a roster with fewer places", INVALID, replace(grown, places={1: 16, 2: 8}).of_list(), **AS_LIST)


if __name__ == "__main__":
    cases = [*lists(), *subjects(), *logged(), *track_records(), *absences(), *every_claim(), *epochs()]
    cases += [*covered_lists(), *covered_absences(), *witnessed_subjects(), *promises(), *capped_pools()]
    tables = [*dockets.vectors(), *checks.late_vectors()]
    claims = {"genesis": GROUP.genesis, "cases": cases, "dockets": tables, "checks": checks.vectors()}
    claims |= {"tracks": tracks.vectors(), "reports": reports.vectors(), "misbehaviour": [*reports.misbehaviour()]}
    claims |= {"stakes": stakes.vectors()}
    Path(sys.argv[1]).write_text(json.dumps(claims), encoding="utf-8")
