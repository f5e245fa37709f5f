"""Tests of the group's spot check all need a jury with checkers, ballots on some cases, and a checker's three calls."""

import csv
import random
from pathlib import Path
from typing import Any

from cluster import Cluster, Member

CLASSES = ["legit", "fraud"]
Json = dict[str, Any]


class CheckedJury:
    """The first member is its checker."""

    def __init__(self, group: Cluster, topic: str, *terms: str) -> None:
        self.group, self.topic, self.checker = group, topic, group.members[0]
        self.path = f"/v1/topics/{topic}/spot-checks"
        self.folder = Path(self.checker.directory).parent
        self.truth: dict[str, str] = {}
        self.propose("--kind", "jury", "--hypotheses", ",".join(CLASSES), "--one-in", "10", "--checkers", "m0", *terms)

    def propose(self, *terms: str) -> None:
        for member in self.group.members[: -(-3 * len(self.group.members) // 4)]:
            self.group.run("topic", "propose", member.directory, self.topic, *terms)
        self.group.settle()

    def judge(self, chance: random.Random, count: int, skills: list[float], odds: int = 1) -> None:
        """The members vote in turn. A skill is how far a model's log-odds lean to the truth, in standard deviations."""
        cases = {f"case {len(self.truth) + i}": chance.choice(CLASSES) for i in range(count)}
        self.truth |= cases
        for member, skill in zip(self.group.members, skills, strict=True):
            leans = {
                subject: chance.gauss(skill if truth == "fraud" else -skill, 1) for subject, truth in cases.items()
            }
            ballots = [
                {
                    "topic": self.topic,
                    "subject": subject,
                    "vote": CLASSES[lean > 0],
                    "odds": odds,
                    "gap": f"{abs(lean) + 1e-6:.6f}",
                }
                for subject, lean in leans.items()
            ]
            member.tell_lines(ballots, ack="final")
        self.group.settle()

    def await_stage(self, number: int, stage: str) -> Json:
        path = f"{self.path}/{number}"
        self.group.wait_until(lambda: self.checker.get(path)["stage"] == stage, f"the stage {stage}")
        return self.checker.get(f"{path}?sample=true")

    def draw(self, size: int) -> Json:
        number = self.checker.get(self.path)["ended"] + 1
        self.checker.post(self.path, {"size": size})
        return self.await_stage(number, "answering")

    def answers(self, check: Json) -> Json:
        return {"seed": check["seed"], "answers": [self.truth[case["subject"]] for case in check["sample"]]}

    def answer(self, check: Json, answers: Json | None = None) -> Json:
        self.checker.post(f"{self.path}/{check['number']}/answers", answers or self.answers(check))
        final = self.await_stage(check["number"], "final")
        self.group.settle()
        return final

    def save(self, member: Member, *options: str, which: str = "last") -> Path:
        path = self.folder / "check.cert"
        self.group.run(
            "certificate", member.directory, "--topic", self.topic, "--spot-check", which, *options, "-o", str(path)
        )
        return path

    def verify(self, path: Path, *options: str, expect: int = 0) -> str:
        genesis = f"{self.checker.directory}/genesis.json"
        return self.group.run("verify", str(path), "--genesis", genesis, "--topic", self.topic, *options, expect=expect)

    def causes(self, member: Member) -> set[str]:
        """Of this jury's troubles with its checks."""
        troubles = member.get("/v1/health")["troubles"]
        return {it["cause"] for it in troubles if f"in the jury {self.topic}," in it["detail"]}

    def rows(self, path: Path) -> list[dict[str, str]]:
        return list(csv.DictReader(self.verify(path, "--spot-check", "--format", "csv").splitlines()))
