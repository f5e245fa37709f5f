"""`fit` and `spot-check` on tables that the oracle signs, so that any history can be tried without members.

environment: CREDIMUS (the binary), SEED
"""

import itertools
import json
import math
import os
import random
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from typing import Any, NamedTuple

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).parents[2] / "oracle"))
import cbor
import dockets
import topics
from readers import sha256
from topics import ZEROS, array, lines

PROGRAM, SEED = os.path.abspath(os.environ["CREDIMUS"]), int(os.environ.get("SEED", "1"))
JURORS = "0:north 1:east 2:south 3:west"


class Case(NamedTuple):
    """Its truth is the class 0. `votes` has a digit or a blank for each place."""

    votes: str = "0000"
    outcome: str = "0"
    jurors: str = JURORS
    odds: int = 300
    one_in: int = 20

    def ballots(self) -> list[list[int]]:
        return [[place, int(vote), self.odds] for place, vote in enumerate(self.votes) if vote != " "]

    def text(self) -> str:
        return " ".join(":".join(map(str, it)) for it in self.ballots())

    def row(self, subject: str) -> str:
        numbers = 200 * (self.outcome != "-"), len(self.ballots()), 4, self.one_in, dockets.SECONDS
        return "\t".join(map(str, [subject, self.outcome, *numbers]))


RIGHT, WRONG = Case(), Case("0111", "1")


class Convicting(topics.Group):
    def members(self) -> list[bytes]:
        return [*topics.MEMBERS[:3], cbor.encode([15, 3, "west", topics.KEYS[3], 0, 0, 0, 0, 0, 1])]


def save(
    cases: list[Case],
    after: int = 0,
    until: int = 0,
    *,
    pending: int = 0,
    plain: bool = False,
    by_class: bool = False,
    topic: str = "fraud",
    subjects: int = 10**6,
    signers: type[topics.Group] = topics.Group,
) -> str:
    sealed, cases = len(cases), cases[: until or None]
    rows, last = [it.row(f"c{i % subjects}") for i, it in enumerate(cases)], cases[-1]
    running = [
        *itertools.accumulate((sha256(it.jurors.encode()) + it.text().encode() for it in cases), sha256, initial=ZEROS)
    ]
    fields = {
        "subject": rows[-1].split()[0], "topic": topic, "top": int(last.outcome), "odds": 200, "number": len(rows),
        "items": len(last.ballots()), "decided": 1, "before": dockets.hashes(rows)[-2], "ballots": last.ballots(),
        "later": [running[-2], sha256(last.jurors.encode()), []], "by_class": int(by_class),
    }  # fmt: skip
    group = signers({}, logged=array(dockets.CASE, fields))
    terms = [dockets.CLASSES, 0, topics.DAY_US, 1, group.logged[20], [0, []]]
    record = [23, topic, terms, 1, ZEROS, 0, ["cases", [0, 0], 1, sealed, pending, 0]]
    group.topics = [(sha256(topic.encode()), cbor.encode(record))]
    file = dockets.with_rows(dockets.with_later(group.of_logged(), group.topic_lines(topic).encode()), rows, after)
    if not plain:
        calls = "".join(f"jurors {it.jurors}\nballots {it.text()}\n" for it in cases[after:])
        file = file.replace("\n\n", f"\n{lines('ballots-hash', running[after])}{calls}\n", 1)
    path = Path(f"{len(os.listdir())}.cert")
    path.write_text(dockets.as_version(4 if plain else 5, file), encoding="utf-8")
    return str(path)


def run(*arguments: str, expect: int = 0, genesis: str = "genesis.json") -> str:
    done = subprocess.run(
        [PROGRAM, *arguments, *(["--genesis", genesis] if genesis else [])], capture_output=True, text=True, check=False
    )
    assert done.returncode == expect, (arguments, done.stdout, done.stderr)
    return done.stdout or done.stderr


def fit(*files: str, expect: int = 0, answers: str = "truth.csv") -> dict[str, Any]:
    return json.loads(run("fit", *files, "--answers", answers, "--json", expect=expect))


