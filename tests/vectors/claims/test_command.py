"""`credimus verify` against the certificates of tests/oracle/claims.py. Its defaults have tests of their own.

environment: CREDIMUS (the binary), CLAIMS (what the oracle wrote)
"""

import json
import os
import struct
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).parents[2] / "oracle"))
import cbor
import ed25519
import readers
import topics

CLAIMS = json.loads(Path(os.environ["CLAIMS"]).read_bytes())
FILES = {case["about"]: case["file"] for case in CLAIMS["cases"]}
LIST, SUBJECT, ABSENCE = (FILES[f"{name} that is fresh"] for name in ("a list", "a subject", "an absence"))
TABLE = next(case["file"] for case in CLAIMS["dockets"] if case["table"])
ANSWERS = {"holds": (0, ""), "invalid": (1, "REFUSED"), "not checked": (2, "NOT CHECKED"), "unexpected": (3, "NOT AS")}


def options_of(claim: str = "belief", not_before_us: int = 0, **pins: object) -> list[str]:
    if claim == "absence":
        pins["absent"] = pins.pop("subject")
    else:
        pins |= {"format": "list"} if claim == "list" else {"min_margin": 0}
    if not_before_us:
        pins["max_age"] = int(time.time() - not_before_us / 1e6)
    return [part for name, value in pins.items() for part in ("--" + name.replace("_", "-"), str(value))]


def listed(text: str) -> list[str]:
    return sorted(line for line in text.splitlines() if not line.startswith("#"))


