"""Only a finished answer of a person counts, and a sample of an earlier release gives its table."""

import csv
import io
import json
import unittest
from collections.abc import Callable
from typing import Any

from table_files import CHECK, JURY, Files

ORDERS = ["delivered", "cancelled", "pending"]
SPOT = f"spot-check a b c {CHECK}"
FIT = "fit a b c --answers truth"


class Rivals(Files):
    def setUp(self) -> None:
        super().setUp()
        self.lay_out_fallible(["negative", "positive"])

    def lay_out_fallible(self, classes: list[str], rate: float = 0.1) -> None:
        self.lay_out(classes, 400)
        self.other = dict(zip(classes, reversed(classes), strict=True))
        self.votes = {name: self.noisy(rate) for name in "abc"}
        for name, votes in self.votes.items():
            self.write(name, [("id", "prediction"), *votes.items()])

    def noisy(self, rate: float) -> dict[str, str]:
        return {s: self.other[it] if self.chance.random() < rate else it for s, it in self.truth.items()}

    def answers(self, **columns: dict[str, Any]) -> None:
        self.write("truth", [("id", *columns), *((s, *(it[s] for it in columns.values())) for s in self.truth)])

    def reads_the_truth(self, *, warning: str | None) -> None:
        done = self.call(SPOT)
        rows = [it for it in csv.DictReader(io.StringIO(done.stdout)) if it["status"] == "checked"]
        self.assertEqual([it["outcome"] for it in rows], [self.truth[it["subject"]] for it in rows])
        self.assertEqual(len(rows), 60)
        self.assertIn(warning, done.stderr) if warning else self.assertNotIn("taken for the truth", done.stderr)
        self.call(FIT, 0, 3)

    def test_no_heading_makes_an_old_label_the_truth(self) -> None:
        for classes in ["negative", "positive"], ["0", "1"]:
            # A member that is right on nearly all drawn cases would make "y_pred" its own column.
            self.lay_out_fallible(classes, 0.3)
            for old, new in (
                ("target", "answer"),
                ("gold_label", "verified_label"),
                ("truth", "anna"),
                ("y_true", "y_pred"),
            ):
                self.answers(**{old: self.noisy(0.15), new: self.truth})
                for line in SPOT, FIT:
                    self.refuses(line, rf"truth:\d+: .*either may be the truth.*--column truth={new}")

    def test_the_first_advice_is_no_prediction(self) -> None:
        self.answers(y_true=self.truth, y_pred=self.noisy(0.15))
        self.refuses(SPOT, r'releases took "y_true"\); choose --column truth=y_true or')

    def test_a_members_votes_are_neither_the_truth_nor_a_rival(self) -> None:
        self.answers(prediction=self.votes["b"], gold=self.truth)
        self.reads_the_truth(warning=None)
        self.answers(final_answer=self.noisy(0.0) | self.votes["c"], ground_truth=self.truth)
        self.assertIn('although "final_answer"', self.call(f"{SPOT} --dry-run").stderr)
        self.answers(gold=self.votes["a"], anna=self.truth)
        self.refuses(SPOT, "--column truth=anna")
        self.answers(prediction=self.votes["a"])
        self.refuses(SPOT, "holds predictions")

    def test_a_word_in_a_heading_refuses_nothing(self) -> None:
        self.answers(review_language={s: ["en", "de", "fr"][int(s[1:]) % 3] for s in self.truth}, label=self.truth)
        self.reads_the_truth(warning=None)
        self.answers(prediction=self.truth)
        self.assertIn("it is headed like a prediction", self.call(f"{SPOT} --dry-run", 1).stderr)
        self.lay_out_fallible(["0", "1"])
        for heading in "verified_purchase", "right_handed":
            self.answers(**{heading: {s: int(int(s[1:]) % 3 > 0) for s in self.truth}, "label": self.truth})
            self.reads_the_truth(warning=f'"{heading}" may correct')

    def test_grades_and_corrections_show_in_their_values(self) -> None:
        old = self.noisy(0.3)
        self.answers(label=old, review={s: "accept" if it == self.truth[s] else "reject" for s, it in old.items()})
        self.refuses(f"{FIT} --hypotheses negative,positive", "graded in the column review")
        self.answers(target=old, anna={s: "" if it == self.truth[s] else self.truth[s] for s, it in old.items()})
        self.refuses(SPOT, "--column truth=anna")

    def test_votes_by_their_values_alone_are_refused(self) -> None:
        rows = [(i, i % 5 + 1, i % 4 + 1, w, ["left", "right"][i % 2]) for i in range(60) for w in "uvw"]
        self.write("a", [("id", "system_a", "system_b", "worker", "winner"), *rows])
        self.assertIn("add --column vote=winner", self.call("combine a --kind jury", 1).stderr)
        self.call("combine a --kind jury --column ignore=winner")
        self.assertNotIn("their values", self.call("combine a --kind jury --column vote=winner").stderr)


