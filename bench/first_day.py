"""From five public lists on a web server to a host's kernel, beside iprange piped into `nft -f`.

usage: NETWORKS=FOLDER CREDIMUS=PROGRAM python3 bench/first_day.py [ROUNDS]      (default: 5)

The lists are the last day of the first five recorded ones (next_day.py), as IPv4, since iprange knows nothing else.
Each round has a new lone member and its idle host. iprange reads files, and can only unite them.
All runs in a network namespace with nothing but its loopback, and no packet goes to a listed address.
"""

import collections
import os
import re
import resource
import statistics
import subprocess
import sys
import tempfile
import time
from ipaddress import IPv4Address
from pathlib import Path

from groups import cpu_seconds

# isort: split
import days
import network
from cluster import Cluster
from firewalls import family
from publishers import Publishers

NAMES = [f"list{i}" for i in range(5)]
PIPE = """{
    echo 'table inet plain { set bad { type ipv4_addr; flags interval; elements = {'
    iprange --print-suffix , "$@"
    echo '}; }; chain input { type filter hook input priority 0; ip saddr @bad drop; }; }'
} | nft -f -"""
Figures = dict[str, float]


def publish(server: Publishers, folder: str) -> None:
    """Scrambling has put some addresses into reserved ranges, so all are folded into 32.0.0.0/3."""
    histories = days.recorded_networks(os.environ["NETWORKS"])
    today = [(IPv4Address(1 << 29 | a % (1 << 29)), n, h[-1]) for (a, n), h in histories.items() if h[-1]]
    for i, name in enumerate(NAMES):
        server.publish(name, (f"{first}/{n}" if n else str(first) for first, n, mask in today if mask >> i & 1))
        Path(folder, name).write_bytes(server.texts[name])


def spent(daemons: list[int]) -> float:
    """Seconds of CPU of these, and of all commands that have ended."""
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime + cpu_seconds(daemons)


def in_kernel() -> set[str]:
    return set(re.findall(r"\d+\.\d+\.\d+\.\d+", network.call("nft", "list", "ruleset")))


def measure_feed(group: Cluster, server: Publishers, daemons: list[int], expected: set[str]) -> Figures:
    """The time includes reading the kernel's sets back."""
    feed = "feed", group.members[0].directory, *server.options(NAMES), "--source", "public", "--for", "14d"
    began = time.monotonic()
    group.run(*feed)
    while not expected <= in_kernel():
        assert time.monotonic() - began < 30, "the kernel lacks entries"
    took = time.monotonic() - began
    time.sleep(1.5)
    before = spent(daemons)
    assert " 0 submitted" in group.run(*feed)
    return {"feed: to the kernel": took, "feed, member and host: CPU of an unchanged run": spent(daemons) - before}


def measure_ours(server: Publishers, files: list[str]) -> Figures:
    group = Cluster(1)
    member, token = group.members[0], f"{group.directory}/host.token"
    member.use_tls("127.0.0.1")
    with group:
        expected = {line.split("/")[0] for line in days.entries(group.run("combine", *files, "--witnesses", "2"))}
        group.run("token", "add", member.directory, "host", "--role", "own", "-o", token)
        line = [group.binary, "follow", f"https://{member.config['api']},{token}", "--own", "--nftables"]
        line += ["--genesis", group.genesis, "--ca", f"{member.directory}/tls-ca.crt"]
        with subprocess.Popen([*line, "--state", f"{group.directory}/host"], stderr=subprocess.DEVNULL) as host:
            try:
                group.wait_until(lambda: "credimus" in network.call("nft", "list", "tables"), "the host follows")
                print(f"{len(expected):,} entries", file=sys.stderr)
                return measure_feed(group, server, [member.process.pid, *family(host.pid)], expected)
            finally:
                host.terminate()


def measure_pipe(files: list[str]) -> Figures:
    began, before = time.monotonic(), spent([])
    subprocess.run(["bash", "-o", "pipefail", "-c", PIPE, "pipe", *files], check=True)
    return {"pipe: to the kernel": time.monotonic() - began, "pipe: CPU of any run": spent([]) - before}


def main(rounds: int = 5) -> None:
    if "NETWORKS" not in os.environ:
        sys.exit(__doc__)
    network.enter()
    server, seen = Publishers(), collections.defaultdict(list)
    with tempfile.TemporaryDirectory() as folder:
        publish(server, folder)
        files = [f"{folder}/{name}" for name in NAMES]
        for measure in (lambda: measure_pipe(files), lambda: measure_ours(server, files)) * rounds:
            for what, seconds in measure().items():
                seen[what].append(seconds)
            network.call("nft", "flush", "ruleset")
    for what, times in seen.items():
        print(f"{what:48} {statistics.median(times):5.2f} s ({min(times):.2f} to {max(times):.2f})")


main(*map(int, sys.argv[1:]))
