"""Questions with a promise, on real members: what people type and read, and how often liars get their way.

usage: test_promise.py [SEED [QUESTIONS]]     QUESTIONS about a coin under each rule; the default is quick"""

import json
import math
import os
import random
import statistics
import subprocess
import sys
from pathlib import Path
from typing import Any

from cluster import Cluster, Refused, dice
from roster import propose

PROMISE = (
    "If likelihoods are true, which nobody has tested, at most 1 question in 99 gets a wrong verdict, "
    "even if 1 of 4 members lies."
)
FLIP, DECIDE_AT, ROUNDS = 0.405465108, math.log(99), 300


def run(
    cluster: Cluster, command: str, *words: str, member: int = 0, expect: int = 0
) -> subprocess.CompletedProcess[str]:
    place = [] if command == "verify" else [cluster.members[member].directory]
    done = subprocess.run([cluster.binary, command, *place, *words], capture_output=True, text=True, check=False)
    assert done.returncode == expect, done
    return done


def ask(cluster: Cluster, title: str, *options: str, member: int = 0) -> str:
    question = run(cluster, "ask", "--title", title, "--hypotheses", "yes,no", *options, member=member).stdout.strip()
    cluster.settle()
    return question


def tell(cluster: Cluster, question: str, *ratios: float) -> None:
    for member, ratio in zip(cluster.members, ratios, strict=False):
        member.post("/v1/evidence?ack=committed", {"question": question, "observation": "one", "llr": ratio})
    cluster.settle()


def verify(cluster: Cluster, question: str, *options: str, expect: int = 0) -> subprocess.CompletedProcess[str]:
    file = os.path.join(cluster.directory, "q.cert")
    run(cluster, "certificate", question, "-o", file)
    return run(
        cluster, "verify", file, "--genesis", os.path.join(cluster.directory, "genesis.json"), *options, expect=expect
    )


def a_group_on_rules_7_is_told_how_to_move(cluster: Cluster) -> None:
    assert (
        "credimus member propose DIR rules 8"
        in run(cluster, "ask", "--title", "t", "--hypotheses", "a,b", expect=1).stderr
    )
    question = ask(cluster, "from before", "--evidence", "own")
    tell(cluster, question, 9)
    before = cluster.members[0].show(question)
    propose(cluster, cluster.members, 0, change="rules", rules=8)
    cluster.settle()
    after = cluster.members[0].show(question)
    assert before["capped"] == 1 and {**after, "height": 0} == {**before, "height": 0}, (before, after)


def show_and_verify_make_the_same_promise(cluster: Cluster) -> None:
    for options, mode, lead in (
        ((), "median", 6 - math.log(1.5)),
        (("--independent",), "independent", 13 - math.log(3)),
    ):
        question = ask(cluster, "Is it so?", "--wait-for-all", *options)
        assert "0 of 4 members have reported, 4 are needed" in run(cluster, "show", question).stdout
        tell(cluster, question, -50, 6, 7, 8)
        waivers = ["--allow-independent"] * len(options)
        belief = cluster.members[0].show(question)
        checked = json.loads(verify(cluster, question, *waivers, "--json").stdout)
        assert all(belief[name] == checked[name] for name in ("mode", "posterior", "promise", "textbook")), (
            belief,
            checked,
        )
        assert belief["mode"] == mode and abs(belief["posterior"][0] - 1 / (1 + math.exp(-lead))) < 1e-9, belief
        assert [t["name"] for t in belief["promise"]["totals"] if t["kept"]] == ["m1", "m2"][: 1 + len(options)], belief
        for done in (
            run(cluster, "show", question),
            verify(cluster, question, "--expect", "yes", "--min-probability", "0.99", *waivers),
        ):
            assert (
                PROMISE in done.stdout
                and "at its word, would give: no" in done.stdout
                and "accusation: m0.\n" in done.stdout
            ), done
            assert ("so are different members" in done.stdout) == bool(options) and done.stderr == "", done