def annotation(choice: str | None, **more: object) -> dict[str, Any]:
    result = [{"from_name": "state", "value": {"choices": [choice]}}] if choice else []
    return {"completed_by": 1, "result": result, "was_cancelled": choice is None} | more


class Work(Files):
    def setUp(self) -> None:
        super().setUp()
        self.lay_out(ORDERS)
        self.wrong = {s: ORDERS[ORDERS.index(it) - 1] for s, it in self.truth.items()}

    def studio(self, annotate: Callable[[int, str], list[dict[str, Any]]]) -> list[dict[str, Any]]:
        return [
            {"id": i + 1, "data": {"subject": s, "truth": "", "draw": "spot1"}, "annotations": annotate(i, s)}
            for i, s in enumerate(self.truth)
        ]

    def checked(self, note: str, options: str = "") -> dict[str, str]:
        line = f"spot-check a b c --draw 120 --one-in 5 --answers truth --hypotheses {','.join(ORDERS)} {options}"
        self.assertIn(note, self.call(line).stderr)
        return self.outcomes(f"{line} --seed 1")

    def test_label_studios_last_action_goes_before_the_order_of_reviews(self) -> None:
        reviews = [{"accepted": True}, {"accepted": False}]
        tasks = self.studio(lambda _, s: [annotation(self.truth[s], reviews=reviews, last_action="accepted")])
        (self.folder / "truth").write_text(json.dumps(tasks))
        self.assertEqual(self.checked(""), self.truth)

    def test_label_studios_three_exports_give_the_same_answers(self) -> None:
        def annotate(i: int, s: str) -> list[dict[str, Any]]:
            done = annotation(self.truth[s], ground_truth=i % 5 == 0)
            done["result"] += [{"from_name": "flag", "value": {"choices": ["hard"]}}] * (i % 7 == 0)
            rejected = annotation(self.wrong[s], reviews=[{"accepted": True}, {"accepted": False}])
            return [[], [annotation(None)], [rejected], [annotation(None), done], [rejected, done], [done]][min(i, 5)]

        tasks = self.studio(annotate)
        flat = [
            task["data"]
            | {"id": task["id"], "state": "", "flag": ""}
            | {it["from_name"]: it["value"]["choices"][0] for it in work.get("result", [])}
            | {
                "annotator": work.get("completed_by", ""),
                "annotation_id": 7 if work else "",
                "reviews": work.get("reviews", []),
            }
            for task in tasks
            for work in task["annotations"] or [{}]
        ]
        self.write(
            "truth",
            [list(flat[0]), *([json.dumps(it) if isinstance(it, list) else it for it in row.values()] for row in flat)],
        )
        least = [{key: it for key, it in row.items() if it != ""} for row in flat]
        wanted = self.truth | dict.fromkeys(list(self.truth)[:3], "")
        for text in (self.folder / "truth").read_text(), json.dumps(tasks), json.dumps(least):
            (self.folder / "truth").write_text(text)
            self.assertEqual(self.checked("truth: work that is no answer: 2 rejected, 2 skipped, 1 open"), wanted)

    def test_a_rejected_annotation_is_no_vote_unasked(self) -> None:
        tasks = self.studio(lambda i, s: [annotation(self.truth[s], last_action="accepted" if i else "rejected")])
        (self.folder / "a").write_text(json.dumps(tasks))
        self.refuses(f"combine a --kind jury --hypotheses {','.join(ORDERS)} --dry-run", "rejected work counts")

    def test_two_controls_with_the_classes_need_a_choice(self) -> None:
        tasks = self.studio(lambda _, s: [annotation(self.truth[s])])
        tasks[0]["annotations"][0]["result"].append({"from_name": "before", "value": {"choices": ["pending"]}})
        (self.folder / "truth").write_text(json.dumps(tasks))
        self.refuses(f"{SPOT} --hypotheses {','.join(ORDERS)}", "--only from_name=state")
        self.assertEqual(self.checked("", "--only from_name=state"), self.truth)

    def test_the_annotators_column_goes_before_a_tasks_data(self) -> None:
        rows = [
            {"subject": s, "target": self.wrong[s], "id": i, "state": it, "annotator": 1, "annotation_id": i}
            for i, (s, it) in enumerate(self.truth.items())
        ]
        (self.folder / "truth").write_text(json.dumps(rows))
        self.assertEqual(self.checked('the truth is in the column "state"'), self.truth)
        (self.folder / "truth").write_text(json.dumps([{key: it[key] for key in list(it)[2:]} for it in rows]))
        self.refuses(f"{SPOT} --hypotheses {','.join(ORDERS)}", "overwrites a task's own.*--column subject=id")

    def test_rejected_work_of_mechanical_turk_is_no_answer(self) -> None:
        head = "HITId,WorkerId,AssignmentStatus,Input.id,Input.gold,Answer.comment_kind,Approve,Reject".split(",")
        first, second, *_ = self.truth
        rows = [(s, "W", "Approved", s, self.wrong[s], it) for s, it in self.truth.items() if s != first]
        rows += [(s, "X", "Rejected", s, "", self.wrong[s]) for s in (first, second)]
        self.write("truth", [head, *rows])
        self.assertEqual(self.checked("work that is no answer: 2 rejected"), self.truth | {first: ""})
        self.assertEqual(self.checked("", "--only AssignmentStatus=Approved"), self.truth | {first: ""})
        self.assertIn("2 rejected", self.call(f"{FIT} --hypotheses {','.join(ORDERS)}", 0, 3).stderr)
        line = f"combine truth --hypotheses {','.join(ORDERS)}"
        self.refuses(line, "add --only AssignmentStatus=Approved, or to keep it, --column ignore=AssignmentStatus")
        self.refuses(f"{line} --only WorkerId=X", "rejected work counts as votes")
        self.assertIn("2 rows skipped", self.call(f"{line} --only AssignmentStatus=Approved --dry-run").stderr)
        self.assertIn("121 votes", self.call(f"{line} --column ignore=AssignmentStatus").stderr)
        self.write("truth", [head, *rows[:-2], (first, "X", "Submitted", first, "", self.wrong[first], "", "sloppy")])
        for only in "", "--only AssignmentStatus=Submitted":
            self.refuses(f"{line} {only}", "rejected work counts as votes; remove it .*--column ignore=Reject")
        self.assertIn("120 votes", self.call(f"{line} --column ignore=Reject").stderr)
        self.write("a", [[*head[:4], "Answer.cat.on", "Answer.dog.on"], ("H", "W", "Approved", "x", "true", "false")])
        self.refuses("combine a --kind jury", "a:1: .*for each radio button")

    def test_a_pool_of_toloka_needs_no_option(self) -> None:
        self.lay_out(["cat", "dog"])
        head = "INPUT:image,OUTPUT:result,GOLDEN:result,ASSIGNMENT:task_id,ASSIGNMENT:worker_id,ASSIGNMENT:status"
        rows = [(f"{s}.jpg", it, it * (len(s) == 2), s, w, "APPROVED") for s, it in self.truth.items() for w in "uvw"]
        self.write("a", [head.split(","), *rows], "\t")
        self.assertEqual(self.outcomes("combine a --kind jury"), self.truth)

    def test_a_members_skip_is_no_vote_for_a_class_of_that_name(self) -> None:
        (self.folder / "a").write_text(json.dumps(self.studio(lambda i, s: [annotation(self.truth[s] if i else None)])))
        said = self.call(f"{JURY} --hypotheses {','.join(ORDERS)}").stderr
        self.assertRegex(said, "a: format: Label Studio.* 1 abstaining")

    def test_the_advice_for_abstentions_drops_no_case(self) -> None:
        self.write("a", [("id", "lf_link", "lf_short"), ("x", 1, -1), ("y", -1, 0), ("z", -1, -1), ("w", 1, 0)])
        line = "combine a --kind jury --hypotheses 0,1"
        advice = self.call(line, 1).stderr.split("add ")[-1].split(";")[0]
        self.assertEqual(list(self.outcomes(f"{line} {advice}")), ["x", "y", "z", "w"])
        line = "spot-check a --hypotheses 0,1 --map=-1=skip --witnesses 1 --draw 2 -o sample"
        self.assertIn("since no member names them: 1", self.call(line).stderr)


