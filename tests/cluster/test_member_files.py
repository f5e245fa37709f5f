"""The table of a member's files (src/engine/common/home/member_files.c) against a member from `setup` and against
the manual.

usage: test_member_files.py names|damage|recipes
"""

import fnmatch
import hashlib
import json
import os
import queue
import re
import shutil
import signal
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from cluster import Cluster, await_pass, free_base_port
from test_restore import EARLY, FIRST, LOST, OFFICE, SECOND, back_up, is_well, join, lists, status
from test_setup import BINARY, RUNNING, Machine, ban, blocked, run

sys.path.insert(0, str(Path(__file__).parents[1] / "docs"))
import pages

SOURCE = Path(__file__).parents[2]
PAGE = SOURCE / "docs/operate/backup.md"
TABLE = (SOURCE / "src/engine/common/home/member_files.c").read_text()
ROWS = dict(re.findall(r'^    \{"([^"]+)", ([^,]+),', TABLE, re.M))
WORKERS = 6

# Every other file must be back, or be named by `status`, while the member runs. For these, it may take a start.
MADE_AT_A_START = {"index.db*", "history.db*", "witness", "started", "clock", "reserve", "allowed-seen", "*.db-wal"}
# The member does without these, and their loss is harmless or their owner's wish.
NEEDLESS = {
    *("audit-*.log", "audit-*.log.1", "addresses", "imports.db", "allowed*.copy", "*.lock"),
    *("backup-made", "served", "bans-begun"),
}
MAY_BE_DELETED = {"token-write", "token-read", "key.next", "key.old", "founding-log"}
# A small member that is well and alone has none of these. test_mending.py removes the files of large batches.
# test_station.py damages a station's file.
ABSENT = {
    "station-*.db",
    *("carried.items", "restored", "forgetful", "lane-closed", "backup-begun", "before-*", "*.damaged"),
    *("cometbft", "cometbft/config/*", "cometbft/data", "cometbft/data/*", "*.sock"),
    *("ledger.db?*", "*.db-shm", "*.db-journal", "token*.new", "*.part", "*.part-*"),
}


def row_of(name: str) -> str | None:
    return next((row for row in ROWS if fnmatch.fnmatchcase(name, row)), None)


def stop(member: Machine) -> None:
    member.process.terminate()
    member.process.wait()


def rotate(member: Machine) -> None:
    epoch = status(member)["epoch"]
    key = re.search("[0-9a-f]{64}", run("key", "next", member.directory))[0]
    member.process.send_signal(signal.SIGHUP)
    run("member", "propose", member.directory, "replace-key", member.name, key)
    Cluster.wait_until(lambda: status(member)["epoch"] > epoch, "the new key")


def busy_member(work: Path) -> tuple[Machine, Machine]:
    """It has done all that leaves a file."""
    alpha, mail = Machine(work, "alpha"), Machine(work, "mail")
    mail.setup("host", "--name", "mail", text=alpha.found())
    ban(mail, EARLY)
    lists(alpha, EARLY)
    stop(alpha)
    run("group", "continue", alpha.directory)
    alpha.start()
    rotate(alpha)
    (work / "mine").write_text("198.51.100.200\n")
    run("allow", alpha.directory, work / "mine")
    run("allow", alpha.directory, "--add", OFFICE)
    run("allow", alpha.directory, "--add", SECOND)
    run("allow", alpha.directory, "--remove", SECOND)
    run("import", alpha.directory, "-", "--source", "mine", text=f"{LOST}\n")
    run("unblock", alpha.directory, "198.51.100.99")
    alpha.call(token := (alpha.directory / "token").read_text().strip(), "/taxii2/")
    alpha.call(token[::-1], "/v1/status")
    for name in ("token-write", "token-read"):
        run("token", "new", alpha.directory / name)
    run("key", "next", alpha.directory)
    back_up(alpha, work / "alpha.tar", "--keep", "2")
    return alpha, mail


