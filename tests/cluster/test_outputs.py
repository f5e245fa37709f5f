"""What models really write gives the verdicts of their plain scores: as it stands, or after the printed advice."""

import csv
import json
import math
import os
import random
import re
import shlex
import subprocess
import tempfile
import unittest
from collections.abc import Callable, Iterable, Sequence
from pathlib import Path
from typing import NamedTuple

from cluster import SEED, Cluster

PROGRAM = os.environ["CREDIMUS"] = os.path.abspath(os.environ.get("CREDIMUS", "build/credimus"))
NAMES = ("legit", "fraud")
WORDED, NUMBERED, CALIBRATED = "--hypotheses legit,fraud", "--hypotheses 0,1", "--one-in 10"
OPTIONS = re.compile(r"(?:--(?:map|column|scores)[ =](?:'[^']*'|[^\s;]*[^\s;,.)]) ?)+")
chance = random.Random(SEED)


class Case(NamedTuple):
    id: str
    truth: int
    p: float  # of class 1

    def cells(self) -> dict[str, object]:
        label, own = int(self.p > 0.5), random.Random(self.id)
        return self._asdict() | {
            "q": round(1 - self.p, 4),
            "percent": round(100 * self.p, 2),
            "logit": math.log(self.p / (1 - self.p)) if 0 < self.p < 1 else 0,
            "sure": round(max(self.p, 1 - self.p), 4),
            "label": label,
            "name": NAMES[label],
            "grade": ("pass", "fail")[label],
            "other": 1 - label,
            "cut": int(self.p > 0.3),
            "answer": NAMES[self.truth],
            "wrong": int(label != self.truth),
            "flags": f"{own.randrange(2)},{own.randrange(2)}",
            "code": own.choices((0, 1, 2), (5, 4, 1))[0],
            "noise": own.random(),
            "judges": ",".join(str(label ^ (own.random() < 0.08)) for _ in range(3)),
            "blurred": int(self.p + own.uniform(-0.03, 0.03) > 0.5),
        }


def draw(prefix: str, count: int) -> list[Case]:
    shares = [chance.choice((share, 10000 - share)) / 10000 for share in chance.sample(range(1, 5000), count)]
    return [Case(f"{prefix}{i}", int(chance.random() < p), p) for i, p in enumerate(shares)]


KNOWN, TODAY = draw("k", 200), draw("t", 60)


def write(name: str, header: str, row: str, cases: Iterable[Case] = KNOWN) -> str:
    Path(name).write_text(f"id,{header}\n" + "".join(f"{c.id},{row.format(**c.cells())}\n" for c in cases))
    return name


