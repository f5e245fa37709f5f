"""`backup --all` and `setup restore`, on machines that are folders. The scenario `restore` of tests/packaging does
the same under systemd, with hosts.

usage: test_restore.py alone|group|pair|files
"""

import contextlib
import gzip
import hashlib
import io
import json
import random
import shutil
import sqlite3
import subprocess
import sys
import tarfile
import tempfile
import threading
import time
from collections.abc import Callable
from pathlib import Path

from cluster import SEED, Cluster
from test_setup import BINARY, PORTS, RUNNING, Machine, ban, blocked, run

EARLY, OFFICE, LOST, FIRST, SECOND = (f"198.51.100.{n}" for n in (7, 20, 40, 60, 80))
Files = dict[str, bytes]


def status(member: Machine) -> dict:
    return json.loads(run("status", member.directory, "--json"))


def listed(member: Machine) -> set[str]:
    """Nothing while it catches up."""
    words = [BINARY, "export", member.directory, "--format", "list"]
    said = subprocess.run(words, capture_output=True, text=True, check=False).stdout
    return {line for line in said.splitlines() if line[0] != "#"}


def lists(member: Machine, *addresses: str) -> None:
    Cluster.wait_until(lambda: listed(member) == set(addresses), f"{member.name} lists {addresses}")


def report(member: Machine, *addresses: str) -> None:
    run("report", member.directory, "--spool", member.root / "spool", *addresses)


def back_up(member: Machine, file: Path, *options: str, expect: int = 0) -> str:
    return run("backup", member.directory, file, "--all", *options, expect=expect)


def lose(member: Machine) -> None:
    member.process.kill()
    member.process.wait()
    shutil.rmtree(member.root)


def restored(work: Path, name: str, file: Path, *options: object) -> tuple[Machine, str]:
    machine = Machine(work, name)
    said = machine.setup("restore", file, *options)
    machine.start()
    return machine, said


def refuses(work: Path, why: str, file: Path, *options: object) -> None:
    empty = Machine(work, "empty")
    said = empty.setup("restore", file, *options, expect=1)
    assert why in said and not list(empty.root.iterdir()), (why, said, list(empty.root.rglob("*")))


def join(work: Path, name: str, members: list[Machine]) -> Machine:
    newcomer = Machine(work, name)
    answered = newcomer.join(members[0].setup("invite", name))
    newcomer.start()
    for member in members:
        member.admit(answered)
    for member in (*members, newcomer):
        Cluster.wait_until(lambda member=member: name in member.group()[0], f"{name} is in")
        member.await_handover()
    return newcomer


def alone(work: Path) -> None:
    alpha, mail, file = Machine(work, "alpha"), Machine(work, "mail"), work / "alpha.tar"
    mail.setup("host", "--name", "mail", text=alpha.found())
    run("allow", alpha.directory, "--add", OFFICE)
    feeds = alpha.etc / "feeds"
    feeds.mkdir(parents=True)
    (feeds / "daily.env").write_text(f"CREDIMUS_MEMBER={alpha.directory}\n")
    (feeds / "others.env").write_text(f"CREDIMUS_MEMBER={alpha.directory}-2\n")
    (feeds / "daily.key").touch(0o600)
    ban(mail, EARLY)
    lists(alpha, EARLY)
    assert "allow list" in run("backup", alpha.directory, work / "ledger")
    back_up(alpha, file)
    assert file.stat().st_mode & 0o777 == 0o600
    ban(mail, LOST)
    lists(alpha, EARLY, LOST)
    assert set(blocked(mail)) == {EARLY, LOST}
    alpha.refuses("exists here already", "restore", file)
    refuses(work, "perhaps by this very member", file)
    chains = {status(alpha)["chain"]}
    lose(alpha)
    # Twice from one file. The host reports with its old token, to the old authority.
    for address, options in ((FIRST, ()), (SECOND, ("--alone",))):
        alpha, said = restored(work, "alpha", file, *options)
        assert "goes on alone" in said and "Lost is what" in said, said
        assert "credimus-feed@daily.timer" in said and "credimus-backup@alpha.timer" in said, said
        assert {path.name for path in (alpha.etc / "feeds").iterdir()} == {"daily.env", "daily.key"}
        assert (alpha.etc / "feeds/daily.env").read_text() == f"CREDIMUS_MEMBER={alpha.directory}\n"
        assert (alpha.etc / "feeds/daily.key").stat().st_mode & 0o007 == 0
        ban(mail, OFFICE, address, expect=1)
        lists(alpha, EARLY, address)
        assert set(blocked(mail)) == {EARLY, address}
        assert "mail" in run("why", alpha.directory, EARLY)
        assert status(alpha)["chain"] not in chains, "two histories under one genesis"
        chains.add(status(alpha)["chain"])
        if address == FIRST:
            lose(alpha)
    beta = join(work, "beta", [alpha])
    report(beta, EARLY)
    lists(beta, EARLY)


