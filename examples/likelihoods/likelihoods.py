"""Turns a sensor's readings into log-likelihoods, and tests them on days that were held out.

A question's promise holds only for true likelihoods, and a model that fits well can still be far too sure of itself.
"""

import argparse
import contextlib
import csv
import itertools
import math
import sys
from collections import defaultdict
from dataclasses import dataclass, field
from statistics import NormalDist, StatisticsError, linear_regression

ONE_IN = 99
QUESTIONS_MIN = 300  # With fewer, a model that fails 1 % of all questions often fails none of these.
REPORT_NATS_MAX = 50
COLUMNS = ("day", "question", "truth", "reading")


@dataclass
class Question:
    """One sensor's readings on a question whose answer is known."""

    day: str
    truth: str
    readings: list[float] = field(default_factory=list)


def number(text: str, line: int) -> float:
    """A reading, which must be finite."""
    with contextlib.suppress(ValueError):
        if math.isfinite(value := float(text)):
            return value
    raise ValueError(f'the reading "{text}" on line {line} is not a number')


def read(path: str) -> list[Question]:
    """The questions of a CSV file."""
    questions: dict[tuple[str, str], Question] = {}
    with open(path, newline="", encoding="utf-8-sig") as file:
        rows = csv.DictReader(file)
        if missing := [name for name in COLUMNS if name not in (rows.fieldnames or ())]:
            raise ValueError(f'there is no column "{missing[0]}"; it takes {", ".join(COLUMNS)}')
        for row in rows:
            if missing := [name for name in COLUMNS if not row[name]]:
                raise ValueError(f"line {rows.line_num} has no {missing[0]}")
            day, name, truth, reading = (row[column] for column in COLUMNS)
            question = questions.setdefault((day, name), Question(day, truth))
            question.readings.append(number(reading, rows.line_num))
    return list(questions.values())


def log_density(normal: NormalDist, value: float) -> float:
    """Up to a constant that is the same for every hypothesis."""
    return -(normal.zscore(value) ** 2) / 2 - math.log(normal.stdev)


class Hypothesis:
    """How the readings go while one hypothesis is true: a normal distribution, and a line from each to the next."""

    def __init__(self, questions: list[Question]) -> None:
        pairs = [pair for question in questions for pair in itertools.pairwise(question.readings)]
        self.alone = NormalDist.from_samples([value for question in questions for value in question.readings])
        self.slope, self.step = 0.0, self.alone
        if len(pairs) > 2:  # A line passes through any two, and leaves no noise to fit.
            self.slope = linear_regression(*zip(*pairs, strict=True)).slope
            self.step = NormalDist.from_samples([after - self.slope * before for before, after in pairs])

    def loglik(self, reading: float, before: float | None) -> float:
        """Of a reading, given the one before it."""
        if before is None:
            return log_density(self.alone, reading)
        return log_density(self.step, reading - self.slope * before)


class Sensor:
    """A model of the readings under each hypothesis. With `remembers`, it takes each reading given the one before."""

    def __init__(self, known: list[Question], *, remembers: bool = True) -> None:
        by_truth = defaultdict(list)
        for question in known:
            by_truth[question.truth].append(question)
        self.hypotheses = {truth: Hypothesis(questions) for truth, questions in sorted(by_truth.items())}
        self.remembers = remembers

    def reports(self, readings: list[float]) -> list[dict[str, float]]:
        """For each reading, the log-likelihood of each hypothesis, within what one report can carry."""
        reports = []
        for before, reading in itertools.pairwise([None, *readings]):
            given = before if self.remembers else None
            logs = {name: one.loglik(reading, given) for name, one in self.hypotheses.items()}
            reports.append({name: max(log - max(logs.values()), -REPORT_NATS_MAX) for name, log in logs.items()})
        return reports


def leads(sensor: Sensor, question: Question) -> list[float]:
    """After each reading, how far the total favours the truth over its strongest rival."""
    totals, found = dict.fromkeys(sensor.hypotheses, 0.0), []
    for report in sensor.reports(question.readings):
        totals = {name: total + report[name] for name, total in totals.items()}
        found.append(totals[question.truth] - max(totals[name] for name in totals if name != question.truth))
    return found


def test(questions: list[Question], *, remembers: bool) -> tuple[float, float]:
    """The shares of questions on which the total is ever sure and wrong, and in the end sure and right."""
    truths, wrong, right = {question.truth for question in questions}, 0, 0
    sure = math.log(ONE_IN * (len(truths) - 1))
    for day in {question.day for question in questions}:
        sensor = Sensor([question for question in questions if question.day != day], remembers=remembers)
        if missing := truths - sensor.hypotheses.keys():
            sys.exit(f"{min(missing)} is true only on day {day}, so that day can't be held out")
        for found in (leads(sensor, question) for question in questions if question.day == day):
            wrong += min(found) <= -sure
            right += found[-1] >= sure
    return wrong / len(questions), right / len(questions)


def print_tests(questions: list[Question]) -> None:
    """Prints the test of both recipes, which are the same if no question has a second reading."""
    if len(questions) < QUESTIONS_MIN or len({question.truth for question in questions}) < 2:
        sys.exit(f"the test takes at least {QUESTIONS_MIN} questions, with at least two different truths")
    for recipe, remembers in {"each reading alone": False, "given the one before": True}.items():
        if remembers and all(len(question.readings) == 1 for question in questions):
            continue
        wrong, right = test(questions, remembers=remembers)
        outcome = "passes" if wrong <= 1 / ONE_IN else "FAILS"
        print(f"{recipe}: sure and wrong {wrong:.1%}, sure and right {right:.1%}: {outcome}")


def main() -> None:
    """Runs the command, and turns what is wrong with a file into a message."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("readings", help=f"a CSV file in the order of time, with the columns {', '.join(COLUMNS)}")
    given = parser.parse_args()
    try:
        print_tests(read(given.readings))
    except OSError as error:
        sys.exit(str(error))
    except StatisticsError:
        sys.exit(f"{given.readings}: each truth needs several different readings in the days to fit")
    except (ValueError, csv.Error) as error:
        sys.exit(f"{given.readings}: {error}")


if __name__ == "__main__":
    main()
