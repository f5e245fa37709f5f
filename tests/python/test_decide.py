"""`decide` against a plain model in floating point, against bad tables, and against real members."""

import ctypes
import decimal
import math
import pickle
import unittest
from decimal import Decimal

import numpy as np
import pandas as pd

from cluster import Cluster, dice
from credimus import Evidence, Member, Refused, UnexpectedVerdict, decide, verify
from credimus._promise import IF_INDEPENDENT

chance = dice()
LIMIT = Decimal(2**57) / 10**9


def model_lead(totals: list[list[float]], a: int, independent: bool, prior: list[float], weights: list[float]) -> float:
    n, k = len(totals), len(prior)
    f, majority = (n - 1) // 3, n // 2 + 1

    def against(b: int) -> float:
        d = sorted(min(row[a] - row[b], w * (row[a] - row[b])) for row, w in zip(totals, weights, strict=True))
        if independent:
            return sum(d[f : n - f]) - math.log(math.comb(n - f, f))
        return d[n - majority] - math.log((n - f) / (majority - f))

    return min(against(b) + min(0, math.log(prior[a] / prior[b])) for b in range(k) if b != a) - math.log(k - 1)


def some_totals(members: int, hypotheses: int, signal: float) -> list[list[float]]:
    truth = chance.randrange(hypotheses)
    return [[chance.gauss(signal * (j == truth), 2) for j in range(hypotheses)] for _ in range(members)]


def some_prior(hypotheses: int) -> list[float]:
    shares = [chance.uniform(0.1, 1) for _ in range(hypotheses)]
    return [round(share / sum(shares), 6) for share in shares]


