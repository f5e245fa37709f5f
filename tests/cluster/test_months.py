"""Four members judge a bank's real cases for 90 days, with a daily spot check, and meet what such months bring.
After each event, `status` must name the cause, and the manual's remedy must work. It prints the evaluation's figures.

PREDICTIONS is a folder with bank-in-time.csv, which has the columns subject, truth and MEMBER:CLASS.
"""

import csv
import json
import os
import signal
import subprocess
from collections import Counter
from collections.abc import Callable, Iterable
from pathlib import Path

import skips
from clocks import DAY, Calendar
from roster import rotate

DAYS, KNOWN, SAMPLE, ONE_IN = 90, 1000, 120, 10
HOLIDAY, LOST_DAY, NEW_KEY, SUCCESSOR, NEW_CLASS = range(14, 28), 36, 44, 51, 65
WORKING_DAYS = [day for day in range(DAYS) if day % 7 < 5]
Rows = list[list[str]]


class Months:
    def __init__(self, group: Calendar, rows: Rows) -> None:
        self.group, self.folder = group, Path(group.directory)
        self.checker, self.reader = (member.directory for member in group.members[:2])
        self.known, self.rows = rows[:KNOWN], {row[0]: row for row in rows}
        self.truth = {row[0]: row[1] for row in rows}
        self.totals = {name: Counter[str]() for name in ("immediate", "passed", "signed")}
        self.adopt("bank", ["no", "yes"])

    def adopt(self, topic: str, classes: list[str]) -> None:
        self.topic, self.classes, self.position, self.sealed = topic, classes, "0", 0
        terms = [
            "--kind=jury",
            f"--hypotheses={','.join(classes)}",
            f"--one-in={ONE_IN}",
            "--checkers=m0",
            "--deadline=2h",
        ]
        for member in self.group.members[:3]:
            self.group.run("topic", "propose", member.directory, topic, *terms)
        self.group.settle()

    def write(self, name: str, rows: Iterable[list[str]]) -> str:
        with (self.folder / name).open("w", newline="") as file:
            csv.writer(file).writerows(rows)
        return str(self.folder / name)

    def run(self, command: str, *words: str, expect: int = 0) -> str:
        return self.group.run(command, *words, "--topic", self.topic, expect=expect)

    def verify(self, *words: str, expect: int = 0) -> str:
        trust = "--genesis", f"{self.reader}/genesis.json", f"--one-in={ONE_IN}"
        return self.run("verify", str(self.folder / "saved.cert"), *trust, *words, expect=expect)

    def save(self, *words: str) -> None:
        self.run("certificate", self.reader, *words, "-o", str(self.folder / "saved.cert"))

    def status_says(self, words: str) -> bool:
        return words in self.group.run("status", self.reader).lower()

    def await_status(self, words: str) -> None:
        self.group.wait_until(lambda: self.status_says(words), f"status says: {words}")

    def cast(self, batch: Rows, members: Iterable[int] = range(4)) -> None:
        unseen = ["-13.816"] * (len(self.classes) - 2)
        for m in members:
            today = [["id", *self.classes], *([row[0], *row[2 + 2 * m : 4 + 2 * m], *unseen] for row in batch)]
            known = [
                ["id", *self.classes, "truth"],
                *([row[0], *row[2 + 2 * m : 4 + 2 * m], *unseen, row[1]] for row in self.known),
            ]
            files = self.write("today.csv", today), "--known", self.write("known.csv", known)
            self.run("import", self.group.members[m].directory, *files, "--despite-drift", "--ack=final")
        self.group.settle()

    def count(self, name: str, table: list[dict[str, str]]) -> None:
        wrong = [row["outcome"] != self.truth[row["subject"]] for row in table if row["status"] == "decided"]
        self.totals[name] += Counter(
            cases=sum(row["status"] != "checked" for row in table), decided=len(wrong), wrong=sum(wrong)
        )

    def serve(self) -> bool:
        """Whether the gate is open for the newest cases. It answers alike for all with a verdict, so one will do."""
        self.save("--after", str(self.sealed))
        table = list(csv.DictReader(self.verify("--allow-broken-bound", "--format=csv").splitlines()))
        self.sealed += len(table)
        self.count("immediate", table)
        case = next((row["subject"] for row in table if row["status"] == "decided"), None)
        if case is None:
            return False
        words = ["gate", self.reader, case, "--topic", self.topic, "--genesis", f"{self.reader}/genesis.json", "--any"]
        command = [self.group.binary, *words, "--checked-within=4d", "--checker=m0"]
        done = subprocess.run(command, env=self.group.command_environment(), capture_output=True, check=False)
        assert done.returncode in (0, 3), done
        if done.returncode == 0:
            self.count("passed", table)
        return done.returncode == 0

    def check(self, meanwhile: Callable[[], None] = lambda: None) -> str:
        """Returns the finding. The cases that were checked renew the known answers."""
        sample = self.folder / "sample.csv"
        sample.unlink(missing_ok=True)
        self.run("spot-check", self.checker, "--draw", str(SAMPLE), "-o", str(sample))
        meanwhile()
        answers = ([case, truth if truth in self.classes else "?"] for case, truth in self.truth.items())
        self.run(
            "spot-check",
            self.checker,
            "--sample",
            str(sample),
            "--answers",
            self.write("truth.csv", [["id", "truth"], *answers]),
        )
        self.group.settle()
        self.save("--spot-check=last", "--ballots")
        demands = "--spot-check", "--latest", "--ballots", "--checker=m0", "--after", self.position
        table = list(csv.DictReader(self.verify(*demands, "--format=csv").splitlines()))
        self.count("signed", table)
        fresh = [
            self.rows[row["subject"]] for row in table if row["status"] == "checked" and row["outcome"] in ("no", "yes")
        ]
        self.known = (self.known + fresh)[-KNOWN // 2 :]
        check = json.loads(self.verify(*demands, "--json"))["spot_check"]
        self.position = check["position"]
        return str(check["immediate"]["finding"])

    def take_new_key(self) -> None:
        rotate(self.group, self.group.members[0], self.group.members[1:], 0)
        self.group.settle()
        self.await_status("waits for the answers of m0")

    def go_on_as_successor(self) -> None:
        for member in self.group.members:
            member.kill(signal.SIGTERM)
        for member in self.group.members:
            self.group.run("group", "continue", member.directory)
        for member in self.group.members:
            member.start()
        self.group.wait_until(lambda: all(map(self.group.answers, self.group.members)), "the successor runs")
        self.group.settle()
        self.await_status("waits for the answers of m0")

    def lose_a_day(self, batch: Rows, day: int) -> None:
        """Two members miss the deadline. The remedy is to cast the day's ballots again under new ids."""
        self.cast(batch, range(2))
        self.group.move_to(day * DAY + 3 * 3600)
        self.await_status("without a quorum")
        again = [[f"{row[0]}-again", *row[1:]] for row in batch]
        self.rows |= {row[0]: row for row in again}
        self.truth |= {row[0]: row[1] for row in again}
        self.sealed += len(batch)
        self.cast(again)
        self.serve()
        self.check()
        assert f"{len(batch)} had no quorum" in self.verify("--spot-check", "--whole", expect=3)
        self.verify("--spot-check", "--max-missing", str(len(batch)))

    def meet_a_new_class(self, batch: Rows) -> None:
        self.truth |= {row[0]: "later" for row in batch[::3]}
        self.cast(batch)
        self.serve()
        assert self.check() != "kept"
        assert self.status_says("propose a new jury for a new class") or self.status_says("bound is broken")
        self.adopt("bank-2", ["no", "yes", "later"])

    def live_through(self, day: int, batch: Rows) -> None:
        self.group.move_to(day * DAY)
        if day == LOST_DAY:
            return self.lose_a_day(batch, day)
        if day == NEW_CLASS:
            return self.meet_a_new_class(batch)
        self.cast(batch)
        is_open = self.serve()
        if day in HOLIDAY:
            assert not is_open or day < HOLIDAY.start + 2
            assert self.status_says("goes unchecked") == (day > HOLIDAY.start + 7) or day == HOLIDAY.start + 7, day
            return None
        finding = self.check({NEW_KEY: self.take_new_key, SUCCESSOR: self.go_on_as_successor}.get(day, lambda: None))
        assert not self.status_says("goes unchecked") and not self.status_says("has lapsed")
        assert self.status_says("bound is broken") == (finding == "broken") or finding == "unclear"
        print(f"day {day}: the gate was {'open' if is_open else 'closed'}, and the bound {finding}", flush=True)
        return None


def main() -> None:
    skips.require(skips.unset("PREDICTIONS") or Calendar.obstacle())
    with Path(os.environ["PREDICTIONS"], "bank-in-time.csv").open(newline="") as file:
        _, *rows = csv.reader(file)
    group, later = Calendar(4), rows[KNOWN:]
    for member in group.members:
        member.configure(retain="21d")
    with group:
        months = Months(group, rows)
        for i, day in enumerate(WORKING_DAYS):
            months.live_through(
                day, later[i * len(later) // len(WORKING_DAYS) : (i + 1) * len(later) // len(WORKING_DAYS)]
            )
    for name, total in months.totals.items():
        shares = ", ".join(f"{total['wrong'] / total[it]:.1%} of the {it}" for it in ("cases", "decided"))
        print(f"{name}: {total['cases']} cases, {total['decided']} verdicts, {total['wrong']} wrong: {shares}")
    passed, signed = months.totals["passed"], months.totals["signed"]
    assert passed["decided"] > len(later) / 4 and passed["wrong"] < 1.5 * passed["cases"] / ONE_IN
    assert signed["wrong"] < 1.5 * signed["cases"] / ONE_IN


main()
