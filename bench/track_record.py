"""Seven members judge many questions with a track record, from their files to the checkers' answers.

With --week, they judge seven days of questions that nobody answers, and only a member's memory is measured.
With --reads, only the commands that read a day's questions are measured.
"""

import argparse
import concurrent.futures
import functools
import pathlib
import random
import resource
import sys
import tempfile
import time
from collections.abc import Callable

import groups
import jury

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "tests" / "cluster"))
from cluster import Cluster, Member

HYPOTHESES = ("worn", "sound")
HISTORY = 1000  # answered questions, after which there are verdicts
RATE = "thousand reports or transactions a second"


def write_readings(folder: pathlib.Path, questions: int) -> None:
    """The sensors are overconfident, and share half of their noise."""
    chance = random.Random(1)
    truths = chance.choices(range(2), k=questions)
    shared = [chance.gauss(2 - 4 * truth, 1) for truth in truths]
    tables = {"truth": ["id,truth", *(f"q00{i:06},{HYPOTHESES[truth]}" for i, truth in enumerate(truths))]}
    for member in range(jury.MEMBERS):
        ratios = (3 * chance.gauss(signal, 1) for signal in shared)
        rows = (f"q00{i:06},{min(ratio, 0):.3f},{min(-ratio, 0):.3f}" for i, ratio in enumerate(ratios))
        tables[f"m{member}"] = ["id," + ",".join(f"loglik_{name}" for name in HYPOTHESES), *rows]
    for name, lines in tables.items():
        (folder / f"{name}.csv").write_text("\n".join(lines) + "\n")


def copy_day(folder: pathlib.Path, name: str, day: int, questions: int) -> str:
    lines = (folder / f"{name}.csv").read_text().replace("q00", f"q{day:02}").splitlines(keepends=True)
    path = folder / f"{name}-today.csv"
    path.write_text("".join(lines[: 1 + questions]))
    return str(path)


def report_day(cluster: Cluster, folder: pathlib.Path, day: int, questions: int) -> float:
    """The seconds until every member has sealed them all."""
    files = [copy_day(folder, f"m{member.number}", day, questions) for member in cluster.members]

    def send(member: Member) -> None:
        cluster.run("import", member.directory, files[member.number], "--topic", "t", "--ack", "final")

    began = time.monotonic()
    with concurrent.futures.ThreadPoolExecutor(jury.MEMBERS) as pool:
        list(pool.map(send, cluster.members))
    cluster.settle()
    return time.monotonic() - began


def answer_day(cluster: Cluster, folder: pathlib.Path, day: int, questions: int, checkers: int) -> float:
    truths = copy_day(folder, "truth", day, questions)

    def send(member: Member) -> None:
        cluster.run("answer", member.directory, "--from", truths, "--topic", "t", "--ack", "final")

    began = time.monotonic()
    with concurrent.futures.ThreadPoolExecutor(checkers) as pool:
        list(pool.map(send, cluster.members[:checkers]))
    cluster.settle()
    return time.monotonic() - began


def earn_record(cluster: Cluster, folder: pathlib.Path, checkers: int) -> list[int]:
    """Returns the members' processes."""
    terms = ["--kind", "question", "--hypotheses", ",".join(HYPOTHESES), "--waiting-max", "1000000"]
    terms += ["--checker", "m0"] if checkers == 1 else []
    for member in cluster.members[: jury.QUORUM]:
        cluster.run("topic", "propose", member.directory, "t", *terms)
    cluster.settle()
    report_day(cluster, folder, 0, HISTORY)
    answer_day(cluster, folder, 0, HISTORY, checkers)
    return [member.process.pid for member in cluster.members]