class EarlierSamples(Files):
    """Today's program can draw such a sample from a file that spells out the old reading."""

    def sample(self, files: str) -> str:
        self.call(f"spot-check {files} --draw 60 --seed 1 --one-in 5 -o sample")
        head, *rows = csv.reader((self.folder / "sample").read_text().splitlines())
        self.write("sample", [head, *((s, self.truth.get(s.lstrip("'"), "cat"), *rest) for s, _, *rest in rows)])
        return self.call(f"spot-check {files} --sample sample --one-in 5").stdout

    def gives(self, table: str, files: str, release: str) -> None:
        done = self.call(f"spot-check {files} --sample sample --one-in 5")
        self.assertEqual(done.stdout, table)
        self.assertIn(f"read as in {release}", done.stderr)

    def test_a_task_without_an_annotator_was_a_member_in_0_7(self) -> None:
        rows = [(s, who, 1, it) for s, it in self.truth.items() for who in ("ann", "bob")] + [("z", "", "", "")]
        self.write("a", [("id", "annotator", "nr", "pet"), *rows])
        table = self.sample("a --column ignore=3")
        self.write("a", [("id", "annotator", "annotation_id", "pet"), *rows])
        self.gives(table, "a --column ignore=3", "0.7.0")
        self.write("a", [("id", "annotator", "annotation_id", "pet"), *rows[1:]])
        self.refuses("spot-check a --sample sample --one-in 5", "File 1 of the draw had other bytes than a$")
        self.write("a", [("id", "annotator", "annotation_id", "pet"), *rows[1:]], "xlsx")
        self.refuses("spot-check a --sample sample --one-in 5", "only that release gives its table")

    def test_a_workbook_had_other_ids_in_0_8(self) -> None:
        ids = {
            b"><v>1.1000000000000001</v>": "1.1000000000000001",
            b' s="3"><v>43831</v>': "2020-01-01",
            b' s="3"><v>43831.25</v>': "2020-01-01 06:00:00",
            b' s="5"><v>43833</v>': "43833",
            b' s="6"><v>0.75</v>': "0.75",
        }
        rows = [("id", "prediction"), *self.truth.items()]
        self.write("a", [*rows, *((it, "cat") for it in ids.values())])
        table = self.sample("a")
        self.write("a", [*rows, *((it, "cat") for it in ids)], "xlsx")
        self.gives(table, "a", "0.8.0")

    def test_other_workbooks_keep_the_ids_of_0_8(self) -> None:
        self.truth = {f"{i + 1.1:.17g}": it for i, it in enumerate(self.truth.values())}
        cells = {s: f"><v>{s}</v>".encode() for s in self.truth}
        self.write("a", [("id", "prediction"), *self.truth.items()])
        table = self.sample("a")
        head, *rows = csv.reader((self.folder / "sample").read_text().splitlines())
        self.write("a", [("id", "prediction"), *((cells[s], it) for s, it in self.truth.items())], "xlsx")
        self.write("sample", [head, *((cells[s.lstrip("'")], *rest) for s, *rest in rows)], "xlsx")
        self.gives(table, "a", "0.8.0")
        self.write("sample", [head, *((s, "", *rest) for s, _, *rest in rows)])
        self.write("truth", [("id", "truth"), *((cells[s], it) for s, it in self.truth.items())], "xlsx")
        self.gives(table, "a --answers truth", "0.8.0")
        self.write("truth", [("id", "truth"), ("x", b"><f>A1</f>")], "xlsx")
        self.refuses("spot-check a --sample sample --answers truth", "truth:2: .*never computed")

    def test_a_spreadsheets_error_was_a_class_in_0_8(self) -> None:
        cells = {f"x{i}": "#REF!" for i in range(9)}
        self.write("a", [("id", "prediction"), *(self.truth | cells).items()])
        table = self.sample("a --hypotheses '#REF!,cat,dog,fox'")
        self.gives(table, "a", "0.8.0")
        errors = dict.fromkeys(cells, b' t="e"><v>#REF!</v>')
        self.write("a", [("id", "prediction"), *self.truth.items(), *errors.items()], "xlsx")
        self.gives(table, "a", "0.8.0")

    def test_a_skip_was_a_vote_in_0_8(self) -> None:
        self.lay_out(ORDERS)
        files = f"a --hypotheses {','.join(ORDERS)}"

        def export(word: str | None) -> None:
            tasks = [
                {"id": s, "data": {}, "annotations": [annotation(word if it == "cancelled" else it)]}
                for s, it in self.truth.items()
            ]
            (self.folder / "a").write_text(json.dumps(tasks))

        export("cancelled")
        table = self.sample(files)
        export(None)
        self.gives(table, files, "0.8.0")

    def test_a_models_own_deciles_refuse_nothing(self) -> None:
        for name in "abc":
            deciles = self.chance.sample([i % 10 for i in range(120)], 120)
            self.write(name, [("prediction", "decile"), *zip(self.truth.values(), deciles, strict=True)])
        self.assertIn(
            "--column ignore=decile", self.call(f"{JURY} --hypotheses cat,dog,fox --column vote=prediction").stderr
        )


unittest.main(argv=["answers"])
