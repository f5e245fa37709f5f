"""A real group's spot check from Python. The oracle computes each sample and table again, from the manual alone."""

import math
import sys
import time
import unittest
from pathlib import Path
from unittest import mock

import pandas

from cluster import Cluster, dice
from credimus import Ballots, Calibration, CheckedTable, Member, Refused, UnexpectedVerdict, verify_table

sys.path.append(str(Path(__file__).parents[1] / "oracle"))
import verifier

CLASSES, CHANCE = ["legit", "fraud"], dice()


def cases(first: int, count: int) -> dict[int, str]:
    return {first + i: CHANCE.choice(CLASSES) for i in range(count)}


def scores(truth: dict[int, str], skill: float) -> list[list[float]]:
    shares = [1 / (1 + math.exp(CHANCE.gauss(skill if it == "fraud" else -skill, 1))) for it in truth.values()]
    return [[share, 1 - share] for share in shares]


def propose(topic: str, **terms: object) -> None:
    for member in MEMBERS[:3]:
        member.propose_topic(topic, CLASSES, kind="jury", one_in=10, **terms)
    GROUP.settle()


def cast(topic: str, truth: dict[int, str], ballots: list[Ballots]) -> None:
    for member, own in zip(MEMBERS, ballots, strict=False):
        member.cast_votes(topic, list(truth), own, ack="final")
    GROUP.settle()


