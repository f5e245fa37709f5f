"""The calls of libcredimus-client on a topic, made through topic_driver.c, which is the test's first argument."""

import subprocess
import sys
from collections.abc import Iterable, Sequence
from typing import NamedTuple

from cluster import WATCHDOG_S, Cluster, Member

COMMITTED, LOCAL, FINAL = range(3)
COUNTS = "accepted", "repeated", "late", "not_due", "refused", "different", "calls", "contradicted"


class Outcome(NamedTuple):
    code: int
    name: str
    item: int
    sentence: str
    rows: list[list[str]]  # refusals: index, name. Results: subject, outcome, reason, odds, position
    counts: dict[str, int]  # those that are not 0
    followed: list[str]  # position, checker, the table's size


class Calls(NamedTuple):
    member: Member
    topic: str
    url: str | None = None

    def call(self, *words: object, rows: Iterable[Sequence[object]] = ()) -> Outcome:
        command = [sys.argv[1], self.url or self.member.directory, self.member.cluster.genesis, self.topic, *words]
        text = "".join("\t".join(map(str, row)) + "\n" for row in rows)
        done = subprocess.run(
            [*map(str, command)], input=text, capture_output=True, text=True, timeout=WATCHDOG_S, check=True
        )
        *lines, (kind, *summary), (_, code, name, item, sentence) = (
            it.split("\t") for it in done.stdout.split("\n")[:-1]
        )
        counts = {it: int(n) for it, n in zip(COUNTS, summary, strict=True) if n != "0"} if kind == "counts" else {}
        return Outcome(int(code), name, int(item), sentence, [line[1:] for line in lines], counts, summary)

    def report(self, hypotheses: Sequence[str], rows: Iterable[Sequence[object]], ack: int = COMMITTED) -> Outcome:
        return self.call("report", ack, *hypotheses, rows=rows)

    def answer(self, rows: Iterable[Sequence[object]], correct: bool = False) -> Outcome:
        return self.call("correct" if correct else "answer", COMMITTED, rows=rows)

    def vote(self, rows: Iterable[Sequence[object]]) -> Outcome:
        return self.call("vote", COMMITTED, rows=rows)

    def follow(
        self, position: str = "", capacity: int = 1000, wait_ms: int = 0, one_in: int = 0, timeout_ms: int = 0
    ) -> Outcome:
        return self.call("follow", position, capacity, wait_ms, one_in, timeout_ms)

    def results(self, position: str, count: int) -> list[list[str]]:
        """Waits for exactly so many."""
        rows: list[list[str]] = []
        while len(rows) < count:
            got = self.follow(rows[-1][-1] if rows else position, count - len(rows), 1000 * WATCHDOG_S)
            assert got.code == 0, got
            rows += got.rows
        return rows


def adopt(cluster: Cluster, topic: str, **terms: object) -> list[Calls]:
    """Each member's calls on a new topic."""
    for member in cluster.members[: -(-3 * len(cluster.members) // 4)]:
        member.post(f"/v1/topics/{topic}/proposals", terms)
    for member in cluster.members:
        cluster.wait_until(lambda member=member: member.get(f"/v1/topics/{topic}"), "the topic is adopted")
    return [Calls(member, topic) for member in cluster.members]
