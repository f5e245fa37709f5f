"""A newcomer starts from a snapshot through CometBFT's state sync, with the settings of docs/operate/cometbft.md.
Its node then
has no early blocks, so a member that has lost its ledger is too far behind it, and is rebuilt as that page says."""
import shutil
import time

from cluster import WATCHDOG_S, Cluster, Member
from group import admit, check_ledgers, lose_ledger, one_root, open_question, tell
from growth import INTERVAL


def enable_state_sync(cluster: Cluster, member: Member) -> None:
    commit = cluster.members[0].node.call("commit")["signed_header"]["commit"]
    servers = ",".join(other.node.address() for other in cluster.members[:2])
    cluster.run("cometbft", "init", member.directory)
    with (member.node.home / "config/config.toml").open("a") as settings:
        settings.write(f'[statesync]\nenable = true\nrpc_servers = "{servers}"\n'
                       f'trust_height = {commit["height"]}\ntrust_hash = "{commit["block_id"]["hash"]}"\n')


def rebuild_both_halves(cluster: Cluster, member: Member) -> None:
    member.kill()
    lose_ledger(member)
    for path in (member.node.home / "data").iterdir():
        if path.is_dir():
            shutil.rmtree(path)
    for each in cluster.members:
        each.start()


def main() -> None:
    with Cluster(4, vacant=1, engine="cometbft") as cluster:
        cluster.damages = True
        first, question = cluster.members[0], open_question(cluster)
        first.tell_lines([{"topic": "threats", "subject": f"s{i}.example", "observation": "list", "llr": "1"}
                          for i in range(3000)])  # several pages
        while first.status()["height"] < INTERVAL + 5:
            tell(first, question, "local")
            time.sleep(0.03)
        fifth = admit(cluster)
        cluster.wait_until(lambda: all("have changed" in m.node.said() for m in cluster.members[:4]), "restarts")
        tell(first, question)
        enable_state_sync(cluster, fifth)
        fifth.start()
        cluster.wait_until(lambda: "Snapshot restored" in fifth.node.said(), "the snapshot arrives")
        one_root(cluster)
        assert fifth.get("/v1/topics/threats")["subjects"] == 3000
        assert fifth.status()["kept_from"] > INTERVAL // 2
        # Its node restarts when it reaches the block that admits it, and does not answer meanwhile.
        cluster.wait_until(lambda: int(fifth.node.call("status")["sync_info"]["earliest_block_height"]) > INTERVAL,
                           "its node begins at the snapshot")
        fifth.kill()
        fifth.start()
        first.node.stop()  # no block without the newcomer's vote
        cluster.wait_until(lambda: tell(fifth, question, "final") is None, "the newcomer votes")
        first.node.start()
        one_root(cluster)
        assert fifth.show(question)["items"] == first.show(question)["items"]
        check_ledgers(cluster)
        lose_ledger(fifth)
        fifth.start()
        assert fifth.node.supervisor.wait(WATCHDOG_S) == 1 and "too far below" in fifth.node.said()
        assert fifth.status()["height"] == 0
        rebuild_both_halves(cluster, fifth)
        cluster.wait_until(lambda: tell(fifth, question, "final") is None, "it takes evidence again")
        one_root(cluster)


main()
