"""A folder of members' tables and their answers, and the commands that read them without a group."""

import csv
import io
import json
import shlex
import subprocess
import tempfile
import unittest
from collections.abc import Sequence
from pathlib import Path

from blocklists import CREDIMUS
from cluster import dice
from workbooks import Sheet, workbook

PETS = ["cat", "dog", "fox"]
CHECK = "--draw 60 --seed 1 --one-in 5 --answers truth"
JURY = "combine a b c --kind jury"


class Files(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.chance = dice()
        self.lay_out(PETS)

    def lay_out(self, classes: Sequence[str], cases: int = 120) -> None:
        """Three members that are always right."""
        self.truth = {f"c{i}": classes[i % len(classes)] for i in self.chance.sample(range(cases), cases)}
        for name in "a", "b", "c", "truth":
            self.write(name, [("id", "truth" if name == "truth" else "prediction"), *self.truth.items()])

    def write(self, name: str, rows: Sheet, form: str = ",") -> None:
        text = io.StringIO()
        if form == "jsonl":
            text.writelines(json.dumps(dict(zip(rows[0], row, strict=True))) + "\n" for row in rows[1:])
        elif form != "xlsx":
            csv.writer(text, delimiter=form).writerows(rows)
        (self.folder / name).write_bytes(workbook(rows) if form == "xlsx" else text.getvalue().encode())

    def call(self, line: str, *statuses: int) -> subprocess.CompletedProcess[str]:
        command = [Path(CREDIMUS).resolve(), *shlex.split(line)]
        done = subprocess.run(command, cwd=self.folder, capture_output=True, text=True, check=False)
        self.assertIn(done.returncode, statuses or [0], done.stderr)
        return done

    def outcomes_of(self, line: str) -> dict[str, str]:
        return {row["subject"]: row["outcome"] for row in csv.DictReader(io.StringIO(self.call(line).stdout))}

    def outcomes(self, line: str) -> dict[str, str]:
        """Also by the layout that this saves."""
        table = self.call(f"{line} --save-layout saved").stdout
        self.assertEqual(self.call(f"{line} --layout saved").stdout, table)
        return {row["subject"]: row["outcome"] for row in csv.DictReader(io.StringIO(table))}

    def refuses(self, line: str, cause: str) -> None:
        done = self.call(f"{line} -o out", 1)
        self.assertRegex(done.stderr.splitlines()[-1], cause)
        self.assertFalse((self.folder / "out").exists())
