"""A stored sample must give one table for ever. This follows src/engine/common/conformal/README.md, and no code."""

import struct
from fractions import Fraction
from hashlib import sha256
from math import comb, log

Ballot = tuple[str | None, float]  # a class and its gap; None abstains
Member = dict[str, Ballot]
Says = list[tuple[int, int, int]]  # the places of a member's weight and of its class's prior, and the strength
ONE = 2**32


def h(*parts: bytes) -> bytes:
    return sha256(b"".join(parts)).digest()


def div(a: int, b: int) -> int:
    return a // b if a >= 0 else -(-a // b)


def digest(members: list[Member], classes: list[str]) -> str:
    names = sorted(classes, key=str.encode)
    subjects = sorted({s.encode() for member in members for s in member}, key=lambda s: h(s)[:4] + s)

    def packed(ballot: Ballot | None) -> bytes:
        code, gap = (
            (254, 0) if ballot is None else (255, 0) if ballot[0] is None else (names.index(ballot[0]), ballot[1])
        )
        return struct.pack(">Bd", code, gap)

    def hashed(member: Member) -> bytes:
        ballots = [member.get(s.decode()) for s in subjects]
        if len(members) > 256:
            return h(*(struct.pack(">I", place) + packed(it) for place, it in enumerate(ballots) if it))
        return h(*(h(*map(packed, ballots[i : i + 32])) for i in range(0, len(ballots), 32)))

    return h(
        struct.pack(">I", len(names)),
        *(name.encode() + b"\0" for name in names),
        struct.pack(">I", len(subjects)),
        *(struct.pack(">H", len(s)) + s for s in subjects),
        *sorted(map(hashed, members)),
    ).hex()


def decay(d: int) -> int:
    t = d // 2**9
    e = 2**31 - t + t * t // 2**32 if d < 24 * ONE else 0
    for _ in range(8):
        e = e * e // 2**31
    return e


def limit(tested: int, others: int, surer: int, confidence: int | Fraction) -> int:
    def chance(marked: int) -> Fraction:
        ways = sum(comb(marked, k) * comb(tested + others - marked, tested - k) for k in range(surer + 1))
        return Fraction(ways, comb(tested + others, tested))

    return next((b for b in range(others) if 100 * chance(b + surer + 1) < 100 - confidence), others)


def prevail(mistakes: int, others: int) -> bool:
    return mistakes >= max(3, others) and (mistakes - others) ** 2 >= 2 * (mistakes + others)


