"""Seven members judge many cases of three classes, from their files to the verified table.

The cases come in days. CPU time, memory and disk are those of a member, on average, once its background work has ended.
Finally new terms put all sealed cases out of the state, as their lifetime would, so that CPU and disk cover that too.

With --early it measures single cases instead: the time from sending the deciding ballot until `gate` has verified the
verdict, with all members up and with one killed.
"""

import argparse
import concurrent.futures
import functools
import pathlib
import random
import resource
import statistics
import sys
import tempfile
import time
from collections.abc import Callable

import compare
import groups

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "tests" / "cluster"))
from cluster import Cluster, Member

MEMBERS, QUORUM, KNOWN = 7, 6, 1000
CLASSES = ("legit", "fraud", "mule")
ORDERS = {"in turn": 1, "at once": MEMBERS}
DAY = 100_000  # cases
IDLE_SHARE = 0.05  # of a core, for all members together
EMPTY_BYTES = 100_000  # of a state without cases, at most
Figures = dict[str, float]


def write_tables(folder: pathlib.Path, cases: int) -> None:
    """The models share most of their noise, as real ones do."""
    chance = random.Random(1)
    truths = chance.choices(range(len(CLASSES)), k=KNOWN + cases)
    shared = [[chance.gauss(2.2 * (j == truth), 1) for j in range(len(CLASSES))] for truth in truths]
    head = "id," + ",".join(CLASSES)
    for member in range(MEMBERS):
        known, scores = [head + ",truth"], [head]
        for case, logits in enumerate(shared):
            odds = [4 ** chance.gauss(logit, 0.5) for logit in logits]
            row = f"tx{case:08}," + ",".join(f"{one / sum(odds):.6g}" for one in odds)
            if case < KNOWN:
                known.append(f"{row},{CLASSES[truths[case]]}")
            else:
                scores.append(row)
        for name, lines in (("known", known), ("scores", scores)):
            (folder / f"{name}{member}.csv").write_text("\n".join(lines) + "\n")


def commands_cpu_seconds() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def mean_of(pids: list[int], file: str, field: str) -> float:
    texts = (pathlib.Path(f"/proc/{pid}/{file}").read_text() for pid in pids)
    return statistics.mean(int(text.split(f"{field}:")[1].split()[0]) for text in texts)


def disk_bytes(member: Member) -> int:
    return sum(path.stat().st_blocks * 512 for path in pathlib.Path(member.directory).rglob("*"))


def cpu_seconds_at_rest(pids: list[int]) -> float:
    """The index collects its work for four seconds."""
    before, now = -60.0, groups.cpu_seconds(pids)
    while now - before > 5 * IDLE_SHARE:
        time.sleep(5)
        before, now = now, groups.cpu_seconds(pids)
    return now


def verify_table(cluster: Cluster, cases: int) -> Figures:
    table = pathlib.Path(cluster.directory) / "table.cert"
    cluster.run("certificate", cluster.members[0].directory, "--topic", "t", "--after", "0", "-o", str(table))
    before = commands_cpu_seconds()
    demands = ("--genesis", cluster.genesis, "--topic", "t", "--one-in", "20")
    rows = cluster.run("verify", str(table), *demands, "--format", "csv")
    assert rows.count("\n") == 1 + cases
    return {
        "verify: CPU for the table, ms": (commands_cpu_seconds() - before) * 1000,
        "the certificate, bytes a row": table.stat().st_size / cases,
    }


def adopt(cluster: Cluster, *more: str) -> None:
    terms = ("--kind", "jury", "--hypotheses", ",".join(CLASSES), "--one-in", "20", *more)
    for member in cluster.members[:QUORUM]:
        cluster.run("topic", "propose", member.directory, "t", *terms)
    cluster.settle()


def judge_day(cluster: Cluster, folder: pathlib.Path, day: int, cases: int, workers: int) -> None:
    def send(member: Member) -> None:
        scores, known, today = (folder / f"{name}{member.number}.csv" for name in ("scores", "known", "today"))
        lines = scores.read_text().replace("tx00", f"tx{day:02}").splitlines(keepends=True)
        today.write_text("".join(lines[: 1 + cases]))
        cluster.run("import", member.directory, str(today), "--known", str(known), "--topic", "t", "--ack", "final")

    with concurrent.futures.ThreadPoolExecutor(workers) as pool:
        list(pool.map(send, cluster.members))
    cluster.settle()