def a_loud_liar_and_a_loaded_prior_pass_no_gate(cluster: Cluster) -> None:
    question = ask(cluster, "Is it sure?", "--independent", "--prior", "0.999999,0.000001")
    tell(cluster, question, 50, 0.1, -0.1, 0)
    assert cluster.members[0].show(question)["posterior"] == [0.5, 0.5]
    assert "no answer leads" in run(cluster, "show", question).stdout
    assert "it has no verdict" in verify(cluster, question, expect=3).stderr
    assert "there is no verdict" in verify(cluster, question, "--valid-only").stderr
    verify(cluster, question, "--min-probability", "0.6", expect=3)


def an_open_question_says_if_independence_would_decide_it(cluster: Cluster) -> None:
    for each, is_enough in ((4.0, True), (2.0, False)):
        question, twin = (ask(cluster, f"{each} each", "--wait-for-all", *it) for it in ([], ["--independent"]))
        for it in (question, twin):
            tell(cluster, it, *[each] * 4)
        assert (cluster.members[0].show(twin)["status"] == "decided") == is_enough
        assert [it["enough_if_independent"] for it in cluster.members[0].show(question)["lacks"]] == [is_enough]
        assert ("only if no two members share evidence." in run(cluster, "show", question).stdout) == is_enough
        assert "--independent" not in run(cluster, "show", twin).stdout


def senseless_terms_are_refused_by_name(cluster: Cluster) -> None:
    for option in (
        "--cap=2",
        "--rho=0.2",
        "--min-margin=1",
        "--min-support=2",
        "--window=1m",
        "--standing",
        "--lifetime=1d",
    ):
        said = run(cluster, "ask", "--title", "t", "--hypotheses", "a,b", option, expect=1).stderr
        assert said.startswith(f"credimus ask: {option[2:].split('=')[0].replace('-', '_')}: not for this question"), (
            said
        )
    for options in (("--hypotheses=a,b", "--evidence=own"), ("--tolerance=1",)):
        assert "--independent" in run(cluster, "ask", "--title", "t", "--independent", *options, expect=2).stderr
    member, form = cluster.members[0], {"title": "Over HTTP", "hypotheses": ["a", "b"]}
    assert (
        member.ask(**form) == member.ask(**form, independent=False, standing=False) == member.ask(**form, mode="median")
    )
    assert member.show(member.ask(**form, independent=True))["mode"] == "independent"
    try:
        member.ask(**form, mode="pool", independent=True)
        raise AssertionError("a pool was taken for independent")
    except Refused as refused:
        assert "independent: this contradicts the mode pool" in refused.body, refused


def a_shared_question_takes_imports_and_a_canary_scores(cluster: Cluster) -> None:
    def shared(member: int) -> str:
        options = ("--title", "Malicious?", "--hypotheses", "malicious,benign", "--about", "Harbor.example", "--owned")
        return run(cluster, "ask", *options, member=member).stdout.strip()

    question = shared(0)
    cluster.settle()
    assert shared(1) == question
    indicator = {
        "type": "indicator",
        "id": "indicator--8e2e2d2b-17d4-4cbf-938f-98ee46b3cd3f",
        "pattern_type": "stix",
        "confidence": 90,
        "pattern": "[domain-name:value = 'harbor.example']",
    }
    for name, text, items in (
        ("seen.json", json.dumps({"type": "bundle", "objects": [indicator]}), 3),
        ("rows.csv", f"question,observation,probability\n{question},mail,0.99\n", 6),
    ):
        file = Path(cluster.directory, name)
        file.write_text(text)
        for member in range(3):
            run(cluster, "import", str(file), "--ack", "committed", member=member)
        cluster.settle()
        assert cluster.members[0].show(question)["items"] == items
    assert cluster.members[0].show(question)["outcome"] == "malicious" and shared(2) != question
    canary = ask(cluster, "Is it a test?", "--canary", "yes", "--wait-for-all")
    tell(cluster, canary, 9, 9, 9, -9)
    run(cluster, "reveal", canary)
    cluster.settle()
    assert PROMISE in verify(cluster, canary).stdout and cluster.members[0].show(canary)["canary"] == "yes"


