"""A made-up fleet of pumps: how a backtest grows with its rows, and what live stations and their members need.

usage: python3 bench/fleet.py CREDIMUS backtest [--rounds N]
       python3 bench/fleet.py CREDIMUS live [--assets N] [--period SECONDS] [--periods N]

Each pump has levels of its own, and now and then wears out over a day or two. A backtest has seven stations with one
sensor each, and hourly readings of 100 pumps. A live group has four members, whose stations each get three readings
of each pump in each period, as lines of JSON. Two checkers answer every question, and `watch --genesis` verifies every
result. The first third of the periods is not measured.
"""

import argparse
import json
import random
import signal
import subprocess
import sys
import threading
import time
from collections import Counter
from contextlib import ExitStack
from datetime import datetime, timezone
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import IO

import groups
import jury
from combine import measure

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "tests" / "cluster"))
from cluster import Cluster, Member

STATIONS, PUMPS, SENSORS = 7, 100, ("heat", "noise", "current")


def wear(pump: int, period: int) -> float:
    """From 0 to 1.6, of which over 0.6 is worn. Each pump has a cycle of its own."""
    return max(0, (period + 37 * pump) % (150 + pump % 100) - (110 + pump % 100)) / 25


def truth(pump: int, period: int) -> str:
    return "worn" if wear(pump, period) > 0.6 else "sound"


def stamp(seconds: float) -> str:
    return datetime.fromtimestamp(seconds, timezone.utc).isoformat(timespec="milliseconds")[:-6] + "Z"


