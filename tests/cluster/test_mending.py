"""Damage to what others signed is no amnesia, however many members have it at once; and a running member notices that a
file is gone.

usage: test_mending.py LIBRARY, which is built from false_clock.c
"""

import glob
import os
import signal
import sys

from clocks import SteppedClock
from cluster import Cluster, Member, await_pass


def bodies(member: Member) -> list[str]:
    return sorted(glob.glob(os.path.join(member.directory, "ledger.db-bodies-*")))


def tell_much(cluster: Cluster, question: str, name: str) -> None:
    """A batch that is large enough for a file of its own."""
    items = [{"question": question, "observation": f"{name} {i:0100}", "llr": "0.001"} for i in range(700)]
    cluster.members[0].tell_lines(items, "committed")
    cluster.settle()


def flip_a_bit(path: str) -> None:
    with open(path, "r+b") as file:
        os.pwrite(file.fileno(), bytes([os.pread(file.fileno(), 1, 1000)[0] ^ 1]), 1000)


def mended(member: Member) -> int:
    lines = member.get("/metrics").decode().splitlines()
    return next(int(line.split()[1]) for line in lines if line.startswith("credimus_ledger_mended_rows_total "))


def causes(member: Member) -> list[str]:
    return [cause["cause"] for cause in member.status()["causes"]]


def two_are_damaged_at_once(cluster: Cluster, question: str) -> None:
    whole, damaged = cluster.members[::3], cluster.members[1:3]
    for member in cluster.members:
        member.kill(signal.SIGTERM)
    flip_a_bit(bodies(damaged[0])[0])
    os.remove(bodies(damaged[1])[0])
    for member in damaged:
        member.start()
    for member in damaged:
        cluster.wait_until(lambda member=member: "mending" in causes(member), "it says that it is mending")
    damaged[0].post("/v1/evidence", {"question": question, "observation": "while mending", "llr": "0.001"})
    for member in whole:
        member.start()
    cluster.wait_until(
        lambda: all(causes(m) == [] and m.show(question)["items"] == 1401 for m in cluster.members), "the group goes on"
    )
    assert all(lane["seq"] < 512 for lane in whole[0].status()["lanes"]), "a lane was renewed"


def files_vanish_under_a_running_member(cluster: Cluster, member: Member, question: str) -> None:
    tell_much(cluster, question, "third")
    expected = mended(member) + 2
    old, current = bodies(member)
    os.truncate(old, 4096)
    cluster.wait_until(lambda: mended(member) >= expected, "while idle, it has fetched the two cut batches again")
    os.remove(current)
    # Until it next checks its files, the member writes into the removed one, and must fetch those batches too.
    for number in range(20):
        expected += 1
        tell_much(cluster, question, f"later {number}")
        if begun := set(bodies(member)) - {old, current}:
            break
        cluster.wait_until(lambda count=expected: mended(member) > count, "it has fetched that batch again too")
    assert begun, "it has begun no new file"
    cluster.wait_until(lambda: mended(member) >= expected, "it has fetched the lost batches again")
    tell_much(cluster, question, "last")
    cluster.run("backup", member.directory, os.path.join(cluster.directory, "backup"))
    os.remove(begun.pop())
    cluster.wait_until(lambda: mended(member) >= expected + 2, "while idle, it has fetched the new file's batches")
    key = os.path.join(member.directory, "key")
    os.rename(key, key + ".away")
    for _ in range(2):  # a trouble counts at the second look
        await_pass(member.metrics, "files")
    assert "file_lost" in causes(member), "it does not miss its key"
    assert "the file key has vanished" in cluster.run("status", member.directory)
    os.rename(key + ".away", key)
    await_pass(member.metrics, "files")
    assert "file_lost" not in causes(member), "its key is back"


def damage_that_nobody_reads_is_found_by_the_next_scrub() -> None:
    with SteppedClock(sys.argv[1]) as clock, Cluster(1, engine="native") as cluster:
        member = cluster.members[0]
        tell_much(cluster, member.ask(title="Is it so?", hypotheses=["yes", "no"], mode="pool"), "only")
        for task in "access", "allow", "files", "gossip", "scrub":
            await_pass(member.metrics, task, lambda: clock.skip(3600))
        assert "credimus_ledger_damaged_rows 0" in member.metrics()
        flip_a_bit(bodies(member)[0])
        await_pass(member.metrics, "scrub", lambda: clock.skip(3600))
        assert "credimus_ledger_damaged_rows 0" not in member.metrics() or mended(member) > 0
        cluster.damages = True


def main() -> None:
    damage_that_nobody_reads_is_found_by_the_next_scrub()
    with Cluster(4, engine="native") as cluster:
        question = cluster.members[0].ask(title="Is it so?", hypotheses=["yes", "no"], mode="pool", decide_at=40000)
        tell_much(cluster, question, "first")
        tell_much(cluster, question, "second")
        two_are_damaged_at_once(cluster, question)
        files_vanish_under_a_running_member(cluster, cluster.members[3], question)
        for member in cluster.members:
            member.kill(signal.SIGTERM)
            cluster.run("log", member.directory, "--check")


main()
