"""A machine installs from a publisher's repository, refuses what was altered there, and follows a change of key."""

from machines import HUB, PACKAGE, RELEASED, UPDATE, Machine, version_of
from publisher import KEYRING, SUITE, Publisher, publishing

MACHINES = ["alpha"]


def refuses(machine: Machine, command: str, *reasons: str) -> None:
    done = machine.run(command)
    assert done.returncode != 0 and any(reason in done.stdout + done.stderr for reason in reasons), done
    assert machine.version() == version_of(RELEASED)


def alterations_are_refused(alpha: Machine, publisher: Publisher) -> None:
    """Each file keeps its size and stays readable. Debian 12 and 13 have their own words for a bad signature."""
    release = publisher.folder / f"dists/{SUITE}/InRelease"
    text = publisher.work / "Release"
    text.write_text(publisher.gpg("--decrypt", release))
    foreign = publisher.gpg("--local-user", publisher.new_key("stranger"), "--output=-", "--clearsign", text)
    with publisher.altered("dists/*/InRelease", release.read_bytes(), foreign.encode()):
        refuses(alpha, UPDATE, "NO_PUBKEY", "Missing key")
    with publisher.altered("dists/*/InRelease", b"Label: C", b"Label: K"):
        refuses(alpha, UPDATE, "BADSIG", "manipulated")
    with publisher.altered("dists/*/main/**/*", b"\x1f\x8b\x08\0\0", b"\x1f\x8b\x08\0\1"):
        refuses(alpha, UPDATE, "Hash Sum mismatch")
    with publisher.altered(f"pool/{SUITE}/*", b"100644", b"100664"):
        alpha.must(UPDATE)
        refuses(alpha, "apt-get -y upgrade", "Hash Sum mismatch")
    print("deploy: apt refuses a wrong key, and an altered InRelease, index or package")


def the_key_is_replaced(alpha: Machine, publisher: Publisher) -> None:
    successor = publisher.new_key("successor")
    for keys in ((publisher.key, successor), (successor,)):
        publisher.publish(keys=keys)
        alpha.upgrade()
    trusted = publisher.gpg("--show-keys", alpha.root / "usr/share/keyrings" / KEYRING)
    assert successor in trusted and publisher.key not in trusted, trusted
    print("deploy: upgrades alone take a machine to the publisher's next key")


def run(machines: dict[str, Machine]) -> None:
    alpha = machines["alpha"]
    with publishing(HUB) as publisher:
        publisher.publish(RELEASED)
        alpha.install_from(publisher)
        alpha.host_line("alpha.example")
        publisher.publish(PACKAGE)
        alterations_are_refused(alpha, publisher)
        alpha.upgrade()
        alpha.must(f"apt-get -y --allow-downgrades install credimus={version_of(RELEASED)}")
        alpha.must(f"apt-mark hold credimus; apt-get -y upgrade; credimus status {alpha.directory}")
        assert alpha.version() == version_of(RELEASED)
        alpha.must("apt-mark unhold credimus")
        print("deploy: a member goes back to the last release, and stays there")
        the_key_is_replaced(alpha, publisher)
