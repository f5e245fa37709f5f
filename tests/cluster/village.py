"""Guides for several machines are run as written, on hosts that are network namespaces.

A block says in its first line on which hosts it is typed; the first of them stands there for each host's own name."""

import os
import pathlib
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable

import network

SOURCE = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(SOURCE / "tests" / "docs"))
import pages
from cluster import WATCHDOG_S

HOSTS = ["alpha", "beta", "gamma", "delta", "eagle"]
FOUNDERS = HOSTS[:4]
CARD = re.compile(r"credimus-member:(\w+)/\S+")


class Village:
    """The hosts, their terminals, and the chat that all of them read."""

    def __init__(self, folder: pathlib.Path) -> None:
        self.folder = folder
        self.binary = os.path.abspath(os.environ["CREDIMUS"])
        self.network = network.Network(len(HOSTS))
        self.chat, self.cards, self.running = [], {}, {}
        tools = folder / "bin"
        tools.mkdir()
        (tools / "credimus").symlink_to(self.binary)
        self.environment = {"PATH": f"{tools}:{os.environ['PATH']}", "LC_ALL": "C.UTF-8", "HOME": str(folder)}
        names = folder / "hosts"
        names.write_text(
            "127.0.0.1 localhost\n" + "".join(f"{network.address(i)} {name}.example\n" for i, name in enumerate(HOSTS))
        )
        network.call("mount", "--bind", str(names), "/etc/hosts")
        for name in HOSTS:
            (folder / name).mkdir()

    def terminal(self, host: str, command: str, text: str = "") -> str:
        done = subprocess.run(
            network.inside(HOSTS.index(host), "sh", "-c", command),
            cwd=self.folder / host,
            env=self.environment,
            input=text,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            timeout=WATCHDOG_S,
            check=False,
        )
        assert done.returncode == 0, f"{host}$ {command}\n{done.stdout}"
        return done.stdout

    def start(self, host: str, command: str) -> None:
        """In a terminal of its own, until somebody presses Ctrl-C there."""
        log = open(self.folder / f"{host}.log", "ab+")
        begins = log.seek(0, os.SEEK_END)
        self.running[host] = subprocess.Popen(
            network.inside(HOSTS.index(host), *command.split()),
            cwd=self.folder / host,
            env=self.environment,
            stdin=subprocess.DEVNULL,
            stdout=log,
            stderr=log,
        )
        end = time.monotonic() + WATCHDOG_S
        while time.monotonic() < end and self.running[host].poll() is None:
            log.seek(begins)
            if b" is up: members at " in log.read():
                return
            time.sleep(0.05)
        raise AssertionError(f"{host} does not start:\n{(self.folder / f'{host}.log').read_text()}")

    def stop(self, host: str, how: signal.Signals = signal.SIGINT) -> None:
        process = self.running.pop(host)
        process.send_signal(how)
        process.wait(WATCHDOG_S)

    def type(self, host: str, line: str) -> str:
        """One line of a block, with the line from the chat where the page has that of an example."""
        line = CARD.sub(lambda match: self.cards[match.group(1)], line)
        if line.startswith("credimus start "):
            self.start(host, line)
            return ""
        said = self.terminal(host, line, "\n".join(self.chat) if "group new" in line else "")
        for match in CARD.finditer(said):
            self.cards[match.group(1)] = match.group(0)
            self.chat.append(f"10:42 {host}: here is mine: {match.group(0)}")
        for file in re.findall(r"\b(\w+\.json)\b", line) if "group" in line else []:
            for other in HOSTS:
                if other != host:
                    shutil.copy(self.folder / host / file, self.folder / other / file)
        return said

    def status(self, host: str) -> str:
        return self.terminal(host, f"credimus status {host}")


def blocks_of(page: str, heading: str) -> list[tuple[str, str]]:
    """From that heading to the end."""
    return pages.BLOCKS.findall((SOURCE / page).read_text(encoding="utf-8").split(f"\n## {heading}\n")[1])


def hosts_of(first_line: str) -> list[str]:
    if first_line == "# on each host, with its own name":
        return FOUNDERS
    return re.fullmatch(r"# on (.*)", first_line).group(1).split(", ")


def run_block(village: Village, block: str, expected: str) -> dict[str, str]:
    first, *lines = block.rstrip("\n").split("\n")
    hosts = hosts_of(first)
    own = hosts[0]
    said = {host: "" for host in hosts}
    for line in lines:  # all type the first, then all the second
        for host in hosts:
            said[host] += village.type(host, re.sub(rf"\b{own}\b(?!/)", host, line) if len(hosts) > 1 else line)
    assert not expected or any(pages.same(expected, text) for text in said.values()), (
        f"the page says\n{expected}\nand this is printed:\n{said}"
    )
    return said


def all_agree(village: Village, hosts: list[str]) -> None:
    """All of them are linked with all others, and stand at one certified height."""

    def one() -> bool:
        seen = [village.status(host) for host in hosts]
        heights = {re.search(r"epoch (\d+) .*\n  height (\d+) .*certified (\d+)", text).groups() for text in seen}
        return len(heights) == 1 and all(len(re.findall(r" up  ", text)) == len(hosts) - 1 for text in seen)

    end = time.monotonic() + WATCHDOG_S
    while not one():
        assert time.monotonic() < end, "\n".join(village.status(host) for host in hosts)
        time.sleep(0.2)


def visit(story: Callable[[Village], None]) -> None:
    network.enter()
    with tempfile.TemporaryDirectory(prefix="credimus-founding-") as folder:
        village = Village(pathlib.Path(folder))
        try:
            story(village)
        finally:
            for host in list(village.running):
                village.stop(host, signal.SIGKILL)
            network.call("umount", "/etc/hosts")
            village.network.close()
