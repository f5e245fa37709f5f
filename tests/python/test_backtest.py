"""credimus.backtest gives the command's verdicts, from every kind of table, and refuses what it can't read."""

import csv
import os
import pickle
import subprocess
import tempfile
from collections.abc import Callable
from pathlib import Path

import numpy
import pandas
import polars

import credimus

OFFICE = Path(__file__).resolve().parents[2] / "examples" / "sensors"
FILES = [path for path in sorted(OFFICE.glob("*.csv")) if path.stem not in ("presence", "truth")]
NAMES = ["empty", "occupied"]
FRAMES = {path.stem: pandas.read_csv(path, index_col="subject") for path in FILES}
TRUTHS = pandas.read_csv(OFFICE / "truth.csv", index_col="subject")["truth"]
ARRAY = numpy.stack([frame.to_numpy() for frame in FRAMES.values()])


def refuses(words: str, attempt: Callable[[], object], kind: type[Exception] = ValueError) -> None:
    try:
        attempt()
    except kind as error:
        assert words in str(error), error
    else:
        raise AssertionError(f"not refused: {words}")


def it_is_the_commands_code(folder: Path) -> None:
    frames, truths = {name: frame.copy() for name, frame in FRAMES.items()}, TRUTHS.copy()
    frames["co2"].iloc[600:700] = frames["light"].iloc[690:720] = frames["temp"].iloc[680:700] = numpy.nan
    truths.iloc[900:905], truths.iloc[1500] = None, "?"
    for name, table in {**frames, "truth": truths}.items():
        table.dropna().to_csv(folder / f"{name}.csv")
    line = [os.path.abspath(os.environ["CREDIMUS"]), "backtest", *(f"{name}.csv" for name in frames)]
    line += ["--answers", "truth.csv", "--one-in", "10", "--answer-every", "70", "-o", "out.csv"]
    said = subprocess.run(line, cwd=folder, capture_output=True, text=True, check=True).stdout
    named = {f"{name}.csv": frame for name, frame in frames.items()}
    got = credimus.backtest(named, truths, NAMES, one_in=10, answer_every=70)
    wanted = list(csv.reader((folder / "out.csv").read_text().splitlines()))[1:]
    assert [[cell or "" for cell in row] for row in got] == wanted and got.text == said
    assert got[695].reason == "no_quorum" and "too few members" in got.explain(695)
    assert got.counts["empty"].right == sum(row.outcome == row.truth == "empty" for row in got) > 500
    assert got.reputations["light.csv"] > 0.9 > got.reputations["temp.csv"]
    assert list(pandas.DataFrame(got)) == ["subject", "status", "outcome", "reason", "truth"]
    assert list(pickle.loads(pickle.dumps(got))) == list(got)
    got.save_report(folder / "record.html")
    assert "Questions that were <bdi>occupied</bdi>" in (folder / "record.html").read_text()
    refuses("out.csv", lambda: got.save_report(folder / "out.csv"), FileExistsError)


def every_kind_of_table_is_read_alike() -> None:
    wanted = credimus.backtest(FRAMES, TRUTHS, NAMES).answers
    for logliks in (
        ARRAY,
        ARRAY.tolist(),
        numpy.asfortranarray(ARRAY) + 1000,
        [frame.iloc[:, ::-1] for frame in FRAMES.values()],
        [polars.DataFrame({"loglik_occupied": rows[:, 1], "empty": rows[:, 0]}) for rows in ARRAY],
        [[{"occupied": b, "empty": a} for a, b in rows] for rows in ARRAY],
    ):
        assert credimus.backtest(logliks, TRUTHS.tolist(), NAMES).answers == wanted
    assert credimus.backtest(ARRAY, (TRUTHS == "occupied").to_numpy(int), [0, 1]).answers == wanted


def mistakes_are_refused() -> None:
    broken = ARRAY.copy()
    broken[2, 1234, 0] = numpy.nan
    refuses("logliks[2][1234] has NaN", lambda: credimus.backtest(broken, TRUTHS, NAMES))
    refuses("has 7", lambda: credimus.backtest(ARRAY.transpose(1, 0, 2), TRUTHS, NAMES))
    refuses("shape", lambda: credimus.backtest(ARRAY, TRUTHS, [*NAMES, "crowded"]))
    refuses("truths has 'occupied'", lambda: credimus.backtest(ARRAY, TRUTHS, ["empty", "full"]))
    refuses("different indexes", lambda: credimus.backtest(FRAMES, TRUTHS[::-1], NAMES))
    refuses("one_in", lambda: credimus.backtest(ARRAY, TRUTHS, NAMES, one_in=1))
    refuses("answer_every", lambda: credimus.backtest(ARRAY, TRUTHS, NAMES, answer_every=0))
    refuses("sensors", lambda: credimus.backtest([], TRUTHS, NAMES))
    refuses("float", lambda: credimus.backtest([[["x", "y"]]], ["empty"], NAMES))


with tempfile.TemporaryDirectory() as scratch:
    it_is_the_commands_code(Path(scratch))
every_kind_of_table_is_read_alike()
mistakes_are_refused()
