"""An owner's member and hosts as `setup` makes them below a root, each host with a kernel's network of its own. For
tests and a benchmark."""

import contextlib
import json
import os
import re
import shlex
import socket
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path

import network
from cluster import Cluster

BINARY = os.path.abspath(os.environ["CREDIMUS"])
HUB = f"{network.SUBNET}.254"
LISTED, OTHER, HOTEL, OFFICE = (f"198.51.100.{n}" for n in (7, 8, 100, 200))
LISTED_V6, HUB_V6 = "2001:db8:5::9", "fd77::ffff"
RUNNING = contextlib.ExitStack()
SHARED: dict[str, str] = {}  # by all processes


class Machine:
    def __init__(self, work: Path, hostname: str, number: int | None = None) -> None:
        self.root, self.number, self.hostname = Path(tempfile.mkdtemp(dir=work)), number, hostname
        self.settings = self.root / "etc/credimus/lists/nftables.env"
        self.process: subprocess.Popen[bytes] | None = None
        self.client = "10.0.0.1"
        self.write("etc/machine-id", os.urandom(16).hex())

    def write(self, name: str, text: str) -> Path:
        (self.root / name).parent.mkdir(parents=True, exist_ok=True)
        (self.root / name).write_text(text)
        return self.root / name

    def words(self, *words: object, first: str = "true") -> list[str]:
        inside = network.inside(self.number) if self.number is not None else []
        known = {"CREDIMUS_ROOT": self.root, "SSH_CONNECTION": f"{self.client} 50000 {HUB} 22", **SHARED}
        script = f'hostname "$0" && {first} && exec "$@"'
        variables = [f"{name}={value}" for name, value in known.items()]
        return [
            *inside,
            "unshare",
            "--uts",
            "--mount",
            "sh",
            "-c",
            script,
            self.hostname,
            "env",
            *variables,
            *map(str, words),
        ]

    def run(self, line: str, expect: int | None = 0, text: str = "", first: str = "true") -> str:
        words = shlex.split(line) + ["--root", str(self.root)] * line.startswith("setup")
        done = subprocess.run(
            self.words(BINARY, *words, first=first), input=text, capture_output=True, text=True, check=False
        )
        assert expect in (None, done.returncode), f"{line}: {done.returncode}\n{done.stdout}{done.stderr}"
        return done.stdout + done.stderr

    def start(self, *words: object) -> None:
        self.stop()
        log = RUNNING.enter_context((self.root / "log").open("w"))
        self.process = RUNNING.enter_context(subprocess.Popen(self.words(BINARY, *words), stderr=log))
        RUNNING.callback(self.process.kill)

    def stop(self) -> None:
        if self.process is not None:
            self.process.terminate()
            self.process.wait()

    def says(self, pattern: str, line: str = "status --check") -> None:
        try:
            Cluster.wait_until(
                lambda: re.search(pattern, self.run(line, None), re.M | re.S), f"{line} says {pattern}"
            )
        except AssertionError:
            print(self.run(line, None), (self.root / "log").read_text()[-2000:])
            raise


class Member(Machine):
    def __init__(self, work: Path) -> None:
        super().__init__(work, "alpha")
        self.directory = self.root / "var/lib/credimus/alpha"
        said = self.run(f"setup member {HUB} --member alpha --expires 90d")
        assert f"its page is at https://{HUB}:8100/" in said, said
        self.line, self.sign_in = said.splitlines()[-1], re.findall("paste what this prints: credimus (.*)", said)[0]
        self.come_up()

    def come_up(self) -> None:
        self.start("start")
        self.says("^OK|^WARNING")

    def hosts(self) -> dict[str, dict]:
        return {host["name"]: host for host in json.loads(self.run("status --json"))["hosts"]}


class Host(Machine):
    def follow(self) -> None:
        """As systemd would."""
        known = dict(re.findall(r"^(\w+)=(.*)", re.sub(r'"|\\\n', "", self.settings.read_text()), re.M))
        state = self.root / "var/lib/credimus-follow/nftables/state"
        state.parent.mkdir(parents=True, exist_ok=True)
        self.start(
            "follow",
            *known["MEMBERS"].split(),
            "--genesis",
            known["GENESIS"],
            "--state",
            state,
            *known["OPTIONS"].split(),
        )
        self.says("^OK: all is well\n$")

    def join(self, member: Member, options: str = "") -> str:
        said = self.run(f"setup host {options}", text=member.line)
        self.follow()
        return said

    def drops(self, source: str, port: int = 22) -> bool:
        """Nothing listens, so a packet that passes is refused at once."""
        address = f"fd77::{self.number + 1}" if ":" in source else network.address(self.number)
        with contextlib.suppress(ConnectionRefusedError):
            try:
                socket.create_connection((address, port), 0.5, (source, 0)).close()
            except TimeoutError:
                return True
        return False


@contextlib.contextmanager
def world(machines: int) -> Iterator[Path]:
    network.enter()
    with tempfile.TemporaryDirectory() as folder, RUNNING:
        RUNNING.callback(network.Network(machines).close)
        network.call("ip", "link", "set", "hub", "address", "02:00:00:00:00:01")
        network.call("ip", "route", "add", "local", "198.51.100.0/24", "dev", "lo")
        for address in (f"{HUB_V6}/64", LISTED_V6):
            network.call("ip", "address", "add", address, "dev", "hub", "nodad")
        for number in range(machines):
            routes = f"address add fd77::{number + 1}/64 dev eth0 nodad\n"
            routes += f"route add default via {HUB}\nroute add default via {HUB_V6}\n"
            network.call(*network.inside(number, "ip", "-batch", "-"), text=routes)
        yield Path(folder)
