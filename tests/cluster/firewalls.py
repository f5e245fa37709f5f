"""A group, and hosts in network namespaces of their own that follow its list, for tests and a benchmark.

Call `network.enter()` first. The members run beside the bridge, and so do the attackers, who may have any address.
"""

import contextlib
import ctypes
import json
import os
import re
import socket
import subprocess
import sys
from collections.abc import Callable, Iterable, Iterator
from ipaddress import ip_address
from pathlib import Path

import network
import skips
from cluster import WATCHDOG_S, Cluster

ROOT = Path(__file__).resolve().parents[2]
HUB = {4: f"{network.SUBNET}.254", 6: "fd77::ffff"}
DOOR = 9
CLONE_NEWNET, IP_TRANSPARENT, IPV6_FREEBIND = 0x40000000, 19, 78
BOUNCER_KEY = "a-key-for-tests-only"


def recipe(language: str, containing: str = "") -> str:
    """A block of the manual."""
    manual = (ROOT / "docs/use/follow.md").read_text() + (ROOT / "docs/use/outputs.md").read_text()
    blocks = re.findall(rf"^```{language}\n(.*?)^```", manual, re.M | re.S)
    return next(str(block) for block in blocks if containing in block)


def unpacked(path: str) -> str:
    found = Path(os.environ.get("CREDIMUS_INTEROP", ROOT / "build/interop")).resolve() / path
    if not found.exists():
        skips.skip(f"{found} is missing: `make interop` downloads it")
    return str(found)


def family(process: int) -> list[int]:
    """It, and all that descend from it."""
    lists = Path(f"/proc/{process}/task").glob("*/children")
    return [process, *(each for path in lists for child in path.read_text().split() for each in family(int(child)))]


def join(namespace: str) -> None:
    with open(namespace) as file:
        assert ctypes.CDLL(None).setns(file.fileno(), CLONE_NEWNET) == 0


