#!/usr/bin/env python3
"""Belief, flip margin and ranges of a pool, apart from the C and in whole numbers
(src/engine/common/belief/README.md, "Mode pool").

usage: tests/oracle/pool.py tests/vectors/pool/vectors.json            compares itself with a search over all
coalitions, and the cases with the file tests/oracle/pool.py --write tests/vectors/pool/vectors.json    writes the file

A log-likelihood is a count of quanta, 10^-9 nat. A member is (weight, word): the weight from 0 to ONE, the word a
list of k log-likelihoods, the sum of all that the member told, or None for a member that is silent. Every member of
the group is in the list, since the silent ones may speak. No value is rounded before it is returned.
"""

import itertools
import json
import random
import sys
from collections import namedtuple
from fractions import Fraction

ONE = 65536  # the weight of one full member
ALL_THE_SAME = 1000  # rho counts in thousandths

# prior: k log-probabilities in quanta; cap and decide_at in quanta, above 0; rho from 0 to ALL_THE_SAME.
Question = namedtuple("Question", "prior cap rho decide_at")
Word = list[int] | None
Members = list[tuple[int, Word]]


def default_cap(decide_at: int) -> int:
    """Half of decide-at, rounded up: two members who are sure decide, one never does."""
    return (decide_at + 1) // 2


def default_min_margin(n: int) -> int:
    return n // 6 + 1


def penalties(question: Question, word: Word) -> list[int]:
    """What a member says against each hypothesis: how far it is behind the member's best one, at most the cap."""
    if word is None:
        return [0] * len(question.prior)
    best = max(word)
    return [min(best - value, question.cap) for value in word]


class Pool:
    """One state of a question. Scores have one denominator: score[j] / denominator is the belief of j in quanta."""

    def __init__(self, question: Question, members: Members) -> None:
        self.question = question
        self.weights = [weight for weight, _ in members]
        self.against = [penalties(question, word) for _, word in members]
        self.strength = [max(row) for row in self.against]
        self.unit = ALL_THE_SAME * question.cap
        evidence = sum(w * s for w, s in zip(self.weights, self.strength, strict=True))
        self.denominator = ONE * self.unit + question.rho * evidence
        self.score = [
            prior * self.denominator
            - self.unit * sum(w * row[j] for w, row in zip(self.weights, self.against, strict=True))
            for j, prior in enumerate(question.prior)
        ]
        self.top = self.score.index(max(self.score))
        self.rivals = [j for j in range(len(question.prior)) if j != self.top]
        self.runner_up = max(self.rivals, key=lambda j: (self.score[j], -j))

    def gains(self, a: int, b: int, lead: int) -> tuple[int, list[int]]:
        """How far the members together hold the lead of a over b at `lead` or above, and what each, turned into the
        worst liar, would take away from that. Both are multiples of the same positive number."""
        question = self.question
        wanted = lead - (question.prior[a] - question.prior[b])
        shared = wanted * question.rho
        held = -wanted * ONE * self.unit
        gains = []
        for weight, row, strength in zip(self.weights, self.against, self.strength, strict=True):
            support = row[b] - row[a]
            held += weight * (support * self.unit - shared * strength)
            gains.append(weight * ((support + question.cap) * self.unit + shared * (question.cap - strength)))
        return held, sorted(gains, reverse=True)

    def least_coalition(self, a: int, b: int, lead: int) -> int:
        """The fewest members who can bring the lead of a over b below `lead`; one more than all if all can't."""
        held, gains = self.gains(a, b, lead)
        for size, gain in enumerate([0] + gains):
            held -= gain
            if held < 0:
                return size
        return len(self.weights) + 1

    def least_lead(self, a: int, b: int, size: int) -> int:
        """The lowest lead of a over b that any `size` members can bring about, rounded down to a quantum."""
        reach = sum(self.weights) * self.question.cap // ONE + 1
        prior = self.question.prior[a] - self.question.prior[b]
        low, high = prior - reach, prior + reach + 1  # the lead is at least low, and below high
        while high - low > 1:
            middle = (low + high) // 2
            if self.least_coalition(a, b, middle) > size:
                low = middle
            else:
                high = middle
        return low


