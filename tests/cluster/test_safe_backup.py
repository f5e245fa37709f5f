"""What an owner relies on in `backup --all`, with members from `setup`. test_restore.py has the ways back.

usage: test_safe_backup.py series|streams|secrets|outdated|leak
"""

import errno
import gzip
import hashlib
import json
import os
import pty
import re
import shutil
import subprocess
import sys
import tarfile
import tempfile
import textwrap
from pathlib import Path

import skips
from cluster import Cluster
from test_member_files import PAGE, rotate, stop, type_in
from test_restore import EARLY, FIRST, LOST, back_up, join, lists, lose, refuses, restored, unpacked
from test_setup import BINARY, RUNNING, Machine, ban, blocked, run

KEEP = ("--keep", "3")


def founded(work: Path) -> tuple[Machine, Machine]:
    alpha, mail = Machine(work, "alpha"), Machine(work, "mail")
    mail.setup("host", "--name", "mail", text=alpha.found())
    ban(mail, EARLY)
    lists(alpha, EARLY)
    return alpha, mail


def causes(member: Machine) -> dict[str, str]:
    done = subprocess.run([BINARY, "status", member.directory, "--json"], capture_output=True, check=False)
    return {one["cause"]: one["detail"] for one in json.loads(done.stdout)["causes"]}


def as_admin(member: Machine, token: str) -> int:
    return member.call(token, "/v1/reload", {})


def contents(folder: Path) -> dict[str, bytes]:
    return {path.name: path.read_bytes() for path in folder.iterdir()}


def dry_run(file: Path, expect: int = 0) -> str:
    return run("setup", "restore", file, "--dry-run", expect=expect)


def damage_displaces_nothing(alpha: Machine, file: Path) -> None:
    good, incomplete = contents(file.parent), file.with_name("alpha.tar.incomplete")
    vital = (
        "tokens.json",
        "tls.key",
        "tls.crt",
        "tls-ca.crt",
        "tls-ca.key",
        "key",
        "token",
        "config.json",
        "genesis.json",
        "ledger.db",
    )
    for name, is_deleted in [(name, how) for name in (*vital, "sightings.db") for how in (False, True)]:
        path = alpha.directory / name
        shutil.copy2(path, saved := alpha.root / "saved")
        path.unlink() if is_deleted else path.write_bytes(b"")
        said = back_up(alpha, file, *KEEP, expect=1)
        assert re.search(rf"^damaged: .*{name}", said, re.M) and "only a part" in said, said
        assert "member/joining.json" in unpacked(incomplete)
        assert "member/ledger.db" in unpacked(incomplete) or name == "ledger.db", name
        assert {name: data for name, data in contents(file.parent).items() if name != incomplete.name} == good
        assert name in dry_run(incomplete, expect=1) or name == "token"
        assert ".db" in name or name in run("config", "check", alpha.directory, expect=1)
        shutil.move(saved, path)
    alpha.start()
    assert "backup_failed" in causes(alpha)
    back_up(alpha, file, *KEEP)
    assert not causes(alpha) and not incomplete.exists()
    assert file.with_name("alpha.tar.2").read_bytes() == good["alpha.tar.1"]


def failures_lose_nothing(alpha: Machine, file: Path, faults: str) -> None:
    """The disk is full at each step of the rotation in turn, and then it spoils what is written."""
    good, words = contents(file.parent), ("backup", alpha.directory, file, "--all", *KEEP)
    environment = os.environ | {"LD_PRELOAD": faults, "ASAN_OPTIONS": "verify_asan_link_order=0"}
    for name in ("alpha.tar.oldest", "alpha.tar.2", "alpha.tar.1", "alpha.tar"):
        said = run(*words, expect=1, env=environment | {"FULL_AT": str(file.with_name(name))})
        assert os.strerror(errno.ENOSPC) in said and contents(file.parent) == good, (name, said)
    for options in ((), ("--gzip",)):
        said = run(*words, *options, expect=1, env=environment | {"SPOILS": "/archive"})
        assert "check the disk" in said and contents(file.parent) == good, said


