"""What a host's firewall costs the visitors that are not listed, and how long a member with many hosts takes to say
how they are.

usage: python3 bench/wall.py CREDIMUS      (as root)

One thread sends small datagrams to another namespace, whose kernel filters and delivers them in the sender's time.
The follower's table alternates with a bare nftables set of the same addresses, and with no table at all.
"""

import hashlib
import json
import os
import random
import secrets
import socket
import ssl
import statistics
import subprocess
import sys
import time
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

os.environ["CREDIMUS"] = sys.argv[1]
sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "tests/cluster"))
import network
from cluster import Cluster
from owners import HUB, OTHER, Host, Member, world

ENTRIES, PACKETS, ROUNDS, HOSTS = 20000, 100000, 15, 1000
BARE = """table inet bare {{
    set listed {{ type ipv4_addr; elements = {{ {} }}; }}
    chain block {{ type filter hook prerouting priority raw; ip saddr @listed drop; }}
}}"""


def print_row(name: str, figures: list[float], unit: str) -> None:
    print(f"{name:32} {statistics.median(figures):8.3f} {unit} ({min(figures):.3f} to {max(figures):.3f})")


def packets_per_second(number: int) -> float:
    """By this thread's processor time, which includes the receiver's kernel."""
    with socket.socket(type=socket.SOCK_DGRAM) as sender:
        sender.bind((OTHER, 0))
        sender.connect((network.address(number), 9))
        began = time.thread_time()
        for _ in range(PACKETS):
            sender.send(b"x")
        return PACKETS / (time.thread_time() - began)


def measure_packets(alpha: Member, web: Host) -> None:
    draw = random.Random(1)
    listed = {f"11.{draw.randrange(256)}.{draw.randrange(256)}.{draw.randrange(128) * 2}" for _ in range(ENTRIES)}
    web.join(alpha, "--spare-port 25,80,443,465,587,993")
    alpha.run("import - --source bench --ack final", text="\n".join(listed))
    web.says(f"this host blocks {len(listed)} entries", "status")
    network.call(*network.inside(1, "nft", "-f", "-"), text=BARE.format(", ".join(listed)))
    listen = "import socket, time; door = socket.socket(type=socket.SOCK_DGRAM); door.bind(('', 9)); time.sleep(999)"
    doors = [subprocess.Popen(network.inside(number, sys.executable, "-c", listen)) for number in range(3)]
    time.sleep(2)
    rounds = [[packets_per_second(number) for number in range(3)] for _ in range(ROUNDS)]
    for door in doors:
        door.kill()
    for number, name in enumerate(("the follower's table", "a bare set", "no table")):
        print_row(name, [each[number] / 1e6 for each in rounds], "million packets a second")
    print_row("the table beside the bare set", [each[0] / each[1] for each in rounds], "times as fast")


def measure_check(alpha: Member, web: Host) -> None:
    """Each host has a token, a ban, a follower's visit and a check-in."""
    tokens = [secrets.token_hex(32) for _ in range(HOSTS - 1)]
    file = alpha.directory / "tokens.json"
    table = json.loads(file.read_text())
    model = next(each for each in table["tokens"] if each["name"] == "web")
    for number, token in enumerate(tokens):
        table["tokens"].append(model | {"name": f"host{number}", "sha256": hashlib.sha256(token.encode()).hexdigest()})
    file.write_text(json.dumps(table))
    tls = urllib.request.HTTPSHandler(context=ssl.create_default_context(cafile=alpha.directory / "tls-ca.crt"))
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), tls)

    def visit(number: int) -> None:
        address = f"12.0.{number // 256}.{number % 256}"
        for path, body in (
            ("topics/threats/sightings", f"13{address[2:]}\n".encode()),
            ("topics/threats/certificate?since=1", None),
            ("check-in", json.dumps({"addresses": [address]}).encode()),
        ):
            request = urllib.request.Request(
                f"https://{HUB}:8100/v1/{path}", body, {"Authorization": f"Bearer {tokens[number]}"}
            )
            for _ in range(100):
                try:
                    opener.open(request).close()
                except OSError as refusal:  # all hosts call from one address, whose rate is limited
                    if getattr(refusal, "code", 429) == 429:
                        time.sleep(0.1)
                        continue
                break

    with ThreadPoolExecutor(4) as pool:
        list(pool.map(visit, range(len(tokens))))
    Cluster.wait_until(lambda: sum(bool(host["allowed"]) for host in alpha.hosts().values()) >= len(tokens), "all")
    for name, machine in ((f"status --check, {len(alpha.hosts())} hosts", alpha), ("status --check on a host", web)):
        times = []
        for _ in range(ROUNDS):
            began = time.monotonic()
            machine.run("status --check", None)
            times.append(time.monotonic() - began)
        print_row(name, times, "s")


with world(3) as work:
    member, host = Member(work), Host(work, "web", 0)
    measure_packets(member, host)
    measure_check(member, host)