class Tables(unittest.TestCase):
    def test_the_lead_and_the_verdict_are_the_models(self) -> None:
        decided = 0
        for _ in range(400):
            n, k, independent = chance.choice([*range(1, 27), 256]), chance.randint(2, 6), chance.random() < 0.5
            totals, prior = some_totals(n, k, chance.uniform(0, 14)), some_prior(k)
            weights, at = [chance.choice([1, 1, 1, 1, 1, 0.25, 0]) for _ in totals], chance.uniform(0.5, 6)
            got = decide(totals, independent=independent, prior=prior, weights=weights, decide_at=at)
            heard = [row if weight else [0.0] * k for row, weight in zip(totals, weights, strict=True)]
            leads = [model_lead(heard, a, independent, prior, weights) for a in range(k)]
            self.assertAlmostEqual(float(got.promise.lead), leads[got.leader], delta=1e-6)
            self.assertEqual(got.outcome, next((str(a) for a in range(k) if leads[a] >= at), None))
            self.assertAlmostEqual(got.posterior[got.leader], max(1 / k, 1 / (1 + math.exp(-leads[got.leader]))), 6)
            self.assertEqual((got.promise.silent, got.promise.one_in), (weights.count(0), int(math.exp(at))))
            sums = np.log(prior) + np.sum(heard, axis=0)
            np.testing.assert_allclose(np.array(got.textbook.sum.log_odds_quanta) / 1e9, sums - sums.max(), atol=1e-6)
            decided += got.outcome is not None
        self.assertTrue(80 < decided < 320, decided)

    def test_a_liar_is_left_out_and_owns_only_textbook_bayes(self) -> None:
        got = decide([[4, 0], [-900, 0], [5, 0], [3, 0]], ["yes", "no"], independent=True)
        self.assertEqual((got.left_out, got.promise.lead), ((1, 2), 7 - Decimal("1.098612289")))
        self.assertEqual(
            got.explain().splitlines(),
            [
                "decided: yes",
                "If likelihoods are true, which nobody has tested, at most 1 question in 99 gets a wrong verdict, "
                "even if 1 of 4 members lies.",
                "This assumes that honest members report true likelihoods. "
                "One member's reports are added up as independent, and so are different members' totals.",
                "Textbook Bayes, taking every member at its word, would give: no, above 99.99 %.",
            ],
        )

    def test_textbook_bayes_is_bayes_rule_and_independence_is_named_where_it_would_decide(self) -> None:
        said = decide([[3, 0]] * 4, ["worn", "sound"], prior=[0.001, 0.999]).explain()
        self.assertIn("would give: worn, 99.39 %.", said)
        self.assertNotIn("independent=True", said)
        self.assertIn("independent=True", decide([[0, 5]] * 25).explain())
        self.assertNotIn("independent=True", decide([[0, 0.1]] * 25, independent=True).explain())

    def test_pickles_with_the_mean_load_without_it(self) -> None:
        def pickled(share: bytes, more: bytes) -> bytes:
            return b"ccredimus._promise\nTextbook\n((F" + share + b"\nt(I0\nt" + more + b"tR"

        self.assertEqual(pickle.loads(pickled(b"0.5", pickled(b"1.0", b"N")) + b".").sum.posterior, (1.0,))  # 0.9.0
        self.assertIsNone(pickle.loads(pickled(b"0.5", b"") + b"."))  # 0.8.0

    def test_arrays_count_as_lists_and_floats_are_rounded(self) -> None:
        table = np.array(some_totals(7, 3, 5))
        for array in (table, table.astype(np.float32), table.astype(int), np.asfortranarray(table), table[::2, ::-1]):
            self.assertEqual(decide(array), decide(array.tolist()))
            self.assertEqual(decide(array), decide([list(row) for row in array]))
        terms = {"prior": [0.2, 0.3, 0.5], "weights": [0.5] * 7}
        self.assertEqual(decide(table, **terms), decide(table, **{name: np.array(it) for name, it in terms.items()}))
        self.assertEqual(decide([[math.log(3), 0]]).promise.lead_quanta, 1098612289)
        self.assertEqual(decide([None, [1, 0]]), decide([[9, 0], [1, 0]], weights=[0, 1]))

    def test_totals_at_the_limit_are_exact_in_any_context(self) -> None:
        row = [LIMIT, -LIMIT]
        with decimal.localcontext(decimal.Context(prec=3)):
            self.assertEqual(decide([row]).promise.lead_quanta, 2**58)
            self.assertEqual(decide([row], prior=["0.25", "0.75"]).promise.lead_quanta, 2**58 - 1098612289)
        self.assertEqual(decide([[-LIMIT] * 63 + [LIMIT]] * 256, independent=True).outcome, "63")

    def test_a_bad_table_is_refused_with_the_cause_and_the_place(self) -> None:
        good = [[1, 0], [2, 0]]
        for totals, terms, words in [
            ([[1, 0], [0, math.nan]], {}, r"totals\[1\]\[1\] is nan, which is not a number"),
            (np.array([[1, 0], [-np.inf, 0]]), {}, r"totals\[1\]\[0\] is infinite.* floor"),
            (np.ma.masked_equal(good, 2), {}, r"totals\[1\]\[0\] is None"),
            ([[True, 0]], {}, "not a number"),
            ([["1\0", 0]], {}, "not a number"),
            (np.zeros((2, 2, 2)), {}, r"totals\[0\]\[0\] .* not a number"),
            ([[1, 0], [1, 0, 0]], {}, r"totals\[1\] has 3 entries; expected 2"),
            ([[1, 0], []], {}, r"totals\[1\] has 0 entries"),
            ([[0, LIMIT + Decimal("1e-9")]], {}, r"totals\[0\]\[1\] .* beyond the limit of 144,115,188 nats"),
            ([[-1e300, 0]], {}, "beyond the limit"),
            ([["0.0000000001", 0]], {}, "more than nine decimals"),
            ([], {}, "0 rows"),
            ([[1, 0]] * 257, {}, "257 rows"),
            ([[1]], {}, "2 to 64 hypotheses, not 1"),
            ([[1] * 65], {}, "2 to 64 hypotheses, not 65"),
            (good, {"hypotheses": ["a", "b", "c"]}, r"totals\[0\] has 2 entries; expected 3"),
            (good, {"hypotheses": ["a", "a"]}, "the same"),
            (good, {"prior": [0, 1]}, r"prior\[0\]"),
            (good, {"prior": [0.2, 0.2]}, "adds up to 0.4"),
            (good, {"weights": [1]}, "weights has 1 entries; expected 2"),
            (good, {"weights": [1, 1.5]}, r"weights\[1\]"),
            (good, {"decide_at": 0}, "decide_at"),
            (good, {"decide_at": 50001}, "decide_at"),
        ]:
            self.assertRaisesRegex(ValueError, words, decide, totals, **terms)
        for totals in ([1.5, 2.5], np.array([1.5, 2.5]), ["12", "34"], {"a": [5, 7]}, [{1, 2}], None):
            self.assertRaisesRegex(TypeError, "totals", decide, totals)


