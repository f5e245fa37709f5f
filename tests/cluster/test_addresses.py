"""Addresses spread by themselves: to a member behind NAT that did not vote, through others while the group is halted,
and over a restart."""

import json
import os
import signal
import tempfile
from pathlib import Path

from cluster import Cluster, Member, Refused, free_base_port
from roster import handed_over, in_epoch, log_of


def peer(member: Member, other: Member) -> dict:
    return next((each for each in member.status()["peers"] if each["member"] == other.number), {})


def await_link(cluster: Cluster, member: Member, other: Member) -> None:
    cluster.wait_until(lambda: peer(member, other).get("link"), f"m{member.number} is linked to m{other.number}")


def card_of(cluster: Cluster, member: Member) -> str:
    return json.loads(cluster.run("member", "card", member.directory, "--json"))["card"]


def saved(cluster: Cluster, member: Member) -> str:
    """The file from which a newcomer takes its `peers`."""
    with tempfile.TemporaryDirectory() as folder:
        cluster.run("group", "save", member.directory, f"{folder}/group.json")
        return Path(folder, "group.json").read_text()


def a_newcomer_reaches_a_member_behind_nat(cluster: Cluster) -> None:
    hidden, voters = cluster.members[0], cluster.members[1:]
    assert "is telling the others" in cluster.run("member", "move", hidden.directory, "--no-address")
    for voter in voters:
        cluster.wait_until(lambda v=voter: peer(v, hidden)["address"] is None, "the address is withdrawn")
    port, directory = free_base_port(1), os.path.join(cluster.directory, "m4")
    cluster.run("member", "new", directory, "--no-address", "--listen", f"127.0.0.1:{port}")
    assert "has changed" in cluster.run("member", "move", directory, "127.0.0.1")
    card = cluster.run("member", "card", directory).strip()
    assert f"m4/127.0.0.1:{port}/" in card, card
    for voter in voters:
        cluster.run("member", "propose", voter.directory, "add", card)
    in_epoch(cluster, cluster.members, 1)
    handed_over(cluster, [hidden], 1)
    file = os.path.join(cluster.directory, "five.json")
    cluster.run("group", "save", hidden.directory, file)
    cluster.run("member", "join", directory, file)
    newcomer = Member(cluster, 4)
    assert newcomer.config["peers"][0] is None, newcomer.config
    cluster.members.append(newcomer)
    newcomer.start()
    await_link(cluster, hidden, newcomer)


def a_move_spreads_while_the_group_is_halted(cluster: Cluster) -> None:
    hidden, *absent, relay, mover = cluster.members
    for member in (*absent, mover):
        member.kill()
    address = f"127.0.0.1:{free_base_port(1)}"
    assert "when it starts" in cluster.run("member", "move", mover.directory, address, "--listen", address)
    assert f"/{address}/" in card_of(cluster, mover)
    mover.start()
    # A link alone could be the old one, whose end a busy member has not seen yet.
    cluster.wait_until(lambda: peer(hidden, mover)["address"] == peer(relay, mover)["address"] == address, "it spreads")
    await_link(cluster, hidden, mover)


def addresses_survive_a_restart_and_obey_the_operator(cluster: Cluster) -> None:
    hidden, *_, relay, mover = cluster.members
    relay.kill()
    hidden.kill(signal.SIGTERM)
    hidden = cluster.members[0] = Member(cluster, 0)
    hidden.configure(dial_announced="public")
    hidden.start()
    cluster.wait_until(lambda: peer(hidden, mover).get("trouble") == "out_of_scope", "it keeps off the loopback")
    assert f"m4: it announces {peer(hidden, mover)['address']}" in cluster.run("status", hidden.directory)
    assert peer(hidden, mover)["address"] not in saved(cluster, hidden)
    hidden.configure(dial_announced="near")
    assert peer(hidden, mover)["address"] in saved(cluster, hidden)
    hidden.post("/v1/reload", {})
    await_link(cluster, hidden, mover)


def a_voter_without_an_address_keeps_the_card(cluster: Cluster) -> None:
    voter, address = cluster.members[0], f"127.0.0.1:{free_base_port(1)}"
    cluster.run("member", "move", voter.directory, "--no-address")
    card = cluster.run("member", "new", os.path.join(cluster.directory, "late"), "--address", address).strip()
    cluster.run("member", "propose", voter.directory, "add", card)
    assert Member(cluster, 0).config["peers"][5] == address


def mistakes_change_nothing(cluster: Cluster) -> None:
    member = cluster.members[1]
    for wrong in ([], ["127.0.0.1", "--no-address"], ["a b"], ["bücher.example"], ["127.0.0.1", "--listen", "7100"]):
        cluster.run("member", "move", member.directory, *wrong, expect=2)
    assert Member(cluster, 1).config == member.config
    try:
        member.post("/v1/reload", {}, token=False)
    except Refused as refused:
        assert refused.code == 401, refused
    else:
        raise AssertionError("a reload needs no token")


def main() -> None:
    with Cluster(4, vacant=2) as cluster:
        mistakes_change_nothing(cluster)
        a_newcomer_reaches_a_member_behind_nat(cluster)
        a_voter_without_an_address_keeps_the_card(cluster)
        a_move_spreads_while_the_group_is_halted(cluster)
        addresses_survive_a_restart_and_obey_the_operator(cluster)
        assert not any("refused addresses" in log_of(member) for member in cluster.members)


main()
