"""`backtest --readings` on public streams, beside one trusted ARFClassifier of River: the verdicts, and the time.

usage: python3 bench/readings.py CREDIMUS FOLDER [--runs N]

FOLDER has NAME.csv.xz for each stream, with the columns time, truth and STATION:SENSOR. An empty truth is an
outage.

River has its default settings and each sensor once. It gets the answers when the stations do. Its probabilities, over
each truth's share so far, go through the same rule as a lone station's reports. Its time is that of its own calls
alone, while ours includes starting the command and reading the file.
"""

import argparse
import csv
import json
import lzma
import math
import statistics
import time
from collections import Counter
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from combine import measure
from river.forest import ARFClassifier

# The period, the periods between answers, and the most liars that the stations can bear.
STREAMS = {"office": ("1m", 100, 2), "turbofan": ("1h", 100, 2), "co": ("1h", 24, 1), "rooms": ("30s", 100, 2),
           "activity": ("1s", 100, 2), "weather": ("1d", 100, 2)}  # fmt: skip
Rows = list[dict[str, str]]


def station_options(rows: Rows) -> list[str]:
    stations: dict[str, list[str]] = {}
    for heading in (heading for heading in rows[0] if ":" in heading):
        stations.setdefault(heading.partition(":")[0], []).append(heading)
    return [f"--station={name}={','.join(own)}" for name, own in stations.items()]


def run_river(rows: Rows, every: int, folder: Path) -> float:
    """Writes river.csv and truth.csv for `backtest`, and returns River's milliseconds."""
    model, seen, names = ARFClassifier(seed=1), Counter[str](), sorted({row["truth"] for row in rows} - {""})
    inputs = [{key.partition(":")[2]: float(cell) for key, cell in row.items() if ":" in key and cell} for row in rows]
    lines, seconds = [",".join(["subject", *(f"loglik_{name}" for name in names)])], 0.0
    for first in range(0, len(rows), every):
        batch, begun = range(first, min(first + every, len(rows))), time.monotonic()
        said = [model.predict_proba_one(inputs[at]) for at in batch]
        for at in (at for at in batch if rows[at]["truth"]):
            model.learn_one(inputs[at], rows[at]["truth"])
        seconds += time.monotonic() - begun
        for at, shares in zip(batch, said, strict=True):
            nats = (math.log((shares.get(name, 0) + 0.001) / (seen[name] + 1)) for name in names)
            lines.append(",".join([f"q{at}", *(f"{one:.4f}" for one in nats)]))
        seen.update(rows[at]["truth"] for at in batch)
    (folder / "river.csv").write_text("\n".join(lines) + "\n")
    truths = (f"q{at},{row['truth'] or 'outage'}\n" for at, row in enumerate(rows))
    (folder / "truth.csv").write_text("subject,truth\n" + "".join(truths))
    return 1000 * seconds


def record_of(command: list[str], folder: Path) -> dict[str, Any]:
    measure([*command, "--json"], folder / "said")
    record: dict[str, Any] = json.loads((folder / "said").read_text())
    return record


def scores(record: dict[str, Any], rival: str | None = None) -> str:
    """The share of each truth's questions with a right verdict, as a mean, and the highest with a wrong one."""
    of = record["hypotheses"]
    counts = record["comparison"][rival] if rival else {key: [one[key] for one in of] for key in ("right", "wrong")}
    right, wrong = ([100 * n / one["answered"] for n, one in zip(counts[key], of, strict=True)] for key in counts)
    return f"{statistics.mean(right):.0f} ({max(wrong):.1f})"


def spread(values: list[float]) -> str:
    return f"{statistics.median(values):.0f} ({min(values):.0f} .. {max(values):.0f})"


def compare(binary: str, path: Path, runs: int, folder: Path) -> tuple[list[str], list[str]]:
    """A row of each table."""
    name, text = path.name.partition(".")[0], lzma.decompress(path.read_bytes()).decode()
    (period, every, liars), rows = STREAMS[name], list(csv.DictReader(text.splitlines()))
    (folder / "readings.csv").write_text(text)
    backtest = [binary, "backtest", "--answer-every", str(every)]
    ours = [
        *backtest,
        "--readings",
        f"{folder}/readings.csv",
        "--period",
        period,
        "--gaps=outage",
        *station_options(rows),
    ]
    turns = [(measure(ours, folder / "said").elapsed_ms, run_river(rows, every, folder)) for _ in range(runs)]
    own_ms, river_ms = map(list, zip(*turns, strict=True))
    lying = [*ours, "--liars", str(liars)]
    honest, loud = record_of([*ours, "--compare"], folder), record_of([*lying, "--compare"], folder)
    river = record_of([*backtest, f"{folder}/river.csv", "--answers", f"{folder}/truth.csv"], folder)
    verdicts = [scores(honest), scores(loud), scores(record_of([*lying, "--ambush"], folder))]
    verdicts += [scores(loud, "plain_sum"), scores(honest, "trusted"), scores(river)]
    ratio = statistics.median(river_ms) / statistics.median(own_ms)
    return [name, *verdicts], [name, f"{len(rows):,}", spread(own_ms), spread(river_ms), f"{ratio:.0f}"]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("credimus")
    parser.add_argument("folder", type=Path)
    parser.add_argument("--runs", type=int, default=3)
    options = parser.parse_args()
    with TemporaryDirectory() as name:
        found = [compare(options.credimus, options.folder / f"{it}.csv.xz", options.runs, Path(name)) for it in STREAMS]
    headings = ("stream|no liars|loud liars|ambush|plain sum, with loud liars|one trusted model|River, trusted",
                "stream|rows|backtest, ms|River, ms|times faster")  # fmt: skip
    for heading, rows in zip(headings, zip(*found, strict=True), strict=True):
        print(*(f"| {' | '.join(row)} |" for row in (heading.split("|"), *rows)), "", sep="\n")


if __name__ == "__main__":
    main()
