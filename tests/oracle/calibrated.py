"""A calibrated jury's rule, written the slow and obvious way. A row has a log-probability for each class."""

from bisect import bisect_left
from collections.abc import Callable, Sequence

Ballot = tuple[int, int] | None  # an answer and its odds
Row = Sequence[float]


def guess(row: Row) -> tuple[int, float]:
    second, best = sorted(row)[-2:]
    return row.index(best), round(best - second, 6)


def calibrate(rows: Sequence[Row], truths: Sequence[int], by_class: bool) -> Callable[[Row], Ballot]:
    known = [(*guess(row), truth) for row, truth in zip(rows, truths, strict=True)]
    parts = {h: [case for case in known if case[2] == h] for h in range(len(rows[0]))} if by_class else {-1: known}
    mistakes = {h: sorted(gap for said, gap, truth in part if said != truth) for h, part in parts.items()}

    def cast(row: Row) -> Ballot:
        said, gap = guess(row)
        surer = {h: len(gaps) - bisect_left(gaps, gap) for h, gaps in mistakes.items() if h != said}
        return (said, min((len(parts[h]) + 1) // (count + 1) for h, count in surer.items())) if gap else None

    return cast


def decide(ballots: Sequence[Ballot], one_in: int) -> tuple[int | None, int]:
    """The verdict, and the odds that a majority has reached."""
    n = len(ballots)
    f, m = (n - 1) // 3, n // 2 + 1
    for said in {ballot[0] for ballot in ballots if ballot}:
        odds = sorted(ballot[1] for ballot in ballots if ballot and ballot[0] == said)
        if len(odds) >= m:
            reached = odds[-m] * (m - f) // (n - f)
            return said if reached >= one_in else None, reached
    return None, 0
