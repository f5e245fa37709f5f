"""Every daemon runs the same code, so their equal summaries can't show that it is right. This reads and computes a
group's spot check by "Ballot boxes" and "The group's spot check" in docs/clients/formats.md, and by
src/engine/common/conformal/README.md."""

import bisect
from collections import Counter
from fractions import Fraction
from math import comb
from types import SimpleNamespace
from typing import Any

import cbor
import records
import spot_check
from readers import Refused, demand, leaf, sha256

MILLION, BLANK = 10**6, 255
FINAL, BROKEN, UNCLEAR, KEPT = 5, 2, 3, 4
Record = SimpleNamespace
Case = list[Any]


# Ballot boxes


def ballots_of(case: Case) -> dict[int, list[int]]:
    """The vote, odds and gap by place."""
    return {case[6][at]: case[6][at + 1 : at + 4] for at in range(0, len(case[6]), 4)}


def cases_in(box: list[Any], classes: int) -> list[Case]:
    try:
        cases = cbor.decode(cbor.head(4, box[10]) + box[11])
    except ValueError:
        raise Refused("a box's cases") from None
    vote, count, flat = range(-1, classes), records.U63, records.many(records.INT, 1024)
    shape = [count, count, records.SECONDS, records.ONE_IN, vote, (records.SUBJECT, None), flat]
    for case in cases:
        demand(records.fits(case, shape) and records.ascending_places(case[6][::4]), "a boxed case")
        demand(records.many([vote, records.ODDS, range(2**53)])([*ballots_of(case).values()]), "a boxed ballot")
    return cases


def walk_back(end: list[Any], leaves: list[bytes]) -> tuple[list[Any], list[list[Any]]]:
    """From a count of cases and a hash, to those before the boxes. Also gives the boxes, oldest first."""
    boxes = [records.read(data, 24) for data in leaves]
    for data, box in zip(leaves, boxes, strict=True):
        demand(end == [box[6] + box[10], leaf(data)], "the chain of boxes")
        end = box[6:8]
    return end, boxes[::-1]


# The record and its rows


