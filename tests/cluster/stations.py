"""Files of raw readings and topics with a period, for the tests of stations."""

import csv
import os
import subprocess
from collections.abc import Iterable
from datetime import datetime, timedelta
from pathlib import Path

from cluster import WATCHDOG_S, Cluster

OFFICE = Path(__file__).resolve().parents[2] / "examples" / "sensors"
STATIONS = "light", "co2", "temp", "lighthum", "tempco2", "humidity", "ratio"
MONDAY = datetime(2026, 3, 2)


def command(folder: Path, *arguments: object, expect: int = 0, text: str | None = None) -> str:
    """All that it says."""
    line = [os.path.abspath(os.environ["CREDIMUS"]), *map(str, arguments)]
    done = subprocess.run(line, cwd=folder, capture_output=True, text=True, input=text, timeout=WATCHDOG_S, check=False)
    assert done.returncode == expect, (line, done.returncode, done.stdout, done.stderr)
    return done.stdout + done.stderr


def write(folder: Path, name: str, lines: Iterable[str]) -> str:
    (folder / name).write_text("".join(f"{line}\n" for line in lines), encoding="utf-8")
    return name


def minute(number: float, form: str = "%Y-%m-%dT%H:%M:%SZ") -> str:
    return (MONDAY + timedelta(minutes=number)).strftime(form)


def decided(path: Path) -> dict[str, str]:
    """The verdicts in a table of `backtest` or `verify`."""
    with open(path, encoding="utf-8") as file:
        return {row["subject"]: row["outcome"] for row in csv.DictReader(file) if row["status"] == "decided"}


def propose(cluster: Cluster, topic: str, hypotheses: str, period: str, *terms: str) -> None:
    for member in cluster.members[: (3 * len(cluster.members) + 3) // 4]:
        line = topic, "--kind", "question", "--hypotheses", hypotheses, "--period", period, *terms
        cluster.run("topic", "propose", member.directory, *line)
    cluster.wait_until(lambda: all(m.get(f"/v1/topics/{topic}") for m in cluster.members), "the topic is adopted")


def begin(cluster: Cluster, *arguments: object, **more: int) -> "subprocess.Popen[str]":
    """A command that runs beside the test."""
    line = [os.path.abspath(cluster.binary), *map(str, arguments)]
    return subprocess.Popen(
        line, cwd=cluster.directory, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, **more
    )


def finish(processes: Iterable["subprocess.Popen[str]"]) -> list[str]:
    said = []
    for process in processes:
        said.append(process.communicate(timeout=10 * WATCHDOG_S)[0])
        assert process.returncode == 0, (process.args, said[-1])
    return said


def verified(cluster: Cluster, topic: str) -> dict[str, str]:
    """The verdicts of the topic's whole table."""
    folder = Path(cluster.directory)
    cluster.settle()
    command(folder, "certificate", "m0", "--topic", topic, "--after", 0, "-o", "all.cert")
    command(
        folder, "verify", "all.cert", "--genesis", "genesis.json", "--topic", topic, "--format", "csv", "-o", "all.csv"
    )
    return decided(folder / "all.csv")
