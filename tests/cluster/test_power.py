"""Power cuts on real file systems. Each machine has one in a loop file, which is shut down without a flush.

usage: test_power.py POWER_SWITCH_LIBRARY [STORY]      (by `make power`; FS=xfs takes that file system)
"""

import contextlib
import fcntl
import itertools
import mmap
import os
import random
import re
import signal
import sqlite3
import struct
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

import network
import skips
from cluster import SEED, Cluster

BINARY, LIBRARY = os.path.abspath(os.environ["CREDIMUS"]), os.path.abspath(sys.argv[1])
MKFS = "mkfs." + os.environ.get("FS", "ext4")
DICE = random.Random(SEED)
SHUT_DOWN, KEEP_NAMES, KEEP_NOTHING = 0x8004587D, 1, 2  # an ioctl, with and without writing the journal
LEFT, HANGS = range(2)
FOUNDING = ("setup", "member", "127.0.0.1", "--member", "alpha")


class Machine:
    def __init__(self, work: Path) -> None:
        self.work, self.root = work, work / "root"
        self.programs: list[subprocess.Popen[bytes]] = []
        self.root.mkdir()
        with (work / "disk").open("wb") as disk, (work / "switch").open("w+b") as switch:
            disk.truncate(1 << 30)
            switch.truncate(8)
            self.switch = memoryview(mmap.mmap(switch.fileno(), 8)).cast("i")
        network.call(MKFS, "-q", str(work / "disk"))
        self.boot()

    def boot(self) -> None:
        network.call("mount", "-o", "loop", str(self.work / "disk"), str(self.root))
        self.switch[LEFT], self.switch[HANGS] = 1 << 30, 0
        self.environment = os.environ | {
            "LD_PRELOAD": LIBRARY,
            "POWER_SWITCH": str(self.work / "switch"),
            "CREDIMUS_ROOT": str(self.root),
            "CREDIMUS_SPOOL": str(self.root / "spool"),
            "CREDIMUS_BOOT_ID": os.urandom(16).hex(),
        }

    def command(self, *words: object) -> list[str]:
        return [BINARY, *map(str, words), *["--root", str(self.root)] * (words[0] == "setup")]

    def start(self, *words: object) -> subprocess.Popen[bytes]:
        with (self.work / "log").open("a") as log:
            line = self.command(*words)
            program = subprocess.Popen(line, env=self.environment, stdout=log, stderr=log, start_new_session=True)
        self.programs.append(program)
        return program

    def run(self, *words: object, must: bool = True) -> str:
        line = self.command(*words)
        done = subprocess.run(line, env=self.environment, input="", capture_output=True, text=True, check=False)
        assert done.returncode == 0 or not must, done
        return done.stdout

    def serve(self) -> None:
        member = self.start("start")
        Cluster.wait_until(lambda: member.poll() is not None or self.run("status", must=False), "the member starts")
        assert member.poll() is None, (self.work / "log").read_text()

    def lose_power(self, kept: int) -> None:
        while self.programs:
            program = self.programs.pop()
            if program.poll() is None:
                os.killpg(program.pid, signal.SIGKILL)
                program.wait()
        assert self.root.is_mount(), "only the loop file's system may be shut down"
        top = os.open(self.root, os.O_RDONLY)
        fcntl.ioctl(top, SHUT_DOWN, struct.pack("I", kept))
        os.close(top)
        unmount = ["umount", str(self.root)]
        Cluster.wait_until(lambda: not subprocess.run(unmount, capture_output=True, check=False).returncode, "umount")

    def ends(self, *words: object) -> bool:
        """Whether a command succeeds before the syncs run out."""
        program = self.start(*words)
        Cluster.wait_until(lambda: self.switch[HANGS] or program.poll() is not None, "an end")
        assert not program.poll(), (self.work / "log").read_text()
        return program.poll() == 0


@contextlib.contextmanager
def machine() -> Iterator[Machine]:
    with tempfile.TemporaryDirectory() as work:
        made = Machine(Path(work))
        try:
            yield made
        finally:
            made.lose_power(KEEP_NOTHING)


def cut(*machines: Machine, kept: int) -> None:
    for each in machines:
        each.switch[LEFT] = 0
    for each in machines:
        each.lose_power(kept)
        each.boot()


def cut_at_each_sync(*words: object) -> Iterator[Machine]:
    for step in itertools.count():
        with machine() as alpha:
            alpha.switch[LEFT] = step
            has_ended = alpha.ends(*words)
            cut(alpha, kept=KEEP_NAMES)
            print(f"a cut at sync {step}", flush=True)
            yield alpha
        if has_ended:
            assert step > 0, "the switch works"
            return


