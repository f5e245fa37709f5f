"""The module against the certificates of tests/oracle/claims.py, which CLAIMS names."""

import json
import os
import re
import sys
import tempfile
import time
import unittest
from decimal import Decimal
from functools import partial
from pathlib import Path
from typing import Any
from unittest import mock

import credimus
from credimus import InvalidCertificate, NotChecked, UnexpectedVerdict, verify_report, verify_spot_check
from credimus._recent_check import JuryProofs
from credimus._spared import RESERVED_NETWORKS

sys.path.append(str(Path(__file__).parents[1] / "oracle"))
import checks
import dockets
import topics

CLAIMS = json.loads(Path(os.environ["CLAIMS"]).read_bytes())
GENESIS = CLAIMS["genesis"].encode()
FILES = {case["about"]: case["file"].encode() for case in CLAIMS["cases"]}
FAILURES = {"invalid": InvalidCertificate, "not checked": NotChecked, "unexpected": UnexpectedVerdict}
# These certificates test the formats. The defaults have tests of their own.
verify, verify_absence, verify_blocklist, verify_list, verify_table = (
    partial(getattr(credimus, name), valid_only=True)
    for name in ("verify", "verify_absence", "verify_blocklist", "verify_list", "verify_table")
)


def judge(case: dict[str, Any], claim: str = "belief", not_before_us: int = 0, **pins: object) -> object:
    function = {"belief": verify, "absence": verify_absence, "list": verify_list}[claim]
    roster, max_age = case["roster"] and case["roster"].encode(), int(time.time() - not_before_us / 1e6)
    with tempfile.NamedTemporaryFile(buffering=0) as file:
        file.write(case["file"].encode())
        return function(file.name, GENESIS, roster=roster, max_age=max_age, **pins)


class Reports(unittest.TestCase):
    def test_each_report_gets_its_answer(self) -> None:
        for case in CLAIMS["reports"]:
            with self.subTest(case["about"]):
                files, pins = (case["file"].encode(), GENESIS), case["demand"]
                roster = case["roster"] and case["roster"].encode()
                if case["answer"] in FAILURES:
                    self.assertRaises(FAILURES[case["answer"]], verify_report, *files, roster=roster, **pins)
                else:
                    self.assertEqual(verify_report(*files, roster=roster, **pins).name, case["name"])

    def test_a_report_has_what_was_signed_and_is_no_verdict(self) -> None:
        heat, flow, level, vote, ban = (case["file"].encode() for case in CLAIMS["reports"][:5])
        report = verify_report(heat, GENESIS, author="east", content=b"a reading")
        self.assertEqual((report.loglik, report.value, report.observed_us, report.clock.seq), ((7,), None, 5, 2))
        self.assertEqual([(dep.member, dep.seq) for dep in report.clock.deps], [(0, 9), (2, 2**32 + 4)])
        self.assertEqual(verify_report(flow, GENESIS).loglik, (Decimal("-1e-9"), 0, -3))
        self.assertEqual(verify_report(level, GENESIS).value, -215)
        ballot = verify_report(vote, GENESIS)
        self.assertEqual((ballot.topic, ballot.subject, ballot.odds, ballot.item_index), ("fraud", "case 7", 40, 4))
        marks = [(one.reach, one.until_us, one.by_hand) for one in (report, verify_report(ban, GENESIS))]
        self.assertEqual(marks, [("itself", None, False), ("and-below", None, True)])
        for pins in {"author": "west"}, {"author": ""}, {"content": b""}, {"question": ""}, {"observation": ""}:
            self.assertRaises(UnexpectedVerdict, verify_report, heat, GENESIS, **pins)
        self.assertRaises(UnexpectedVerdict, verify, heat, GENESIS)