def round_half_even(numerator: int, denominator: int) -> int:
    whole, rest = divmod(numerator, denominator)
    return whole + (2 * rest > denominator or (2 * rest == denominator and whole % 2))


def belief(question: Question, members: Members) -> list[int]:
    """The log-odds of each hypothesis against the top one, in quanta. Rounded once, ties to even."""
    pool = Pool(question, members)
    return [round_half_even(score - pool.score[pool.top], pool.denominator) for score in pool.score]


def margin(question: Question, members: Members) -> int:
    """The fewest members who, by lying, speaking first, falling silent or taking back, could have brought the lead of
    the top hypothesis below decide-at. 0: it is below. One more than there are members: not even all of them."""
    pool = Pool(question, members)
    return min(pool.least_coalition(pool.top, rival, question.decide_at) for rival in pool.rivals)


def lead_range(question: Question, members: Members, size: int) -> tuple[int, int]:
    """Whatever any `size` members say, or don't: the least lead that they can leave to the top hypothesis over any
    rival, and the largest that they can give it over the present runner-up. In quanta, rounded outwards."""
    pool = Pool(question, members)
    low = min(pool.least_lead(pool.top, rival, size) for rival in pool.rivals)
    return low, -pool.least_lead(pool.runner_up, pool.top, size)


def decided(question: Question, members: Members, min_margin: int = 0) -> bool:
    """Whether the evidence suffices. That a quorum has spoken is asked for elsewhere."""
    return margin(question, members) >= (min_margin or default_min_margin(len(members)))


# The search: every coalition, every choice of extreme words for its members, exact fractions. Nothing is shared with
# the above but the rule itself.


def plain_lead(question: Question, members: Members, a: int, b: int) -> Fraction:
    against_a = against_b = evidence = Fraction(0)
    for weight, word in members:
        word = word or [0] * len(question.prior)
        row = [min(max(word) - value, question.cap) for value in word]
        against_a += Fraction(weight, ONE) * row[a]
        against_b += Fraction(weight, ONE) * row[b]
        evidence += Fraction(weight, ONE) * max(row)
    shared = 1 + Fraction(question.rho, ALL_THE_SAME) * evidence / question.cap
    return question.prior[a] - question.prior[b] + (against_b - against_a) / shared


def searched_leads(question: Question, members: Members, a: int, b: int, size: int) -> tuple[Fraction, Fraction]:
    """The lowest and the highest lead of a over b that a coalition of `size` can bring about."""
    k, cap = len(question.prior), question.cap
    extremes = [[0] * k] + [[sign * cap * (j == only) for j in range(k)] for only in (a, b) for sign in (1, -1)]

    def share(weight: int, word: Word) -> tuple[int, int]:
        row = [min(max(word) - value, cap) for value in word]
        return weight * (row[b] - row[a]), weight * max(row)

    honest = [share(weight, word or [0] * k) for weight, word in members]
    lies = [sorted({share(weight, word) for word in extremes}) for weight, _ in members]
    lowest = highest = None
    for coalition in itertools.combinations(range(len(members)), size):
        stays = [honest[i] for i in range(len(members)) if i not in coalition]
        for said in itertools.product(*(lies[i] for i in coalition)):
            support = sum(s for s, _ in stays) + sum(s for s, _ in said)
            strength = sum(s for _, s in stays) + sum(s for _, s in said)
            shared = ONE * ALL_THE_SAME * cap + question.rho * strength
            lead = Fraction(support * ALL_THE_SAME * cap, shared)
            lowest = lead if lowest is None else min(lowest, lead)
            highest = lead if highest is None else max(highest, lead)
    prior = question.prior[a] - question.prior[b]
    return prior + lowest, prior + highest


