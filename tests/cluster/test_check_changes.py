"""Votes, new keys and successors must not waste a spot check, and a hopeless one must not block the next."""

import random
import signal
import subprocess
import time
from contextlib import suppress
from pathlib import Path

from checked_jury import CheckedJury, Json
from cluster import Cluster, Refused, dice
from pruned import prune, restart
from roster import key_of, next_key, post_change, propose, rotate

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


def no_check_opens_while_a_liar_could_complete_a_vote(group: Cluster, chance: random.Random, rules: int) -> None:
    jury, voters = CheckedJury(group, "votes"), [it.directory for it in group.members[1:3]]
    for room, vote, withdrawal in (
        ("topic", ["propose", "votes", "--checkers", "m1"], ["vote", "votes", "none"]),
        ("topic", ["end", "votes"], ["vote", "votes", "none"]),
        ("member", ["propose", "remove", "m0"], ["propose", "withdraw"]),
    )[rules >= 12 :]:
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


def abandon(jury: CheckedJury, member: int, expect: int = 0) -> str:
    directory = jury.group.members[member].directory
    return jury.group.run("spot-check", directory, "--topic", jury.topic, "--abandon", expect=expect)


def older_rules_let_a_replaced_checkers_check_lapse(group: Cluster, chance: random.Random) -> None:
    jury = CheckedJury(group, "older")
    jury.judge(chance, 20, SURE)
    jury.draw(20)
    assert "needs rules 12" in abandon(jury, 0, expect=1)
    jury.propose("--checkers", "m1")
    jury.await_stage(1, "lapsed")


def a_check_outlasts_a_new_key_and_another_checker(group: Cluster, chance: random.Random) -> None:
    jury = CheckedJury(group, "keys")
    jury.judge(chance, 40, SURE)
    drawn = jury.draw(20)
    rotate(group, jury.checker, group.members[1:], 0)
    group.settle()
    assert "can still answer it" in warnings(group, "topic", "propose", jury.checker.directory, "keys", "--checkers=m1")
    jury.propose("--checkers", "m1")
    jury.answer(drawn)
    assert len(jury.rows(jury.save(group.members[2], "--ballots"))) == 40


def it_takes_the_checker_or_a_quorum_to_abandon_a_check(group: Cluster, chance: random.Random) -> None:
    jury = CheckedJury(group, "silent")
    assert "no open spot check" in abandon(jury, 0, expect=1)
    jury.judge(chance, 20, SURE)
    jury.draw(20)
    for member, count in (1, 1), (1, 1), (2, 2):
        assert f"members who have so far: {count}." in abandon(jury, member)
    assert "its 20 cases get no table" in abandon(jury, 3)
    jury.judge(chance, 30, SURE)
    jury.draw(20)
    assert "its 30 cases get no table" in abandon(jury, 0)
    assert jury.checker.get(jury.path)["lapsed"] == 2


def freeze_a_draw(jury: CheckedJury, chance: random.Random) -> Json:
    """By stopping the last two members. A draw takes only a few blocks, so this may need several checks."""
    group = jury.group
    while True:
        jury.judge(chance, 20, SURE)
        number = jury.checker.get(jury.path)["ended"] + 1
        jury.checker.post(jury.path, {"size": 20})
        for member in group.members[2:]:
            member.process.send_signal(signal.SIGSTOP)
        time.sleep(0.5)
        check: Json = jury.checker.get(f"{jury.path}/{number}")
        if check["stage"] in ("committing", "revealing"):
            return check
        for member in group.members[2:]:
            member.process.send_signal(signal.SIGCONT)
        jury.answer(jury.await_stage(number, "answering"))