def read(data: bytes) -> Record:
    check = Record(**dict(zip(records.FINAL_CHECK, records.read(data, 25), strict=True)))
    cases, size, members = check.until - check.after, check.size, check.members
    demand(len(check.classes) >= 2 and max(2, 2 * check.one_in - 3) <= size <= cases <= MILLION, "a check's sizes")
    demand(records.ascending_places([it[0] for it in members]), "a check's members")
    demand(check.checker < len(members) and members[check.checker][4] == 2, "the checker's secret")
    allowed = {*range(len(check.classes)), *([] if check.by_class else [BLANK])}
    demand(len(check.answers) == size and set(check.answers) <= allowed, "the answers")
    _, oldest, newest, decided, at_most, _, verdicts, wrong, blank, *_, scores = check.summary
    demand(max(oldest, newest) <= check.opened_us // MILLION and at_most <= decided <= cases - size, "the summary")
    demand(wrong + blank <= verdicts <= size and len(scores) == 3 * len(members), "the summary")
    demand(all(right <= votes <= size for votes, right in zip(scores[1::3], scores[2::3], strict=True)), "the scores")
    return check


def row_lines(rows: list[str]) -> str:
    return "".join(f"row {row}\n" for row in rows)


def spelt(answer: int) -> str:
    return "-" if answer == BLANK else str(answer)


# The table


class GroupDraw(spot_check.Draw):
    """Its subjects are the rows' indexes, and its classes theirs, as text."""

    def __init__(self, check: Record, cases: list[Case]) -> None:
        secrets = (bytes([place]) + said for place, *_, part, said in check.members if part == 2)
        self.seed = sha256(b"credimus/spot-seed/1", *secrets)
        self.members = [{} if it[3] else self.votes(it[0], it[2], cases) for it in check.members]
        self.witnesses = (len(self.members) - 1) // 3 + 1
        self.priors = {str(c): len(self.members) + c for c in range(len(check.classes))}
        self.lots = {str(i): sha256(sha256(self.seed), case[0].to_bytes(8, "big")) for i, case in enumerate(cases)}
        order, size = sorted(self.lots, key=self.lots.__getitem__), check.size
        self.first, self.second, self.others = order[: size // 2], order[size // 2 : size], order[size:]
        self.sample = sorted(map(int, order[:size]))

    @staticmethod
    def votes(place: int, since: int, cases: list[Case]) -> spot_check.Member:
        cast = {str(i): ballots_of(case).get(place, [-1, 0, 0]) for i, case in enumerate(cases) if case[1] >= since}
        return {row: (str(vote), gap or odds * MILLION) for row, (vote, odds, gap) in cast.items() if vote >= 0}


def least_rate(count: int, cases: int, risk: int) -> int:
    def is_too_high(p: int) -> bool:
        tail = sum(comb(cases, i) * p**i * (MILLION - p) ** (cases - i) for i in range(count, cases + 1))
        return risk * tail > MILLION**cases

    return bisect.bisect_left(range(MILLION), True, key=is_too_high) - 1 if count else 0


def finding(check: Record, one_in: int, verdicts: list[int]) -> list[int]:
    given = [(verdict, truth) for verdict, truth in zip(verdicts, check.answers, strict=True) if verdict >= 0]
    missed = Counter(truth for verdict, truth in given if verdict != truth)
    blank, wrong, size = missed[BLANK], missed.total() - missed[BLANK], check.size
    tests = [(wrong, size), *((missed[c], check.answers.count(c)) for c in range(len(check.classes) * check.by_class))]

    def is_excess(count: int, cases: int) -> bool:
        return least_rate(count, cases, 100 * len(tests)) * one_in > MILLION

    doubt = UNCLEAR if not given or size < 10 * one_in or is_excess(wrong + blank, size) else KEPT
    interval = least_rate(wrong, size, 40), MILLION - least_rate(size - wrong - blank, size, 40)
    return [one_in, len(given), wrong, blank, *interval, BROKEN if any(is_excess(*it) for it in tests) else doubt]


def is_kept_strictly(check: Record, one_in: int, drawn: list[Case]) -> bool:
    """Whether the drawn cases that test the bound would keep it by themselves, and each class has enough of them."""

    def has_odds(case: Case) -> bool:
        cast = ballots_of(case)
        odds = [cast[it[0]][1] for it in check.members if it[0] in cast and not it[3] and it[2] <= case[1]]
        return case[4] >= 0 or 2 * sum(it > 1 for it in odds) > len(check.members)

    pairs = [(case[4], truth) for case, truth in zip(drawn, check.answers, strict=True) if has_odds(case)]
    answers = bytes(truth for _, truth in pairs)
    part = Record(**vars(check) | {"answers": answers, "size": len(answers)})
    has_classes = all(answers.count(c) >= 10 * one_in for c in range(len(check.classes) * check.by_class))
    return has_classes and finding(part, one_in, [verdict for verdict, _ in pairs])[-1] == KEPT


def wrong_at_most(check: Record, tested: list[str], others: int) -> int:
    counts = Counter(tested).values() if check.by_class else [len(tested)]
    shares = len(check.classes) * ((len(tested) + 1) // check.one_in) if check.by_class else 1
    depths = [(count + 1) // check.one_in for count in counts]
    return sum(spot_check.limit(len(tested), others, it - 1, 100 - Fraction(5, shares)) for it in depths if it)


def compute(
    check: Record, cases: list[Case], *, is_strict: bool = False, withholds: bool = False
) -> tuple[list[str], list[Any]]:
    """The rows and the summary."""
    draw, rows, scores = GroupDraw(check, cases), [], []
    truth = dict(zip(map(str, draw.sample), map(spelt, check.answers), strict=True))
    found = {row: ("checked", answer, 0) for row, answer in truth.items()}
    for row, (answer, odds) in draw.odds(truth, 0, check.by_class, check.one_in * withholds).items():
        found[row] = ("decided", answer, odds) if odds >= check.one_in else ("undecided", "-", odds)
    for i, case in enumerate(cases):
        rows.append("\t".join(map(str, [case[5], case[0], *found[str(i)], len(ballots_of(case))])))
    for member, weight in zip(draw.members, draw.weigh(truth), strict=False):
        right = [member[row][0] == answer for row, answer in truth.items() if row in member and answer != "-"]
        scores += [weight * MILLION // spot_check.ONE if member else 0, len(right), sum(right)]
    decided, times = sum(it[0] == "decided" for it in found.values()), [case[2] for case in cases]
    at_most = min(decided, wrong_at_most(check, [truth[row] for row in draw.second], len(draw.others)))
    immediate = finding(check, min(case[3] for case in cases), [cases[i][4] for i in draw.sample])
    if (
        is_strict
        and immediate[-1] == KEPT
        and not is_kept_strictly(check, immediate[0], [cases[i] for i in draw.sample])
    ):
        immediate[-1] = UNCLEAR
    return rows, [sha256(row_lines(rows).encode()), min(times), max(times), decided, at_most, *immediate, scores]


def repeat(check: Record, leaves: list[bytes]) -> None:
    start, boxes = walk_back([check.until, check.until_hash], leaves)
    demand(start == [check.after, check.after_hash], "all of a check's boxes")
    cases = [case for box in boxes for case in cases_in(box, len(check.classes))]
    is_strict = check.summary[11] == UNCLEAR
    summary = compute(check, cases, is_strict=is_strict)[1]
    if summary[3] > check.summary[3]:
        summary = compute(check, cases, is_strict=is_strict, withholds=True)[1]
    demand(summary == check.summary, "the table that the ballots give")