def run(line: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run([PROGRAM, *shlex.split(line)], capture_output=True, text=True, check=False)


def obey(line: str, refusals: int = 0, choices: Sequence[str] = ()) -> str:
    """Types the first advice of each refusal. The user knows what to put for CLASS, and nothing else."""
    for _ in range(refusals):
        done = run(line)
        advice = [found for found in OPTIONS.findall(done.stderr.splitlines()[-1]) if "NAME" not in found]
        assert done.returncode == 1 and advice and re.search(r"\.csv:\d+: ", done.stderr), (line, done.stderr)
        assert advice[0].count("CLASS") == len(choices), done.stderr
        line += " " + advice[0].replace("CLASS", "{}").format(*choices)
    done = run(line)
    assert done.returncode == 0, (line, done.stderr)
    return done.stdout


def sides(table: str) -> dict[str, bool]:
    rows = csv.DictReader(table.splitlines())
    return {row["subject"]: row["outcome"] in ("1", "yes", "fraud", "fail") for row in rows if row["outcome"]}


class Outputs(unittest.TestCase):
    def test_a_number_turns_labels_only_if_it_fits_most_of_each_class(self) -> None:
        for status, counts in [
            (1, {"0,0.1": 60, "0,0.7": 40, "1,0.3": 40, "1,0.9": 60}),  # only the averages fit
            (1, {"0,0.1": 180, "0,0.4": 5, "1,0.3": 6, "1,0.9": 9}),  # only the common class fits
            (0, {"0,0.1": 99, "0,0.7": 1, "1,0.5": 40, "1,0.9": 60}),  # a tie fits either
        ]:
            rows = [f"{cells[0]},{cells}" for cells, count in counts.items() for _ in range(count)]
            Path("t.csv").write_text("id,y_true,y_pred,y_prob\n" + "".join(f"c{i},{r}\n" for i, r in enumerate(rows)))
            done = run(f"combine t.csv {CALIBRATED}")
            self.assertEqual(done.returncode, status, (counts, done.stderr))
            self.assertEqual("contradicts the vote beside it" in done.stderr, status == 1, done.stderr)

    def test_a_calibrated_jury_gets_the_scores(self) -> None:
        for header, row, options, refusals, *choices in [
            ("y_true,y_pred,y_prob", "{truth},{cut},{p}", "", 0),
            ("y_true,y_pred,y_prob", "{truth},{cut},{q}", "", 0),
            ("y_true,y_pred,probability", "{truth},{cut},{percent}", "", 0),
            ("y_true,y_pred,y_prob", "{truth},{blurred},{q}", "", 0),
            ("y_true,y_pred,probability", "{truth},{blurred},{percent}", "", 0),
            ("truth,predict,p0,p1", "{truth},{cut},{q},{p}", "", 0),
            ("smoker,male,score,truth", "{flags},{p},{truth}", "", 0),
            ("smoker,male,ratio,score,target", "{flags},{noise},{p},{truth}", "", 0),
            ("smoker,male,y_pred,y_prob,y_true", "{flags},{label},{p},{truth}", "", 0),
            ("smoker,male,p0,p1,label", "{flags},{q},{p},{truth}", "", 0),
            ("smoker,male,probability,label", "{flags},{p},{truth}", "--column truth=label", 0),
            ("smoker,male,legit,fraud,target", "{flags},{q},{p},{truth}", "", 0),
            ("credit_score,p_legit,p_fraud,truth", "{logit},{q},{p},{answer}", "", 0),
            ("children,y_pred,y_prob,y_true", "{code},{label},{p},{truth}", "", 0),
            ("status,probability,truth", "{name},{sure},{answer}", "", 0),
            ("fraud,truth,source,quality", "{p},{answer},{wrong},bad", WORDED, 0),
            ("legit,fraud,truth,error", "{q},{p},{answer},{wrong}", "", 1),
            ("legit,fraud,truth,value", "{q},{p},{answer},{wrong}", WORDED, 1),
            ("legit,fraud,kind", "{q},{p},{answer}", "", 1),
            ("label,probability,prediction", '{truth}.0,"[{q},{p}]",{label}.0', "", 1),
            ("label,score", "{truth},{p}", "", 1),
            ("label,svm_pred,truth", "{truth},{p},{truth}", "", 1),
            ("label,score,truth", "LABEL_{label},{sure},{truth}", "--hypotheses yes,no", 2),
            ("0,1,truth", "{q},{p},{truth}", "--hypotheses fraud,legit", 1, "legit", "fraud"),
            ("0,1,truth", "{p},{q},{answer}", WORDED, 1, "fraud", "legit"),
            ("probability,truth", "{p},{truth}", WORDED, 1),
            ("fraud,truth", "{percent},{answer}", WORDED, 1),
            ("fraud,truth", "{logit},{answer}", WORDED, 1),
            ("legit,fraud,truth", "0.0,{logit},{answer}", WORDED, 1),
            ("fraud,p_fraud,legit,truth", "{p},{p},{q},{answer}", WORDED, 1),
            ("fraud,ratio,truth", "{p},{noise},{answer}", WORDED, 1),
            ("label,svm,age", "{truth},{p},3", NUMBERED, 1),
        ]:
            with self.subTest(header=header, row=row):
                meant = sides(obey(f"combine {write('plain.csv', 'p0,p1,truth', '{q},{p},{truth}')} {CALIBRATED}"))
                self.assertGreater(len(meant), 40)
                self.assertEqual(
                    sides(obey(f"combine {write('t.csv', header, row)} {CALIBRATED} {options}", refusals, choices)),
                    meant,
                )

    def test_each_model_of_a_table_keeps_its_scores(self) -> None:
        meant = sides(obey(f"combine {write('t.csv', 'a:1,b:1,truth', '{p},{p},{truth}')} {CALIBRATED} {NUMBERED}"))
        self.assertGreater(len(meant), 40)
        for header, row, refusals in [
            ("Prob_A,Pred_A,Prob_B,Pred_B", "{p},{cut},{p},{label}", 0),
            ("a,a_confidence,b,b_confidence", "{label},{sure},{label},{sure}", 0),
            ("a_pred,a_prob_0,a_prob_1,b_pred,b_prob_0,b_prob_1", "{cut},{q},{p},{label},{q},{p}", 0),
            ("smoker,male,ratio,a_prob,b_prob", "{flags},{noise},{p},{p}", 1),
        ]:
            with self.subTest(header):
                self.assertEqual(
                    sides(
                        obey(f"combine {write('t.csv', header + ',truth', row + ',{truth}')} {CALIBRATED}", refusals)
                    ),
                    meant,
                )

    def test_a_plain_jury_gets_the_sides(self) -> None:
        grades = "--hypotheses pass,fail"
        for header, row, options, refusals, *choices in [
            ("status,probability", "{grade},{sure}", "", 0),
            ("status,probability", "{name},{sure}", "", 0),
            ("status,score", "{name},{sure}", "", 0),
            ("status,certain", "{grade},{sure}", "--column probability=certain", 0),
            ("status,probability", "{grade}ed,{sure}", grades, 0),
            ("judge,probability", "{grade},{sure}", grades, 0),
            ("label,confidence", "{grade},{noise}", grades, 0),
            ("verdict,confidence", "{grade},low", grades, 0),
            ("status,probability", "ok,{q}", grades, 0),
            ("label,status", "{grade},{grade}", grades, 0),
            ("status,probability", "{other},{sure}", grades, 1),
            ("target,probability", "{grade},{sure}", grades, 1),
            ("run,probability", "{grade},{sure}", grades, 1),
            ("prediction,status", "{name},{answer}", WORDED, 1),
            ("label,value", "{grade},{sure}", grades, 1),
            ("label,is_valid", "{grade},{wrong}", grades, 1),
            ("is_fail,probability", "{label},{sure}", grades, 1),
            ("a,b,score", "{label},{label},{p}", NUMBERED, 0),
            ("fail_flag", "{label}", grades, 1),
            ("has_error", "{label}", grades, 1, "fail"),
            ("risk", "{p}", grades, 1, "fail"),
            ("smoker,male,score", "{flags},{p}", NUMBERED, 1),
            ("smoker,male,probability", "{flags},{p}", "--hypotheses yes,no", 1),
        ]:
            with self.subTest(header=header, row=row):
                table = obey(f"combine {write('t.csv', header, row)} ./t.csv {options}", refusals, choices)
                self.assertEqual(sides(table), {c.id: c.p > 0.5 for c in KNOWN})

    def test_judges_are_told_from_features(self) -> None:
        for header, row, refusals, votes in [
            ("a,b,c,score", "{judges},{noise}", 0, ["a", "b", "c"]),
            ("a,b,c,confidence", "{judges},{sure}", 0, ["a", "b", "c"]),
            ("rater1,rater2,score", "{flags},{noise}", 0, ["rater1", "rater2"]),
            ("smoker,male,confidence", "{flags},{sure}", 1, ["smoker", "male"]),
            ("is_fraud,smoker,male", "{truth},{flags}", 1, ["is_fraud"]),
            ("is_fraud,ratio", "{truth},{noise}", 1, ["is_fraud"]),
            ("smoker,male,risk", "{flags},{p}", 1, ["risk"]),
            ("svm,is_old,is_male", "{label},{flags}", 0, ["svm"]),
        ]:
            for options in ("", CALIBRATED):
                with self.subTest(header, options=options):
                    line = f"combine {write('t.csv', header + ',truth', row + ',{truth}')} ./t.csv {options}"
                    told = (f" --column {'vote' if name in votes else 'ignore'}={name}" for name in header.split(","))
                    self.assertEqual(obey(line, refusals), obey(line + "".join(told)))
        Path("t.csv").write_text("id,a,b,probability\nx,1,1,0.9\ny,0,0,0.8\n")
        self.assertIn('t.csv:3: a: "0" is passed over', run("combine t.csv ./t.csv --hypotheses pass,fail").stderr)

    def test_without_known_answers_an_error_abstains(self) -> None:
        for name, good, bad in (("error", 0, 1), ("valid", "true", "false")):
            Path("t.csv").write_text(f"id,label,{name}\nx,fail,{good}\ny,pass,{bad}\n")
            self.assertEqual(sides(obey("combine t.csv ./t.csv")), {"x": True})
            Path("answers.csv").write_text("id,truth\nx,fail\ny,fail\n")
            self.assertIn("may only mark it as wrong", run("fit t.csv ./t.csv --answers answers.csv").stderr)

    def test_the_order_of_a_long_table_does_not_matter(self) -> None:
        cases = draw("k", 4900)
        for header, row in [
            ("prediction,confidence,truth", "{name},{sure},{answer}"),
            ("y_pred,y_prob,y_true", "{cut},{p},{truth}"),
            ("y_pred,probability,y_true", "{label},{percent},{truth}"),
            ("score,truth", "{p},{truth}"),
        ]:
            with self.subTest(header):
                rising = sorted(cases, key=lambda c: c.p)
                orders = (cases, rising, rising[::-1], sorted(cases, key=lambda c: abs(c.p - 0.5)))
                first, *others = (sides(obey(f"combine {write('t.csv', header, row, o)} {CALIBRATED}")) for o in orders)
                self.assertGreater(len(first), 1000)
                self.assertTrue(all(other == first for other in others))

    def test_a_spot_check_keeps_the_digits(self) -> None:
        for header, row in [("y_pred,confidence", "{label},{sure}"), ("probability", "{p}"), ("y_prob", "{p}")]:
            with self.subTest(header):
                obey(f"spot-check {write('t.csv', header, row)} --draw 100 --seed 1 {CALIBRATED} -o {header}.csv")
                head, *rows = csv.reader(Path(f"{header}.csv").read_text("utf-8-sig").splitlines())
                meant = {c.id: str(int(c.p > 0.5)) for c in KNOWN}
                filled = [head, *([name, meant[name], *own] for name, _, *own in rows)]
                Path("filled.csv").write_text("".join(",".join(cells) + "\n" for cells in filled))
                table = csv.DictReader(obey(f"spot-check t.csv --sample filled.csv {CALIBRATED}").splitlines())
                got = {(one["subject"], one["outcome"]) for one in table if one["outcome"]}
                self.assertGreater(len(got), 50)
                self.assertLessEqual(got, set(meant.items()))

    def test_logits_are_no_labels(self) -> None:
        cases = sorted(KNOWN, key=lambda c: c.p)
        line = f"combine t.csv {CALIBRATED} {NUMBERED}"
        write("t.csv", "p0,p1,truth", "{q},{p},{truth}", cases)
        meant = sides(obey(line))
        write("t.csv", "predictions,labels", "{logit},{truth}", cases)
        self.assertEqual(sides(obey(line, 1)), meant)

    def check_quiet_days(self, read: Callable[[], str]) -> None:
        for header, row, quiet in [
            ("fraud", "{p}", (0.0, 1.0)),
            ("prediction,probability", "{name},{percent}", (0.004, 0.0045)),
            ("label,legit,fraud", "{name},{q},{p}", (0.1, 0.9)),
        ]:
            with self.subTest(header):
                cases = [Case(f"quiet{i}", 0, p) for i, p in enumerate(quiet)]
                write("m-known.csv", header + ",truth", row + ",{answer}")
                write("m-today.csv", header, row, cases + TODAY)
                busy = [line for line in read().splitlines() if not re.search(r"\bt\d", line)]
                write("m-today.csv", header, row, cases)
                self.assertEqual(read().splitlines(), busy)
                self.assertIn(len(busy), (2, 3))

    def test_a_pair_of_files_has_one_layout(self) -> None:
        self.check_quiet_days(lambda: obey(f"combine m-known.csv m-today.csv {CALIBRATED} {WORDED}"))
        self.check_quiet_days(lambda: obey(f"combine m-today.csv m-known.csv {CALIBRATED} {WORDED}"))

    def test_a_member_reads_likewise(self) -> None:
        with Cluster(1) as cluster:
            member = cluster.members[0]
            obey(f"topic propose {member.directory} fraud --kind jury {CALIBRATED} {WORDED}")
            cluster.wait_until(lambda: "fraud" in str(member.get("/v1/topics")), "the jury")
            load = f"import {member.directory} m-today.csv --dry-run"
            cast = f"{load} --topic fraud --known m-known.csv"
            self.check_quiet_days(lambda: obey(cast))
            write("m-today.csv", "fraud", "{p}", TODAY)
            write("m-known.csv", "fraud,truth", "{p},{answer}")
            meant = obey(cast)
            write("m-known.csv", "fraud,truth,error", "{p},{answer},{wrong}")
            self.assertEqual(obey(cast, 1), meant)
            self.assertIn('no column "typo"', run(f"{cast} --column ignore=error --column ignore=typo").stderr)

            question = re.findall(
                "[0-9a-f]{32,}", obey(f"ask {member.directory} --title Good? --hypotheses pass,fail --json")
            )[0]
            for header, row, mistake in [
                ("question,status,probability", question + ",{grade},{sure}", ""),
                ("fail_risk", "{p}", "probability=fail_risk"),
                ("fail_flag", "{label}", "vote=fail_flag"),
                ("fail", "{label}", "probability=fail"),
                ("logit_fail", "{logit}", "llr=logit_fail"),
                ("label,score", "{grade},{sure}", "vote=score"),
            ]:
                with self.subTest(header):
                    write("m-today.csv", header, row, TODAY)
                    line = f"{load} --question {question}" if mistake else load
                    if mistake:
                        done = run(f"{line} --column {mistake}")
                        self.assertEqual((done.returncode, done.stdout), (1, ""))
                        line += " " + OPTIONS.findall(done.stderr)[0]
                    got = [float(json.loads(tell)["probability"]) < 0.5 for tell in obey(line).splitlines()]
                    self.assertEqual(got, [c.p > 0.5 for c in TODAY])

    def test_levels_rank_a_judges_answers(self) -> None:
        tables = []
        for levels in (("low", "Medium", "high"), (0.4, 0.7, 0.8)):
            rows = (f"{c.id},{NAMES[c.p > 0.5]},{levels[int(abs(c.p - 0.5) * 6)]},{NAMES[c.truth]}\n" for c in KNOWN)
            Path("t.csv").write_text("id,label,confidence,truth\n" + "".join(rows))
            tables.append(sides(obey(f"combine t.csv {CALIBRATED}")))
        self.assertTrue(tables[0])
        self.assertEqual(*tables)

    def test_a_batch_goes_by_its_custom_ids(self) -> None:
        reply = {"status_code": 200, "body": {"id": "chatcmpl-1", "choices": [{"message": {"content": "fail"}}]}}
        Path("t.jsonl").write_text(
            json.dumps({"id": "batch_req_1", "custom_id": "a", "response": reply, "error": None})
        )
        for options in ("", "--column vote=response.body.choices.message.content"):
            self.assertEqual(sides(obey(f"combine t.jsonl ./t.jsonl --hypotheses pass,fail {options}")), {"a": True})

    def test_renamed_digits_are_announced(self) -> None:
        write("t.csv", "y_true,y_pred,y_prob", "{truth},{label},{p}")
        for options in ("", CALIBRATED):
            self.assertIn(
                f'1 is called "yes"; to keep the digits, add {NUMBERED}', run(f"combine ./t.csv t.csv {options}").stderr
            )
            self.assertRegex(obey(f"combine ./t.csv t.csv {options} {NUMBERED}"), ',decided,"?1')

    def test_what_is_not_read_is_named(self) -> None:
        def wide(count: int) -> bytes:
            return ("id" + "".join(f",p_c{i}" for i in range(count)) + "\na" + f",{1 / count}" * count).encode()

        for text, cause in [
            (b"PAR1\x15\x04\x15\x30", "read_parquet"),
            (b"ARROW1\0\0\xff\xff", "read_feather"),
            (b"\x93NUMPY\x01\0v\0{'descr': '<f8'", "numpy.load"),
            (wide(300), ":1: more than 256 fields; keep"),
            (wide(100), "64 classes.*merge"),
            (b'id,"label\na,pass\n', ":1: the quote"),
            (b'id,result\n"a,pass\nb,fail\n', ":2: the quote"),
            (b"__label__fraud 0.98\n__label__legit 1.00001\n", "fastText"),
        ]:
            Path("FILE").write_bytes(text)
            for options in ("", "--kind jury", CALIBRATED):
                with self.subTest(cause, options=options):
                    self.assertRegex(run(f"combine FILE {options}").stderr, cause)
        Path("IDS").write_text("a\nb\n")
        subprocess.run(["sh", "-c", run("combine FILE").stderr.split("a table: ")[1].strip() + " >t.csv"], check=True)
        self.assertEqual(sides(obey("combine t.csv ./t.csv")), {"a": True, "b": False})


if __name__ == "__main__":
    print(f"seed {SEED}", flush=True)
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        unittest.main()
