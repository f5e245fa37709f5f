"""A member's machine is deleted, and a new one is restored from the timer's last file: alone, and as one of four.
Nobody touches its three hosts, and they never let an earlier attacker through."""

import contextlib
import json
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

from cluster import Cluster
from machines import AGREED, BANNED, DOUBTED, LATER, Machine, on_each

HOSTS, PARTNERS = ["mail", "web", "firewall"], ["beta", "gamma", "delta"]
MACHINES = ["alpha", *HOSTS, *PARTNERS]
BACKUP = "var/backups/credimus/alpha.tar"


@contextlib.contextmanager
def never_passing(hosts: list[Machine], *sources: str) -> Iterator[None]:
    """Until the block ends, nothing else may ask these hosts what they drop."""
    is_over = threading.Event()

    def watch() -> None:
        while not is_over.wait(0.5):
            for host in hosts:
                assert host.dropped() >= set(sources), f"{host.name} has let an earlier attacker through"

    with ThreadPoolExecutor() as pool:
        watching = pool.submit(watch)
        try:
            yield
        finally:
            is_over.set()
        watching.result()


def timers_file(alpha: Machine) -> bytes:
    """The timer itself runs the backup, only sooner."""
    before = alpha.run(f"stat -c %i /{BACKUP}").stdout
    folder = "/run/systemd/system/credimus-backup@alpha.timer.d"
    alpha.must("systemctl is-enabled credimus-backup@alpha.timer; systemctl is-active credimus-backup@alpha.timer")
    alpha.must("systemctl is-active credimus-check.timer")
    alpha.must(f"mkdir -p {folder}; printf '[Timer]\\nOnActiveSec=1\\nAccuracySec=1\\n' >{folder}/soon.conf")
    alpha.must("systemctl daemon-reload; systemctl restart credimus-backup@alpha.timer")
    Cluster.wait_until(lambda: alpha.run(f"stat -c %i /{BACKUP}").stdout != before, "the timer's backup", 60)
    assert alpha.must(f"stat -c %U:%a /{BACKUP}") == "root:600\n"
    return (alpha.root / BACKUP).read_bytes()


def comes_back(alpha: Machine, hosts: list[Machine], earlier: list[str], way: str, attacker: str) -> None:
    saved = timers_file(alpha)
    with never_passing(hosts, *earlier):
        alpha.delete()
        alpha.install()
        assert not alpha.must("find /var/lib/credimus /etc/credimus -type f")
        (alpha.root / "srv/alpha.tar").write_bytes(saved)
        said = alpha.must("credimus setup restore /srv/alpha.tar")
        assert way in said and "left out" not in said, said
        began = time.monotonic()
        hosts[0].ban(attacker)
        listing = "nft list table inet credimus_threats"
        Cluster.wait_until(lambda: all(attacker in host.must(listing) for host in hosts), "the next ban", 60)
        took = time.monotonic() - began
    for host in hosts:
        host.drops(*earlier, attacker)
    assert not alpha.must(f"find {alpha.directory} ! -user credimus")
    alpha.must("systemctl is-enabled credimus-feed@daily.timer; systemctl start credimus-feed@daily")
    print(f"deploy: a restored member that {way} gets the next ban to its hosts in {took:.0f} s")


def a_feed(alpha: Machine) -> None:
    """Its settings are root's alone. The allow list keeps one of its two addresses free."""
    alpha.must(f"credimus allow {alpha.directory} --add {DOUBTED}")
    alpha.write(
        "/etc/credimus/feeds/daily.env",
        f"CREDIMUS_MEMBER={alpha.directory}\nCREDIMUS_OPTIONS=--list https://lists.example/daily.txt --source daily\n",
    )
    alpha.must("chmod 600 /etc/credimus/feeds/daily.env; systemctl enable --now credimus-feed@daily.timer")
    alpha.must("systemctl start credimus-feed@daily")


def run(machines: dict[str, Machine]) -> None:
    alpha, hosts = machines["alpha"], [machines[name] for name in HOSTS]
    on_each(machines.values(), lambda machine: machine.install(services="fail2ban" * (machine.name in HOSTS)))
    line = alpha.host_line("alpha.example")
    on_each(hosts, lambda host: host.set_up_host(line))
    a_feed(alpha)
    hosts[0].ban(BANNED)
    for host in hosts:
        host.drops(BANNED, AGREED)
    comes_back(alpha, hosts, [BANNED, AGREED], "goes on alone", LATER)
    # No other machine becomes a second alpha while this one runs.
    (machines["beta"].root / "srv/alpha.tar").write_bytes((alpha.root / "srv/alpha.tar").read_bytes())
    assert (
        "still running, at https://alpha.example"
        in machines["beta"].run("credimus setup restore /srv/alpha.tar").stderr
    )
    members = [alpha]
    for newcomer in (machines[name] for name in PARTNERS):
        chat: list[str] = []
        alpha.type(f"credimus setup invite {newcomer.name}", chat)
        newcomer.type(f"credimus setup join --address {newcomer.name}.example", chat)
        for member in members:
            member.type("credimus setup admit", chat)
        members.append(newcomer)
        Cluster.wait_until(lambda: all(member.knows(len(members)) for member in members), f"{newcomer.name} is in")
    hosts[0].must(f"credimus unban {LATER}; fail2ban-client unban {LATER}")
    for host in hosts:
        host.drops(BANNED, AGREED)
    comes_back(alpha, hosts, [BANNED, AGREED], "asks its partners", LATER)
    # This takes the restored member's report, as the third.
    for member in members[1:3]:
        member.must(f"credimus report {member.directory} {LATER}")
    delta = members[3]
    Cluster.wait_until(
        lambda: LATER in delta.must(f"credimus export {delta.directory} --format list"), "the group lists it"
    )
    assert not json.loads(delta.must(f"credimus proof list {delta.directory} --json"))["proofs"]
    # The hosts have followed into the successor, since only its list can bring them what their member does not report.
    hosts[0].must(f"credimus unban {BANNED}; fail2ban-client unban {BANNED}")
    hosts[1].drops(AGREED, LATER)
    for member in members[1:]:
        member.must(f"credimus report {member.directory} {BANNED}")
    for host in hosts:
        host.drops(AGREED, BANNED, LATER)
