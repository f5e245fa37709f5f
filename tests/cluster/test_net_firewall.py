"""A follower keeps a real firewall: through changes, reloads of the rule set and a reboot without a network."""

import os
import re
import signal
import socket
import subprocess
from pathlib import Path

import network
from cluster import WATCHDOG_S
from firewalls import DOOR, Machine, Site, family, recipe

CAP_NET_ADMIN = 12
ATTACKER, BYSTANDER, NEIGHBOUR, ALLOWED, V6 = "192.0.2.66", "192.0.2.67", "198.51.100.9", "198.51.100.7", "2001:db8::5"
LISTED = [ATTACKER, NEIGHBOUR, V6, "2001:db8:1::1", "2001:db8:2:ffff::1"]
OTHERS = "table inet other {\n\tchain input {\n\t\ttype filter hook input priority filter; policy accept;\n\t}\n}\n"


def holds_right(process: int) -> bool:
    sets = re.findall(r"^Cap(?:Inh|Prm|Eff|Amb):\s*(\w+)", Path(f"/proc/{process}/status").read_text(), re.M)
    return any(int(bits, 16) >> CAP_NET_ADMIN & 1 for bits in sets)


def it_drops_what_is_listed(site: Site, wall: Machine) -> None:
    wall.run("nft", "-f", "-", text=OTHERS)
    (wall.folder / "ours").write_text(ALLOWED)
    site.tell("198.51.100.0/24", "2001:db8::/64", "2001:db8:1::1", "2001:db8:2::/48", "evil.example", "10.77.0.254")
    site.tell(ATTACKER, members=[0, 1])
    wall.follow("--nftables", "--allow", "ours")
    wall.await_verdicts(LISTED[1:], [ATTACKER, BYSTANDER, ALLOWED, "2001:db8:0:1::", "198.51.101.0", "198.51.99.255"])
    site.tell(ATTACKER, members=[2])
    wall.await_verdicts(LISTED, [BYSTANDER])
    site.run("unblock", site.members[3].directory, "198.51.100.200")
    wall.await_verdicts(["198.51.100.199", "198.51.100.201"], ["198.51.100.200"])
    (wall.folder / "ours").write_text(NEIGHBOUR)
    wall.processes["follower"].send_signal(signal.SIGHUP)
    wall.await_verdicts([ALLOWED], [NEIGHBOUR])
    (wall.folder / "ours").write_text(ALLOWED)
    wall.await_verdicts(LISTED, [ALLOWED])
    assert wall.run("nft", "list", "table", "inet", "other") == OTHERS
    assert "putting the list back" not in wall.log()


def only_a_confined_child_has_the_right(wall: Machine) -> int:
    (child,) = filter(holds_right, family(wall.processes["follower"].pid))
    status = Path(f"/proc/{child}/status").read_text()
    assert child != wall.processes["follower"].pid
    assert re.search(rf"CapPrm:\s*0*{1 << CAP_NET_ADMIN:x}\n", status) and re.search(r"Seccomp:\s*2", status), status
    return child


def it_spares_the_host_itself(site: Site, wall: Machine) -> None:
    """Its own addresses, and its router, lie in listed networks."""
    wall.run(
        "ip", "-batch", "-", text="address add 198.51.100.1/32 dev eth0\naddress add 2001:db8::1/64 dev eth0 nodad"
    )
    network.call("ip", "address", "add", "2001:db8::2/64", "dev", "hub", "nodad")
    with wall.entered(), socket.socket(type=socket.SOCK_DGRAM) as own:
        own.sendto(b"own", ("198.51.100.1", DOOR))
    assert wall.door.recv(64) == b"own"
    assert wall.lets_in("2001:db8::1", "2001:db8::2") == ["2001:db8::1"]
    with socket.socket(socket.AF_INET6, socket.SOCK_DGRAM) as router:
        router.bind(("2001:db8::2", 0))
        router.settimeout(WATCHDOG_S)
        wall.door.sendto(b"out", router.getsockname())
        assert router.recv(64) == b"out"
    site.tell("203.0.113.1")
    wall.await_verdicts(["203.0.113.1"])


