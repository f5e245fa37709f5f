"""Votes and new keys must not waste a spot check unseen, and a successor must not block the next one."""

import random
import signal
import subprocess

from checked_jury import CheckedJury
from cluster import Cluster, Refused, dice
from roster import rotate

SURE = [6.0] * 4


def warnings(group: Cluster, *words: str) -> str:
    return subprocess.run([group.binary, *words], capture_output=True, text=True, check=True).stderr


def warns(group: Cluster, *words: str) -> bool:
    said = warnings(group, *words)
    group.settle()
    if "has spot check" not in said:
        return False
    assert ("before it is final" if words[1] == "end" else "before its answers") in said, said
    return True


def opens(jury: CheckedJury) -> bool:
    try:
        jury.draw(20)
    except Refused as refused:
        assert "have that vote finished or withdrawn" in refused.body, refused
        return False
    return True


def no_check_opens_while_a_liar_could_complete_a_vote(group: Cluster, chance: random.Random) -> None:
    jury, voters = CheckedJury(group, "votes"), [it.directory for it in group.members[1:3]]
    for room, vote, withdrawal in (
        ("topic", ["propose", "votes", "--checkers", "m1"], ["vote", "votes", "none"]),
        ("topic", ["end", "votes"], ["vote", "votes", "none"]),
        ("member", ["propose", "remove", "m0"], ["propose", "withdraw"]),
    ):
        jury.judge(chance, 20, SURE)
        assert not any(warns(group, room, vote[0], voter, *vote[1:]) for voter in voters)
        assert not opens(jury)
        warns(group, room, withdrawal[0], voters[0], *withdrawal[1:])
        assert opens(jury)
        assert warns(group, room, vote[0], voters[0], *vote[1:])
        for voter in voters:
            warns(group, room, withdrawal[0], voter, *withdrawal[1:])
        assert not warns(group, "topic", "propose", voters[0], "votes", "--checkers", "m0,m1")
        warns(group, "topic", "vote", voters[0], "votes", "none")
        jury.answer(jury.await_stage(jury.checker.get(jury.path)["open"], "answering"))
    assert "only the immediate verdict" in group.run("show", voters[0], "case 0", "--topic", "votes")
    assert "only the immediate verdicts of the jury votes" in warnings(group, "export", voters[0])


def a_sample_outlasts_its_checkers_key(group: Cluster, chance: random.Random) -> None:
    jury = CheckedJury(group, "keys")
    jury.judge(chance, 40, SURE)
    drawn = jury.draw(20)
    rotate(group, jury.checker, group.members[1:], 0)
    group.settle()
    jury.answer(drawn)
    assert len(jury.rows(jury.save(group.members[2], "--ballots"))) == 40


def go_on(group: Cluster, unchecked: int) -> None:
    for member in group.members:
        member.kill(signal.SIGTERM)
    for member in group.members:
        for flags in (["--dry-run"], []):
            said = warnings(group, "group", "continue", member.directory, *flags)
            assert f"at least {unchecked} cases" in said if unchecked > 0 else "spot check" not in said, said
    for member in group.members:
        member.start()
    group.wait_until(lambda: all(map(group.answers, group.members)), "the successor runs")
    group.settle()


def a_successor_skips_the_cases_that_wait(group: Cluster, chance: random.Random) -> None:
    jury = CheckedJury(group, "heirs")
    jury.judge(chance, 25, SURE)
    jury.draw(20)
    jury.judge(chance, 30, SURE)
    go_on(group, 25 + 30)
    go_on(group, 0)
    jury.judge(chance, 40, SURE)
    final = jury.answer(jury.draw(20))
    assert (final["cases"], final["skipped"]) == (40, 30), final
    assert "30 were skipped" in jury.verify(jury.save(jury.checker, "--ballots"), "--spot-check", "--whole", expect=3)


def main() -> None:
    chance = dice()
    with Cluster(4) as group:
        no_check_opens_while_a_liar_could_complete_a_vote(group, chance)
        a_sample_outlasts_its_checkers_key(group, chance)
    with Cluster(4, engine="native") as group:
        a_successor_skips_the_cases_that_wait(group, chance)


main()
