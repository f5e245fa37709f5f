"""A jury moves to rules 10 with cases open, and then takes --deadline and --early. Its reader misses no case."""

import json
import os
from typing import Any

import roster
from cluster import ENGINE, Cluster, Member
from test_growth import add


def cast(member: Member, subjects: list[str], odds: int = 90) -> dict[str, Any]:
    ballots = [{"topic": "t", "subject": subject, "vote": "pass", "odds": odds} for subject in subjects]
    return member.post("/v1/evidence?atomic=false&ack=final", ballots)


def propose(cluster: Cluster, *options: str) -> None:
    for member in cluster.members[:3]:
        cluster.run("topic", "propose", member.directory, "t", *options)
    cluster.settle()


def refusal(cluster: Cluster, topic: str, *options: str, status: int = 1) -> str:
    return cluster.run("topic", "propose", cluster.members[0].directory, topic, *options, expect=status)


def last_juror(cluster: Cluster) -> dict[str, Any]:
    return cluster.members[0].get("/v1/juries")["juries"][0]["members"][3]


class Reader:
    """It follows the verified tables, each from where the last one ended."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster, self.count = cluster, 0

    def expects(self, *waivers: str, **statuses: str) -> None:
        member, end = self.cluster.members[0], self.count + len(statuses)
        file, genesis = (os.path.join(member.directory, name) for name in ("table.cert", "genesis.json"))
        self.cluster.settle()
        self.cluster.wait_until(lambda: member.get("/v1/topics/t/cases")["sealed"] >= end, "the cases are sealed")
        after = ("--topic", "t", "--after", str(self.count))
        self.cluster.run("certificate", member.directory, *after, "-o", file)
        demands = (*after, "--one-in", "20", *waivers)
        table = self.cluster.run("verify", file, "--genesis", genesis, *demands, "--format", "csv")
        assert dict(line.split(",")[:2] for line in table.splitlines()[1:]) == statuses, table
        self.count = end


def open_cases_come_through_the_move(cluster: Cluster, reader: Reader) -> None:
    for member in cluster.members:
        cast(member, ["four", "three", "two", "one"][: 4 - member.number])
    reader.expects(four="decided")
    assert "needs rules 10" in refusal(cluster, "t", "--early")
    for member in cluster.members[:3]:
        cluster.run("member", "propose", member.directory, "rules", "10")
    cluster.wait_until(lambda: all(member.status()["rules"] == 10 for member in cluster.members), "the move")
    reader.expects("--allow-partial")  # the count begins with the move, so it covers no table that ends before
    cast(cluster.members[3], ["three"])
    reader.expects(three="decided")


def a_deadline_ends_what_has_begun(cluster: Cluster, reader: Reader) -> None:
    propose(cluster, "--deadline", "1s")
    reader.expects(two="undecided")
    propose(cluster, "--deadline", "none")
    answer = cast(cluster.members[3], ["two", "another"])
    assert (answer["late"], answer["accepted"]) == (1, 1), json.dumps(answer)


def an_early_jury_waits_only_where_it_matters(cluster: Cluster, reader: Reader) -> None:
    propose(cluster, "--early")
    for member in cluster.members[:3]:
        cast(member, ["hard"], 3 if member.number == 0 else 90)
        cast(member, ["hopeless"], 3)
        cast(member, ["easy"])
    reader.expects(easy="decided", hopeless="undecided")
    before = last_juror(cluster)
    assert cast(cluster.members[3], ["easy", "hard", "hopeless"])["accepted"] == 3
    reader.expects(hard="decided")
    assert last_juror(cluster) == before | {"answered": before["answered"] + 3, "warning": None}


def a_member_is_silent_until_it_votes_however_late(cluster: Cluster, reader: Reader) -> None:
    day = [f"day{i}" for i in range(100)]
    propose(cluster, "--window", "0.2s")
    for member in cluster.members[:3]:
        cast(member, day)
    reader.expects(**dict.fromkeys(day, "decided"))
    cluster.wait_until(lambda: last_juror(cluster)["warning"] == "silent", "the window ends")
    cluster.settle()
    for _ in range(2):
        answer = cast(cluster.members[3], day)
        assert (answer["late"], answer["accepted"]) == (len(day), 0), json.dumps(answer)
        cluster.wait_until(lambda: last_juror(cluster)["warning"] is None, "its note arrives")


def the_terms_are_shown_and_taken_back(cluster: Cluster) -> None:
    propose(cluster, "--deadline", "2h")
    assert "deadline 2 hours, early" in cluster.run("topic", "list", cluster.members[0].directory)
    propose(cluster, "--no-early")
    topic = cluster.members[0].get("/v1/topics/t")
    assert (topic["early"], topic["terms"]["deadline"]) == (False, 7200), topic
    assert "give one_in too" in refusal(cluster, "plain", "--kind", "jury", "--early")
    assert "a list has no such term" in refusal(cluster, "threats", "--deadline", "1h")
    assert "takes a time" in refusal(cluster, "t", "--deadline", "soon", status=2)
    assert "either" in refusal(cluster, "t", "--early", "--no-early", status=2)


def a_newcomer_does_not_take_its_predecessors_ballots_for_its_own(cluster: Cluster) -> None:
    add(cluster)
    for member in reversed(cluster.members):
        cast(member, ["five"])
    roster.propose(cluster, cluster.members[:4], cluster.members[0].status()["epoch"], change="remove", member="m4")
    leaver = cluster.members.pop()
    leaver.kill()
    os.rename(leaver.directory, f"{leaver.directory}.left")
    os.remove(f"{leaver.directory}.json")
    newcomer = add(cluster)
    cluster.settle()
    answer = cast(newcomer, ["five"])
    assert (newcomer.status()["member"], answer.get("late"), answer["duplicates"]) == (4, 1, 0), json.dumps(answer)


with Cluster(4, rules=9) as group:
    propose(group, "--kind", "jury", "--one-in", "20")
    service = Reader(group)
    open_cases_come_through_the_move(group, service)
    a_deadline_ends_what_has_begun(group, service)
    an_early_jury_waits_only_where_it_matters(group, service)
    a_member_is_silent_until_it_votes_however_late(group, service)
    the_terms_are_shown_and_taken_back(group)
    if ENGINE == "native":  # `add` starts no node of CometBFT
        a_newcomer_does_not_take_its_predecessors_ballots_for_its_own(group)
