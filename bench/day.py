"""What an owner's day costs: disk writes, wake-ups, CPU and memory of a lone member, a host and a mirror.

Bans come and end at their real rate, with those of 14 days in the list, and the figures are scaled to a day. Each part
has an ext4 file system of its own, so its writes include the journal's. All programs that are named run side by side,
each in namespaces of its own, and so does fail2ban for the same new bans (`make interop` gets it).
It needs root and libfaketime.
"""

import argparse
import contextlib
import itertools
import os
import re
import shutil
import signal
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path
from typing import NamedTuple

from groups import Cluster, address, cpu_seconds

# isort: split
import clocks
from firewalls import family, unpacked
from hosts import Host, reported

DAY_S, KEPT_DAYS = 86400, 14
AGE_S = 13 * DAY_S
# Write-ahead logs cost more while they grow. These bans take them to their full length.
WARMING_BANS, PREPARING_S = 500, 90
# Wake-ups are counted over this part of the time between two bans, in which no ban comes or ends.
IDLE_FROM, IDLE_TO, END_AT = 0.15, 0.55, 0.6


def call(*words: str | Path) -> str:
    return subprocess.run(words, check=True, capture_output=True, text=True).stdout


def new_disk(folder: Path) -> Path:
    image = folder.with_suffix(".image")
    folder.mkdir()
    call("mkfs.ext4", "-q", "-b", "4096", "-E", "lazy_itable_init=0,lazy_journal_init=0", image, "600M")
    call("mount", "-o", "loop", image, folder)
    return folder


class Part(NamedTuple):
    name: str
    pid: int
    disk: Path

    def written_mb(self) -> float:
        call("sync", "-f", self.disk)
        device = self.disk.stat().st_dev
        return int(Path(f"/sys/dev/block/{os.major(device)}:{os.minor(device)}/stat").read_text().split()[6]) * 512e-6

    def sum_of(self, files: str, field: str) -> int:
        """Over its processes."""
        total = 0
        for path in (path for pid in family(self.pid) for path in Path(f"/proc/{pid}").glob(files)):
            with contextlib.suppress(OSError):
                total += sum(map(int, re.findall(rf"^{field}:\s*(\d+)", path.read_text(), re.M)))
        return total

    def wakeups(self) -> int:
        return self.sum_of("task/*/status", "voluntary_ctxt_switches")

    def cpu_s(self) -> float:
        """With that of children that have ended."""
        ticks = Path(f"/proc/{self.pid}/stat").read_text().rsplit(")", 1)[1].split()[13:15]
        return cpu_seconds(family(self.pid)) + sum(map(int, ticks)) / os.sysconf("SC_CLK_TCK")


class Pace(NamedTuple):
    rate: int
    rounds: int
    bans: int  # in a round

    @property
    def gap_s(self) -> float:
        return DAY_S / self.rate


def spread(values: list[float], digits: int) -> str:
    return f"{statistics.median(values):.{digits}f} ({min(values):.{digits}f} .. {max(values):.{digits}f})"


def measure(parts: list[Part], ban: Callable[[str], object], pace: Pace, began: float) -> None:
    def await_gaps(gaps: float) -> None:
        time.sleep(max(0, began + gaps * pace.gap_s - time.monotonic()))

    totals, wakeups = [], []
    for number in range(pace.rounds * pace.bans + 1):
        await_gaps(number)
        if number % pace.bans == 0:
            totals.append([(part.written_mb(), part.cpu_s()) for part in parts])
        if len(totals) > pace.rounds:
            break
        ban(address(pace.rate * KEPT_DAYS + number))
        await_gaps(number + IDLE_FROM)
        before = [part.wakeups() for part in parts]
        await_gaps(number + IDLE_TO)
        wakeups.append([part.wakeups() - count for part, count in zip(parts, before, strict=True)])
    for i, part in enumerate(parts):
        written, cpu = (
            spread([(b[i][kind] - a[i][kind]) * pace.rate / pace.bans for a, b in itertools.pairwise(totals)], 0)
            for kind in (0, 1)
        )
        woken = statistics.median(each[i] for each in wakeups) / ((IDLE_TO - IDLE_FROM) * pace.gap_s)
        memory_mb = part.sum_of("smaps_rollup", "Pss") / 1000
        print(f"| {part.name} | {written} | {woken:.1f} | {len(family(part.pid))} | {cpu} | {memory_mb:.0f} |")