def answers_with(word: str, count: int) -> str:
    """The first cases have this answer instead."""
    Path("other.csv").write_text(Path("truth.csv").read_text().replace("legit", word, count))
    return "other.csv"


def spot_check(file: str, size: int, answers: str = "truth.csv", output: str = "day.csv") -> dict[str, Any]:
    return json.loads(run("spot-check", file, "--draw", str(size), "--answers", answers, "-o", output, "--json"))


def without_count(file: str) -> str:
    kept = [it for it in Path(file).read_bytes().splitlines(True) if not it.startswith(b"later ")]
    Path(file).write_bytes(b"".join(kept))
    return file


def findings(report: dict[str, Any]) -> list[str]:
    return [it["check"]["finding"] for it in report["judges"] + report["odds"]]


class Review(unittest.TestCase):
    def test_files_in_any_order_count_each_case_once(self) -> None:
        dice = random.Random(SEED)
        cases = dice.choices([RIGHT, WRONG], k=200)
        for _ in range(6):
            ranges = [(start, start + dice.randint(40, 80)) for start in dice.sample(range(120), 3)]
            covered = {i for it in ranges for i in range(*it)}
            report = fit(*(save(cases, *it, plain=dice.random() < 0.5) for it in ranges), expect=1)
            self.assertEqual(
                [report["odds"][0][it] for it in ("cases", "wrong")],
                [len(covered), sum(cases[i] == WRONG for i in covered)],
            )
            self.assertEqual("gap" in str(report["warnings"]), max(covered) - min(covered) >= len(covered))
        self.assertIn(
            "70. The first gap is after position 50", fit(save(cases, 120), save(cases, 0, 50), expect=1)["warnings"][0]
        )

    def test_a_verdict_is_never_decided_again(self) -> None:
        (row,) = fit(save([Case("0000", "1")] * 30 + [Case("0000", "-"), RIGHT]), "--one-in", "500", expect=1)["odds"]
        self.assertEqual([row[it] for it in ("one_in", "decided", "wrong", "wrong_with_liars")], [20, 31, 30, None])

    def test_a_second_verdict_on_a_subject_counts(self) -> None:
        report = fit(save([RIGHT] * 20 + [WRONG] * 20, subjects=20), expect=1)
        self.assertEqual(report["odds"][0]["wrong"], 20)
        self.assertIn("subject of another: 20", report["warnings"][0])

    def test_chance_ends_at_one_in_a_thousand(self) -> None:
        for count in 10, 200, 1000:
            tails = itertools.accumulate(math.comb(count, right) * 19**right for right in range(count + 1))
            most = count - sum(1000 * tail < 20**count for tail in tails)
            for wrong, finding in (count // 20, "kept"), (most, "within chance"), (most + 1, "broken"):
                file = save([WRONG] * wrong + [RIGHT] * (count - wrong), plain=True)
                self.assertEqual(findings(fit(file, expect=wrong > most)), [finding])

    def test_the_worst_stretch_is_named(self) -> None:
        file = save([WRONG if i in range(1000, 1300, 5) else RIGHT for i in range(2000)], plain=True)
        self.assertRegex(
            run("fit", file, "--answers", "truth.csv"), r'(?s)kept.*60 wrong of 296: TOO MANY.*"c1000".*"c1295"'
        )
        file = save(random.Random(SEED).sample([WRONG] * 100 + [RIGHT] * 1900, 2000), plain=True)
        self.assertEqual(fit(file)["odds"][0]["worst_stretch"]["check"]["finding"], "within chance")

    def test_the_choice_of_rows_blames_no_member(self) -> None:
        picked, rest = [WRONG] * 8, [RIGHT] * 1992
        self.assertEqual(findings(fit(save(picked), expect=1)), ["kept", *["broken"] * 4])
        for file in save(picked, pending=1992), save(picked + rest, 0, 8), save(rest + picked, 1992):
            self.assertEqual(findings(fit(file, expect=1)), ["kept", *["unclear"] * 3, "broken"])
            Path("few.csv").write_text("id,truth\n" + "".join(f"c{i % 2000},legit\n" for i in range(-8, 8)))
            for answers in "truth.csv", "few.csv":
                self.assertNotIn("broken", findings(fit(without_count(file), answers=answers, expect=1))[:4])

    def test_a_member_answers_for_one_day_if_no_case_was_open_before_it(self) -> None:
        past, today = [RIGHT] * 1992, [Case("0001")] * 8
        for pending, finding in (0, "broken"), (8, "unclear"):
            report = fit(save(past, 1990, pending=pending), save(past + today, 1992), expect=1)
            self.assertEqual(findings(report)[3], finding)

    def test_a_table_that_is_cut_short_keeps_no_bound(self) -> None:
        cases = [RIGHT] * 600 + [WRONG] * 400
        for file, words, status in (
            (save(cases, 0, 600), "after the last table: 400", 1),
            (save(cases[:603], 0, 600), "after the last table: 3", 0),
            (without_count(save(cases, 0, 600)), "taken off", 1),
        ):
            report, spot = fit(file, expect=status), spot_check(file, 150)
            self.assertEqual([findings(report)[-1], spot["jury"]["finding"]], ["unclear"] * 2)
            self.assertTrue(words in str(report["warnings"]) and words in str(spot["warnings"]))
            run("verify", file, expect=0 if words == "taken off" else 3)  # This group's rules have no count.
            self.assertNotIn("Every case", run("verify", file, "--valid-only"))
            for demand in ["--whole"], ["--max-missing", "1000"]:
                run("verify", file, *demand, "--format", "csv", "-o", "cut.csv", expect=3)
        self.assertFalse(Path("cut.csv").exists())

    def test_open_cases_only_warn_unless_the_reader_demands_them(self) -> None:
        file = save([RIGHT] * 60, pending=30)
        self.assertEqual(findings(fit(file)), ["kept"] * 5)
        self.assertIn("30 open", run("verify", file, "--whole", expect=3))
        for most, status in ("29", 3), ("30", 0), ("-1", 2):
            run("verify", file, "--max-missing", most, expect=status)
        run("verify", save([RIGHT] * 60), "--whole")

    def test_a_sample_of_blanks_keeps_no_bound(self) -> None:
        file = save([RIGHT] * 100)
        for blanks, finding in (5, "kept"), (6, "unclear"), (97, "unclear"):
            report, jury = fit(file, answers=answers_with("", blanks)), spot_check(file, 100, "other.csv")["jury"]
            self.assertEqual([findings(report)[-1], jury["finding"], jury["blank"]], [finding, finding, blanks])
            self.assertIn(f"blank: {blanks}.", str(report["warnings"]))

    def test_neither_do_cases_that_a_liar_began_or_that_needed_a_slow_member(self) -> None:
        for cases in [Case("1  1", "-")] * 50 + [RIGHT], [Case("000 ")] * 1992 + [Case("0001")] * 8:
            self.assertEqual(findings(fit(save(cases))), ["kept"] * 5)

    def test_a_newcomer_answers_for_its_own_time(self) -> None:
        report = fit(save([Case(jurors=JURORS.replace("west", "gone"))] * 1992 + [Case("0001")] * 8), expect=1)
        self.assertEqual([it["judge"] for it in report["judges"] if it["check"]["finding"] == "broken"], ["west"])

    def test_files_that_prove_nothing_together_are_refused(self) -> None:
        good, other = save([RIGHT] * 50), [WRONG] * 90
        Path("forged").write_bytes(Path(good).read_bytes().replace(b"3:0:300", b"3:1:300", 1))
        Path("single").write_text(dockets.logged(), encoding="utf-8")
        Path("strangers.json").write_text(topics.Group({}, name="strangers").genesis)
        for command in ("fit", "--answers", "truth.csv"), ("spot-check", "--draw", "40", "-o", "never.csv"):
            for file, words in {
                "forged": "forged: its rows are not", "single": "not a jury's table", "truth.csv": "not a certificate",
                save(other, 50): "two different cases", save(other, 40, plain=True): "two different cases",
                save(other, 60, topic="spam"): "another jury",
            }.items():  # fmt: skip
                self.assertIn(words, run(*command, good, file, expect=1))
            self.assertIn("another group", run(*command, good, genesis="strangers.json", expect=1))
            self.assertIn("--genesis", run(*command, good, genesis="", expect=2))
            self.assertIn("no cases", run(*command, save(other, 90), expect=1))
        self.assertIn("--ballots", run(*command, save(other, plain=True), expect=1))

    def test_a_spot_check_gives_a_proven_liar_no_weight(self) -> None:
        cases = random.Random(SEED).choices([RIGHT, Case("1110", "1")], k=400)
        marked = [cases[0]._replace(jurors=JURORS.replace("3:", "3!")), *cases[1:]]
        for file, has_proof in (save(cases), False), (save(marked), True), (save(cases, signers=Convicting), True):
            drawn = json.loads(
                run("spot-check", file, "--draw", "100", "--seed", str(SEED), "-o", "sample.csv", "--json")
            )
            report = json.loads(run(*drawn["next"].split()[1:], "--answers", "truth.csv", "--json", genesis=""))
            (west,) = (it for it in report["members"] if it["member"] == "west")
            self.assertEqual([west["weight"] == 0, west["votes"] == 0], [has_proof] * 2)
            checked = [it.split(",")[0] for it in Path("verdicts.csv").read_text().split() if ",checked," in it]
            wrong = sum(cases[int(it[1:])] != RIGHT for it in checked)
            self.assertEqual(
                report["jury"], {"cases": 100, "decided": 100, "wrong": wrong, "one_in": 20, "finding": "broken"}
            )

    def test_a_spot_check_holds_each_verdict_to_its_own_bound(self) -> None:
        jury = spot_check(save([RIGHT] * 400, by_class=True), 400, answers_with("fraud", 15))["jury"]
        self.assertEqual([jury.get(it) for it in ("wrong", "finding", "class")], [15, "broken", "fraud"])
        jury = spot_check(save([Case(one_in=200)] * 300 + [RIGHT] * 100), 400, "other.csv")["jury"]
        self.assertEqual([jury[it] for it in ("cases", "finding", "one_in")], [400, "broken", 200])

    def test_only_checked_cases_are_answers(self) -> None:
        file = save([RIGHT] * 1000)
        self.assertGreater(spot_check(file, 200)["decided"], 0)
        table = Path("day.csv").read_text().replace("checked,legit", "checked,fraud", 40)
        for text in table, "\ufeff" + table.replace(",", ";").replace("\n", "\r\n"):
            Path("day.csv").write_bytes(text.encode())
            (row,) = fit(file, answers="day.csv", expect=1)["odds"]
            self.assertEqual([row["cases"], row["wrong"], row["check"]["finding"]], [200, 40, "broken"])
        self.assertEqual(spot_check(file, 1000, "day.csv", "again.csv")["jury"]["cases"], 200)
        Path("model.csv").write_text("id,legit,fraud\n" + "".join(f"c{i},0.9,0.1\n" for i in range(1000)))
        self.assertIn("and 200 cases", run("fit", "model.csv", "--answers", "day.csv", "--one-in", "5", genesis=""))
        Path("day.csv").write_text(table.replace("\n", ",legit\n").replace("ballots,legit", "ballots,truth"))
        self.assertEqual(fit(file, answers="day.csv")["shared"], 1000)

    def test_a_misspelt_answer_is_named(self) -> None:
        report = fit(save([RIGHT] * 100), answers=answers_with("legti", 30), expect=1)
        self.assertIn('"legti" is not a class', str(report["warnings"]))

    def test_luck_with_a_rare_class_blames_no_member(self) -> None:
        """With 49 known frauds, 1 honest member in 20 misses three times as many as its odds of 50 say."""
        for missed, finding in (60, "within chance"), (600, "broken"):
            cases = [Case(outcome="-", odds=50)] * missed + [Case("1111", "1", odds=5000)] * (1000 - missed)
            report = fit(save(cases, by_class=True), answers=answers_with("fraud", 1000), expect=missed > 60)
            self.assertEqual(findings(report), [finding] * 4 + ["kept"])


if __name__ == "__main__":
    print(f"SEED={SEED}")
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        Path("genesis.json").write_text(topics.Group({}).genesis)
        Path("truth.csv").write_text("id,truth\n" + "".join(f"c{i},legit\n" for i in range(2000)))
        unittest.main()
