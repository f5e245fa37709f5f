"""`combine --one-in` of seven models' probabilities for three classes, beside a plain script in polars and NumPy.

usage: python3 bench/combine_models.py CREDIMUS [--cases N...] [--runs N]

There are 1,000 known answers, and scores have all their digits. Both programs may use all cores, and must print the
same rows.
"""

import argparse
import importlib.util
import itertools
import pathlib
import shutil
import subprocess
import sys
import tempfile

from combine import race

MODELS = 7
WRITE = """
import sys, numpy as np, polars as pl
count, order, answers, files = int(sys.argv[1]) + 1000, sys.argv[2], sys.argv[3], sys.argv[4:]
dice, names = np.random.default_rng(1), ["legit", "fraud", "mule"]
truth, ids = dice.integers(3, size=count), pl.select(id="tx" + pl.int_range(count).cast(str))
shared = 3 * np.eye(3)[truth] + dice.normal(size=(count, 3))
ids[:1000].with_columns(truth=np.take(names, truth[:1000])).write_csv(answers)
for file in files:
    p = np.exp(shared + dice.normal(size=(count, 3)))
    table = ids.hstack(pl.DataFrame(p / p.sum(axis=1, keepdims=True), names))
    (table[dice.permutation(count)] if order == "shuffled" else table).write_csv(file)
"""
POLARS = """
import sys, numpy as np, polars as pl
truth, ids, votes, odds = pl.read_csv(sys.argv[1]), None, [], []
for file in sys.argv[2:]:
    table = pl.read_csv(file)
    if ids is None:
        ids, names = table.select("id"), table.columns[1:]
        known = ids.with_row_index().join(truth, on="id")
        at, true = known["index"].to_numpy(), known["truth"].cast(pl.Enum(names)).to_physical().to_numpy()
    if not table["id"].equals(ids["id"]):
        table = ids.join(table, on="id", how="left", maintain_order="left")
    best, second, vote = 0, 0, np.int8(0)
    for j, p in enumerate(table[name].to_numpy() for name in names):
        vote, second, best = np.where(p > best, j, vote), np.maximum(second, np.minimum(best, p)), np.maximum(best, p)
    gap = np.log(best / second).round(6)
    mistakes = np.sort(gap[at][vote[at] != true])
    votes.append(vote)
    odds.append(((len(at) + 1) // (1 + len(mistakes) - mistakes.searchsorted(gap)) * (gap > 0)).astype(np.int32))
votes, odds, n = np.stack(votes, 1), np.stack(odds, 1), len(votes)
f, m = (n - 1) // 3, n // 2 + 1
backed = np.array([np.sort(odds * (votes == j))[:, -m] for j in range(len(names))])
reached = pl.Series(backed.max(axis=0) * (m - f) // (n - f))
sure = pl.when(reached >= 20)
status = sure.then(pl.lit("decided")).otherwise(pl.lit("undecided"))
outcome = sure.then(pl.Series(names)[backed.argmax(axis=0)])
table = ids.with_columns(status=status, outcome=outcome, one_in=reached, ballots=n)
table.join(truth, on="id", how="anti").rename({"id": "subject"}).write_csv("/dev/stdout")
"""


def parse_options(description: str) -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=description)
    parser.add_argument("binary")
    parser.add_argument("--cases", type=int, nargs="+", default=[100_000, 1_000_000])
    parser.add_argument("--runs", type=int, default=5)
    options = parser.parse_args()
    if not shutil.which("time") or not importlib.util.find_spec("polars"):
        print(f"skipping {parser.prog}: apt-get install time; pip install numpy polars")
        sys.exit()
    return options


def main() -> None:
    options = parse_options(__doc__)
    with tempfile.TemporaryDirectory() as name:
        folder, answers = pathlib.Path(name), f"{name}/truth.csv"
        files = [f"{name}/m{i}.csv" for i in range(MODELS)]
        programs = {
            "combine": [options.binary, "combine", "--one-in", "20", "--answers", answers],
            "polars": [sys.executable, "-c", POLARS, answers],
        }
        for cases, order in itertools.product(options.cases, ("in one order", "shuffled")):
            print(f"{cases:,} cases, {order}")
            subprocess.run([sys.executable, "-c", WRITE, str(cases), order, answers, *files], check=True)
            race(programs, files, folder, options.runs)
            ours, theirs = (sorted((folder / program).read_bytes().splitlines()) for program in programs)
            assert ours == theirs, "the tables differ"


if __name__ == "__main__":
    main()
