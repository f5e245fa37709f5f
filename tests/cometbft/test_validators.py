"""A member joins, one changes its key and one leaves. The validators follow, and each new key really votes."""
import base64

from cluster import Cluster, Member
from group import admit, check_ledgers, one_root, open_question, tell
from roster import key_of, propose, rotate


def validators_are_members(cluster: Cluster, members: list[Member]) -> None:
    def validators(member: Member) -> set[str]:
        listed = member.node.call("validators").get("validators", [])
        return {base64.b64decode(v["pub_key"]["value"]).hex() for v in listed}
    keys = {key_of(cluster, member) for member in members}
    cluster.wait_until(lambda: all(validators(m) == keys for m in members), "the validators are the members")


def main() -> None:
    with Cluster(4, vacant=1, engine="cometbft") as cluster:
        question = open_question(cluster)
        admit(cluster).start()
        resting, leaving, rotating, _, fifth = cluster.members
        validators_are_members(cluster, cluster.members)
        resting.node.stop()  # from here on, no block without all of the other four
        cluster.wait_until(lambda: tell(fifth, question, "final") is None, "the newcomer votes")
        rotate(cluster, rotating, cluster.members[1:], 1)
        cluster.wait_until(lambda: tell(rotating, question, "final") is None, "the new key signs")
        cluster.wait_until(lambda: tell(fifth, question, "final") is None, "the new key votes")
        resting.node.start()
        validators_are_members(cluster, cluster.members)
        one_root(cluster)
        rest = [member for member in cluster.members if member is not leaving]
        propose(cluster, rest, 2, change="remove", member="m1")
        validators_are_members(cluster, rest)
        cluster.wait_until(lambda: tell(fifth, question) or fifth.node.height() > leaving.node.height() + 100,
                           "the member that left gets no more blocks")
        cluster.wait_until(lambda: leaving.node.call("net_info").get("n_peers") == "0", "its node has no peers")
        tell(fifth, question, "final")
        certificate = f"{cluster.directory}/last.cert"
        cluster.run("certificate", fifth.directory, question, "-o", certificate)
        print(cluster.run("verify", certificate, "--genesis", cluster.genesis, "--valid-only"))
        check_ledgers(cluster)


main()
