"""`combine --one-in` of seven models' probabilities for three classes, beside a plain script in pandas and NumPy.

usage: python3 bench/combine_models.py CREDIMUS [--cases N...] [--runs N]

There are 1,000 known answers, and the files are as pandas writes them. Both programs must print the same table.
"""

import argparse
import importlib.util
import pathlib
import shutil
import subprocess
import sys
import tempfile

from combine import race

MODELS = 7
WRITE = """
import sys, numpy as np, pandas as pd
count, answers, files = int(sys.argv[1]) + 1000, sys.argv[2], sys.argv[3:]
dice, names = np.random.default_rng(1), np.array(["legit", "fraud", "mule"])
truth, ids = dice.integers(3, size=count), pd.Index([f"tx{i}" for i in range(count)], name="id")
shared = 3 * np.eye(3)[truth] + dice.normal(size=(count, 3))
pd.DataFrame({"truth": names[truth]}, ids)[:1000].to_csv(answers)
for file in files:
    p = np.exp(shared + dice.normal(size=(count, 3)))
    pd.DataFrame(p / p.sum(axis=1, keepdims=True), ids, names).to_csv(file)
"""
PANDAS = """
import sys, numpy as np, pandas as pd
truth, ids, votes, odds = pd.read_csv(sys.argv[1], index_col="id")["truth"], None, [], []
for file in sys.argv[2:]:
    table = pd.read_csv(file, index_col="id")
    if ids is None:
        ids, names, known = table.index, table.columns, table.index.get_indexer(truth.index)
    p = table.reindex(index=ids, columns=names).to_numpy()
    top, vote = np.log(np.sort(p)[:, -2:]), p.argmax(axis=1)
    gap = (top[:, 1] - top[:, 0]).round(6)
    mistakes = np.sort(gap[known][vote[known] != names.get_indexer(truth)])
    votes.append(vote)
    odds.append((len(known) + 1) // (1 + len(mistakes) - mistakes.searchsorted(gap)) * (gap > 0))
votes, odds, n = np.array(votes), np.array(odds), len(votes)
f, m = (n - 1) // 3, n // 2 + 1
backed = np.array([np.sort(odds * (votes == h), axis=0)[-m] for h in range(len(names))])
reached = backed.max(axis=0) * (m - f) // (n - f)
outcome = np.where(reached >= 20, names[backed.argmax(axis=0)], "")
table = {"status": np.where(reached >= 20, "decided", "undecided"), "outcome": outcome, "one_in": reached, "ballots": n}
pd.DataFrame(table, ids.rename("subject")).drop(truth.index).to_csv(sys.stdout)
"""


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("binary")
    parser.add_argument("--cases", type=int, nargs="+", default=[100_000, 1_000_000])
    parser.add_argument("--runs", type=int, default=5)
    options = parser.parse_args()
    if not shutil.which("time") or not importlib.util.find_spec("pandas"):
        print("skipping combine_models: apt-get install time python3-pandas")
        return
    with tempfile.TemporaryDirectory() as name:
        folder, answers = pathlib.Path(name), f"{name}/truth.csv"
        files = [f"{name}/m{i}.csv" for i in range(MODELS)]
        programs = {
            "combine": [options.binary, "combine", "--one-in", "20", "--answers", answers],
            "pandas": [sys.executable, "-c", PANDAS, answers],
        }
        for cases in options.cases:
            print(f"{cases:,} cases")
            subprocess.run([sys.executable, "-c", WRITE, str(cases), answers, *files], check=True)
            race(programs, files, folder, options.runs)
            assert (folder / "combine").read_bytes() == (folder / "pandas").read_bytes(), "the tables differ"


if __name__ == "__main__":
    main()
