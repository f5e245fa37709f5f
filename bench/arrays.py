"""Python's calls on arrays beside vectorised NumPy, and `verify` beside an older release's.

usage: python3 bench/arrays.py [--runs N] [--verify CREDIMUS OLDER_MODULE]

It needs the installed module and NumPy. OLDER_MODULE is a folder from `pip install --target`. The contenders take
turns, and must give the same answers. Times are CPU times. Memory is the peak beside the input, as a share of that.
"""

import argparse
import importlib
import math
import pathlib
import statistics
import sys
import time
import tracemalloc
from collections.abc import Callable
from functools import partial
from types import ModuleType

import numpy as np

import credimus

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "tests" / "cluster"))
from cluster import Cluster  # noqa: E402

TABLES, KNOWN, ONE_IN, CERTIFICATES = 100_000, 1000, 20, 50
N, F, M = 10, 3, 6


def numpy_trimmed(tables: np.ndarray, independent: bool) -> np.ndarray:
    """It takes the plain sum's leader, which is cheaper than finding the rule's, and right unless somebody lies."""
    k, leader = tables.shape[2], np.einsum("tmk->tk", tables).argmax(axis=1)
    cases, rivals = np.arange(len(tables)), (leader[:, None] + np.arange(1, k)) % k
    totals = tables[cases, :, leader][:, None] - tables[cases[:, None], :, rivals]
    totals.sort()
    kept = totals[..., F : N - F].sum(axis=2) if independent else totals[..., N - M]
    price = math.comb(N - F, F) if independent else (N - F) / (M - F)
    return np.where(kept.min(axis=1) >= math.log(99 * price * (k - 1)), leader, -1)


def numpy_calibrated(scores: np.ndarray, truth: np.ndarray) -> np.ndarray:
    said, ranked = scores.argmax(axis=2), np.sort(scores)
    gaps = (ranked[..., -1] - ranked[..., -2]).round(6)
    mistakes = [np.sort(gaps[m, :KNOWN][said[m, :KNOWN] != truth]) for m in range(N)]
    odds = np.array([(KNOWN + 1) // (1 + len(it) - it.searchsorted(gaps[m])) for m, it in enumerate(mistakes)])
    leader = np.sort(said, axis=0)[N // 2]
    reached = np.sort(odds * ((said == leader) & (gaps > 0)), axis=0)[-M] * (M - F) // (N - F)
    return np.where(reached >= ONE_IN, leader, -1)


def our_trimmed(tables: np.ndarray, independent: bool) -> object:
    return credimus.decide_many(tables, independent=independent).answers


def our_calibrated(scores: np.ndarray, truth: np.ndarray) -> object:
    return credimus.combine([credimus.Calibration(it[:KNOWN], truth).ballots(it) for it in scores], ONE_IN).answers


def verify_all(module: ModuleType, trusts: list[object], files: list[bytes]) -> list[str]:
    """With a trust that has seen none of them."""
    trust = trusts.pop()
    return [module.verify(file, trust).outcome for file in files]


def race(calls: list[Callable[[], object]], runs: int, units: int = 1) -> str:
    np.testing.assert_array_equal(*(call() for call in calls))
    times: list[list[float]] = [[] for _ in calls]
    for _ in range(runs):
        for call, its in zip(calls, times, strict=True):
            start = time.process_time()
            call()
            its.append(1000 * (time.process_time() - start) / units)
    ours, theirs = (f"{statistics.median(its):.3g} ({min(its):.3g} to {max(its):.3g}) ms" for its in times)
    return f"{ours} against {theirs}, ratio {statistics.median(times[0]) / statistics.median(times[1]):.2f}"


def peak_bytes(call: Callable[[], object]) -> int:
    tracemalloc.start()
    call()
    peak = tracemalloc.get_traced_memory()[1]
    tracemalloc.stop()
    return peak


def race_arrays(k: int, runs: int) -> None:
    chance = np.random.default_rng(1)
    truth = chance.integers(k, size=TABLES)
    scores = chance.normal(7 * np.eye(k)[truth] - 20, 3, (N, TABLES, k))
    tables = np.stack(list(scores), axis=1)
    for rule, calls in {
        "median": [partial(it, tables, False) for it in (our_trimmed, numpy_trimmed)],
        "independent": [partial(it, tables, True) for it in (our_trimmed, numpy_trimmed)],
        "calibrated": [partial(it, scores, truth[:KNOWN]) for it in (our_calibrated, numpy_calibrated)],
    }.items():
        memory = " against ".join(f"{peak_bytes(call) / tables.nbytes:.2f}" for call in calls)
        print(f"{rule}, {k} hypotheses: {race(calls, runs)}; memory {memory}", flush=True)


def race_verify(count: int, binary: str, older: ModuleType, runs: int) -> None:
    files = []
    with Cluster(count, binary, rules=8) as cluster:
        members = [credimus.Member(member.directory) for member in cluster.members]
        for case in range(CERTIFICATES):
            question = members[0].ask(f"Is pump {case} worn?", ["yes", "no"], wait_for_all=True)
            cluster.settle()
            for member in members:
                member.tell(question, "all", llr=9, ack="final" if member is members[-1] else "local")
            files.append(members[-1].certificate(question))
        trusts = {module: [module.Trust(cluster.genesis) for _ in range(runs + 1)] for module in (credimus, older)}
    calls = [partial(verify_all, module, its, files) for module, its in trusts.items()]
    print(f"verify, {count} members: {race(calls, runs, CERTIFICATES)}", flush=True)


def load_older(folder: str) -> ModuleType:
    """Under the module's own name, by which it finds its library."""
    for name in [name for name in sys.modules if name.partition(".")[0] == "credimus"]:
        del sys.modules[name]
    sys.path.insert(0, folder)
    return importlib.import_module("credimus")


if __name__ == "__main__":
    parser = argparse.ArgumentParser(usage=__doc__)
    parser.add_argument("--runs", type=int, default=7)
    parser.add_argument("--verify", nargs=2)
    options = parser.parse_args()
    for hypotheses in (2, 10):
        race_arrays(hypotheses, options.runs)
    for size in (4, 10) if options.verify else ():
        race_verify(size, options.verify[0], load_older(options.verify[1]), options.runs)
