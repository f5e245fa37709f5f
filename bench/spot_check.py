"""Each step of `spot-check`, beside `combine --one-in`, on the files of combine_models.py.

usage: python3 bench/spot_check.py CREDIMUS [--cases N...] [--runs N]
"""

import pathlib
import subprocess
import sys
import tempfile

from combine import race
from combine_models import MODELS, WRITE, parse_options

FILL = """
import sys, numpy as np, polars as pl
truth, sample = np.random.default_rng(1).integers(3, size=int(sys.argv[1]) + 1000), pl.read_csv(sys.argv[2])
drawn = truth[sample["subject"].str.strip_prefix("tx").cast(int)]
sample.with_columns(truth=np.take(["legit", "fraud", "mule"], drawn)).write_csv(sys.argv[3])
"""


def main() -> None:
    options = parse_options(__doc__)
    with tempfile.TemporaryDirectory() as name:
        answers, empty, filled, out = (f"{name}/{it}.csv" for it in ("truth", "empty", "filled", "out"))
        files = [f"{name}/m{i}.csv" for i in range(MODELS)]
        programs = {
            "combine": [options.binary, "combine", "--one-in", "20", "--answers", answers, "-o", out],
            "draw": [options.binary, "spot-check", "--draw", "500", "-o", empty],
            "decide": [options.binary, "spot-check", "--sample", filled, "-o", out],
        }
        for cases in options.cases:
            print(f"{cases:,} cases")
            subprocess.run([sys.executable, "-c", WRITE, str(cases), "in one order", answers, *files], check=True)
            subprocess.run(programs["draw"] + files, capture_output=True, check=True)
            subprocess.run([sys.executable, "-c", FILL, str(cases), empty, filled], check=True)
            race(programs, files, pathlib.Path(name), options.runs)


if __name__ == "__main__":
    main()
