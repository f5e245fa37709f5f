"""Shared questions with and without an owner, in a group that moves from rules 8 while its members report."""

import itertools
import os
import subprocess
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from cluster import Cluster, Member

WORN = {"title": "Worn?", "hypotheses": ["yes", "no"]}


def ask(cluster: Cluster, subject: str, *options: str, title: str = "Worn?", order: str = "yes,no") -> tuple[str, str]:
    """The id, which is empty if the ask is refused, and the remarks."""
    words = ["ask", cluster.members[0].directory, "--title", title, "--hypotheses", order, "--about", subject]
    done = subprocess.run([cluster.binary, *words, *options], capture_output=True, text=True, check=False)
    cluster.settle()
    return done.stdout.strip(), done.stderr


def rows(*questions: str) -> list[dict[str, Any]]:
    return [{"question": question, "observation": "seen", "llr": 9} for question in questions]


def decide(cluster: Cluster, *questions: str) -> None:
    for member in cluster.members[:3]:
        member.tell_lines(rows(*questions), "final")
    cluster.settle()


def verify(cluster: Cluster, question: str, *demands: str, expect: int = 0) -> str:
    path = os.path.join(cluster.directory, "verdict.cert")
    cluster.run("certificate", cluster.members[0].directory, question, "-o", path)
    return cluster.run("verify", path, "--genesis", cluster.genesis, "--expect", "yes", *demands, expect=expect)


def propose(cluster: Cluster, *change: str) -> None:
    for member in cluster.members[:-1]:
        cluster.run("member", "propose", member.directory, *change)


def the_move_keeps_every_answer(cluster: Cluster) -> None:
    assert "move to rules 9" in ask(cluster, "early", "--one-in", "99")[1]
    ended, running = ask(cluster, "ended")[0], ask(cluster, "running")[0]
    decide(cluster, ended)
    before = cluster.members[0].show(ended)["posterior"]
    names, moved = itertools.count(), []

    def report(member: Member) -> None:
        while not moved:
            load = [{"question": running, "observation": str(next(names)), "llr": 0} for _ in range(50)]
            member.tell_lines(load, "committed")

    with ThreadPoolExecutor(4) as pool:
        reporting = pool.map(report, cluster.members)
        try:
            propose(cluster, "rules", "9")
            cluster.wait_until(lambda: all(m.status()["epoch"] == 1 for m in cluster.members), "the rules change")
        finally:
            moved.append(True)
        list(reporting)
    assert ask(cluster, "running", "--owned")[0] == running != ask(cluster, "running")[0]
    assert cluster.members[0].show(running)["items"] == next(names) > 0
    assert cluster.members[0].show(ended)["posterior"] == before
    verify(cluster, ended, "--valid-only")
    decide(cluster, running)
    assert "first asker" in verify(cluster, running, "--one-in", "99", expect=3)


def ask_says_what_it_joins(cluster: Cluster) -> None:
    assert "a new round" in ask(cluster, "ended", "--owned")[1]
    verify(cluster, "ended", "--valid-only")
    assert "under another title" in ask(cluster, "ended", "--owned", title="Safe?")[1]
    assert "list them as yes,no" in ask(cluster, "ended", "--owned", order="no,yes")[1]
    question, said = ask(cluster, "odds", "--decide-at", "0.99")
    assert not question and "2.69 to 1" in said
    for options in (["1"], ["2.5"], ["9", "--canary", "no"], ["9", "--decide-at", "3"], ["9", "--mode", "pool"]):
        question, said = ask(cluster, "bad", "--one-in", *options)
        assert not question and ("one_in" in said or "one-in" in said), said


def one_demand_covers_the_terms(cluster: Cluster) -> str:
    first = cluster.members[0]
    plain, apart = (ask(cluster, mode, "--one-in", "99", "--mode", mode)[0] for mode in ("median", "independent"))
    own, pool = first.ask(**WORN), first.ask(**WORN, mode="pool")
    assert ask(cluster, "median", "--one-in", "99", title="Safe?")[0] != plain
    assert "without an owner" in cluster.run("close", first.directory, plain, expect=1)
    decide(cluster, plain, apart, own, pool)
    assert "no owner" in verify(cluster, plain, "--one-in", "99")
    assert "1 question in 99" in verify(cluster, plain, "--one-in", "100", expect=3)
    assert "--allow-independent" in verify(cluster, apart, "--one-in", "99", expect=3)
    verify(cluster, apart, "--one-in", "99", "--allow-independent")
    verify(cluster, own, "--one-in", "99")
    assert "no bound" in verify(cluster, pool, "--one-in", "2", expect=3)
    return plain


