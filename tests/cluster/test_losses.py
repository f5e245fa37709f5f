"""Walks the cases of loss of src/engine/member/ledger/loss.c on real files. A start, `status`, `log --check`,
both kinds of backup and `restore` judge each alike, and a backup that is not whole displaces nothing.
Backups also work on disks like exFAT and NFS.

usage: test_losses.py LIBRARY, which is built from bad_disk.c
"""

import json
import os
import re
import shutil
import signal
import subprocess
import sys
import threading
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from cluster import Cluster, Member

TABLE = Path(__file__).resolve().parents[2] / "src" / "engine" / "member" / "ledger" / "loss.c"
BLOCK, REPORTS = 4096, 12
KEEP = ("--all", "--keep", "2")


@dataclass
class World:
    """A lone member. `early` is its directory after a clean stop, and `crashed` after more reports and a kill."""

    cluster: Cluster
    member: Member
    home: Path
    early: Path
    crashed: Path
    good: Path

    def spoil(self, name: str, block: int, blocks: int = 1) -> None:
        with open(self.home / name, "r+b") as file:
            file.seek(block * BLOCK)
            file.write(b"\xa5" * BLOCK * blocks)

    def remove(self, pattern: str) -> None:
        for path in self.home.glob(pattern):
            path.unlink()

    def blocks(self) -> int:
        return (self.home / "ledger.db-redo").stat().st_size // BLOCK

    def start(self) -> None:
        self.member.start()
        self.cluster.wait_until(lambda: self.cluster.answers(self.member), "the member answers")

    def run_once(self) -> None:
        self.start()
        self.member.kill(signal.SIGTERM)

    def put_early_ledger(self, pattern: str = "ledger.db*") -> None:
        self.remove(pattern)
        shutil.copy(self.early / "ledger.db", self.home)

    def lose_wal(self) -> None:
        self.remove("ledger.db-wal")
        self.put_early_ledger("ledger.db")

    def cut_redo(self) -> None:
        os.truncate(self.home / "ledger.db-redo", self.blocks() // 2 * BLOCK)

    def lose_redo_and_look(self) -> None:
        self.remove("ledger.db-redo")
        self.cluster.run("log", str(self.home))

    def restore_early(self) -> None:
        self.remove("ledger.db*")
        self.cluster.run("restore", str(self.early / "ledger.db"), str(self.home))

    def lose_ledger_and_start(self) -> None:
        self.remove("ledger.db*")
        self.run_once()


@dataclass(frozen=True)
class Case:
    name: str
    harm: Callable[[World], object]
    signs: str | None = None  # of its row in the table; None: the ledger is whole
    words: str = ""


CASES = (
    Case("a crash", lambda world: None),
    Case("a clean stop", World.run_once),
    Case("a torn record that the witness has not seen", lambda world: world.spoil("ledger.db-redo", world.blocks())),
    Case("a spoilt mark of the redo log", lambda world: world.spoil("ledger.db-redo", 0)),
    Case("the witness's first slot spoilt", lambda world: world.spoil("witness", 0)),
    Case("the witness's second slot spoilt", lambda world: world.spoil("witness", 1)),
    Case("no witness", lambda world: world.remove("witness")),
    Case("a restore", World.restore_early, "SIGN_FORGETFUL | SIGN_RESTORED", "it was restored"),
    Case("a start without the ledger", World.lose_ledger_and_start, "SIGN_FORGETFUL", "has not recovered"),
    Case("no ledger", lambda world: world.remove("ledger.db*"), "SIGN_STARTED | SIGN_NEW", "ledger.db"),
    Case("no redo log", lambda world: world.remove("*-redo"), "SIGN_LAGGING | SIGN_NO_REDO", "its redo log is missing"),
    Case("a gap", lambda world: world.spoil("ledger.db-redo", 3), "SIGN_REDO_BROKEN", "its log is damaged"),
    Case("tables that lack a filing", World.lose_wal, "SIGN_REDO_BROKEN", "its log is damaged"),
    Case("a loss that another command has met", World.lose_redo_and_look, "SIGN_DOUBT", "its redo log is missing"),
    Case("no slot of the witness", lambda world: world.spoil("witness", 0, 2), "SIGN_WITNESS_UNREADABLE", "unreadable"),
    Case("a redo log that is cut short", World.cut_redo, "SIGN_WITNESS_AHEAD", "this member had reached height"),
    Case("an older ledger", World.put_early_ledger, "SIGN_WITNESS_AHEAD", "this member had reached height"),
)


def report(member: Member, count: int) -> None:
    for _ in range(count):
        tell = {"topic": "threats", "subject": f"{os.urandom(6).hex()}.example", "observation": "o", "llr": "1"}
        member.post("/v1/evidence?ack=final", tell)


def prepare(cluster: Cluster) -> World:
    member, folder = cluster.members[0], Path(cluster.directory)
    world = World(cluster, member, Path(member.directory), folder / "early", folder / "crashed", folder / "good")
    report(member, REPORTS)
    member.kill(signal.SIGTERM)
    shutil.copytree(world.home, world.early)
    world.start()
    report(member, REPORTS)
    member.kill()
    shutil.copytree(world.home, world.crashed)
    world.good.mkdir()
    cluster.run("backup", member.directory, str(world.good / "daily.tar"), *KEEP)
    return world


def contents(folder: Path) -> dict[str, bytes]:
    return {path.name: path.read_bytes() for path in folder.iterdir()}


def walk(world: World, case: Case) -> None:
    cluster, home, status = world.cluster, str(world.home), int(case.signs is not None)
    backups, blank = Path(cluster.directory) / "backups", Path(cluster.directory) / "blank"
    for source, copy in ((world.crashed, world.home), (world.good, backups), (world.early, blank)):
        shutil.rmtree(copy, ignore_errors=True)
        shutil.copytree(source, copy)
    (blank / "ledger.db").unlink()
    case.harm(world)
    daily = backups / "daily.tar"
    said = [
        cluster.run("backup", home, str(daily), *KEEP, expect=status),
        cluster.run("backup", home, str(backups / "once.tar"), "--all", expect=status),
        cluster.run("backup", home, str(backups / "ledger"), expect=status),
        cluster.run("restore", f"{home}/ledger.db", str(blank), expect=status),
    ]
    checked = subprocess.run([cluster.binary, "log", home, "--check"], capture_output=True, text=True, check=False)
    assert checked.returncode == (status if case.name != "a restore" else 0), (case.name, checked)  # that only warns
    said.append(checked.stderr)
    assert all(case.words in text for text in said), (case.name, said)
    if status:
        assert f"The newest whole backup is {daily}" in said[0], said[0]
        assert sorted(contents(backups)) == ["daily.tar", "daily.tar.incomplete", "once.tar.incomplete"], case.name
        assert daily.read_bytes() == (world.good / "daily.tar").read_bytes() and not (blank / "ledger.db").exists()
    else:
        assert int(re.findall(r"height (\d+)", said[3])[0]) >= 2 * REPORTS, (case.name, said[3])
    if status and (world.home / "ledger.db").exists():
        said = cluster.run("restore", f"{home}/ledger.db", str(blank), "--allow-incomplete")
        assert case.words in said and "all checked" not in said, said
    world.start()
    if status:
        cluster.wait_until(lambda: "nobody_remembers" in json.dumps(world.member.status()), case.name)
    else:
        report(world.member, 1)
    cluster.run("backup", home, str(daily), *KEEP, expect=status)
    world.member.kill()


def a_ledger_behind_its_last_backup_displaces_nothing(world: World) -> None:
    """As while a member catches up, which has a witness that fits its ledger."""
    world.start()
    report(world.member, 1)
    world.member.kill()
    daily = world.good / "daily.tar"
    world.cluster.run("backup", str(world.home), str(daily), *KEEP)
    world.put_early_ledger()
    shutil.copy(world.early / "witness", world.home)
    said = world.cluster.run("backup", str(world.home), str(world.good / "other.tar"), "--all", expect=1)
    assert "the last complete backup has height" in said and f"The newest whole backup is {daily}" in said, said
    daily.write_bytes(daily.read_bytes()[:-BLOCK])
    said = world.cluster.run("backup", str(world.home), str(daily), *KEEP, expect=1)
    assert f"The newest whole backup is {daily}.1" in said, said


class OddCluster(Cluster):
    """Its member and its commands see one of the disks of bad_disk.c."""

    disk = ""

    def command_environment(self) -> dict[str, str]:
        preload = {"LD_PRELOAD": os.path.abspath(sys.argv[1]), "ASAN_OPTIONS": "verify_asan_link_order=0"}
        return os.environ | preload | {"ODD_DISK": self.disk}

    def environment(self, member: Member) -> dict[str, str]:
        return self.command_environment()


def a_busy_member_is_backed_up(disk: str) -> None:
    """Each backup has all that was acknowledged before it began, and none sees a loss that is not there."""
    OddCluster.disk = disk
    with OddCluster(1) as cluster:
        member, folder, stop = cluster.members[0], Path(cluster.directory) / "backups", threading.Event()
        folder.mkdir()

        def keep_reporting() -> None:
            while not stop.is_set():
                report(member, 1)

        writer = threading.Thread(target=keep_reporting)
        writer.start()
        try:
            for name, options in [("daily.tar", KEEP)] * 3 + [("once.tar", ("--all",)), ("ledger", ())]:
                height = member.status()["final_height"]
                made = json.loads(cluster.run("backup", member.directory, str(folder / name), *options, "--json"))
                assert made["height"] >= height, (disk, made)
        finally:
            stop.set()
            writer.join()
        assert sorted(contents(folder)) == ["daily.tar", "daily.tar.1", "ledger", "once.tar"], disk
        listed = subprocess.run(["tar", "-tf", folder / "daily.tar"], capture_output=True, text=True, check=True)
        assert "member/ledger.db\n" in listed.stdout
        assert "own files" in cluster.run("backup", member.directory, f"{member.directory}/handovers", expect=2)


def main() -> None:
    rows = re.findall(r"^    \{(SIGN_[A-Z_ |]+),", TABLE.read_text(), re.M)
    assert set(rows) == {case.signs for case in CASES} - {None}, rows
    with Cluster(1) as cluster:
        cluster.damages = True
        world = prepare(cluster)
        for case in reversed(CASES):
            print(case.name, flush=True)
            walk(world, case)
        a_ledger_behind_its_last_backup_displaces_nothing(world)
    for disk in ("plain", "fat", "fuse", "nfs"):
        a_busy_member_is_backed_up(disk)


main()