def a_draw_outlasts_a_new_key_while_a_member_is_down(group: Cluster, chance: random.Random) -> None:
    jury, (checker, *others) = CheckedJury(group, "redrawn"), group.members
    fresh = next_key(group, checker)
    number = freeze_a_draw(jury, chance)["number"]
    change = {"change": "key", "member": "m0", "key": fresh, "epoch": 0}
    others[2].kill()
    post_change(checker, change)
    post_change(others[0], change)
    others[1].process.send_signal(signal.SIGCONT)
    post_change(others[1], change)
    group.wait_until(lambda: key_of(group, checker) == fresh, "the new key")
    drawn = jury.await_stage(number, "answering")
    others[2].start()
    jury.answer(drawn)
    assert len(jury.rows(jury.save(others[2], "--ballots"))) == 20


def go_on_without(group: Cluster, *places: int) -> str:
    """What the last command says."""
    for member in group.members:
        member.kill(signal.SIGKILL if member.number > 1 else signal.SIGTERM)
    group.members = [it for it in group.members if it.number not in places]
    without = ",".join(f"m{it}" for it in places)
    backup = f"{group.directory}/backup"
    group.run("backup", group.members[0].directory, backup)
    time.sleep(1)  # so that this second is after the last block
    now = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
    options = "--without", without, "--from", backup, "--uncertified", "--as-of", now
    for member in group.members:
        said = warnings(group, "group", "continue", member.directory, *options)
    for member in group.members:
        member.start()
    group.wait_until(lambda: all(map(group.answers, group.members)), "the successor runs")
    group.settle()
    return said


def a_draw_outlasts_a_successor_without_other_members(group: Cluster, chance: random.Random) -> None:
    jury = CheckedJury(group, "halved")
    number = freeze_a_draw(jury, chance)["number"]
    assert "spot check" not in go_on_without(group, 2, 3)
    drawn = jury.await_stage(number, "answering")
    assert [it["secret"] for it in drawn["members"]] == ["revealed", "revealed", "none", "none"], drawn
    jury.answer(drawn)
    assert len(jury.rows(jury.save(group.members[1], "--ballots"))) == 20


def a_successor_without_the_checker_lets_its_check_lapse(group: Cluster, chance: random.Random) -> None:
    jury = CheckedJury(group, "left")
    jury.judge(chance, 20, SURE)
    jury.draw(20)
    group.settle()
    assert "at least 20 cases" in go_on_without(group, 0)
    heir = group.members[0]
    group.wait_until(lambda: jury.causes(heir) == {"check_lapsed", "check_no_checker"}, "both troubles")


def ballots_that_come_back_end_the_trouble(group: Cluster, chance: random.Random) -> None:
    """Nobody asks for them again, and the trouble would go on advising to abandon the check."""
    jury, (*others, late), snapshot = CheckedJury(group, "back"), group.members, f"{group.directory}/snapshot"
    jury.judge(chance, 25, SURE)
    jury.draw(20)
    restart(jury.checker, "nothing", "1MB")
    prune(jury.checker)
    group.run("snapshot", "save", snapshot, "--genesis", group.genesis, "--member", jury.checker.directory)
    for member in group.members:
        member.kill(signal.SIGTERM)
    for file in Path(late.directory).glob("ledger.db*"):
        file.unlink()
    group.run("snapshot", "restore", snapshot, late.directory)
    late.start()
    group.wait_until(lambda: group.answers(late), "it runs")

    def lacks() -> bool:
        with suppress(Refused):
            late.get(f"{jury.path}/1?sample=true")
        return "check_no_ballots" in jury.causes(late)

    group.wait_until(lacks, "the trouble")
    for member in others:
        member.start()
    group.wait_until(lambda: "check_no_ballots" not in jury.causes(late), "its end")


def a_jury_without_a_checker_is_a_trouble(group: Cluster) -> None:
    jury, others = CheckedJury(group, "orphan"), group.members[1:]
    assert "the only checker of the jury orphan" in warnings(
        group, "member", "propose", others[0].directory, "remove", "m0"
    )
    propose(group, others, others[0].status()["epoch"], change="remove", member="m0")
    group.wait_until(lambda: jury.causes(others[0]) == {"check_no_checker"}, "the trouble")
    for member in others:
        group.run("topic", "propose", member.directory, "orphan", "--checkers", "m1")
    group.wait_until(lambda: not jury.causes(others[0]), "its end")


