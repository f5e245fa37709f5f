"""Deltas from real members. A copy that takes them must also verify as the whole list, by `credimus verify`."""

import json
import os
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import roster
from cluster import Cluster, Member, Refused, dice

sys.path.insert(0, str(Path(__file__).parents[1] / "oracle"))
import verifier

DELTA = b"credimus/delta/1\n"


class Copy:
    """A follower, on the verifier that was written from docs/clients/formats.md."""

    def __init__(self, cluster: Cluster, token: str | bool = True, topic: str = "threats") -> None:
        self.cluster, self.token, self.route = cluster, token, f"/v1/topics/{topic}/certificate"
        self.roster = verifier.trust(Path(cluster.genesis).read_text(encoding="utf-8"))
        self.list: verifier.Claim | None = None
        self.height = 0

    def fetch(self, member: Member, query: str = "") -> bytes:
        file: bytes = member.request("GET", f"{self.route}?since={self.height}{query}", token=self.token)
        return file

    def take(self, file: bytes) -> list[bytes]:
        """Returns the lines that it applied."""
        head, note = file.split(b"\n\n", 1)
        lines = head.split(b"\n")
        if file.startswith(DELTA):
            self.list, lines = verifier.apply(file, self.roster, self.list), lines[2:]
        else:
            self.list = verifier.verify(file, self.roster)
        changes = [line for line in lines if line.startswith((b"entry ", b"gone "))]
        whole = [line for line in lines if not line.startswith((b"entry ", b"gone "))]
        whole += [f"entry {entry.text}".encode() for entry in self.list.entries.values()]
        height = json.loads(verify(self.cluster, b"\n".join(whole) + b"\n\n" + note, "--json"))["height"]
        assert self.list.height == height >= self.height
        self.height = height
        return changes

    def update(self, member: Member) -> list[bytes]:
        file = self.fetch(member)
        assert file.startswith(DELTA), file[:40]
        return self.take(file)


def verify(cluster: Cluster, file: bytes, *options: str, expect: int = 0) -> str:
    with tempfile.NamedTemporaryFile(buffering=0) as saved:
        saved.write(file)
        said: str = cluster.run("verify", saved.name, "--genesis", cluster.genesis, *options, expect=expect)
        return said


def tell(members: list[Member], subjects: list[str], llr: int = 3, ack: str = "final") -> None:
    for member in members:
        member.tell_lines([{"topic": "threats", "subject": s, "observation": "o", "llr": llr} for s in subjects], ack)


def retract(members: list[Member], subject: str) -> None:
    for member in members:
        member.post("/v1/retract?ack=final", {"topic": "threats", "subject": subject, "observation": "o"})


def refusal(copy: Copy, member: Member, query: str = "") -> Refused:
    try:
        copy.fetch(member, query)
    except Refused as refused:
        return refused
    raise AssertionError(query)


def metric(member: Member, name: str) -> int:
    return sum(int(line.split()[-1]) for line in member.get("/metrics").decode().splitlines() if line.startswith(name))


def list_token(cluster: Cluster, name: str) -> str:
    path = Path(cluster.directory, name)
    cluster.run("token", "add", cluster.members[0].directory, name, "--role", "list", "-o", str(path))
    return path.read_text().strip()


def a_delta_has_what_changed_and_is_no_certificate(cluster: Cluster) -> None:
    members, copy = cluster.members, Copy(cluster, list_token(cluster, "firewall"))
    tell(members[:3], ["a.example", "b.example", "c.example"])
    cluster.settle()
    copy.take(copy.fetch(members[0]))
    assert copy.update(members[0]) == []
    retract(members[:3], "a.example")
    tell(members[3:], ["b.example"])  # no verdict changes, but the entry does
    cluster.settle()
    file = copy.fetch(members[0])
    assert len(file) < 4000 and "delta" in verify(cluster, file, expect=1)
    assert sorted(line.split(b"\t")[0] for line in copy.take(file)) == [b"entry b.example", b"gone a.example"]
    for query in ("&subject=a.example", "&wait=perhaps"):
        assert refusal(copy, members[0], query).code == 422


def only_a_change_wakes_waiting_followers(cluster: Cluster) -> None:
    member, copy = cluster.members[0], Copy(cluster)
    copy.take(copy.fetch(member))
    tell(cluster.members[:2], ["awaited.example"])
    cluster.settle()
    copy.update(member)
    with ThreadPoolExecutor(100) as pool:
        waiting = [pool.submit(copy.fetch, member, "&wait=true") for _ in range(100)]
        cluster.wait_until(lambda: metric(member, "credimus_http_waiting_requests") == 100, "they wait")
        tell(cluster.members[1:2], ["unlisted.example"])
        cluster.settle()
        assert metric(member, "credimus_http_waiting_requests") == 100, "a height without news woke them"
        tell(cluster.members[2:], ["awaited.example"])
        files = [future.result() for future in waiting]
    assert all(file.startswith(DELTA) and b"\nentry awaited.example\t" in file for file in files)
    copy.take(files[0])