def random_case(
    rng: random.Random,
    n: int,
    k: int,
    spread: int | None = None,
    rho: int | None = None,
    equal: bool | None = None,
    ties: bool | None = None,
) -> tuple[Question, Members]:
    decide_at = rng.choice([4595119850, 4595119850, 2944438979, 7])
    cap = rng.choice([default_cap(decide_at), default_cap(decide_at), 2 * 10**9, 1, 10**12])
    spread = spread or rng.choice([cap, 3 * cap, 10**10, 2**57])
    step = max(1, cap // 2) if (rng.random() < 0.3 if ties is None else ties) else 1
    equal = rng.random() < 0.5 if equal is None else equal
    lean = rng.randrange(k)
    members = []
    for _ in range(n):
        weight = ONE if equal else rng.choice([0, 1, ONE // 5, ONE // 2, ONE - 1, ONE, rng.randrange(ONE + 1)])
        word = [rng.randrange(-spread, spread + 1) // step * step for _ in range(k)]
        word[lean] = max(word) if rng.random() < 0.7 else word[lean]
        members.append((weight, None if rng.random() < 0.15 else word))
    prior = [0] * k if rng.random() < 0.6 else [rng.randrange(-3 * 10**9, 1) for _ in range(k)]
    rho = rng.choice([0, 0, 0, 1, 200, 1000]) if rho is None else rho
    return Question(prior, cap, rho, decide_at), members


def check_coalitions(rng: random.Random, rounds: int) -> None:
    for _ in range(rounds):
        n, k = rng.choice([(1, 2), (2, 3), (3, 2), (3, 3), (4, 2), (4, 4), (5, 2), (5, 3), (6, 2), (7, 2)])
        question, members = random_case(rng, n, k)
        pool = Pool(question, members)
        found = n + 1
        for size in range(n + 1):
            lows = {}
            for rival in pool.rivals:
                low, high = searched_leads(question, members, pool.top, rival, size)
                lows[rival] = low
                if rival == pool.runner_up:
                    highest = high
            if min(lows.values()) < question.decide_at:
                found = min(found, size)
            low, high = lead_range(question, members, size)
            assert low == min(lows.values()) // 1 and high == -(-highest // 1), (question, members, size)
        assert margin(question, members) == found, (question, members, found)


def check_promises(rng: random.Random, rounds: int) -> None:
    """Silence is 0; speaking for a hypothesis never lowers it; one member moves a lead by at most two caps."""
    for _ in range(rounds):
        n, k = rng.randrange(1, 9), rng.randrange(2, 6)
        question, members = random_case(rng, n, k)
        a, b = rng.sample(range(k), 2)
        before = plain_lead(question, members, a, b)
        i = rng.randrange(n)
        weight, word = members[i]
        word = word or [0] * k
        changed = list(members)
        changed[i] = (weight, [v + (j == a) * rng.choice([1, question.cap, 2**40]) for j, v in enumerate(word)])
        assert plain_lead(question, changed, a, b) >= before, (question, members, changed)
        changed[i] = (weight, [rng.randrange(-(2**40), 2**40) for _ in range(k)])
        assert abs(plain_lead(question, changed, a, b) - before) * ONE <= 2 * weight * question.cap
        changed[i] = (weight, None)
        silent = belief(question, changed), margin(question, changed), lead_range(question, changed, 1)
        assert abs(plain_lead(question, changed, a, b) - before) * ONE <= weight * question.cap
        changed[i] = (weight, [rng.randrange(-9, 9)] * k)
        assert silent == (belief(question, changed), margin(question, changed), lead_range(question, changed, 1))
        shuffled = rng.sample(members, n)
        assert belief(question, members) == belief(question, shuffled)
        assert margin(question, members) == margin(question, shuffled)


def vector(name: str, question: Question, members: Members) -> dict:
    n = len(members)
    quorum = -(-3 * n // 4)
    sizes = sorted({min(1, n), n - quorum, max(0, 2 * quorum - n - 1)})
    return {
        "name": name,
        "prior": question.prior,
        "cap": question.cap,
        "rho_thousandths": question.rho,
        "decide_at": question.decide_at,
        "weights": [weight for weight, _ in members],
        "words": [word for _, word in members],
        "log_odds": belief(question, members),
        "flip_margin": margin(question, members),
        "ranges": [[size, *lead_range(question, members, size)] for size in sizes],
        "decided": decided(question, members),
    }


def vectors() -> list[dict]:
    rng = random.Random(1)
    nat, far, sure = 10**9, 2**57, 4595119850
    two, three = Question([0, 0], default_cap(sure), 0, sure), Question([0, 0, 0], default_cap(sure), 0, sure)

    def ratios(*values: float | None) -> Members:
        return [(ONE, None if value is None else [round(value * nat), 0]) for value in values]

    cases = [
        ("four members, one against", two, ratios(3, 2.5, 2, -4)),
        ("the same, the three are sure", two, ratios(8, 9, 10, -4)),
        ("all silent", two, ratios(None, None, None, None)),
        ("all say 0", two, ratios(0, 0, 0, 0)),
        ("one speaks", two, ratios(40, None, None, None)),
        ("two who are sure decide exactly", two, ratios(40, 40, None, None)),
        ("one quantum is missing", two, [(ONE, [far, 0]), (ONE, [two.cap - 1, 0]), (ONE, None), (ONE, None)]),
        ("a tie between two hypotheses", two, ratios(1, -1, 2, -2)),
        ("a tie among three, the first is top", three, [(ONE, [0, 0, -nat])] * 4),
        (
            "not the runner-up but the third is the first to flip it",
            three,
            [(ONE, [0, -14 * nat // 10, -3 * nat])] * 3 + [(ONE, [0, -14 * nat // 10, -57 * nat // 100])] * 3,
        ),
        ("no weight at all", two, [(0, [far, -far])] * 4),
        ("weights of a 65536th", two, [(1, [far, -far])] * 5),
        ("rounding: half a quantum goes to the even one", two, [(ONE // 2, [1, 0]), (ONE, None)]),
        ("rounding: one and a half", two, [(ONE // 2, [3, 0]), (ONE, None)]),
        ("the limit of a total", two, [(ONE, [far, -far])] * 3 + [(ONE, [-far, far])]),
        (
            "the limit, cap beyond it: a plain sum",
            Question([0, 0], 50000 * nat, 0, sure),
            [(ONE, [20000 * nat, 0])] * 5 + [(ONE, [-far // 8192, 0])],
        ),
        ("a prior that nobody can turn", Question([0, -50 * nat], two.cap, 0, sure), ratios(-9, -9, -9, -9)),
        ("a prior that is turned", Question([-2 * nat, 0], two.cap, 0, sure), ratios(9, 9, 9, 9)),
        ("sixteen members, a modest word each", two, ratios(*[1.1] * 16)),
        ("sixteen, five of them against", two, ratios(*[9] * 11, *[-9] * 5)),
        ("all saw the same", Question([0, 0], two.cap, 1000, sure), ratios(*[9] * 16)),
        ("a fifth is shared", Question([0, 0], two.cap, 200, sure), ratios(*[9] * 12, *[-1] * 4)),
        (
            "64 hypotheses, one ruled out by each",
            Question([0] * 64, two.cap, 0, sure),
            [(ONE, [-9 * nat * (j == i + 1) for j in range(64)]) for i in range(8)],
        ),
        ("64 hypotheses, all for the last", Question([0] * 64, two.cap, 0, sure), [(ONE, [0] * 63 + [far])] * 7),
        ("one member is the group", two, ratios(9)),
    ]
    sizes = [(4, 2)] * 3 + [(5, 3), (7, 2), (8, 4), (16, 2), (16, 3), (6, 64), (33, 2), (64, 2), (4, 3)]
    while len(cases) < 200:
        n, k = sizes[len(cases) % len(sizes)]
        cases.append((f"random {len(cases)}", *random_case(rng, n, k)))
    return [vector(*case) for case in cases]


def main() -> None:
    if len(sys.argv) not in (2, 3) or sys.argv[1:-1] not in ([], ["--write"]):
        sys.exit(__doc__)
    text = "[\n" + ",\n".join(json.dumps(case) for case in vectors()) + "\n]\n"
    if len(sys.argv) == 3:
        with open(sys.argv[-1], "w", encoding="utf-8") as file:
            file.write(text)
        return
    check_promises(random.Random(2), 500)
    check_coalitions(random.Random(3), 200)
    with open(sys.argv[-1], encoding="utf-8") as file:
        assert file.read() == text, f"{sys.argv[-1]} has other numbers"


if __name__ == "__main__":
    main()
