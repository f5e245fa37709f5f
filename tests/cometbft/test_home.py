"""`credimus cometbft init` and `start`, as far as they work without CometBFT."""
import base64
import json
import os
import shutil
from pathlib import Path

from cluster import WATCHDOG_S, Cluster
from roster import key_of


def without_the_program(cluster: Cluster) -> None:
    os.environ["COMETBFT"] = os.path.join(cluster.directory, "absent")
    fresh = os.path.join(cluster.directory, "fresh")
    for words in (("testnet", "up", fresh, "--engine", "cometbft"), ("testnet", "up", cluster.directory),
                  ("cometbft", "start", cluster.members[0].directory)):
        assert "go install" in cluster.run(*words, expect=1)
    assert not os.path.exists(fresh)
    assert "native or cometbft" in cluster.run("testnet", "new", fresh, "--engine", "raft", expect=2)
    assert "--rules" in cluster.run("testnet", "new", fresh, "--engine", "cometbft", "--rules", "2", expect=2)
    assert "on the cometbft engine" in cluster.run("testnet", "up", cluster.directory, "--engine", "native", expect=1)
    cluster.run("testnet", "new", fresh)
    assert "native engine" in cluster.run("cometbft", "init", os.path.join(fresh, "m0"), expect=1)


def homes_agree(cluster: Cluster) -> None:
    for member in cluster.members:
        cluster.run("cometbft", "init", member.directory)
        path = member.node.home / "config/priv_validator_key.json"
        assert base64.b64decode(json.loads(path.read_text())["priv_key"]["value"])[32:].hex() == key_of(cluster, member)
        assert path.stat().st_mode & 0o077 == 0
    assert len({(member.node.home / "config/genesis.json").read_text() for member in cluster.members}) == 1


def edits_are_kept(cluster: Cluster) -> None:
    member = cluster.members[0]
    settings, record = member.node.home / "config/config.toml", member.node.home / "data/priv_validator_state.json"
    edited = settings.read_text().replace(" # credimus: listen", "").replace('"3s"', '"2s"')
    edited += '# laddr = "" # credimus: rpc'
    settings.write_text(edited)
    record.unlink()
    member.configure(listen="127.0.0.1:1", cometbft={**member.config["cometbft"], "abci": 'unix://a"b'})
    cluster.run("cometbft", "init", member.directory)
    assert settings.read_text() == edited.replace("abci.sock", r"a\u0022b") != edited
    assert not record.exists(), "a lost signing record must not be made up"


def foreign_home_is_refused(cluster: Cluster) -> None:
    member = cluster.members[1]
    genesis = member.node.home / "config/genesis.json"
    genesis.write_text(genesis.read_text().replace("credimus-", "other-"))
    cluster.refused(genesis.parent, "another chain", "cometbft", "init", member.directory)


def founders_get_a_home(cluster: Cluster) -> None:
    places = [os.path.join(cluster.directory, name) for name in "abcd"]
    group = os.path.join(cluster.directory, "four.json")
    cards = [cluster.run("member", "new", place, "--address", f"{place[-1]}.example", "--api",
                         cluster.members[0].config["api"]).strip() for place in places]
    assert "on CometBFT" in cluster.run("group", "new", group, "--engine", "cometbft", *cards)
    assert "credimus cometbft start" in cluster.run("member", "join", places[0], group)
    cluster.run("cometbft", "init", places[0])
    settings = Path(places[0], "cometbft/config/config.toml").read_text()
    assert [name for name in "abcd" if f"@{name}.example:7600" in settings] == ["b", "c", "d"], settings


def failing_node_is_given_up(cluster: Cluster) -> None:
    member = cluster.members[2]
    os.environ["COMETBFT"] = shutil.which("false")
    member.start()
    try:
        assert member.node.supervisor.wait(WATCHDOG_S) == 1 and "3 times in a row" in member.node.said()
    finally:
        member.kill()


def main() -> None:
    cluster = Cluster(4, engine="cometbft")
    for check in (without_the_program, homes_agree, edits_are_kept, foreign_home_is_refused, founders_get_a_home,
                  failing_node_is_given_up):
        check(cluster)
    shutil.rmtree(cluster.directory)


main()
