"""Arrays and frames without a group: labels, `decide_many`, and the calibrated jury against a plain model."""

import enum
import math
import pickle
import subprocess
import sys
import tracemalloc
import unittest
import warnings

import numpy as np
import pandas as pd
import polars as pl

import predictions
from cluster import dice
from credimus import Ballots, Calibration, combine, decide, decide_many

chance = np.random.default_rng(dice().getrandbits(64))
PETS = ["cat", "dog", "fox"]


def model_ballots(known: np.ndarray, truth: np.ndarray, new: np.ndarray, by_class: bool) -> np.ndarray:
    """For each case, the odds in the column of its answer."""
    old_gaps, gaps = (np.array([round(b - a, 6) for *_, a, b in np.sort(it).tolist()]) for it in (known, new))
    odds, said = np.full(len(new), 2**32), new.argmax(axis=1)
    for part in range(new.shape[1]) if by_class else [-1]:
        among = (truth == part) | (not by_class)
        mistakes = (old_gaps[among & (known.argmax(axis=1) != truth)] >= gaps[:, None]).sum(axis=1)
        odds = np.where(said == part, odds, np.minimum(odds, (among.sum() + 1) // (mistakes + 1)))
    return np.eye(new.shape[1], dtype=int)[said] * (odds * (gaps > 0))[:, None]


def some_probabilities(cases: int) -> tuple[np.ndarray, np.ndarray]:
    """Many are 0, and float32 holds them exactly."""
    truth = chance.integers(3, size=cases)
    return chance.multinomial(8, 0.2 + 0.4 * np.eye(3)[truth]) / 8, np.array(PETS)[truth]


def spellings(table: np.ndarray) -> list[object]:
    frame = pd.DataFrame(table, columns=PETS)[["fox", "cat", "dog"]]
    return [
        table.tolist(), table.astype(np.float32), table.astype(">f8"), table.astype(object), np.asfortranarray(table),
        np.repeat(table[:, ::-1], 2, axis=0)[::2, ::-1], frame, frame.astype("Float64"), frame.astype(object),
        frame.to_dict("records"), [row for _, row in frame.iterrows()], pd.DataFrame(table),
        pl.DataFrame(frame.to_dict("list")), pl.DataFrame(table, orient="row"), map(tuple, table),
    ]  # fmt: skip


class Labels(unittest.TestCase):
    def test_every_spelling_of_a_square_table_is_one_table(self) -> None:
        table = np.array([[-9.0, 0, -7], [-8, 0, -9], [-1, -2, 0]])
        for spelled in spellings(table):
            self.assertEqual(decide(spelled, PETS), decide(table, PETS))
        self.assertEqual(set(decide_many(spellings(table), PETS)), set(decide_many(table[None], PETS)))
        self.assertEqual(decide(pl.DataFrame(table, PETS, orient="row")).outcome, "dog")

    def test_prior_and_weights_go_by_label(self) -> None:
        rows = {"a": [7, 0], "b": [9, 0], "c": [8, 0]}
        for classes in ([0, 1], [False, True], [0.0, 1.0], ["ham", "spam"]):
            prior = pd.Series([classes[0], *[classes[1]] * 3]).value_counts(normalize=True)
            got = decide(rows, np.array(classes), prior=prior, weights=pd.Series({"b": 0.5, "a": 1, "c": 1}))
            self.assertEqual(got, decide(list(rows.values()), classes, prior=[0.25, 0.75], weights=[1, 0.5, 1]))
        self.assertEqual(decide([{2.0: 9, 1.0: 0}], [1, 2]).outcome, "2")

    def test_weights_stay_with_the_rows_of_their_frame(self) -> None:
        totals, trust = [[7, 0], [9, 0], [8, 0]], [1, 0.5, 0.25]
        for index in ([2, 0, 1], ["c", "a", "b"], [0, 0, 1]):
            for table in (totals, pd.DataFrame(totals, index)):
                self.assertEqual(decide(table, weights=pd.Series(trust, index)), decide(totals, weights=trust))

    def test_numbers_that_could_be_places_or_classes_are_refused(self) -> None:
        scores = np.array([[0.9, 0.1], [0.2, 0.8]])
        for classes in ([1, 0], ["True", "False"]):
            self.assertRaisesRegex(ValueError, "numbered from 0", decide, [pd.Series([9, 0])], classes)
            self.assertRaisesRegex(ValueError, "numbered from 0", Calibration, pd.DataFrame(scores), classes, classes)
            named = pd.DataFrame(scores, columns=np.arange(2))
            self.assertEqual(decide(named[:1] * 10, classes).outcome, str(classes[1]))
            self.assertRaisesRegex(ValueError, "label these", Calibration(named, [0, 1], classes).ballots, scores)

    def test_an_enumeration_serves_as_hypotheses(self) -> None:
        self.assertEqual(decide([[0, 9, 0]], enum.Enum("Pet", PETS)).outcome, "Pet.dog")

    def test_nan_in_the_place_of_a_row_is_silence(self) -> None:
        rows = pd.Series([[0.9, 0.1], [0.2, 0.8]]).reindex(range(3))
        self.assertEqual(decide_many([rows, rows]).unreadable, [(0, 2), (1, 2)])
        self.assertEqual(Calibration(rows, [0, 1, 1]).ballots(rows).unreadable, [2])

    def test_labels_that_do_not_match_are_named(self) -> None:
        for totals, words in [
            ([{"cat": 0, "dog": 1, "owl": 2}], "has 'owl', but the hypotheses are 'cat', 'dog', 'fox'"),
            ([{"cat": 0, "dog": 1}], "lacks 'fox'"),
            ([pd.Series([0, 1, 2], ["cat", "dog", "dog"])], "'dog' twice"),
            (pd.DataFrame(np.eye(3), PETS), "transpose"),
            (dict.fromkeys(PETS, [0, 1, 2]), "transpose"),
        ]:
            self.assertRaisesRegex(ValueError, words, decide, totals, PETS)


class Many(unittest.TestCase):
    def test_many_tables_are_decided_as_each_alone_and_bad_rows_are_silent(self) -> None:
        tables = chance.normal([0, 9, 0], 3, (7000, 7, 3))
        bad = {(0, 1): math.nan, (3500, 6): -math.inf, (6900, 0): -1e9}
        for place, total in bad.items():
            tables[place][2] = total
        terms = {"independent": True, "prior": [0.5, 0.1, 0.4], "weights": [1, 0.5, 1, 0, 1, 1, 1], "decide_at": 15}
        for given, more in [(tables, {}), (np.asfortranarray(tables, np.float32), terms), (tables.tolist(), terms)]:
            got = decide_many(given, PETS, **more)
            self.assertEqual((got.unreadable, set(got.answers)), (list(bad), {-1, 1}))
            for i in range(0, len(tables), 100):
                one = decide([None if (i, m) in bad else row for m, row in enumerate(given[i])], PETS, **more)
                self.assertEqual((got[i].outcome, got.lead_quanta[i]), (one.outcome, one.promise.lead_quanta))
        self.assertIn("Row 6 can't be read", got.explain(3500))
        self.assertEqual(decide_many(np.ma.masked_equal([[[9, 0], [8, 0]]], 8)).unreadable, [(0, 1)])
        self.assertEqual(decide_many([[[9, 0], None, ["x", 0]]]).unreadable, [(0, 1), (0, 2)])
        self.assertRaisesRegex(ValueError, r"shape \(7, 7000, 3\)", decide_many, tables.swapaxes(0, 1))
        self.assertRaisesRegex(ValueError, r"tables\[1\] has 1 entries", decide_many, [[[1, 0]] * 2, [[1, 0]]])

    def test_explain_says_why_there_is_no_verdict(self) -> None:
        for totals, words in [
            ([[3, 0]] * 3 + [None], "yes leads by 2.59 nats, and a verdict takes a lead of 4.60 nats. Only 3 of 4"),
            ([[9, 0], [0, 9]], "no hypothesis leads"),
            ([None], "No member has reported"),
        ]:
            self.assertIn(words, decide(totals, ["yes", "no"]).explain())
        self.assertRaisesRegex(ValueError, "in nats", decide, [[1, 0]], decide_at=0.99)

    def test_no_large_table_is_copied_whole(self) -> None:
        tables = chance.normal(-3, 1, (60_000, 10, 2)).astype(np.float32)
        calibration = Calibration(tables[:99, 0], [0] * 99)
        tracemalloc.start()
        decide_many(tables)
        combine([calibration.ballots(tables[:, m]) for m in range(10)], 20)
        self.assertLess(tracemalloc.get_traced_memory()[1], 2 * tables.nbytes)
        tracemalloc.stop()


class Jury(unittest.TestCase):
    def test_outcomes_and_odds_are_the_models(self) -> None:
        for table in predictions.tables(chance):
            n, truth = len(table.scores), table.truth[:1000]
            for by_class in (False, True):
                odds = np.sort([model_ballots(it[:1000], truth, it[1000:], by_class) for it in table.scores], axis=0)
                reached = odds[-(n // 2 + 1)] * (n // 2 + 1 - (n - 1) // 3) // (n - (n - 1) // 3)
                cast = [Calibration(it[:1000], truth, by_class=by_class).ballots(it[1000:]) for it in table.scores]
                got = combine(cast, 20)
                np.testing.assert_array_equal(got.odds, reached.max(axis=1))
                np.testing.assert_array_equal(got.answers, np.where(reached.max(1) >= 20, reached.argmax(1), -1))

    def test_every_spelling_of_scores_gives_the_same_ballots(self) -> None:
        (known, truth), (new, _) = some_probabilities(200), some_probabilities(50)
        with np.errstate(divide="ignore"):
            right = list(Calibration(np.log(known), truth, PETS).ballots(np.log(new)))
        self.assertGreater(len(set(right)), 5)
        for old, today in zip(spellings(known), spellings(new), strict=True):
            calibration = pickle.loads(pickle.dumps(Calibration(old, pl.Series(truth), PETS)))
            self.assertEqual(list(calibration.ballots(today)), right)
            self.assertEqual(list(calibration.ballots(pd.DataFrame(new, columns=PETS))), right)
            self.assertEqual(len(calibration.ballots([])), 0)
        turned = Calibration(dict(zip(PETS[::-1], known.T[::-1], strict=True)), truth).ballots(new[:, ::-1])
        self.assertEqual(list(combine([calibration.ballots(new), turned], 5)), list(combine([turned] * 2, 5)))

    def test_a_model_that_never_saw_a_class_holds_it_impossible(self) -> None:
        scores, truth = some_probabilities(300)
        scores = scores @ [[0, 0, 1], [0, 1, 0], [0, 0, 1]]
        right = list(Calibration(scores, truth, PETS).ballots(scores))
        self.assertEqual(list(Calibration(scores[:, 1:], truth, PETS, columns=PETS[1:]).ballots(scores[:, 1:])), right)
        frame = pd.DataFrame(scores[:, 1:], columns=PETS[1:])
        self.assertEqual(list(Calibration(frame, truth, PETS).ballots(frame)), right)

    def test_labels_have_their_record_or_their_confidence(self) -> None:
        said, truth = ["dog"] + ["cat"] * 8 + [math.nan], ["cat"] * 10
        self.assertEqual(list(Calibration(said, truth, PETS).ballots(["fox", None])), [("fox", 5), (None, 0)])
        sure = Calibration(said, truth, PETS, confidence=[0.7] * 10)
        cast = sure.ballots(["cat"] * 3, confidence=[0.7, 0.8, None])
        self.assertEqual((list(cast.odds), cast.unreadable, sure.unreadable, sure.right), ([5, 10, 0], [2], [9], 8))

    def test_a_bad_row_is_a_silent_member_and_the_rows_make_a_frame(self) -> None:
        spoiled = Calibration([[1, 0, 0]] * 59, ["cat"] * 59, PETS).ballots([[1, 0, 0], [math.nan, 0, 1], [0, 1, 0]])
        honest, liar = Ballots.claimed(["cat", "cat", "dog"], PETS, 30), Ballots.claimed(["fox", None, "dog"], PETS)
        got = combine([honest, spoiled, spoiled, liar], 21, subjects=np.arange(7, 10))
        table = "subject,status,outcome,one_in,ballots\n7,undecided,,20,4\n8,undecided,,0,2\n9,decided,dog,40,4\n"
        self.assertEqual((pd.DataFrame(got).to_csv(index=False), pl.DataFrame(got).write_csv()), (table, table))
        self.assertEqual(got.unreadable, [(1, 1), (1, 2)])
        self.assertIn("reached 1 in 20, and needs 1 in 21", got.explain(0))
        self.assertIn("no majority", got.explain(1))
        self.assertEqual(combine([honest, honest, honest, None], 20)[-1], ("2", "decided", "dog", 20, 3))

    def test_a_doubtful_record_gets_a_warning(self) -> None:
        even, uneven = PETS * 20, PETS[:2] * 29 + ["fox"] * 2
        self.assertWarnsRegex(UserWarning, "not a single mistake", Calibration, even, even, PETS)
        self.assertWarnsRegex(UserWarning, "no better than chance", Calibration, even[::-1], even, PETS)
        self.assertWarnsRegex(UserWarning, "'fox' is rare", Calibration, ["dog", *uneven[1:]], uneven, PETS)
        with warnings.catch_warnings():
            warnings.simplefilter("error")
            Calibration(["dog", *even[1:]], even, PETS)
            Calibration(["dog", *uneven[1:]], uneven, PETS, by_class=True)

    def test_what_does_not_match_is_named(self) -> None:
        scores, truth = some_probabilities(48)
        frame, good = pd.DataFrame(scores, columns=PETS), Calibration(scores, truth, PETS)
        cast = good.ballots(frame)
        for words, function, *arguments in [
            ("48 cases, but truth has 47", Calibration, frame, truth[1:]),
            ("truth has 'owl'", Calibration, frame, ["owl", *truth[1:]]),
            (r"truth\[0\] is missing", Calibration, frame, [None, *truth[1:]]),
            ("different indexes", Calibration, frame, pd.Series(truth)[::-1]),
            ("different indexes", Calibration, dict(frame[::-1]), pd.Series(truth)),
            ("different indexes", combine, [cast, good.ballots(dict(frame[::-1]))], 5),
            ("2 columns; expected 3.*columns=", Calibration, scores[:, 1:], truth, PETS),
            ("logarithms=", Calibration, scores * 7, truth, PETS),
            ("a column for each hypothesis", Calibration, scores[:, 0], truth, PETS),
            ("'id'", good.ballots, frame.assign(id=1)),
            ("lacks 'cat'", good.ballots, frame[PETS[1:]]),
            ("label these columns too", Calibration(frame, truth, PETS[::-1]).ballots, scores),
            ("2 entries; expected 3", good.ballots, scores[:3, 1:]),
            ("were probabilities, but these are logarithms", good.ballots, scores - 1),
            ("had scores, but these have bare labels", good.ballots, truth),
            (r"48 cases, but ballots\[1\] has 2", combine, [cast, good.ballots(scores[:2])], 5),
            ("different indexes", combine, [cast, good.ballots(frame[::-1])], 5),
            ("'owl'", combine, [cast, Ballots.claimed(truth, [*PETS, "owl"])], 5),
            ("48 known answers are too few.*at least 49", combine, [cast] * 7, 20),
            ("one_in is 0.05", combine, [cast], 0.05),
        ]:
            self.assertRaisesRegex(ValueError, words, function, *arguments)

    def test_lists_need_no_other_library(self) -> None:
        script = """import sys, credimus
credimus.combine([credimus.Calibration([[1, 0]], [0]).ballots([[0, 1]])], 2), credimus.decide_many([[[9, 0]]])
assert not {"numpy", "pandas", "polars", "sklearn"} & set(sys.modules)"""
        subprocess.run([sys.executable, "-c", script], check=True)


unittest.main(argv=["arrays"])
