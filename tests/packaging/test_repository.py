"""What a publisher does and gets wrong, with empty packages, and this machine's apt as the client."""

import shutil
import sys
from pathlib import Path

sys.dont_write_bytecode = True
from publisher import KEYRING, SUITE, TOP, Publisher, publishing

sys.path.append(str(Path(__file__).resolve().parents[1] / "cluster"))
import skips


def package(publisher: Publisher, version: str, architecture: str = "amd64", text: str = "empty") -> Path:
    tree = publisher.work / f"{version}-{architecture}-{text}"
    (tree / "DEBIAN").mkdir(parents=True)
    (tree / "DEBIAN").chmod(0o755)
    (tree / "DEBIAN/control").write_text(
        f"Package: credimus\nVersion: {version}\nArchitecture: {architecture}\nMaintainer: A\nDescription: {text}\n"
    )
    publisher.must("dpkg-deb", "--root-owner-group", "--build", tree)
    return Path(f"{tree}.deb")


def downloads(publisher: Publisher, architecture: str = "amd64", keyring: bytes = b"") -> list[str]:
    """The versions that a new client can fetch. It reads none of this machine's settings."""
    root = publisher.work / "client"
    shutil.rmtree(root, ignore_errors=True)
    for folder in ("etc/apt/apt.conf.d", "var/lib/apt/lists/partial", "var/cache/apt/archives/partial"):
        (root / folder).mkdir(parents=True)
    (root / KEYRING).write_bytes(keyring or (publisher.folder / KEYRING).read_bytes())
    (root / "etc/apt/sources.list").write_text(f"deb [signed-by={root / KEYRING}] {publisher.url} {SUITE} main\n")
    (root / "config").write_text(
        f'Dir "{root}"; APT {{ Architecture "{architecture}"; Architectures "{architecture}"; Sandbox::User ""; }};\n'
    )
    client = ("env", "-C", root, f"APT_CONFIG={root}/config")
    publisher.must(*client, "apt-get", "--error-on=any", "update")
    versions = [line.split()[2] for line in publisher.must(*client, "apt-cache", "madison", "credimus").splitlines()]
    publisher.must(*client, "apt-get", "download", *(f"credimus={version}" for version in versions))
    return versions


def contents(folder: Path) -> dict[Path, bytes]:
    return {file: file.read_bytes() for file in folder.rglob("*") if file.is_file()}


def refuses(publisher: Publisher, command: list[str | Path], reason: str) -> None:
    before = contents(publisher.folder)
    done = publisher.run(*command)
    assert done.returncode != 0 and reason in done.stderr and "Traceback" not in done.stderr, (reason, done)
    assert contents(publisher.folder) == before, reason


def versions_stay(publisher: Publisher) -> None:
    first, release = package(publisher, "1"), publisher.folder / f"dists/{SUITE}/InRelease"
    publisher.publish(first, package(publisher, "1", "arm64"))
    earlier = release.read_bytes()
    with release.open("rb") as being_read:
        publisher.publish(first, package(publisher, "2+debian13"))
        assert being_read.read() == earlier
    assert downloads(publisher) == ["2+debian13", "1"] and downloads(publisher, "arm64") == ["1"]
    release.write_bytes(earlier)
    assert downloads(publisher) == ["1"], "a client that has fetched InRelease just before a run"
    assert all(path.stat().st_mode & 0o004 for path in publisher.folder.rglob("*"))
    assert len(list(publisher.folder.rglob("*keyring*.deb"))) == 1


def versions_keep_their_bytes(publisher: Publisher) -> None:
    third, other = package(publisher, "3"), package(publisher, "1", text="other")
    refuses(publisher, publisher.command(third, other), "is published with other bytes")
    third.write_bytes(third.read_bytes()[:-40])
    refuses(publisher, publisher.command(third), "dpkg-deb failed")
    refuses(publisher, publisher.command(package(publisher, "3", "i386")), "no package for amd64 or arm64")
    with publisher.altered(f"pool/{SUITE}/*", b"100644", b"100664"):
        refuses(publisher, publisher.command(), "has changed since")
    (publisher.folder / f"pool/{SUITE}/credimus_1_amd64.deb").unlink()
    publisher.publish()
    assert downloads(publisher) == ["2+debian13"]
    refuses(publisher, publisher.command(other), "is published with other bytes")


def a_bad_key_builds_nothing(publisher: Publisher, locked: str) -> None:
    public = publisher.work / "public.asc"
    public.write_text(publisher.gpg("--armor", "--export", publisher.key))
    make = ["make", "-C", TOP, "apt-repository", "DEPS=no", f"REPOSITORY={publisher.folder}"]
    # A key that passed would end in a refusal of this architecture, not in a build.
    make += [f"BUILD={publisher.work}/build", "ARCHITECTURES=vax"]
    for key, reason in {
        "": "no signing key",
        "nobody": "has no secret key",
        "example.org": "give a fingerprint",
        public: "must have one secret key",
        publisher.folder / KEYRING: "lies in the folder",
        publisher.new_key("old", "--faked-system-time=20210101T120000"): "expired on 2022-01-01",
        publisher.new_key("certifier", kind="ed25519 cert 1y"): "no valid subkey",
        publisher.new_key("short", kind="rsa1024 sign 1y"): "too weak",
        locked: f"clients trust only {publisher.key}",
        f"{publisher.key} {locked}": "a passphrase takes a terminal",
        publisher.key: "can't build for vax",
    }.items():
        refuses(publisher, [*make, f"KEY={key}"], reason)
    assert not list(publisher.work.glob("build*"))


def a_file_or_an_agent_signs(publisher: Publisher, locked: str) -> None:
    file, pinentry = publisher.work / "secret.asc", publisher.work / "pinentry"
    file.write_text(publisher.gpg("--armor", "--export-secret-keys", publisher.key))
    before = contents(publisher.folder)
    publisher.publish(keys=(file,))
    assert contents(publisher.folder).keys() == before.keys() and downloads(publisher)
    assert "secret" not in publisher.gpg("--list-packets", publisher.folder / KEYRING)

    pinentry.write_text('#!/bin/sh\necho OK\nwhile read -r it; do [ "$it" != GETPIN ] || echo D word; echo OK; done\n')
    pinentry.chmod(0o700)
    (publisher.home / "gpg-agent.conf").write_text(f"pinentry-program {pinentry}\n")
    publisher.must("gpgconf", "--reload", "gpg-agent")
    publisher.publish(keys=(publisher.key, locked))
    assert downloads(publisher, keyring=before[publisher.folder / KEYRING]), "the old key is enough while both sign"


def a_subkey_tells_its_end(publisher: Publisher) -> None:
    key = publisher.new_key("offline", kind="ed25519 cert never")
    publisher.gpg("--quick-add-key", key, "ed25519", "sign", "20990101T120000")
    assert f"{key}, which expires on 2099-01-01" in publisher.must(*publisher.command(keys=(publisher.key, key)))


def main() -> None:
    skips.require(skips.missing("apt-ftparchive", "gpg", "gpg-agent"))
    with publishing("127.0.0.1") as publisher:
        locked = publisher.new_key("locked", "--passphrase", "word")
        publisher.must("gpgconf", "--reload", "gpg-agent")
        versions_stay(publisher)
        versions_keep_their_bytes(publisher)
        a_bad_key_builds_nothing(publisher, locked)
        a_file_or_an_agent_signs(publisher, locked)
        a_subkey_tells_its_end(publisher)


main()
