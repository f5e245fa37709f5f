"""Topics from the command line, in a group that begins on rules 4: votes, look-ups, and subjects as questions."""

import json
import os
import subprocess

import days
from cluster import Cluster, Member

LISTED = ["192.0.2.10", "198.51.100.0/24", "bank.example.login.test", "d41d8cd98f00b204e9800998ecf8427e"]


def standing(cluster: Cluster, subject: str) -> str:
    return cluster.run("lookup", cluster.members[0].directory, subject).split("\t")[1]


def tell(members: list[Member], subject: str, llr: str, topic: str = "threats") -> None:
    for member in members:
        member.cluster.run("tell", member.directory, subject, "--topic", topic, "--observation", "desk", "--llr", llr)
    members[0].cluster.settle()


def indicators(member: Member) -> set[str]:
    page = member.get("/taxii2/root/collections/verdicts/objects/?match[type]=indicator")
    return {found["name"] for found in page.get("objects", []) if not found.get("revoked")}


def earlier_imports_get_verdicts_on_rules_5(cluster: Cluster) -> None:
    first = cluster.members[0]
    for member in cluster.members[:3]:
        cluster.run("import", member.directory, "-", "--ask", text="\n".join(LISTED))
        cluster.settle()
    first.ask(title="Is 203.0.113.70 hostile?", hypotheses=["yes", "no"], mode="pool")
    before = [belief["question"] for belief in first.get("/v1/questions?status=open")["questions"]]
    assert "rules 5" in cluster.run("lookup", first.directory, LISTED[0], expect=1)
    for member in cluster.members[:3]:
        cluster.run("member", "propose", member.directory, "rules", "5")
    cluster.wait_until(lambda: all(m.get("/v1/topics")["topics"] for m in cluster.members), "there are topics")
    cluster.settle()
    assert days.verified(cluster, 3) == LISTED
    assert [belief["question"] for belief in first.get("/v1/questions")["questions"]] == before
    points = first.get(f"/v1/questions/{before[0]}/history")["points"]
    assert [point["status"] for point in points[-2:]] == ["open", "decided"]
    cluster.run("import", first.directory, "-", "--ask", "--ack", "final", text="\n".join(LISTED))
    assert first.show(before[0])["items"] == 3


def a_subject_matches_only_itself(cluster: Cluster) -> None:
    member = cluster.members[0].directory
    for part in ("192.0.2.1", "bank.example", "203.0.113.7"):
        assert "no question matches" in cluster.run("show", member, part, expect=1)
        cluster.run("tell", member, part, "--observation", "ours", "--llr", "-1", expect=1)
        assert standing(cluster, part) == "unknown"
    assert "hostile?" in cluster.run("show", member, "203.0.113.70")
    assert standing(cluster, "BANK.example[.]login.test.") == standing(cluster, LISTED[3].upper()) == "listed"
    assert cluster.run("lookup", member, "198.51.100.7").endswith("\twithin 198.51.100.0/24 (listed)\n")
    many = [f"192.0.{i >> 8}.{i & 255}" for i in range(20000)]
    lines = cluster.run("lookup", member, "-", "--json", text="\ufeff# today\r\n" + "\r\n".join(many)).splitlines()
    found = [json.loads(line) for line in lines]
    assert [entry["subject"] for entry in found] == many
    assert [entry["subject"] for entry in found if entry["standing"] != "unknown"] == [LISTED[0]]
    assert "line 2" in cluster.run("lookup", member, "-", text="a.example\n" + "x" * 9000, expect=1)


def a_url_to_look_up_is_not_taken_for_the_member(cluster: Cluster) -> None:
    url = f"http://{cluster.members[1].config['api']}"
    usual = {**os.environ, "CREDIMUS_MEMBER": cluster.members[0].directory}
    done = subprocess.run([cluster.binary, "lookup", url, "a.example"], env=usual, capture_output=True, check=False)
    assert done.returncode == 2, done


def an_objection_disputes_until_it_is_retracted(cluster: Cluster) -> None:
    last = cluster.members[3]
    tell([last], LISTED[0], "-2")
    assert standing(cluster, LISTED[0]) == "disputed" and days.verified(cluster, 0) == LISTED[1:]
    assert "topic" in cluster.run("close", cluster.members[0].directory, LISTED[0], expect=1)
    cluster.run("retract", last.directory, LISTED[0], "desk", "--topic", "threats")
    cluster.settle()
    assert standing(cluster, LISTED[0]) == "listed"


def a_quorum_adopts_a_topic(cluster: Cluster) -> None:
    first = cluster.members[0]
    assert "would work" in cluster.run("topic", "propose", first.directory, "spam", "--min-support", "5")
    assert "no topic spam" in cluster.run("topic", "vote", first.directory, "spam", "none")
    said = cluster.run("topic", "propose", first.directory, "spam", "--min-support", "1")
    assert "1 of the 3 votes" in said and "Adopted" not in said, said
    cluster.settle()
    (proposal,) = first.get("/v1/topics")["proposals"]
    told = [cluster.run("topic", "vote", it.directory, "spam", proposal["proposal"]) for it in cluster.members[1:]]
    assert [it.startswith("Adopted: ") for it in told[:2]] == [False, True], told
    cluster.settle()
    assert first.get("/v1/topics")["proposals"] == []
    tell(cluster.members[:2], "spam.example", "1.4", "spam")
    assert days.verified(cluster, 1, topic="spam") == ["spam.example"]
    assert standing(cluster, "spam.example") == "unknown"
    cluster.run("topic", "propose", first.directory, "Spam!", expect=2)
    assert "can't be ended" in cluster.run("topic", "end", first.directory, "threats", expect=1)


def subscribers_learn_of_subjects_that_have_left(cluster: Cluster) -> None:
    running, restarted = cluster.members[2:]
    assert indicators(running) == indicators(restarted) == {*LISTED, "spam.example"}
    for member in cluster.members[:3]:
        cluster.run("topic", "end", member.directory, "spam")
    cluster.settle()
    restarted.kill()
    restarted.start()
    cluster.settle()
    for member in (running, restarted):
        assert indicators(member) == set(LISTED)
        assert member.get("/v1/questions")["total"] == len(LISTED) + 1


with Cluster(4, rules=4) as group:
    earlier_imports_get_verdicts_on_rules_5(group)
    a_subject_matches_only_itself(group)
    a_url_to_look_up_is_not_taken_for_the_member(group)
    an_objection_disputes_until_it_is_retracted(group)
    a_quorum_adopts_a_topic(group)
    subscribers_learn_of_subjects_that_have_left(group)
