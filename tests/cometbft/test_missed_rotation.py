"""The others replace a member's key while its node is down. They then refuse the only key that the node has."""
import time

from cluster import Cluster, Member
from group import check_ledgers, one_root, open_question, tell
from roster import in_epoch, next_key, propose


def has_peer(member: Member) -> bool:
    try:
        return bool(member.node.call("net_info")["peers"])
    except OSError:
        return False


def main() -> None:
    with Cluster(4, engine="cometbft") as cluster:
        question = open_question(cluster)
        *others, away = cluster.members
        key = next_key(cluster, away)

        for member in others:
            member.node.stop()
        cluster.wait_until(lambda: "other key" in away.node.said(), "it tries a key that is not approved")
        others[0].node.start()
        cluster.wait_until(lambda: away.node.said().count("other key") >= 2 and has_peer(others[0]), "it has one peer")
        tries = away.node.said().count("other key")
        time.sleep(20)  # twice the first wait
        assert away.node.said().count("other key") == tries, "a node with a peer is restarted as often as one without"
        for member in others:
            member.node.start()
        cluster.wait_until(lambda: tell(away, question, "final") is None, "it is back with its present key")

        away.node.stop()
        propose(cluster, others, 0, change="key", member="m3", key=key)
        in_epoch(cluster, others, 1)
        cluster.wait_until(lambda: tell(others[0], question) is None, "the others go on")
        away.node.start()
        in_epoch(cluster, [away], 1)
        one_root(cluster)

        others[0].node.stop()
        cluster.wait_until(lambda: tell(away, question, "final") is None, "the new key votes")
        assert others[1].get("/v1/proofs")["proofs"] == []
        others[0].node.start()
        one_root(cluster)
        check_ledgers(cluster)


main()
