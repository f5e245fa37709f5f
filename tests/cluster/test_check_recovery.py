"""A group moves to rules 11 with cases open. Its first spot check outlasts pruning and the checker's ledger."""

import json
import random
from pathlib import Path

from checked_jury import CheckedJury
from cluster import Cluster, Member, dice
from pruned import prune, restart


def cast(members: list[Member], *subjects: str) -> None:
    for member in members:
        member.tell_lines([{"topic": "old", "subject": it, "vote": "a", "odds": 1000} for it in subjects], ack="final")


def open_cases_come_through_the_move(group: Cluster) -> Path:
    """An early case that was sealed before the move keeps no late ballot, and says so."""
    *first, last = group.members
    terms = ["--kind=jury", "--hypotheses=a,b", "--one-in=20", "--early"]
    assert "rules 11" in group.run("topic", "propose", last.directory, "new", *terms, "--checkers=m0", expect=1)
    for member in first:
        group.run("topic", "propose", member.directory, "old", *terms)
    group.settle()
    cast(first[:2], "sealed", "begun")
    cast(first[:1], "named")
    cast(first[2:], "sealed")
    for member in first:
        group.run("member", "propose", member.directory, "rules", "11")
    group.wait_until(lambda: all(member.status()["rules"] == 11 for member in group.members), "the move")
    cast(first[1:2], "named")
    cast(first[2:], "begun", "named")
    cast([last], "sealed", "begun", "named")
    group.settle()
    assert "checkers" in group.run("topic", "propose", last.directory, "old", "--checkers=m0", expect=1)
    saved = Path(group.directory, "old.cert")
    group.run("certificate", last.directory, "--topic", "old", "--after", "0", "--ballots", "-o", str(saved))
    table = json.loads(group.run("verify", str(saved), "--genesis", group.genesis, "--whole", "--json"))
    ballots = {case["subject"]: sum(one["cast"] for one in case["jurors"]) for case in table["cases"]}
    assert (ballots, table["may_lack_ballots"]) == ({"sealed": 3, "begun": 4, "named": 4}, 1), table
    return saved


def a_check_outlasts_pruning_and_a_lost_ledger(group: Cluster, chance: random.Random) -> Path:
    """The cases are past their lifetime, and the checker has only a snapshot, so it must borrow their ballots."""
    jury = CheckedJury(group, "pay")
    jury.propose("--checkers", "m1")
    jury.checker = group.members[1]
    jury.judge(chance, 600, [1] * 4)
    drawn = jury.draw(100)
    jury.propose("--lifetime", "1s", "--check-limit", "1s", "--window", "500ms")
    for member in group.members:
        restart(member, "nothing", "1MB")
    prune(group.members[0])
    restart(jury.checker, "ledger.db*", "1MB")
    assert jury.checker.status()["kept_from"] > 1
    assert jury.await_stage(1, "answering")["sample"] == drawn["sample"]
    jury.answer(drawn)
    first, *others = (jury.rows(jury.save(member, "--ballots")) for member in group.members)
    assert len(first) == 600 and all(rows == first for rows in others)
    return jury.save(jury.checker)


def main() -> None:
    with Cluster(4, rules=10) as group:
        group.damages = True
        open_cases_come_through_the_move(group)
        a_check_outlasts_pruning_and_a_lost_ledger(group, dice())


main()
