"""Types the commands of docs/start/deploy.md on machines that run systemd, and sees whose packets they drop.

usage: deploy.py PAGE ROOT PACKAGE RELEASED_PACKAGE      (by try-deploy, as root)

A machine is a container of systemd-nspawn on a copy of ROOT. Its only network is a bridge in a namespace of this
test's own.
"""

import contextlib
import functools
import http.server
import json
import os
import pty
import re
import shutil
import signal
import socket
import ssl
import subprocess
import sys
import tempfile
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

sys.path[:0] = [str(Path(__file__).resolve().parents[1] / folder) for folder in ("cluster", "docs")]
import network
import pages
from cluster import Cluster

PAGE, ROOT, PACKAGE, RELEASED = (Path(argument).resolve() for argument in sys.argv[1:])
MEMBERS, HOSTS = ["alpha", "beta", "gamma", "delta"], ["mail", "firewall"]
NAMES = [*MEMBERS, *HOSTS, "old"]
HUB = f"{network.SUBNET}.254"
# Addresses of the hub, from which it sends.
BANNED, LATER, AGREED, DOUBTED, OPERATOR = SOURCES = [f"198.51.100.{n}" for n in (7, 20, 40, 60, 80)]
ENVIRONMENT = {"PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "LANG": "C.UTF-8", "DEBIAN_FRONTEND": "noninteractive"}
# As an owner has it before: a jail of its own, and one of the usual actions.
JAIL = """[DEFAULT]
banaction = nftables
[sshd]
enabled = false
[door]
enabled = true
filter = sshd
port = ssh
logpath = /var/log/door.log
"""
PASTED = {"host": "credimus-host:", "join": "credimus-invitation:", "admit": "credimus-answer:"}
FINGERPRINT = re.compile(r"\d{5}(?: \d{5}){5}")


@contextlib.contextmanager
def control_groups() -> Iterator[list[Path]]:
    """Each systemd manages a branch of its own, by one name in every hierarchy that it uses."""
    own = dict(re.findall(r"^\d+:(name=systemd|):(.*)$", Path("/proc/self/cgroup").read_text(), re.M))
    places = [("systemd", "name=systemd"), ("unified", ""), ("", "")]
    tops = [Path("/sys/fs/cgroup", folder, own[name].lstrip("/")) for folder, name in places if name in own]
    branch_name = f"credimus-{os.urandom(4).hex()}"
    branches = [top / branch_name for top in tops if (top / "cgroup.procs").exists()]
    try:
        yield branches
    finally:
        for branch in branches:
            for folder, _, _ in os.walk(branch, topdown=False):
                with contextlib.suppress(OSError):
                    os.rmdir(folder)


class Machine:
    def __init__(self, work: Path, name: str, branches: list[Path]) -> None:
        self.name, self.number, self.root = name, NAMES.index(name), work / name / "root"
        self.directory = f"/var/lib/credimus/{name}"
        self.groups = [branch / name for branch in branches]
        self.container: subprocess.Popen[bytes] | None = None
        for folder in (self.root, work / name / "changes", work / name / "work", *self.groups):
            folder.mkdir(parents=True)
        network.call(
            "mount",
            "-t",
            "overlay",
            "overlay",
            str(self.root),
            "-o",
            f"lowerdir={ROOT},upperdir={work / name}/changes,workdir={work / name}/work",
        )
        network.call("ip", "-n", f"m{self.number}", "route", "add", "default", "via", HUB)
        named = "".join(f"{network.address(i)} {each}.example {each}\n" for i, each in enumerate(NAMES))
        files = {
            "etc/hosts": f"127.0.0.1 localhost\n{HUB} lists.example\n{named}",
            "etc/hostname": name,
            "etc/resolv.conf": "",
            "etc/machine-id": os.urandom(16).hex(),
            "etc/fail2ban/jail.local": JAIL,
            "var/log/door.log": "",
            "etc/ssl/certs/ca-certificates.crt": (work / "lists.crt").read_text(),
        }
        for path, text in files.items():
            (self.root / path).write_text(text)
        (self.root / "usr/sbin/policy-rc.d").unlink()
        shutil.copy(PACKAGE, self.root / "srv/new.deb")
        shutil.copy(RELEASED, self.root / "srv/released.deb")
        network.call("systemctl", "--root", str(self.root), "enable", "nftables")
        network.call("systemctl", "--root", str(self.root), "enable" if name in HOSTS else "disable", "fail2ban")

    def boot(self) -> None:
        enter = "".join(f"echo $$ >{group}/cgroup.procs; " for group in self.groups) + 'exec "$@"'
        options = (
            "--boot --quiet --keep-unit --register=no --console=pipe --link-journal=no --resolv-conf=off "
            f"--timezone=off --capability=CAP_NET_ADMIN --machine={self.name} "
            f"--network-namespace-path=/run/netns/m{self.number}"
        )
        confining = "--system-call-filter=landlock_create_ruleset landlock_add_rule landlock_restrict_self"
        log = self.root.parent / "console"
        with log.open("w") as console:
            self.container = subprocess.Popen(
                ["sh", "-ec", enter, "sh", "systemd-nspawn", "-D", self.root, *options.split(), confining],
                stdin=subprocess.DEVNULL,
                stdout=console,
                stderr=console,
            )

        def is_up() -> bool:
            assert self.container.poll() is None, log.read_text()
            self.init = network.call("ps", "-e", "-o", "ppid=,pid=,comm=")
            self.init = re.findall(rf"^ *{self.container.pid} +(\d+) systemd$", self.init, re.M)
            return bool(self.init) and self.run("systemctl is-system-running --wait").stdout in (
                "running\n",
                "degraded\n",
            )

        Cluster.wait_until(is_up, f"{self.name} boots", 300)

    def halt(self) -> None:
        if self.container is not None and self.container.poll() is None:
            self.container.send_signal(signal.SIGTERM)
            self.container.wait(200)

    def reboot(self) -> None:
        """The network's namespace outlasts the container, so what a kernel would forget is cleared here."""
        self.halt()
        network.call(*network.inside(self.number, "nft", "flush", "ruleset"))
        self.boot()

    def command(self, script: str) -> list[str]:
        return ["nsenter", "--target", self.init[0], "--all", "--root", "--wd", "sh", "-ec", script]

    def run(self, script: str, stdin: int = subprocess.DEVNULL) -> subprocess.CompletedProcess[str]:
        return subprocess.run(
            self.command(script),
            stdin=stdin,
            capture_output=True,
            text=True,
            check=False,
            env=ENVIRONMENT | {"SSH_CONNECTION": f"{OPERATOR} 50000 {network.address(self.number)} 22"},
        )

    def must(self, script: str) -> str:
        done = self.run(script)
        assert done.returncode == 0, f"{self.name}# {script}\n{done.stdout}{done.stderr}"
        return done.stdout

    def type(self, command: str, chat: list[str]) -> str:
        """At a terminal, as a person who pastes the last line of the right kind and compares its fingerprint."""
        prefix = PASTED.get("".join(re.findall(r"^credimus setup (\w+)", command)))
        message = next(said for said in reversed(chat) if prefix in said) if prefix else ""
        ours, theirs = pty.openpty()
        if prefix:
            os.write(ours, re.search(rf"^{prefix}.*\n", message, re.M)[0].encode() + b"y\n")
        done = self.run(command, theirs)
        os.close(ours)
        os.close(theirs)
        assert done.returncode == 0, f"{self.name}# {command}\n{done.stdout}{done.stderr}"
        assert FINGERPRINT.findall(done.stderr) == FINGERPRINT.findall(message), (message, done.stderr)
        chat.append(done.stdout)
        return done.stdout

    def dropped(self) -> set[str]:
        """The hub's own packet comes last, so whatever passes has arrived before it."""
        listen = """python3 -c 'if True:
            import socket
            door = socket.socket(type=socket.SOCK_DGRAM)
            door.bind(("", 9))
            print(flush=True)
            while (packet := door.recvfrom(1))[0] != b".":
                print(packet[1][0])'"""
        with subprocess.Popen(self.command(listen), stdout=subprocess.PIPE, text=True, env=ENVIRONMENT) as listener:
            listener.stdout.readline()
            for source in (*SOURCES, HUB):
                with socket.socket(type=socket.SOCK_DGRAM) as sender:
                    sender.bind((source, 0))
                    sender.sendto(b"." if source == HUB else b"?", (network.address(self.number), 9))
            return set(SOURCES) - set(listener.communicate(timeout=60)[0].split())

    def drops(self, *sources: str) -> None:
        Cluster.wait_until(lambda: self.dropped() == set(sources), f"{self.name} drops exactly {sources}", 60)

    def ban(self, *sources: str) -> None:
        Cluster.wait_until(lambda: self.run("fail2ban-client status door").returncode == 0, "fail2ban runs")
        self.must(f"fail2ban-client set door banip {' '.join(sources)}")

    def knows(self, members: int) -> bool:
        said = self.run(f"credimus member list {self.directory} --json").stdout
        return json.loads(said or "{}").get("members", {}).get("heads") == members


def serve_list(work: Path) -> None:
    """As https://lists.example, with a certificate that the machines trust."""
    folder, certificate, key = work / "lists", str(work / "lists.crt"), str(work / "lists.key")
    folder.mkdir()
    (folder / "daily.txt").write_text(f"{AGREED}\n{DOUBTED}\n")
    request = "openssl req -x509 -newkey ed25519 -nodes -subj /CN=lists -addext subjectAltName=DNS:lists.example"
    network.call(*request.split(), "-keyout", key, "-out", certificate)
    server = http.server.ThreadingHTTPServer(
        (HUB, 443), functools.partial(http.server.SimpleHTTPRequestHandler, directory=folder)
    )
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(certificate, key)
    server.socket = tls.wrap_socket(server.socket, server_side=True)
    threading.Thread(target=server.serve_forever, daemon=True).start()


class Reader:
    """Follows the page, and counts the commands."""

    def __init__(self, machines: dict[str, Machine]) -> None:
        self.machines, self.members = machines, ["alpha"]
        self.chat: list[str] = []
        self.sections = {text.split("\n")[0]: pages.BLOCKS.findall(text) for text in PAGE.read_text().split("\n## ")}
        del self.sections["Founding by hand"]  # tests/cluster/test_net_founding.py types that

    def follow(self, blocks: list[tuple[str, str]], newcomer: str = "beta") -> None:
        for block in blocks:
            script, expected = (text.replace("beta", newcomer) for text in block)
            where, commands = script.removeprefix("# on ").split("\n", 1)
            for name in self.members if where == "each member" else where.split(", "):
                said = "".join(
                    self.machines[name].type(command, self.chat)
                    for command in re.findall(r"^.*<<END\n(?s:.*?)^END$|^.+", commands, re.M)
                )
                assert not expected or pages.same(expected, said), f"the page says\n{expected}\n{name} prints\n{said}"


def one_owner(reader: Reader) -> None:
    alpha, mail, firewall = (reader.machines[name] for name in ("alpha", *HOSTS))
    reader.follow(reader.sections.pop("One owner"))
    assert len(reader.chat) <= 4
    firewall.drops()
    mail.ban(OPERATOR, BANNED)
    Cluster.wait_until(
        lambda: "listed" in alpha.must(f"credimus lookup {alpha.directory} {OPERATOR} || true").split(), "a report"
    )
    firewall.drops(BANNED)
    firewall.must("systemctl reload nftables")
    firewall.drops(BANNED)
    # Without its member, a host blocks after a reboot, and a ban waits.
    alpha.halt()
    firewall.reboot()
    firewall.drops(BANNED)
    mail.ban(LATER)
    Cluster.wait_until(lambda: mail.must("find /var/spool/credimus -type f -size +0"), "a spool")
    alpha.boot()
    mail.must("systemctl is-active credimus-report.timer; systemctl start credimus-report")
    firewall.drops(BANNED, LATER)
    print(f"deploy: one member and two hosts take {len(reader.chat)} commands")
    print("deploy: a ban is dropped, also after a reload and a reboot")


def the_unit_is_plain(alpha: Machine) -> None:
    read = (
        "python3 -c 'import ssl, urllib.request as r; "
        'r.urlopen("https://127.0.0.1:8100/v1/status", context=ssl._create_unverified_context())\''
    )
    alpha.must(f"setpriv --reuid 1000 --regid 1000 --clear-groups {read}")
    assert "401" in alpha.run(f"setpriv --reuid www-data --regid www-data --clear-groups {read}").stderr
    assert alpha.run("systemctl start credimus@gama").returncode != 0
    assert "unset environment" not in alpha.must("journalctl -u 'credimus*'")
    assert "again as root" in alpha.run("setpriv --reuid 1000 credimus setup member").stderr


def a_group(reader: Reader) -> None:
    machines = reader.machines
    *invitation, own_hosts = reader.sections.pop("Growing into a group")
    for name in MEMBERS[1:]:
        reader.follow(invitation, name)
        reader.members.append(name)
        Cluster.wait_until(
            lambda: all(machines[each].knows(len(reader.members)) for each in reader.members), f"{name} is in"
        )
    reader.follow([own_hosts])
    reader.follow(reader.sections.pop("Adding a list"))
    assert len(reader.chat) <= 20 and not any(reader.sections.values())
    machines["gamma"].must(f"credimus report {machines['gamma'].directory} {AGREED} {DOUBTED}")
    machines["beta"].must(f"credimus report {machines['beta'].directory} {AGREED}")
    machines["firewall"].drops(AGREED, BANNED, LATER)
    machines["beta"].drops(AGREED)
    print(f"deploy: four organisations with three firewalls and a feed take {len(reader.chat)} commands")


def undoing(mail: Machine, alpha: Machine) -> None:
    assert "wrote" not in mail.type("credimus setup host", [alpha.must("credimus setup member")])
    mail.must("credimus setup undo host")
    mail.drops()
    assert "credimus" not in mail.must("fail2ban-client -d; systemctl -t service,timer --state=active; nft list tables")
    assert not mail.must("find /etc/credimus /var/lib/credimus-follow -type f")


def purging(machine: Machine) -> None:
    machine.must("apt-get -qq -y purge credimus")
    left = machine.must("ps -e -o comm; systemctl -t service,timer --all; nft list tables; find /etc /var/spool")
    assert "credimus" not in left, [line for line in left.splitlines() if "credimus" in line]
    machine.must(
        f"test -s {machine.directory}/key"
        if machine.name in MEMBERS
        else "systemctl is-active fail2ban; fail2ban-client -t"
    )
    machine.drops()


def upgrading(old: Machine) -> None:
    """Four members of the last release, as its manual ran them, are restarted one by one."""
    names = [f"m{i}" for i in range(4)]
    old.must("setpriv --reuid credimus --regid credimus --clear-groups credimus testnet new /var/lib/credimus")
    old.must("systemctl enable --now" + "".join(f" credimus@{name}" for name in names))

    def report(source: str) -> None:
        for name in names[:3]:
            old.must(f"echo {source} >/srv/list.txt")
            old.must(f"credimus import /var/lib/credimus/{name} /srv/list.txt --source daily --ack final")

    report(BANNED)
    old.must("dpkg -i /srv/new.deb")
    for name in names:
        old.must(f"for verb in is-active is-enabled restart; do systemctl $verb credimus@{name}; done")
    report(AGREED)
    assert old.must(f"credimus lookup /var/lib/credimus/m0 {BANNED} {AGREED}").split().count("listed") == 2
    print("deploy: a group of the last release goes on after the upgrade")


def try_all(machines: dict[str, Machine]) -> None:
    def begin(machine: Machine) -> None:
        machine.boot()
        machine.must(f"dpkg -i /srv/{'released' if machine.name == 'old' else 'new'}.deb")

    with ThreadPoolExecutor(len(machines)) as pool:
        list(pool.map(begin, machines.values()))
        upgrade = pool.submit(upgrading, machines["old"])
        reader = Reader(machines)
        one_owner(reader)
        the_unit_is_plain(machines["alpha"])
        a_group(reader)
        undoing(machines["mail"], machines["alpha"])
        list(pool.map(purging, (machines[name] for name in ("firewall", "beta", "delta"))))
        print("deploy: an undo and a purge leave nothing running")
        upgrade.result()


def main() -> None:
    network.enter()
    network.Network(len(NAMES))
    sys.stdout.reconfigure(line_buffering=True)
    for source in SOURCES:
        network.call("ip", "address", "add", f"{source}/32", "dev", "hub")
    with (
        control_groups() as branches,
        tempfile.TemporaryDirectory(dir=ROOT.parent) as work,
        contextlib.ExitStack() as running,
    ):
        serve_list(Path(work))
        machines = {}
        for name in NAMES:
            machines[name] = Machine(Path(work), name, branches)
            running.callback(network.call, "umount", "--lazy", str(machines[name].root))
            running.callback(machines[name].halt)
        try:
            try_all(machines)
        except BaseException:
            for machine in machines.values():
                if machine.container is not None and machine.container.poll() is None:
                    print(machine.run("journalctl -q -n 15 -u 'credimus*' -u fail2ban").stdout, end="")
            raise


main()
