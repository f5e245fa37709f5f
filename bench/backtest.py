"""`backtest` of seven sensors, with its table and its report, beside the time that polars needs only to read the files.

usage: python3 bench/backtest.py CREDIMUS [--cases N...] [--runs N]

There are two hypotheses, whose truths come in runs. Each sensor has a file, and so have the answers. Log-likelihoods
have three decimals, as a logger would write them, or all their digits. Both programs may use all cores. The time of
polars is that of its calls alone, without starting Python, importing or freeing.
"""

import csv
import itertools
import pathlib
import statistics
import subprocess
import sys
import tempfile

from combine import measure
from combine_models import parse_options

SENSORS = 7
WRITE = """
import sys, numpy as np, polars as pl
count, digits, answers, files = int(sys.argv[1]), sys.argv[2], sys.argv[3], sys.argv[4:]
dice, names = np.random.default_rng(1), ["empty", "occupied"]
truth, ids = np.cumsum(dice.random(count) < 0.01) % 2, pl.select(subject="q" + pl.int_range(count).cast(str))
shared = 2 * np.eye(2)[truth] + dice.normal(size=(count, 2))
ids.with_columns(truth=np.take(names, truth)).write_csv(answers)
for file in files:
    nats = shared + dice.normal(size=(count, 2)) - 6
    nats = nats.round(3) if digits == "three decimals" else nats
    ids.hstack(pl.DataFrame(nats, ["loglik_" + name for name in names])).write_csv(file)
"""
POLARS = """
import sys, time, polars as pl
begun, cpu = time.monotonic(), time.process_time()
tables = [pl.read_csv(file) for file in sys.argv[1:]]
print(1000 * (time.monotonic() - begun), 1000 * (time.process_time() - cpu))
"""


def check(table: pathlib.Path, questions: int) -> None:
    with table.open() as file:
        rows = [(row["outcome"], row["truth"]) for row in csv.DictReader(file)]
    right, wrong = sum(a == b for a, b in rows), sum(a not in ("", b) for a, b in rows)
    assert len(rows) == questions and right > questions / 2 and wrong < questions / 19, "the table is wrong"


def show(name: str, costs: list[tuple[float, ...]]) -> list[float]:
    columns = list(zip(*costs, strict=True))
    cells = (f"{statistics.median(v):.0f} ({min(v):.0f}..{max(v):.0f})" for v in columns)
    print(f"  {name:20}" + "".join(f"{cell:24}" for cell in cells).rstrip())
    return [statistics.median(v) for v in columns]


def main() -> None:
    options = parse_options(__doc__)
    with tempfile.TemporaryDirectory() as name:
        folder, answers = pathlib.Path(name), f"{name}/truth.csv"
        files = [f"{name}/m{i}.csv" for i in range(SENSORS)]
        outputs = ["-o", f"{name}/verdicts.csv", "--report", f"{name}/record.html"]
        command = [options.binary, "backtest", *files, "--answers", answers, *outputs]
        for questions, digits in itertools.product(options.cases, ("three decimals", "all digits")):
            subprocess.run([sys.executable, "-c", WRITE, str(questions), digits, answers, *files], check=True)
            ours: list[tuple[float, ...]] = []
            theirs: list[tuple[float, ...]] = []
            for _ in range(options.runs):
                ours.append(measure(command, folder / "said"))
                peak_mb = measure([sys.executable, "-c", POLARS, answers, *files], folder / "said").peak_mb
                theirs.append((*map(float, (folder / "said").read_text().split()), peak_mb))
            check(folder / "verdicts.csv", questions)
            print(f"{questions:,} questions, {digits}\n  {'':20}{'elapsed, ms':24}{'CPU, ms':24}peak, MB")
            ratios = (a / b for a, b in zip(show("backtest", ours), show("polars", theirs), strict=True))
            print(f"  {'backtest / polars':20}" + "".join(f"{ratio:<24.2f}" for ratio in ratios).rstrip(), flush=True)


if __name__ == "__main__":
    main()
