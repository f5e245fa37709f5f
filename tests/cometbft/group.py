"""What the tests of the CometBFT engine share. Importing it skips a test where CometBFT is not installed."""
import base64
import shutil
import signal
import time
from pathlib import Path

import cometbft
from cluster import Cluster, Member
from roster import handed_over

PROGRAM = cometbft.program()


def open_question(cluster: Cluster) -> str:
    """One that no test's evidence decides."""
    cluster.wait_until(lambda: all(m.node.height() > 0 for m in cluster.members if m.node), "every node has a block")
    question = cluster.members[0].ask(title="Rain?", hypotheses=["yes", "no"], mode="pool", cap=1000, decide_at=10000)
    cluster.wait_until(lambda: all(m.show(question) for m in cluster.members), "every member knows the question")
    return question


def tell(member: Member, question: str, ack: str = "committed") -> None:
    member.post(f"/v1/evidence?ack={ack}", {"question": question, "observation": str(time.time_ns()), "llr": "0.01"})


def one_root(cluster: Cluster) -> str:
    """Waits until all members have the same certified root, and every node's newest header has it as well."""
    def agreed() -> bool:
        hashes = {m.node.call("status")["sync_info"]["latest_app_hash"].lower() for m in cluster.members}
        return hashes == {cluster.settle()}
    cluster.wait_until(agreed, "the application hash is the root of the log")
    return cluster.settle()


def weights(member: Member) -> dict[int, float]:
    return {row["member"]: float(row["weight"]) for row in member.get("/v1/members")["members"]}


def transactions(member: Member) -> list[bytes]:
    """All that the blocks of its node hold."""
    blocks = (member.node.call("block", height=str(height + 1))["block"] for height in range(member.node.height()))
    return [base64.b64decode(tx) for block in blocks for tx in block["data"]["txs"]]


def forget_votes(home: Path) -> None:
    (home / "data/priv_validator_state.json").write_text('{"height": "0", "round": 0, "step": 0}')


def check_ledgers(cluster: Cluster) -> None:
    for member in cluster.members:
        member.kill(signal.SIGTERM)
    for member in cluster.members:
        assert cluster.run("log", member.directory, "--check").startswith("all good")


def lose_ledger(member: Member) -> None:
    for path in Path(member.directory).glob("ledger.db*"):
        shutil.rmtree(path) if path.is_dir() else path.unlink()


def admit(cluster: Cluster) -> Member:
    """A fifth member, made and voted in with the commands of docs/operate/members.md; it is not started."""
    first, directory = cluster.members[0], Path(cluster.directory, "m4")
    address, file = f"127.0.0.1:{int(first.config['listen'].split(':')[1]) + 4}", Path(cluster.directory, "five.json")
    card = cluster.run("member", "new", directory, "--address", address, "--listen", address).strip()
    for member in cluster.members[:3]:
        cluster.run("member", "propose", member.directory, "add", card)
    handed_over(cluster, [first], 1)
    cluster.run("group", "save", first.directory, file)
    cluster.run("member", "join", directory, file)
    cluster.members.append(Member(cluster, 4))
    return cluster.members[4]
