"""Does an owner with public lists fit a small server? The memory, disk and CPU of member, collector and host.

A lone member with the settings of `credimus setup member` follows the eight lists of the starter set as they were
recorded, every six hours, from a local web server. Its host blocks with nftables. The clocks of member and collector
are moved on by libfaketime, so the idle blocks between two runs are skipped. All runs in a network namespace with
nothing but its loopback.

Memory is what the processes have written to, added up every 10 ms; program and libraries are shared, and come on top.
The exit status is 1 if the first program exceeds a bound, which holds for the lists as they were.
"""

import argparse
import contextlib
import lzma
import os
import re
import resource
import socket
import statistics
import subprocess
import sys
import threading
import time
from collections.abc import Iterator
from pathlib import Path

from groups import cpu_seconds

# isort: split
import clocks
import network
from firewalls import family
from publishers import Publishers

LISTS, TICKS_A_DAY, TICK_S, BACKUPS = 8, 4, 6 * 3600, 7
MEMORY_MB_MAX, DISK_MB_MAX = 128, 1000
# The replay begins so long ago, since the host keeps the real clock.
AGE_S = 33 * clocks.DAY
PARTS = ("member", "collector", "host")
Lines = list[list[tuple[bytes, int]]]
Figures = dict[str, float]


def recorded(folder: str, copies: int) -> Lines:
    """Each list's lines, with a bit for each tick that has them. Scrambling has put some addresses into reserved
    ranges, so all are folded into 32.0.0.0/3. Further copies of an address lie elsewhere in it."""
    lists: Lines = [[] for _ in range(LISTS)]
    number = 0
    with lzma.open(Path(folder, "histories.txt.xz"), "rt") as lines:
        for step, kind, *histories in map(str.split, lines):
            number += int(step, 16)
            length = kind if kind.startswith("/") else ""
            for copy in range(1 if length else copies):
                first = socket.inet_ntoa((1 << 29 | (number + copy * 2654435761) % (1 << 29)).to_bytes(4, "big"))
                line = f"{first}{length}\n".encode()
                for lines_of_list, history in zip(lists, histories, strict=False):
                    if history != "0":
                        lines_of_list.append((line, int(history, 16)))
    return lists


def memory_mb(root: int) -> float:
    total = 0
    with contextlib.suppress(OSError):
        for pid in family(root):
            total += sum(map(int, re.findall(r"Rss(?:Anon|Shmem):\s*(\d+)", Path(f"/proc/{pid}/status").read_text())))
    return total * 1024 / 1e6


def disk_mb(folder: str, pattern: str = "*") -> float:
    return sum(file.stat().st_blocks for file in Path(folder).glob(pattern) if file.name != "log") * 512 / 1e6


class Server(clocks.FastForward):
    """The three parts on one machine."""

    def __init__(self, binary: str, cgroup: Path | None) -> None:
        self.entry = ["sh", "-c", 'echo $$ >"$0" && exec "$@"', f"{cgroup}/cgroup.procs"] if cgroup else []
        self.ahead = -AGE_S
        super().__init__(binary)
        self.skip(-AGE_S)
        self.member = self.members[0]
        self.member.configure(retain="21d")
        self.member.use_tls("127.0.0.1")
        self.pids: dict[str, int] = {}
        self.peaks = dict.fromkeys((*PARTS, "together"), 0.0)
        self.host_log = Path(self.directory, "host.log")

    def command(self, member: object, *options: str) -> list[str]:
        return [*self.entry, *super().command(member, *options)]

    def command_environment(self) -> dict[str, str]:
        return os.environ | clocks.faked(clocks.library(), "") | {"FAKETIME": f"{self.ahead:+d}"}

    def watch(self) -> None:
        while pids := dict(self.pids):
            now = {part: memory_mb(pid) for part, pid in pids.items()}
            for part, size in (*now.items(), ("together", sum(now.values()))):
                self.peaks[part] = max(self.peaks[part], size)
            time.sleep(0.01)

    @contextlib.contextmanager
    def with_host(self) -> Iterator[None]:
        token = f"{self.directory}/host.token"
        self.run("token", "add", self.member.directory, "host", "--role", "own", "-o", token)
        line = [
            *self.entry,
            self.binary,
            "follow",
            f"https://{self.member.config['api']},{token}",
            "--own",
            "--nftables",
        ]
        line += ["--genesis", self.genesis, "--ca", f"{self.member.directory}/tls-ca.crt", "--log-changes"]
        line += ["--state", f"{self.directory}/host", "--max-age", "40d", "--expire", "40d"]
        with self.host_log.open("w") as log, subprocess.Popen(line, stderr=log) as host:
            self.pids = {"member": self.member.process.pid, "host": host.pid}
            threading.Thread(target=self.watch, daemon=True).start()
            try:
                yield
            finally:
                self.pids = {}
                host.terminate()

    def is_applied(self) -> bool:
        visits = self.member.get("/v1/followers")["followers"]
        return any(visit["state"] == "current" and visit.get("applied") for visit in visits)

    def feed(self, options: list[str]) -> None:
        line = [*self.entry, self.binary, "feed", self.member.directory, *options, "--source", "public", "--for", "7d"]
        said = Path(self.directory, "feed.log")
        with (
            said.open("w") as log,
            subprocess.Popen(line, stdout=log, stderr=log, env=self.command_environment()) as feed,
        ):
            self.pids["collector"] = feed.pid
        del self.pids["collector"]
        assert feed.returncode == 0, said.read_text()
        self.settle()
        self.wait_until(self.is_applied, f"the host has applied the list; see {self.host_log}")

    def cpu_s(self) -> Figures:
        """The collector's is that of all commands that have ended."""
        usage = resource.getrusage(resource.RUSAGE_CHILDREN)
        running = {part: cpu_seconds(family(pid)) for part, pid in self.pids.items()}
        return running | {"collector": usage.ru_utime + usage.ru_stime}

    def back_up(self) -> float:
        """As its release's timer does. Returns the size."""
        gzip = ["--gzip"] if "--gzip" in self.run("backup", "--help") else []
        self.run("backup", self.member.directory, f"{self.directory}/backup.tar", "--all", "--keep", "1", *gzip)
        return disk_mb(self.directory, "backup*.tar")


