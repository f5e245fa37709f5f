"""`credimus verify` against the rows of tests/oracle/defaults.py.

usage: test_command.py LIBRARY, which is built from tests/cluster/false_clock.c
environment: CREDIMUS (the binary), DEFAULTS (what the oracle wrote)
"""

import json
import os
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path
from typing import Any

VECTORS = json.loads(Path(os.environ["DEFAULTS"]).read_bytes())
FALSE_CLOCK = str(Path(sys.argv[1]).resolve())
WRITING = {
    "list": ["--format", "nft", "-o", "out"],
    "table": ["--format", "csv", "-o", "out"],
    "spot_check": ["--spot-check", "--format", "csv", "-o", "out"],
    "absence": ["--absent", VECTORS["absent"]],
    "belief": [],
}


def verify(row: dict[str, Any], folder: Path, *more: str) -> subprocess.CompletedProcess[str]:
    (folder / "cert").write_bytes(row["file"].encode())
    (folder / "genesis").write_text(VECTORS["genesis"])
    words = ["verify", "cert", "--genesis", "genesis", "--remember", "history", *WRITING[row["claim"]], *more]
    words += [
        f"--{name.replace('_', '-')}{'' if value is True else f'={value}'}" for name, value in row["terms"].items()
    ]
    clock = {"LD_PRELOAD": FALSE_CLOCK, "FAKETIME_BY": str(row["now"] - int(time.time()))}
    clock["ASAN_OPTIONS"] = os.environ.get("ASAN_OPTIONS", "") + ":verify_asan_link_order=0"
    command = [Path(os.environ["CREDIMUS"]).resolve(), *words]
    return subprocess.run(command, cwd=folder, env=os.environ | clock, capture_output=True, text=True, check=False)


class Defaults(unittest.TestCase):
    def test_each_row_gets_its_code_and_a_refusal_writes_nothing(self) -> None:
        for row in VECTORS["rows"]:
            with self.subTest(row["about"]), tempfile.TemporaryDirectory() as name:
                folder = Path(name)
                done = verify(row, folder)
                self.assertEqual(done.returncode, 3 if row["code"] else 0, done.stderr)
                if row["code"] is None:
                    self.assertEqual((folder / "out").exists(), "out" in WRITING[row["claim"]])
                    continue
                self.assertEqual((done.stdout, done.stderr.count("\n")), ("", 1))
                self.assertIn(f"; --{row['waiver']} " if row["waiver"] else "valid, but", done.stderr)
                said = verify(row, folder, "--json")
                self.assertEqual(json.loads(said.stdout or said.stderr)["error"], row["code"])
                self.assertEqual(sorted(path.name for path in folder.iterdir()), ["cert", "genesis"])


unittest.main(argv=["defaults"])