class GroupChecks(unittest.TestCase):
    def table(self, topic: str, **demands: object) -> CheckedTable:
        GROUP.settle()
        file = MEMBERS[2].spot_check_certificate(topic, ballots=True)
        claim = verifier.verify(file, verifier.trust(Path(GROUP.genesis).read_text()))
        self.assertTrue(claim.signed.boxes)
        return MEMBERS[3].checked_table(topic, GROUP.genesis, require_ballots=True, **demands)

    def test_models_without_known_answers_get_a_table(self) -> None:
        checker, truth = MEMBERS[0], cases(0, 400)
        propose("pay", checkers=["m0", "m1"], check_limit=3600)
        self.assertEqual(checker.topics()["pay"].checkers.time_limit, 3600)
        tables = [[[1, 0], [0.5, 0.5], *scores(truth, skill)[2:]] for skill in (1.5, 1.5, 1.5, -2)]
        cast("pay", truth, [Ballots.uncalibrated(it, CLASSES) for it in tables])
        self.assertRaises(Refused, MEMBERS[2].draw_spot_check, "pay", 150)
        self.assertRaisesRegex(ValueError, "give the size", checker.draw_spot_check, "pay")
        check = checker.draw_spot_check("pay", 150)
        self.assertEqual([checker.draw_spot_check("pay", size) for size in (None, 150)], [check] * 2)
        self.assertRaisesRegex(ValueError, "sample of 150", checker.draw_spot_check, "pay", 100)
        GROUP.settle()
        self.assertRaisesRegex(Refused, "only m0", MEMBERS[1].draw_spot_check, "pay", 150)
        truth[int(check.subjects[0])] = None
        answers, series = [truth[int(it)] for it in check.subjects], pandas.Series(truth)
        for bad in answers[1:], ["froud"] * 150, [None] * 150, pandas.Series(answers), pandas.concat([series] * 2):
            self.assertRaises(ValueError, checker.answer_spot_check, check, bad)
        slipped = answers[1:] + answers[:1]
        self.assertRaisesRegex(Refused, "doubtful", checker.answer_spot_check, check, slipped, doubt=True)
        voted = MEMBERS[1].abandon_spot_check("pay", check.number)
        self.assertEqual((voted.stage, voted.abandoned_by), ("answering", ("m1",)))
        final = checker.answer_spot_check(check, series[::-1], doubt=True)
        self.assertRaisesRegex(Refused, "is final", checker.abandon_spot_check, "pay", check.number)
        self.assertEqual(checker.answer_spot_check(check, answers), final)
        self.assertRaisesRegex(Refused, "can't be changed", checker.answer_spot_check, check, ["legit"] * 150)
        table = self.table("pay", after=0, one_in=10, max_age=3600)
        self.assertEqual((table.immediate, tuple(table.members.values())), (final.immediate, final.members))
        self.assertEqual(table.to_frame().query("status == 'checked'").index.tolist(), check.subjects)
        self.assertEqual([it.weight < 0.05 for it in final.members], [False, False, False, True])
        self.assertEqual([it.decided for it in checker.spot_checks("pay").spot_checks], [table.decided])

    def test_a_gate_follows_the_last_check(self) -> None:
        checker, known, position = MEMBERS[0], cases(0, 400), "0"
        calibration = Calibration(scores(known, 3), list(known.values()), CLASSES, by_class=True)
        propose("door", checkers=["m0"], by_class=True)
        for member in MEMBERS:
            member.cast_vote("door", "first", "legit", 1000, gap=math.inf)

        def assert_gate(refusal: str | None, within: int = 3600) -> None:
            with self.assertRaisesRegex(UnexpectedVerdict, refusal) if refusal else self.subTest():
                MEMBERS[1].gate("door", "first", GROUP.genesis, checked_within=within)

        before = "has ended yet"
        for day, (skill, size, after) in enumerate(
            [(3, 300, None), (-3, 100, "broken"), (3, 150, "unclear"), (3, 300, None)]
        ):
            truth = cases(1000 * day, 300)
            cast("door", truth, [calibration.ballots(scores(truth, skill)) for _ in MEMBERS])
            check = checker.draw_spot_check("door", size)
            assert_gate(before)
            checker.answer_spot_check(check, truth | {"first": "legit"})
            position, before = self.table("door", after=position).until, after
            assert_gate(after)
            if after == "broken":
                self.assertRaisesRegex(UnexpectedVerdict, "broken", MEMBERS[1].gate, "door", "first", GROUP.genesis)
                self.assertRaisesRegex(UnexpectedVerdict, "broken", list, MEMBERS[1].results("door", GROUP.genesis))
            MEMBERS[1].gate("door", "first", GROUP.genesis, allow_broken_bound=after == "broken")
        assert_gate("dates from", 0)
        MEMBERS[1].gate("door", "first", GROUP.genesis, checked_within=3600, checkers=["m1", "m0"])
        for why, error in ("fetching", TimeoutError), ("dropped", Refused):
            lacked = Refused({"status": 404, "error": "NOT_FOUND", "detail": "it is lacking", "spot_check": why})
            with mock.patch("credimus._gate.fetch_proofs", side_effect=lacked), self.assertRaises(error):
                MEMBERS[1].gate("door", "first", GROUP.genesis, checked_within=3600, timeout=2)
            lacked = Refused({"status": 404, "error": "UNKNOWN_QUESTION", "detail": "it is lacking", "verdict": why})
            with mock.patch("credimus._gate.fetch_proofs", side_effect=lacked), self.assertRaises(error):
                MEMBERS[1].gate("door", "first", GROUP.genesis, checked_within=3600, timeout=2)
        with self.assertRaisesRegex(UnexpectedVerdict, "the word of m0"):
            MEMBERS[1].gate("door", "first", GROUP.genesis, checked_within=3600, checkers="m00")
        self.assertRaisesRegex(UnexpectedVerdict, "the word of m0", self.table, "door", checkers=[])
        with mock.patch("credimus._verify.time", mock.Mock(time=lambda: time.time() - 3600)):
            assert_gate("from the future")

    def test_old_cases_do_not_open_the_gate(self) -> None:
        propose("holiday", checkers=["m0"])
        for first, vote, refusal in (0, "legit", None), (1000, "fraud", "within that time.*broken"):
            old, recent = (
                dict.fromkeys(range(*it), "legit") for it in ((first, first + 900), (first + 900, first + 1000))
            )
            cast("holiday", old, [Ballots.claimed(["legit"] * 900, CLASSES)] * 4)
            time.sleep(2)
            began = time.time()
            cast("holiday", recent, [Ballots.claimed([vote] * 100, CLASSES)] * 4)
            final = MEMBERS[0].answer_spot_check(MEMBERS[0].draw_spot_check("holiday", 1000), old | recent)
            self.assertEqual(final.immediate.finding, "kept")
            GROUP.settle()
            with (
                mock.patch("credimus._recent_check.time", mock.Mock(**{"time.return_value": began})),
                self.assertRaisesRegex(UnexpectedVerdict, refusal) if refusal else self.subTest(),
            ):
                MEMBERS[1].gate("holiday", 0, GROUP.genesis, checked_within=1)

    def test_a_check_of_megabytes_opens_the_gate(self) -> None:
        propose("year", checkers=["m0"])
        truth = dict.fromkeys((f"{case:0100}" for case in range(12_000)), "legit")
        cast("year", truth, [Ballots.claimed(["legit"] * len(truth), CLASSES)] * 4)
        MEMBERS[0].answer_spot_check(MEMBERS[0].draw_spot_check("year", 300), truth)
        GROUP.settle()
        self.assertGreater(len(MEMBERS[1].spot_check_certificate("year")), 1 << 20)
        MEMBERS[1].gate("year", next(iter(truth)), GROUP.genesis, checked_within=3600)

    def test_a_table_has_the_late_ballots_and_counts_what_it_may_lack(self) -> None:
        propose("quick", early=True)
        cast("quick", cases(0, 9), [Ballots.claimed(["legit"] * 9, CLASSES)] * 3)
        unbacked = Ballots.uncalibrated(["fraud"], CLASSES)
        self.assertRaisesRegex(ValueError, "no checkers", MEMBERS[3].cast_votes, "quick", [0], unbacked)
        MEMBERS[3].cast_votes("quick", range(4), Ballots.claimed(["fraud"] * 4, CLASSES), ack="final")
        file = MEMBERS[3].table_certificate("quick", ballots=True)
        table = verify_table(file, GROUP.genesis)
        late = sorted(
            case.subject for case, jurors in zip(table, table.jurors(), strict=True) if jurors[3].vote == "fraud"
        )
        self.assertEqual((late, table.may_lack_ballots, table.spot_checks), ([*"0123"], 5, None))
        self.assertEqual(verifier.verify(file, verifier.trust(Path(GROUP.genesis).read_text())).late[1], 5)


with Cluster(4) as GROUP:
    MEMBERS = [Member(it.directory) for it in GROUP.members]
    result = unittest.main(argv=sys.argv[:1], exit=False).result
sys.exit(not result.wasSuccessful())
