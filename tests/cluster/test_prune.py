"""Members prune what is older than a certified snapshot, and start from it; whoever is further behind comes back with one.

Nothing that was said is lost: verdicts from before have their certificates, roots are equal, the ledgers check clean. A snapshot that was changed, or
is of another group, or comes where a ledger is, is refused and leaves nothing."""
import json
import os
import signal

from aged import aged_cluster
from growth import INTERVAL, prunes, same_root, until_height
from roster import log_of, wait_for_log

POOL = {"hypotheses": ["yes", "no"], "mode": "pool", "cap": 1000}


def decided(cluster, question):
    """A verdict of the first blocks."""
    for member in cluster.members[:3]:
        member.post("/v1/evidence?ack=committed", {"question": question, "observation": f"early {member.number}", "llr": "2"})
    cluster.members[0].post("/v1/close?ack=committed", {"question": question})
    cluster.wait_until(lambda: cluster.members[0].show(question)["status"] != "open", "a verdict")


def check_certificate(cluster, member, question, name):
    path = os.path.join(cluster.directory, name)
    cluster.run("certificate", member.directory, question, "-o", path)
    said = json.loads(cluster.run("verify", path, "--genesis", cluster.genesis, "--valid-only", "--json"))
    assert said["ok"] and said["question"] == question, said


def starts_from_its_snapshot(cluster, member):
    member.kill(signal.SIGKILL)
    said = cluster.run("log", member.directory, "--check")
    assert said.startswith("all good: "), said
    assert cluster.run("log", member.directory).startswith(f"height {INTERVAL + 1},")
    assert "earlier heights were pruned" in cluster.run("log", member.directory, "--height", "7", expect=1)
    member.start()
    cluster.wait_until(lambda: cluster.answers(member), "it answers")
    assert f"started from the snapshot of height {2 * INTERVAL}" in log_of(member)


def changed(path, at):
    """A copy with one bit turned."""
    with open(path, "rb") as file:
        data = bytearray(file.read())
    data[at] ^= 1
    with open(path + ".changed", "wb") as file:
        file.write(data)
    return path + ".changed"


def refuses_what_is_not_the_snapshot(cluster, path, member):
    size = os.path.getsize(path)
    for at in (0, size // 3, size - 1):
        copy = changed(path, at)
        cluster.run("snapshot", "verify", copy, "--genesis", cluster.genesis, expect=1)
        cluster.run("snapshot", "restore", copy, member.directory, expect=1)
        assert not os.path.exists(os.path.join(member.directory, "ledger.db"))
    with open(cluster.genesis) as file:
        other = file.read().replace('"testnet"', '"another"')
    with open(os.path.join(cluster.directory, "other.json"), "w") as file:
        file.write(other)
    cluster.run("snapshot", "verify", path, "--genesis", os.path.join(cluster.directory, "other.json"), expect=1)


def comes_back_with_a_snapshot(cluster, member, source):
    """Its ledger is lost, and the blocks from the first one on nobody has any more."""
    path = os.path.join(cluster.directory, "state.snapshot")
    os.rename(os.path.join(member.directory, "ledger.db"), os.path.join(member.directory, "ledger.lost"))
    cluster.run("snapshot", "save", path, "--genesis", cluster.genesis, "--member", source.directory)
    said = cluster.run("snapshot", "verify", path, "--genesis", cluster.genesis)
    assert str(2 * INTERVAL) in said, said
    refuses_what_is_not_the_snapshot(cluster, path, member)
    cluster.run("snapshot", "restore", path, member.directory)
    again = cluster.run("snapshot", "restore", path, member.directory, expect=1)
    assert "ledger.db" in again, again
    member.start()
    cluster.wait_until(lambda: cluster.answers(member), "it answers")
    assert f"started from the snapshot of height {2 * INTERVAL}" in log_of(member)


def main():
    with aged_cluster() as cluster:
        members, away = cluster.members[:3], cluster.members[3]
        prunes(cluster, members)
        members[0].tell_lines([{"topic": "threats", "subject": "old.example", "observation": "o", "llr": "1"}])
        early = members[0].ask(title="early", decide_at=10000, **POOL)
        decided(cluster, early)
        question = members[0].ask(title="late", decide_at=10000, **POOL)
        until_height(cluster, members, question, INTERVAL + 10)
        same_root(cluster, cluster.members)
        away.kill(signal.SIGTERM)
        until_height(cluster, members, question, 2 * INTERVAL + 10)
        same_root(cluster, members)
        for member in members:
            wait_for_log(member, f"pruned the blocks below height {INTERVAL}")
        check_certificate(cluster, members[1], early, "early.cert")
        starts_from_its_snapshot(cluster, members[0])
        same_root(cluster, members)
        comes_back_with_a_snapshot(cluster, away, members[1])
        same_root(cluster, cluster.members)
        said = cluster.run("why", away.directory, "old.example", "--odds")
        assert "malicious, 2.7 to 1 in all  (this member no longer stores 1 of the reports)" in said, said
        assert early in cluster.run("watch", members[0].directory, "--after", "start", "--once")
        assert "changes would be missed" in cluster.run("watch", away.directory, "--after", "start", expect=1)
        until_height(cluster, members, question, 2 * INTERVAL + 100)
        same_root(cluster, cluster.members)
        check_certificate(cluster, members[0], early, "again.cert")
        root = members[0].status()["root"]
        for member in cluster.members:
            member.kill(signal.SIGTERM)
            assert cluster.run("log", member.directory, "--check").startswith("all good: ")
        print(f"pruned below {INTERVAL}, one came back with the snapshot of {2 * INTERVAL}; one root {root[:16]}")


main()
