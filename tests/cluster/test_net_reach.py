"""Why members don't find each other, as `config check --peers` says it on the host where somebody asks: a firewall, a
member that doesn't run, a wrong address, another key, a group that was founded twice, a clock. Members on hosts of
their own, one fault each."""

import json
import os
import signal
import subprocess

import network
import skips
from clocks import Clocks, library, no_library
from cluster import WATCHDOG_S, Member

MEMBERS, ASKS = 5, 4
HOUR = 3600


def checked(cluster: network.NetCluster, member: Member, expect: int) -> dict[str, str]:
    """What it says of each other member, by name; empty: all is well."""
    done = subprocess.run(
        network.inside(member.number, cluster.binary, "config", "check", member.directory, "--peers", "--json"),
        capture_output=True,
        text=True,
        timeout=WATCHDOG_S,
        check=False,
    )
    assert done.returncode == expect, (done.returncode, done.stdout, done.stderr)
    return {peer["name"]: peer["detail"] for peer in json.loads(done.stdout)["peers"]}


def found_again(cluster: network.NetCluster, member: Member) -> None:
    """Somebody made the group a second time, and this member joined that one."""
    member.kill()
    path = os.path.join(member.directory, "genesis.json")
    with open(path, encoding="utf-8") as file:
        genesis = json.load(file)
    genesis["name"] = "another"
    with open(path, "w", encoding="utf-8") as file:
        json.dump(genesis, file)
    for name in os.listdir(member.directory):
        if name not in ("config.json", "genesis.json", "key", "token", "log"):
            os.remove(os.path.join(member.directory, name))
    member.start()
    cluster.wait_until(lambda: cluster.answers(member), "it runs in its own group")


def expect_words(said: dict[str, str], words: dict[str, str]) -> None:
    for name, part in words.items():
        assert (part in said[name]) if part else said[name] == "", (name, part, said)


def while_it_is_stopped(cluster: network.NetCluster, clocks: Clocks | None) -> None:
    asks, others = cluster.members[ASKS], cluster.members[:ASKS]
    cluster.wait_until(lambda: all(peer["address"] for peer in asks.status()["peers"]), "it has all addresses")
    asks.kill(signal.SIGTERM)
    expect_words(checked(cluster, asks, 0), {m: "" for m in ("m0", "m1", "m2", "m3")})
    if clocks is not None:
        clocks.set(others[1], HOUR)
    cluster.network.shape(cluster.network.DROP, [(2, ASKS), (ASKS, 2)])
    found_again(cluster, others[3])
    expect_words(
        checked(cluster, asks, 1),
        {"m0": "", "m1": "3600 s ahead" if clocks else "", "m2": "a firewall", "m3": "a different genesis"},
    )
    if clocks is not None:
        clocks.set(others[1], 0)
    cluster.network.heal()
    others[3].kill()
    asks.configure(peers=[*asks.config["peers"][:2], asks.config["peers"][1], *asks.config["peers"][3:]])
    expect_words(checked(cluster, asks, 1), {"m2": ""})  # at the address that it announced
    asks.configure(dial_announced="none")
    expect_words(
        checked(cluster, asks, 1), {"m0": "", "m1": "", "m2": "an unexpected key", "m3": "nothing is listening"}
    )
    os.rename(os.path.join(asks.directory, "key"), os.path.join(asks.directory, "lost"))
    cluster.run("key", "new", os.path.join(asks.directory, "key"))
    expect_words(checked(cluster, asks, 1), {"m0": "rejects this member's key", "m1": "rejects this member's key"})


def while_it_runs(cluster: network.NetCluster) -> None:
    """By what the member itself knows, and in its status as well."""
    member = cluster.members[0]
    cluster.wait_until(
        lambda: "nothing is listening" in checked(cluster, member, 1)["m4"], "it says that m4 is not there"
    )
    expect_words(checked(cluster, member, 1), {"m1": "", "m2": ""})
    status = subprocess.run(
        network.inside(0, cluster.binary, "status", member.directory),
        capture_output=True,
        text=True,
        timeout=WATCHDOG_S,
        check=True,
    ).stdout
    assert "m4: its host answers, but nothing is listening at 10.77.0.5:7100" in status, status


def main() -> None:
    network.enter()
    clocks = Clocks(library()) if skips.can_try("a wrong clock", no_library()) else None
    cluster = network.NetCluster(MEMBERS)
    if clocks is not None:
        clocks.prepare(cluster)
    cluster.damages = True
    with cluster:
        cluster.wait_until(
            lambda: all(peer["link"] for m in cluster.members for peer in m.status()["peers"]), "all are linked"
        )
        while_it_is_stopped(cluster, clocks)
        while_it_runs(cluster)
    print(
        "firewall, address, key, genesis, clock"
        if clocks
        else "firewall, address, key, genesis; no libfaketime for the clock"
    )


main()
