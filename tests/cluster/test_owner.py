"""What root writes into a member's directory stays usable for its owner, and `config check` notices if it isn't."""

import os
import pathlib
import shutil
import signal
import subprocess
import sys

from cluster import SKIPPED, Cluster

SERVICE = 990


def foreign(folder: pathlib.Path) -> list[str]:
    """Only once the member is at rest, since a new file is root's for a moment. The log is the test's own."""
    found = {path: path.lstat() for path in folder.rglob("*") if path.name != "log"}
    return [str(path) for path, about in found.items() if (about.st_uid, about.st_gid) != (SERVICE, SERVICE)]


def give(folder: pathlib.Path) -> None:
    for path in (folder, *folder.rglob("*")):
        os.chown(path, SERVICE, SERVICE)


def commands_of_root_leave_the_owners_files(cluster: Cluster, folder: pathlib.Path) -> None:
    member, outside = cluster.members[0], pathlib.Path(cluster.directory, "elsewhere")
    outside.mkdir()
    give(outside)
    (outside / "list.txt").write_text("bad.example\n")
    for line in ("token new DIR/token-read", "token add DIR ci --role write -o DIR/ci", "token revoke DIR ci",
                 "key next DIR", f"import DIR {outside}/list.txt --ask --source daily", "group save DIR DIR/group.json",
                 "certificate DIR --topic threats -o DIR/list.cert", f"backup DIR {outside}/backup.db", "tls new DIR"):
        cluster.run(*line.replace("DIR", str(folder)).split())
        cluster.settle()
    member.kill(signal.SIGTERM)
    assert foreign(folder) == [], foreign(folder)
    assert {"ledger.db", "index.db", "witness", "imports.db", "audit-writes.log"} <= set(os.listdir(folder))
    assert (outside / "backup.db").stat().st_uid == 0

    for path in folder.glob("ledger.db*"):
        path.unlink()
    cluster.run("restore", f"{outside}/backup.db", str(folder))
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
    if os.geteuid() != 0:
        print("skipped: needs root")
        sys.exit(SKIPPED)
    cluster = Cluster(4, engine="native")
    folder = pathlib.Path(cluster.members[0].directory)
    try:
        give(folder)
    except OSError as why:
        shutil.rmtree(cluster.directory)
        print(f"skipped: files can't be given to another user: {why}")
        sys.exit(SKIPPED)
    with cluster:
        commands_of_root_leave_the_owners_files(cluster, folder)
        a_link_gives_nothing_away(cluster, folder)
        config_check_tries_the_files_as_their_owner(cluster, folder)


if __name__ == "__main__":
    main()
