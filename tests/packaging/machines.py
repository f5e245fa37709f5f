"""The machines of `make deploy-test`. Each is a container of systemd-nspawn on a copy of ROOT. Its only network is a
bridge in a namespace of the test's own, from whose hub all traffic comes.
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
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import network
from cluster import Cluster
from publisher import KEYRING, TOP, Publisher

ROOT, PACKAGE, RELEASED = (Path(argument).resolve() for argument in sys.argv[1:4])
HUB = f"{network.SUBNET}.254"
# Addresses of the hub, from which it sends. OPERATOR is the SSH client of every command.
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
UPDATE = "apt-get --error-on=any update"


def version_of(package: Path) -> str:
    return network.call("dpkg-deb", "--field", str(package), "Version").strip()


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
    def __init__(self, work: Path, names: list[str], name: str, branches: list[Path]) -> None:
        self.name, self.number, self.root = name, names.index(name), work / name / "root"
        self.directory = f"/var/lib/credimus/{name}"
        self.groups = [branch / name for branch in branches]
        self.container: subprocess.Popen[bytes] | None = None
        self.names = names
        for folder in (self.root, *self.groups):
            folder.mkdir(parents=True)
        network.call("ip", "-n", f"m{self.number}", "route", "add", "default", "via", HUB)
        self.make_disk()

    def make_disk(self) -> None:
        work, names, name = self.root.parents[1], self.names, self.name
        for folder in ("changes", "work"):
            (work / name / folder).mkdir()
        network.call(
            "mount",
            "-t",
            "overlay",
            "overlay",
            str(self.root),
            "-o",
            f"lowerdir={ROOT},upperdir={work / name}/changes,workdir={work / name}/work",
        )
        named = "".join(f"{network.address(i)} {each}.example {each}\n" for i, each in enumerate(names))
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
        network.call("systemctl", "--root", str(self.root), "enable", "nftables")
        network.call("systemctl", "--root", str(self.root), "disable", "fail2ban", "ssh", "nginx", "exim4")

    def delete(self) -> None:
        """Leaves an empty machine of the same name and address, which has not booted yet."""
        self.halt()
        network.call(*network.inside(self.number, "nft", "flush", "ruleset"))
        network.call("umount", str(self.root))
        for folder in ("changes", "work"):
            shutil.rmtree(self.root.parent / folder)
        self.make_disk()

    def write(self, path: str, text: str) -> None:
        (self.root / path.lstrip("/")).write_text(text)

    def install(self, services: str = "") -> None:
        """Boots with those services, and installs the new package."""
        self.boot(services)
        self.must("dpkg -i /srv/new.deb")

    def install_from(self, publisher: Publisher, services: str = "") -> None:
        """Boots, and types the README's lines. The machines have no curl, and reach neither a mirror nor a proxy."""
        self.boot(services)
        self.must("rm /etc/apt/sources.list /etc/apt/apt.conf.d/90carried-over")
        self.write("/etc/apt/apt.conf.d/90yes", 'APT::Get::Assume-Yes "true";\n')
        lines = re.findall(rf"^    curl .*{KEYRING}\n(?:    .*\n)+", (TOP / "packaging/README.md").read_text(), re.M)[0]
        curl = 'curl() { /usr/lib/apt/apt-helper download-file "$3" "$2"; }\n'
        self.must(curl + lines.replace("https://example.org/apt", publisher.url))

    def version(self) -> str:
        return self.must("dpkg-query --show --showformat '${Version}' credimus")

    def upgrade(self) -> None:
        """From the repository. No process of the old program is left."""
        self.must(f"{UPDATE}; apt upgrade")
        assert self.version() == version_of(PACKAGE)
        programs = self.must("for process in $(pgrep -x credimus); do readlink /proc/$process/exe || true; done")
        assert set(programs.splitlines()) <= {"/usr/bin/credimus", "/usr/bin/credimus-member"} and programs, programs

    def boot(self, services: str = "") -> None:
        for service in services.split():
            network.call("systemctl", "--root", str(self.root), "enable", service)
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

    def host_line(self, address: str = "") -> str:
        return self.must(f"credimus setup member {address}").splitlines()[-1]

    def set_up_host(self, line: str = "", options: str = "") -> str:
        return self.must(f"echo {line} | credimus setup host {options}")

    def admit(self, newcomer: "Machine") -> None:
        """As the only member."""
        chat: list[str] = []
        self.type(f"credimus setup invite {newcomer.name}", chat)
        newcomer.type(f"credimus setup join --address {newcomer.name}.example", chat)
        self.type("credimus setup admit", chat)
        Cluster.wait_until(lambda: self.knows(2) and newcomer.knows(2), f"{newcomer.name} is in")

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

    def await_jail(self, jail: str = "door") -> None:
        Cluster.wait_until(lambda: self.run(f"fail2ban-client status {jail}").returncode == 0, "fail2ban runs")

    def ban(self, *sources: str, jail: str = "door") -> None:
        self.await_jail(jail)
        self.must(f"fail2ban-client set {jail} banip {' '.join(sources)}")

    def knows(self, members: int) -> bool:
        said = self.run(f"credimus member list {self.directory} --json").stdout
        return json.loads(said or "{}").get("members", {}).get("heads") == members


def serve_list(work: Path) -> http.server.HTTPServer:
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
    return server


def on_each(machines: Iterable[Machine], work: Callable[[Machine], object]) -> None:
    with ThreadPoolExecutor() as pool:
        list(pool.map(work, machines))


@contextlib.contextmanager
def made(names: list[str]) -> Iterator[dict[str, Machine]]:
    """Machines that have not booted yet. After a failure their logs are printed."""
    with (
        control_groups() as branches,
        tempfile.TemporaryDirectory(dir=ROOT.parent) as work,
        contextlib.ExitStack() as running,
    ):
        running.callback(network.Network(len(names)).close)
        running.callback(running.enter_context(serve_list(Path(work))).shutdown)
        machines = {}
        for name in names:
            machines[name] = Machine(Path(work), names, name, branches)
            running.callback(network.call, "umount", "--lazy", str(machines[name].root))
        running.callback(on_each, machines.values(), Machine.halt)
        try:
            yield machines
        except BaseException:
            for machine in machines.values():
                if machine.container is not None and machine.container.poll() is None:
                    logs = "journalctl -q -n 15 -u 'credimus*' -u fail2ban; tail /var/log/fail2ban.log"
                    print(machine.run(logs).stdout, end="")
            raise