def the_verdict_outlasts_the_state(cluster: Cluster, old: str) -> None:
    first, last = cluster.members[0], cluster.members[3]
    propose(cluster, "budget", "1MiB")
    asked = first.post("/v1/questions?ack=final", [WORN | {"subject": f"c{i}", "one_in": 99} for i in range(200)])
    many = [one["question"] for one in asked["questions"]]
    cluster.settle()
    decide(cluster, *many[1:])
    cluster.wait_until(lambda: last.show(old)["asker"] is None, "it leaves the state")
    question, said = ask(cluster, "median", "--one-in", "99")
    assert question == old and "decided: yes" in said, said
    verify(cluster, old, "--one-in", "99")
    answer = last.post("/v1/evidence?atomic=false&ack=final", rows(old, many[-1], many[0]))
    assert (answer["accepted"], answer["late"]) == (1, 2), answer


def asking_again_outlasts_a_member(cluster: Cluster) -> None:
    def again(subject: str) -> tuple[str, str]:
        return ask(cluster, subject, "--one-in", "99")

    crowded = WORN | {"subject": "crowded"}
    crowd = [crowded | {"hypotheses": ["yes", f"no{i}"], "owned": True} for i in range(32)]
    cluster.members[0].post("/v1/questions", [*crowd, crowded | {"one_in": 99}])
    running, ended, split = (again(subject)[0] for subject in ("running", "ended", "split"))
    own = cluster.members[0].ask(**WORN, one_in=99)
    cluster.members[3].tell_lines(rows(ended), "final")
    decide(cluster, ended)
    propose(cluster, "remove", "m4")
    cluster.wait_until(lambda: all(m.status()["heads"] == 4 for m in cluster.members[:4]), "m4 has left")
    cluster.members.pop().kill()
    second, said = again("split")
    assert second != split and split in said, said
    decide(cluster, second)
    propose(cluster, "rules", "10")
    cluster.wait_until(lambda: all(m.status()["rules"] == 10 for m in cluster.members), "the rules change")
    assert again("split")[0] == second and again("running")[0] == running
    assert cluster.members[0].ask(**WORN, one_in=99) == own
    question, said = again("ended")
    assert question == ended and "decided: yes" in said, said
    asks = [WORN | {"subject": f"part{i}"} for i in range(32)]
    answer = cluster.members[0].post("/v1/questions", [*asks, crowded | {"one_in": 99}])
    assert "too many questions to tell" in str(answer), answer

    alike, said = ask(cluster, "running", "--one-in", "99", "--deadline", "1h")
    assert running[:12] in said, said
    cluster.members[3].tell_lines(rows(alike), "final")
    cluster.settle()
    said = cluster.run("show", cluster.members[0].directory, "running", expect=1)
    assert "[open, 1 reporting, deadline 3600 s]" in said, said
    decide(cluster, running)
    verify(cluster, "running", "--one-in", "99", "--question", running)


def a_question_of_fewer_members_is_only_named(cluster: Cluster) -> None:
    few = ask(cluster, "few", "--one-in", "99")[0]
    for heads in (4, 3):
        assert ask(cluster, "few", "--one-in", "99")[0] == few
        propose(cluster, "remove", f"m{heads}")
        cluster.wait_until(lambda n=heads: all(m.status()["heads"] == n for m in cluster.members[:n]), "it has left")
        cluster.members.pop().kill()
    second, said = ask(cluster, "few", "--one-in", "99")
    assert second != few and few in said and "too few of today's members" in said, said


def a_lapsed_question_is_asked_again(cluster: Cluster) -> None:
    first = cluster.members[0]
    before = first.status()["questions"]
    for _ in range(2):
        asked = first.post("/v1/questions", WORN | {"subject": "lonely", "one_in": 99, "deadline": 0.3})
        assert not asked["exists"] and first.tell_lines(rows(asked["question"]), "committed")["accepted"] == 1
        cluster.wait_until(lambda: first.status()["questions"] == before, "it lapses")


with Cluster(5) as group:
    a_question_of_fewer_members_is_only_named(group)

with Cluster(5, rules=9) as group:
    asking_again_outlasts_a_member(group)
    a_lapsed_question_is_asked_again(group)

with Cluster(4, rules=8) as group:
    the_move_keeps_every_answer(group)
    ask_says_what_it_joins(group)
    the_verdict_outlasts_the_state(group, one_demand_covers_the_terms(group))