def names(work: Path) -> None:
    alpha, _ = busy_member(work)
    found = {path.name for path in alpha.directory.iterdir()}
    for wing in ("engine/member", "lists/member", "engine/common/home"):
        for path in (SOURCE / "src" / wing).rglob("*.[ch]"):
            found |= set(re.findall(r'^#define (?!ARCHIVE_)\w+_FILE +"(.+)"', path.read_text(), re.M))
    assert not (strangers := {name for name in found if row_of(name) is None}), f"no row has {strangers}"
    manual = (SOURCE / "packaging/man/credimus.5").read_text().partition(".Sh SETTINGS")[0]
    entries = {word for line in manual.splitlines() if line.startswith((".It Pa", ".Pa")) for word in line.split()}
    lacking = [row for row in ROWS if not fnmatch.filter(entries, row)]
    assert not lacking, f"credimus(5) lacks {lacking}"
    removed = re.search(r"rm -rf ([^)]*)\)", PAGE.read_text())[1].split()
    of_chain = [row for row, traits in ROWS.items() if re.search("OF_CHAIN|DERIVED|MARK", traits)]
    left = [row for row in of_chain if not any(fnmatch.fnmatchcase(row, word) for word in removed)]
    assert left == ["genesis.json"], f"the recipe for a successor leaves {left}"


def said_by_status(member: Machine) -> str:
    done = subprocess.run([BINARY, "status", member.directory], capture_output=True, text=True, check=False)
    return done.stdout + done.stderr


def survives(copy: Machine, name: str, is_deleted: bool, token: Path) -> None:
    row, path = row_of(name), copy.directory / name
    what = f"{name} is {'deleted' if is_deleted else 'emptied'}"

    def is_back() -> bool:
        return path.exists() and path.stat().st_size > 0

    def is_named() -> bool:
        return re.search(rf"(file |/){re.escape(name)}[ ,:]", said_by_status(copy)) is not None

    def has_halted() -> bool:
        """A write to the ledger may come before the member looks at its files."""
        if copy.process.poll() is None:
            return False
        said = (copy.root / "log").read_text()
        assert name.startswith("ledger.db"), said
        assert copy.process.returncode == 1 and "the ledger can't be written" in said, said
        return True

    def report(subject: str) -> None:
        """On a busy machine, the first try may leave it in the spool."""
        run("report", *host, subject)
        flush = [BINARY, "report", "--flush", "--spool", copy.root / "spool"]
        Cluster.wait_until(lambda: subprocess.run(flush, check=False).returncode == 0, f"{subject} is sent")

    copy.start()
    url = "https://" + json.loads((copy.directory / "config.json").read_text())["api"]
    host = ("--url", url, "--token", token, "--ca", token.with_name("member.crt"), "--spool", copy.root / "spool")
    report(FIRST)
    lists(copy, EARLY, LOST, FIRST)
    if name == "ledger.db-redo" or ((name == "ledger.db-wal" or row in MAY_BE_DELETED) and not is_deleted):
        # These may be empty or absent at a start, so the member must have looked since.
        await_pass(copy.metrics, "files")
    path.unlink(missing_ok=True) if is_deleted else path.write_bytes(b"")
    if row not in MADE_AT_A_START | NEEDLESS and not (is_deleted and row in MAY_BE_DELETED):
        Cluster.wait_until(lambda: is_back() or is_named() or has_halted(), f"{what}, and is back or named")
        return
    stop(copy)
    copy.start()
    if name == "witness" and not is_deleted:
        assert "NOBODY REMEMBERS" in said_by_status(copy), "it can't tell whether its ledger is whole"
        return
    report(SECOND)
    lists(copy, EARLY, LOST, FIRST, SECOND)
    assert "file_lost" not in str(status(copy)["causes"]), what
    if row in MADE_AT_A_START and not name.endswith("-wal"):
        is_there = path.exists if name == "started" else is_back
        Cluster.wait_until(lambda: is_there() or is_named(), f"{what}, and is back or named")


