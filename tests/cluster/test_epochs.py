"""A certificate for a pinned roster does not grow with the epochs, and an old group still takes newcomers.

The argument is the number of epochs. From about 1,000 on, the handovers outgrow a snapshot's certificate."""

import os
import signal
import sys

from cluster import Cluster
from growth import INTERVAL, same_root, until_height
from roster import handed_over, in_epoch, log_of, propose

EPOCHS = int(sys.argv[1]) if len(sys.argv) > 1 else 12


def certifies(cluster: Cluster, question: str, epoch: int) -> tuple[int, int]:
    """The sizes of the whole certificate and of that for the present roster."""
    member = cluster.members[0]
    whole, short, roster = (os.path.join(cluster.directory, name) for name in ("whole", "short", "roster"))
    member.tell_lines([{"question": question, "observation": f"epoch {epoch}", "llr": "0.1"}], ack="final")
    cluster.run("certificate", member.directory, question, "-o", whole)
    cluster.run("verify", whole, "--genesis", cluster.genesis, "--valid-only")
    cluster.run("roster", "save", member.directory, "-o", roster)
    cluster.run("certificate", member.directory, question, "-o", short, "--first-epoch", str(epoch))
    cluster.run("verify", short, "--genesis", cluster.genesis, "--valid-only", "--roster", roster)
    assert "--roster" in cluster.run("verify", short, "--genesis", cluster.genesis, expect=2)
    listed = member.get(f"/v1/topics/threats/certificate?first_epoch={epoch - 1}")
    assert listed.count(b"\nhandover ") == 1
    os.remove(roster)
    return os.path.getsize(whole), os.path.getsize(short)


def takes_a_newcomer(cluster: Cluster, question: str) -> None:
    first, late = cluster.members[0], cluster.members[3]
    until_height(cluster, cluster.members, question, (first.status()["height"] // INTERVAL + 1) * INTERVAL + 5)
    same_root(cluster, cluster.members)
    file = os.path.join(cluster.directory, "state.snap")
    cluster.run("snapshot", "save", file, "--genesis", cluster.genesis, "--member", first.directory)
    cluster.run("snapshot", "verify", file, "--genesis", cluster.genesis)
    late.kill(signal.SIGTERM)
    for name in os.listdir(late.directory):
        if name.startswith("ledger.db"):
            os.remove(os.path.join(late.directory, name))
    late.start()
    cluster.wait_until(lambda: "started from the snapshot" in log_of(late), "a snapshot arrives")
    same_root(cluster, cluster.members)
    late.kill(signal.SIGTERM)
    assert cluster.run("log", late.directory, "--check").startswith("all good: ")


def main() -> None:
    with Cluster(4) as cluster:
        cluster.damages = True
        question = cluster.members[0].ask(title="old", hypotheses=["yes", "no"], mode="pool", cap=1000, decide_at=10000)
        sizes = []
        for epoch in range(EPOCHS):
            propose(cluster, cluster.members[:3], epoch, change="threshold", threshold="3/4" if epoch % 2 else "7/10")
            if epoch + 1 in (2, EPOCHS):
                in_epoch(cluster, cluster.members, epoch + 1)
                handed_over(cluster, cluster.members, epoch + 1)
                sizes.append(certifies(cluster, question, epoch + 1))
        (young, young_short), (old, old_short) = sizes
        print(f"after {EPOCHS} epochs: {old} bytes, or {old_short} for a pinned roster")
        assert old - young > 500 * (EPOCHS - 2)
        assert old_short - young_short < 1000, "only the paths in the log are longer"
        if EPOCHS >= 100:
            takes_a_newcomer(cluster, question)


main()
