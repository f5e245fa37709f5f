"""What `spot-check` costs on the same votes in several layouts, beside polars, which only reads the files.

usage: python3 bench/layouts.py CREDIMUS [--beside CREDIMUS] [--cases N] [--runs N] [--folder DIR] [--layouts NAME...]

Each case has seven made-up votes on three classes, and 500 cases are drawn. All runs are on one core. With --folder,
the files stay for a profiler. Needs GNU time, NumPy and polars.
"""

import argparse
import os
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

from combine import Cost, measure

LAYOUTS = ["probabilities", "labels", "quotes", "jsonl", "long", "crowd-252", "crowd-9996"]
WRITE = """
import sys, numpy as np, polars as pl
layout, cases, folder = sys.argv[1], int(sys.argv[2]), sys.argv[3]
chance, classes = np.random.default_rng(1), pl.Series(["legit", "fraud", "mule"])
ids, truth = pl.Series("id", [f"tx{i}" for i in range(cases)]), chance.integers(3, size=cases)
pl.DataFrame({"id": ids, "truth": classes[truth]}).write_csv(f"{folder}/truth.csv")
shared, votes = chance.standard_normal((cases, 3)) + 2 * np.eye(3)[truth], []
for m in range(7):
    p = np.exp(shared + 0.7 * chance.standard_normal((cases, 3)))
    p = (p / p.sum(1, keepdims=True)).round(6)
    best = pl.DataFrame({"id": ids, "label": classes[p.argmax(1)], "score": p.max(1)})
    table = best.drop("score") if layout == "labels" else pl.DataFrame(p, schema=list(classes)).insert_column(0, ids)
    if layout == "quotes":
        table = table.with_columns(text='He said "pay now", and left order ' + ids + " at the desk without a word")
    if layout == "jsonl":
        best.write_ndjson(f"{folder}/m{m}.jsonl")
    elif layout.startswith(("long", "crowd")):
        workers = m + 7 * chance.integers(int(layout.partition("-")[2] or 7) // 7, size=cases)
        votes.append(best.select(task="id", worker="w" + pl.Series(workers).cast(str), label="label"))
    else:
        table.write_csv(f"{folder}/m{m}.csv", float_precision=6)
if votes:
    pl.concat(votes).sort("task").write_csv(f"{folder}/m.csv")
"""
READ = """
import sys, polars as pl
for name in sys.argv[1:]:
    (pl.read_ndjson if name.endswith("jsonl") else pl.read_csv)(name)
"""


def compare(options: argparse.Namespace, layout: str, folder: Path) -> None:
    if not folder.exists():
        folder.mkdir(parents=True)
        subprocess.run([sys.executable, "-c", WRITE, layout, str(options.cases), folder], check=True)
    line = ["spot-check", "--draw", "500", "--seed", "1", "--witnesses", "2", "--answers", f"{folder}/truth.csv"]
    programs = {"credimus": [options.binary, *line], "polars": [sys.executable, "-c", READ]}
    if options.beside:
        programs["beside"] = [options.beside, *line]
    costs: dict[str, list[Cost]] = {name: [] for name in programs}
    for _ in range(options.runs):
        for name, command in programs.items():
            costs[name].append(measure([*command, *sorted(map(str, folder.glob("m*")))], folder / name))
    for name, taken in costs.items():
        _, cpu, peak = zip(*taken, strict=True)
        spread = f"{statistics.median(cpu):.0f} ({min(cpu):.0f}..{max(cpu):.0f})"
        print(f"{layout:16}{name:12}{spread:24}{statistics.median(peak):.0f}", flush=True)
    if "beside" in programs and (folder / "beside").read_bytes() != (folder / "credimus").read_bytes():
        sys.exit("the two programs have written different tables")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("binary")
    parser.add_argument("--beside")
    parser.add_argument("--cases", type=int, default=1_000_000)
    parser.add_argument("--runs", type=int, default=3)
    parser.add_argument("--folder")
    parser.add_argument("--layouts", nargs="+", choices=LAYOUTS, default=LAYOUTS)
    options = parser.parse_args()
    os.sched_setaffinity(0, [max(os.sched_getaffinity(0))])
    print(f"{'':28}{'CPU, ms':24}peak, MB")
    for layout in options.layouts:
        with tempfile.TemporaryDirectory() as name:
            compare(options, layout, Path(options.folder or name, f"{layout}-{options.cases}"))


if __name__ == "__main__":
    main()
