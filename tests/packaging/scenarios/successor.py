"""A partner is gone for good. Its member goes on without it, and three hosts that nobody visits go on with it."""

import threading
import time
from concurrent.futures import ThreadPoolExecutor

from cluster import Cluster
from machines import BANNED, LATER, Machine, on_each

MACHINES = ["alpha", "mail", "web", "beta"]
STATE = "/var/lib/credimus-follow/nftables/state"
STARTED = "systemctl show -p MainPID credimus-follow@nftables"


def has_certified(host: Machine, source: str) -> bool:
    """By the group's list, which the own list can't stand in for."""
    return host.run(f"grep -qs '^entry {source}\\s' {STATE}/list.cert {STATE}/changes").returncode == 0


def drop_the_partner(alpha: Machine, hosts: list[Machine]) -> None:
    said = alpha.must(
        f"systemctl stop credimus@alpha; credimus group continue {alpha.directory} --without beta; "
        "systemctl start credimus@alpha"
    )
    assert "Start the member: systemctl " in said, said
    began = time.monotonic()
    hosts[-1].ban(LATER)
    Cluster.wait_until(lambda: all(has_certified(host, LATER) for host in hosts), "all are in the successor", 60)
    print(f"deploy: the hosts have the successor's first ban after {time.monotonic() - began:.1f} s")


def run(machines: dict[str, Machine]) -> None:
    *hosts, beta = machines.values()
    alpha, done = hosts[0], threading.Event()
    on_each(machines.values(), lambda machine: machine.install(services="fail2ban" * (machine is not beta)))
    line = alpha.host_line("alpha.example")
    for host in hosts:
        host.set_up_host(line)
    alpha.admit(beta)
    hosts[1].ban(BANNED)
    on_each(hosts, lambda host: host.drops(BANNED))
    beta.halt()
    started = [host.must(STARTED) for host in hosts]

    def watch(host: Machine) -> None:
        while not done.is_set():
            assert BANNED in host.dropped(), f"{host.name} has let an earlier ban through"

    with ThreadPoolExecutor(len(hosts)) as pool:
        watchers = [pool.submit(watch, host) for host in hosts]
        try:
            drop_the_partner(alpha, hosts)
        finally:
            done.set()
        for watcher in watchers:
            watcher.result()
    on_each(hosts, lambda host: host.drops(BANNED, LATER))
    assert started == [host.must(STARTED) for host in hosts], "a follower was restarted"

    alpha.halt()
    hosts[1].reboot()
    hosts[1].drops(BANNED, LATER)
    assert "is not used" not in hosts[1].must("journalctl -b -u credimus-follow@nftables")
    alpha.boot()
    said = hosts[1].set_up_host()
    assert "a test ban went through" in said and "clean" not in said, said
