"""apt upgrades a running group of the last release and its hosts, one machine at a time, and the group moves to the
newest rules. All the while, listed addresses send packets to the hosts, and none may arrive.
"""

import contextlib
import json
import socket
import subprocess
import sys
import threading
import time
from collections.abc import Iterator

import network
from cluster import Cluster
from machines import AGREED, BANNED, DOUBTED, HUB, LATER, PACKAGE, RELEASED, Machine, on_each
from publisher import publishing

MACHINES = ["alpha", "beta", "gamma", "delta", "mail", "firewall"]
RULES_BEFORE, RULES_AFTER = 13, 14
PROBE_PORT, PROBE_PAUSE_S, PROBE_LIMIT_S = 19, 0.002, 1800
COUNT = f"""
import collections, json, socket
door, arrived = socket.socket(type=socket.SOCK_DGRAM), collections.Counter()
door.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1 << 22)
door.bind(("", {PROBE_PORT}))
print(flush=True)
while (source := door.recvfrom(1)[1][0]) != "{HUB}":
    arrived[source] += 1
print(json.dumps(arrived))
"""


@contextlib.contextmanager
def without_a_gap(host: Machine, *listed: str) -> Iterator[None]:
    """DOUBTED is not listed. Its packets go along, and show that the others would have been seen."""
    rounds, ended = [time.monotonic()], threading.Event()

    def send(*sources: str) -> None:
        for source in sources:
            with socket.socket(type=socket.SOCK_DGRAM) as sender:
                sender.bind((source, 0))
                sender.sendto(b"?", (network.address(host.number), PROBE_PORT))

    def probe() -> None:
        while not ended.wait(PROBE_PAUSE_S) and rounds[-1] - rounds[0] < PROBE_LIMIT_S:
            send(DOUBTED, *listed)
            rounds.append(time.monotonic())

    host.drops(*listed)
    counter = subprocess.Popen(network.inside(host.number, sys.executable, "-c", COUNT), stdout=subprocess.PIPE)
    counter.stdout.readline()
    prober = threading.Thread(target=probe)
    prober.start()
    try:
        yield
        assert prober.is_alive()
    finally:
        ended.set()
        prober.join()
        send(HUB)
        arrived = json.loads(counter.communicate(timeout=60)[0])
    assert list(arrived) == [DOUBTED] and arrived[DOUBTED] > 0.99 * len(rounds), (host.name, len(rounds), arrived)
    print(f"deploy: {host.name} has dropped all of {len(rounds) - 1} probes in {rounds[-1] - rounds[0]:.0f} s")


def admit(members: list[Machine], newcomer: Machine) -> None:
    chat: list[str] = []
    members[0].type(f"credimus setup invite {newcomer.name}", chat)
    newcomer.type(f"credimus setup join --address {newcomer.name}.example", chat)
    for member in members:
        member.type("credimus setup admit", chat)
    Cluster.wait_until(lambda: all(each.knows(len(members) + 1) for each in (*members, newcomer)), "all know it")


def spreads(address: str, witnesses: list[Machine], hosts: list[Machine]) -> None:
    on_each(witnesses, lambda member: member.must(f"credimus report {member.directory} {address}"))
    Cluster.wait_until(
        lambda: all(address in host.must("nft list table inet credimus_threats") for host in hosts),
        f"all hosts have {address}",
    )


def rules_of(members: list[Machine]) -> set[int]:
    return {json.loads(member.must(f"credimus status {member.directory} --json"))["rules"] for member in members}


def run(machines: dict[str, Machine]) -> None:
    *members, mail, firewall = machines.values()
    alpha, *partners = members
    hosts = [alpha, mail, firewall]
    with publishing(HUB) as publisher, contextlib.ExitStack() as probes:
        publisher.publish(RELEASED)
        on_each(machines.values(), lambda machine: machine.install_from(publisher, "fail2ban" * (machine in hosts)))
        line = alpha.host_line("alpha.example")
        for host in hosts:
            host.await_jail()
            host.set_up_host(line)
        for count, partner in enumerate(partners, 1):
            admit(members[:count], partner)
        # The hosts have the one from their own member alone, and the other only from the group's certified list.
        mail.ban(BANNED)
        spreads(AGREED, partners, hosts)
        for host in hosts:
            probes.enter_context(without_a_gap(host, BANNED, AGREED))

        publisher.publish(PACKAGE)
        # One host goes before its member, and one after.
        for step, machine in enumerate((firewall, *members, mail)):
            machine.upgrade()
            spreads(f"198.51.100.{100 + 10 * step}", partners, hosts)
        assert rules_of(members) == {RULES_BEFORE}
        for member in partners:
            member.must(f"credimus member propose {member.directory} rules {RULES_AFTER}")
        Cluster.wait_until(lambda: rules_of(members) == {RULES_AFTER}, "the rules move")
        spreads("198.51.100.200", partners, hosts)
        mail.ban(LATER)
        on_each(hosts, lambda host: host.drops(BANNED, AGREED, LATER))
    firewall.must(f"credimus unban {BANNED}")
    on_each(hosts, lambda host: host.drops(AGREED, LATER))
    print(f"deploy: four members and their hosts are upgraded, and on rules {RULES_AFTER}, without a gap in blocking")
