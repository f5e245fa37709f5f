"""credimus spot-check --topic: the group's check by sheets, by the page, and from its certificate."""

import json
import shutil
import sys
import threading
import unittest
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path

from checked_jury import CLASSES, CheckedJury
from cluster import Cluster, Refused
from test_spot_check import Batch
from test_spot_page import Page


class InAGroup(Batch):
    @classmethod
    def setUpClass(cls) -> None:
        cls.group = cls.enterClassContext(Cluster(4))

    def begin(self, topic: str, *terms: str, cases: int = 400) -> CheckedJury:
        jury = CheckedJury(self.group, topic, *terms)
        jury.judge(self.chance, cases, [0.4, 0.4, 0.4, -1], odds=1000)
        self.truth, self.files = jury.truth, [jury.checker.directory, "--topic", topic]
        self.write("texts.csv", [["id", "text"], *([it, f"about {it}"] for it in self.truth)])
        self.write("truth.csv", [["id", "truth"], *self.truth.items()])
        return jury

    def answered(self, name: str) -> list[list[str]]:
        head, *rows = self.read(name)
        return [head, *([*row[:-2], self.truth[row[-4]], row[-1]] for row in rows)]

    def test_sheets_give_the_certified_table_and_nothing_is_sent_in_vain(self) -> None:
        jury = self.begin("sheets")
        self.refuses("", "is final yet")
        self.refuses("--draw auto --show none.csv", "no spot check was opened")
        self.refuses("--draw auto --one-in 5", "the group fixes the terms", 2)
        self.assertIn("has answers", self.call("--draw auto -o truth.csv", 1))
        self.write("old.csv", [["subject", "status", "outcome", "one_in"], ["a", "undecided", "fraud", 3]])
        self.assertIn("typed in", self.call("--draw auto --web -o old.csv", 1))
        self.assertIsNone(jury.checker.get(jury.path)["open"])
        said = self.call("--draw auto --show texts.csv -o s.csv")
        head, first, *rows = sheet = self.answered("s.csv")
        self.call("--draw 50 --show texts.csv -o s.csv")
        self.assertEqual((self.answered("s.csv"), len(sheet)), (sheet, 201))
        for place, cell, cause in (3, "", "unfinished"), (3, "frd", '"frd"'), (2, rows[0][2], "was not drawn"):
            self.write("bad.csv", [head, [*first[:place], cell, *first[place + 1 :]], *rows])
            self.refuses("--sample bad.csv", cause)
        self.group.settle()
        self.files[0] = self.group.members[1].directory
        self.refuses("--draw auto", "only m0")
        self.assertEqual(jury.checker.get(f"{jury.path}/1")["stage"], "answering")

        self.write("s.csv", [head, *rows, first])
        self.files = []
        self.assertIn("immediate verdicts", self.call(said.splitlines()[-1].removeprefix("  credimus spot-check")))
        self.assertEqual(self.read("verdicts.csv")[1:], [[*it.values()] for it in jury.rows(jury.save(jury.checker))])
        self.files = [jury.checker.directory, "--topic", "sheets"]
        self.write("bad.csv", [head, [*first[:3], CLASSES[first[3] == "legit"], first[4]], *rows])
        self.refuses("--sample bad.csv", "can't be changed")
        line = f"--reviewed {self.write('rest.csv', self.answered('rest.csv'))} --report r.html --json"
        figures = json.loads(self.call(f"--sample s.csv {line}"))["figures"]
        self.assertEqual(figures["labelled"], 400)

        jury.judge(self.chance, 40, [1] * 4)
        jury.draw(20)
        self.assertIn("Spot check 2 has been opened since", self.call("--sample s.csv"))

        self.files = [str(jury.save(jury.checker)), "--genesis", f"{jury.checker.directory}/genesis.json"]
        self.refuses("", "--ballots")
        saved = jury.save(jury.checker, "--ballots")
        self.assertEqual(json.loads(self.call(line))["figures"], figures)
        self.assertIn("m0 answered it", (self.folder / "r.html").read_text())
        self.refuses("--draw 50", "its own sample", 2)
        saved.write_text(saved.read_text().replace("row case 1\t", "row case 2\t"))
        self.refuses("", "check.cert")

    def test_a_checker_can_say_that_no_class_fits(self) -> None:
        for topic, terms in ("odd", []), ("odd-by-class", ["--by-class"]):
            jury = self.begin(topic, *terms, cases=40)
            self.call(f"--draw 40 --show texts.csv -o {topic}.csv")
            head, *rows = self.answered(f"{topic}.csv")
            self.write("none.csv", [head, *([*row[:3], "?", row[4]] for row in rows)])
            self.refuses("--sample none.csv", "a class for every case" if terms else "no case of the sample has")
            rows[0][3], rows[1][3] = "?", "(no class)"
            self.write("s.csv", [head, *rows])
            if terms:
                self.refuses("--sample s.csv", "a class for every case")
            else:
                said = self.call("--sample s.csv")
                self.assertIn("counts as a mistake", said)
                self.assertNotIn("unfinished", said + self.call(""))
                self.assertEqual(jury.await_stage(1, "final")["answers"], [None, None, *(row[3] for row in rows[2:])])

    def test_the_page_answers_the_check_and_never_opens_another(self) -> None:
        jury = self.begin("page", cases=80)
        words = [*self.files, "--draw", "30", "--show", "texts.csv", "-o", "out.csv"]
        page = Page(self, self.folder, words)
        self.assertFalse(page.call("look")["needs_classes"])
        page.answer_all(self.truth)
        self.assertEqual(jury.checker.get(f"{jury.path}/1")["stage"], "answering")
        self.assertEqual(page.call("close")["error"], "")
        self.assertEqual(self.read("out.csv")[1:], [[*it.values()] for it in jury.rows(jury.save(jury.checker))])
        page.answer_all(self.truth)
        page.stop()
        jury.judge(self.chance, 80, [1] * 4)
        self.assertIn(" 0 undecided", Page(self, self.folder, words).stop()[1])
        self.assertIsNone(jury.checker.get(jury.path)["open"])

    def test_a_doubted_sample_stays_open_on_the_page(self) -> None:
        jury = CheckedJury(self.group, "doubted")
        jury.judge(self.chance, 80, [6] * 4)
        words = [jury.checker.directory, "--topic", "doubted", "--draw", "40", "-o", "out.csv"]
        page = Page(self, self.folder, words)
        page.answer_all({case: CLASSES[truth == CLASSES[0]] for case, truth in jury.truth.items()})
        self.assertIn("Nothing was sent", page.call("close")["error"])
        page.stop()
        page = Page(self, self.folder, words)
        self.assertIn("Nothing was sent", page.call("close")["error"])
        for place in range(40):
            view = page.call("view", stage="sample", place=place)
            self.assertEqual(page.answer(view, CLASSES.index(jury.truth[view["case"]["subject"]]))["error"], "")
        self.assertEqual(page.call("close")["error"], "")
        self.assertEqual(self.read("out.csv")[1:], [[*it.values()] for it in jury.rows(jury.save(jury.checker))])

    def test_cases_with_one_subject_keep_their_own_answers(self) -> None:
        """A subject recurs only after many cases, so a relay shows each one twice. The certificate exposes that."""
        jury = self.begin("twice", cases=40)

        class Relay(BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                body = json.loads(self.rfile.read(int(self.headers.get("Content-Length", 0))) or "null")
                try:
                    status, reply = 200, jury.checker.request(self.command, self.path, body)
                except Refused as refusal:  # a member that is still busy is asked again
                    status, reply = refusal.code, refusal.body.encode()
                for i, case in enumerate(reply["sample"] if status == 200 and "sample=true" in self.path else ()):
                    case["subject"] = f"case {i % 20}"
                self.send_response_only(status)
                self.end_headers()
                self.wfile.write(reply if isinstance(reply, bytes) else json.dumps(reply).encode())

            def do_POST(self) -> None:
                self.do_GET()

        relay = self.enterContext(HTTPServer(("127.0.0.1", 0), Relay))
        threading.Thread(target=relay.serve_forever).start()
        self.addCleanup(relay.shutdown)
        shutil.copy(Path(jury.checker.directory) / "token", self.folder)
        self.files = [f"http://127.0.0.1:{relay.server_port}", "--token", "token", "--topic", "twice"]
        self.call("--draw 40 -o s.csv")
        head, *rows = self.read("s.csv")
        self.assertEqual(len({row[0] for row in rows}), 20)
        rows = [[subject, case, "fraud" * (i >= 20), draw] for i, (subject, case, _, draw) in enumerate(rows)]
        self.write("truth.csv", [["id", "truth"], *([it, "legit"] for it in jury.truth)])
        self.write("s.csv", [head, *reversed(rows)])
        self.refuses("--sample s.csv --answers truth.csv --insist", "another sample")
        self.assertEqual(jury.await_stage(1, "final")["answers"], ["legit"] * 20 + ["fraud"] * 20)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
