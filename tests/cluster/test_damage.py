"""Whatever happens to the files of a member that was killed: it notices what is lost before it signs, asks the others,
votes again, and nobody ever holds a proof against it. A member that was killed and lost nothing just goes on."""

import glob
import os
import random
import shutil
import signal
from collections.abc import Callable

from cluster import Cluster, Member, dice


def flip_a_bit(log: str, chance: random.Random) -> None:
    """In the first half: the end may never have been synced, and is then no loss."""
    with open(log, "r+b") as file:
        at = file.seek(chance.randrange(os.path.getsize(log) // 2))
        byte = file.read(1)[0]
        file.seek(at)
        file.write(bytes([byte ^ 1 << chance.randrange(8)]))


def cut(log: str, chance: random.Random) -> None:
    os.truncate(log, chance.randrange(os.path.getsize(log) // 2))


def remove(log: str, chance: random.Random) -> None:
    os.remove(log)


def fill_with_zeros(log: str, chance: random.Random) -> None:
    size = os.path.getsize(log)
    with open(log, "wb") as file:
        file.write(bytes(size))


def zero_the_redo_log(log: str, chance: random.Random) -> None:
    fill_with_zeros(log.replace("-wal", "-redo"), chance)


def put_older_copy(log: str, chance: random.Random) -> None:
    ledger = log.removesuffix("-wal")
    for file in glob.glob(ledger + "*"):
        os.remove(file)
    shutil.copy(os.path.join(os.path.dirname(log), "..", "copy"), ledger)


def nothing(log: str, chance: random.Random) -> None:
    pass


def said(member: Member, since: int) -> str:
    with open(os.path.join(member.directory, "log"), errors="replace") as log:
        log.seek(since)
        return log.read()


def live(cluster: Cluster, victim: Member, question: str, name: str) -> None:
    """Both tell something, if the lane is open, and the victim has it all."""
    for i in range(5):
        for member in (cluster.members[0], victim):
            if not member.status()["lane_closed"]:
                member.post(
                    "/v1/evidence?ack=committed", {"question": question, "observation": f"{name} {i}", "llr": "0.001"}
                )
    cluster.wait_until(
        lambda: victim.status()["height"] >= cluster.members[0].status()["height"], "the member has caught up"
    )


def harmed(
    cluster: Cluster, victim: Member, question: str, harm: Callable[[str, random.Random], None], chance: random.Random
) -> None:
    name, log = harm.__name__, os.path.join(victim.directory, "ledger.db-wal")
    cluster.wait_until(lambda: victim.show(question), "the member knows the question")
    victim.kill(signal.SIGTERM)
    shutil.copy(log.removesuffix("-wal"), os.path.join(cluster.directory, "copy"))
    victim.start()
    cluster.wait_until(lambda: cluster.answers(victim), "the member answers")
    live(cluster, victim, question, name)
    victim.kill()
    harm(log, chance)
    since = os.path.getsize(os.path.join(victim.directory, "log"))
    victim.start()
    cluster.wait_until(lambda: cluster.answers(victim), f"the member answers after: {name}")
    doubt = [line for line in said(victim, since).splitlines() if "part of the ledger" in line]
    assert len(doubt) == (harm is not nothing), f"{name}: {doubt}"
    count = 0
    while os.path.exists(os.path.join(victim.directory, "forgetful")):
        assert count < 1000, f"{name}: the member does not vote again"
        cluster.members[0].post(
            "/v1/evidence?ack=committed", {"question": question, "observation": f"since {name} {count}", "llr": "0.001"}
        )
        count += 1
    live(cluster, victim, question, f"after {name}")
    for member in cluster.members:
        assert member.get("/v1/proofs")["proofs"] == [], (
            f"{name}: m{member.number} holds a proof against an honest member"
        )
    print(f"{name}: {doubt[0][25:] if doubt else 'no doubt'}")


def main() -> None:
    chance = dice()
    with Cluster(4) as cluster:
        cluster.damages = True
        question = cluster.members[0].ask(
            title="Is it raining?", hypotheses=["yes", "no"], mode="pool", cap=1000, decide_at=10000
        )
        harms = [nothing, flip_a_bit, cut, remove, fill_with_zeros, zero_the_redo_log, put_older_copy]
        for number, harm in enumerate(harms):
            harmed(cluster, cluster.members[1 + number % 3], question, harm, chance)
        cluster.settle()


main()
