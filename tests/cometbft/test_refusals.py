"""Real nodes that do not fit their member, and transactions that are none: refused by name, and nothing changes."""
import base64
import json
import shutil
import signal
import subprocess
from collections.abc import Callable
from pathlib import Path

from cluster import WATCHDOG_S, Cluster, Member
from group import PROGRAM, check_ledgers, forget_votes, lose_ledger, one_root, open_question, tell, transactions
from roster import log_of

MIB = 1 << 20


def turned_away(member: Member, home: Path, words: str) -> None:
    before, said = member.status()["root"], len(log_of(member))
    command = [PROGRAM, "start", "--home", home, "--proxy_app", f"unix://{member.directory}/abci.sock"]
    done = subprocess.run(command, capture_output=True, text=True, timeout=WATCHDOG_S, check=False)
    assert "Started node" not in done.stdout, done.stdout
    Cluster.wait_until(lambda: words in log_of(member)[said:], f"the member says: {words}")
    assert member.status()["root"] == before


def blank_home(member: Member, change: Callable[[dict], object]) -> Path:
    """A copy of the node's configuration, with no blocks and a changed genesis."""
    home = Path(member.cluster.directory, "blank")
    shutil.rmtree(home, ignore_errors=True)
    shutil.copytree(member.node.home / "config", home / "config")
    (home / "data").mkdir()
    forget_votes(home)
    genesis = json.loads((home / "config/genesis.json").read_text())
    change(genesis)
    (home / "config/genesis.json").write_text(json.dumps(genesis))
    return home


def wrong_geneses(member: Member) -> None:
    stranger = base64.b64encode(bytes(range(32))).decode()
    member.node.stop()
    # A node that is killed in its first moment may leave a database half made.
    for database in member.node.home.glob("data/*.db"):
        shutil.rmtree(database)
    member.cluster.run("cometbft", "init", member.directory)
    for words, change in {
        "another chain": lambda genesis: genesis.update(chain_id="other"),
        "is not a member": lambda genesis: genesis["validators"][1]["pub_key"].update(value=stranger),
        "m3 is not a validator": lambda genesis: genesis["validators"].pop(),
        "must have the power 1000": lambda genesis: genesis["validators"][0].update(power="10"),
        "vote_extensions_enable_height": lambda genesis: genesis["consensus_params"].pop("abci"),
    }.items():
        turned_away(member, blank_home(member, change), words)
    member.node.start()


def bad_transactions(cluster: Cluster, foreign: bytes) -> None:
    root, node = one_root(cluster), cluster.members[0].node
    real = transactions(cluster.members[0])[-1]
    for tx in (b"", b"key=value", real[:-1], real + b"\0", real[:-1] + bytes([real[-1] ^ 1]), foreign):
        answer = node.broadcast(tx)
        assert answer["code"] == 1 and answer["log"].split(":")[0].isupper(), answer
        print(answer["log"])
    assert "TOO_LARGE" in node.broadcast(bytes(5 * MIB))["log"]
    assert "too large" in node.broadcast(bytes(5 * MIB + 1))["data"]
    assert one_root(cluster) == root


def stranger_gets_no_blocks(cluster: Cluster) -> None:
    member = cluster.members[3]
    member.node.stop()
    home = blank_home(member, lambda _: None)
    for name in ("node_key.json", "priv_validator_key.json"):
        (home / "config" / name).unlink()
    command, log = [PROGRAM, "start", "--home", home, "--proxy_app", "noop"], home / "log"
    with log.open("w") as file, subprocess.Popen(command, stdout=file) as node:
        try:
            cluster.wait_until(lambda: log.read_text().count("err=EOF") >= 6, "the members' nodes hang up on it")
            assert member.node.height() == 0
        finally:
            node.kill()
    member.node.start()


def old_ledger_is_replayed_into(cluster: Cluster, question: str) -> None:
    member, copy = cluster.members[2], Path(cluster.directory, "early.db")
    cluster.run("backup", member.directory, copy)
    for _ in range(3):
        tell(cluster.members[0], question)
    one_root(cluster)
    member.kill(signal.SIGTERM)
    lose_ledger(member)
    cluster.run("restore", copy, member.directory)
    member.start()
    cluster.wait_until(lambda: tell(member, question) is None, "it takes evidence again")


def main() -> None:
    with Cluster(4, engine="cometbft") as other, Cluster(4, engine="cometbft") as cluster:
        member = cluster.members[0]
        wrong_geneses(member)
        question = open_question(other)
        for _ in range(20):
            tell(other.members[0], question)
        foreign = transactions(other.members[0])[-1]
        check_ledgers(other)
        question = open_question(cluster)
        tell(member, question)
        bad_transactions(cluster, foreign)
        member.node.stop()
        turned_away(member, other.members[0].node.home, "another chain")
        turned_away(member, blank_home(member, lambda _: None), "ahead of its node")
        member.node.start()
        stranger_gets_no_blocks(cluster)
        cluster.damages = True
        old_ledger_is_replayed_into(cluster, question)
        one_root(cluster)
        check_ledgers(cluster)


main()