class Draw:
    def __init__(self, members: list[Member], classes: list[str], size: int, witnesses: int, seed: str) -> None:
        self.members, self.witnesses = members, witnesses
        self.priors = {name: len(members) + j for j, name in enumerate(classes)}
        version = 1 if len(members) <= 256 else 2
        rest = f"{size}-{len(members)}-{witnesses}-{seed}-{digest(members, classes)}"
        self.stamp = f"spot3-{rest}"
        cases = {s for member in members for s in member if sum(s in it for it in members) >= witnesses}
        self.lots = {s: h(h(f"spot{version}-{rest}".encode()), s.encode()) for s in cases}
        order = sorted(cases, key=self.lots.__getitem__)
        self.first, self.second, self.others = order[: size // 2], order[size // 2 : size], order[size:]

    def says(self, subject: str) -> Says:
        found = []
        for m, member in enumerate(self.members):
            answer, gap = member.get(subject, (None, 0))
            own = [member[s][1] for s in self.first if s in member and member[s][0] is not None]
            if answer is not None:
                rank = sum(it < gap for it in own) + sum(it <= gap for it in own) + 1
                found.append((m, self.priors[answer], 8192 + 24576 * rank // (len(own) + 1)))
        return found

    def beliefs(self, w: list[int], says: Says) -> dict[int, int]:
        return {c: w[c] + sum(div(w[m] * x, 2**15) for m, a, x in says if a == c) for c in self.priors.values()}

    def misses(self, w: list[int], says: Says, truth: int) -> dict[int, int]:
        z = self.beliefs(w, says)
        e = {c: decay(max(z.values()) - z[c]) for c in z}
        return {c: e[c] * (2**63 // sum(e.values())) // 2**31 - ONE * (c == truth) for c in z}

    def weigh(self, truth: dict[str, str]) -> list[int]:
        known = [(self.says(s), self.priors[truth[s]]) for s in self.first if truth[s] in self.priors]
        own = [(c, c, 2**15) for c in self.priors.values()]
        start = [ONE * 3 // 10] * len(self.members) + [0] * len(own)
        places = range(len(start))
        d = [3 * 2**31 for _ in places]
        for says, _ in known:
            for i, c, x in says + own:
                d[i] += x * sum(other for _, a, other in says + own if a == c)
        w, v, r, d = start, [0 for _ in places], 0, [it // 2**31 for it in d]
        for _ in range(10000):
            y = [w[i] + div(v[i] * r, r + 3) for i in places]
            g = [2 * (y[i] - start[i]) for i in places]
            for says, answer in known:
                miss = self.misses(y, says, answer)
                for i, c, x in says + own:
                    g[i] += div(miss[c] * x, 2**15)
            new = [min(max(y[i] - div(g[i], d[i]), 0 if start[i] else -64 * ONE), 64 * ONE) for i in places]
            w, v, pull = new, [new[i] - w[i] for i in places], [(y[i] - new[i]) * d[i] for i in places]
            if max(map(abs, pull)) <= 2**22:
                break
            r = 0 if sum(pull[i] * v[i] for i in places) > 0 else r + 1
        return w

    def guess(self, w: list[int], subject: str) -> tuple[str | None, int]:
        says = self.says(subject)
        z = self.beliefs(w, says)
        *_, (second, _), (best, answer) = sorted((z[c], name) for name, c in self.priors.items())
        lead = (best - second) // 2**16
        if lead == 0 or sum(c == self.priors[answer] for _, c, _ in says) < self.witnesses:
            return None, 0
        return answer, lead << 22 | int.from_bytes(self.lots[subject][28:], "big") >> 10

    def doubted(
        self, truth: dict[str, str], tested: list[tuple[str, str | None]], table: list[str | None], by_class: bool
    ) -> set[str]:
        """`tested` has the truths and verdicts of the second half, and `table` the verdicts of the unchecked cases."""
        answers = [truth[s] for s in self.first + self.second if truth[s] in self.priors]
        tested = [it for it in tested if it[0] in self.priors]
        wrong = [(right, said) for right, said in tested if said not in (right, None)]
        if wrong and len(wrong) >= sum(right == said for right, said in tested):
            return set(self.priors)
        doubted: set[str] = set()
        for c in self.priors:
            found, missed = tested.count((c, c)), [str(said) for right, said in wrong if right == c]
            if not by_class and prevail(sum(said == c for _, said in wrong), found):
                doubted.add(c)
            undecided = table.count(None) * tested.count((c, None)) // max(sum(it is None for _, it in tested), 1)
            reached = table.count(c) + answers.count(c) + undecided
            is_lacking = 2 * reached * len(answers) < len(self.lots) * answers.count(c)
            is_lacking &= prevail(len(missed), found + tested.count((c, None)))
            if is_lacking and len(table) - table.count(None) > reached:
                doubted.update(missed)
        return doubted

    def odds(
        self, truth: dict[str, str], confidence: int, by_class: bool, withholds_at: int = 0
    ) -> dict[str, tuple[str | None, int]]:
        """Each unchecked case's answer and odds. Doubted verdicts at 1 in `withholds_at` are withheld."""
        w = self.weigh(truth)
        for name, c in self.priors.items() if by_class else ():
            w[c] -= 2**24 * round(256 * log(1 + sum(truth[s] == name for s in self.first)))
        tested = [(truth[s], *self.guess(w, s)) for s in self.second]

        def among(part: list[tuple[str, str | None, int]], gap: int) -> int:
            surer = sum(said != right and its >= gap for right, said, its in part)
            if not confidence:
                return (len(part) + 1) // (surer + 1)
            wrong = limit(len(part), len(self.others), surer, confidence)
            return len(self.others) // wrong if wrong else 10**6

        def rate(answer: str | None, gap: int) -> tuple[str | None, int]:
            parts = [[it for it in tested if it[0] == c] for c in self.priors if c != answer] if by_class else [tested]
            return answer, min(among(part, gap) for part in parts) if gap else 0

        def verdict(answer: str | None, odds: int) -> str | None:
            return answer if odds >= withholds_at else None

        rated = {s: rate(*self.guess(w, s)) for s in self.others}
        if not withholds_at:
            return rated
        unaided = [(right, verdict(*rate(said, gap and gap + 1))) for right, said, gap in tested]
        doubted = self.doubted(truth, unaided, [verdict(*it) for it in rated.values()], by_class)
        return {s: (it[0], 1) if verdict(*it) in doubted else it for s, it in rated.items()}
