"""A node that has lost its record signs nothing at the heights that it had reached, and afterwards the group can't do
without its vote. Two members may lose their ledgers at once."""
import json
import shutil
import signal
from pathlib import Path

from cluster import Cluster, Member
from group import check_ledgers, lose_ledger, one_root, open_question, tell, weights
from roster import log_of

KEPT = ("key", "genesis.json", "config.json", "token")


def last_vote(member: Member) -> int:
    return int(json.loads((member.node.home / "data/priv_validator_state.json").read_text())["height"])


def takes_part(cluster: Cluster, member: Member, question: str) -> None:
    resting = cluster.members[0]
    cluster.wait_until(lambda: tell(member, question, "final") is None, "it takes evidence again")
    one_root(cluster)
    resting.node.stop()
    tell(member, question)
    resting.node.start()
    one_root(cluster)
    assert all(weights(resting).values()) and "conflicting vote" not in member.node.said()


def is_muted_above(cluster: Cluster, member: Member, height: int) -> None:
    words = "may sign from its height "
    cluster.wait_until(lambda: words in log_of(member), "the node may sign again")
    assert int(log_of(member).split(words)[1].split()[0]) > height


def starts_from_the_key(cluster: Cluster, member: Member, backup: Path) -> None:
    member.kill()
    height, directory = last_vote(member), Path(member.directory)
    old = directory.rename(directory.with_suffix(".lost"))
    directory.mkdir(0o700)
    for name in (*KEPT, "started"):
        shutil.copy(old / name, directory)
    cluster.refused(directory, "can't start behind", "restore", backup, directory)
    member.start()
    is_muted_above(cluster, member, height)


def starts_from_an_old_copy(cluster: Cluster, member: Member, question: str) -> None:
    copy = Path(cluster.directory, "copy")
    member.kill(signal.SIGTERM)
    shutil.copytree(member.directory, copy, ignore=shutil.ignore_patterns("*.sock", "log"))
    member.start()
    cluster.wait_until(lambda: tell(member, question) is None, "it signs more than the copy knows")
    member.kill()
    height = last_vote(member)
    shutil.rmtree(member.directory)
    copy.rename(member.directory)
    member.start("--recover")
    is_muted_above(cluster, member, height)


def two_restore_their_ledgers(cluster: Cluster, backup: Path) -> None:
    first, snapshot = cluster.members[0], Path(cluster.directory, "snapshot")
    while first.status()["snapshot_height"] == 0:
        name = first.status()["height"]
        reports = ({"topic": "threats", "subject": f"s{i}.h{name}.example", "observation": "list", "llr": "1"}
                   for i in range(4000))
        first.tell_lines(reports, "final")
    one_root(cluster)
    cluster.run("snapshot", "save", snapshot, "--genesis", cluster.genesis, "--member", first.directory)
    for member in cluster.members[1:3]:
        member.kill()
        lose_ledger(member)
    cluster.run("restore", backup, cluster.members[1].directory)
    cluster.run("snapshot", "restore", snapshot, cluster.members[2].directory)
    for member in cluster.members[1:3]:
        member.start()


def main() -> None:
    with Cluster(4, engine="cometbft") as cluster:
        cluster.damages = True
        _, second, third, fourth = cluster.members
        question, backup = open_question(cluster), Path(cluster.directory, "backup")
        tell(second, question, "final")
        cluster.run("backup", second.directory, backup)
        starts_from_the_key(cluster, second, backup)
        takes_part(cluster, second, question)
        starts_from_an_old_copy(cluster, fourth, question)
        takes_part(cluster, fourth, question)
        two_restore_their_ledgers(cluster, backup)
        takes_part(cluster, second, question)
        takes_part(cluster, third, question)
        check_ledgers(cluster)


main()
