"""What root writes into a member's directory stays usable for its owner, and `config check` notices if it isn't."""

import os
import pathlib
import shutil
import signal
import sqlite3
import subprocess

import skips
from cluster import Cluster

SERVICE = 990


def foreign(folder: pathlib.Path) -> list[str]:
    """The log is the test's own."""
    found = {path: path.lstat() for path in folder.rglob("*") if path.name != "log"}
    return [str(path) for path, about in found.items() if (about.st_uid, about.st_gid) != (SERVICE, SERVICE)]


def give(folder: pathlib.Path) -> None:
    for path in (folder, *folder.rglob("*")):
        os.chown(path, SERVICE, SERVICE)


def roots_own_files_stay_usable(cluster: Cluster, folder: pathlib.Path) -> None:
    """In a folder that the owner can't enter, by relative names too."""
    roots = pathlib.Path(cluster.directory, "roots")
    roots.mkdir(0o700)
    (roots / "list.txt").write_text("192.0.2.1\n")
    (roots / "allowed").mkdir()
    (roots / "allowed/ours").write_text("198.51.100.0/24\n")
    (roots / "terms.json").write_text("{}")
    (folder / "roots-list").write_text("192.0.2.2\n")
    (folder / "roots-list").chmod(0o600)
    for line in (
        "import DIR list.txt --source roots --ack final",
        "import DIR DIR/roots-list --source inner",
        "allow DIR allowed",
        "token add DIR own --role write -o token",
        "report DIR 192.0.2.3 --spool spool",
        "export DIR --format rpz --allow allowed -o zone",
        "export DIR --format rpz -o zone",
        "export DIR --certificates proofs -o beliefs",
        "certificate DIR --topic threats -o list.cert",
        "unban DIR 192.0.2.3 --spool spool",
        "group save DIR group.json",
        "backup DIR backup.db",
        "backup DIR backup.tar --all",
        "debug bundle DIR --log list.txt",
        "topic propose DIR more --terms terms.json",
        "status DIR --token token",
        "config check DIR",
    ):
        words = [os.path.abspath(cluster.binary), *line.replace("DIR", str(folder)).split()]
        done = subprocess.run(words, cwd=roots, capture_output=True, text=True, check=False)
        assert done.returncode == 0, (line, done.stdout, done.stderr)
    assert {"token", "zone", "proofs", "list.cert", "group.json", "backup.db"} <= set(os.listdir(roots))
    assert {path.lstat().st_uid for path in roots.rglob("*")} == {0}
    (folder / "roots-list").unlink()


def no_link_leads_root_where_the_owner_cannot_go(cluster: Cluster, folder: pathlib.Path) -> None:
    roots = pathlib.Path(cluster.directory, "roots")
    with sqlite3.connect(roots / "other.db") as other:
        other.executescript("CREATE TABLE IF NOT EXISTS report(text); INSERT INTO report VALUES ('kept')")
    other.close()

    def look() -> dict[pathlib.Path, tuple[int, bytes]]:
        return {path: (path.stat().st_mode, path.read_bytes()) for path in roots.iterdir() if path.is_file()}

    before = look()
    for name, target, line in (
        ("imports.db", "new", f"import DIR {roots}/list.txt --source linked"),
        ("imports.db", "other.db", f"import DIR {roots}/list.txt --source linked"),
        ("out", ".", "certificate DIR --topic threats -o DIR/out/new"),
        ("out", ".", "key new DIR/out/new"),
        ("ledger.db", "backup.db", f"backup DIR {roots}/new"),
        ("token", "token", "unblock DIR 192.0.2.1"),
    ):
        link, aside = folder / name, folder / "aside"
        if link.exists():
            link.rename(aside)
        link.symlink_to(roots / target)
        words = [cluster.binary, *line.replace("DIR", str(folder)).split()]
        done = subprocess.run(words, capture_output=True, text=True, check=False)
        assert look() == before, line
        assert "can't write" in done.stderr or "Permission denied" in done.stderr, (line, done.stdout, done.stderr)
        link.unlink()
        if aside.exists():
            aside.rename(link)
    (folder / "notes").symlink_to(roots / "token")
    cluster.run("backup", str(folder), f"{folder}/all.tar", "--all")
    assert (roots / "token").read_bytes() not in (folder / "all.tar").read_bytes()
    assert (folder / "all.tar").stat().st_uid == SERVICE
    for name in ("notes", "all.tar"):
        (folder / name).unlink()


