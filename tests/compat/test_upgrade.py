"""A group of the last release is upgraded one member at a time, under load: old and new members stand together,
nobody is convicted or cut off, every lane moves, one member takes the way back, and the group goes on by the newest
rules once all are new. Nothing that was acknowledged is lost.

CREDIMUS_OLD names the released program (docs/develop/TESTING.md says how to make it); without it there is nothing to
test. With the argument `refused`, it is an older one, whose running group must be refused, and start once it is
stopped."""

import http.client
import os
import shutil
import signal
import subprocess
import sys
import threading
import time
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "cluster"))
import skips
from cluster import Cluster, Member, Refused
from roster import in_epoch, log_of, settled

OLD, NEW = os.environ.get("CREDIMUS_OLD", ""), os.environ.get("CREDIMUS", "build/credimus")


class Mixed(Cluster):
    def __init__(self, members: int) -> None:
        self.new = set()
        super().__init__(members, binary=OLD)
        self.binary = NEW

    def command(self, member: Member, *options: str) -> list[str]:
        return [NEW if member.number in self.new else OLD, "start", member.directory, *options]


class Load(threading.Thread):
    """Tells one observation after the other, and waits until each is ordered."""

    def __init__(self, member: Member, question: str) -> None:
        super().__init__(daemon=True)
        self.member, self.question, self.ordered, self.has_ended = member, question, 0, False

    def run(self) -> None:
        while not self.has_ended:
            observation = {
                "question": self.question,
                "observation": f"m{self.member.number} {self.ordered}",
                "llr": "0.001",
            }
            try:
                self.member.post("/v1/evidence?ack=committed", observation)
                self.ordered += 1
            except (OSError, Refused, ValueError, http.client.HTTPException):
                time.sleep(0.05)  # it is being replaced


def lanes_move(loads: list[Load], members: list[Member]) -> None:
    before = [load.ordered for load in loads]
    Cluster.wait_until(
        lambda: all(
            load.ordered > count + 5 for load, count in zip(loads, before, strict=False) if load.member in members
        ),
        "every lane moves",
    )


def replace(cluster: Mixed, member: Member, loads: list[Load], number: int) -> None:
    """Every second one is killed; the others stop in good order."""
    member.kill(signal.SIGKILL if number % 2 else signal.SIGTERM)
    lanes_move(loads, [other for other in cluster.members if other is not member])
    cluster.new.add(member.number)
    if member.node is not None:
        member.node.command[0] = NEW
    member.start()
    lanes_move(loads, cluster.members)
    for other in cluster.members:
        status = other.status()
        assert status["misbehaviour"] == [] and status["counters"]["frames_refused"] == 0, status
    cluster.wait_until(
        lambda: all(peer["link"] for other in cluster.members for peer in other.status()["peers"]), "all are linked"
    )
    for other in cluster.members:
        for peer in other.status()["peers"]:
            assert peer["address"] and peer["version"], peer


def goes_back(cluster: Mixed, member: Member) -> None:
    """The last release restores a backup with a snapshot and a large batch, and checks it."""
    question = member.ask(title="Large?", hypotheses=["a", "b"], mode="pool", cap=1000, decide_at=10000)
    member.tell_lines(({"question": question, "observation": f"{i:0100}", "llr": "0"} for i in range(3000)), "final")
    height = member.status()["height"]
    cluster.wait_until(lambda: member.status()["snapshot_height"] > height, "there is a snapshot", 600)
    backup, copy = Path(cluster.directory, "backup"), Path(cluster.directory, "copy")
    cluster.run("backup", member.directory, backup)
    copy.mkdir(0o700)
    for name in ("config.json", "genesis.json", "key", "token"):
        shutil.copy(Path(member.directory, name), copy)
    subprocess.run([OLD, "restore", backup, copy], check=True)
    subprocess.run([OLD, "log", "--check", copy], check=True)


def an_older_group_stops_first() -> None:
    with Mixed(4) as cluster:
        first = cluster.members[0]
        question = first.ask(title="Is it old?", hypotheses=["a", "b"], mode="pool")
        cluster.wait_until(lambda: all(m.show(question) for m in cluster.members), "every member knows the question")
        first.kill(signal.SIGTERM)
        cluster.new.add(first.number)
        first.start()
        cluster.wait_until(lambda: all(peer["trouble"] == "older" for peer in first.status()["peers"]), "refusals")
        assert "is refused: upgrade it" in cluster.run("status", first.directory) and "(upgrade it)" in log_of(first)
        for member in cluster.members[1:]:
            member.kill(signal.SIGTERM)
            cluster.new.add(member.number)
        for member in cluster.members[1:]:
            member.start()
        first.post("/v1/evidence?ack=final", {"question": question, "observation": "o", "llr": "1"})


def main() -> None:
    if not os.access(OLD, os.X_OK):
        skips.skip("CREDIMUS_OLD is not set")
    if sys.argv[1:] == ["refused"]:
        an_older_group_stops_first()
        return
    with Mixed(4) as cluster:
        question = cluster.members[0].ask(
            title="Who is new?", hypotheses=["a", "b"], mode="pool", cap=1000, decide_at=10000
        )
        cluster.wait_until(lambda: all(m.show(question) for m in cluster.members), "every member knows the question")
        loads = [Load(member, question) for member in cluster.members]
        for load in loads:
            load.start()
        for number, member in enumerate(reversed(cluster.members)):
            replace(cluster, member, loads, number)
        if cluster.members[1].node is None:  # on CometBFT the wait for a snapshot takes many minutes
            goes_back(cluster, cluster.members[1])
        newest = str(cluster.members[0].status()["rules_known"])
        assert cluster.members[0].status()["rules"] < int(newest)
        for member in cluster.members[:3]:
            cluster.run("member", "propose", member.directory, "rules", newest, "--ack", "local")
        in_epoch(cluster, cluster.members, 1)
        lanes_move(loads, cluster.members)
        assert {member.status()["rules"] for member in cluster.members} == {int(newest)}
        for load in loads:
            load.has_ended = True
            load.join()
        settled(cluster, cluster.members)
        for member in cluster.members:
            assert member.show(question)["items"] >= sum(load.ordered for load in loads), "an observation is lost"
        for member in cluster.members:
            assert "proof of misbehaviour" not in log_of(member), f"m{member.number} accuses somebody"
            member.kill(signal.SIGTERM)
            cluster.run("log", "--check", member.directory)
        print(f"four members upgraded under load, {sum(load.ordered for load in loads)} observations ordered meanwhile")


main()
