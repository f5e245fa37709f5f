"""Seven members judge many cases of three classes, from their files to the verified table.

The reference is an older release's plain jury, which imports the same answers as labels. CPU time and peak memory are
those of a member, on average, until its background work has ended.
"""

import argparse
import collections
import concurrent.futures
import functools
import pathlib
import random
import resource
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
IDLE_SHARE = 0.05  # of a core, for all members together
Figures = dict[str, float]


def write_tables(folder: pathlib.Path, cases: int) -> None:
    """The models share most of their noise, as real ones do."""
    chance = random.Random(1)
    truths = chance.choices(range(len(CLASSES)), k=KNOWN + cases)
    shared = [[chance.gauss(2.2 * (j == truth), 1) for j in range(len(CLASSES))] for truth in truths]
    head = "id," + ",".join(CLASSES)
    for member in range(MEMBERS):
        known, scores, labels = [head + ",truth"], [head], ["id,vote"]
        for case, logits in enumerate(shared):
            odds = [4 ** chance.gauss(logit, 0.5) for logit in logits]
            row = f"tx{case:08}," + ",".join(f"{one / sum(odds):.6g}" for one in odds)
            if case < KNOWN:
                known.append(f"{row},{CLASSES[truths[case]]}")
            else:
                scores.append(row)
                labels.append(f"tx{case:08},{CLASSES[odds.index(max(odds))]}")
        for name, lines in (("known", known), ("scores", scores), ("labels", labels)):
            (folder / f"{name}{member}.csv").write_text("\n".join(lines) + "\n")


def commands_cpu_seconds() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def peak_mb(pid: int) -> float:
    return int(pathlib.Path(f"/proc/{pid}/status").read_text().split("VmHWM:")[1].split()[0]) / 1000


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


def run(binary: str, folder: pathlib.Path, cases: int, workers: int, *, is_calibrated: bool) -> Figures:
    def send(member: Member) -> None:
        scores, known, labels = (str(folder / f"{name}{member.number}.csv") for name in ("scores", "known", "labels"))
        files = [scores, "--known", known] if is_calibrated else [labels]
        cluster.run("import", member.directory, *files, "--topic", "t", "--ack", "final" if is_calibrated else "local")
        cluster.wait_until(lambda: member.status()["waiting_items"] == 0, "its ballots have left", 900)

    with Cluster(MEMBERS, binary) as cluster:
        terms = ["--kind", "jury", "--hypotheses", ",".join(CLASSES)] + ["--one-in", "20"] * is_calibrated
        for member in cluster.members[:QUORUM]:
            cluster.run("topic", "propose", member.directory, "t", *terms)
        cluster.settle()
        pids = [member.process.pid for member in cluster.members]
        before, began = groups.cpu_seconds(pids), time.monotonic()
        with concurrent.futures.ThreadPoolExecutor(workers) as pool:
            list(pool.map(send, cluster.members))
        last = f"/v1/topics/t/question?subject=tx{KNOWN + cases - 1:08}"
        cluster.wait_until(lambda: cluster.members[0].get(last)["status"] != "open", "all is sealed", 900)
        cluster.settle()
        figures = verify_table(cluster, cases) if is_calibrated else {}
        return figures | {
            "thousand ballots or transactions a second": MEMBERS * cases / (time.monotonic() - began) / 1000,
            "CPU a case, each member, us": (cpu_seconds_at_rest(pids) - before) * 1e6 / cases / MEMBERS,
            "peak memory, each member, MB": sum(map(peak_mb, pids)) / MEMBERS,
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
    parser.add_argument("--cases", type=int, default=100_000)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--order", choices=ORDERS, action="append")
    options = parser.parse_args()
    seen: dict[str, dict[str, list[float]]] = collections.defaultdict(lambda: collections.defaultdict(list))
    with tempfile.TemporaryDirectory() as name:
        write_tables(pathlib.Path(name), options.cases)
        systems: dict[str, Callable[[], Figures]] = {
            f"{kind}, {order}": functools.partial(
                run, binary, pathlib.Path(name), options.cases, ORDERS[order], is_calibrated=kind == "calibrated"
            )
            for order in options.order or ORDERS
            for kind, binary in (("calibrated", options.credimus), ("reference", options.reference))
            if binary
        }
        if options.cometbft:
            systems["CometBFT"] = functools.partial(run_cometbft, options.cometbft)
        for _ in range(options.rounds):
            for system, measure in systems.items():
                for what, figure in measure().items():
                    seen[what][system].append(figure)
    groups.print_rounds(f"{MEMBERS} members, {options.cases} cases", options.rounds, seen)


if __name__ == "__main__":
    main()