def is_well(members: list[Machine], *addresses: str) -> None:
    for member in members:
        report(member, addresses[-1])
    for member in members:
        lists(member, *addresses)
        assert not json.loads(run("proof", "list", member.directory, "--json"))["proofs"]
    assert len({status(member)["chain"] for member in members}) == 1


def group(work: Path) -> None:
    alpha, lonely, file = Machine(work, "alpha"), work / "lonely.tar", work / "alpha.tar"
    alpha.found()
    back_up(alpha, lonely)
    others = [join(work, "beta", [alpha])]
    is_well([alpha, *others], EARLY)
    lose(alpha)
    # The backup knows of no partner, and must not leave it behind.
    refuses(work, "others have joined since the backup", lonely)
    run("group", "save", others[0].directory, work / "group.json")
    alpha, said = restored(work, "alpha", lonely, "--group", work / "group.json")
    assert "asks its partners" in said, said
    is_well([alpha, *others], EARLY, LOST)
    for name in ("gamma", "delta"):
        others.append(join(work, name, [alpha, *others]))
    # An objection that is pending in the backup, and that the group has not, or no longer, when it is restored.
    now, pending = int(time.time()), "203.0.113.200"
    line = f"threats\t{now}\t{now + 9999}\titself\t{pending}\n"
    Path(alpha.directory, "unblocks").write_text("credimus-unblocks/1\n" + line)
    back_up(alpha, file)
    addresses = []
    # Each time it signs something new, which the next restore forgets.
    for address in (OFFICE, FIRST, SECOND):
        if addresses:
            lose(alpha)
            alpha, said = restored(work, "alpha", file)
            assert "asks its partners" in said and f"`unblock` of {pending}" in said, said
            assert pending not in run("objections", alpha.directory)
        addresses.append(address)
        # The first two have too few witnesses in a group of four, and this one needs alpha's word.
        for member in (alpha, *others[:2]):
            report(member, address)
        for member in (alpha, *others):
            lists(member, *addresses)
    is_well([alpha, *others], *addresses)
    for member in (alpha, *others):
        lose(member)
    alpha, _ = restored(work, "alpha", file, "--alone")
    assert alpha.group()[0] == ["alpha"]
    lists(alpha, EARLY, LOST)


def pair(work: Path) -> None:
    """Two of three come back twice from the same files, and each time go on without the third."""
    members = [Machine(work, "alpha")]
    members[0].found()
    for name in ("beta", "gamma"):
        members.append(join(work, name, members))
    is_well(members, EARLY)
    lose(members.pop())
    for member in members:
        back_up(member, work / f"{member.name}.tar")
    run("backup", members[0].directory, work / "ledger")
    chains, dated = set(), []
    for address in (FIRST, SECOND):
        for member in members:
            lose(member)
        members = [Machine(work, member.name) for member in members]
        for member in members:
            member.setup("restore", work / f"{member.name}.tar")
        go_on = ("group", "continue", "--without", "gamma", "--from", work / "ledger")
        run(*go_on, members[0].directory, "--as-of", "2200-01-01T00:00:00Z", expect=1)
        dated = run(*go_on, members[0].directory, *dated, expect=1).split()[-2:]
        for member in members:
            run(*go_on, member.directory, *dated)
            member.start()
        is_well(members, EARLY, address)
        chains.add(status(members[0])["chain"])
    assert len(chains) == 2, "two histories under one genesis"


def unpacked(file: Path) -> Files:
    with tarfile.open(file) as archive:
        return {entry.name: archive.extractfile(entry).read() for entry in archive}


def forged(file: Path, change: Callable[[Files], object], link: str = "") -> bytes:
    """Changed on purpose, with digests that fit."""
    files, packed = unpacked(file), io.BytesIO()
    del files["sha256sums"]
    change(files)
    files["sha256sums"] = "".join(
        f"{hashlib.sha256(data).hexdigest()}  {name}\n" for name, data in files.items()
    ).encode()
    with tarfile.open(fileobj=packed, mode="w", format=tarfile.USTAR_FORMAT) as archive:
        for name, content in files.items():
            entry = tarfile.TarInfo(name)
            entry.size, entry.mode = len(content), 0o600
            entry.type = tarfile.SYMTYPE if name == link else tarfile.REGTYPE
            archive.addfile(entry, io.BytesIO(content))
    return packed.getvalue()


def with_manifest(**fields: object) -> Callable[[Files], object]:
    name = "credimus-backup.json"
    return lambda files: files.update({name: json.dumps(json.loads(files[name]) | fields).encode()})


