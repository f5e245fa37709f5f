"""Rounds of what happens in operation, under load: members are killed at random, backed up, and restored from old
backups, while clients tell and read. In the end every piece that was acknowledged is there, once, nothing is proven
against anybody, and all roots are equal.

usage: test_rounds.py [ROUNDS [SEED]]"""

import http.client
import os
import random
import sys
import threading
import time

from cluster import Cluster, Member, Refused, dice

GONE = (OSError, http.client.HTTPException)
ACKED = "available"  # a quorum holds it: what only a lost ledger had is no promise
SAFE = (ACKED, "committed", "final")


class Client:
    """Tells a member one piece after the other, each until it is acknowledged."""

    def __init__(self, member: Member, question: str) -> None:
        self.member, self.question, self.told, self.stopping = member, question, 0, threading.Event()
        self.failure = None
        self.thread = threading.Thread(target=self.work, daemon=True)
        self.thread.start()

    def work(self) -> None:
        while not self.stopping.is_set():
            item = {"question": self.question, "observation": f"m{self.member.number} {self.told}", "llr": "0.001"}
            try:
                # Who gets that far too slowly is told how far it is, and asks again.
                self.told += self.member.post(f"/v1/evidence?ack={ACKED}", item)["ack"] in SAFE
            except Refused as refused:
                if refused.code not in (503, 504):
                    self.failure = refused
                    return
                time.sleep(0.05)
            except GONE:
                time.sleep(0.05)

    def stop(self) -> None:
        self.stopping.set()
        self.thread.join(60)
        assert not self.thread.is_alive(), "a client hangs"
        assert self.failure is None, self.failure


class Reader:
    """Asks for final answers all the time, two at once."""

    def __init__(self, members: list[Member], question: str) -> None:
        self.members, self.question, self.answers, self.stopping = members, question, 0, threading.Event()
        self.threads = [threading.Thread(target=self.work, args=(i,), daemon=True) for i in range(2)]
        for thread in self.threads:
            thread.start()

    def work(self, number: int) -> None:
        chance = random.Random(number)
        while not self.stopping.is_set():
            try:
                chance.choice(self.members).show(self.question, read="final")
                self.answers += 1
            except (Refused, *GONE):
                time.sleep(0.05)

    def stop(self) -> None:
        self.stopping.set()
        for thread in self.threads:
            thread.join(60)


def is_well(member: Member) -> bool:
    status = member.status()
    return not status["recovering"] and not status["lane_closed"] and status["votes_from_view"] <= status["view"]


def wait_until_all_are_well(cluster: Cluster) -> None:
    """Who was restored has everything since the backup to fetch and to execute, while the others go on."""
    cluster.wait_until(lambda: all(is_well(m) for m in cluster.members), "all remember what they signed", 900)


def restore(cluster: Cluster, member: Member, backup: str) -> None:
    member.kill()
    for name in os.listdir(member.directory):
        if name.startswith("ledger.db"):
            os.remove(os.path.join(member.directory, name))
    cluster.run("restore", backup, member.directory)


def play(cluster: Cluster, chance: random.Random, rounds: int, backups: dict[int, list[str]]) -> None:
    for number in range(rounds):
        victim = chance.choice(cluster.members)
        deed = chance.choice(["kill", "kill", "kill", "backup", "restore"])
        if deed == "backup":
            path = os.path.join(cluster.directory, f"backup{number}.db")
            cluster.run("backup", victim.directory, path)
            backups.setdefault(victim.number, []).append(path)
            continue
        if deed == "restore" and victim.number in backups:
            wait_until_all_are_well(cluster)
            restore(cluster, victim, chance.choice(backups[victim.number]))
        else:
            victim.kill()
        time.sleep(chance.random() / 2)
        victim.start()
        cluster.wait_until(lambda member=victim: cluster.answers(member), "who was down answers again")


def main() -> None:
    rounds = int(sys.argv[1]) if len(sys.argv) > 1 else 100 if "CREDIMUS_LONG" in os.environ else 12
    print(f"{rounds} rounds", flush=True)
    chance = dice(2)
    with Cluster(4) as cluster:
        question = cluster.members[0].ask(
            title="Is it raining?", hypotheses=["yes", "no"], mode="pool", cap=1000, decide_at=10000
        )
        cluster.wait_until(lambda: all(m.show(question) for m in cluster.members), "every member knows the question")
        clients = [Client(member, question) for member in cluster.members]
        reader = Reader(cluster.members, question)
        play(cluster, chance, rounds, {})
        wait_until_all_are_well(cluster)
        for client in clients:
            client.stop()
        reader.stop()
        told = sum(client.told for client in clients)
        cluster.wait_until(
            lambda: cluster.members[0].show(question)["items"] >= told, "all that was acknowledged is there"
        )
        root = cluster.settle()
        items = cluster.members[0].show(question)["items"]
        assert told <= items <= told + len(clients), (
            f"{items} pieces are there, and {told} were told"
        )  # the last ones may have had no answer
        for member in cluster.members:
            assert member.status()["misbehaviour"] == [], member.status()["misbehaviour"]
        print(
            f"{told} acknowledged pieces, all there once; {reader.answers} final answers meanwhile; "
            f"one root {root[:16]}"
        )


main()