def a_pool_says_what_it_does_not_withstand(cluster: Cluster) -> None:
    said = run(cluster, "ask", "--title", "t", "--hypotheses", "a,b", "--evidence", "own").stderr
    assert "can block a verdict" in said and said.count("\n") == 1, said
    question = ask(cluster, "Did one member decide?", "--evidence", "own", "--cap", "20", "--min-margin", "1")
    tell(cluster, question, 0.1, -0.1, 30)
    assert "--allow-unpromised" in verify(cluster, question, "--expect", "yes", expect=3).stderr
    assert "1 of 4 members could have made this answer" in verify(cluster, question, "--allow-unpromised").stderr
    assert "cut off the evidence of 1 member," in run(cluster, "show", question).stdout
    question = ask(cluster, "Did all decide?", "--evidence", "own", "--wait-for-all")
    tell(cluster, question, 2, 2, 2, 2)
    assert verify(cluster, question, "--allow-unpromised").stderr == ""
    assert "cut off" not in run(cluster, "show", question).stdout
    question = ask(cluster, "Is it open?", "--evidence", "own")
    tell(cluster, question, 2, 2)
    assert (
        "no verdict, since the question is open; 1 liar could put the lead anywhere between"
        in verify(cluster, question, "--valid-only").stderr
    )


def modelled(totals: list[float], is_independent: bool) -> str | None:
    """The verdict of ten members."""
    for outcome, ratios in (("heads", sorted(totals)), ("tails", sorted(-total for total in totals))):
        lead = sum(ratios[3:7]) - math.log(35) if is_independent else ratios[4] - math.log(7 / 3)
        if lead >= DECIDE_AT:
            return outcome
    return None


def three_of_ten_rarely_get_their_way(
    cluster: Cluster, chance: random.Random, count: int, is_independent: bool
) -> None:
    """The coin favours heads, 60:40. The model says when a question ends; members refuse reports after that."""
    asks = [
        {"title": f"coin {i}", "hypotheses": ["heads", "tails"], "independent": is_independent} for i in range(count)
    ]
    totals = {asked["question"]: [0.0] * 10 for asked in cluster.members[0].post("/v1/questions", asks)["questions"]}
    ended: dict[str, tuple[str, int]] = {}
    cluster.settle()
    for turn in range(ROUNDS + 1):
        for member in cluster.members[3:] if turn else cluster.members[:3]:
            said = {
                question: (FLIP if chance.random() < 0.6 else -FLIP) if turn else -50
                for question in totals
                if question not in ended
            }
            if said:
                member.tell_lines(
                    [{"question": q, "observation": str(turn), "llr": llr} for q, llr in said.items()], "committed"
                )
            for question, llr in said.items():
                totals[question][member.number] += llr
                outcome = modelled(totals[question], is_independent)
                if outcome and (turn > 1 or member.number >= 7):
                    ended[question] = (outcome, turn)
    cluster.settle()
    outcomes: list[Any] = [cluster.members[9].show(question)["outcome"] for question in totals]
    assert outcomes == [ended.get(question, (None,))[0] for question in totals], outcomes
    rounds = statistics.median(turn for _, turn in ended.values())
    right, wrong = outcomes.count("heads"), outcomes.count("tails")
    print(f"independent: {is_independent}; of {count}, {wrong} wrong and {right} right; median {rounds} rounds")
    assert right >= count - max(count // 100, 2), outcomes


def main() -> None:
    chance, count = dice(), int(sys.argv[2]) if len(sys.argv) > 2 else 8
    with Cluster(4, rules=7) as cluster:
        for story in (
            a_group_on_rules_7_is_told_how_to_move,
            show_and_verify_make_the_same_promise,
            a_loud_liar_and_a_loaded_prior_pass_no_gate,
            an_open_question_says_if_independence_would_decide_it,
            senseless_terms_are_refused_by_name,
            a_shared_question_takes_imports_and_a_canary_scores,
            a_pool_says_what_it_does_not_withstand,
        ):
            story(cluster)
    with Cluster(10, engine="native") as cluster:  # it takes hundreds of blocks
        for is_independent in (True, False) if len(sys.argv) > 2 else (True,):
            three_of_ten_rarely_get_their_way(cluster, chance, count, is_independent)


main()
