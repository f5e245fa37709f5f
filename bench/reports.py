"""How many sightings a second a member takes from 100 hosts, and what one `credimus report` costs.

usage: python3 bench/reports.py [SIGHTINGS [LINES_A_REQUEST]]      (default: 400000 100)
"""

import ipaddress
import os
import statistics
import sys
import time
from concurrent.futures import ThreadPoolExecutor

from groups import Cluster, cpu_seconds

from hosts import Host, reported

HOSTS = 100
BANS = 20


def bodies_of(numbers: range, lines: int) -> list[str]:
    """Every address is new, and they are scattered."""
    addresses = [str(ipaddress.ip_address((32 << 24) + n * 2654435761 % (1 << 29))) for n in numbers]
    return ["\n".join(addresses[at : at + lines]) for at in range(0, len(addresses), lines)]


def send(host: Host, bodies: list[str]) -> list[float]:
    link, waits = host.member.connection(), []
    for body in bodies:
        began = time.monotonic()
        answer = host.member.post("/v1/topics/threats/sightings", body, token=host.token, connection=link)
        waits.append(time.monotonic() - began)
        assert answer["refused"] == 0, answer
    return waits


def measure_bans(host: Host) -> None:
    before = os.times()
    for i in range(BANS):
        host.report(f"198.51.100.{i}")
    after = os.times()
    cpu = after.children_user + after.children_system - before.children_user - before.children_system
    wall = after.elapsed - before.elapsed
    print(f"one command: {1000 * wall / BANS:.0f} ms, {1000 * cpu / BANS:.0f} ms of CPU", flush=True)


def measure_flood(hosts: list[Host], count: int, lines: int) -> None:
    member, each = hosts[0].member, count // HOSTS
    work = [bodies_of(range(i * each, (i + 1) * each), lines) for i in range(HOSTS)]
    cpu, began, count = cpu_seconds([member.process.pid]), time.monotonic(), each * HOSTS
    with ThreadPoolExecutor(HOSTS) as pool:
        waits = [wait for of_host in pool.map(send, hosts, work) for wait in of_host]
    print(f"acknowledged: {count / (time.monotonic() - began):.0f} a second, in requests of {lines}", flush=True)
    print(f"a request: {1000 * statistics.median(waits):.0f} ms at the median, {1000 * max(waits):.0f} ms at most")
    member.cluster.wait_until(lambda: member.get("/v1/sources")["pending"] == 0, "the group has them", seconds=600)
    print(f"executed: {count / (time.monotonic() - began):.0f} a second")
    cpu = cpu_seconds([member.process.pid]) - cpu
    print(f"the member's CPU: {1e6 * cpu / count:.1f} us a sighting", flush=True)
    assert len(reported(member)) == count + BANS


def main() -> None:
    count, lines = (int(sys.argv[i]) if len(sys.argv) > i else usual for i, usual in ((1, 400000), (2, 100)))
    with Cluster(4) as cluster:
        hosts = [Host(cluster.members[0], f"host{i}") for i in range(HOSTS)]
        measure_bans(hosts[0])
        measure_flood(hosts, count, lines)


if __name__ == "__main__":
    main()