def series(work: Path) -> None:
    alpha, _ = founded(work)
    (work / "backups").mkdir()
    file = work / "backups/alpha.tar"
    for _ in range(4):
        back_up(alpha, file, *KEEP)
    assert sorted(contents(file.parent)) == ["alpha.tar", "alpha.tar.1", "alpha.tar.2"]
    failures_lose_nothing(alpha, file, os.path.abspath(sys.argv[2]))
    stop(alpha)
    damage_displaces_nothing(alpha, file)
    # Its owner may keep the authority's key elsewhere.
    (alpha.directory / "tls-ca.key").unlink()
    assert "delete backup-made" in back_up(alpha, file, *KEEP, expect=1)
    (alpha.directory / "backup-made").unlink()
    back_up(alpha, file, *KEEP)
    # The only backup may be an incomplete one. Only its manifest knows of a file that is gone.
    (alpha.directory / "tokens.json").rename(work / "tokens.json")
    back_up(alpha, work / "no-tokens.tar", expect=1)
    (work / "tokens.json").rename(alpha.directory / "tokens.json")
    (alpha.directory / "tls.key").write_bytes(b"")
    back_up(alpha, work / "only.tar", expect=1)
    lose(alpha)
    alpha = Machine(work, "alpha")
    assert "tls new" in alpha.setup("restore", work / "only.tar.incomplete", "--alone", expect=1)
    assert (alpha.directory / "key").exists()
    said = Machine(work, "alpha").setup("restore", work / "no-tokens.tar.incomplete", "--alone", expect=1)
    assert "tokens.json is missing" in said and "is restored, but" in said, said