def bad_files_change_nothing(work: Path, file: Path) -> None:
    whole, bad = file.read_bytes(), work / "bad"
    cases = [("is cut off", whole[:end]) for end in (0, 100, 512, len(whole) // 2, len(whole) - 2048, len(whole) - 1)]
    for at in (120, 530, len(whole) // 2, len(whole) - 1500, len(whole) - 1):
        cases.append(("altered", whole[:at] + bytes([whole[at] ^ 1]) + whole[at + 1 :]))
    for name in (
        "../key",
        str(work / "key"),
        "member/../../key",
        "feeds/../lists/nftables.env",
        "member/..",
        "service/x",
    ):
        cases.append(("a path outside", forged(file, lambda files, name=name: files.update({name: b"x"}))))
    cases += [
        ("altered", whole + b"\0"),
        ("not a file of", b"# a list\n"),
        ("only a ledger", unpacked(file)["member/ledger.db"]),
        ("no plain file", forged(file, lambda files: files.update({"member/more": b""}), link="member/more")),
        ("newer release (99.0.0)", forged(file, with_manifest(release="99.0.0"))),
        ("newer release", forged(file, with_manifest(credimus_backup=3))),
        ("altered", forged(file, with_manifest(name="../alpha"))),
        ("altered", forged(file, with_manifest(feeds=["a b"]))),
        ("key", forged(file, lambda files: files.pop("member/key"))),
        ("cut short", forged(file, lambda files: files.update({"member/ledger.db": files["member/ledger.db"][:-1]}))),
    ]
    packed = gzip.compress(whole)
    cases += [
        ("is cut off", packed[: len(packed) // 2]),
        ("altered", packed[:5000] + bytes(100) + packed[5100:]),
        ("altered", gzip.compress(whole + b"\0")),
        ("not a file of", gzip.compress(b"# a list\n" * 100)),
    ]
    for why, content in cases:
        bad.write_bytes(content)
        refuses(work, why, bad, "--alone")
    assert not (work / "key").exists()


def a_busy_member_is_copied_whole(work: Path, alpha: Machine) -> None:
    acknowledged, is_over = [0], threading.Event()

    def keep_reporting() -> None:
        while not is_over.is_set() and acknowledged[0] < 250 * 200:
            report(alpha, *(f"45.1.{acknowledged[0] // 250}.{n + 1}" for n in range(250)))
            acknowledged[0] += 250

    (work / "busy.tar.part-killed").mkdir()
    (work / "busy.tar.part-killed/archive").touch()
    reporter = threading.Thread(target=keep_reporting)
    reporter.start()
    try:
        Cluster.wait_until(lambda: acknowledged[0] > 0, "a report")
        for options in ((), ("--gzip",), ("--gzip",), ()):
            before = acknowledged[0]
            back_up(alpha, work / "busy.tar", "--keep", "3", *options)
            (work / "sightings.db").write_bytes(unpacked(work / "busy.tar")["member/sightings.db"])
            with contextlib.closing(sqlite3.connect(work / "sightings.db")) as copy:
                assert (
                    sum(copy.execute(f"SELECT count(*) FROM {t}").fetchone()[0] for t in ("sightings", "bans"))
                    >= before
                )
    finally:
        is_over.set()
        reporter.join()
    assert sorted(path.name for path in work.glob("busy*")) == ["busy.tar", "busy.tar.1", "busy.tar.2"]


def files(work: Path) -> None:
    alpha, file = Machine(work, "alpha"), work / "alpha.tar"
    alpha.found()
    back_up(alpha, file)
    back_up(alpha, work / "packed.tar", "--gzip")
    assert (work / "packed.tar").stat().st_size < file.stat().st_size / 4
    assert "already exists" in back_up(alpha, file, expect=1)
    assert "is no backup" in back_up(alpha, alpha.root / "log", "--keep", "2", expect=1)
    a_busy_member_is_copied_whole(work, alpha)
    # On another machine its ports would be free, as these are.
    config = json.loads((alpha.directory / "config.json").read_text())
    moved = json.dumps(config | {key: f"127.0.0.1:{next(PORTS)}" for key in ("listen", "api")}).encode()
    (work / "moved").write_bytes(forged(file, lambda files: files.update({"member/config.json": moved})))
    refuses(work, f"still running, at {alpha.address}", work / "moved")
    alpha.process.kill()
    alpha.process.wait()
    (alpha.directory / "sources.db").write_bytes(random.Random(SEED).randbytes(8192))
    (alpha.directory / "sources.db-wal").unlink(missing_ok=True)
    shutil.copy(file, alpha.directory)
    said = back_up(alpha, work / "lacking.tar", expect=1)
    assert "sources.db (it is damaged)" in said and "alpha.tar (another backup)" in said, said
    said = Machine(work, "alpha").setup("restore", work / "lacking.tar.incomplete", "--alone", expect=1)
    assert "sources.db (it is damaged)" in said and "is restored, but" in said, said
    for path in alpha.directory.glob("ledger.db*"):
        path.unlink()
    assert "setup restore" in run("restore", file, alpha.directory, expect=1)
    (work / "ledger").write_bytes(unpacked(file)["member/ledger.db"])
    said = run("restore", work / "ledger", alpha.directory)
    assert "group continue" in said and "the others" not in said, said
    bad_files_change_nothing(work, file)
    # A member that has not had a single ban.
    alpha, _ = restored(work, "alpha", work / "packed.tar", "--alone")
    report(alpha, FIRST)
    lists(alpha, FIRST)


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as folder, RUNNING:
        {"alone": alone, "group": group, "pair": pair, "files": files}[sys.argv[1]](Path(folder))
