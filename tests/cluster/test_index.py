"""A member's lists equal a plain scan of every question ever asked, whatever has happened to its index or its ledger.

usage: test_index.py [SEED]
"""

import pathlib
import signal
import urllib.parse
from collections.abc import Callable
from typing import Any

from cluster import Cluster, Member, Refused, dice
from growth import INTERVAL, prunes, until_height
from roster import log_of, wait_for_log

Belief = dict[str, Any]
WORDS = ["Red", "green", "blue", "dark red", "Öl"]
KEYS: dict[str, Callable[[Belief], Any]] = {
    "newest": lambda belief: 0,
    "changed": lambda belief: -belief["height"],
    "surest": lambda belief: min(belief["log_odds_quanta"]),
    "unsurest": lambda belief: -min(belief["log_odds_quanta"]),
    "margin": lambda belief: -belief["flip_margin"],
    "title": lambda belief: belief["title"].casefold(),
}


class Story:
    """Random work, and the ids that came of it, oldest first."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster, self.random, self.ids = cluster, dice(), []
        self.subjects: dict[str, list[Member]] = {}
        self.asked: dict[str, Member] = {}
        self.evidence: dict[str, list[int]] = {}  # the members of each report and retraction

    def ask(self, member: Member) -> None:
        title = f"{self.random.choice(WORDS)} {len(self.ids)}"
        ask = {"title": title, "hypotheses": ["yes", "no"], "mode": "pool", "decide_at": 2}
        self.ids.append(member.post("/v1/questions?ack=committed", ask)["question"])
        self.asked[self.ids[-1]] = member
        self.evidence[self.ids[-1]] = []

    def end(self, members: list[Member]) -> None:
        question = self.random.choice([each for each, asker in self.asked.items() if asker in members])
        asker = self.asked.pop(question)
        if self.random.random() < 0.3:
            asker.post("/v1/close?ack=committed", {"question": question})
            return
        llr = self.random.choice([-2, -1.5, 1.5, 2])
        for member in members[:3]:
            member.post("/v1/evidence?ack=committed", {"question": question, "observation": "seen", "llr": llr})
            self.evidence.get(question, []).append(member.number)

    def report(self, members: list[Member]) -> None:
        count = len(self.ids)
        subject = self.random.choice([f"red{count}.example", f"10.{count}.0.0/{self.random.randint(16, 24)}"])
        self.subjects[subject] = self.random.sample(members, self.random.randint(1, 3))
        for member in self.subjects[subject]:
            tell = {"topic": "threats", "subject": subject, "observation": "seen", "llr": 4}
            member.post("/v1/evidence?ack=committed", tell)
        self.ids.append(member.get(f"/v1/topics/threats/lookup?subject={subject}")["subjects"][0]["question"])
        self.evidence[self.ids[-1]] = [member.number for member in self.subjects[subject]]

    def forget(self, members: list[Member]) -> None:
        subject = self.random.choice(sorted(self.subjects))
        question = members[0].get(f"/v1/topics/threats/lookup?subject={subject}")["subjects"][0]["question"]
        for member in self.subjects.pop(subject):
            if member in members:
                report = {"topic": "threats", "subject": subject, "observation": "seen"}
                member.post("/v1/retract?ack=committed", report)
                self.evidence.get(question, []).append(member.number)

    def go_on(self, members: list[Member]) -> None:
        for _ in range(3):
            self.ask(self.random.choice(members))
            self.report(members)
        self.agree(members)
        self.end(members)
        self.forget(members)
        self.agree(members)

    def agree(self, members: list[Member]) -> None:
        def same() -> bool:
            seen = [member.status() for member in members]
            return len({status[key] for status in seen for key in ("height", "final_height")}) == 1

        self.cluster.wait_until(same, "the members are at one certified height")


def find(member: Member, question: str) -> Belief | None:
    try:
        return member.show(question)
    except Refused as refused:
        assert refused.code == 404, refused
        return None


def passes(member: Member, belief: Belief, query: dict[str, str]) -> bool:
    text = query.get("text", "").casefold()
    return (
        (text in belief["title"].casefold() or belief["question"].startswith(text))
        and query.get("outcome", belief["outcome"]) == belief["outcome"]
        and ("own" not in query or belief["asker"] == f"m{member.number}")
        and ("topics" not in query or belief["topic"] is None)
    )


def check_query(member: Member, scan: list[Belief], query: dict[str, str]) -> None:
    counted = [belief for belief in scan if passes(member, belief, query)]
    expected = [belief for belief in counted if query.get("status", belief["status"]) == belief["status"]]
    if "order" in query:
        expected = sorted(reversed(expected), key=KEYS[query["order"]])
    listed: list[Belief] = []
    path, cursor = "/v1/questions?" + urllib.parse.urlencode(query | {"limit": "7"}), ""
    while cursor is not None:
        page = member.get(f"{path}{cursor and '&cursor=' + cursor}")
        listed += page["questions"]
        cursor = page["next"]
        assert (page["total"], page["matched"]) == (len(scan), len(expected)), (query, page)
        assert page["counts"] == {name: sum(each["status"] == name for each in counted) for name in page["counts"]}
    assert listed == expected, (query, [each["title"] for each in listed], [each["title"] for each in expected])


def check_lookup(member: Member, scan: list[Belief]) -> None:
    lines = "\n".join(["unknown.example", *(belief["title"].replace(".example", "[.]Example") for belief in scan)])
    found: list[Belief] = []
    cursor = ""
    while cursor is not None:
        page = member.post(f"/v1/lookup?limit=5{cursor and '&cursor=' + cursor}", lines.encode(), kind="text/plain")
        found += page["questions"]
        cursor = page["next"]
    assert found == scan
    try:
        refusal = member.post("/v1/lookup?cursor=2.0.0", "köln.example".encode(), kind="text/plain")
    except Refused as error:
        refusal = str(error)
    assert "cursor: expected" in refusal, refusal


def check(story: Story, member: Member) -> None:
    scan = [belief for question in story.ids if (belief := find(member, question))]
    filters = {"status": ["open", "decided", "undecided"], "text": ["RED", "öl", story.ids[0][:2]]}
    filters |= {"outcome": ["yes", "malicious"], "own": ["true"], "topics": ["false"]}
    for order in [{}, *({"order": name} for name in KEYS)]:
        check_query(member, scan, order)
        for _ in range(3):
            names = story.random.sample(sorted(filters), story.random.randint(1, 2))
            check_query(member, scan, order | {name: story.random.choice(filters[name]) for name in names})
    check_lookup(member, scan)
    for belief in scan:
        if belief["question"] in story.evidence:
            evidence = member.get(f"/v1/questions/{belief['question']}/evidence")["evidence"]
            assert [each["member"] for each in evidence] == sorted(story.evidence[belief["question"]]), evidence
        if "/" in belief["title"] and belief["outcome"] == "malicious":
            found = member.get(f"/v1/topics/threats/lookup?subject={belief['title'].split('/')[0]}")["subjects"][0]
            assert [network["subject"] for network in found["networks"]] == [belief["title"]], found


def restart(story: Story, member: Member, how: int, harm: Callable[[], object], said: str | None) -> None:
    """The others go on while it is away. `said` is what its log then says about index.db."""
    story.go_on(story.cluster.members)
    member.kill(how)
    harm()
    story.go_on(story.cluster.members[:3])
    before = len(log_of(member))
    member.start()
    story.agree(story.cluster.members)
    story.cluster.wait_until(lambda: member.get("/readyz"), "the member takes part")
    check(story, member)
    warnings = [line for line in log_of(member)[before:].splitlines() if "rebuilding" in line]
    assert [f"index.db {said}" in line for line in warnings] == [True] * (said is not None), warnings


def check_harmed_files(story: Story, member: Member) -> None:
    file = pathlib.Path(member.directory, "index.db")

    def flip_every_page() -> None:
        data = bytearray(file.read_bytes())
        for page in range(4096, len(data), 4096):
            data[page + story.random.randrange(4096)] ^= 1 << story.random.randrange(8)
        file.write_bytes(data)

    def cut() -> None:
        file.write_bytes(file.read_bytes()[: story.random.randrange(file.stat().st_size)])

    def lose_ledger() -> None:
        for part in pathlib.Path(member.directory).glob("ledger.db*"):
            part.unlink()

    restart(story, member, signal.SIGTERM, lambda: None, None)
    restart(story, member, signal.SIGKILL, lambda: None, None)
    restart(story, member, signal.SIGKILL, file.unlink, "is missing")
    restart(story, member, signal.SIGTERM, cut, "is incomplete, as after a power cut")
    restart(story, member, signal.SIGTERM, lambda: file.write_bytes(b""), "is incomplete, as after a power cut")
    restart(story, member, signal.SIGTERM, flip_every_page, "is incomplete, as after a power cut")
    story.ids.append(member.ask(title="retried", hypotheses=["yes", "no"], mode="pool"))
    report = {"question": story.ids[-1], "observation": "old", "llr": 1}
    member.post("/v1/evidence?ack=committed", report)
    restart(story, member, signal.SIGTERM, lose_ledger, "is ahead of the ledger")
    story.cluster.wait_until(lambda: member.post("/v1/evidence", report)["duplicate"], "a retry is recognised")


def check_snapshot_and_pruning(story: Story, member: Member) -> None:
    others = story.cluster.members[:3]
    prunes(story.cluster, others[1:])
    others[0].configure(retain="1MB")
    others[0].process.send_signal(signal.SIGHUP)
    story.ids.append(others[0].ask(title="long", hypotheses=["yes", "no"], mode="pool", cap=1000, decide_at=10000))
    long = story.ids[-1]
    file, copy = (pathlib.Path(others[1].directory, name) for name in ("index.db", "between the snapshots"))

    def outlive_retention() -> None:
        until_height(story.cluster, others, long, INTERVAL + 10, "committed")
        story.agree(others)
        others[1].kill(signal.SIGTERM)
        copy.write_bytes(file.read_bytes())
        others[1].start()
        story.agree(others)
        until_height(story.cluster, others, long, 2 * INTERVAL + 10, "committed")
        for other in others:
            wait_for_log(other, "pruned the blocks below")
        story.evidence.clear()

    def first_height(other: Member) -> int:
        return other.get(f"/v1/questions/{long}/history")["points"][0]["height"]

    restart(story, member, signal.SIGTERM, outlive_retention, "is behind the ledger's snapshot")
    story.cluster.wait_until(lambda: first_height(others[0]) > INTERVAL, "retention reaches the history")
    assert first_height(others[1]) < INTERVAL, "retention by blocks has dropped history"
    check(story, others[0])
    restart(story, member, signal.SIGKILL, lambda: None, None)
    others[1].kill(signal.SIGTERM)
    copy.replace(file)
    others[1].start()
    story.agree(story.cluster.members)
    check(story, others[1])
    assert log_of(others[1]).count(f"started from the snapshot of height {INTERVAL}") == 2
    assert "rebuilding" not in log_of(others[1])


with Cluster(4) as group:
    group.damages = True
    tale = Story(group)
    check_harmed_files(tale, group.members[3])
    check_snapshot_and_pruning(tale, group.members[3])
