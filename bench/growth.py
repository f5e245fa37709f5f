"""One member's CPU time for a request about a question with 10 reports, and about one with a million.

usage: python3 bench/growth.py [REPORTS]      (default: 1000000)
"""

import functools
import itertools
import statistics
import sys
from collections.abc import Callable

from groups import Cluster, Member, cpu_milliseconds
from pause import pause_milliseconds

PORTION = 4000
ROUNDS = 21
serial = itertools.count()


def report(question: str) -> dict[str, str]:
    return {"question": question, "observation": str(next(serial)), "llr": "0.000001"}


def evidence(question: str) -> str:
    return f"/v1/questions/{question}/evidence?limit=10"


def filled(cluster: Cluster, count: int) -> str:
    question = cluster.members[0].ask(title=f"{count} reports", hypotheses=["yes", "no"], mode="pool", decide_at=49999)
    cluster.settle()
    for first, member in zip(range(0, count, PORTION), itertools.cycle(cluster.members)):
        member.tell_lines([report(question) for _ in range(min(PORTION, count - first))], ack="committed")
    cluster.settle()
    return question


def read_once(member: Member, question: str, when: str) -> None:
    pages: list[dict] = []

    def read() -> None:
        while not pages or pages[-1]["next"]:
            pages.append(member.get(evidence(question) + (f"&cursor={pages[-1]['next']}" if pages else "")))

    print(f"{cpu_milliseconds(member, read):9.2f} {'':9}   all its reports, {when}; pages: {len(pages)}")


def main(count: int) -> None:
    with Cluster(4, rules=3) as cluster:
        member = cluster.members[0]
        questions = [filled(cluster, 10), filled(cluster, count)]

        def compare(what: str, request: Callable[[str], object]) -> None:
            taken: dict[str, list[float]] = {question: [] for question in questions}
            for question in questions * ROUNDS:
                taken[question].append(cpu_milliseconds(member, functools.partial(request, question)))
            print(*(f"{statistics.median(each):9.2f}" for each in taken.values()), " ", what)

        print(f"{10:9} {count:9}   reports; CPU in ms, median of {ROUNDS}")
        compare("the belief", member.show)
        compare("its certificate", lambda question: member.get(f"/v1/certificates/{question}"))
        read_once(member, questions[0], "the first time")
        compare("10 of its reports", lambda question: member.get(evidence(question)))
        pauses = ([pause_milliseconds(member, evidence(question)) for _ in range(ROUNDS)] for question in questions)
        print(*(f"{statistics.median(each):9.2f}" for each in pauses), "  the longest pause meanwhile")
        compare("one more report, until final", lambda question: member.tell_lines([report(question)], ack="final"))
        member.kill()
        member.start()
        cluster.wait_until(lambda: cluster.answers(member), "it answers")
        member.tell_lines([report(questions[1])], ack="final")
        read_once(member, questions[0], "the first time after a restart")
        for other in cluster.members[2:]:
            other.kill()
        member.tell_lines([report(question) for question in questions])
        compare("the local belief, with a report pending", lambda question: member.show(question, "local"))


main(int(sys.argv[1]) if len(sys.argv) > 1 else 1000000)