def it_outlasts_reloads(site: Site, wall: Machine) -> None:
    saved = wall.run("nft", "list", "ruleset")
    site.retract("203.0.113.1")
    wall.await_verdicts(passed=["203.0.113.1"])
    for rules in (
        "flush ruleset\n" + OTHERS,
        "flush ruleset\n" + saved,
        "add element inet credimus_threats threats_addresses_v4 { 203.0.113.1 }",
        f"delete element inet credimus_threats threats_addresses_v4 {{ {ATTACKER} }}",
        "insert rule inet credimus_threats block accept",
        "add table inet credimus_threats { flags dormant; }",
        "flush table inet credimus_threats",
        "flush set inet credimus_threats threats_networks_v6",
    ):
        wall.run("nft", "-f", "-", text=rules)
        wall.await_verdicts(LISTED, [ALLOWED, "203.0.113.1"])
    assert wall.run("nft", "list", "chain", "inet", "credimus_threats", "block").count(" drop") == 5


def a_quarrel_is_named(wall: Machine) -> None:
    """A second follower claims the same table."""
    wall.start("rival", *wall.following("--nftables", state="rival"))
    Site.wait_until(lambda: "keeps changing" in wall.log() + wall.log("rival"), "one of them complains")
    assert wall.stop("rival") == 0
    wall.await_verdicts(LISTED, [ALLOWED])


def it_fills_sets_for_other_rules(wall: Machine) -> None:
    rules = "flush ruleset\n" + recipe("nft")
    wall.follow("--nftables-table", "filter")
    wall.await_log("no table of that name")
    assert wall.run("nft", "list", "ruleset") == ""
    for _ in range(2):
        wall.run("nft", "-f", "-", text=rules)
        wall.await_verdicts(LISTED, [BYSTANDER])
    assert wall.run("nft", "list", "tables") == "table inet filter\n"
    assert wall.stop() == 0


def it_refuses_by_name(wall: Machine) -> None:
    powerless = "setpriv", "--bounding-set", "-net_admin"
    wall.run("nft", "add table inet t; add set inet t threats_addresses_v4 { type ipv4_addr; flags interval; }")
    for command, code, words in (
        ([*powerless, *wall.following("--nftables")], 1, "takes root or CAP_NET_ADMIN"),
        (wall.following("--once", "--nftables-table", "t"), 1, "another type or other flags"),
        (wall.following("--nftables-name", "a; b"), 2, "begins with a letter"),
        (wall.following("--nftables", "--type", "domain"), 2, "only addresses"),
    ):
        done = subprocess.run(network.inside(wall.number, *command), capture_output=True, text=True, timeout=WATCHDOG_S)
        assert done.returncode == code and words in done.stderr, done
    wall.run(*wall.following("--once", "--nftables-name", "second"))
    assert wall.elements("credimus_second") > 0


def it_comes_back_without_a_network(site: Site, wall: Machine) -> None:
    os.kill(only_a_confined_child_has_the_right(wall), signal.SIGKILL)
    assert wall.processes["follower"].wait(WATCHDOG_S) == 1 and "start the follower again" in wall.log()
    assert wall.lets_in(*LISTED) == []
    for member in site.members:
        member.kill()
    wall.run("nft", "delete", "table", "inet", "credimus_threats")
    assert wall.lets_in(*LISTED) == LISTED
    wall.follow("--nftables")
    wall.await_verdicts(LISTED, [BYSTANDER])
    assert wall.stop() == 0 and wall.lets_in(*LISTED) == []


def main() -> None:
    network.enter()
    with Site(2) as site:
        wall, other = site.machines
        it_drops_what_is_listed(site, wall)
        it_spares_the_host_itself(site, wall)
        it_outlasts_reloads(site, wall)
        a_quarrel_is_named(wall)
        it_fills_sets_for_other_rules(other)
        it_refuses_by_name(other)
        it_comes_back_without_a_network(site, wall)


main()