def commands_of_root_leave_the_owners_files(cluster: Cluster, folder: pathlib.Path) -> None:
    member, outside = cluster.members[0], pathlib.Path(cluster.directory, "elsewhere")
    outside.mkdir()
    give(outside)
    (outside / "list.txt").write_text("bad.example\n")
    for line in (
        "token new DIR/token-read",
        "token add DIR ci --role write -o DIR/ci",
        "token revoke DIR ci",
        "key next DIR",
        f"import DIR {outside}/list.txt --ask --source daily",
        "group save DIR DIR/group.json",
        "certificate DIR --topic threats -o DIR/list.cert",
        f"backup DIR {outside}/backup.db",
        "tls new DIR",
    ):
        cluster.run(*line.replace("DIR", str(folder)).split())
        cluster.settle()
    member.kill(signal.SIGTERM)
    assert foreign(folder) == [], foreign(folder)
    assert {"ledger.db", "index.db", "witness", "imports.db", "audit-writes.log"} <= set(os.listdir(folder))
    assert (outside / "backup.db").stat().st_uid == 0

    for path in folder.glob("ledger.db*"):
        path.unlink()
    cluster.run("refound", f"{outside}/backup.db", f"{outside}/heir", "--genesis", cluster.genesis)
    cluster.run("restore", f"{outside}/backup.db", str(folder))
    cluster.run("refound", str(folder), f"{cluster.directory}/roots/heir")
    cluster.run("token", "new", f"{folder}/token-write")
    newcomer = outside / "newcomer"
    newcomer.mkdir(0o700)
    give(newcomer)
    cluster.run("member", "new", str(newcomer), "--name", "newcomer", "--address", "192.0.2.1:7100")
    assert foreign(folder) == foreign(newcomer) == []


def a_link_gives_nothing_away(cluster: Cluster, folder: pathlib.Path) -> None:
    precious, lock = pathlib.Path(cluster.directory, "precious"), folder / "tokens.json.lock"
    precious.touch(0o600)
    for make in (lock.symlink_to, lock.hardlink_to):
        lock.unlink()
        make(precious)
        subprocess.run([cluster.binary, "token", "revoke", folder, "ci"], capture_output=True, check=False)
        assert precious.stat().st_uid == 0
    lock.unlink()


def config_check_tries_the_files_as_their_owner(cluster: Cluster, folder: pathlib.Path) -> None:
    (folder / "notes-of-root").touch(0o600)
    cluster.run("config", "check", str(folder))
    for name in ("token", "key.next", "tokens.json", "tls.key", "ledger.db"):
        os.chown(folder / name, 0, 0)
        assert f"can't use {name}" in cluster.run("config", "check", str(folder), expect=1)
        # As a container mounts a secret.
        os.chown(folder / name, 0, SERVICE)
        (folder / name).chmod(0o440)
        cluster.run("config", "check", str(folder), expect=int(name == "ledger.db"))
    shutil.chown(folder / "ledger.db", SERVICE)
    (folder / "ledger.db").chmod(0o600)
    for mode in (0o444, 0o660):
        (folder / "key").chmod(mode)
        assert "accessible to other users" in cluster.run("config", "check", str(folder), expect=1)


def main() -> None:
    skips.require(skips.not_root())
    cluster = Cluster(4, engine="native")
    folder = pathlib.Path(cluster.members[0].directory)
    try:
        give(folder)
    except OSError as why:
        shutil.rmtree(cluster.directory)
        skips.skip(f"files can't be given to another user: {why}")
    with cluster:
        roots_own_files_stay_usable(cluster, folder)
        # Also where the owner can't reach its own directory, as with a container's volume.
        for mode in (0o711, 0o700):
            os.chmod(cluster.directory, mode)
            no_link_leads_root_where_the_owner_cannot_go(cluster, folder)
        commands_of_root_leave_the_owners_files(cluster, folder)
        a_link_gives_nothing_away(cluster, folder)
        config_check_tries_the_files_as_their_owner(cluster, folder)


if __name__ == "__main__":
    main()