def write_history(path: Path, rows: int) -> None:
    chance = random.Random(1)
    levels = [[chance.gauss(20, 2) for _ in range(STATIONS)] for _ in range(PUMPS)]
    with path.open("w") as file:
        print("time,asset,truth", *(f"s{s}" for s in range(STATIONS)), sep=",", file=file)
        for hour in range(rows // PUMPS):
            when = stamp(1_600_002_000 + 3600 * hour)
            for pump, own in enumerate(levels):
                values = (f"{chance.gauss(level + 1.5 * wear(pump, hour), 1):.2f}" for level in own)
                print(when, f"pump-{pump}", truth(pump, hour), *values, sep=",", file=file)


def run_backtest(binary: str, path: Path) -> jury.Figures:
    line = [binary, "backtest", "--readings", str(path), "--period", "1h", "--answer-every", "24", "--json"]
    cost = measure(line, path.with_name("said"))
    of = json.loads(path.with_name("said").read_text())["hypotheses"]
    found = sum(100 * one["right"] / one["answered"] for one in of) / len(of)
    return {"elapsed, ms": cost.elapsed_ms, "peak, MB": cost.peak_mb, "right verdicts, %": found}


def backtests(binary: str, rounds: int) -> None:
    with TemporaryDirectory() as name:
        paths = {rows: Path(name) / f"{rows}.csv" for rows in (10_000, 100_000, 1_000_000)}
        for rows, path in paths.items():
            write_history(path, rows)
        systems = {f"{rows:,} rows": partial(run_backtest, binary, path) for rows, path in paths.items()}
        groups.take_turns(f"{STATIONS} stations, {PUMPS} pumps", rounds, dict(systems))


def note_arrivals(lines: IO[str], counts: Counter[str], last_s: dict[str, float]) -> None:
    for line in lines:
        start = json.loads(line).get("subject", "").partition("/")[2]
        counts[start] += 1
        last_s[start] = time.time()


def feed_period(pipes: list[IO[str]], start_s: int, options: argparse.Namespace) -> None:
    chance, period = random.Random(start_s), start_s // options.period
    for third, sensor in enumerate(SENSORS):
        time.sleep(max(0, start_s + (third + 0.1) * options.period / 4 - time.time()))
        for pipe in pipes:
            rows = ((pump, chance.gauss(pump % 7 + 3 * wear(pump, period), 1)) for pump in range(options.assets))
            head = f'{{"time": "{stamp(time.time())}", "asset": "pump-'
            pipe.write("".join(f'{head}{pump}", "{sensor}": {value:.2f}}}\n' for pump, value in rows))
            pipe.flush()
    time.sleep(max(0, start_s + options.period - time.time()))


def family(pid: int) -> list[int]:
    """A station has a child that reads its pipe."""
    return [pid, *map(int, Path(f"/proc/{pid}/task/{pid}/children").read_text().split())]


def write_truths(path: Path, starts: range, options: argparse.Namespace) -> None:
    cells = ((start, pump) for start in starts for pump in range(options.assets))
    rows = (f"{stamp(start)},pump-{pump},{truth(pump, start // options.period)}\n" for start, pump in cells)
    path.write_text("time,asset,truth\n" + "".join(rows))


def disk_at_rest(member: Member) -> int:
    """A running member also has logs of recent writes, which stay level. So does its station's file."""
    member.kill(signal.SIGTERM)
    files = [path for path in Path(member.directory).iterdir() if not path.name.startswith("station-")]
    return sum(path.stat().st_blocks * 512 for path in files)


def live(binary: str, options: argparse.Namespace) -> None:
    with Cluster(4, binary) as cluster, ExitStack() as stack:

        def begin(*arguments: str, **pipes: int) -> "subprocess.Popen[str]":
            line = [str(Path(binary).resolve()), *arguments, "--topic", "t"]
            process = stack.enter_context(subprocess.Popen(line, cwd=cluster.directory, text=True, **pipes))
            stack.callback(process.kill)
            return process

        terms = "--kind", "question", "--hypotheses", "sound,worn", "--period", f"{options.period}s"
        for member in cluster.members[:3]:
            cluster.run("topic", "propose", member.directory, "t", *terms)
        cluster.settle()
        disk = disk_at_rest(cluster.members[3])
        cluster.members[3].start()
        first_s = (int(time.time()) + 3) // options.period * options.period + options.period
        starts = range(first_s, first_s + options.periods * options.period, options.period)
        write_truths(Path(cluster.directory) / "truth.csv", starts, options)
        for name in "m0", "m1":
            begin("answer", name, "--from", "truth.csv", "--wait", stdout=subprocess.DEVNULL)
        stations = [begin("station", f"m{m}", "-", stdin=subprocess.PIPE) for m in range(4)]
        watcher = begin("watch", "m2", "--genesis", "genesis.json", stdout=subprocess.PIPE)
        counts, last_s = Counter[str](), dict[str, float]()
        threading.Thread(target=note_arrivals, args=(watcher.stdout, counts, last_s), daemon=True).start()
        pipes, measured = [it.stdin for it in stations if it.stdin], starts[len(starts) // 3 :]
        for start in starts[: len(starts) // 3]:
            feed_period(pipes, start, options)
        pids = family(stations[3].pid)
        cpu_s = groups.cpu_seconds(pids)
        for start in measured:
            feed_period(pipes, start, options)
        cpu_s = groups.cpu_seconds(pids) - cpu_s
        keys = {start: stamp(start).replace(".000", "") for start in measured}
        cluster.wait_until(lambda: all(counts[key] == options.assets for key in keys.values()), "all results")
        seen = {
            "from a period's end to its last result, s": [
                last_s[key] - at - options.period for at, key in keys.items()
            ],
            "a station's CPU in a period, ms": [1000 * cpu_s / len(measured)],
            "a station's memory, MB": [len(pids) * jury.mean_of(pids, "smaps_rollup", "Pss") / 1000],
            "a member's disk for a period, kB": [(disk_at_rest(cluster.members[3]) - disk) / len(starts) / 1000],
        }
    title = f"{options.assets:,} assets, periods of {options.period} s"
    groups.print_rounds(title, len(measured), {what: {"Credimus": values} for what, values in seen.items()}, 2)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("credimus")
    parser.add_argument("what", choices=("backtest", "live"))
    for name, default in {"rounds": 3, "assets": 1000, "period": 5, "periods": 18}.items():
        parser.add_argument(f"--{name}", type=int, default=default)
    options = parser.parse_args()
    if options.what == "live":
        live(options.credimus, options)
    else:
        backtests(options.credimus, options.rounds)


if __name__ == "__main__":
    main()