def run(binary: str, folder: pathlib.Path, cases: int, workers: int) -> Figures:
    with Cluster(MEMBERS, binary) as cluster:
        adopt(cluster)
        first, pids = cluster.members[0], [member.process.pid for member in cluster.members]
        figures, before, seconds = {}, groups.cpu_seconds(pids), 0.0
        for done in range(0, cases, DAY):
            began = time.monotonic()
            judge_day(cluster, folder, done // DAY, min(DAY, cases - done), workers)
            seconds += time.monotonic() - began
            judged = cpu_seconds_at_rest(pids)
            figures[f"memory with {min(done + DAY, cases)} sealed cases, MB"] = mean_of(pids, "status", "VmRSS") / 1000
        adopt(cluster, "--window", "9m")
        cluster.wait_until(lambda: first.status()["room"]["used"] < EMPTY_BYTES, "the cases have left the state", 900)
        cluster.settle()
        return figures | {
            "CPU a case until it is sealed, us": (judged - before) * 1e6 / cases / MEMBERS,
            "CPU a case with its leaving, us": (cpu_seconds_at_rest(pids) - before) * 1e6 / cases / MEMBERS,
            "peak memory, MB": mean_of(pids, "status", "VmHWM") / 1000,
            "disk a case, bytes": statistics.mean(map(disk_bytes, cluster.members)) / cases,
            "written for a case, bytes": mean_of(pids, "io", "wchar") / cases,
            "thousand ballots or transactions a second": MEMBERS * cases / seconds / 1000,
            **verify_table(cluster, cases),
        }


def await_verdict_ms(cluster: Cluster, case: int) -> float:
    """The same members always vote, and take turns to cast the deciding ballot."""
    ballot = {"topic": "t", "subject": f"tx{case}", "vote": CLASSES[0], "odds": 1000}
    *others, last = (cluster.members[(case + i) % QUORUM] for i in range(QUORUM))
    for member in others:
        member.post("/v1/evidence?ack=final", ballot)
    if random.Random(case).random() < 1 / 2:  # another block, so that the leaders' turns don't keep step with the cases
        last.post("/v1/evidence?ack=final", ballot | {"subject": f"other{case}"})
    began = time.monotonic()
    last.post("/v1/evidence?ack=final", ballot)
    demands = ("--genesis", cluster.genesis, "--topic", "t", "--one-in", "20", "--expect", CLASSES[0])
    cluster.run("gate", last.directory, f"tx{case}", *demands)
    return (time.monotonic() - began) * 1000


def run_early(binary: str, cases: int, *, kills: bool) -> Figures:
    with Cluster(MEMBERS, binary) as cluster:
        adopt(cluster, "--early")
        if kills:
            cluster.members[-1].kill()
        waits = [await_verdict_ms(cluster, case) for case in range(cases)]
    return {
        "deciding ballot to verified verdict, median, ms": statistics.median(waits),
        "its 99th percentile, ms": statistics.quantiles(waits, n=100, method="inclusive")[-1],
    }


def run_cometbft(program: str) -> Figures:
    with groups.cometbft(program, MEMBERS) as group:
        rate = compare.load(group)["load: committed, thousand items a second"]
    return {"thousand ballots or transactions a second": rate}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("credimus")
    parser.add_argument("--reference", help="an older binary")
    parser.add_argument("--cometbft", help="its binary: adds its own store, with as many validators")
    parser.add_argument("--cases", type=int, help=f"default: {DAY}, or 300 with --early")
    parser.add_argument("--early", action="store_true")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--order", choices=ORDERS, action="append")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as name:
        folder, cases = pathlib.Path(name), options.cases or (300 if options.early else DAY)
        systems: dict[str, Callable[[], Figures]]
        if options.early:
            systems = {
                kind: functools.partial(run_early, options.credimus, cases, kills=kills)
                for kind, kills in (("all up", False), ("one killed", True))
            }
        else:
            write_tables(folder, min(cases, DAY))
            systems = {
                f"{kind}, {order}": functools.partial(run, binary, folder, cases, ORDERS[order])
                for order in options.order or ORDERS
                for kind, binary in (("Credimus", options.credimus), ("reference", options.reference))
                if binary
            }
        if options.cometbft:
            systems["CometBFT"] = functools.partial(run_cometbft, options.cometbft)
        groups.take_turns(f"{MEMBERS} members, {cases} cases", options.rounds, systems)


if __name__ == "__main__":
    main()
