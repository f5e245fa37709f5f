"""SIGKILL while pages are packed, history is pruned, subjects are swept and the group moves to rules 5: nothing is
lost, and the roots are equal. Then what retention has dropped is named, and damaged pages come back.

The arguments are the seed and the number of rounds."""

import contextlib
import http.client
import json
import os
import pathlib
import random
import signal
import sqlite3
import sys
import threading

from cluster import Cluster, Member, Refused, dice
from roster import log_of, propose, wait_for_log

ROUNDS = int(sys.argv[2]) if len(sys.argv) > 2 else 5
RETAIN = [0, "1s", "5MB", 0]
REPLACED = "ledger.db.until-0"
POOL = {"hypotheses": ["yes", "no"], "mode": "pool", "cap": 1000, "decide_at": 10000}


def reports(topic: str, subjects: list[str], llr: str = "1.4") -> list[dict[str, str]]:
    return [{"topic": topic, "subject": subject, "observation": "list", "llr": llr} for subject in subjects]


class Flood(threading.Thread):
    """Reports on subjects that soon expire, new ones that stay, and corrections all over those."""

    def __init__(self, member: Member, kept: list[str], chance: random.Random) -> None:
        super().__init__(daemon=True)
        self.member, self.kept, self.chance = member, kept, random.Random(chance.random())
        self.start()

    def run(self) -> None:
        with contextlib.suppress(OSError, Refused, http.client.HTTPException):
            for _ in range(3):
                name = f"{self.chance.getrandbits(48):x}"
                fresh = [f"k{i}.{name}.example" for i in range(300)]
                items = reports("brief", [f"b{i}.{name}.example" for i in range(3000)]) + reports("threats", fresh)
                again = self.chance.sample(self.kept, min(len(self.kept), 1000))
                self.member.tell_lines(items + reports("threats", again, f"1.{self.chance.randrange(10**6)}"))
                self.kept += fresh


def restart(cluster: Cluster, member: Member) -> None:
    member.start()
    cluster.wait_until(lambda: cluster.answers(member), "it answers")


def kill_soon(cluster: Cluster, chance: random.Random) -> None:
    victims = chance.sample(cluster.members, chance.choice([1, 1, 2, 4]))
    threading.Event().wait(chance.random() * 0.6)  # where the kill falls is the point of the test
    for victim in victims:
        victim.kill(signal.SIGKILL)
    for victim in victims:
        restart(cluster, victim)


def moves_to_rules_5(cluster: Cluster, chance: random.Random) -> list[str]:
    imported = [f"old{i}.example" for i in range(1500)]
    for member in cluster.members[:3]:
        cluster.run("import", member.directory, "-", "--ask", text="\n".join(imported))
        cluster.settle()
    for member in cluster.members[:3]:
        cluster.run("member", "propose", member.directory, "rules", "5", "--ack", "local")
    kill_soon(cluster, chance)
    cluster.wait_until(lambda: all(m.get("/v1/topics")["topics"] for m in cluster.members), "there are topics")
    for member in cluster.members[:3]:
        cluster.run("topic", "propose", member.directory, "brief", "--lifetime", "1s")
    cluster.settle()
    return imported


def survives_kills(cluster: Cluster, chance: random.Random, kept: list[str]) -> None:
    epoch = 1
    for number in range(ROUNDS):
        if number % 3 == 2:
            cluster.settle()
            propose(cluster, cluster.members, epoch, change="threshold", threshold="7/10" if epoch % 2 else "3/4")
            epoch += 1
        flood = Flood(chance.choice(cluster.members), kept, chance)
        kill_soon(cluster, chance)
        flood.join()
    while not all("pruned the blocks" in log_of(member) for member in cluster.members[1:3]):
        Flood(cluster.members[0], kept, chance).join()
        cluster.settle()


def is_quiet(cluster: Cluster, kept: list[str]) -> str:
    first = cluster.members[0]
    cluster.wait_until(lambda: first.get("/v1/topics/brief")["subjects"] == 0, "the brief subjects expire")
    root = cluster.settle()
    for member in cluster.members:
        found = cluster.run("lookup", member.directory, "-", "--json", text="\n".join(kept)).splitlines()
        assert len(found) == len(kept) and all(json.loads(line)["standing"] != "unknown" for line in found)
    return root


def names_what_it_dropped(cluster: Cluster, ended: str) -> None:
    path = os.path.join(cluster.directory, "old.cert")
    for member in cluster.members:
        cluster.run("certificate", member.directory, ended, "-o", path)
        cluster.run("verify", path, "--genesis", cluster.genesis, "--valid-only")
    assert all("3 kB of older history" in log_of(member) for member in cluster.members)
    assert [os.path.exists(os.path.join(m.directory, REPLACED)) for m in cluster.members] == [not one for one in RETAIN]
    cluster.members[0].get("/v1/receipts/batches/0/1")
    try:
        cluster.members[1].get("/v1/receipts/batches/0/1")
        raise AssertionError("a pruned batch has a receipt")
    except Refused as refused:
        assert refused.code == 404 and "pruned" in refused.body, refused


def on_ledger(member: Member, statement: str) -> list[tuple[int, ...]]:
    with contextlib.closing(sqlite3.connect(os.path.join(member.directory, "ledger.db"))) as ledger, ledger:
        return ledger.execute(statement).fetchall()


def checks_clean(cluster: Cluster, member: Member) -> None:
    member.kill(signal.SIGKILL)
    assert cluster.run("log", member.directory, "--check").startswith("all good: ")


def gets_pages_back(cluster: Cluster) -> None:
    """An archive executes its history again; a member that has pruned fetches a snapshot."""
    for member, damage, words in [
        (cluster.members[0], "UPDATE chunk SET bytes = zeroblob(length(bytes)) WHERE height = 0", "rows repaired"),
        (cluster.members[1], "DELETE FROM chunk WHERE height = 0", "restarting from it"),
    ]:
        cluster.damages = True
        checks_clean(cluster, member)
        on_ledger(member, damage)
        said = log_of(member).count(words)
        member.start()
        cluster.wait_until(lambda member=member, words=words, said=said: log_of(member).count(words) > said, words)
        wait_for_log(member, "skipping the snapshot")
        cluster.settle()


def main() -> None:
    chance = dice()
    cluster = Cluster(4, rules=4)
    for member, retain in zip(cluster.members, RETAIN, strict=True):
        member.configure(retain=retain)
        pathlib.Path(member.directory, REPLACED).write_bytes(bytes(3000))
    with cluster:
        first = cluster.members[0]
        ended = first.ask(title="early", **POOL)
        first.post("/v1/close?ack=committed", {"question": ended})
        kept = moves_to_rules_5(cluster, chance)
        survives_kills(cluster, chance, kept)
        assert not any("skipping the snapshot" in log_of(member) for member in cluster.members)
        cluster.damages = any("restarting from it" in log_of(member) for member in cluster.members)
        is_quiet(cluster, kept)
        names_what_it_dropped(cluster, ended)
        gets_pages_back(cluster)
        root = is_quiet(cluster, kept)
        for member in cluster.members:
            checks_clean(cluster, member)
        leaves = [on_ledger(member, "SELECT count(*) FROM leaf")[0][0] for member in cluster.members]
        assert leaves[2] < leaves[0], leaves
        print(f"{ROUNDS} rounds, {len(kept)} subjects kept, leaves {leaves}; one root {root[:16]}")


main()