def replay(server: Server, lists: Lines, days: int) -> Figures:
    """The disk is the largest of the last seven days, with their backups."""
    publishers, names = Publishers(), [f"list{i}" for i in range(LISTS)]
    cpu, disks, backups = dict.fromkeys(PARTS, 0.0), [], []
    for tick in range(days * TICKS_A_DAY):
        for name, lines in zip(names, lists, strict=True):
            publishers.texts[name] = b"".join(line for line, ticks in lines if ticks >> tick & 1)
        before = server.cpu_s()
        server.feed(publishers.options(names))
        time.sleep(1.2)  # member and host give memory back after a second
        cpu = {part: cpu[part] + seconds - before[part] for part, seconds in server.cpu_s().items()}
        if (tick + 1) % TICKS_A_DAY == 0 and tick >= (days - BACKUPS) * TICKS_A_DAY:
            disks.append(disk_mb(server.member.directory))
            backups.append(server.back_up())
        resting = {part: memory_mb(pid) for part, pid in server.pids.items()}
        server.skip(TICK_S)
    blocked = len(re.findall(r"\d+\.\d+\.\d+\.\d+", network.call("nft", "list", "ruleset")))
    return {
        "entries in the kernel": blocked,
        **{f"peak memory, MB: {part}": size for part, size in server.peaks.items()},
        **{f"memory at rest, MB: {part}": size for part, size in resting.items()},
        **{f"CPU, seconds a day: {part}": cpu[part] / days for part in PARTS},
        "disk, MB: member": max(disks),
        "disk, MB: member and backups": max(disks) + statistics.mean(backups) * BACKUPS,
        "log, kB: host": server.host_log.stat().st_size / 1000,
    }


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("credimus", nargs="+", help="one binary, or several to compare")
    parser.add_argument("--days", type=int, default=32, choices=range(1, 33), metavar="1..32")
    parser.add_argument("--copies", type=int, default=1, help="so many times the addresses")
    parser.add_argument("--cgroup", type=Path, help="the folder of a control group for the three, with a memory limit")
    options = parser.parse_args()
    if "OUTSIDE" not in os.environ or clocks.library() is None:
        parser.error("this takes libfaketime, and OUTSIDE=FOLDER with the recorded lists")
    network.enter()
    lists, columns = recorded(os.environ["OUTSIDE"], options.copies), []
    for binary in options.credimus:
        with Server(os.path.abspath(binary), options.cgroup) as server, server.with_host():
            columns.append(replay(server, lists, options.days))
        network.call("nft", "flush", "ruleset")
    print(f"| | {' | '.join(options.credimus)} |\n" + "|---" * (len(columns) + 1) + "|")
    for what in columns[0]:
        print(f"| {what} | {' | '.join(f'{column[what]:,.1f}' for column in columns)} |")
    fits = (
        columns[0]["peak memory, MB: together"] < MEMORY_MB_MAX
        and columns[0]["disk, MB: member and backups"] < DISK_MB_MAX
    )
    return 0 if fits or options.copies > 1 else 1


if __name__ == "__main__":
    sys.exit(main())
