"""A sample gives its table even if its files are now read otherwise, but never from files that have changed."""

import csv
import io
import json
import os
import subprocess
import unittest
import zlib
from collections.abc import Callable
from pathlib import Path
from typing import Any

from blocklists import CREDIMUS
from table_files import PETS, Files

DRAW = "--draw 60 --one-in 5 -o sample"
DECIDE = "spot-check a b c --sample sample"
TAKEN = "so the votes come from spot-"


class KeptVotes(Files):
    def setUp(self) -> None:
        super().setUp()
        self.lay_out(PETS, 300)
        for name in "ab":
            votes = [(s, self.vote(it), self.chance.randrange(50, 100) / 100) for s, it in self.truth.items()]
            self.write(name, [("id", "prediction", "confidence"), *votes[name == "b" :]])
        self.write("c", [("id", "prediction"), *((s, self.vote(it)) for s, it in self.truth.items()), ("x", "")])

    def vote(self, truth: str) -> str:
        return self.chance.choice(PETS) if self.chance.random() < 0.2 else truth

    def draw(self, files: str = "a b c", options: str = "") -> Path:
        self.call(f"spot-check {files} {DRAW} {options}")
        header, *rows = csv.reader(io.StringIO((self.folder / "sample").read_text()))
        at = header.index("truth")
        self.filled = [header, *([*it[:at], self.truth.get(it[at - 1], "cat"), *it[at + 1 :]] for it in rows)]
        self.write("sample", self.filled)
        (kept,) = self.folder.glob("spot-*")
        self.assertIn(kept.stem.removeprefix("spot-"), rows[0][at + 1])
        return kept

    def edit_head(self, kept: Path, edit: Callable[[dict[str, Any]], object]) -> None:
        form, line, rest = kept.read_bytes().split(b"\n", 2)
        head = json.loads(line)
        edit(head)
        line = json.dumps(head).encode()
        kept.write_bytes(b"\n".join([form, line, zlib.crc32(line).to_bytes(4, "big") + rest[4:]]))

    def guess_otherwise(self, kept: Path, old: bytes = b"cat", new: bytes = b"dog") -> None:
        """As if the draw's release had read `new` in the file a as `old`."""
        before = (self.folder / "a").read_bytes()
        after = before.replace(old, new)
        (self.folder / "a").write_bytes(after)

        def edit(head: dict[str, Any]) -> None:
            files = head["origin"]["files"]
            files[files.index([len(before), zlib.crc32(before)])] = [len(after), zlib.crc32(after)]

        self.edit_head(kept, edit)

    def survives(self, kept: Path, line: str = DECIDE, change: tuple[bytes, bytes] = (b"cat", b"dog")) -> None:
        before, report = self.call(line), json.loads(self.call(f"{line} --json").stdout)
        self.assertNotIn(TAKEN, before.stderr)
        self.assertIn("decided", before.stdout)
        self.guess_otherwise(kept, *change)
        after, again = self.call(line), json.loads(self.call(f"{line} --json").stdout)
        self.assertIn(TAKEN, after.stderr)
        self.assertEqual(after.stdout, before.stdout)
        for it in report, again:
            del it["warnings"], it["figures"]["warnings"]
        self.assertEqual(again, report)

    def test_a_sample_survives_other_guesses(self) -> None:
        self.survives(self.draw())

    def test_a_sample_survives_a_refusal(self) -> None:
        self.survives(self.draw(), DECIDE, (b",0.", b',"0.'))
        self.refuses("spot-check a b c --draw 60", "a:[0-9]")

    def test_a_crowd_survives(self) -> None:
        rows = [(s, f"w{w}", self.vote(it)) for s, it in self.truth.items() for w in self.chance.sample(range(400), 5)]
        self.write("a", [("id", "worker", "vote"), *rows])
        self.survives(self.draw("a"), "spot-check a --sample sample")

    def test_answers_and_options_apply_as_before(self) -> None:
        options = "--column subject=id --map kitten=cat --hypotheses fox,dog,cat"
        kept = self.draw(options=options)
        self.write("sample", [self.filled[0], *([it[0], "", *it[2:]] for it in self.filled[1:])])
        self.survives(kept, f"{DECIDE} {options} --answers truth")
        self.refuses(DECIDE, "unchanged, but the draw has read them with --hypotheses=fox,dog,cat --column=subject=id")
        self.assertIn("leave out --save-layout", self.call(f"{DECIDE} {options} --save-layout saved", 2).stderr)

    def test_votes_stay_hidden_from_the_checker(self) -> None:
        options = "--column vote=hunch"
        self.write("a", [("id", "text", "hunch"), *((s, f"See {s}.", self.vote(it)) for s, it in self.truth.items())])
        self.guess_otherwise(self.draw("a", options), b",cat", b",a small cat")
        self.assertIn(TAKEN, self.call(f"spot-check a --sample sample {options} --show a --to-review rest").stderr)
        self.assertTrue((self.folder / "rest").read_text().startswith("text,subject,"))

    def test_other_options_are_not_passed_over(self) -> None:
        self.draw()
        self.refuses(f"{DECIDE} --map cat=dog", "the draw has read them with no options")

    def test_changed_or_missing_files_are_refused(self) -> None:
        self.guess_otherwise(self.draw())
        self.refuses("spot-check a b --sample sample", "The draw had 3 files")
        (self.folder / "b").write_bytes((self.folder / "b").read_bytes().replace(b"fox", b"dog", 1))
        self.refuses(DECIDE, "the ballots have changed.*File 2 of the draw had other bytes than b$")
        (self.folder / "b").unlink()
        self.refuses(DECIDE, "b: No such file or directory$")

    def test_they_are_not_needed_while_the_files_fit(self) -> None:
        kept = self.draw()
        table = self.call(DECIDE).stdout
        kept.write_text("rubbish")
        (self.folder / "a").write_bytes((self.folder / "a").read_bytes().replace(b"\r", b""))
        self.assertEqual(self.call(DECIDE).stdout, table)
        kept.unlink()
        self.assertEqual(self.call(DECIDE).stdout, table)

    def test_lost_damaged_or_foreign_ones_are_named(self) -> None:
        kept = self.draw()
        self.guess_otherwise(kept)
        whole = kept.read_bytes()
        other_vote = whole[:-1] + bytes([2 + (whole[-1] - 1) % 3])
        for damaged in b"", whole[:-1], whole + b"\0", whole.replace(b'"b"', b'"B"'), other_vote:
            kept.write_bytes(damaged)
            self.refuses(DECIDE, f"{kept.name}, which is damaged, or of another draw")
        kept.write_bytes(whole.replace(b"votes/1", b"votes/2"))
        self.refuses(DECIDE, "of a later release")
        kept.unlink()
        self.refuses(DECIDE, f"{kept.name}, put that beside the sample")
        self.call(f"spot-check a b c {DRAW}2")
        next(self.folder.glob("spot-*")).rename(kept)
        self.refuses(DECIDE, "of another draw")

    def test_a_sample_may_come_back_as_a_workbook_of_another_name(self) -> None:
        kept = self.draw()
        table = self.call(DECIDE).stdout
        self.guess_otherwise(kept)
        (self.folder / "mail").mkdir()
        self.write("mail/done.xlsx", self.filled, "xlsx")
        self.assertEqual(self.call("spot-check a b c --sample mail/done.xlsx").stdout, table)
        kept.rename(self.folder / "mail" / kept.name)
        self.assertEqual(self.call("spot-check a b c --sample mail/done.xlsx").stdout, table)

    def test_pipes_are_compared_too(self) -> None:
        kept = self.draw()
        table = self.call(DECIDE).stdout
        self.guess_otherwise(kept)
        for last, expected in ("cat c", table), ("head -n 200 c", ""):
            line = ["bash", "-c", f'"$0" spot-check <(cat a) b <({last}) --sample sample', Path(CREDIMUS).resolve()]
            done = subprocess.run(line, cwd=self.folder, capture_output=True, text=True, check=False)
            self.assertEqual(done.stdout, expected, done.stderr)

    def test_the_page_resumes(self) -> None:
        def open_page() -> str:
            line = [Path(CREDIMUS).resolve(), "spot-check", "a", "b", "c", "--web", *DRAW.split()]
            with subprocess.Popen(line, cwd=self.folder, stderr=subprocess.PIPE, text=True) as page:
                said = ""
                while page.stderr and "Open this address" not in said and (more := page.stderr.readline()):
                    said += more
                page.terminate()
                page.communicate()
            self.assertIn("Open this address", said)
            return said

        open_page()
        self.guess_otherwise(next(self.folder.glob("spot-*")))
        self.assertIn(TAKEN, open_page())

    def test_the_file_is_as_private_as_the_votes(self) -> None:
        self.addCleanup(os.umask, os.umask(0o022))
        (self.folder / "b").chmod(0o600)
        self.assertEqual(self.draw().stat().st_mode & 0o777, 0o600)

    def test_no_name_can_be_planted_for_it(self) -> None:
        (self.folder / "b").chmod(0o600)
        self.draw().rename(self.folder / "spot-new.votes").chmod(0o660)
        self.call("spot-check a b c --draw 61 -o second")
        self.assertEqual(sorted(it.stat().st_mode & 0o777 for it in self.folder.glob("spot-*")), [0o600, 0o660])

    def test_only_a_written_sample_leaves_a_file(self) -> None:
        self.call("spot-check a b c --draw 60 --one-in 5 --answers truth -o table")
        self.call("spot-check a b c --draw 60 -o /dev/stdout")
        self.call("spot-check a b c --draw 600 -o sample", 1)
        self.call("spot-check a b c --draw 60 -o truth", 1)
        self.assertEqual(list(self.folder.glob("spot-*")), [])


if __name__ == "__main__":
    unittest.main()
