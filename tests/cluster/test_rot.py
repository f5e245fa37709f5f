"""The disk of a stopped member flips bits in what it stores, anywhere. The member starts, mends what is damaged by
itself or with the help of the others, tells its clients nothing wrong meanwhile, and in the end its ledger is whole,
also where nobody has read it. Nobody ever holds a proof against it."""

import os
import random
import signal
import sqlite3
import time

from cluster import Cluster, Member, Refused, dice, passes

BLOBS = [
    ("leaf", "bytes"),
    ("leaf", "hash"),
    ("node", "hash"),
    ("body", "header"),
    ("body", "items"),
    ("content", "bytes"),
    ("batch", "hash"),
    ("height", "block"),
    ("height", "block_hash"),
    ("height", "finalization"),
    ("height", "root"),
    ("vote", "bytes"),
    ("certificate", "bytes"),
    ("block", "bytes"),
    ("certified", "signatures"),
]


def choose(found: list[tuple], rows: int, is_alone: bool, chance: random.Random) -> list[tuple]:
    """The newest row is what a start needs most. Whoever has lost it in several tables at once has no ledger any more,
    and says so."""
    if not is_alone:
        return chance.sample(found[:-5], min(rows, len(found[:-5])))
    return found[-1:] + chance.sample(found[:-1], min(rows, len(found)) - 1) if found else []


def flip(path: str, table: str, column: str, rows: int, is_alone: bool, chance: random.Random) -> int:
    """One bit in as many rows of a table, if there are any; how many."""
    key = (
        "rowid" if table not in ("node", "vote") else "level * 1000000 + idx" if table == "node" else "view * 8 + kind"
    )
    with sqlite3.connect(path) as database:
        chosen = choose(
            database.execute(f"SELECT {key}, {column} FROM {table} WHERE length({column}) > 0").fetchall(),
            rows,
            is_alone,
            chance,
        )
        for row, blob in chosen:
            changed = bytearray(blob)
            changed[chance.randrange(len(changed))] ^= 1 << chance.randrange(8)
            database.execute(f"UPDATE {table} SET {column} = ? WHERE {key} = ?", (bytes(changed), row))
    database.close()
    return len(chosen)


def evidence(member: Member, question: str) -> list:
    found, cursor = [], ""
    while cursor is not None:
        page = member.get(f"/v1/questions/{question}/evidence?limit=1000{cursor and '&cursor=' + cursor}")
        found += [(piece["member"], piece["seq"], piece["observation"], piece["content"]) for piece in page["evidence"]]
        cursor = page["next"]
    return found


def same_evidence(cluster: Cluster, member: Member, question: str) -> bool:
    try:
        return evidence(member, question) == evidence(cluster.members[0], question)
    except Refused as no:  # what is damaged is on its way
        assert no.code == 503, no
        return False


def tell(cluster: Cluster, question: str, name: str, count: int) -> None:
    for i in range(count):
        member = cluster.members[i % 4]
        cluster.wait_until(
            lambda member=member, i=i: said(member, question, f"{name} {i}"), f"m{member.number} takes evidence"
        )


def said(member: Member, question: str, observation: str) -> bool:
    try:
        member.post(
            "/v1/evidence?ack=committed",
            {"question": question, "observation": observation, "llr": "0.001", "content": "aGVsbG8gd29ybGQ="},
        )
        return True
    except Refused as no:  # a member that catches up may not know the question yet
        assert no.code == 503 or "UNKNOWN_QUESTION" in no.body or "DUPLICATE" in no.body, no
        return "DUPLICATE" in no.body


def has_vote(cluster: Cluster, victim: Member, question: str) -> bool:
    """One of four may be without memory at a time. The mark goes with the first blocks above all that it may have
    signed."""
    if not os.path.exists(os.path.join(victim.directory, "forgetful")):
        return True
    return said(cluster.members[0], question, f"to remind it {os.urandom(4).hex()}") and False


def stop_in_the_middle(cluster: Cluster, victim: Member, question: str) -> None:
    """So that it has votes, certificates and blocks of views in which nothing is executed yet."""
    for member in cluster.members:
        member.post(
            "/v1/evidence?ack=local", {"question": question, "observation": os.urandom(8).hex(), "llr": "0.001"}
        )
    victim.kill(signal.SIGTERM)


def rot(cluster: Cluster, victim: Member, question: str, blobs: list[tuple[str, str]], chance: random.Random) -> None:
    path = os.path.join(victim.directory, "ledger.db")
    stop_in_the_middle(cluster, victim, question)
    done = [
        (f"{table}.{column}", flip(path, table, column, chance.choice((1, 10)), len(blobs) == 1, chance))
        for table, column in blobs
    ]
    victim.start()
    cluster.wait_until(lambda: cluster.answers(victim), f"it answers with damaged {done}")
    tell(cluster, question, f"with damaged {len(blobs)} {blobs[0]}", 4)
    cluster.wait_until(lambda: has_vote(cluster, victim, question), f"it votes again after damaged {done}")
    cluster.settle()
    cluster.wait_until(
        lambda: same_evidence(cluster, victim, question), f"it shows what the others show, after damaged {done}"
    )
    for member in cluster.members:
        assert member.get("/v1/proofs")["proofs"] == [], f"m{member.number} holds a proof against an honest member"
        assert not member.status()["diverged"], f"m{member.number} has another state"
    print(", ".join(f"{name}: {count}" for name, count in done))


def metric(member: Member, name: str) -> float:
    lines = member.get("/metrics").decode().splitlines()
    return next(float(line.split()[1]) for line in lines if line.startswith(f"credimus_{name} "))


def expect_whole(cluster: Cluster) -> None:
    """The members look for what nobody has read since, and mend it."""
    since = int(time.time())
    for member in cluster.members:
        member.kill(signal.SIGTERM)
        member.start()
    for member in cluster.members:
        cluster.wait_until(lambda member=member: cluster.answers(member), f"m{member.number} answers")
        cluster.wait_until(
            lambda member=member: passes(member.metrics(), "scrub") > 0,
            f"m{member.number} has looked at its ledger",
        )
        assert metric(member, "ledger_patrol_ended_seconds") >= since
        cluster.wait_until(
            lambda member=member: metric(member, "ledger_damaged_rows") == 0,
            f"m{member.number} has mended all that it found",
        )
    for member in cluster.members:
        member.kill(signal.SIGTERM)
        cluster.run("log", "--check", member.directory)


def main() -> None:
    chance = dice()
    with Cluster(4) as cluster:
        cluster.damages = True
        question = cluster.members[0].ask(
            title="Is it raining?", hypotheses=["yes", "no"], mode="pool", cap=1000, decide_at=10000
        )
        cluster.wait_until(lambda: all(m.show(question) for m in cluster.members), "every member knows the question")
        tell(cluster, question, "before", 40)
        for number, blob in enumerate(BLOBS):
            rot(cluster, cluster.members[1 + number % 3], question, [blob], chance)
        rot(cluster, cluster.members[1], question, BLOBS, chance)
        expect_whole(cluster)


main()