def start(stack: contextlib.ExitStack, name: str, disk: Path, *words: str | Path) -> Part:
    process = stack.enter_context(
        subprocess.Popen(words, cwd=disk, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    )
    stack.callback(process.terminate)
    return Part(name, process.pid, disk)


class Backdated(Cluster):
    """Its member begins AGE_S ago, to take the bans that end during the run."""

    is_past = True

    def environment(self, member: object) -> dict[str, str] | None:
        return os.environ | clocks.faked(clocks.library(), "") | {"FAKETIME": f"-{AGE_S}"} if self.is_past else None

    def command_environment(self) -> dict[str, str] | None:
        return self.environment(None)

    def return_with_tls(self) -> None:
        member, self.is_past = self.members[0], False
        member.kill(signal.SIGTERM)
        member.use_tls("127.0.0.1")
        clocks.trust(member)
        member.start()
        self.wait_until(lambda: self.answers(member), "the member is back")


def live_with_credimus(stack: contextlib.ExitStack, folder: Path, binary: str, pace: Pace) -> None:
    tempfile.tempdir = str(new_disk(folder / "member"))
    cluster = Backdated(1, binary)
    member = cluster.members[0]
    stack.enter_context(cluster)
    host, count, ends = Host(member, "host", role="report,own"), pace.rate * KEPT_DAYS, pace.rounds * pace.bans
    began = time.monotonic() + PREPARING_S
    for number in range(ends):
        host.post(address(number), f"?for={round(AGE_S + began - time.monotonic() + (number + END_AT) * pace.gap_s)}")
    assert len(reported(member)) == ends
    cluster.return_with_tls()
    for first in range(ends + WARMING_BANS, count, 1000):
        host.post("\n".join(map(address, range(first, min(first + 1000, count)))))
        time.sleep(0.5)  # a token's rate is bounded
    follow = binary, "follow", f"https://{member.config['api']},{host.token_file}", "--genesis", cluster.genesis
    follow += "--ca", f"{member.directory}/tls-ca.crt", "--state", "state"
    parts = [
        Part("member", member.process.pid, folder / "member"),
        start(stack, "host", new_disk(folder / "host"), *follow, "--own", "--nftables"),
        start(stack, "mirror", new_disk(folder / "mirror"), *follow, "--publish", "www", "--publish-marking", "green"),
    ]
    for number in range(WARMING_BANS):
        host.post(address(ends + number))
        time.sleep(0.02)
    measure(parts, host.post, pace, began)
    blocked = set(re.findall(r"[\d.]+", call("nft", "list", "ruleset")))
    assert address(count + ends - 1) in blocked and address(0) not in blocked, "the host has not kept up"
    head = (folder / "mirror/www/v1/topics/threats/head").read_text()
    assert int(head.split()[-1]) >= member.status()["height"] - 1, "the mirror has not kept up"


def live_with_fail2ban(stack: contextlib.ExitStack, folder: Path, pace: Pace) -> None:
    """The log that it reads is on another disk."""

    def fail_logins(attacker: str) -> None:
        line = (
            f"{time.strftime('%b %e %H:%M:%S')} mail sshd[1]: Failed password for root from {attacker} port 4000 ssh2\n"
        )
        with (folder / "auth.log").open("a") as log:
            log.write(5 * line)

    disk, settings = new_disk(folder / "fail2ban"), shutil.copytree(unpacked("etc/fail2ban"), folder / "etc")
    files = {"logtarget": disk / "log", "dbfile": disk / "db", "socket": folder / "socket", "pidfile": folder / "pid"}
    (settings / "fail2ban.local").write_text(
        "[DEFAULT]\n" + "".join(f"{key} = {path}\n" for key, path in files.items())
    )
    jail = (
        f"backend = polling\nlogpath = {folder}/auth.log\nbanaction = nftables\nbantime = {END_AT * pace.gap_s:.0f}\n"
    )
    (settings / "jail.local").write_text(f"[sshd]\n{jail}")
    (folder / "auth.log").touch()
    os.environ["PYTHONPATH"] = unpacked("usr/lib/python3/dist-packages")
    part = start(stack, "server", disk, unpacked("usr/bin/fail2ban-server"), "-c", settings, "-xf", "start")
    measure([part], fail_logins, pace, time.monotonic() + PREPARING_S)
    assert (disk / "log").read_text().count(" Ban ") == pace.rounds * pace.bans


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("programs", nargs="+", help="builds of credimus, or the word fail2ban")
    parser.add_argument("--rate", type=int, default=2000, help="bans a day")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--bans", type=int, default=21, help="in a round; 21 take a mirror's period of 15 minutes")
    parser.add_argument("--inside", type=Path, help=argparse.SUPPRESS)
    options = parser.parse_args()
    pace = Pace(options.rate, options.rounds, options.bans)
    with contextlib.ExitStack() as stack:
        if options.inside:
            call("ip", "link", "set", "lo", "up")
            if options.programs == ["fail2ban"]:
                live_with_fail2ban(stack, options.inside, pace)
            else:
                live_with_credimus(stack, options.inside, os.path.abspath(options.programs[0]), pace)
            return 0
        again = ["unshare", "--net", "--mount", sys.executable, __file__]
        again += [f"--{name}={value}" for name, value in pace._asdict().items()]
        runs = {}
        for program in options.programs:
            folder = stack.enter_context(tempfile.TemporaryDirectory())
            runs[program] = subprocess.Popen([*again, "--inside", folder, program], stdout=subprocess.PIPE, text=True)
        print("| program | part | MB written a day | idle wake-ups a second | processes | CPU s a day | MB of memory |")
        print("|---" * 7 + "|")
        for program, run in runs.items():
            print("\n".join(f"| {program} {row}" for row in run.communicate()[0].splitlines()))
        return any(run.returncode != 0 for run in runs.values())


sys.exit(main())
