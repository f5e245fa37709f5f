"""A validator that has lost its signing record votes twice in one round. CometBFT's evidence takes its weight."""
import os
import shutil
import signal

from cluster import Cluster, Member
from group import check_ledgers, forget_votes, one_root, open_question, tell, weights

NIL = "000000000000"


def address(member: Member) -> str:
    return member.node.call("status")["validator_info"]["address"]


def prevote(observer: Member, voter: str) -> str | None:
    """What the observer's node has of this validator in round 0."""
    votes = observer.node.call("consensus_state")["round_state"]["height_vote_set"][0]["prevotes"]
    return next((vote.split()[2] for vote in votes if voter[:12] in vote), None)


def vote_twice(cluster: Cluster, question: str) -> Member:
    """First for nothing, before a witness, while the proposer is away; then for its block, while the witness sleeps."""
    leading = cluster.members[0].node.call("consensus_state")["round_state"]["proposer"]["address"]
    proposer, liar, witness, fourth = sorted(cluster.members, key=lambda member: address(member) != leading)
    voter, (sleeper,) = address(liar), witness.node.pids()
    proposer.node.stop()
    fourth.node.stop()
    tell(liar, question, "local")
    cluster.wait_until(lambda: prevote(witness, voter) == NIL, "the witness has the first vote")
    os.kill(sleeper, signal.SIGSTOP)
    liar.node.stop()
    forget_votes(liar.node.home)
    shutil.rmtree(liar.node.home / "data/cs.wal")
    settings = liar.node.home / "config/config.toml"
    settings.write_text(settings.read_text().replace('timeout_propose = "3s"', 'timeout_propose = "60s"'))
    liar.node.start()
    proposer.node.start()
    cluster.wait_until(lambda: prevote(proposer, voter) not in (None, NIL), "the proposer has the second vote")
    os.kill(sleeper, signal.SIGCONT)
    cluster.wait_until(lambda: prevote(witness, leading) or witness.show(question)["items"], "the two have met")
    fourth.node.start()
    return liar


def main() -> None:
    with Cluster(4, engine="cometbft") as cluster:
        question = open_question(cluster)
        one_root(cluster)
        assert all(weights(cluster.members[0]).values())
        liar = vote_twice(cluster, question)
        honest = [member for member in cluster.members if member is not liar]
        cluster.wait_until(lambda: tell(honest[0], question) or weights(honest[0])[liar.number] == 0, "it weighs 0")
        check_ledgers(cluster)
        for member in cluster.members:
            member.start()
        cluster.wait_until(lambda: tell(honest[1], question, "final") is None, "the group goes on")
        for member in honest:
            cluster.wait_until(lambda m=member: weights(m)[liar.number] == 0, "all know it after a restart")
            assert all(weights(member)[other.number] > 0 for other in honest)
        said = cluster.run("proof", "list", honest[0].directory)
        assert f"m{liar.number}" in said, said


main()