def damage(work: Path) -> None:
    alpha, mail = busy_member(work)
    present = {row_of(path.name): path.name for path in alpha.directory.iterdir() if path.is_file()}
    stop(alpha)
    # These take a question with a secret, a slow partner, a full log, a provider and a host on another network.
    (alpha.directory / "salts").write_text(f"{'0' * 64} {'0' * 64}\n")
    (alpha.directory / "salts").chmod(0o600)
    if not (alpha.directory / "key.old").exists():
        run("key", "new", alpha.directory / "key.old")
    (alpha.directory / "audit-reads.log.1").write_text("{}\n")
    for book in ("allowed-urls", "allowed-declared", "allowed-seen"):
        empty = b"credimus-allowed-entries/1\n" + hashlib.sha256().digest()
        if not (alpha.directory / book).exists():
            (alpha.directory / book).write_bytes(empty)
    present |= {row_of(path.name): path.name for path in alpha.directory.iterdir() if path.is_file()}
    assert set(ROWS) - set(present) <= ABSENT, set(ROWS) - set(present) - ABSENT
    ports: queue.Queue[int] = queue.Queue()
    for port in range(base := free_base_port(WORKERS), base + WORKERS):
        ports.put(port)

    def on_a_copy(case: tuple[str, bool]) -> None:
        copy, port = Machine(work, "alpha"), ports.get()
        shutil.copytree(alpha.directory, copy.directory)
        config = json.loads((copy.directory / "config.json").read_text())
        config |= {"listen": f"127.0.0.1:{port}", "api": f"127.0.0.1:{port + 1000}"}
        (copy.directory / "config.json").write_text(json.dumps(config))
        try:
            survives(copy, *case, mail.etc / "host/token")
        except Exception as error:
            raise AssertionError(f"{case}: {error!r}\n{said_by_status(copy)}") from error
        finally:
            copy.process.kill()
            copy.process.wait()
            ports.put(port)
        shutil.rmtree(copy.root)

    with ThreadPoolExecutor(WORKERS) as pool:
        runs = [
            pool.submit(on_a_copy, case)
            for case in [(name, is_deleted) for name in present.values() for is_deleted in (False, True)]
        ]
    failures = [str(one.exception()) for one in runs if one.exception() is not None]
    assert not failures, "\n".join(failures)


def type_in(folder: Path, commands: str) -> None:
    tools = Path(tempfile.mkdtemp(dir=folder.parent))
    (tools / "credimus").symlink_to(BINARY)
    environment = os.environ | {"PATH": f"{tools}:{os.environ['PATH']}"}
    subprocess.run(["sh", "-euc", commands], cwd=folder, env=environment, check=True, stdout=subprocess.DEVNULL)


def recipes(work: Path) -> None:
    members, mail = [Machine(work, "m0")], Machine(work, "mail")
    first = members[0]
    mail.setup("host", "--name", "mail", text=first.found())
    run("allow", first.directory, "--add", OFFICE)
    for name in ("m1", "m2", "m3"):
        members.append(join(work, name, members))
    is_well(members, EARLY)

    # The key, but no ledger. m0 has its other files, and m1 has little more than the key.
    for member, kept in ((first, "*"), (members[1], "[kgch][eoa][yn]*")):
        stop(member)
        for path in member.directory.iterdir():
            if ".db" in path.name or path.name in ("witness", "started") or not fnmatch.fnmatch(path.name, kept):
                path.unlink()
        (member.directory / "started").touch()
        if member is not first:
            said = run("config", "check", member.directory, expect=1)
            assert "credimus token new" in said and "credimus tls new MEMBER_DIR HOST" in said, said
            run("token", "new", member.directory / "token")
            run("tls", "new", member.directory, "127.0.0.1")
            run("config", "check", member.directory)
        else:
            assert "sightings.db is missing" in run("config", "check", member.directory, expect=1)
        member.start()
        Cluster.wait_until(lambda member=member: not status(member)["causes"], "it has recovered")
        run("config", "check", member.directory)
    ban(mail, OFFICE, LOST, expect=1)
    is_well(members, EARLY, LOST)

    # When too many forgot at once.
    folder = work / "all"
    folder.mkdir()
    for member in members:
        stop(member)
        member.directory.rename(folder / member.name)
    section = PAGE.read_text().partition("## When too many forgot at once")[2]
    for commands, _ in pages.BLOCKS.findall(section)[:2]:
        type_in(folder, commands)
    for member in members:
        (folder / member.name).rename(member.directory)
        run("config", "check", member.directory)
        member.start()
    ban(mail, OFFICE, FIRST, expect=1)
    is_well(members, EARLY, LOST, FIRST)
    assert set(blocked(mail)) == {EARLY, LOST, FIRST}


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as temporary, RUNNING:
        {"names": names, "damage": damage, "recipes": recipes}[sys.argv[1]](Path(temporary))