class Claims(unittest.TestCase):
    def test_each_claim_gets_its_answer(self) -> None:
        for case in CLAIMS["cases"]:
            with self.subTest(case["about"]):
                if case["answer"] in FAILURES:
                    self.assertRaises(FAILURES[case["answer"]], judge, case, **case["demand"])
                    continue
                entries = getattr(judge(case, **case["demand"]), "entries", ())
                got = [[one.subject, one.outcome == "benign", one.support, one.disputed] for one in entries]
                self.assertEqual(got, case["entries"])

    def test_each_case_and_table_gets_its_answer(self) -> None:
        for case in CLAIMS["dockets"]:
            file = case["file"].encode()
            with self.subTest(case["about"]):
                if case["answer"] in FAILURES:
                    for function in verify, verify_table:
                        self.assertRaises(FAILURES[case["answer"]], function, file, GENESIS)
                elif case["table"]:
                    demand = {"one_in": case["table"]["one_in"]}
                    if case["table"]["members"] < 4:  # they tolerated no liar, and the signers tolerate one
                        self.assertRaises(UnexpectedVerdict, verify_table, file, GENESIS, **demand)
                        demand = {}
                    got = verify_table(file, GENESIS, after=case["table"]["after"], **demand)
                    self.assertEqual([[it.subject, *it[2:]] for it in got], case["table"]["rows"])
                    self.assertEqual(got.caseload and [*got.caseload], case.get("caseload"))
                    if "called" in case:
                        self.assertEqual(sum(map(bool, got.jurors())), case["called"])
                    else:
                        self.assertRaises(ValueError, list, got.jurors())
                else:
                    self.assertEqual(verify(file, GENESIS).subject, "a.png")

    def test_each_spot_check_gets_its_answer(self) -> None:
        for case in CLAIMS["checks"]:
            with self.subTest(case["about"]):
                if case["answer"] != "holds":
                    self.assertRaises(InvalidCertificate, verify_spot_check, case["file"].encode(), GENESIS)
                    continue
                got = verify_spot_check(case["file"].encode(), GENESIS, after=case["after"], one_in=5, topic="fraud")
                read = {
                    "rows": [*map(list, got)], "until": got.until, "finding": got.immediate.finding,
                    "weights": [round(it.weight * 1e6) for it in got.members.values()],
                    "wrong_at_most": got.wrong_at_most, "has_ballots": got.recomputed,
                }  # fmt: skip
                self.assertEqual(case | read, case)
                self.assertEqual((got.checker, got.history.open, got.history.lapsed_cases), ("east", 4, 50))

    def test_a_spot_check_passes_only_for_what_it_is(self) -> None:
        (file,) = (it["file"].encode() for it in CLAIMS["checks"] if it.get("has_ballots") is False)
        for demand in {"topic": "spam"}, {"one_in": 6}, {"after": 0}, {"max_age": 60}, {"require_ballots": True}:
            self.assertRaises(UnexpectedVerdict, verify_spot_check, file, GENESIS, **demand)
        for function in verify, verify_table, verify_list:
            self.assertRaises(UnexpectedVerdict, function, file, GENESIS, topic="fraud")

    def test_a_gate_takes_only_a_fresh_history_of_the_verdicts_own_jury(self) -> None:
        check = checks.Check().file().encode()  # the third, at 1 in 4

        def gate(age: int = 600, sealed: int = 7, one_in: int = 4, tested: int = 4, **changes: object) -> None:
            table = checks.with_late([], tested=tested, **changes).encode()
            recent = JuryProofs(table, check, dockets.SECONDS + age - 3600)
            with mock.patch("time.time", return_value=dockets.SECONDS + age):
                credimus.verify(dockets.logged(since=sealed).encode(), GENESIS, one_in=one_in, _proofs=recent)

        gate()
        for words, changes in {
            "out of date": {"age": 601}, "earlier jury": {"sealed": 1}, "no spot checks": {"checks": ...},
            "lapsed": {"finding": 1}, "only 1 in 19": {"tested": 19, "one_in": 0},
            "dates from": {"newest": dockets.SECONDS - 3001}, "another spot check than number 4": {"ended": 4},
            "another spot check than number 3": {"tested": 20, "one_in": 0},
        }.items():  # fmt: skip
            self.assertRaisesRegex(UnexpectedVerdict, words, gate, **changes)

    def test_by_default_a_gate_needs_fresh_proof_that_the_bound_is_not_broken(self) -> None:
        def gate(table: str, age: int = 600, **waivers: bool) -> None:
            with mock.patch("time.time", return_value=dockets.SECONDS + age):
                credimus.verify(case.encode(), GENESIS, _proofs=JuryProofs(table.encode()), **waivers)

        group = topics.Group({}, logged=topics.array(dockets.CASE, {}), epoch=1, rules=12)
        case, broken = dockets.as_version(4, group.of_logged()), checks.with_late([], broken=3, finding=2)
        gate(checks.with_late([]))
        gate(checks.with_late([], checks=...), age=10**6)
        for words, table, age in [
            ("bound broken", broken, 600), ("out of date", checks.with_late([]), 601), ("proves no", "", 600),
            ("proves no", dockets.table(dockets.ROWS), 600),
        ]:  # fmt: skip
            self.assertRaisesRegex(UnexpectedVerdict, f"{words}.*allow_broken_bound", gate, table, age)
            gate(table, age, allow_broken_bound=True)
        self.assertRaises(InvalidCertificate, gate, broken.replace("case 107", "case 108"))

    def test_each_question_gets_its_answer_and_its_record(self) -> None:
        for case in CLAIMS["tracks"]:
            file = case["file"].encode()
            with self.subTest(case["about"]):
                if case["answer"] in FAILURES:
                    for function in verify, verify_table:
                        self.assertRaises(FAILURES[case["answer"]], function, file, GENESIS)
                    continue
                if "rows" in case:
                    got = verify_table(file, GENESIS, one_in=20)
                    rows = [[it.subject, it.outcome, reason] for it, reason in zip(got, got.reasons, strict=True)]
                    self.assertEqual((rows, got.one_in, got.members), (case["rows"], 20, 4))
                else:
                    got = verify(file, GENESIS)
                    self.assertEqual((got.reason, got.jury, got.probabilities), (case.get("reason"), None, {}))
                    self.assertRegex(got.explain(), "^The verdict is fraud" if got.outcome else "^There is no verdict")
                self.assertEqual(got.record and [list(it) for it in got.record.counts.values()], case.get("counts"))

    def test_a_question_meets_demands_by_its_record(self) -> None:
        file = CLAIMS["tracks"][0]["file"].encode()
        self.assertIn("if east answers truly", verify(file, GENESIS, one_in=20, min_accuracy="0.875").explain())
        for demand in {"one_in": 21}, {"min_accuracy": "0.876"}, {"min_probability": "0.01"}:
            self.assertRaises(UnexpectedVerdict, verify, file, GENESIS, **demand)

    def test_late_ballots_join_their_cases(self) -> None:
        for case in (it for it in CLAIMS["dockets"] if "late" in it):
            got = verify_table(case["file"].encode(), GENESIS)
            counts = [sum(it.cast for it in jurors) for jurors in got.jurors()]
            self.assertEqual([counts, got.may_lack_ballots], case["late"], case["about"])

    def test_ballots_have_the_names_of_their_time(self) -> None:
        (file,) = (it["file"] for it in CLAIMS["dockets"] if it["about"] == "a table with ballots")
        first, _, third, _, last = verify_table(file.encode(), GENESIS).jurors()
        self.assertEqual(first[2:], (("s:\u00fcd!", False, None, 0, False), ("gone", True, "legit", 31, False)))
        self.assertEqual(last[1:3], (("east", True, None, 0, False), ("south", True, "fraud", 90, True)))
        self.assertEqual([it.name for it in third[3:]], ["west", "place 255"])

    def test_a_verdict_has_an_accuracy_only_if_it_was_measured(self) -> None:
        measured = verify(FILES["124 right of 140"], GENESIS)
        self.assertEqual((round(measured.accuracy, 3), measured.terms.track_record.right), (Decimal("0.832"), 124))
        self.assertIsNone(verify(FILES["an accuracy that was never measured"], GENESIS).accuracy)
        self.assertIsNone(verify(FILES["a track record without a verdict"], GENESIS).accuracy)

    def test_disputed_and_benign_subjects_are_not_listed(self) -> None:
        got = verify_list(FILES["the list of threats"], GENESIS)
        self.assertEqual(got.listed()[:-1], ["192.0.2.1", "192.0.2.10", "bad.example"])
        self.assertEqual(got.listed(min_support=3), ["192.0.2.1"])

    def test_a_blocklist_says_what_it_withstands_and_blocks(self) -> None:
        for case in (case for case in CLAIMS["cases"] if "listing" in case):
            with self.subTest(case["about"]):
                got = verify_blocklist(case["file"].encode(), GENESIS)
                free = sum(entry.state == "free" and entry.outcome is None for entry in got)
                counts = {"witnesses": got.witnesses, "withstands": got.withstands, "free": free, "covers": got.covers}
                self.assertEqual((counts, len(got)), (case["listing"], len(list(got))))
                for probe, state, subject in case["probes"]:
                    found = got.find(probe)
                    self.assertEqual((found.state, found.entry.subject if found.entry else ""), (state, subject), probe)
                    self.assertEqual(got.blocks(probe), state == "listed")
                    self.assertEqual(got.blocks(probe, disputed=True), state != "free")

    def test_a_list_blocks_nothing_reserved_wide_or_unblocked(self) -> None:
        spared = ["0.0.0.0/0", "8.0.0.0/9", "127.0.0.1", "10.1.0.0/16", "::1", "com", "printer.local"]
        entries = [f"{one}\t0\t3\tdecided" for one in [*spared, "192.0.2.0/29", "192.128.0.0/10", "bad.example"]]
        group = topics.Group({"threats": [*entries, "192.0.2.5\t1\t3\tdecided"]}, witnesses=2, has_covers=True)
        file = group.of_list().encode()
        self.assertEqual(verify_list(file, GENESIS).listed(), [
            "192.0.2.0/30", "192.0.2.4", "192.0.2.6/31", "192.128.0.0/11", "192.160.0.0/13", "192.169.0.0/16",
            "192.170.0.0/15", "192.172.0.0/14", "192.176.0.0/12", "bad.example",
        ])  # fmt: skip
        blocks = verify_blocklist(file, GENESIS).blocks
        self.assertEqual([one for one in [*spared, "8.8.8.8", "192.168.1.1", "192.0.2.5"] if blocks(one)], [])
        self.assertTrue(all(map(blocks, ["192.0.2.4", "192.169.0.1", "bad.example"])))

    def test_the_reserved_networks_are_the_commands(self) -> None:
        source = (Path(__file__).parents[2] / "src/engine/common/publish/filter.c").read_text()
        self.assertEqual(tuple(re.findall(r'"([0-9a-f.:]+/\d+)"', source)), RESERVED_NETWORKS)

    def test_entries_have_their_reach_and_witnesses(self) -> None:
        entries = verify_blocklist(FILES["a list with covers"], GENESIS)
        got = {entry.subject.removesuffix(".example"): (entry.reach, entry.witnesses) for entry in entries}
        expected = {"ads": ("and-below", 4), "host": ("itself", 3), "wild": ("only-below", 0), "ok.ads": (None, 2)}
        self.assertEqual(got | expected, got)
        self.assertIsNone(verify_blocklist(FILES["the list of threats"], GENESIS).withstands)
        self.assertEqual(verify(FILES["a subject with witnesses"], GENESIS).witnesses, 4)
        self.assertIsNone(verify(FILES["a pinned subject"], GENESIS).witnesses)

    def test_a_subject_comes_with_the_terms_of_its_topic(self) -> None:
        got = verify(FILES["a pinned subject"], GENESIS)
        terms = verify_list(FILES["the list of threats"], GENESIS).terms
        self.assertEqual((got.topic, got.marking, got.support, got.terms), ("threats", "green", 3, terms))
        self.assertEqual((terms.prior, terms.cap, terms.rho), ((0.5, 0.5), Decimal("2.297559925"), Decimal("0.2")))
        self.assertEqual((terms.min_support, terms.min_contributors, terms.lifetime), (2, 1, 180 * 86400))
        self.assertTrue(verify(FILES["a disputed subject"], GENESIS).disputed)
        self.assertIsNone(verify(FILES["a verdict of older rules"], GENESIS).support)


unittest.main(argv=["claims"])