class Machine:
    def __init__(self, site: "Site", number: int) -> None:
        self.site, self.number = site, number
        self.addresses = {4: network.address(number), 6: f"fd77::{number + 1}"}
        self.folder = Path(site.directory, f"host{number}")
        self.folder.mkdir()
        self.processes: dict[str, subprocess.Popen[bytes]] = {}
        self.environment: list[str] = []  # for a bouncer, as NAME=VALUE
        self.is_served: Callable[[str], bool] | None = None  # asks a web server, in the place of sending packets
        routes = [
            f"address add {self.addresses[6]}/64 dev eth0 nodad",
            *(f"route add default via {a}" for a in HUB.values()),
        ]
        self.run("ip", "-batch", "-", text="\n".join(routes))
        with self.entered():
            self.door = socket.socket(socket.AF_INET6, socket.SOCK_DGRAM)
        self.door.bind(("::", DOOR))
        self.door.settimeout(WATCHDOG_S)

    @contextlib.contextmanager
    def entered(self) -> Iterator[None]:
        """Sockets that are made meanwhile are this machine's."""
        with open("/proc/thread-self/ns/net") as home:
            join(f"/run/netns/m{self.number}")
            try:
                yield
            finally:
                join(f"/proc/self/fd/{home.fileno()}")

    def run(self, *command: str, text: str | None = None) -> str:
        return str(network.call(*network.inside(self.number, *command), text=text))

    def start(self, name: str, *command: str) -> subprocess.Popen[bytes]:
        with (self.folder / f"{name}.log").open("wb") as log:
            words = network.inside(self.number, *command)
            self.processes[name] = subprocess.Popen(words, cwd=self.folder, stdout=log, stderr=log)
        return self.processes[name]

    def log(self, name: str = "follower") -> str:
        return (self.folder / f"{name}.log").read_text()

    def await_log(self, words: str, name: str = "follower") -> None:
        Cluster.wait_until(lambda: words in self.log(name), f"{name} says: {words}")

    def stop(self, name: str = "follower") -> int:
        self.processes[name].terminate()
        return self.processes.pop(name).wait(WATCHDOG_S)

    def following(self, *options: str, state: str = "state") -> list[str]:
        trust = "--genesis", self.site.genesis, "--state", str(self.folder / state)
        return [self.site.binary, "follow", *self.site.sources, *trust, *options]

    def follow(self, *options: str) -> subprocess.Popen[bytes]:
        return self.start("follower", *self.following(*options))

    def follow_for_bouncers(self, *options: str) -> None:
        def listens() -> bool:
            with self.entered(), socket.create_connection(("127.0.0.1", 8081)):
                return True

        (self.folder / "keys").write_text(f"# for tests\n{BOUNCER_KEY}\n")
        self.follow("--bouncers", "127.0.0.1:8081", "--bouncer-keys", "keys", *options)
        Cluster.wait_until(listens, "the follower listens")

    def start_bouncer(self, interval: str, kind: str = "firewall", **more: str) -> subprocess.Popen[bytes]:
        """Debian's, with its packaged settings but for these. It can reach no server but the follower."""
        changes = {
            "mode": "nftables",
            "api_url": "http://127.0.0.1:8081/",
            "api_key": BOUNCER_KEY,
            "daemonize": "false",
        }
        changes |= {"update_frequency": interval, "log_mode": "stdout", "log_dir": ".", "pid_dir": ".", **more}
        program = f"crowdsec-{kind}-bouncer"
        text = Path(unpacked(f"etc/crowdsec/bouncers/{program}.yaml")).read_text().split("\nprometheus:")[0]
        for name, value in changes.items():
            text = re.sub(rf"^{name}:.*", f"{name}: {value}", text, flags=re.M)
        (self.folder / "bouncer.yaml").write_text(text + "\nprometheus:\n  enabled: false\n")
        return self.start("bouncer", "env", *self.environment, unpacked(f"usr/bin/{program}"), "-c", "bouncer.yaml")

    def lets_in(self, *senders: str) -> list[str]:
        """The hub's own packets come last, so whatever passes has arrived before them."""
        if self.is_served is not None:
            return list(filter(self.is_served, senders))
        pilots = {HUB[ip_address(sender).version] for sender in senders}
        for sender in (*senders, *pilots):
            version = ip_address(sender).version
            with socket.socket(socket.AF_INET if version == 4 else socket.AF_INET6, socket.SOCK_DGRAM) as knock:
                knock.setsockopt(
                    *((socket.SOL_IP, IP_TRANSPARENT) if version == 4 else (socket.IPPROTO_IPV6, IPV6_FREEBIND)), 1
                )
                knock.bind((sender, 0))
                knock.sendto(sender.encode(), (self.addresses[version], DOOR))
        arrived: set[str] = set()
        while not pilots <= arrived:
            arrived.add(self.door.recv(64).decode())
        return [sender for sender in senders if sender in arrived]

    def await_verdicts(self, dropped: Iterable[str] = (), passed: Iterable[str] = ()) -> None:
        senders, expected = [*dropped, *passed], list(passed)
        Cluster.wait_until(lambda: self.lets_in(*senders) == expected, f"of {senders}, {expected} get in")

    def elements(self, table: str = "credimus_threats") -> int:
        objects = json.loads(self.run("nft", "--json", "list", "table", "inet", table))["nftables"]
        return sum(len(each["set"].get("elem", [])) for each in objects if "set" in each)


class Site(Cluster):
    def __init__(self, machines: int, members: int = 4) -> None:
        super().__init__(members)
        self.binary = os.path.abspath(self.binary)
        self.network = network.Network(machines)
        network.call("ip", "address", "replace", f"{HUB[6]}/64", "dev", "hub", "nodad")
        self.machines = [Machine(self, number) for number in range(machines)]
        for member in self.members:
            member.configure(api=f"{HUB[4]}:{network.API_PORT + member.number}")
        os.environ["CREDIMUS_ALLOW_HTTP"] = " ".join(f"http://{member.config['api']}" for member in self.members)
        self.sources = [",".join(self.access(number, "list")) for number in (members - 1, members - 2)]

    def access(self, number: int, role: str) -> tuple[str, str]:
        """A member's URL, and the file of a new token."""
        member, file = self.members[number], f"{self.directory}/{role}{number}.token"
        self.run("token", "add", member.directory, role, "--role", role, "-o", file)
        return f"http://{member.config['api']}", file

    def tell(self, *subjects: str, members: Iterable[int] = range(3), ack: str = "committed") -> None:
        items = [{"topic": "threats", "subject": subject, "observation": "seen", "llr": 3} for subject in subjects]
        for number in members:
            self.members[number].tell_lines(items, ack=ack)

    def retract(self, subject: str) -> None:
        for member in self.members[:3]:
            self.run("retract", member.directory, subject, "seen", "--topic", "threats")

    def __exit__(self, kind: type[BaseException] | None, value: object, trace: object) -> None:
        for machine in self.machines:
            for process in machine.processes.values():
                process.kill()
                process.wait()
            for log in machine.folder.glob("*.log") if kind is not None else ():
                print(f"--- {log}\n{log.read_text()[-3000:]}", file=sys.stderr)
            machine.door.close()
        super().__exit__(kind, value, trace)
        self.network.close()
