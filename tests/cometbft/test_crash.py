"""SIGKILL for members, nodes and both, in any order and also while they recover, under load: nothing that was
acknowledged is lost, every height has one root, and the replay after a restart changes nothing.

usage: test_crash.py [ROUNDS [SEED]]
"""
import http.client
import os
import random
import signal
import sys
import threading
import time

from cluster import Cluster, Member, Refused, dice
from group import check_ledgers, one_root, open_question, weights

ROUNDS = int(sys.argv[1]) if len(sys.argv) > 1 else 50
ITEMS_A_REQUEST = 10


class Teller(threading.Thread):
    """Repeats each request until it is acknowledged, and never after that; so the final count must be exact."""

    def __init__(self, member: Member, question: str) -> None:
        super().__init__(daemon=True)
        self.member, self.question = member, question
        self.acknowledged, self.ending = 0, False
        self.roots: set[tuple[int, str]] = set()
        self.start()

    def attempt(self) -> bool:
        names = (f"m{self.member.number} {self.acknowledged + i}" for i in range(ITEMS_A_REQUEST))
        try:
            status = self.member.status()
            self.roots.add((status["height"], status["root"]))
            self.member.tell_lines({"question": self.question, "observation": name, "llr": "0.001"} for name in names)
        except (OSError, Refused, http.client.HTTPException):
            return False
        self.acknowledged += ITEMS_A_REQUEST
        return True

    def run(self) -> None:
        while not (self.attempt() and self.ending):
            time.sleep(0.1)


def strike(cluster: Cluster, chance: random.Random) -> list[str]:
    halves = [(member, half) for member in cluster.members for half in ("member", "node")]
    victims = chance.sample(halves, chance.choice([1, 1, 2, 2, 3, 5, len(halves)]))
    for member, half in victims:
        time.sleep(chance.choice([0, chance.random() / 4]))
        assert member.process is None or member.process.poll() is None, f"m{member.number} has ended by itself"
        if half == "member":
            member.kill(with_node=False)
        else:
            member.node.crash()
    for member, half in chance.sample(victims, len(victims)):
        if half == "member":
            time.sleep(chance.random() / 4)
            member.start()
    return [f"{half} {member.number}" for member, half in victims]


def all_go_on(cluster: Cluster) -> None:
    cluster.wait_until(lambda: all(cluster.answers(m) for m in cluster.members), "all answer")
    goal = max(m.status()["height"] for m in cluster.members) + 2
    cluster.wait_until(lambda: all(m.status()["final_height"] > goal for m in cluster.members), "all go on")


def hung_node_is_replaced(cluster: Cluster) -> None:
    """CometBFT sometimes fails to exit after losing its member; SIGSTOP makes that certain."""
    member = cluster.members[0]
    all_go_on(cluster)
    os.kill(member.node.pids()[0], signal.SIGSTOP)
    member.kill(with_node=False)
    member.start()
    all_go_on(cluster)


def main() -> None:
    chance = dice(2)
    with Cluster(4, engine="cometbft") as cluster:
        question = open_question(cluster)
        tellers = [Teller(member, question) for member in cluster.members]
        hung_node_is_replaced(cluster)
        for turn in range(ROUNDS):
            time.sleep(chance.random())
            print(f"round {turn + 1}: {', '.join(strike(cluster, chance))}", flush=True)
            if chance.random() < 2 / 3:
                all_go_on(cluster)
        all_go_on(cluster)
        for teller in tellers:
            teller.ending = True
        cluster.wait_until(lambda: not any(t.is_alive() for t in tellers), "the last requests are acknowledged")
        one_root(cluster)
        acknowledged = sum(teller.acknowledged for teller in tellers)
        seen = set().union(*(teller.roots for teller in tellers))
        assert len(dict(seen)) == len(seen), "two roots at one height"
        check_ledgers(cluster)
        before = cluster.run("log", cluster.members[0].directory)
        assert all(root[:16] in before for height, root in seen if height > 0), "a root that was shown is gone"
        for member in cluster.members:
            member.start()
        one_root(cluster)
        for member in cluster.members:
            assert member.show(question)["items"] == acknowledged, (member.show(question)["items"], acknowledged)
            assert all(weights(member).values()), "a crash made somebody sign twice"
        check_ledgers(cluster)
        for member in cluster.members:  # Blocks may follow: members log whom they missed during the restart.
            assert cluster.run("log", member.directory).startswith(before), "the replay changed the log"
        print(f"{acknowledged} acknowledged items, all there; one root at each of {len(seen)} heights seen")


main()