def bad_streams_fail_by_name(work: Path, alpha: Machine) -> None:
    words = [BINARY, "backup", alpha.directory, "-", "--all"]
    noted = (alpha.directory / "backup-made").stat().st_mtime_ns
    # The second is small enough to fit into the pipe.
    for options in ((), ("--gzip",)):
        with subprocess.Popen([*words, *options], stdout=subprocess.PIPE, stderr=subprocess.PIPE) as backup:
            os.read(backup.stdout.fileno(), 100)
            backup.stdout.close()
            assert os.strerror(errno.EPIPE) in backup.stderr.read().decode() and backup.wait() == 1
    with open("/dev/full", "wb") as full:
        done = subprocess.run(words, stdout=full, stderr=subprocess.PIPE, text=True, check=False)
    assert done.returncode == 1 and os.strerror(errno.ENOSPC) in done.stderr, done.stderr
    # As with 2>&1 or nohup.
    done = subprocess.run(words, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
    assert done.returncode == 2 and b"standard error" in done.stdout and len(done.stdout) < 512, done.returncode
    screen, terminal = pty.openpty()
    for command in (words, [BINARY, "setup", "restore", "-", "--dry-run"]):
        done = subprocess.run(command, stdin=terminal, stdout=terminal, stderr=subprocess.PIPE, text=True, check=False)
        assert done.returncode == 2 and "is a terminal" in done.stderr, done.stderr
    os.write(terminal, b"only this")
    assert os.read(screen, 4096) == b"only this"
    assert (alpha.directory / "backup-made").stat().st_mtime_ns == noted
    assert "takes no --keep" in run(*words[1:], *KEEP, expect=2, cwd=work)
    assert "needs --all" in run(*words[1:-1], expect=2, cwd=work) and not (work / "-").exists()


def repacked(work: Path, file: Path) -> list[Path]:
    folder = work / ("unpacked-" + "x" * 100)
    folder.mkdir()
    subprocess.run(["tar", "-xf", file], cwd=folder, check=True)
    subprocess.run(["sha256sum", "--quiet", "-c", "sha256sums"], cwd=folder, check=True)
    ways = ["-cf ../0 *", "-czf ../1 .", f"-cf ../2 -C .. {folder.name}", f"--posix -cf ../3 -C .. ./{folder.name}"]
    for way in (*ways, "--format=ustar --mode=a+r -cf ../4 sha256sums member credimus-backup.json"):
        subprocess.run(f"tar {way}", shell=True, cwd=folder, check=True)
    for change in ("echo >>member/config.json", "touch member/more", "rm member/tls.key", "rm sha256sums"):
        shutil.copytree(folder, changed := work / "changed")
        subprocess.run(f"{change}; tar -cf ../bad .", shell=True, cwd=changed, check=True)
        refuses(work, "altered", work / "bad", "--alone")
        shutil.rmtree(changed)
    return [work / str(number) for number in range(5)]


def piped_in(data: bytes, *options: object, expect: int = 0) -> str:
    done = subprocess.run([BINARY, "setup", "restore", "-", *options], input=data, capture_output=True, check=False)
    assert done.returncode == expect, done
    return (done.stdout + done.stderr).decode()


def root_deletes_only_as_the_user(temporary: Path, data: bytes) -> None:
    """The member's user owns the folder of a dry run, and could lead root out of it with a link."""
    temporary.parent.chmod(0o711)
    temporary.chmod(0o711)
    preload = {"LD_PRELOAD": os.path.abspath(sys.argv[2]), "ASAN_OPTIONS": "verify_asan_link_order=0"}
    words = [BINARY, "setup", "restore", "-", "--dry-run"]
    subprocess.run(words, input=data, env=os.environ | preload, stdout=subprocess.DEVNULL, check=True)
    assert not list(temporary.iterdir())
    with subprocess.Popen(words, stdin=subprocess.PIPE, stdout=subprocess.PIPE, env=os.environ | preload) as trial:
        Cluster.wait_until(lambda: list(temporary.glob("*/member")), "the dry run has its folder")
        (roots := next(temporary.glob("*/member")) / "roots").mkdir(0o755)
        (roots / "file").touch()
        trial.communicate(data)
    assert (roots / "file").exists()
    shutil.rmtree(roots.parents[1])


def streams(work: Path) -> None:
    alpha, mail = founded(work)
    (temporary := work / "tmp").mkdir()
    os.environ["TMPDIR"] = str(temporary)
    words = [BINARY, "backup", alpha.directory, "-", "--all", "--gzip", "--json"]
    done = subprocess.run(words, cwd=temporary, capture_output=True, check=True)
    packed, file = done.stdout, work / "alpha.tar"
    assert json.loads(done.stderr)["bytes"] == len(packed)
    file.write_bytes(gzip.decompress(packed))
    named = subprocess.run([*words[:3], "/dev/fd/1", "--all"], capture_output=True, check=True).stdout
    bad_streams_fail_by_name(work, alpha)
    files = repacked(work, file)
    # The member still runs, and hears nothing of this.
    logs = {path: path.read_bytes() for path in (alpha.root / "log", *alpha.directory.glob("audit-refusals*"))}
    for data in (packed, named, *(path.read_bytes() for path in files)):
        assert "is a complete backup of alpha" in piped_in(data, "--dry-run")
    assert "go on alone" in dry_run(file) and all(path.read_bytes() == data for path, data in logs.items())
    assert "is cut off" in piped_in(packed[:5000], "--dry-run", expect=1)
    assert not list(temporary.iterdir())
    if skips.can_try("a dry run as the member's user", skips.not_root()):
        root_deletes_only_as_the_user(temporary, packed)
    for data in (packed, files[4].read_bytes()):
        lose(alpha)
        alpha = Machine(work, "alpha")
        assert "is cut off" in piped_in(data[: len(data) // 2], "--root", alpha.root, expect=1)
        assert not list(alpha.root.iterdir())
        piped_in(data, "--root", alpha.root, "--alone")
        alpha.start()
        ban(mail, FIRST)
        lists(alpha, EARLY, FIRST)


def as_version_1(file: Path, token: str) -> bytes:
    """As 0.4.0 wrote it."""

    def entry(name: str, data: bytes) -> bytes:
        info = tarfile.TarInfo(name)
        info.size, info.mode = len(data), 0o600
        header = bytearray(info.tobuf(tarfile.USTAR_FORMAT))
        header[148:156], header[329:345] = b" " * 8, bytes(16)
        header[148:155] = b"%06o\0" % sum(header)
        return bytes(header) + data + bytes(-len(data) % 512)

    files = unpacked(file) | {"member/token": f"{token}\n".encode()}
    manifest = json.loads(files["credimus-backup.json"]) | {"credimus_backup": 1}
    del manifest["damage"], manifest["tokens"], files["sha256sums"]
    files["credimus-backup.json"] = json.dumps(manifest).encode()
    body = b"".join(entry(*pair) for pair in files.items())
    return body + entry("sha256", hashlib.sha256(body).hexdigest().encode() + b"\n") + bytes(1024)


def secrets(work: Path) -> None:
    alpha, _ = founded(work)
    file, tokens = work / "alpha.tar", {"token": (alpha.directory / "token").read_text().strip()}
    for name in ("token-write", "token-read"):
        tokens[name] = run("token", "new", alpha.directory / name).strip()
    shutil.copy(alpha.directory / "token", alpha.directory / "token.mine")
    run("token", "add", alpha.directory, "boss", "--role", "admin", "-o", alpha.directory / "boss")
    boss = (alpha.directory / "boss").read_text().strip()
    (alpha.directory / "notes").write_text("mine\n")
    (alpha.directory / "link").write_text(f"Bearer%20{boss}\n")
    assert "token.mine (it has a token" in back_up(alpha, file)
    assert not any(token.encode() in file.read_bytes() for token in (*tokens.values(), boss))
    old = as_version_1(file, tokens["token"])
    # The second restore must keep the first one's tokens too.
    admins = [tokens["token"]]
    for _ in range(2):
        lose(alpha)
        alpha, said = restored(work, "alpha", file, "--alone")
        assert "token files are new" in said and (alpha.directory / "notes").exists(), said
        assert all((alpha.directory / name).read_text().strip() != token for name, token in tokens.items())
        admins.append((alpha.directory / "token").read_text().strip())
        assert {as_admin(alpha, token) for token in (*admins, boss)} == {202}
        assert [as_admin(alpha, tokens[name]) for name in ("token-write", "token-read")] == [403, 403]
        hashes = json.loads(unpacked(file)["credimus-backup.json"])["tokens"].values()
        assert {as_admin(alpha, digits) for digits in hashes} == {401}
        back_up(alpha, file, "--keep", "1")
    run("token", "new", alpha.directory / "token")
    assert [as_admin(alpha, token) for token in (*admins[:2], tokens["token-write"], boss)] == [401, 401, 403, 202]
    lose(alpha)
    file.write_bytes(old[:-3000] + bytes([old[-3000] ^ 1]) + old[-2999:])
    refuses(work, "altered", file, "--alone")
    file.write_bytes(old)
    alpha, said = restored(work, "alpha", file, "--alone")
    assert "keep some of what you have allowed, unblocked or unbanned" in said, said
    assert (alpha.directory / "token").read_text().strip() == tokens["token"]
    # Without its record, it can't tell whose the ban is.
    stop(alpha)
    for path in alpha.directory.glob("sightings.db*"):
        path.unlink()
    alpha.start()
    lists(alpha, EARLY)
    done = subprocess.run(
        [BINARY, "source", "remove", alpha.directory, "mail"], capture_output=True, text=True, check=True
    )
    assert f"{EARLY} in threats" in done.stderr and "credimus unban" in done.stderr, done
    run("unban", alpha.directory, EARLY)
    lists(alpha)


def outdated(work: Path) -> None:
    alpha, _ = founded(work)

    def is_outdated_by(words: str) -> None:
        assert words in causes(alpha)["backup_outdated"], causes(alpha)
        back_up(alpha, work / "alpha.tar", *KEEP)
        assert "backup_outdated" not in causes(alpha)

    run("token", "add", alpha.directory, "early", "--role", "read")
    run("token", "revoke", alpha.directory, "early")
    assert not causes(alpha), "there is no backup"
    back_up(alpha, work / "alpha.tar", *KEEP)
    run("token", "add", alpha.directory, "late", "--role", "read")
    run("token", "revoke", alpha.directory, "late")
    assert not causes(alpha), "the backup never had that one"
    run("token", "revoke", alpha.directory, "mail")
    run("token", "add", alpha.directory, "mail", "--role", "read")
    stop(alpha)
    alpha.start()
    is_outdated_by("let it in again: mail")
    run("token", "new", alpha.directory / "token-read")
    back_up(alpha, work / "alpha.tar", *KEEP)
    run("token", "new", alpha.directory / "token-read")
    is_outdated_by("let it in again: token-read")
    stop(alpha)
    run("group", "continue", alpha.directory)
    alpha.start()
    is_outdated_by("successor")
    rotate(alpha)
    is_outdated_by("their keys")
    join(work, "beta", [alpha])
    is_outdated_by("members")
    assert "ask its partners" in dry_run(work / "alpha.tar")


def leak(work: Path) -> None:
    """The manual's steps. Afterwards the thief starts the backup at the member's address."""
    alpha, mail = founded(work)
    back_up(alpha, file := work / "leaked.tar")
    token = (alpha.directory / "token").read_text().strip()
    rotate(alpha)
    steps = re.search(r"(?: {7}\S.*\n)+", PAGE.read_text().partition("## If a backup has leaked")[2])[0]
    type_in(alpha.directory, textwrap.dedent(steps).replace("HOST", "127.0.0.1"))
    stop(alpha)
    alpha.start()
    mail.setup("host", "--replace", "--name", "mail", text=alpha.setup("member"))
    ban(mail, FIRST)
    lists(alpha, EARLY, FIRST)
    assert set(blocked(mail)) == {EARLY, FIRST} and as_admin(alpha, token) == 401
    assert list(causes(alpha)) == ["backup_outdated"]
    back_up(alpha, work / "new.tar")
    assert not causes(alpha)
    stop(alpha)
    thief, _ = restored(work, "alpha", file, "--alone")
    run("report", thief.directory, "--spool", thief.root / "spool", LOST)
    lists(thief, EARLY, LOST)
    try:
        blocked(mail)
    except AssertionError as refusal:
        assert "certificate" in str(refusal), refusal
    else:
        raise AssertionError("the host has followed the thief")
    assert LOST not in (mail.root / "list").read_text()


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as scratch, RUNNING:
        {part.__name__: part for part in (series, streams, secrets, outdated, leak)}[sys.argv[1]](Path(scratch))
