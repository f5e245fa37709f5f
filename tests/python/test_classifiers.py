"""examples/classifiers: the liars own soft voting, and not the verdicts."""

import re
import subprocess
import sys
import tempfile
from pathlib import Path

from installed import SOURCE

ROW = re.compile(r"^(\d) liars, +(?:1 in (\d+)|soft voting): +(\d+) % decided, +([\d.]+) % wrong$", re.M)
EXAMPLE = SOURCE / "examples" / "classifiers"

with tempfile.TemporaryDirectory() as folder:
    said = subprocess.check_output([sys.executable, EXAMPLE / "digits.py"], cwd=folder, text=True)
    assert Path(folder, "digits.png").read_bytes().startswith(b"\x89PNG")
print(said)
rows, shown = ROW.findall(said), ROW.findall((EXAMPLE / "README.md").read_text())
assert len(rows) == 10
for row, page in zip(rows, shown, strict=True):
    # Another release of scikit-learn fits slightly other models.
    assert row[:2] == page[:2] and abs(int(row[2]) - int(page[2])) <= 15, (row, page)
    assert not row[1] or float(row[3]) <= 100 / int(row[1]), f"over the bound: {row}"
assert float(rows[-1][3]) > 15, "the lie is too weak to show anything"
