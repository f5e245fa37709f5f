"""What a report costs that comes alone, as from a sensor: four members, beside three nodes of etcd, which bear no liar.

All systems run at once and take turns report by report, so that a busy machine slows them alike. Bytes are those that a
process dirties in the file system, so the temporary folder must be on a disk. This unpacks etcd without starting it:

    scripts/unpack-packages build/interop etcd-server      # gives build/interop/usr/bin/etcd
"""

import argparse
import base64
import collections
import contextlib
import http.client
import json
import pathlib
import statistics
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator
from typing import NamedTuple

from groups import Cluster, address, cpu_seconds, free_base_port, print_rounds

WARM_UP = 600  # the ledger's logs have then reached their sizes
ETCD_NODES = 3


class System(NamedTuple):
    pids: list[int]
    send: Callable[[int], None]


@contextlib.contextmanager
def credimus(binary: str, ack: str, bans: bool) -> Iterator[System]:
    with Cluster(4, binary) as cluster:
        question = cluster.members[0].ask(title="Is the pump worn?", hypotheses=["worn", "sound"])
        links = [member.connection() for member in cluster.members]

        def send(number: int) -> None:
            report = {"question": question, "observation": f"reading {number}", "llr": "0.001"}
            if bans:
                report = {"topic": "threats", "subject": address(number // 4), "observation": "ban", "llr": "1.4"}
            cluster.members[number % 4].post(f"/v1/evidence?ack={ack}", report, connection=links[number % 4])

        yield System([member.process.pid for member in cluster.members], send)


@contextlib.contextmanager
def etcd(binary: str) -> Iterator[System]:
    port, url = free_base_port(ETCD_NODES), "http://127.0.0.1:{}".format
    peers = ",".join(f"e{i}={url(port + i)}" for i in range(ETCD_NODES))
    links = [http.client.HTTPConnection("127.0.0.1", port + 1000 + i, timeout=60) for i in range(ETCD_NODES)]

    def send(number: int) -> None:
        link, key = links[number % ETCD_NODES], base64.b64encode(b"reading %d" % number).decode()
        link.request("POST", "/v3/kv/put", json.dumps({"key": key, "value": base64.b64encode(b"0.001").decode()}))
        assert b"revision" in link.getresponse().read()

    def all_listen() -> bool:
        try:
            for link in links:
                link.close()
                link.connect()
        except ConnectionRefusedError:
            return False
        return True

    with tempfile.TemporaryDirectory() as folder, contextlib.ExitStack() as nodes:
        pids = []
        for i in range(ETCD_NODES):
            command = [binary, "--name", f"e{i}", "--data-dir", f"{folder}/{i}", "--initial-cluster", peers]
            command += ["--listen-peer-urls", url(port + i), "--initial-advertise-peer-urls", url(port + i)]
            command += ["--listen-client-urls", url(port + 1000 + i), "--advertise-client-urls", url(port + 1000 + i)]
            node = nodes.enter_context(subprocess.Popen(command, stderr=subprocess.DEVNULL))
            nodes.callback(node.kill)
            pids.append(node.pid)
        Cluster.wait_until(all_listen, "every node listens")
        yield System(pids, send)


def spent(system: System) -> dict[str, float]:
    """By its average process, so far."""
    lines = (line for pid in system.pids for line in pathlib.Path(f"/proc/{pid}/io").read_text().splitlines())
    dirtied = sum(int(line.split()[1]) for line in lines if line.startswith("write_bytes"))
    return {
        "dirtied at each member, kB": dirtied / 1000 / len(system.pids),
        "CPU at each member, ms": cpu_seconds(system.pids) * 1000 / len(system.pids),
    }


def waits_ms(systems: dict[str, System], numbers: range, pause: float) -> dict[str, list[float]]:
    waits = collections.defaultdict(list)
    for number in numbers:
        for name, system in systems.items():
            began = time.monotonic()
            system.send(number)
            waits[name].append((time.monotonic() - began) * 1000)
            time.sleep(pause / len(systems))
    return waits


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("credimus", nargs="+", help="one binary, or several to compare")
    parser.add_argument("--etcd", help="its binary")
    parser.add_argument("--ack", choices=("local", "available", "committed", "final"), default="committed")
    parser.add_argument("--bans", action="store_true", help="reports addresses to a topic, each by all members")
    parser.add_argument("--reports", type=int, default=400, help="in each round")
    parser.add_argument("--pause", type=float, default=0.04, help="seconds between a system's reports, at least")
    parser.add_argument("--rounds", type=int, default=3)
    options = parser.parse_args()
    seen: dict[str, dict[str, list[float]]] = collections.defaultdict(lambda: collections.defaultdict(list))
    binaries = list(options.credimus)
    for _ in range(options.rounds):
        with contextlib.ExitStack() as stack:
            systems = {name: stack.enter_context(credimus(name, options.ack, options.bans)) for name in binaries}
            if options.etcd:
                systems["etcd"] = stack.enter_context(etcd(options.etcd))
            waits_ms(systems, range(WARM_UP), 0)
            before = {name: spent(system) for name, system in systems.items()}
            for name, waits in waits_ms(systems, range(WARM_UP, WARM_UP + options.reports), options.pause).items():
                seen["wait, p50, ms"][name].append(statistics.median(waits))
                seen["wait, p99, ms"][name].append(statistics.quantiles(waits, n=100)[-1])
                for what, total in spent(systems[name]).items():
                    seen[what][name].append((total - before[name][what]) / options.reports)
        binaries.reverse()
    print_rounds("a lone report", options.rounds, seen, digits=2)


if __name__ == "__main__":
    main()