def any_member_brings_any_copy_up_to_date(cluster: Cluster, rounds: int) -> None:
    """The list changes meanwhile, so execution is often ahead of the certificates."""
    seeded, copies = dice(), [Copy(cluster) for _ in range(3)]
    subjects = [f"198.51.100.{n}" for n in range(6)] + ["198.51.100.0/24", "x.example", "http://x.example/a"]
    for copy in copies:
        copy.take(copy.fetch(cluster.members[0]))
    for _ in range(rounds):
        llr = seeded.choice((-3, 3, 3))
        try:
            tell(seeded.sample(cluster.members, 3), seeded.sample(subjects, 3), llr=llr, ack="local")
        except Refused as refused:
            assert "not committed yet" in refused.body, refused
        seeded.choice(copies).update(seeded.choice(cluster.members))
    cluster.settle()
    for copy in copies:
        copy.update(cluster.members[1])
    assert copies[0].list.entries == copies[1].list.entries == copies[2].list.entries


def a_restarted_member_still_has_deltas(cluster: Cluster) -> None:
    member, copy = cluster.members[3], Copy(cluster)
    copy.take(copy.fetch(member))
    tell(cluster.members[:3], ["restart.example"])
    cluster.settle()
    member.kill()
    member.start()
    cluster.wait_until(lambda: cluster.answers(member), "it is back")
    cluster.settle()
    assert len(copy.update(member)) == 1


def new_terms_wake_a_follower(cluster: Cluster) -> None:
    member, copy = cluster.members[0], Copy(cluster)
    copy.take(copy.fetch(member))
    with ThreadPoolExecutor(1) as pool:
        waiting = pool.submit(copy.fetch, member, "&wait=true")
        cluster.wait_until(lambda: metric(member, "credimus_http_waiting_requests") == 1, "it waits")
        for proposer in cluster.members[:3]:
            cluster.run("topic", "propose", proposer.directory, "threats", "--lifetime", "100d")
        cluster.settle()
        cluster.wait_until(waiting.done, "it is woken", seconds=10)
        copy.take(waiting.result())


def handovers_are_sent_only_to_who_lacks_them(cluster: Cluster) -> None:
    member, copy = cluster.members[0], Copy(cluster, list_token(cluster, "pinned"))
    copy.take(copy.fetch(member))
    roster.rotate(cluster, cluster.members[3], cluster.members[:3], 0)
    tell(cluster.members[:3], ["epoch.example"])
    cluster.settle()
    short = copy.fetch(member, "&first_epoch=1")
    assert b"\nfirst-epoch 1\n" in short and b"\nhandover " not in short
    assert len(copy.update(member)) == 1


def a_follower_that_is_ahead_is_told_so(cluster: Cluster) -> None:
    copy = Copy(cluster)
    copy.height = 10**9
    refused = refusal(copy, cluster.members[0], "&wait=true")
    assert refused.code == 409 and "TOO_EARLY" in refused.body and "refounding" in refused.body, refused


def a_follower_from_before_the_topic_gets_the_whole_list(cluster: Cluster) -> None:
    for proposer in cluster.members[:3]:
        cluster.run("topic", "propose", proposer.directory, "young")
    cluster.settle()
    copy = Copy(cluster, topic="young")
    file = copy.fetch(cluster.members[0], "&wait=true")
    assert file.startswith(b"credimus/certificate/")
    copy.take(file)
    assert copy.update(cluster.members[0]) == []


def a_wait_without_a_change_ends_with_a_fresh_empty_delta(cluster: Cluster) -> None:
    member, copy = cluster.members[0], Copy(cluster)
    copy.take(copy.fetch(member))
    before = copy.height
    tell(cluster.members[:1], ["no-news.example"])
    assert copy.take(copy.fetch(member, "&wait=true")) == [] and copy.height > before


IS_LONG = bool(os.environ.get("CREDIMUS_LONG"))
ROUNDS = 1000 if IS_LONG else 30

with Cluster(4, rules=6) as group, ThreadPoolExecutor(1) as aside:
    a_delta_has_what_changed_and_is_no_certificate(group)
    only_a_change_wakes_waiting_followers(group)
    new_terms_wake_a_follower(group)
    ahead = aside.submit(a_follower_that_is_ahead_is_told_so, group)
    any_member_brings_any_copy_up_to_date(group, ROUNDS)
    a_follower_from_before_the_topic_gets_the_whole_list(group)
    a_restarted_member_still_has_deltas(group)
    handovers_are_sent_only_to_who_lacks_them(group)
    ahead.result()
    if IS_LONG:
        a_wait_without_a_change_ends_with_a_fresh_empty_delta(group)

with Cluster(4, rules=5) as group:
    a_delta_has_what_changed_and_is_no_certificate(group)
    any_member_brings_any_copy_up_to_date(group, ROUNDS)
