"""examples/classifiers on real members: the liars own the plain sum, and not the verdicts."""

import os
import re
import subprocess
import sys

from cluster import free_base_port
from installed import SOURCE

said = subprocess.run(
    [sys.executable, SOURCE / "examples/classifiers/digits.py"],
    env={**os.environ, "BASE_PORT": str(free_base_port(10))},
    stdout=subprocess.PIPE, text=True, timeout=600, check=True,
).stdout  # fmt: skip
print(said)
rows = re.findall(r"^ +(\d) +(\d) +(\w+) +\d+$", said, re.M)
assert [digit for digit, _, _ in rows] == list("0123456789")
assert all(plain != digit for digit, plain, _ in rows), "the lie is too weak to show anything"
assert all(verdict == digit for digit, _, verdict in rows), "a verdict is wrong or missing"
assert 40 <= int(re.search(r"name (\d+)%", said)[1]) <= 70, "the classifiers are to be weak"
assert "decided: 9\nWrong at most 1 time in 99, even if 3 of 10 members lie.\n" in said