def set_up_can_be_repeated() -> None:
    for alpha in cut_at_each_sync(*FOUNDING):
        alpha.run(*FOUNDING)
        alpha.run("config", "check")
        alpha.serve()


def acknowledged_bans_stay() -> None:
    addresses, banned = (f"11.0.{n // 250}.{n % 250 + 1}" for n in itertools.count()), []
    with machine() as alpha:
        alpha.run(*FOUNDING)
        for _ in range(10):
            alpha.serve()
            alpha.switch[LEFT] = DICE.randrange(1, 40)
            while alpha.ends("report", address := next(addresses)):
                banned.append(address)
            cut(alpha, kept=DICE.choice((KEEP_NAMES, KEEP_NOTHING)))
        alpha.serve()
        assert banned
        Cluster.wait_until(lambda: set(banned) <= set(alpha.run("export", "--format", "list").split()), "all bans")


def an_old_ledger_is_rewritten_whole_or_not_at_all() -> None:
    def page_size(*statements: str) -> int:
        with contextlib.closing(sqlite3.connect(next(alpha.root.rglob("ledger.db")))) as ledger:
            ledger.executescript(";".join(statements))
            return int(ledger.execute("PRAGMA page_size").fetchone()[0])

    banned = []
    with machine() as alpha:
        alpha.run(*FOUNDING)
        alpha.serve()
        for step in itertools.count():
            banned.append(f"11.0.0.{step + 1}")
            alpha.run("report", banned[-1])
            cut(alpha, kept=KEEP_NOTHING)
            page_size("PRAGMA journal_mode = DELETE", "PRAGMA page_size = 1024", "VACUUM", "PRAGMA journal_mode = WAL")
            network.call("sync", "--file-system", str(alpha.root))
            (alpha.work / "log").write_text("")
            alpha.switch[LEFT] = step
            alpha.start("start")
            Cluster.wait_until(lambda: alpha.switch[HANGS], "the syncs run out")
            has_ended = "rewrote the ledger" in (alpha.work / "log").read_text()
            cut(alpha, kept=DICE.choice((KEEP_NAMES, KEEP_NOTHING)))
            print(f"a cut at sync {step}", flush=True)
            alpha.serve()
            Cluster.wait_until(lambda: set(banned) <= set(alpha.run("export", "--format", "list").split()), "all bans")
            assert "part of the ledger" not in (alpha.work / "log").read_text()
            if has_ended:
                break
        cut(alpha, kept=KEEP_NOTHING)
        assert step > 3 and page_size() == 4096


def a_host_keeps_what_it_has_confirmed() -> None:
    with machine() as alpha, machine() as web:
        line, kernel, stranger = alpha.run(*FOUNDING).split()[-1], web.work / "set", "198.51.100.200"
        alpha.serve()
        web.run("setup", "host", line, "--name", "web")
        given = dict(re.findall(r"^(\w+)=(.*)", (web.root / "etc/credimus/lists/nftables.env").read_text(), re.M))
        options = given["OPTIONS"].replace("--nftables", f"-o {kernel} --state {web.root}/state").split()

        def await_dropped(address: str) -> None:
            Cluster.wait_until(lambda: address in kernel.read_text().split(), f"{address} is dropped")

        def follow() -> None:
            kernel.write_text("")
            web.start("follow", given["MEMBERS"], "--genesis", given["GENESIS"], *options)
            await_dropped(stranger)

        alpha.run("report", stranger)
        follow()
        for number, verb in enumerate(("unban", "unblock") * 3, 1):
            owner = f"198.51.100.{number}"
            alpha.run("report", owner)
            await_dropped(owner)
            network.call("sync", "--file-system", str(web.root))
            alpha.run(verb, owner)
            cut(web, alpha, kept=KEEP_NOTHING)
            follow()
            assert owner not in kernel.read_text().split(), f"{verb} has ended, and the host drops {owner} again"
            alpha.serve()


network.enter()
skips.require(skips.missing(MKFS) or (None if os.access("/dev/loop-control", os.W_OK) else "this takes loop devices"))
print(f"SEED={SEED}", flush=True)
for story in (
    a_host_keeps_what_it_has_confirmed,
    acknowledged_bans_stay,
    an_old_ledger_is_rewritten_whole_or_not_at_all,
    set_up_can_be_repeated,
):
    if sys.argv[2:] in ([], [story.__name__]):
        story()
        print("power:", story.__name__.replace("_", " "), flush=True)
