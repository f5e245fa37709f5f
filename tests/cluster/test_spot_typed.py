"""A label typed into a spot check's table is taken over or named, whatever spreadsheets or other options do."""

import os
import subprocess
import sys
import time
import unittest

import skips
from office import Office
from test_spot_check import PETS, Batch, Rows
from test_spot_page import Page

PADDED = [f"{i:05}" for i in range(300)]
# All but a few of these are alike in their first 15 digits.
LONG = [str(1234567890123456789 + 7 * i) for i in range(300)]
LINE = "--sample s.csv -o out.csv"


def other_than(pet: str) -> str:
    return PETS[PETS.index(pet) - 1]


class Typing(Batch):
    def begin(self, subjects: list[str]) -> Rows:
        """The table of a closed sample."""
        for old in self.folder.glob("out*"):
            old.unlink()
        self.lay_out(4, subjects, skill=0.45)
        self.write("s.csv", self.filled())
        self.resume()
        return self.read("out.csv")

    def open(self, more: str = "") -> Page:
        return Page(self, self.folder, [*self.files, *f"{LINE} {more}".split()])

    def resume(self, more: str = "") -> str:
        page = self.open(more)
        self.assertEqual(page.stop()[0], 0)
        return page.said

    def correct(self, table: Rows) -> dict[str, str]:
        """Changes the five least sure verdicts, which stricter terms would leave undecided."""
        rows = sorted((it for it in table if it[1] == "decided"), key=lambda it: int(it[3]))[:5]
        for row in rows:
            row[2] = PETS[PETS.index(row[2]) - 1]
        return {row[0].removeprefix("'"): row[2] for row in rows}

    def reviews(self, name: str = "out.csv") -> dict[str, str]:
        return {row[0].removeprefix("'"): row[2] for row in self.read(name) if row[1] == "reviewed"}

    def is_refused(self, table: Rows, cause: str, more: str = "") -> None:
        self.write("out.csv", table)
        self.assertRegex(self.call(f"--web {LINE} {more}", 1), cause)
        self.assertEqual(self.read("out.csv"), table)

    def test_a_table_goes_through_libreoffice_and_back(self) -> None:
        if not skips.can_try("a table from LibreOffice", skips.missing("soffice")):
            return
        office = ["soffice", f"-env:UserInstallation={self.folder.as_uri()}/profile", "--headless", "--convert-to"]
        for subjects in PADDED, LONG:
            wanted = self.correct(table := self.begin(subjects))
            self.write("out.csv", table)
            for words in ["ods", "out.csv"], ["csv", "out.ods"]:
                subprocess.run([*office, *words], cwd=self.folder, check=True, capture_output=True)
            self.assertEqual({row[0] for row in self.read("out.csv")} & set(subjects), set())
            self.call("--sample s.csv --reviewed out.csv -o next.csv")
            self.resume()
            self.assertEqual((self.reviews(), self.reviews("next.csv")), (wanted, wanted))
            (self.folder / "next.csv").unlink()

    def test_rewritten_subjects_are_found_by_their_number_or_their_place(self) -> None:
        dates = [f"MARCH{i}" if 0 < i < 30 else f"gene{i}" for i in range(300)]
        for subjects, rewrite, is_sorted in [
            (PADDED, int, True),
            ([*PADDED[:150], *map(str, range(150))], int, False),
            (LONG, lambda it: f"{int(it):.5E}".replace(".", ","), False),
            (dates, lambda it: it.replace("MARCH", "Mar-"), False),
        ]:
            head, *rows = self.begin(subjects)
            wanted = self.correct(rows)
            rows = [[str(rewrite(row[0])), *row[1:]] for row in rows]
            by_outcome = [head, *sorted(rows, key=lambda it: it[2])]
            if not is_sorted:
                self.is_refused(by_outcome, "may have been typed in")
            self.write("out.csv", by_outcome if is_sorted else [head, *rows])
            self.resume()
            self.assertEqual(self.reviews(), wanted)

    def test_other_terms_lose_no_correction(self) -> None:
        for more in "--confidence 80", "--one-in 60", "--one-in 3":
            wanted = self.correct(table := self.begin(PADDED))
            self.write("out.csv", table)
            self.assertIn("typed in, so it was not replaced: 5", self.call(f"{LINE} {more}", 1))
            self.resume(more)
            self.assertEqual(self.reviews(), wanted)

    def test_verdicts_of_another_pool_do_not_become_reviews(self) -> None:
        truth = ["cat" if i % 10 else "dog" for i in range(900)]
        votes = [it if i % 7 else PETS[it == "cat"] for i, it in enumerate(truth)]
        self.write("truth.csv", [["id", "truth"], *enumerate(truth)])
        self.files = [self.write("m.csv", [["id", "label"], *enumerate(votes)])]
        line = "--draw 400 --seed 1 --answers truth.csv --one-in 3 -o out.csv"
        self.call(f"{line} --by-class")
        self.write("out.csv", self.read("out.csv"))
        self.assertIn("may have been typed in", self.call(line, 1))

    def test_an_erased_verdict_is_named(self) -> None:
        table = self.begin(PADDED)
        row = next(it for it in table if it[1] == "decided")
        for status in "decided", "undecided", "":
            row[1:3] = status, ""
            self.is_refused(table, f'the label of "{row[0]}" was erased')
        row[2] = "(no class)"
        self.write("out.csv", table)
        self.resume()
        self.assertEqual(self.reviews(), {row[0]: ""})

    def test_an_own_label_can_be_retyped_also_while_the_command_runs(self) -> None:
        wanted = self.correct(table := self.begin(PADDED))
        self.write("out.csv", table)
        self.resume()
        row = next(it for it in self.read("out.csv") if it[1] == "reviewed")

        def retype() -> Rows:
            row[2] = wanted[row[0]] = PETS[PETS.index(row[2]) - 1]
            self.write("out.csv", rows := [row if it[0] == row[0] else it for it in self.read("out.csv")])
            return rows

        retype()
        self.assertRegex(self.resume(), f'"{row[2]}" replaces the page\'s "..." for "{row[0]}"')
        page = self.open()
        table = retype()
        other = page.call("find", words=next(it[0] for it in table if it[1] == "decided"))["found"]["cases"][0]
        reply = page.answer(page.call("view", stage="review", place=other["place"]), -2)
        self.assertEqual((reply["saved"], "another program" in reply["error"], page.stop()[0]), (True, True, 1))
        self.resume()
        self.assertEqual(self.reviews(), wanted | {other["subject"]: ""})

    def change(self, page: Page, subject: str, word: str | None) -> dict:
        """In the page; None withdraws the review."""
        place = page.call("find", words=subject)["found"]["cases"][0]["place"]
        view = page.call("view", stage="review", place=place)
        return page.answer(view, -1 if word is None else view["classes"].index(word))

    def reviewed(self) -> dict[str, str]:
        """A finished table with five reviews."""
        wanted = self.correct(table := self.begin(PADDED))
        self.write("out.csv", table)
        self.resume()
        return wanted

    def test_a_table_that_is_open_in_libreoffice_undoes_nothing(self) -> None:
        if not skips.can_try("a table that is open in LibreOffice", skips.missing("soffice") or Office.lack()):
            return
        wanted = self.reviewed()
        changed, withdrawn, retyped = list(wanted)[:3]
        line = [row[0] for row in self.read("out.csv")].index(retyped)
        with Office(self.folder, "out.csv") as office:
            page = self.open()
            wanted[changed] = other_than(wanted[changed])
            self.change(page, changed, wanted[changed])
            self.change(page, withdrawn, None)
            del wanted[withdrawn]
            self.assertTrue(page.call("end")["ended"])
            self.assertEqual(page.process.wait(), 0)
            wanted[retyped] = other_than(wanted[retyped])
            office.save_with(line, 2, wanted[retyped])
        said = self.call(f"--web {LINE}", 1)
        self.assertTrue(all(words in said for words in ("changed to", "withdrawn", "in all: 2", "--prefer page")), said)
        self.resume("--prefer page")
        self.assertEqual(self.reviews(), wanted)

    def test_a_label_that_the_page_has_changed_comes_back_only_if_it_is_preferred(self) -> None:
        for preferred in "page", "table":
            before, stale = self.reviewed(), self.read("out.csv")
            subject = next(iter(before))
            page = self.open()
            self.change(page, subject, other_than(before[subject]))
            self.write("out.csv", stale)
            reply = page.call("end")
            self.assertEqual((reply["ended"], "another program" in reply["error"], page.stop()[0]), (False, True, 1))
            for age in 0, 86400:
                os.utime(self.folder / "out.csv", (time.time() - age,) * 2)
                self.assertIn(f'for "{subject}", which the page has changed', self.call(f"--web {LINE}", 1))
            self.resume(f"--prefer {preferred}")
            self.assertEqual(self.reviews()[subject] == before[subject], preferred == "table")

    def test_subjects_and_outcomes_are_enough(self) -> None:
        wanted = self.reviewed()
        wanted |= self.correct(table := self.read("out.csv"))
        self.write("out.csv", [[row[0], row[2]] for row in table])
        self.assertIn("typed in, so it was not replaced", self.call(LINE, 1))
        self.resume()
        self.assertEqual(self.reviews(), wanted)

    def test_no_untouched_row_is_blamed_for_what_a_spreadsheet_has_done(self) -> None:
        truth = [f"{i % 3:02}" for i in range(300)]
        self.write("truth.csv", [["id", "truth"], *enumerate(truth)])
        self.files = [self.write("m.csv", [["id", "label"], *enumerate(truth)])]
        line = "--draw 100 --seed 1 --answers truth.csv --hypotheses 00,01,02 -o out.csv"
        self.call(line)
        head, *rows = table = self.read("out.csv")
        self.write("out.csv", [head, *([*row[:2], row[2] and str(int(row[2])), *row[3:]] for row in rows)])
        self.call(line)
        self.assertEqual(self.read("out.csv"), table)
        with open(self.folder / "out.csv", "ab") as file:
            file.write("café,undecided,,0,1\n".encode("cp1252"))
        self.assertIn("is not UTF-8", self.call(line, 1))

    def test_what_a_kill_has_left_is_removed(self) -> None:
        self.begin(PADDED)
        with subprocess.Popen(["true"]) as ended:
            names = [f"out.review.csv.{ended.pid}.credimus.tmp", "out.csv.1.credimus.tmp",
                     f"other.csv.{ended.pid}.credimus.tmp", f"out.csv.{ended.pid}.tmp"]  # fmt: skip
        for name in names:
            self.write(name, [])
        self.resume()
        self.assertEqual({it.name for it in self.folder.glob("*.tmp")}, set(names[1:]))


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