class Command(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def save(self, name: str, text: str) -> str:
        (self.folder / name).write_bytes(text.encode())
        return str(self.folder / name)

    def verify(self, file: str, *options: str) -> subprocess.CompletedProcess[str]:
        files = self.save("cert", file), "--genesis", self.save("genesis", CLAIMS["genesis"])
        command = [os.environ["CREDIMUS"], "verify", *files, "--valid-only", *options]
        return subprocess.run(command, capture_output=True, encoding="utf-8", check=False)

    def test_each_claim_gets_its_answer_and_only_a_valid_list_is_printed(self) -> None:
        for case in CLAIMS["cases"]:
            with self.subTest(case["about"]):
                roster = ["--roster", self.save("roster", case["roster"])] if case["roster"] else []
                done = self.verify(case["file"], *roster, *options_of(**case["demand"]))
                code, word = ANSWERS[case["answer"]]
                self.assertEqual(done.returncode, code, done.stderr)
                self.assertIn(word, done.stderr)
                self.assertEqual(done.stdout == "", code != 0)
                if case["demand"].get("claim") == "list" and "listing" not in case:
                    subjects = [subject for subject, top, _, disputed in case["entries"] if top == 0 and not disputed]
                    self.assertEqual(listed(done.stdout), sorted(filter(str.isascii, subjects)))

    def test_each_report_gets_its_answer(self) -> None:
        for case in CLAIMS["reports"]:
            with self.subTest(case["about"]):
                options = ["--roster", self.save("roster", case["roster"])] if case["roster"] else []
                options += [part for name, value in case["demand"].items() for part in (f"--{name}", value)]
                done, (code, word) = self.verify(case["file"], "--report", *options), ANSWERS[case["answer"]]
                self.assertEqual((done.returncode, done.stdout == ""), (code, code != 0), done.stderr)
                self.assertIn(word or f"a report by {case['name']} ", done.stderr + done.stdout)

    def test_a_report_never_passes_for_a_verdict(self) -> None:
        report = CLAIMS["reports"][0]
        for options in [], ["--question", report["demand"]["question"]], ["--min-margin", "0"], ["--one-in", "2"]:
            done = self.verify(report["file"], *options)
            self.assertEqual((done.returncode, done.stdout), (3, ""))
            self.assertIn("it is no verdict", done.stderr)
        for options in ["--expect", "yes"], ["--one-in", "2"], ["--format", "csv"], ["--spot-check"]:
            self.assertEqual(self.verify(report["file"], "--report", *options).returncode, 2)

    def test_a_report_is_held_to_its_author_content_and_age(self) -> None:
        file, right = CLAIMS["reports"][0]["file"], self.save("right", "a reading")
        for code, options in [
            (0, ["--author", "east", "--content", right]), (3, ["--author", "eas"]), (3, ["--max-age", "1d"]),
            (3, ["--content", self.save("wrong", "a reading\n")]), (3, ["--content", self.save("long", "x" * 70000)]),
            (2, ["--content", f"{right}.missing"]), (3, ["--topic", "threats"]),
        ]:  # fmt: skip
            self.assertEqual(self.verify(file, "--report", *options).returncode, code, options)
        self.assertEqual(self.verify(SUBJECT, "--content", right).returncode, 2)
        said = json.loads(self.verify(file, "--report", "--json").stdout)
        self.assertEqual((said["loglik"], said["author"], said["log_index"], said["item_index"]), (["7"], 1, 1, 0))
        self.assertEqual([(dep["member"], dep["seq"]) for dep in said["clock"]["deps"]], [(0, 9), (2, 2**32 + 4)])

    def test_each_case_and_table_gets_its_answer(self) -> None:
        for case in CLAIMS["dockets"] + CLAIMS["tracks"]:
            with self.subTest(case["about"]):
                done, (code, _) = self.verify(case["file"]), ANSWERS[case["answer"]]
                self.assertEqual((done.returncode, done.stdout == ""), (code, code != 0), done.stderr)

    def test_each_question_with_stakes_is_valid_or_not(self) -> None:
        for case in (case for case in CLAIMS["stakes"] if "\nbelief " in case["file"]):
            with self.subTest(case["about"]):
                done = self.verify(case["file"])
                self.assertEqual(done.returncode, ANSWERS[case["answer"]][0], done.stderr)

    def test_a_question_shows_its_record_and_no_odds(self) -> None:
        for case in (case for case in CLAIMS["tracks"] if "counts" in case):
            said, text = json.loads(self.verify(case["file"], "--json").stdout), self.verify(case["file"]).stdout
            names = "answered", "wrong", "right", "mistaken", "overdue", "forfeited", "credit"
            self.assertEqual([[it[name] for name in names] for it in said["record"]["hypotheses"]], case["counts"])
            self.assertIn("if east answers truly", text)
            self.assertRegex(text, r"Of 3,778 checked questions that were fraud, it called 40?0? ")
            self.assertNotRegex(text + " ".join(said), "odds|jury|ballot|probability 0")
            if "rows" in case:
                self.assertEqual([[it["subject"], it["outcome"], it["reason"]] for it in said["cases"]], case["rows"])
            else:
                self.assertEqual(
                    [said["reason"], said["outcome"]], [case["reason"], None if case["reason"] else "fraud"]
                )

    def test_a_question_meets_demands_by_its_record(self) -> None:
        files = {case["about"]: case["file"] for case in CLAIMS["tracks"]}
        verdict, undecided = files["a verdict with {}"], files["no verdict for low_credit"]
        # 450 right of 500, where the answered ones alone would show 0.879.
        for option, enough, too_much in ("--one-in", "20", "21"), ("--min-accuracy", "0.875", "0.876"):
            self.assertEqual([self.verify(verdict, option, it).returncode for it in (enough, too_much)], [0, 3])
            self.assertIn("too few answers had confirmed", self.verify(undecided, option, enough).stderr)
        self.assertIn("has no probability", self.verify(verdict, "--min-probability", "0.01").stderr)
        self.assertEqual(self.verify(undecided, "--expect", "legit").returncode, 3)
        rows = self.verify(files["a table of questions"], "--format", "csv", "--one-in", "20").stdout.splitlines()
        self.assertEqual(rows[0], "subject,status,outcome,reason,reports")
        self.assertEqual(rows[1:3], ["'=1,undecided,,low_credit,4", "b,decided,legit,,4"])

    def test_each_spot_check_gets_its_answer(self) -> None:
        for case in CLAIMS["checks"]:
            with self.subTest(case["about"]):
                done, fails = self.verify(case["file"], "--spot-check", "--topic", "fraud"), case["answer"] != "holds"
                self.assertEqual((done.returncode, done.stdout == ""), (int(fails), fails), done.stderr)

    def test_no_gate_for_a_verdict_passes_a_list_a_table_or_an_absence(self) -> None:
        for file in (LIST, ABSENCE, TABLE):
            self.assertEqual(self.verify(file).returncode, 0)
            for gate in [
                ("--expect", "malicious"), ("--title", ""), ("--min-margin", "0"), ("--min-probability", "0"),
                ("--min-support", "0"), ("--subject", "192.0.2.99"), ("--question", "0" * 32),
            ]:  # fmt: skip
                self.assertEqual(self.verify(file, *gate).returncode, 3, gate)

    def test_options_that_would_have_no_effect_are_refused(self) -> None:
        for options in [
            "--format list --expect malicious", "--format list --absent x", "--absent x --min-support 1", "--disputed",
            "--format list --json", f"-o {self.folder}/out", "--question 12", f"--format list --allow {self.folder}/no",
        ]:  # fmt: skip
            self.assertEqual(self.verify(LIST, *options.split()).returncode, 2, options)

    def test_a_refused_list_leaves_the_last_good_file(self) -> None:
        output = self.folder / "out"
        self.verify(LIST, "--format", "list", "--min-support", "3", "-o", str(output))
        self.verify(FILES["an entry added"], "--format", "list", "-o", str(output))
        self.assertEqual(listed(output.read_text()), ["192.0.2.1"])

    def test_another_spelling_of_a_listed_subject_is_not_absent(self) -> None:
        self.assertEqual(self.verify(SUBJECT, "--subject", "192.0.2[.]1").returncode, 0)
        self.assertEqual(self.verify(FILES["another spelling's absence"], "--absent", "192.0.2[.]1").returncode, 3)
        done = self.verify(FILES["another spelling's absence"])
        self.assertEqual((done.returncode, done.stdout), (3, ""))
        self.assertIn("says nothing about 192.0.2.1", done.stderr)

    def test_witnesses_are_shown_in_members(self) -> None:
        for case in CLAIMS["cases"]:
            if expected := case.get("listing", {"witnesses": case["witnesses"]} if "witnesses" in case else None):
                got = json.loads(self.verify(case["file"], "--json").stdout)
                self.assertEqual(got | expected, got, case["about"])
        for about, sentence in {
            "a list with covers": "each entry has at least 3 of 4 members; 2 liars can add nothing",
            "a list that takes one witness": "at least 1 of 4 members; 1 liar could add anything",
            "a subject with witnesses": "\n  4 of 4 members report it; 2 liars can add nothing",
            "a subject without its entry": "at least 2 of 4 members report it",
            "a.ok.ads.example is free": "the entry for ok.ads.example frees it",
        }.items():
            shown = self.verify(FILES[about]).stdout
            self.assertIn(sentence, shown)
            self.assertNotIn("nats", shown)
        self.assertIsNone(json.loads(self.verify(LIST, "--json").stdout)["withstands"])

    def test_a_promise_is_worded_with_its_kept_totals_and_a_cap_is_counted(self) -> None:
        for case in (case for case in CLAIMS["cases"] if case.keys() & {"promise", "capped"}):
            got = json.loads(self.verify(case["file"], "--json").stdout)
            if promise := got.get("promise"):
                promise = {"text": promise["text"], "kept": [it["member"] for it in promise["totals"] if it["kept"]]}
            self.assertEqual(promise, case.get("promise"), case["about"])
            self.assertEqual(got.get("capped", 0), case.get("capped", 0), case["about"])

    def test_terms_topic_marking_support_and_dispute_are_shown(self) -> None:
        self.assertRegex(self.verify(SUBJECT).stdout, r"(?s)any 2 members' reports.*threats, TLP:GREEN.*min-support 2")
        self.assertIn("  disputed:", self.verify(FILES["a disputed subject"]).stdout)
        for file, expected in [
            (SUBJECT, {"claim": "belief", "topic": "threats", "support": 3, "disputed": False, "outcome": "malicious"}),
            (LIST, {"claim": "list", "entries": 6, "listed": 4, "disputed": 1, "height": 1000, "marking": "green"}),
            (FILES["an absence from spam"], {"claim": "absence", "subject": "192.0.2.99", "marking": "amber"}),
        ]:
            got = json.loads(self.verify(file, "--json").stdout)
            self.assertEqual(got | expected, got)
            self.assertEqual(got["terms"]["decide_at"], 1.945910149)

    def test_a_name_cannot_rewrite_the_json_of_a_proof(self) -> None:
        name = 'd","member":0,"name":"north'
        genesis = CLAIMS["genesis"].replace('"west"', json.dumps(name))
        start = b"credimus/vote/1" + readers.genesis_of(genesis)["chain"] + struct.pack(">QQB", 0, 1, 1)
        blocks = b"a" * 32, b"b" * 32
        votes = [cbor.encode([0, 1, 1, block, 3, ed25519.sign(topics.SEEDS[3], start + block)]) for block in blocks]
        proof = self.save("proof", topics.lines("credimus/proof/1", cbor.encode([2, *votes])))
        command = [os.environ["CREDIMUS"], "proof", "verify", proof, "--genesis", self.save("genesis", genesis)]
        got = json.loads(subprocess.check_output([*command, "--json"]))
        self.assertEqual((got["member"], got["name"]), (3, name))


unittest.main()
