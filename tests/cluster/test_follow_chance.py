"""After any changes, restarts, lost answers and switches of sources, a follower has the list of a fresh certificate.

usage: test_follow_chance.py [SEED]      (CREDIMUS_LONG: many more rounds)
"""

import json
import os
import random
import signal
import time

import roster
from cluster import Cluster, Member, dice
from following import TOPIC, Follower, Handler, Server, certificate, entries, height, relay, source, tell, verified

ROUNDS = 600 if os.environ.get("CREDIMUS_LONG") else 30
SUBJECTS = [
    *(f"8.8.4.{n}" for n in range(6)),
    "8.8.4.0/24",
    "8.8.0.0/20",
    "2a00:1450::1",
    "x.example",
    "a.x.example",
    "*.x.example",
    "http://x.example/a",
    "10.0.0.1",
]


def lossy(member: Member, chance: random.Random) -> Server:
    """Loses, cuts, damages and repeats answers."""
    earlier = [b""]

    def answer(request: Handler) -> None:
        body, status = relay(member, request)
        earlier.append(body)
        fault = chance.randrange(8)
        if fault == 0:
            body = chance.choice(earlier)
        if fault == 1 and entries(body):
            body = body.replace(chance.choice(entries(body)) + b"\n", b"")
        if fault != 2:
            request.send_file(body, status, missing=40 * (fault == 3))

    return Server(answer=answer)


class Play:
    def __init__(self, cluster: Cluster, mirror: Follower, follower: Follower, sources: list[str]) -> None:
        self.cluster, self.mirror, self.follower, self.sources = cluster, mirror, follower, sources
        self.epoch, self.has_covers, self.seen = 0, True, 0

    def restart(self, who: Follower) -> None:
        if who is self.follower and who.process is not None:
            self.seen = who.metric("height")
        who.stop(seeded.choice((signal.SIGKILL, signal.SIGKILL, signal.SIGTERM)))
        if who is self.mirror:
            who.start(*seeded.sample(self.sources[1:], 2), "--publish", str(who.www))
            return
        who.start(*seeded.sample(self.sources, seeded.choice((1, 1, 2, 3))), "-o", str(who.output))
        assert who.metric("height") >= self.seen, "it went back"

    def report(self) -> None:
        tell(seeded.sample(self.cluster.members, 3), seeded.sample(SUBJECTS, 3), seeded.choice((-3, 3, 3)), "committed")

    def change_members(self) -> None:
        roster.rotate(self.cluster, self.cluster.members[self.epoch % 4], self.cluster.members, self.epoch)
        self.epoch += 1

    def change_terms(self) -> None:
        self.has_covers = not self.has_covers
        for member in self.cluster.members[:3]:
            self.cluster.run(
                "topic", "propose", member.directory, "threats", "--covers" if self.has_covers else "--exact"
            )

    def compare(self) -> None:
        """The file, and the mirror's certificate."""
        self.cluster.settle()
        fresh = certificate(self.cluster.members[0])
        text, published = verified(self.cluster, fresh), self.mirror.www / TOPIC / "certificate"
        self.cluster.wait_until(
            lambda: self.follower.output.read_text() == text, "the follower has the list"
        )
        self.cluster.wait_until(
            lambda: entries(published.read_bytes()) == entries(fresh), "the mirror has it"
        )
        assert json.loads(verified(self.cluster, published.read_bytes(), "--json"))["height"] <= height(
            self.cluster.members[0]
        )

    def compare_state(self) -> None:
        """Every entry, from the disk alone."""
        self.cluster.settle()
        self.follower.stop(signal.SIGKILL)
        self.follower.once(source(self.cluster.members[0]))
        with Server(answer=lambda request: request.send_file(b"", 503)) as down:
            self.follower.once(down.url, "--publish", str(self.follower.www), expect=1)
        stored = (self.follower.www / TOPIC / "certificate").read_bytes()
        assert entries(stored) == entries(certificate(self.cluster.members[0]))
        assert (
            stored.count(b"\nhandover ") == self.epoch
            and verified(self.cluster, stored) == self.follower.output.read_text()
        )

    def run(self) -> None:
        self.restart(self.mirror)
        self.restart(self.follower)
        rare = [self.change_members, self.change_terms, self.change_terms, self.compare]
        steps = rare * (ROUNDS // 30) + [
            lambda: self.restart(self.follower),
            lambda: self.restart(self.mirror),
            lambda: time.sleep(0.1),
        ] * (ROUNDS // 3)
        for step in seeded.sample(steps, len(steps)):
            self.report()
            step()
        self.compare()
        self.compare_state()
        assert (self.follower.state / "changes").stat().st_size <= 65536
        assert len(list((self.mirror.www / TOPIC / "deltas").iterdir())) <= 256


seeded = dice()
with (
    Cluster(4, rules=6) as group,
    Follower(group, "mirror") as publisher,
    Follower(group, "follower") as firewall,
    Server(publisher.www) as web,
    lossy(group.members[2], random.Random(seeded.random())) as bad_link,
):
    Play(group, publisher, firewall, [web.url, bad_link.url, source(group.members[0]), source(group.members[3])]).run()
    assert "refused" not in "".join(line for line in firewall.log().splitlines() if bad_link.url not in line), (
        "an honest source"
    )