class Members(unittest.TestCase):
    def test_a_group_a_certificate_and_a_table_agree_to_the_quantum(self) -> None:
        for case in range(12):
            names, independent, is_silent = list("abcde"[: chance.randint(2, 5)]), case % 2 == 1, case % 3 == 0
            totals, prior = some_totals(7, len(names), 12 * (case % 4 > 1)), some_prior(len(names))
            question = members[0].ask(f"case {case}", names, independent=independent, prior=prior, wait_for_all=True)
            cluster.settle()
            for member, row in list(zip(members, totals, strict=True))[is_silent:]:
                member.tell(question, "all", loglik=row, ack="final")
            belief = members[6].read(question)
            verdict = verify(members[6].certificate(question), cluster.genesis, valid_only=True)
            self.assertEqual(belief.mode, "independent" if independent else "median")
            table = decide([None] * is_silent + totals[is_silent:], names, independent=independent, prior=prior)
            hint = IF_INDEPENDENT * table.enough_if_independent  # a certificate lacks the totals of other hypotheses
            self.assertEqual((belief.promise, belief.explain()), (verdict.promise, verdict.explain() + hint))
            self.assertEqual({total.name for total in verdict.promise.totals}, {f"m{i}" for i in range(is_silent, 7)})
            said = [
                (it.promise.lead_quanta, it.promise.leader, it.promise.rival, it.textbook.sum.log_odds_quanta)
                + tuple((total.member, total.total_quanta, total.kept) for total in it.promise.totals)
                for it in (belief, verdict, table)
            ]
            self.assertEqual(said, [said[0]] * 3)
            self.assertEqual(table.log_odds_quanta, belief.log_odds_quanta)
            self.assertEqual(verdict.outcome, None if is_silent else table.outcome)

    def test_a_classifier_gives_its_labels_and_log_likelihoods_as_arrays(self) -> None:
        others = np.array([False, True]), np.array([0.0, 1.5]), np.array(["a", "b"], dtype=object)
        for labels in (*others, np.arange(3), [3, 4, 5], list(np.arange(6, 9)), np.array(["cat", "dog", "fox"])):
            question = members[0].ask("labels", labels)
            self.assertEqual(members[0].read(question).hypotheses, tuple(map(str, labels)))
        members[0].tell(question, "image", loglik=np.array([-1, -2, -3.5], dtype=np.float32), ack="committed")
        self.assertEqual([said.loglik for said in members[0].evidence(question)], [(-1, -2, Decimal("-3.5"))])

    def test_log_likelihoods_are_read_only_as_one_row(self) -> None:
        question = members[0].ask("rows", ["cat", "dog", "fox"])
        for misread in ("123", b"123", {1, 2, 3}):
            self.assertRaisesRegex(TypeError, "expected a list", members[0].tell, question, "a", loglik=misread)
        for table in (np.zeros((1, 3)), [np.zeros(3)], [[0, 0, 0]]):
            self.assertRaisesRegex(TypeError, "one row", members[0].tell, question, "a", loglik=table)
        for name, row in enumerate(((ctypes.c_double * 3)(1, 0, 0), np.array([True, False, False]))):
            members[0].tell(question, str(name), loglik=row, ack="committed")
        self.assertEqual([said.loglik for said in members[0].evidence(question)], [(1, 0, 0)] * 2)

    def test_labelled_rows_and_priors_are_read_by_their_labels(self) -> None:
        question = members[0].ask("by label", ["spam", "ham"], prior=pd.Series({"ham": 0.75, "spam": 0.25}))
        self.assertAlmostEqual(members[0].read(question).terms.prior[0], 0.25)
        row = {"ham": -9.0, "spam": 0.0}
        for name, spelled in enumerate((row, pd.Series(row), pd.DataFrame([row]), pd.Series([0.0, -9.0]))):
            members[0].tell(question, str(name), loglik=spelled, ack="committed")
        self.assertEqual([said.loglik for said in members[0].evidence(question)], [(0, -9)] * 4)
        self.assertRaisesRegex(ValueError, "'eggs'", members[0].tell, question, "a", loglik={"eggs": 0, "ham": 1})
        bad, good = members[0].topics()["threats"].hypotheses
        members[0].tell("evil.example", "a", topic="threats", loglik={good: 0, bad: 1}, ack="committed")
        self.assertGreater(members[0].lookup("evil.example")[0].probability, 0.5)

    def test_the_promise_is_demanded_and_late_rows_are_counted(self) -> None:
        for member in members[:6]:
            question = member.ask("Worn?", ["yes", "no"], subject="pump 7", one_in=20, independent=True)
            member.tell(question, "a", llr=9, ack="final")
        rows = [Evidence(question, "b", llr=1), Evidence(member.ask("Loose?", ["yes", "no"]), "b", llr=1)]
        self.assertRaisesRegex(Refused, "too late", member.tell_many, rows)
        written = member.tell_many(rows, atomic=False)
        self.assertEqual((written.accepted, written.late), (1, 1))
        files = member.certificate(question), cluster.genesis
        self.assertEqual(verify(*files, one_in=20, allow_independent=True).outcome, "yes")
        self.assertRaises(UnexpectedVerdict, verify, *files, one_in=20)
        self.assertRaises(UnexpectedVerdict, verify, *files, one_in=21, allow_independent=True)

    def test_an_older_mode_makes_no_promise_and_keeps_its_terms(self) -> None:
        question = members[0].ask("older", ["yes", "no"], evidence="own", cap=1, ack="final")
        for it in (
            members[0].read(question),
            verify(members[0].certificate(question), cluster.genesis, valid_only=True),
        ):
            self.assertEqual((it.promise, it.textbook), (None, None))
            self.assertIn("no promise", it.explain())
        self.assertRaisesRegex(Refused, "^cap: ", members[0].ask, "newer", ["yes", "no"], cap=1)


with Cluster(7) as cluster:
    members = [Member(member.directory) for member in cluster.members]
    assert unittest.main(argv=["decide"], exit=False).result.wasSuccessful()
