"""A spoiled sheet, yesterday's file and a false summary must each be noticed, since none of them can be undone.

usage: test_check_doubts.py LIAR [SEED]     LIAR is the program with false_summary.c
"""

import csv
import random
import signal
import subprocess
import sys
import time
from collections.abc import Callable
from pathlib import Path

from checked_jury import CLASSES, CheckedJury
from cluster import Cluster, Member, dice

FAIR, HARMFUL = [1.5] * 4, [-6.0] * 4


def last_line(group: Cluster, *words: str) -> str:
    done = subprocess.run(
        [group.binary, *words], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=True
    )
    return done.stdout.splitlines()[-1]


def a_spoiled_sheet_is_questioned(group: Cluster, chance: random.Random) -> None:
    jury = CheckedJury(group, "sheets")
    sheet, words = Path(jury.folder, "sample.csv"), ["spot-check", jury.checker.directory, "--topic", "sheets"]

    def fill(spoil: Callable[[list[str]], list[str]]) -> None:
        with sheet.open(encoding="utf-8-sig", newline="") as file:
            rows = list(csv.DictReader(file))
        answers = spoil([jury.truth[row["subject"]] for row in rows])
        with sheet.open("w", newline="") as file:
            writer = csv.DictWriter(file, list(rows[0]))
            writer.writeheader()
            writer.writerows(row | {"truth": answer} for row, answer in zip(rows, answers, strict=True))

    def swapped(answers: list[str]) -> list[str]:
        return [CLASSES[it == CLASSES[0]] for it in answers]

    for number, last, options in (1, list, []), (2, swapped, ["--insist"]):
        jury.judge(chance, 600, FAIR)
        sheet.unlink(missing_ok=True)
        group.run(*words, "--draw", "500", "-o", str(sheet))
        for spoil, cause in (
            (lambda it: it[1:] + it[:1], "slipped by one row"),
            (lambda it: it[-1:] + it[:-1], "slipped by one row"),
            (sorted, "sorted alone"),
            (swapped, "classes swapped"),
        ):
            fill(spoil)
            said = group.run(*words, "--sample", str(sheet), expect=1)
            assert cause in said and "Nothing was sent" in said, said
        assert jury.checker.get(f"{jury.path}/{number}")["stage"] == "answering"
        fill(last)
        group.run(*words, "--sample", str(sheet), *options)
    again = subprocess.run([group.binary, *words, "--sample", str(sheet)], capture_output=True, text=True, check=True)
    assert "so this is that table again" in again.stderr, again


def a_sudden_drift_is_not_questioned(group: Cluster, chance: random.Random) -> None:
    """Half of the cases are fraud, and no member sees any."""
    jury = CheckedJury(group, "drift")
    jury.truth = {f"case {i}": chance.choice(CLASSES) for i in range(200)}
    for member in group.members:
        member.tell_lines(
            [{"topic": "drift", "subject": it, "vote": "legit", "odds": 1000} for it in jury.truth], ack="final"
        )
    group.settle()
    answers = Path(jury.folder, "truth.csv")
    answers.write_text("id,truth\n" + "".join(f"{case},{truth}\n" for case, truth in jury.truth.items()))
    words = jury.checker.directory, "--topic", "drift", "--draw", "150", "--answers", str(answers)
    group.run("spot-check", *words)
    assert jury.checker.get(jury.path)["finding"] == "broken"


def an_import_of_nothing_says_so(group: Cluster) -> None:
    jury = CheckedJury(group, "files")
    file = Path(jury.folder, "today.csv")
    file.write_text("id,legit,fraud\n" + "".join(f"c{i},0.9,0.1\n" for i in range(30)))
    words = "import", jury.checker.directory, str(file), "--topic", "files", "--ack", "final"
    assert "nothing was accepted" not in last_line(group, *words)
    assert "nothing was accepted" in last_line(group, *words)
    now = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
    for topic, terms, table in (
        ("plain", ["--kind=jury", "--hypotheses=a,b"], "subject,vote\nc1,a\n"),
        ("gauge", ["--kind=series", "--period=1h", "--tolerance=1"], f"time,waves\n{now},3\n"),
    ):
        for member in group.members[:3]:
            group.run("topic", "propose", member.directory, topic, *terms)
        group.settle()
        file.write_text(table)
        words = "import", jury.checker.directory, str(file), "--topic", topic, "--ack", "final"
        assert "nothing was accepted" not in last_line(group, *words)
        assert "nothing was accepted" in last_line(group, *words)


class Rigged(Cluster):
    """Two of its four members lie, which is one more than it bears."""

    liar = sys.argv[1]

    def command(self, member: Member, *options: str) -> list[str]:
        return [self.liar if member.number < 2 else self.binary, "start", member.directory, *options]


def a_false_summary_is_a_trouble(group: Rigged, chance: random.Random) -> None:
    jury, (honest, absent) = CheckedJury(group, "forged"), group.members[2:]
    jury.judge(chance, 150, HARMFUL, odds=1000)
    drawn = jury.draw(100)
    absent.kill(signal.SIGTERM)
    jury.checker.post(f"{jury.path}/1/answers", jury.answers(drawn))
    assert jury.await_stage(1, "final")["immediate"]["finding"] == "kept"
    group.wait_until(lambda: jury.causes(honest) == {"check_differs"}, "the trouble")
    assert "another summary of spot check 1" in group.run("status", honest.directory, "--check", expect=2)
    honest.kill(signal.SIGTERM)
    for member in honest, absent:
        member.start()
        group.wait_until(lambda member=member: jury.causes(member) == {"check_differs"}, "the trouble after a start")  # type: ignore[misc]
    group.settle()
    jury.judge(chance, 150, [6.0] * 4, odds=1000)
    jury.answer(jury.draw(100))
    group.wait_until(lambda: not jury.causes(honest), "its end")


def main() -> None:
    chance = dice(2)
    with Cluster(4) as group:
        a_spoiled_sheet_is_questioned(group, chance)
        a_sudden_drift_is_not_questioned(group, chance)
        an_import_of_nothing_says_so(group)
    with Rigged(4, engine="native") as rigged:
        a_false_summary_is_a_trouble(rigged, chance)


main()