def run_day(binary: str, folder: pathlib.Path, questions: int, checkers: int) -> jury.Figures:
    with Cluster(jury.MEMBERS, binary) as cluster:
        pids = earn_record(cluster, folder, checkers)
        before = groups.cpu_seconds(pids)
        reporting = report_day(cluster, folder, 1, questions)
        cpu_seconds = jury.cpu_seconds_at_rest(pids) - before
        answering = answer_day(cluster, folder, 1, questions, checkers)
        answer_seconds = jury.cpu_seconds_at_rest(pids) - before - cpu_seconds
        assert cluster.members[1].get("/v1/topics/t/record")["answers"] == HISTORY + questions
    return {
        RATE: jury.MEMBERS * questions / reporting / 1000,
        "CPU a question until it is sealed, us": cpu_seconds * 1e6 / questions / jury.MEMBERS,
        "thousand answers a second": questions / answering / 1000,
        "CPU an answer, us": answer_seconds * 1e6 / questions / jury.MEMBERS,
    }


def run_week(binary: str, folder: pathlib.Path, questions: int, checkers: int) -> jury.Figures:
    """A first day is answered, so that a member's caches and buffers have their working size before the week."""
    with Cluster(jury.MEMBERS, binary) as cluster:
        pids = earn_record(cluster, folder, checkers)
        idle = jury.mean_of(pids, "status", "VmRSS") / 1000
        report_day(cluster, folder, 1, questions)
        answer_day(cluster, folder, 1, questions, checkers)
        jury.cpu_seconds_at_rest(pids)
        working = jury.mean_of(pids, "status", "VmRSS") / 1000
        for day in range(2, 9):
            report_day(cluster, folder, day, questions)
        jury.cpu_seconds_at_rest(pids)
        assert cluster.members[1].get("/v1/topics/t/record")["due"] == 7 * questions
        added = jury.mean_of(pids, "status", "VmRSS") / 1000 - working
    return {"memory when idle, MB": idle, "after an answered day, MB": working, "added by a waiting week, MB": added}


def run_reads(binary: str, folder: pathlib.Path, questions: int, checkers: int) -> jury.Figures:
    """The CPU is that of the commands and of the member that they ask."""
    with Cluster(jury.MEMBERS, binary) as cluster:
        pids = earn_record(cluster, folder, checkers)
        report_day(cluster, folder, 1, questions)
        member, table = cluster.members[0].directory, str(folder / "table.cert")

        def spent() -> float:
            usage = resource.getrusage(resource.RUSAGE_CHILDREN)
            return usage.ru_utime + usage.ru_stime + groups.cpu_seconds(pids[:1])

        def cost(*commands: tuple[str, ...]) -> float:
            jury.cpu_seconds_at_rest(pids)
            before = spent()
            for command in commands:
                cluster.run(*command, "--topic", "t")
            return (spent() - before) * 1e6 / questions

        figures = {"CPU a row of answer --due, us": cost(("answer", member, "--due"))}
        answer_day(cluster, folder, 1, questions, checkers)
        for form in "csv", "json":
            figures[f"CPU a row of export, {form}, us"] = cost(("export", member, "--format", form))
        verify = ("verify", table, "--genesis", cluster.genesis, "--format", "csv", "--checker", "m0")
        fetch = ("certificate", member, "--after", "0", "-o", table)
        figures["CPU a row of a verified table, us"] = cost(fetch, verify)
    return figures


def run_cometbft(program: str) -> jury.Figures:
    (rate,) = jury.run_cometbft(program).values()
    return {RATE: rate}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("credimus")
    parser.add_argument("--cometbft", help="its binary: adds its own store, with as many validators")
    parser.add_argument("--questions", type=int, default=jury.DAY, help="of a day")
    parser.add_argument("--checkers", type=int, choices=(1, 3), default=1, help="who vote on each answer")
    parser.add_argument("--week", dest="run", action="store_const", const=run_week, default=run_day)
    parser.add_argument("--reads", dest="run", action="store_const", const=run_reads)
    parser.add_argument("--rounds", type=int, default=3)
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(name)
        write_readings(folder, max(options.questions, HISTORY))
        systems: dict[str, Callable[[], jury.Figures]] = {
            "Credimus": functools.partial(options.run, options.credimus, folder, options.questions, options.checkers)
        }
        if options.cometbft:
            systems["CometBFT"] = functools.partial(run_cometbft, options.cometbft)
        groups.take_turns(f"{jury.MEMBERS} members, {options.questions} questions a day", options.rounds, systems)


if __name__ == "__main__":
    main()