def go_on(group: Cluster, unchecked: int, *options: str) -> None:
    for member in group.members:
        member.kill(signal.SIGTERM)
    for member in group.members:
        for flags in (["--dry-run"], []):
            said = warnings(group, "group", "continue", member.directory, *options, *flags)
            assert f"at least {unchecked} cases" in said if unchecked > 0 else "spot check" not in said, said
    for member in group.members:
        member.start()
    group.wait_until(lambda: all(map(group.answers, group.members)), "the successor runs")
    group.settle()


def a_successor_keeps_the_open_check_and_skips_the_cases_that_wait(group: Cluster, chance: random.Random) -> None:
    jury = CheckedJury(group, "heirs")
    for member in group.members:
        restart(member, "nothing", "21d")
    jury.judge(chance, 25, SURE)
    drawn = jury.draw(20)
    jury.judge(chance, 30, SURE)
    go_on(group, 30)
    assert jury.await_stage(1, "answering")["sample"] == drawn["sample"]
    jury.answer(drawn)
    assert len(jury.rows(jury.save(group.members[2], "--ballots"))) == 25
    go_on(group, 0)
    jury.judge(chance, 40, SURE)
    final = jury.answer(jury.draw(20))
    assert (final["cases"], final["skipped"]) == (40, 30), final
    assert "30 were skipped" in jury.verify(jury.save(jury.checker, "--ballots"), "--spot-check", "--whole", expect=3)


def a_check_whose_ballots_are_lost_makes_way(group: Cluster, chance: random.Random) -> None:
    jury, snapshot = CheckedJury(group, "lost"), f"{group.directory}/snapshot"
    jury.judge(chance, 25, SURE)
    drawn = jury.draw(20)
    restart(jury.checker, "nothing", "1MB")
    prune(jury.checker)
    group.run("snapshot", "save", snapshot, "--genesis", group.genesis, "--member", jury.checker.directory)
    for member in group.members:
        member.kill(signal.SIGTERM)
        for file in Path(member.directory).glob("ledger.db*"):
            file.unlink()
    time.sleep(1)  # so that this second is after the snapshot
    go_on(group, 25, "--from", snapshot, "--as-of", time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime()))
    draw = [
        "spot-check",
        jury.checker.directory,
        "--topic",
        "lost",
        "--draw",
        "20",
        "-o",
        f"{group.directory}/lost.csv",
    ]
    assert "abandon it" in group.run(*draw, expect=1)
    assert jury.causes(jury.checker) == {"check_no_ballots"}
    for place in 1, 2:
        abandon(jury, place)
    jury.checker.post(f"{jury.path}/1/answers", jury.answers(drawn))
    group.settle()
    assert "members who have so far: 1." in abandon(jury, 3), "answers void the votes, since they give the result away"
    abandon(jury, 0)
    jury.judge(chance, 40, SURE)
    assert jury.answer(jury.draw(20))["cases"] == 40 and not jury.causes(jury.checker)


def main() -> None:
    chance = dice()
    with Cluster(4, rules=11) as group:
        no_check_opens_while_a_liar_could_complete_a_vote(group, chance, 11)
        older_rules_let_a_replaced_checkers_check_lapse(group, chance)
    with Cluster(4) as group:
        no_check_opens_while_a_liar_could_complete_a_vote(group, chance, 12)
        a_check_outlasts_a_new_key_and_another_checker(group, chance)
        it_takes_the_checker_or_a_quorum_to_abandon_a_check(group, chance)
        a_jury_without_a_checker_is_a_trouble(group)
    for story in (
        a_successor_keeps_the_open_check_and_skips_the_cases_that_wait,
        a_check_whose_ballots_are_lost_makes_way,
        ballots_that_come_back_end_the_trouble,
        a_draw_outlasts_a_new_key_while_a_member_is_down,
        a_draw_outlasts_a_successor_without_other_members,
        a_successor_without_the_checker_lets_its_check_lapse,
    ):
        with Cluster(4, engine="native") as group:
            story(group, chance)


main()
